//! The data model of a course: labs, steps and their texts.
//!
//! These are plain values. [`super::lab_yaml`] loads them and [`super::session`] runs them.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use serde::Deserialize;

use super::action::Action;
use super::check::Check;
use super::check::question::Question;
use super::text::{Lang, Message, Text};
use super::typing::ToType;
use super::vars::Choice;

/// The built-in labs that answer the homework. They are graded if there is no course file.
pub(crate) const HOMEWORK: [&str; 7] = [
    "raft-election-replication",
    "raft-partition-safety",
    "union-file-system",
    "how-glusterfs-works",
    "glusterfs-fault-tolerance",
    "volume-in-container",
    "lxc-image-service",
];

/// An ordered list of labs.
#[derive(Debug, Clone, Default)]
pub struct Course {
    pub labs: Vec<Arc<Lab>>,
    /// A one-line error for each lab that could not be loaded.
    pub broken: Vec<String>,
}

/// A lab.
#[derive(Debug, Clone, PartialEq)]
pub struct Lab {
    /// The name of its folder.
    pub id: String,
    /// Its sort key in the list of labs.
    pub order: u32,
    /// Its title.
    pub title: Text,
    /// Its introduction, in Markdown.
    pub about: Text,
    /// The homework question that the lab answers. The report is organised by these questions.
    pub asks: Text,
    /// The essay prompt, in Markdown. Empty if the lab has no essay.
    pub explain: Text,
    /// Whether it is a built-in lab that goes beyond the homework, and the student's course does
    /// not ask for it.
    pub is_optional: bool,
    /// Whether it runs only on real systems, because Terrarium has no model of its subject.
    pub is_real_only: bool,
    /// The world that it needs.
    pub stage: StageNeeds,
    /// The diagram to show from the start. By default, the screen shows any diagram that has
    /// content.
    pub picture: Option<Picture>,
    /// The variables whose values differ between students.
    pub vars: BTreeMap<String, Choice>,
    pub steps: Vec<Step>,
    /// The version of the lab: a digest of `lab.yaml`. Changing the texts does not change it.
    pub edition: String,
    /// Earlier versions of `lab.yaml`. A student's work is graded against the version that the
    /// student used.
    pub earlier: Vec<Edition>,
    /// A notice for each of its files whose encoding had to be guessed.
    pub notices: Vec<String>,
    /// The messages of the check kinds, by key.
    pub words: Arc<BTreeMap<String, Text>>,
}

/// An earlier `lab.yaml` from the lab's `editions` folder. Only grading needs it, so it is parsed on
/// first use.
#[derive(Debug, Clone, PartialEq)]
pub struct Edition {
    pub(super) digest: String,
    pub(super) text: String,
    pub(super) parsed: OnceLock<Option<Arc<Lab>>>,
}

/// One version of a step.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Variant {
    pub id: String,
    /// The step, with the variant's setup, checks, commands and texts added.
    pub step: Step,
}

/// The diagram that the screen shows for a lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs)]
pub enum Picture {
    Cluster,
    Union,
    Volume,
    Container,
}

/// The world that a lab needs.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StageNeeds {
    /// The number of Raft nodes.
    #[serde(default)]
    pub nodes: usize,
    /// The speed of the world's clocks while a student works.
    #[serde(default = "full_speed")]
    pub speed: f64,
    /// The speed of the clocks during `terrarium lab test`.
    #[serde(default = "full_speed")]
    pub test_speed: f64,
}

impl Default for StageNeeds {
    /// A storage world: no Raft nodes, and clocks at full speed.
    fn default() -> Self {
        Self { nodes: 0, speed: full_speed(), test_speed: full_speed() }
    }
}

fn full_speed() -> f64 {
    1.0
}

/// A step of a lab.
#[derive(Debug, Clone, PartialEq)]
pub struct Step {
    /// Its name within the lab.
    pub id: String,
    /// Its title.
    pub title: Text,
    /// What to do and where to look, in Markdown.
    pub goal: Text,
    /// Hints, from the most general to the most specific.
    pub hints: Vec<Text>,
    /// The explanation shown when the step is passed, in Markdown.
    pub debrief: Text,
    /// The step's own messages, by key.
    pub says: BTreeMap<String, Text>,
    /// The points that it is worth.
    pub points: u32,
    /// Whether the diagram slows down briefly at key events, such as an election.
    pub lingers: bool,
    /// If these checks already pass, the step starts without its setup.
    pub ready: Vec<Check>,
    /// Brings the world from any state to the step's starting state.
    pub setup: Vec<Action>,
    /// The commands to type, in order. Those that the student must work out come last.
    pub lines: Vec<ToType>,
    /// The questions to answer before acting.
    pub predict: Arc<Vec<Question>>,
    /// The postconditions: the step is passed when all of them hold.
    pub checks: Vec<Check>,
    /// Known mistakes.
    pub mistakes: Vec<Mistake>,
    /// Fault-injection verbs of the `lab` command (`cut`, `hold`, `drop`, `pause`, `freeze`) that
    /// the student may use in this step. Using such a verb is otherwise reported as a mistake,
    /// unless the step's own commands use it.
    pub allow: Vec<String>,
    /// Whether the step depends on state that is lost when the world closes, such as a tmpfs.
    pub volatile: bool,
    /// The solution of a step in the first lab format, in which the `solve` key listed actions
    /// instead of commands.
    pub solution: Vec<Action>,
    /// Whether the step only states a goal. The guide then never suggests a command.
    pub is_challenge: bool,
    /// The feature of the model that the step needs. Such a step is skipped on real systems.
    pub model_only: Option<ModelOnly>,
    /// Other complete solutions, which only `terrarium lab test` uses.
    pub(crate) alternatives: Vec<Vec<ToType>>,
    /// The versions of the step. If there are any, use [`Step::for_student`] to get the one that
    /// applies.
    pub(crate) variants: Vec<Variant>,
}

