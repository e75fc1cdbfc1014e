//! Metadata heal: copies the mode, owner, timestamps and extended attributes to the sinks.

use crate::volume::client::afr::Set;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Blob, Change, Fop, Inode};
use crate::volume::xattr;

/// Copies metadata to the sinks. The `from` argument is the good replica, and `source` is the index
/// of its brick.
pub(super) fn copy(set: &Set, source: usize, from: &Inode, sinks: Kids) -> Result<(), i32> {
    let right = xattrs(set, source, from.gfid)?;
    for kid in sinks.iter() {
        let fops = changes(from, &right, &xattrs(set, kid, from.gfid)?);
        set.wire.ask(Kids::one(kid), &fops)[0].1.outcome()?;
    }
    Ok(())
}

/// Returns the fops that make a sink's metadata equal to the source's. The `right` argument holds
/// the source's extended attributes, and `theirs` holds the sink's.
fn changes(from: &Inode, right: &[(Blob, Blob)], theirs: &[(Blob, Blob)]) -> Vec<Fop> {
    let gfid = from.gfid;
    let is_link = from.iatt.kind() == libc::S_IFLNK;
    let change = Change {
        mode: (!is_link).then_some(from.iatt.mode & 0o7777),
        uid: Some(from.iatt.uid),
        gid: Some(from.iatt.gid),
        atime: Some(from.iatt.atime),
        mtime: Some(from.iatt.mtime),
        ctime: Some(from.iatt.ctime),
    };
    let missing = right.iter().filter(|pair| !theirs.contains(pair)).cloned();
    let set = missing.map(|(key, value)| Fop::Setxattr { gfid, key, value, flags: 0 });
    let extra = theirs.iter().filter(|(key, _)| !right.iter().any(|(k, _)| k == key));
    let remove = extra.map(|(key, _)| Fop::Removexattr { gfid, key: key.clone() });
    // Set the timestamps last, because the other changes update them.
    set.chain(remove).chain([Fop::Setattr { gfid, change }]).collect()
}

/// Returns the extended attributes that all replicas must share: those that users set, and those
/// that DHT sets.
pub(super) fn xattrs(set: &Set, kid: usize, gfid: Gfid) -> Result<Vec<(Blob, Blob)>, i32> {
    let all = set.wire.ask(Kids::one(kid), &[Fop::Xattrs { gfid, internal: true }])[0]
        .1
        .last()?
        .clone()
        .xattrs()?;
    let shared = |key: &[u8]| !xattr::is_internal(key) || key.starts_with(xattr::DHT.as_bytes());
    Ok(all.into_iter().filter(|(key, _)| shared(key)).collect())
}
