//! A snapshot of a session: everything that the screen shows of a lab.
//!
//! A [`View`] describes one step. [`View::page`] returns the view of any other step from the stored
//! record alone, without touching the world.

use std::sync::Arc;
use std::time::Instant;

use super::super::check::question::{Options, Question, Truth};
use super::super::check::{Check, CheckResult, Kind};
use super::super::course::{Lab, Step};
use super::super::progress::{Record, State, StepRecord};
use super::super::text::{Lang, Message, fill};
use super::super::vars::Vars;

/// What the session is doing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase {
    /// The step's setup is running.
    Preparing,
    /// It is the student's turn.
    Acting,
    /// The checks are running.
    Checking,
    /// The screen is demonstrating the solution.
    Showing,
    /// The step is passed; its debrief can be read.
    Passed,
    /// The setup failed, with a one-line reason. Restarting the step tries again.
    Stuck(String),
}

impl Phase {
    /// Returns true if the setup has succeeded.
    fn is_prepared(&self) -> bool {
        !matches!(self, Self::Preparing | Self::Stuck(_))
    }

    /// Returns true if the student or the demonstration may type commands.
    pub fn is_open(&self) -> bool {
        matches!(self, Self::Acting | Self::Showing)
    }
}

/// The state of one check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Probe {
    /// Not evaluated since the student's last command.
    Waiting,
    Looking,
    /// Evaluated, with this result.
    Found(CheckResult),
}

/// A snapshot of the session.
#[derive(Debug, Clone)]
pub struct View {
    pub lab: Arc<Lab>,
    /// The number of the step, from 0.
    pub at: usize,
    /// What the session is doing.
    pub phase: Phase,
    /// The step's checks, in order.
    pub probes: Vec<Probe>,
    /// The mistake that is being reported.
    pub mistake: Option<Message>,
    /// A suspected mistake and when it was first seen. No command is offered until it is confirmed
    /// or disappears.
    pub doubt: Option<(Message, Instant)>,
    /// The stored progress of every step.
    pub record: Record,
    /// For each listed command, whether its `after` condition holds.
    pub due: Vec<bool>,
    /// The listed commands that failed or had no effect since the student last made progress. A
    /// command appears once for each failed attempt.
    pub failed: Vec<usize>,
    /// The commands typed since the current mistake was reported.
    pub tried: Vec<String>,
    /// Whether the step's work is done: all checks except those of questions would pass.
    pub holds: bool,
    /// Whether the next step can start in the current world, without its setup.
    pub goes_on: bool,
    /// A problem with the progress file that the student should know about.
    pub notice: Option<String>,
    /// The student's own values.
    pub vars: Vars,
}

/// A command to type.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CommandLine {
    /// The command line. For a finished command, this is the line that the student really ran.
    pub line: String,
    /// Its purpose, and what to wait for before typing it.
    pub about: String,
    /// Whether it is done.
    pub done: bool,
    /// Whether the student has to wait before typing it. The `about` field says what to wait for.
    pub waits: bool,
}

/// A check, rendered as text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ProbeLine {
    /// Whether it passed. `None` if it has not been evaluated.
    pub passed: Option<bool>,
    /// Whether it is being evaluated.
    pub looking: bool,
    /// What is expected. Empty if it has not been evaluated.
    pub hoped: String,
    /// What was observed.
    pub saw: String,
    pub look: String,
}

/// A question, rendered as text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuestionLine {
    /// Its id, for [`super::Session::answer`].
    pub id: String,
    /// The question, in Markdown.
    pub ask: String,
    /// The id and the text of each option.
    pub choices: Vec<(String, String)>,
    /// The explanation of the right answer, in Markdown.
    pub because: String,
    /// The response to a wrong answer, in Markdown.
    pub against: String,
    /// The student's choice so far.
    pub chosen: Option<String>,
    /// The wrong answers given so far.
    pub missed: Vec<String>,
    /// The state of the question.
    pub outcome: Outcome,
}

/// The state of a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// Not answered yet.
    Open,
    /// Answered but not resolved yet. The text says what to do next.
    NotYet(String),
    /// The answer was right.
    AsSaid(Out),
    /// The answer was wrong, and the student must answer again.
    Otherwise(Out),
}

