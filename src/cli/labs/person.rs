//! Simulates a student who does a lab through the real screen.
//!
//! The student types the displayed commands or accepts them with Tab, and answers with a digit.
//! They also make common detours: checking too early, starting with the second command, answering
//! wrongly or late, resizing the terminal, and leaving in the middle of each step (with `Esc q` or
//! by killing the program).
//!
//! The screen must always accept correct work, never accept incorrect work, and always offer
//! something to do. The right answers come from the lab, and the node names in those answers come
//! from the progress file.

mod glass;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use self::glass::Glass;
use crate::i18n::Texts;
use crate::lab::check::question::Options;
use crate::lab::progress::{self, Progress, Student};
use crate::lab::prove::Proof;
use crate::lab::session::{Outcome, QuestionLine};
use crate::lab::text::tr;
use crate::lab::{Lab, Lang, Step, View, text, vars};
use crate::tui::digits;

/// The test fails if it makes no progress for this long.
const PATIENCE: Duration = Duration::from_secs(120);
/// A key that has had no effect for this long is assumed to be lost.
const MISSED: Duration = Duration::from_secs(10);

/// The test fails after this many actions in one step, because the screen's suggestions must then
/// be looping.
const MAX_ACTIONS: u32 = 100;

/// The simulated student.
pub struct Person {
    lab: Arc<Lab>,
    glass: Glass,
    texts: Texts,
    size: (u16, u16),
    /// The folder of labs, if they are not built in.
    labs: Option<PathBuf>,
    state: PathBuf,
    seed: u64,
}

/// What the screen asks the student to do.
#[derive(Debug, Clone, PartialEq)]
enum Sees {
    Nothing,
    /// Answer the question with this index. The flag is true if a command is offered as well.
    Question(usize, bool),
    Command(String),
    Check,
    /// Restart the step.
    Stuck,
}

impl Drop for Person {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.state);
    }
}

impl Person {
    /// Starts the program and opens the lab.
    pub fn new(
        lab: &Arc<Lab>,
        labs: Option<PathBuf>,
        seed: u64,
        (lang, size): (Lang, (u16, u16)),
    ) -> Result<Self, String> {
        let state = std::env::temp_dir().join(format!("terrarium-person-{}", std::process::id()));
        let student = Student { seed, ..Student::default() };
        progress::introduce(&state.join("terrarium/progress"), &student)
            .map_err(|e| e.to_string())?;
        let texts = Texts::new(lang.tag());
        let glass = Glass::open(&state, labs.as_deref(), lang, size)?;
        let mut person = Self { lab: lab.clone(), glass, texts, size, labs, state, seed };
        person.enter()?;
        Ok(person)
    }

    /// Works through the lab, up to and including the step that `last` names.
    pub fn run(&mut self, last: Option<&str>, said: &mut dyn FnMut(Proof)) -> bool {
        let (lab, mut good) = (self.lab.clone(), true);
        for (at, step) in lab.steps.iter().enumerate() {
            let step = step.for_student(&vars::pick(&lab.vars, &lab.id, self.seed));
            let started = Instant::now();
            let failed =
                self.step(at, step).err().map(|why| format!("{why}\n{}", self.glass.contents()));
            good &= failed.is_none();
            // After a failure, let the screen show the solution so that later steps are tested.
            let stuck = failed.is_some() && self.solve().is_err();
            said(Proof {
                step: step.id.clone(),
                case: "person".into(),
                failed,
                took: started.elapsed(),
            });
            if stuck || last == Some(&step.id) {
                break;
            }
            if at + 1 < lab.steps.len() && self.wait(|person| person.is_over()).is_ok() {
                self.glass.types("\t");
            }
        }
        good
    }

    /// Waits until the condition holds.
    fn wait(&mut self, mut so: impl FnMut(&mut Self) -> bool) -> Result<(), String> {
        let begun = Instant::now();
        while !so(self) {
            if begun.elapsed() > PATIENCE {
                return Err(tr!("lab-person-timeout"));
            }
            self.glass.look();
        }
        Ok(())
    }

