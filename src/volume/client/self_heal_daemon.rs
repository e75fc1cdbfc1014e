//! The self-heal daemon. Each server runs one for its own bricks.
//!
//! It crawls the bricks' indices when a brick reconnects, on `gluster volume heal`, and every
//! `cluster.heal-timeout` seconds. If a crawl heals something or finds an inode that another
//! process is healing, another crawl follows a second later. `heal V full` examines every file.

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
use super::session::{Session, is_on};
use super::volfile_server::{self, Push, Source};
use crate::volume::VolumeEvent;
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::handshake::SHD_VOLUME_ID;
use crate::volume::options::Settings;
use crate::volume::replicate::Kids;
use crate::world::What;

/// The number of inodes healed in parallel.
const WORKERS: usize = 16;

/// A request to a volume's healer thread.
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

/// Starts, updates and stops healers to match the given volumes.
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
            Some(healer) => {
                let is_new = healer.session.files.graph().volume.bricks != volume.bricks;
                healer.session.take(volume)?;
                if is_new {
                    let _ = healer.orders.send(Order::Heal);
                }
            }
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

/// Crawls the volume on each request and after each timeout.
fn rounds(session: &Session, machine: &str, waiting: &Receiver<Order>) {
    let mut again = true;
    loop {
        let timeout = Settings::of(&session.files.graph().volume).heal_timeout;
        let second = Duration::from_secs(1);
        let pause = if again { second } else { timeout.max(second) };
        let first = match waiting.recv_timeout(pause) {
            Err(RecvTimeoutError::Disconnected) => return,
            Ok(order) => order,
            Err(RecvTimeoutError::Timeout) => Order::Heal,
        };
        let orders: Vec<Order> = std::iter::once(first).chain(waiting.try_iter()).collect();
        if orders.contains(&Order::End) {
            return;
        }
        let volume = session.files.graph().volume.clone();
        if !Settings::of(&volume).self_heal_daemon {
            continue;
        }
        let Round { healed, left, busy } = round(session, machine, orders.contains(&Order::Full));
        // Also crawl again if a new definition arrived during the crawl. Its new brick may already
        // be connected, in which case no connection event would trigger a crawl.
        again = healed + busy > 0 || session.files.graph().volume.version != volume.version;
        if healed + left > 0 {
            let volume = volume.name.clone();
            session
                .reporter
                .report(None, What::Volume(VolumeEvent::Crawled { volume, healed, left }));
        }
    }
}

/// The result of one crawl, in numbers of inodes.
#[derive(Debug, Clone, Copy, Default)]
struct Round {
    healed: u64,
    left: u64,
    /// How many of the inodes counted in `left` were being healed by another process.
    busy: u64,
}

fn round(session: &Session, machine: &str, full: bool) -> Round {
    let graph = session.files.graph();
    let replica = graph.volume.replica.max(1);
    let mut total = Round::default();
    for (n, set) in graph.sets.iter().enumerate() {
        let own: Kids = (0..replica)
            .filter(|i| is_on(&graph.volume.bricks[n * replica + i], machine))
            .collect();
        let own = own & set.wire.up();
        let mut gfids: BTreeSet<Gfid> =
            own.iter().filter_map(|kid| indexed(set, kid)).flatten().collect();
        if full && own.has(0) {
            gfids.extend(everything(set));
        }
        if gfids.is_empty() {
            continue;
        }
        if set.ready_to_heal().is_err() {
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

/// Returns all inodes of a replica set. Looking up each name also creates it where it is missing.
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

/// Heals these inodes, and those that the heals create, in parallel.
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
                state.sum.busy += u64::from(matches!(errno, libc::EAGAIN | libc::ESTALE));
            }
        }
        changed.notify_all();
    }
}
