//! Data heal: copies the blocks that differ from a source to the sinks.

use crate::volume::client::afr::Set;
use crate::volume::client::wire::{Answer, Call};
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Reply};

/// The size of the blocks that are compared and copied.
const BLOCK: u32 = 128 << 10;
/// The number of blocks compared per request.
const BATCH: u32 = 64;
/// The number of bytes copied per request when the sinks are empty.
const PIECE: u32 = 1 << 20;

/// Copies data and timestamps. Returns the number of bytes copied.
pub(super) fn copy(
    set: &Set,
    source: usize,
    from: &Inode,
    sinks: Kids,
    copies: &[Option<Inode>],
) -> Result<u64, i32> {
    let data_sinks = sinks - set.shape.arbiters;
    let is_empty = |kid: usize| copies[kid].as_ref().is_some_and(|copy| copy.iatt.size == 0);
    let copied = contents(set, from, source, data_sinks, data_sinks.iter().all(is_empty))?;
    finish(set, from.gfid, &from.iatt, sinks).map(|()| copied)
}

/// Makes the sinks' data equal to the source's and returns the number of bytes copied. The length
/// is set first, so that holes in the file stay unallocated. If the sinks are empty, the data is
/// copied without comparing checksums.
fn contents(
    set: &Set,
    from: &Inode,
    source: usize,
    sinks: Kids,
    are_empty: bool,
) -> Result<u64, i32> {
    if sinks.is_empty() {
        return Ok(0);
    }
    let (gfid, size) = (from.gfid, from.iatt.size);
    let truncated = set.wire.ask(sinks, &[Fop::Truncate { gfid, size, time: None }]);
    truncated.iter().try_for_each(|(_, answer)| answer.outcome())?;
    let copy_range = |offset: u64, size: u32| -> Result<u64, i32> {
        let (_, data) = set.ask_one(gfid, Kids::one(source), &Fop::Read { gfid, offset, size })?;
        if are_empty && data.iter().all(|byte| *byte == 0) {
            return Ok(0);
        }
        let write =
            |kid| Call { kid, epoch: 0, fops: vec![Fop::Write { gfid, offset, time: None }] };
        let answers = set.wire.exchange(sinks.iter().map(write).collect(), &data);
        answers.iter().try_for_each(Answer::outcome).map(|()| data.len() as u64)
    };
    if are_empty {
        let length = |offset: u64| (size - offset).min(PIECE.into()) as u32;
        return (0..size)
            .step_by(PIECE as usize)
            .map(|offset| copy_range(offset, length(offset)))
            .sum();
    }
    let mut copied = 0;
    for first in (0..size).step_by((BATCH * BLOCK) as usize) {
        for n in differing(set, gfid, source, sinks, first)? {
            copied += copy_range(first + u64::from(n * BLOCK), BLOCK)?;
        }
    }
    Ok(copied)
}

/// Returns the indices of the blocks from `offset` on that differ between the source and any sink.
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

/// Copies the source's timestamps and flushes the sinks to disk.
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
