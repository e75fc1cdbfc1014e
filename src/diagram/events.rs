//! Classifies events: which ones are worth listing, which decide an outcome, and which refuse a
//! request.

use std::path::Path;

use crate::lab::Picture;
use crate::raft::{EntryView, Index, RaftEvent, Role};
use crate::union::UnionEvent::{CopiedUp, WhiteoutMade};
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Process};
use crate::world::raft::{Era, Node};
use crate::world::safety::{SafetyEvent, Violation};
use crate::world::{Event, EventId, Name, What, World};

/// How long the "why" page prefers a refusal to later events, in microseconds.
const FRESH: u64 = 20_000_000;

/// Returns whether an event is worth listing. Elections, log entries, faults and commands are
/// listed. Individual messages and timer ticks are not.
pub fn is_story(event: &Event) -> bool {
    use crate::container::ContainerEvent as Container;
    use crate::raft::RaftEvent::{Applied, Committed, Progress, State, Timer, Votes};
    match &event.what {
        What::Raft(
            Timer { .. } | Votes { .. } | Progress { .. } | Applied { .. } | Committed { index: 0 },
        ) => false,
        What::Raft(State { why, .. }) => !["boot", "watched", "unwatched"].contains(&why.as_str()),
        What::Disk(_) | What::Opened { .. } | What::Raft(RaftEvent::Read { .. }) => false,
        What::Volume(VolumeEvent::Pool { .. } | VolumeEvent::Connection { up: true, .. }) => false,
        // Hide the commands that the lab runs for its own setup and checks.
        What::Command { by, .. } => by != "check",
        What::Container(event) => matches!(
            event,
            Container::Created { .. }
                | Container::State { .. }
                | Container::Attached { .. }
                | Container::Detached { .. }
                | Container::Destroyed
        ),
        What::Link(link) => matches!(link, Link::Rule { .. }),
        What::Process(Process::Started { role, .. }) => !role.is_empty(),
        What::Process(Process::Recipe(_)) => false,
        _ => true,
    }
}

/// Returns whether an event is a key moment: it decides who leads, which entries or files survive,
/// or which copy is current.
pub fn decides(world: &World, event: &Event) -> bool {
    use crate::raft::RaftEvent::{Committed, Refused, State, Truncated, Vote};
    use crate::volume::VolumeEvent::{Healed, SplitBrain};
    let turns = |era: &Era| {
        era.leader == event.who && (era.from == event.at || era.until == Some(event.at))
    };
    match &event.what {
        What::Raft(State { .. }) | What::Process(Process::Ended { .. })
            if world.raft.eras.iter().any(turns) =>
        {
            true
        }
        // A candidate learns that another node has won.
        What::Raft(State { role: Role::Follower, voted_for, why, .. }) => {
            why == "found_leader" && voted_for.as_ref() == Some(&event.who)
        }
        // The no-op of a new term also commits older entries. That is a key moment only if no node
        // already knew that those entries were committed.
        What::Raft(Committed { index }) => world.raft.nodes.get(&event.who).is_some_and(|node| {
            let is_new = |entry: &EntryView| {
                let knows = |(name, other): (&Name, &Node)| {
                    *name != event.who && other.settled >= entry.index
                };
                entry.index == *index || !world.raft.nodes.iter().any(knows)
            };
            node.role == Role::Leader && written(node, *index).is_some_and(is_new)
        }),
        What::Raft(Vote { granted: false, .. } | Refused { .. } | Truncated { .. })
        | What::Volume(Healed { .. } | SplitBrain { .. }) => true,
        What::Safety(_) => violation(event).is_some(),
        What::Union(happened) => matches!(happened, CopiedUp { .. } | WhiteoutMade { .. }),
        What::Process(Process::Ended { .. }) => {
            world.processes.get(&event.who).is_some_and(|one| one.role == "brick")
        }
        _ => false,
    }
}

/// Returns the violation of a safety property that `event` reports, if any.
pub fn violation(event: &Event) -> Option<&Violation> {
    match &event.what {
        What::Safety(SafetyEvent::Violated(violation)) => Some(violation),
        _ => None,
    }
}

/// Returns the last entry at or before `index` that is not a no-op.
pub fn written(node: &Node, index: Index) -> Option<&EntryView> {
    node.log.iter().rfind(|entry| entry.index <= index && entry.text != "no-op")
}

/// Returns whether an event is a refusal or a failed command.
pub fn refuses(event: &Event) -> bool {
    use crate::raft::RaftEvent::{Refused, Vote};
    match &event.what {
        What::Raft(Refused { .. } | Vote { granted: false, .. })
        | What::Command { refused: Some(_), .. } => true,
        What::Typed { status, .. } => *status != 0,
        _ => false,
    }
}

