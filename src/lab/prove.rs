//! The machine does the labs.
//!
//! A lab is shipped only if a machine has shown of each step that it fails untouched, with no verdict on any prediction; that
//! it passes after the commands that it displays, with the right answers and with no others; and that each listed
//! mistake is answered with its own message. Every step is begun by its own setup, again and again, so that "reset the
//! step" is proved as well.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::action::act_all;
use super::check::question::{Truths, When, come_out};
use super::check::{CheckResult, Context, Kind};
use super::course::{Lab, Step};
use super::evidence::{Page, Witness, happened};
use super::progress::{self, Answered, State, StepRecord};
use super::selector;
use super::solve::{prepare, solve};
use super::stage::Stage;
use super::text::Lang;
use super::vars;

/// One thing that was to be shown.
#[derive(Debug, Clone, PartialEq)]
pub struct Proof {
    pub step: String,
    /// What was tried: `untouched`, `solve`, or the key of a mistake.
    pub case: String,
    /// Why it did not come out as it should, if it did not.
    pub failed: Option<String>,
    /// How long it took.
    pub took: Duration,
}

/// Proves a lab on a stage; calls `said` after each proof. `only` restricts it to one step. Gives whether all came out.
pub fn prove(
    lab: &Arc<Lab>,
    stage: &Arc<dyn Stage>,
    seed: u64,
    only: Option<&str>,
    said: &mut dyn FnMut(Proof),
) -> bool {
    let mut good = true;
    for step in lab.steps.iter().filter(|step| only.is_none_or(|id| step.id == id)) {
        let run = Run { lab, step, stage, seed };
        let cases =
            std::iter::once(Case::Untouched).chain((0..step.mistakes.len()).map(Case::Mistake));
        for case in cases.chain([Case::Solve]) {
            let started = Instant::now();
            let failed = run.case(case).err();
            good &= failed.is_none();
            said(Proof {
                step: step.id.clone(),
                case: case.name(step),
                failed,
                took: started.elapsed(),
            });
        }
    }
    good
}

#[derive(Clone, Copy)]
enum Case {
    Untouched,
    Mistake(usize),
    Solve,
}

impl Case {
    fn name(self, step: &Step) -> String {
        match self {
            Self::Untouched => "untouched".into(),
            Self::Mistake(i) => step.mistakes[i].say.clone(),
            Self::Solve => "solve".into(),
        }
    }
}

struct Run<'a> {
    lab: &'a Arc<Lab>,
    step: &'a Step,
    stage: &'a Arc<dyn Stage>,
    seed: u64,
}

