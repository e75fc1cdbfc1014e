//! What clients do in the simulator, and what must hold whatever happens to them.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use rand::{RngExt, SeedableRng, rngs::StdRng};

use super::Sim;
use crate::volume::client::afr::Set;
use crate::volume::client::heal;
use crate::volume::gfid::Gfid;
use crate::volume::heal::Choice;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Fop, Iatt, Reply};

/// One write of a whole file, or one read: when it began and ended, whether it was acknowledged, and the value.
#[derive(Debug, Clone, Copy)]
struct Op {
    began: u64,
    ended: u64,
    acknowledged: bool,
    value: u64,
}

#[derive(Default)]
struct Record {
    writes: BTreeMap<Gfid, Vec<Op>>,
    reads: BTreeMap<Gfid, Vec<Op>>,
    /// Name → made or removed: when, whether it was acknowledged.
    names: BTreeMap<Bytes, Vec<(Op, bool)>>,
}

fn file(n: usize) -> Gfid {
    let mut raw = [0xf0; 16];
    raw[0] = n as u8;
    raw[15] = n as u8;
    Gfid(raw)
}

fn make(set: &Set, name: &Bytes, gfid: Gfid) -> Result<(), i32> {
    let file = Iatt { mode: libc::S_IFREG | 0o644, ..Iatt::default() };
    set.make(Gfid::ROOT, name, file.node(gfid, Bytes::new(), vec![])).map(drop)
}

fn read(set: &Set, gfid: Gfid) -> Result<u64, i32> {
    let data = set.read(gfid, 0, 8)?;
    Ok(data[..].try_into().map_or(0, u64::from_be_bytes))
}

/// Two files that are written and read, and names that come and go.
fn work(sim: &Sim, set: &Set, client: usize, mut chance: StdRng, record: &Mutex<Record>) {
    for n in 0..25_u64 {
        if sim.is_dead(client) {
            break;
        }
        let began = sim.tick();
        let gfid = file(chance.random_range(0..2));
        let note = |acknowledged, value| Op { began, ended: sim.tick(), acknowledged, value };
        match chance.random_range(0..10) {
            0..=3 => {
                let value = 1 + n + 1000 * (client as u64 + 1);
                let data = Bytes::copy_from_slice(&value.to_be_bytes());
                let fop = Fop::Write { gfid, offset: 0, time: Some(set.wire.now()) };
                // Noted before it is tried: it may reach the bricks although this client dies.
                let pending = Op { began, ended: u64::MAX, acknowledged: false, value };
                record.lock().writes.entry(gfid).or_default().push(pending);
                let done =
                    set.change_data(gfid, &fop, &data).is_ok() && set.sync(gfid, false).is_ok();
                let alive = done && !sim.is_dead(client);
                if alive
                    && let Some(op) = record
                        .lock()
                        .writes
                        .get_mut(&gfid)
                        .and_then(|w| w.iter_mut().find(|o| o.value == value))
                {
                    *op = note(true, value);
                }
            }
            4..=6 => {
                if let Ok(value) = read(set, gfid) {
                    record.lock().reads.entry(gfid).or_default().push(note(true, value));
                }
            }
            7 | 8 => {
                let name = Bytes::from(format!("n{client}-{}", chance.random_range(0..3)));
                let makes = chance.random_range(0..2) == 0;
                let at = record.lock().names.entry(name.clone()).or_default().len();
                let pending = Op { began, ended: u64::MAX, acknowledged: false, value: 0 };
                record.lock().names.entry(name.clone()).or_default().push((pending, makes));
                let outcome = if makes {
                    make(set, &name, Gfid::random())
                } else {
                    set.unlink(Gfid::ROOT, &name, false)
                };
                let sure = matches!(
                    (makes, outcome),
                    (_, Ok(())) | (true, Err(libc::EEXIST)) | (false, Err(libc::ENOENT))
                );
                if sure && !sim.is_dead(client) {
                    record.lock().names.entry(name).or_default()[at].0 = note(true, 0);
                }
            }
            _ => {}
        }
    }
    sim.finish(client);
}

