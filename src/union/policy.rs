//! Which writable branch takes a new name or a copy-up: the `create=` policies and the rule for copy-ups, as pure choices.
//!
//! A policy sees one [`Candidate`] per branch, topmost first, and answers with an index. One rule stands above all of
//! them: where a whiteout of the name, or an opaque directory above it, hides what is lower than some branch, nothing
//! may be placed lower than that branch, or it would be born hidden ([`Question::limit`]).

/// What a policy knows of one branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Candidate {
    /// Whether it takes writes now.
    pub writable: bool,
    /// Whether the parent directory exists on it and is merged.
    pub has_parent: bool,
    /// Free bytes; only filled in for policies that ask ([`Create::asks_space`]).
    pub free: u64,
}

/// The situation in which a branch is to be chosen.
#[derive(Debug, Clone, Copy)]
pub struct Question<'a> {
    pub branches: &'a [Candidate],
    /// The lowest index that would not be hidden; `None` if every branch would be visible.
    pub limit: Option<usize>,
    /// How many new names the union has placed so far: what round-robin turns on.
    pub turn: usize,
}

/// Policies for new names (`create=`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Create {
    /// `tdp`: the topmost branch that has the parent, or the nearest writable one above it.
    #[default]
    TopDownParent,
    /// `rr`: each new file on the next writable branch in turn.
    RoundRobin,
    /// `mfs`: the writable branch with the most free bytes.
    MostFree {
        /// How long an answer about free space is reused, in seconds.
        secs: u64,
    },
}

impl Create {
    /// Whether the policy needs [`Candidate::free`], and for how many seconds an answer is good.
    pub fn asks_space(self) -> Option<u64> {
        if let Create::MostFree { secs } = self { Some(secs) } else { None }
    }

    /// The index of the branch that takes a new name; `None`: no branch may (`EROFS`).
    pub fn choose(self, q: &Question<'_>) -> Option<usize> {
        let chosen = match self {
            Create::TopDownParent => top_down_parent(q),
            Create::RoundRobin => round_robin(q),
            // Of equals the lower branch.
            Create::MostFree { .. } => writable(q).max_by_key(|&i| q.branches[i].free),
        }?;
        not_hidden(q, chosen)
    }
}

/// The branch to which an object on branch `source` is copied up (`cpup=tdp`): the highest writable one above that has the
/// parent, else the nearest writable one.
pub fn copy_up(branches: &[Candidate], source: usize) -> Option<usize> {
    let above = || (0..source).filter(|&i| branches[i].writable);
    above().find(|&i| branches[i].has_parent).or_else(|| above().next_back())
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

/// Moves a choice that would be hidden up to the limit, or to the nearest writable branch above it.
fn not_hidden(q: &Question<'_>, chosen: usize) -> Option<usize> {
    match q.limit {
        Some(limit) if chosen > limit => writable(q).rfind(|&i| i <= limit),
        _ => Some(chosen),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `w` writable, `r` read-only; capital letters have the parent; digits after it are the free bytes.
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
    fn most_free_prefers_the_lower_of_equals() {
        assert_eq!(create(Create::MostFree { secs: 30 }, "W5 W9 W9 R99", None, 0), Some(2));
    }

    #[test]
    fn nothing_is_born_hidden() {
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
    }
}
