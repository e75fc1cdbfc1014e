//! Directory handles, with a limit on the number of open descriptors.
//!
//! For every directory that the kernel has cached, the union needs one handle per branch. The
//! number of handles can exceed the process's descriptor limit. A handle therefore stores its
//! *location* (parent handle and name) and its *key* (device and inode number), and opens the
//! directory on demand. At most [`limit`] directories stay open; a clock algorithm closes those not
//! recently used.
//!
//! When the union renames a directory, it updates the location ([`Held::moved`]). Before the union
//! removes a directory, it pins the descriptor ([`Held::keep`]). A directory that was renamed
//! directly in the branch is no longer at its location, so opening its handle fails with `ESTALE`
//! and the directory is looked up again.

use parking_lot::Mutex;
use std::collections::VecDeque;
use std::ffi::{OsStr, OsString};
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, OnceLock, Weak};

use nix::sys::resource::{Resource, getrlimit};
use nix::sys::stat::fstat;

use crate::sys;
use crate::union::branch::{Errno, Key, Result};

/// A handle of a directory; clones share it.
pub type Dir = Arc<Held>;

/// A directory of a branch.
pub struct Held {
    /// The directory's last known parent and name. `None` for a branch's root, which is always
    /// open.
    location: Mutex<Option<(Dir, OsString)>>,
    /// The expected key. If it is not known in advance, it is recorded at the first open.
    key: Mutex<Option<Key>>,
    fd: Mutex<Option<Arc<OwnedFd>>>,
    /// Whether the descriptor was used since the pool last considered closing it.
    used: AtomicBool,
    /// Whether the descriptor must stay open.
    pinned: AtomicBool,
    pool: Arc<Pool>,
}

impl Held {
    /// Returns a handle for the root directory of a branch.
    pub fn top(fd: OwnedFd) -> Dir {
        static POOL: OnceLock<Arc<Pool>> = OnceLock::new();
        let new = || {
            Arc::new(Pool { limit: limit(), open: AtomicUsize::new(0), queue: Mutex::default() })
        };
        let pool = POOL.get_or_init(new).clone();
        pool.open.fetch_add(1, Relaxed);
        let fd = Mutex::new(Some(Arc::new(fd)));
        let (used, pinned) = (AtomicBool::new(true), AtomicBool::new(true));
        Arc::new(Self { location: Mutex::new(None), key: Mutex::new(None), fd, used, pinned, pool })
    }

    /// Returns a handle for `name` in `parent`. When the directory is opened later, its key is
    /// checked against `key`.
    pub fn below(parent: &Dir, name: &OsStr, key: Option<Key>) -> Dir {
        let location = Mutex::new(Some((parent.clone(), name.to_owned())));
        let (used, pinned) = (AtomicBool::new(true), AtomicBool::new(false));
        let pool = parent.pool.clone();
        Arc::new(Self { location, key: Mutex::new(key), fd: Mutex::new(None), used, pinned, pool })
    }

    /// Returns the `O_PATH` descriptor, opening it if necessary.
    ///
    /// # Errors
    /// An error from opening, or `ESTALE` if a different directory is now at its location.
    pub fn fd(self: &Arc<Self>) -> Result<Arc<OwnedFd>> {
        self.used.store(true, Relaxed);
        let mut slot = self.fd.lock();
        if let Some(fd) = &*slot {
            return Ok(fd.clone());
        }
        let fd = Arc::new(self.open()?);
        *slot = Some(fd.clone());
        drop(slot);
        self.pool.opened(self);
        Ok(fd)
    }

    fn open(&self) -> Result<OwnedFd> {
        let (parent, name) = self.location.lock().clone().ok_or(Errno::ESTALE)?;
        let parent = parent.fd()?;
        let fd = match open_at(&parent, &name) {
            Err(Errno::EMFILE) => {
                self.pool.free_descriptors();
                open_at(&parent, &name)?
            }
            opened => opened?,
        };
        self.recognize(&fd)?;
        Ok(fd)
    }

    fn recognize(&self, fd: &OwnedFd) -> Result<()> {
        let found = key_of(fd)?;
        let mut known = self.key.lock();
        if *known.get_or_insert(found) == found { Ok(()) } else { Err(Errno::ESTALE) }
    }

    /// Opens the directory and keeps it open, because it is about to lose its name.
    pub fn keep(self: &Arc<Self>) {
        self.pinned.store(true, Relaxed);
        let _ = self.fd();
    }

