//! The AFR changelog: the counter updates before and after a change.

use super::{Kids, Shape};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Xattrop;
use crate::volume::xattr::{AFR, DIRTY, Kind, Pending};

/// Returns the pre-op, which marks the inode dirty.
pub fn before(gfid: Gfid, kind: Kind) -> Xattrop {
    Xattrop { gfid, add: vec![(DIRTY.into(), Pending::of(kind, 1))] }
}

/// Returns the post-op, which clears the pre-op on a replica that applied the change.
pub fn after(gfid: Gfid, kind: Kind) -> Xattrop {
    Xattrop { gfid, add: vec![(DIRTY.into(), Pending::of(kind, 1).negated())] }
}

/// Returns the counter update that blames bricks (the `missed` argument) for missing one change.
pub fn accuse(shape: &Shape, gfid: Gfid, kind: Kind, missed: Kids) -> Xattrop {
    blame(shape, gfid, missed, Pending::of(kind, 1))
}

/// Returns the counter update that blames bricks (the `missed` argument) for missing the creation
/// of an inode of type `kind` (`S_IFREG`, …). Self-heal then copies the inode's metadata and data
/// after it has created the directory entry.
pub fn newborn(shape: &Shape, gfid: Gfid, kind: u32, missed: Kids) -> Xattrop {
    let (is_dir, is_file) = (kind == libc::S_IFDIR, kind == libc::S_IFREG);
    let everything =
        Pending { data: u32::from(is_file || is_dir), metadata: 1, entry: u32::from(is_dir) };
    blame(shape, gfid, missed, everything)
}

fn blame(shape: &Shape, gfid: Gfid, missed: Kids, pending: Pending) -> Xattrop {
    let slots = missed.iter().filter_map(|i| shape.slots.get(i));
    Xattrop { gfid, add: slots.map(|slot| (format!("{AFR}{slot}"), pending)).collect() }
}
