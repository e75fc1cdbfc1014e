//! Checks the reply to a request on a node's client port.

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;

use super::{CheckResult, Context, Evaluate, PATIENCE};
use crate::world::Command;

/// How long to wait before concluding that no reply will come. In slow motion, a reply takes a
/// second or two.
const SILENCE: Duration = Duration::from_secs(5);

/// `client: {node: leader, words: GET x, is: 5}`: the request gets this reply. With `fails: true`,
/// the request must get an error or time out.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Client {
    /// The node that the client talks to.
    pub node: String,
    /// The request.
    pub words: String,
    /// The expected reply.
    #[serde(default)]
    pub is: Option<String>,
    /// Whether an error is expected.
    #[serde(default)]
    pub fails: bool,
}

impl Evaluate for Client {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let request = context.fill(&self.words);
        let Some(node) = context.word(&self.node) else {
            let mut result = CheckResult::new("client", false, "nobody");
            // The selector matches no node. The usual messages suggest a command that contains the
            // node's name, so use other messages.
            (result.hoped.key, result.look.key) =
                ("client.hoped_nobody".into(), "client.look_nobody".into());
            return result.with("request", request);
        };
        let words: Vec<_> = request.split_whitespace().map(str::to_owned).collect();
        let limit = if self.fails { SILENCE } else { PATIENCE };
        let answer = context.ask_within(limit, Command::Client(node.clone(), words));
        let wanted = self.is.as_ref().map(|is| context.fill(is));
        let (passed, saw, text) = match answer {
            Ok(value) => {
                let text = plain(&value);
                (!self.fails && wanted.as_ref().is_none_or(|w| *w == text), "answered", text)
            }
            Err(why) => (self.fails, "failed", why),
        };
        let mut result =
            CheckResult::new("client", passed, saw).with("node", node).with("request", request);
        if self.fails {
            result.hoped.key = "client.hoped_error".into();
        }
        result = result.with("answer", text);
        result.with("wanted", wanted.unwrap_or_default())
    }
}

/// Formats a reply: a string without quotes, and `nil` for null.
pub(super) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => "nil".into(),
        other => other.to_string(),
    }
}
