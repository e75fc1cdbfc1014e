//! The messages between nodes, and the contents of the log.
//!
//! [`Rpc`] has the two calls of Figure 2 and the call of Figure 13, each with its reply. The fields
//! have the same names as in the paper. An RPC is two one-way messages, and either can be lost,
//! delayed, duplicated or reordered. A reply therefore identifies its request by the match index or
//! the rejected prevLogIndex.
//!
//! [`Message`] adds request forwarding. In §8, a follower rejects a request and names the leader.
//! Here the follower sends a [`Message::Forward`] instead, so a client may connect to any node.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::event::{EntryView, Index, NodeName, Term};
use super::kv::{Command, Reply, Write};

/// Identifies a client session, which is one connection to one node. An id is never reused.
///
/// The upper 8 bits are the node's number, the next 24 bits count how often the node has started,
/// and the lower 32 bits count the node's connections. Displayed as `c7`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ClientId(pub u64);

impl ClientId {
    /// Returns the number of the node that the client is connected to.
    pub fn node(self) -> u8 {
        (self.0 >> 56) as u8
    }
}

impl std::fmt::Display for ClientId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "c{}", self.0 & 0xFFFF_FFFF)
    }
}

/// Identifies a request across retries, with the serial number of §8. Displayed as `c7:42`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestId {
    pub client: ClientId,
    /// Counts the session's requests from 1.
    pub serial: u64,
}

impl RequestId {
    /// Returns a form that is unique within the cluster, for events: `c2.1.7:42`. Unlike the
    /// displayed form, it includes the node's number and how often the node has started.
    pub(crate) fn unique(self) -> String {
        let ClientId(client) = self.client;
        let (starts, connection) = (client >> 32 & 0xFF_FFFF, client & 0xFFFF_FFFF);
        format!("c{}.{starts}.{connection}:{}", u16::from(self.client.node()) + 1, self.serial)
    }
}

impl std::fmt::Display for RequestId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.client, self.serial)
    }
}

/// A write that is to be applied exactly once.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    pub id: RequestId,
    /// The client has received the replies to all serial numbers below this one, so the state
    /// machine may drop those replies.
    pub settled: u64,
    pub command: Write,
}

/// The content of a log entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Payload {
    /// A new leader's first entry. Committing it shows the leader which entries are committed (§8).
    Noop,
    Request(Request),
}

/// A log entry (Figure 2): "command for state machine, and term when entry was received by leader".
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    pub index: Index,
    pub term: Term,
    pub payload: Payload,
}

impl Entry {
    /// Returns the entry for display, with a text such as `SET x 5` or `no-op`.
    pub fn view(&self) -> EntryView {
        let text = match &self.payload {
            Payload::Noop => "no-op".into(),
            Payload::Request(request) => request.command.to_string(),
        };
        EntryView { index: self.index, term: self.term, text }
    }

    /// Returns the approximate size in bytes, which is used to limit the size of a message.
    pub fn size(&self) -> usize {
        match &self.payload {
            Payload::Noop => 16,
            Payload::Request(request) => 48 + request.command.size(),
        }
    }
}

/// The calls of Figure 2 and Figure 13 and their replies. All begin with the sender's `term`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Rpc {
    /// "Invoked by candidates to gather votes" (§5.2).
    RequestVote { term: Term, last_log_index: Index, last_log_term: Term },
    /// Answer to `RequestVote`.
    RequestVoteReply { term: Term, vote_granted: bool },
    /// "Invoked by leader to replicate log entries (§5.3); also used as heartbeat (§5.2)."
    AppendEntries {
        term: Term,
        prev_log_index: Index,
        prev_log_term: Term,
        entries: Vec<Entry>,
        leader_commit: Index,
        /// The leader's heartbeat round in this term, starting at 1. The reply echoes it, which
        /// confirms the leadership for reads (§8).
        round: u64,
    },
    /// Answer to `AppendEntries`.
    AppendEntriesReply {
        term: Term,
        /// Whether prevLogIndex and prevLogTerm matched, and up to which index the logs agree.
        outcome: AppendOutcome,
        /// The request's round, or 0 if the request was from an earlier term.
        round: u64,
    },
    /// "Invoked by leader to send chunks of a snapshot to a follower" (§7, Figure 13).
    InstallSnapshot {
        term: Term,
        last_included_index: Index,
        last_included_term: Term,
        offset: u64,
        data: Bytes,
        done: bool,
        round: u64,
    },
    /// Answer to `InstallSnapshot`.
    InstallSnapshotReply {
        term: Term,
        last_included_index: Index,
        /// The number of contiguous snapshot bytes that the follower has received.
        received: u64,
        /// Whether the follower now has everything that the snapshot contains.
        installed: bool,
        round: u64,
    },
}

