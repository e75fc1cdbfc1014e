//! The self-heal daemon: one a server; looks after the bricks of its own server.
//!
//! It goes through the indices of its bricks when a brick comes back, when it is told to, and every `cluster.heal-timeout`
//! seconds; as long as a round heals something, or met another healer, another one follows a second later. `heal V full` looks at
//! everything.

use parking_lot::{Condvar, Mutex};
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

use super::afr::Set;
use super::connection::Word;
use super::heal;
use super::heal_info::indexed;
use super::processes;
use super::session::Session;
use super::volfile_server::{self, Push, Source};
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::handshake::SHD_VOLUME_ID;
use crate::volume::replicate::Kids;
use crate::volume::{VolumeEvent, options};
use crate::world::What;

/// How many inodes are healed at once.
const WORKERS: usize = 16;

/// What sends the healer through a volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Order {
    Heal,
    Full,
    End,
}

struct Healer {
    session: Arc<Session>,
    orders: Sender<Order>,
}

pub fn run(source: &Source, machine: &str) -> io::Result<()> {
    let (volumes, line) = processes::obtain(source, machine, SHD_VOLUME_ID)?;
    let mut healers: HashMap<String, Healer> = HashMap::new();
    let take = |volumes: Vec<Volume>, healers: &mut HashMap<String, Healer>| {
        if let Err(error) = adopt(volumes, healers, source, machine) {
            eprintln!("glustershd: {error}");
        }
    };
    take(volumes, &mut healers);
    let Source::Managers(servers) = source else {
        loop {
            std::thread::park();
        }
    };
    volfile_server::follow(servers, machine, SHD_VOLUME_ID, line, &mut |push| match push {
        Push::Volumes(volumes) => take(volumes, &mut healers),
        Push::Heal(volume, full) => {
            let order = if full { Order::Full } else { Order::Heal };
            let _ = healers.get(&volume).map(|healer| healer.orders.send(order));
        }
    })
}

/// These are the volumes from now on.
fn adopt(
    volumes: Vec<Volume>,
    healers: &mut HashMap<String, Healer>,
    source: &Source,
    machine: &str,
) -> io::Result<()> {
    let names: HashSet<&str> = volumes.iter().map(|v| v.name.as_str()).collect();
    healers.retain(|name, healer| {
        let stays = names.contains(name.as_str());
        if !stays {
            let _ = healer.orders.send(Order::End);
            healer.session.end();
        }
        stays
    });
    for volume in volumes {
        match healers.get(&volume.name) {
            Some(healer) => healer.session.take(volume)?,
            None => {
                let healer = healer(volume.clone(), source, machine)?;
                healers.insert(volume.name, healer);
            }
        }
    }
    Ok(())
}

fn healer(volume: Volume, source: &Source, machine: &str) -> io::Result<Healer> {
    let (orders, waiting) = channel();
    let told = orders.clone();
    let name = format!("{machine}/glustershd");
    let who = ("glustershd", "glustershd", name.as_str());
    let session = processes::start(volume, source, machine, who, move |_, word| {
        if let Word::Up = word {
            let _ = told.send(Order::Heal);
        }
    })?;
    let (own, machine) = (session.clone(), machine.to_string());
    std::thread::Builder::new()
        .name("healer".into())
        .spawn(move || rounds(&own, &machine, &waiting))?;
    Ok(Healer { session, orders })
}

/// Goes through the volume whenever there is reason to.
fn rounds(session: &Session, machine: &str, waiting: &Receiver<Order>) {
    let mut again = false;
    loop {
        let volume = session.files.graph().volume.clone();
        let timeout = options::value(&volume, "cluster.heal-timeout").trim().parse().unwrap_or(600);
        let pause = Duration::from_secs(if again { 1 } else { u64::max(timeout, 1) });
        let first = match waiting.recv_timeout(pause) {
            Err(RecvTimeoutError::Disconnected) => return,
            Ok(order) => order,
            Err(RecvTimeoutError::Timeout) => Order::Heal,
        };
        let orders: Vec<Order> = std::iter::once(first).chain(waiting.try_iter()).collect();
        if orders.contains(&Order::End) {
            return;
        }
        if !options::is_on(&volume, "cluster.self-heal-daemon") {
            continue;
        }
        let Round { healed, left, busy } = round(session, machine, orders.contains(&Order::Full));
        again = healed + busy > 0;
        if healed + left > 0 {
            let volume = volume.name.clone();
            session
                .reporter
                .report(None, What::Volume(VolumeEvent::Crawled { volume, healed, left }));
        }
    }
}

