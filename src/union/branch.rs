//! A branch is one member directory of a union. This module defines the operations on it.
//!
//! The core uses only the [`Branch`] trait, so the same code runs on real directories
//! (`mount::disk_branch`) and on test branches that inject failures. A directory is identified by a
//! handle instead of a path. The handle stays valid when an ancestor is renamed, and ensures that
//! no symbolic link can lead out of the branch.
//!
//! A [`Branch`] is a plain directory and knows nothing about whiteouts, permissions or merging. A
//! [`Member`] is a branch together with its position and permission in a union.

use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering::Relaxed};

pub use nix::errno::Errno;

use super::options::{Access, Permission};

/// The result of a union operation: a value or an errno.
pub type Result<T> = std::result::Result<T, Errno>;

/// A file type. The values are the type bits of `st_mode`, shifted right by 12.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Kind {
    File = 0o10,
    Dir = 0o04,
    Symlink = 0o12,
    Fifo = 0o01,
    Socket = 0o14,
    Char = 0o02,
    Block = 0o06,
}

impl Kind {
    /// Returns the file type that the type bits of a mode (`st_mode`) specify.
    pub fn of_mode(mode: u32) -> Kind {
        match mode & 0o170_000 {
            0o040_000 => Kind::Dir,
            0o120_000 => Kind::Symlink,
            0o010_000 => Kind::Fifo,
            0o140_000 => Kind::Socket,
            0o020_000 => Kind::Char,
            0o060_000 => Kind::Block,
            _ => Kind::File,
        }
    }

    /// The type bits of a mode.
    pub fn bits(self) -> u32 {
        (self as u32) << 12
    }
}

/// A timestamp: seconds since the epoch, possibly negative, plus nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, PartialOrd, Ord)]
pub struct Time {
    pub secs: i64,
    /// Nanoseconds, 0 to 999,999,999.
    pub nanos: u32,
}

/// The identity of an object on a branch: its device and inode number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Key {
    pub dev: u64,
    pub ino: u64,
}

/// Attributes, as `stat(2)` gives them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stat {
    pub key: Key,
    pub kind: Kind,
    /// Permission bits with set-id and sticky bits: 0 to 07777.
    pub mode: u32,
    pub nlink: u32,
    pub uid: u32,
    pub gid: u32,
    pub rdev: u64,
    pub size: u64,
    /// Allocated blocks of 512 bytes.
    pub blocks: u64,
    /// Preferred size of I/O.
    pub blksize: u32,
    pub atime: Time,
    /// Last change of the content.
    pub mtime: Time,
    /// Last change of attributes.
    pub ctime: Time,
}

/// A directory entry on a branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The name; never `.` or `..`.
    pub name: &'a OsStr,
    /// The file type, or `None` if the file system does not report it.
    pub kind: Option<Kind>,
    pub ino: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum SetTime {
    /// Leaves the time unchanged (`UTIME_OMIT`).
    #[default]
    Keep,
    /// Sets the current time (`UTIME_NOW`).
    Now,
    At(Time),
}

/// A change of attributes. Fields that are `None` are left alone. The changes are applied in the
/// order owner, mode, size, times.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Change {
    pub uid: Option<u32>,
    pub gid: Option<u32>,
    pub mode: Option<u32>,
    pub size: Option<u64>,
    pub atime: SetTime,
    pub mtime: SetTime,
}

/// The disk usage of a branch's file system (`statvfs(3)`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Space {
    /// The block size in bytes, which is the unit of the next three fields.
    pub bsize: u64,
    pub blocks: u64,
    pub bfree: u64,
    /// Free blocks for ordinary users.
    pub bavail: u64,
    pub files: u64,
    pub ffree: u64,
    /// Whether the file system is read-only now.
    pub read_only: bool,
}

impl Space {
    /// Returns the free bytes that the policies use: the available blocks times the block size.
    pub fn free_bytes(&self) -> u64 {
        self.bavail.saturating_mul(self.bsize)
    }
}

/// How a rename treats the new name (`renameat2(2)`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replace {
    Yes,
    /// Fails with `EEXIST` if the new name exists.
    No,
}

