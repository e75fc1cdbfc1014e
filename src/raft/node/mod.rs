//! A Raft server, as specified in Figure 2.
//!
//! The inputs are a message ([`Node::step`]), the passing of time ([`Node::tick`]), a client's
//! write ([`Node::propose`]) and a client's read ([`Node::read`]). Each returns [`Effects`]. The
//! node does no I/O: time is a tick count, randomness comes from a seed, and changes to persistent
//! state are returned as effects. The same code therefore runs in a process, in the simulator, in
//! the model checker and in golden scripts.
//!
//! This file has the rules for all servers. The other rules of Figure 2 are in:
//!
//! * `election`: candidates and votes (§5.2, §5.4.1)
//! * `follower`: receiving entries (§5.3)
//! * `leader`: replication and commitment (§5.3, §5.4.2)
//! * `snapshot`: sending and installing snapshots (§7)
//! * `read`: read-only operations (§8)
//!
//! Not implemented:
//!
//! * PreVote and CheckQuorum (thesis, §9.6, §6.2). Students should see a partitioned server return
//!   with a higher term, and a leader that does not yet know that it was deposed.
//! * Leases for reads, because they depend on clocks.
//! * Membership changes (§6).

mod election;
mod follower;
mod leader;
mod read;
mod snapshot;

use std::collections::BTreeMap;

use super::effects::{Effects, HardState, ReadId};
use super::event::{Index, NodeName, RaftEvent, Role, Term};
use super::log::{Log, Snapshot};
use super::message::{Entry, Message, Outgoing, Payload, Rpc};
use super::progress::Progress;
use super::random::Chance;
use super::rules::Rules;

use election::Candidate;
use follower::Follower;
use leader::Leader;

/// The length of one tick in microseconds, at full speed.
pub const TICK_US: u64 = 10_000;
/// "Election timeouts are chosen randomly from a fixed interval (e.g., 150–300ms)" (§5.2), in
/// ticks.
pub const ELECTION_TIMEOUT: std::ops::RangeInclusive<u64> = 15..=30;
/// A leader sends heartbeats this often, in ticks: 50 ms.
pub const HEARTBEAT: u64 = 5;

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Config {
    pub name: NodeName,
    pub peers: Vec<NodeName>,
    pub seed: u64,
}

/// The three server states (Figure 4), each with its own data.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum State {
    Follower(Follower),
    Candidate(Candidate),
    Leader(Leader),
}

/// The error for an operation that needs the leader when this node is not the leader. Contains the
/// known leader, if any.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not the leader (which is {})", .0.as_deref().unwrap_or("unknown"))]
pub struct NotLeader(pub Option<NodeName>);

/// A server with the state of Figure 2.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    config: Config,
    current_term: Term,
    voted_for: Option<NodeName>,
    log: Log,
    snapshot: Option<Snapshot>,
    commit_index: Index,
    last_applied: Index,
    state: State,
    /// Ticks since the election timer was reset or, on a leader, since the last heartbeat. The
    /// timer fires when `elapsed` reaches `timeout`.
    elapsed: u64,
    timeout: u64,
    rng: Chance,
    rules: Rules,
    watched: bool,
    out: Pending,
}

/// The effects of the current step. They are empty between steps, so comparisons ignore them.
#[derive(Debug, Clone, Default)]
struct Pending(Effects);

impl PartialEq for Pending {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
impl Eq for Pending {}

/// Ignores the timer and the random generator, because the model checker fires timers at any time.
impl std::hash::Hash for Node {
    fn hash<H: std::hash::Hasher>(&self, hasher: &mut H) {
        (&self.config.name, self.current_term, &self.voted_for, &self.log, &self.snapshot)
            .hash(hasher);
        (self.commit_index, self.last_applied, &self.state).hash(hasher);
    }
}

impl Node {
    /// Creates a follower from the state that it had on stable storage.
    pub fn new(
        config: Config,
        hard_state: HardState,
        snapshot: Option<Snapshot>,
        log: Log,
    ) -> Self {
        let applied = snapshot.as_ref().map_or(0, |s| s.index);
        assert_eq!(log.base().0, applied, "the log begins behind the snapshot");
        let mut node = Self {
            rng: Chance::new(config.seed),
            config,
            current_term: hard_state.current_term,
            voted_for: hard_state.voted_for,
            log,
            snapshot,
            commit_index: applied,
            last_applied: applied,
            state: State::Follower(Follower::default()),
            elapsed: 0,
            timeout: 0,
            rules: Rules::default(),
            watched: true,
            out: Pending::default(),
        };
        node.restart_timer();
        node.out = Pending::default();
        node
    }

