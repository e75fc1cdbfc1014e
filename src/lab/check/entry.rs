//! Checks whether a log entry is committed or applied.
//!
//! An entry is identified by its text (`SET tea 42`), because its index is not known in advance.
//! `'* *'` matches any entry that a client wrote. If several entries match, the last one counts.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};
use crate::lab::pattern::{Bound, unify};
use crate::world::raft::Node;

/// `committed: {entry: SET x 5}`: a majority of all nodes know that the entry is committed.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Committed {
    /// The entry's text.
    pub entry: String,
    /// The nodes that must know that the entry is committed. By default, any majority.
    #[serde(default)]
    pub on: Vec<String>,
}

/// `not_committed: {entry: SET x 5, held_by: 2}`: the entry is in at least `held_by` logs, and no
/// node has committed it. Entries with the same text that were committed before the step are
/// ignored.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NotCommitted {
    /// The entry's text.
    pub entry: String,
    /// The number of logs that must contain the entry. The default is 1.
    #[serde(default = "one")]
    pub held_by: usize,
    /// Whether only the logs of live nodes count towards `held_by`.
    #[serde(default)]
    pub live: bool,
}

/// `applied: {entry: SET x 5, on: [n2]}`: the nodes have applied the entry to their state machines.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Applied {
    /// The entry's text.
    pub entry: String,
    /// The nodes. By default, all live ones.
    #[serde(default)]
    pub on: Vec<String>,
}

fn one() -> usize {
    1
}

/// Returns the index of the last entry with this text in a node's log.
fn index(node: &Node, entry: &str) -> Option<u64> {
    let fits = |text: &str| unify(&entry.into(), &text.into(), &mut Bound::new());
    node.log.iter().rev().find(|e| fits(&e.text)).map(|e| e.index)
}

/// Returns the names of the nodes for which the predicate `holds` returns true.
fn who(context: &Context, holds: impl Fn(&Node) -> bool) -> Vec<String> {
    context
        .world
        .raft
        .nodes
        .iter()
        .filter(|(_, node)| holds(node))
        .map(|(name, _)| name.clone())
        .collect()
}

/// Joins names for a message, or returns `–` if there are none.
fn list(names: &[String]) -> String {
    if names.is_empty() { "–".into() } else { names.join(", ") }
}

impl Evaluate for Committed {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let entry = context.fill(&self.entry);
        let has = who(context, |node| index(node, &entry).is_some());
        let knows = who(context, |node| index(node, &entry).is_some_and(|i| node.commit >= i));
        let all = context.world.raft.nodes.len();
        let passed = if self.on.is_empty() {
            knows.len() * 2 > all
        } else {
            self.on.iter().all(|word| context.word(word).is_some_and(|name| knows.contains(&name)))
        };
        let saw = if has.is_empty() { "nowhere" } else { "saw" };
        let result =
            CheckResult::new("committed", passed, saw).with("entry", entry).with("has", list(&has));
        result.with("knows", list(&knows)).with("majority", all / 2 + 1).with("nodes", all)
    }
}

impl Evaluate for NotCommitted {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let entry = context.fill(&self.entry);
        let new = |name: &String, node: &Node| {
            let old = context.start.raft.nodes.get(name).map_or(0, |node| node.commit);
            index(node, &entry).filter(|i| *i > old)
        };
        let nodes = &context.world.raft.nodes;
        let names = |fits: &dyn Fn(&String, &Node) -> bool| -> Vec<String> {
            nodes
                .iter()
                .filter(|(name, node)| fits(name, node))
                .map(|(name, _)| name.clone())
                .collect()
        };
        let has = names(&|name, node| (node.alive || !self.live) && new(name, node).is_some());
        let knows = names(&|name, node| new(name, node).is_some_and(|i| node.commit >= i));
        let saw = match (has.is_empty(), knows.is_empty()) {
            (true, _) => "nowhere",
            (_, true) => "saw",
            (_, false) => "committed",
        };
        let result =
            CheckResult::new("not_committed", knows.is_empty() && has.len() >= self.held_by, saw);
        result
            .with("entry", entry)
            .with("has", list(&has))
            .with("knows", list(&knows))
            .with("held_by", self.held_by)
    }
}

impl Evaluate for Applied {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let entry = context.fill(&self.entry);
        let done = who(context, |node| index(node, &entry).is_some_and(|i| node.applied >= i));
        let wanted = if self.on.is_empty() {
            who(context, |node| node.alive)
        } else {
            self.on.iter().map(|word| context.name(word)).collect()
        };
        let passed = !wanted.is_empty() && wanted.iter().all(|name| done.contains(name));
        CheckResult::new("applied", passed, "saw")
            .with("entry", entry)
            .with("done", list(&done))
            .with("wanted", list(&wanted))
    }
}