    fn offers(&self, id: &str) -> bool {
        self.is_message(self.glass.offer(), id)
    }

    /// Returns true if the text shown in the prompt is the message `id`. The text may be truncated
    /// if the shell's prompt is long.
    fn is_message(&self, shown: Option<String>, id: &str) -> bool {
        let message = self.texts.get(id);
        shown.is_some_and(|shown| match shown.split_once('⋅') {
            Some((start, _)) => !start.is_empty() && message.starts_with(start.trim_end()),
            // A wide character that does not fit leaves no room for the mark.
            None => shown == message || (shown.len() >= 20 && message.starts_with(&shown)),
        })
    }

    /// Returns true if the next step is offered.
    fn is_over(&self) -> bool {
        self.offers("offer-next") || self.offers("offer-next-on")
    }

    /// Opens the lab from the list.
    fn enter(&mut self) -> Result<(), String> {
        let title = self.lab.title.get(self.texts.lang()).to_owned();
        let mut was_there = false;
        self.wait(|person| {
            let screen = person.glass.contents();
            let [list, opening] =
                ["app-tagline", "opening"].map(|id| screen.contains(&person.texts.get(id)));
            // Enter is repeated because the previous world may still be closing.
            let key =
                |rows: isize| ["k", "\r", "j"][usize::try_from(rows.signum() + 1).unwrap_or(1)];
            // The list scrolls on a small terminal, so the lab may be further down.
            let key = person.glass.below(&title).map_or("j", key);
            person.glass.types(if list { key } else { "" });
            was_there |= list;
            was_there && !list && !opening
        })
    }

    /// Leaves the lab and returns to it.
    fn leave(&mut self, politely: bool) -> Result<(), String> {
        if politely {
            // Wait for the prompt: a blocking command can be ticked before it exits.
            self.wait(|person| person.glass.grey().is_some())?;
            self.glass.menu("q");
        } else {
            self.glass.kill();
            self.glass =
                Glass::open(&self.state, self.labs.as_deref(), self.texts.lang(), self.size)?;
        }
        self.enter()?;
        // Resize the terminal and restore it.
        self.glass.resize(61, 21);
        self.glass.look();
        self.glass.resize(self.size.0, self.size.1);
        Ok(())
    }

    /// Asks the screen to show the solution.
    fn solve(&mut self) -> Result<(), String> {
        self.glass.menu("W");
        self.glass.types("\r");
        self.wait(|person| person.is_over())
    }

    /// Returns the view of a step from the progress file.
    fn kept(&self, at: usize) -> View {
        let progress = Progress::open(&self.state.join("terrarium/progress"), &self.lab.id);
        let vars = vars::pick(&self.lab.vars, &self.lab.id, self.seed);
        View::new(self.lab.clone(), at, progress.record, vars)
    }

    fn sees(&mut self, at: usize) -> Sees {
        self.glass.look();
        let offer = self.glass.offer();
        let check = self.offers("offer-check");
        let questions = self.kept(at).questions(self.texts.lang());
        // While a command is running or being typed, digits go to the shell.
        let hears = self.glass.grey().is_some() || self.glass.last_row().contains("Esc 1");
        // An unresolved question can be answered again, but need not be.
        let waits = |question: &QuestionLine| {
            hears && matches!(question.outcome, Outcome::Open | Outcome::Otherwise(_))
        };
        // Several questions can have identical options. The displayed options belong to the last
        // question above them.
        match (
            questions.iter().rposition(|question| waits(question) && self.glass.asks(question)),
            offer,
        ) {
            (Some(question), offer) => Sees::Question(question, offer.is_some()),
            (None, Some(_)) if check => Sees::Check,
            (None, Some(line)) if !self.is_over() => Sees::Command(line),
            (None, None)
                if ["offer-see-guide", "offer-watch", "offer-wait", "offer-exercise"]
                    .iter()
                    .any(|id| self.is_message(self.glass.grey(), id)) =>
            {
                Sees::Stuck
            }
            _ => Sees::Nothing,
        }
    }

