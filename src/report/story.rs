//! Extracts a step's commands, its timeline and its turning points from its events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::container::ContainerEvent;
use crate::diagram::describe::describe;
use crate::i18n::Texts;
use crate::lab::evidence::Evidence;
use crate::raft::{EntryView, RaftEvent, Role};
use crate::union::UnionEvent;
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Process, lived};
use crate::world::safety::SafetyEvent;
use crate::world::{Event, What, World};

/// The largest number of sentences in a step's timeline, not counting deciding events.
const SENTENCE_LIMIT: usize = 10;

/// One line of a timeline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sentence {
    /// Seconds since the step began.
    pub after: u64,
    pub who: String,
    pub what: String,
}

/// A command and its output.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Typed {
    /// The prompt, which starts with the container's name inside a container.
    pub prompt: String,
    pub line: String,
    pub output: String,
}

/// A command, with the information that decides whether the report shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Command {
    pub typed: Typed,
    pub succeeded: bool,
    /// Whether the command was mistyped, or only showed help.
    pub is_slip: bool,
    /// Whether the short report shows the command.
    pub is_key: bool,
}

/// Returns the step's commands in order, without mistyped commands, help look-ups and immediate
/// repetitions.
pub fn typed(events: &[Arc<Event>], texts: &Texts) -> Vec<Typed> {
    let commands = commands(events, texts).into_iter().filter(|command| !command.is_slip);
    let mut typed: Vec<_> = commands.map(|command| command.typed).collect();
    typed.dedup();
    typed
}

/// Returns all commands of a step: those typed in the shell, and those run by pressing a key on the
/// screen.
pub(crate) fn commands(events: &[Arc<Event>], texts: &Texts) -> Vec<Command> {
    let command = |event: &Arc<Event>| match &event.what {
        What::Typed { line, folder, status, output, .. } => {
            let line = line.strip_prefix("clear;").unwrap_or(line).trim();
            let remark =
                if event.who == "check" { texts.get("report-typed-again") } else { String::new() };
            let host = folder.split_once(":/").map_or("", |(host, _)| host);
            let (prompt, line, output) =
                (format!("{host}$"), format!("{line}{remark}"), output.trim_end());
            let is_slip = is_slip(&line, *status, output);
            let typed = Typed { prompt, line, output: output.into() };
            Some(Command { typed, succeeded: *status == 0, is_slip, is_key: false })
        }
        What::Command { text, by, refused } if by == "screen" => {
            let output = refused.clone().unwrap_or_default();
            let typed = Typed { prompt: "$".into(), line: format!("lab {text}"), output };
            Some(Command { typed, succeeded: refused.is_none(), is_slip: false, is_key: false })
        }
        _ => None,
    };
    events.iter().filter_map(command).collect()
}

/// Returns true if a command was mistyped or was only a look-up, such as `--help` or a pager. Other
/// failed commands are kept, because a refusal or a hang may be the point of the step.
fn is_slip(line: &str, status: i32, output: &str) -> bool {
    let is_mistyped = || [": cd: ", "sage:", "--help"].iter().any(|text| output.contains(text));
    let is_lookup = ["clear", "--help", "| less"].iter().any(|end| line.ends_with(end));
    is_lookup || [126, 127].contains(&status) || status != 0 && is_mistyped()
}

