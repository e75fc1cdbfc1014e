//! Follows the student's work: ticks the checklist, resolves questions and reports mistakes.
//!
//! The work is done in rounds, each made of the effects `Observe`, `Resolve`, `Recheck` and
//! `Diagnose`. A student's command starts a round immediately. After any other event, the round
//! starts when the state machine's single timer expires.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::{Activity, Machine};
use crate::lab::check::Kind;
use crate::lab::remedy::Remedy;
use crate::lab::selector;
use crate::lab::session::protocol::{Effect, Input, Observation, Query};
use crate::lab::session::view::{Phase, Probe};
use crate::lab::text::{Lang, Message};
use crate::lab::typing::{Attempt, apply_attempt, apply_postconditions};
use crate::world::{Event, What, World};

/// The minimum pause between rounds. After a slow round, the pause is 20 times as long as the round
/// took.
const PAUSE: Duration = Duration::from_millis(250);
/// The additional pause while only heartbeats arrive. It saves work, because each round searches
/// all the events of the step. It is also how long a volume gets to heal itself before the checks
/// run automatically.
const QUIET: Duration = Duration::from_secs(10);
/// How long a mistake must persist before the student is asked to restart. Many such states are
/// transient.
const DEBOUNCE: Duration = Duration::from_secs(2);
/// The number of commands to remember. Also the maximum length of a student's command that is shown
/// in the checklist.
const HISTORY: usize = 200;

/// What the machine knows about the events of the current step.
#[derive(Debug)]
pub(super) struct Watch {
    /// The number of the last event received.
    pub received: u64,
    /// The number of the last event that a round has covered.
    observed: u64,
    backlog: Backlog,
    /// The earliest time for a round that no command has caused.
    not_before: Instant,
    /// Whether the student has typed anything in this step.
    pub has_typed: bool,
    /// Whether the world has a volume, which can heal by itself.
    has_volume: bool,
    /// The student's latest commands, oldest first.
    attempts: Vec<Attempt>,
    /// The last known value of each command's postcondition.
    pub facts: Vec<Option<bool>>,
    /// For each command whose postcondition became true: the number of the last event before the
    /// change, and the wall time at which the change was noticed.
    reached: BTreeMap<usize, (u64, u64)>,
}

/// The most significant kind of event since the last round.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Backlog {
    Nothing,
    Heartbeats,
    Changes,
}

/// A round in progress.
#[derive(Debug)]
pub(super) struct Round {
    began: Instant,
    /// Whether the student has asked for a verdict, which follows the round.
    then_check: bool,
    /// The world that the round observed.
    world: Arc<World>,
}

impl Watch {
    pub fn new(seq: u64, now: Instant) -> Self {
        Self {
            received: seq,
            observed: seq,
            backlog: Backlog::Changes,
            not_before: now,
            has_typed: false,
            has_volume: false,
            attempts: Vec::new(),
            facts: Vec::new(),
            reached: BTreeMap::new(),
        }
    }

    pub fn receive(&mut self, events: &[Arc<Event>]) {
        for event in events {
            let kind = if event.what.is_pulse() { Backlog::Heartbeats } else { Backlog::Changes };
            self.backlog = self.backlog.max(kind);
            self.received = self.received.max(event.seq);
            self.has_typed |= matches!(event.what, What::Typed { .. });
        }
    }
}

impl Machine {
    /// Returns the number of the last event that the machine has received.
    pub fn received(&self) -> u64 {
        self.watch.received
    }

    /// Returns the time at which the machine needs [`Input::Timer`].
    pub fn deadline(&self) -> Option<Instant> {
        let changes_by_itself = self.view.lab.stage.nodes > 0 || self.watch.has_volume;
        let quiet = if changes_by_itself { QUIET } else { Duration::ZERO };
        if self.is_unsettled() {
            Some(self.watch.not_before)
        } else if self.watch.backlog == Backlog::Heartbeats || self.needs_explanation() {
            Some(self.watch.not_before + quiet)
        } else {
            None
        }
    }

    fn is_unsettled(&self) -> bool {
        self.watch.backlog == Backlog::Changes || self.view.doubt.is_some()
    }

