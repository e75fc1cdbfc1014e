//! A branch: one member directory of a union, as the few verbs that the union needs of it.
//!
//! The core is written against [`Branch`] alone, so the same decisions run over real directories (`mount::disk_branch`) and over
//! such as fail when a test wants it (`super::tests::failing`).
//! A directory is a handle, never a path: whoever holds one keeps reaching the same directory whatever is renamed
//! above it, and no symbolic link can lead out of the branch.
//!
//! A [`Branch`] is a plain directory, and knows nothing of whiteouts, permissions or merging; a [`Member`] is one in its place in a
//! union.

use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering::Relaxed};

pub use nix::errno::Errno;

use super::options::{Access, Permission};

/// What a union's operations give: a value or an error number.
pub type Result<T> = std::result::Result<T, Errno>;

/// What a name stands for, by the type bits of a mode (`st_mode`) without the twelve below them.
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
    /// From the type bits of a mode (`st_mode`).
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

/// A moment: seconds since the epoch, possibly negative, and nanoseconds after that second.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, PartialOrd, Ord)]
pub struct Time {
    pub secs: i64,
    /// Nanoseconds, 0 to 999,999,999.
    pub nanos: u32,
}

/// The identity of an object below: device and inode number.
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

/// One entry of a directory below.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The name; never `.` or `..`.
    pub name: &'a OsStr,
    /// What it is; `None` where the file system does not say.
    pub kind: Option<Kind>,
    pub ino: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum SetTime {
    /// Leave it (`UTIME_OMIT`).
    #[default]
    Keep,
    /// The present (`UTIME_NOW`).
    Now,
    At(Time),
}

/// A change of attributes; what is `None` stays. Carried out in the order owner, mode, size, times.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Change {
    pub uid: Option<u32>,
    pub gid: Option<u32>,
    pub mode: Option<u32>,
    pub size: Option<u64>,
    pub atime: SetTime,
    pub mtime: SetTime,
}

/// Room on a branch's file system (`statvfs(3)`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Space {
    /// Size of a block in bytes; the next three count these.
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
    /// Free bytes as the policies count them: available blocks times their size.
    pub fn free_bytes(&self) -> u64 {
        self.bavail.saturating_mul(self.bsize)
    }
}

/// How a rename treats the new name (`renameat2(2)`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Replace {
    Yes,
    /// Fails with `EEXIST` when it exists.
    No,
}

/// What an attribute verb works on.
pub enum At<'a, B: Branch + ?Sized> {
    /// A name in a directory; a symbolic link itself, never what it points to.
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

/// One member directory. Names are single components. Errors are those of the system call named like the verb.
pub trait Branch: Send + Sync + 'static {
    /// A held directory.
    type Dir: Clone + Send + Sync + 'static;
    /// An open file.
    type File: Send + Sync + 'static;

    /// The branch's top directory.
    fn root(&self) -> Self::Dir;
    /// Holds the directory `name` in `at`; a symbolic link is `ENOTDIR`.
    fn dir(&self, at: &Self::Dir, name: &OsStr) -> Result<Self::Dir>;
    /// Holds the directory `name` in `at` that was just seen under this identity; what is wrong with it may show when it is used.
    fn known_dir(&self, at: &Self::Dir, name: &OsStr, _key: Key) -> Result<Self::Dir> {
        self.dir(at, name)
    }
    /// The held directory is about to lose its name, for good or until [`Branch::moved`]: it must stay usable.
    fn keep(&self, _dir: &Self::Dir) {}
    /// The held directory is `name` in `parent` from now on.
    fn moved(&self, _dir: &Self::Dir, _parent: &Self::Dir, _name: &OsStr) {}
    fn stat(&self, at: At<'_, Self>) -> Result<Stat>;
    /// Gives all entries but `.` and `..`, in the file system's order.
    fn list(&self, dir: &Self::Dir, each: &mut dyn FnMut(Entry<'_>)) -> Result<()>;
    fn names(&self, dir: &Self::Dir) -> Result<Vec<OsString>> {
        let mut names = Vec::new();
        self.list(dir, &mut |entry| names.push(entry.name.to_owned()))?;
        Ok(names)
    }
    /// Makes and opens (read and write) a new regular file; `EEXIST` if the name is taken.
    fn create(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<Self::File>;
    fn mkdir(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<()>;
    /// Makes a pipe, socket, device or empty regular file.
    fn mknod(&self, at: &Self::Dir, name: &OsStr, kind: Kind, mode: u32, rdev: u64) -> Result<()>;
    fn symlink(&self, at: &Self::Dir, name: &OsStr, target: &OsStr) -> Result<()>;
    fn readlink(&self, at: &Self::Dir, name: &OsStr) -> Result<OsString>;
    /// Gives an object a second name.
    fn link(&self, from: &Self::Dir, name: &OsStr, to: &Self::Dir, new: &OsStr) -> Result<()>;
    /// Removes a name that is not a directory's.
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
    /// Opens the same file for writing too, whether or not it still has a name.
    fn reopen(file: &Self::File) -> Result<Self::File>;
    fn change(&self, at: At<'_, Self>, change: &Change) -> Result<()>;
    fn xattr(&self, at: At<'_, Self>, name: &OsStr) -> Result<Vec<u8>>;
    fn xattrs(&self, at: At<'_, Self>) -> Result<Vec<OsString>>;
    /// Sets an extended attribute; `flags` as `setxattr(2)`: 0, 1 (create), 2 (replace).
    fn set_xattr(&self, at: At<'_, Self>, name: &OsStr, value: &[u8], flags: i32) -> Result<()>;
    fn remove_xattr(&self, at: At<'_, Self>, name: &OsStr) -> Result<()>;
    /// Copies the first `size` bytes of `from` into the empty `to`; holes stay holes.
    fn copy(from: &Self::File, to: &Self::File, size: u64) -> Result<()>;
    /// Reads at an offset; short only at the end.
    fn read(file: &Self::File, buffer: &mut [u8], offset: u64) -> Result<usize>;
    /// Writes at an offset, all of it or an error.
    fn write(file: &Self::File, data: &[u8], offset: u64) -> Result<usize>;
    fn space(&self) -> Result<Space>;
}

/// A branch in its place in the union.
pub struct Member<B: Branch> {
    /// Never reused while the union lives.
    pub id: u32,
    /// The directory as given, made absolute: what listings show.
    pub path: String,
    pub branch: B,
    /// Where it stands now, 0 topmost.
    pub index: AtomicUsize,
    /// [`Permission::pack`]ed.
    pub permission: AtomicU32,
    /// Whether its file system was read-only when last asked.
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

/// The directories merged into one, topmost first.
pub type BranchDirs<B> = Arc<[BranchDir<B>]>;
