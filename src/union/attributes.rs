//! Owner, mode, times and extended attributes of copies.

use std::ffi::OsStr;

use super::branch::{At, Branch, Change, Errno, Kind, Result, SetTime, Stat};
use super::inode::{BranchDir, Member, Node};

/// A directory's times are those of its top copy: what changed in a lower copy is made to show there, if that can be.
pub(super) fn show_change<B: Branch>(dir: &Node<B>, at: &BranchDir<B>) {
    let places = dir.places();
    if let Some(top) = places.first().filter(|top| top.key != at.key && top.member.writable()) {
        let now = Change { mtime: SetTime::Now, ..Change::default() };
        let _ = top.member.branch.change(At::Dir(&top.dir), &now);
    }
}

/// Puts the times of a directory back, after a change inside that should not show.
pub(super) fn keep_times<B: Branch>(at: &BranchDir<B>, kept: &Stat) {
    let change = Change {
        atime: SetTime::At(kept.atime),
        mtime: SetTime::At(kept.mtime),
        ..Change::default()
    };
    let _ = at.member.branch.change(At::Dir(&at.dir), &change);
}

/// Gives a fresh copy the attributes of its source: owner, extended attributes and ACLs, mode, and times. Without `full`
/// (a directory made on a lower branch) owner and mode alone.
pub(super) fn dress<B: Branch>(
    from: &Member<B>,
    source: At<'_, B>,
    to: &Member<B>,
    copy: At<'_, B>,
    stat: &Stat,
    full: bool,
) -> Result<()> {
    to.branch
        .change(copy, &Change { uid: Some(stat.uid), gid: Some(stat.gid), ..Change::default() })?;
    if full {
        copy_xattrs(from, source, to, copy)?;
    }
    let mode = (stat.kind != Kind::Symlink).then_some(stat.mode);
    to.branch.change(copy, &Change { mode, ..Change::default() })?;
    if full {
        let times = Change {
            atime: SetTime::At(stat.atime),
            mtime: SetTime::At(stat.mtime),
            ..Change::default()
        };
        to.branch.change(copy, &times)?;
    }
    Ok(())
}

fn copy_xattrs<B: Branch>(
    from: &Member<B>,
    source: At<'_, B>,
    to: &Member<B>,
    copy: At<'_, B>,
) -> Result<()> {
    let names = match from.branch.xattrs(source) {
        Err(Errno::EOPNOTSUPP) => return Ok(()),
        names => names?,
    };
    for name in names {
        let value = match from.branch.xattr(source, &name) {
            Err(Errno::ENODATA) => continue,
            value => value?,
        };
        match to.branch.set_xattr(copy, &name, &value, 0) {
            Err(e) if !(e == Errno::EPERM && is_privileged(&name)) => return Err(e),
            _ => {}
        }
    }
    Ok(())
}

/// Whether only the machine's administrator may set this attribute: a copy made by anybody else goes without it.
fn is_privileged(name: &OsStr) -> bool {
    let name = name.as_encoded_bytes();
    name.starts_with(b"security.") || name.starts_with(b"trusted.")
}
