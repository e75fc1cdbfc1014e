//! Watching the branches: what somebody changes there directly is made visible in the union (`udba=notify`).
//!
//! Every directory that the kernel remembers something of is watched on each of its branches with fanotify, which
//! unlike inotify tells who caused an event: what the union does itself is passed over. For the rest ([`super::direct_changes`]) the kernel is
//! told to look the name up again, and to throw out the cached attributes and pages of the object. `rr` branches are not
//! watched, as their mark promises that they never change.
//!
//! **How stale.** A direct change is seen after the event has been read and the kernel told: tens of microseconds on a
//! quiet machine, up to [`REST`] more while the union itself is writing. Once a direct change was seen, nothing is given to
//! the kernel to remember for [`WARY`], so that who works in the branches by hand sees each step at once. Where fanotify is not to be had (Linux before 5.13,
//! a branch on a file system without handles), the union falls back to looking again each time.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::ffi::{CStr, CString, OsStr};
use std::mem::MaybeUninit;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::os::unix::ffi::OsStrExt;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use super::disk_branch::{RealBranch, RealUnion};
use crate::union::Node;
use crate::union::branch::{Errno, Kind};
use crate::union::inode::BranchDir;
use crate::union::options::Udba;

/// How long the watcher rests after a batch of the union's own events: the bound of staleness while the union is busy.
pub const REST: Duration = Duration::from_millis(2);

/// For how long after a direct change the kernel is given nothing to remember: who pokes once pokes again.
pub const WARY: Duration = Duration::from_secs(10);

/// Events after which the listing of a directory is another.
pub(super) const NAMES: u64 =
    libc::FAN_CREATE | libc::FAN_DELETE | libc::FAN_MOVED_FROM | libc::FAN_MOVED_TO;
/// Events after which contents or attributes are others.
const CHANGES: u64 = libc::FAN_MODIFY | libc::FAN_ATTRIB;

/// What is watched of a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Of {
    /// Itself, and the names in it.
    Names,
    /// What is under the names too. For this the kernel goes through all that it knows in the directory, which takes about as long as
    /// reading it.
    Children,
}

impl Of {
    fn mask(self) -> u64 {
        let children = if self == Of::Children { libc::FAN_EVENT_ON_CHILD } else { 0 };
        NAMES | CHANGES | libc::FAN_ONDIR | children
    }
}

/// How an event names a directory: file system and file handle, in the kernel's own bytes.
type Handle = Vec<u8>;

pub(super) struct Inner {
    pub group: OwnedFd,
    pub dirs: Mutex<HashMap<Handle, Weak<Node<RealBranch>>>>,
    fsids: Mutex<HashMap<u64, [u8; 8]>>,
    /// Some directory could not be watched: nothing may be remembered any more.
    blind: AtomicBool,
    pub off: AtomicBool,
    start: Instant,
    /// When somebody last changed a branch directly: milliseconds after `start`, plus one; 0: never.
    pub poked: AtomicU64,
}

/// A watcher of branches; clones share it.
#[derive(Clone)]
pub struct Watcher(pub(super) Arc<Inner>);

impl Watcher {
    /// Begins to watch the tops of the branches. `None` where that cannot be, or is not wanted.
    pub fn start(union: &RealUnion) -> Option<Self> {
        let class = libc::FAN_CLASS_NOTIF | libc::FAN_REPORT_DFID_NAME | libc::FAN_CLOEXEC;
        let unlimited = libc::FAN_UNLIMITED_QUEUE | libc::FAN_UNLIMITED_MARKS;
        let flags = (libc::O_RDONLY | libc::O_CLOEXEC) as u32;
        // SAFETY: plain calls.
        let fd = unsafe {
            match libc::fanotify_init(class | unlimited, flags) {
                -1 => libc::fanotify_init(class, flags),
                fd => fd,
            }
        };
        if fd < 0 {
            return None;
        }
        // SAFETY: the kernel has just given us this descriptor.
        let group = unsafe { OwnedFd::from_raw_fd(fd) };
        let inner = Inner {
            group,
            dirs: Mutex::default(),
            fsids: Mutex::default(),
            blind: AtomicBool::new(false),
            off: AtomicBool::new(false),
            start: Instant::now(),
            poked: AtomicU64::new(0),
        };
        let watcher = Self(Arc::new(inner));
        watcher.follow(union);
        watcher.watch(&union.root(), Of::Children);
        (!watcher.is_blind()).then_some(watcher)
    }

    /// Whether it watches at all, as the union's `udba` says.
    pub fn is_on(&self) -> bool {
        !self.0.off.load(Relaxed)
    }

    /// Whether something could not be watched.
    pub fn is_blind(&self) -> bool {
        self.0.blind.load(Relaxed)
    }

    /// Whether somebody has changed a branch directly just now ([`WARY`]).
    pub fn is_wary(&self) -> bool {
        let poked = self.0.poked.load(Relaxed);
        poked > 0 && self.millis() < poked + WARY.as_millis() as u64
    }

