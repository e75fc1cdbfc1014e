//! The brick's storage: plain files in one directory, plus the volume's metadata.
//!
//! * Every inode stores its gfid and has a **handle** under `.glusterfs/xx/yy/`. A file's handle is
//!   a hard link. A directory's handle is a symlink whose target consists of the parent's handle
//!   and the directory's name. All access by gfid goes through handles, and recently used
//!   directories stay open.
//! * A new file is created under its handle's path, gets its attributes there, and is then linked
//!   to its visible name. A crash in between leaves an unreachable handle, never a file without a
//!   gfid.
//! * Symlinks and special files cannot have `user.*` attributes. Their gfid is found through the
//!   inode number of their handle, and they have no other extended attributes.

mod acl;
mod data;
mod entry;
mod format;
mod index;
mod inode;
mod paths;
mod quota;

pub use format::mark_for_heal;

use parking_lot::{Mutex, MutexGuard};
use std::collections::{HashMap, HashSet};
use std::io;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering::Relaxed};

use nix::Result;
use nix::errno::Errno;
use nix::fcntl::AT_FDCWD;
use nix::sys::stat::{fstat, stat};
use nix::sys::statvfs::fstatvfs;
use nix::unistd::{getegid, geteuid};

use self::quota::Quota;
use crate::i18n::Message;
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::options::Settings;
use crate::volume::rpc::DiskUsage;
use crate::volume::xattr;

/// The directory that holds a brick's own files.
pub const PRIVATE: &str = ".glusterfs";

/// A brick's directory. All methods are thread-safe.
#[derive(Debug)]
pub struct Store {
    root: PathBuf,
    root_fd: Arc<OwnedFd>,
    volume_id: Gfid,
    dirs: Mutex<HashMap<Gfid, Arc<OwnedFd>>>,
    files: Mutex<HashMap<Gfid, Arc<OwnedFd>>>,
    /// The user and group of the brick process.
    owner: (u32, u32),
    /// Unlinked files that a client has open.
    kept: Mutex<HashSet<Gfid>>,
    /// The gfids of symlinks and special files by inode number. Loaded on first use.
    links: Mutex<Option<HashMap<u64, Gfid>>>,
    stripes: Vec<Mutex<()>>,
    /// The base file of each index.
    bases: Mutex<HashMap<&'static str, String>>,
    blaming: AtomicI64,
    /// True if the brick is an arbiter, which stores only names and metadata. Its files are empty.
    arbiter: AtomicBool,
    /// `storage.max-hardlinks`, or 0 for no limit.
    max_links: AtomicU64,
    /// The size limit, if the brick is on a simulated disk.
    quota: Option<Quota>,
}

/// The maximum number of cached descriptors, for directories and for files.
const OPEN: usize = 400;

