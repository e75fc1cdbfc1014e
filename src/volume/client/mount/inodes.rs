//! What the kernel calls by number.

use parking_lot::Mutex;
use std::collections::HashMap;

use bytes::Bytes;

use crate::volume::gfid::Gfid;

/// An inode that the kernel knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Known {
    pub gfid: Gfid,
    pub is_dir: bool,
    /// How often the kernel was told of it.
    lookups: u64,
    /// How many descriptors are open.
    pub open: u32,
    /// Its last name is gone, and it is kept for those descriptors.
    pub kept: bool,
}

/// The entries of an open directory, as they were when it was first read.
pub type Listing = std::sync::Arc<Vec<crate::volume::rpc::Entry>>;

#[derive(Debug, Default)]
pub struct Inodes {
    by_number: Mutex<HashMap<u64, Known>>,
    open: std::sync::atomic::AtomicUsize,
    listings: Mutex<(u64, HashMap<u64, Listing>)>,
}

impl Inodes {
    pub fn new() -> Self {
        let inodes = Self::default();
        inodes.learn(Gfid::ROOT, true);
        inodes
    }

    /// The kernel is told of an inode.
    pub fn learn(&self, gfid: Gfid, is_dir: bool) {
        let fresh = Known { gfid, is_dir, lookups: 0, open: 0, kept: false };
        self.by_number.lock().entry(gfid.ino()).or_insert(fresh).lookups += 1;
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

    pub fn open(&self, number: u64) {
        self.open.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        self.with(number, |k| k.open += 1);
    }

    /// A descriptor is closed; gives the inode if it was the last one.
    pub fn close(&self, number: u64) -> Option<Known> {
        self.open.fetch_sub(1, std::sync::atomic::Ordering::Relaxed);
        let last = |k: &mut Known| {
            k.open = k.open.saturating_sub(1);
            (k.open == 0).then_some(*k)
        };
        self.with(number, last).flatten()
    }

    pub fn any_open(&self) -> bool {
        self.open.load(std::sync::atomic::Ordering::Relaxed) > 0
    }

    pub fn with<T>(&self, number: u64, act: impl FnOnce(&mut Known) -> T) -> Option<T> {
        self.by_number.lock().get_mut(&number).map(act)
    }

    /// Keeps a listing for an open directory.
    pub fn keep_listing(
        &self,
        number: Option<u64>,
        entries: Vec<crate::volume::rpc::Entry>,
    ) -> u64 {
        let mut listings = self.listings.lock();
        let number = number.unwrap_or_else(|| {
            listings.0 += 1;
            listings.0
        });
        listings.1.insert(number, entries.into());
        number
    }

    pub fn listing(&self, number: u64) -> Option<Listing> {
        self.listings.lock().1.get(&number).cloned()
    }

    pub fn drop_listing(&self, number: u64) {
        self.listings.lock().1.remove(&number);
    }
}

/// A name as the bricks take it.
pub fn name(name: &std::ffi::OsStr) -> Bytes {
    Bytes::copy_from_slice(std::os::unix::ffi::OsStrExt::as_bytes(name))
}
