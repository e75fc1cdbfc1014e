//! Tests a lab automatically.
//!
//! For each step, the test verifies that:
//!
//! * the step fails before any work is done, and no prediction is resolved yet;
//! * it passes after its listed commands, with the right answers and no others;
//! * it also passes after each alternative solution;
//! * each known mistake produces its own message.
//!
//! Every case starts with the step's setup, which also tests restarting the step.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::action::act_all;
use super::check::question::{Truths, When, come_out};
use super::check::{CheckResult, Context, Kind};
use super::course::{Lab, Step};
use super::evidence::{Page, Witness, happened};
use super::progress::{self, Answered, State, StepRecord};
use super::remedy::Remedy;
use super::selector;
use super::solve::{brought_about, prepare, solve, type_all};
use super::stage::Stage;
use super::text::{Lang, tr};
use super::vars;

/// The result of one test case.
#[derive(Debug, Clone, PartialEq)]
pub struct Proof {
    pub step: String,
    /// The case: `untouched`, `solve`, an alternative solution (`solve-2`, …), or the key of a
    /// mistake. If the step has variants, the variant's id follows in square brackets.
    pub case: String,
    /// The reason, if the case failed.
    pub failed: Option<String>,
    /// How long it took.
    pub took: Duration,
}

/// Which variants of a step to test.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Variants {
    All,
    /// Only the variant that the seed selects.
    OfSeed,
}

/// Tests a lab, or just the step named by the `only` argument, in all its variants. Calls the
/// `said` callback after each case. Returns true if all cases passed.
pub fn prove(
    lab: &Arc<Lab>,
    stage: &Arc<dyn Stage>,
    seed: u64,
    only: Option<&str>,
    said: &mut dyn FnMut(Proof),
) -> bool {
    prove_variants(lab, stage, (seed, Variants::All), only, said)
}

/// Tests a lab like [`prove`], in the given variants.
pub fn prove_variants(
    lab: &Arc<Lab>,
    stage: &Arc<dyn Stage>,
    (seed, variants): (u64, Variants),
    only: Option<&str>,
    said: &mut dyn FnMut(Proof),
) -> bool {
    let mut good = true;
    for step in lab.steps.iter().filter(|step| only.is_none_or(|id| step.id == id)) {
        let seeds = match variants {
            Variants::All => lab.seeds_for_every_version(step, seed),
            Variants::OfSeed => vec![seed],
        };
        for seed in seeds {
            let vars = vars::pick(&lab.vars, &lab.id, seed);
            let suffix = step.variant(&vars).map(|it| format!(" [{}]", it.id)).unwrap_or_default();
            let run = Run { lab, step: step.for_student(&vars), stage, seed };
            for case in Case::all(run.step) {
                let started = Instant::now();
                let failed = run.case(case).err();
                good &= failed.is_none();
                let (case, took) = (case.name(run.step) + &suffix, started.elapsed());
                said(Proof { step: step.id.clone(), case, failed, took });
            }
        }
    }
    good
}

#[derive(Clone, Copy)]
enum Case {
    Untouched,
    Mistake(usize),
    Alternative(usize),
    Solve,
}

impl Case {
    /// Returns the cases of a step. The listed solution comes last, because the next step may
    /// continue from its result.
    fn all(step: &Step) -> impl Iterator<Item = Self> {
        let mistakes = (0..step.mistakes.len()).map(Self::Mistake);
        let alternatives = (0..step.alternatives.len()).map(Self::Alternative);
        [Self::Untouched].into_iter().chain(mistakes).chain(alternatives).chain([Self::Solve])
    }

