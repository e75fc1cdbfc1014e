//! Prediction questions.
//!
//! A question is *resolved* when its right answer becomes known. This happens when its `after`
//! condition holds or, if it has none, when the step's work is done. Until then, no answer is right
//! or wrong. The `answer` field says how to read the right answer from the student's own run. If a
//! run cannot show the answer, the `is` field states it. A resolved question keeps its answer and
//! evidence when the world changes later.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::fact::Fact;
use super::{Check, CheckResult, Context, Evaluate, Needs};
use crate::lab::text::{Lang, Message, Text};

/// A question of a step.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// Its name within the step.
    pub id: String,
    /// The question, in Markdown.
    #[serde(skip)]
    pub ask: Text,
    /// The options.
    pub options: Options,
    /// The explanation of the right answer, in Markdown. Shown once the question is resolved.
    #[serde(skip)]
    pub because: Text,
    /// The response to a wrong answer, in Markdown. It must not reveal the right answer.
    #[serde(skip)]
    pub against: Text,
    /// The expected answer, which `terrarium lab test` enters when it tests the step. Empty if the
    /// answer depends on the run.
    #[serde(default)]
    pub is: String,
    /// What must have happened before the answer can be known.
    pub after: Option<Check>,
    /// How to read the answer from the student's run. By default, the answer is the `is` field.
    #[serde(default, with = "serde_yaml::with::singleton_map")]
    pub answer: Option<Fact>,
    /// The numbers (counted from 1) of the step's hints that are only about this question. These
    /// hints are skipped once the student has answered the question.
    #[serde(default)]
    pub hints: Vec<usize>,
}

/// The options of a question.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(from = "Written")]
pub enum Options {
    /// One of the Raft nodes.
    Nodes,
    /// The id and the text of each option. An option without a text is shown as its id.
    These(Vec<(String, Text)>),
}

/// The YAML form of [`Options`].
#[derive(Deserialize)]
#[serde(untagged, expecting = "`nodes` or a list of choices")]
enum Written {
    Word(NodesWord),
    These(Vec<String>),
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum NodesWord {
    Nodes,
}

impl From<Written> for Options {
    fn from(written: Written) -> Self {
        match written {
            Written::Word(NodesWord::Nodes) => Self::Nodes,
            Written::These(these) => {
                Self::These(these.into_iter().map(|o| (o, Text::default())).collect())
            }
        }
    }
}

/// The resolution of a question: its right answer and the evidence for that answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Truth {
    /// The right choice.
    pub choice: String,
    /// The observation that supports it.
    pub evidence: Message,
    /// Whether the right answer was visible from the start of the step. If so, the student's answer
    /// does not count as a prediction.
    pub plain: bool,
}

/// The resolutions, by question id.
pub type Truths = BTreeMap<String, Truth>;

/// The stage of the step at which questions are evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum When {
    /// Nothing has been done yet. An answer that is already visible is not a prediction.
    Begun,
    /// The student is working.
    Acting,
    /// All checks pass, except possibly the checks of the questions.
    Done,
}

impl Question {
    /// Returns the resolution, or `None` if the answer cannot be known yet.
    pub fn truth(&self, context: &Context, when: When) -> Option<Truth> {
        let seen = self.after.as_ref().map(|after| after.evaluate(context));
        let is_time = seen.as_ref().map_or_else(|| self.asks_the_present(), |result| result.passed);
        if !is_time && when != When::Done {
            return None;
        }
        let choice = match &self.answer {
            Some(fact) => fact.find(context)?,
            None => self.right(context),
        };
        let observed = self
            .answer
            .as_ref()
            .and_then(|fact| fact.evidence(context))
            .or(seen.and_then(CheckResult::shown));
        // An unusual run can produce an answer that is not among the options.
        let is_unexpected = matches!(&self.options, Options::These(these) if these.iter().all(|(one, _)| context.fill(one) != choice));
        let choice =
            if is_unexpected && !self.is.is_empty() { self.right(context) } else { choice };
        let evidence = observed.unwrap_or_else(|| Message::new("predicted.seen"));
        Some(Truth { choice, evidence, plain: when == When::Begun || self.asks_the_present() })
    }

    /// Returns true if the question is about the current state rather than a future one.
    fn asks_the_present(&self) -> bool {
        self.after.is_none() && matches!(self.answer, Some(Fact::Node(_)))
    }

    /// Returns the expected answer for this student and this world.
    pub fn right(&self, context: &Context) -> String {
        if self.options == Options::Nodes { context.name(&self.is) } else { context.fill(&self.is) }
    }

    /// Returns the id and the translated text of each option.
    pub fn choices(&self, nodes: &[String], lang: Lang) -> Vec<(String, String)> {
        let shown = |(choice, text): &(String, Text)| {
            let text = text.get(lang);
            (choice.clone(), if text.is_empty() { choice.clone() } else { text.into() })
        };
        match &self.options {
            Options::Nodes => nodes.iter().map(|node| (node.clone(), node.clone())).collect(),
            Options::These(these) => these.iter().map(shown).collect(),
        }
    }
}

/// Adds newly resolved questions to `truths`, and returns true if anything changed.
///
/// The right answer to a resolved question is normally final. In two cases it is read again until
/// the student has answered correctly:
///
/// * the question is about the current state (which node leads now?);
/// * the answer that was read from the run differs from the answer that the lab expects.
pub fn come_out(context: &Context, when: When, truths: &mut Truths) -> bool {
    let mut changed = false;
    for question in context.questions.iter() {
        let old = truths.get(&question.id);
        let is_unexpected =
            |old: &Truth| !question.is.is_empty() && question.right(context) != old.choice;
        let is_answered = |old: &Truth| context.answers.get(&question.id) == Some(&old.choice);
        if old.is_some_and(|old| !(old.plain || is_unexpected(old)) || is_answered(old)) {
            continue;
        }
        // If the student has not answered yet, do not resolve the question just because the step's
        // work is done. Keep waiting for the `after` condition, so that the student can still make
        // a prediction.
        let waits = question.after.is_some() && !context.answers.contains_key(&question.id);
        let when = if waits && when == When::Done { When::Acting } else { when };
        let truth = question
            .truth(context, when)
            .filter(|truth| old.is_none_or(|old| old.choice != truth.choice));
        if let Some(truth) = truth {
            let plain = truth.plain || old.is_some_and(|old| old.plain);
            truths.insert(question.id.clone(), Truth { plain, ..truth });
            changed = true;
        }
    }
    changed
}

/// Checks that the student's answer is the right answer. Every question gets this check
/// automatically. The check also passes while the solution is being shown, because no questions are
/// asked then.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(transparent)]
pub struct Predicted(pub String);

impl Evaluate for Predicted {
    fn evaluate(&self, context: &Context) -> CheckResult {
        if context.questions.iter().all(|question| question.id != self.0) {
            return CheckResult::new("predicted", true, "right");
        }
        let (passed, saw) = match (context.answers.get(&self.0), context.truths.get(&self.0)) {
            (None, _) => (false, "unanswered"),
            (Some(_), None) => (false, "open"),
            (Some(answer), Some(truth)) if truth.choice == *answer => (true, "right"),
            (Some(_), Some(_)) => (false, "wrong"),
        };
        CheckResult::new("predicted", passed, saw)
    }

    fn needs(&self, needs: &mut Needs) {
        needs.questions.push(self.0.clone());
    }
}
