//! The simulator's workloads, and the guarantees that must hold under any faults.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use bytes::Bytes;
use rand::{RngExt, SeedableRng, rngs::StdRng};

use super::history::History;
use super::{Sim, Task};
use crate::volume::client::dht::Files;
use crate::volume::client::heal;
use crate::volume::client::heal_info::indexed;
use crate::volume::client::rebalance::Walk;
use crate::volume::definition::Volume;
use crate::volume::definition::tests::volume;
use crate::volume::gfid::Gfid;
use crate::volume::handshake::DefragMode;
use crate::volume::heal::Choice;
use crate::volume::rpc::Iatt;

/// Clients 0 and 1 are the mounts under test. The last client prepares the volume and checks the
/// result, without faults.
pub(super) const PROCESSES: [&str; 5] = ["fuse", "fuse", "glustershd", "rebalance", "fuse"];
const HEALER: usize = 2;
pub(super) const WORKER: usize = 3;
const CHECKER: usize = 4;

/// The number of files that both mounts write and read.
pub(super) const FILES: u64 = 4;

pub(super) fn make(files: &Files, name: &str, rng: &mut StdRng) -> Result<Gfid, i32> {
    let iatt = Iatt { mode: libc::S_IFREG | 0o644, ..Iatt::default() };
    // Handles with one prefix share a directory, which keeps the bricks small.
    let node = iatt.node(Gfid((rng.random::<u128>() >> 16).to_be_bytes()), Bytes::new(), vec![]);
    files.make(Gfid::ROOT, &Bytes::from(name.to_owned()), node).map(|made| made.gfid)
}

fn write(files: &Files, name: &str, value: u64) -> Result<(), i32> {
    let gfid = files.lookup(Gfid::ROOT, &Bytes::from(name.to_owned()))?.gfid;
    files.write(gfid, 0, &Bytes::copy_from_slice(&value.to_be_bytes())).map(drop)
}

fn read(files: &Files, name: &str) -> Result<u64, i32> {
    let found = files.lookup(Gfid::ROOT, &Bytes::from(name.to_owned()))?;
    let data = files.read(found.gfid, 0, 8)?;
    Ok(data[..].try_into().map_or(u64::MAX, u64::from_be_bytes))
}

/// Returns 1 if a name exists and 0 if it does not.
pub(super) fn exists(files: &Files, name: &str) -> Result<u64, i32> {
    match files.lookup(Gfid::ROOT, &Bytes::from(name.to_owned())) {
        Ok(_) => Ok(1),
        Err(libc::ENOENT) => Ok(0),
        Err(errno) => Err(errno),
    }
}

/// Runs one random operation of a mount and records it.
fn operate(sim: &Sim, files: &Files, client: usize, rng: &mut StdRng, history: &History) {
    let (started, file) = (sim.tick(), format!("f{}", rng.random_range(0..FILES)));
    let ended = |is_done: bool| is_done.then(|| sim.tick());
    match rng.random_range(0..10) {
        0..=1 => {
            history.wrote(&file, started, started, ended(write(files, &file, started).is_ok()))
        }
        2..=6 => match read(files, &file) {
            Ok(value) => history.read(&file, value, started, sim.tick()),
            // The file always exists, so no write explains this value.
            Err(libc::ENOENT) => history.read(&file, u64::MAX - 1, started, sim.tick()),
            Err(_) => {}
        },
        7 => {
            let name = format!("n{client}-{}", rng.random_range(0..2));
            let creates = rng.random_bool(0.5);
            let outcome = match creates {
                true => make(files, &name, rng).map(drop),
                false => files.unlink(Gfid::ROOT, &Bytes::from(name.clone()), false),
            };
            history.wrote(&name, creates.into(), started, ended(outcome.is_ok()));
        }
        _ => {
            let name = format!("n{}-{}", rng.random_range(0..2), rng.random_range(0..2));
            if let Ok(value) = exists(files, &name) {
                history.read(&name, value, started, sim.tick());
            }
        }
    }
}

/// Works as a mount. Mount 1 keeps unmounting, so mount 0 gains and loses its lease and caches.
fn mount(sim: &Sim, files: &Files, client: usize, mut rng: StdRng, history: &History) {
    for _ in 0..4 {
        if client == 1 {
            sim.leave(client);
            (0..rng.random_range(0..120)).for_each(|_| sim.pause(client));
        }
        for _ in 0..if client == 1 { 1 } else { 3 } {
            sim.join(client);
            for _ in 0..6 {
                sim.pause(client);
                operate(sim, files, client, &mut rng, history);
            }
        }
    }
}

/// Heals everything in the indices, and returns how many inodes that was.
fn heal_round(files: &Files, choice: Option<Choice>) -> usize {
    let mut count = 0;
    for set in &files.graph().sets {
        let all = set.wire.up().iter().filter_map(|kid| indexed(set, kid)).flatten();
        for gfid in all.collect::<std::collections::BTreeSet<_>>() {
            let _ = heal::inode(set, gfid, choice);
            count += 1;
        }
    }
    count
}

