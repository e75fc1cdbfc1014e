//! Checks the number of leaders.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};
use crate::lab::selector::role_of;

/// `one_leader: {}`: exactly one live node is a leader, and a majority of all nodes follow it in
/// its term.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OneLeader {
    /// Nodes that must not be the leader.
    #[serde(default)]
    pub not: Vec<String>,
}

/// `leaders: {are: 2}`: this many live nodes consider themselves the leader.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Leaders {
    pub are: usize,
}

/// `no_leader: {}`: the cluster exists and no live node is a leader.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NoLeader {}

impl Evaluate for NoLeader {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let leaders: Vec<_> = leaders(context).into_iter().map(|(name, _)| name).collect();
        let passed = leaders.is_empty() && !context.world.raft.nodes.is_empty();
        CheckResult::new("no_leader", passed, if leaders.is_empty() { "none" } else { "some" })
            .with("leader", leaders.join(", "))
            .with("roles", roles(context))
    }
}

impl Evaluate for Leaders {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let leaders = leaders(context);
        let all: Vec<_> =
            leaders.iter().map(|(name, term)| format!("{name} (term {term})")).collect();
        let result = CheckResult::new(
            "leaders",
            leaders.len() == self.are,
            if all.is_empty() { "none" } else { "saw" },
        );
        result.with("are", self.are).with("leaders", all.join(", "))
    }
}

impl Evaluate for OneLeader {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let leaders = leaders(context);
        let Some((leader, term)) = leaders.last().cloned() else {
            return CheckResult::new("one_leader", false, "none").with("roles", roles(context));
        };
        let nodes = &context.world.raft.nodes;
        let with_it = |node: &&crate::world::raft::Node| {
            node.alive && node.term == term && { node.leader.as_deref() == Some(leader.as_str()) }
        };
        let flock = nodes.iter().filter(|(name, node)| **name == leader || with_it(node)).count();
        let barred =
            self.not.iter().any(|word| context.word(word).as_deref() == Some(leader.as_str()));
        let saw = match leaders.len() {
            _ if barred => "barred",
            1 if flock * 2 > nodes.len() => "one",
            1 => "lonely",
            _ => "many",
        };
        let all: Vec<_> =
            leaders.iter().map(|(name, term)| format!("{name} (term {term})")).collect();
        let result = CheckResult::new("one_leader", saw == "one", saw)
            .with("leader", &leader)
            .with("term", term);
        result.with("leaders", all.join(", ")).with("flock", flock).with("nodes", nodes.len())
    }
}

/// Returns the live leaders and their terms, sorted by term.
fn leaders(context: &Context) -> Vec<(String, u64)> {
    let all = context.world.raft.nodes.iter();
    let all = all.filter(|(name, node)| context.world.runs(name) && role_of(node) == "leader");
    let mut leaders: Vec<_> = all.map(|(name, node)| (name.clone(), node.term)).collect();
    leaders.sort_by_key(|(_, term)| *term);
    leaders
}

/// Lists every node with its role: `n1 follower, n2 down`.
fn roles(context: &Context) -> String {
    context
        .world
        .raft
        .nodes
        .iter()
        .map(|(name, node)| format!("{name} {}", role_of(node)))
        .collect::<Vec<_>>()
        .join(", ")
}
