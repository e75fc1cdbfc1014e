//! Held directories: a handle that keeps leading to the same directory, with a bounded number of them open.
//!
//! A union remembers a directory on each branch for every directory that the kernel remembers; a descriptor for each would
//! soon be more than a process may have. So a handle knows the *way* (the handle above and a name) and the *identity* (device
//! and inode number), and opens the directory when it is used. At most [`limit`] stay open; beyond that those go that were
//! not used since they were last looked at. A directory that the union renames is told its new way ([`Held::moved`]); one that
//! is about to lose its name is pinned ([`Held::keep`]); one that somebody renamed in the branch itself is not where the way
//! leads any more: `ESTALE`, and it is looked up anew.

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
    /// Where it was last known to be; `None` for a branch's top, which is always open.
    way: Mutex<Option<(Dir, OsString)>>,
    /// What must be found there; learnt at the first opening where it was not known before.
    key: Mutex<Option<Key>>,
    fd: Mutex<Option<Arc<OwnedFd>>>,
    /// Whether it was used since the keeper last looked at it.
    used: AtomicBool,
    /// Whether it must stay open.
    pinned: AtomicBool,
    keeper: Arc<Keeper>,
}

impl Held {
    /// The top of a branch.
    pub fn top(fd: OwnedFd) -> Dir {
        static KEEPER: OnceLock<Arc<Keeper>> = OnceLock::new();
        let new = || {
            Arc::new(Keeper { limit: limit(), open: AtomicUsize::new(0), queue: Mutex::default() })
        };
        let keeper = KEEPER.get_or_init(new).clone();
        keeper.open.fetch_add(1, Relaxed);
        let fd = Mutex::new(Some(Arc::new(fd)));
        let (used, pinned) = (AtomicBool::new(true), AtomicBool::new(true));
        Arc::new(Self { way: Mutex::new(None), key: Mutex::new(None), fd, used, pinned, keeper })
    }

    /// The directory `name` in `parent`, which must be the one of this identity when it is opened.
    pub fn below(parent: &Dir, name: &OsStr, key: Option<Key>) -> Dir {
        let way = Mutex::new(Some((parent.clone(), name.to_owned())));
        let (used, pinned) = (AtomicBool::new(true), AtomicBool::new(false));
        let keeper = parent.keeper.clone();
        Arc::new(Self { way, key: Mutex::new(key), fd: Mutex::new(None), used, pinned, keeper })
    }

    /// The open directory (`O_PATH`).
    ///
    /// # Errors
    /// Of opening it; `ESTALE` if another directory has its place.
    pub fn fd(self: &Arc<Self>) -> Result<Arc<OwnedFd>> {
        self.used.store(true, Relaxed);
        let mut slot = self.fd.lock();
        if let Some(fd) = &*slot {
            return Ok(fd.clone());
        }
        let fd = Arc::new(self.open()?);
        *slot = Some(fd.clone());
        drop(slot);
        self.keeper.opened(self);
        Ok(fd)
    }

    fn open(&self) -> Result<OwnedFd> {
        let (parent, name) = self.way.lock().clone().ok_or(Errno::ESTALE)?;
        let parent = parent.fd()?;
        let fd = match open_at(&parent, &name) {
            Err(Errno::EMFILE) => {
                self.keeper.make_room();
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

    /// Opens it and keeps it open: it is about to lose its name.
    pub fn keep(self: &Arc<Self>) {
        self.pinned.store(true, Relaxed);
        let _ = self.fd();
    }

    /// It is `name` in `parent` from now on.
    pub fn moved(&self, parent: &Dir, name: &OsStr) {
        self.pinned.store(false, Relaxed);
        let mut way = self.way.lock();
        if let Some((known, as_name)) = &*way
            && Arc::ptr_eq(known, parent)
            && as_name == name
        {
            return;
        }
        let before = way.replace((parent.clone(), name.to_owned()));
        drop(way);
        drop(before);
    }

    /// Closes it if it may be closed and nobody is just using it; whether it may be dropped from the queue.
    fn rest(&self) -> bool {
        if self.used.swap(false, Relaxed) || self.pinned.load(Relaxed) {
            return false;
        }
        let Some(mut slot) = self.fd.try_lock() else { return false };
        if slot.take().is_some() {
            self.keeper.open.fetch_sub(1, Relaxed);
        }
        true
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        if self.fd.get_mut().is_some() {
            self.keeper.open.fetch_sub(1, Relaxed);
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

/// Who has opened a directory, in the order in which it is looked at whether it is still used.
struct Keeper {
    limit: usize,
    open: AtomicUsize,
    queue: Mutex<VecDeque<Weak<Held>>>,
}

/// Descriptors left for files, devices, and directories that are being read.
const OTHERS: usize = 512;

/// How many directories are held open at most: three quarters of the descriptors that the process may have.
pub fn limit() -> usize {
    let all = getrlimit(Resource::RLIMIT_NOFILE)
        .map_or(1024, |(now, _)| usize::try_from(now).unwrap_or(usize::MAX));
    (all / 4 * 3).saturating_sub(OTHERS).clamp(64, 1 << 18)
}

impl Keeper {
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

    /// The process has no descriptors left, whatever the limit says.
    fn make_room(&self) {
        self.close(self.open.load(Relaxed) / 8 + 1);
    }

    /// Closes `count` directories that were not used lately, if there are as many.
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

    /// As the keeper does to one that is not used.
    fn close(held: &Dir) {
        held.rest();
        assert!(held.rest() && held.fd.lock().is_none(), "closed at the second look");
    }

    #[test]
    fn a_closed_directory_is_found_again_by_its_way_and_only_as_itself() {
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
        assert_eq!(b.fd().map(drop), Err(Errno::ESTALE), "another has its place");
        b.moved(&a, OsStr::new("c"));
        assert_eq!(key_of(&b.fd().unwrap()).unwrap(), key, "told its new way");
        b.keep();
        fs::remove_dir(at.join("a/c")).unwrap();
        b.rest();
        assert!(!b.rest() && b.fd().is_ok(), "what loses its name stays open");
    }
}