    fn step(&mut self, at: usize, step: &Step) -> Result<(), String> {
        let way = at + usize::try_from(self.seed).unwrap_or(0);
        let (mut last, mut since) = (Sees::Nothing, Instant::now());
        let (mut looked, mut left, mut written) =
            (false, false, step.lines.iter().all(|line| !line.exercise));
        let (mut answered, mut actions) = (BTreeMap::<usize, bool>::new(), 0);
        // If the student works out of order, commands may fail, but the screen must still offer a
        // way to continue.
        let (mut hurries, mut strict) = (way % 4 == 1 && step.lines.len() > 1, true);
        loop {
            // A frame may be half drawn, so act only on a state that is seen twice.
            let sees = self.sees(at);
            // The missing result may still arrive by itself.
            let may_come = sees == Sees::Stuck && written && since.elapsed() < PATIENCE / 2;
            if sees == Sees::Nothing || sees != last || may_come {
                last = sees;
                if since.elapsed() > PATIENCE {
                    return Err(tr!("lab-person-dead-end"));
                }
                continue;
            }
            last = Sees::Nothing;
            actions += 1;
            if actions > MAX_ACTIONS {
                return Err(tr!("lab-person-dead-end"));
            }
            if !std::mem::replace(&mut looked, true) {
                if self.check()? {
                    return Err(tr!("lab-test-passes-untouched"));
                }
                continue;
            }
            match sees {
                Sees::Question(i, true) if (way + i) % 3 == 2 && !answered.contains_key(&i) => {
                    self.command(at, way, strict)?;
                }
                Sees::Question(i, _) if strict || answered.get(&i) != Some(&true) => {
                    if answered.get(&i) == Some(&true) {
                        return Err(tr!("lab-person-refused", question = step.predict[i].id));
                    }
                    let right = (way + i) % 3 != 1 || answered.contains_key(&i);
                    if !self.answer(at, i, right)? {
                        continue;
                    }
                    answered.insert(i, right);
                }
                Sees::Command(_) if std::mem::take(&mut hurries) => {
                    strict = false;
                    let second = self.kept(at).commands(self.texts.lang()).swap_remove(1).line;
                    self.enters(&second, |person| person.glass.grey().is_some())?;
                }
                Sees::Check | Sees::Stuck if !std::mem::replace(&mut written, true) => {
                    self.write(at, step)?
                }
                Sees::Stuck | Sees::Question(..) if !std::mem::replace(&mut strict, true) => {
                    self.glass.menu("u");
                    self.glass.types("\r");
                    answered.clear();
                }
                Sees::Stuck | Sees::Question(..) => {
                    return Err(tr!("lab-person-stuck"));
                }
                Sees::Command(_) => {
                    self.command(at, way, strict)?;
                    if !std::mem::replace(&mut left, true) {
                        self.leave(way.is_multiple_of(2))?;
                    }
                }
                Sees::Check => {
                    if self.check()? {
                        let wrong = answered.iter().find(|(_, right)| !**right);
                        return wrong.map_or(Ok(()), |(i, _)| {
                            Err(tr!("lab-person-accepted", question = step.predict[*i].id))
                        });
                    }
                    continue;
                }
                Sees::Nothing => {}
            }
            since = Instant::now();
        }
    }