    /// Returns true if no command is left, the work is not done, and nothing on screen says why.
    fn needs_explanation(&self) -> bool {
        self.view.has_stalled() && !self.view.misses()
    }

    pub(super) fn on_events(&mut self, now: Instant, events: &[Arc<Event>]) -> Vec<Effect> {
        self.watch.receive(events);
        if self.view.phase.is_open() && events.iter().any(|event| event.what.is_act()) {
            self.published = None;
            self.begin_round(now, true, false)
        } else {
            Vec::new()
        }
    }

    pub(super) fn on_timer(&mut self, now: Instant) -> Vec<Effect> {
        if self.view.phase.is_open() {
            let explain = !self.is_unsettled() && self.needs_explanation();
            if explain {
                self.view.probes.fill(Probe::Looking);
            }
            return self.begin_round(now, explain, false);
        }
        (self.watch.backlog, self.watch.not_before) = (Backlog::Nothing, now + PAUSE);
        let is_passed = self.view.phase == Phase::Passed;
        is_passed.then_some(Effect::LookAhead { thorough: false }).into_iter().collect()
    }

    pub(super) fn begin_round(
        &mut self,
        now: Instant,
        thorough: bool,
        then_check: bool,
    ) -> Vec<Effect> {
        self.watch.backlog = Backlog::Nothing;
        self.activity =
            Activity::Watching(Round { began: now, then_check, world: self.start.clone() });
        vec![Effect::Observe(self.query(thorough))]
    }

    /// Chooses what to evaluate. A displayed result must not go stale, so a failed check is always
    /// re-evaluated, and a passed check is re-evaluated after each command. Questions and `client`
    /// checks are never re-evaluated here; a client's request would appear in the diagram.
    pub(super) fn query(&mut self, thorough: bool) -> Query {
        let lab = self.view.lab.clone();
        let step = lab.steps[self.view.at].for_student(&self.view.vars);
        let mut checks = BTreeSet::new();
        for (i, (check, probe)) in step.checks.iter().zip(&mut self.view.probes).enumerate() {
            let is_requested = *probe == Probe::Looking;
            let is_stale = matches!(probe, Probe::Found(result) if !result.passed || thorough);
            match check.kind {
                Kind::Predicted(_) if is_requested => *probe = Probe::Waiting,
                Kind::Client(_) if thorough => *probe = Probe::Waiting,
                Kind::Predicted(_) | Kind::Client(_) => {}
                _ => checks.extend((is_requested || is_stale).then_some(i)),
            }
        }
        // A command can take effect after a delay, so keep testing whether the work is done. Steps
        // with shell checks are exempt, because the student would see those checks running.
        let has_shell = step.checks.iter().any(|check| matches!(check.kind, Kind::Shell(_)));
        let may_change = !has_shell && !self.view.holds && !self.watch.attempts.is_empty();
        let commands = self.watch.observed + 1..self.watch.received + 1;
        Query { commands, thorough, holds: thorough || may_change, checks }
    }

    pub(super) fn on_watched(
        &mut self,
        now: Instant,
        mut round: Round,
        input: Input,
    ) -> Vec<Effect> {
        let effects = match input {
            Input::Observed(seen) if seen.blocked.is_some() => {
                self.apply_attempts(&seen);
                // Report only that the world is blocked, because any further query would hang.
                (self.view.mistake, self.view.doubt) = (seen.blocked, None);
                self.record().attempts += u32::from(round.then_check);
                self.watch.not_before = now + PAUSE;
                return Vec::new();
            }
            Input::Observed(seen) => {
                for (index, result) in &seen.checks {
                    self.view.probes[*index] = Probe::Found(result.clone());
                }
                self.apply_postconditions(&seen);
                self.apply_attempts(&seen);
                round.world = seen.world;
                let next =
                    if self.view.mistake.is_some() { Effect::Recheck } else { self.diagnose() };
                self.resolve(self.stage_of_work()).into_iter().chain([next]).collect()
            }
            Input::Rechecked(true) if self.view.is_told_for_good() => {
                return self.end_round(now, &round);
            }
            Input::Rechecked(applies) => {
                if !applies {
                    // The commands that failed because of the mistake may work now.
                    (self.view.mistake, self.view.failed) = Default::default();
                }
                vec![self.diagnose()]
            }
            Input::Diagnosed(found) => {
                self.report(now, found);
                return self.end_round(now, &round);
            }
            input => unreachable!("{input:?} is not a reply in a round"),
        };
        self.activity = Activity::Watching(round);
        effects
    }

