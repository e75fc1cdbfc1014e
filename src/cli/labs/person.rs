//! A lab done as a person does it: by what stands on the screen.
//!
//! The person types the commands as they are displayed, or takes them with Tab, answers with a digit, and strays as people do:
//! checks before doing anything, begins with the second command, answers wrongly first or late, leaves in the middle of each step (by `Esc q`, or the program is
//! killed) and comes back, and changes the terminal's size. What is right must never be refused, what is wrong never accepted, and there
//! must always be something to do. The right answers are the lab's; the names in them, the student's progress file's.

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
use crate::lab::{Lab, Lang, Step, View, text, vars};
use crate::tui::digits;

/// So long without anything to do, or with a check that fails though all is done, is a dead end.
const PATIENCE: Duration = Duration::from_secs(120);
/// A key that did nothing for so long was not heard.
const MISSED: Duration = Duration::from_secs(10);

/// Somebody before the screen.
pub struct Person {
    lab: Arc<Lab>,
    glass: Glass,
    texts: Texts,
    size: (u16, u16),
    /// Where the labs are, if they are not the course's own.
    labs: Option<PathBuf>,
    state: PathBuf,
    seed: u64,
}

/// What there is to do.
#[derive(Debug, Clone, PartialEq)]
enum Sees {
    Nothing,
    /// This question is open; and a command is offered as well.
    Question(usize, bool),
    Command(String),
    Check,
    /// Only the step's beginning helps.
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

