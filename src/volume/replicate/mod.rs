//! # Replication: every copy is written by the client, and those that got it remember who did not
//!
//! There is no primary. A client changes all copies of a file itself, in one **transaction**: lock on every copy that is up, note that
//! something is begun (`dirty`), do it everywhere at once, note who missed it, unlock. Who missed it is written down on those
//! that did not: `trusted.afr.gv0-client-2 = 1 0 0` on brick 0 says "brick 2 missed one batch of writes". A copy that nobody
//! accuses may be read and is what heals the others; when copies accuse each other, that is **split-brain**, and nobody
//! can say which is right but a person.
//!
//! This module is the reasoning, as plain functions: which copies may be read ([`Blames`]), whether enough of them are up
//! ([`Shape::suffices`]), what a transaction writes down before and after ([`changelog`]), which answer to believe ([`outcome`]).
//!
//! Left out: locks on parts of a file (a whole file is locked), arbiters.

mod changelog;
mod children;
mod outcome;
mod sources;

pub use changelog::{accuse, after, before, newborn};
pub use children::Kids;
pub use outcome::{Verdict, verdict};
pub use sources::Blames;

use super::definition::Volume;
use super::options;

/// What is fixed about a replica set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shape {
    /// The clients' names of its bricks, in order: `gv0-client-3`.
    pub slots: Vec<String>,
    /// Whether the greater part must be reachable before anything is read or written (`cluster.quorum-type`); else one is enough:
    /// available, and prone to split-brain.
    pub quorum: bool,
}

impl Shape {
    pub fn of(volume: &Volume, set: usize) -> Self {
        let replica = volume.replica.max(1);
        let quorum = replica > 1 && options::value(volume, "cluster.quorum-type") == "auto";
        Self {
            slots: (set * replica..(set + 1) * replica).map(|n| volume.client_name(n)).collect(),
            quorum,
        }
    }

    pub fn count(&self) -> usize {
        self.slots.len()
    }

    pub fn all(&self) -> Kids {
        Kids::first(self.count())
    }

    /// Whether these are enough to work with: more than half, or half if the first brick is among them.
    pub fn suffices(&self, up: Kids) -> bool {
        let half = up.count() * 2 == self.count() && up.has(0);
        if self.quorum { up.count() * 2 > self.count() || half } else { !up.is_empty() }
    }
}

#[cfg(test)]
mod tests {
    use super::sources::tests::shape;
    use super::*;

    /// The table of the reference: who works with which bricks up.
    #[test]
    fn the_table_of_the_manual() {
        let kids = |list: &[usize]| list.iter().copied().collect::<Kids>();
        assert!(shape(3).suffices(kids(&[1, 2])) && !shape(3).suffices(kids(&[0])));
        assert!(shape(2).suffices(kids(&[0])), "half, and the first is among them");
        assert!(!shape(2).suffices(kids(&[1])), "half without the first");
        let none = Shape { quorum: false, ..shape(3) };
        assert!(none.suffices(kids(&[2])) && !none.suffices(Kids::NONE));
    }
}
