//! The events that a Raft node reports: changes to the state of Figure 2, in the paper's terms.

use serde::{Deserialize, Serialize};

/// A position in the log, starting at 1. Index 0 is before the first entry (Figure 2).
pub type Index = u64;
/// An election term, starting at 1. The term is 0 before the first election (§5.1).
pub type Term = u64;
/// A node's name: `n1`.
pub type NodeName = String;

/// The three states of a server (Figure 4).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Answers requests, and becomes a candidate when its election timeout elapses.
    #[default]
    Follower,
    /// Asks for votes.
    Candidate,
    /// Serves clients and replicates its log.
    Leader,
}

/// A log entry prepared for display.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryView {
    pub index: Index,
    pub term: Term,
    /// The command as text, such as `SET x 5`, or `no-op` for a leader's first entry.
    pub text: String,
}

/// Something that happened on a node, as reported by that node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RaftEvent {
    /// The node started. The event carries its persistent state and the cluster's members.
    Booted {
        term: Term,
        voted_for: Option<NodeName>,
        /// The values of lastApplied and commitIndex at startup: the snapshot's index, or 0 if
        /// there is no snapshot.
        applied: Index,
        /// The tail of the log from disk, at most [`TAIL`] entries.
        log: Vec<EntryView>,
        /// All nodes of the cluster, this one included, in order.
        nodes: Vec<NodeName>,
    },
    /// The node's role, term, vote or known leader changed.
    State {
        term: Term,
        role: Role,
        voted_for: Option<NodeName>,
        leader: Option<NodeName>,
        /// The reason, as a message key: `election_timeout`, `won`, `higher_term`, `found_leader`,
        /// `voted` or `split`. The reasons `boot`, `watched` and `unwatched` mark no change: the
        /// node has started, or has entered or left detail mode.
        why: String,
    },
    /// The node granted or refused a vote (§5.2, §5.4.1).
    Vote {
        term: Term,
        candidate: NodeName,
        granted: bool,
        /// The reason for a refusal: `stale_term`, `already_voted` or `log_not_up_to_date`. Empty
        /// if the vote was granted.
        why: String,
    },
    /// A candidate counted a vote.
    Votes {
        /// The nodes that have voted for the candidate in this term, starting with the candidate
        /// itself.
        from: Vec<NodeName>,
    },
    /// A follower or candidate reset its election timer.
    Timer {
        /// Time until the election timeout, in wall-clock microseconds at the current speed.
        timeout_us: u64,
    },
    /// Entries were appended to the node's log and are durable.
    Appended {
        /// The new entries in order. For a large batch, only the last [`TAIL`] entries.
        entries: Vec<EntryView>,
    },
    /// Entries from this index on were removed, because they conflicted with the leader's log
    /// (§5.3).
    Truncated { from: Index },
    /// The node rejected an AppendEntries because its log has no entry that matches prevLogIndex
    /// and prevLogTerm (§5.3). The leader can retry at the index `hint`.
    Refused { leader: NodeName, prev_index: Index, hint: Index },
    /// commitIndex increased.
    Committed { index: Index },
    /// lastApplied increased.
    Applied { index: Index },
    /// A leader's view of a follower changed (nextIndex and matchIndex of Figure 2).
    Progress { peer: NodeName, next: Index, matched: Index },
    /// A snapshot replaced the log up to this index (§7).
    Snapshot { index: Index, term: Term },
    /// This node received a client request.
    Asked { request: String, text: String, forwarded_to: Option<NodeName> },
    /// This node replied to a client.
    Answered { request: String, text: String },
    /// This node, as the leader, served a read from the state after the entry at `index`.
    Read { request: String, index: Index },
}

/// The maximum number of log entries that are reported and displayed.
pub const TAIL: usize = 200;
