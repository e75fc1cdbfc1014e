//! Computes the contents of a node box: role, term, and two rows about what the node is waiting
//! for.

use super::log;
use super::node_box::{Light, Part};
use super::scene::Scene;
use crate::raft::{EntryView, Role, Term};
use crate::world::World;
use crate::world::raft::Node;
use crate::world::world_state::State;

/// The contents of a node box.
#[derive(Debug, Clone, PartialEq)]
pub struct Face {
    /// The name of the role.
    pub role: String,
    pub term: Term,
    /// The highlighted part, or `None` if the node is down.
    pub light: Option<Light>,
    /// The two rows below the name.
    pub parts: Vec<Part>,
}

/// Returns the number of nodes that form a majority.
pub fn majority(world: &World) -> usize {
    world.raft.nodes.len() / 2 + 1
}

/// Returns the number of running nodes that a node can reach, including itself. A link must work in
/// both directions to count.
pub fn reaches(world: &World, name: &str) -> usize {
    let open = |from: &str, to: &str| !world.links.rule(from, to).cut;
    let talks = |other: &&String| world.runs(other) && open(name, other) && open(other, name);
    if world.runs(name) { world.raft.nodes.keys().filter(talks).count() } else { 0 }
}

/// Returns the largest number of nodes that any node can reach, if that is less than a majority.
pub fn minority(world: &World) -> Option<usize> {
    let most = world.raft.nodes.keys().map(|name| reaches(world, name)).max()?;
    (most < majority(world)).then_some(most)
}

/// Returns the entry whose replicas a leader is counting. This is the first uncommitted entry from
/// the leader's own term, because entries from earlier terms cannot be committed by counting
/// (§5.4.2). If there is no such entry, returns the leader's newest entry.
pub fn counted<'a>(world: &World, leader: &'a Node) -> Option<&'a EntryView> {
    let counts =
        |entry: &&EntryView| entry.term == leader.term && world.raft.known(leader, entry).is_none();
    leader.log.iter().find(counts).or(leader.log.last())
}

/// Returns the nodes that the leader knows to have the entry returned by `counted`, starting with
/// the leader itself.
pub fn copies(world: &World, name: &str, leader: &Node) -> Vec<String> {
    let index = counted(world, leader).map_or(0, |entry| entry.index);
    let have = leader
        .progress
        .iter()
        .filter(|(_, (_, matched))| *matched >= index)
        .map(|(peer, _)| peer.clone());
    std::iter::once(name.to_owned()).chain(have).collect()
}

/// Returns the contents of a node's box. If `with_log` is true, the box includes the end of the
/// node's log, for layouts without a log pane.
pub fn face(scene: &Scene<'_>, name: &str, node: &Node, with_log: bool) -> Face {
    let (world, texts) = (scene.world, &scene.texts);
    let words = |id: &str| Part::Words(texts.get(id));
    let face = |role: &str, light, parts: [Part; 2]| Face {
        role: role.into(),
        term: node.term,
        light,
        parts: parts.into(),
    };
    if !node.alive {
        let how = match world.processes.get(name).map(|p| &p.state) {
            Some(State::Ended(how)) if !how.contains("SIGKILL") => how.clone(),
            _ => "kill -9".into(),
        };
        let down = texts.with("plate-down", &[("how", how.into())]);
        return Face { role: down, term: node.term, light: None, parts: Vec::new() };
    }
    if !world.runs(name) {
        return face(
            &texts.get("plate-paused"),
            Some(Light::Grey),
            [words("plate-sleeps"), words("plate-stands")],
        );
    }
    let count = |id: &str, args: &[(&str, u64)]| {
        let args: Vec<_> = args.iter().map(|(key, n)| (*key, (*n).into())).collect();
        Part::Words(texts.with(id, &args))
    };
    let entries = || Part::Entries(texts.get("plate-log"), log::newest(world, name, node));
    match node.role {
        Role::Leader => {
            let copies =
                Part::Places(texts.get("plate-copies"), copies(world, name, node), majority(world));
            let (last, commit) = (node.last(), node.settled);
            let parts = match (with_log, commit >= last) {
                (true, true) => [entries(), words("plate-all-committed")],
                (false, true) => {
                    [count("plate-has", &[("count", last)]), words("plate-all-committed")]
                }
                (true, false) => [entries(), copies],
                (false, false) => {
                    [copies, count("plate-committed", &[("commit", commit), ("last", last)])]
                }
            };
            face("LEADER", Some(Light::Whole), parts)
        }
        Role::Candidate => {
            let votes = Part::Places(texts.get("plate-votes"), node.votes.clone(), majority(world));
            // A candidate with a stale log may be refused votes because of that log, so show the
            // log instead of the timer.
            let position = |node: &Node| (node.last_term(), node.last());
            let is_stale = world.raft.nodes.values().any(|other| position(other) > position(node));
            let parts =
                if with_log && is_stale { [entries(), votes] } else { [votes, timer(scene, node)] };
            face("CANDIDATE", Some(Light::Top), parts)
        }
        Role::Follower => {
            let first = match (&node.leader, &node.voted_for) {
                _ if with_log => entries(),
                (Some(leader), _) if world.runs(leader) => {
                    count("plate-has", &[("count", node.last())])
                }
                (_, Some(whom)) => {
                    Part::Words(texts.with("plate-voted", &[("whom", whom.as_str().into())]))
                }
                (_, None) => words("plate-no-vote"),
            };
            face("follower", Some(Light::Dark), [first, timer(scene, node)])
        }
    }
}

/// Returns the election timer as a bar. At full speed the timer is reset too often to see, so the
/// row shows the leader's name instead.
fn timer(scene: &Scene<'_>, node: &Node) -> Part {
    let texts = &scene.texts;
    if scene.world.is_fast() {
        return Part::Words(match &node.leader {
            Some(leader) => texts.with("plate-hears", &[("leader", leader.as_str().into())]),
            None => texts.get("plate-hears-nobody"),
        });
    }
    let left = node.timer.map_or(0.0, |timer| 1.0 - scene.pulse.share(timer, scene.now));
    Part::Bar(texts.get("plate-timer"), left)
}
