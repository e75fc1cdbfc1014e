//! Facts: what really happened, as the answer to a predict question.
//!
//! Whether a prediction was right is read from the student's own run.

use serde::Deserialize;

use super::check::{Check, Context};
use super::text::Message;

/// Where the answer of a question is found. In YAML a map with one key: `{node: leader}`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fact {
    /// `{node: leader}`: the name of a machine.
    Node(String),
    /// `{yes: CHECK}`: `yes` or `no`, as the check passes.
    Yes(Box<Check>),
    /// `{served: {at: /mnt, path: /a}}`: the last name of the branch that serves a name in a union.
    Served(ServedName),
    /// `{shell: cat /mnt/a}`: what a shell line prints, if it ends with 0.
    Shell(String),
}

/// A name in a union mount.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ServedName {
    /// Where the union is mounted.
    pub at: String,
    /// The name, from the union's root.
    pub path: String,
}

impl Fact {
    /// What shows it, if a check does.
    pub fn evidence(&self, context: &Context) -> Option<Message> {
        match self {
            Self::Yes(check) => check.evaluate(context).shown(),
            _ => None,
        }
    }

    /// The answer, as far as it has happened.
    pub fn find(&self, context: &Context) -> Option<String> {
        match self {
            Self::Node(word) => {
                context.word(word).filter(|name| context.world.raft.nodes.contains_key(name))
            }
            Self::Yes(check) => {
                Some(if check.evaluate(context).passed { "yes" } else { "no" }.into())
            }
            Self::Served(ServedName { at, path }) => {
                let branch = super::check::server(context, &context.fill(at), &context.fill(path))
                    .ok()??;
                branch.rsplit('/').next().map(str::to_owned)
            }
            Self::Shell(line) => {
                let shelled = context.shell(line).ok().filter(|shelled| shelled.status == 0)?;
                Some(shelled.output.trim().to_owned())
            }
        }
    }
}
