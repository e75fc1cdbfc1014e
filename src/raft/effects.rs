//! The work that a driver must do after a step, in the required order.
//!
//! Raft's safety depends on this order. A vote or an acknowledgement may be sent only after the
//! state that it promises is on disk (Figure 2: "Updated on stable storage before responding to
//! RPCs"). A client gets the reply to a write only after the write is committed. A driver therefore
//! handles the fields from top to bottom:
//!
//! 1. `replicate`: send the leader's AppendEntries. They promise nothing about the leader's own
//!    disk, so they may be sent while it writes (Ongaro's thesis, §10.2.1).
//! 2. `persist`: write to stable storage and wait until the write is durable.
//! 3. `send`: send all other messages.
//! 4. `apply`: apply committed entries to the state machine, in order and once each.
//! 5. `readable`: run the reads that are now linearizable against the updated state machine.
//! 6. `answer`: reply to clients.
//!
//! A [`super::node::Node`] fills in every field except `answer`. A [`super::replica::Replica`] owns
//! the state machine, so it handles `apply` and `readable` and fills in `answer`.
//!
//! The effects of several steps can be merged ([`Effects::merge`]) so that they share one fsync.

use super::event::{Index, NodeName, RaftEvent, Term};
use super::kv::Reply;
use super::log::Snapshot;
use super::message::{Entry, Outgoing, RequestId};
use crate::i18n::Message;

/// currentTerm and votedFor. Together with the log, they are the persistent state of Figure 2.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct HardState {
    pub current_term: Term,
    pub voted_for: Option<NodeName>,
}

/// The changes that must reach stable storage before the remaining effects are carried out.
#[derive(Debug, Clone, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Persist {
    pub hard_state: Option<HardState>,
    /// A new snapshot: all entries up to its index may be removed.
    pub snapshot: Option<Snapshot>,
    /// Replaces everything in the log from this index on with these entries.
    pub log: Option<(Index, Vec<Entry>)>,
}

impl Persist {
    pub fn is_empty(&self) -> bool {
        self.hard_state.is_none() && self.snapshot.is_none() && self.log.is_none()
    }

    /// Records that `entries` replace the log from index `from` on.
    pub(super) fn write_log(&mut self, from: Index, entries: impl IntoIterator<Item = Entry>) {
        match &mut self.log {
            Some((start, waiting)) if *start <= from => {
                waiting.truncate((from - *start) as usize);
                waiting.extend(entries);
            }
            _ => self.log = Some((from, entries.into_iter().collect())),
        }
    }

    fn merge(&mut self, later: Persist) {
        self.hard_state = later.hard_state.or(self.hard_state.take());
        if let Some((from, entries)) = later.log {
            self.write_log(from, entries);
        }
        if let Some(snapshot) = later.snapshot {
            self.skip_to(snapshot.index);
            self.snapshot = Some(snapshot);
        }
    }

    /// Drops the pending entries up to `index`, because a snapshot already contains them.
    fn skip_to(&mut self, index: Index) {
        if let Some((start, waiting)) = &mut self.log
            && *start <= index
        {
            waiting.drain(..waiting.len().min((index + 1 - *start) as usize));
            *start = index + 1;
        }
    }
}

/// Identifies a pending read. The caller chooses the id, and gets it back in [`Effects::readable`].
pub type ReadId = u64;

/// The output of one step. The module documentation gives the order in which to handle the fields.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Effects {
    pub replicate: Vec<Outgoing>,
    pub persist: Persist,
    pub send: Vec<Outgoing>,
    /// Committed entries for the state machine, in order. An installed snapshot is in `persist`.
    pub apply: Vec<Entry>,
    pub readable: Vec<ReadId>,
    pub answer: Vec<(RequestId, Result<Reply, Unanswered>)>,
    /// Events for observers. They are not part of the protocol.
    pub events: Vec<RaftEvent>,
}

impl Effects {
    /// Adds the effects of a later step.
    pub fn merge(&mut self, later: Effects) {
        self.replicate.extend(later.replicate);
        self.persist.merge(later.persist);
        self.send.extend(later.send);
        self.apply.extend(later.apply);
        self.readable.extend(later.readable);
        self.answer.extend(later.answer);
        self.events.extend(later.events);
    }
}

/// Why a client's request timed out.
///
/// `Display` gives the Redis error that is sent to the client. It is always in English, and ends
/// with a stable code in brackets so that a client can translate it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unanswered {
    #[error(
        "CLUSTERDOWN no leader was elected in time; check that a majority of the nodes are \
         running and connected [no-leader]"
    )]
    NoLeader,
    #[error(
        "CLUSTERDOWN the leader did not confirm the write in time; it may or may not be applied \
         later [unconfirmed {0}]"
    )]
    Unconfirmed(NodeName),
    #[error("CLUSTERDOWN the leader did not answer in time; try again [no-answer {0}]")]
    Silent(NodeName),
}

impl Unanswered {
    /// Returns the translatable message for a Redis error, if the error has one of our codes.
    pub(crate) fn translate(error: &str) -> Option<Message> {
        let (_, tag) = error.strip_prefix("CLUSTERDOWN ")?.strip_suffix(']')?.rsplit_once('[')?;
        let (code, leader) = tag.split_once(' ').unwrap_or((tag, ""));
        let id = match code {
            "no-leader" => "raft-no-leader",
            "unconfirmed" => "raft-unconfirmed",
            "no-answer" => "raft-no-answer",
            _ => return None,
        };
        Some(Message::new(id).with("name", leader))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Texts;

    #[test]
    fn every_timeout_error_can_be_translated() {
        let chinese = |error: Unanswered| {
            Unanswered::translate(&error.to_string()).unwrap().render(&Texts::new("zh-CN"))
        };
        assert!(chinese(Unanswered::NoLeader).contains("选出"));
        assert!(chinese(Unanswered::Unconfirmed("n2".into())).contains("n2 未能及时确认"));
        assert!(chinese(Unanswered::Silent("n3".into())).contains("n3 未能及时响应"));
        assert_eq!(Unanswered::translate("ERR syntax error"), None);
    }
}
