//! Composes the caption of the Raft diagram: what is happening and why, in terms of the rules of
//! the Raft paper.

use fluent_bundle::FluentValue;

use super::describe::describe;
use super::events::{decides, matter, violation, written};
use super::node_state::{self, reaches};
use super::scene::Scene;
use super::{partition, safety};
use crate::i18n::Texts;
use crate::raft::{EntryView, RaftEvent, Role};
use crate::world::event::LinkRule;
use crate::world::raft::Node;
use crate::world::{Event, Name, What, World};

/// How long the `lab` command that is equivalent to a key press stays on the screen, in
/// microseconds.
const DONE: u64 = 6_000_000;

/// The caption of a diagram.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sentences {
    /// The most important fact, shown in bold.
    pub head: String,
    /// The rest of the headline.
    pub rest: String,
    pub why: String,
}

type Args<'a> = &'a [(&'a str, FluentValue<'a>)];

/// Returns the caption for the current state. If the caption has no reason to show, it explains how
/// to deliver a held message instead, unless the guide suggests another command.
pub fn sentences(scene: &Scene<'_>) -> Sentences {
    let (said, world) = (now(scene), scene.world);
    let mut held = world
        .links
        .flying
        .iter()
        .filter(|f| (f.held || world.frozen) && world.may_arrive(&f.message));
    match held.next().filter(|_| said.why.is_empty() && scene.guidance.may_suggest_delivery) {
        None => said,
        Some(first) => {
            let args =
                [("held", (1 + held.count()).into()), ("id", first.message.id.as_str().into())];
            Sentences { why: scene.texts.with("say-held", &args), ..said }
        }
    }
}

/// Describes the current state of the cluster.
fn now(scene: &Scene<'_>) -> Sentences {
    let world = scene.world;
    let say = |id: &str, args: Args<'_>| {
        if id.is_empty() { String::new() } else { scene.texts.with(id, args) }
    };
    let of = |role| {
        let mut nodes: Vec<(&Name, &Node)> = world
            .raft
            .nodes
            .iter()
            .filter(|(name, n)| n.role == role && world.runs(name))
            .collect();
        nodes.sort_by_key(|(_, n)| std::cmp::Reverse(n.term));
        nodes
    };
    let (leaders, candidates) = (of(Role::Leader), of(Role::Candidate));
    let (need, all) = (node_state::majority(world), world.raft.nodes.len());
    let numbers = [("need", need.into()), ("all", all.into())];
    // An isolated candidate keeps starting elections without affecting the leader.
    if let ([(name, _), ..], [(leader, leads), ..]) = (&candidates[..], &leaders[..])
        && reaches(world, name) < need
        && reaches(world, leader) >= need
    {
        let args = [("leader", leader.as_str().into()), ("term", leads.term.into())];
        let isolated = [
            ("who", name.as_str().into()),
            ("reaches", reaches(world, name).into()),
            ("all", all.into()),
        ];
        return Sentences {
            head: say("say-leads", &args),
            rest: say("say-vain", &isolated),
            why: String::new(),
        };
    }
    let term = candidates.first().map_or(0, |c| c.1.term);
    if term > leaders.first().map_or(0, |l| l.1.term) && !candidates.is_empty() {
        return election(scene, &candidates, leaders.first().copied(), &numbers);
    }
    match leaders[..] {
        [] => {
            let running = world.raft.nodes.keys().filter(|name| world.runs(name)).count();
            let rest = if running < need { "say-too-few" } else { "say-who-stands" };
            let args = [("running", running.into()), ("need", need.into()), ("all", all.into())];
            let gone = world.raft.eras.last().filter(|era| !world.runs(&era.leader));
            let why = gone.map_or(String::new(), |era| {
                say("say-leader-gone", &[("leader", era.leader.as_str().into())])
            });
            Sentences { head: say("say-nobody", &[]), rest: say(rest, &args), why }
        }
        [(one, leads), (other, also), ..] if leads.term == also.term => {
            let args = [
                ("who", scene.texts.list(&[one.as_str(), other.as_str()]).into()),
                ("term", leads.term.into()),
            ];
            let head = say("say-two", &[("count", leaders.len().into())]);
            Sentences { head, rest: say("say-same-term", &args), why: String::new() }
        }
        [(new, leads), (old, led), ..] => {
            let parted =
                partition::groups(world).iter().any(|g| g.contains(old) && !g.contains(new));
            // The old leader accepted this entry at an index where another entry is already
            // committed.
            let doomed = led.log.iter().rfind(|entry| world.raft.fate(entry) == Some(false));
            let entry = doomed.map_or("", |e| e.text.as_str());
            let args = [
                ("new", new.as_str().into()),
                ("newterm", leads.term.into()),
                ("old", old.as_str().into()),
                ("oldterm", led.term.into()),
                ("entry", entry.into()),
            ];
            let why = match parted {
                true if doomed.is_some() => "say-old-writes",
                true => "say-old-parted",
                false => "say-old-hears",
            };
            let head = say("say-two", &[("count", leaders.len().into())]);
            Sentences { head, rest: say("say-two-terms", &args), why: say(why, &args) }
        }
        [(name, leader)] => single_leader(scene, name, leader),
    }
}

