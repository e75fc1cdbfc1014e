//! Event patterns.
//!
//! A pattern is part of an event in the journal's form: `{who: n1, raft: {state: {role: leader}}}`.
//! It matches an event if every field that it names is present and equal. Three kinds of strings
//! are special:
//!
//! * `$c` matches any value except null, and must match the same value everywhere else. "A node
//!   became a candidate and then the leader of the same term" is two patterns that share `$c` and
//!   `$t`.
//! * A selector (`leader`, `was:leader`) is resolved in fields that name a machine, such as `who`.
//! * `*part*other*` matches a text that contains these parts in order. `*part` matches a suffix.
//!
//! A list pattern matches if each of its items matches some item of the list. Numbers can only be
//! tested for equality.
//!
//! This file matches one pattern against one event. `sequence` searches for several patterns.

mod sequence;

pub use sequence::{Row, Seen};

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, de};
use serde_json::Value;

use super::text::tr;
use crate::world::What;

/// Returns an error for the first name in a pattern that is not valid at that position in any
/// event. Each path through the pattern is deserialized as an event, so serde supplies the valid
/// names.
fn unknown_word(pattern: &Value) -> Option<String> {
    leaf_paths(pattern).iter().find_map(|way| {
        let mut field = None;
        let read =
            serde_ignored::deserialize::<_, _, What>(way, |path| field = Some(path.to_string()));
        let said = read.err().map_or_else(String::new, |e| e.to_string());
        if let Some((word, names)) =
            said.strip_prefix("unknown variant `").and_then(|said| said.split_once("`, "))
        {
            // `$r` is a binding and `{role}` is a placeholder.
            let is_name = !word.starts_with('$') && !word.contains('{');
            return is_name.then(|| {
                tr!("lab-unknown-event-word", word = word) + ", " + &names.replace('`', "")
            });
        }
        field.map(|path| {
            tr!("lab-unknown-event-word", word = path.rsplit('.').next().unwrap_or(&path))
        })
    })
}

/// Splits a pattern into one single-path pattern for each leaf.
fn leaf_paths(pattern: &Value) -> Vec<Value> {
    match pattern {
        Value::Object(map) if !map.is_empty() => {
            let field = |(name, part): (&String, &Value)| {
                let name = name.clone();
                leaf_paths(part)
                    .into_iter()
                    .map(move |way| Value::Object([(name.clone(), way)].into_iter().collect()))
            };
            map.iter().flat_map(field).collect()
        }
        Value::Array(items) if !items.is_empty() => {
            items.iter().flat_map(leaf_paths).map(|way| Value::Array(vec![way])).collect()
        }
        leaf => vec![leaf.clone()],
    }
}

/// The values bound to `$names`.
pub type Bound = BTreeMap<String, Value>;

/// A part of an event.
#[derive(Debug, Clone, PartialEq)]
pub struct Pattern {
    who: Option<Value>,
    what: Value,
}

/// The families of events, as the journal names them.
const FAMILIES: &[&str] = &[
    "opened",
    "command",
    "typed",
    "clock",
    "process",
    "output",
    "link",
    "lost",
    "raft",
    "union",
    "volume",
    "container",
    "safety",
];

impl<'de> Deserialize<'de> for Pattern {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let mut map = serde_json::Map::deserialize(from)?;
        let who = map.remove("who");
        if let Some(odd) = map.keys().find(|key| !FAMILIES.contains(&key.as_str())) {
            return Err(de::Error::custom(tr!(
                "lab-unknown-event",
                word = odd,
                names = FAMILIES.join(", ")
            )));
        }
        if map.len() > 1 {
            return Err(de::Error::custom(tr!("lab-event-two-kinds")));
        }
        let what = Value::Object(map);
        match unknown_word(&what) {
            Some(odd) => Err(de::Error::custom(odd)),
            None => Ok(Self { who, what }),
        }
    }
}

impl Pattern {
    /// Resolves the selectors and placeholders in the pattern. Returns `None` if a selector matches
    /// no node, in which case the pattern matches nothing.
    pub fn resolved(&self, words: &dyn Words) -> Option<Self> {
        let who = match &self.who {
            Some(who) => Some(replaced("who", who, words)?),
            None => None,
        };
        Some(Self { who, what: replaced("", &self.what, words)? })
    }

