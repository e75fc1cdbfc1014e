//! Replication (§5.3) and commitment (§5.3, §5.4.2).

use std::collections::BTreeMap;

use super::read::Reads;
use super::{HEARTBEAT, Node, State};
use crate::raft::event::{Index, NodeName, RaftEvent, Term};
use crate::raft::message::{AppendOutcome, Entry, Message, Outgoing, Payload, Rpc};
use crate::raft::progress::{Mode, Progress};
use crate::raft::rules::Rule;

/// The maximum number of entries in one message.
const BATCH_ENTRIES: usize = 1024;
/// The approximate size limit of one message. A single entry may exceed it.
const BATCH_BYTES: usize = 1 << 20;

/// A leader's state: the progress of each follower, and the pending reads.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Leader {
    pub(super) progress: BTreeMap<NodeName, Progress>,
    pub(super) reads: Reads,
}

impl Node {
    /// "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server" (Figure
    /// 2). Here these RPCs carry the no-op entry that a leader must commit "at the start of its
    /// term" (§8).
    pub(super) fn become_leader(&mut self) {
        let last = self.log.last_index();
        let progress =
            self.config.peers.iter().map(|peer| (peer.clone(), Progress::new(last))).collect();
        let needs_noop = self.rules.is_on(Rule::CommitOwnTerm);
        let reads = Reads::new(last + Index::from(needs_noop));
        self.state = State::Leader(Leader { progress, reads });
        self.emit_state("won");
        if needs_noop {
            self.append_as_leader(vec![Payload::Noop]);
        }
        self.heartbeat();
        self.advance_commit();
    }

    /// "If command received from client: append entry to local log" (Figure 2).
    pub(super) fn append_as_leader(&mut self, payloads: Vec<Payload>) {
        let first = self.log.last_index() + 1;
        for (payload, index) in payloads.into_iter().zip(first..) {
            self.log.push(Entry { index, term: self.current_term, payload });
        }
        self.persist_log_from(first);
        self.emit_appended(first);
    }

    /// Sends heartbeats: "repeat during idle periods to prevent election timeouts" (§5.2). A
    /// follower that is behind gets its missing entries: "the leader retries AppendEntries RPCs
    /// indefinitely" (§5.3).
    pub(super) fn heartbeat(&mut self) {
        (self.elapsed, self.timeout) = (0, HEARTBEAT);
        if let State::Leader(leader) = &mut self.state {
            leader.reads.begin_round();
            leader.progress.values_mut().for_each(Progress::retry);
        }
        for peer in self.config.peers.clone() {
            if !self.replicate_to(&peer) {
                self.send_heartbeat(&peer);
            }
        }
        self.confirm_reads();
    }

    pub(super) fn replicate_to_all(&mut self) {
        for peer in self.config.peers.clone() {
            self.replicate_to(&peer);
        }
    }

    /// "If last log index ≥ nextIndex for a follower: send AppendEntries RPC with log entries
    /// starting at nextIndex" (Figure 2), as far as the follower's [`Progress`] allows. Returns
    /// true if anything was sent.
    pub(super) fn replicate_to(&mut self, peer: &str) -> bool {
        let mut sent = false;
        while let Some(progress) = self.progress_of(peer)
            && progress.may_send()
            && progress.next_index <= self.log.last_index()
        {
            let next = progress.next_index;
            if next <= self.log.base().0 {
                self.start_snapshot(peer);
                return true;
            }
            let entries = self.log.batch(next, BATCH_ENTRIES, BATCH_BYTES);
            let last = next - 1 + entries.len() as Index;
            self.send_append(peer, next, entries);
            self.update(peer, |progress| progress.sent(last));
            sent = true;
        }
        sent
    }

    /// Sends a heartbeat to a follower that is up to date or whose window is full.
    fn send_heartbeat(&mut self, peer: &str) {
        let Some(progress) = self.progress_of(peer) else { return };
        match progress.mode {
            Mode::Snapshot { .. } => self.send_chunk(peer),
            _ if progress.next_index <= self.log.base().0 => self.start_snapshot(peer),
            _ => self.send_append(peer, progress.next_index, Vec::new()),
        }
    }

    fn send_append(&mut self, peer: &str, next: Index, entries: Vec<Entry>) {
        let State::Leader(leader) = &self.state else { return };
        let prev_log_index = next - 1;
        let prev_log_term =
            self.log.term_at(prev_log_index).expect("nextIndex is in the log or right behind it");
        let (term, leader_commit, round) =
            (self.current_term, self.commit_index, leader.reads.round());
        let rpc = Rpc::AppendEntries {
            term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit,
            round,
        };
        self.send_early(peer, rpc);
    }