/// The result of an `AppendEntries`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum AppendOutcome {
    /// The logs agree up to this index, which is prevLogIndex plus the number of entries in the
    /// message.
    Matched(Index),
    /// There was no entry at prevLogIndex with prevLogTerm.
    Refused {
        /// The request's prevLogIndex, which lets the leader recognise a stale rejection.
        prev_log_index: Index,
        /// Where the leader may try next: the first index of the conflicting term, or one past the
        /// log's end (§5.3).
        hint: Index,
    },
}

impl Rpc {
    /// The sender's term, which every RPC carries (§5.1).
    pub fn term(&self) -> Term {
        match self {
            Rpc::RequestVote { term, .. }
            | Rpc::RequestVoteReply { term, .. }
            | Rpc::AppendEntries { term, .. }
            | Rpc::AppendEntriesReply { term, .. }
            | Rpc::InstallSnapshot { term, .. }
            | Rpc::InstallSnapshotReply { term, .. } => *term,
        }
    }
}

/// A request that a client sent to its node, and that the node passes to the leader.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientRequest {
    /// The request's id. Its serial number is one higher than that of the client's previous
    /// request.
    pub id: RequestId,
    pub settled: u64,
    pub command: Command,
}

/// Everything that one node sends to another.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Message {
    Rpc(Rpc),
    /// Client requests that a follower passes to the leader (§8), in each client's order.
    Forward(Vec<ClientRequest>),
    /// The leader's replies to forwarded requests.
    ForwardReply(Vec<(RequestId, Reply)>),
}

impl Message {
    /// Returns the name of the message type, such as `AppendEntries`.
    pub fn kind(&self) -> &'static str {
        match self {
            Message::Rpc(Rpc::RequestVote { .. }) => "RequestVote",
            Message::Rpc(Rpc::RequestVoteReply { .. }) => "RequestVoteReply",
            Message::Rpc(Rpc::AppendEntries { .. }) => "AppendEntries",
            Message::Rpc(Rpc::AppendEntriesReply { .. }) => "AppendEntriesReply",
            Message::Rpc(Rpc::InstallSnapshot { .. }) => "InstallSnapshot",
            Message::Rpc(Rpc::InstallSnapshotReply { .. }) => "InstallSnapshotReply",
            Message::Forward(_) => "Forward",
            Message::ForwardReply(_) => "ForwardReply",
        }
    }
}

/// Shows the main fields, such as `term 3, lastLogIndex 7, lastLogTerm 2`.
impl std::fmt::Display for Message {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Message::Rpc(rpc) => rpc.fmt(f),
            Message::Forward(requests) => match &requests[..] {
                [request] => write!(f, "{} {}", request.id, request.command),
                many => write!(f, "{} requests", many.len()),
            },
            Message::ForwardReply(replies) => match &replies[..] {
                [(id, reply)] => write!(f, "{id} {reply}"),
                many => write!(f, "{} answers", many.len()),
            },
        }
    }
}

impl std::fmt::Display for Rpc {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "term {}", self.term())?;
        match self {
            Rpc::RequestVote { last_log_index, last_log_term, .. } => {
                write!(f, ", lastLogIndex {last_log_index}, lastLogTerm {last_log_term}")
            }
            Rpc::RequestVoteReply { vote_granted, .. } => write!(f, ", voteGranted {vote_granted}"),
            Rpc::AppendEntries {
                prev_log_index, prev_log_term, entries, leader_commit, ..
            } => {
                write!(f, ", prevLogIndex {prev_log_index}, prevLogTerm {prev_log_term}")?;
                match &entries[..] {
                    [] => write!(f, ", no entries")?,
                    [entry] => write!(f, ", entry {}: {}", entry.index, entry.view().text)?,
                    [first, .., last] => write!(f, ", entries {}–{}", first.index, last.index)?,
                }
                write!(f, ", leaderCommit {leader_commit}")
            }
            Rpc::AppendEntriesReply { outcome: AppendOutcome::Matched(index), .. } => {
                write!(f, ", success, match {index}")
            }
            Rpc::AppendEntriesReply {
                outcome: AppendOutcome::Refused { prev_log_index, hint },
                ..
            } => {
                write!(f, ", refused at {prev_log_index}, try {hint}")
            }
            Rpc::InstallSnapshot {
                last_included_index,
                last_included_term,
                offset,
                data,
                done,
                ..
            } => {
                write!(f, ", lastIncludedIndex {last_included_index}")?;
                write!(f, ", lastIncludedTerm {last_included_term}")?;
                write!(
                    f,
                    ", bytes {offset}–{}{}",
                    offset + data.len() as u64,
                    if *done { ", done" } else { "" }
                )
            }
            Rpc::InstallSnapshotReply { last_included_index, received, installed, .. } => {
                write!(f, ", lastIncludedIndex {last_included_index}, has {received} bytes")?;
                write!(f, "{}", if *installed { ", installed" } else { "" })
            }
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Outgoing {
    pub to: NodeName,
    pub message: Message,
}
