//! Chooses the sources and sinks for self-heal.
//!
//! [`plan`] is a pure function of the replicas' state, and [`super::client::heal`] carries it out.
//! The rules are those of GlusterFS:
//!
//! * A replica is a **sink** if it is blamed by a trustworthy replica (one that does not blame
//!   itself). The other replicas are **sources**.
//! * If no replica is blamed but the replicas are dirty or differ in size, the biggest file wins,
//!   then the one with the highest dirty count, then the newest.
//! * If all replicas are blamed, the file is in split-brain, and the user or a policy must choose.
//!   Directories are the exception: their entries are merged.

use serde::{Deserialize, Serialize};

use super::options::FavoriteChild;
use super::replicate::{Blames, Kids, Shape};
use super::rpc::Inode;
use super::xattr::Kind;

/// How to heal one kind of difference between replicas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Plan {
    /// The replicas are equal and clean.
    Nothing,
    /// Copy from the source to the sinks. With no sinks, only the counters need clearing.
    Copy { source: usize, sinks: Kids },
    /// For directory entries only: keep the union of all replicas.
    Merge,
    /// No replica is known to be correct.
    SplitBrain,
}

/// How to pick the source of a file in split-brain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Choice {
    Bigger,
    Newest,
    /// The replica on the brick with this index.
    Source(usize),
    /// The replica with the latest ctime.
    LastChanged,
    /// A replica whose size and mtime are shared by more than half of the replica set.
    Majority,
}

impl Choice {
    /// Returns the choice that `cluster.favorite-child-policy` makes, if any.
    pub(crate) fn of_policy(policy: FavoriteChild) -> Option<Self> {
        match policy {
            FavoriteChild::None => None,
            FavoriteChild::Size => Some(Self::Bigger),
            FavoriteChild::Ctime => Some(Self::LastChanged),
            FavoriteChild::Mtime => Some(Self::Newest),
            FavoriteChild::Majority => Some(Self::Majority),
        }
    }
}

/// Returns the plan for one kind of difference. `copies` has one item per brick of the replica set.
/// An item is `None` if the brick did not answer.
pub fn plan(shape: &Shape, kind: Kind, copies: &[Option<Inode>], choice: Option<Choice>) -> Plan {
    let blames = Blames::new(shape, copies.iter().map(Option::as_ref));
    let ineligible = blames.ineligible(kind);
    let (holders, sources) = (blames.present() - ineligible, blames.sources(kind) - ineligible);
    if sources.is_empty() && !holders.is_empty() {
        return match (kind, choice) {
            (Kind::Entry, _) => Plan::Merge,
            // A good replica may be on a brick that is down.
            _ if !blames.is_split(kind) => Plan::Nothing,
            (_, None) => Plan::SplitBrain,
            (_, Some(choice)) => {
                chosen(copies, holders, choice).map_or(Plan::SplitBrain, |source| Plan::Copy {
                    source,
                    sinks: blames.present() - Kids::one(source),
                })
            }
        };
    }
    if kind == Kind::Entry && blames.accused(kind).is_empty() && blames.needs(kind) {
        // An operation was interrupted and its outcome is unknown, so remove no entry.
        return Plan::Merge;
    }
    let Some(source) = best(kind, &blames, copies, sources) else { return Plan::Nothing };
    let differs =
        |i: &usize| *i != source && differ(kind, copies[source].as_ref(), copies[*i].as_ref());
    let accused = blames.accused(kind) & blames.present();
    let dirty: Kids = blames.present().iter().filter(|i| blames.dirty(*i).get(kind) > 0).collect();
    let undecided = if dirty.is_empty() { Kids::NONE } else { blames.present() };
    let differing: Kids = holders.iter().filter(differs).collect();
    let sinks = (accused | undecided | differing) - Kids::one(source);
    if sinks.is_empty() && !blames.needs(kind) {
        Plan::Nothing
    } else {
        Plan::Copy { source, sinks }
    }
}

/// Picks the biggest file as the source. Ties go to the highest dirty count, then to the newest
/// file, then to the first brick.
fn best(kind: Kind, blames: &Blames, copies: &[Option<Inode>], sources: Kids) -> Option<usize> {
    let rank = |i: usize| {
        let copy = copies[i].as_ref()?;
        let size = if kind == Kind::Data { copy.iatt.size } else { 0 };
        let time = if kind == Kind::Metadata { copy.iatt.ctime } else { copy.iatt.mtime };
        // Prefer a replica that is not a link-to file. Otherwise, healing after an interrupted
        // migration could turn the migrated file back into a link-to file.
        Some((copy.linkto.is_none(), size, blames.dirty(i).get(kind), time))
    };
    sources
        .iter()
        .filter(|i| copies[*i].is_some())
        .reduce(|a, b| if rank(b) > rank(a) { b } else { a })
}

