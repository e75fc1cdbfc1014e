//! Races between mounts and a rebalance worker, without faults.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use bytes::Bytes;
use rand::{RngExt, SeedableRng, rngs::StdRng};

use super::scenario::{FILES, PROCESSES, WORKER, exists, make, migrate, prepare, seeds};
use super::{Sim, Task};
use crate::volume::definition::tests::volume;
use crate::volume::gfid::Gfid;

/// One mount keeps replacing files by renaming new ones over them, as editors do, while a worker
/// migrates the files. The other mount must find every name at all times.
fn replace_while_migrating(seed: u64) {
    let (root, mut volume) = (tempfile::tempdir().unwrap(), volume(1, 2));
    let sim = Sim::new(root.path(), volume.clone(), &PROCESSES);
    let mut rng = StdRng::seed_from_u64(seed);
    prepare(&sim, &volume, FILES, &mut rng);
    let is_on_second = |name: &String| sim.dirs[1].join(name).exists();
    let name = (0..FILES).map(|n| format!("f{n}")).find(is_on_second).unwrap();
    volume.bricks[1].decommissioned = true;
    let [reader, writer, worker] = [0, 1, WORKER].map(|client| sim.files(client, &volume));
    let (mut gfids, is_done) = (StdRng::seed_from_u64(!seed), AtomicBool::new(false));
    let read = || {
        sim.join(0);
        while !is_done.load(Relaxed) {
            sim.pause(0);
            assert_ne!(exists(&reader, &name), Ok(0), "seed {seed}: {name} was not found");
        }
    };
    let replace = || {
        sim.join(1);
        make(&writer, "new", &mut gfids).unwrap();
        // Start the rename while the worker holds the file's lock.
        while !sim.dirs[0].join(&name).exists() && !is_done.load(Relaxed) {
            sim.pause(1);
        }
        let (from, to) = (Bytes::from_static(b"new"), Bytes::from(name.clone()));
        writer.rename((Gfid::ROOT, &from), (Gfid::ROOT, &to), false).unwrap();
    };
    let work = || {
        sim.join(WORKER);
        let _ = migrate(&worker);
        is_done.store(true, Relaxed);
    };
    let tasks: Vec<Task> =
        vec![(0, Box::new(read)), (1, Box::new(replace)), (WORKER, Box::new(work))];
    // Suspend the reader in the middle of a lookup, at some point after the migration has begun.
    let stall = |sim: &Sim, rng: &mut StdRng| {
        if sim.dirs[0].join(&name).exists() && rng.random_bool(0.05) {
            sim.stall(0);
        }
    };
    sim.run(tasks, &mut rng, &stall);
}

#[test]
fn a_file_that_is_replaced_during_its_migration_is_always_found() {
    seeds(20).for_each(replace_while_migrating);
}
