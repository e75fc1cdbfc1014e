//! The policies that choose a writable branch for a new name (`create=`) or a copy-up (`cpup=`).
//!
//! A policy is a pure function. It takes one [`Candidate`] per branch, topmost first, and returns
//! the index of a branch. One rule overrides every create policy: if a whiteout or an opaque
//! ancestor hides the name below some branch, the name must not be created lower than that branch
//! ([`Question::limit`]).

/// The facts about one branch that a policy uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Candidate {
    /// Whether the branch is writable.
    pub writable: bool,
    /// Whether the parent directory exists on the branch and is merged.
    pub has_parent: bool,
    /// The branch's free bytes. This field is set only for policies that need it
    /// ([`Create::asks_space`]).
    pub free: u64,
}

/// The input of a create policy.
#[derive(Debug, Clone, Copy)]
pub struct Question<'a> {
    pub branches: &'a [Candidate],
    /// The index of the lowest branch on which the name would be visible, or `None` for no limit.
    pub limit: Option<usize>,
    /// The number of files created so far, which drives round-robin placement.
    pub turn: usize,
}

/// Policies for new names (`create=`). Free space is cached for `secs` seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Create {
    /// `tdp`: the topmost branch that has the parent directory. If that branch is read-only, the
    /// nearest writable branch above it.
    #[default]
    TopDownParent,
    /// `rr`: each new file goes to the next writable branch in turn.
    RoundRobin,
    /// `mfs`: the writable branch with the most free bytes.
    MostFree { secs: u64 },
    /// `tdmfs`: the topmost writable branch with more than `low` free bytes. If there is none, uses
    /// `mfs`.
    TopDownMostFree { low: u64, secs: u64 },
    /// `mfsrr`: like `mfs`, but uses round-robin if the chosen branch has less than `low` free
    /// bytes.
    MostFreeRoundRobin { low: u64, secs: u64 },
    /// `pmfs`: the branch with the most free bytes among those that have the parent.
    ParentMostFree { secs: u64 },
    /// `pmfsrr`: like `pmfs`, but uses `mfsrr` if the chosen branch has less than `low` free bytes.
    ParentMostFreeRoundRobin { low: u64, secs: u64 },
}

/// Policies for copy-up (`cpup=`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum CopyUp {
    /// `tdp`: the highest writable branch above the source that has the parent directory. If there
    /// is none, the nearest writable branch above the source.
    #[default]
    TopDownParent,
    /// `bup`: the nearest writable branch above the source that has the parent directory. If there
    /// is none, the nearest writable branch above the parent's top copy.
    BottomUpParent,
    /// `bu`: the nearest writable branch above the source.
    BottomUp,
}

impl Create {
    /// Returns the seconds for which [`Candidate::free`] may be cached, if the policy needs it.
    pub fn asks_space(self) -> Option<u64> {
        match self {
            Create::TopDownParent | Create::RoundRobin => None,
            Create::TopDownMostFree { secs, .. }
            | Create::MostFree { secs }
            | Create::MostFreeRoundRobin { secs, .. }
            | Create::ParentMostFree { secs }
            | Create::ParentMostFreeRoundRobin { secs, .. } => Some(secs),
        }
    }

    /// Returns the index of the branch for a new name, or `None` if there is none (`EROFS`).
    pub fn choose(self, q: &Question<'_>) -> Option<usize> {
        let chosen = match self {
            Create::TopDownParent => top_down_parent(q),
            Create::TopDownMostFree { low, .. } => {
                let floor = q.branches.iter().rposition(|b| b.has_parent)?;
                writable(q)
                    .find(|&i| i <= floor && q.branches[i].free > low)
                    .or_else(|| most_free(q))
            }
            Create::RoundRobin => round_robin(q),
            Create::MostFree { .. } => most_free(q),
            Create::MostFreeRoundRobin { low, .. } => most_free_or_turn(q, low),
            Create::ParentMostFree { .. } => parent_most_free(q),
            Create::ParentMostFreeRoundRobin { low, .. } => parent_most_free(q)
                .filter(|&i| q.branches[i].free >= low)
                .or_else(|| most_free_or_turn(q, low)),
        }?;
        not_hidden(q, chosen)
    }
}

impl CopyUp {
    /// Chooses the branch that receives a copy-up, and returns its index. The chosen branch is
    /// always above `source`.
    pub fn choose(self, branches: &[Candidate], source: usize) -> Option<usize> {
        let above = || (0..source).filter(|&i| branches[i].writable);
        let nearest = || above().next_back();
        match self {
            CopyUp::TopDownParent => above().find(|&i| branches[i].has_parent).or_else(nearest),
            CopyUp::BottomUp => nearest(),
            CopyUp::BottomUpParent => above().rfind(|&i| branches[i].has_parent).or_else(|| {
                let top = branches.iter().position(|b| b.has_parent)?;
                above().rfind(|&i| i < top)
            }),
        }
    }
}

/// Chooses the branch for a copy-up with the default policy, `cpup=tdp`.
pub fn copy_up(branches: &[Candidate], source: usize) -> Option<usize> {
    CopyUp::TopDownParent.choose(branches, source)
}

fn writable<'a>(q: &Question<'a>) -> impl DoubleEndedIterator<Item = usize> + use<'a> {
    let branches = q.branches;
    (0..branches.len()).filter(|&i| branches[i].writable)
}

