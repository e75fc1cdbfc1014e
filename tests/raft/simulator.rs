//! A deterministic single-threaded cluster. Each node runs the real driver loop on a simulated disk
//! and network. Messages are lost, duplicated, reordered, or delayed by several terms. Links are
//! cut. Nodes crash before or after any disk write and lose their volatile state. Detail mode is
//! toggled in the middle of a turn.
//!
//! The properties of Figure 3 are checked after every turn. At the end, the clients' history must
//! be linearizable, and all nodes must converge once the faults stop.
//!
//! `STORMS=5000 cargo test --test raft simulator` runs 5,000 seeds for each fault profile.

#[path = "monitored.rs"]
mod monitored;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::mpsc::sync_channel;

use futures::FutureExt;
use terrarium::raft::effects::Persist;
use terrarium::raft::kv::{Command, Reply, Write};
use terrarium::raft::message::{ClientId, ClientRequest, Entry, Message, RequestId, Rpc};
use terrarium::raft::node::{Config, Node};
use terrarium::raft::random::Chance;
use terrarium::raft::replica::Replica;
use terrarium::raft::rules::Rules;
use terrarium::raft::server::clients::Outcome;
use terrarium::raft::server::clock::Clock;
use terrarium::raft::server::disk::Error;
use terrarium::raft::server::driver::{Driver, Input, Io};
use terrarium::raft::server::telemetry::Telemetry;
use terrarium::raft::{Index, Role, Term};
use terrarium::world::Reporter;
use terrarium::world::reporter::Question;
use terrarium::world::wire::{Ask, Envelope};
use tokio::sync::oneshot;

use super::disk::Disk;
use super::linearizable::{Call, Got, Op, check};

/// A simulated machine. Its disk survives a crash of the node.
#[derive(Clone, Default)]
struct Machine {
    disk: Rc<RefCell<Disk>>,
    sent: Rc<RefCell<Vec<Envelope>>>,
    /// If set, the node crashes at its next write, either just before or just after it.
    dies: Rc<Cell<Option<Death>>>,
}

#[derive(Clone, Copy, PartialEq)]
enum Death {
    Before,
    After,
}

impl Io for Machine {
    async fn save(&mut self, persist: Persist) -> Result<(), Error> {
        let death = self.dies.take();
        if death != Some(Death::Before) {
            self.disk.borrow_mut().write(persist);
        }
        death.map_or(Ok(()), |_| Err(Error::Missing("the process is dead".into())))
    }

    fn send(&mut self, envelope: Envelope, _: bool) {
        self.sent.borrow_mut().push(envelope);
    }
}

/// A client, with its node, its session and its pending request.
struct Client {
    node: usize,
    session: ClientId,
    serial: u64,
    waiting: Option<Waiting>,
}

struct Waiting {
    /// The key, and the request's position in that key's history.
    call: (usize, usize),
    answer: oneshot::Receiver<Vec<Outcome>>,
}

/// A fault profile: probabilities in percent, per turn or per message.
#[derive(Clone, Copy)]
struct Faults {
    lost: u64,
    doubled: u64,
    crash: u64,
    cut: u64,
}

struct Cluster {
    rng: Chance,
    faults: Faults,
    now: u64,
    names: Vec<String>,
    machines: Vec<Machine>,
    nodes: Vec<Option<Driver<Machine>>>,
    cut: BTreeSet<(usize, usize)>,
    /// The messages in flight, with their arrival times.
    flying: Vec<(u64, Envelope)>,
    clients: Vec<Client>,
    histories: Vec<Vec<Call>>,
    letters: std::ops::RangeFrom<u32>,
    snapshot_every: Index,
    // History for checking the properties of Figure 3.
    leaders: BTreeMap<Term, String>,
    entries: BTreeMap<(Index, Term), (Entry, Term)>,
    committed: BTreeMap<Index, Entry>,
    seen_commit: Vec<Index>,
    /// The latest heartbeat round of each term that reached a node.
    heard: BTreeMap<(usize, Term), u64>,
    /// The rules that every node follows. If one is off, the simulator's own checks are skipped.
    rules: Rules,
    observer: Option<monitored::Observer>,
}

const KEYS: usize = 2;
const CALLS: usize = 60;

