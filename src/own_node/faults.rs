//! Runs a three-node cluster with clients under random faults.
//!
//! A [`Run`] executes [`Action`]s and checks the result. The [`Scheduler`] chooses the actions from
//! a seed. A failing deterministic run can be replayed and shrunk from its actions, without the
//! scheduler.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::cluster::Cluster;
use super::dialect::Dialect;
use super::finding::{Checked, Finding, Severity};
use super::history::{History, Operation};
use super::monitor::Monitor;
use super::packet::{Packet, Sent, node_index, node_name};

pub(super) const NODES: usize = 3;
/// How long a connected majority may take to complete a write, in milliseconds.
const RECOVERY: u64 = 30_000;
/// The limit on messages in flight. Further messages are dropped, as on a congested network.
const MAX_IN_FLIGHT: usize = 1000;

#[derive(Debug, Clone)]
pub(super) enum Action {
    Advance(u64),
    /// Delivers this message. A replay delivers the most similar message that is in flight.
    Deliver {
        message: Sent,
        keep_copy: bool,
    },
    Request {
        id: u64,
        node: usize,
        key: u64,
        operation: Operation,
    },
    Restart(usize),
}

pub(super) struct Run<'a> {
    pub cluster: &'a mut Cluster,
    dialect: &'a Dialect,
    monitor: Monitor,
    pub history: History,
    /// The messages that nodes have sent to each other and that have not been taken yet.
    in_flight: Vec<Sent>,
    pub actions: Vec<Action>,
}

impl<'a> Run<'a> {
    pub fn start(cluster: &'a mut Cluster, dialect: &'a Dialect, seed: u64) -> Checked<Self> {
        cluster.reset(NODES, NODES, seed)?;
        let (monitor, history) = Default::default();
        Ok(Self { cluster, dialect, monitor, history, in_flight: Vec::new(), actions: Vec::new() })
    }

    fn execute(&mut self, action: Action) -> Checked {
        self.actions.push(action.clone());
        match action {
            Action::Advance(ms) => self.cluster.advance(ms)?,
            Action::Deliver { message, .. } => self.cluster.deliver(&message)?,
            Action::Restart(node) => self.cluster.restart(node)?,
            Action::Request { id, node, key, operation } => {
                // Each request has its own client, so no client ever has two requests pending.
                let (client, node) = (format!("c{}", id + 2), node_name(node));
                self.history.call(id, key, &node, operation);
                self.cluster.inject(Packet::new(&client, &node, operation.body(id, key)))?;
            }
        }
        while let Some(sent) = self.cluster.outbox.pop_front() {
            self.monitor.check(self.dialect, &sent)?;
            if !sent.packet.is_for_client() {
                self.in_flight.push(sent);
            } else if let Some(id) = sent.packet.body["in_reply_to"].as_u64()
                && sent.packet.dest[1..].parse() == Ok(id.wrapping_add(2))
            {
                self.history.reply(id, &sent.packet.body);
            }
        }
        Ok(())
    }

    /// Executes recorded actions. A delivery is skipped if no similar message is in flight.
    pub fn replay(&mut self, actions: &[Action]) -> Checked {
        for action in actions {
            let Action::Deliver { message, keep_copy } = action else {
                self.execute(action.clone())?;
                continue;
            };
            let is_similar = |sent: &Sent| {
                (&sent.by, &sent.packet.dest, sent.packet.kind())
                    == (&message.by, &message.packet.dest, message.packet.kind())
            };
            let same = self.in_flight.iter().position(|sent| sent.packet == message.packet);
            let Some(at) = same.or_else(|| self.in_flight.iter().rposition(is_similar)) else {
                continue;
            };
            let message =
                if *keep_copy { self.in_flight[at].clone() } else { self.in_flight.remove(at) };
            self.execute(Action::Deliver { message, keep_copy: *keep_copy })?;
        }
        self.history.check()
    }
}

/// The kinds of fault that a run injects.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Profile {
    pub partitions: bool,
    /// Loses, delays, reorders and duplicates messages.
    pub unreliable: bool,
    pub restarts: bool,
}

pub(super) struct Scheduler<'a> {
    pub run: Run<'a>,
    rng: StdRng,
    /// The node's election timeout in milliseconds, which sets the pace of everything else.
    timeout: u64,
    /// Messages with their delivery time, and whether a duplicate follows.
    queue: Vec<(u64, Sent, bool)>,
    isolated: Option<usize>,
    /// For each client, its pending request and the time at which it gives up.
    clients: [(u64, u64); 3],
    next_id: u64,
}

impl<'a> Scheduler<'a> {
    pub fn new(run: Run<'a>, seed: u64, timeout: u64) -> Self {
        let rng = StdRng::seed_from_u64(seed);
        Self {
            run,
            rng,
            timeout,
            queue: Vec::new(),
            isolated: None,
            clients: [(0, 0); 3],
            next_id: 0,
        }
    }

    /// Injects faults, checks that the cluster recovers, and checks the clients' history.
    pub fn run_faults(&mut self, profile: Profile) -> Checked {
        self.serve_writes(1, "no-progress")?;
        if profile.partitions {
            self.isolated = Some(self.leader());
            self.serve_writes(2, "no-progress-in-majority")?;
        }
        let duration = match self.run.cluster.is_deterministic() {
            true => 20 * self.timeout,
            false => (10 * self.timeout).clamp(2_000, 12_000),
        };
        let (end, mut next_fault) = (self.run.cluster.now + duration, 0);
        while self.run.cluster.now < end {
            if self.run.cluster.now >= next_fault {
                next_fault = self.run.cluster.now
                    + self.rng.random_range(self.timeout / 2..3 * self.timeout);
                self.inject_fault(profile)?;
            }
            self.tick(profile, true)?;
        }
        self.isolated = None;
        self.serve_writes(3, "no-progress-after-faults")?;
        self.run.history.check()
    }

