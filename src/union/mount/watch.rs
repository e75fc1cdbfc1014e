//! Watches the branches for changes that do not go through the union (`udba=notify`).
//!
//! Every directory with cached entries is watched on each of its branches. Unlike inotify, fanotify
//! reports the process that caused an event, so the union's own changes can be ignored. For other
//! changes, `direct_changes` expires the name and invalidates the object's attributes and pages.
//! `rr` branches are declared immutable and are not watched.
//!
//! **Staleness.** A direct change is visible once its event has been handled: after tens of
//! microseconds on an idle machine, or after a further delay of up to [`REST`] while the union
//! itself is writing. After a direct change, the kernel caches nothing new for the duration
//! [`WARY`], so a user who is editing the branches by hand sees each step immediately.
//!
//! Where fanotify is not available (Linux before 5.13, or a file system without file handles), the
//! union revalidates on every access.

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

/// The pause after a batch of the union's own events. It bounds staleness while the union is busy.
pub const REST: Duration = Duration::from_millis(2);

/// How long caching is off after a direct change, because more changes are likely to follow.
pub const WARY: Duration = Duration::from_secs(10);

/// Events that change a directory's listing.
pub(super) const NAMES: u64 =
    libc::FAN_CREATE | libc::FAN_DELETE | libc::FAN_MOVED_FROM | libc::FAN_MOVED_TO;
/// Events that change content or attributes.
const CHANGES: u64 = libc::FAN_MODIFY | libc::FAN_ATTRIB;

/// The scope of a directory watch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Of {
    /// Watches the directory and its list of names.
    Names,
    /// Also watches the content and attributes of the directory's entries. To set this up, the
    /// kernel walks all cached entries of the directory, which takes about as long as reading the
    /// directory.
    Children,
}

impl Of {
    fn mask(self) -> u64 {
        let children = if self == Of::Children { libc::FAN_EVENT_ON_CHILD } else { 0 };
        NAMES | CHANGES | libc::FAN_ONDIR | children
    }
}

/// Identifies a directory in an event: the file system id and the file handle, as raw bytes.
type Handle = Vec<u8>;

pub(super) struct Inner {
    pub group: OwnedFd,
    pub dirs: Mutex<HashMap<Handle, Weak<Node<RealBranch>>>>,
    fsids: Mutex<HashMap<u64, [u8; 8]>>,
    /// True if a directory could not be watched, in which case nothing may be cached any longer.
    blind: AtomicBool,
    pub off: AtomicBool,
    start: Instant,
    /// The time of the last direct change, in milliseconds since `start`, plus one. The value 0
    /// means that there has been no direct change.
    pub last_direct_change: AtomicU64,
}

/// A watcher of branches; clones share it.
#[derive(Clone)]
pub struct Watcher(pub(super) Arc<Inner>);

impl Watcher {
    /// Starts watching the roots of the branches. Returns `None` if they cannot be watched.
    pub fn start(union: &RealUnion) -> Option<Self> {
        let class = libc::FAN_CLASS_NOTIF | libc::FAN_REPORT_DFID_NAME | libc::FAN_CLOEXEC;
        let unlimited = libc::FAN_UNLIMITED_QUEUE | libc::FAN_UNLIMITED_MARKS;
        let flags = (libc::O_RDONLY | libc::O_CLOEXEC) as u32;
        // SAFETY: the calls take no pointers.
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
            last_direct_change: AtomicU64::new(0),
        };
        let watcher = Self(Arc::new(inner));
        watcher.follow(union);
        watcher.watch(&union.root(), Of::Children);
        (!watcher.is_blind()).then_some(watcher)
    }

    /// Returns true if the `udba` option enables watching.
    pub fn is_on(&self) -> bool {
        !self.0.off.load(Relaxed)
    }

    /// Returns true if a directory could not be watched.
    pub fn is_blind(&self) -> bool {
        self.0.blind.load(Relaxed)
    }

    /// Returns true if a branch was changed directly within the last [`WARY`].
    pub fn is_wary(&self) -> bool {
        let last_direct_change = self.0.last_direct_change.load(Relaxed);
        last_direct_change > 0 && self.millis() < last_direct_change + WARY.as_millis() as u64
    }

    pub(super) fn millis(&self) -> u64 {
        u64::try_from(self.0.start.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Enables or disables watching according to the current `udba` option.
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

    /// Extends a directory's existing watch to its current set of branch directories.
    pub fn renew(&self, node: &Arc<Node<RealBranch>>) {
        match node.watched.load(Relaxed) {
            0 => {}
            known => self.watch(node, if known & 1 == 1 { Of::Children } else { Of::Names }),
        }
    }

    /// Watches the content and attributes of one file, in a directory that is watched only for
    /// changes to its list of names. Returns false if the file is gone or not readable.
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

    /// Starts or stops ignoring writes to an open file. Returns true on success.
    pub(super) fn ignore_writes(&self, file: &OwnedFd, ignore: bool) -> bool {
        let how = if ignore { libc::FAN_MARK_ADD } else { libc::FAN_MARK_REMOVE };
        let flags = how | libc::FAN_MARK_IGNORED_MASK | libc::FAN_MARK_IGNORED_SURV_MODIFY;
        let (group, file) = (self.0.group.as_raw_fd(), file.as_raw_fd());
        // SAFETY: with a null path, the mark applies to the descriptor itself.
        unsafe { libc::fanotify_mark(group, flags, libc::FAN_MODIFY, file, std::ptr::null()) == 0 }
    }

    /// Watches every referenced directory, and stops watching branches that have become `rr`.
    pub fn watch_all(&self, union: &RealUnion) {
        self.follow(union);
        if union.members().iter().any(|member| member.never_changes()) {
            // SAFETY: no pointer is dereferenced. Events missed here do not matter, because a
            // remount expires all names.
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
            // SAFETY: the path and the directory that it is relative to both outlive the call.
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
        // SAFETY: `s` is large enough, and filled when the call succeeds; `fsid_t` is eight plain
        // bytes.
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

/// Returns true unless the branch is marked `rr`, which means that it never changes.
fn is_watched(place: &BranchDir<RealBranch>) -> bool {
    !place.member.never_changes()
}

/// `FAN_MARK_EVICTABLE` of `linux/fanotify.h` (Linux 5.19): the mark does not pin the inode. Our
/// descriptor pins the inode for as long as the mark is needed.
const FAN_MARK_EVICTABLE: u32 = 0x200;
/// `AT_HANDLE_FID` of `linux/fcntl.h` (Linux 6.5): requests a file handle that can be compared but
/// not opened.
const AT_HANDLE_FID: i32 = 0x200;
/// Returns a directory's file handle: its length, its type and its bytes.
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
