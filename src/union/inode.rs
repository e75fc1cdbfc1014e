//! Nodes: the union's state for each object that the kernel references.
//!
//! A node is one file or merged directory with a stable inode number. It records its known names
//! and the branch that serves it (its *top*). A directory node also records the branch directories
//! that are merged into it (its *places*), topmost first. The table finds a node by its number or
//! by the key (device and inode) of any of its copies. Hard links therefore share one node, and a
//! file keeps its node across a copy-up.
//!
//! **Inode numbers.** The union computes an inode number from the inode number on the branch, and
//! puts a small id for the device (its *slot*) in the upper 16 bits. The union therefore needs no
//! large table like AUFS's xino. Only exceptions (copied-up files and collisions) are stored.
//! Numbers are stable while the union is mounted.

use parking_lot::{Mutex, RwLock};
use std::collections::HashMap;
use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::{
    AtomicBool, AtomicU8, AtomicU32, AtomicU64, AtomicUsize, Ordering::Relaxed,
};

use super::branch::{Branch, Key, Kind, Stat};
pub use super::branch::{BranchDir, BranchDirs, Member};
use super::merged_listing::Listing;

/// The inode number of the union's root directory.
pub const ROOT: u64 = 1;

/// One object of the union.
pub struct Node<B: Branch> {
    pub ino: u64,
    pub kind: Kind,
    /// The reference count: lookups that have not been forgotten yet.
    pub lookups: AtomicU64,
    pub state: RwLock<State<B>>,
    /// The directory's most recent merged listing.
    pub listing: Mutex<Option<Arc<Listing<B>>>>,
    /// The watcher's record of which of this directory's places (branch directories) are watched.
    /// The initial value is 0.
    pub watched: AtomicUsize,
    /// Whether a directory has a default ACL: 0 unknown, 1 no, 2 yes.
    pub default_acl: AtomicU8,
    /// Whether the file was written since the last call of [`super::Union::rest`].
    pub wrote: AtomicBool,
    /// Whether the kernel may have cached pages of the file's content.
    pub paged: AtomicBool,
    /// The number of this directory's entries that the kernel has requested individually since the
    /// kernel last read the directory's listing.
    pub singly: AtomicU32,
    /// Held during a copy-up, so that the object is copied only once.
    pub copying: Mutex<()>,
    /// Whether the kernel has the branch file open with passthrough. Such a file cannot be copied
    /// up.
    pub(crate) pinned: AtomicBool,
}

/// An open branch file.
pub struct Opened<B: Branch> {
    pub file: Arc<B::File>,
    pub writable: bool,
}

impl<B: Branch> Clone for Opened<B> {
    fn clone(&self) -> Self {
        Self { file: self.file.clone(), writable: self.writable }
    }
}

/// The mutable part of a node.
pub struct State<B: Branch> {
    /// The node's known names. A node without names was removed, and exists only while it is
    /// referenced.
    pub names: Vec<(Arc<Node<B>>, OsString)>,
    pub top: Arc<Member<B>>,
    pub key: Key,
    /// A directory's copies; empty for anything else.
    pub places: BranchDirs<B>,
    /// The branch on which a whiteout or opaque marker stopped the merge of this directory or of
    /// one of its ancestors. Branches below that one are not visible.
    pub floor: Option<Arc<Member<B>>>,
    /// The open branch file, kept for the next read or write.
    pub file: Option<Opened<B>>,
    /// For a pseudo-link, the location of the top copy. The names still refer to the old file.
    pub anchor: Option<(B::Dir, OsString)>,
    pub last: Option<Last>,
}

/// Cached attributes of an object.
#[derive(Debug, Clone, Copy)]
pub enum Last {
    /// The attributes of a file on a read-only branch, with the union's generation (its change
    /// counter) at which they were read. They are valid only for that generation, except on an `rr`
    /// branch, where they are always valid.
    Seen(u64, Stat),
    /// The last known attributes of an object that was removed and cannot be kept open.
    Ghost(Stat),
}

impl<B: Branch> Node<B> {
    /// Creates a node without references.
    pub fn new(ino: u64, kind: Kind, state: State<B>) -> Self {
        Self {
            ino,
            kind,
            lookups: AtomicU64::new(0),
            state: RwLock::new(state),
            listing: Mutex::new(None),
            watched: AtomicUsize::new(0),
            default_acl: AtomicU8::new(0),
            wrote: AtomicBool::new(false),
            paged: AtomicBool::new(false),
            singly: AtomicU32::new(0),
            copying: Mutex::new(()),
            pinned: AtomicBool::new(false),
        }
    }

    /// A directory's merged copies.
    pub fn places(&self) -> BranchDirs<B> {
        self.state.read().places.clone()
    }

    /// The copy of a directory on one branch.
    pub fn place_on(&self, member: &Member<B>) -> Option<BranchDir<B>> {
        self.state.read().places.iter().find(|p| p.member.id == member.id).cloned()
    }

