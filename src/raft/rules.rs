//! The six safety rules that a student can switch off, to see the failure that each one prevents.
//!
//! The core consults [`Rules::is_on`] once for each rule, at the line that enforces the rule.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// A safety rule of Raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// A node votes for at most one candidate in each term (§5.2).
    OneVote,
    /// A node stores its vote before it replies (Figure 2).
    SaveVote,
    /// A node votes only for a candidate whose log is at least as up-to-date as its own (§5.4.1).
    UpToDate,
    /// A follower accepts entries only if the preceding entry has the leader's term (§5.3).
    Consistency,
    /// A leader counts replicas only for entries of its own term, and appends a no-op so that it
    /// has such an entry (§5.4.2, §8).
    CommitOwnTerm,
    /// A leader hears from a majority before it answers a read (§8).
    ConfirmLeader,
}

impl Rule {
    pub const ALL: [Self; 6] = [
        Self::OneVote,
        Self::SaveVote,
        Self::UpToDate,
        Self::Consistency,
        Self::CommitOwnTerm,
        Self::ConfirmLeader,
    ];

    /// Returns the name that `lab rule` uses.
    pub fn name(self) -> &'static str {
        match self {
            Self::OneVote => "one-vote",
            Self::SaveVote => "save-vote",
            Self::UpToDate => "up-to-date",
            Self::Consistency => "consistency",
            Self::CommitOwnTerm => "commit-own-term",
            Self::ConfirmLeader => "confirm-leader",
        }
    }
}

/// The rules that one node follows. By default, every rule is on.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rules {
    /// The rules that this node ignores.
    pub off: BTreeSet<Rule>,
    /// True if any node of the cluster has ever ignored a rule. States that Raft normally excludes
    /// are then possible, so the node continues in such a state instead of panicking.
    pub weakened: bool,
}

impl Rules {
    pub fn is_on(&self, rule: Rule) -> bool {
        !self.off.contains(&rule)
    }
}
