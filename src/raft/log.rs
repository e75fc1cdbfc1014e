//! The log (Figure 2, §5.3), in memory.
//!
//! The entries have consecutive indexes. Entries that a snapshot replaced (§7) are removed, and the
//! log then starts after `base`, the snapshot's lastIncludedIndex. The term of `base` is kept for
//! the AppendEntries consistency check. A log without a snapshot has the base (0, 0), so the check
//! needs no special case for the first entry.
//!
//! The log does no I/O. Changes are passed to the driver as [`super::effects::Persist`].

use std::collections::VecDeque;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::event::{Index, Term};
use super::message::Entry;

/// "The last included index and term … and the state machine state" (§7).
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Snapshot {
    /// lastIncludedIndex: the last entry that the snapshot replaces.
    pub index: Index,
    /// lastIncludedTerm: that entry's term.
    pub term: Term,
    /// The encoded state machine. The log does not interpret it.
    pub data: Bytes,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Log {
    base: (Index, Term),
    entries: VecDeque<Entry>,
}

impl Log {
    /// Creates a log from stored entries. `base` is the last index and term of the snapshot that
    /// precedes them, or (0, 0) if there is none.
    ///
    /// # Panics
    /// If the indexes are not consecutive, which means that the storage is corrupt.
    pub fn new(base: (Index, Term), entries: Vec<Entry>) -> Self {
        for (entry, expected) in entries.iter().zip(base.0 + 1..) {
            assert_eq!(entry.index, expected, "the log on disk has a gap");
        }
        Self { base, entries: entries.into() }
    }

    /// lastIncludedIndex and lastIncludedTerm of the snapshot before the log; (0, 0) if there is
    /// none.
    pub fn base(&self) -> (Index, Term) {
        self.base
    }

    /// Returns the index of the first entry. For an empty log, this is the index of the next entry
    /// to be appended.
    pub fn first_index(&self) -> Index {
        self.base.0 + 1
    }

    /// Returns the index of the last entry, or the snapshot's last index if the log is empty.
    pub fn last_index(&self) -> Index {
        self.base.0 + self.entries.len() as Index
    }

    /// Returns the term of the last entry, or the snapshot's last term if the log is empty.
    pub fn last_term(&self) -> Term {
        self.entries.back().map_or(self.base.1, |e| e.term)
    }

    /// Returns the term of the entry or base at `index`, or `None` if the index is outside the log.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        if index == self.base.0 { Some(self.base.1) } else { self.get(index).map(|e| e.term) }
    }

    pub fn get(&self, index: Index) -> Option<&Entry> {
        let offset = index.checked_sub(self.first_index())?;
        self.entries.get(usize::try_from(offset).ok()?)
    }

    /// Returns the existing entries from `from` to `to`, inclusive.
    pub fn range(&self, from: Index, to: Index) -> impl DoubleEndedIterator<Item = &Entry> {
        let offset = |index: Index| {
            (index.saturating_sub(self.first_index()) as usize).min(self.entries.len())
        };
        let (from, to) = (offset(from), offset((to + 1).max(self.first_index())));
        self.entries.range(from..to.max(from))
    }

    /// Returns the entries for one message, starting at `from`: at most `count` entries and about
    /// `bytes` bytes. The first entry is included whatever its size.
    pub fn batch(&self, from: Index, count: usize, bytes: usize) -> Vec<Entry> {
        let mut sum = 0;
        let fits = |entry: &&Entry| {
            let fits = sum == 0 || sum + entry.size() <= bytes;
            sum += entry.size();
            fits
        };
        self.range(from, self.last_index()).take(count).take_while(fits).cloned().collect()
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Entry> + ExactSizeIterator {
        self.entries.iter()
    }

    pub fn push(&mut self, entry: Entry) {
        assert_eq!(entry.index, self.last_index() + 1, "entries follow each other without a gap");
        self.entries.push_back(entry);
    }

    /// Removes the entry at `from` and all that follow it (§5.3).
    pub fn truncate(&mut self, from: Index) {
        assert!(from > self.base.0, "entries in a snapshot are never removed");
        self.entries.truncate((from - self.first_index()) as usize);
    }

    /// Returns the first index that has the same term as `index` (the conflict hint of §5.3).
    pub fn first_of_term(&self, index: Index) -> Index {
        let Some(term) = self.term_at(index) else { return self.last_index() + 1 };
        let earlier = self.range(self.first_index(), index).rev();
        index + 1 - earlier.take_while(|e| e.term == term).count() as Index
    }

    /// Whether a candidate's log is at least as up-to-date as this one (§5.4.1): "If the logs have
    /// last entries with different terms, then the log with the later term is more up-to-date. If
    /// the logs end with the same term, then whichever log is longer is more up-to-date."
    pub fn is_up_to_date(&self, last_log_index: Index, last_log_term: Term) -> bool {
        (last_log_term, last_log_index) >= (self.last_term(), self.last_index())
    }

    /// Removes the entries up to and including `index`, which a snapshot now contains (§7).
    pub fn compact(&mut self, index: Index) {
        let Some(term) = self.term_at(index) else { return };
        self.entries.drain(..(index - self.base.0) as usize);
        self.base = (index, term);
    }

    /// Makes the log start after an installed snapshot. If the log has an entry with the snapshot's
    /// last index and term, later entries are kept (§7: "retain log entries following it").
    pub fn install(&mut self, index: Index, term: Term) {
        if self.term_at(index) == Some(term) {
            self.compact(index);
        } else {
            *self = Self { base: (index, term), entries: VecDeque::new() };
        }
    }
}
