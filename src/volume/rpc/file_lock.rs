//! Byte-range locks taken by applications with fcntl(2) or flock(2).

use serde::{Deserialize, Serialize};

/// A lock on the bytes from `start` to `end`, inclusive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileLock {
    pub start: u64,
    pub end: u64,
    pub exclusive: bool,
    /// The process that took the lock, as reported by `F_GETLK`.
    pub pid: u32,
}

impl FileLock {
    /// Returns true if the two locks would conflict when held by different owners.
    pub(crate) fn conflicts_with(&self, other: &Self) -> bool {
        (self.exclusive || other.exclusive) && self.start <= other.end && other.start <= self.end
    }

    /// Returns one owner's locks after it unlocks the bytes from `start` to `end`.
    pub(crate) fn without(locks: &[Self], start: u64, end: u64) -> Vec<Self> {
        let remainders = |lock: &Self| {
            let before =
                (lock.start < start).then(|| Self { end: lock.end.min(start - 1), ..*lock });
            let after = (lock.end > end).then(|| Self { start: lock.start.max(end + 1), ..*lock });
            before.into_iter().chain(after)
        };
        locks.iter().flat_map(remainders).collect()
    }

    /// Returns one owner's locks after it takes this lock. Adjacent locks of one type are merged.
    pub(crate) fn added_to(self, locks: &[Self]) -> Vec<Self> {
        let mut all = Self::without(locks, self.start, self.end);
        all.push(self);
        all.sort_by_key(|lock| lock.start);
        all.dedup_by(|next, previous| {
            let joins = previous.exclusive == next.exclusive && previous.end + 1 == next.start;
            if joins {
                previous.end = next.end;
            }
            joins
        });
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lock(start: u64, end: u64, exclusive: bool) -> FileLock {
        FileLock { start, end, exclusive, pid: 1 }
    }

    #[test]
    fn locks_split_and_merge_as_in_posix() {
        let whole = [lock(0, u64::MAX, true)];
        let split = lock(10, 19, false).added_to(&whole);
        assert_eq!(split, [lock(0, 9, true), lock(10, 19, false), lock(20, u64::MAX, true)]);
        assert_eq!(lock(5, 25, true).added_to(&split), whole);
        assert_eq!(FileLock::without(&split, 0, 14), [lock(15, 19, false), split[2]]);
        assert_eq!(FileLock::without(&split, 0, u64::MAX), []);
    }

    #[test]
    fn only_overlapping_locks_with_a_writer_conflict() {
        assert!(lock(0, 9, true).conflicts_with(&lock(9, 20, false)));
        assert!(!lock(0, 9, true).conflicts_with(&lock(10, 20, true)));
        assert!(!lock(0, 9, false).conflicts_with(&lock(0, 9, false)));
    }
}
