//! The state of the Raft nodes: the variables of Figure 2, as each node last reported them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::raft::{EntryView, Index, NodeName, RaftEvent, Role, TAIL, Term};

/// The known state of the Raft cluster.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Picture {
    /// The nodes by name. A node that has exited stays in the map with its persistent state, and
    /// its `alive` field is false.
    pub nodes: BTreeMap<NodeName, Node>,
    /// The last [`ERAS`] leaderships, oldest first.
    #[serde(default)]
    pub eras: Vec<Era>,
}

/// The number of leaderships that are remembered.
pub const ERAS: usize = 100;

/// The period in which a node was the leader of a term.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Era {
    pub leader: NodeName,
    pub term: Term,
    /// The wall time at which the leader won the election, in microseconds.
    pub from: u64,
    /// When the leader stepped down or exited, if it did.
    pub until: Option<u64>,
    /// True if the period ended because the leader's process exited.
    pub fell: bool,
}

/// The last reported state of one node.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Node {
    pub alive: bool,
    pub role: Role,
    pub term: Term,
    pub voted_for: Option<NodeName>,
    pub leader: Option<NodeName>,
    /// The nodes that voted for it in this term, including itself.
    pub votes: Vec<NodeName>,
    pub commit: Index,
    pub applied: Index,
    /// The highest index that the node ever knew to be committed. Unlike `commit`, this survives a
    /// restart.
    #[serde(default)]
    pub settled: Index,
    /// The tail of its log, ascending, at most [`TAIL`] entries.
    pub log: Vec<EntryView>,
    /// The last index that a snapshot has replaced.
    pub snapshot: Index,
    /// The running election timer: wall time of its start and its length, both in microseconds.
    pub timer: Option<(u64, u64)>,
    /// A leader's view of its followers: peer → (nextIndex, matchIndex).
    pub progress: BTreeMap<NodeName, (Index, Index)>,
}

impl Node {
    /// Returns the index of its last entry.
    pub fn last(&self) -> Index {
        self.log.last().map_or(self.snapshot, |e| e.index)
    }

    /// Returns its entry at `index`, if that is known.
    pub fn entry(&self, index: Index) -> Option<&EntryView> {
        self.log.get(self.log.binary_search_by_key(&index, |e| e.index).ok()?)
    }

    /// Returns the term of its last known entry, or 0.
    pub fn last_term(&self) -> Term {
        self.log.last().map_or(0, |e| e.term)
    }
}

impl Picture {
    /// Returns the live leader with the highest term.
    pub fn leader(&self) -> Option<(&NodeName, &Node)> {
        self.nodes
            .iter()
            .filter(|(_, n)| n.alive && n.role == Role::Leader)
            .max_by_key(|(_, n)| n.term)
    }

    /// Returns `Some(true)` if `node` knows that the entry is committed, `Some(false)` if a
    /// different entry is committed at that index, and otherwise `None`.
    pub fn known(&self, node: &Node, entry: &EntryView) -> Option<bool> {
        if node.settled >= entry.index { Some(true) } else { self.fate(entry).filter(|fate| !fate) }
    }

    /// Returns `Some(true)` if any node knows that the entry is committed, `Some(false)` if a
    /// different entry is committed at that index, and `None` if it is undecided.
    pub fn fate(&self, entry: &EntryView) -> Option<bool> {
        let settled = self.nodes.values().filter(|n| n.settled >= entry.index);
        let terms: Vec<Term> = settled.filter_map(|n| Some(n.entry(entry.index)?.term)).collect();
        (!terms.is_empty()).then(|| terms.contains(&entry.term))
    }

    /// Returns the fields of each node that the diagram shows.
    pub(super) fn glance(&self) -> Vec<impl PartialEq> {
        let node = |n: &Node| (n.alive, n.role, n.term, n.votes.clone(), n.log.clone(), n.settled);
        self.nodes.values().map(node).collect()
    }

