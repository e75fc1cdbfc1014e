//! Infers a node's state from its messages, so that the screen can draw it.
//!
//! The result is only for display. A follower's log, for example, is assumed to hold the entries
//! that it has acknowledged.

use std::collections::{BTreeMap, VecDeque};

use serde_json::Value;

use super::dialect::{Dialect, Kind, Rpc};
use super::fields::{Path, leaves};
use super::packet::{Record, Sent, node_name};
use crate::raft::{EntryView, RaftEvent, Role};
use crate::world::event::{Link, Message, Process};
use crate::world::{Event, What, date};

/// The inferred state of one node.
#[derive(Default)]
pub(super) struct Observer {
    term: u64,
    role: Role,
    voted_for: Option<String>,
    leader: Option<String>,
    votes: Vec<String>,
    log: Vec<EntryView>,
    commit: u64,
    /// The most recent requests that the node has received.
    requests: VecDeque<Sent>,
}

fn unsigned(number: i64) -> u64 {
    number.max(0).cast_unsigned()
}

impl Observer {
    pub fn boot(&mut self, size: usize) -> RaftEvent {
        (self.role, self.leader, self.commit) = (Role::Follower, None, 0);
        let (voted_for, log) = (self.voted_for.clone(), self.log.clone());
        RaftEvent::Booted {
            term: self.term,
            voted_for,
            applied: 0,
            log,
            nodes: (0..size).map(node_name).collect(),
        }
    }

    /// Returns the fields that `lab status` and `lab log` show.
    pub fn status(&self) -> Value {
        let last = self.log.last();
        serde_json::json!({
            "role": self.role, "term": self.term, "voted_for": self.voted_for, "leader": self.leader,
            "commit": self.commit, "applied": self.commit, "entries": self.log,
            "last_index": last.map_or(0, |entry| entry.index),
            "last_term": last.map_or(0, |entry| entry.term),
        })
    }

    pub fn input(&mut self, dialect: &Dialect, sent: &Sent) -> Vec<RaftEvent> {
        match dialect.parse(sent) {
            Rpc::Vote { .. } | Rpc::Append(_) => {
                self.requests.truncate(31);
                self.requests.push_front(sent.clone());
            }
            Rpc::VoteReply { term, granted: true }
                if self.role == Role::Candidate
                    && term.is_none_or(|term| unsigned(term) == self.term)
                    && !self.votes.contains(&sent.by) =>
            {
                self.votes.push(sent.by.clone());
                return vec![RaftEvent::Votes { from: self.votes.clone() }];
            }
            _ => {}
        }
        Vec::new()
    }

    pub fn output(&mut self, dialect: &Dialect, sent: &Sent) -> Vec<RaftEvent> {
        let mut events = Vec::new();
        let answered = &sent.packet.body["in_reply_to"];
        let is_answered = |request: &&Sent| {
            request.by == sent.packet.dest
                && (answered.is_null() || request.packet.body["msg_id"] == *answered)
        };
        let request = self.requests.iter().find(is_answered).cloned();
        let before = (self.term, self.role, self.voted_for.clone(), self.leader.clone());
        let why = match dialect.parse(sent) {
            Rpc::Vote { term } => {
                if self.enter(Some(term)) {
                    (self.role, self.voted_for) = (Role::Candidate, Some(sent.by.clone()));
                    self.votes = vec![sent.by.clone()];
                    events.push(RaftEvent::Votes { from: self.votes.clone() });
                }
                "election_timeout"
            }
            Rpc::Append(append) => {
                self.enter(Some(append.term));
                (self.role, self.leader) = (Role::Leader, Some(sent.by.clone()));
                events.extend(self.store(dialect, sent, true));
                "won"
            }
            Rpc::VoteReply { term, granted } => {
                self.enter(term);
                if granted {
                    let candidate = sent.packet.dest.clone();
                    self.voted_for = Some(candidate.clone());
                    events.push(RaftEvent::Vote {
                        term: self.term,
                        candidate,
                        granted,
                        why: String::new(),
                    });
                }
                if granted { "voted" } else { "higher_term" }
            }
            Rpc::AppendReply { term, success } => {
                self.enter(term);
                if let Some(request) = request.filter(|_| success) {
                    (self.role, self.leader) = (Role::Follower, Some(request.by.clone()));
                    events.extend(self.store(dialect, &request, false));
                }
                if success { "found_leader" } else { "higher_term" }
            }
            Rpc::PreVote | Rpc::Other => return events,
        };
        let (term, role, voted_for, leader) =
            (self.term, self.role, self.voted_for.clone(), self.leader.clone());
        if before != (term, role, voted_for.clone(), leader.clone()) {
            events.insert(0, RaftEvent::State { term, role, voted_for, leader, why: why.into() });
        }
        events
    }