/// Returns the `lab` command that is equivalent to the user's last action, if that action was a
/// recent key press.
pub fn done<'a>(scene: &Scene<'a>) -> Option<&'a str> {
    let last = scene.world.recent.iter().rev().find(|event| event.what.is_act());
    match &last.filter(|event| scene.now < event.at + DONE && scene.interactive)?.what {
        What::Command { text, by, refused: None } if by == "screen" => Some(text),
        _ => None,
    }
}

/// Returns the caption for a key moment at or just before the displayed moment.
pub fn decided(scene: &Scene<'_>) -> Option<Sentences> {
    let event = scene.history.decided(scene.moment?)?;
    if let Some(found) = violation(event) {
        let head = safety::headline(&scene.texts, found.property);
        return Some(Sentences {
            head,
            rest: String::new(),
            why: safety::evidence(&scene.texts, found),
        });
    }
    let rest = verdict(scene, event).unwrap_or_else(|| describe(&scene.texts, event).1);
    Some(Sentences { head: scene.tr("decided"), rest, why: String::new() })
}

/// Describes the outcome that `event` decided, if any, using the state at the time of the event.
pub fn verdict(scene: &Scene<'_>, event: &Event) -> Option<String> {
    // For a truncation, use the state before the event, which still contains the removed entries.
    let removes = matches!(event.what, What::Raft(RaftEvent::Truncated { .. }));
    let then = scene.history.at(event.seq - u64::from(removes))?.world;
    if decides(&then, event) { describe_outcome(&scene.texts, &then, event) } else { None }
}

fn describe_outcome(texts: &Texts, world: &World, event: &Event) -> Option<String> {
    let node = world.raft.nodes.get(&event.who);
    // `about` is the entry or the other node that the sentence names.
    let (id, about) = match &event.what {
        What::Raft(RaftEvent::State { role: Role::Leader, .. }) => {
            ("decided-leader", String::new())
        }
        What::Raft(RaftEvent::State { voted_for: Some(_), leader: Some(leader), .. }) => {
            ("decided-falls-back", leader.clone())
        }
        What::Raft(RaftEvent::State { .. }) => ("decided-steps-down", String::new()),
        What::Raft(RaftEvent::Committed { index }) => {
            let entry = written(node?, *index)?;
            // An entry from an earlier term is never committed by counting replicas (§5.4.2).
            (
                if entry.term < node?.term { "decided-with-noop" } else { "decided-committed" },
                entry.text.clone(),
            )
        }
        What::Raft(RaftEvent::Truncated { from }) => {
            let removed = node?
                .log
                .iter()
                .filter(|entry| entry.index >= *from)
                .map(|entry| entry.text.as_str());
            ("decided-overwritten", texts.list(&removed.collect::<Vec<_>>()))
        }
        What::Raft(RaftEvent::Vote { candidate, why, .. }) => {
            let id = match why.as_str() {
                "stale_term" => "say-refuses-old",
                "already_voted" if node?.voted_for.as_ref() == Some(&event.who) => {
                    "say-refuses-self"
                }
                "already_voted" => "say-refuses-voted",
                _ => "say-refuses-log",
            };
            (id, candidate.clone())
        }
        What::Raft(RaftEvent::Refused { leader, .. }) => ("decided-refused", leader.clone()),
        What::Process(_) => ("decided-ended", String::new()),
        _ => return None,
    };
    let args = [
        ("who", event.who.as_str().into()),
        ("term", node.map_or(0, |node| node.term).into()),
        ("entry", about.as_str().into()),
        ("whom", about.as_str().into()),
        ("voted", node.and_then(|node| node.voted_for.clone()).unwrap_or_default().into()),
        ("need", node_state::majority(world).into()),
        ("all", world.raft.nodes.len().into()),
    ];
    Some(texts.with(id, &args))
}