impl Store {
    /// Opens a directory as a brick of the given volume. A new brick is initialised, and one
    /// written by an earlier release is upgraded.
    pub fn open(path: &Path, volume_id: Gfid) -> io::Result<Self> {
        let message = |id: &str| Message::new(id).with("path", path.display());
        let failed = |id: &'static str| {
            move |errno: Errno| io::Error::other(message(id).with("why", errno.desc()).to_string())
        };
        let flags = libc::O_RDONLY | libc::O_DIRECTORY;
        let root_fd =
            sys::open_at(AT_FDCWD, path, flags, 0).map_err(failed("brick-cannot-open"))?;
        let root = std::fs::canonicalize(path).unwrap_or_else(|_| path.into());
        let store = Self {
            quota: Quota::find(&root),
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
            arbiter: false.into(),
            max_links: 0.into(),
        };
        let is_current = store.check_format()?;
        if store.stored_volume_id().is_some_and(|id| id != volume_id.0) {
            return Err(io::Error::other(message("brick-of-another-volume").to_string()));
        }
        store.upgrade(is_current).map_err(failed("brick-cannot-upgrade"))?;
        store.prepare().map_err(failed("brick-cannot-prepare"))?;
        if !is_current {
            store.write_format()?;
        }
        store.remove_old_attributes().map_err(failed("brick-cannot-upgrade"))?;
        Ok(store)
    }

    /// Applies the parts of a volume definition that concern storage.
    pub(super) fn configure(&self, is_arbiter: bool, settings: &Settings) -> Result<()> {
        self.arbiter.store(is_arbiter, Relaxed);
        self.max_links.store(settings.max_hardlinks, Relaxed);
        match (settings.owner_uid, settings.owner_gid) {
            (None, None) => Ok(()),
            (uid, gid) => self.root_place().chown(uid, gid),
        }
    }

    fn prepare(&self) -> Result<()> {
        let root = self.root_place();
        self.raw_set(&root, xattr::VOLUME_ID, &self.volume_id.0)?;
        self.raw_set(&root, xattr::GFID, &Gfid::ROOT.0)?;
        for dir in ["", "/indices", "/indices/xattrop", "/indices/dirty"] {
            self.ensure_private_dir(&format!("{PRIVATE}{dir}"))?;
        }
        for dir in ["changelogs", "landfill", "unlink", "00", "00/00"] {
            self.ensure_dir(&format!("{PRIVATE}/{dir}"), 0o700)?;
        }
        let handle = self.handle(Gfid::ROOT);
        allow(handle.point("../../.."), Errno::EEXIST)?;
        self.prepare_anonymous()?;
        self.empty_dir(&format!("{PRIVATE}/unlink"))?;
        self.index_root()?;
        let blaming = self.index(false).unwrap_or_default().len();
        self.blaming.store(i64::try_from(blaming).unwrap_or_default(), Relaxed);
        Ok(())
    }

    /// Creates one of the brick's own directories with mode 0700, or corrects its mode.
    ///
    /// Earlier releases used 0600, as GlusterFS does. An NFS server refuses to search such a
    /// directory, because it does not know about the capabilities of a user namespace.
    fn ensure_private_dir(&self, path: &str) -> Result<()> {
        self.ensure_dir(path, 0o700)?;
        let place = self.below(path);
        if place.stat()?.st_mode & 0o700 == 0o700 { Ok(()) } else { place.chmod(0o700) }
    }

    /// Creates the hidden directory to which self-heal moves the entries that it removes.
    fn prepare_anonymous(&self) -> Result<()> {
        let name = self.anonymous_name();
        self.ensure_private_dir(&name)?;
        let gfid = self.anonymous();
        let place = self.child(&self.root_fd, name.as_bytes())?;
        self.raw_set(&place, xattr::GFID, &gfid.0)?;
        let handle = self.ensure_handle_dirs(gfid)?;
        allow(handle.point(&Gfid::target(Gfid::ROOT, name.as_bytes())[..]), Errno::EEXIST)
    }

    /// Returns the name of the hidden directory: `.glusterfs-anonymous-inode-<volume-id>`.
    pub fn anonymous_name(&self) -> String {
        format!("{PRIVATE}-anonymous-inode-{}", self.volume_id)
    }

    /// Returns the gfid of the hidden directory, which is the same on every brick of the volume.
    pub fn anonymous(&self) -> Gfid {
        let mut raw = self.volume_id.0;
        raw.iter_mut().for_each(|b| *b ^= 0x5a);
        Gfid(raw)
    }

    pub fn path(&self) -> &Path {
        &self.root
    }

    /// Returns the number of inodes with a cached descriptor.
    pub(super) fn cached_inodes(&self) -> usize {
        self.dirs.lock().len() + self.files.lock().len()
    }

    /// Returns true if the open directory is still the one at the brick's path.
    pub fn is_there(&self) -> bool {
        let identity = |stat: nix::sys::stat::FileStat| (stat.st_dev, stat.st_ino);
        stat(&self.root).is_ok_and(|path| fstat(&self.root_fd).map(identity) == Ok(identity(path)))
    }

    pub(super) fn statfs(&self) -> Result<DiskUsage> {
        let s = fstatvfs(&self.root_fd)?;
        let host = DiskUsage {
            block: s.fragment_size(),
            blocks: s.blocks(),
            free: s.blocks_free(),
            available: s.blocks_available(),
            files: s.files(),
            files_free: s.files_free(),
            fsid: fstat(&self.root_fd)?.st_dev,
        };
        Ok(self.quota.as_ref().map_or(host, |quota| quota.limit(host)))
    }

    /// Serialises changes to one inode's extended attributes.
    fn attribute_lock(&self, gfid: Gfid) -> MutexGuard<'_, ()> {
        let stripe = usize::from(gfid.0[15] ^ gfid.0[7]) % self.stripes.len();
        self.stripes[stripe].lock()
    }
}

/// Treats the error `errno` as success.
fn allow(outcome: Result<()>, errno: Errno) -> Result<()> {
    outcome.or_else(|e| if e == errno { Ok(()) } else { Err(e) })
}