/// Heals whatever it finds, again and again, beside the others.
fn healer(sim: &Sim, set: &Set, client: usize) {
    for _ in 0..6 {
        heal_round(set);
    }
    sim.finish(client);
}

fn heal_round(set: &Set) -> usize {
    let mut found = std::collections::BTreeSet::new();
    for dirty in [false, true] {
        for (_, answer) in set.wire.ask(set.wire.up(), &[Fop::Index { dirty }]) {
            if let Ok(Reply::Gfids(gfids)) = answer.last() {
                found.extend(gfids.iter().copied());
            }
        }
    }
    for gfid in &found {
        let _ = heal::inode(set, *gfid, None);
    }
    found.len()
}

/// Connections that break again and again while copies are being accused can leave copies that all accuse each other, as in
/// GlusterFS. Then the newest is chosen, and what must hold must hold still.
fn settle_split_brains(seed: u64, set: &Set) {
    for n in 0..2 {
        let newest = heal::inode(set, file(n), Some(Choice::Newest));
        if newest.is_ok_and(|h| !h.split.is_empty()) {
            let _ = heal::inode(set, file(n), Some(Choice::Source(0)));
        }
    }
    let rounds = (0..20).take_while(|_| heal_round(set) > 0).count();
    assert!(rounds < 20, "seed {seed}: something is not healed although it is not in split-brain");
}

/// Breaks things now and then; never more than one brick at a time stays away for long.
fn chaos(sim: &Sim, chance: &mut StdRng) {
    let (clients, bricks) = (3, 3);
    match chance.random_range(0..150) {
        0 => sim.kill_brick(chance.random_range(0..bricks)),
        1..=4 => sim.start_brick(chance.random_range(0..bricks)),
        5 => sim.disconnect(chance.random_range(0..clients), chance.random_range(0..bricks)),
        6..=12 => sim.connect(chance.random_range(0..clients), chance.random_range(0..bricks)),
        13 if chance.random_range(0..6) == 0 => sim.kill_client(chance.random_range(0..2)),
        _ => {}
    }
}

/// Runs one story and checks what must hold.
fn story(seed: u64) {
    let root = tempfile::tempdir().unwrap();
    // Clients 0 and 1 work, 2 heals, 3 prepares and checks.
    let sim = Sim::new(root.path(), 3, 4);
    let sets: Vec<Arc<Set>> = (0..4).map(|i| Arc::new(sim.set(i))).collect();
    let record = Mutex::new(Record::default());
    let mut chance = StdRng::seed_from_u64(seed);
    alone(&sim, &sets, 3, &mut |set| {
        (0..2).for_each(|n| make(set, &Bytes::from(format!("f{n}")), file(n)).unwrap());
    });
    std::thread::scope(|scope| {
        for (client, set) in sets.iter().enumerate().take(2) {
            let (sim, record) = (&sim, &record);
            let own = StdRng::seed_from_u64(seed * 7 + client as u64);
            scope.spawn(move || work(sim, set, client, own, record));
        }
        scope.spawn(|| healer(&sim, &sets[2], 2));
        sim.run(&mut chance, &mut chaos);
    });
    (0..3).for_each(|brick| sim.start_brick(brick));
    (0..3).for_each(|brick| sim.connect(3, brick));
    let record = record.into_inner();
    (0..3).for_each(|client| sim.kill_client(client));
    alone(&sim, &sets, 3, &mut |set| {
        let rounds = (0..20).take_while(|_| heal_round(set) > 0).count();
        if rounds == 20 {
            settle_split_brains(seed, set);
        }
        // A client that looks at a name makes it where it is missing.
        record.names.keys().for_each(|name| drop(set.lookup(Gfid::ROOT, name)));
        (0..20).take_while(|_| heal_round(set) > 0).count();
        check(seed, &sim, set, &record);
    });
}