    /// Returns the effect that looks for a mistake. If a listed command has just failed, or the
    /// student has nothing left to try, all mistakes are considered without waiting for a check.
    fn diagnose(&mut self) -> Effect {
        if self.view.mistake.is_none() {
            self.view.tried.clear();
        }
        let has_failed = self.watch.attempts.last().is_some_and(|last| last.failed);
        Effect::Diagnose { all: has_failed && !self.view.failed.is_empty() || self.view.is_stuck() }
    }

    /// Reports a diagnosed mistake, or holds it back until it has persisted for [`DEBOUNCE`].
    fn report(&mut self, now: Instant, found: Option<Message>) {
        let suspected = self.view.doubt.take();
        let Some(found) = found else { return };
        let step = self.view.step();
        // A container is often stopped only to be started again.
        let is_transient =
            step.remedy(&found) == Some(Remedy::Restart) || found.key == "process.gone_container";
        let is_declared = step.mistakes.iter().any(|mistake| mistake.say == found.key);
        let since = suspected.filter(|(it, _)| *it == found).map_or(now, |(_, since)| since);
        if is_transient && now < since + DEBOUNCE && self.view.mistake.as_ref() != Some(&found) {
            self.view.doubt = Some((found, since));
        } else if self.view.mistake.is_none() || is_declared {
            // A mistake that the step declares is more specific than a general mistake, so it may
            // replace the one being reported.
            self.view.mistake = Some(found);
        }
    }

    fn end_round(&mut self, now: Instant, round: &Round) -> Vec<Effect> {
        self.watch.not_before = match &self.view.doubt {
            Some((_, since)) => *since + DEBOUNCE,
            None => now + PAUSE.max(20 * (now - round.began)),
        };
        self.follow_roles(&round.world);
        if round.then_check {
            return self.begin_verdict();
        }
        if self.view.phase == Phase::Showing {
            let commands = self.view.commands(Lang::En);
            if commands.iter().all(|command| command.done) {
                return vec![Effect::FinishDemo];
            }
            let is_waiting = commands.iter().any(|command| !command.done && command.waits);
            if !is_waiting && self.view.next_command(Lang::En).is_none() {
                // The demonstration's commands did not work, so the student takes over.
                self.view.phase = Phase::Acting;
            }
        }
        Vec::new()
    }

    /// Moves the start of the step forward if the nodes have swapped roles before the student has
    /// done anything, so that the commands name the right nodes. A step that began with two leaders
    /// is about those two nodes, so its start is not moved. Nor is the start of a challenge, where
    /// changing the roles may be part of the student's own solution.
    fn follow_roles(&mut self, world: &Arc<World>) {
        if self.view.step().is_challenge {
            return;
        }
        let names = selector::names(world);
        let can_move =
            self.watch.facts.first() == Some(&Some(false)) && self.view.mistake.is_none();
        let record = self.record();
        let are_swapped = names != record.names && names.keys().eq(record.names.keys());
        if can_move && are_swapped && record.typed.is_empty() && !names.contains_key("leader:2") {
            (record.names, record.begun) = (names, Some((world.seq, world.at)));
            self.start = world.clone();
            self.watch.attempts.clear();
            (self.watch.backlog, self.watch.has_typed) = (Backlog::Changes, false);
        }
    }

    pub(super) fn apply_postconditions(&mut self, seen: &Observation) {
        if seen.blocked.is_some() {
            return;
        }
        self.watch.has_volume = !seen.world.volume.volumes.is_empty();
        self.view.holds = seen.holds.unwrap_or(self.view.holds);
        let (mut done, before) = (self.record().typed.clone(), self.watch.facts.clone());
        let (lines, watch) = (&self.view.step().lines, &mut self.watch);
        apply_postconditions(
            lines,
            self.view.holds,
            &seen.postconditions,
            &mut watch.facts,
            &mut done,
        );
        for (i, line) in lines.iter().enumerate() {
            let is_reached = before.get(i) == Some(&Some(false)) && watch.facts[i] == Some(true);
            if is_reached && line.done.is_some() && !line.looks {
                watch.reached.insert(i, (watch.observed, seen.world.at));
            }
        }
        self.set_checklist(done);
    }

