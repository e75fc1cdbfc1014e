//! The pending counters, and the indices of inodes whose counters are not zero.
//!
//! `indices/xattrop` lists the inodes that blame another replica, and `indices/dirty` lists the
//! dirty ones. Each entry is a hard link to the index's base file, so entries use no additional
//! inodes.

use std::sync::atomic::Ordering::Relaxed;

use nix::Result;
use nix::errno::Errno;

use super::inode::supports_xattrs;
use super::paths::DiskPath;
use super::{PRIVATE, Store, allow};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Xattrop;
use crate::volume::xattr::{self, Pending};

const XATTROP: &str = "xattrop";
const DIRTY: &str = "dirty";

impl Store {
    /// Adds to an inode's counters and updates the indices.
    pub fn xattrop(&self, op: &Xattrop) -> Result<()> {
        let place = self.opened(op.gfid)?;
        let _guard = self.attribute_lock(op.gfid);
        if place.open.is_none() && !supports_xattrs(&place) {
            // This inode cannot store counters, so do not index it: the index entry could never be
            // cleared.
            return Ok(());
        }
        let mut sums = Vec::new();
        for (key, add) in &op.add {
            let old = place.attribute(key).map(|raw| Pending::decode(&raw)).unwrap_or_default();
            let sum = old.plus(*add);
            let index = if key == xattr::DIRTY { DIRTY } else { XATTROP };
            if !sum.is_zero() {
                self.index_add(index, op.gfid)?;
            }
            self.raw_set(&place, key, &sum.encode())?;
            sums.push((key.clone(), sum));
        }
        self.index_settle(op.gfid, &place, &sums)
    }

    /// Removes an inode from an index once all the counters that the index tracks are zero.
    fn index_settle(&self, gfid: Gfid, place: &DiskPath, sums: &[(String, Pending)]) -> Result<()> {
        let zero = |dirty: bool| {
            let mut some = sums.iter().filter(|(k, _)| (k == xattr::DIRTY) == dirty).peekable();
            some.peek().is_some() && some.all(|(_, p)| p.is_zero())
        };
        if zero(true) {
            self.index_remove(DIRTY, gfid)?;
        }
        if zero(false) && !self.blames(place) {
            self.index_remove(XATTROP, gfid)?;
        }
        Ok(())
    }

    /// Returns true if this replica blames another.
    fn blames(&self, place: &DiskPath) -> bool {
        let keys = place.attributes().unwrap_or_default();
        keys.into_iter().any(|key| {
            key.starts_with(xattr::AFR.as_bytes())
                && key != xattr::DIRTY.as_bytes()
                && place.attribute(&key).is_ok_and(|raw| !Pending::decode(&raw).is_zero())
        })
    }

    /// Indexes the root if it was marked for healing while the brick was stopped.
    pub(super) fn index_root(&self) -> Result<()> {
        if self.blames(&self.root_place()) { self.index_add(XATTROP, Gfid::ROOT) } else { Ok(()) }
    }

    /// Removes all blame against a brick that has left the replica set, because that brick will
    /// never be healed.
    pub(in crate::volume::brick) fn forgive(&self, client_name: &str) -> Result<()> {
        let key = format!("{}{client_name}", xattr::AFR);
        for gfid in self.index(false)? {
            let Ok(place) = self.inode(gfid) else { continue };
            let _guard = self.attribute_lock(gfid);
            allow(crate::sys::remove_xattr(place.of(), key.as_str()), Errno::ENODATA)?;
            if !self.blames(&place) {
                self.index_remove(XATTROP, gfid)?;
            }
        }
        Ok(())
    }

    fn index_add(&self, index: &'static str, gfid: Gfid) -> Result<()> {
        let path = format!("{PRIVATE}/indices/{index}/{gfid}");
        let added = self.link_to_base(index, &path)?;
        if added && index == XATTROP {
            self.blaming.fetch_add(1, Relaxed);
        }
        Ok(())
    }

    fn index_remove(&self, index: &str, gfid: Gfid) -> Result<()> {
        match self.below(format!("{PRIVATE}/indices/{index}/{gfid}")).unlink() {
            Ok(()) if index == XATTROP => {
                self.blaming.fetch_sub(1, Relaxed);
                Ok(())
            }
            other => allow(other, Errno::ENOENT),
        }
    }

    /// Links a new name to an index's base file. Returns false if the name already existed.
    fn link_to_base(&self, index: &'static str, path: &str) -> Result<bool> {
        for _ in 0..3 {
            match self.below(self.base(index)?).link(&self.below(path)) {
                Ok(()) => return Ok(true),
                Err(Errno::EEXIST) => return Ok(false),
                // The base file is missing or has reached the link limit, so create another.
                Err(Errno::ENOENT | Errno::EMLINK) => self.bases.lock().remove(index),
                Err(e) => return Err(e),
            };
        }
        Err(Errno::EMLINK)
    }

    /// Returns the path of an index's base file, creating the file if necessary.
    fn base(&self, index: &'static str) -> Result<String> {
        let mut bases = self.bases.lock();
        if let Some(base) = bases.get(index) {
            return Ok(base.clone());
        }
        let base = format!("{PRIVATE}/indices/{index}/{index}-{}", Gfid::random());
        self.below(&base).open(libc::O_CREAT | libc::O_EXCL | libc::O_RDONLY, 0)?;
        bases.insert(index, base.clone());
        Ok(base)
    }

    pub fn index(&self, dirty: bool) -> Result<Vec<Gfid>> {
        let index = if dirty { DIRTY } else { XATTROP };
        let entries = self.list(&self.below(format!("{PRIVATE}/indices/{index}")))?;
        Ok(entries.iter().filter_map(|e| Gfid::parse(std::str::from_utf8(&e.name).ok()?)).collect())
    }

    /// Removes a deleted inode from both indices.
    pub(super) fn forget_index(&self, gfid: Gfid) {
        if self.blaming() > 0 {
            let _ = self.index_remove(XATTROP, gfid);
        }
        let _ = self.index_remove(DIRTY, gfid);
    }

    /// Removes an inode from the indices if it no longer exists.
    pub fn drop_stale(&self, gfid: Gfid) {
        if self.inode(gfid).is_err() {
            self.forget_index(gfid);
        }
    }

    /// Returns the number of inodes that blame another replica.
    pub fn blaming(&self) -> i64 {
        self.blaming.load(Relaxed)
    }
}
