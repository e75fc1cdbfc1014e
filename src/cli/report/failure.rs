//! The error type of the homework commands.

use std::fmt::Display;
use std::process::ExitCode;

use crate::files::FileError;
use crate::i18n::Message;
use crate::report::printable;
use crate::tools::output::fail;

pub(in crate::cli) const USAGE: u8 = 2;
/// The exit code for an operation that this host does not support.
pub(in crate::cli) const CANNOT: u8 = 3;
pub(in crate::cli) const INVALID_LAB: u8 = 4;

/// A message for the user, with the exit code.
#[derive(Debug)]
pub(in crate::cli) struct Failure {
    pub why: Message,
    pub code: u8,
}

impl Failure {
    pub fn new(why: Message, code: u8) -> Self {
        Self { why, code }
    }

    /// Wraps an error that is already text.
    pub fn verbatim(why: impl Display, code: u8) -> Self {
        Self::new(Message::new("report-verbatim").with("text", why), code)
    }

    pub fn with_code(self, code: u8) -> Self {
        Self { code, ..self }
    }

    /// Prints the message and returns the exit code.
    pub fn report(&self, verb: &str) -> ExitCode {
        fail(verb, &printable(&self.why.to_string()), self.code)
    }
}

impl From<Message> for Failure {
    fn from(why: Message) -> Self {
        Self::new(why, 1)
    }
}

impl From<FileError> for Failure {
    fn from(error: FileError) -> Self {
        error.message().into()
    }
}

/// Prints a message on standard error.
pub(in crate::cli) fn warn(message: &Message) {
    eprintln!("{}", printable(&message.to_string()));
}