    /// Adopts a higher term. Returns true if the term changed.
    fn enter(&mut self, term: Option<i64>) -> bool {
        let term = term.map_or(0, unsigned);
        let is_new = term > self.term;
        if is_new {
            (self.term, self.role, self.voted_for, self.leader) =
                (term, Role::Follower, None, None);
        }
        is_new
    }

    /// Merges the entries and the commit index of an AppendEntries into the log.
    fn store(&mut self, dialect: &Dialect, sent: &Sent, is_own: bool) -> Vec<RaftEvent> {
        let Rpc::Append(append) = dialect.parse(sent) else { return Vec::new() };
        let mut events = Vec::new();
        let first = unsigned(append.prev_index) + 1;
        let entries = (first..).zip(append.entries.iter().zip(dialect.entries_of(&sent.packet)));
        let entries = entries.map(|(index, (term, entry))| EntryView {
            index,
            term: unsigned(*term),
            text: describe_entry(entry),
        });
        let is_stored = |new: &EntryView| {
            self.log.iter().rev().any(|old| (old.index, old.term) == (new.index, new.term))
        };
        let entries: Vec<EntryView> = entries.skip_while(is_stored).collect();
        if let Some(from) = entries.first().map(|entry| entry.index) {
            if self.log.last().is_some_and(|last| last.index >= from) {
                self.log.retain(|entry| entry.index < from);
                events.push(RaftEvent::Truncated { from });
            }
            self.log.extend(entries.iter().cloned());
            events.push(RaftEvent::Appended { entries });
        }
        let covered = if is_own { u64::MAX } else { first - 1 + append.entries.len() as u64 };
        let index = append.commit.map_or(0, unsigned).min(covered);
        if index > self.commit {
            self.commit = index;
            events.extend([RaftEvent::Committed { index }, RaftEvent::Applied { index }]);
        }
        events
    }
}

/// Describes the client operation in a log entry, in the words of the built-in nodes.
fn describe_entry(entry: &Value) -> String {
    fn operation(value: &Value) -> Option<&Value> {
        match value {
            Value::Object(fields) if fields.contains_key("key") => Some(value),
            Value::Object(fields) => fields.values().find_map(operation),
            Value::Array(items) => items.iter().find_map(operation),
            _ => None,
        }
    }
    let word = |value: &Value| value.as_str().map_or_else(|| value.to_string(), Into::into);
    match operation(entry) {
        Some(op) if !op["to"].is_null() => format!("CAS {} {}", word(&op["key"]), word(&op["to"])),
        Some(op) if !op["value"].is_null() => {
            format!("SET {} {}", word(&op["key"]), word(&op["value"]))
        }
        Some(op) => format!("GET {}", word(&op["key"])),
        None => "?".into(),
    }
}

/// Returns a message's fields on one line, with log entries reduced to their terms.
pub(super) fn summarise(dialect: &Dialect, sent: &Sent) -> String {
    let entries =
        if let Rpc::Append(append) = dialect.parse(sent) { Some(append.entries) } else { None };
    let shown = leaves(&sent.packet.body).into_iter().filter(|(path, value)| {
        let is_routing = ["type", "msg_id", "in_reply_to"].contains(&path.name());
        !is_routing && **value != sent.by && !value.is_null()
    });
    let field = |(path, value): (Path, &Value)| match (&entries, value) {
        (Some(terms), Value::Array(items)) if !items.is_empty() => {
            format!("{}=<terms {terms:?}>", path.name())
        }
        _ => format!("{}={value}", path.name()),
    };
    shown.map(field).collect::<Vec<_>>().join(" ").chars().take(200).collect()
}

