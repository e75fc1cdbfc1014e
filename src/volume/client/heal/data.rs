//! Contents: blocks that differ are copied from a source to the sinks.

use crate::volume::client::afr::Set;
use crate::volume::client::wire::{Answer, Call};
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Reply};

/// What is compared and copied at once.
const BLOCK: u32 = 128 << 10;
/// How many blocks are compared in one round.
const BATCH: u32 = 64;

/// Copies contents and times; gives how many bytes were copied.
pub(super) fn copy(set: &Set, source: usize, from: &Inode, sinks: Kids) -> Result<u64, i32> {
    let copied = contents(set, from.gfid, source, from.iatt.size, sinks)?;
    finish(set, from.gfid, &from.iatt, sinks).map(|()| copied)
}

/// Makes the sinks' contents equal to the source's; gives how many bytes were copied. A hole is made by the length alone.
fn contents(set: &Set, gfid: Gfid, source: usize, size: u64, sinks: Kids) -> Result<u64, i32> {
    if sinks.is_empty() {
        return Ok(0);
    }
    set.wire
        .ask(sinks, &[Fop::Truncate { gfid, size, time: None }])
        .iter()
        .try_for_each(|(_, a)| a.outcome())?;
    let (stretch, mut copied) = (u64::from(BATCH) * u64::from(BLOCK), 0);
    for first in (0..size.div_ceil(stretch)).map(|n| n * stretch) {
        for n in differing(set, gfid, source, sinks, first)? {
            let offset = first + u64::from(n) * u64::from(BLOCK);
            let read = set
                .wire
                .ask(Kids::one(source), &[Fop::Read { gfid, offset, size: BLOCK }])
                .swap_remove(0)
                .1;
            read.outcome()?;
            let write =
                |kid| Call { kid, epoch: 0, fops: vec![Fop::Write { gfid, offset, time: None }] };
            set.wire
                .exchange(sinks.iter().map(write).collect(), &read.data)
                .iter()
                .try_for_each(Answer::outcome)?;
            copied += read.data.len() as u64;
        }
    }
    Ok(copied)
}

/// Which blocks from an offset on differ between the source and a sink.
fn differing(
    set: &Set,
    gfid: Gfid,
    source: usize,
    sinks: Kids,
    offset: u64,
) -> Result<Vec<u32>, i32> {
    let sums = set.wire.ask(
        sinks | Kids::one(source),
        &[Fop::Checksum { gfid, offset, block: BLOCK, count: BATCH }],
    );
    let sums: Vec<(usize, Vec<(u64, u32)>)> = sums
        .into_iter()
        .map(|(kid, answer)| match answer.last()? {
            Reply::Checksums(sums) => Ok((kid, sums.clone())),
            _ => Err(libc::EIO),
        })
        .collect::<Result<_, i32>>()?;
    let right =
        sums.iter().find(|(kid, _)| *kid == source).map(|(_, s)| s.clone()).unwrap_or_default();
    let differs = |n: &u32| sums.iter().any(|(_, s)| s.get(*n as usize) != right.get(*n as usize));
    Ok((0..u32::try_from(right.len()).unwrap_or(BATCH)).filter(differs).collect())
}

/// What was copied is on the disk, and the file's times are the source's.
fn finish(set: &Set, gfid: Gfid, from: &Iatt, sinks: Kids) -> Result<(), i32> {
    let change = Change {
        mtime: Some(from.mtime),
        ctime: Some(from.ctime),
        atime: Some(from.atime),
        ..Change::default()
    };
    let fops = [Fop::Setattr { gfid, change }, Fop::Fsync { gfid, data: false }];
    set.wire.ask(sinks, &fops).iter().try_for_each(|(_, a)| a.outcome())
}