    /// Runs without faults until `count` more writes have succeeded.
    pub fn serve_writes(&mut self, count: usize, rule: &str) -> Checked {
        let (after, deadline) = (self.next_id, self.run.cluster.now + RECOVERY);
        while self.run.history.writes_after(after) < count {
            if self.run.cluster.now > deadline {
                self.run.history.check()?;
                return Err(Finding::new(Severity::Liveness, rule));
            }
            self.tick(Profile::default(), true)?;
        }
        Ok(())
    }

    /// Runs without clients or faults for `ms` milliseconds.
    pub fn idle(&mut self, ms: u64) -> Checked {
        let end = self.run.cluster.now + ms;
        while self.run.cluster.now < end {
            self.tick(Profile::default(), false)?;
        }
        Ok(())
    }

    /// Returns the last known leader, or a random node if the dialect does not reveal the leader.
    fn leader(&mut self) -> usize {
        let known = self.run.monitor.leader().and_then(node_index);
        known.unwrap_or_else(|| self.rng.random_range(0..NODES))
    }

    fn inject_fault(&mut self, profile: Profile) -> Checked {
        let victim =
            if self.rng.random_bool(0.6) { self.leader() } else { self.rng.random_range(0..NODES) };
        if profile.partitions {
            self.isolated = self.rng.random_bool(0.7).then_some(victim);
        }
        if profile.restarts && self.rng.random_bool(0.5) {
            let victim =
                if self.rng.random_bool(0.5) { victim } else { self.rng.random_range(0..NODES) };
            self.run.execute(Action::Restart(victim))?;
        }
        Ok(())
    }

    fn tick(&mut self, profile: Profile, with_clients: bool) -> Checked {
        if with_clients {
            (0..self.clients.len()).try_for_each(|client| self.run_client(client))?;
        }
        self.route(profile);
        let now = self.run.cluster.now;
        let due: Vec<_> = self.queue.extract_if(.., |(due, ..)| *due <= now).collect();
        for (_, message, keep_copy) in due {
            self.run.execute(Action::Deliver { message, keep_copy })?;
        }
        let is_deterministic = self.run.cluster.is_deterministic();
        self.run.execute(Action::Advance(if is_deterministic {
            (self.timeout / 15).max(1)
        } else {
            2
        }))
    }

    /// Decides the fate of each new message.
    fn route(&mut self, profile: Profile) {
        let now = self.run.cluster.now;
        for sent in std::mem::take(&mut self.run.in_flight) {
            let is_isolated =
                |name: &str| self.isolated.is_some() && node_index(name) == self.isolated;
            let is_cut = is_isolated(&sent.by) != is_isolated(&sent.packet.dest);
            // A node's messages to itself do not cross the network.
            let is_unreliable = profile.unreliable && sent.by != sent.packet.dest;
            let mut happens = |probability| is_unreliable && self.rng.random_bool(probability);
            // Without client sessions, a duplicated forwarded request would legitimately apply twice.
            let is_duplicated = self.run.dialect.kind(&sent).is_some() && happens(0.1);
            let (is_lost, is_late) = (happens(0.1), happens(0.2));
            if is_cut || is_lost || self.queue.len() >= MAX_IN_FLIGHT {
                continue;
            }
            // On the wall clock, a little latency keeps a node that answers every reply with a new
            // request from exceeding the limit on messages.
            let latency = u64::from(!self.run.cluster.is_deterministic());
            let due =
                now + if is_late { self.rng.random_range(0..2 * self.timeout) } else { latency };
            self.queue.push((due, sent.clone(), is_duplicated));
            if is_duplicated {
                self.queue.push((due + self.rng.random_range(0..2 * self.timeout), sent, false));
            }
        }
    }

    fn run_client(&mut self, client: usize) -> Checked {
        let (now, (pending, gives_up)) = (self.run.cluster.now, self.clients[client]);
        let patience = self.timeout.min(1000);
        // A client pauses briefly after it gets a reply, which bounds the length of the log.
        let is_ready = self.run.history.is_answered(pending) && now + patience * 3 / 4 >= gives_up;
        if now < gives_up && !is_ready {
            return Ok(());
        }
        self.next_id += 1;
        let (id, key) = (self.next_id, self.rng.random_range(0..2));
        // A node that ignores `data_dir` may remember an earlier run, so a key is written before it
        // is read.
        let may_remember = !self.run.dialect.is_declared && !self.run.cluster.is_deterministic();
        let operation = match (self.rng.random_range(0..5), self.run.history.last_written(key)) {
            (_, None) if may_remember => Operation::Write(id),
            (0 | 1, _) => Operation::Read,
            (2, Some(from)) => Operation::Cas { from, to: id },
            _ => Operation::Write(id),
        };
        let node =
            if self.rng.random_bool(0.6) { self.leader() } else { self.rng.random_range(0..NODES) };
        self.clients[client] = (id, now + patience);
        self.run.execute(Action::Request { id, node, key, operation })
    }
}