pub(super) fn migrate(files: &Files) -> Result<(), i32> {
    let graph = files.graph();
    let own = vec![true; graph.sets.len()];
    Walk { files, graph: &graph, mode: DefragMode::RemoveBrick, own }.run(&mut |_| {})
}

/// Injects a fault now and then. Bricks and connections recover faster than they fail.
fn faults(sim: &Sim, rng: &mut StdRng) {
    let (client, brick) = (rng.random_range(0..CHECKER), rng.random_range(0..sim.dirs.len()));
    match rng.random_range(0..200 * sim.dirs.len()) {
        0 => sim.kill_brick(brick),
        1..=2 => sim.disconnect(client, brick),
        3 if rng.random_bool(0.3) => sim.kill_client([1, WORKER][client % 2]),
        4..=24 => sim.start_brick(brick),
        25..=70 => sim.connect(client, brick),
        _ => {}
    }
}

/// Runs one task as the checker, without faults.
fn alone(sim: &Sim, task: impl FnOnce() + Send) {
    let connected = || {
        sim.join(CHECKER);
        task();
    };
    sim.run(vec![(CHECKER, Box::new(connected))], &mut StdRng::seed_from_u64(1), &|_, _| {});
    sim.leave(CHECKER);
}

/// Creates the shared files, each with the value 0.
pub(super) fn prepare(sim: &Arc<Sim>, volume: &Volume, count: u64, rng: &mut StdRng) {
    let files = sim.files(CHECKER, volume);
    alone(sim, || {
        for name in (0..count).map(|n| format!("f{n}")) {
            make(&files, &name, rng).and_then(|_| write(&files, &name, 0)).unwrap();
        }
    });
}

/// Runs two mounts and a healer under faults, then repairs everything and checks the result. In a
/// volume with two replica sets, a worker meanwhile empties the second set.
fn simulate(seed: u64, mut volume: Volume) {
    let root = tempfile::tempdir().unwrap();
    let sim = Sim::new(root.path(), volume.clone(), &PROCESSES);
    let (mut rng, history) = (StdRng::seed_from_u64(seed), History::default());
    prepare(&sim, &volume, FILES, &mut rng);
    let replica = volume.replica;
    volume.bricks.iter_mut().skip(replica).for_each(|brick| brick.decommissioned = true);
    let files: Vec<Files> = (0..PROCESSES.len()).map(|client| sim.files(client, &volume)).collect();
    let (sim, files, history, shrinks) = (&*sim, &files, &history, volume.set_count() > 1);
    let mut tasks: Vec<Task> = Vec::new();
    for (client, files) in files.iter().enumerate().take(2) {
        let own = StdRng::seed_from_u64(rng.random());
        tasks.push((client, Box::new(move || mount(sim, files, client, own, history))));
    }
    let repeat = |client: usize, times: usize, act: fn(&Files)| -> Task {
        let task = move || {
            for _ in (0..times).take_while(|_| !sim.is_dead(client)) {
                sim.join(client);
                act(&files[client]);
                (0..40).for_each(|_| sim.pause(client));
            }
            sim.leave(client);
        };
        (client, Box::new(task))
    };
    tasks.push(repeat(HEALER, 8, |files| _ = heal_round(files, None)));
    tasks.push(repeat(WORKER, if shrinks { 3 } else { 0 }, |files| _ = migrate(files)));
    sim.run(tasks, &mut rng, &faults);
    (0..CHECKER).for_each(|client| sim.kill_client(client));
    (0..sim.dirs.len()).for_each(|brick| sim.start_brick(brick));
    alone(sim, || repair_and_read(seed, sim, &files[CHECKER], history));
    assert_eq!(history.stale_read(), None, "seed {seed}");
    check_bricks(seed, sim);
}

/// Heals and migrates everything, and then reads every register one last time.
fn repair_and_read(seed: u64, sim: &Sim, files: &Files, history: &History) {
    // Connections that break while replicas are being blamed can cause a split-brain, as in
    // GlusterFS. Choosing the newest replica must then preserve every guarantee.
    let heal_all = || {
        for choice in [None, None, None, Some(Choice::Newest), Some(Choice::Source(0)), None] {
            heal_round(files, choice);
        }
        assert_eq!(heal_round(files, None), 0, "seed {seed}: something cannot be healed");
    };
    let names = || (0..4).map(|n| format!("n{}-{}", n / 2, n % 2));
    heal_all();
    // A lookup creates a name on the replicas that missed it when its client died.
    names().for_each(|name| _ = exists(files, &name));
    heal_all();
    if files.graph().sets.len() > 1 {
        assert!((0..5).any(|_| migrate(files).is_ok()), "seed {seed}: the migration does not end");
        heal_all();
    }
    let values =
        (0..FILES).map(|n| format!("f{n}")).map(|name| (sim.tick(), read(files, &name), name));
    for (started, value, name) in
        values.chain(names().map(|name| (sim.tick(), exists(files, &name), name)))
    {
        let value = value.unwrap_or_else(|errno| panic!("seed {seed}: {name}: errno {errno}"));
        history.read(&name, value, started, sim.tick());
    }
}

