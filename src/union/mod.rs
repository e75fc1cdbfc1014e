//! # The union mount: several directories presented as one, as in AUFS
//!
//! A union is a stack of directories called *branches*. A name is looked up from the topmost branch
//! down. The first branch that has the name serves it, and directories with the same name are
//! merged. Only branches marked `rw` are written to:
//!
//! * Before a file on a read-only branch is changed, it is *copied up* to a writable branch.
//! * Removing such a file creates a *whiteout* above it: a file `.wh.NAME` that hides the name.
//! * A directory that replaces a removed one is marked *opaque*, which hides the old contents.
//!
//! Each operation orders its steps so that a partial result is never visible, even if the mount
//! process is killed.
//!
//! Read in this order:
//!
//! 1. [`branch`] (the operations on a branch), [`reserved_names`] (the on-disk format), [`options`]
//!    and [`policy`].
//! 2. [`inode`] (the in-memory state), [`lookup`] and [`merged_listing`].
//! 3. `target_branch` (choosing where to write), `whiteouts` and [`copy_up`].
//! 4. The operations: [`create`], [`remove`], [`rename`], [`mod@file`] and [`open`].
//! 5. [`change_branches`], which adds and removes branches of a mounted union.
//!
//! The core is generic over [`Branch`]. [`mount`] is the process that drives it with FUSE, real
//! directories, a watcher and a control socket.
//!
//! **Locking.** Lookups and reads only lock a node briefly. All operations that change names share
//! one lock, the *change lock*; the kernel already serializes changes within a directory. A remount
//! also write-locks the [`Shape`], so the remount never sees an operation half done.
//!
//! These AUFS features are not implemented: renaming directories that span several branches
//! (`dirren`), moving files down (`fhsm`), the xino file (inode numbers are computed, see
//! [`inode`]), and sharing pseudo-links between mounts.

mod attributes;
pub mod branch;
pub mod change_branches;
pub mod copy_up;
pub mod create;
mod event;
pub mod file;
pub mod inode;
pub mod lookup;
pub mod merged_listing;
pub mod mount;
pub mod open;
pub mod options;
mod permission;
mod plink;
pub mod policy;
mod read_dir;
pub mod remove;
pub mod rename;
pub mod reserved_names;
mod target_branch;
mod whiteouts;

use parking_lot::{Mutex, MutexGuard, RwLock};
use std::collections::{HashMap, VecDeque};
use std::ops::{Deref, DerefMut};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Weak};

pub use branch::{At, Branch, Key};
pub use event::{BranchInfo, UnionEvent};
pub use inode::{Member, Node, ROOT};

use inode::Table;
use options::Udba;
use policy::{CopyUp, Create};

/// The process that requests a change: the owner and umask for new objects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Caller {
    pub uid: u32,
    pub gid: u32,
    /// `umask(2)`, applied unless the directory has a default ACL.
    pub umask: u32,
}

/// The services that the core needs from its driver.
pub trait Host: Send + Sync + 'static {
    /// Returns monotonic seconds, which are used to expire cached free-space values.
    fn now(&self) -> u64;
    /// Returns true if anyone receives the events passed to [`Host::tell`].
    fn is_watched(&self) -> bool;
    /// Reports an event. It must not block.
    fn tell(&self, event: UnionEvent);
    /// Signals that the set of branch directories that are merged into the directory `_ino` has
    /// changed.
    fn regrouped(&self, _ino: u64) {}
    /// Signals that a branch file was opened for writing. The driver should then call
    /// [`Union::rest`] periodically until that method returns false.
    fn writing(&self) {}
    /// Signals that, as a side effect of another operation, a name now refers to a different node.
    /// This method must not block.
    fn name_changed(&self, _parent: u64, _name: &std::ffi::OsStr) {}
}

