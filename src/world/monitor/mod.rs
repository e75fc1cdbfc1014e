//! The safety monitor: checks the five properties of the Raft paper's Figure 3, and the clients'
//! history (`clients`), against a world's events. It is a pure function of those events.
//!
//! The monitor may miss a violation, but it never reports a false one. Three facts make that hard:
//!
//! * Each node's events arrive in order, but events of different nodes do not. Every check
//!   therefore compares facts that must agree whenever they were observed.
//! * A node reports its log only in detail mode, and it drops events if the keeper is slow. After
//!   such a gap, the monitor ignores the node's log until the node reports its whole state again.
//! * `lab renew` replaces the cluster, and terms start again from 1. The monitor then forgets
//!   everything, and ignores late events from the old processes.

mod clients;

use std::collections::{BTreeMap, BTreeSet};

use super::event::Process;
use super::safety::{Property, SafetyEvent, Switch, Violation};
use super::{Event, Name, What};
use crate::raft::{EntryView, Index, RaftEvent, Role, TAIL, Term};

/// The number of leaders, entries and committed entries that the monitor remembers.
const REMEMBERED: usize = 1024;

/// The monitor of one world.
#[derive(Debug, Default)]
pub struct Monitor {
    /// The nodes whose process has started since the cluster was created.
    started: BTreeSet<Name>,
    /// The started nodes that have also reported their boot.
    nodes: BTreeMap<Name, NodeView>,
    leaders: BTreeMap<Term, Name>,
    /// The first sighting of each entry.
    entries: BTreeMap<(Index, Term), Sighting>,
    committed: BTreeMap<Index, Committed>,
    clients: clients::History,
    /// The properties that were reported since a rule was last switched off. One fault usually
    /// violates a property many times, and only the first time is reported.
    reported: BTreeSet<Property>,
}

/// A state that a node really was in, although possibly not its latest.
#[derive(Debug, Default)]
struct NodeView {
    /// True while the node reports every change. Otherwise the other fields are empty.
    is_followed: bool,
    term: Term,
    leads: bool,
    /// Consecutive entries up to the end of the node's log. Empty if the end is unknown.
    log: BTreeMap<Index, EntryView>,
    commit: Index,
}

#[derive(Debug)]
struct Sighting {
    node: Name,
    entry: EntryView,
    previous: Option<EntryView>,
}

#[derive(Debug)]
struct Committed {
    entry: EntryView,
    /// The node that knew of the commit in the earliest term, and that term.
    node: Name,
    term: Term,
    /// The earliest time at which a node reported the commit.
    at: u64,
}

impl Monitor {
    /// Processes the world's next event. Returns the violations that the event reveals.
    pub fn see(&mut self, event: &Event) -> Vec<Violation> {
        let mut found = Vec::new();
        match &event.what {
            what if what.renews() => *self = Self::default(),
            What::Process(Process::Started { role, .. }) if role == "node" => {
                self.started.insert(event.who.clone());
            }
            What::Raft(RaftEvent::Booted { .. }) if self.started.contains(&event.who) => {
                self.nodes.insert(event.who.clone(), NodeView::default());
            }
            What::Lost { .. } => {
                if let Some(node) = self.nodes.get_mut(&event.who) {
                    *node = NodeView::default();
                }
            }
            What::Raft(happened) => found = self.see_node(&event.who, event.at, happened),
            What::Safety(SafetyEvent::Switched(Switch { on: false, .. })) => self.reported.clear(),
            _ => {}
        }
        found.retain(|violation| self.reported.insert(violation.property));
        found
    }

    fn see_node(&mut self, who: &Name, at: u64, happened: &RaftEvent) -> Vec<Violation> {
        let Some(node) = self.nodes.get_mut(who) else { return Vec::new() };
        let mut found = Vec::new();
        match happened {
            RaftEvent::State { term, role, why, .. } => {
                let leads = *role == Role::Leader;
                if why == "watched" || why == "unwatched" {
                    *node = NodeView { is_followed: why == "watched", ..NodeView::default() };
                }
                if node.is_followed {
                    (node.term, node.leads) = (*term, leads);
                }
                if leads {
                    found.extend(self.check_election(who, *term));
                    found.extend(self.check_completeness());
                }
            }
            RaftEvent::Asked { .. } | RaftEvent::Answered { .. } | RaftEvent::Read { .. } => {
                found.extend(self.clients.see(who, at, happened, &self.committed));
            }
            _ if !node.is_followed => {}
            RaftEvent::Appended { entries } => {
                node.append(entries);
                found.extend(self.check_matching(who, entries));
                found.extend(self.check_completeness());
            }
            RaftEvent::Truncated { from } => {
                let removed = node.log.split_off(from).into_values().next();
                let entry = removed.filter(|_| node.leads);
                found.extend(entry.map(|entry| {
                    violation(Property::LeaderAppendOnly, &[who], &[node.term], &[&entry])
                }));
            }
            RaftEvent::Snapshot { index, term } => {
                // An installed snapshot replaces the whole log, unless the log has its last entry.
                let keeps_rest = node.log.get(index).is_some_and(|entry| entry.term == *term);
                node.log.retain(|later, _| keeps_rest && later > index);
            }
            RaftEvent::Committed { index } => {
                found.extend(self.check_applied(who, at, *index));
                found.extend(self.check_completeness());
            }
            _ => {}
        }
        found
    }

