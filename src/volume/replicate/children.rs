//! Subsets of the bricks in a replica set (AFR's children).

use std::fmt;
use std::ops::{BitAnd, BitOr, Sub};

/// A bit mask of bricks, by their index in the replica set. It holds at most 32.
#[derive(Clone, Copy, PartialEq, Eq, Default, Hash)]
pub struct Kids(u32);

impl Kids {
    pub const NONE: Self = Self(0);

    pub fn first(n: usize) -> Self {
        (0..n).collect()
    }

    pub fn one(i: usize) -> Self {
        Self(1 << i)
    }

    pub fn has(self, i: usize) -> bool {
        i < 32 && self.0 & (1 << i) != 0
    }

    pub fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = usize> {
        (0..32).filter(move |i| self.has(*i))
    }
}

impl FromIterator<usize> for Kids {
    fn from_iter<T: IntoIterator<Item = usize>>(iter: T) -> Self {
        Self(iter.into_iter().fold(0, |bits, i| bits | 1 << i))
    }
}

impl BitOr for Kids {
    type Output = Self;
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitAnd for Kids {
    type Output = Self;
    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

impl Sub for Kids {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}

impl fmt::Debug for Kids {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}
