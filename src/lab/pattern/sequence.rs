//! Searches a step's events for a sequence of patterns, by backtracking over their bindings.

use std::cell::OnceCell;

use serde::Deserialize;
use serde_json::Value;

use super::{Bound, Pattern, Words, unify};
use crate::world::event::lived;
use crate::world::{Event, What};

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
        // A `never` pattern whose selector matches no node cannot have occurred.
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
    /// Continues a partial match, starting at event number `from`. `reached` is the number of
    /// patterns matched so far, and `last` is the last event that an ordered pattern matched.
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
        // Term 4 is rejected because it has a leader, but n2 was also a candidate in term 3.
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
}
