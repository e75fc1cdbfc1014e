//! The session as a pure state machine: [`Machine::step`] takes an input and returns effects.
//!
//! The machine does no I/O and never reads a clock. It asks the driver to evaluate conditions, and
//! makes every decision from the replies. This file handles the step's setup and the requests from
//! the screen, which are called orders. The submodule `watch` follows the student's work, `verdict`
//! runs the step's checks, and `resume` continues an interrupted step.

mod resume;
mod verdict;
mod watch;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use super::protocol::{Change, Effect, Input, Order};
use super::view::{Phase, Probe, View, asks};
use crate::lab::check::question::When;
use crate::lab::progress::{Record, State, StepRecord};
use crate::lab::text::in_brief;
use crate::lab::{selector, vars};
use crate::world::World;
use watch::Watch;

/// The state of a session.
pub(super) struct Machine {
    view: View,
    /// The world when the step began.
    start: Arc<World>,
    activity: Activity,
    watch: Watch,
    /// The view that was last sent to the screen. This field is reset to `None` after a request
    /// from the screen or a command from the student. That forces the view to be sent again,
    /// because the screen waits for a new view as an acknowledgement even if nothing has changed.
    published: Option<View>,
    /// The record that was last written to the progress file.
    saved: Record,
}

/// The operation that is waiting for a reply.
#[derive(Debug)]
enum Activity {
    Idle,
    /// The record is being reset before a setup.
    Resetting(Purpose),
    Preparing(Purpose),
    /// The checklist is being initialised after a setup.
    Starting(Purpose),
    Watching(watch::Round),
    /// The check with this index is being evaluated.
    Checking(usize),
    /// A check has failed, and the mistake is being diagnosed.
    Failing,
    /// The step is done, and the next step's `ready` checks are being evaluated.
    Passing,
    Resuming,
    /// The commands that the student had already done are being run again. The value is the
    /// record's `begun` field, which is cleared during the replay and restored afterwards.
    Replaying(Option<(u64, u64)>),
}

/// The reason for a setup.
#[derive(Debug)]
enum Purpose {
    /// The student will do the step.
    Practice,
    /// The screen will demonstrate the step.
    Demo,
    /// The student has returned to a step that cannot continue where it stopped. The set has the
    /// indices of the commands that were done.
    Return(BTreeSet<usize>),
}

impl Machine {
    pub fn new(view: View, world: Arc<World>, now: Instant) -> Self {
        Self {
            watch: Watch::new(world.seq, now),
            start: world,
            activity: Activity::Idle,
            published: Some(view.clone()),
            saved: view.record.clone(),
            view,
        }
    }

    pub fn view(&self) -> &View {
        &self.view
    }

    /// Returns the world as it was when the step began.
    pub fn start(&self) -> &Arc<World> {
        &self.start
    }

    /// Applies an input that occurred at `now`, and returns the effects to execute.
    pub fn step(&mut self, now: Instant, input: Input) -> Vec<Effect> {
        let effects = self.handle(now, input);
        let mut output = Vec::new();
        if self.view.record != self.saved {
            self.saved = self.view.record.clone();
            output.push(Effect::Save);
        }
        // Publish the view only during these activities. During the others the view is only half
        // updated, and could offer the wrong command.
        let is_consistent = matches!(
            self.activity,
            Activity::Idle
                | Activity::Preparing(_)
                | Activity::Checking(_)
                | Activity::Replaying(_)
        );
        let is_published = self.published.as_ref().is_some_and(|it| self.view.shows_same_as(it));
        if is_consistent && !is_published {
            self.published = Some(self.view.clone());
            output.push(Effect::Publish);
        }
        output.extend(effects);
        output
    }

