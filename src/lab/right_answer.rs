//! The ways to read the answer to a question from the student's own run.

pub use super::check::fact::{Binding, Fact, Request, RoleOf, ServedName};
