//! What happened, told from the events of a step: the sentences that one would tell, and the worlds at its turning points.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::container::ContainerEvent;
use crate::i18n::Texts;
use crate::lab::evidence::Evidence;
use crate::raft::{EntryView, RaftEvent, Role};
use crate::tui::panes::events::describe;
use crate::union::UnionEvent;
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Process, lived};
use crate::world::{Event, What, World};

/// How many sentences a step's story has at most.
const MOST: usize = 10;

/// One sentence of a story.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sentence {
    /// Seconds since the step began.
    pub after: u64,
    pub who: String,
    pub what: String,
}

/// What was typed, and what came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Typed {
    /// The prompt before it; in a container it begins with the container's name.
    pub prompt: String,
    pub line: String,
    pub output: String,
}

/// The commands of the step, in order: those of the shell, and those that were asked for by a key of the screen. Slips are left out.
pub fn typed(events: &[Arc<Event>], texts: &Texts) -> Vec<Typed> {
    let one = |event: &Arc<Event>| match &event.what {
        What::Typed { line, folder, status, output, .. } => {
            let line = line.strip_prefix("clear;").unwrap_or(line).trim();
            let again =
                if event.who == "check" { texts.get("report-typed-again") } else { String::new() };
            let host = folder.split_once(":/").map_or("", |(host, _)| host);
            let (prompt, line, output) =
                (format!("{host}$"), format!("{line}{again}"), output.trim_end());
            (!is_slip(&line, *status, output)).then(|| Typed {
                prompt,
                line,
                output: output.into(),
            })
        }
        What::Command { text, by, refused } if by == "screen" => Some(Typed {
            prompt: "$".into(),
            line: format!("lab {text}"),
            output: refused.clone().unwrap_or_default(),
        }),
        _ => None,
    };
    let mut typed: Vec<_> = events.iter().filter_map(one).collect();
    typed.dedup();
    typed
}

/// Whether a line tells nobody anything: it was mistyped, or only showed the student something that is not kept. What was refused, or
/// hung until it was given up, may be the point.
fn is_slip(line: &str, status: i32, output: &str) -> bool {
    let is_mistyped = || [": cd: ", "sage:", "--help"].iter().any(|told| output.contains(told));
    let is_for_oneself = ["clear", "--help", "| less"].iter().any(|end| line.ends_with(end));
    is_for_oneself || [126, 127].contains(&status) || status != 0 && is_mistyped()
}

/// The story of the step: what happened to somebody again and again once, and of a long one its beginning and its end.
pub fn sentences(evidence: &Evidence, texts: &Texts) -> Vec<Sentence> {
    let mut told = BTreeMap::new();
    let sentence = |event: &Arc<Event>| {
        let (who, what) = (event.who.clone(), describe(texts, event).1);
        let after = event.at.saturating_sub(evidence.start.at) / 1_000_000;
        // That an entry is committed one node says after the other; the first is the leader.
        let is_committed = matches!(event.what, What::Raft(RaftEvent::Committed { .. }));
        let by = if is_committed { what.clone() } else { who.clone() };
        let again = told.insert(by, what.clone()).as_ref() == Some(&what);
        (!again).then_some(Sentence { after, who, what })
    };
    let mut story: Vec<_> = lived(&evidence.events)
        .filter(|event| is_telling(&event.what))
        .filter_map(sentence)
        .collect();
    if story.len() > MOST {
        let gap = Sentence { who: String::new(), what: "…".into(), ..story[MOST / 2].clone() };
        story.splice(MOST / 2..story.len() - MOST / 2, [gap]);
    }
    story
}

/// Whether the nodes had begun anew since the step before: their terms and logs are others.
pub fn is_new_cluster(evidence: &Evidence, before: &Evidence) -> bool {
    let began = |world: &World| world.raft.eras.first().map(|era| era.from);
    began(&evidence.start).is_some_and(|now| began(&before.after(usize::MAX)) != Some(now))
}

