//! The logs as they lie on the nodes' disks.

use serde::Deserialize;
use serde_json::Value;

use super::{CheckResult, Context, Evaluate};
use crate::raft::EntryView;
use crate::world::Command;

/// `logs_equal: {}`: the logs of all nodes are equal on disk, entry by entry, as far back as both reach.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogsEqual {}

/// A node's log from its disk.
fn log(context: &Context, node: &str) -> Result<Vec<EntryView>, String> {
    let answer = context.ask(Command::Log(node.into()))?;
    let entries = answer.get("entries").cloned().unwrap_or(Value::Null);
    serde_json::from_value(entries)
        .map_err(|e| format!("the log of {node} is not what I know: {e}"))
}

impl Evaluate for LogsEqual {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let nodes: Vec<String> = context.world.raft.nodes.keys().cloned().collect();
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

/// The first place where two logs differ, in words; entries before the later of the two beginnings do not count
/// (a snapshot replaced them).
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
