//! Receiving a leader's entries (§5.3).

use bytes::BytesMut;

use super::Node;
use crate::raft::event::{Index, NodeName, RaftEvent, Role, TAIL, Term};
use crate::raft::message::{AppendOutcome, Entry, Rpc};
use crate::raft::rules::Rule;

/// A follower's state. `leader` is `None` until a message from the leader arrives.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Follower {
    pub(super) leader: Option<NodeName>,
    /// The snapshot being received: its last index and term, and the bytes so far.
    pub(super) incoming: Option<((Index, Term), BytesMut)>,
}

impl Node {
    /// AppendEntries, receiver's implementation (Figure 2).
    pub(super) fn append_entries(
        &mut self,
        leader: &str,
        term: Term,
        prev: (Index, Term),
        entries: Vec<Entry>,
        leader_commit: Index,
        round: u64,
    ) {
        // 1. "Reply false if term < currentTerm" (§5.1)
        let outcome = if term < self.current_term {
            AppendOutcome::Refused { prev_log_index: prev.0, hint: self.log.last_index() + 1 }
        } else {
            self.follow_leader(leader);
            self.receive_entries(leader, prev, entries, leader_commit)
        };
        let round = self.echo(term, round);
        self.send(leader, Rpc::AppendEntriesReply { term: self.current_term, outcome, round });
    }

    /// Returns the round to put in the reply to a request from `term`. A request from an earlier
    /// term gets round 0. The sender may have been elected again since then, and it numbers its
    /// rounds from 1 in each term. It must not mistake this reply for confirmation of its new
    /// leadership.
    pub(super) fn echo(&self, term: Term, round: u64) -> u64 {
        if term == self.current_term { round } else { 0 }
    }

    /// "If AppendEntries RPC received from new leader: convert to follower" (Figure 2), and reset
    /// the election timer.
    pub(super) fn follow_leader(&mut self, leader: &str) {
        let (is_rival, term) = (self.role() == Role::Leader, self.current_term);
        assert!(!is_rival || self.rules.weakened, "two leaders in term {term} (§5.2)");
        if self.leader().is_none_or(|known| known != leader) {
            self.become_follower(Some(leader.into()), "found_leader");
        }
        self.restart_timer();
    }

    fn receive_entries(
        &mut self,
        leader: &str,
        (prev_log_index, prev_log_term): (Index, Term),
        entries: Vec<Entry>,
        leader_commit: Index,
    ) -> AppendOutcome {
        // 2. "Reply false if log doesn't contain an entry at prevLogIndex whose term matches
        //    prevLogTerm" (§5.3)
        if let Some(hint) = self.disagreement(prev_log_index, prev_log_term) {
            self.emit(|| RaftEvent::Refused {
                leader: leader.into(),
                prev_index: prev_log_index,
                hint,
            });
            return AppendOutcome::Refused { prev_log_index, hint };
        }
        let last_new = prev_log_index + entries.len() as Index;
        self.store_entries(entries);
        // 5. "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new
        //    entry)"
        self.commit_to(leader_commit.min(last_new));
        AppendOutcome::Matched(last_new)
    }

    /// Returns the index at which the leader should retry if the logs disagree at `index`. If this
    /// log is too short, that is one past its end. Otherwise it is the first entry of the
    /// conflicting term, which lets the leader skip the whole term (§5.3). Compacted entries are
    /// committed, so they always agree.
    fn disagreement(&self, index: Index, term: Term) -> Option<Index> {
        match self.log.term_at(index) {
            Some(own) if own == term || !self.rules.is_on(Rule::Consistency) => None,
            Some(_) => Some(self.log.first_of_term(index).max(self.commit_index + 1)),
            None if index < self.log.base().0 => None,
            None => Some(self.log.last_index() + 1),
        }
    }

    /// 3. "If an existing entry conflicts with a new one, delete the existing entry and all that
    ///    follow it" (§5.3)
    /// 4. "Append any new entries not already in the log"
    fn store_entries(&mut self, entries: Vec<Entry>) {
        let known =
            |e: &&Entry| e.index <= self.log.base().0 || self.log.term_at(e.index) == Some(e.term);
        let skip = entries.iter().take_while(known).count();
        let Some(first) = entries.get(skip).map(|e| e.index) else { return };
        if first <= self.log.last_index() {
            let may_remove = first > self.commit_index || self.rules.weakened;
            assert!(may_remove, "a committed entry is never removed (§5.4)");
            self.log.truncate(first);
            self.emit(|| RaftEvent::Truncated { from: first });
        }
        entries.into_iter().skip(skip).for_each(|entry| self.log.push(entry));
        self.persist_log_from(first);
        self.emit_appended(first);
    }

    pub(super) fn emit_appended(&mut self, first: Index) {
        if self.watched {
            let last = self.log.last_index();
            let from = first.max((last + 1).saturating_sub(TAIL as Index));
            let entries = self.log.range(from, last).map(Entry::view).collect();
            self.emit(|| RaftEvent::Appended { entries });
        }
    }
}
