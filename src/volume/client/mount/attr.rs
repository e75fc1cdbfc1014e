//! Converts attributes between the volume's and the kernel's representations.

use std::time::UNIX_EPOCH;

use fuser::{FileAttr, FileType, INodeNo, TimeOrNow};

use crate::fuse;
use crate::volume::client::connection::now;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Iatt;
use crate::volume::xattr::Time;

/// Converts the time in a `setattr` request.
pub fn requested_time(time: TimeOrNow) -> Time {
    fuse::requested_time(time).map_or_else(now, |(sec, nsec)| Time { sec, nsec })
}

/// Converts attributes for the kernel.
pub fn attr(gfid: Gfid, iatt: &Iatt) -> FileAttr {
    let time = |time: Time| fuse::system_time(time.sec, time.nsec);
    FileAttr {
        ino: INodeNo(gfid.ino()),
        size: iatt.size,
        blocks: iatt.blocks,
        atime: time(iatt.atime),
        mtime: time(iatt.mtime),
        ctime: time(iatt.ctime),
        crtime: UNIX_EPOCH,
        kind: fuse::file_type(iatt.mode),
        perm: u16::try_from(iatt.mode & 0o7777).unwrap_or_default(),
        nlink: iatt.nlink,
        uid: iatt.uid,
        gid: iatt.gid,
        rdev: iatt.rdev,
        blksize: 131_072,
        flags: 0,
    }
}

/// Maps ENOENT to ESTALE, for an inode that another mount removed after the kernel looked it up.
/// ESTALE makes the kernel repeat the lookup, and create the file if the call allows it.
pub fn stale(errno: i32) -> i32 {
    if errno == libc::ENOENT { libc::ESTALE } else { errno }
}

/// Returns attributes with only the file type set.
pub fn bare(kind: u32) -> FileAttr {
    attr(Gfid::default(), &Iatt { mode: kind, ..Iatt::default() })
}

/// Converts a directory entry's `DT_*` type.
pub fn kind_of(entry: u8) -> FileType {
    fuse::file_type(u32::from(entry) << 12)
}