fn top_down_parent(q: &Question<'_>) -> Option<usize> {
    let top = q.branches.iter().position(|b| b.has_parent)?;
    writable(q).rfind(|&i| i <= top)
}

fn round_robin(q: &Question<'_>) -> Option<usize> {
    let all: Vec<usize> = writable(q).collect();
    (!all.is_empty()).then(|| all[q.turn % all.len()])
}

/// Returns the branch with the most free bytes. The lower branch wins a tie.
fn most_free(q: &Question<'_>) -> Option<usize> {
    writable(q).max_by_key(|&i| q.branches[i].free)
}

fn most_free_or_turn(q: &Question<'_>, low: u64) -> Option<usize> {
    most_free(q).filter(|&i| q.branches[i].free >= low).or_else(|| round_robin(q))
}

/// Returns the branch with the most free bytes among those that have the parent. The upper branch
/// wins a tie. If no writable branch has the parent, this is the same as `tdp`.
fn parent_most_free(q: &Question<'_>) -> Option<usize> {
    let having = writable(q).filter(|&i| q.branches[i].has_parent);
    having.rev().max_by_key(|&i| q.branches[i].free).or_else(|| top_down_parent(q))
}

/// If the name would be hidden on the chosen branch, returns the nearest writable branch at or
/// above the limit instead.
fn not_hidden(q: &Question<'_>, chosen: usize) -> Option<usize> {
    match q.limit {
        Some(limit) if chosen > limit => writable(q).rfind(|&i| i <= limit),
        _ => Some(chosen),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses a list of branches: `w` is writable and `r` is read-only. A capital letter means that
    /// the branch has the parent, and the digits are its free bytes.
    fn branches(text: &str) -> Vec<Candidate> {
        let one = |word: &str| {
            let kind = word.chars().next().unwrap();
            let free = word[1..].parse().unwrap_or(0);
            Candidate {
                writable: kind.eq_ignore_ascii_case(&'w'),
                has_parent: kind.is_uppercase(),
                free,
            }
        };
        text.split_whitespace().map(one).collect()
    }

    fn create(policy: Create, text: &str, limit: Option<usize>, turn: usize) -> Option<usize> {
        policy.choose(&Question { branches: &branches(text), limit, turn })
    }

    #[test]
    fn top_down_parent_never_goes_lower() {
        let tdp = Create::TopDownParent;
        assert_eq!(create(tdp, "W R", None, 0), Some(0));
        assert_eq!(create(tdp, "w R", None, 0), Some(0), "the parent is made on the branch above");
        assert_eq!(
            create(tdp, "r W", None, 0),
            Some(1),
            "the topmost branch that has the parent is writable"
        );
        assert_eq!(
            create(tdp, "R w", None, 0),
            None,
            "below the parent's top copy nothing may be written: EROFS"
        );
    }

    #[test]
    fn round_robin_turns_over_the_writable_ones() {
        let turns: Vec<_> =
            (0..4).map(|t| create(Create::RoundRobin, "W R W w", None, t).unwrap()).collect();
        assert_eq!(turns, [0, 2, 3, 0]);
    }

    #[test]
    fn mfs_breaks_a_tie_downwards_and_pmfs_upwards() {
        assert_eq!(create(Create::MostFree { secs: 30 }, "W5 W9 W9 R99", None, 0), Some(2));
        assert_eq!(create(Create::ParentMostFree { secs: 30 }, "w99 W9 W9", None, 0), Some(1));
    }

    #[test]
    fn thresholds_fall_back() {
        let tdmfs = Create::TopDownMostFree { low: 5, secs: 30 };
        assert_eq!(create(tdmfs, "W5 W6 W9", None, 0), Some(1));
        assert_eq!(create(tdmfs, "W1 W2 W3", None, 0), Some(2), "no branch has enough: most free");
        let rr = Create::MostFreeRoundRobin { low: 5, secs: 30 };
        assert_eq!(create(rr, "W1 W2", None, 0), Some(0), "no branch has enough: in turn");
        let pmfsrr = Create::ParentMostFreeRoundRobin { low: 5, secs: 30 };
        assert_eq!(
            create(pmfsrr, "w9 W2", None, 0),
            Some(0),
            "the one with the parent is too full"
        );
    }

    #[test]
    fn a_new_name_is_never_hidden() {
        assert_eq!(create(Create::MostFree { secs: 30 }, "W1 W2 W9", Some(1), 0), Some(1));
        assert_eq!(
            create(Create::MostFree { secs: 30 }, "W1 R2 W9", Some(1), 0),
            Some(0),
            "ro+wh: the writable one above"
        );
        assert_eq!(create(Create::MostFree { secs: 30 }, "R1 R2 W9", Some(1), 0), None);
    }

    #[test]
    fn copy_up_goes_up() {
        let up = |text: &str, source| copy_up(&branches(text), source);
        assert_eq!(up("W W R", 2), Some(0));
        assert_eq!(up("w w R", 2), Some(1), "no parent above: the nearest");
        assert_eq!(up("R W", 0), None);
        assert_eq!(CopyUp::BottomUpParent.choose(&branches("W W w R"), 3), Some(1));
        assert_eq!(CopyUp::BottomUp.choose(&branches("W W w R"), 3), Some(2));
    }
}
