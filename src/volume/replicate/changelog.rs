//! What a transaction writes down before and after.

use super::{Kids, Shape};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Xattrop;
use crate::volume::xattr::{AFR, DIRTY, Kind, Pending};

/// Before: something of this kind is begun.
pub fn before(gfid: Gfid, kind: Kind) -> Xattrop {
    Xattrop { gfid, add: vec![(DIRTY.into(), Pending::of(kind, 1))] }
}

/// After, on a copy that has it: what was begun is ended.
pub fn after(gfid: Gfid, kind: Kind) -> Xattrop {
    Xattrop { gfid, add: vec![(DIRTY.into(), Pending::of(kind, 1).negated())] }
}

/// These missed a change of this kind.
pub fn accuse(shape: &Shape, gfid: Gfid, kind: Kind, missed: Kids) -> Xattrop {
    blame(shape, gfid, missed, Pending::of(kind, 1))
}

/// These missed that something of a kind (`S_IFREG`…) was made: so that contents and attributes follow its name.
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
