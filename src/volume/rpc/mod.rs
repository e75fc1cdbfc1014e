//! The protocol between clients and bricks.
//!
//! A request is a short list of **fops** (file operations). The brick runs them in order and stops
//! at the first failure, so a lock, a pre-op and a write need only one round trip. Files are
//! identified by gfid, and directory entries by the parent's gfid and a name. A connection has no
//! state on the brick other than its lease, its locks and its unlinked open files, so a client can
//! reconnect at any time.
//!
//! Each message travels in an `Envelope` (see [`super::frame`]). The body is the header's length
//! (u32, big-endian), the header (a [`Request`] or [`ToClient`] in postcard encoding) and the raw
//! payload of a read or write. Answers may arrive in any order and are matched to requests by `id`.

use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::gfid::Gfid;
use super::xattr::{DIRTY, Pending, Time};

pub mod admin;
mod file_lock;
mod fop;

pub use file_lock::FileLock;
pub use fop::{Access, Fop};

/// How long a client may rely on a lease after it sent the request that granted or renewed it.
pub const LEASE: Duration = Duration::from_secs(3);

/// The key of a pseudo-attribute in [`Node::xattrs`]. Its value is the mode before the umask was
/// applied (u32, big-endian), which the brick uses if the parent directory has a default ACL.
pub(crate) const UNMASKED_MODE: &[u8] = b"unmasked-mode";

/// A file name, or the key or value of an extended attribute. It may contain any bytes.
pub type Blob = Bytes;

/// A list of fops to run in order until one fails. [`Fop::Unlock`] runs even after a failure. At
/// most one fop is a [`Fop::Write`], and its data is the message's payload.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Request {
    /// Chosen by the client and repeated in the answer. The brick does not answer id 0.
    pub id: u64,
    pub fops: Vec<Fop>,
}

/// A message from a brick.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum ToClient {
    /// The results of a request: one per fop, up to and including the first failure (an errno). If
    /// one is a [`Reply::Data`], its bytes are the message's payload.
    Answer { id: u64, results: Vec<Result<Reply, i32>> },
    /// Another mount removed a file's last link. The brick keeps the file until this client sends
    /// [`Fop::Close`].
    Gone { gfid: Gfid },
    /// With `false`, recalls the client's lease. The client must stop using its caches and then
    /// send [`Fop::ReturnLease`]. Leases are granted only by [`Reply::Welcome`].
    MayCache(bool),
    /// A newer volume definition, as JSON. The brick sends it before its next answer, so by the
    /// time a client acts on an answer, the client's definition is at least as new as the brick's.
    Definition(String),
}

/// Identifies a client to a brick.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// Unique to the process, and the same on all its connections.
    pub client: Gfid,
    /// `fuse`, `glustershd`, `rebalance`, `glfsheal`.
    pub process: String,
    /// The brick path that the client expects. The brick refuses any other path with ENOENT.
    pub brick: String,
}

/// The result of a fop.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    Done,
    /// The answer to [`Fop::Hello`] and [`Fop::Ping`].
    Welcome {
        /// True if the client is granted a lease for [`LEASE`], counted from when it sent the
        /// request.
        may_cache: bool,
    },
    Inode(Box<Inode>),
    /// The inode's attributes after the change.
    Changed(Iatt),
    /// The number of bytes read. The bytes are the message's payload.
    Data(u32),
    /// An attribute value, a symlink target or a path.
    Bytes(Blob),
    Xattrs(Vec<(Blob, Blob)>),
    /// Directory entries. An empty list marks the end of the directory.
    Entries(Vec<Entry>),
    Gfids(Vec<Gfid>),
    /// The xxHash64 and the length of each block.
    Checksums(Vec<(u64, u32)>),
    Room(DiskUsage),
    /// The data of each requested file, or `None` if it is unreadable or too large.
    Files(Vec<Option<Blob>>),
    /// The lock that conflicts with the tested one, if any.
    Conflict(Option<FileLock>),
    Report(Box<admin::Report>),
}

impl Reply {
    /// Returns the inode. Like the accessors below, fails with EIO for any other kind of reply.
    pub fn inode(self) -> Result<Inode, i32> {
        if let Self::Inode(inode) = self { Ok(*inode) } else { Err(libc::EIO) }
    }

    pub fn bytes(self) -> Result<Blob, i32> {
        if let Self::Bytes(bytes) = self { Ok(bytes) } else { Err(libc::EIO) }
    }

    pub fn xattrs(self) -> Result<Vec<(Blob, Blob)>, i32> {
        if let Self::Xattrs(all) = self { Ok(all) } else { Err(libc::EIO) }
    }

    /// Returns the attributes from an `Inode` or `Changed` reply.
    pub fn iatt(&self) -> Option<Iatt> {
        match self {
            Self::Inode(inode) => Some(inode.iatt),
            Self::Changed(iatt) => Some(*iatt),
            _ => None,
        }
    }
}

