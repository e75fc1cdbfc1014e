//! Event patterns.
//!
//! A pattern is part of an event in the journal's form: `{who: n1, raft: {state: {role: leader}}}`.
//! It matches an event if every field that it names is present and equal. Three kinds of strings
//! are special:
//!
//! * A variable such as `$c` matches any value except null, and all its occurrences must match the
//!   same value. For example, "a node became a candidate and then the leader of the same term" is
//!   written as two patterns that share `$c` for the node and `$t` for the term.
//! * A selector (`leader`, `was:leader`) is resolved in fields that name a machine, such as `who`.
//! * `*part*other*` matches a text that contains these parts in order. `*part` matches a suffix.
//!
//! A list pattern matches if each of its items matches some item of the list. Numbers can only be
//! tested for equality.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, de};
use serde_json::Value;

use super::text::tr;
use crate::world::event::lived;
use crate::world::{Event, What};

/// Returns an error for the first field name or value in a pattern that no event can have at that
/// position. To find it, each path from the pattern's root to a leaf is deserialized as an event,
/// and serde's error lists the valid names.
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

    /// Matches the pattern against an event. On success, returns the bindings in the `bound`
    /// argument together with the new ones.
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

/// The result of searching for a sequence of patterns.
#[derive(Debug, Clone, PartialEq)]
pub struct Seen {
    /// The number of leading patterns that matched in order.
    pub reached: usize,
    /// The bindings of the longest match.
    pub bound: Bound,
    /// The `seq` of the last event of that match.
    pub at: u64,
    /// The wall time of that event.
    pub time: u64,
    /// Whether the sequence matched but a `never` pattern matched too.
    pub spoiled: bool,
}

/// A sequence of events to search for.
#[derive(Debug, Clone, PartialEq, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Row {
    /// Patterns that must match in order, each in a later event than the previous pattern.
    pub events: Vec<Pattern>,
    /// Patterns that match at any time. Use them for events from different processes, whose order
    /// in the journal is arbitrary.
    #[serde(default)]
    pub also: Vec<Pattern>,
    /// Patterns that must not match any event.
    #[serde(default)]
    pub never: Vec<Pattern>,
    /// Whether all the events must occur during a single freeze.
    #[serde(default)]
    pub frozen: bool,
}

impl Row {
    /// Returns the number of events that must match.
    pub fn len(&self) -> usize {
        self.events.len() + self.also.len()
    }

    /// Returns true if no event has to match.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Applies [`Pattern::resolved`] to each pattern. Returns `None` if a required pattern cannot
    /// match.
    pub fn resolved(&self, words: &dyn Words) -> Option<Self> {
        let all = |patterns: &[Pattern]| {
            patterns.iter().map(|p| p.resolved(words)).collect::<Option<Vec<_>>>()
        };
        // Drop a `never` pattern whose selector matches no node, because no event can match that
        // pattern.
        let never = self.never.iter().filter_map(|p| p.resolved(words)).collect();
        Some(Self { events: all(&self.events)?, also: all(&self.also)?, never, ..*self })
    }

    /// Searches `events` for the sequence. `frozen` is the state of the clock before the first
    /// event.
    pub fn search<E: AsRef<Event>>(&self, events: &[E], frozen: bool) -> Seen {
        let best = Seen { reached: 0, bound: Bound::new(), at: 0, time: 0, spoiled: false };
        let events: Vec<&Event> = lived(events).map(AsRef::as_ref).collect();
        let json = events.iter().map(|_| OnceCell::new()).collect();
        let fitting = vec![OnceCell::new(); self.len() + self.never.len()];
        let mut still = frozen.then_some(0);
        let still = events.iter().map(|event| {
            if let What::Clock { frozen, .. } = event.what {
                still = frozen.then(|| still.unwrap_or(event.seq));
            }
            still.into()
        });
        let still = still.collect();
        let mut search = Search { row: self, events, still, json, fitting, best, budget: BUDGET };
        search.walk(0, 0, 0, &Bound::new());
        search.best
    }
}

/// The limit on comparisons in one search, so that a bad pattern cannot hang. Real steps need far
/// fewer.
const BUDGET: usize = 2_000_000;

