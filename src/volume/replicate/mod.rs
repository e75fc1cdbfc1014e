//! # The rules of replication (AFR)
//!
//! There is no primary. The client changes all replicas itself, in one **transaction**: lock every
//! replica that is up, mark them dirty (pre-op), apply the change in parallel, record which
//! replicas missed it (post-op) and unlock. The record is kept on the replicas that succeeded:
//! `trusted.afr.gv0-client-2 = 1 0 0` on brick 0 means that brick 2 missed one batch of writes.
//! Brick 0 is then said to **blame** brick 2. A replica that is not blamed may be read and is a
//! source for self-heal. If the replicas blame each other, the file is in **split-brain**.
//!
//! An **arbiter** is a third brick that stores names, metadata and counters but no data. It counts
//! towards quorum, but is never a source of data.
//!
//! This module holds the rules as pure functions: which replicas may be read ([`Blames`]), quorum
//! ([`Shape::suffices`]), the changelog ([`before`], [`after`], [`accuse`]) and the outcome of a
//! change ([`verdict`]). Transactions lock whole files, not byte ranges.

mod changelog;
mod children;
mod outcome;
mod sources;

pub use changelog::{accuse, after, before, newborn};
pub use children::Kids;
pub use outcome::{Verdict, verdict};
pub use sources::Blames;

use super::definition::Volume;
use super::options::{Quorum, Settings};

/// The configuration of a replica set.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Shape {
    /// The client names of its bricks in order, such as `gv0-client-3`.
    pub slots: Vec<String>,
    /// Whether reads and writes need a majority (`cluster.quorum-type auto`). Otherwise one brick
    /// is enough, which is more available but prone to split-brain.
    pub quorum: bool,
    /// The number of bricks required by `cluster.quorum-type fixed`. It overrides `quorum`.
    pub quorum_count: Option<usize>,
    /// The bricks that store no file data.
    pub arbiters: Kids,
}

impl Shape {
    pub fn of(volume: &Volume, set: usize) -> Self {
        let replica = volume.replica.max(1);
        let quorum = Settings::of(volume).quorum;
        Self {
            slots: (set * replica..(set + 1) * replica).map(|n| volume.client_name(n)).collect(),
            quorum: quorum == Quorum::Auto,
            quorum_count: if let Quorum::Fixed(count) = quorum { Some(count) } else { None },
            arbiters: (0..replica).filter(|i| volume.is_arbiter(set * replica + i)).collect(),
        }
    }

    pub fn count(&self) -> usize {
        self.slots.len()
    }

    pub fn all(&self) -> Kids {
        Kids::first(self.count())
    }

    /// Returns true if these bricks form a quorum. A majority is more than half, or exactly half
    /// including the first brick.
    pub fn suffices(&self, up: Kids) -> bool {
        if let Some(count) = self.quorum_count {
            return up.count() >= count;
        }
        let half = up.count() * 2 == self.count() && up.has(0);
        if self.quorum { up.count() * 2 > self.count() || half } else { !up.is_empty() }
    }
}

#[cfg(test)]
mod tests {
    use super::sources::tests::shape;
    use super::*;

    #[test]
    fn auto_quorum_needs_a_majority_or_half_with_the_first_brick() {
        let kids = |list: &[usize]| list.iter().copied().collect::<Kids>();
        assert!(shape(3).suffices(kids(&[1, 2])) && !shape(3).suffices(kids(&[0])));
        assert!(shape(2).suffices(kids(&[0])), "half, and the first is among them");
        assert!(!shape(2).suffices(kids(&[1])), "half without the first");
        let none = Shape { quorum: false, ..shape(3) };
        assert!(none.suffices(kids(&[2])) && !none.suffices(Kids::NONE));
    }

    #[test]
    fn fixed_quorum_counts_bricks() {
        let fixed = |count| Shape { quorum_count: Some(count), ..shape(3) };
        assert!(fixed(1).suffices(Kids::one(2)));
        assert!(!fixed(3).suffices(Kids::first(2)) && fixed(3).suffices(Kids::first(3)));
    }
}