/// Describes an election in progress.
fn election(
    scene: &Scene<'_>,
    candidates: &[(&Name, &Node)],
    leads: Option<(&Name, &Node)>,
    numbers: Args<'_>,
) -> Sentences {
    let (texts, need) = (&scene.texts, node_state::majority(scene.world));
    let running = scene.world.raft.nodes.keys().filter(|name| scene.world.runs(name)).count();
    let term = candidates[0].1.term;
    let rivals: Vec<&str> =
        candidates.iter().filter(|c| c.1.term == term).map(|c| c.0.as_str()).collect();
    let mut args = numbers.to_vec();
    args.extend([
        ("who", texts.list(&rivals).into()),
        ("next", (term + 1).into()),
        ("running", running.into()),
    ]);
    // A node that is down or has voted will cast no further vote in this term (§5.2).
    let voted = |name: &Name, n: &Node| {
        !scene.world.runs(name) || (n.term == term && n.voted_for.is_some())
    };
    let comes =
        scene.world.links.flying.iter().any(|flying| flying.message.kind == "RequestVoteReply");
    let over = !comes && scene.world.raft.nodes.iter().all(|(name, n)| voted(name, n));
    let rest = match rivals.len() {
        _ if running < need => "say-too-few",
        1 => "say-asks",
        _ if over && candidates.iter().all(|c| c.1.votes.len() < need) => "say-split",
        _ => "say-rivals",
    };
    let head = match leads {
        Some((name, node)) => {
            texts.with("say-leads", &[("leader", name.as_str().into()), ("term", node.term.into())])
        }
        None => texts.get("say-nobody"),
    };
    // Mention the same refusal that the "why" page would explain.
    let refused = |event: &&Event| matches!(event.what, What::Raft(RaftEvent::Vote { term: of, granted: false, .. }) if of == term);
    let refusal = matter(scene.world, None).filter(refused);
    let why =
        refusal.and_then(|event| describe_outcome(texts, scene.world, event)).unwrap_or_default();
    Sentences { head, rest: texts.with(rest, &args), why }
}

/// Returns an explanation if no majority of the nodes is running and connected.
pub fn missing_majority(scene: &Scene<'_>, world: &World) -> Option<String> {
    let (need, all) = (node_state::majority(world), world.raft.nodes.len());
    let args =
        [("most", node_state::minority(world)?.into()), ("need", need.into()), ("all", all.into())];
    Some(scene.texts.with("why-majority", &args))
}

/// Describes a cluster with one leader, and what that leader is waiting for.
fn single_leader(scene: &Scene<'_>, name: &str, leader: &Node) -> Sentences {
    let (world, texts) = (scene.world, &scene.texts);
    let (need, all) = (node_state::majority(world), world.raft.nodes.len());
    let reaches = reaches(world, name);
    let have = node_state::copies(world, name, leader).len();
    let is_open = |entry: &&EntryView| world.raft.known(leader, entry).is_none();
    let entry = node_state::counted(world, leader).filter(is_open);
    let older = leader.log.iter().filter(is_open).rfind(|entry| entry.term < leader.term);
    let others = || world.raft.nodes.keys().filter(|other| *other != name && world.runs(other));
    let unreached = others().filter(|to| {
        matches!(
            world.links.rule(name, to),
            LinkRule { cut: true, .. } | LinkRule { held: true, .. }
        )
    });
    let unreached: Vec<&str> = unreached.map(String::as_str).collect();
    // Compare the real logs: a follower that has not acknowledged yet is not behind.
    let newest = |node: &Node| node.entry(leader.last()).map_or(0, |entry| entry.term);
    let behind = others().find(|peer| newest(&world.raft.nodes[*peer]) != newest(leader));
    let held = world.links.flying.iter().any(|f| f.held || world.frozen);
    let args: [(&str, FluentValue<'_>); 10] = [
        ("leader", name.into()),
        ("term", leader.term.into()),
        ("need", need.into()),
        ("all", all.into()),
        ("reaches", reaches.into()),
        ("have", have.into()),
        ("entry", entry.map_or(String::new(), |entry| named(leader, entry)).into()),
        ("older", older.map_or(String::new(), |entry| named(leader, entry)).into()),
        ("peer", behind.map_or("", String::as_str).into()),
        ("deaf", texts.list(&unreached).into()),
    ];
    let rule = match entry {
        _ if older.is_some() => "say-older-why",
        Some(entry) if entry.text == "no-op" => "say-noop",
        _ => "say-commit",
    };
    let (rest, why) = match entry {
        Some(_) if reaches < need => ("say-stuck", rule),
        None if reaches < need => ("say-reaches-few", rule),
        Some(entry) if entry.term < leader.term => ("say-older", rule),
        Some(_) if have < need => ("say-copies", rule),
        Some(_) => ("say-counts", rule),
        None if unreached.iter().any(|to| world.links.rule(name, to).cut) => {
            ("say-cut", "say-deaf")
        }
        None if !unreached.is_empty() => ("say-hold", "say-deaf"),
        None if held => ("say-committed", ""),
        None if behind.is_some() => ("say-committed", "say-behind"),
        None if world.frozen => ("say-committed", "say-frozen"),
        None => ("say-committed", "say-heartbeats"),
    };
    let why = if why.is_empty() { String::new() } else { texts.with(why, &args) };
    Sentences { head: texts.with("say-leads", &args), rest: texts.with(rest, &args), why }
}

/// Names an entry by its command, adding its index if the log contains that command more than once.
fn named(leader: &Node, entry: &EntryView) -> String {
    let again =
        leader.log.iter().any(|other| other.index != entry.index && other.text == entry.text);
    if again && entry.text != "no-op" {
        format!("{} ({})", entry.text, entry.index)
    } else {
        entry.text.clone()
    }
}
