//! Checks the state of a link between two machines.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};
use crate::world::event::LinkRule;

/// `link: {from: n1, to: n2, is: cut}`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// The sending machine.
    pub from: String,
    /// The receiving machine.
    pub to: String,
    /// The expected state.
    pub is: Is,
}

/// The state of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Is {
    /// Messages are delivered normally.
    Clear,
    /// Messages are dropped.
    Cut,
    /// Messages wait to be delivered by hand.
    Held,
    /// A share of the messages is dropped.
    Lossy,
    /// Messages are delayed.
    Slow,
}

impl Evaluate for Link {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let (from, to) = (context.name(&self.from), context.name(&self.to));
        let rule = context.world.links.rule(&from, &to);
        let passed = match self.is {
            // If a selector matches no node, there is no link, so the link cannot be clear.
            Is::Clear => {
                rule.is_clear()
                    && [&self.from, &self.to].iter().all(|word| context.word(word).is_some())
            }
            Is::Cut => rule.cut,
            Is::Lossy => rule.loss > 0,
            Is::Slow => rule.delay_ms > 0,
            Is::Held => rule.held && !rule.cut,
        };
        let wanted = word(self.is);
        let result = CheckResult::new("link", passed, "saw").with("from", from).with("to", to);
        result.with("rule", in_words(&rule)).with("wanted", wanted)
    }
}

fn in_words(rule: &LinkRule) -> String {
    let part = |there: bool, word: String| there.then_some(word);
    let parts = [
        part(rule.cut, "cut".into()),
        part(rule.held, "held".into()),
        part(rule.delay_ms > 0, format!("delay {} ms", rule.delay_ms)),
        part(rule.loss > 0, format!("drop {}%", rule.loss)),
        part(rule.dup > 0, format!("dup {}%", rule.dup)),
    ];
    let words: Vec<_> = parts.into_iter().flatten().collect();
    if words.is_empty() { "clear".into() } else { words.join(", ") }
}
