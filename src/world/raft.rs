//! The Raft part of the picture: each node's state of Figure 2 as it last reported it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::raft::{EntryView, Index, NodeName, RaftEvent, Role, TAIL, Term};

/// What is known of the Raft nodes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Picture {
    /// The nodes by name. A node that ended stays, with `alive` false and its durable state.
    pub nodes: BTreeMap<NodeName, Node>,
    /// Who led which term, oldest first; the last [`ERAS`].
    #[serde(default)]
    pub eras: Vec<Era>,
}

/// How many eras are remembered.
pub const ERAS: usize = 100;

/// The time in which a node led a term.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Era {
    pub leader: NodeName,
    pub term: Term,
    /// When it won, wall time in microseconds.
    pub from: u64,
    /// When it stepped down or ended, if it did.
    pub until: Option<u64>,
    /// Whether its process ended.
    pub fell: bool,
}

/// One node as it last reported itself.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Node {
    pub alive: bool,
    pub role: Role,
    pub term: Term,
    pub voted_for: Option<NodeName>,
    pub leader: Option<NodeName>,
    /// Who granted it a vote in this term, itself included; a candidate's tally.
    pub votes: Vec<NodeName>,
    pub commit: Index,
    pub applied: Index,
    /// Up to where its log was ever known to be committed. A restart forgets `commit`, but what is committed stays so.
    #[serde(default)]
    pub settled: Index,
    /// The tail of its log, ascending, at most [`TAIL`] entries.
    pub log: Vec<EntryView>,
    /// Index up to which a snapshot replaced the log.
    pub snapshot: Index,
    /// The running election timer: wall time of its start and its length, both in microseconds.
    pub timer: Option<(u64, u64)>,
    /// A leader's view of its followers: peer → (nextIndex, matchIndex).
    pub progress: BTreeMap<NodeName, (Index, Index)>,
}

impl Node {
    /// Index of its last entry.
    pub fn last(&self) -> Index {
        self.log.last().map_or(self.snapshot, |e| e.index)
    }

    /// Its entry at an index, if it is known.
    pub fn entry(&self, index: Index) -> Option<&EntryView> {
        self.log.get(self.log.binary_search_by_key(&index, |e| e.index).ok()?)
    }

    /// Term of its last entry that is known; 0 if none is.
    pub fn last_term(&self) -> Term {
        self.log.last().map_or(0, |e| e.term)
    }
}

impl Picture {
    /// The leader of the highest term, if a live node says that it is one.
    pub fn leader(&self) -> Option<(&NodeName, &Node)> {
        self.nodes
            .iter()
            .filter(|(_, n)| n.alive && n.role == Role::Leader)
            .max_by_key(|(_, n)| n.term)
    }

    /// Whether a node knows that an entry of its log is committed; or the entry is lost, for another is committed in its place.
    /// `None`: neither.
    pub fn known(&self, node: &Node, entry: &EntryView) -> Option<bool> {
        if node.settled >= entry.index { Some(true) } else { self.fate(entry).filter(|fate| !fate) }
    }

    /// Whether an entry is committed, which is so for good as soon as one node knows it; or lost, for another is committed in
    /// its place. `None`: neither yet.
    pub fn fate(&self, entry: &EntryView) -> Option<bool> {
        let settled = self.nodes.values().filter(|n| n.settled >= entry.index);
        let terms: Vec<Term> = settled.filter_map(|n| Some(n.entry(entry.index)?.term)).collect();
        (!terms.is_empty()).then(|| terms.contains(&entry.term))
    }

    /// What one sees of the nodes at a glance.
    pub(super) fn glance(&self) -> Vec<impl PartialEq> {
        let node = |n: &Node| (n.alive, n.role, n.term, n.votes.clone(), n.log.clone(), n.settled);
        self.nodes.values().map(node).collect()
    }

    /// The process of node `who` ended: what was volatile is gone (Figure 2).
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

    /// Folds one event, reported by node `who` at wall time `at` (microseconds since the epoch), into the picture.
    pub fn apply(&mut self, who: &str, at: u64, happening: &RaftEvent) {
        if let RaftEvent::State { term, role, .. } = happening {
            self.note_leader(who, at, (*role == Role::Leader).then_some(*term));
        }
        self.nodes.entry(who.into()).or_default().apply(at, happening);
    }

    /// Node `who` leads this term, or none.
    fn note_leader(&mut self, who: &str, at: u64, leads: Option<Term>) {
        let open = self.eras.iter_mut().find(|era| era.leader == who && era.until.is_none());
        if open.as_ref().map(|era| era.term) == leads {
            return;
        }
        open.into_iter().for_each(|era| era.until = Some(at));
        if let Some(term) = leads {
            let surplus = (self.eras.len() + 1).saturating_sub(ERAS);
            self.eras.drain(..surplus);
            // Who hears late that it won may be behind the next one already.
            let place =
                self.eras.iter().rposition(|era| era.term < term).map_or(0, |last| last + 1);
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
            RaftEvent::Truncated { from } => self.log.retain(|e| e.index < *from),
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
