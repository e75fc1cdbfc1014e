//! The state that all threads share: the union, and the timeouts for the kernel's caches.

use parking_lot::Mutex;
use std::collections::HashSet;
use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use super::disk_branch::{RealBranch, RealUnion};
use super::expire;
use super::passthrough::Passthrough;
use super::watch::{Of, Watcher};
use crate::fuse::Kernel;
use crate::union::Node;
use crate::union::branch::{Kind, Stat};
use crate::union::inode::BranchDir;
use crate::union::options::Udba;

/// The cache timeout when caching is enabled.
pub(super) const LONG: Duration = Duration::from_secs(3600);

/// The state that the session and the file system share.
pub struct Shared {
    pub union: RealUnion,
    /// Whether opens are answered in the kernel.
    pub no_open: AtomicBool,
    /// Whether the kernel handles `opendir` by itself. If so, it also caches listings.
    pub no_opendir: bool,
    /// The cache timeout for names and attributes, in milliseconds.
    pub ttl: AtomicU64,
    /// The negative entries that the kernel has cached, each as its directory's inode number and
    /// its name. They are recorded here because they have no nodes.
    pub absent: Mutex<HashSet<(u64, OsString)>>,
    /// The watcher, which must watch a directory before the kernel caches anything in it.
    pub watcher: Option<Watcher>,
    /// The open files, if the union was mounted with `passthrough`.
    pub(super) passthrough: Option<Passthrough>,
    /// Whether the union was mounted with `direct_create`.
    pub(super) direct_create: bool,
}

impl Shared {
    /// Sets the cache timeout according to the union's options.
    pub fn set_ttl(&self) {
        let long = u64::try_from(LONG.as_millis()).unwrap_or(u64::MAX);
        self.ttl.store(if self.looks_again() { 0 } else { long }, Relaxed);
    }

    /// Returns true if nothing may be cached. This is the case with `udba=reval`, and when the
    /// branches cannot be watched. It is also the case with `shwh`, because the kernel does not
    /// know when the union creates a whiteout.
    pub fn looks_again(&self) -> bool {
        let settings = self.union.settings();
        match settings.udba {
            _ if settings.show_whiteouts => true,
            Udba::None => false,
            Udba::Reval => true,
            Udba::Notify => self.watcher.as_ref().is_none_or(Watcher::is_blind),
        }
    }

    /// Returns the timeout for a negative entry, and records the entry so that it can be expired.
    pub(super) fn absent_ttl(&self, parent: u64, name: &OsStr) -> Duration {
        let ttl = self.ttl();
        if ttl.is_zero() {
            return ttl;
        }
        let mut absent = self.absent.lock();
        if absent.len() >= MAX_ABSENT {
            return Duration::ZERO;
        }
        absent.insert((parent, name.to_owned()));
        ttl
    }

    /// Expires the negative entries of the selected directories.
    pub(super) fn expire_absent(&self, kernel: &Kernel, of: impl Fn(u64) -> bool) {
        let expired: Vec<_> = self.absent.lock().extract_if(|(parent, _)| of(*parent)).collect();
        expired.iter().for_each(|(parent, name)| kernel.expire(*parent, name));
    }

    /// Expires all names and listings.
    pub(super) fn expire_all(&self, kernel: &Kernel) {
        self.expire_absent(kernel, |_| true);
        let nodes = self.union.nodes();
        expire::nodes(&self.union, kernel, &nodes);
        nodes.iter().filter(|node| node.kind == Kind::Dir).for_each(|dir| kernel.refresh(dir.ino));
    }

    /// Renews the watch of a directory whose set of branch directories has changed.
    pub(super) fn regrouped(&self, ino: u64) {
        if let Ok(node) = self.union.node(ino) {
            self.watching(|watcher| watcher.renew(&node));
        }
    }

    /// Watches a directory. Call it before the kernel caches anything in that directory.
    pub(super) fn watch(&self, node: &Arc<Node<RealBranch>>, of: Of) {
        self.watching(|watcher| watcher.watch(node, of));
    }

    /// Watches one file. Returns false if that fails, in which case the file must not be cached.
    pub(super) fn watch_file(&self, place: &BranchDir<RealBranch>, name: &OsStr) -> bool {
        self.watcher.as_ref().is_none_or(|watcher| watcher.watch_file(place, name))
    }

    fn watching(&self, watch: impl FnOnce(&Watcher)) {
        let Some(watcher) = &self.watcher else { return };
        let before = watcher.is_blind();
        watch(watcher);
        if watcher.is_blind() != before {
            self.set_ttl();
        }
    }

    /// Returns true if every direct change is reported to the union promptly.
    pub(super) fn is_watching(&self) -> bool {
        self.watcher.as_ref().is_some_and(|w| w.is_on() && !w.is_blind() && !w.is_wary())
    }

    /// Returns the cache timeout for an object. Direct changes do not affect `rr` branches.
    pub(super) fn ttl_of(&self, node: &Node<RealBranch>) -> Duration {
        let lasts = node.state.read().top.never_changes();
        if lasts { Duration::from_millis(self.ttl.load(Relaxed)) } else { self.ttl() }
    }

    /// Returns the cache timeout for a name, which is at most `ttl`. With `noplink`, the copy-up of
    /// a hard-linked file copies the name that was looked up last. The daemon must therefore see
    /// every lookup, so the names of such a file are not cached.
    pub(super) fn name_ttl(&self, node: &Node<RealBranch>, stat: &Stat, ttl: Duration) -> Duration {
        let top = node.state.read().top.clone();
        if self.union.splits_on_copy_up(&top, stat) { Duration::ZERO } else { ttl }
    }

    pub(super) fn ttl(&self) -> Duration {
        if self.watcher.as_ref().is_some_and(Watcher::is_wary) {
            return Duration::ZERO;
        }
        Duration::from_millis(self.ttl.load(Relaxed))
    }
}

/// The maximum number of negative entries that the kernel may cache.
const MAX_ABSENT: usize = 100_000;
