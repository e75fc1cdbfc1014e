//! Checks the logs on the nodes' disks.

use serde::Deserialize;
use serde_json::Value;

use super::{CheckResult, Context, Evaluate};
use crate::raft::EntryView;
use crate::world::Command;

/// `logs_equal: {of: [n1, n2]}`: the logs on disk are equal, entry by entry.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogsEqual {
    /// The nodes. By default, all of them.
    #[serde(default)]
    pub of: Vec<String>,
}

/// `on_disk: {node: n1, entry: SET x 5}`: the node's log on disk contains the entry.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OnDisk {
    pub node: String,
    /// The entry's text.
    pub entry: String,
    /// Whether the entry must be absent. Entries with the same text that were committed before the
    /// step are ignored.
    #[serde(default)]
    pub absent: bool,
}

impl Evaluate for OnDisk {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let (node, entry) = (context.name(&self.node), context.fill(&self.entry));
        let mut result = match log(context, &node) {
            Err(why) => CheckResult::new("on_disk", false, "unreadable").with("why", why),
            Ok(log) => {
                let committed = context.start.raft.nodes.get(&node).map_or(0, |node| node.commit);
                let counts = |one: &&EntryView| !self.absent || one.index > committed;
                let tail: Vec<_> = log.iter().rev().take(3).map(show).collect();
                match log.iter().filter(counts).rfind(|one| one.text == entry) {
                    Some(found) => CheckResult::new("on_disk", !self.absent, "there")
                        .with("index", found.index)
                        .with("term", found.term),
                    None => CheckResult::new("on_disk", self.absent, "absent")
                        .with("tail", tail.join(" ← ")),
                }
            }
        };
        if self.absent {
            result.hoped.key = "on_disk.hoped_absent".into();
        }
        result.with("node", node).with("entry", entry)
    }
}

/// Reads a node's log from its disk.
fn log(context: &Context, node: &str) -> Result<Vec<EntryView>, String> {
    let answer = context.ask(Command::Log(node.into()))?;
    let entries = answer.get("entries").cloned().unwrap_or(Value::Null);
    serde_json::from_value(entries).map_err(|e| format!("unexpected reply from {node}: {e}"))
}

impl Evaluate for LogsEqual {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let nodes: Vec<String> = if self.of.is_empty() {
            context.world.raft.nodes.keys().cloned().collect()
        } else {
            self.of.iter().map(|word| context.name(word)).collect()
        };
        let (names, mut logs) = (nodes.join(", "), Vec::new());
        for node in &nodes {
            match log(context, node) {
                Ok(log) => logs.push((node, log)),
                Err(why) => {
                    let result =
                        CheckResult::new("logs_equal", false, "unreadable").with("node", node);
                    return result.with("why", why).with("nodes", names);
                }
            }
        }
        let Some(((first, log), rest)) = logs.split_first() else {
            return CheckResult::new("logs_equal", false, "nobody").with("nodes", names);
        };
        for (other, theirs) in rest {
            if let Some((a, b)) = difference(log, theirs) {
                if let Some(down) =
                    [first, other].into_iter().find(|node| !context.world.runs(node))
                {
                    return CheckResult::new("logs_equal", false, "down")
                        .with("node", down)
                        .with("nodes", names);
                }
                let result = CheckResult::new("logs_equal", false, "differ")
                    .with("a", first)
                    .with("b", other);
                return result.with("a_has", a).with("b_has", b).with("nodes", names);
            }
        }
        let last = log.last().map_or_else(|| "–".into(), show);
        CheckResult::new("logs_equal", true, "equal").with("nodes", names).with("last", last)
    }
}

/// Returns the first pair of entries that differ. Entries that one of the nodes has replaced with a
/// snapshot are skipped.
fn difference(a: &[EntryView], b: &[EntryView]) -> Option<(String, String)> {
    let start = |log: &[EntryView]| log.first().map_or(0, |e| e.index);
    let from = start(a).max(start(b));
    let rest =
        |log: &[EntryView]| log.iter().filter(|e| e.index >= from).cloned().collect::<Vec<_>>();
    let (a, b) = (rest(a), rest(b));
    let longest = a.len().max(b.len());
    let at = (0..longest).find(|i| a.get(*i) != b.get(*i))?;
    let word = |entry: Option<&EntryView>| entry.map_or_else(|| "–".into(), show);
    Some((word(a.get(at)), word(b.get(at))))
}

fn show(entry: &EntryView) -> String {
    format!("{}: {} (term {})", entry.index, entry.text, entry.term)
}
