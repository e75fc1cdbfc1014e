//! The lab engine: loads labs from YAML, runs them for a student, and checks the result.
//!
//! A lab is a folder with a `lab.yaml` (its behaviour) and one text file per language. The engine
//! has no code for any particular lab. It acts on the world with `Command`s and shell lines, and it
//! judges a step by the world's state, its events, the client port and the files on disk.
//!
//! Suggested reading order:
//!
//! * [`course`] defines a [`Lab`] and a [`Step`]. [`lab_yaml`] loads them, `lab_texts` adds the
//!   translations, `legacy` converts older files, and [`lint`] reports errors in them.
//! * [`check`] has the kinds of checks, and [`check::question`] the prediction questions.
//! * [`action`] has the actions that set up a step. [`typing`] has the commands that a student
//!   types, and [`solve`] runs them automatically.
//! * `diagnosis` recognises mistakes, and [`remedy`] says how to recover from them.
//! * [`text`] and [`vars`] hold translated texts and each student's own values. `variant` selects
//!   a student's version of a step.
//! * [`selector`] names a node by its role, and [`pattern`] matches events.
//! * [`stage`] is the engine's interface to the world. [`keeper_stage`] implements it for a running
//!   world, and `fake_stage` for tests.
//! * [`session`] is the state machine that guides a student through a lab. [`progress`] stores the
//!   result.
//! * [`evidence`] records what a passed step was judged from, and [`sealed_log`] stores those
//!   records in a hash chain.
//! * [`prove`] tests a lab automatically. [`record`] turns an author's shell session into a draft.
//!
//! The screen needs only [`Course`], [`Session::open`] and [`View`]. Reports and grades are
//! computed from the [`sealed_log`] in `crate::report`.

pub mod action;
pub mod check;
pub mod course;
mod diagnosis;
pub mod evidence;
#[cfg(test)]
mod fake_stage;
pub mod keeper_stage;
mod lab_texts;
pub mod lab_yaml;
mod legacy;
pub mod lint;
pub mod pattern;
pub mod progress;
pub mod prove;
pub(crate) mod real_machines;
pub mod record;
pub mod remedy;
mod reset;
pub mod right_answer;
pub mod sealed_log;
pub mod selector;
pub mod session;
pub mod solve;
mod source;
pub mod stage;
pub mod text;
pub mod typing;
pub(crate) mod variant;
pub mod vars;

pub use check::question::Question;
pub use course::{Course, Lab, Picture, Step};
pub use progress::Progress;
pub use session::{Session, View};
pub use stage::Stage;
pub use text::{Lang, Message, Text};

/// The JSON Schema of `lab.yaml`, for completion and validation in an editor.
pub const SCHEMA: &str = include_str!("../../labs/schema.json");
