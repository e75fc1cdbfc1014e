//! A session as it is at one moment: everything that a screen draws of a lab, in words.
//!
//! A [`View`] is of one step. [`View::page`] gives that of any other: what was asked, answered, typed and found there is
//! in the record, with the names that its machines had, so reading it touches no world.

use std::sync::Arc;
use std::time::Instant;

use super::super::check::question::{Options, Question, Truth};
use super::super::check::{Check, CheckResult, Kind};
use super::super::course::{Lab, Step};
use super::super::progress::{Record, State, StepRecord};
use super::super::text::{Lang, Message, fill};
use super::super::vars::Vars;
use crate::world::World;

/// What the session does at the moment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase {
    /// The step's setup runs.
    Preparing,
    /// It is the student's turn.
    Acting,
    /// The checks look.
    Checking,
    /// The screen shows how.
    Showing,
    /// The step is passed; its debrief can be read.
    Passed,
    /// The setup or the machine's solution did not work; why, in one line. A reset of the step tries again.
    Stuck(String),
}

impl Phase {
    /// Whether the stage is set, so that there is something to do.
    fn is_set(&self) -> bool {
        !matches!(self, Self::Preparing | Self::Stuck(_))
    }

    /// Whether commands are typed now, by whomever.
    pub fn is_open(&self) -> bool {
        matches!(self, Self::Acting | Self::Showing)
    }
}

/// One check of the step as it goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Probe {
    /// Not looked at since the student acted.
    Waiting,
    Looking,
    /// It has found something.
    Found(CheckResult),
}

/// The session as it is at one moment.
#[derive(Debug, Clone)]
pub struct View {
    pub lab: Arc<Lab>,
    /// The number of the step, from 0.
    pub at: usize,
    /// What goes on.
    pub phase: Phase,
    /// The step's checks, in order.
    pub probes: Vec<Probe>,
    /// The known mistake that the last check recognized.
    pub mistake: Option<Message>,
    /// One that is not told yet, and when it was first seen. Until that is sure, nothing is to be offered.
    pub doubt: Option<(Message, Instant)>,
    /// What is kept of every step: states, hints opened, answers, how they came out, what was typed.
    pub record: Record,
    /// For each of the step's commands, whether it is its turn, as far as the world goes.
    pub due: Vec<bool>,
    /// The commands that went wrong or brought nothing about since something last came about; each as often as it did.
    pub failed: Vec<usize>,
    /// What was typed since a mistake was recognized that still stands.
    pub tried: Vec<String>,
    /// Whether the step's work is done, however it was: all checks but those of questions would pass.
    pub holds: bool,
    /// Whether the next step begins in the world as it is now.
    pub goes_on: bool,
    /// Something about the progress file that the student should read.
    pub notice: Option<String>,
    /// The student's own names and numbers.
    pub vars: Vars,
}

/// A command to type.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CommandLine {
    /// The whole line, as a shell takes it.
    pub line: String,
    /// What it is for, and what to wait for before it.
    pub about: String,
    /// Whether it was carried out in this step.
    pub done: bool,
    /// Whether something must happen before its turn comes; `about` says what.
    pub waits: bool,
}

/// One check in words.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ProbeLine {
    /// Passed or failed; `None` while it is not looked at.
    pub passed: Option<bool>,
    /// Whether it looks just now.
    pub looking: bool,
    /// What is hoped for; empty while it is not looked at.
    pub hoped: String,
    /// What was seen.
    pub saw: String,
    pub look: String,
}

/// One question in words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuestionLine {
    /// Its id, for [`super::Session::answer`].
    pub id: String,
    /// The question, in Markdown.
    pub ask: String,
    /// (choice, its text).
    pub choices: Vec<(String, String)>,
    /// Why the right one is right, in Markdown.
    pub because: String,
    /// What speaks against a wrong answer, in Markdown.
    pub against: String,
    /// The student's choice so far.
    pub chosen: Option<String>,
    /// What was said, and came out otherwise.
    pub missed: Vec<String>,
    /// How it stands.
    pub outcome: Outcome,
}

/// How a question stands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// Nobody has answered it.
    Open,
    /// It is answered, and has not happened yet; what to do so that it does.
    NotYet(String),
    /// It came out as the student said.
    AsSaid(Out),
    /// It came out otherwise; it is to be answered anew.
    Otherwise(Out),
}

/// How a question came out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Out {
    /// The right choice, in words.
    pub truth: String,
    /// What was seen that shows it.
    pub evidence: String,
    /// Whether the student answered after it could be seen: looked up, not predicted.
    pub looked_up: bool,
}

/// Whether a check is that of this question.
pub(super) fn asks(check: &Check, question: &str) -> bool {
    matches!(&check.kind, Kind::Predicted(asked) if asked.0 == question)
}

impl View {
    /// A step of which no more is known than what is kept.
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

    /// The step.
    pub fn step(&self) -> &Step {
        &self.lab.steps[self.at]
    }