/// What a walk did, in inodes.
#[derive(Debug, Clone, Copy, Default)]
struct Round {
    healed: u64,
    left: u64,
    /// Of these, those that somebody else was healing.
    busy: u64,
}

fn round(session: &Session, machine: &str, full: bool) -> Round {
    let graph = session.files.graph();
    let replica = graph.volume.replica.max(1);
    let mut total = Round::default();
    for (n, set) in graph.sets.iter().enumerate() {
        let hosts =
            graph.volume.bricks.iter().skip(n * replica).take(replica).map(|b| b.host.as_str());
        let own: Kids =
            hosts.enumerate().filter(|(_, host)| *host == machine).map(|(i, _)| i).collect();
        let own = own & set.wire.up();
        let mut gfids: BTreeSet<Gfid> =
            own.iter().filter_map(|kid| indexed(set, kid)).flatten().collect();
        if full && own.has(0) {
            gfids.extend(everything(set));
        }
        if gfids.is_empty() {
            continue;
        }
        if set.wire.up() != set.shape.all() {
            total.left += gfids.len() as u64;
            continue;
        }
        let part = heal_all(session, set, gfids);
        total.healed += part.healed;
        total.left += part.left;
        total.busy += part.busy;
    }
    total
}

/// All that a set has. To look a name up makes it where a copy lacks it.
fn everything(set: &Set) -> BTreeSet<Gfid> {
    let (mut all, mut dirs) = (BTreeSet::from([Gfid::ROOT]), vec![Gfid::ROOT]);
    while let Some(dir) = dirs.pop() {
        for entry in set.readdir_all(dir, set.wire.up(), false).unwrap_or_default() {
            let Ok(inode) = set.lookup(dir, &entry.name) else { continue };
            if all.insert(inode.gfid) && inode.iatt.is_dir() {
                dirs.push(inode.gfid);
            }
        }
    }
    all
}

#[derive(Default)]
struct Queue {
    todo: Vec<Gfid>,
    working: usize,
    sum: Round,
}

/// Heals these and what comes into being by that, several at once.
fn heal_all(session: &Session, set: &Arc<Set>, todo: BTreeSet<Gfid>) -> Round {
    let todo = todo.into_iter().rev().collect();
    let shared = (Mutex::new(Queue { todo, ..Queue::default() }), Condvar::new());
    std::thread::scope(|scope| {
        for _ in 0..WORKERS {
            scope.spawn(|| work(session, set, &shared));
        }
    });
    shared.0.into_inner().sum
}

fn work(session: &Session, set: &Set, (queue, changed): &(Mutex<Queue>, Condvar)) {
    loop {
        let mut state = queue.lock();
        changed.wait_while(&mut state, |q| q.todo.is_empty() && q.working > 0);
        let Some(gfid) = state.todo.pop() else { return };
        state.working += 1;
        drop(state);
        let outcome = heal::single(set, gfid, None);
        if let Ok(healed) = &outcome {
            healed.tell(session, set, gfid);
        }
        let mut state = queue.lock();
        state.working -= 1;
        match outcome {
            Ok(healed) => {
                state.sum.healed += u64::from(!healed.done.is_empty());
                state.sum.left += u64::from(!healed.split.is_empty());
                state.todo.extend(healed.newborn.into_iter().rev());
            }
            Err(libc::ENOENT) => {}
            Err(errno) => {
                state.sum.left += 1;
                state.sum.busy += u64::from(errno == libc::EAGAIN);
            }
        }
        changed.notify_all();
    }
}
