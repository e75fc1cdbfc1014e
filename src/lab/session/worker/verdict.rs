//! The verdict on a step: every check looks, and the step is passed, or what is missing is told.

use std::sync::atomic::Ordering::Relaxed;

use super::Worker;
use crate::lab::check::question::When;
use crate::lab::check::{Context, Kind};
use crate::lab::evidence::{Heard, Page, Witness};
use crate::lab::progress::{self, State};
use crate::lab::session::view::{Phase, Probe};

impl Worker {
    pub(super) fn check(&mut self) {
        self.observe();
        if self.is_halted(&self.context()) {
            self.progress.note(&self.id(), |record| record.attempts += 1);
            return self.publish();
        }
        self.phase(Phase::Checking);
        let done = self.state().is_done();
        let seen = self.probe();
        if self.shared.cancelled.load(Relaxed) {
            return self.phase(if done { Phase::Passed } else { Phase::Acting });
        }
        self.progress.note(&self.id(), |record| record.attempts += 1);
        match seen {
            Some((context, heard)) => self.pass(&context, heard),
            None => self.fail(),
        }
    }

    /// Looks with every check at this one moment, publishing each result. What they looked at, if all passed.
    fn probe(&mut self) -> Option<(Context, Heard)> {
        let step = self.view.step().clone();
        self.view.probes = vec![Probe::Waiting; step.checks.len()];
        let witness = Witness::of(self.stage.clone());
        let mut context = Context { stage: witness.clone(), ..self.context() };
        let mut passed = true;
        for (i, check) in step.checks.iter().enumerate() {
            if self.shared.cancelled.load(Relaxed) {
                return None;
            }
            self.view.probes[i] = Probe::Looking;
            self.publish();
            if passed && matches!(check.kind, Kind::Predicted(_)) {
                self.note_truths(When::Done);
                context.truths = self.progress.step(&step.id).truths;
            }
            let result = check.evaluate(&context);
            passed &= result.passed;
            self.view.probes[i] = Probe::Found(result);
            self.publish();
        }
        passed.then(|| (context, witness.heard()))
    }

    fn pass(&mut self, context: &Context, heard: Heard) {
        let before = self.progress.step(&self.id());
        let had_passed = before.passed_at.is_some();
        let again = before.state.is_done();
        let result = |probe: &Probe| {
            if let Probe::Found(result) = probe { Some(result.clone()) } else { None }
        };
        let found = self.view.probes.iter().filter_map(result).collect();
        self.progress.note(&self.id(), |record| {
            record.state =
                if record.state.is_shown() && !had_passed { State::Shown } else { State::Passed };
            (record.found, record.returned) = (found, None);
            if !again {
                record.passed_at = Some(progress::now());
            }
        });
        self.view.mistake = None;
        self.phase(Phase::Passed);
        // The first time counts: who does it again, or is shown how, loses nothing.
        if !(again || had_passed) {
            // The disks are read for it, and nobody waits for that.
            let (record, seed) = (self.progress.step(&self.id()), self.progress.seed);
            self.progress.keep(&Page::of(
                context,
                heard,
                &self.view.lab,
                self.view.step(),
                record,
                seed,
            ));
            self.publish();
        }
    }

    /// Says which mistake was made; none if only an answer is missing. One that only the step's beginning mends is told on.
    fn fail(&mut self) {
        if !self.view.is_told_for_good() {
            self.view.mistake = None;
            let told =
                self.view.has_reason().then(|| self.view.step().mistake(&self.context(), false));
            self.view.mistake = told.flatten();
        }
        self.phase(Phase::Acting);
    }
}
