//! Runs a step's checks, and passes the step or reports the mistake.

use std::time::Instant;

use super::{Activity, Machine};
use crate::lab::check::question::When;
use crate::lab::check::{CheckResult, Kind};
use crate::lab::progress::State;
use crate::lab::session::protocol::Effect;
use crate::lab::session::view::{Phase, Probe};

impl Machine {
    /// Starts checking the step. The checklist is updated first. That update also detects a paused
    /// process or another fault that would make the checks hang.
    pub(super) fn check(&mut self, now: Instant) -> Vec<Effect> {
        if self.view.phase.is_open() {
            self.begin_round(now, false, true)
        } else {
            self.begin_verdict()
        }
    }

    pub(super) fn begin_verdict(&mut self) -> Vec<Effect> {
        (self.view.phase, self.view.doubt) = (Phase::Checking, None);
        self.view.probes = vec![Probe::Waiting; self.view.step().checks.len()];
        self.probe(0)
    }

    /// Evaluates one check. If it is the check of a question and the step's work is done, the
    /// questions are resolved first.
    fn probe(&mut self, index: usize) -> Vec<Effect> {
        let is_question = matches!(self.view.step().checks[index].kind, Kind::Predicted(_));
        let resolve =
            self.resolve(When::Done).filter(|_| is_question && !self.view.fails(|_| true));
        self.view.probes[index] = Probe::Looking;
        self.activity = Activity::Checking(index);
        resolve.into_iter().chain([Effect::Probe(index)]).collect()
    }

    pub(super) fn on_probed(
        &mut self,
        index: usize,
        result: Option<(CheckResult, u64)>,
    ) -> Vec<Effect> {
        let Some((result, time)) = result else {
            self.view.probes[index] = Probe::Waiting;
            self.view.phase = if self.state().is_done() { Phase::Passed } else { Phase::Acting };
            return Vec::new();
        };
        self.view.probes[index] = Probe::Found(result);
        if index + 1 < self.view.probes.len() {
            return self.probe(index + 1);
        }
        self.record().attempts += 1;
        if self.view.fails(|_| true) { self.fail() } else { self.pass(time) }
    }

    /// Marks the step as passed. Points come from the first pass, so the student loses none by
    /// repeating the step or watching its solution later.
    fn pass(&mut self, time: u64) -> Vec<Effect> {
        let results = self.view.probes.iter().filter_map(|probe| match probe {
            Probe::Found(result) => Some(result.clone()),
            _ => None,
        });
        let found = results.collect();
        let record = self.record();
        let (repeat, was_done) = (record.passed_at.is_some(), record.state.is_done());
        let is_demo = record.state.is_shown();
        record.state = if is_demo && !repeat { State::Shown } else { State::Passed };
        (record.found, record.returned) = (found, None);
        if !was_done {
            record.passed_at = Some(time);
        }
        self.view.mistake = None;
        // Storing the evidence requires a slow disk scan, so do it after the result has been sent
        // to the screen.
        let seal = !(was_done || repeat && is_demo);
        self.enter_passed().into_iter().chain(seal.then_some(Effect::Seal { repeat })).collect()
    }

    /// Marks the step as failed. If the only problem is an unanswered question, no mistake is
    /// reported. If a mistake that requires a restart is already being reported, no other mistake
    /// replaces it.
    fn fail(&mut self) -> Vec<Effect> {
        if !self.view.is_told_for_good() {
            self.view.mistake = None;
            if self.view.has_reason() {
                self.activity = Activity::Failing;
                return vec![Effect::Diagnose { all: true }];
            }
        }
        self.view.phase = Phase::Acting;
        Vec::new()
    }
}