    /// Does the lab, up to the step `last`.
    pub fn run(&mut self, last: Option<&str>, said: &mut dyn FnMut(Proof)) -> bool {
        let (lab, mut good) = (self.lab.clone(), true);
        for (at, step) in lab.steps.iter().enumerate() {
            let started = Instant::now();
            let failed =
                self.step(at, step).err().map(|why| format!("{why}\n{}", self.glass.contents()));
            good &= failed.is_none();
            // Where it cannot go on, the screen itself shows how.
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

    /// Waits until this is so.
    fn wait(&mut self, mut so: impl FnMut(&mut Self) -> bool) -> Result<(), String> {
        let begun = Instant::now();
        while !so(self) {
            if begun.elapsed() > PATIENCE {
                return Err("nothing happens".into());
            }
            self.glass.look();
        }
        Ok(())
    }

    fn offers(&self, id: &str) -> bool {
        self.glass.offer() == Some(self.texts.get(id))
    }

    /// Whether the next step is offered.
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
            // Enter again, where the world is still being closed.
            let key =
                |rows: isize| ["k", "\r", "j"][usize::try_from(rows.signum() + 1).unwrap_or(1)];
            person.glass.types(person.glass.below(&title).filter(|_| list).map_or("", key));
            was_there |= list;
            was_there && !list && !opening
        })
    }

    /// Leaves in the middle, and comes back.
    fn leave(&mut self, politely: bool) -> Result<(), String> {
        if politely {
            // What hangs may have done its work before it is given up.
            self.wait(|person| person.glass.grey().is_some())?;
            self.glass.menu("q");
        } else {
            self.glass.kill();
            self.glass =
                Glass::open(&self.state, self.labs.as_deref(), self.texts.lang(), self.size)?;
        }
        self.enter()?;
        // Another window, and back.
        self.glass.resize(61, 21);
        self.glass.look();
        self.glass.resize(self.size.0, self.size.1);
        Ok(())
    }

    /// The screen shows how the step is done.
    fn solve(&mut self) -> Result<(), String> {
        self.glass.menu("W");
        self.glass.types("\r");
        self.wait(|person| person.is_over())
    }

    /// The step as it stands in the progress file.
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
        // Where something runs, or stands in the prompt, digits go there.
        let hears = self.glass.grey().is_some() || self.glass.last_row().contains("Esc 1");
        // One that has not come out yet may be answered anew, but need not.
        let waits = |question: &QuestionLine| {
            hears && matches!(question.outcome, Outcome::Open | Outcome::Otherwise(_))
        };
        match (
            questions.iter().position(|question| waits(question) && self.glass.asks(question)),
            offer,
        ) {
            (Some(question), offer) => Sees::Question(question, offer.is_some()),
            (None, Some(_)) if check => Sees::Check,
            (None, Some(line)) if !self.is_over() => Sees::Command(line),
            (None, None)
                if ["offer-mend", "offer-watch", "offer-exercise"]
                    .map(|id| Some(self.texts.get(id)))
                    .contains(&self.glass.grey()) =>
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
        let mut answered = BTreeMap::<usize, bool>::new();
        // Who worked in another order may meet commands that go wrong; what is offered must lead on all the same.
        let (mut hurries, mut strict) = (way % 4 == 1 && step.lines.len() > 1, true);
        loop {
            // A frame may be half drawn: what is seen twice is so.
            let sees = self.sees(at);
            // What is missing may come by itself.
            let may_come = sees == Sees::Stuck && since.elapsed() < PATIENCE / 2;
            if sees == Sees::Nothing || sees != last || may_come {
                last = sees;
                if since.elapsed() > PATIENCE {
                    return Err(
                        "a dead end: there is nothing to do, or the check fails though all is done"
                            .into(),
                    );
                }
                continue;
            }
            last = Sees::Nothing;
            if !std::mem::replace(&mut looked, true) {
                if self.check()? {
                    return Err("it passes though nothing was done".into());
                }
                continue;
            }
            match sees {
                Sees::Question(i, true) if (way + i) % 3 == 2 && !answered.contains_key(&i) => {
                    self.command(at, way, strict)?;
                }
                Sees::Question(i, _) if strict || answered.get(&i) != Some(&true) => {
                    if answered.get(&i) == Some(&true) {
                        return Err(format!(
                            "the right answer to `{}` is refused",
                            step.predict[i].id
                        ));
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
                    return Err(
                        "only the step's beginning helps, though all was done in its order".into(),
                    );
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
                            Err(format!(
                                "it passes with a wrong answer to `{}`",
                                step.predict[*i].id
                            ))
                        });
                    }
                    continue;
                }
                Sees::Nothing => {}
            }
            since = Instant::now();
        }
    }

    /// Answers with the digit before the choice. Whether that was taken.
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
        let at_choice = at_choice.ok_or("there is no such choice")?;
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
        // Where another question came between, the digit went there: one looks again.
        let since = Instant::now();
        let mut is_taken = false;
        self.wait(|person| {
            is_taken = taken(person);
            is_taken || since.elapsed() > MISSED
        })?;
        self.glass.look();
        Ok(is_taken)
    }

    /// Types the next command as it is displayed, or takes it with Tab, and waits until it is done.
    fn command(&mut self, at: usize, way: usize, strict: bool) -> Result<(), String> {
        let done =
            |person: &Self| person.kept(at).record.steps[&person.lab.steps[at].id].typed.len();
        let before = done(self);
        let displayed = self.glass.command().or_else(|| self.glass.offer()).unwrap_or_default();
        // What has no room in the prompt ends in dots: Tab takes all of it.
        let by_tab = way.is_multiple_of(2) || displayed.trim_end().ends_with('⋅');
        let line = if by_tab { "\t" } else { &displayed };
        // Advice after a mistake need not be one of the step's commands; and messages are brought again and again.
        let free = !strict
            || displayed == "lab deliver"
            || self
                .kept(at)
                .commands(self.texts.lang())
                .iter()
                .all(|listed| listed.line != displayed);
        let entered = self
            .enters(line, |person| done(person) > before || free && person.glass.grey().is_some());
        entered.map_err(|_| format!("typed as displayed, it is not done: {displayed}"))
    }

    /// Types a line, and waits until it is so.
    fn enters(&mut self, line: &str, so: impl Fn(&Self) -> bool) -> Result<(), String> {
        self.glass.types(line);
        self.glass.look();
        self.glass.types("\r");
        // What was offered before may still stand there.
        (0..10).for_each(|_| self.glass.look());
        self.wait(|person| so(person))?;
        self.glass.look();
        Ok(())
    }

    /// Where to write the command is the exercise, the person knows it.
    fn write(&mut self, at: usize, step: &Step) -> Result<(), String> {
        let kept = self.kept(at);
        for to_type in step.lines.iter().filter(|line| line.exercise) {
            self.glass
                .types(&(text::fill(&to_type.line, &|name| kept.vars.get(name).cloned()) + "\r"));
        }
        self.wait(|person| person.offers("offer-check"))
    }

    /// Checks. Whether the step is passed.
    fn check(&mut self) -> Result<bool, String> {
        let verdicts =
            ["check-passed", "check-failed", "offer-answer"].map(|id| self.texts.get(id));
        let verdict = |person: &mut Self| {
            let row = person.glass.last_row();
            verdicts.iter().position(|verdict| row.starts_with(verdict))
        };
        // The one before stands for some seconds.
        self.wait(|person| verdict(person).is_none())?;
        self.glass.menu("c");
        self.wait(|person| verdict(person).is_some())?;
        Ok(verdict(self) == Some(0))
    }
}
