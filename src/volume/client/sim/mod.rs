//! The simulator: real clients and real bricks in one process, scheduled by a seed.
//!
//! Clients run the code of the mount, the healer and the rebalance worker, including leases and
//! caches, over a simulated [`Wire`]. Bricks serve real directories. Exactly one thread runs at a
//! time: a client that sends a request sleeps until the scheduler has delivered its messages and
//! picks it again. Between any two steps a brick may crash, a connection may break (before or after
//! the brick ran the request) and a client may die.

mod history;
mod races;
mod scenario;

use parking_lot::{Condvar, Mutex, MutexGuard};
use std::collections::{HashMap, VecDeque};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Instant;

use bytes::Bytes;
use rand::{RngExt, rngs::StdRng};

use super::afr::{Set, Tuning};
use super::dht::{Files, Graph};
use super::lease::{Lease, Ticket};
use super::wire::{Answer, Call, Wire};
use crate::volume::brick::posix::Store;
use crate::volume::brick::{Brick, Outbox};
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Shape;
use crate::volume::rpc::{Fop, Hello, Reply, Request, ToClient};
use crate::volume::xattr::Time;

/// Messages from bricks, each with its client, brick and connection number.
type Mail = Arc<Mutex<Vec<((usize, usize, u64), ToClient, Bytes)>>>;

struct Mailbox {
    address: (usize, usize, u64),
    mail: Mail,
}

impl Outbox for Mailbox {
    fn send(&self, message: &ToClient, payload: &[u8]) {
        self.mail.lock().push((self.address, message.clone(), Bytes::copy_from_slice(payload)));
    }
}

/// A client's connection to one brick.
#[derive(Default)]
struct Link {
    /// The connection's number, or 0 if there is none.
    epoch: u64,
    /// True once the brick has answered the handshake.
    is_up: bool,
    session: u64,
    /// Requests that the brick has not received yet.
    queue: VecDeque<(u64, Vec<Fop>, Bytes)>,
    /// Requests that the brick has received but not answered.
    open: Vec<u64>,
    lease: Lease,
    /// The lease requests in flight, by request id.
    tickets: HashMap<u64, Ticket>,
}

#[derive(Default)]
struct Client {
    process: &'static str,
    links: Vec<Link>,
    answers: HashMap<u64, Answer>,
    /// The requests whose answers the sleeping client is waiting for.
    waits_for: Option<Vec<u64>>,
    may_run: bool,
    is_running: bool,
    /// False while the client is unmounted, and after it has died.
    is_present: bool,
    is_dead: bool,
    /// True while the client does not run until no other client can.
    is_stalled: bool,
}

struct State {
    bricks: Vec<Option<Arc<Brick>>>,
    clients: Vec<Client>,
    /// The last connection number or request id that was used.
    serial: u64,
}

/// The bricks, the clients and the network between them.
pub struct Sim {
    volume: Volume,
    dirs: Vec<PathBuf>,
    state: Mutex<State>,
    changed: Condvar,
    mail: Mail,
    clock: AtomicU64,
    /// The clock for leases. It never advances, so only a recall or a disconnection ends a lease.
    instant: Instant,
    /// The number of requests that bricks have received.
    requests: AtomicU64,
}

/// One client's wire to the bricks of one replica set.
struct SimWire {
    sim: Arc<Sim>,
    client: usize,
    bricks: Range<usize>,
}

