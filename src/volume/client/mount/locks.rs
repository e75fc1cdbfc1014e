//! The locks that applications take with fcntl(2) and flock(2).
//!
//! A lock is placed on every reachable brick of the volume, not only on the file's own replica set,
//! so the lock survives a migration of the file. The mount also records its locks, and places them
//! again on a brick that reconnects. As on NFS, flock(2) locks are whole-file byte-range locks, so
//! the two kinds conflict with each other.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use fuser::{Errno, FileHandle, ReplyEmpty};
use parking_lot::Mutex;

use super::Mounted;
use crate::fuse::reply_empty;
use crate::sys;
use crate::volume::client::dht::Files;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{FileLock, Fop, Reply};

/// The time between two attempts to take a busy lock.
const RETRY: Duration = Duration::from_millis(15);

/// The number of attempts for a non-blocking request. The kernel releases a flock(2) lock only
/// after close(2) has returned, so the previous holder may still appear to have the lock.
const NONBLOCKING_ATTEMPTS: u32 = 4;

/// A file, and the kernel's id for a lock owner.
type Key = (Gfid, u64);

/// A request to lock or unlock a range.
#[derive(Clone, Copy)]
pub struct Request {
    pub gfid: Gfid,
    pub owner: u64,
    pub handle: FileHandle,
    pub lock: FileLock,
    pub is_unlock: bool,
}

/// The locks that this mount holds.
#[derive(Default)]
pub struct FileLocks {
    /// Each owner's locks, with the file handle that they were last changed through.
    held: Mutex<BTreeMap<Key, (FileHandle, Vec<FileLock>)>>,
    /// Held while the bricks are being updated.
    updating: Mutex<()>,
}

impl FileLocks {
    pub fn is_any_held(&self) -> bool {
        !self.held.lock().is_empty()
    }

    /// Takes or releases a lock. Fails with EAGAIN on a conflict, or with ENOTCONN without quorum.
    fn set(&self, files: &Files, request: &Request) -> Result<(), i32> {
        let (key, lock) = ((request.gfid, request.owner), request.lock);
        let _updating = self.updating.lock();
        let old = self.held.lock().get(&key).map(|(_, locks)| locks.clone()).unwrap_or_default();
        let new = if request.is_unlock {
            FileLock::without(&old, lock.start, lock.end)
        } else {
            lock.added_to(&old)
        };
        if request.is_unlock {
            place_everywhere(files, key, &new);
        } else if let Err(errno) = acquire(files, key, &new) {
            place_everywhere(files, key, &old);
            return Err(errno);
        }
        let mut held = self.held.lock();
        held.remove(&key);
        held.extend((!new.is_empty()).then_some((key, (request.handle, new))));
        Ok(())
    }

    /// Releases the locks on a file for which the `is_closed` closure returns true. The closure
    /// receives each lock's owner and file handle.
    pub fn release(&self, files: &Files, gfid: Gfid, is_closed: impl Fn(u64, FileHandle) -> bool) {
        let owners: Vec<(u64, FileHandle)> = {
            let held = self.held.lock();
            held.range((gfid, 0)..=(gfid, u64::MAX))
                .map(|(key, (handle, _))| (key.1, *handle))
                .collect()
        };
        let lock = FileLock { start: 0, end: u64::MAX, exclusive: false, pid: 0 };
        for (owner, handle) in
            owners.into_iter().filter(|(owner, handle)| is_closed(*owner, *handle))
        {
            // Unlocking cannot fail.
            let _ = self.set(files, &Request { gfid, owner, handle, lock, is_unlock: true });
        }
    }

    /// Places all locks again, for a brick that has restarted or has been added.
    pub fn restore(&self, files: &Files) {
        // A new brick connects just before the mount starts to use it, so wait briefly.
        std::thread::sleep(RETRY * 4);
        let _updating = self.updating.lock();
        let held = self.held.lock().clone();
        held.iter().for_each(|(key, (_, locks))| place_everywhere(files, *key, locks));
    }
}