    /// Handles an RPC from the node `from`.
    pub fn step(&mut self, from: &str, rpc: Rpc) -> Effects {
        self.observe_term(&rpc);
        match rpc {
            Rpc::RequestVote { term, last_log_index, last_log_term } => {
                self.request_vote(from, term, last_log_index, last_log_term);
            }
            Rpc::RequestVoteReply { term, vote_granted } => {
                self.request_vote_reply(from, term, vote_granted)
            }
            Rpc::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                round,
            } => {
                let prev = (prev_log_index, prev_log_term);
                self.append_entries(from, term, prev, entries, leader_commit, round);
            }
            Rpc::AppendEntriesReply { term, outcome, round } => {
                self.append_entries_reply(from, term, outcome, round)
            }
            Rpc::InstallSnapshot {
                term,
                last_included_index,
                last_included_term,
                offset,
                data,
                done,
                round,
            } => {
                let last = (last_included_index, last_included_term);
                self.install_snapshot(from, term, last, (offset, data, done), round);
            }
            Rpc::InstallSnapshotReply { term, last_included_index, received, installed, round } => {
                self.install_snapshot_reply(
                    from,
                    term,
                    last_included_index,
                    (received, installed),
                    round,
                );
            }
        }
        self.take()
    }

    /// Advances time by one tick.
    pub fn tick(&mut self) -> Effects {
        self.elapsed += 1;
        if self.elapsed >= self.timeout {
            match self.state {
                State::Leader(_) => self.heartbeat(),
                State::Follower(_) => self.start_election("election_timeout"),
                State::Candidate(_) => self.start_election("split"),
            }
        }
        self.take()
    }

    /// Appends client commands to the leader's log (§5.3). Returns the index of the first one.
    pub fn propose(&mut self, commands: Vec<Payload>) -> Result<(Index, Effects), NotLeader> {
        let State::Leader(_) = self.state else { return Err(NotLeader(self.leader().cloned())) };
        let first = self.log.last_index() + 1;
        self.append_as_leader(commands);
        self.replicate_to_all();
        self.advance_commit();
        Ok((first, self.take()))
    }

    /// Starts linearizable reads (§8). Each id is returned in [`Effects::readable`] once the state
    /// machine contains everything that was committed before this call. If the node loses its
    /// leadership first, the id is never returned.
    pub fn read(&mut self, ids: Vec<ReadId>) -> Result<Effects, NotLeader> {
        let State::Leader(_) = self.state else { return Err(NotLeader(self.leader().cloned())) };
        self.queue_reads(ids);
        Ok(self.take())
    }

    /// Replaces the log up to the snapshot's index, which must already have been applied (§7).
    pub fn compact(&mut self, snapshot: Snapshot) -> Effects {
        let (index, term) = (snapshot.index, snapshot.term);
        assert!(index <= self.last_applied, "only what was applied is in a snapshot");
        if index > self.log.base().0 {
            self.log.compact(index);
            self.out.0.persist.snapshot = Some(snapshot.clone());
            self.snapshot = Some(snapshot);
            self.emit(|| RaftEvent::Snapshot { index, term });
        }
        self.take()
    }

    /// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
    /// follower" (§5.1).
    fn observe_term(&mut self, rpc: &Rpc) {
        if rpc.term() > self.current_term {
            self.current_term = rpc.term();
            self.voted_for = None;
            self.persist_hard_state();
            self.become_follower(None, "higher_term");
        }
    }

    fn become_follower(&mut self, leader: Option<NodeName>, why: &str) {
        let was_leader = self.role() == Role::Leader;
        self.state = State::Follower(Follower { leader, incoming: None });
        if was_leader {
            self.restart_timer();
        }
        self.emit_state(why);
    }