impl Cluster {
    fn new(size: usize, seed: u64, faults: Faults, snapshot_every: Index) -> Self {
        let names: Vec<String> = (1..=size).map(|i| format!("n{i}")).collect();
        let client = |i| Client { node: i % size, session: ClientId(0), serial: 0, waiting: None };
        let mut cluster = Self {
            rng: Chance::new(seed),
            faults,
            now: 0,
            machines: names.iter().map(|_| Machine::default()).collect(),
            nodes: names.iter().map(|_| None).collect(),
            cut: BTreeSet::new(),
            flying: Vec::new(),
            clients: (0..4).map(client).collect(),
            histories: vec![Vec::new(); KEYS],
            letters: 0x4E00..,
            snapshot_every,
            leaders: BTreeMap::new(),
            entries: BTreeMap::new(),
            committed: BTreeMap::new(),
            seen_commit: vec![0; size],
            heard: BTreeMap::new(),
            rules: Rules::default(),
            observer: None,
            names,
        };
        (0..size).for_each(|i| cluster.start(i));
        cluster
    }

    fn percent(&mut self, share: u64) -> bool {
        self.rng.between(1, 1000) <= share * 10
    }

    fn start(&mut self, i: usize) {
        let (name, seed) = (self.names[i].clone(), self.rng.draw());
        let peers = self.names.iter().filter(|peer| **peer != name).cloned().collect();
        let mut disk = self.machines[i].disk.borrow_mut();
        disk.lives += 1;
        let config = Config { name: name.clone(), peers, seed };
        let node = Node::new(config, disk.hard_state.clone(), disk.snapshot.clone(), disk.log());
        let mut replica = Replica::new(node).expect("own snapshots can be read");
        replica.set_snapshots(self.snapshot_every, 4);
        self.seen_commit[i] = replica.node().commit_index();
        replica.set_rules(self.rules.clone());
        let reporter = match &mut self.observer {
            Some(observer) => observer.connect(replica.node()),
            None => Reporter::silent(&name),
        };
        let telemetry = Telemetry::new(&name, reporter);
        self.nodes[i] =
            Some(Driver::new(replica, self.machines[i].clone(), telemetry, Clock::new(1.0, true)));
    }

    /// Simulates one tick: messages arrive in any order, clients send requests, detail mode is
    /// toggled, and the nodes' clocks advance at different rates. A node handles its inputs either
    /// in one turn or in one turn each.
    fn turn(&mut self) {
        self.now += 1;
        let mut inputs = self.arriving();
        (0..self.clients.len()).for_each(|client| self.call(client, &mut inputs));
        for (i, mut inputs) in inputs.into_iter().enumerate() {
            if self.observer.as_ref().is_some_and(|observer| observer.sees_everything) {
                self.run(i, 0, vec![monitored::detail_mode()]);
            } else if self.percent(5) {
                let ask = Ask::Detail(self.percent(50));
                inputs.push(Input::Question(Question::new(ask, 0, sync_channel(1).0)));
            }
            let together = if self.percent(50) { inputs.len().max(1) } else { 1 };
            let ticks = u64::from(!self.percent(5));
            self.run(i, ticks, Vec::new());
            while !inputs.is_empty() {
                let some = (0..together.min(inputs.len())).map(|_| {
                    let next = self.rng.between(0, inputs.len() as u64 - 1);
                    inputs.swap_remove(next as usize)
                });
                let some = some.collect();
                self.run(i, 0, some);
            }
        }
        self.misfortune();
    }

    /// Returns the messages that arrive now, for each node.
    fn arriving(&mut self) -> Vec<Vec<Input>> {
        let mut inputs: Vec<Vec<Input>> = self.names.iter().map(|_| Vec::new()).collect();
        let now = self.now;
        for (_, envelope) in self.flying.extract_if(.., |(at, _)| *at <= now) {
            let place =
                |name: &str| self.names.iter().position(|n| n == name).expect("a node's name");
            let (from, to) = (place(&envelope.from), place(&envelope.to));
            if !self.cut.contains(&(from, to)) {
                let message: Message = postcard::from_bytes(&envelope.body).expect("a message");
                inputs[to].push(Input::Message(envelope, message));
            }
        }
        inputs
    }

