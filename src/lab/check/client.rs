//! What a client is answered, through a node's client port.

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;

use super::{CheckResult, Context, Evaluate, PATIENCE};
use crate::world::Command;

/// After how long without an answer nobody is expected to answer any more. In slow motion an answer takes a second or two.
const SILENCE: Duration = Duration::from_secs(5);

/// `client: {node: leader, words: GET x, is: 5}`: a client that asks this is answered that. Or `fails: true`: it gets an
/// error, or no answer in time.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Client {
    /// The node that the client talks to.
    pub node: String,
    /// The request.
    pub words: String,
    /// The answer that is hoped for.
    #[serde(default)]
    pub is: Option<String>,
    /// An error is hoped for.
    #[serde(default)]
    pub fails: bool,
}

impl Evaluate for Client {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let (node, request) = (context.name(&self.node), context.fill(&self.words));
        let words: Vec<_> = request.split_whitespace().map(str::to_owned).collect();
        let limit = if self.fails { SILENCE } else { PATIENCE };
        let answer = context.ask_within(limit, Command::Client(node.clone(), words));
        let wanted = self.is.as_ref().map(|is| context.fill(is));
        let (passed, saw, text) = match answer {
            Ok(value) => {
                let text = plain(&value);
                (!self.fails && wanted.as_ref().is_none_or(|w| *w == text), "answered", text)
            }
            Err(why) => (self.fails && context.word(&self.node).is_some(), "failed", why),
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

/// A reply in words: a text without quotes, `nil` for null.
pub(super) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => "nil".into(),
        other => other.to_string(),
    }
}