/// The resolution of a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Out {
    /// The text of the right option.
    pub truth: String,
    /// The observation that supports it.
    pub evidence: String,
    /// Whether the student answered when the result was already visible.
    pub looked_up: bool,
}

/// Returns true if the check belongs to this question.
pub(super) fn asks(check: &Check, question: &str) -> bool {
    matches!(&check.kind, Kind::Predicted(asked) if asked.0 == question)
}

impl View {
    /// Creates the view of a step from the stored record alone.
    pub fn new(lab: Arc<Lab>, at: usize, record: Record, vars: Vars) -> Self {
        Self {
            lab,
            at,
            phase: Phase::Acting,
            probes: Vec::new(),
            mistake: None,
            doubt: None,
            record,
            due: Vec::new(),
            failed: Vec::new(),
            tried: Vec::new(),
            holds: false,
            goes_on: false,
            notice: None,
            vars,
        }
    }

    /// Returns the current step.
    pub fn step(&self) -> &Step {
        self.lab.steps[self.at].for_student(&self.vars)
    }

    /// Returns a read-only view of another step, as the student left it.
    #[must_use]
    pub fn page(&self, step: usize) -> Self {
        if step == self.at || step >= self.lab.steps.len() {
            return self.clone();
        }
        let of = self.lab.steps[step].for_student(&self.vars);
        let found = self.record.steps.get(&of.id).map_or(&[][..], |r| &r.found);
        Self {
            at: step,
            phase: if self.state(step).is_done() { Phase::Passed } else { Phase::Acting },
            probes: found.iter().cloned().map(Probe::Found).collect(),
            mistake: None,
            failed: Vec::new(),
            holds: false,
            due: vec![true; of.lines.len()],
            ..self.clone()
        }
    }

    /// Returns the state of a step.
    pub fn state(&self, step: usize) -> State {
        self.lab
            .steps
            .get(step)
            .and_then(|s| self.record.steps.get(&s.id))
            .map_or(State::New, |r| r.state)
    }

    /// Returns true if the student may move on from a step: it is done, or was passed before a
    /// restart.
    pub fn may_go_on(&self, step: usize) -> bool {
        let kept = self.lab.steps.get(step).and_then(|s| self.record.steps.get(&s.id));
        kept.is_some_and(|kept| kept.state.is_done() || kept.passed_at.is_some())
    }

    /// Returns the step's title.
    pub fn title(&self, lang: Lang) -> String {
        self.fill(self.step().title.get(lang))
    }

    /// Returns the instructions, in Markdown. Empty during the setup, because the nodes' roles are
    /// not known yet.
    pub fn goal(&self, lang: Lang) -> String {
        if self.phase.is_prepared() { self.fill(self.step().goal.get(lang)) } else { String::new() }
    }

    /// Returns the step's commands in order, or an empty list during the setup. Commands that the
    /// student must work out are included only when the solution is shown.
    pub fn commands(&self, lang: Lang) -> Vec<CommandLine> {
        if !self.phase.is_prepared() {
            return Vec::new();
        }
        let typed = self.kept().map(|r| r.typed.clone()).unwrap_or_default();
        let is_shown = self.state(self.at).is_shown();
        let lines =
            self.step().lines.iter().enumerate().filter(|(_, one)| is_shown || !one.exercise);
        let line = |(i, to_type): (usize, &super::super::typing::ToType)| CommandLine {
            line: self.substitute(i).unwrap_or_else(|| self.fill(&to_type.line)),
            about: self.fill(to_type.about.get(lang)),
            done: typed.contains(&i),
            waits: !self.due.get(i).copied().unwrap_or(true),
        };
        lines.map(line).collect()
    }

    /// Returns true if a check has failed. `client` checks do not count, because they are not
    /// re-evaluated automatically and their result may be stale.
    pub fn misses(&self) -> bool {
        self.fails(|kind| !matches!(kind, Kind::Predicted(_) | Kind::Client(_)))
    }

    /// Returns true if a mistake is reported or a check has failed, not counting the checks of
    /// questions.
    pub fn has_reason(&self) -> bool {
        self.mistake(Lang::En).is_some() || self.fails(|kind| !matches!(kind, Kind::Predicted(_)))
    }