    /// Discards the volatile state (Figure 2) of a node whose process has exited.
    pub fn ended(&mut self, who: &str, at: u64) {
        self.note_leader(who, at, None);
        self.eras
            .iter_mut()
            .filter(|era| era.leader == who && era.until == Some(at))
            .for_each(|era| era.fell = true);
        if let Some(node) = self.nodes.get_mut(who) {
            (node.alive, node.role, node.leader, node.timer) = (false, Role::Follower, None, None);
            (node.votes, node.progress) = Default::default();
        }
    }

    /// Applies an event that node `who` reported at `at` (microseconds since the epoch).
    pub fn apply(&mut self, who: &str, at: u64, happening: &RaftEvent) {
        if let RaftEvent::State { term, role, .. } = happening {
            self.note_leader(who, at, (*role == Role::Leader).then_some(*term));
        }
        self.nodes.entry(who.into()).or_default().apply(at, happening);
    }

    /// Records the term that `who` now leads, if any.
    fn note_leader(&mut self, who: &str, at: u64, leads: Option<Term>) {
        let open = self.eras.iter_mut().find(|era| era.leader == who && era.until.is_none());
        if open.as_ref().map(|era| era.term) == leads {
            return;
        }
        open.into_iter().for_each(|era| era.until = Some(at));
        if let Some(term) = leads {
            let surplus = (self.eras.len() + 1).saturating_sub(ERAS);
            self.eras.drain(..surplus);
            // A node can learn of its victory after a later leader has already been elected.
            let place =
                self.eras.iter().rposition(|era| era.term <= term).map_or(0, |last| last + 1);
            self.eras.insert(
                place,
                Era { leader: who.into(), term, from: at, until: None, fell: false },
            );
        }
    }
}

impl Node {
    fn apply(&mut self, at: u64, happening: &RaftEvent) {
        match happening {
            RaftEvent::Booted { term, voted_for, applied, log, .. } => {
                let settled = self.settled;
                let (term, voted_for, log) = (*term, voted_for.clone(), log.clone());
                let (commit, applied, snapshot) = (*applied, *applied, *applied);
                *self = Self {
                    alive: true,
                    term,
                    voted_for,
                    log,
                    commit,
                    applied,
                    snapshot,
                    ..Self::default()
                };
                self.settled = settled.min(self.last()).max(commit);
            }
            RaftEvent::State { term, role, voted_for, leader, .. } => {
                if *role != Role::Leader {
                    self.progress.clear();
                } else {
                    self.timer = None;
                }
                if *term > self.term {
                    self.votes.clear();
                }
                (self.alive, self.term, self.role) = (true, *term, *role);
                (self.voted_for, self.leader) = (voted_for.clone(), leader.clone());
            }
            RaftEvent::Votes { from } => self.votes.clone_from(from),
            RaftEvent::Timer { timeout_us } => self.timer = Some((at, *timeout_us)),
            RaftEvent::Appended { entries } => self.append(entries),
            RaftEvent::Truncated { from } => {
                self.log.retain(|e| e.index < *from);
                // A committed entry can be removed only if a safety rule is off.
                self.settled = self.settled.min(from.saturating_sub(1));
            }
            RaftEvent::Committed { index } => {
                (self.commit, self.settled) = (*index, self.settled.max(*index))
            }
            RaftEvent::Applied { index } => self.applied = *index,
            RaftEvent::Progress { peer, next, matched } => {
                self.progress.insert(peer.clone(), (*next, *matched));
            }
            RaftEvent::Snapshot { index, .. } => {
                self.snapshot = *index;
                self.log.retain(|e| e.index > *index);
            }
            RaftEvent::Vote { .. }
            | RaftEvent::Refused { .. }
            | RaftEvent::Read { .. }
            | RaftEvent::Asked { .. }
            | RaftEvent::Answered { .. } => {}
        }
    }

    fn append(&mut self, entries: &[EntryView]) {
        let Some(first) = entries.first() else { return };
        self.log.retain(|e| e.index < first.index);
        self.log.extend_from_slice(entries);
        let surplus = self.log.len().saturating_sub(TAIL);
        self.log.drain(..surplus);
    }
}