impl Sim {
    /// Starts a volume's bricks below `root`. Adds one disconnected client for each name in
    /// `processes`.
    pub fn new(root: &Path, volume: Volume, processes: &[&'static str]) -> Arc<Self> {
        let count = volume.bricks.len();
        let dirs: Vec<PathBuf> = (0..count).map(|i| root.join(format!("b{i}"))).collect();
        dirs.iter().for_each(|dir| std::fs::create_dir_all(dir).unwrap());
        let links = || (0..count).map(|_| Link::default()).collect();
        let clients = processes.iter().map(|&process| Client {
            process,
            links: links(),
            ..Client::default()
        });
        let sim = Arc::new(Self {
            volume,
            dirs,
            state: Mutex::new(State {
                bricks: vec![None; count],
                clients: clients.collect(),
                serial: 0,
            }),
            changed: Condvar::new(),
            mail: Mail::default(),
            clock: AtomicU64::new(1),
            instant: Instant::now(),
            requests: AtomicU64::new(0),
        });
        (0..count).for_each(|brick| sim.start_brick(brick));
        sim
    }

    /// Returns a client's view of the volume according to this definition.
    pub fn files(self: &Arc<Self>, client: usize, volume: &Volume) -> Files {
        let set = |n: usize| {
            let bricks = n * volume.replica..(n + 1) * volume.replica;
            let wire = Arc::new(SimWire { sim: self.clone(), client, bricks });
            Arc::new(Set::new(Shape::of(volume, n), wire, None).tuned(Tuning::of(volume, n)))
        };
        Files::new(Graph {
            volume: volume.clone(),
            sets: (0..volume.set_count()).map(set).collect(),
        })
    }

    /// Advances the logical clock and returns its value.
    pub fn tick(&self) -> u64 {
        self.clock.fetch_add(1, Relaxed)
    }

    pub fn start_brick(&self, index: usize) {
        let mut state = self.state.lock();
        if state.bricks[index].is_none() {
            let brick = Brick::new(Store::open(&self.dirs[index], Gfid([7; 16])).unwrap());
            brick.configure(self.volume.clone(), Some(index), vec![]).unwrap();
            state.bricks[index] = Some(Arc::new(brick));
            let clients = state.clients.len();
            drop(state);
            (0..clients).for_each(|client| self.connect(client, index));
        }
    }

    pub fn kill_brick(&self, index: usize) {
        self.state.lock().bricks[index] = None;
        let clients = self.state.lock().clients.len();
        (0..clients).for_each(|client| self.disconnect(client, index));
    }

    /// Starts a handshake, or pings the brick if the client is already connected.
    pub fn connect(&self, client: usize, index: usize) {
        let state = &mut *self.state.lock();
        let own = &mut state.clients[client];
        let Some(brick) = state.bricks[index].as_ref().filter(|_| own.is_present) else { return };
        state.serial += 1;
        let (id, link, mut fop) = (state.serial, &mut own.links[index], Fop::Ping);
        if link.epoch == 0 {
            let mailbox = Mailbox { address: (client, index, id), mail: self.mail.clone() };
            (link.epoch, link.session) = (id, brick.connect(Arc::new(mailbox)));
            let (client, process) = (Gfid([client as u8 + 1; 16]), own.process.into());
            fop = Fop::Hello(Hello { client, process, brick: String::new() });
        } else if !link.is_up {
            return;
        }
        link.tickets.insert(id, link.lease.request(self.instant));
        link.queue.push_back((id, vec![fop], Bytes::new()));
    }

    /// Breaks a connection. Its requests and answers in flight are lost.
    pub fn disconnect(&self, client: usize, index: usize) {
        let state = &mut *self.state.lock();
        let own = &mut state.clients[client];
        let mut old = std::mem::take(&mut own.links[index]);
        old.lease.abandon();
        own.links[index].lease = old.lease;
        let lost = old.queue.iter().map(|(id, ..)| *id).chain(old.open);
        own.answers.extend(lost.map(|id| (id, Answer::lost())));
        if let Some(brick) = state.bricks[index].as_ref().filter(|_| old.epoch > 0) {
            brick.disconnect(old.session);
        }
    }

    /// Connects a client to all bricks and lets it wait for the handshakes, or renews its leases.
    pub fn join(&self, client: usize) {
        let mut state = self.state.lock();
        state.clients[client].is_present = !state.clients[client].is_dead;
        drop(state);
        (0..self.dirs.len()).for_each(|brick| self.connect(client, brick));
        let state = self.state.lock();
        let ids = state.clients[client]
            .links
            .iter()
            .flat_map(|link| link.tickets.keys().copied())
            .collect();
        drop(self.sleep(state, client, ids));
    }

    /// Disconnects a client from all bricks, as unmounting does.
    pub fn leave(&self, client: usize) {
        self.state.lock().clients[client].is_present = false;
        (0..self.dirs.len()).for_each(|brick| self.disconnect(client, brick));
    }

    /// Kills a client. Its thread continues, but reaches no brick.
    pub fn kill_client(&self, client: usize) {
        self.state.lock().clients[client].is_dead = true;
        self.leave(client);
    }

    /// Suspends a client until all other clients have ended or are waiting for it.
    pub fn stall(&self, client: usize) {
        self.state.lock().clients[client].is_stalled = true;
    }

    pub fn is_dead(&self, client: usize) -> bool {
        self.state.lock().clients[client].is_dead
    }

    /// Lets the scheduler take at least one step.
    pub fn pause(&self, client: usize) {
        drop(self.sleep(self.state.lock(), client, vec![]));
    }

    /// Sleeps until the scheduler picks this client, which it does once `ids` are answered.
    fn sleep<'a>(
        &self,
        mut state: MutexGuard<'a, State>,
        client: usize,
        ids: Vec<u64>,
    ) -> MutexGuard<'a, State> {
        state.clients[client].waits_for = Some(ids);
        self.changed.notify_all();
        self.changed.wait_while(&mut state, |state| !state.clients[client].may_run);
        (state.clients[client].may_run, state.clients[client].waits_for) = (false, None);
        state
    }

    /// Lets a brick run a client's next request.
    fn deliver(&self, client: usize, index: usize) {
        let mut state = self.state.lock();
        let link = &mut state.clients[client].links[index];
        let (id, fops, payload) = link.queue.pop_front().unwrap();
        link.open.push(id);
        let session = link.session;
        let brick = state.bricks[index].clone().unwrap();
        drop(state);
        self.requests.fetch_add(1, Relaxed);
        brick.handle(session, Request { id, fops }, payload);
    }

    /// Passes the bricks' messages to their clients.
    fn distribute_mail(&self, state: &mut State) {
        for ((client, index, epoch), message, data) in std::mem::take(&mut *self.mail.lock()) {
            let own = &mut state.clients[client];
            let link = &mut own.links[index];
            match message {
                _ if link.epoch != epoch => {}
                ToClient::Answer { id, results } => {
                    if let Some(ticket) = link.tickets.remove(&id) {
                        let granted = results == [Ok(Reply::Welcome { may_cache: true })];
                        link.lease.answered(ticket, granted, self.instant);
                        link.is_up = true;
                    }
                    link.open.retain(|open| *open != id);
                    own.answers.insert(id, Answer { results, data });
                }
                ToClient::MayCache(_) => {
                    link.lease.recalled();
                    link.queue.push_back((0, vec![Fop::ReturnLease], Bytes::new()));
                    link.lease.returned();
                }
                ToClient::Gone { gfid } => {
                    link.queue.push_back((0, vec![Fop::Close { gfid }], Bytes::new()))
                }
                ToClient::Definition(_) => {}
            }
        }
    }

    /// Runs the tasks until all have ended, each as the client whose number it carries. `faults` is
    /// called after every delivery. A task's panic is propagated.
    pub fn run(&self, tasks: Vec<Task>, rng: &mut StdRng, faults: &dyn Fn(&Self, &mut StdRng)) {
        tasks.iter().for_each(|(client, _)| self.state.lock().clients[*client].is_running = true);
        std::thread::scope(|scope| {
            let threads = tasks.into_iter().map(|(client, task)| {
                scope.spawn(move || {
                    self.pause(client);
                    let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(task));
                    self.state.lock().clients[client].is_running = false;
                    self.changed.notify_all();
                    outcome
                })
            });
            let threads: Vec<_> = threads.collect();
            let is_deadlocked = !self.schedule(rng, faults);
            for thread in threads {
                thread.join().unwrap().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
            }
            assert!(!is_deadlocked, "the clients deadlocked");
        });
    }

    /// Takes random steps until no client is running. Returns false if there was a deadlock, which
    /// it breaks by killing all clients.
    fn schedule(&self, rng: &mut StdRng, faults: &dyn Fn(&Self, &mut StdRng)) -> bool {
        let mut is_live = true;
        loop {
            let mut state = self.state.lock();
            let is_asleep =
                |own: &Client| !own.is_running || (own.waits_for.is_some() && !own.may_run);
            self.changed.wait_while(&mut state, |state| !state.clients.iter().all(is_asleep));
            self.distribute_mail(&mut state);
            let is_answered = |own: &Client| {
                let ids = own.waits_for.as_ref().filter(|_| !own.is_stalled);
                ids.is_some_and(|ids| ids.iter().all(|id| own.answers.contains_key(id)))
            };
            let clients = 0..state.clients.len();
            let runnable: Vec<usize> =
                clients.clone().filter(|i| is_answered(&state.clients[*i])).collect();
            let links = clients
                .clone()
                .flat_map(|client| (0..self.dirs.len()).map(move |brick| (client, brick)));
            let busy: Vec<_> =
                links.filter(|(c, b)| !state.clients[*c].links[*b].queue.is_empty()).collect();
            if runnable.is_empty() && busy.is_empty() {
                if let Some(stalled) = state.clients.iter_mut().find(|own| own.is_stalled) {
                    stalled.is_stalled = false;
                    continue;
                }
                if state.clients.iter().all(|own| !own.is_running) {
                    return is_live;
                }
                is_live = false;
                drop(state);
                clients.for_each(|client| self.kill_client(client));
                continue;
            }
            let pick = rng.random_range(0..runnable.len() + busy.len());
            if let Some(client) = runnable.get(pick) {
                state.clients[*client].may_run = true;
                self.changed.notify_all();
            } else {
                drop(state);
                let (client, brick) = busy[pick - runnable.len()];
                self.deliver(client, brick);
                if rng.random_bool(0.5) {
                    // A fault may come before or after the answer arrives.
                    self.distribute_mail(&mut self.state.lock());
                }
                faults(self, rng);
            }
        }
    }
}