    fn handle(&mut self, now: Instant, input: Input) -> Vec<Effect> {
        // Two kinds of replies only update the state, and do not end the current activity.
        let input = match input {
            Input::Notice(notice) => {
                self.view.notice = notice;
                return Vec::new();
            }
            Input::Resolved(truths) => {
                self.record().truths = truths;
                return Vec::new();
            }
            input => input,
        };
        match (std::mem::replace(&mut self.activity, Activity::Idle), input) {
            (Activity::Idle, Input::Open) => self.open(),
            (Activity::Idle, Input::Order(order)) => {
                self.published = None;
                self.obey(now, order)
            }
            (Activity::Idle, Input::Events(events)) => self.on_events(now, &events),
            (Activity::Idle, Input::Timer) => self.on_timer(now),
            (Activity::Idle, Input::DemoFinished) => self.check(now),
            (activity, Input::Stored(record, seed)) => {
                // If the student has joined a course since starting the lab, restarting the lab
                // changes the seed.
                self.view.vars = vars::pick(&self.view.lab.vars, &self.view.lab.id, seed);
                (self.view.record, self.saved) = (record.clone(), record);
                match activity {
                    Activity::Resetting(purpose) => self.prepare(true, purpose),
                    _ => Vec::new(),
                }
            }
            (Activity::Preparing(purpose), Input::Prepared(world, result)) => {
                self.on_prepared(now, purpose, world, result)
            }
            (Activity::Starting(purpose), Input::Observed(seen)) => {
                self.view.due.clone_from(&seen.due);
                self.apply_postconditions(&seen);
                self.hand_over(purpose)
            }
            (Activity::Watching(round), input) => self.on_watched(now, round, input),
            (Activity::Checking(index), Input::Probed(result)) => self.on_probed(index, result),
            (Activity::Failing, Input::Diagnosed(mistake)) => {
                (self.view.mistake, self.view.phase) = (mistake, Phase::Acting);
                Vec::new()
            }
            (activity, Input::LookedAhead(is_ready)) => {
                self.view.goes_on = is_ready;
                if matches!(activity, Activity::Passing) {
                    self.view.phase = Phase::Passed;
                }
                Vec::new()
            }
            (Activity::Resuming, input) => self.on_resuming(now, input),
            (Activity::Replaying(begun), Input::Replayed(result)) => {
                self.on_replayed(begun, result)
            }
            (activity, input) => unreachable!("{input:?} is not a reply to {activity:?}"),
        }
    }

    fn obey(&mut self, now: Instant, order: Order) -> Vec<Effect> {
        match order {
            Order::Check => self.check(now),
            Order::Hint => {
                if let Some(hint) = self.view.next_hint() {
                    let mut opened = self.view.opened_hints();
                    opened.push(hint);
                    let record = self.record();
                    (record.hints, record.opened_hints) = (opened.len(), opened);
                }
                Vec::new()
            }
            Order::Answer(question, choice) => self.answer(question, choice),
            Order::Go(step) => {
                self.view.at = step;
                self.prepare(false, Purpose::Practice)
            }
            Order::Skip => {
                if !self.state().is_done() {
                    self.record().state = State::Shown;
                }
                match self.view.at + 1 {
                    next if next < self.view.lab.steps.len() => self.obey(now, Order::Go(next)),
                    _ => self.enter_passed(),
                }
            }
            Order::ResetStep => self.reset(Change::ResetStep, Purpose::Practice),
            Order::Show => self.reset(Change::ResetStep, Purpose::Demo),
            Order::ResetLab => {
                self.view.at = 0;
                self.reset(Change::ResetLab, Purpose::Practice)
            }
        }
    }

    /// Records an answer. The step's questions are resolved first, so that the answer does not
    /// count as a prediction if the outcome is already visible.
    fn answer(&mut self, question: String, choice: String) -> Vec<Effect> {
        let index = self.view.step().checks.iter().position(|check| asks(check, &question));
        let Some(index) = index else { return Vec::new() };
        if let Some(probe) = self.view.probes.get_mut(index) {
            *probe = Probe::Waiting;
        }
        let store = Effect::Store(Change::Answer { question, choice, acted: self.watch.has_typed });
        self.resolve(self.stage_of_work()).into_iter().chain([store]).collect()
    }

