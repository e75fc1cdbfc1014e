//! A node's state as JSON (`lab log n1 --json`, `lab status --json`, `terrarium node --show-log`),
//! and as events for a new observer.

use serde_json::{Value, json};

use super::disk::Saved;
use crate::raft::event::{EntryView, Index, NodeName, RaftEvent, TAIL, Term};
use crate::raft::message::Entry;
use crate::raft::node::Node;
use crate::raft::replica::Replica;

/// Answers the keeper's `log` or `status` query.
pub fn answer(replica: &Replica, words: &[String]) -> Result<Value, String> {
    match &words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["log"] => Ok(log(replica)),
        ["status"] => Ok(status(replica)),
        _ => Err(format!("unknown query `{}`; a node answers `log` and `status`", words.join(" "))),
    }
}

/// Returns the event that describes the node at startup.
pub fn booted(node: &Node) -> RaftEvent {
    let mut nodes: Vec<NodeName> = node.peers().to_vec();
    nodes.push(node.name().clone());
    nodes.sort();
    let state = node.hard_state();
    let (term, voted_for, applied, log) =
        (state.current_term, state.voted_for, node.last_applied(), tail(node));
    RaftEvent::Booted { term, voted_for, applied, log, nodes }
}

/// Returns events that describe the node's current state.
pub fn standing(node: &Node) -> Vec<RaftEvent> {
    let mut now = vec![node.describe("watched")];
    let entries = tail(node);
    now.extend((!entries.is_empty()).then_some(RaftEvent::Appended { entries }));
    now.push(RaftEvent::Committed { index: node.commit_index() });
    now.push(RaftEvent::Applied { index: node.last_applied() });
    let progress = node.progress().into_iter().flatten();
    now.extend(progress.map(|(peer, p)| RaftEvent::Progress {
        peer: peer.clone(),
        next: p.next_index,
        matched: p.match_index,
    }));
    now
}

fn tail(node: &Node) -> Vec<EntryView> {
    let log = node.log();
    let from = (log.last_index() + 1).saturating_sub(TAIL as u64);
    log.range(from, log.last_index()).map(Entry::view).collect()
}

/// Returns a running node's log. The driver persists before it answers, so this matches the disk.
fn log(replica: &Replica) -> Value {
    let node = replica.node();
    let state = node.hard_state();
    let indexes = (node.commit_index(), node.last_applied(), node.log().base().0);
    render(node.name(), (state.current_term, state.voted_for), indexes, node.log().iter())
}

/// Returns a stopped node's log. commitIndex and lastApplied are volatile (Figure 2), so both are
/// reported as the snapshot's index.
pub fn saved_log(saved: &Saved) -> Value {
    let base = saved.snapshot.as_ref().map_or(0, |s| s.index);
    let state = (saved.hard_state.current_term, saved.hard_state.voted_for.clone());
    render(&saved.name, state, (base, base, base), saved.entries.iter())
}

fn render<'a>(
    name: &str,
    (term, voted_for): (Term, Option<NodeName>),
    (commit, applied, snapshot): (Index, Index, Index),
    entries: impl Iterator<Item = &'a Entry>,
) -> Value {
    let entries: Vec<Value> = entries.map(|entry| json!(entry.view())).collect();
    json!({
        "node": name, "term": term, "voted_for": voted_for, "commit": commit, "applied": applied,
        "snapshot": snapshot, "entries": entries,
    })
}

/// Returns a running node's role, term, indexes and follower progress.
fn status(replica: &Replica) -> Value {
    let node = replica.node();
    let progress = node.progress().into_iter().flatten();
    let followers: serde_json::Map<String, Value> = progress
        .map(|(peer, p)| (peer.clone(), json!({ "next": p.next_index, "match": p.match_index })))
        .collect();
    json!({
        "name": node.name(), "role": node.role(), "term": node.term(),
        "voted_for": node.hard_state().voted_for,
        "leader": node.leader(), "commit": node.commit_index(), "applied": node.last_applied(),
        "last_index": node.log().last_index(), "last_term": node.log().last_term(),
        "snapshot": node.log().base().0,
        "followers": followers, "waiting": replica.waiting(),
    })
}

/// The text of Redis's INFO.
pub fn info(replica: &Replica) -> String {
    let node = replica.node();
    let role = format!("{:?}", node.role()).to_lowercase();
    let leader = node.leader().map_or("", String::as_str);
    format!(
        "# Server\r\nterrarium_version:{}\r\n# Raft\r\nname:{}\r\nrole:{role}\r\n\
         term:{}\r\nleader:{leader}\r\ncommit_index:{}\r\n\
         last_applied:{}\r\nlast_index:{}\r\nsnapshot_index:{}\r\n",
        env!("CARGO_PKG_VERSION"),
        node.name(),
        node.term(),
        node.commit_index(),
        node.last_applied(),
        node.log().last_index(),
        node.log().base().0,
    )
}