    fn name(self, step: &Step) -> String {
        match self {
            Self::Untouched => "untouched".into(),
            Self::Mistake(i) => step.mistakes[i].say.clone(),
            Self::Alternative(i) => format!("solve-{}", i + 2),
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
            Case::Solve | Case::Alternative(_) => {
                let mut truths = Truths::new();
                let mut resolve = || _ = come_out(&context.now(), When::Acting, &mut truths);
                if let Case::Alternative(i) = case {
                    type_all(&self.step.alternatives[i], &context, &mut resolve)?;
                    brought_about(self.step, &context)?;
                } else {
                    solve(self.step, &context, &mut resolve)?;
                }
                settled(&context, |context| self.all_known(context, &mut truths))?;
                // Questions whose answer depends on the run are answered now.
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

    /// Returns the context for a step that starts now, with the right answers filled in.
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

    /// Verifies that the checks also pass on the recorded evidence alone.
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
            Some(refuted) => Err(tr!("lab-test-evidence", why = self.words(refuted))),
            None => Ok(()),
        }
    }

    /// Verifies that every question has been resolved.
    fn all_known(&self, context: &Context, truths: &mut Truths) -> Result<(), String> {
        come_out(context, When::Done, truths);
        let open = self.step.predict.iter().find(|q| !truths.contains_key(&q.id));
        open.map_or(Ok(()), |q| {
            Err(tr!("lab-test-unresolved", question = q.id, events = happened(context)))
        })
    }

    /// Verifies that exactly one option of each question is accepted.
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
                return Err(tr!("lab-test-options", question = question.id, count = taken.len()));
            }
        }
        Ok(())
    }

    /// Verifies that the step fails before any work is done, and that no prediction is resolved
    /// yet. If the step has checks other than those of its questions, one of these checks must
    /// fail.
    fn untouched(&self, context: &Context) -> Result<(), String> {
        let context = context.now();
        if let Some(early) = self
            .step
            .predict
            .iter()
            .find(|q| q.after.is_some() && q.truth(&context, When::Acting).is_some())
        {
            return Err(tr!("lab-test-resolved-early", question = early.id));
        }
        // A student who checks before doing anything must not be asked to restart the step.
        let mistake = self.step.mistake(&context, false);
        if let Some(mistake) = mistake.filter(|it| self.step.remedy(it) == Some(Remedy::Restart)) {
            return Err(tr!("lab-test-false-mistake", key = mistake.key));
        }
        let asks = |kind: &Kind| matches!(kind, Kind::Predicted(_));
        let all_ask = self.step.checks.iter().all(|check| asks(&check.kind));
        let mut acting = self.step.checks.iter().filter(|check| all_ask || !asks(&check.kind));
        match acting.any(|check| !check.evaluate(&context).passed) {
            true => Ok(()),
            false => Err(tr!("lab-test-passes-untouched")),
        }
    }

    fn answered(&self, context: &Context, say: &str) -> Result<(), String> {
        settled(context, |context| {
            let mut acts =
                self.step.checks.iter().filter(|check| !matches!(check.kind, Kind::Predicted(_)));
            if acts.all(|check| check.evaluate(context).passed) {
                return Err(tr!("lab-test-passes-mistake"));
            }
            match self.step.mistake(context, false) {
                Some(message) if message.key == say => Ok(()),
                Some(message) => Err(tr!("lab-test-other-mistake", key = message.key)),
                None => Err(tr!("lab-test-unrecognized", why = self.wanted(context, say))),
            }
        })
    }

    fn passes(&self, context: &Context) -> Result<(), String> {
        self.step.checks.iter().enumerate().try_for_each(|(i, check)| {
            settled(context, |context| match check.evaluate(context) {
                result if result.passed => Ok(()),
                result => Err(tr!(
                    "lab-test-check-fails",
                    number = i + 1,
                    check = check.kind.name(),
                    why = self.words(&result)
                )),
            })
        })
    }

    /// Describes what the mistake's condition observed.
    fn wanted(&self, context: &Context, say: &str) -> String {
        let mistake = self.step.mistakes.iter().find(|mistake| mistake.say == say);
        mistake.map_or(String::new(), |mistake| self.words(&mistake.when.evaluate(context)))
    }

    fn words(&self, result: &CheckResult) -> String {
        let say = |message| self.lab.say(self.step, message, crate::i18n::current().lang());
        tr!("lab-test-result", expected = say(&result.hoped), observed = say(&result.saw))
    }
}

/// How long to wait for events. An event arrives slightly after its cause. A student would not
/// notice the delay, but a test is fast enough to be affected.
const EVENT_DELAY: Duration = Duration::from_secs(20);

/// Retries `attempt` after each event until it succeeds, for at most [`EVENT_DELAY`].
fn settled(
    context: &Context,
    mut attempt: impl FnMut(&Context) -> Result<(), String>,
) -> Result<(), String> {
    let deadline = Instant::now() + EVENT_DELAY;
    loop {
        let now = context.now();
        match attempt(&now) {
            Err(_) if Instant::now() < deadline => now.stage.changed(now.world.seq, deadline),
            outcome => return outcome,
        };
    }
}