/// A feature that Terrarium's models have and real systems lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ModelOnly {
    /// Slowing or freezing the clocks.
    SlowMotion,
    /// The trace of a request through a volume's translators.
    RequestTrace,
}

/// A mistake that students make.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mistake {
    /// The condition that identifies it.
    pub when: Check,
    /// The key of the step's message that explains it.
    pub say: String,
    /// Whether the message appears as soon as the mistake is detected. Otherwise it appears after a
    /// failed check.
    #[serde(default)]
    pub at_once: bool,
    /// The actions with which `terrarium lab test` makes the mistake.
    #[serde(default)]
    pub make: Vec<Action>,
    /// The command that repairs the mistake. The screen offers it as the next command.
    pub fix: Option<String>,
    /// Whether the mistake can only be repaired by restarting the step.
    #[serde(default)]
    pub restart: bool,
    /// Whether the message already states the remedy, as it does in older labs.
    #[serde(skip)]
    pub states_remedy: bool,
}

impl Course {
    /// Returns the lab with this id.
    pub fn lab(&self, id: &str) -> Option<&Arc<Lab>> {
        self.labs.iter().find(|lab| lab.id == id)
    }
}

impl Step {
    /// Returns true if the step lists this `lab` verb under `allow`, or uses the verb in its setup
    /// or its commands.
    pub fn does(&self, verb: &str) -> bool {
        let setup = self
            .setup
            .iter()
            .filter_map(|action| if let Action::Run(line) = action { Some(&line.0) } else { None });
        setup
            .chain(self.lines.iter().map(|one| &one.line))
            .chain(&self.allow)
            .any(|line| line.split(' ').any(|word| word == verb))
    }

    /// Returns the `after` conditions of its commands and questions.
    pub fn afters(&self) -> impl Iterator<Item = &Check> {
        let lines = self.lines.iter().filter_map(|line| line.after.as_ref());
        lines.chain(self.predict.iter().filter_map(|question| question.after.as_ref()))
    }
}

impl Lab {
    /// Returns the total points of its steps.
    pub fn points(&self) -> u32 {
        self.steps.iter().map(|step| step.points).sum()
    }

    /// Renders a message. The key is looked up first in the step's own texts and then in the
    /// messages of the check kinds. A key may list alternatives separated by `|`; the first
    /// alternative that has a text is used. A message without a text is rendered as its key.
    pub fn say(&self, step: &Step, message: &Message, lang: Lang) -> String {
        let text = message
            .key
            .split('|')
            .find_map(|key| step.says.get(key).or_else(|| self.words.get(key)));
        let text = text.map_or(message.key.as_str(), |text| text.get(lang));
        // Names of states, such as `down`, are translated too.
        let word = |value: &String| {
            self.words
                .get(&format!("is.{value}"))
                .map_or(value.clone(), |text| text.get(lang).into())
        };
        let is = |name: &str| ["state", "rule", "wanted", "how"].contains(&name);
        super::text::fill(text, &|name| {
            message.args.get(name).map(|value| if is(name) { word(value) } else { value.clone() })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Course;
    use crate::lab::Lang;
    use crate::lab::lint::missing_texts;

    /// The built-in labs load, and every text exists in every language.
    #[test]
    fn the_built_in_labs_are_complete() {
        let course = Course::lint(None).unwrap();
        assert_eq!((course.labs.is_empty(), &course.broken[..]), (false, &[][..]));
        for lab in &course.labs {
            for lang in Lang::ALL {
                assert_eq!(
                    missing_texts(lab, lang),
                    Vec::<String>::new(),
                    "{} in {}",
                    lab.id,
                    lang.tag()
                );
            }
        }
    }

    #[test]
    fn a_lab_is_worth_a_hundred_points() {
        for lab in &Course::built_in().labs {
            assert_eq!(lab.points(), 100, "{}", lab.id);
        }
    }
}
