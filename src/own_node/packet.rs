//! Maelstrom's message envelope.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The name under which the tester sends ticks and receives `done` and `save`.
pub(super) const HARNESS: &str = "harness";

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Packet {
    pub src: String,
    pub dest: String,
    pub body: Value,
}

impl Packet {
    pub fn new(src: &str, dest: &str, body: Value) -> Self {
        Self { src: src.into(), dest: dest.into(), body }
    }

    pub fn kind(&self) -> &str {
        self.body["type"].as_str().unwrap_or_default()
    }

    pub fn is_for_client(&self) -> bool {
        self.dest.starts_with('c')
    }
}

/// A message with its real sender, which differs from `src` when a node forwards a request.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Sent {
    /// Unique within a run.
    pub id: u64,
    pub by: String,
    pub packet: Packet,
}

/// One entry in the recording of a run.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Record {
    /// A node wrote a message.
    Output(Sent),
    /// A node was given a message.
    Input(Sent),
    Restart(String),
}

/// Returns the name of the node with this index: `n1` for 0.
pub(super) fn node_name(index: usize) -> String {
    format!("n{}", index + 1)
}

pub(super) fn node_index(name: &str) -> Option<usize> {
    name.strip_prefix('n')?.parse::<usize>().ok()?.checked_sub(1)
}

impl Packet {
    /// Adds `by` to the number of every node that the message names. Maelstrom counts nodes from
    /// n0, and some nodes rely on that.
    pub fn renumbered(&self, by: i64) -> Self {
        fn name(text: &str, by: i64) -> String {
            match text.strip_prefix('n').and_then(|number| number.parse::<u8>().ok()) {
                Some(number) => format!("n{}", i64::from(number) + by),
                None => text.into(),
            }
        }
        fn value(old: &Value, by: i64) -> Value {
            match old {
                Value::String(text) => name(text, by).into(),
                Value::Array(items) => items.iter().map(|item| value(item, by)).collect(),
                Value::Object(fields) => {
                    fields.iter().map(|(key, item)| (name(key, by), value(item, by))).collect()
                }
                _ => old.clone(),
            }
        }
        Self { src: name(&self.src, by), dest: name(&self.dest, by), body: value(&self.body, by) }
    }
}