/// Returns the timeline of a step. Repeated events appear once, and nodes that do the same thing
/// share a line. A long timeline is cut in the middle, but keeps its deciding events.
pub fn sentences(evidence: &Evidence, texts: &Texts) -> Vec<Sentence> {
    let mut latest = BTreeMap::new();
    let mut leaders: BTreeSet<_> = evidence
        .start
        .raft
        .nodes
        .iter()
        .filter(|(_, node)| node.role == Role::Leader)
        .map(|(name, _)| name)
        .collect();
    let mut story: Vec<(Sentence, bool)> = Vec::new();
    for event in lived(&evidence.events) {
        let steps_down = match event.what {
            What::Raft(RaftEvent::State { role: Role::Leader, .. }) => {
                leaders.insert(&event.who);
                false
            }
            What::Raft(RaftEvent::State { .. }) => leaders.remove(&event.who),
            _ => false,
        };
        if !(steps_down || is_notable(&event.what)) {
            continue;
        }
        let (who, what) = (event.who.clone(), describe(texts, event).1);
        // Every node reports a commit; the first to do so is the leader.
        let is_commit = matches!(event.what, What::Raft(RaftEvent::Committed { .. }));
        let subject = if is_commit { what.clone() } else { who.clone() };
        if latest.insert(subject, what.clone()).as_ref() == Some(&what) {
            continue;
        }
        match story.last_mut() {
            Some((last, _)) if last.what == what => last.who += &format!(", {who}"),
            _ => {
                let after = event.at.saturating_sub(evidence.start.at) / 1_000_000;
                story.push((Sentence { after, who, what }, steps_down || is_deciding(&event.what)));
            }
        }
    }
    let middle = SENTENCE_LIMIT / 2..story.len().saturating_sub(SENTENCE_LIMIT / 2);
    let shorten = |(index, (sentence, is_deciding)): (usize, (Sentence, bool))| match middle
        .contains(&index)
        && !is_deciding
    {
        true => Sentence { who: String::new(), what: GAP.into(), ..sentence },
        false => sentence,
    };
    let mut story: Vec<_> = story.into_iter().enumerate().map(shorten).collect();
    story.dedup_by(|a, b| a.what == GAP && b.what == GAP);
    story
}

/// Marks where a timeline was cut.
const GAP: &str = "…";

fn is_deciding(what: &What) -> bool {
    match what {
        What::Safety(SafetyEvent::Violated(_)) => true,
        What::Raft(RaftEvent::Vote { why, .. }) => why == "log_not_up_to_date",
        What::Raft(RaftEvent::State { role, .. }) => *role == Role::Leader,
        What::Raft(RaftEvent::Truncated { .. }) | What::Volume(VolumeEvent::SplitBrain { .. }) => {
            true
        }
        _ => false,
    }
}

/// Returns true if the cluster was replaced since the previous step, so that terms and logs start
/// again.
pub fn is_new_cluster(evidence: &Evidence, before: &Evidence) -> bool {
    let began = |world: &World| world.raft.eras.first().map(|era| era.from);
    began(&evidence.start).is_some_and(|now| began(&before.after(usize::MAX)) != Some(now))
}

/// Returns true for the events that belong in a timeline: elections, the fate of a write, lost
/// entries, crashes, and what a union or volume does to a file. Commands are shown separately.
fn is_notable(what: &What) -> bool {
    match what {
        What::Safety(_) => true,
        What::Process(Process::Started { role, .. }) => role == "node" || role == "brick",
        What::Process(Process::Ended { how }) => how.starts_with("killed"),
        What::Process(Process::Paused | Process::Resumed) => true,
        What::Raft(RaftEvent::State { role, .. }) => *role != Role::Follower,
        What::Raft(RaftEvent::Appended { entries }) => entries.iter().any(is_command),
        // A log's first entry is the leader's no-op.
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

/// Returns true if a client wrote the entry, as opposed to a new leader's no-op.
fn is_command(entry: &EntryView) -> bool {
    entry.text != "no-op"
}

/// Returns the world's state at up to `most` turning points of the step, oldest first, each with
/// its event.
///
/// The last turning point of each kind is used, and rare kinds take precedence. For a truncation,
/// the state is taken while the entry still exists. The final state is included if there is no
/// turning point. It is always included if the `stored` argument is true, because the disks are
/// read only at the end. A killed process is shown once the command that killed it has finished.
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

/// Turning points of this kind and above occur in few steps.
const RARE: u8 = 4;

/// Returns the kind of turning point that `event` is in `world`, if any. A write's last turning
/// point is its commit, or its append if it is never committed.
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
        What::Safety(SafetyEvent::Violated(_)) => Some(RARE + 2),
        _ => None,
    }
}