    fn reset(&mut self, change: Change, purpose: Purpose) -> Vec<Effect> {
        self.activity = Activity::Resetting(purpose);
        vec![Effect::Store(change)]
    }

    /// Starts the setup of the current step. If `force` is true, the setup runs even if the world
    /// is ready.
    fn prepare(&mut self, force: bool, purpose: Purpose) -> Vec<Effect> {
        let step = self.view.step();
        // In a storage lab, always run the setup, so that it removes anything extra that the
        // student created. The exception is a step with `ready` checks, which can continue from the
        // current state.
        let force = force || step.ready.is_empty() && self.view.lab.stage.nodes == 0;
        let (id, checks) = (step.id.clone(), step.checks.len());
        self.view.record.at = Some(id);
        let record = self.record();
        (record.begun, record.returned) = (None, None);
        (self.view.mistake, self.view.doubt, self.view.holds) = (None, None, false);
        (self.view.failed, self.view.tried) = Default::default();
        self.view.probes = vec![Probe::Waiting; checks];
        self.view.phase = Phase::Preparing;
        self.activity = Activity::Preparing(purpose);
        vec![Effect::Prepare { force }]
    }

    fn on_prepared(
        &mut self,
        now: Instant,
        purpose: Purpose,
        world: Arc<World>,
        result: Result<(), String>,
    ) -> Vec<Effect> {
        self.watch = Watch::new(world.seq, now);
        let record = self.record();
        if !record.state.is_done() {
            (record.state, record.names) = (State::Begun, selector::names(&world));
            // After a failed setup the checklist is kept, so that its commands can be replayed when
            // the student next returns.
            if result.is_ok() {
                (record.typed, record.ran, record.truths) = Default::default();
            }
        }
        record.begun = result.is_ok().then_some((world.seq, world.at));
        self.start = world;
        if let Err(why) = result {
            self.view.phase = Phase::Stuck(in_brief(&why));
            return Vec::new();
        }
        if self.state().is_done() {
            self.view.due = vec![true; self.view.step().lines.len()];
            return self.enter_passed();
        }
        self.activity = Activity::Starting(purpose);
        vec![Effect::Resolve(When::Begun), Effect::Observe(self.query(true))]
    }

    /// Hands a prepared step to the student or to the demonstration.
    fn hand_over(&mut self, purpose: Purpose) -> Vec<Effect> {
        self.view.phase = Phase::Acting;
        match purpose {
            Purpose::Practice => Vec::new(),
            Purpose::Demo => {
                self.record().state = State::BeingShown;
                self.view.phase = Phase::Showing;
                Vec::new()
            }
            Purpose::Return(done) => self.replay(done),
        }
    }

    /// Enters [`Phase::Passed`] once it is known whether the next step is ready.
    fn enter_passed(&mut self) -> Vec<Effect> {
        self.activity = Activity::Passing;
        vec![Effect::LookAhead { thorough: true }]
    }

    /// Returns the effect that resolves questions. Returns `None` after a mistake that requires a
    /// restart, because answers read from the world after such a mistake would be wrong.
    fn resolve(&self, when: When) -> Option<Effect> {
        let is_needed = !self.view.step().predict.is_empty() && !self.view.is_told_for_good();
        is_needed.then_some(Effect::Resolve(when))
    }

    fn stage_of_work(&self) -> When {
        if self.view.holds { When::Done } else { When::Acting }
    }

    fn state(&self) -> State {
        self.view.state(self.view.at)
    }

    /// Returns the record of the current step.
    fn record(&mut self) -> &mut StepRecord {
        let id = self.view.step().id.clone();
        self.view.record.steps.entry(id).or_default()
    }
}
