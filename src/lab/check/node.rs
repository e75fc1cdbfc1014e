//! Checks the liveness, role and term of one node.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};
use crate::lab::selector::role_of;
use crate::world::world_state::State;

/// `node: {who: was:leader, is: follower, term_above: was:leader}`: all the given conditions hold.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Node {
    /// The node.
    pub who: String,
    #[serde(default)]
    pub is: Option<Is>,
    /// Its exact term.
    #[serde(default)]
    pub term: Option<u64>,
    /// The checked node's term must be higher than the term of the node that this field names. For
    /// `was:NODE`, the comparison uses the term that NODE had when the step began.
    #[serde(default)]
    pub term_above: Option<String>,
}

/// The state of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Is {
    /// It is a follower.
    Follower,
    /// It is a candidate.
    Candidate,
    /// It is a leader.
    Leader,
    /// Its process exists.
    Up,
    /// Its process does not exist.
    Down,
    /// Its process is stopped by SIGSTOP.
    Paused,
}

impl Evaluate for Node {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let hoped = self.hoped(context);
        let found = context
            .word(&self.who)
            .and_then(|name| Some((context.world.raft.nodes.get(&name)?, name)));
        let Some((node, name)) = found else {
            return CheckResult::new("node", false, "nobody")
                .with("who", context.name(&self.who))
                .with("wanted", hoped);
        };
        let passed = self.is.is_none_or(|is| self.is_in_state(is, node, context, &name))
            && self.term.is_none_or(|term| node.term == term)
            && self
                .term_above
                .as_ref()
                .is_none_or(|other| term_of(context, other).is_some_and(|t| node.term > t));
        let state = if paused(context, &name) { "paused".into() } else { role_of(node) };
        let result =
            CheckResult::new("node", passed, "saw").with("who", &name).with("state", state);
        result.with("term", node.term).with("wanted", hoped)
    }
}

impl Node {
    fn is_in_state(
        &self,
        is: Is,
        node: &crate::world::raft::Node,
        context: &Context,
        name: &str,
    ) -> bool {
        match is {
            Is::Up => node.alive,
            Is::Paused => paused(context, name),
            Is::Follower | Is::Candidate | Is::Leader | Is::Down => role_of(node) == word(is),
        }
    }

    /// Describes the expected state.
    fn hoped(&self, context: &Context) -> String {
        let is = self.is.map(word);
        let above = self
            .term_above
            .as_ref()
            .and_then(|other| Some(format!("term > {}", term_of(context, other)?)));
        [is, self.term.map(|term| format!("term = {term}")), above]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(", ")
    }
}

fn paused(context: &Context, name: &str) -> bool {
    context.world.processes.get(name).is_some_and(|process| process.state == State::Paused)
}

/// Returns the term of the selected node. For `was:…`, returns its term when the step began.
pub(super) fn term_of(context: &Context, word: &str) -> Option<u64> {
    let world = if word.starts_with("was:") { &context.start } else { &context.world };
    Some(world.raft.nodes.get(&context.word(word)?)?.term)
}