/// Whether one would tell it: elections, what becomes of a write, what is lost, who died, what a union or a volume does to a file. What was typed
/// speaks for itself.
fn is_telling(what: &What) -> bool {
    match what {
        What::Process(Process::Started { role, .. }) => role == "node" || role == "brick",
        What::Process(Process::Ended { how }) => how.starts_with("killed"),
        What::Process(Process::Paused | Process::Resumed) => true,
        What::Raft(RaftEvent::State { role, .. }) => *role != Role::Follower,
        What::Raft(RaftEvent::Appended { entries }) => entries.iter().any(is_command),
        // The first entry of a log is a leader's own.
        What::Raft(RaftEvent::Committed { index: 2.. }) => true,
        What::Raft(raft) => {
            matches!(
                raft,
                RaftEvent::Truncated { .. } | RaftEvent::Vote { .. } | RaftEvent::Snapshot { .. }
            )
        }
        What::Union(union) => matches!(
            union,
            UnionEvent::Placed { .. }
                | UnionEvent::CopiedUp { .. }
                | UnionEvent::WhiteoutMade { .. }
                | UnionEvent::WhiteoutRemoved { .. }
                | UnionEvent::MadeOpaque { .. }
        ),
        What::Volume(volume) => {
            matches!(
                volume,
                VolumeEvent::Healed { .. }
                    | VolumeEvent::SplitBrain { .. }
                    | VolumeEvent::Placed { .. }
            )
        }
        What::Container(ContainerEvent::State { state, .. }) => {
            !state.ends_with("ING") || state == "RUNNING"
        }
        What::Container(container) => {
            matches!(container, ContainerEvent::Created { .. } | ContainerEvent::Destroyed)
        }
        _ => false,
    }
}

/// Whether a client wrote it, and not a new leader.
fn is_command(entry: &EntryView) -> bool {
    entry.text != "no-op"
}

/// The worlds at the step's turning points, oldest first, at most `most`, and what turned: the last of each kind of turn, rare
/// ones first if there are too many. What is thrown away is shown while it is still there. The end
/// is shown where nothing turned, and of what is `stored`, for what the disks hold is sure only there; who died is seen when the
/// line that did it has ended.
pub fn turns(evidence: &Evidence, most: usize, stored: bool) -> Vec<(World, Option<Arc<Event>>)> {
    let events = &evidence.events;
    let mut last: Vec<(u8, usize)> = Vec::new();
    let mut world = (*evidence.start).clone();
    for (i, event) in events.iter().enumerate() {
        if let Some(kind) = turn(&world, event) {
            last.retain(|(other, _)| *other != kind);
            last.push((kind, i));
        }
        world.apply(event);
    }
    let ends = |event: &Arc<Event>| !stored || matches!(event.what, What::Typed { .. });
    let seen = |at: usize| match events[at].what {
        What::Raft(RaftEvent::Truncated { .. }) => at,
        _ => events[at..].iter().position(ends).map_or(events.len(), |more| at + more + 1),
    };
    last.sort_by_key(|(kind, _)| *kind >= RARE);
    let surplus = (last.len() + usize::from(stored)).saturating_sub(most);
    let mut turns: BTreeMap<_, _> =
        last[surplus..].iter().map(|(_, at)| (seen(*at), Some(*at))).collect();
    if stored || turns.is_empty() {
        turns.insert(events.len(), None);
    }
    turns
        .into_iter()
        .map(|(seen, at)| (evidence.after(seen), at.map(|at| events[at].clone())))
        .collect()
}

/// From this kind on a turn is what few steps have.
const RARE: u8 = 4;

/// The kind of turn that this is in the `world` of then, if it is one. A write turns the last time when it is committed, or
/// else where it hangs.
fn turn(world: &World, event: &Event) -> Option<u8> {
    match &event.what {
        What::Raft(RaftEvent::State { role: Role::Leader, .. }) => Some(0),
        What::Link(Link::Rule { rule, .. }) if rule.cut => Some(1),
        What::Process(Process::Ended { how }) if how.starts_with("killed") => Some(2),
        What::Raft(RaftEvent::Appended { entries }) if entries.iter().any(is_command) => Some(3),
        What::Raft(RaftEvent::Committed { index }) => {
            let node = world.raft.nodes.get(&event.who)?;
            let mut news =
                node.log.iter().filter(|entry| (node.commit + 1..=*index).contains(&entry.index));
            news.any(is_command).then_some(3)
        }
        What::Raft(RaftEvent::Truncated { .. }) => Some(RARE),
        What::Raft(RaftEvent::Vote { why, .. }) if why == "log_not_up_to_date" => Some(RARE + 1),
        _ => None,
    }
}