/// The options of a union that are not branches.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Settings {
    /// The policy that chooses the branch for a new name.
    pub create: Create,
    /// How changes made directly in a branch are detected.
    pub udba: Udba,
    pub read_only: bool,
    /// The policy that chooses the branch for a copy-up.
    pub copy_up: CopyUp,
    /// `sum`: `statfs` adds up all branches instead of reporting the topmost.
    pub sum: bool,
    /// `diropq=a`: every new or renamed directory is made opaque.
    pub always_opaque: bool,
    /// `noplink`: a copy-up breaks hard links.
    pub no_plink: bool,
    /// `shwh`: whiteouts and other reserved names are visible.
    pub show_whiteouts: bool,
}

/// The branches and options of a union at one moment.
pub struct Shape<B: Branch> {
    pub members: Vec<Arc<Member<B>>>,
    pub settings: Settings,
    next_id: u32,
}

/// The state that the change lock protects.
#[derive(Default)]
pub struct Changes {
    /// The counter for temporary names.
    temporary: u16,
    /// The number of files created so far, which drives round-robin placement.
    turn: usize,
    /// Maps each branch id to the branch's cached free bytes and the time at which that value
    /// expires.
    free: HashMap<u32, (u64, u64)>,
}

/// A guard for the change lock. The union's generation counter is incremented when the lock is
/// taken and again when it is released. Each increment invalidates cached listings and attributes.
struct Changing<'a> {
    changes: MutexGuard<'a, Changes>,
    generation: &'a AtomicU64,
}

impl Deref for Changing<'_> {
    type Target = Changes;

    fn deref(&self) -> &Changes {
        &self.changes
    }
}

impl DerefMut for Changing<'_> {
    fn deref_mut(&mut self) -> &mut Changes {
        &mut self.changes
    }
}

impl Drop for Changing<'_> {
    fn drop(&mut self) {
        self.generation.fetch_add(1, Relaxed);
    }
}

/// A union. All operations are safe from any thread.
pub struct Union<B: Branch> {
    pub at: String,
    shape: RwLock<Shape<B>>,
    table: Mutex<Table<B>>,
    change: Mutex<Changes>,
    /// Incremented whenever a change starts or ends. Cached data is valid for one generation.
    generation: AtomicU64,
    host: Box<dyn Host>,
    /// Pseudo-links, by the key of the hard-linked lower file that was copied up.
    plinks: RwLock<HashMap<Key, plink::Plink<B>>>,
    /// The nodes whose files were opened most recently, for limiting the number of open files.
    recent: Mutex<VecDeque<Weak<Node<B>>>>,
}

impl<B: Branch> Union<B> {
    /// Creates a union without branches. [`Union::mount`] adds them.
    pub fn new(at: &str, host: Box<dyn Host>) -> Self {
        let shape = Shape { members: Vec::new(), settings: Settings::default(), next_id: 1 };
        Self {
            at: at.to_owned(),
            shape: RwLock::new(shape),
            table: Mutex::default(),
            change: Mutex::default(),
            generation: AtomicU64::new(0),
            host,
            plinks: RwLock::default(),
            recent: Mutex::default(),
        }
    }

    /// Takes the change lock.
    fn changing(&self) -> Changing<'_> {
        let changes = self.change.lock();
        self.generation.fetch_add(1, Relaxed);
        Changing { changes, generation: &self.generation }
    }

    pub fn settings(&self) -> Settings {
        self.shape.read().settings.clone()
    }

    /// Returns the current branches, topmost first.
    pub fn members(&self) -> Vec<Arc<Member<B>>> {
        self.shape.read().members.clone()
    }

    /// Returns all nodes that are currently referenced.
    pub fn nodes(&self) -> Vec<Arc<Node<B>>> {
        self.table.lock().all()
    }

    /// Reports an event if anyone is listening.
    fn emit(&self, event: impl FnOnce() -> UnionEvent) {
        if self.host.is_watched() {
            self.host.tell(event());
        }
    }
}