    /// Election Safety: "at most one leader can be elected in a given term".
    fn check_election(&mut self, who: &Name, term: Term) -> Option<Violation> {
        keep_latest(&mut self.leaders, REMEMBERED);
        let first = &*self.leaders.entry(term).or_insert_with(|| who.clone());
        (first != who).then(|| violation(Property::ElectionSafety, &[first, who], &[term], &[]))
    }

    /// Log Matching: "if two logs contain an entry with the same index and term, then the logs are
    /// identical in all entries up through the given index". By induction, it is enough to compare
    /// the entry and its predecessor.
    fn check_matching(&mut self, who: &Name, appended: &[EntryView]) -> Option<Violation> {
        let log = &self.nodes.get(who)?.log;
        keep_latest(&mut self.entries, REMEMBERED);
        let mut found = None;
        for entry in appended {
            let previous = log.get(&entry.index.saturating_sub(1));
            let first = &*self.entries.entry((entry.index, entry.term)).or_insert_with(|| {
                Sighting { node: who.clone(), entry: entry.clone(), previous: previous.cloned() }
            });
            let pairs = first.previous.as_ref().zip(previous).into_iter();
            let differing = pairs.chain([(&first.entry, entry)]).find(|(a, b)| a != b);
            found = found.or(differing.map(|(theirs, own)| {
                let (nodes, entries) = ([&first.node, who], [theirs, own, entry]);
                violation(Property::LogMatching, &nodes, &[entry.term], &entries)
            }));
        }
        found
    }

    /// State Machine Safety: "if a server has applied a log entry at a given index to its state
    /// machine, no other server will ever apply a different log entry for the same index". A node
    /// applies each entry in the step in which it learns of the commit.
    fn check_applied(&mut self, who: &Name, at: u64, commit: Index) -> Option<Violation> {
        let node = self.nodes.get_mut(who)?;
        let before = std::mem::replace(&mut node.commit, commit);
        keep_latest(&mut self.committed, REMEMBERED);
        let mut found = None;
        for entry in node.log.values().filter(|e| e.index > before && e.index <= commit) {
            let own = || Committed { entry: entry.clone(), node: who.clone(), term: node.term, at };
            let first = self.committed.entry(entry.index).or_insert_with(own);
            if first.entry != *entry {
                let (nodes, entries) = ([&first.node, who], [&first.entry, entry]);
                let terms = entries.map(|entry| entry.term);
                found.get_or_insert_with(|| {
                    violation(Property::StateMachineSafety, &nodes, &terms, &entries)
                });
                continue;
            }
            first.at = first.at.min(at);
            if node.term < first.term {
                (first.node, first.term) = (who.clone(), node.term);
            }
        }
        found
    }

    /// Leader Completeness: "if a log entry is committed in a given term, then that entry will be
    /// present in the logs of the leaders for all higher-numbered terms".
    fn check_completeness(&self) -> Option<Violation> {
        self.nodes.iter().filter(|(_, node)| node.leads).find_map(|(name, node)| {
            let (first, _) = node.log.first_key_value()?;
            let (_, lost) = self.committed.range(first..).find(|(index, committed)| {
                committed.term < node.term && node.log.get(index) != Some(&committed.entry)
            })?;
            let (nodes, terms) = ([name, &lost.node], [node.term, lost.term]);
            Some(violation(Property::LeaderCompleteness, &nodes, &terms, &[&lost.entry]))
        })
    }
}

impl NodeView {
    fn append(&mut self, entries: &[EntryView]) {
        let Some(first) = entries.first() else { return };
        // Only the end of a large batch is reported, which leaves a gap after the known entries.
        let is_consecutive = self.log.contains_key(&first.index.saturating_sub(1));
        self.log.retain(|index, _| is_consecutive && *index < first.index);
        self.log.extend(entries.iter().map(|entry| (entry.index, entry.clone())));
        keep_latest(&mut self.log, TAIL);
    }
}

/// Removes the smallest keys until at most `limit` are left.
fn keep_latest<K: Ord, V>(map: &mut BTreeMap<K, V>, limit: usize) {
    while map.len() > limit {
        map.pop_first();
    }
}

fn violation(
    property: Property,
    nodes: &[&Name],
    terms: &[Term],
    entries: &[&EntryView],
) -> Violation {
    Violation {
        property,
        nodes: nodes.iter().copied().cloned().collect(),
        terms: terms.to_vec(),
        entries: entries.iter().copied().cloned().collect(),
        read: String::new(),
        answer: String::new(),
    }
}
