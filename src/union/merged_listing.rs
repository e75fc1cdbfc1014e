//! The merged listing of a directory.
//!
//! The branches are read from the top down. Each name is listed once, from the topmost branch that
//! has it, unless a whiteout on a higher branch hides it. An entry's cookie is a hash of its name,
//! and the listing is sorted by cookie. Reading can therefore resume at any cookie after the
//! directory has changed, and an entry that existed throughout is returned exactly once.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

use xxhash_rust::xxh64::xxh64;

use super::branch::BranchDirs;
use super::branch::{Branch, Kind, Result};
use super::reserved_names;

/// One name of a merged directory.
#[derive(Debug, Clone, Copy)]
pub struct Item {
    /// The offset at which to resume after this entry. It is greater than [`FIRST_COOKIE`].
    pub cookie: u64,
    /// The entry's inode number in the union.
    pub ino: u64,
    /// The offset and length of the entry's name in the listing's buffer.
    start: u32,
    length: u8,
    place: u16,
    what: What,
}

/// The type of a raw entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum What {
    /// An ordinary entry. The type is `None` if the file system does not report it.
    Entry(Option<Kind>),
    /// A whiteout, which hides the name on lower branches.
    Whiteout,
}

impl Item {
    /// Returns the file type, or `None` if the file system does not report it.
    pub fn kind(&self) -> Option<Kind> {
        if let What::Entry(kind) = self.what { kind } else { None }
    }

    /// Returns the index of the place (branch directory) that serves this entry.
    pub fn place(&self) -> usize {
        usize::from(self.place)
    }
}

/// Cookies up to this value are reserved for `.` and `..`.
pub const FIRST_COOKIE: u64 = 16;

/// A snapshot of a merged directory, sorted by cookie.
pub struct Listing<B: Branch> {
    pub(super) merged: Merged,
    /// The places that were merged.
    pub(super) places: BranchDirs<B>,
    /// The union's generation when the listing was built. See `Union::lookup_listed`.
    pub(super) generation: u64,
}

impl<B: Branch> Listing<B> {
    pub fn items(&self) -> &[Item] {
        &self.merged.items
    }

    /// The entries after a cookie.
    pub fn after(&self, cookie: u64) -> &[Item] {
        &self.items()[self.items().partition_point(|item| item.cookie <= cookie)..]
    }

    pub fn name(&self, item: &Item) -> &OsStr {
        self.merged.name(item)
    }
}

/// The merged entries, with all names in one buffer.
#[derive(Default)]
pub(super) struct Merged {
    bytes: Vec<u8>,
    pub(super) items: Vec<Item>,
}

impl Merged {
    /// Returns true if no name is visible.
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Returns the visible names, each with the index of the place that serves it.
    pub fn names(&self) -> impl Iterator<Item = (usize, &OsStr)> {
        self.items.iter().map(|item| (item.place(), self.name(item)))
    }

    fn name(&self, item: &Item) -> &OsStr {
        let start = item.start as usize;
        OsStr::from_bytes(&self.bytes[start..start + usize::from(item.length)])
    }

    fn push(&mut self, name: &OsStr, place: usize, ino: u64, what: What) {
        let (start, length, place) = (self.bytes.len() as u32, name.len() as u8, place as u16);
        self.bytes.extend_from_slice(name.as_bytes());
        let cookie = (xxh64(name.as_bytes(), 0) >> 1).max(FIRST_COOKIE + 1);
        self.items.push(Item { cookie, ino, start, length, place, what });
    }

    /// Returns the sort key for entries that have the same cookie.
    fn rank(&self, item: &Item) -> (&OsStr, u16, bool) {
        (self.name(item), item.place, item.what == What::Whiteout)
    }

    /// Sorts the entries by cookie and keeps only the visible ones. For each name, the topmost
    /// entry or whiteout decides, and an entry wins over a whiteout on the same branch.
    fn settle(&mut self) {
        let mut items = std::mem::take(&mut self.items);
        items.sort_unstable_by_key(|item| item.cookie);
        let runs = items.chunk_by_mut(|a, b| a.cookie == b.cookie);
        runs.for_each(|run| run.sort_unstable_by(|a, b| self.rank(a).cmp(&self.rank(b))));
        items.dedup_by(|later, earlier| {
            later.cookie == earlier.cookie && self.name(later) == self.name(earlier)
        });
        items.retain(|item| item.what != What::Whiteout);
        separate_collisions(&mut items);
        self.items = items;
    }
}

/// Merges the entries of several places.
pub(super) fn merge<B: Branch>(places: &BranchDirs<B>) -> Result<Merged> {
    merge_with(places, false)
}

/// Merges the entries of several places. With `show_whiteouts`, reserved names are listed too.
pub(super) fn merge_with<B: Branch>(
    places: &BranchDirs<B>,
    show_whiteouts: bool,
) -> Result<Merged> {
    let mut merged = Merged::default();
    for (index, place) in places.iter().enumerate() {
        let hiding = place.member.honours_whiteouts();
        place.member.branch.list(&place.dir, &mut |entry| {
            if reserved_names::is_reserved(entry.name) {
                if let (true, Some(hidden)) = (hiding, reserved_names::hidden_by(entry.name)) {
                    merged.push(hidden, index, entry.ino, What::Whiteout);
                }
                if !show_whiteouts {
                    return;
                }
            }
            merged.push(entry.name, index, entry.ino, What::Entry(entry.kind));
        })?;
    }
    merged.settle();
    Ok(merged)
}

/// Assigns consecutive cookies, in name order, to names whose hashes collide.
fn separate_collisions(items: &mut [Item]) {
    for i in 1..items.len() {
        if items[i].cookie <= items[i - 1].cookie {
            items[i].cookie = items[i - 1].cookie + 1;
        }
    }
}
