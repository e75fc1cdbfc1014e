//! The byte-range locks that applications hold through their mounts. This module is pure.

use std::collections::BTreeMap;

use nix::errno::Errno;

use crate::volume::gfid::Gfid;
use crate::volume::rpc::FileLock;

/// The mount's client id, and the kernel's id for a lock owner on that mount.
pub(super) type Owner = (Gfid, u64);

/// Each file's locks by owner.
#[derive(Debug, Default)]
pub(super) struct FileLocks(BTreeMap<Gfid, BTreeMap<Owner, Vec<FileLock>>>);

impl FileLocks {
    /// Returns another owner's lock that conflicts with `lock`.
    pub fn conflict(&self, gfid: Gfid, owner: Owner, lock: &FileLock) -> Option<FileLock> {
        let others = self.0.get(&gfid)?.iter().filter(|(other, _)| **other != owner);
        others.flat_map(|(_, locks)| locks).find(|held| held.conflicts_with(lock)).copied()
    }

    /// Replaces an owner's locks on a file, or fails with EAGAIN if any of them conflicts.
    pub fn set(&mut self, gfid: Gfid, owner: Owner, locks: Vec<FileLock>) -> nix::Result<()> {
        if locks.iter().any(|lock| self.conflict(gfid, owner, lock).is_some()) {
            return Err(Errno::EAGAIN);
        }
        let owners = self.0.entry(gfid).or_default();
        owners.insert(owner, locks);
        owners.retain(|_, locks| !locks.is_empty());
        if owners.is_empty() {
            self.0.remove(&gfid);
        }
        Ok(())
    }

    /// Releases all locks of a mount.
    pub fn release_client(&mut self, client: Gfid) {
        self.0.retain(|_, owners| {
            owners.retain(|owner, _| owner.0 != client);
            !owners.is_empty()
        });
    }

    /// Releases the selected locks on a file and returns how many there were.
    pub fn clear(&mut self, gfid: Gfid, which: impl Fn(&FileLock) -> bool) -> usize {
        let Some(owners) = self.0.get_mut(&gfid) else { return 0 };
        let release = |locks: &mut Vec<FileLock>| locks.extract_if(.., |lock| which(lock)).count();
        let count = owners.values_mut().map(release).sum();
        owners.retain(|_, locks| !locks.is_empty());
        if owners.is_empty() {
            self.0.remove(&gfid);
        }
        count
    }

    /// Returns every locked file with its locks.
    pub fn all(&self) -> Vec<(Gfid, Vec<FileLock>)> {
        let locks =
            |owners: &BTreeMap<_, Vec<FileLock>>| owners.values().flatten().copied().collect();
        self.0.iter().map(|(gfid, owners)| (*gfid, locks(owners))).collect()
    }
}
