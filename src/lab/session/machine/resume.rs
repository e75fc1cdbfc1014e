//! Continues a step that the student left halfway.
//!
//! If possible, the step continues without a setup, and the events since its start still count.
//! Otherwise it is set up again, and the commands that were done are replayed.

use std::collections::BTreeSet;
use std::time::Instant;

use super::watch::Watch;
use super::{Activity, Machine, Purpose};
use crate::lab::progress::State;
use crate::lab::session::protocol::{Effect, Failure, Input, Interruption, Observation};
use crate::lab::session::view::{Phase, Probe};
use crate::lab::text::Message;
use crate::world::World;

/// The message for a step that starts again from the beginning.
const RESTARTED: &str = "returned.anew";

impl Machine {
    pub(super) fn open(&mut self) -> Vec<Effect> {
        if self.state().is_done() {
            return self.enter_passed();
        }
        let Some((seq, at)) = self.record().begun else { return self.set_up_again() };
        self.activity = Activity::Resuming;
        vec![Effect::Recall(seq, at)]
    }

    pub(super) fn on_resuming(&mut self, now: Instant, input: Input) -> Vec<Effect> {
        let effect = match input {
            Input::Recalled(Some((start, events))) => {
                self.watch = Watch::new(start.seq, now);
                self.watch.receive(&events);
                self.start = start;
                self.view.probes = vec![Probe::Waiting; self.view.step().checks.len()];
                Effect::Observe(self.query(true))
            }
            Input::Observed(seen) => {
                self.rebuild_checklist(&seen);
                Effect::Inspect
            }
            Input::Inspected(Interruption { client_lost, reopened }) => {
                let is_volatile = self.view.step().volatile;
                let lost_state =
                    reopened.as_ref().is_some_and(|it| is_volatile || !it.lost.is_empty());
                if !self.view.holds && (client_lost || lost_state) {
                    return self.set_up_again();
                }
                let Some(world) = reopened else { return self.continue_step() };
                self.greet(&world);
                if self.view.holds {
                    return self.continue_step();
                }
                Effect::RestoreRoles
            }
            Input::RolesRestored(true) => return self.continue_step(),
            Input::Recalled(None) | Input::RolesRestored(false) => return self.set_up_again(),
            input => unreachable!("{input:?} is not a reply while resuming"),
        };
        self.activity = Activity::Resuming;
        vec![effect]
    }

    fn continue_step(&mut self) -> Vec<Effect> {
        self.view.phase = Phase::Acting;
        Vec::new()
    }

    /// Rebuilds the checklist from the journal, which may have commands that were never saved.
    fn rebuild_checklist(&mut self, seen: &Observation) {
        let lines = self.view.step().lines.clone();
        let record = self.record();
        let (saved, substitutes) = (std::mem::take(&mut record.typed), record.ran.clone());
        self.apply_attempts(seen);
        // The journal does not show whether a read-only command was run when it was due.
        let mut done = self.record().typed.clone();
        done.retain(|line| !lines[*line].looks || saved.contains(line));
        self.set_checklist(done);
        // If a command's postcondition is false, assume that the command was run too early, unless
        // it was saved as done.
        let was_unsaved = |i: usize| Some(!saved.contains(&i) || lines[i].leads_to().is_some());
        self.watch.facts = (0..lines.len()).map(was_unsaved).collect();
        self.apply_postconditions(seen);
        let record = self.record();
        record.ran = substitutes;
        record.ran.retain(|line, _| record.typed.contains(line));
    }

    /// Sets the message that says what survived when the world was closed. An earlier notice that
    /// the step was restarted is kept until the student has done something, because they may not
    /// have read it yet.
    fn greet(&mut self, world: &World) {
        let record = self.record();
        let was_restarted = record.returned.as_ref().is_some_and(|it| it.key == RESTARTED);
        if was_restarted && record.typed.is_empty() {
            return;
        }
        let lost: Vec<_> = world.lost.iter().map(|(name, why)| format!("{name} ({why})")).collect();
        record.returned = Some(match lost.is_empty() {
            true if world.raft.nodes.is_empty() => Message::new("returned.whole"),
            true => Message::new("returned.nodes"),
            false => Message::new("returned.lost").with("lost", lost.join(", ")),
        });
    }

    fn set_up_again(&mut self) -> Vec<Effect> {
        let purpose = match self.state() {
            State::New => Purpose::Practice,
            State::Begun => Purpose::Return(self.record().typed.clone()),
            _ => Purpose::Return(BTreeSet::new()),
        };
        self.prepare(true, purpose)
    }

    /// Replays the step's commands from the first one, as far as they are in the `done` set. A `cd`
    /// cannot be replayed, because it would have to run in the student's shell.
    pub(super) fn replay(&mut self, done: BTreeSet<usize>) -> Vec<Effect> {
        let lines = self.view.step().lines.iter().enumerate();
        let lines: Vec<_> = lines.take_while(|(i, _)| done.contains(i)).collect();
        let count = lines.len();
        // The student's own way through a challenge is not known, so it cannot be replayed.
        if count == 0
            || self.view.step().is_challenge
            || lines.iter().any(|(_, line)| line.leads_to().is_some())
        {
            self.record().returned = Some(Message::new(RESTARTED));
            return Vec::new();
        }
        // Clear the record's `begun` field, so that the replay starts again if the student leaves
        // in the middle of it.
        let record = self.record();
        record.typed = done;
        self.activity = Activity::Replaying(record.begun.take());
        self.view.phase = Phase::Preparing;
        vec![Effect::Replay(count)]
    }

    pub(super) fn on_replayed(
        &mut self,
        begun: Option<(u64, u64)>,
        result: Result<(), Failure>,
    ) -> Vec<Effect> {
        match result {
            Ok(()) => {
                let has_nodes = self.view.lab.stage.nodes > 0;
                let key = if has_nodes { "returned.again" } else { "returned.redone" };
                let record = self.record();
                (record.begun, record.returned) = (begun, Some(Message::new(key)));
                self.continue_step()
            }
            Err(Failure::Cancelled) => {
                self.view.phase = Phase::Stuck("cancelled".into());
                Vec::new()
            }
            Err(Failure::Failed) => self.prepare(true, Purpose::Return(BTreeSet::new())),
        }
    }
}
