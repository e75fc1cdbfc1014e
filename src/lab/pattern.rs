//! Patterns of events.
//!
//! A pattern is a part of an event as the journal writes it: `{who: n1, raft: {state: {role: leader}}}`. It fits an
//! event when everything that it names is there and equal; what it does not name may be anything. Three kinds of words
//! have a meaning of their own:
//!
//! * `$c`: anything that is there (not null), but the same thing wherever `$c` stands again, in this pattern and in later ones. Thus "*a node
//!   became candidate and the same node became leader in the same term*" is two patterns that share `$c` and `$t`;
//! * a selector of a machine (`leader`, `was:leader`, `follower:2`) where the event names a machine (`who`, `from`, `to`, …);
//! * `*part*other*`: a text that has these parts in it, one after another; `*part`: one that ends with it.
//!
//! A pattern for a list fits when each of its items fits one of the list's. Left out: numbers are equal or not, never
//! compared; a rule that needs more than that is a check of its own.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, de};
use serde_json::Value;

use crate::world::event::lived;
use crate::world::{Event, What};

/// The first word of a pattern that no event has in its place. The types of events know their own names, and serde tells them to who
/// reads an event along the pattern's words.
fn odd(pattern: &Value) -> Option<String> {
    ways(pattern).iter().find_map(|way| {
        let mut field = None;
        let read =
            serde_ignored::deserialize::<_, _, What>(way, |path| field = Some(path.to_string()));
        let said = read.err().map_or_else(String::new, |e| e.to_string());
        if let Some((word, names)) =
            said.strip_prefix("unknown variant `").and_then(|said| said.split_once("`, "))
        {
            // `$r` binds, and `{role}` is the student's own.
            let is_name = !word.starts_with('$') && !word.contains('{');
            return is_name
                .then(|| format!("no event has `{word}` here, {}", names.replace('`', "")));
        }
        field
            .map(|path| format!("no event has `{}` here", path.rsplit('.').next().unwrap_or(&path)))
    })
}

/// The pattern's leaves, each with the way to it alone.
fn ways(pattern: &Value) -> Vec<Value> {
    match pattern {
        Value::Object(map) if !map.is_empty() => {
            let field = |(name, part): (&String, &Value)| {
                let name = name.clone();
                ways(part)
                    .into_iter()
                    .map(move |way| Value::Object([(name.clone(), way)].into_iter().collect()))
            };
            map.iter().flat_map(field).collect()
        }
        Value::Array(items) if !items.is_empty() => {
            items.iter().flat_map(ways).map(|way| Value::Array(vec![way])).collect()
        }
        leaf => vec![leaf.clone()],
    }
}

/// What `$names` stand for.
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
            return Err(de::Error::custom(format!(
                "`{odd}` is not a kind of event, expected `who` and one of {}",
                FAMILIES.join(", ")
            )));
        }
        if map.len() > 1 {
            return Err(de::Error::custom(
                "an event is of one kind, expected one key beside `who`",
            ));
        }
        let what = Value::Object(map);
        match odd(&what) {
            Some(odd) => Err(de::Error::custom(odd)),
            None => Ok(Self { who, what }),
        }
    }
}

impl Pattern {
    /// The pattern with each of its words replaced: selectors by machines, holes by the student's own values. `None` if a
    /// selector finds no machine now; then the pattern fits nothing.
    pub fn resolved(&self, words: &dyn Words) -> Option<Self> {
        let who = match &self.who {
            Some(who) => Some(replaced("who", who, words)?),
            None => None,
        };
        Some(Self { who, what: replaced("", &self.what, words)? })
    }

    /// What `$names` stand for if the pattern fits an event by `who` that tells `what`, given what they stood for before.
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

/// How far a row of patterns was seen: each in a later event than the one before.
#[derive(Debug, Clone, PartialEq)]
pub struct Seen {
    /// How many of the patterns, from the first on, were seen in order.
    pub reached: usize,
    /// What the `$names` stand for on the longest way.
    pub bound: Bound,
    /// `seq` of the last event on that way,
    pub at: u64,
    /// and its wall time.
    pub time: u64,
    /// Whether all of it was seen, but something that must never be seen as well.
    pub spoiled: bool,
}

/// A row of events to look for.
#[derive(Debug, Clone, PartialEq, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Row {
    /// Each in a later event than the one before.
    pub events: Vec<Pattern>,
    /// Each somewhere, before or after: for what different reporters tell, whose order says nothing.
    #[serde(default)]
    pub also: Vec<Pattern>,
    /// None of these anywhere.
    #[serde(default)]
    pub never: Vec<Pattern>,
    /// All while time stood still, without a thaw between.
    #[serde(default)]
    pub frozen: bool,
}

impl Row {
    /// How many events are to be seen.
    pub fn len(&self) -> usize {
        self.events.len() + self.also.len()
    }

