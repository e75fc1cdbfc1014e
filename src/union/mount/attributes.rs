//! Conversions of attributes, times and errors between the core's types and FUSE's.

use std::time::UNIX_EPOCH;

use fuser::{Errno as FuseErrno, FileAttr, INodeNo, Request, TimeOrNow};

use crate::fuse;
use crate::union::Caller;
use crate::union::branch::{Errno, Kind, SetTime, Stat, Time};

/// Converts an errno for fuser.
pub(super) fn fail(errno: Errno) -> FuseErrno {
    FuseErrno::from_i32(errno as i32)
}

pub(super) fn request_time(time: TimeOrNow) -> SetTime {
    fuse::requested_time(time)
        .map_or(SetTime::Now, |(secs, nanos)| SetTime::At(Time { secs, nanos }))
}

/// The kernel's 32-bit form of a device number (`new_encode_dev`), as FUSE carries it.
fn fuse_rdev(rdev: u64) -> u32 {
    let (major, minor) = (libc::major(rdev), libc::minor(rdev));
    (minor & 0xff) | (major << 8) | ((minor & !0xff) << 12)
}

/// The inverse of [`fuse_rdev`].
pub(super) fn real_rdev(rdev: u32) -> u64 {
    let (major, minor) = ((rdev & 0xfff00) >> 8, (rdev & 0xff) | ((rdev >> 12) & 0xfff00));
    libc::makedev(major, minor)
}

/// Converts attributes, using the union's inode number.
pub(super) fn attr(ino: u64, stat: &Stat) -> FileAttr {
    let time = |time: Time| fuse::system_time(time.secs, time.nanos);
    FileAttr {
        ino: INodeNo(ino),
        size: stat.size,
        blocks: stat.blocks,
        atime: time(stat.atime),
        mtime: time(stat.mtime),
        ctime: time(stat.ctime),
        crtime: UNIX_EPOCH,
        kind: fuse::file_type(stat.kind.bits()),
        perm: stat.mode as u16,
        nlink: stat.nlink,
        uid: stat.uid,
        gid: stat.gid,
        rdev: fuse_rdev(stat.rdev),
        blksize: stat.blksize,
        flags: 0,
    }
}

/// Returns the attributes for a cacheable negative lookup, which has inode number 0.
pub(super) fn absent() -> FileAttr {
    let epoch = Time::default();
    let stat = Stat {
        key: crate::union::Key { dev: 0, ino: 0 },
        kind: Kind::File,
        mode: 0,
        nlink: 0,
        uid: 0,
        gid: 0,
        rdev: 0,
        size: 0,
        blocks: 0,
        blksize: 0,
        atime: epoch,
        mtime: epoch,
        ctime: epoch,
    };
    attr(0, &stat)
}

/// The process id and group id of an unprivileged writer.
#[derive(Debug, Clone, Copy)]
pub(super) struct Writer {
    pid: u32,
    gid: u32,
}

impl Writer {
    /// Returns the sender of a request.
    pub fn of(req: &Request) -> Self {
        Self { pid: req.pid(), gid: req.gid() }
    }

    /// Returns the sender of a request, unless it is root.
    pub fn unless_root(req: &Request) -> Option<Self> {
        (req.uid() != 0).then(|| Self::of(req))
    }

    /// Returns true if `gid` is neither the process's group nor one of its supplementary groups. A
    /// process that is not visible in `/proc` counts as a member.
    pub fn is_outside(self, gid: u32) -> bool {
        let status =
            std::fs::read_to_string(format!("/proc/{}/status", self.pid)).unwrap_or_default();
        let groups = status.lines().find_map(|line| line.strip_prefix("Groups:"));
        self.gid != gid
            && groups.is_some_and(|all| all.split_whitespace().all(|one| one.parse() != Ok(gid)))
    }
}

/// Returns the sender of a request as the owner for new objects.
pub(super) fn caller(req: &Request, umask: u32) -> Caller {
    Caller { uid: req.uid(), gid: req.gid(), umask }
}