/// Replaces an owner's locks on every reachable brick, ignoring errors.
fn place_everywhere(files: &Files, (gfid, owner): Key, locks: &[FileLock]) {
    for set in &files.graph().sets {
        set.wire.ask(set.wire.up(), &[Fop::SetFileLocks { gfid, owner, locks: locks.into() }]);
    }
}

/// Replaces an owner's locks on every reachable brick, stopping at the first conflict. One brick is
/// asked before the others, so that when two mounts compete, exactly one of them gets the lock.
fn acquire(files: &Files, (gfid, owner): Key, locks: &[FileLock]) -> Result<(), i32> {
    let (home, fop) =
        (files.set_of(gfid)?, [Fop::SetFileLocks { gfid, owner, locks: locks.into() }]);
    for set in &files.graph().sets {
        let up = set.wire.up();
        let first: Kids = up.iter().take(1).collect();
        let mut granted = Kids::NONE;
        for (kid, answer) in
            [first, up - first].into_iter().flat_map(|kids| set.wire.ask(kids, &fop))
        {
            match answer.outcome() {
                Ok(()) => granted = granted | Kids::one(kid),
                Err(libc::EAGAIN) => return Err(libc::EAGAIN),
                Err(_) => {}
            }
        }
        if set.shape == home.shape && !set.shape.suffices(granted) {
            return Err(libc::ENOTCONN);
        }
    }
    Ok(())
}

/// Returns true if a process has a pending signal that it neither blocks nor ignores. The FUSE
/// library does not pass on interrupt requests, so a thread that waits for a lock uses this check
/// to detect an interrupt.
fn is_signalled(process: u32) -> bool {
    let mask = |name| sys::signals(process, name).unwrap_or(0);
    (mask("SigPnd:") | mask("ShdPnd:")) & !mask("SigBlk:") & !mask("SigIgn:") != 0
}

impl Mounted {
    /// Handles `F_SETLK`, `F_SETLKW` and flock(2). `waiter` is the calling process if the request
    /// is blocking.
    pub(super) fn set_lock(
        self: &Arc<Self>,
        request: Request,
        waiter: Option<u32>,
        reply: ReplyEmpty,
    ) {
        let mounted = self.clone();
        // The next holder must see everything that was written under this lock.
        mounted.buffers.drain(request.gfid);
        let first = mounted.locks.set(&mounted.session.files, &request);
        if first != Err(libc::EAGAIN) {
            return reply_empty(reply, first.map_err(Errno::from_i32));
        }
        let retry = move || {
            let mut attempts = 1;
            let outcome = loop {
                match waiter {
                    Some(process) if is_signalled(process) => break Err(libc::EINTR),
                    None if attempts == NONBLOCKING_ATTEMPTS => break Err(libc::EAGAIN),
                    _ => std::thread::sleep(RETRY),
                }
                attempts = attempts.saturating_add(1);
                match mounted.locks.set(&mounted.session.files, &request) {
                    Err(libc::EAGAIN) => {}
                    outcome => break outcome,
                }
            };
            reply_empty(reply, outcome.map_err(Errno::from_i32));
        };
        // If the thread cannot be started, dropping the reply answers with EIO.
        let _ = std::thread::Builder::new().name("lock".into()).spawn(retry);
    }

    /// Handles `F_GETLK`: returns another owner's lock that conflicts with the request.
    pub(super) fn test_lock(
        &self,
        Request { gfid, owner, lock, .. }: Request,
    ) -> Result<Option<FileLock>, i32> {
        let set = self.session.files.set_of(gfid)?;
        let answers = set.wire.ask(set.ready()?, &[Fop::TestFileLock { gfid, owner, lock }]);
        Ok(answers.iter().find_map(|(_, answer)| match answer.last() {
            Ok(Reply::Conflict(conflict)) => *conflict,
            _ => None,
        }))
    }
}