    /// Whether no event is to be seen.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The row with each word replaced as of [`Pattern::resolved`]; `None` if an event of it cannot be now.
    pub fn resolved(&self, words: &dyn Words) -> Option<Self> {
        let all = |patterns: &[Pattern]| {
            patterns.iter().map(|p| p.resolved(words)).collect::<Option<Vec<_>>>()
        };
        // What nothing stands for now cannot have happened.
        let never = self.never.iter().filter_map(|p| p.resolved(words)).collect();
        Some(Self { events: all(&self.events)?, also: all(&self.also)?, never, ..*self })
    }

    /// Looks for the row among `events`, before which the world was `frozen` or not; every `$name` is the same thing throughout.
    pub fn search<E: AsRef<Event>>(&self, events: &[E], frozen: bool) -> Seen {
        let best = Seen { reached: 0, bound: Bound::new(), at: 0, time: 0, spoiled: false };
        let events: Vec<&Event> = lived(events).map(AsRef::as_ref).collect();
        let told = events.iter().map(|_| OnceCell::new()).collect();
        let fitting = vec![OnceCell::new(); self.len() + self.never.len()];
        let mut still = frozen.then_some(0);
        let still = events.iter().map(|event| {
            if let What::Clock { frozen, .. } = event.what {
                still = frozen.then(|| still.unwrap_or(event.seq));
            }
            still.into()
        });
        let still = still.collect();
        let mut search = Search { row: self, events, still, told, fitting, best, budget: BUDGET };
        search.walk(0, 0, 0, &Bound::new());
        search.best
    }
}

/// How many comparisons a search may cost; far above what a lab's step needs, so that a bad pattern cannot hang.
const BUDGET: usize = 2_000_000;

struct Search<'a> {
    row: &'a Row,
    events: Vec<&'a Event>,
    /// Since when time stood still at each event; null where it ran.
    still: Vec<Value>,
    /// What each event tells, as the journal writes it; written out when first asked for.
    told: Vec<OnceCell<Value>>,
    /// The events that each pattern of the row fits by itself; found out when first asked for.
    fitting: Vec<OnceCell<Vec<usize>>>,
    best: Seen,
    budget: usize,
}

impl Search<'_> {
    /// Goes on from `reached` patterns with the events from number `from` on; `last` was the last of the row proper.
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

    /// The few events among which to look for what the `$names` of the pattern, number `at` of the row, stand for.
    fn fitting(&self, at: usize, pattern: &Pattern) -> &[usize] {
        let fits = |i: &usize| self.fits(pattern, *i, &Bound::new()).is_some();
        self.fitting[at].get_or_init(|| (0..self.events.len()).filter(fits).collect())
    }

    /// Whether the pattern fits event number `i`.
    fn fits(&self, pattern: &Pattern, i: usize, bound: &Bound) -> Option<Bound> {
        let event = self.events[i];
        let told = || {
            self.told[i].get_or_init(|| serde_json::to_value(&event.what).unwrap_or(Value::Null))
        };
        pattern.fits(&event.who, told, bound)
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
        // An event without fields is written as its bare name: `thawed`, not `{thawed: {}}`.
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

/// Fields of events that name a machine; elsewhere `leader` is a role and no selector.
const MACHINES: &[&str] =
    &["who", "from", "to", "peer", "leader", "candidate", "voted_for", "forwarded_to"];

/// What the words of a pattern stand for.
pub trait Words {
    /// The text with its holes filled.
    fn fill(&self, text: &str) -> String;
    /// The machine that a selector finds, or the word itself; `None` if no machine fits now.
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
        // The world was left, and brings back what ran.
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

    /// `$c` and `$t` are the same wherever they stand: n1 won the term in which it was a candidate, n2 did not.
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

    /// Order counts among `events`, and not for `also`; `never` spoils.
    #[test]
    fn order_counts_where_it_says_something() {
        let leader = patterns("- {raft: {state: {role: leader, term: $t}}}");
        let then_candidate = patterns("- {who: n2, raft: {state: {role: candidate, term: $t}}}");
        let in_order =
            Row { events: [leader.clone(), then_candidate.clone()].concat(), ..Row::default() };
        assert_eq!(in_order.search(&events(), false).reached, 1);
        let also = Row { events: leader.clone(), also: then_candidate.clone(), ..Row::default() };
        assert_eq!(also.search(&events(), false).reached, 2);
        let never = Row { events: then_candidate, never: leader, ..Row::default() };
        // Term 4 is spoiled by its leader, but n2 was a candidate in term 3 too.
        assert_eq!(never.search(&events(), false).bound["$t"], 3);
    }

    /// What is to happen while time stands still happens in one such while.
    #[test]
    fn time_stands_still_all_the_while() {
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

    /// An event without fields is written like any other. What a world does to be as it was left is nobody's doing.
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
            "a person's own counts"
        );
    }

    /// Parts of a text are found, in their order.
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

    /// A word that no event has is found however deep it stands, with the names that there are.
    #[test]
    fn a_word_that_is_no_name_is_refused() {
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