    /// Returns true if a check failed whose kind satisfies the predicate `such`.
    pub(super) fn fails(&self, such: fn(&Kind) -> bool) -> bool {
        let failed = |probe: &Probe| matches!(probe, Probe::Found(result) if !result.passed);
        self.step()
            .checks
            .iter()
            .zip(&self.probes)
            .any(|(check, probe)| such(&check.kind) && failed(probe))
    }

    /// Returns the hints opened so far, in Markdown.
    pub fn hints(&self, lang: Lang) -> Vec<String> {
        let opened = self.opened_hints().into_iter().filter_map(|i| self.step().hints.get(i));
        opened.map(|hint| self.fill(hint.get(lang))).collect()
    }

    /// Returns the command that the student ran in place of a finished one.
    fn substitute(&self, line: usize) -> Option<String> {
        self.kept().filter(|record| record.typed.contains(&line))?.ran.get(&line).cloned()
    }

    /// Returns true if the screen would show the same for both views of one lab.
    pub(super) fn shows_same_as(&self, other: &Self) -> bool {
        let Self {
            lab: _,
            at,
            phase,
            probes,
            mistake,
            doubt,
            record,
            due,
            failed,
            tried,
            holds,
            goes_on,
            notice,
            vars,
        } = self;
        (at, phase, probes, record) == (&other.at, &other.phase, &other.probes, &other.record)
            && (mistake, doubt, notice) == (&other.mistake, &other.doubt, &other.notice)
            && (due, failed, tried) == (&other.due, &other.failed, &other.tried)
            && (holds, goes_on, vars) == (&other.holds, &other.goes_on, &other.vars)
    }

    /// Returns the message for a student who has returned to the step, in Markdown.
    pub fn returned(&self, lang: Lang) -> Option<String> {
        let message = self.kept().filter(|_| self.phase.is_prepared())?.returned.as_ref();
        message.map(|message| self.say(message, lang))
    }

    /// Returns the step's explanation, in Markdown, once the step is done.
    pub fn debrief(&self, lang: Lang) -> Option<String> {
        self.state(self.at).is_done().then(|| self.meaning(lang))
    }

    /// Returns the step's explanation, whether or not the step is done.
    pub fn meaning(&self, lang: Lang) -> String {
        self.fill(self.step().debrief.get(lang))
    }

    /// Renders the checks. A failed check could give away the answer to an unresolved question, so
    /// while there is a next command and nothing has gone wrong, only that command is shown.
    pub fn probes(&self, lang: Lang) -> Vec<ProbeLine> {
        let truths = self.kept().map(|kept| &kept.truths);
        let open =
            |question: &Question| truths.is_none_or(|truths| !truths.contains_key(&question.id));
        if self.fails(|kind| !matches!(kind, Kind::Predicted(_)))
            && self.failed.is_empty()
            && self.step().predict.iter().any(open)
            && let Some(to_do) = self.to_do(lang)
        {
            let hoped = self.say(&Message::new("predicted.early"), lang);
            let look = self.say(&to_do, lang);
            return vec![ProbeLine { passed: Some(false), hoped, look, ..ProbeLine::default() }];
        }
        let asked = |check: &Check| self.step().predict.iter().find(|q| asks(check, &q.id));
        let line = |(check, probe): (&Check, &Probe)| match probe {
            Probe::Found(f) => ProbeLine {
                passed: Some(f.passed),
                looking: false,
                hoped: asked(check)
                    .map_or_else(|| self.say(&f.hoped, lang), |q| self.fill(q.ask.get(lang))),
                saw: self.say(&f.saw, lang),
                look: self.say(&f.look, lang),
            },
            waiting => ProbeLine { looking: *waiting == Probe::Looking, ..ProbeLine::default() },
        };
        self.step().checks.iter().zip(&self.probes).map(line).collect()
    }

