//! The file operations (fops), with their arguments, results and names.

use serde::{Deserialize, Serialize};

use super::admin::Query;
use super::{Blob, Change, Domain, FileLock, Hello, Lock, Node, Xattrop};
use crate::volume::gfid::Gfid;
use crate::volume::xattr::{Kind, Time};

/// One operation on a brick.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Fop {
    /// Identifies the client. It comes first on every connection. Returns `Reply::Welcome`.
    Hello(Hello),
    /// Checks that the brick is alive and renews the lease. Returns `Reply::Welcome`.
    Ping,
    /// Looks up a name in a directory. Returns `Reply::Inode`, or ENOENT.
    Lookup {
        parent: Gfid,
        name: Blob,
        /// The gfid to assign if the file was created directly on the brick and has none. If this
        /// is nil, such a lookup fails with ENODATA.
        fresh: Gfid,
    },
    /// Looks up an inode by gfid. Returns `Reply::Inode`, or ENOENT.
    Stat { gfid: Gfid },
    /// Reads the next entries of a directory. Returns `Reply::Entries`.
    Readdir {
        gfid: Gfid,
        /// The cookie of the last entry already read, or 0 to start.
        after: u64,
        /// Whether to send each entry's inode too.
        plus: bool,
    },
    /// Reads a symlink's target. Returns `Reply::Bytes`.
    Readlink { gfid: Gfid },
    /// Returns `Reply::Data`, which is short only at the end of the file.
    Read { gfid: Gfid, offset: u64, size: u32 },
    /// Writes the payload. Returns `Reply::Changed`.
    Write {
        gfid: Gfid,
        offset: u64,
        /// The new mtime and ctime. Self-heal passes `None` to leave them unchanged.
        time: Option<Time>,
    },
    /// Sets the length. Returns `Reply::Changed`.
    Truncate {
        gfid: Gfid,
        size: u64,
        /// The new mtime and ctime. Self-heal passes `None` to leave them unchanged.
        time: Option<Time>,
    },
    /// Sets the mode, owner or timestamps. Returns `Reply::Changed`.
    Setattr { gfid: Gfid, change: Change },
    /// Performs `create`, `mkdir`, `mknod` or `symlink`, depending on `node.mode`. Returns
    /// `Reply::Inode`, or EEXIST.
    Make { parent: Gfid, name: Blob, node: Box<Node> },
    /// Adds a hard link, unless the name already refers to this file. Returns `Reply::Inode`, or
    /// EEXIST.
    Link {
        gfid: Gfid,
        /// The directory of the new name.
        parent: Gfid,
        name: Blob,
        time: Time,
    },
    /// Removes a name that is not a directory. Returns `Reply::Changed` for the parent.
    Unlink {
        parent: Gfid,
        name: Blob,
        /// The caller has the file open, so keep its data until [`Fop::Close`].
        keep: bool,
        time: Time,
    },
    /// Removes an empty directory. Returns `Reply::Changed` for the parent, or ENOTEMPTY.
    Rmdir { parent: Gfid, name: Blob, time: Time },
    /// Renames an entry, replacing any entry with the new name. Returns `Reply::Inode` for the
    /// renamed file.
    Rename {
        parent: Gfid,
        name: Blob,
        to: Gfid,
        newname: Blob,
        /// The caller has the replaced file open.
        keep: bool,
        time: Time,
    },
    /// Reads one extended attribute. Returns `Reply::Bytes`, or ENODATA.
    Getxattr { gfid: Gfid, key: Blob },
    /// Reads all extended attributes. Returns `Reply::Xattrs`.
    Xattrs {
        gfid: Gfid,
        /// Whether to include the volume's own attributes.
        internal: bool,
    },
    /// Sets an extended attribute. Returns `Reply::Changed`.
    Setxattr {
        gfid: Gfid,
        key: Blob,
        value: Blob,
        /// `XATTR_CREATE`, `XATTR_REPLACE` or 0.
        flags: i32,
    },
    /// Removes an extended attribute. Returns `Reply::Changed`, or ENODATA.
    Removexattr { gfid: Gfid, key: Blob },
    /// Flushes a file to disk. Returns `Reply::Done`.
    Fsync {
        gfid: Gfid,
        /// Flush only the data, like fdatasync(2).
        data: bool,
    },
    /// Reports disk usage. Returns `Reply::Room`.
    Statfs,
    /// Releases a file that was unlinked with `keep`. Returns `Reply::Done`.
    Close { gfid: Gfid },
    /// Adds to pending counters. Returns `Reply::Done`.
    Xattrop(Xattrop),
    /// Takes a lock. Returns `Reply::Done` once it is granted, or EAGAIN if it is busy and `wait`
    /// is false.
    Lock {
        lock: Lock,
        /// Whether to wait until it is free.
        wait: bool,
    },
    /// Releases a lock. Returns `Reply::Done`, even if the lock was not held.
    Unlock { lock: Lock },
    /// Lists the gfids in an index. Returns `Reply::Gfids`.
    Index {
        /// Selects the index of dirty inodes instead of the index of inodes that blame a replica.
        dirty: bool,
    },
    /// Computes one checksum per block for part of a file. Returns `Reply::Checksums`.
    Checksum {
        gfid: Gfid,
        offset: u64,
        /// The block size in bytes.
        block: u32,
        count: u32,
    },
    /// Finds a path of an inode, such as `/d1/f`. Returns `Reply::Bytes`, or ENOENT if it has none.
    Path { gfid: Gfid },
    /// Moves an entry that self-heal must remove to `.glusterfs-anonymous-inode-<volume-id>`.
    /// Returns `Reply::Done`.
    Park { parent: Gfid, name: Blob },
    /// Sent before `Hello`. Reports the client's host name and address (for `auth.allow`) and the
    /// version of its volume definition. Returns `Reply::Done`.
    Client { names: Vec<String>, version: u64 },
    /// Fails with EAGAIN unless the client holds the lease. The failure stops the rest of the
    /// request.
    CheckLease,
    /// Gives up a recalled lease. Returns `Reply::Done`.
    ReturnLease,
    /// Performs fallocate(2). Returns `Reply::Changed`.
    Fallocate { gfid: Gfid, offset: u64, length: u64, mode: i32, time: Time },
    /// Reads several whole files of at most `limit` bytes each. Returns `Reply::Files`.
    ReadFiles { gfids: Vec<Gfid>, limit: u32 },
    /// Replaces all of one owner's byte-range locks on a file. Returns `Reply::Done`, or EAGAIN if
    /// another owner has a conflicting lock.
    SetFileLocks { gfid: Gfid, owner: u64, locks: Vec<FileLock> },
    /// Looks for another owner's lock that conflicts with `lock`. Returns `Reply::Conflict`.
    TestFileLock { gfid: Gfid, owner: u64, lock: FileLock },
    /// Reports an open or close for the brick's statistics. Returns `Reply::Done`.
    Track { gfid: Gfid, access: Access },
    /// Sets or removes a file's migration marker. With `promote`, a link-to file also becomes an
    /// ordinary file. It is idempotent. Returns `Reply::Done`.
    Mark { gfid: Gfid, marker: Option<Blob>, promote: bool },
    /// Removes a name if it refers to `gfid`. This is used when the file's data is on another
    /// subvolume. The operation is idempotent, and is not reported to other mounts as a deletion.
    /// Returns `Reply::Done`.
    Discard { parent: Gfid, name: Blob, gfid: Gfid },
    /// Lists the gfids that start with the byte `prefix`, except directories. Returns
    /// `Reply::Gfids`.
    Inventory { prefix: u8 },
    /// Returns `Reply::Report`.
    Admin(Query),
}

