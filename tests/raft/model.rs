//! A model check that explores *every* order of events in a small cluster, using the real core.
//!
//! There are three nodes. Any message in flight may arrive next or never, and any timer may fire at
//! any time. After any step, a node may compact its log, or crash and restart from its persisted
//! state. The numbers of timeouts, requests and crashes are bounded to keep the state space finite.
//! In every reachable state, the properties of Figure 3 must hold, and an answered read must see
//! everything that was committed when it started.

use std::collections::{BTreeMap, BTreeSet};

use stateright::{Checker, Model, Property};
use terrarium::raft::effects::{Effects, HardState};
use terrarium::raft::kv::Write;
use terrarium::raft::log::Log;
use terrarium::raft::log::Snapshot;
use terrarium::raft::message::{ClientId, Entry, Message, Payload, Request, RequestId, Rpc};
use terrarium::raft::node::{Config, Node};
use terrarium::raft::{Index, Role, Term};

const NAMES: [&str; 3] = ["n1", "n2", "n3"];

/// The remaining budget for each kind of event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Budget {
    elections: u8,
    heartbeats: u8,
    writes: u8,
    reads: u8,
    crashes: u8,
    snapshots: u8,
}

const NOTHING: Budget =
    Budget { elections: 0, heartbeats: 0, writes: 0, reads: 0, crashes: 0, snapshots: 0 };