/// Returns true if two replicas differ in a way that is visible without reading their data.
fn differ(kind: Kind, a: Option<&Inode>, b: Option<&Inode>) -> bool {
    let (Some(a), Some(b)) = (a, b) else { return false };
    match kind {
        Kind::Data => a.iatt.is_file() && a.iatt.size != b.iatt.size,
        Kind::Metadata => {
            (a.iatt.mode, a.iatt.uid, a.iatt.gid) != (b.iatt.mode, b.iatt.uid, b.iatt.gid)
        }
        Kind::Entry => false,
    }
}

/// Returns the replica that `choice` selects, or the first of several equal ones. Returns `None` if
/// the criterion does not distinguish any of the replicas, or if the chosen brick is not one of the
/// candidates in `among`.
pub fn chosen(copies: &[Option<Inode>], among: Kids, choice: Choice) -> Option<usize> {
    let only = |rank: &dyn Fn(&Inode) -> (u64, i64, u32)| {
        let ranks: Vec<_> =
            among.iter().filter_map(|i| copies[i].as_ref().map(|c| (i, rank(c)))).collect();
        let best = ranks.iter().map(|(_, r)| *r).max()?;
        let differ = ranks.iter().any(|(_, r)| *r != best);
        ranks.iter().find(|(_, r)| differ && *r == best).map(|(i, _)| *i)
    };
    match choice {
        Choice::Bigger => only(&|c| (c.iatt.size, 0, 0)),
        Choice::Newest => only(&|c| (0, c.iatt.mtime.sec, c.iatt.mtime.nsec)),
        Choice::Source(i) => among.has(i).then_some(i),
        Choice::LastChanged => only(&|c| (0, c.iatt.ctime.sec, c.iatt.ctime.nsec)),
        Choice::Majority => {
            let version = |i: usize| copies[i].as_ref().map(|c| (c.iatt.size, c.iatt.mtime));
            let votes = |i: usize| among.iter().filter(|j| version(*j) == version(i)).count();
            among.iter().find(|i| votes(*i) * 2 > copies.len())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;
    use crate::volume::rpc::Iatt;
    use crate::volume::xattr::Pending;

    fn copy(size: u64, blame: &[(&str, u32)]) -> Inode {
        let iatt = Iatt { size, mode: libc::S_IFREG | 0o644, ..Iatt::default() };
        let blame =
            blame.iter().map(|(slot, n)| (slot.to_string(), Pending::of(Kind::Data, *n))).collect();
        Inode { iatt, blame, ..Inode::default() }
    }

    /// A client died during a write, so the biggest replica becomes the source.
    #[test]
    fn the_biggest_dirty_replica_is_the_source() {
        let copies = [5, 9, 5].map(|size| Some(copy(size, &[("dirty", 1)])));
        let sinks = [0, 2].into_iter().collect();
        assert_eq!(
            plan(&Shape::of(&volume(3, 3), 0), Kind::Data, &copies, None),
            Plan::Copy { source: 1, sinks }
        );
    }

    #[test]
    fn split_brain_needs_a_choice() {
        let (a, b) =
            (copy(5, &[("gv0-client-1", 1), ("gv0-client-2", 1)]), copy(9, &[("gv0-client-0", 1)]));
        let mut copies = [Some(a), Some(b), None];
        assert_eq!(plan(&Shape::of(&volume(3, 3), 0), Kind::Data, &copies, None), Plan::SplitBrain);
        let bigger = plan(&Shape::of(&volume(3, 3), 0), Kind::Data, &copies, Some(Choice::Bigger));
        assert_eq!(bigger, Plan::Copy { source: 1, sinks: Kids::one(0) });
        let newest = plan(&Shape::of(&volume(3, 3), 0), Kind::Data, &copies, Some(Choice::Newest));
        assert_eq!(newest, Plan::SplitBrain, "no difference in mtime");
        for (copy, slot) in copies.iter_mut().flatten().zip([1, 0]) {
            copy.blame = vec![(format!("gv0-client-{slot}"), Pending::of(Kind::Entry, 1))];
        }
        assert_eq!(plan(&Shape::of(&volume(3, 3), 0), Kind::Entry, &copies, None), Plan::Merge);
    }

    #[test]
    fn an_empty_arbiter_needs_no_heal_and_is_never_the_source() {
        let shape = Shape { arbiters: Kids::one(2), ..Shape::of(&volume(3, 3), 0) };
        let clean = [5, 5, 0].map(|size| Some(copy(size, &[])));
        assert_eq!(plan(&shape, Kind::Data, &clean, None), Plan::Nothing);
        let (first, second) = (copy(5, &[("gv0-client-1", 1)]), copy(9, &[("gv0-client-0", 1)]));
        let split = [Some(first), Some(second), Some(copy(0, &[]))];
        assert_eq!(plan(&shape, Kind::Data, &split, None), Plan::SplitBrain);
    }

    #[test]
    fn the_majority_policy_needs_more_than_half() {
        let pick = |sizes: [u64; 3]| {
            chosen(&sizes.map(|size| Some(copy(size, &[]))), Kids::first(3), Choice::Majority)
        };
        assert_eq!((pick([9, 5, 5]), pick([1, 2, 3])), (Some(1), None));
    }
}