/// What [`Fop::Track`] reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Access {
    Open,
    Close,
    OpenDir,
}

impl Fop {
    /// Returns the GlusterFS name of the operation.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Hello(_) | Self::Client { .. } => "SETVOLUME",
            Self::CheckLease | Self::ReturnLease => "LEASE",
            Self::Fallocate { .. } => "FALLOCATE",
            Self::SetFileLocks { .. } | Self::TestFileLock { .. } => "LK",
            Self::Track { access: Access::Open, .. } => "OPEN",
            Self::Track { access: Access::Close, .. } => "RELEASE",
            Self::Track { access: Access::OpenDir, .. } => "OPENDIR",
            Self::Admin(_) => "IPC",
            Self::Ping => "PING",
            Self::Lookup { .. } => "LOOKUP",
            Self::Stat { .. } => "STAT",
            Self::Readdir { plus: true, .. } => "READDIRP",
            Self::Readdir { .. } => "READDIR",
            Self::Readlink { .. } => "READLINK",
            Self::Read { .. } | Self::ReadFiles { .. } => "READ",
            Self::Write { .. } => "WRITE",
            Self::Truncate { .. } => "TRUNCATE",
            Self::Setattr { .. } => "SETATTR",
            Self::Make { node, .. } => match node.mode & libc::S_IFMT {
                libc::S_IFDIR => "MKDIR",
                libc::S_IFREG => "CREATE",
                libc::S_IFLNK => "SYMLINK",
                _ => "MKNOD",
            },
            Self::Link { .. } => "LINK",
            Self::Unlink { .. } | Self::Discard { .. } => "UNLINK",
            Self::Rmdir { .. } => "RMDIR",
            Self::Rename { .. } | Self::Park { .. } => "RENAME",
            Self::Getxattr { .. } | Self::Xattrs { .. } | Self::Path { .. } => "GETXATTR",
            Self::Setxattr { .. } | Self::Mark { .. } => "SETXATTR",
            Self::Removexattr { .. } => "REMOVEXATTR",
            Self::Fsync { .. } => "FSYNC",
            Self::Statfs => "STATFS",
            Self::Close { .. } => "RELEASE",
            Self::Xattrop(_) => "XATTROP",
            Self::Lock { lock, .. } | Self::Unlock { lock } if lock.domain == Domain::Entry => {
                "ENTRYLK"
            }
            Self::Lock { .. } | Self::Unlock { .. } => "INODELK",
            Self::Index { .. } | Self::Inventory { .. } => "READDIR",
            Self::Checksum { .. } => "RCHECKSUM",
        }
    }

    /// Returns the kind of change, or `None` if the operation changes nothing that is replicated.
    pub fn kind(&self) -> Option<Kind> {
        match self {
            Self::Write { .. } | Self::Truncate { .. } | Self::Fallocate { .. } => Some(Kind::Data),
            Self::Setattr { .. }
            | Self::Setxattr { .. }
            | Self::Removexattr { .. }
            | Self::Mark { .. } => Some(Kind::Metadata),
            Self::Make { .. }
            | Self::Link { .. }
            | Self::Unlink { .. }
            | Self::Discard { .. }
            | Self::Rmdir { .. }
            | Self::Rename { .. } => Some(Kind::Entry),
            _ => None,
        }
    }
}
