//! Checks that a sequence of events occurred during the step.

use std::fmt;

use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::{CheckResult, Context, Evaluate};
use crate::lab::pattern::Row;
use crate::world::Event;

/// `seen: [A, B]`: an event matches A, and a later event matches B.
///
/// The long form is `seen: {events: [A, B], also: [C], never: [D]}`. It also requires that some
/// event matches C and that no event matches D. A `$name` has the same value in all the patterns.
/// See [`crate::lab::pattern`].
#[derive(Debug, Clone, PartialEq)]
pub struct Seen(pub Row);

/// Reads either form. An untagged enum would lose the line number of an error.
struct Written;

impl<'de> Deserialize<'de> for Seen {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Written)
    }
}

impl<'de> Visitor<'de> for Written {
    type Value = Seen;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "a list of events, or {events: [...], also: [...], never: [...], frozen: true}, each event as the journal writes it",
        )
    }

    fn visit_seq<A: SeqAccess<'de>>(self, seq: A) -> Result<Seen, A::Error> {
        let events = Vec::deserialize(SeqAccessDeserializer::new(seq))?;
        Ok(Seen(Row { events, ..Row::default() }))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Seen, A::Error> {
        Row::deserialize(MapAccessDeserializer::new(map)).map(Seen)
    }
}

impl Evaluate for Seen {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let of = self.0.len();
        let Some(row) = self.0.resolved(context) else {
            return CheckResult::new("seen", false, "none");
        };
        let seen = row.search(&context.events, context.start.frozen);
        let saw = match seen.reached {
            n if n < of && seen.spoiled => "spoiled",
            0 => "none",
            n if n < of => "part",
            _ => "all",
        };
        let result = CheckResult::new("seen", seen.reached == of, saw);
        match context.events.iter().find(|event| result.passed && event.seq == seen.at) {
            Some(event) => with_event(result, event),
            None => result,
        }
    }
}

/// Adds the event's fields to the result, and selects the message for that kind of event (such as
/// `seen.raft_state`) if there is one.
fn with_event(mut result: CheckResult, event: &Event) -> CheckResult {
    let what = serde_json::to_value(&event.what).unwrap_or_default();
    let inside = |value: &Value| {
        value.as_object().and_then(|map| map.iter().next().map(|(k, v)| (k.clone(), v.clone())))
    };
    let Some((family, happening)) = inside(&what) else { return result };
    let Some((kind, fields)) = inside(&happening) else { return result };
    result.saw.key = format!("seen.{family}_{kind}|{}", result.saw.key);
    result.saw = result.saw.with("who", &event.who);
    for (name, value) in fields.as_object().into_iter().flatten() {
        result.saw = result.saw.with(name, super::client::plain(value));
    }
    result
}
