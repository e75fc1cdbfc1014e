//! What this person looks at: everything on the screen that is not the world.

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

/// From this many columns on the guide stands beside the picture.
pub const WIDE: u16 = 120;

/// How long a notice stays for each of its columns, of which it has 60 at least; in microseconds.
const NOTICE: u64 = 100_000;

/// The state of the screen.
#[derive(Default)]
pub struct Ui {
    /// Columns and rows of the terminal.
    pub size: (u16, u16),
    /// Wall time, microseconds since the epoch, as far as the screen was told.
    pub now: u64,
    /// The language.
    pub texts: Texts,
    /// The colours.
    pub theme: Theme,
    /// Which screen.
    pub place: Place,
    /// The labs.
    pub cards: Vec<Card>,
    /// Why there are none; empty while they are still read.
    pub no_cards: String,
    /// Which one is selected in the list.
    pub card: usize,
    /// The open lab, as its session shows it; none before it is open.
    pub lesson: Option<Arc<View>>,
    /// Whether the keyboard is lent to the screen: the next key acts here and not in the shell.
    pub lent: bool,
    /// What was asked for last, until something is done.
    pub matter: Option<Matter>,
    /// The question that one reads, until it is answered and came out so.
    pub reads: Option<String>,
    /// What costs something and was asked for: Enter does it. With the words that say what it costs, and when it was asked.
    pub again: Option<(Verb, String, u64)>,
    /// Whether the last key that the screen took was Esc: one more leads back to the shell.
    pub escaped: bool,
    /// By how many the panes are turned on, for whoever wants to see the others.
    pub turned: usize,
    /// What has the whole screen.
    pub whole: Whole,
    /// What lies over the picture.
    pub page: Option<Page>,
    /// The first line of that, or of a picture that has the whole screen.
    pub scroll: usize,
    /// The first line of the guide beside the picture.
    pub guide_scroll: usize,
    /// The chosen node.
    pub node: Option<Name>,
    /// A line for the person, for a few seconds.
    pub notice: Option<Notice>,
    /// The recent past of links and clocks.
    pub pulse: Pulse,
    /// What has happened since the watch began.
    pub past: Past,
    /// The moment of it that is looked at.
    pub moment: Option<Moment>,
    /// The one that was left by the last key.
    pub left: Option<Moment>,
    /// How it is played, if it is.
    pub plays: Option<Play>,
    /// The event that was played as what was decided there.
    pub decision: Option<u64>,
    /// The shell's terminal.
    pub shell: Shell,
    /// Whether a line has ended of which the lesson has not said what came of it; until then no command is offered.
    pub unjudged: bool,
    /// Enter while the stage is set and what is typed behind it, or a digit while the checks look: they count when that is over.
    pub waits: Vec<KeyEvent>,
    /// The command that the screen types.
    pub typing: Option<Typing>,
    /// Hall mode, if it is on.
    pub hall: Option<Hall>,
    /// Whether it is all past: there is no lab and no shell.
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

/// What has the whole screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Whole {
    /// Nothing: everything has its place.
    #[default]
    None,
    /// The picture; the shell comes back when something is typed.
    Picture,
    Shell,
}

/// What lies over the picture until Esc.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Page {
    /// What the signs in the picture mean.
    Signs,
    /// Every key.
    Keys,
    /// The whole guide, where there is no room for it beside the picture.
    Guide,
    /// The chain of causes of the event with this id.
    Why(u64),
}

/// A line for the person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// The line.
    pub text: String,
    /// Good, bad or plain.
    pub paint: Paint,
    /// When it goes, wall time in microseconds.
    pub until: u64,
}

impl Ui {
    /// The first screen, before anything is known.
    pub fn new(texts: Texts, theme: Theme, size: (u16, u16), now: u64) -> Self {
        Self { size, now, texts, theme, ..Self::default() }
    }

    /// Whether the guide is only what to do now.
    pub fn is_narrow(&self) -> bool {
        self.size.0 < WIDE || self.hall.is_some()
    }

    /// The pane that the lab is about.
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

    /// Returns whether the list has its last entry, the playground. The entry appears only once the labs are
    /// loaded, so that an early Enter cannot open it instead of the first lab.
    pub(super) fn lists_playground(&self) -> bool {
        !self.cards.is_empty() || !self.no_cards.is_empty()
    }

