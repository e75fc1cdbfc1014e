//! Linearizable reads without a log entry (§8; thesis §6.4, "ReadIndex").
//!
//! The paper requires two precautions. "First, a leader must have the latest information on which
//! entries are committed", so a read waits for the no-op of the leader's term. "Second, a leader
//! must check whether it has been deposed", so it exchanges heartbeats with a majority *after* the
//! read arrives. Heartbeats carry a round number, which the replies echo. A read is confirmed when
//! a majority answers a round that started after the read arrived. Reads that arrive during a round
//! share the next one.

use std::collections::VecDeque;

use super::{Node, State};
use crate::raft::effects::ReadId;
use crate::raft::event::Index;
use crate::raft::rules::Rule;

/// The leader's pending reads.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Reads {
    /// Index of the no-op of this leader's term.
    noop: Index,
    /// The latest round that has started, and the latest that a majority has answered.
    begun: u64,
    confirmed: u64,
    waiting: VecDeque<Waiting>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Waiting {
    id: ReadId,
    /// The index that the state machine must have applied (readIndex).
    index: Index,
    /// The round that a majority must have answered.
    round: u64,
}

impl Reads {
    pub(super) fn new(noop: Index) -> Self {
        Self { noop, ..Self::default() }
    }

    /// Returns the round number for outgoing messages.
    pub(super) fn round(&self) -> u64 {
        self.begun
    }

    pub(super) fn begin_round(&mut self) {
        self.begun += 1;
    }

    /// Adds a read. If `confirm` is false, the read does not wait for a round of heartbeats.
    fn push(&mut self, id: ReadId, commit: Index, confirm: bool) {
        let round = if confirm { self.begun + 1 } else { 0 };
        self.waiting.push_back(Waiting { id, index: commit.max(self.noop), round });
    }

    /// Returns true if reads are waiting for a new round and no round is in progress.
    pub(super) fn wants_round(&self) -> bool {
        self.confirmed >= self.begun && self.waiting.back().is_some_and(|w| w.round > self.begun)
    }

    /// Records that a majority has answered `round` and that entries up to `commit` are applied.
    /// Removes and returns the reads that can now run.
    pub(super) fn confirm(&mut self, round: u64, commit: Index) -> Vec<ReadId> {
        self.confirmed = self.confirmed.max(round.min(self.begun));
        let ready = self
            .waiting
            .iter()
            .take_while(|w| w.round <= self.confirmed && w.index <= commit)
            .count();
        self.waiting.drain(..ready).map(|w| w.id).collect()
    }
}

impl Node {
    pub(super) fn queue_reads(&mut self, ids: Vec<ReadId>) {
        let (commit, confirm) = (self.commit_index, self.rules.is_on(Rule::ConfirmLeader));
        let State::Leader(leader) = &mut self.state else { return };
        ids.into_iter().for_each(|id| leader.reads.push(id, commit, confirm));
        self.confirm_reads();
    }
}