/// The target of an attribute operation.
pub enum At<'a, B: Branch + ?Sized> {
    /// A name in a directory. A symbolic link is not followed.
    Name(&'a B::Dir, &'a OsStr),
    Dir(&'a B::Dir),
    File(&'a B::File),
}

impl<B: Branch + ?Sized> Clone for At<'_, B> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<B: Branch + ?Sized> Copy for At<'_, B> {}

/// One member directory. Names are single path components. Each method returns the errors of the
/// system call with the same name.
pub trait Branch: Send + Sync + 'static {
    /// A directory handle.
    type Dir: Clone + Send + Sync + 'static;
    /// An open file.
    type File: Send + Sync + 'static;

    /// The branch's top directory.
    fn root(&self) -> Self::Dir;
    /// Opens the directory `name` in `at`. A symbolic link gives `ENOTDIR`.
    fn dir(&self, at: &Self::Dir, name: &OsStr) -> Result<Self::Dir>;
    /// Returns a handle for the directory `name`, whose key (device and inode number) the caller
    /// has just read. Errors may be deferred until the handle is used.
    fn known_dir(&self, at: &Self::Dir, name: &OsStr, _key: Key) -> Result<Self::Dir> {
        self.dir(at, name)
    }
    /// Ensures that a directory's handle stays usable after the directory is removed or renamed.
    /// Call it before the removal or rename.
    fn keep(&self, _dir: &Self::Dir) {}
    /// Records that the directory is now `name` in `parent`.
    fn moved(&self, _dir: &Self::Dir, _parent: &Self::Dir, _name: &OsStr) {}
    fn stat(&self, at: At<'_, Self>) -> Result<Stat>;
    /// Calls `each` for every entry except `.` and `..`, in the file system's order.
    fn list(&self, dir: &Self::Dir, each: &mut dyn FnMut(Entry<'_>)) -> Result<()>;
    fn names(&self, dir: &Self::Dir) -> Result<Vec<OsString>> {
        let mut names = Vec::new();
        self.list(dir, &mut |entry| names.push(entry.name.to_owned()))?;
        Ok(names)
    }
    /// Creates a regular file and opens it for reading and writing. Fails if the name exists.
    fn create(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<Self::File>;
    fn mkdir(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<()>;
    /// Creates a pipe, socket, device or empty regular file.
    fn mknod(&self, at: &Self::Dir, name: &OsStr, kind: Kind, mode: u32, rdev: u64) -> Result<()>;
    fn symlink(&self, at: &Self::Dir, name: &OsStr, target: &OsStr) -> Result<()>;
    fn readlink(&self, at: &Self::Dir, name: &OsStr) -> Result<OsString>;
    /// Creates a hard link.
    fn link(&self, from: &Self::Dir, name: &OsStr, to: &Self::Dir, new: &OsStr) -> Result<()>;
    /// Removes a name that is not a directory.
    fn unlink(&self, at: &Self::Dir, name: &OsStr) -> Result<()>;
    fn rmdir(&self, at: &Self::Dir, name: &OsStr) -> Result<()>;
    fn rename(
        &self,
        from: &Self::Dir,
        name: &OsStr,
        to: &Self::Dir,
        new: &OsStr,
        replace: Replace,
    ) -> Result<()>;
    /// Opens a regular file for reading, or for reading and writing.
    fn open(&self, at: &Self::Dir, name: &OsStr, write: bool) -> Result<Self::File>;
    /// Reopens a file for reading and writing, even if it no longer has a name.
    fn reopen(file: &Self::File) -> Result<Self::File>;
    fn change(&self, at: At<'_, Self>, change: &Change) -> Result<()>;
    fn xattr(&self, at: At<'_, Self>, name: &OsStr) -> Result<Vec<u8>>;
    fn xattrs(&self, at: At<'_, Self>) -> Result<Vec<OsString>>;
    /// Sets an extended attribute. `flags` is 0, 1 (create) or 2 (replace), as in `setxattr(2)`.
    fn set_xattr(&self, at: At<'_, Self>, name: &OsStr, value: &[u8], flags: i32) -> Result<()>;
    fn remove_xattr(&self, at: At<'_, Self>, name: &OsStr) -> Result<()>;
    /// Copies the first `size` bytes of the file `from` into the empty file `to`, preserving holes.
    fn copy(from: &Self::File, to: &Self::File, size: u64) -> Result<()>;
    /// Reads at an offset. The read is short only at the end of the file.
    fn read(file: &Self::File, buffer: &mut [u8], offset: u64) -> Result<usize>;
    /// Writes at an offset. The write is short only if an error occurs after some data is written.
    fn write(file: &Self::File, data: &[u8], offset: u64) -> Result<usize>;
    fn space(&self) -> Result<Space>;
    /// Makes the directory at an absolute path inside this branch appear empty.
    fn mask(&self, _path: &str) -> Result<()> {
        Err(Errno::EOPNOTSUPP)
    }
}

/// A branch with its position and permission in the union.
pub struct Member<B: Branch> {
    /// An id that is not reused while the union is mounted.
    pub id: u32,
    /// The absolute path, as shown in listings.
    pub path: String,
    pub branch: B,
    /// The current position, where 0 is the topmost.
    pub index: AtomicUsize,
    /// The permission, encoded with [`Permission::pack`].
    pub permission: AtomicU32,
    /// Whether the branch's file system was read-only when the branch was added.
    pub fs_read_only: bool,
}

impl<B: Branch> Member<B> {
    pub fn permission(&self) -> Permission {
        Permission::unpack(self.permission.load(Relaxed))
    }

    pub fn writable(&self) -> bool {
        self.permission().access == Access::Rw && !self.fs_read_only
    }

    pub fn never_changes(&self) -> bool {
        self.permission().access == Access::Rr
    }

    pub fn honours_whiteouts(&self) -> bool {
        self.permission().honours_whiteouts()
    }

    pub fn index(&self) -> usize {
        self.index.load(Relaxed)
    }
}

/// A directory on one branch.
pub struct BranchDir<B: Branch> {
    pub member: Arc<Member<B>>,
    pub dir: B::Dir,
    pub key: Key,
}

impl<B: Branch> Clone for BranchDir<B> {
    fn clone(&self) -> Self {
        Self { member: self.member.clone(), dir: self.dir.clone(), key: self.key }
    }
}

/// The branch directories that are merged into one union directory, topmost first.
pub type BranchDirs<B> = Arc<[BranchDir<B>]>;
