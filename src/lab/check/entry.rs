//! An entry of the replicated log: committed, or not.
//!
//! The entry is named by its text (`SET tea 42`), for its index is not known beforehand; `'* *'` is any that a client wrote. Of several
//! entries with that text the last one counts.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};
use crate::lab::pattern::{Bound, unify};
use crate::world::raft::Node;

/// `committed: {entry: SET x 5}`: it is in the logs of a majority of all nodes, and a majority knows it committed.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Committed {
    /// The entry's text.
    pub entry: String,
    /// Which nodes must know it committed; without this a majority of all.
    #[serde(default)]
    pub on: Vec<String>,
}

/// `not_committed: {entry: SET x 5, held_by: 2}`: it is in the log of at least so many nodes (1 if not said), and none
/// of the nodes knows it committed. An equal entry that was committed when the step began is another one.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NotCommitted {
    /// The entry's text.
    pub entry: String,
    /// How many logs must hold it.
    #[serde(default = "one")]
    pub held_by: usize,
}

fn one() -> usize {
    1
}

/// The index of the last entry with this text in a node's log.
fn index(node: &Node, entry: &str) -> Option<u64> {
    let fits = |text: &str| unify(&entry.into(), &text.into(), &mut Bound::new());
    node.log.iter().rev().find(|e| fits(&e.text)).map(|e| e.index)
}

/// The names of the nodes that `holds` is true of.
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

/// Names for a text; `–` for none.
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
        let has = names(&|name, node| new(name, node).is_some());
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
