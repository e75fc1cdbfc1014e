//! The blame matrix of one inode, and the sources that follow from it.

use super::{Kids, Shape};
use crate::volume::rpc::Inode;
use crate::volume::xattr::{Kind, Pending};

/// The pending counters of all replicas of one inode. `of[i][j]` holds the counters with which
/// replica `i` blames replica `j`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Blames {
    of: Vec<Vec<Pending>>,
    /// Each replica's dirty counters.
    dirty: Vec<Pending>,
    /// The replicas that answered.
    present: Kids,
    arbiters: Kids,
}

impl Blames {
    /// Builds the matrix. An item is `None` if the brick did not answer or lacks the inode.
    pub fn new<'a>(shape: &Shape, copies: impl IntoIterator<Item = Option<&'a Inode>>) -> Self {
        let copies: Vec<Option<&Inode>> = copies.into_iter().collect();
        let slot = |copy: Option<&Inode>, name: &str| {
            copy.and_then(|c| c.blame.iter().find(|(n, _)| n == name))
                .map_or(Pending::default(), |(_, p)| *p)
        };
        Self {
            arbiters: shape.arbiters,
            of: copies
                .iter()
                .map(|c| shape.slots.iter().map(|name| slot(*c, name)).collect())
                .collect(),
            dirty: copies.iter().map(|c| slot(*c, "dirty")).collect(),
            present: copies
                .iter()
                .enumerate()
                .filter(|(_, c)| c.is_some())
                .map(|(i, _)| i)
                .collect(),
        }
    }

    pub fn present(&self) -> Kids {
        self.present
    }

    /// Returns the counters with which replica `i` blames replica `j`.
    pub fn pending(&self, i: usize, j: usize) -> Pending {
        self.of.get(i).and_then(|row| row.get(j)).copied().unwrap_or_default()
    }

    /// Returns the dirty counters of replica `i`.
    pub fn dirty(&self, i: usize) -> Pending {
        self.dirty.get(i).copied().unwrap_or_default()
    }

    /// Returns the replicas that blame themselves. Their blame of others is ignored.
    fn self_accused(&self, kind: Kind) -> Kids {
        self.present.iter().filter(|i| self.pending(*i, *i).get(kind) > 0).collect()
    }

    /// Returns the replicas that blame themselves, and the replicas that are blamed by a replica
    /// that does not blame itself. The result may include bricks that are down.
    pub fn accused(&self, kind: Kind) -> Kids {
        let witnesses = self.present - self.self_accused(kind);
        let by = |i: usize| {
            (0..self.of.len()).filter(move |j| *j != i && self.pending(i, *j).get(kind) > 0)
        };
        witnesses.iter().flat_map(by).collect::<Kids>() | self.self_accused(kind)
    }

    /// Returns the unblamed replicas.
    pub fn sources(&self, kind: Kind) -> Kids {
        self.present - self.accused(kind)
    }

    /// Returns the replicas that may be read, which for data excludes arbiters. Fails with EIO in a
    /// split-brain, or with ENOTCONN if the good replicas are down.
    pub fn readable(&self, kind: Kind) -> Result<Kids, i32> {
        let sources = self.sources(kind) - self.ineligible(kind);
        if !sources.is_empty() {
            return Ok(sources);
        }
        Err(if self.is_split(kind) { libc::EIO } else { libc::ENOTCONN })
    }

    /// Returns true if every replica that answered is blamed by another that answered. For data, an
    /// unblamed arbiter does not prevent a split-brain, because an arbiter cannot be the source.
    pub fn is_split(&self, kind: Kind) -> bool {
        let accused =
            |j: usize| self.present.iter().any(|i| i != j && self.pending(i, j).get(kind) > 0);
        let candidates = self.present - self.ineligible(kind);
        candidates.count() > 1 && candidates.iter().all(accused)
    }

    /// Returns the bricks that cannot be a source for this kind of change. For data, these are the
    /// arbiters. For the other kinds, there are none.
    pub(crate) fn ineligible(&self, kind: Kind) -> Kids {
        if kind == Kind::Data { self.arbiters } else { Kids::NONE }
    }

    /// Returns true if the replicas that answered can be trusted to include the latest version.
    ///
    /// Those replicas must form a quorum. A brick that lacks the inode counts towards the quorum
    /// only if it is blamed for missing the inode. If it is not blamed, the brick may be new and
    /// empty, or the inode may have been deleted.
    pub(crate) fn has_quorum(&self, shape: &Shape, absent: Kids) -> bool {
        let blamed =
            self.accused(Kind::Data) | self.accused(Kind::Metadata) | self.accused(Kind::Entry);
        !self.present.is_empty() && shape.suffices(self.present | (absent & blamed))
    }

    /// Returns true if no replica is blamed or dirty.
    pub fn is_clean(&self) -> bool {
        let zero = |i: usize| {
            self.dirty(i).is_zero() && (0..self.of.len()).all(|j| self.pending(i, j).is_zero())
        };
        self.present.iter().all(zero)
    }

    /// Returns true if any replica is blamed or dirty for this kind of change.
    pub fn needs(&self, kind: Kind) -> bool {
        !self.accused(kind).is_empty() || self.present.iter().any(|i| self.dirty(i).get(kind) > 0)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    pub fn shape(n: usize) -> Shape {
        Shape { quorum: true, ..Shape::of(&volume(n, n), 0) }
    }

    #[test]
    fn dirty_copies_may_be_read() {
        let dirty =
            Inode { blame: vec![("dirty".into(), Pending::of(Kind::Data, 1))], ..Inode::default() };
        let blames = Blames::new(&shape(3), [Some(&dirty), Some(&dirty), None]);
        assert_eq!(blames.readable(Kind::Data), Ok(Kids::first(2)));
        assert!(!blames.is_clean());
    }

    #[test]
    fn an_arbiter_decides_but_is_never_read() {
        let shape = Shape { arbiters: Kids::one(2), ..shape(3) };
        let blame = vec![("gv0-client-0".into(), Pending::of(Kind::Data, 1))];
        let (stale, witness) = (Inode::default(), Inode { blame, ..Inode::default() });
        let readable = |copies| Blames::new(&shape, copies).readable(Kind::Data);
        assert_eq!(readable([Some(&stale), Some(&witness), Some(&witness)]), Ok(Kids::one(1)));
        assert_eq!(readable([Some(&stale), None, Some(&witness)]), Err(libc::ENOTCONN));
    }
}