/// One client alone, with nothing breaking.
fn alone(sim: &Arc<Sim>, sets: &[Arc<Set>], client: usize, act: &mut (dyn FnMut(&Set) + Send)) {
    for other in (0..sets.len()).filter(|i| *i != client) {
        sim.state.lock().clients[other].done = true;
    }
    sim.state.lock().clients[client].done = false;
    std::thread::scope(|scope| {
        let running = scope.spawn(|| {
            // The scheduler must end whatever happens here.
            let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
                act(&sets[client]);
            }));
            sim.finish(client);
            outcome
        });
        sim.run(&mut StdRng::seed_from_u64(1), &mut |_, _| {});
        if let Ok(Err(panic)) = running.join() {
            std::panic::resume_unwind(panic);
        }
    });
    for other in (0..sets.len()).filter(|i| *i != client) {
        sim.state.lock().clients[other].done = false;
    }
    sim.state.lock().clients[client].done = true;
}

fn check(seed: u64, sim: &Sim, set: &Set, record: &Record) {
    for n in 0..2 {
        let gfid = file(n);
        let copies: Vec<Vec<u8>> = (0..3)
            .map(|b| std::fs::read(sim.dir(b).join(format!("f{n}"))).unwrap_or_default())
            .collect();
        for b in 1..3 {
            assert_eq!(copies[0], copies[b], "seed {seed}: copies of f{n} differ after healing");
        }
        let value = read(set, gfid)
            .unwrap_or_else(|e| panic!("seed {seed}: f{n} cannot be read: errno {e}"));
        let writes = record.writes.get(&gfid).cloned().unwrap_or_default();
        let end = Op { began: u64::MAX - 1, ended: u64::MAX, acknowledged: true, value };
        let reads = record.reads.get(&gfid).cloned().unwrap_or_default();
        for seen in reads.into_iter().chain([end]) {
            not_stale(seed, n, &seen, &writes);
        }
    }
    names(seed, sim, set, record);
}

/// Nobody sees a value that an acknowledged write had replaced before.
fn not_stale(seed: u64, n: usize, seen: &Op, writes: &[Op]) {
    let written = writes.iter().find(|w| w.value == seen.value);
    assert!(
        written.is_some() || seen.value == 0,
        "seed {seed}: f{n} shows {}, which nobody wrote",
        seen.value
    );
    let ended = written.map_or(0, |w| w.ended);
    let newer = writes.iter().find(|w| w.acknowledged && w.began > ended && w.ended < seen.began);
    assert!(
        newer.is_none(),
        "seed {seed}: f{n} shows {} at {}, but {newer:?} was acknowledged",
        seen.value,
        seen.began
    );
}

/// Copies have the same names, and the last acknowledged change of a name holds unless a later one was tried.
fn names(seed: u64, sim: &Sim, set: &Set, record: &Record) {
    let listing = |b: usize| -> Vec<String> {
        let all = std::fs::read_dir(sim.dir(b))
            .unwrap()
            .map(|e| e.unwrap().file_name().into_string().unwrap());
        let mut all: Vec<String> = all.filter(|n| !n.starts_with(".glusterfs")).collect();
        all.sort();
        all
    };
    for b in 1..3 {
        assert_eq!(
            listing(0),
            listing(b),
            "seed {seed}: bricks 0 and {b} have different names after healing"
        );
    }
    for (name, changes) in &record.names {
        let Some((last, makes)) = changes.last().filter(|(op, _)| op.acknowledged) else {
            continue;
        };
        let is_there = set.lookup(Gfid::ROOT, name).is_ok();
        assert_eq!(is_there, *makes, "seed {seed}: {name:?} after {last:?}");
    }
    let left = heal_round(set);
    assert_eq!((left, set.wire.up()), (0, Kids::first(3)), "seed {seed}: nothing is left to heal");
}

/// The seeds to try: so many from one on, or the one in `$SEED`.
fn seeds(first: u64, many: u64) -> std::ops::Range<u64> {
    let one = std::env::var("SEED").ok().and_then(|s| s.parse().ok());
    one.map_or(first..first + many, |seed| seed..seed + 1)
}

/// Whatever crashes: an acknowledged write is never lost, no stale copy is read, and healing makes all copies equal.
#[test]
fn replica_three_keeps_its_promises() {
    seeds(1, 60).for_each(story);
}