    /// Whether the step is passed.
    pub fn passed(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.state(lesson.at).is_done())
    }

    /// Whether the person is shown how the step is done.
    pub fn is_shown(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.phase == Phase::Showing)
    }

    /// Whether the checks look just now.
    pub fn checking(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.phase == Phase::Checking)
    }

    /// Whether the lab has no step behind this one.
    pub fn is_last_step(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.at + 1 == lesson.lab.steps.len())
    }

    /// The question that a digit answers now: one that was just answered wrong, else the first without an answer, else one that
    /// came out otherwise, else one that has not come out yet, for whoever thinks again; only where it is to be seen.
    pub fn question(&self) -> Option<QuestionLine> {
        let lesson = self.lesson.as_ref().filter(|lesson| {
            lesson.phase != Phase::Passed && !lesson.state(lesson.at).is_shown()
        })?;
        let mut questions = lesson.questions(self.texts.lang());
        let rank = |question: &QuestionLine| match question.outcome {
            Outcome::Otherwise(_) if self.was_answered_last(question) => 0,
            // No other takes the place of the question that one reads.
            Outcome::Open | Outcome::Otherwise(_) if self.reads.as_ref() == Some(&question.id) => 1,
            Outcome::Open => 2,
            Outcome::Otherwise(_) => 3,
            Outcome::NotYet(_) => 4,
            Outcome::AsSaid(_) => 5,
        };
        if let Some(hall) = &self.hall {
            // Each is asked before anything is done; then all look at the first whose answer is there.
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
        // Who thinks again means the last answer.
        let at = (0..questions.len()).min_by_key(|at| {
            let question = &questions[*at];
            (rank(question), !self.was_answered_last(question))
        })?;
        (rank(&questions[at]) < if self.is_narrow() { 4 } else { 5 })
            .then(|| questions.swap_remove(at))
    }

    /// Whether a digit answers the question: not one that is out of sight, nor one whose answer a hall has been told or is about to see.
    pub fn hears(&self) -> bool {
        let is_seen =
            self.whole == Whole::None && !matches!(self.page, Some(Page::Signs | Page::Keys));
        let free = !self.lent
            && self.typing.is_none()
            && self.page.is_none()
            && self.shell.begins(self.now);
        is_seen && self.hall.as_ref().is_none_or(|hall| free && hall.told.is_none())
    }

    /// Whether nothing was done since this question was answered.
    pub fn was_answered_last(&self, question: &QuestionLine) -> bool {
        matches!(&self.matter, Some(Matter::Answer(id)) if *id == question.id)
    }

    /// The question that waits for an answer.
    pub fn open_question(&self) -> Option<QuestionLine> {
        self.question().filter(|question| !matches!(question.outcome, Outcome::NotYet(_)))
    }

    /// Whether a question of this step has not come out yet, answered or not.
    pub fn wonders(&self) -> bool {
        let questions = self.lesson.iter().flat_map(|lesson| lesson.questions(self.texts.lang()));
        !self.passed()
            && questions.into_iter().any(|question| !matches!(question.outcome, Outcome::AsSaid(_)))
    }

    /// What was asked for or came last, and so matters more than the question that is open.
    pub fn matters(&self) -> Option<Matter> {
        let stands = |matter: &Matter| match matter {
            Matter::Reason => self.lesson.as_ref().is_some_and(|lesson| lesson.has_reason()),
            Matter::Answer(_) | Matter::Hint | Matter::Returned => true,
        };
        self.matter.clone().filter(|_| !self.passed()).filter(stands)
    }

    /// What stands in the prompt in grey: the step's next command, and when there is none left, how to go on.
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
                // The picture says it already, and a hall has no room for so many words.
                let fits = |one: &&CommandLine| self.hall.is_none() || one.line != "lab status";
                let other =
                    || commands.iter().filter(fits).find(|one| !one.done && !one.waits).cloned();
                let next = lesson
                    .next_command(lang)
                    .and_then(|next| if fits(&&next) { Some(next) } else { other() });
                Some(match next {
                    Some(next) => Offer::Line(next.line),
                    None if lesson.phase == Phase::Showing => Offer::Wait("guide-showing"),
                    None if lesson.is_lost(lang) => Offer::Wait("offer-mend"),
                    None if self.open_question().is_some() => Offer::Wait("offer-answer"),
                    // What went wrong again and again is not offered.
                    None if lesson.misses() && !lesson.failed.is_empty() => {
                        Offer::Wait("offer-mend")
                    }
                    None if !lesson.holds
                        && lesson.step().lines.iter().any(|line| line.exercise) =>
                    {
                        Offer::Wait("offer-exercise")
                    }
                    None if lesson.misses() || !lesson.holds && !commands.is_empty() => {
                        Offer::Wait("offer-watch")
                    }
                    None => Offer::Do(Verb::Check),
                })
            }
        }
    }

    /// The text of this name.
    pub fn tr(&self, id: &str) -> String {
        self.texts.get(id)
    }

    /// Shows a line for a few seconds.
    pub fn tell(&mut self, paint: Paint, text: impl Into<String>) {
        // The notice is wrapped as one paragraph.
        let text = text.into().replace('\n', " ");
        let until = self.now + NOTICE * columns(&text).max(60) as u64;
        self.notice = Some(Notice { text, paint, until });
    }
}

/// What Tab takes at an empty prompt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Offer {
    /// This line stands in the prompt then.
    Line(String),
    /// This is done.
    Do(Verb),
    /// Nothing: the text of this name says what one waits for.
    Wait(&'static str),
}

/// What can matter more than a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Matter {
    /// How the question with this id stands, which was answered or came out.
    Answer(String),
    /// Why the check failed.
    Reason,
    /// The last hint.
    Hint,
    /// What became of the step while one was away.
    Returned,
}

/// The digits that answer a question. Where its choices are numbers (`3`, `3 votes`) each is its own.
pub fn digits(question: &QuestionLine) -> Vec<char> {
    let number = |text: &str| {
        text.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default().parse::<char>().ok()
    };
    let own: Option<Vec<char>> = question.choices.iter().map(|(_, text)| number(text)).collect();
    let distinct = |own: &Vec<char>| own.iter().collect::<BTreeSet<_>>().len() == own.len();
    own.filter(distinct).unwrap_or_else(|| ('1'..='9').take(question.choices.len()).collect())
}
