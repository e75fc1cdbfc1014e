//! The bit-rot scrubber, which finds corrupt replicas that no pending counter marks as bad.
//!
//! It compares the checksums of a file's good replicas, block by block, under the file's lock. A
//! replica that differs from the majority is corrupt. The other replicas then blame the corrupt
//! one, so that no client reads it and self-heal repairs it. If a file has only two replicas and
//! they differ, there is no majority and the file is skipped.
//!
//! GlusterFS instead signs each file some time after its last write. That works without replicas,
//! but cannot detect corruption that happens before the signing.

use std::collections::BTreeSet;
use std::io;

use bytes::Bytes;

use super::afr::Set;
use super::heal_info::connect;
use super::session::{is_on, path_of};
use super::volfile_server::Source;
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{self, Kids};
use crate::volume::rpc::{Fop, Reply};
use crate::volume::xattr::Kind;

/// The size of a checksummed block, and the number of blocks per request.
const BLOCK: u32 = 128 << 10;
const BATCH: u32 = 64;

/// The result of scrubbing one server's bricks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The number of files that were compared.
    pub files: u64,
    /// The number of files that could not be compared, or whose replicas have no majority.
    pub skipped: u64,
    pub corrupt: Vec<Corrupt>,
}

/// A corrupt replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Corrupt {
    pub gfid: Gfid,
    /// The brick's directory.
    pub brick: String,
    /// The file's path in the volume, or an empty string if none is known.
    pub path: String,
}

/// Scrubs the bricks on `machine`, and marks their corrupt replicas for healing.
pub fn run(volume: &Volume, source: &Source, machine: &str) -> io::Result<Outcome> {
    let session = connect(volume, source, machine)?;
    let graph = session.files.graph();
    let mut outcome = Outcome::default();
    for (set, bricks) in graph.sets.iter().zip(graph.volume.sets()) {
        let own = bricks.iter().enumerate();
        for (kid, brick) in
            own.filter(|(kid, b)| is_on(b, machine) && !set.shape.arbiters.has(*kid))
        {
            // A brick that is offline has nothing to compare.
            for gfid in inventory(set, Kids::one(kid)).unwrap_or_default() {
                match is_corrupt(set, gfid, kid) {
                    Ok(corrupt) => {
                        outcome.files += 1;
                        if corrupt {
                            let path = path_of(set, gfid).unwrap_or_default();
                            outcome.corrupt.push(Corrupt { gfid, brick: brick.path.clone(), path });
                        }
                    }
                    // The file was deleted, or is a link-to file, a symlink or a special file.
                    Err(libc::ENOENT | libc::ESTALE) => {}
                    Err(_) => outcome.skipped += 1,
                }
            }
        }
    }
    session.end();
    Ok(outcome)
}

/// Returns every inode other than a directory that is on any of these bricks.
pub(super) fn inventory(set: &Set, kids: Kids) -> Result<BTreeSet<Gfid>, i32> {
    let mut all = BTreeSet::new();
    for first in (0..=u8::MAX).step_by(16) {
        let fops: Vec<Fop> = (first..=first + 15).map(|prefix| Fop::Inventory { prefix }).collect();
        for result in set.wire.ask(kids, &fops).into_iter().flat_map(|(_, answer)| answer.results) {
            let Reply::Gfids(gfids) = result? else { return Err(libc::EIO) };
            all.extend(gfids);
        }
    }
    Ok(all)
}

/// Compares a file's replicas. The `own` argument is the index of this server's brick. If the
/// replica on that brick is corrupt, makes the other replicas blame it. Each server reports only
/// its own replicas, so that no replica is reported twice.
fn is_corrupt(set: &Set, gfid: Gfid, own: usize) -> Result<bool, i32> {
    let held = set.lock_file(gfid)?;
    if !held.copies[0][own].as_ref().is_some_and(|copy| copy.iatt.is_file()) {
        return Err(libc::ENOENT);
    }
    let good = set.good(&held, Kind::Data)?;
    if !good.has(own) || good.count() < 2 {
        return Err(libc::ENOTCONN);
    }
    let mut corrupt = Kids::NONE;
    for offset in (0_u64..).step_by((BATCH * BLOCK) as usize) {
        let mut sums = Vec::new();
        for (kid, answer) in
            set.wire.ask(good, &[Fop::Checksum { gfid, offset, block: BLOCK, count: BATCH }])
        {
            let Reply::Checksums(blocks) = answer.last()? else { return Err(libc::EIO) };
            sums.push((kid, blocks.clone()));
        }
        corrupt = corrupt | outvoted(&sums).ok_or(libc::EIO)?;
        if sums.iter().all(|(_, blocks)| blocks.len() < BATCH as usize) {
            break;
        }
    }
    if corrupt.has(own) {
        let blame = replicate::accuse(&set.shape, gfid, Kind::Data, Kids::one(own));
        held.ask(held.kids() - corrupt, &[Fop::Xattrop(blame)], &Bytes::new());
    }
    Ok(corrupt.has(own))
}

/// Returns the replicas that differ from the majority in any block, or `None` if some block has no
/// majority.
fn outvoted<T: PartialEq>(replicas: &[(usize, Vec<T>)]) -> Option<Kids> {
    let blocks = replicas.iter().map(|(_, sums)| sums.len()).max().unwrap_or(0);
    (0..blocks).try_fold(Kids::NONE, |corrupt, block| {
        let differing = |sum: Option<&T>| -> Kids {
            replicas
                .iter()
                .filter(|(_, sums)| sums.get(block) != sum)
                .map(|(kid, _)| *kid)
                .collect()
        };
        let mut minorities = replicas.iter().map(|(_, sums)| differing(sums.get(block)));
        Some(corrupt | minorities.find(|others| others.count() * 2 < replicas.len())?)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_majority_of_each_block_identifies_corrupt_replicas() {
        let of = |replicas: &[&[u8]]| {
            outvoted(&replicas.iter().map(|sums| sums.to_vec()).enumerate().collect::<Vec<_>>())
        };
        assert_eq!(of(&[&[1, 2], &[1, 2], &[1, 2]]), Some(Kids::NONE));
        assert_eq!(of(&[&[1, 2], &[1], &[1, 2]]), Some(Kids::one(1)), "a truncated replica");
        assert_eq!(of(&[&[9, 2], &[1, 9], &[1, 2]]), Some(Kids::first(2)));
        assert_eq!((of(&[&[1], &[2]]), of(&[&[1], &[2], &[3]])), (None, None));
    }
}
