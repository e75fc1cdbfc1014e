//! Facts: the ways to read the right answer to a prediction question from the student's own run.

use serde::Deserialize;

use super::client::plain;
use super::{Check, Context};
use crate::lab::pattern::{Pattern, Row};
use crate::lab::selector::role_of;
use crate::lab::text::Message;
use crate::world::raft::Node;
use crate::world::{Command, What};

/// The source of a question's answer. In YAML, a map with one key: `{node: leader}`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fact {
    /// `{node: leader}`: the name of a node.
    Node(String),
    /// `{term: leader}`: the term of a node.
    Term(String),
    /// `{yes: CHECK}`: `yes` if the check passes, otherwise `no`.
    Yes(Box<Check>),
    /// `{bound: {name: c, seen: [...]}}`: the value of `$c` once these events have occurred.
    Bound(Binding),
    /// `{role: {of: x, seen: [...]}}`: the role of node `$x` at the last of these events.
    Role(RoleOf),
    /// `{copies: SET x 5}`: the number of logs that contain the entry.
    Copies(String),
    /// `{copies_at_commit: SET x 5}`: the number of copies of the entry that the leader knew of
    /// when it committed the entry.
    CopiesAtCommit(String),
    /// `{client: {node: leader, words: GET x}}`: the reply to a request.
    Client(Request),
    /// `{served: {at: /mnt, path: /a}}`: the directory name of the branch that provides a file.
    Served(ServedName),
    /// `{shell: cat /mnt/a}`: the output of a shell line, if it succeeds.
    Shell(String),
    /// `{is: b}`: a fixed answer.
    Is(String),
}

/// A `$name` in a sequence of events.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Binding {
    /// The name, without its `$`.
    pub name: String,
    pub seen: Vec<Pattern>,
}

/// A node that is bound to a `$name` in a sequence of events.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RoleOf {
    /// The name, without its `$`.
    pub of: String,
    pub seen: Vec<Pattern>,
}

/// A client's request to a node.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Request {
    pub node: String,
    pub words: String,
}

/// A file in a union mount.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ServedName {
    /// The mount point.
    pub at: String,
    /// The path, relative to the union's root.
    pub path: String,
}

impl Fact {
    /// Returns the observation that supports the answer, if the fact is a check.
    pub fn evidence(&self, context: &Context) -> Option<Message> {
        match self {
            Self::Yes(check) => check.evaluate(context).shown(),
            _ => None,
        }
    }

    /// Returns the answer, or `None` if the run does not show it yet.
    pub fn find(&self, context: &Context) -> Option<String> {
        match self {
            Self::Node(word) => {
                context.word(word).filter(|name| context.world.raft.nodes.contains_key(name))
            }
            Self::Term(word) => super::node::term_of(context, word).map(|term| term.to_string()),
            Self::Yes(check) => {
                Some(if check.evaluate(context).passed { "yes" } else { "no" }.into())
            }
            Self::Bound(Binding { name, seen }) => Some(binding(seen, name, context)?.0),
            Self::Role(RoleOf { of, seen }) => {
                let (node, time) = binding(seen, of, context)?;
                role_at(context, &node, time)
            }
            Self::Copies(entry) => Some(copies(context, &context.fill(entry)).to_string()),
            Self::CopiesAtCommit(entry) => {
                copies_at_commit(context, &context.fill(entry)).map(|count| count.to_string())
            }
            Self::Client(Request { node, words }) => {
                let words = context.fill(words).split_whitespace().map(str::to_owned).collect();
                Some(plain(&context.ask(Command::Client(context.word(node)?, words)).ok()?))
            }
            Self::Served(ServedName { at, path }) => {
                let (at, path) = (context.fill(at), context.fill(path));
                let branch = super::union::server(context, &at, &path).ok()??;
                branch.rsplit('/').next().map(str::to_owned)
            }
            Self::Shell(line) => {
                let shelled = context.shell(line).ok().filter(|shelled| shelled.status == 0)?;
                Some(shelled.output.trim().to_owned())
            }
            Self::Is(choice) => Some(context.fill(choice)),
        }
    }
}

/// Returns the value of `$name` and the wall time of the last event, once all patterns match.
fn binding(patterns: &[Pattern], name: &str, context: &Context) -> Option<(String, u64)> {
    let row = Row { events: patterns.to_vec(), ..Row::default() }.resolved(context)?;
    let seen = row.search(&context.events, context.start.frozen);
    let value = seen.bound.get(&format!("${name}")).filter(|_| seen.reached == patterns.len())?;
    Some((plain(value), seen.time))
}

/// Returns the role of a node at a wall time. Events are compared by timestamp and not by their
/// position in the journal, because the events of different processes can reach the journal out of
/// order.
fn role_at(context: &Context, node: &str, time: u64) -> Option<String> {
    let mut cluster = context.start.raft.clone();
    for event in context.events.iter().filter(|event| event.who == node && event.at <= time) {
        if let What::Raft(raft) = &event.what {
            cluster.apply(node, event.at, raft);
        }
    }
    cluster.nodes.get(node).map(role_of)
}

/// Counts the logs that contain the entry. Entries with the same text that were committed before
/// the step are ignored.
fn copies(context: &Context, entry: &str) -> usize {
    let has_entry = |(name, node): &(&String, &Node)| {
        let committed = context.start.raft.nodes.get(*name).map_or(0, |node| node.commit);
        node.log.iter().any(|one| one.text == entry && one.index > committed)
    };
    context.world.raft.nodes.iter().filter(has_entry).count()
}

/// Counts the nodes that were known to have the entry when the leader committed it: the leader, and
/// each follower whose match index had reached the entry.
fn copies_at_commit(context: &Context, entry: &str) -> Option<usize> {
    let mut cluster = context.start.raft.clone();
    context.events.iter().find_map(|event| {
        let What::Raft(raft) = &event.what else { return None };
        cluster.apply(&event.who, event.at, raft);
        let node = cluster.nodes.get(&event.who).filter(|node| role_of(node) == "leader")?;
        let before = context.start.raft.nodes.get(&event.who).map_or(0, Node::last);
        let index = node.log.iter().rfind(|one| one.text == entry && one.index > before)?.index;
        let followers = node.progress.values().filter(|(_, matched)| *matched >= index).count();
        (node.commit >= index).then_some(1 + followers)
    })
}