    pub(super) fn millis(&self) -> u64 {
        u64::try_from(self.0.start.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Watches or rests, as the union's `udba` now says.
    pub fn follow(&self, union: &RealUnion) {
        self.0.off.store(union.settings().udba != Udba::Notify, Relaxed);
    }

    /// Watches a directory on its branches, if that was not done already.
    pub fn watch(&self, node: &Arc<Node<RealBranch>>, of: Of) {
        if self.0.off.load(Relaxed) {
            return;
        }
        let places = node.places();
        let names = Arc::as_ptr(&places).cast::<u8>() as usize;
        let (children, known) = (names | 1, node.watched.load(Relaxed));
        if known == children || (known == names && of == Of::Names) {
            return;
        }
        for place in places.iter().filter(|p| is_watched(p)) {
            if self.mark(node, place, of).is_err() {
                self.0.blind.store(true, Relaxed);
            }
        }
        node.watched.store(if of == Of::Children { children } else { names }, Relaxed);
    }

    /// Other copies than before are merged into a directory: it is watched as it was.
    pub fn renew(&self, node: &Arc<Node<RealBranch>>) {
        match node.watched.load(Relaxed) {
            0 => {}
            known => self.watch(node, if known & 1 == 1 { Of::Children } else { Of::Names }),
        }
    }

    /// Watches one file of a directory whose names are watched; false if that cannot be: it is gone, or not ours to read.
    pub fn watch_file(&self, place: &BranchDir<RealBranch>, name: &OsStr) -> bool {
        if self.0.off.load(Relaxed) || !is_watched(place) {
            return true;
        }
        CString::new(name.as_bytes()).is_ok_and(|name| {
            place
                .dir
                .fd()
                .is_ok_and(|dir| self.add(&dir, &name, libc::FAN_MARK_DONT_FOLLOW, CHANGES).is_ok())
        })
    }

    /// Watches every held directory; no more that of a branch which has become one that never changes.
    pub fn watch_all(&self, union: &RealUnion) {
        self.follow(union);
        if union.members().iter().any(|member| member.never_changes()) {
            // SAFETY: a plain call. What was not noticed meanwhile is looked up anew after a remount.
            unsafe {
                libc::fanotify_mark(
                    self.0.group.as_raw_fd(),
                    libc::FAN_MARK_FLUSH,
                    0,
                    libc::AT_FDCWD,
                    std::ptr::null(),
                )
            };
            union.nodes().iter().for_each(|node| node.watched.store(0, Relaxed));
        }
        union
            .nodes()
            .iter()
            .filter(|n| n.kind == Kind::Dir)
            .for_each(|n| self.watch(n, Of::Children));
    }

    fn mark(
        &self,
        node: &Arc<Node<RealBranch>>,
        place: &BranchDir<RealBranch>,
        of: Of,
    ) -> Result<(), Errno> {
        let handle = self.handle(place)?;
        self.0.dirs.lock().insert(handle, Arc::downgrade(node));
        self.add(&*place.dir.fd()?, c".", libc::FAN_MARK_ONLYDIR, of.mask())
    }

    fn add(&self, dir: &OwnedFd, name: &CStr, how: u32, mask: u64) -> Result<(), Errno> {
        let add = |flags: u32| {
            let (group, dir) = (self.0.group.as_raw_fd(), dir.as_raw_fd());
            // SAFETY: a path relative to a held directory; both outlive the call.
            match unsafe {
                libc::fanotify_mark(
                    group,
                    libc::FAN_MARK_ADD | how | flags,
                    mask,
                    dir,
                    name.as_ptr(),
                )
            } {
                0 => Ok(()),
                _ => Err(Errno::last()),
            }
        };
        match add(FAN_MARK_EVICTABLE) {
            Err(Errno::EINVAL) => add(0),
            added => added,
        }
    }

    fn handle(&self, place: &BranchDir<RealBranch>) -> Result<Handle, Errno> {
        let mut handle = self.fsid(place)?.to_vec();
        handle.extend(file_handle(place.dir.fd()?.as_raw_fd())?);
        Ok(handle)
    }

    fn fsid(&self, place: &BranchDir<RealBranch>) -> Result<[u8; 8], Errno> {
        if let Some(fsid) = self.0.fsids.lock().get(&place.key.dev) {
            return Ok(*fsid);
        }
        let dir = place.dir.fd()?;
        let mut s = MaybeUninit::<libc::statfs>::uninit();
        // SAFETY: `s` is large enough, and filled when the call succeeds; `fsid_t` is eight plain bytes.
        let fsid: [u8; 8] = unsafe {
            if libc::fstatfs(dir.as_raw_fd(), s.as_mut_ptr()) < 0 {
                return Err(Errno::last());
            }
            std::mem::transmute(s.assume_init().f_fsid)
        };
        self.0.fsids.lock().insert(place.key.dev, fsid);
        Ok(fsid)
    }
}

/// A branch that is marked `rr` never changes.
fn is_watched(place: &BranchDir<RealBranch>) -> bool {
    !place.member.never_changes()
}

/// `FAN_MARK_EVICTABLE` of `linux/fanotify.h` (5.19): the mark goes with the inode, which we hold as long as we want it.
const FAN_MARK_EVICTABLE: u32 = 0x200;
/// `AT_HANDLE_FID` of `linux/fcntl.h` (6.5): a handle to compare, not to open.
const AT_HANDLE_FID: i32 = 0x200;
/// The handle of a held directory: its length, its type, its bytes.
fn file_handle(dir: i32) -> Result<Vec<u8>, Errno> {
    let mut buffer = [0u32; 2 + 128 / 4];
    buffer[0] = 128;
    let mut mount = 0;
    for flags in [libc::AT_EMPTY_PATH | AT_HANDLE_FID, libc::AT_EMPTY_PATH] {
        // SAFETY: the buffer is a `file_handle` with room for the 128 bytes that it claims.
        let got = unsafe {
            libc::name_to_handle_at(
                dir,
                c"".as_ptr(),
                buffer.as_mut_ptr().cast(),
                &raw mut mount,
                flags,
            )
        };
        if got == 0 {
            let length = 8 + buffer[0] as usize;
            let bytes = buffer.iter().flat_map(|word| word.to_ne_bytes());
            return Ok(bytes.take(length).collect());
        }
    }
    Err(Errno::last())
}