/// A file's attributes: the volume's version of `struct stat`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Iatt {
    /// Type and permissions.
    pub mode: u32,
    /// The number of hard links, not counting the handle.
    pub nlink: u32,
    pub uid: u32,
    pub gid: u32,
    pub rdev: u32,
    /// Bytes.
    pub size: u64,
    /// Blocks of 512 bytes.
    pub blocks: u64,
    pub atime: Time,
    /// Last change of the contents.
    pub mtime: Time,
    /// Last change of the inode.
    pub ctime: Time,
}

impl Iatt {
    /// Returns a request to create a file with these attributes.
    pub fn node(&self, gfid: Gfid, target: Blob, xattrs: Vec<(Blob, Blob)>) -> Node {
        let Self { mode, uid, gid, rdev, mtime: time, .. } = *self;
        Node { gfid, mode, uid, gid, rdev, target, time, xattrs }
    }

    /// Returns the type bits of the mode (`S_IFREG`, `S_IFDIR`, …).
    pub fn kind(&self) -> u32 {
        self.mode & libc::S_IFMT
    }

    pub fn is_dir(&self) -> bool {
        self.kind() == libc::S_IFDIR
    }

    pub fn is_file(&self) -> bool {
        self.kind() == libc::S_IFREG
    }
}

/// An inode as stored on one brick.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Inode {
    pub gfid: Gfid,
    pub iatt: Iatt,
    /// The non-zero pending counters. Each is labelled with the AFR client name of the blamed brick
    /// (`gv0-client-2`), or with `dirty` for the dirty counters.
    pub blame: Vec<(String, Pending)>,
    /// A directory's encoded hash range.
    pub dht: Option<Blob>,
    /// The subvolume that has the data, if this is a link-to file.
    pub linkto: Option<String>,
    /// The value of [`MIGRATION`](super::xattr::MIGRATION) while the file is being migrated.
    pub migration: Option<Blob>,
}

impl Inode {
    /// Returns true unless this is a link-to file or either end of an unfinished migration.
    pub(crate) fn is_usable(&self) -> bool {
        self.linkto.is_none() && self.migration.is_none()
    }
}

/// A directory entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub name: Blob,
    /// The position in the directory. Pass the last cookie as `after` to continue.
    pub cookie: u64,
    /// `DT_REG`, `DT_DIR`, …
    pub kind: u8,
    /// The entry's inode, if it was requested and is readable.
    pub inode: Option<Inode>,
}

/// Disk usage, as in statvfs(3).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct DiskUsage {
    /// The block size in bytes.
    pub block: u64,
    pub blocks: u64,
    pub free: u64,
    /// Free blocks available to unprivileged users.
    pub available: u64,
    pub files: u64,
    pub files_free: u64,
    /// Identifies the file system. Bricks that share one have the same value.
    pub fsid: u64,
}

/// The earlier name of [`DiskUsage`].
pub type Room = DiskUsage;

/// Adds to the pending counters of one inode.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Xattrop {
    pub gfid: Gfid,
    /// Each key (`user.afr.dirty`, `user.afr.gv0-client-2`) and the amount to add.
    pub add: Vec<(String, Pending)>,
}

impl Xattrop {
    /// Returns true if this operation blames a replica.
    pub fn accuses(&self) -> bool {
        self.add.iter().any(|(key, add)| key != DIRTY && add.is_more())
    }
}

/// A file, directory, symlink or special file to create.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    pub gfid: Gfid,
    /// Type and permissions (`S_IFREG | 0o644`).
    pub mode: u32,
    pub uid: u32,
    pub gid: u32,
    pub rdev: u32,
    pub target: Blob,
    pub time: Time,
    pub xattrs: Vec<(Blob, Blob)>,
}

/// Attribute changes. A field that is `None` is left unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Change {
    pub mode: Option<u32>,
    pub uid: Option<u32>,
    pub gid: Option<u32>,
    pub atime: Option<Time>,
    /// Last change of the contents.
    pub mtime: Option<Time>,
    /// Last change of the inode.
    pub ctime: Option<Time>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Lock {
    /// Locks in different domains never conflict.
    pub domain: Domain,
    pub gfid: Gfid,
    /// The directory entry to lock, or `None` for all entries. Used in the entry and layout
    /// domains.
    pub name: Option<Blob>,
}

impl Lock {
    /// Returns true if the two locks conflict.
    pub fn meets(&self, other: &Self) -> bool {
        let names = self.name.is_none() || other.name.is_none() || self.name == other.name;
        (self.domain, self.gfid) == (other.domain, other.gfid) && names
    }
}

/// What a lock protects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Domain {
    /// The data and metadata of one inode.
    Inode,
    /// Entries of a directory.
    Entry,
    /// The right to heal one inode, so that two healers do not work on it at once.
    Heal,
    /// The placement of names. Creating a name locks that name on its hashed subvolume, and
    /// changing a layout locks all names on all subvolumes.
    Layout,
}