    pub(super) fn apply_attempts(&mut self, seen: &Observation) {
        let lab = self.view.lab.clone();
        let lines = &lab.steps[self.view.at].for_student(&self.view.vars).lines;
        // Running a command can make its own `after` condition false, so the command is also due if
        // the condition held in the previous round.
        let was_due = |i: usize| self.view.due.get(i) == Some(&true);
        let due: Vec<_> = seen.due.iter().enumerate().map(|(i, due)| *due || was_due(i)).collect();
        let offered = self.view.mistake.as_ref().and_then(|_| self.view.next_command(Lang::En));
        let offered = offered
            .and_then(|next| lines.iter().position(|it| self.view.fill(&it.line) == next.line));
        let mut done = self.record().typed.clone();
        for attempt in &seen.attempts {
            let turns = (&due[..], &self.watch.facts[..], offered);
            apply_attempt(lines, turns, attempt, &mut done, &mut self.view.failed);
            self.view.tried.push(attempt.line.clone());
        }
        // In a challenge, a failed command is an experiment, even if it is in the solution.
        if self.view.is_unguided() {
            self.view.failed.clear();
        }
        self.view.due.clone_from(&seen.due);
        self.watch.observed = self.watch.received;
        let history = &mut self.watch.attempts;
        history.extend(seen.attempts.iter().cloned());
        history.drain(..history.len().saturating_sub(HISTORY));
        self.set_checklist(done);
        self.note_substitutes();
    }

    pub(super) fn set_checklist(&mut self, done: BTreeSet<usize>) {
        let record = self.record();
        let added: Vec<_> = done.difference(&record.typed).copied().collect();
        record.ran.retain(|line, _| done.contains(line));
        record.typed = done;
        if added.is_empty() {
            return;
        }
        self.view.failed.clear();
        let lines = &self.view.step().lines;
        let did_work = added.iter().any(|i| !lines[*i].looks && lines[*i].leads_to().is_none());
        // The work may need time to take effect, so earlier failures are not shown in the meantime.
        if did_work && self.view.has_stalled() {
            self.view.probes.fill(Probe::Waiting);
        }
    }

    /// Records the command that made a postcondition true, if it was not the listed one.
    fn note_substitutes(&mut self) {
        for (line, moment) in self.watch.reached.clone() {
            let cause = self.substitute(line, moment);
            let record = self.record();
            match cause.filter(|_| record.typed.contains(&line)) {
                Some(cause) => record.ran.insert(line, cause),
                None => record.ran.remove(&line),
            };
        }
    }

    /// Finds the command that the student ran in place of a listed command.
    ///
    /// The substitute must have started by the time `noticed`, when the postcondition was seen to
    /// be true. It must also have the same verb as the listed command, or have ended after event
    /// number `before`. A command is recorded when it ends, which can be after it takes effect.
    fn substitute(&self, line: usize, (before, noticed): (u64, u64)) -> Option<String> {
        let (listed, attempts) = (&self.view.step().lines[line], &self.watch.attempts);
        if attempts.iter().any(|attempt| attempt.exact[line] == Some(true)) {
            return None;
        }
        let mut candidates = attempts.iter().rev().filter(|attempt| {
            attempt.began <= noticed
                && attempt.failed == listed.fails
                && attempt.exact.iter().all(Option::is_none)
                && attempt.line.len() <= HISTORY
                && !attempt.line.contains(char::is_control)
        });
        let similar = candidates.clone().find(|attempt| verb(&attempt.line) == verb(&listed.line));
        similar.or_else(|| candidates.find(|it| it.seq > before)).map(|it| it.line.trim().into())
    }
}

/// Returns the program of a command line, with its subcommand if the program is `lab`.
fn verb(line: &str) -> Vec<&str> {
    let words = if line.trim_start().starts_with("lab ") { 2 } else { 1 };
    line.split_whitespace().take(words).collect()
}
