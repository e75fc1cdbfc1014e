//! Finds stale reads in the clients' history.
//!
//! The log orders all writes, so the history is linearizable if each read sees every write that was
//! acknowledged before the read began. A leader reports the index at which it serves a read, which
//! makes this check independent of any request whose events were dropped.

use std::collections::{BTreeMap, VecDeque};

use super::{Committed, violation};
use crate::raft::{Index, RaftEvent};
use crate::world::Name;
use crate::world::safety::{Property, Violation};

/// The number of requests that are remembered.
const REQUESTS: usize = 256;
/// The commands that change the key in their first argument.
const WRITES: [&str; 9] =
    ["SET", "GETSET", "GETDEL", "APPEND", "INCR", "DECR", "INCRBY", "DECRBY", "DEL"];

/// The latest requests, oldest first.
#[derive(Debug, Default)]
pub(super) struct History(VecDeque<Request>);

/// What is known about one request. The three parts can arrive in any order.
#[derive(Debug, Default)]
struct Request {
    id: String,
    /// The time and text of the request, and the node that received it.
    asked: Option<(u64, String, Name)>,
    /// For a read: the last index that the serving leader had applied.
    served: Option<Index>,
    /// The time and text of the reply, unless the reply was an error.
    answered: Option<(u64, String)>,
}

impl History {
    /// Records one event of a request. Returns a violation if the request is a stale read.
    pub(super) fn see(
        &mut self,
        who: &Name,
        at: u64,
        event: &RaftEvent,
        committed: &BTreeMap<Index, Committed>,
    ) -> Option<Violation> {
        let (RaftEvent::Asked { request: id, .. }
        | RaftEvent::Read { request: id, .. }
        | RaftEvent::Answered { request: id, .. }) = event
        else {
            return None;
        };
        let position = self.position(id);
        let request = &mut self.0[position];
        match event {
            RaftEvent::Asked { text, .. } => request.asked = Some((at, text.clone(), who.clone())),
            RaftEvent::Read { index, .. } => request.served = request.served.max(Some(*index)),
            RaftEvent::Answered { text, .. } if !is_error(text) => {
                request.answered = Some((at, text.clone()));
            }
            _ => {}
        }
        self.check(&self.0[position], committed)
    }

    /// Returns the position of a request, adding the request if it is new.
    fn position(&mut self, id: &str) -> usize {
        self.0.iter().rposition(|request| request.id == id).unwrap_or_else(|| {
            if self.0.len() == REQUESTS {
                self.0.pop_front();
            }
            self.0.push_back(Request { id: id.into(), ..Request::default() });
            self.0.len() - 1
        })
    }

    fn check(&self, read: &Request, committed: &BTreeMap<Index, Committed>) -> Option<Violation> {
        let ((began, text, node), (_, answer)) = (read.asked.as_ref()?, read.answered.as_ref()?);
        let key = text.strip_prefix("GET ")?;
        let unseen = committed.range(read.served?.saturating_add(1)..).map(|(_, entry)| entry);
        let missed = unseen.rev().find(|write| {
            write.at < *began
                && changes(&write.entry.text, key)
                && self.was_acknowledged(&write.entry.text, *began)
        })?;
        // An old state that happens to have the latest value gives a correct answer.
        let is_correct = missed.entry.text == format!("SET {key} {answer}");
        let entry = &missed.entry;
        (!is_correct).then(|| Violation {
            read: text.clone(),
            answer: answer.clone(),
            ..violation(Property::Linearizability, &[node], &[entry.term], &[entry])
        })
    }

    fn was_acknowledged(&self, write: &str, before: u64) -> bool {
        self.0.iter().any(|request| {
            request.asked.as_ref().is_some_and(|(_, text, _)| text == write)
                && request.answered.as_ref().is_some_and(|(at, _)| *at < before)
        })
    }
}

/// Returns true if the command `write` changes `key`.
fn changes(write: &str, key: &str) -> bool {
    let Some((verb, arguments)) = write.split_once(' ') else { return false };
    let rest = arguments.strip_prefix(key);
    WRITES.contains(&verb) && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
}

/// Returns true if a reply is an error. A value that contains a space is quoted, so it cannot be
/// mistaken for one.
fn is_error(reply: &str) -> bool {
    reply.starts_with("CLUSTERDOWN ") || reply.starts_with("ERR ")
}
