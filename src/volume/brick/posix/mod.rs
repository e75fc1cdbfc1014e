//! One directory of one server as a brick: plain files, and what the volume must know beside them.
//!
//! * Every inode carries its gfid and has a **handle** under `.glusterfs/xx/yy/`: a hard link for a file, for a directory a
//!   symbolic link that tells parent and name. All access by gfid goes through handles; directories that were reached stay open.
//! * Something new is first made at its handle, gets its attributes there, and only then appears under its name: a brick that
//!   dies in between leaves an unreachable handle and never a file without identity.
//! * Symbolic links and special files cannot carry attributes `user.*`: there the handle's inode number tells the gfid, and their
//!   other attributes do not exist.

mod data;
mod entry;
mod index;
mod inode;
mod paths;

use parking_lot::{Mutex, MutexGuard};
use std::collections::{HashMap, HashSet};
use std::io;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

use nix::Result;
use nix::errno::Errno;
use nix::fcntl::AT_FDCWD;
use nix::sys::stat::{fstat, stat};
use nix::sys::statvfs::fstatvfs;
use nix::unistd::{getegid, geteuid};

use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Room;
use crate::volume::xattr;

/// Where a brick keeps what is not a user's file.
pub const PRIVATE: &str = ".glusterfs";

/// A served directory. All methods may be called from many threads.
#[derive(Debug)]
pub struct Store {
    root: PathBuf,
    root_fd: Arc<OwnedFd>,
    volume_id: Gfid,
    dirs: Mutex<HashMap<Gfid, Arc<OwnedFd>>>,
    files: Mutex<HashMap<Gfid, Arc<OwnedFd>>>,
    /// Whose the brick's process is: user and group.
    owner: (u32, u32),
    /// Files without a name that somebody has open.
    kept: Mutex<HashSet<Gfid>>,
    /// Gfids of what cannot carry attributes, by inode number; filled at the first need.
    links: Mutex<Option<HashMap<u64, Gfid>>>,
    stripes: Vec<Mutex<()>>,
    /// The base file of each index, to which its entries are hard links.
    bases: Mutex<HashMap<&'static str, String>>,
    blaming: AtomicI64,
}

/// How many directories, and how many files, stay open.
const OPEN: usize = 400;

impl Store {
    /// Takes a directory into service as a brick of this volume: gives it (and everything that a brick must have) its attributes if it
    /// is new.
    pub fn open(path: &Path, volume_id: Gfid) -> io::Result<Self> {
        let failed = |doing: &'static str| {
            move |e: Errno| {
                io::Error::other(format!(
                    "brick {}: {doing}: {}",
                    path.display(),
                    io::Error::from(e)
                ))
            }
        };
        let flags = libc::O_RDONLY | libc::O_DIRECTORY;
        let root_fd = sys::open_at(AT_FDCWD, path, flags, 0).map_err(failed("open"))?;
        let root = std::fs::canonicalize(path).unwrap_or_else(|_| path.into());
        let store = Self {
            root,
            root_fd: Arc::new(root_fd),
            volume_id,
            dirs: Mutex::default(),
            files: Mutex::default(),
            owner: (geteuid().as_raw(), getegid().as_raw()),
            kept: Mutex::default(),
            links: Mutex::default(),
            stripes: (0..64).map(|_| Mutex::default()).collect(),
            bases: Mutex::default(),
            blaming: 0.into(),
        };
        if store.root_place().attribute(xattr::VOLUME_ID).is_ok_and(|id| id != volume_id.0) {
            let why = "it is a brick of another volume; use another directory";
            return Err(io::Error::other(format!("brick {}: {why}", path.display())));
        }
        store
            .prepare()
            .map_err(failed("prepare it (extended attributes must be allowed there)"))?;
        Ok(store)
    }

    fn prepare(&self) -> Result<()> {
        let root = self.root_place();
        self.raw_set(&root, xattr::VOLUME_ID, &self.volume_id.0)?;
        self.raw_set(&root, xattr::GFID, &Gfid::ROOT.0)?;
        for dir in ["", "/indices", "/indices/xattrop", "/indices/dirty"] {
            self.ensure_dir(&format!("{PRIVATE}{dir}"), 0o600)?;
        }
        for dir in ["changelogs", "landfill", "unlink", "00", "00/00"] {
            self.ensure_dir(&format!("{PRIVATE}/{dir}"), 0o700)?;
        }
        let handle = self.handle(Gfid::ROOT);
        allow(handle.point("../../.."), Errno::EEXIST)?;
        self.prepare_anonymous()?;
        self.empty_dir(&format!("{PRIVATE}/unlink"))?;
        let blaming = self.index(false).unwrap_or_default().len();
        self.blaming.store(i64::try_from(blaming).unwrap_or_default(), Relaxed);
        Ok(())
    }

    /// The hidden directory in which healing parks what it takes away.
    fn prepare_anonymous(&self) -> Result<()> {
        let name = self.anonymous_name();
        self.ensure_dir(&name, 0o600)?;
        let gfid = self.anonymous();
        let place = self.child(&self.root_fd, name.as_bytes())?;
        self.raw_set(&place, xattr::GFID, &gfid.0)?;
        let handle = self.ensure_handle_dirs(gfid)?;
        allow(handle.point(&Gfid::target(Gfid::ROOT, name.as_bytes())[..]), Errno::EEXIST)
    }

    /// The name of that directory: `.glusterfs-anonymous-inode-<volume-id>`.
    pub fn anonymous_name(&self) -> String {
        format!("{PRIVATE}-anonymous-inode-{}", self.volume_id)
    }

    /// Its gfid, the same on every brick of the volume.
    pub fn anonymous(&self) -> Gfid {
        let mut raw = self.volume_id.0;
        raw.iter_mut().for_each(|b| *b ^= 0x5a);
        Gfid(raw)
    }

    pub fn path(&self) -> &Path {
        &self.root
    }

    /// Whether the directory that is served is still the one at its path.
    pub fn is_there(&self) -> bool {
        matches!((stat(&self.root), fstat(&self.root_fd)), (Ok(a), Ok(b)) if (a.st_dev, a.st_ino) == (b.st_dev, b.st_ino))
    }

    pub(super) fn statfs(&self) -> Result<Room> {
        let s = fstatvfs(&self.root_fd)?;
        Ok(Room {
            block: s.fragment_size(),
            blocks: s.blocks(),
            free: s.blocks_free(),
            available: s.blocks_available(),
            files: s.files(),
            files_free: s.files_free(),
            fsid: fstat(&self.root_fd)?.st_dev,
        })
    }

    /// Makes changes of one inode's attributes one after the other.
    fn alone(&self, gfid: Gfid) -> MutexGuard<'_, ()> {
        let stripe = usize::from(gfid.0[15] ^ gfid.0[7]) % self.stripes.len();
        self.stripes[stripe].lock()
    }
}

/// Takes one error for success.
fn allow(outcome: Result<()>, errno: Errno) -> Result<()> {
    outcome.or_else(|e| if e == errno { Ok(()) } else { Err(e) })
}