/// A node's persisted state.
type Disk = (HardState, Option<Snapshot>, Vec<Entry>);

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Cluster {
    nodes: Vec<Node>,
    disks: Vec<Disk>,
    flying: BTreeSet<(usize, usize, Rpc)>,
    budget: Budget,
    /// The leader of each term, with its log at the time of its election.
    leaders: BTreeMap<Term, (usize, Vec<(Index, Term)>)>,
    /// All entries that were ever committed, and whether two nodes ever disagreed about one.
    committed: BTreeMap<Index, Term>,
    disagreed: bool,
    two_leaders: bool,
    /// The number of committed entries at the start of each read, by read id.
    reads: Vec<Index>,
    answered: bool,
    stale: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Action {
    Deliver(usize, usize, Rpc),
    Timeout(usize),
    Write(usize),
    Read(usize),
    Crash(usize),
    Compact(usize),
}

fn node(i: usize, (hard_state, snapshot, entries): Disk) -> Node {
    let peers =
        NAMES.iter().filter(|name| **name != NAMES[i]).map(|name| name.to_string()).collect();
    let config = Config { name: NAMES[i].into(), peers, seed: 0 };
    let base = snapshot.as_ref().map_or((0, 0), |s| (s.index, s.term));
    let mut node = Node::new(config, hard_state, snapshot, Log::new(base, entries));
    node.watch(false);
    node
}

impl Cluster {
    fn new(budget: Budget) -> Self {
        Self {
            nodes: (0..3).map(|i| node(i, Disk::default())).collect(),
            disks: vec![Default::default(); 3],
            flying: BTreeSet::new(),
            budget,
            leaders: BTreeMap::new(),
            committed: BTreeMap::new(),
            disagreed: false,
            two_leaders: false,
            reads: Vec::new(),
            answered: false,
            stale: false,
        }
    }

    /// Makes n1 the leader of term 1, with its first entry committed on all nodes.
    fn led(budget: Budget) -> Self {
        let mut cluster = Self::new(budget);
        for _ in 0..2 {
            cluster.timeout(0);
            while let Some((from, to, rpc)) = cluster.flying.pop_first() {
                cluster.deliver(from, to, rpc);
            }
        }
        cluster
    }

    fn deliver(&mut self, from: usize, to: usize, rpc: Rpc) {
        let effects = self.nodes[to].step(NAMES[from], rpc);
        self.carry_out(to, effects);
    }

    fn carry_out(&mut self, i: usize, effects: Effects) {
        let (hard_state, snapshot, log) = &mut self.disks[i];
        *hard_state = effects.persist.hard_state.unwrap_or(hard_state.clone());
        if let Some(new) = effects.persist.snapshot {
            log.retain(|entry| entry.index > new.index);
            *snapshot = Some(new);
        }
        if let Some((from, entries)) = effects.persist.log {
            log.retain(|entry| entry.index < from);
            log.extend(entries);
        }
        for outgoing in effects.replicate.into_iter().chain(effects.send) {
            let Message::Rpc(rpc) = outgoing.message else { continue };
            let to = NAMES.iter().position(|name| *name == outgoing.to).expect("a node's name");
            self.flying.insert((i, to, rpc));
        }
        for entry in effects.apply {
            let first = *self.committed.entry(entry.index).or_insert(entry.term);
            self.disagreed |= first != entry.term;
        }
        for read in effects.readable {
            self.answered = true;
            self.stale |= self.nodes[i].last_applied() < self.reads[read as usize];
        }
        if self.nodes[i].role() == Role::Leader {
            let began = || self.nodes[i].log().iter().map(|e| (e.index, e.term)).collect();
            let (leader, _) =
                self.leaders.entry(self.nodes[i].term()).or_insert_with(|| (i, began()));
            self.two_leaders |= *leader != i;
        }
    }

    fn timeout(&mut self, i: usize) {
        let mut all = Effects::default();
        for _ in 0..self.nodes[i].ticks_left() {
            all.merge(self.nodes[i].tick());
        }
        self.carry_out(i, all);
    }

    fn write(&mut self, i: usize) {
        let id = RequestId { client: ClientId(1), serial: u64::from(self.budget.writes) };
        let payload =
            Payload::Request(Request { id, settled: 0, command: Write::Incr("n".into()) });
        if let Ok((_, effects)) = self.nodes[i].propose(vec![payload]) {
            self.carry_out(i, effects);
        }
    }

    fn read(&mut self, i: usize) {
        self.reads.push(self.committed.keys().last().copied().unwrap_or(0));
        if let Ok(effects) = self.nodes[i].read(vec![self.reads.len() as u64 - 1]) {
            self.carry_out(i, effects);
        }
    }

    fn compact(&mut self, i: usize) {
        let index = self.nodes[i].last_applied();
        if let Some(term) = self.nodes[i].log().term_at(index) {
            let effects = self.nodes[i].compact(Snapshot {
                index,
                term,
                data: bytes::Bytes::from_static(b"s"),
            });
            self.carry_out(i, effects);
        }
    }

    /// "If two logs contain an entry with the same index and term, then the logs are identical in
    /// all entries up through the given index."
    fn logs_match(&self) -> bool {
        let match_ = |a: &Log, b: &Log| {
            let common = |index: &Index| {
                a.term_at(*index).is_some() && a.term_at(*index) == b.term_at(*index)
            };
            let first = a.first_index().max(b.first_index());
            let last = (first..=a.last_index().min(b.last_index())).rev().find(common).unwrap_or(0);
            (first..=last).all(|index| a.get(index) == b.get(index))
        };
        let pairs = [(0, 1), (0, 2), (1, 2)];
        pairs.iter().all(|&(a, b)| match_(self.nodes[a].log(), self.nodes[b].log()))
    }

    /// "If a log entry is committed in a given term, then that entry will be present in the logs of
    /// the leaders for all higher-numbered terms". This checks the leaders whose term is higher
    /// than that of the newest committed entry.
    fn leaders_are_complete(&self) -> bool {
        let Some(newest) = self.committed.values().max() else { return true };
        let later = self.leaders.range(newest + 1..);
        let complete = |log: &[(Index, Term)]| {
            let first = log.first().map_or(1, |(index, _)| *index);
            self.committed.range(first..).all(|(index, term)| log.contains(&(*index, *term)))
        };
        later.into_iter().all(|(_, (_, log))| complete(log))
    }
}

/// An initial state, and the situation that the check must reach from it.
struct Checked(Cluster, fn(&Cluster) -> bool);

impl Model for Checked {
    type State = Cluster;
    type Action = Action;

    fn init_states(&self) -> Vec<Cluster> {
        vec![self.0.clone()]
    }

    fn actions(&self, cluster: &Cluster, actions: &mut Vec<Action>) {
        actions.extend(
            cluster.flying.iter().map(|(from, to, rpc)| Action::Deliver(*from, *to, rpc.clone())),
        );
        let fresh = cluster.nodes.iter().all(|node| node.term() == 0);
        for (i, node) in cluster.nodes.iter().enumerate() {
            let leads = node.role() == Role::Leader;
            let left = if leads { cluster.budget.heartbeats } else { cluster.budget.elections };
            // The nodes are symmetric at first, so it is enough to let n1 act first.
            let same = !fresh || i == 0;
            actions.extend((left > 0 && same).then_some(Action::Timeout(i)));
            actions.extend((leads && cluster.budget.writes > 0).then_some(Action::Write(i)));
            actions.extend((leads && cluster.budget.reads > 0).then_some(Action::Read(i)));
            actions.extend(
                (cluster.budget.crashes > 0 && node.term() > 0).then_some(Action::Crash(i)),
            );
            let grown = node.last_applied() > node.log().base().0;
            actions.extend((cluster.budget.snapshots > 0 && grown).then_some(Action::Compact(i)));
        }
    }

    fn next_state(&self, before: &Cluster, action: Action) -> Option<Cluster> {
        let mut cluster = before.clone();
        match action {
            Action::Deliver(from, to, rpc) => {
                cluster.flying.remove(&(from, to, rpc.clone()));
                cluster.deliver(from, to, rpc);
            }
            Action::Timeout(i) => {
                let leads = cluster.nodes[i].role() == Role::Leader;
                *(if leads {
                    &mut cluster.budget.heartbeats
                } else {
                    &mut cluster.budget.elections
                }) -= 1;
                cluster.timeout(i);
            }
            Action::Write(i) => {
                cluster.write(i);
                cluster.budget.writes -= 1;
            }
            Action::Read(i) => {
                cluster.read(i);
                cluster.budget.reads -= 1;
            }
            Action::Crash(i) => {
                cluster.budget.crashes -= 1;
                cluster.nodes[i] = node(i, cluster.disks[i].clone());
            }
            Action::Compact(i) => {
                cluster.budget.snapshots -= 1;
                cluster.compact(i);
            }
        }
        Some(cluster)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("Election Safety", |_: &Self, cluster: &Cluster| !cluster.two_leaders),
            Property::always("Log Matching", |_: &Self, cluster: &Cluster| cluster.logs_match()),
            Property::always("Leader Completeness", |_: &Self, cluster: &Cluster| {
                cluster.leaders_are_complete()
            }),
            Property::always("State Machine Safety", |_: &Self, cluster: &Cluster| {
                !cluster.disagreed
            }),
            Property::sometimes("what this is about", |model: &Self, cluster: &Cluster| {
                (model.1)(cluster)
            }),
            Property::always("Linearizable Reads", |_: &Self, cluster: &Cluster| !cluster.stale),
        ]
    }
}