    /// Resets the election timer to a new random timeout (§5.2).
    fn restart_timer(&mut self) {
        self.elapsed = 0;
        self.timeout = self.rng.between(*ELECTION_TIMEOUT.start(), *ELECTION_TIMEOUT.end());
        let timeout_us = self.timeout * TICK_US;
        self.emit(|| RaftEvent::Timer { timeout_us });
    }

    /// "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state
    /// machine" (§5.3).
    fn commit_to(&mut self, index: Index) {
        if index <= self.commit_index {
            return;
        }
        assert!(
            index <= self.log.last_index(),
            "an entry is committed only where it is in the log"
        );
        self.commit_index = index;
        self.out.0.apply.extend(self.log.range(self.last_applied + 1, index).cloned());
        self.last_applied = index;
        self.emit(|| RaftEvent::Committed { index });
        self.emit(|| RaftEvent::Applied { index });
    }

    fn persist_hard_state(&mut self) {
        self.out.0.persist.hard_state = Some(self.hard_state());
    }

    fn persist_log_from(&mut self, from: Index) {
        let entries: Vec<Entry> = self.log.range(from, self.log.last_index()).cloned().collect();
        self.out.0.persist.write_log(from, entries);
    }

    fn send(&mut self, to: &str, rpc: Rpc) {
        self.out.0.send.push(Outgoing { to: to.into(), message: Message::Rpc(rpc) });
    }

    fn send_to_peers(&mut self, rpc: &Rpc) {
        for peer in self.config.peers.clone() {
            self.send(&peer, rpc.clone());
        }
    }

    fn emit(&mut self, what: impl FnOnce() -> RaftEvent) {
        if self.watched {
            self.out.0.events.push(what());
        }
    }

    fn emit_state(&mut self, why: &str) {
        let state = self.describe(why);
        self.out.0.events.push(state);
    }

    fn take(&mut self) -> Effects {
        std::mem::take(&mut self.out.0)
    }

    /// Returns the number of servers that form a majority.
    fn majority(&self) -> usize {
        self.config.peers.len().div_ceil(2) + 1
    }
}

/// Accessors.
impl Node {
    pub fn name(&self) -> &NodeName {
        &self.config.name
    }

    pub fn peers(&self) -> &[NodeName] {
        &self.config.peers
    }

    pub fn hard_state(&self) -> HardState {
        HardState { current_term: self.current_term, voted_for: self.voted_for.clone() }
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the snapshot that precedes the log, if any.
    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.snapshot.as_ref()
    }

    pub fn term(&self) -> Term {
        self.current_term
    }

    pub fn commit_index(&self) -> Index {
        self.commit_index
    }

    pub fn last_applied(&self) -> Index {
        self.last_applied
    }

    pub fn role(&self) -> Role {
        match self.state {
            State::Follower(_) => Role::Follower,
            State::Candidate(_) => Role::Candidate,
            State::Leader(_) => Role::Leader,
        }
    }

    /// Returns the leader of the current term if it is known, which may be this node.
    pub fn leader(&self) -> Option<&NodeName> {
        match &self.state {
            State::Follower(follower) => follower.leader.as_ref(),
            State::Candidate(_) => None,
            State::Leader(_) => Some(&self.config.name),
        }
    }

    /// Returns the progress of each follower, or `None` if this node is not the leader.
    pub fn progress(&self) -> Option<&BTreeMap<NodeName, Progress>> {
        match &self.state {
            State::Leader(leader) => Some(&leader.progress),
            _ => None,
        }
    }

    /// Chooses between detailed [`Effects::events`] (true, the default) and state changes only.
    pub fn watch(&mut self, watched: bool) {
        self.watched = watched;
    }

    /// Sets the safety rules that the node follows from now on.
    pub fn set_rules(&mut self, rules: Rules) {
        self.rules = rules;
    }

    /// Returns the ticks until the election timeout or, on a leader, until the next heartbeat.
    pub fn ticks_left(&self) -> u64 {
        self.timeout.saturating_sub(self.elapsed)
    }

    /// Returns the node's current state as an event.
    pub fn describe(&self, why: &str) -> RaftEvent {
        RaftEvent::State {
            term: self.current_term,
            role: self.role(),
            voted_for: self.voted_for.clone(),
            leader: self.leader().cloned(),
            why: why.into(),
        }
    }
}
