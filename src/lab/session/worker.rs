//! The session's thread: it obeys the orders, and between them watches what becomes of the step.

mod resume;
mod verdict;

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::view::{Phase, Probe, View, asks};
use crate::lab::check::question::{When, come_out};
use crate::lab::check::{Check, Context, Kind};
use crate::lab::progress::{Progress, State};
use crate::lab::selector;
use crate::lab::solve::{brought_about, holds, prepare};
use crate::lab::stage::Stage;
use crate::lab::text::{Lang, Message, in_brief};
use crate::lab::typing::{judge, tick};
use crate::world::{Event, What, World};

/// What the screen wants.
pub(super) enum Order {
    Check,
    Hint,
    Answer(String, String),
    Go(usize),
    Skip,
    ResetStep,
    ResetLab,
    Show,
}

/// What the screen and the thread share.
pub(super) struct Shared {
    pub view: Mutex<Arc<View>>,
    pub cancelled: Arc<AtomicBool>,
    pub changed: Box<dyn Fn() + Send + Sync>,
}
/// How often the session listens for what was typed.
const LISTEN: Duration = Duration::from_millis(50);
/// How long it rests at least between two looks at what happened; longer when there is much to look at.
const REST: Duration = Duration::from_millis(250);
/// How long it rests besides while nothing but heartbeats came: what a step asks for is looked for in all that has happened.
const LULL: Duration = Duration::from_secs(10);

/// How long it doubts what would cost the step's work.
const DOUBT: Duration = Duration::from_secs(2);

/// What the thread knows.
pub(super) struct Worker {
    view: View,
    /// The world when the step began.
    start: Arc<World>,
    /// The last event that was heard.
    noted: u64,
    /// After which event the person did something that has not been looked at yet.
    acted: Option<u64>,
    /// Whether something came since then that is no heartbeat.
    stirred: bool,
    /// Of each of the step's commands, whether what it brings about was there at the last look.
    facts: Vec<Option<bool>>,
    stage: Arc<dyn Stage>,
    progress: Progress,
    shared: Arc<Shared>,
}

impl Worker {
    pub fn new(view: View, stage: Arc<dyn Stage>, progress: Progress, shared: Arc<Shared>) -> Self {
        let (start, facts) = (stage.world(), Vec::new());
        Self { view, start, noted: 0, acted: None, stirred: true, facts, stage, progress, shared }
    }