    /// Runs one turn of a node, during which it may crash.
    fn run(&mut self, i: usize, ticks: u64, inputs: Vec<Input>) {
        let death = if self.percent(50) { Death::Before } else { Death::After };
        let dies = self.percent(self.faults.crash).then_some(death);
        let Some(driver) = &mut self.nodes[i] else { return };
        let mut newest = 0;
        for input in &inputs {
            let Input::Message(_, Message::Rpc(rpc)) = input else { continue };
            newest = newest.max(rpc.term());
            if let Rpc::AppendEntries { term, round, .. }
            | Rpc::InstallSnapshot { term, round, .. } = rpc
            {
                let heard = self.heard.entry((i, *term)).or_default();
                *heard = (*heard).max(*round);
            }
        }
        self.machines[i].dies.set(dies);
        let turn = driver.turn(ticks, inputs.into_iter());
        let survived = turn.now_or_never().expect("nothing waits here").is_ok();
        let is_checked = !self.rules.weakened;
        if survived && is_checked {
            let (node, disk) = (driver.replica().node(), self.machines[i].disk.borrow());
            assert!(node.term() >= newest, "§5.1: a higher term in a message is taken over");
            assert_eq!(disk.hard_state, node.hard_state(), "what a node goes by is on its disk");
            assert!(disk.log.values().eq(node.log().iter()), "so is its log");
        }
        if is_checked {
            self.check(i);
        }
        self.post(i);
        self.hear(i);
        if !survived || dies.is_some() {
            self.crash(i);
        }
    }

    /// Crashes a node. Its clients' sessions end, and their pending requests have unknown outcomes.
    fn crash(&mut self, i: usize) {
        self.nodes[i] = None;
        self.clients.iter_mut().filter(|client| client.node == i).for_each(|client| {
            (client.waiting, client.session) = (None, ClientId(0));
        });
    }

    fn post(&mut self, from: usize) {
        for envelope in self.machines[from].sent.take() {
            let copies = 1 + u64::from(self.percent(self.faults.doubled));
            for _ in 0..copies {
                if !self.percent(self.faults.lost) {
                    let late = match self.rng.between(1, 100) {
                        1 => self.rng.between(60, 600),
                        2..=10 => self.rng.between(5, 60),
                        _ => self.rng.between(0, 2),
                    };
                    self.flying.push((self.now + late, envelope.clone()));
                }
            }
        }
    }

    fn misfortune(&mut self) {
        for i in 0..self.nodes.len() {
            if self.nodes[i].is_none() && self.percent(3) {
                self.start(i);
            }
        }
        if self.percent(self.faults.cut) {
            self.cut.clear();
            if self.percent(70) {
                let side: Vec<bool> =
                    self.names.iter().map(|_| self.rng.between(0, 1) == 1).collect();
                let both = self.percent(70);
                let apart = |a: usize, b: usize| {
                    if both { side[a] != side[b] } else { side[a] && !side[b] }
                };
                let all = (0..side.len()).flat_map(|a| (0..side.len()).map(move |b| (a, b)));
                self.cut = all.filter(|&(a, b)| apart(a, b)).collect();
            }
        }
    }

    /// Lets an idle client send a request, at random.
    fn call(&mut self, c: usize, inputs: &mut [Vec<Input>]) {
        let node = self.clients[c].node;
        let idle = self.clients[c].waiting.is_none() && self.nodes[node].is_some();
        let key = self.rng.between(0, KEYS as u64 - 1) as usize;
        if !idle || self.histories[key].len() == CALLS || !self.percent(20) {
            return;
        }
        let op = if self.percent(50) { Op::Get } else { self.append() };
        let name = bytes::Bytes::from(format!("k{key}"));
        let command = match op {
            Op::Get => Command::Get(name),
            Op::Append(letter) => Command::Write(Write::Append(name, letter.to_string().into())),
        };
        self.histories[key].push(Call { op, called: self.now * 2 + 1, returned: None });
        let id = self.next_request(c);
        let (told, answer) = oneshot::channel();
        self.clients[c].waiting =
            Some(Waiting { call: (key, self.histories[key].len() - 1), answer });
        inputs[node]
            .push(Input::Requests(vec![ClientRequest { id, settled: id.serial, command }], told));
    }

    fn append(&mut self) -> Op {
        let letter = self.letters.next().and_then(char::from_u32).expect("there are many letters");
        Op::Append(letter)
    }