/// Checks every state that is reachable from the initial state. Also checks that at least one of
/// these states satisfies the `about` predicate.
fn check(beginning: Cluster, about: fn(&Cluster) -> bool) {
    let budget = beginning.budget;
    let checker = Checked(beginning, about).checker().threads(2).spawn_bfs().join();
    println!(
        "{budget:?}: {} states, {} different",
        checker.state_count(),
        checker.unique_state_count()
    );
    checker.assert_properties();
}

/// Two competing elections and a write.
#[test]
fn every_order_of_two_elections_and_a_write() {
    check(Cluster::new(Budget { elections: 2, writes: 1, ..NOTHING }), |c| c.leaders.len() > 1);
}

/// Two elections, with a crash at any point.
#[test]
fn every_order_of_two_elections_and_a_crash() {
    check(Cluster::new(Budget { elections: 2, crashes: 1, ..NOTHING }), |c| c.leaders.len() > 1);
}

/// A read at a leader that another node may depose.
#[test]
fn every_order_of_a_read_and_an_election() {
    check(Cluster::led(Budget { elections: 1, reads: 1, ..NOTHING }), |c| {
        c.answered && c.leaders.len() > 1
    });
}

/// A lost message is resent after the log has been compacted.
#[test]
fn every_order_of_a_write_a_snapshot_and_a_retry() {
    let budget = Budget { writes: 1, heartbeats: 1, snapshots: 1, ..NOTHING };
    check(Cluster::led(budget), |c| c.nodes.iter().any(|node| node.log().base().0 > 1));
}