/// Checks that the first replica set's replicas are equal, and that a removed set has no data left.
fn check_bricks(seed: u64, sim: &Sim) {
    let contents = |brick: usize| -> BTreeMap<String, Vec<u8>> {
        let entries = std::fs::read_dir(&sim.dirs[brick]).unwrap().map(Result::unwrap);
        let files = entries.filter(|entry| entry.path().is_file());
        files
            .map(|entry| {
                (entry.file_name().into_string().unwrap(), std::fs::read(entry.path()).unwrap())
            })
            .collect()
    };
    for brick in 1..sim.dirs.len() {
        let (mut expected, mut actual) = (contents(0), contents(brick));
        if brick >= sim.volume.replica {
            expected.clear();
            actual.retain(|_, data| !data.is_empty());
        } else if sim.volume.is_arbiter(brick) {
            expected.values_mut().for_each(Vec::clear);
        }
        assert_eq!(actual, expected, "seed {seed}: brick {brick}");
    }
}

/// Returns the seeds to try: `count` of them, or those in `$SEEDS`, such as `7` or `1..500`.
pub(super) fn seeds(count: u64) -> std::ops::Range<u64> {
    let Ok(text) = std::env::var("SEEDS") else { return 0..count };
    match text.split_once("..") {
        Some((first, end)) => first.parse().unwrap()..end.parse().unwrap(),
        None => text.parse().map(|seed: u64| seed..seed + 1).unwrap(),
    }
}

#[test]
fn three_replicas_lose_no_write_and_serve_no_stale_read() {
    seeds(30).for_each(|seed| simulate(seed, volume(3, 3)));
}

#[test]
fn an_arbiter_volume_loses_no_write_and_serves_no_stale_read() {
    seeds(20).for_each(|seed| simulate(seed, Volume { arbiter: 1, ..volume(3, 3) }));
}

#[test]
fn removing_a_replica_set_loses_no_write_and_serves_no_stale_read() {
    seeds(15).for_each(|seed| simulate(seed, volume(3, 6)));
}

/// Kills the worker one request later in each run, until it finishes before the kill.
#[test]
fn a_worker_that_dies_at_any_point_loses_no_file() {
    for delay in 0.. {
        let (root, mut volume) = (tempfile::tempdir().unwrap(), volume(1, 2));
        let sim = Sim::new(root.path(), volume.clone(), &PROCESSES);
        let (mut rng, history) = (StdRng::seed_from_u64(delay), History::default());
        prepare(&sim, &volume, FILES, &mut rng);
        assert!(
            std::fs::read_dir(&sim.dirs[1]).unwrap().flatten().any(|entry| entry.path().is_file())
        );
        volume.bricks[1].decommissioned = true;
        let (worker, files) = (sim.files(WORKER, &volume), sim.files(CHECKER, &volume));
        let deadline = sim.requests.load(Relaxed) + delay;
        let task = || {
            sim.join(WORKER);
            let _ = migrate(&worker);
        };
        let kill = |sim: &Sim, _: &mut StdRng| {
            if sim.requests.load(Relaxed) > deadline {
                sim.kill_client(WORKER);
            }
        };
        sim.run(vec![(WORKER, Box::new(task))], &mut rng, &kill);
        if !sim.is_dead(WORKER) {
            return;
        }
        alone(&sim, || {
            for name in (0..FILES).map(|n| format!("f{n}")) {
                assert_eq!(read(&files, &name), Ok(0), "{name} after {delay} requests");
                write(&files, &name, 7).unwrap();
                history.wrote(&name, 7, sim.tick(), Some(sim.tick()));
            }
            repair_and_read(delay, &sim, &files, &history);
        });
        assert_eq!(history.stale_read(), None, "after {delay} requests");
        check_bricks(delay, &sim);
    }
}

/// Counts requests instead of timing them.
#[test]
fn a_sole_mount_needs_few_requests_per_file() {
    const COUNT: u64 = 200;
    let (root, volume) = (tempfile::tempdir().unwrap(), volume(3, 3));
    let sim = Sim::new(root.path(), volume.clone(), &PROCESSES);
    let per_file = |act: &(dyn Fn(&Files, &str) + Sync)| {
        let (files, before) = (sim.files(CHECKER, &volume), sim.requests.load(Relaxed));
        alone(&sim, || (0..COUNT).for_each(|n| act(&files, &format!("f{n}"))));
        (sim.requests.load(Relaxed) - before) / COUNT
    };
    let rng = parking_lot::Mutex::new(StdRng::seed_from_u64(1));
    let create = per_file(&|files, name| {
        assert_eq!(exists(files, name), Ok(0));
        make(files, name, &mut rng.lock()).and_then(|_| write(files, name, 5)).unwrap();
    });
    let read = per_file(&|files, name| assert_eq!(read(files, name), Ok(5)));
    let unlink =
        per_file(&|files, name| files.unlink(Gfid::ROOT, &name.to_owned().into(), false).unwrap());
    // Each change is one request and one deferred unlock per brick.
    assert_eq!((create, read, unlink), (12, 0, 6));
}
