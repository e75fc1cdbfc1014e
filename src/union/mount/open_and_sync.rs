//! Operations on open branch files other than reading and writing.

use std::os::fd::OwnedFd;
use std::sync::Arc;

use super::disk_branch::{RealBranch, RealUnion};
use crate::sys;
use crate::union::Node;
use crate::union::branch::{Errno, Kind, Result};

/// Checks that an object may be opened with these flags. Opening for writing needs a writable
/// branch at or above the object's branch. If the object's branch has `+coo_reg`, `+coo_all` or
/// `+moo`, the object is copied up now.
pub fn may_open(union: &RealUnion, node: &Arc<Node<RealBranch>>, flags: i32) -> Result<()> {
    let top = node.state.read().top.clone();
    let write = flags & libc::O_ACCMODE != libc::O_RDONLY;
    if write && !union.members().iter().any(|m| m.index() <= top.index() && m.writable()) {
        return Err(Errno::EROFS);
    }
    union.copy_on_open(node)
}

/// Flushes a file to disk.
pub fn sync(union: &RealUnion, node: &Arc<Node<RealBranch>>, data_only: bool) -> Result<()> {
    if node.kind != Kind::File {
        return Ok(());
    }
    sys::sync(&*union.opened(node, false)?, data_only)
}

/// Flushes a directory to disk on each writable branch.
pub fn sync_dir(node: &Node<RealBranch>) -> Result<()> {
    for place in node.places().iter().filter(|p| p.member.writable()) {
        let dir = sys::open_at(place.dir.fd()?, ".", libc::O_RDONLY | libc::O_DIRECTORY, 0)?;
        sys::sync(dir, false)?;
    }
    Ok(())
}

/// `copy_file_range(2)`.
pub fn copy_range(from: &OwnedFd, start: u64, to: &OwnedFd, at: u64, length: u64) -> Result<u32> {
    let offset = |value| i64::try_from(value).map_err(|_| Errno::EFBIG);
    let (mut start, mut at) = (offset(start)?, offset(at)?);
    let length = usize::try_from(length.min(1 << 30)).unwrap_or(1 << 30);
    nix::fcntl::copy_file_range(from, Some(&mut start), to, Some(&mut at), length).map(|n| n as u32)
}