    fn next_request(&mut self, c: usize) -> RequestId {
        let lives = self.machines[self.clients[c].node].disk.borrow().lives;
        let client = &mut self.clients[c];
        if client.session == ClientId(0) {
            client.session = ClientId((client.node as u64) << 56 | lives << 32 | (c as u64 + 1));
            client.serial = 0;
        }
        client.serial += 1;
        RequestId { client: client.session, serial: client.serial }
    }

    /// Delivers a node's replies to its clients.
    fn hear(&mut self, node: usize) {
        for client in self.clients.iter_mut().filter(|client| client.node == node) {
            let answered =
                client.waiting.as_mut().and_then(|waiting| waiting.answer.try_recv().ok());
            let (Some(outcomes), Some(Waiting { call: (key, place), .. })) =
                (answered, &client.waiting)
            else {
                continue;
            };
            let got =
                outcomes.into_iter().next().expect("an outcome").ok().map(|reply| match reply {
                    Reply::Bulk(value) => Got::Value(
                        value.map_or(String::new(), |v| String::from_utf8_lossy(&v).into_owned()),
                    ),
                    Reply::Integer(bytes) => Got::Length(bytes as usize / 3),
                    other => panic!("GET and APPEND never reply {other:?}"),
                });
            self.histories[*key][*place].returned = got.map(|got| (self.now * 2 + 2, got));
            client.waiting = None;
        }
    }

    /// Checks the properties of Figure 3 after node `i` has changed.
    fn check(&mut self, i: usize) {
        let Some(driver) = &self.nodes[i] else { return };
        let (replica, node) = (driver.replica(), driver.replica().node());
        let name = &self.names[i];
        if node.role() == Role::Leader {
            let first = self.leaders.entry(node.term()).or_insert_with(|| {
                for (index, entry) in self.committed.range(node.log().first_index()..) {
                    let own = node.log().get(*index);
                    assert_eq!(
                        own,
                        Some(entry),
                        "Leader Completeness: {name} leads without entry {index}"
                    );
                }
                name.clone()
            });
            assert_eq!(first, name, "Election Safety: two leaders in term {}", node.term());
        }
        if node.role() == Role::Leader && node.commit_index() > self.seen_commit[i] {
            let term = node.log().term_at(node.commit_index());
            assert_eq!(
                term,
                Some(node.term()),
                "§5.4.2: {name} commits an entry of an earlier term by counting"
            );
        }
        for (peer, progress) in node.progress().into_iter().flatten() {
            let place = self.names.iter().position(|name| name == peer).expect("a node's name");
            let (disk, index) = (self.machines[place].disk.borrow(), progress.match_index);
            let heard = self.heard.get(&(place, node.term())).copied().unwrap_or(0);
            assert!(
                progress.round <= heard,
                "§8: {peer} has not confirmed round {} to {name}",
                progress.round
            );
            let in_snapshot =
                disk.snapshot.as_ref().is_some_and(|snapshot| index <= snapshot.index);
            if index > node.log().base().0
                && !in_snapshot
                && disk.hard_state.current_term == node.term()
            {
                let has = disk.log.get(&index).map(|entry| entry.term);
                assert_eq!(
                    has,
                    node.log().term_at(index),
                    "matchIndex: {peer} lacks what {name} counts as there"
                );
            }
        }
        for entry in node.log().iter() {
            let before = node.log().term_at(entry.index - 1).expect("the log has no gap");
            let known = self
                .entries
                .entry((entry.index, entry.term))
                .or_insert_with(|| (entry.clone(), before));
            assert_eq!(
                (&known.0, known.1),
                (entry, before),
                "Log Matching: {name} at {}",
                entry.index
            );
        }
        let log = node.log();
        for entry in log.range(self.seen_commit[i].max(log.base().0) + 1, node.commit_index()) {
            let first = self.committed.entry(entry.index).or_insert_with(|| entry.clone());
            assert_eq!(
                first, entry,
                "State Machine Safety: {name} applies another entry at {}",
                entry.index
            );
        }
        self.seen_commit[i] = node.commit_index();
        assert_eq!(
            replica.machine().applied(),
            node.last_applied(),
            "what is committed is applied"
        );
    }

