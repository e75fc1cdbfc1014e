//! Executes the state machine's effects against the world and the progress file.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::machine::Machine;
use super::protocol::{Change, Effect, Failure, Input, Interruption, Observation, Order, Query};
use super::view::View;
use crate::lab::action::act_all;
use crate::lab::check::question::come_out;
use crate::lab::check::{Check, Context};
use crate::lab::evidence::{Page, Witness};
use crate::lab::progress::{self, Progress};
use crate::lab::real_machines;
use crate::lab::solve::{awaits, brought_about, holds, let_go_on, prepare, restore, type_all};
use crate::lab::stage::Stage;
use crate::lab::typing::{Attempt, postconditions};
use crate::world::What;

/// The window in which events are collected into one input.
const BATCH: Duration = Duration::from_millis(50);

/// The state that the screen and the session's thread share.
pub(super) struct Shared {
    pub view: Mutex<Arc<View>>,
    pub cancelled: Arc<AtomicBool>,
    pub changed: Box<dyn Fn() + Send + Sync>,
}

/// A reason for the session's thread to wake up.
pub(super) enum Wake {
    Order(Order),
    Events,
    Quit,
}

/// A state machine with the resources that its effects need.
pub(super) struct Driver {
    pub machine: Machine,
    stage: Arc<dyn Stage>,
    progress: Progress,
    shared: Arc<Shared>,
    /// The snapshot of the latest verdict, and the stage that recorded its queries.
    verdict: Option<(Context, Arc<Witness>)>,
}

impl Driver {
    pub fn new(view: View, stage: Arc<dyn Stage>, progress: Progress, shared: Arc<Shared>) -> Self {
        let machine = Machine::new(view, stage.world(), Instant::now());
        Self { machine, stage, progress, shared, verdict: None }
    }

    /// Runs the session until [`Wake::Quit`]. `wake` is the sending end of `inbox`.
    pub fn run(mut self, wake: &Sender<Wake>, inbox: &Receiver<Wake>) {
        let (stage, is_running) = (self.stage.clone(), AtomicBool::new(true));
        let announce_events = || {
            let mut seq = 0;
            while is_running.load(Relaxed) {
                if stage.changed(seq, Instant::now() + BATCH) {
                    seq = stage.world().seq;
                    let _ = wake.send(Wake::Events);
                }
                std::thread::sleep(BATCH);
            }
        };
        std::thread::scope(|scope| {
            scope.spawn(announce_events);
            // The flag must be cleared even after a panic, or the scope would never end.
            let serve = std::panic::AssertUnwindSafe(|| self.serve(inbox));
            let _ = std::panic::catch_unwind(serve);
            is_running.store(false, Relaxed);
        });
    }

    fn serve(&mut self, inbox: &Receiver<Wake>) {
        self.feed(Input::Open);
        loop {
            let wake = match self.machine.deadline() {
                Some(at) => inbox.recv_timeout(at.saturating_duration_since(Instant::now())),
                None => inbox.recv().map_err(RecvTimeoutError::from),
            };
            let order = match wake {
                Ok(Wake::Quit) | Err(RecvTimeoutError::Disconnected) => return,
                Ok(Wake::Order(order)) => Some(order),
                Ok(Wake::Events) | Err(RecvTimeoutError::Timeout) => None,
            };
            if order.is_some() {
                self.shared.cancelled.store(false, Relaxed);
            }
            self.feed(self.new_events());
            if let Some(order) = order {
                self.feed(Input::Order(order));
            } else if self.machine.deadline().is_some_and(|at| at <= Instant::now()) {
                self.feed(Input::Timer);
            }
        }
    }

    /// Returns the events that the state machine has not received yet.
    pub fn new_events(&self) -> Input {
        Input::Events(self.stage.events_since(self.machine.received()))
    }

    /// Applies an input and executes all the effects that follow from it.
    fn feed(&mut self, input: Input) {
        for effect in self.machine.step(Instant::now(), input) {
            if let Some(reply) = self.execute(effect) {
                self.feed(reply);
            }
        }
    }