    /// Renders the step's questions. There are none during the setup.
    pub fn questions(&self, lang: Lang) -> Vec<QuestionLine> {
        if !self.phase.is_prepared() {
            return Vec::new();
        }
        let nodes = (1..).map_while(|i| self.machine(&format!("node:{i}"))).collect::<Vec<_>>();
        let line = |q: &Question| {
            let choices = q
                .choices(&nodes, lang)
                .into_iter()
                .map(|(c, text)| (self.fill(&c), self.fill(&text)));
            let choices: Vec<_> = choices.collect();
            let answer = self.kept().and_then(|r| r.answers.get(&q.id));
            let said = answer.into_iter().flat_map(|a| a.before.iter().chain([&a.choice]));
            let truth = self.truth(&q.id).map(|truth| &truth.choice);
            let is_missed =
                |said: &&String| !said.is_empty() && truth.is_some_and(|it| it != *said);
            let missed: Vec<_> = said.filter(is_missed).cloned().collect();
            // With only one option left, the explanation gives nothing away.
            let is_plain =
                choices.iter().filter(|(choice, _)| !missed.contains(choice)).count() < 2;
            // The explanation does not apply if the student's run produced an unusual answer.
            let is_usual = q.options == Options::Nodes
                || q.is.is_empty()
                || truth.is_none_or(|it| *it == self.fill(&q.is));
            let because = if is_usual { self.fill(q.because.get(lang)) } else { String::new() };
            QuestionLine {
                id: q.id.clone(),
                ask: self.fill(q.ask.get(lang)),
                against: if is_plain { because.clone() } else { self.fill(q.against.get(lang)) },
                because,
                chosen: answer.map(|a| a.choice.clone()),
                missed,
                outcome: self.outcome(q, &choices, lang),
                choices,
            }
        };
        self.step().predict.iter().map(line).collect()
    }

    fn outcome(&self, question: &Question, choices: &[(String, String)], lang: Lang) -> Outcome {
        let Some(kept) = self.kept() else { return Outcome::Open };
        let Some(answer) = kept.answers.get(&question.id) else { return Outcome::Open };
        let Some(truth) = kept.truths.get(&question.id) else {
            let done = self.holds || self.left().next().is_none();
            let then = || match done {
                true if self.is_waiting() => Message::new("predicted.patience"),
                true if self.misses() => Message::new("predicted.missing"),
                true => Message::new("predicted.check"),
                false => Message::new("predicted.act"),
            };
            // A reported mistake has its own advice.
            let to_do = || self.say(&self.to_do(lang).unwrap_or_else(then), lang);
            return Outcome::NotYet(self.mistake.as_ref().map_or_else(to_do, |_| String::new()));
        };
        let text = choices
            .iter()
            .find(|(choice, _)| *choice == truth.choice)
            .map(|(_, text)| text.clone());
        let out = Out {
            truth: text.unwrap_or_else(|| truth.choice.clone()),
            evidence: self.say(&truth.evidence, lang),
            looked_up: !answer.before.is_empty() || truth.plain,
        };
        if answer.choice == truth.choice { Outcome::AsSaid(out) } else { Outcome::Otherwise(out) }
    }

    /// Returns a message with the next command, or with what the student has to wait for. Returns
    /// `None` if all commands were run and a check still fails.
    fn to_do(&self, lang: Lang) -> Option<Message> {
        if self.misses() && self.left().all(|line| self.step().lines[line].exercise) {
            return None;
        }
        if let Some(next) = self.next_command(lang) {
            return Some(Message::new("predicted.type").with("line", next.line));
        }
        let later = self
            .commands(lang)
            .into_iter()
            .find(|command| !command.done && command.waits && !self.holds)?;
        Some(Message::new("predicted.wait").with("about", later.about))
    }

    /// Returns the resolution of a question, whether or not it was answered.
    pub fn truth(&self, question: &str) -> Option<&Truth> {
        self.kept()?.truths.get(question)
    }

    pub(super) fn kept(&self) -> Option<&StepRecord> {
        self.record.steps.get(&self.step().id)
    }

    pub(super) fn say(&self, message: &Message, lang: Lang) -> String {
        self.fill(&self.lab.say(self.step(), message, lang))
    }

    /// Returns the node that a selector matched when the step began.
    fn machine(&self, selector: &str) -> Option<String> {
        self.kept()?.names.get(selector.trim_start_matches("was:")).cloned()
    }

    /// Fills placeholders with the student's values and the nodes' roles at the start of the step.
    pub(super) fn fill(&self, text: &str) -> String {
        fill(text, &|name| self.vars.get(name).cloned().or_else(|| self.machine(name)))
    }
}

impl Step {
    /// Returns the questions to ask. There are none while the solution is being shown.
    pub fn asked(&self, state: State) -> Arc<Vec<Question>> {
        if state.is_shown() { Arc::default() } else { self.predict.clone() }
    }
}
