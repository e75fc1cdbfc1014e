//! The state of the screen: everything that is displayed but is not part of the world.

use std::collections::BTreeSet;
use std::sync::Arc;

use crossterm::event::KeyEvent;

use crate::lab::View;
use crate::lab::session::{CommandLine, Outcome, Phase, QuestionLine};
use crate::world::Name;

use super::action::{Card, Verb};
use super::demo::{Hall, Typing};
use super::history::{Moment, Past, Play};

pub use super::pane_id::PaneId;
use super::playground::Playground;
use super::recent_traffic::Pulse;
use super::shell::Shell;
use super::theme::{Paint, Theme};
use super::width::columns;
use crate::i18n::Texts;

/// The minimum width at which the guide is beside the diagram.
pub const WIDE: u16 = 120;

/// A notice stays visible for this many microseconds per column of its text. A notice of fewer than
/// 60 columns stays as long as one of 60 columns.
const NOTICE: u64 = 100_000;

/// The state of the screen.
#[derive(Default)]
pub struct Ui {
    /// Columns and rows of the terminal.
    pub size: (u16, u16),
    /// The last known wall time, in microseconds since the epoch.
    pub now: u64,
    /// The language.
    pub texts: Texts,
    /// The colours.
    pub theme: Theme,
    /// The current page: the list or a lab.
    pub place: Place,
    /// The labs.
    pub cards: Vec<Card>,
    /// The errors from loading the labs. Empty while they are loading.
    pub no_cards: String,
    /// The index of the selected entry in the list. The playground follows the labs.
    pub card: usize,
    /// The session's view of the open lab.
    pub lesson: Option<Arc<View>>,
    /// Whether the prefix key (Esc) is active, so that the next key goes to the screen instead of
    /// the shell.
    pub lent: bool,
    /// The latest feedback. It stays until the user's next action.
    pub matter: Option<Matter>,
    /// The id of the question that the user is reading. The question stays until it is answered
    /// correctly.
    pub reads: Option<String>,
    /// An action that is waiting for Enter to confirm it, with its prompt and the time of the
    /// request.
    pub again: Option<(Verb, String, u64)>,
    /// Whether the last key that the screen handled was Esc. A second Esc returns to the shell.
    pub escaped: bool,
    /// The number of times that the user has switched panes.
    pub turned: usize,
    /// The zoomed pane.
    pub whole: Whole,
    /// The page that covers the diagram.
    pub page: Option<Page>,
    /// The first visible line of the open page.
    pub scroll: usize,
    /// The first visible line of the guide.
    pub guide_scroll: usize,
    /// The selected node.
    pub node: Option<Name>,
    /// A temporary message in the bottom row.
    pub notice: Option<Notice>,
    /// The recent messages and clocks.
    pub pulse: Pulse,
    /// The history since the screen started watching the world.
    pub past: Past,
    /// The earlier moment that is displayed.
    pub moment: Option<Moment>,
    /// The earlier moment that was displayed just before the last key press returned the screen to
    /// the present.
    pub left: Option<Moment>,
    /// The running playback, if any.
    pub plays: Option<Play>,
    /// The number of the key moment that was last replayed or displayed.
    pub decision: Option<u64>,
    /// The shell's terminal.
    pub shell: Shell,
    /// Whether a command has finished but the session has not evaluated it yet. No command is
    /// suggested until the evaluation is done.
    pub unjudged: bool,
    /// Keys that are buffered and handled later. While a step is being prepared, Enter and every
    /// key after it are buffered. While a check is running, a digit is buffered.
    pub waits: Vec<KeyEvent>,
    /// The command that the screen is typing for the user.
    pub typing: Option<Typing>,
    /// The state of presentation mode, if it is on.
    pub hall: Option<Hall>,
    /// Whether a file is being replayed, so that there is no live lab or shell.
    pub replay: bool,
    /// The playground, if it is open instead of a lab.
    pub playground: Option<Playground>,
}

/// Which screen is shown.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum Place {
    /// The list of labs.
    #[default]
    List,
    /// This lab's world is being opened.
    Opening(String),
    Lab(String),
}

/// The pane that is zoomed to the whole screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Whole {
    /// No pane is zoomed.
    #[default]
    None,
    /// The diagram is zoomed. Typing makes the shell visible again.
    Picture,
    Shell,
}

/// A page that covers the diagram until Esc.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Page {
    /// The legend.
    Signs,
    /// The table of keys.
    Keys,
    /// The full guide, if it does not fit beside the diagram.
    Guide,
    /// The causes of the event with this number.
    Why(u64),
}

/// A temporary message in the bottom row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// The text.
    pub text: String,
    /// Its colour.
    pub paint: Paint,
    /// The wall time at which it expires, in microseconds.
    pub until: u64,
}