    /// Records that the directory is now `name` in `parent`.
    pub fn moved(&self, parent: &Dir, name: &OsStr) {
        self.pinned.store(false, Relaxed);
        let mut location = self.location.lock();
        if let Some((known, as_name)) = &*location
            && Arc::ptr_eq(known, parent)
            && as_name == name
        {
            return;
        }
        let before = location.replace((parent.clone(), name.to_owned()));
        drop(location);
        drop(before);
    }

    /// Closes the descriptor unless it is pinned or was recently used. Returns true if the handle
    /// can be removed from the pool's queue of open handles.
    fn rest(&self) -> bool {
        if self.used.swap(false, Relaxed) || self.pinned.load(Relaxed) {
            return false;
        }
        let Some(mut slot) = self.fd.try_lock() else { return false };
        if slot.take().is_some() {
            self.pool.open.fetch_sub(1, Relaxed);
        }
        true
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        if self.fd.get_mut().is_some() {
            self.pool.open.fetch_sub(1, Relaxed);
        }
    }
}

fn open_at(dir: &OwnedFd, name: &OsStr) -> Result<OwnedFd> {
    sys::open_at(dir, name, libc::O_PATH | libc::O_DIRECTORY | libc::O_NOFOLLOW, 0)
}

fn key_of(fd: &OwnedFd) -> Result<Key> {
    let stat = fstat(fd)?;
    Ok(Key { dev: stat.st_dev, ino: stat.st_ino })
}

/// The handles with open descriptors, in the order in which they are considered for closing.
struct Pool {
    limit: usize,
    open: AtomicUsize,
    queue: Mutex<VecDeque<Weak<Held>>>,
}

/// The number of descriptors reserved for files, devices, and directories that are being read.
const OTHERS: usize = 512;

/// Returns the maximum number of open directories: about three quarters of the descriptor limit.
pub fn limit() -> usize {
    let all = getrlimit(Resource::RLIMIT_NOFILE)
        .map_or(1024, |(now, _)| usize::try_from(now).unwrap_or(usize::MAX));
    (all / 4 * 3).saturating_sub(OTHERS).clamp(64, 1 << 18)
}

impl Pool {
    fn opened(&self, held: &Dir) {
        let open = self.open.fetch_add(1, Relaxed) + 1;
        let mut queue = self.queue.lock();
        queue.push_back(Arc::downgrade(held));
        if queue.len() > 2 * self.limit {
            queue.retain(|held| held.strong_count() > 0);
        }
        drop(queue);
        if open > self.limit {
            self.close(open - self.limit);
        }
    }

    /// Closes some directories because the process has run out of descriptors.
    fn free_descriptors(&self) {
        self.close(self.open.load(Relaxed) / 8 + 1);
    }

    /// Closes up to `count` directories that were not recently used.
    fn close(&self, count: usize) {
        let goal = self.open.load(Relaxed).saturating_sub(count);
        let mut looks = 2 * self.queue.lock().len();
        while looks > 0 && self.open.load(Relaxed) > goal {
            looks -= 1;
            let Some(oldest) = self.queue.lock().pop_front() else { return };
            let Some(held) = oldest.upgrade() else { continue };
            if !held.rest() {
                self.queue.lock().push_back(oldest);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    /// Closes a handle in the same way that the pool closes an unused handle.
    fn close(held: &Dir) {
        held.rest();
        assert!(held.rest() && held.fd.lock().is_none(), "closed at the second look");
    }

    #[test]
    fn a_closed_directory_is_reopened_only_if_its_key_matches() {
        let dir = tempfile::tempdir().unwrap();
        let (at, top) = (dir.path(), Held::top(fs::File::open(dir.path()).unwrap().into()));
        fs::create_dir_all(at.join("a/b")).unwrap();
        let a = Held::below(&top, OsStr::new("a"), None);
        let b = Held::below(&a, OsStr::new("b"), None);
        let key = key_of(&b.fd().unwrap()).unwrap();
        close(&b);
        close(&a);
        assert_eq!(key_of(&b.fd().unwrap()).unwrap(), key, "both are opened again");
        close(&b);
        fs::rename(at.join("a/b"), at.join("a/c")).unwrap();
        fs::create_dir(at.join("a/b")).unwrap();
        assert_eq!(b.fd().map(drop), Err(Errno::ESTALE), "a different directory is there");
        b.moved(&a, OsStr::new("c"));
        assert_eq!(key_of(&b.fd().unwrap()).unwrap(), key, "the new location is used");
        b.keep();
        fs::remove_dir(at.join("a/c")).unwrap();
        b.rest();
        assert!(!b.rest() && b.fd().is_ok(), "a removed directory stays open");
    }
}