struct Search<'a> {
    row: &'a Row,
    events: Vec<&'a Event>,
    /// For each event, the `seq` at which the current freeze began, or null if the clocks were
    /// running.
    still: Vec<Value>,
    /// The JSON form of each event, computed on first use.
    json: Vec<OnceCell<Value>>,
    /// The events that each pattern matches in isolation, computed on first use.
    fitting: Vec<OnceCell<Vec<usize>>>,
    best: Seen,
    budget: usize,
}

impl Search<'_> {
    /// Continues a partial match, starting at the event whose index is the `from` argument. The
    /// `reached` argument is the number of patterns matched so far, and `last` is the index of the
    /// last event that a pattern in `events` matched.
    fn walk(&mut self, reached: usize, from: usize, last: usize, bound: &Bound) -> bool {
        if reached == self.row.len() {
            self.best.spoiled = self.is_spoiled(bound);
            return !self.best.spoiled && self.note(reached, last, bound);
        }
        let in_row = reached < self.row.events.len();
        let pattern = if in_row {
            &self.row.events[reached]
        } else {
            &self.row.also[reached - self.row.events.len()]
        };
        let fitting =
            self.fitting(reached, pattern).iter().copied().filter(|i| !in_row || *i >= from);
        for i in fitting.collect::<Vec<_>>() {
            if self.budget == 0 {
                return false;
            }
            self.budget -= 1;
            let Some(mut bound) = self.fits(pattern, i, bound) else { continue };
            if self.row.frozen && !unify(&"$still".into(), &self.still[i], &mut bound) {
                continue;
            }
            let last = if in_row { i } else { last };
            if reached + 1 > self.best.reached && reached + 1 < self.row.len() {
                self.note(reached + 1, last, &bound);
            }
            if self.walk(reached + 1, i + 1, last, &bound) {
                return true;
            }
        }
        false
    }

    /// Returns the candidate events for pattern number `at`, ignoring bindings.
    fn fitting(&self, at: usize, pattern: &Pattern) -> &[usize] {
        let fits = |i: &usize| self.fits(pattern, *i, &Bound::new()).is_some();
        self.fitting[at].get_or_init(|| (0..self.events.len()).filter(fits).collect())
    }

    /// Matches the pattern against event number `i`.
    fn fits(&self, pattern: &Pattern, i: usize, bound: &Bound) -> Option<Bound> {
        let event = self.events[i];
        let json = || {
            self.json[i].get_or_init(|| serde_json::to_value(&event.what).unwrap_or(Value::Null))
        };
        pattern.fits(&event.who, json, bound)
    }

    fn is_spoiled(&self, bound: &Bound) -> bool {
        let mut never = (self.row.len()..).zip(&self.row.never);
        never.any(|(at, pattern)| {
            self.fitting(at, pattern).iter().any(|i| self.fits(pattern, *i, bound).is_some())
        })
    }

    fn note(&mut self, reached: usize, last: usize, bound: &Bound) -> bool {
        let event = self.events.get(last);
        let (at, time) = event.map_or((0, 0), |e| (e.seq, e.at));
        self.best = Seen { reached, bound: bound.clone(), at, time, spoiled: self.best.spoiled };
        true
    }
}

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
    use std::sync::Arc;

    use super::{Pattern, Row};
    use crate::lab::Stage;
    use crate::lab::fake_stage::Fake;
    use crate::world::Event;
    use crate::world::What;

    fn patterns(yaml: &str) -> Vec<Pattern> {
        serde_yaml::from_str(yaml).unwrap()
    }

    /// n2 is a candidate in term 3 and in term 4; n1 wins term 4.
    fn events() -> Vec<Arc<Event>> {
        let fake = Fake::new();
        let state = |role: &str, term: u64| {
            format!(
                r#"{{"raft":{{"state":{{"term":{term},"role":"{role}","voted_for":null,"leader":null,"why":""}}}}}}"#
            )
        };
        fake.tell("n2", &state("candidate", 3));
        fake.tell("n1", &state("candidate", 4));
        fake.tell("n2", &state("candidate", 4));
        fake.tell("n1", &state("leader", 4));
        fake.tell("n2", r#"{"process":"paused"}"#);
        // The world is closed and then restores its processes.
        fake.happen("keeper", What::Closed);
        fake.tell("n3", r#"{"process":"paused"}"#);
        fake.tell("n3", r#"{"volume":{"split_brain":{"volume":"gv0","path":"/f","kind":"data"}}}"#);
        fake.happen("keeper", What::Returned { lost: Default::default() });
        for by in ["check", "lab"] {
            fake.tell("keeper", &format!(r#"{{"command":{{"text":"freeze","by":"{by}"}}}}"#));
            fake.happen("keeper", What::Clock { speed: 1.0, frozen: by == "check" });
        }
        fake.events_since(0)
    }

    /// Bindings are shared between patterns: n1 won the term in which it was a candidate, and n2
    /// did not.
    #[test]
    fn names_bind() {
        let row = |who: &str| Row {
            events: patterns(&format!(
                "- {{who: {who}, raft: {{state: {{role: candidate, term: $t}}}}}}\n\
                 - {{who: {who}, raft: {{state: {{role: leader, term: $t}}}}}}"
            )),
            ..Row::default()
        };
        let seen = row("$c").search(&events(), false);
        assert_eq!(
            (seen.reached, &seen.bound["$c"], &seen.bound["$t"]),
            (2, &"n1".into(), &4.into())
        );
        assert_eq!(row("n2").search(&events(), false).reached, 1);
    }

    /// Order matters for `events` but not for `also`, and `never` rejects a match.
    #[test]
    fn order_matters_only_for_events() {
        let leader = patterns("- {raft: {state: {role: leader, term: $t}}}");
        let then_candidate = patterns("- {who: n2, raft: {state: {role: candidate, term: $t}}}");
        let in_order =
            Row { events: [leader.clone(), then_candidate.clone()].concat(), ..Row::default() };
        assert_eq!(in_order.search(&events(), false).reached, 1);
        let also = Row { events: leader.clone(), also: then_candidate.clone(), ..Row::default() };
        assert_eq!(also.search(&events(), false).reached, 2);
        let never = Row { events: then_candidate, never: leader, ..Row::default() };
        // The match in term 4 is rejected because that term has a leader. The search then finds
        // n2's candidacy in term 3.
        assert_eq!(never.search(&events(), false).bound["$t"], 3);
    }

    #[test]
    fn frozen_requires_a_single_freeze() {
        let fake = Fake::new();
        let reached = |fake: &Fake| {
            let row = "{events: [{raft: {booted: {}}}, {raft: {booted: {}}}], frozen: true}";
            serde_yaml::from_str::<Row>(row).unwrap().search(&fake.events_since(0), true).reached
        };
        let boot = || {
            fake.tell("n1", r#"{"raft":{"booted":{"term":1,"voted_for":null,"applied":0,"log":[],"nodes":[]}}}"#)
        };
        let clock = |frozen: bool| fake.happen("keeper", What::Clock { speed: 1.0, frozen });
        boot();
        clock(false);
        boot();
        clock(true);
        boot();
        assert_eq!(reached(&fake), 1);
        clock(true);
        boot();
        assert_eq!(reached(&fake), 2);
    }

    /// Also tests that events caused by reopening the world are ignored.
    #[test]
    fn an_event_without_fields_is_found() {
        let paused = |who: &str| Row {
            events: patterns(&format!("- {{who: {who}, process: {{paused: {{}}}}}}")),
            ..Row::default()
        };
        assert_eq!(
            [paused("n2"), paused("n3")].map(|row| row.search(&events(), false).reached),
            [1, 0]
        );
        let split = Row { events: patterns("- volume: {split_brain: {}}"), ..Row::default() };
        assert_eq!(split.search(&events(), false).reached, 1);
        let clock = |frozen: bool| Row {
            events: patterns(&format!("- clock: {{frozen: {frozen}}}")),
            ..Row::default()
        };
        assert_eq!(
            [true, false].map(|frozen| clock(frozen).search(&events(), false).reached),
            [0, 1],
            "only the student's command counts"
        );
    }

    #[test]
    fn a_part_of_a_text_is_found() {
        let fake = Fake::new();
        fake.tell(
            "shell",
            r#"{"typed":{"line":"(exec 3<> all/pine)","folder":"/","status":0,"output":""}}"#,
        );
        let reached = |line: &str| {
            let events = patterns(&format!("- {{typed: {{line: '{line}'}}}}"));
            Row { events, ..Row::default() }.search(&fake.events_since(0), false).reached
        };
        assert_eq!(["*<>*pine*", "*pine*<>*", "pine"].map(reached), [1, 0, 0]);
        assert_eq!(["*<>*pine)", "*<>*pine"].map(reached), [1, 0], "the end of a text");
    }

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
