//! Owner, mode, times and extended attributes of copies.

use std::ffi::OsStr;

use super::branch::{At, Branch, Change, Errno, Kind, Result, SetTime, Stat};
use super::inode::{BranchDir, Member, Node};

/// After a change in a lower copy of a directory, updates the mtime of the top copy if that copy is
/// writable. This is needed because a merged directory shows the times of its top copy.
pub(super) fn show_change<B: Branch>(dir: &Node<B>, at: &BranchDir<B>) {
    let places = dir.places();
    if let Some(top) = places.first().filter(|top| top.key != at.key && top.member.writable()) {
        let now = Change { mtime: SetTime::Now, ..Change::default() };
        let _ = top.member.branch.change(At::Dir(&top.dir), &now);
    }
}

/// Restores a directory's times after an internal change that should not be visible.
pub(super) fn keep_times<B: Branch>(at: &BranchDir<B>, kept: &Stat) {
    let change = Change {
        atime: SetTime::At(kept.atime),
        mtime: SetTime::At(kept.mtime),
        ..Change::default()
    };
    let _ = at.member.branch.change(At::Dir(&at.dir), &change);
}

/// Gives a new copy the owner and mode of its source. If `full` is true, also copies extended
/// attributes, ACLs and times. A directory that is created on a lower branch does not need these
/// additional attributes.
pub(super) fn copy_attributes<B: Branch>(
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
            Err(e) if !is_ignored(to, &name, e) => return Err(e),
            _ => {}
        }
    }
    Ok(())
}

/// Returns true if a copy-up may omit an extended attribute that could not be set. This is allowed
/// if the branch has a matching `+icex…` option, or if only the host's root may set the attribute.
fn is_ignored<B: Branch>(to: &Member<B>, name: &OsStr, error: Errno) -> bool {
    let bytes = name.as_encoded_bytes();
    match error {
        Errno::ENOMEM | Errno::EDQUOT => false,
        Errno::EPERM if bytes.starts_with(b"security.") || bytes.starts_with(b"trusted.") => true,
        _ => to.permission().ignores_xattr_error(name),
    }
}
