//! The operations, with what each needs and gives, its name, and what kind of change it is.

use serde::{Deserialize, Serialize};

use super::{Blob, Change, Domain, Hello, Lock, Node, Xattrop};
use crate::volume::gfid::Gfid;
use crate::volume::xattr::{Kind, Time};

/// One operation on a brick. Names of GlusterFS's own fops where it has one.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Fop {
    /// Who calls. First on every connection. Gives `Reply::Welcome`.
    Hello(Hello),
    /// Asks for a sign of life. Gives `Reply::Done`.
    Ping,
    /// A name in a directory. Gives `Reply::Inode`; ENOENT.
    Lookup {
        parent: Gfid,
        name: Blob,
        /// The identity that the file gets if it was put on the brick by hand and has none; nil: none (ENODATA).
        fresh: Gfid,
    },
    /// An inode by its gfid. Gives `Reply::Inode`; ENOENT.
    Stat { gfid: Gfid },
    /// The next entries of a directory. Gives `Reply::Entries`.
    Readdir {
        gfid: Gfid,
        /// The cookie of the last entry seen; 0 at first.
        after: u64,
        /// Whether to send each entry's inode too.
        plus: bool,
    },
    /// The target of a symbolic link. Gives `Reply::Bytes`.
    Readlink { gfid: Gfid },
    /// Gives `Reply::Data`; fewer bytes than asked only at the end of the file.
    Read { gfid: Gfid, offset: u64, size: u32 },
    /// Writes the payload. Gives `Reply::Changed`.
    Write {
        gfid: Gfid,
        offset: u64,
        /// New mtime and ctime; `None` (heal): leave them.
        time: Option<Time>,
    },
    /// Sets the length. Gives `Reply::Changed`.
    Truncate {
        gfid: Gfid,
        size: u64,
        /// New mtime and ctime; `None` (heal): leave them.
        time: Option<Time>,
    },
    /// Sets mode, owner, times. Gives `Reply::Changed`.
    Setattr { gfid: Gfid, change: Change },
    /// `create`, `mkdir`, `mknod`, `symlink`: by the type in `node.mode`. Gives `Reply::Inode`; EEXIST.
    Make { parent: Gfid, name: Blob, node: Box<Node> },
    /// Another name for a file. Gives `Reply::Inode`; EEXIST. Does nothing if the name is this file already.
    Link {
        gfid: Gfid,
        /// The directory of the new name.
        parent: Gfid,
        name: Blob,
        time: Time,
    },
    /// Removes a name of something that is no directory. Gives `Reply::Changed` of the directory.
    Unlink {
        parent: Gfid,
        name: Blob,
        /// The caller has it open: keep the contents until [`Fop::Close`].
        keep: bool,
        time: Time,
    },
    /// Removes an empty directory. Gives `Reply::Changed` of the parent; ENOTEMPTY.
    Rmdir { parent: Gfid, name: Blob, time: Time },
    /// Moves a name, over what has the new name. Gives `Reply::Inode` of what was moved.
    Rename {
        parent: Gfid,
        name: Blob,
        to: Gfid,
        newname: Blob,
        /// The caller has the file that is overwritten open.
        keep: bool,
        time: Time,
    },
    /// The value of one attribute. Gives `Reply::Bytes`; ENODATA.
    Getxattr { gfid: Gfid, key: Blob },
    /// All attributes with their values, internal ones too if asked for. Gives `Reply::Xattrs`.
    Xattrs {
        gfid: Gfid,
        /// With the volume's own.
        internal: bool,
    },
    /// Gives `Reply::Changed`. `flags` as of setxattr(2).
    Setxattr {
        gfid: Gfid,
        key: Blob,
        value: Blob,
        /// `XATTR_CREATE`, `XATTR_REPLACE` or 0.
        flags: i32,
    },
    /// Gives `Reply::Changed`; ENODATA.
    Removexattr { gfid: Gfid, key: Blob },
    /// What was written is on the disk when this is answered. Gives `Reply::Done`.
    Fsync {
        gfid: Gfid,
        /// Contents alone.
        data: bool,
    },
    /// Room on the brick. Gives `Reply::Room`.
    Statfs,
    /// The caller no longer needs a file that was unlinked with `keep`. Gives `Reply::Done`.
    Close { gfid: Gfid },
    /// Adds to counters. Gives `Reply::Done`.
    Xattrop(Xattrop),
    /// Takes a lock. Gives `Reply::Done`, later if it must wait; EAGAIN if it must not.
    Lock {
        lock: Lock,
        /// Whether to wait until it is free.
        wait: bool,
    },
    /// Gives a lock back. Gives `Reply::Done`, also if it was not held.
    Unlock { lock: Lock },
    /// The gfids in an index. Gives `Reply::Gfids`.
    Index {
        /// `false`: those that blame somebody; `true`: those that are dirty.
        dirty: bool,
    },
    /// A checksum of a part of a file (`rchecksum`). Gives `Reply::Checksums`, one a block.
    Checksum {
        gfid: Gfid,
        offset: u64,
        /// Bytes a block.
        block: u32,
        count: u32,
    },
    /// A path of an inode on this brick, from the volume's root: `/d1/f`. Gives `Reply::Bytes`; ENOENT if it has none.
    Path { gfid: Gfid },
    /// Puts a file that healing must remove out of sight, under `.glusterfs-anonymous-inode-<volume-id>`. Gives `Reply::Done`.
    Park { parent: Gfid, name: Blob },
}

impl Fop {
    /// Its name in GlusterFS's style, for the wire.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Hello(_) => "SETVOLUME",
            Self::Ping => "PING",
            Self::Lookup { .. } => "LOOKUP",
            Self::Stat { .. } => "STAT",
            Self::Readdir { plus: true, .. } => "READDIRP",
            Self::Readdir { .. } => "READDIR",
            Self::Readlink { .. } => "READLINK",
            Self::Read { .. } => "READ",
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
            Self::Unlink { .. } => "UNLINK",
            Self::Rmdir { .. } => "RMDIR",
            Self::Rename { .. } | Self::Park { .. } => "RENAME",
            Self::Getxattr { .. } | Self::Xattrs { .. } | Self::Path { .. } => "GETXATTR",
            Self::Setxattr { .. } => "SETXATTR",
            Self::Removexattr { .. } => "REMOVEXATTR",
            Self::Fsync { .. } => "FSYNC",
            Self::Statfs => "STATFS",
            Self::Close { .. } => "RELEASE",
            Self::Xattrop(_) => "XATTROP",
            Self::Lock { lock, .. } | Self::Unlock { lock } if lock.domain == Domain::Entry => {
                "ENTRYLK"
            }
            Self::Lock { .. } | Self::Unlock { .. } => "INODELK",
            Self::Index { .. } => "READDIR",
            Self::Checksum { .. } => "RCHECKSUM",
        }
    }

    /// Which kind of change it is, if it changes what copies must agree on.
    pub fn kind(&self) -> Option<Kind> {
        match self {
            Self::Write { .. } | Self::Truncate { .. } => Some(Kind::Data),
            Self::Setattr { .. } | Self::Setxattr { .. } | Self::Removexattr { .. } => {
                Some(Kind::Metadata)
            }
            Self::Make { .. }
            | Self::Link { .. }
            | Self::Unlink { .. }
            | Self::Rmdir { .. }
            | Self::Rename { .. } => Some(Kind::Entry),
            _ => None,
        }
    }
}