impl Run<'_> {
    fn case(&self, case: Case) -> Result<(), String> {
        let mut context = self.context();
        prepare(self.lab, self.step, &context, (self.lab.stage.test_speed, None))
            .map_err(|why| format!("setup: {why}"))?;
        context = self.context();
        match case {
            Case::Untouched => self.untouched(&context),
            Case::Mistake(i) => {
                let mistake = &self.step.mistakes[i];
                act_all(&mistake.make, &context)?;
                self.answered(&context, &mistake.say)
            }
            Case::Solve => {
                let mut truths = Truths::new();
                solve(self.step, &context, &mut || {
                    come_out(&context.now(), When::Acting, &mut truths);
                })?;
                settled(&context, |context| self.all_known(context, &mut truths))?;
                // What nobody could know beforehand is answered now.
                for question in self.step.predict.iter().filter(|question| question.is.is_empty()) {
                    context
                        .answers
                        .insert(question.id.clone(), truths[&question.id].choice.clone());
                }
                context.truths = truths;
                self.passes(&context)?;
                self.no_other_answer(&context)?;
                self.judged_again(&context)
            }
        }
    }

    /// Context for a step that begins now, of somebody who has answered rightly.
    fn context(&self) -> Context {
        let mut context = Context {
            vars: vars::pick(&self.lab.vars, &self.lab.id, self.seed),
            questions: self.step.predict.clone(),
            ..Context::begin(self.stage.clone())
        };
        context.answers =
            self.step.predict.iter().map(|q| (q.id.clone(), q.right(&context))).collect();
        context
    }

    /// The checks find the same without the world, in the evidence alone.
    fn judged_again(&self, context: &Context) -> Result<(), String> {
        let witness = Witness::of(self.stage.clone());
        let context = Context { stage: witness.clone(), ..context.now() };
        let answered = |(question, choice): (&String, &String)| {
            (question.clone(), Answered { choice: choice.clone(), ..Answered::default() })
        };
        let record = StepRecord {
            state: State::Passed,
            attempts: 1,
            answers: context.answers.iter().map(answered).collect(),
            truths: context.truths.clone(),
            typed: (0..self.step.lines.len()).collect(),
            names: selector::names(&context.start),
            found: self.step.checks.iter().map(|check| check.evaluate(&context)).collect(),
            passed_at: Some(progress::now()),
            ..StepRecord::default()
        };
        let page = Page::of(&context, witness.heard(), self.lab, self.step, record, self.seed);
        let found = page.evidence.judge(self.lab, self.step, &page.record, self.seed);
        match found.iter().find(|found| !found.passed) {
            Some(refuted) => Err(format!("cannot be judged again: {}", self.words(refuted))),
            None => Ok(()),
        }
    }

    /// Every question has come out.
    fn all_known(&self, context: &Context, truths: &mut Truths) -> Result<(), String> {
        come_out(context, When::Done, truths);
        let open = self.step.predict.iter().find(|q| !truths.contains_key(&q.id));
        open.map_or(Ok(()), |q| {
            Err(format!(
                "the question `{}` has not come out. In the step happened: {}",
                q.id,
                happened(context)
            ))
        })
    }

    /// Each other answer is refused.
    fn no_other_answer(&self, context: &Context) -> Result<(), String> {
        let nodes: Vec<_> = context.world.raft.nodes.keys().cloned().collect();
        for question in self.step.predict.iter() {
            let choices = question
                .choices(&nodes, Lang::En)
                .into_iter()
                .map(|(choice, _)| context.fill(&choice));
            let taken: Vec<_> =
                choices.filter(|choice| context.truths[&question.id].choice == *choice).collect();
            if taken.len() != 1 {
                return Err(format!(
                    "the question `{}` takes {} of its choices",
                    question.id,
                    taken.len()
                ));
            }
        }
        Ok(())
    }

    /// A check that is not about an answer fails (any check, if there is none but those), and no prediction is judged.
    fn untouched(&self, context: &Context) -> Result<(), String> {
        let context = context.now();
        if let Some(early) = self
            .step
            .predict
            .iter()
            .find(|q| q.after.is_some() && q.truth(&context, When::Acting).is_some())
        {
            return Err(format!("the question `{}` is judged before anything was done", early.id));
        }
        // Who looks what is missing before doing anything would be sent back to where he is.
        let told =
            self.step.mistake(&context, false).map(|told| self.lab.say(self.step, &told, Lang::En));
        if let Some(told) = told.filter(|told| told.contains("`Esc u`")) {
            return Err(format!("is taken for a mistake: {told}"));
        }
        let asks = |kind: &Kind| matches!(kind, Kind::Predicted(_));
        let all_ask = self.step.checks.iter().all(|check| asks(&check.kind));
        let mut acting = self.step.checks.iter().filter(|check| all_ask || !asks(&check.kind));
        match acting.any(|check| !check.evaluate(&context).passed) {
            true => Ok(()),
            false => Err("passes although nothing was done".into()),
        }
    }

    fn answered(&self, context: &Context, say: &str) -> Result<(), String> {
        settled(context, |context| {
            let mut acts =
                self.step.checks.iter().filter(|check| !matches!(check.kind, Kind::Predicted(_)));
            if acts.all(|check| check.evaluate(context).passed) {
                return Err("passes in spite of the mistake".into());
            }
            match self.step.mistake(context, false) {
                Some(message) if message.key == say => Ok(()),
                Some(message) => Err(format!("is answered with `{}`", message.key)),
                None => Err(format!("is not recognized; {}", self.wanted(context, say))),
            }
        })
    }

    fn passes(&self, context: &Context) -> Result<(), String> {
        self.step.checks.iter().enumerate().try_for_each(|(i, check)| {
            settled(context, |context| match check.evaluate(context) {
                result if result.passed => Ok(()),
                result => Err(format!(
                    "check {} ({}) fails: {}",
                    i + 1,
                    check.kind.name(),
                    self.words(&result)
                )),
            })
        })
    }

    /// What the mistake's own condition saw.
    fn wanted(&self, context: &Context, say: &str) -> String {
        let mistake = self.step.mistakes.iter().find(|mistake| mistake.say == say);
        mistake.map_or(String::new(), |mistake| self.words(&mistake.when.evaluate(context)))
    }

    fn words(&self, result: &CheckResult) -> String {
        let say = |message| self.lab.say(self.step, message, Lang::En);
        format!("hoped: {} saw: {}", say(&result.hoped), say(&result.saw))
    }
}

/// What happened is known a moment after it did. A student is no quicker than that, but a machine is.
const MOMENT: Duration = Duration::from_secs(20);

/// Tries until it comes out, woken by what happens, for at most a [`MOMENT`].
fn settled(
    context: &Context,
    mut attempt: impl FnMut(&Context) -> Result<(), String>,
) -> Result<(), String> {
    let deadline = Instant::now() + MOMENT;
    loop {
        let now = context.now();
        match attempt(&now) {
            Err(_) if Instant::now() < deadline => now.stage.changed(now.world.seq, deadline),
            outcome => return outcome,
        };
    }
}