    /// The first name, with its directory.
    pub fn name(&self) -> Option<(Arc<Node<B>>, OsString)> {
        self.state.read().names.first().cloned()
    }

    /// The path within the union, as far as it is known.
    pub fn path(&self) -> String {
        let mut names = Vec::new();
        let mut at = self.name();
        while let Some((parent, name)) = at {
            names.push(name.to_string_lossy().into_owned());
            at = parent.name();
        }
        names.iter().rev().fold(String::new(), |path, name| path + "/" + name)
    }

    /// The path of a name in this directory.
    pub fn path_of(&self, name: &OsStr) -> String {
        format!("{}/{}", self.path(), name.to_string_lossy())
    }

    /// Returns true if this directory is `other` or a descendant of it.
    pub fn is_within(&self, other: &Node<B>) -> bool {
        let mut at = self.name();
        let mut inside = self.ino == other.ino;
        while let (false, Some((parent, _))) = (inside, at) {
            inside = parent.ino == other.ino;
            at = parent.name();
        }
        inside
    }
}

/// All referenced nodes, and the inode numbers that must be stored because they cannot be computed.
pub struct Table<B: Branch> {
    nodes: HashMap<u64, Arc<Node<B>>>,
    by_key: HashMap<Key, Arc<Node<B>>>,
    numbers: HashMap<Key, u64>,
    slots: HashMap<u64, u64>,
    clashes: u64,
}

impl<B: Branch> Default for Table<B> {
    fn default() -> Self {
        let (nodes, by_key) = (HashMap::default(), HashMap::default());
        Self { nodes, by_key, numbers: HashMap::default(), slots: HashMap::default(), clashes: 0 }
    }
}

/// The number of low bits that hold the branch's inode number. The remaining bits hold the device's
/// slot.
const INO_BITS: u32 = 48;

impl<B: Branch> Table<B> {
    /// Returns the node with this inode number.
    pub fn get(&self, ino: u64) -> Option<Arc<Node<B>>> {
        self.nodes.get(&ino).cloned()
    }

    /// Returns the node that has a copy with this key.
    pub fn by_key(&self, key: Key) -> Option<Arc<Node<B>>> {
        self.by_key.get(&key).cloned()
    }

    /// Returns the union's inode number for a key.
    pub fn number(&mut self, key: Key) -> u64 {
        if let Some(number) = self.numbers.get(&key) {
            return *number;
        }
        let next = self.slots.len() as u64 + 1;
        let slot = *self.slots.entry(key.dev).or_insert(next);
        if key.ino >> INO_BITS == 0 && slot < 0x7fff {
            return slot << INO_BITS | key.ino;
        }
        self.exception(key)
    }

    /// Assigns a separate inode number to a key whose computed number is already in use.
    pub fn exception(&mut self, key: Key) -> u64 {
        self.clashes += 1;
        let number = 0x7fff << INO_BITS | self.clashes;
        self.numbers.insert(key, number);
        number
    }

    pub fn insert(&mut self, node: &Arc<Node<B>>, keys: impl IntoIterator<Item = Key>) {
        self.nodes.insert(node.ino, node.clone());
        keys.into_iter().for_each(|key| drop(self.by_key.insert(key, node.clone())));
    }

    /// Associates another key with a node and with the node's inode number.
    pub fn tie(&mut self, node: &Arc<Node<B>>, key: Key) {
        if self.number(key) != node.ino {
            self.numbers.insert(key, node.ino);
        }
        self.by_key.insert(key, node.clone());
    }

    /// Removes the association of a key with `node`.
    pub fn untie(&mut self, node: &Node<B>, key: Key) {
        if self.by_key.get(&key).is_some_and(|n| std::ptr::eq(&**n, node)) {
            self.by_key.remove(&key);
        }
    }

    /// Forgets a key whose object was deleted, because the branch may reuse the key.
    pub fn bury(&mut self, node: &Node<B>, key: Key) {
        self.untie(node, key);
        self.numbers.remove(&key);
    }

    /// Forgets the stored inode number of a key whose object was deleted.
    pub fn unnumber(&mut self, key: Key) {
        self.numbers.remove(&key);
    }

    /// Drops `count` references. Returns the node if that removed it from the table.
    pub fn forget(&mut self, ino: u64, count: u64) -> Option<Arc<Node<B>>> {
        if ino == ROOT {
            return None;
        }
        let node = self.nodes.get(&ino)?;
        let before = node.lookups.fetch_sub(count.min(node.lookups.load(Relaxed)), Relaxed);
        if before > count {
            return None;
        }
        let node = self.nodes.remove(&ino)?;
        let state = node.state.read();
        let keys: Vec<Key> = state.places.iter().map(|p| p.key).chain([state.key]).collect();
        drop(state);
        keys.iter().for_each(|key| self.untie(&node, *key));
        Some(node)
    }

    pub fn all(&self) -> Vec<Arc<Node<B>>> {
        self.nodes.values().cloned().collect()
    }
}
