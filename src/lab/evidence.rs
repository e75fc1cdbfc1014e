//! The inputs from which a passed step was judged, saved so that a grader can repeat the checks.
//!
//! A check is a function of three things: the world's state, the step's events, and the answers to
//! the queries that the check sends to the running world. The first two are already values. A
//! [`Witness`] sits between the checks and the world and records the third. [`Evidence`] holds all
//! three, so the same checks can run later on another machine.
//!
//! Most events of a step are routine traffic: heartbeats, timers and a volume's internal steps.
//! They are dropped if the checks pass without them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::check::{CheckResult, Context};
use super::course::{Lab, Picture, Step};
use super::progress::StepRecord;
use super::stage::{Shelled, Stage};
use super::vars;
use crate::raft::RaftEvent;
use crate::world::event::Link;
use crate::world::{Command, Event, What, World};

/// One record of the [evidence log](super::sealed_log): a passed step.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Page {
    pub lab: String,
    pub step: String,
    /// The version of the lab in which the step was passed.
    #[serde(default)]
    pub edition: String,
    /// The seed that the lab's names and values came from.
    pub seed: u64,
    /// The student's answers and hints, and the time at which the step was passed.
    pub record: StepRecord,
    /// The inputs of the checks.
    pub evidence: Evidence,
}

impl Page {
    /// Builds the record of a passed step. `context` is the context of the checks, and `heard` has
    /// the world's answers to their queries.
    pub fn of(
        context: &Context,
        heard: Heard,
        lab: &Lab,
        step: &Step,
        record: StepRecord,
        seed: u64,
    ) -> Self {
        let evidence = Evidence::of(context, heard, lab, step, &record, seed);
        Self {
            lab: lab.id.clone(),
            step: step.id.clone(),
            edition: lab.edition.clone(),
            seed,
            record,
            evidence,
        }
    }

    /// Parses a record. Tries a strict parse first, because the lenient parse that skips unknown
    /// events is several times slower and is needed only for records from other releases.
    pub(crate) fn parse(json: &str) -> serde_json::Result<Self> {
        #[derive(Deserialize)]
        struct StrictEvidence {
            start: Arc<World>,
            events: Vec<Arc<Event>>,
            heard: Heard,
        }
        #[derive(Deserialize)]
        struct Strict {
            lab: String,
            step: String,
            edition: String,
            seed: u64,
            record: StepRecord,
            evidence: StrictEvidence,
        }
        let Ok(Strict { lab, step, edition, seed, record, evidence }) = serde_json::from_str(json)
        else {
            return serde_json::from_str(json);
        };
        let StrictEvidence { start, events, heard } = evidence;
        Ok(Self { lab, step, edition, seed, record, evidence: Evidence { start, events, heard } })
    }
}

/// The running world's answers to the checks.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Heard {
    /// The value or error of each command, by the command's text.
    pub commands: BTreeMap<String, Result<Value, String>>,
    /// The result of each shell line, by the line.
    pub lines: BTreeMap<String, Result<Shelled, String>>,
}

/// The inputs from which a step was judged.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Evidence {
    /// The world when the step began.
    pub start: Arc<World>,
    /// The events since then, oldest first.
    #[serde(deserialize_with = "known")]
    pub events: Vec<Arc<Event>>,
    /// The answers to the checks' queries.
    pub heard: Heard,
}

/// Deserialises events and skips those that this release does not know, as the journal does.
fn known<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Arc<Event>>, D::Error> {
    let all = Vec::<Value>::deserialize(from)?;
    Ok(all.into_iter().filter_map(|event| serde_json::from_value(event).ok()).collect())
}

impl Evidence {
    /// Captures the evidence of a passed step, including the final contents of the disks.
    fn of(
        context: &Context,
        heard: Heard,
        lab: &Lab,
        step: &Step,
        record: &StepRecord,
        seed: u64,
    ) -> Self {
        let start = Arc::new(bare(&context.start));
        read_disks(&context.stage, lab);
        let is_in_step = |event: &Arc<Event>| {
            event.seq <= context.world.seq || matches!(event.what, What::Disk(_))
        };
        let events =
            context.stage.events_since(context.start.seq).into_iter().filter(is_in_step).collect();
        let all = Self { start, events, heard };
        let events = all.events.iter().filter(|event| !is_traffic(&event.what)).cloned().collect();
        let short = Self { events, ..all.clone() };
        let passes = short.judge(lab, step, record, seed).iter().all(|result| result.passed);
        if passes { short } else { all }
    }

    /// Runs the step's checks on this evidence alone.
    pub fn judge(
        &self,
        lab: &Lab,
        step: &Step,
        record: &StepRecord,
        seed: u64,
    ) -> Vec<CheckResult> {
        let context = self.context(lab, step, record, seed);
        let checks = &step.for_student(&context.vars).checks;
        checks.iter().map(|check| check.evaluate(&context)).collect()
    }

    /// Returns the world's state after the step's first N events, where N is the `events` argument.
    pub fn after(&self, events: usize) -> World {
        let mut world = (*self.start).clone();
        self.events.iter().take(events).for_each(|event| world.apply(event));
        world
    }

    fn context(&self, lab: &Lab, step: &Step, record: &StepRecord, seed: u64) -> Context {
        let world = Arc::new(self.after(usize::MAX));
        let past = Past { world, events: self.events.clone(), heard: self.heard.clone() };
        Context {
            start: self.start.clone(),
            events: self.events.clone(),
            vars: vars::pick(&lab.vars, &lab.id, seed),
            questions: step.asked(record.state),
            answers: record
                .answers
                .iter()
                .map(|(question, a)| (question.clone(), a.choice.clone()))
                .collect(),
            truths: record.truths.clone(),
            ..Context::begin(Arc::new(past))
        }
    }
}