impl Ui {
    /// Creates the initial state, before the labs are loaded.
    pub fn new(texts: Texts, theme: Theme, size: (u16, u16), now: u64) -> Self {
        Self { size, now, texts, theme, ..Self::default() }
    }

    /// Returns whether the guide shows only the next action.
    pub fn is_narrow(&self) -> bool {
        self.size.0 < WIDE || self.hall.is_some()
    }

    /// Returns the main pane of the open lab or the playground.
    pub fn picture(&self) -> Option<PaneId> {
        match self.playground {
            Some(playground) => Some(playground.focus),
            None => Some(PaneId::of(self.lesson.as_ref()?.lab.picture?)),
        }
    }

    /// Returns whether `verb` is available. The playground has no verbs that concern steps.
    pub(super) fn supports(&self, verb: Verb) -> bool {
        self.playground.is_none() || Playground::supports(verb)
    }

    /// Returns whether the list includes the playground, which is its last entry. The entry appears
    /// only once the labs are loaded, so that an early Enter cannot open the playground instead of
    /// the first lab.
    pub(super) fn lists_playground(&self) -> bool {
        !self.cards.is_empty() || !self.no_cards.is_empty()
    }

    /// Returns whether the current step is passed.
    pub fn passed(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.state(lesson.at).is_done())
    }

    /// Returns whether the solution is being shown.
    pub fn is_shown(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.phase == Phase::Showing)
    }

    /// Returns whether a check is running.
    pub fn checking(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.phase == Phase::Checking)
    }

    /// Returns whether the current step is the last one.
    pub fn is_last_step(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.at + 1 == lesson.lab.steps.len())
    }

    /// Returns the question that a digit would answer. In order of preference, it is:
    ///
    /// * the one that was just answered wrongly;
    /// * the first unanswered one;
    /// * one that was answered wrongly earlier;
    /// * one whose answer cannot be checked yet, so that the user can change it. This applies only
    ///   if the full guide is visible.
    pub fn question(&self) -> Option<QuestionLine> {
        let lesson = self.lesson.as_ref().filter(|lesson| {
            lesson.phase != Phase::Passed && !lesson.state(lesson.at).is_shown()
        })?;
        let mut questions = lesson.questions(self.texts.lang());
        let rank = |question: &QuestionLine| match question.outcome {
            Outcome::Otherwise(_) if self.was_answered_last(question) => 0,
            // Do not replace the question that the user is reading.
            Outcome::Open | Outcome::Otherwise(_) if self.reads.as_ref() == Some(&question.id) => 1,
            Outcome::Open => 2,
            Outcome::Otherwise(_) => 3,
            Outcome::NotYet(_) => 4,
            Outcome::AsSaid(_) => 5,
        };
        if let Some(hall) = &self.hall {
            // In presentation mode, first go through all the questions, before any command runs.
            // After that, show the first question whose answer is known.
            let open = || {
                (0..questions.len())
                    .filter(|at| !matches!(questions[*at].outcome, Outcome::AsSaid(_)))
            };
            let came_out =
                |at: &usize| !self.shell.runs() && lesson.truth(&questions[*at].id).is_some();
            let at = open()
                .find(|at| *at >= hall.asks)
                .or_else(|| open().find(came_out))
                .or_else(|| open().next())?;
            return Some(questions.swap_remove(at));
        }
        // If several questions rank equally, prefer the one that was answered last, because the
        // user may want to change that answer.
        let at = (0..questions.len()).min_by_key(|at| {
            let question = &questions[*at];
            (rank(question), !self.was_answered_last(question))
        })?;
        (rank(&questions[at]) < if self.is_narrow() { 4 } else { 5 })
            .then(|| questions.swap_remove(at))
    }

    /// Returns whether pressing a digit answers the question. Returns false if the question is
    /// hidden, or if the audience is seeing or about to see the answer.
    pub fn hears(&self) -> bool {
        let is_seen =
            self.whole == Whole::None && !matches!(self.page, Some(Page::Signs | Page::Keys));
        let free = !self.lent
            && self.typing.is_none()
            && self.page.is_none()
            && self.shell.begins(self.now);
        is_seen && self.hall.as_ref().is_none_or(|hall| free && hall.told.is_none())
    }

    /// Returns whether answering this question was the user's last action.
    pub fn was_answered_last(&self, question: &QuestionLine) -> bool {
        matches!(&self.matter, Some(Matter::Answer(id)) if *id == question.id)
    }

    /// Returns the question that is waiting for an answer.
    pub fn open_question(&self) -> Option<QuestionLine> {
        self.question().filter(|question| !matches!(question.outcome, Outcome::NotYet(_)))
    }

    /// Returns true unless every question of this step has an answer that is confirmed to be right.
    pub fn wonders(&self) -> bool {
        let questions = self.lesson.iter().flat_map(|lesson| lesson.questions(self.texts.lang()));
        !self.passed()
            && questions.into_iter().any(|question| !matches!(question.outcome, Outcome::AsSaid(_)))
    }

    /// Returns the latest feedback, which takes priority over the open question.
    pub fn matters(&self) -> Option<Matter> {
        let stands = |matter: &Matter| match matter {
            Matter::Reason => self.lesson.as_ref().is_some_and(|lesson| lesson.has_reason()),
            Matter::Answer(_) | Matter::Hint | Matter::Returned => true,
        };
        self.matter.clone().filter(|_| !self.passed()).filter(stands)
    }

    /// Returns the suggestion at the prompt: the step's next command or, if there is none, how to
    /// continue.
    pub fn offer(&self) -> Option<Offer> {
        if self.playground.is_some() {
            return Some(Offer::Do(Verb::Turn));
        }
        let lesson = self.lesson.as_ref()?;
        match lesson.phase {
            Phase::Passed => {
                Some(Offer::Do(if self.is_last_step() { Verb::Back } else { Verb::Next }))
            }
            Phase::Checking => Some(Offer::Wait("check-running")),
            Phase::Preparing => Some(Offer::Wait("guide-preparing")),
            Phase::Stuck(_) => Some(Offer::Wait("offer-again")),
            Phase::Acting | Phase::Showing if self.unjudged => None,
            Phase::Acting | Phase::Showing => {
                let lang = self.texts.lang();
                let commands = lesson.commands(lang);
                // Presentation mode skips `lab status`: its output is long and repeats the diagram.
                let fits = |one: &&CommandLine| self.hall.is_none() || one.line != "lab status";
                let other =
                    || commands.iter().filter(fits).find(|one| !one.done && !one.waits).cloned();
                let next = lesson
                    .next_command(lang)
                    .and_then(|next| if fits(&&next) { Some(next) } else { other() });
                Some(match next {
                    Some(next) => Offer::Line(next.line),
                    None if lesson.phase == Phase::Showing => Offer::Wait("guide-showing"),
                    None if lesson.is_lost(lang) => Offer::Wait("offer-see-guide"),
                    None if self.open_question().is_some() => Offer::Wait("offer-answer"),
                    // A command that has failed repeatedly is no longer suggested.
                    None if lesson.misses() && !lesson.failed.is_empty() => {
                        Offer::Wait("offer-see-guide")
                    }
                    None if !lesson.holds
                        && lesson.step().lines.iter().any(|line| line.exercise) =>
                    {
                        Offer::Wait("offer-exercise")
                    }
                    None if lesson.is_waiting() => Offer::Wait("offer-wait"),
                    None if lesson.misses() || !lesson.holds && !commands.is_empty() => {
                        Offer::Wait("offer-watch")
                    }
                    None => Offer::Do(Verb::Check),
                })
            }
        }
    }

    /// Returns the translated message with this id.
    pub fn tr(&self, id: &str) -> String {
        self.texts.get(id)
    }

    /// Shows a notice for a few seconds.
    pub fn tell(&mut self, paint: Paint, text: impl Into<String>) {
        // The notice is wrapped as one paragraph.
        let text = text.into().replace('\n', " ");
        let until = self.now + NOTICE * columns(&text).max(60) as u64;
        self.notice = Some(Notice { text, paint, until });
    }
}

/// The suggestion at an empty prompt, which Tab accepts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Offer {
    /// Insert this command.
    Line(String),
    /// Perform this action.
    Do(Verb),
    /// Do nothing. The message with this id gives the reason.
    Wait(&'static str),
}

/// Feedback that takes priority over the open question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Matter {
    /// The result of answering the question with this id.
    Answer(String),
    /// Why the check failed.
    Reason,
    /// The last hint.
    Hint,
    /// A notice about what happened to the step while the lab was closed.
    Returned,
}

/// Returns the digit key for each choice of a question. If the choices start with distinct digits
/// (`3`, `3 votes`), those digits are used as the keys.
pub fn digits(question: &QuestionLine) -> Vec<char> {
    let number = |text: &str| {
        text.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default().parse::<char>().ok()
    };
    let own: Option<Vec<char>> = question.choices.iter().map(|(_, text)| number(text)).collect();
    let distinct = |own: &Vec<char>| own.iter().collect::<BTreeSet<_>>().len() == own.len();
    own.filter(distinct).unwrap_or_else(|| ('1'..='9').take(question.choices.len()).collect())
}