    /// Matches an event, and returns `bound` extended with the new bindings.
    fn fits<'a>(
        &self,
        who: &str,
        what: impl FnOnce() -> &'a Value,
        bound: &Bound,
    ) -> Option<Bound> {
        if matches!(&self.who, Some(Value::String(name)) if !name.starts_with('$') && name != who) {
            return None;
        }
        let mut bound = bound.clone();
        let by = self.who.as_ref().is_none_or(|name| unify(name, &Value::from(who), &mut bound));
        let plain = self.what.as_object().is_some_and(serde_json::Map::is_empty);
        (by && (plain || unify(&self.what, what(), &mut bound))).then_some(bound)
    }
}

/// Returns true if the value matches the pattern, and adds the new bindings to `bound`.
pub fn unify(pattern: &Value, value: &Value, bound: &mut Bound) -> bool {
    match (pattern, value) {
        (Value::String(name), _) if name.starts_with('$') => match bound.get(name) {
            Some(before) => before == value,
            None if value.is_null() => false,
            None => {
                bound.insert(name.clone(), value.clone());
                true
            }
        },
        (Value::Object(parts), Value::Object(whole)) => parts
            .iter()
            .all(|(key, part)| whole.get(key).is_some_and(|value| unify(part, value, bound))),
        (Value::String(parts), Value::String(text)) if parts.starts_with('*') => {
            let (parts, end) = parts.rsplit_once('*').unwrap_or_default();
            let has = |text| {
                parts
                    .split('*')
                    .try_fold(text, |rest: &str, part| Some(rest.split_once(part)?.1))
                    .is_some()
            };
            text.strip_suffix(end).is_some_and(has)
        }
        // An event without fields is serialized as its name: `thawed`, not `{thawed: {}}`.
        (Value::Object(parts), Value::String(name)) => parts.len() == 1 && parts.contains_key(name),
        (Value::Array(parts), Value::Array(whole)) => parts.iter().all(|part| {
            whole.iter().any(|value| {
                let mut attempt = bound.clone();
                let fits = unify(part, value, &mut attempt);
                if fits {
                    *bound = attempt;
                }
                fits
            })
        }),
        _ => pattern == value,
    }
}

/// The event fields that name a machine. Elsewhere, `leader` is a role and not a selector.
const MACHINES: &[&str] =
    &["who", "from", "to", "peer", "leader", "candidate", "voted_for", "forwarded_to"];

/// Resolves the placeholders and selectors in a pattern.
pub trait Words {
    /// Fills the placeholders in a text.
    fn fill(&self, text: &str) -> String;
    /// Resolves a selector. Returns a plain name unchanged, and `None` if no node matches.
    fn machine(&self, word: &str) -> Option<String>;
}

fn replaced(field: &str, value: &Value, words: &dyn Words) -> Option<Value> {
    Some(match value {
        Value::String(name) if name.starts_with('$') => value.clone(),
        Value::String(word) if MACHINES.contains(&field) => Value::String(words.machine(word)?),
        Value::String(word) => Value::String(words.fill(word)),
        Value::Array(items) => {
            items.iter().map(|item| replaced(field, item, words)).collect::<Option<_>>()?
        }
        Value::Object(map) => {
            let each =
                map.iter().map(|(key, item)| Some((key.clone(), replaced(key, item, words)?)));
            Value::Object(each.collect::<Option<_>>()?)
        }
        other => other.clone(),
    })
}

#[cfg(test)]
mod tests {
    use super::Pattern;

    /// An unknown name is reported at any depth, with the valid names.
    #[test]
    fn an_unknown_field_or_variant_is_refused() {
        for good in [
            "{}",
            "{raft: {asked: {text: 'SET {key}', forwarded_to: $l}}}",
            "{raft: {state: {role: $r, term: $t}}}",
            "{raft: {appended: {entries: [{text: x}]}}}",
            "{process: {paused: {}}}",
            "{process: paused}",
            "{link: {rule: {rule: {cut: true}}}}",
            "{volume: {healed: {to: ['server2:/data'], kind: data}}}",
        ] {
            serde_yaml::from_str::<Pattern>(good).unwrap();
        }
        for (bad, word, names) in [
            ("{who: n1, rfat: {}}", "`rfat`", "raft"),
            ("{raft: {aksed: {text: x}}}", "`aksed`", "asked"),
            ("{raft: {state: {term: 3, rol: leader}}}", "`rol`", ""),
            ("{raft: {state: {role: folower}}}", "`folower`", "follower"),
            ("{raft: {appended: {entries: [{txt: x}]}}}", "`txt`", ""),
            ("{link: {rule: {rule: {cutt: true}}}}", "`cutt`", ""),
        ] {
            let said = serde_yaml::from_str::<Pattern>(bad).unwrap_err().to_string();
            assert!(said.contains(word) && said.contains(names), "{bad}: {said}");
        }
    }
}