    /// Stops the faults, restarts all nodes and restores all links. The nodes must then converge.
    fn calm_down(&mut self) {
        self.faults = FAIR;
        self.cut.clear();
        for i in 0..self.nodes.len() {
            if self.nodes[i].is_none() {
                self.start(i);
            }
        }
        let begun = self.now;
        while !self.is_settled() {
            self.turn();
            assert!(self.now < begun + 10_000, "they never agree, or a client is left waiting");
        }
    }

    /// Returns true if no client is waiting and every node has applied the leader's whole log.
    fn is_settled(&self) -> bool {
        let replicas = || self.nodes.iter().flatten().map(Driver::replica);
        let ends: BTreeSet<_> =
            replicas().flat_map(|r| [r.machine().applied(), r.node().log().last_index()]).collect();
        let leaders = replicas().filter(|r| r.node().role() == Role::Leader).count();
        ends.len() == 1
            && leaders == 1
            && self.clients.iter().all(|client| client.waiting.is_none())
    }

    fn check_agreement(&self) {
        let replicas: Vec<&Replica> = self.nodes.iter().flatten().map(Driver::replica).collect();
        for replica in &replicas[1..] {
            assert_eq!(
                replica.node().log(),
                replicas[0].node().log(),
                "equal logs when it is calm"
            );
            assert_eq!(
                replica.machine(),
                replicas[0].machine(),
                "equal state machines when it is calm"
            );
        }
    }

    fn check_history(&self) {
        let machine = self.nodes[0].as_ref().expect("all run when it is calm").replica().machine();
        for (key, history) in self.histories.iter().enumerate() {
            let last = match machine.get(&format!("k{key}").into()) {
                Reply::Bulk(value) => {
                    value.map_or(String::new(), |v| String::from_utf8_lossy(&v).into_owned())
                }
                other => panic!("GET never replies {other:?}"),
            };
            check(history, &last).unwrap_or_else(|why| panic!("k{key} is not linearizable: {why}"));
        }
    }
}

/// Runs and checks one simulation. Returns the numbers of answered requests and of elections.
fn simulate(size: usize, seed: u64, faults: Faults, snapshot_every: Index) -> (usize, usize) {
    let mut cluster = Cluster::new(size, seed, faults, snapshot_every);
    for _ in 0..1200 {
        cluster.turn();
    }
    cluster.calm_down();
    cluster.check_agreement();
    cluster.check_history();
    let answered =
        cluster.histories.iter().flatten().filter(|call| call.returned.is_some()).count();
    (answered, cluster.leaders.len())
}

/// Runs simulations with one fault profile, starting at the seed `first`.
fn simulations(size: usize, (first, count): (u64, u64), faults: Faults, snapshot_every: Index) {
    let asked = std::env::var("STORMS").ok().and_then(|count| count.parse().ok());
    let (mut answered, mut elections) = (0, 0);
    for seed in first..first + asked.unwrap_or(count) {
        let outcome = std::panic::catch_unwind(|| simulate(size, seed, faults, snapshot_every));
        let (calls, leaders) =
            outcome.unwrap_or_else(|_| panic!("{size} nodes, seed {seed}: see above"));
        (answered, elections) = (answered + calls, elections + leaders);
    }
    assert!(answered > 0 && elections > 0, "something must have happened");
}

const FAIR: Faults = Faults { lost: 0, doubled: 0, crash: 0, cut: 0 };
const BAD_LINKS: Faults = Faults { lost: 8, doubled: 8, crash: 0, cut: 2 };
const STORM: Faults = Faults { lost: 4, doubled: 4, crash: 1, cut: 1 };

/// Messages are only delayed.
#[test]
fn delayed_messages() {
    simulations(3, (0, 6), FAIR, 1000);
}

/// Messages are lost and duplicated, and links are cut, some in one direction only.
#[test]
fn bad_links() {
    simulations(3, (100_000, 60), BAD_LINKS, 1000);
    simulations(5, (200_000, 30), BAD_LINKS, 1000);
}

/// In addition, nodes crash at any write and lose their volatile state.
#[test]
fn bad_links_and_crashes() {
    simulations(3, (300_000, 60), STORM, 1000);
    simulations(5, (400_000, 40), STORM, 1000);
}

/// In addition, the log is compacted every few entries, so a lagging node needs a snapshot.
#[test]
fn bad_links_crashes_and_snapshots() {
    simulations(3, (500_000, 60), STORM, 8);
    simulations(5, (600_000, 40), STORM, 8);
}
