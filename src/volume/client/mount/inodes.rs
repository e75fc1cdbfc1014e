//! Maps the kernel's inode numbers and file handles to the volume's objects.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

use bytes::Bytes;
use fuser::FileHandle;

use crate::volume::gfid::Gfid;
use crate::volume::rpc::Entry;

/// An inode that the kernel knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Known {
    pub gfid: Gfid,
    pub is_dir: bool,
    /// The kernel's lookup count.
    lookups: u64,
    /// The number of open descriptors.
    pub open: u32,
    /// True if the file was unlinked and the bricks keep it until its open descriptors are closed.
    pub kept: bool,
}

/// The entries of an open directory at the time it was first read.
pub type Listing = Arc<Vec<Entry>>;

#[derive(Debug, Default)]
pub struct Inodes {
    by_number: Mutex<HashMap<u64, Known>>,
    open: AtomicUsize,
    handles: AtomicU64,
    listings: Mutex<HashMap<u64, Listing>>,
}

impl Inodes {
    /// Creates a table in which inode 1 is the directory `root`.
    pub fn new(root: Gfid) -> Self {
        let inodes = Self::default();
        inodes.learn(1, root, true);
        inodes
    }

    /// Counts one lookup of an inode by the kernel.
    pub fn learn(&self, number: u64, gfid: Gfid, is_dir: bool) {
        let fresh = Known { gfid, is_dir, lookups: 0, open: 0, kept: false };
        self.by_number.lock().entry(number).or_insert(fresh).lookups += 1;
    }

    pub fn forget(&self, number: u64, times: u64) {
        let mut all = self.by_number.lock();
        if let Some(known) = all.get_mut(&number) {
            known.lookups = known.lookups.saturating_sub(times);
            if known.lookups == 0 && known.open == 0 && number != 1 {
                all.remove(&number);
            }
        }
    }

    pub fn get(&self, number: u64) -> Result<Known, i32> {
        self.by_number.lock().get(&number).copied().ok_or(libc::ESTALE)
    }

    pub fn numbers(&self) -> Vec<u64> {
        self.by_number.lock().keys().copied().collect()
    }

    pub fn open(&self, number: u64) {
        self.open.fetch_add(1, Relaxed);
        self.with(number, |known| known.open += 1);
    }

    /// Counts a closed descriptor. Returns the inode if it has no open descriptors left.
    pub fn close(&self, number: u64) -> Option<Known> {
        self.open.fetch_sub(1, Relaxed);
        let last = |known: &mut Known| {
            known.open = known.open.saturating_sub(1);
            (known.open == 0).then_some(*known)
        };
        self.with(number, last).flatten()
    }

    pub fn any_open(&self) -> bool {
        self.open.load(Relaxed) > 0
    }

    pub fn with<T>(&self, number: u64, act: impl FnOnce(&mut Known) -> T) -> Option<T> {
        self.by_number.lock().get_mut(&number).map(act)
    }

    /// Returns an unused file handle. Its lowest bit records whether the file is open for writing.
    pub fn new_handle(&self, flags: i32) -> FileHandle {
        let is_writable = flags & libc::O_ACCMODE != libc::O_RDONLY;
        FileHandle(self.handles.fetch_add(2, Relaxed) | u64::from(is_writable))
    }

    pub fn keep_listing(&self, handle: u64, entries: Vec<Entry>) -> Listing {
        let listing = Arc::new(entries);
        self.listings.lock().insert(handle, listing.clone());
        listing
    }

    pub fn listing(&self, handle: u64) -> Option<Listing> {
        self.listings.lock().get(&handle).cloned()
    }

    pub fn drop_listing(&self, handle: u64) {
        self.listings.lock().remove(&handle);
    }
}

pub fn is_writable(handle: FileHandle) -> bool {
    handle.0 & 1 == 1
}

/// Converts a name for the brick protocol.
pub fn name(name: &std::ffi::OsStr) -> Bytes {
    Bytes::copy_from_slice(std::os::unix::ffi::OsStrExt::as_bytes(name))
}