/// Returns what an event stops or resumes, with true for a stop and false for a resumption. The
/// target is `[process, ""]` for a process, `[from, to]` for a link, or `["", ""]` for the clock. A
/// slow or lossy link counts as stopped.
pub(super) fn stops(event: &Event) -> Option<([&str; 2], bool)> {
    match &event.what {
        What::Process(Process::Recipe(_)) => None,
        What::Process(process) => {
            Some(([&event.who, ""], matches!(process, Process::Ended { .. } | Process::Paused)))
        }
        What::Link(Link::Rule { from, to, rule }) => Some(([from, to], !rule.is_clear())),
        What::Clock { frozen, .. } => Some((["", ""], *frozen)),
        _ => None,
    }
}

/// Returns the event that the "why" page should explain. If a node is given in `chosen`, only that
/// node's events are considered.
///
/// A recent refusal is preferred, unless a key moment followed it. The second choice is the latest
/// event with a known cause. Raft events are considered only if they are key moments or
/// candidacies, because heartbeats cause events all the time.
pub fn matter<'a>(world: &'a World, chosen: Option<&Name>) -> Option<&'a Event> {
    let about = |event: &&Event| is_story(event) && chosen.is_none_or(|name| event.who == *name);
    let story = || world.recent.iter().rev().take_while(|event| !event.what.renews()).filter(about);
    // If the user has since stopped or disconnected a node, assume that they are asking about that
    // fault.
    let breaks = |event: &Event| {
        stops(event).is_some_and(|([who, _], _)| world.raft.nodes.contains_key(who))
    };
    let fresh = |event: &&Event| {
        event.at + FRESH > world.at && (refuses(event) || !decides(world, event) && !breaks(event))
    };
    let refusal = story().take_while(fresh).find(|event| refuses(event));
    let causes =
        |id: &EventId| world.recent.iter().rev().any(|other| other.id == *id && is_story(other));
    let is_big = |event: &&Event| match &event.what {
        _ if decides(world, event) => true,
        What::Raft(happened) => matches!(happened, RaftEvent::State { role: Role::Candidate, .. }),
        _ => event.cause.as_ref().is_some_and(causes),
    };
    refusal.or_else(|| story().find(is_big)).or_else(|| story().next())
}

/// Returns the diagram that shows what the user touched in `event`. Returns `None` for background
/// activity, such as an election or a self-heal.
pub fn subject(world: &World, event: &Event) -> Option<Picture> {
    match &event.what {
        What::Raft(RaftEvent::Asked { .. }) => Some(Picture::Cluster),
        What::Union(_) => Some(Picture::Union),
        What::Volume(VolumeEvent::Step { layer, .. }) if layer == "vfs" => Some(Picture::Volume),
        What::Command { text, by, .. } if by == "screen" => mentioned(world, text),
        What::Typed { line, folder, .. } => {
            mentioned(world, line).or_else(|| mentioned(world, folder))
        }
        _ => None,
    }
}

/// Finds the last tool, node, server or path that `text` names, and returns the diagram that shows
/// it. The last name is usually the target of the command.
fn mentioned(world: &World, text: &str) -> Option<Picture> {
    if text.starts_with("lxc-") {
        return Some(Picture::Container);
    }
    let unions = world
        .union
        .mounts
        .iter()
        .flat_map(|(at, mount)| mount.branches.iter().map(|branch| &branch.path).chain([at]));
    let bricks = world.volume.volumes.values().flat_map(|volume| &volume.bricks);
    let volumes =
        bricks.map(|brick| &brick.path).chain(world.volume.mounts.iter().map(|(at, _)| at));
    text.rsplit(|c: char| c.is_whitespace() || ",:=<>|;'\"".contains(c)).find_map(|word| {
        let contains_word = |directory: &String| Path::new(word).starts_with(directory);
        let is_server = word.strip_prefix("server").is_some_and(|n| n.parse::<u8>().is_ok());
        match word {
            "redis-cli" | "redis-benchmark" | "nodes" | "renew" | "rule" => Some(Picture::Cluster),
            "aufs" | "union" => Some(Picture::Union),
            "gluster" | "glusterfs" => Some(Picture::Volume),

            _ if world.raft.nodes.contains_key(word) => Some(Picture::Cluster),
            _ if unions.clone().any(contains_word) => Some(Picture::Union),
            _ if is_server || volumes.clone().any(contains_word) => Some(Picture::Volume),
            _ => None,
        }
    })
}

/// Returns whether `event` concerns storage rather than Raft.
pub fn is_about_storage(world: &World, event: &Event) -> bool {
    world.raft.nodes.is_empty()
        || matches!(event.what, What::Volume(_))
        || subject(world, event).is_some_and(|subject| subject != Picture::Cluster)
}