    /// Types the digit of an option. Returns true if the answer was recorded.
    fn answer(&mut self, at: usize, question: usize, right: bool) -> Result<bool, String> {
        let (kept, asked) = (self.kept(at), &self.lab.steps[at].predict[question]);
        let names = &kept.record.steps.get(&kept.step().id).cloned().unwrap_or_default().names;
        let is = match asked.options {
            Options::Nodes => names.get(&asked.is).cloned().unwrap_or_default(),
            Options::These(_) => {
                text::fill(&asked.is, &|name| kept.vars.get(name).or(names.get(name)).cloned())
            }
        };
        let question = &kept.questions(self.texts.lang())[question];
        let at_choice = question.choices.iter().position(|(choice, _)| (*choice == is) == right);
        let at_choice = at_choice.ok_or("the question has no such option")?;
        let digit = digits(question)[at_choice].to_string();
        match self.glass.last_row().contains("Esc 1") {
            true => self.glass.menu(&digit),
            false => self.glass.types(&digit),
        }
        let (id, choice) = (asked.id.clone(), question.choices[at_choice].0.clone());
        let taken = |person: &mut Self| {
            let kept = person.kept(at);
            kept.record.steps[&kept.step().id]
                .answers
                .get(&id)
                .is_some_and(|answer| answer.choice == choice)
        };
        // If another question appeared in the meantime, that question received the digit. The
        // caller then retries.
        let since = Instant::now();
        let mut is_taken = false;
        self.wait(|person| {
            is_taken = taken(person);
            is_taken || since.elapsed() > MISSED
        })?;
        self.glass.look();
        Ok(is_taken)
    }

    /// Types the next command as displayed, or accepts it with Tab, and waits until it is done.
    fn command(&mut self, at: usize, way: usize, strict: bool) -> Result<(), String> {
        let done =
            |person: &Self| person.kept(at).record.steps[&person.lab.steps[at].id].typed.len();
        let before = done(self);
        let displayed = self.glass.command().or_else(|| self.glass.offer()).unwrap_or_default();
        // A command too long for the prompt is truncated there, but Tab inserts all of it.
        let by_tab = way.is_multiple_of(2) || displayed.trim_end().ends_with('⋅');
        let line = if by_tab { "\t" } else { &displayed };
        // A fix need not be a listed command, and `lab deliver` has to be repeated.
        let free = !strict
            || displayed == "lab deliver"
            || self
                .kept(at)
                .commands(self.texts.lang())
                .iter()
                .all(|listed| listed.line != displayed);
        let entered = self
            .enters(line, |person| done(person) > before || free && person.glass.grey().is_some());
        entered.map_err(|_| tr!("lab-person-not-done", line = displayed))
    }

    /// Types a line and waits until the condition holds.
    fn enters(&mut self, line: &str, so: impl Fn(&Self) -> bool) -> Result<(), String> {
        self.glass.types(line);
        self.glass.look();
        self.glass.types("\r");
        // The previous suggestion may still be on the screen.
        (0..10).for_each(|_| self.glass.look());
        self.wait(|person| so(person))?;
        self.glass.look();
        Ok(())
    }

    /// Types the commands that a student would have to work out.
    fn write(&mut self, at: usize, step: &Step) -> Result<(), String> {
        let kept = self.kept(at);
        let names = kept.record.steps.get(&step.id).cloned().unwrap_or_default().names;
        let value = |name: &str| kept.vars.get(name).or(names.get(name)).cloned();
        for to_type in step.lines.iter().filter(|line| line.exercise) {
            self.enters(&text::fill(&to_type.line, &value), |person| {
                person.glass.grey().is_some()
            })?;
        }
        // A wrong prediction has to be corrected before the check is offered.
        self.wait(|person| {
            person.offers("offer-check") || person.is_message(person.glass.grey(), "offer-answer")
        })
    }

    /// Runs a check. Returns true if the step passed.
    fn check(&mut self) -> Result<bool, String> {
        let verdicts =
            ["check-passed", "check-failed", "offer-answer"].map(|id| self.texts.get(id));
        let verdict = |person: &mut Self| {
            let row = person.glass.last_row();
            verdicts.iter().position(|verdict| row.starts_with(verdict))
        };
        // The previous verdict stays on the screen for a few seconds.
        self.wait(|person| verdict(person).is_none())?;
        self.glass.menu("c");
        self.wait(|person| verdict(person).is_some())?;
        Ok(verdict(self) == Some(0))
    }
}
