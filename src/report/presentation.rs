//! The choices that the student and the course make about how the report is presented. None of
//! these choices changes a grade.

use serde::{Deserialize, Serialize};

use super::course_file::{CoverDetails, Weights};
use crate::lab::evidence::Page;

/// How a submission is presented. It is stored in the submission's cover record.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Presentation {
    pub cover: CoverDetails,
    /// The weights that the report applies when it shows points. Empty if every lab is worth its
    /// full points.
    pub weights: Weights,
    pub commands: Vec<CommandChoice>,
    /// Steps that were passed a second time. The page shows these instead of the first pass.
    pub redone: Vec<Page>,
}

/// The student's decision to show or hide one command of a step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CommandChoice {
    pub lab: String,
    pub step: String,
    pub line: String,
    pub shown: bool,
}

impl Presentation {
    /// Returns the student's decision about a command, if they made one.
    pub fn choice(&self, lab: &str, step: &str, line: &str) -> Option<bool> {
        let is_it = |choice: &&CommandChoice| {
            (&*choice.lab, &*choice.step, &*choice.line) == (lab, step, line)
        };
        self.commands.iter().rfind(is_it).map(|choice| choice.shown)
    }
}
