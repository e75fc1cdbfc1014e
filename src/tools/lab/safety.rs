//! The human-readable output of `lab rule`, `lab exchange` and `lab send`.

use serde_json::Value;

use super::status::{message, warnings, word};
use crate::tools::output::told;
use crate::world::safety::Rule;

/// Lists the six rules with their meanings, followed by the warnings.
pub(super) fn rules(status: &Value) -> String {
    let line = |rule: Rule| {
        format!("{:<17}{}\n", rule.name(), told(&format!("rule-about-{}", rule.name()), &[]))
    };
    let warnings = warnings(status);
    let state = if warnings.is_empty() { told("rule-all-on", &[]) + "\n" } else { warnings };
    Rule::ALL.map(line).concat() + &state
}

/// Lists the messages that `lab exchange` delivered, and the replies that clients received.
pub(super) fn exchanged(result: &Value) -> String {
    let list = |field: &str| result[field].as_array().into_iter().flatten();
    let replies = list("replies").map(|reply| {
        let [node, request, reply] = ["node", "request", "reply"].map(|field| word(&reply[field]));
        told("exchange-reply", &[("node", &node), ("request", &request), ("reply", &reply)])
    });
    let lines: String = list("delivered").map(message).chain(replies).map(|l| l + "\n").collect();
    if lines.is_empty() { told("exchange-nothing", &[]) + "\n" } else { lines }
}

/// Returns the reply to `lab send`, or says that the client is still waiting.
pub(super) fn sent(node: &str, result: &Value) -> String {
    match &result["reply"] {
        _ if result["answered"] != true => told("send-waiting", &[("node", node)]) + "\n",
        Value::Null => "(nil)\n".into(),
        reply => word(reply) + "\n",
    }
}