/// Summarises a message in the form that the diagrams read (see `Display` for `raft::Rpc`).
fn note(dialect: &Dialect, sent: &Sent) -> String {
    match dialect.parse(sent) {
        Rpc::Vote { term } => format!("term {term}"),
        Rpc::VoteReply { term, granted } => {
            format!("term {}, voteGranted {granted}", term.unwrap_or(0))
        }
        Rpc::AppendReply { term, success: false } => format!("term {}, refused", term.unwrap_or(0)),
        Rpc::AppendReply { term, success: true } => {
            // Many dialects do not say how far the log matches.
            let matched = sent.packet.body["match_index"].as_i64().filter(|_| dialect.is_declared);
            format!("term {}, success, match {}", term.unwrap_or(0), matched.unwrap_or(0))
        }
        Rpc::Append(append) => {
            let (term, prev) = (append.term, append.prev_index);
            let entries = match dialect.entries_of(&sent.packet) {
                [] => "no entries".into(),
                [entry] => format!("entry {}: {}", prev + 1, describe_entry(entry)),
                all => format!("entries {}–{}", prev + 1, prev + all.len() as i64),
            };
            format!("term {term}, prevLogIndex {prev}, {entries}")
        }
        Rpc::PreVote | Rpc::Other => format!("{} {}", sent.packet.kind(), summarise(dialect, sent)),
    }
}

/// Describes a message as the screen does for the built-in nodes.
pub(super) fn link_message(dialect: &Dialect, sent: &Sent, id: String) -> Message {
    let kind = dialect
        .kind(sent)
        .map_or_else(|| sent.packet.kind().into(), |kind: Kind| format!("{kind:?}"));
    Message {
        id,
        from: sent.by.clone(),
        to: sent.packet.dest.clone(),
        kind,
        note: note(dialect, sent),
    }
}

/// Converts a recording to the events of a world in slow motion, for a moment file.
pub(super) fn events(dialect: &Dialect, size: usize, records: &[Record]) -> Vec<Event> {
    const STEP_US: u64 = 300_000;
    let mut observers: BTreeMap<String, Observer> = BTreeMap::new();
    let mut happened = vec![("keeper".to_owned(), What::Clock { speed: 0.1, frozen: false })];
    for name in (0..size).map(node_name) {
        let started = Process::Started { role: "node".into(), machine: name.clone(), pid: 0 };
        let booted = observers.entry(name.clone()).or_default().boot(size);
        happened.extend([(name.clone(), What::Process(started)), (name, What::Raft(booted))]);
    }
    for record in records {
        let (Record::Output(sent) | Record::Input(sent)) = record else {
            if let Record::Restart(name) = record {
                happened.push((
                    name.clone(),
                    What::Raft(observers.entry(name.clone()).or_default().boot(size)),
                ));
            }
            continue;
        };
        let (from, to) = (&sent.by, &sent.packet.dest);
        if !observers.contains_key(from) || !observers.contains_key(to) {
            continue;
        }
        let mut add = |who: &String, what| happened.push((who.clone(), what));
        // Scripted peers have no output of their own, so their state comes from what they deliver.
        let was_output = |other: &Record| matches!(other, Record::Output(own) if own.id == sent.id);
        if matches!(record, Record::Output(_)) || !records.iter().any(was_output) {
            let sender = observers.entry(from.clone()).or_default();
            sender.output(dialect, sent).into_iter().for_each(|event| add(from, What::Raft(event)));
        }
        if matches!(record, Record::Input(_)) {
            let id = format!("{from}#{}", sent.id);
            add(from, What::Link(Link::Sent(link_message(dialect, sent, id.clone()))));
            add(to, What::Link(Link::Delivered { id }));
            let receiver = observers.entry(to.clone()).or_default();
            receiver.input(dialect, sent).into_iter().for_each(|event| add(to, What::Raft(event)));
        }
    }
    let opened = ("keeper".to_owned(), What::Opened { name: "own-node".into(), seed: 0 });
    let mut at = date::now();
    let event = |(seq, (who, what)): (u64, (String, What))| {
        at += if matches!(what, What::Link(_)) { STEP_US } else { 1 };
        Event { seq, id: format!("keeper#{seq}"), who, at, cause: None, what }
    };
    (1..).zip([opened].into_iter().chain(happened)).map(event).collect()
}