    /// The same lab at another step, to read: as it was left, without touching the world.
    #[must_use]
    pub fn page(&self, step: usize) -> Self {
        if step == self.at || step >= self.lab.steps.len() {
            return self.clone();
        }
        let of = &self.lab.steps[step];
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

    /// How far a step is.
    pub fn state(&self, step: usize) -> State {
        self.lab
            .steps
            .get(step)
            .and_then(|s| self.record.steps.get(&s.id))
            .map_or(State::New, |r| r.state)
    }

    /// Whether one may go on from a step: it is done, or was passed before it was begun anew.
    pub fn may_go_on(&self, step: usize) -> bool {
        let kept = self.lab.steps.get(step).and_then(|s| self.record.steps.get(&s.id));
        kept.is_some_and(|kept| kept.state.is_done() || kept.passed_at.is_some())
    }

    /// The step's title.
    pub fn title(&self, lang: Lang) -> String {
        self.fill(self.step().title.get(lang))
    }

    /// What to do, in Markdown. Empty while the step is prepared, for who plays which part is not known before.
    pub fn goal(&self, lang: Lang) -> String {
        if self.phase.is_set() { self.fill(self.step().goal.get(lang)) } else { String::new() }
    }

    /// The step's commands, in order; none while it is prepared. Those that it is the exercise to find out are for who is shown.
    pub fn commands(&self, lang: Lang) -> Vec<CommandLine> {
        if !self.phase.is_set() {
            return Vec::new();
        }
        let typed = self.kept().map(|r| r.typed.clone()).unwrap_or_default();
        let is_shown = self.state(self.at).is_shown();
        let lines =
            self.step().lines.iter().enumerate().filter(|(_, one)| is_shown || !one.exercise);
        let line = |(i, to_type): (usize, &super::super::typing::ToType)| CommandLine {
            line: self.fill(&to_type.line),
            about: self.fill(to_type.about.get(lang)),
            done: typed.contains(&i),
            waits: !self.due.get(i).copied().unwrap_or(true),
        };
        lines.map(line).collect()
    }

    /// Whether something is missing, as far as is known. What only a client of ours would see is not looked at again by
    /// itself, so it stands in nobody's way.
    pub fn misses(&self) -> bool {
        self.fails(|kind| !matches!(kind, Kind::Predicted(_) | Kind::Client(_)))
    }

    /// Whether the last check found more missing than an answer.
    pub fn has_reason(&self) -> bool {
        self.mistake(Lang::En).is_some() || self.fails(|kind| !matches!(kind, Kind::Predicted(_)))
    }

    /// Whether a check of such a kind failed.
    fn fails(&self, such: fn(&Kind) -> bool) -> bool {
        let failed = |probe: &Probe| matches!(probe, Probe::Found(result) if !result.passed);
        self.step()
            .checks
            .iter()
            .zip(&self.probes)
            .any(|(check, probe)| such(&check.kind) && failed(probe))
    }

    /// The hints opened so far, in Markdown.
    pub fn hints(&self, lang: Lang) -> Vec<String> {
        let opened = self.kept().map_or(0, |r| r.hints);
        self.step().hints.iter().take(opened).map(|hint| self.fill(hint.get(lang))).collect()
    }

    /// What is said to who comes back to the step, in Markdown.
    pub fn returned(&self, lang: Lang) -> Option<String> {
        let message = self.kept().filter(|_| self.phase.is_set())?.returned.as_ref();
        message.map(|message| self.say(message, lang))
    }

    /// What the step meant, in Markdown; once it is passed.
    pub fn debrief(&self, lang: Lang) -> Option<String> {
        self.state(self.at).is_done().then(|| self.meaning(lang))
    }

    /// The same, at any time.
    pub fn meaning(&self, lang: Lang) -> String {
        self.fill(self.step().debrief.get(lang))
    }

    /// The checks in words. That of a question hopes for what the question asks. What is missing may be the answer of a question
    /// that has not come out; as long as there is something to do and it goes well, only that is told.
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

    /// The step's questions in words; none while it is prepared.
    pub fn questions(&self, lang: Lang) -> Vec<QuestionLine> {
        if !self.phase.is_set() {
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
            // Where one choice is left, nothing is given away.
            let is_plain =
                choices.iter().filter(|(choice, _)| !missed.contains(choice)).count() < 2;
            // What else was done in the run may give another answer, which has other reasons.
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
            let done = self.holds || (0..self.step().lines.len()).all(|i| kept.typed.contains(&i));
            let then = || match done {
                true if self.misses() => Message::new("predicted.missing"),
                true => Message::new("predicted.check"),
                false => Message::new("predicted.act"),
            };
            // A mistake that stands says itself what to do.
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

    /// What to do so that something happens: the next command, or what it waits for. None if all the work was done, and not well.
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

    /// How a question came out, answered or not.
    pub fn truth(&self, question: &str) -> Option<&Truth> {
        self.kept()?.truths.get(question)
    }

    pub(super) fn kept(&self) -> Option<&StepRecord> {
        self.record.steps.get(&self.step().id)
    }

    pub(super) fn say(&self, message: &Message, lang: Lang) -> String {
        self.fill(&self.lab.say(self.step(), message, lang))
    }

    /// The machine that a selector meant when the step began.
    fn machine(&self, selector: &str) -> Option<String> {
        self.kept()?.names.get(selector.trim_start_matches("was:")).cloned()
    }

    /// The text with the student's own values, and the machines of when the step began, in its holes.
    pub(super) fn fill(&self, text: &str) -> String {
        fill(text, &|name| self.vars.get(name).cloned().or_else(|| self.machine(name)))
    }
}

/// What is said to who comes back to a world that was closed.
pub(super) fn returned(world: &World) -> Message {
    match world.lost.is_empty() {
        true if world.raft.nodes.is_empty() => Message::new("returned.whole"),
        true => Message::new("returned.nodes"),
        false => {
            let lost: Vec<_> =
                world.lost.iter().map(|(name, why)| format!("{name} ({why})")).collect();
            Message {
                key: "returned.lost".into(),
                args: [("lost".to_owned(), lost.join(", "))].into(),
            }
        }
    }
}