/// How long to wait for the events of a disk scan.
const SCAN_TIMEOUT: Duration = Duration::from_secs(5);

/// If the lab's diagram shows disk contents, requests a disk scan and waits for its events.
pub(super) fn read_disks(stage: &Arc<dyn Stage>, lab: &Lab) {
    // A storage lab that names no diagram shows whichever diagrams have content.
    let shows = lab.picture.map_or(lab.stage.nodes == 0, |picture| picture != Picture::Cluster);
    let status = shows.then(|| stage.run(Command::Status));
    if let Some(read) = status.and_then(|status| status.ok()?["seq"].as_u64()) {
        // The reply arrives before the events do.
        stage.changed(read.saturating_sub(1), Instant::now() + SCAN_TIMEOUT);
    }
}

/// Returns the world without the fields that only the screen uses.
fn bare(world: &World) -> World {
    let mut bare = world.clone();
    (bare.recent, bare.output) = Default::default();
    (bare.links.flying, bare.volume.steps) = Default::default();
    bare
}

/// Lists the step's last events for a lab author, in the form that a `seen` check matches.
pub(super) fn happened(context: &Context) -> String {
    let notable = context
        .events
        .iter()
        .filter(|event| !is_traffic(&event.what) && !matches!(event.what, What::Disk(_)));
    let mut lines: Vec<_> =
        notable.filter_map(|event| serde_json::to_string(&event.what).ok()).collect();
    lines.dedup();
    let last = lines.len().saturating_sub(12);
    if lines.is_empty() { "nothing".into() } else { format!("\n  {}", lines[last..].join("\n  ")) }
}

/// Returns true for the frequent events that only show that the system is running.
fn is_traffic(what: &What) -> bool {
    match what {
        What::Link(link) => !matches!(link, Link::Rule { .. }),
        What::Raft(happening) => matches!(happening, RaftEvent::Timer { .. }),
        What::Volume(happening) => matches!(happening, crate::volume::VolumeEvent::Step { .. }),
        What::Output { .. } | What::Lost { .. } => true,
        _ => false,
    }
}

/// A stage that records the answers of the stage that it wraps.
pub struct Witness {
    stage: Arc<dyn Stage>,
    heard: Mutex<Heard>,
}

impl Witness {
    /// Wraps `stage`.
    pub fn of(stage: Arc<dyn Stage>) -> Arc<Self> {
        Arc::new(Self { stage, heard: Mutex::default() })
    }

    /// Returns the answers recorded so far.
    pub fn heard(&self) -> Heard {
        self.heard.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Stage for Witness {
    fn run(&self, command: Command) -> Result<Value, String> {
        let text = command.to_string();
        let answer = self.stage.run(command);
        self.heard
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .commands
            .insert(text, answer.clone());
        answer
    }

    fn world(&self) -> Arc<World> {
        self.stage.world()
    }

    fn events_since(&self, seq: u64) -> Vec<Arc<Event>> {
        self.stage.events_since(seq)
    }

    fn recall(&self, seq: u64) -> Option<Arc<World>> {
        self.stage.recall(seq)
    }

    fn changed(&self, seq: u64, deadline: Instant) -> bool {
        self.stage.changed(seq, deadline)
    }

    fn shell(&self, line: &str, limit: Duration) -> Result<Shelled, String> {
        let answer = self.stage.shell(line, limit);
        self.heard
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .lines
            .insert(line.into(), answer.clone());
        answer
    }

    fn tell(&self, what: What) {
        self.stage.tell(what);
    }
}

/// A stage that replays recorded answers and produces no new events.
struct Past {
    world: Arc<World>,
    events: Vec<Arc<Event>>,
    heard: Heard,
}

const NOT_ASKED: &str = "the evidence does not record this query";

impl Stage for Past {
    fn run(&self, command: Command) -> Result<Value, String> {
        self.heard
            .commands
            .get(&command.to_string())
            .cloned()
            .unwrap_or_else(|| Err(NOT_ASKED.into()))
    }

    fn world(&self) -> Arc<World> {
        self.world.clone()
    }

    fn events_since(&self, seq: u64) -> Vec<Arc<Event>> {
        self.events.iter().filter(|event| event.seq > seq).cloned().collect()
    }

    fn recall(&self, _seq: u64) -> Option<Arc<World>> {
        None
    }

    fn changed(&self, _seq: u64, _deadline: Instant) -> bool {
        false
    }

    fn shell(&self, line: &str, _limit: Duration) -> Result<Shelled, String> {
        self.heard.lines.get(line).cloned().unwrap_or_else(|| Err(NOT_ASKED.into()))
    }

    fn tell(&self, _what: What) {}
}

#[cfg(test)]
mod tests {
    use super::{Event, Evidence, What};

    /// Evidence from another release still counts: unknown events are skipped.
    #[test]
    fn unknown_events_are_skipped() {
        let known = Event {
            seq: 2,
            id: "n1#2".into(),
            at: 0,
            who: "n1".into(),
            cause: None,
            what: What::Closed,
        };
        let mut kept = serde_json::to_value(Evidence::default()).unwrap();
        let mut unknown = serde_json::to_value(&known).unwrap();
        (unknown["seq"], unknown["what"]) = (1.into(), serde_json::json!({ "removed": {} }));
        kept["events"] = serde_json::json!([unknown, known]);
        let evidence: Evidence = serde_json::from_value(kept).unwrap();
        assert_eq!(evidence.events.iter().map(|event| event.seq).collect::<Vec<_>>(), [2]);
    }
}
