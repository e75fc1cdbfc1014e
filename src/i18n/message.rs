//! A message that is identified by its id and translated only when it is shown.

use std::fmt;

use fluent_bundle::FluentValue;
use serde::{Deserialize, Serialize};

use super::Texts;

/// A Fluent message id with its arguments. `Display` renders it in the user's language.
///
/// A typed error implements `Display` by building a `Message`, so no code needs to match on the
/// wording of an error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    id: String,
    args: Vec<(String, Argument)>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum Argument {
    Text(String),
    Count(u64),
    Message(Message),
}

impl Message {
    /// Creates a message without arguments.
    pub fn new(id: &str) -> Self {
        Self { id: id.into(), args: Vec::new() }
    }

    /// Adds a text argument.
    #[must_use]
    pub fn with(self, name: &str, value: impl fmt::Display) -> Self {
        self.argument(name, Argument::Text(value.to_string()))
    }

    /// Adds a numeric argument, which can select a plural form.
    #[must_use]
    pub fn count(self, name: &str, value: u64) -> Self {
        self.argument(name, Argument::Count(value))
    }

    /// Adds an argument that is itself translated, such as the cause of an error.
    #[must_use]
    pub fn nested(self, name: &str, value: Self) -> Self {
        self.argument(name, Argument::Message(value))
    }

    fn argument(mut self, name: &str, value: Argument) -> Self {
        self.args.push((name.into(), value));
        self
    }

    /// Returns the Fluent id.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Renders the message in the language of `texts`.
    pub fn render(&self, texts: &Texts) -> String {
        let value = |argument: &Argument| match argument {
            Argument::Text(text) => FluentValue::from(text.clone()),
            Argument::Count(count) => FluentValue::from(*count),
            Argument::Message(message) => FluentValue::from(message.render(texts)),
        };
        let args: Vec<_> = self.args.iter().map(|(name, arg)| (&**name, value(arg))).collect();
        texts.with(&self.id, &args)
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(&super::current()))
    }
}

impl std::error::Error for Message {}