    /// Sends without waiting for the disk. A leader's messages promise nothing about its own disk.
    pub(super) fn send_early(&mut self, to: &str, rpc: Rpc) {
        self.out.0.replicate.push(Outgoing { to: to.into(), message: Message::Rpc(rpc) });
    }

    pub(super) fn append_entries_reply(
        &mut self,
        from: &str,
        term: Term,
        outcome: AppendOutcome,
        round: u64,
    ) {
        if !self.accept_reply(from, term, round) {
            return;
        }
        match outcome {
            AppendOutcome::Matched(index) => {
                assert!(
                    index <= self.log.last_index(),
                    "{from} has entries from this term that the leader lacks"
                );
                self.update(from, |progress| progress.matched(index));
                self.advance_commit();
            }
            AppendOutcome::Refused { prev_log_index, hint } => {
                self.update(from, |progress| progress.refused(prev_log_index, hint));
            }
        }
        self.replicate_to(from);
    }

    /// Returns true if this node is the leader and both the reply and its request are from the
    /// current term. The reply then confirms the leadership for `round`, which is recorded.
    pub(super) fn accept_reply(&mut self, from: &str, term: Term, round: u64) -> bool {
        let State::Leader(leader) = &mut self.state else { return false };
        let Some(progress) = leader.progress.get_mut(from) else { return false };
        if term != self.current_term || round == 0 {
            return false;
        }
        assert!(round <= leader.reads.round(), "{from} answers a round that has not begun");
        progress.round = progress.round.max(round);
        self.confirm_reads();
        true
    }

    /// "If there exists an N such that N > commitIndex, a majority of `matchIndex[i] ≥ N`, and
    /// `log[N].term == currentTerm`: set commitIndex = N" (Figure 2). The last condition is §5.4.2:
    /// an entry from an earlier term is never committed by counting replicas, only by committing a
    /// later entry from the current term.
    pub(super) fn advance_commit(&mut self) {
        let State::Leader(leader) = &self.state else { return };
        let mut matched: Vec<Index> = leader.progress.values().map(|p| p.match_index).collect();
        matched.push(self.log.last_index());
        matched.sort_unstable_by(|a, b| b.cmp(a));
        let n = matched[self.majority() - 1];
        let is_own_term = self.log.term_at(n) == Some(self.current_term);
        if n > self.commit_index && (is_own_term || !self.rules.is_on(Rule::CommitOwnTerm)) {
            self.commit_to(n);
            self.confirm_reads();
        }
    }

    pub(super) fn progress_of(&self, peer: &str) -> Option<&Progress> {
        match &self.state {
            State::Leader(leader) => leader.progress.get(peer),
            _ => None,
        }
    }

    /// Changes a follower's progress, and emits an event if nextIndex or matchIndex changed.
    pub(super) fn update(&mut self, peer: &str, change: impl FnOnce(&mut Progress)) {
        let State::Leader(leader) = &mut self.state else { return };
        let Some(progress) = leader.progress.get_mut(peer) else { return };
        let before = (progress.next_index, progress.match_index);
        change(progress);
        let (next, matched) = (progress.next_index, progress.match_index);
        if before != (next, matched) {
            self.emit(|| RaftEvent::Progress { peer: peer.into(), next, matched });
        }
    }

    /// Releases the reads whose round a majority has answered. Starts a new round if one is needed.
    pub(super) fn confirm_reads(&mut self) {
        let majority = self.majority();
        let commit = self.commit_index;
        let State::Leader(leader) = &mut self.state else { return };
        let mut rounds: Vec<u64> = leader.progress.values().map(|p| p.round).collect();
        rounds.push(u64::MAX);
        rounds.sort_unstable_by(|a, b| b.cmp(a));
        let ready = leader.reads.confirm(rounds[majority - 1], commit);
        self.out.0.readable.extend(ready);
        if leader.reads.wants_round() {
            self.read_round();
        }
    }

    /// Sends an extra round of heartbeats for pending reads, without resetting the heartbeat timer.
    fn read_round(&mut self) {
        let State::Leader(leader) = &mut self.state else { return };
        leader.reads.begin_round();
        for peer in self.config.peers.clone() {
            self.send_heartbeat(&peer);
        }
        if self.config.peers.is_empty() {
            self.confirm_reads();
        }
    }
}
