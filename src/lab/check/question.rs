//! Questions: what a student says beforehand, and what then happened.
//!
//! A prediction is judged by what happened after it was asked, or not yet. It comes out once `after` holds, or, if the lab
//! does not say, once the step's own work is done; until then there is no verdict, whatever was chosen. How it came out
//! is read from the student's own run by `answer`; where no run can show it, `is` holds by the rules of the protocol. A
//! truth that came out stays, with its evidence, whatever the world does later.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Check, CheckResult, Context, Evaluate, Needs};
use crate::lab::right_answer::Fact;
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
    /// What may be chosen.
    pub options: Options,
    /// Why the right answer is right, in Markdown; shown when it has come out.
    #[serde(skip)]
    pub because: Text,
    /// What speaks against a wrong answer and names no right one, in Markdown.
    #[serde(skip)]
    pub against: Text,
    /// The right choice as the lab's author knows it: a machine that does the lab gives it. Empty if only the run tells.
    #[serde(default)]
    pub is: String,
    /// What must have happened before the answer can be known.
    pub after: Option<Check>,
    /// How the student's own run tells the answer; without it `is` holds.
    #[serde(default, with = "serde_yaml::with::singleton_map")]
    pub answer: Option<Fact>,
}

/// What may be chosen.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(from = "Written")]
pub enum Options {
    /// One of the Raft nodes.
    Nodes,
    /// One of these: (choice, its text; an empty text shows the choice itself).
    These(Vec<(String, Text)>),
}

/// The same as it is written.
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

/// How a question came out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Truth {
    /// The right choice.
    pub choice: String,
    /// What was seen that shows it.
    pub evidence: Message,
    /// Whether it could be seen from the step's beginning on, so that nobody had to predict it.
    pub plain: bool,
}

/// Question → how it came out.
pub type Truths = BTreeMap<String, Truth>;

/// How far a step is when questions are looked at.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum When {
    /// Nothing was done yet: what can be seen now needs no prediction.
    Begun,
    /// The student acts.
    Acting,
    /// Every check but those of questions holds.
    Done,
}

impl Question {
    /// How it came out, if it has.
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
        let told = self
            .answer
            .as_ref()
            .and_then(|fact| fact.evidence(context))
            .or(seen.and_then(CheckResult::shown));
        // What else was done in the run may give what nobody can choose.
        let is_odd = matches!(&self.options, Options::These(these) if these.iter().all(|(one, _)| context.fill(one) != choice));
        let choice = if is_odd && !self.is.is_empty() { self.right(context) } else { choice };
        let evidence = told.unwrap_or_else(|| Message::new("predicted.seen"));
        Some(Truth { choice, evidence, plain: when == When::Begun || self.asks_the_present() })
    }

    /// Whether it asks how things are while one answers, and not what comes of them.
    fn asks_the_present(&self) -> bool {
        self.after.is_none() && matches!(self.answer, Some(Fact::Node(_)))
    }

    /// The right choice as the author knows it, for this student and this world.
    pub fn right(&self, context: &Context) -> String {
        if self.options == Options::Nodes { context.name(&self.is) } else { context.fill(&self.is) }
    }

    /// The choices with their texts, in the language.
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

/// Adds what has come out by now to `truths`. Whether there is something new. What could be seen from the beginning on (who leads
/// now?) is as it is now, until somebody has said so; and so is what came out otherwise than it does by the lab's own commands.
pub fn come_out(context: &Context, when: When, truths: &mut Truths) -> bool {
    let mut news = false;
    for question in context.questions.iter() {
        let old = truths.get(&question.id);
        let is_odd = |old: &Truth| !question.is.is_empty() && question.right(context) != old.choice;
        let is_said = |old: &Truth| context.answers.get(&question.id) == Some(&old.choice);
        if old.is_some_and(|old| !(old.plain || is_odd(old)) || is_said(old)) {
            continue;
        }
        // Who answers before its time still predicts, though the work is done.
        let waits = question.after.is_some() && !context.answers.contains_key(&question.id);
        let when = if waits && when == When::Done { When::Acting } else { when };
        let truth = question
            .truth(context, when)
            .filter(|truth| old.is_none_or(|old| old.choice != truth.choice));
        if let Some(truth) = truth {
            let plain = truth.plain || old.is_some_and(|old| old.plain);
            truths.insert(question.id.clone(), Truth { plain, ..truth });
            news = true;
        }
    }
    news
}

/// The student's answer equals what came out in the student's own run. Every question has this check, whether or not the lab
/// writes it. Where nobody is asked there is nothing to answer.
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
