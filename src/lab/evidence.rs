//! What a passed step was judged from, so that anybody can judge it again.
//!
//! A check is a function of three things: the world, the events of the step, and what the living world answers when the
//! check asks it. The first two are values already. The answers are noted by a [`Witness`], a stage that stands between
//! the checks and the world. [`Evidence`] holds all three, and with it the same checks look again, long after the world
//! is gone and on another machine.
//!
//! Most events of a step are traffic: heartbeats, timers, the inner steps of a volume. They are left out where the checks
//! come to the same results without them.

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

/// A page of the [`book`](super::sealed_log): a step that was passed.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Page {
    pub lab: String,
    pub step: String,
    /// The lab's, when it was passed.
    #[serde(default)]
    pub edition: String,
    /// The seed that the lab's names and values came from.
    pub seed: u64,
    /// What the student answered, how many hints were opened, when it was passed.
    pub record: StepRecord,
    /// What it was judged from.
    pub evidence: Evidence,
}

impl Page {
    /// The step that was passed, with what `context` saw and `heard`.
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
}

/// What the living world answered.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Heard {
    /// Command → its value, or why there was none.
    pub commands: BTreeMap<String, Result<Value, String>>,
    /// Shell line → what it gave.
    pub lines: BTreeMap<String, Result<Shelled, String>>,
}

/// What a step was judged from.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Evidence {
    /// The world when the step began.
    pub start: Arc<World>,
    /// What happened since, oldest first.
    #[serde(deserialize_with = "known")]
    pub events: Vec<Arc<Event>>,
    /// What the checks were answered.
    pub heard: Heard,
}

/// The events without those of another version of the program, as a journal leaves them out.
fn known<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Arc<Event>>, D::Error> {
    let all = Vec::<Value>::deserialize(from)?;
    Ok(all.into_iter().filter_map(|event| serde_json::from_value(event).ok()).collect())
}

impl Evidence {
    /// What `context` saw and `heard` when the step was passed, with the disks as they are after all of it.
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
        let told = |event: &Arc<Event>| {
            event.seq <= context.world.seq || matches!(event.what, What::Disk(_))
        };
        let events =
            context.stage.events_since(context.start.seq).into_iter().filter(told).collect();
        let all = Self { start, events, heard };
        let events = all.events.iter().filter(|event| !is_traffic(&event.what)).cloned().collect();
        let short = Self { events, ..all.clone() };
        let passes = short.judge(lab, step, record, seed).iter().all(|result| result.passed);
        if passes { short } else { all }
    }

    /// What the step's checks find, looking at this alone.
    pub fn judge(
        &self,
        lab: &Lab,
        step: &Step,
        record: &StepRecord,
        seed: u64,
    ) -> Vec<CheckResult> {
        let context = self.context(lab, step, record, seed);
        step.checks.iter().map(|check| check.evaluate(&context)).collect()
    }

    /// The world after so many events of the step.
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

/// How long the events of a reading may take to come.
const MOMENT: Duration = Duration::from_secs(5);

/// Has the disks read, if the lab's picture shows them, and waits until that is seen.
pub(super) fn read_disks(stage: &Arc<dyn Stage>, lab: &Lab) {
    let shows = lab.picture.is_some_and(|picture| picture != Picture::Cluster);
    let status = shows.then(|| stage.run(Command::Status));
    if let Some(read) = status.and_then(|status| status.ok()?["seq"].as_u64()) {
        // It is told before the events have come.
        stage.changed(read.saturating_sub(1), Instant::now() + MOMENT);
    }
}

/// The world without what only a screen shows.
fn bare(world: &World) -> World {
    let mut bare = world.clone();
    (bare.recent, bare.output) = Default::default();
    (bare.links.flying, bare.volume.steps) = Default::default();
    bare
}

/// What happened in the step, each event once and as `seen` would ask for it; for an author.
pub(super) fn happened(context: &Context) -> String {
    let told = context
        .events
        .iter()
        .filter(|event| !is_traffic(&event.what) && !matches!(event.what, What::Disk(_)));
    let mut lines: Vec<_> =
        told.filter_map(|event| serde_json::to_string(&event.what).ok()).collect();
    lines.dedup();
    let last = lines.len().saturating_sub(12);
    if lines.is_empty() { "nothing".into() } else { format!("\n  {}", lines[last..].join("\n  ")) }
}

/// Whether an event is one of the thousands that say only that all goes on.
fn is_traffic(what: &What) -> bool {
    match what {
        What::Link(link) => !matches!(link, Link::Rule { .. }),
        What::Raft(happening) => matches!(happening, RaftEvent::Timer { .. }),
        What::Volume(happening) => matches!(happening, crate::volume::VolumeEvent::Step { .. }),
        What::Output { .. } | What::Lost { .. } => true,
        _ => false,
    }
}

/// A stage that notes what the world behind it answers.
pub struct Witness {
    stage: Arc<dyn Stage>,
    heard: Mutex<Heard>,
}

impl Witness {
    /// A witness before this stage.
    pub fn of(stage: Arc<dyn Stage>) -> Arc<Self> {
        Arc::new(Self { stage, heard: Mutex::default() })
    }

    /// What was answered so far.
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

/// A world that is over: it answers what it answered then, and nothing happens in it any more.
struct Past {
    world: Arc<World>,
    events: Vec<Arc<Event>>,
    heard: Heard,
}

const NOT_ASKED: &str = "nobody asked this at the time";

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

    /// Homework that was done with another version counts: what is not known any more is left out.
    #[test]
    fn an_event_of_another_version_is_left_out() {
        let known = Event {
            seq: 2,
            id: "n1#2".into(),
            at: 0,
            who: "n1".into(),
            cause: None,
            what: What::Closed,
        };
        let mut kept = serde_json::to_value(Evidence::default()).unwrap();
        let bygone = serde_json::json!({ "seq": 1, "id": "n1#1", "at": 0, "who": "n1", "what": { "bygone": {} } });
        kept["events"] = serde_json::json!([bygone, known]);
        let evidence: Evidence = serde_json::from_value(kept).unwrap();
        assert_eq!(evidence.events.iter().map(|event| event.seq).collect::<Vec<_>>(), [2]);
    }
}
