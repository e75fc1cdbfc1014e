//! What a node's plate says, from the world: its role, its term, and two rows of what it waits for.

use super::log;
use super::node_box::{Light, Part};
use super::scene::Scene;
use crate::raft::{EntryView, Role, Term};
use crate::world::World;
use crate::world::raft::Node;
use crate::world::world_state::State;

/// What a plate says.
#[derive(Debug, Clone, PartialEq)]
pub struct Face {
    /// Its role in a word.
    pub role: String,
    pub term: Term,
    /// How much of it is lit; nothing is there of a node that is down.
    pub light: Option<Light>,
    /// The two rows below.
    pub parts: Vec<Part>,
}

/// The votes or copies that make a majority.
pub fn majority(world: &World) -> usize {
    world.raft.nodes.len() / 2 + 1
}

/// With how many nodes that run a node can talk, itself included; whoever only hears or is only heard gets no answer.
pub fn reaches(world: &World, name: &str) -> usize {
    let open = |from: &str, to: &str| !world.links.rule(from, to).cut;
    let talks = |other: &&String| world.runs(other) && open(name, other) && open(other, name);
    if world.runs(name) { world.raft.nodes.keys().filter(talks).count() } else { 0 }
}

/// How many nodes one of them reaches at most, if that is no majority.
pub fn minority(world: &World) -> Option<usize> {
    let most = world.raft.nodes.keys().map(|name| reaches(world, name)).max()?;
    (most < majority(world)).then_some(most)
}

/// The entry whose copies a leader counts: the first of its own term that is not committed, for no other is committed by
/// counting (§5.4.2). If there is none, its newest.
pub fn counted<'a>(world: &World, leader: &'a Node) -> Option<&'a EntryView> {
    let counts =
        |entry: &&EntryView| entry.term == leader.term && world.raft.known(leader, entry).is_none();
    leader.log.iter().find(counts).or(leader.log.last())
}

/// Who has that entry, as far as the leader knows; itself first.
pub fn copies(world: &World, name: &str, leader: &Node) -> Vec<String> {
    let index = counted(world, leader).map_or(0, |entry| entry.index);
    let have = leader
        .progress
        .iter()
        .filter(|(_, (_, matched))| *matched >= index)
        .map(|(peer, _)| peer.clone());
    std::iter::once(name.to_owned()).chain(have).collect()
}

/// What the plate of a node says; with its log where that has no pane of its own.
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
    let count = |id: &str, blanks: &[(&str, u64)]| {
        let blanks: Vec<_> = blanks.iter().map(|(key, n)| (*key, (*n).into())).collect();
        Part::Words(texts.with(id, &blanks))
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
            // A candidate with a stale log loses because of that log, so the log matters more than the timer.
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

/// The election timer, running out; at full speed whom the node hears, for its timer is set back all the time.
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