    /// Lives as long as there is somebody who may order something.
    pub fn live(mut self, orders: &Receiver<Order>) {
        if self.state().is_done() {
            self.phase(Phase::Passed)
        } else if !self.go_on() {
            let kept = self.progress.step(&self.id());
            self.begin(true);
            let again =
                if self.view.lab.stage.nodes > 0 { "returned.again" } else { "returned.redone" };
            let returned = match kept.state {
                State::New => None,
                State::Begun if self.redo(kept.typed) => Some(Message::new(again)),
                _ => Some(Message::new("returned.anew")),
            };
            self.progress.note(&self.id(), |record| record.returned = returned);
            self.publish();
        }
        let (mut seen, mut next) = (0, Instant::now());
        loop {
            match orders.recv_timeout(LISTEN) {
                Ok(order) => {
                    self.shared.cancelled.store(false, Relaxed);
                    self.obey(order);
                }
                Err(RecvTimeoutError::Timeout) => {
                    self.hear();
                    let begun = Instant::now();
                    // Where no volume heals itself, nothing comes later.
                    let heals = self.view.lab.stage.nodes > 0
                        || !self.stage.world().volume.volumes.is_empty();
                    let due = if self.stirred || !heals { next } else { next + LULL };
                    if !self.stirred && begun >= due && self.view.waits() && !self.view.misses() {
                        self.view.probes.fill(Probe::Looking);
                        self.acted = Some(self.noted);
                    }
                    if self.acted.is_some() || begun >= due && self.stage.changed(seen, begun) {
                        self.stirred = false;
                        seen = self.observe();
                        if self.view.phase == Phase::Showing {
                            self.show_on();
                        }
                        let rest = REST.max(20 * begun.elapsed());
                        next =
                            Instant::now() + if self.view.doubt.is_some() { DOUBT } else { rest };
                    }
                }
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn obey(&mut self, order: Order) {
        match order {
            Order::Check => self.check(),
            Order::Hint => self.hint(),
            Order::Answer(question, choice) => self.answer(&question, choice),
            Order::Go(step) => {
                self.view.at = step;
                self.begin(false);
            }
            Order::Skip => {
                if !self.state().is_done() {
                    self.progress.note(&self.id(), |record| record.state = State::Shown);
                }
                match self.view.at + 1 {
                    next if next < self.view.lab.steps.len() => self.obey(Order::Go(next)),
                    _ => self.phase(Phase::Passed),
                }
            }
            Order::ResetStep => {
                self.progress.reset_step(&self.id());
                self.begin(true);
            }
            Order::ResetLab => {
                self.progress.reset();
                self.view.at = 0;
                self.begin(true);
            }
            Order::Show => self.show(),
        }
    }

    fn id(&self) -> String {
        self.view.step().id.clone()
    }

    fn state(&self) -> State {
        self.progress.step(&self.id()).state
    }

    /// Publishes the view.
    fn publish(&mut self) {
        self.view.record = self.progress.record.clone();
        self.view.notice.clone_from(&self.progress.notice);
        *self.shared.view.lock().unwrap_or_else(PoisonError::into_inner) =
            Arc::new(self.view.clone());
        (self.shared.changed)();
    }

    fn phase(&mut self, phase: Phase) {
        self.view.phase = phase;
        if self.view.phase == Phase::Passed {
            self.look_ahead(&self.context(), true);
        }
        self.publish();
    }

    /// Notes whether the next step finds all that it needs. The system is asked only when this one is passed. Whether that is news.
    fn look_ahead(&mut self, context: &Context, asks: bool) -> bool {
        let is_so = |check: &Check| {
            if asks || check.only_watches() {
                check.evaluate(context).passed
            } else {
                self.view.goes_on
            }
        };
        let next = self.view.lab.steps.get(self.view.at + 1).filter(|next| !next.ready.is_empty());
        let goes_on = next.is_some_and(|next| next.ready.iter().all(is_so));
        std::mem::replace(&mut self.view.goes_on, goes_on) != goes_on
    }

    fn context(&self) -> Context {
        let kept = self.progress.step(&self.id());
        Context {
            start: self.start.clone(),
            events: self.stage.events_since(self.start.seq),
            vars: self.view.vars.clone(),
            questions: self.view.step().asked(kept.state),
            answers: kept.answers.into_iter().map(|(q, a)| (q, a.choice)).collect(),
            truths: kept.truths,
            cancelled: self.shared.cancelled.clone(),
            ..Context::begin(self.stage.clone())
        }
    }

    /// Prepares the present step; `anew` also if the world is ready for it.
    fn begin(&mut self, anew: bool) {
        let step = self.view.step().clone();
        // What was made besides in a step of storage is taken away before the next, unless that goes on from there.
        let anew = anew || step.ready.is_empty() && self.view.lab.stage.nodes == 0;
        self.progress.record.at = Some(step.id.clone());
        self.progress.note(&step.id, |record| (record.begun, record.returned) = (None, None));
        (self.view.mistake, self.view.holds) = (None, false);
        self.view.failed.clear();
        self.facts.clear();
        self.view.probes = vec![Probe::Waiting; step.checks.len()];
        let before = std::mem::replace(&mut self.start, self.stage.world());
        self.phase(Phase::Preparing);
        let again = anew.then_some(&*before);
        let prepared =
            prepare(&self.view.lab, &step, &self.context(), (self.view.lab.stage.speed, again));
        self.start = self.stage.world();
        self.noted = self.start.seq;
        let done = self.state().is_done();
        let names = selector::names(&self.start);
        self.progress.note(&step.id, |record| {
            if !done {
                (record.state, record.names) = (State::Begun, names);
                // Who left meanwhile has it done again.
                if prepared.is_ok() {
                    (record.typed, record.truths) = Default::default();
                }
            }
        });
        if let Err(why) = prepared {
            return self.phase(Phase::Stuck(in_brief(&why)));
        }
        let begun = Some((self.start.seq, self.start.at));
        self.progress.note(&step.id, |record| record.begun = begun);
        self.note_truths(When::Begun);
        self.view.due = self.due(&self.context());
        if !done {
            self.judge(&self.context(), true);
        }
        self.phase(if done { Phase::Passed } else { Phase::Acting });
    }

    /// Hears whether the person did something.
    fn hear(&mut self) {
        let new = self.stage.events_since(self.noted);
        self.stirred |= new.iter().any(|event| !event.what.is_pulse());
        if self.view.phase.is_open() && new.iter().any(|event| event.what.is_act()) {
            self.acted.get_or_insert(self.noted);
        }
        self.noted = self.noted.max(new.last().map_or(0, |event| event.seq));
    }

    /// Ticks off what was carried out after event `since`, with those that are `done`. Whether there was any.
    fn tick(&mut self, context: &Context, since: u64, mut done: BTreeSet<usize>) -> bool {
        let lab = self.view.lab.clone();
        let now = self.due(context);
        // What was typed may have ended what its turn depended on.
        let due: Vec<_> = now
            .iter()
            .enumerate()
            .map(|(i, due)| *due || self.view.due.get(i) == Some(&true))
            .collect();
        let offered = self
            .view
            .mistake
            .as_ref()
            .and_then(|_| self.view.next_command(Lang::En))
            .map(|next| next.line);
        let turns = (&due[..], &self.facts[..], offered.as_deref());
        let is_new = |event: &&Arc<Event>| (since + 1..=self.noted).contains(&event.seq);
        let heard: Vec<_> = context.events.iter().filter(is_new).cloned().collect();
        tick(
            &lab.steps[self.view.at].lines,
            turns,
            context,
            &heard,
            &mut done,
            &mut self.view.failed,
        );
        self.view.due = now;
        let typed = |e: &Arc<Event>| {
            if let What::Typed { line, .. } = &e.what { Some(line.clone()) } else { None }
        };
        self.view.tried.extend(heard.iter().filter_map(typed));
        self.note_typed(done)
    }

    /// Of each command whether it is its turn.
    fn due(&self, context: &Context) -> Vec<bool> {
        self.view.step().lines.iter().map(|line| line.is_due(context)).collect()
    }

    /// Looks what has become of the step's commands, however it came. Whether something changed.
    fn judge(&mut self, context: &Context, acted: bool) -> bool {
        let (lab, mut done) = (self.view.lab.clone(), self.progress.step(&self.id()).typed);
        let step = &lab.steps[self.view.at];
        // What was done may need time to have its effect; lines of a shell would be seen at work.
        let quiet = step.checks.iter().all(|check| !matches!(check.kind, Kind::Shell(_)));
        let again = acted
            || quiet && !self.view.holds && context.events.iter().any(|event| event.what.is_act());
        let holds = if again { holds(step, context) } else { self.view.holds };
        judge(&step.lines, (holds, acted), context, &mut self.facts, &mut done);
        self.note_typed(done) | (std::mem::replace(&mut self.view.holds, holds) != holds)
    }

    /// Looks what has become of the step. Gives the number of the last event that was seen.
    fn observe(&mut self) -> u64 {
        self.hear();
        let (context, doubt, acted) = (self.context(), self.view.doubt.take(), self.acted.take());
        if self.is_halted(&context) {
            if let Some(since) = acted {
                self.tick(&context, since, self.progress.step(&self.id()).typed);
            }
            self.publish();
        } else if self.view.phase.is_open() {
            let due = self.due(&context);
            let news = [
                self.note_truths(When::Acting),
                due != self.view.due,
                self.recheck(&context, acted),
            ];
            let news = news.contains(&true);
            // Whose command has just gone wrong, and whom no other helps, is told why, unasked.
            let last =
                context.events.iter().rfind(|event| event.what.is_act()).map(|event| &event.what);
            let went_wrong = matches!(last, Some(What::Typed { status: 1.., .. }))
                && !self.view.failed.is_empty();
            let (told, in_vain) = (self.view.mistake.clone(), went_wrong || self.view.is_stuck());
            self.view.tried.retain(|_| told.is_some());
            if !self.view.is_told_for_good() {
                let now = self
                    .view
                    .step()
                    .mistake(&context, !in_vain)
                    .filter(|now| self.is_sure(now, doubt.clone()));
                // What a check told stays, unless the step itself knows more.
                let knows = |now: &Message| {
                    self.view.step().mistakes.iter().any(|mistake| mistake.say == now.key)
                };
                self.view.mistake =
                    now.filter(|now| told.is_none() || knows(now)).or_else(|| told.clone());
            }
            self.view.due = due;
            if news
                | (self.view.mistake != told)
                | (self.view.doubt != doubt)
                | self.recast(&context)
            {
                self.publish();
            }
        }
        if self.view.phase == Phase::Passed && self.look_ahead(&context, false) {
            self.publish();
        }
        // Who doubts looks again.
        if self.view.doubt.is_some() { 0 } else { context.world.seq }
    }

    /// Whether a mistake may be told: one that only the step's beginning mends when it has stood for a while, for much is so for a moment.
    fn is_sure(&mut self, now: &Message, doubt: Option<(Message, Instant)>) -> bool {
        let since = doubt
            .filter(|(doubted, _)| doubted == now)
            .map_or_else(Instant::now, |(_, since)| since);
        // A container is stopped to be started again.
        let is_sure = !(self.view.needs_anew(now) || now.key == "process.gone_container")
            || since.elapsed() >= DOUBT;
        self.view.doubt = (!is_sure).then(|| (now.clone(), since));
        self.stirred |= !is_sure;
        is_sure
    }

    /// Whether something is paused for which whoever looks would wait, too. Then only that is told.
    fn is_halted(&mut self, context: &Context) -> bool {
        let halted = self.view.step().halted(context).filter(|_| self.view.phase.is_open());
        let is_halted = halted.is_some();
        if is_halted {
            self.view.mistake = halted;
        }
        is_halted
    }

    /// Until something of the step is done, each part in it is of who plays it now: who was a follower may lead since. Not so where two led at
    /// its beginning, for what each of them wrote is the step's story. Whether another plays one.
    fn recast(&mut self, context: &Context) -> bool {
        let (kept, names) = (self.progress.step(&self.id()), selector::names(&context.world));
        let is_done =
            !kept.typed.is_empty() || matches!(self.facts.first(), None | Some(Some(true)));
        let others = names != kept.names && names.keys().eq(kept.names.keys());
        if is_done || kept.names.contains_key("leader:2") || !others || self.view.mistake.is_some()
        {
            return false;
        }
        (self.start, self.stirred) = (context.world.clone(), true);
        let begun = Some((self.start.seq, self.start.at));
        self.progress.note(&self.id(), |record| (record.names, record.begun) = (names, begun));
        true
    }

    /// A verdict must not stay when it is not true any more: what the checks missed is looked at again and again; and all of it where
    /// nothing more comes and no command is left, to tell unasked what is missing. Whether something changed.
    fn recheck(&mut self, context: &Context, since: Option<u64>) -> bool {
        let acted = since.is_some();
        let lab = self.view.lab.clone();
        let step = &lab.steps[self.view.at];
        let mut news = false;
        for (check, probe) in step.checks.iter().zip(&mut self.view.probes) {
            // What held may hold no more once something was done.
            let is_new = *probe == Probe::Looking;
            let is_old = matches!(probe, Probe::Found(result) if !result.passed || acted);
            let now = match check.kind {
                _ if !is_old && !is_new => continue,
                Kind::Predicted(_) if is_new => Probe::Waiting,
                Kind::Predicted(_) => continue,
                // A client of ours would be one more in the picture.
                Kind::Client(_) if acted => Probe::Waiting,
                Kind::Client(_) => continue,
                _ => Probe::Found(check.evaluate(context)),
            };
            news |= *probe != now;
            *probe = now;
        }
        news |= self.judge(context, acted) | acted;
        if let Some(since) = since {
            self.tick(context, since, self.progress.step(&self.id()).typed);
        }
        news |= self.view.holds && self.note_truths(When::Done);
        if news && self.view.mistake.take_if(|told| !step.still_stands(told, context)).is_some() {
            // What failed because of it may go well now.
            self.view.failed.clear();
        }
        news
    }

    /// Keeps that these lines are done. Whether that is news.
    fn note_typed(&mut self, typed: BTreeSet<usize>) -> bool {
        let before = self.progress.step(&self.id()).typed;
        let (news, more) = (typed != before, !typed.is_subset(&before));
        let works = |i: &usize| {
            !self.view.step().lines[*i].looks && self.view.step().lines[*i].leads_to().is_none()
        };
        let worked = typed.difference(&before).any(works);
        if news {
            self.progress.note(&self.id(), |record| record.typed = typed);
        }
        if more {
            self.view.failed.clear();
            self.view.record = self.progress.record.clone();
            // What it brings about may need its time. Whether something is missing is seen when nothing more comes.
            if worked && self.view.waits() {
                self.view.probes.fill(Probe::Waiting);
            }
        }
        news
    }

    /// Whether a question came out that had not before. None does where only the step's beginning helps.
    fn note_truths(&mut self, when: When) -> bool {
        if self.view.is_told_for_good() {
            return false;
        }
        let context = self.context();
        let mut truths = context.truths.clone();
        let news = come_out(&context, when, &mut truths);
        if news {
            self.progress.note(&self.id(), |record| record.truths = truths);
        }
        news
    }

    fn hint(&mut self) {
        let most = self.view.step().hints.len();
        self.progress.note(&self.id(), |record| record.hints = (record.hints + 1).min(most));
        self.publish();
    }

    /// Notes an answer. What has come out already is looked up and not predicted.
    fn answer(&mut self, question: &str, choice: String) {
        if !self.view.step().predict.iter().any(|q| q.id == question) {
            return;
        }
        self.note_truths(if self.view.holds { When::Done } else { When::Acting });
        let acted =
            self.context().events.iter().any(|event| matches!(event.what, What::Typed { .. }));
        self.progress.answer(&self.id(), question, choice, acted);
        let asked = self.view.step().checks.iter().position(|check| asks(check, question));
        if let Some(probe) = asked.and_then(|at| self.view.probes.get_mut(at)) {
            *probe = Probe::Waiting;
        }
        self.publish();
    }

    /// Begins the step anew, to be shown.
    fn show(&mut self) {
        self.progress.reset_step(&self.id());
        self.begin(true);
        if self.view.phase == Phase::Acting {
            self.progress.note(&self.id(), |record| record.state = State::BeingShown);
            self.phase(Phase::Showing);
        }
    }

    /// When all is typed, waits for what it brings about, and checks; where a command did not help, it is the person's turn.
    fn show_on(&mut self) {
        let commands = self.view.commands(Lang::En);
        if commands.iter().all(|command| command.done) {
            // What does not come about is told by the check.
            let _ = brought_about(self.view.step(), &self.context());
            self.check();
        } else if self.view.next_command(Lang::En).is_none()
            && !commands.iter().any(|one| !one.done && one.waits)
        {
            self.phase(Phase::Acting);
        }
    }
}