    /// Executes one effect and returns its reply.
    pub fn execute(&mut self, effect: Effect) -> Option<Input> {
        let view = self.machine.view();
        let (lab, at) = (view.lab.clone(), view.at);
        let step = lab.steps[at].for_student(&view.vars);
        Some(match effect {
            Effect::Publish => {
                let shown = Arc::new(view.clone());
                *self.shared.view.lock().unwrap_or_else(PoisonError::into_inner) = shown;
                (self.shared.changed)();
                return None;
            }
            Effect::Save => {
                self.progress.record = view.record.clone();
                self.progress.save();
                Input::Notice(self.progress.notice.clone())
            }
            Effect::Store(change) => {
                match change {
                    Change::ResetStep => self.progress.reset_step(&step.id),
                    Change::ResetLab => self.progress.reset(),
                    Change::Answer { question, choice, acted } => {
                        self.progress.answer(&step.id, &question, choice, acted);
                    }
                }
                Input::Stored(self.progress.record.clone(), self.progress.seed)
            }
            Effect::Prepare { force } => {
                let before = force.then_some(&**self.machine.start());
                let context = Context { start: self.stage.world(), ..self.context() }.now();
                let result = prepare(&lab, step, &context, (lab.stage.speed, before));
                Input::Prepared(self.stage.world(), result)
            }
            Effect::Observe(query) => Input::Observed(Box::new(self.observe(&query))),
            Effect::Resolve(when) => {
                let context = self.context();
                let mut truths = context.truths.clone();
                come_out(&context, when, &mut truths);
                Input::Resolved(truths)
            }
            Effect::Recheck => {
                let applies = |mistake| step.still_stands(mistake, &self.context());
                Input::Rechecked(view.mistake.as_ref().is_some_and(applies))
            }
            Effect::Diagnose { all } => Input::Diagnosed(step.mistake(&self.context(), !all)),
            Effect::Probe(index) => self.probe(index, &step.checks[index]),
            Effect::Seal { repeat } => {
                let (context, witness) = self.verdict.take()?;
                let (record, seed) = (self.progress.step(&step.id), self.progress.seed);
                let page = Page::of(&context, witness.heard(), &lab, step, record, seed);
                if repeat {
                    self.progress.keep_repeat(&page)
                } else {
                    self.progress.keep(&page)
                }
                Input::Notice(self.progress.notice.clone())
            }
            Effect::LookAhead { thorough } => {
                let context = self.context();
                let passes = |check: &Check| match thorough || check.only_watches() {
                    true => check.evaluate(&context).passed,
                    false => view.goes_on,
                };
                let ready = lab.steps.get(at + 1).map_or(&[][..], |next| &next.ready);
                Input::LookedAhead(!ready.is_empty() && ready.iter().all(passes))
            }
            Effect::FinishDemo => {
                // The check that follows reports whatever is missing.
                let context = self.context();
                let _ =
                    act_all(&step.solution, &context).and_then(|()| brought_about(step, &context));
                Input::DemoFinished
            }
            Effect::Recall(seq, time) => self.recall(seq, time),
            Effect::Inspect => {
                let context = self.context();
                let was_closed = context.events.iter().any(|event| event.what == What::Closed);
                let typed = view.kept().map(|record| record.typed.clone()).unwrap_or_default();
                let client_lost = awaits(step, &typed, &context);
                Input::Inspected(Interruption {
                    client_lost,
                    reopened: was_closed.then_some(context.world),
                })
            }
            Effect::RestoreRoles => Input::RolesRestored(restore(&self.context())),
            Effect::Replay(count) => {
                let context = self.context();
                let failure =
                    |_| if context.is_cancelled() { Failure::Cancelled } else { Failure::Failed };
                Input::Replayed(
                    type_all(&step.lines[..count], &context, &mut || ()).map_err(failure),
                )
            }
        })
    }

    fn context(&self) -> Context {
        let (view, start) = (self.machine.view(), self.machine.start());
        let record = view.kept().cloned().unwrap_or_default();
        Context {
            start: start.clone(),
            events: self.stage.events_since(start.seq),
            vars: view.vars.clone(),
            questions: view.step().asked(record.state),
            answers: record.answers.into_iter().map(|(id, answer)| (id, answer.choice)).collect(),
            truths: record.truths,
            cancelled: self.shared.cancelled.clone(),
            ..Context::begin(self.stage.clone())
        }
    }

    fn observe(&self, query: &Query) -> Observation {
        if query.thorough {
            real_machines::refresh(&*self.stage);
        }
        let (context, step) = (self.context(), self.machine.view().step());
        let events = context.events.iter().filter(|event| query.commands.contains(&event.seq));
        let mut seen = Observation {
            world: context.world.clone(),
            blocked: step.halted(&context),
            due: step.lines.iter().map(|line| line.is_due(&context)).collect(),
            attempts: events
                .filter_map(|event| Attempt::of(event, &step.lines, &context))
                .collect(),
            holds: None,
            postconditions: Vec::new(),
            checks: Vec::new(),
        };
        if seen.blocked.is_none() {
            let evaluate = |index: &usize| (*index, step.checks[*index].evaluate(&context));
            seen.checks = query.checks.iter().map(evaluate).collect();
            seen.holds = query.holds.then(|| holds(step, &context));
            seen.postconditions = postconditions(&step.lines, &context, query.thorough);
        }
        seen
    }

    fn probe(&mut self, index: usize, check: &Check) -> Input {
        let current = self.context();
        let (context, witness) = match self.verdict.take().filter(|_| index > 0) {
            Some((context, witness)) => (Context { truths: current.truths, ..context }, witness),
            None => {
                let witness = Witness::of(self.stage.clone());
                (Context { stage: witness.clone(), ..current }, witness)
            }
        };
        let result = Some(check.evaluate(&context)).filter(|_| !context.is_cancelled());
        // A check that failed while a real server was unreachable has no result.
        let result = result.filter(|it| it.passed || real_machines::refresh(&*self.stage));
        self.verdict = Some((context, witness));
        Input::Probed(result.map(|result| (result, progress::now())))
    }

    /// Finds the start of the step in the journal, and unblocks the world so that it can be queried.
    fn recall(&self, seq: u64, time: u64) -> Input {
        let start = match self.stage.recall(seq) {
            Some(start) if start.at == time => start,
            // The journal no longer reaches back that far.
            None if self.machine.start().seq > seq => self.machine.start().clone(),
            _ => return Input::Recalled(None),
        };
        let context = Context { start: start.clone(), ..self.context() }.now();
        if self.machine.view().step().halted(&context).is_some() {
            let_go_on(&context);
        }
        Input::Recalled(Some((start, context.now().events)))
    }
}