/// A client's number, and what the client does.
pub type Task<'a> = (usize, Box<dyn FnOnce() + Send + 'a>);

impl SimWire {
    fn enqueue(&self, state: &mut State, call: Call, payload: &Bytes) -> u64 {
        state.serial += 1;
        let (id, own) = (state.serial, &mut state.clients[self.client]);
        let link = &mut own.links[self.bricks.start + call.kid];
        if call.fops.iter().any(|fop| matches!(fop, Fop::Xattrop(op) if op.accuses())) {
            link.lease.abandon();
        }
        if link.is_up && (call.epoch == 0 || call.epoch == link.epoch) {
            link.queue.push_back((id, call.fops, payload.clone()));
        } else {
            own.answers.insert(id, Answer::lost());
        }
        id
    }
}

impl Wire for SimWire {
    fn epochs(&self) -> Vec<u64> {
        let state = self.sim.state.lock();
        let links = &state.clients[self.client].links[self.bricks.clone()];
        links.iter().map(|link| if link.is_up { link.epoch } else { 0 }).collect()
    }

    fn exchange(&self, calls: Vec<Call>, payload: &Bytes) -> Vec<Answer> {
        let mut state = self.sim.state.lock();
        let ids: Vec<u64> =
            calls.into_iter().map(|call| self.enqueue(&mut state, call, payload)).collect();
        let mut state = self.sim.sleep(state, self.client, ids.clone());
        ids.iter().map(|id| state.clients[self.client].answers.remove(id).unwrap()).collect()
    }

    fn post(&self, calls: Vec<Call>) {
        let mut state = self.sim.state.lock();
        for call in calls {
            self.enqueue(&mut state, call, &Bytes::new());
        }
    }

    fn may_cache(&self) -> bool {
        self.lease().is_some()
    }

    fn lease(&self) -> Option<u64> {
        let state = self.sim.state.lock();
        let links = &state.clients[self.client].links[self.bricks.clone()];
        links.iter().map(|link| link.lease.held(self.sim.instant)).sum()
    }

    /// One tick is a microsecond, so cached directories never expire by age.
    fn now(&self) -> Time {
        Time { sec: 1, nsec: u32::try_from(self.sim.tick() * 1000).unwrap() }
    }
}
