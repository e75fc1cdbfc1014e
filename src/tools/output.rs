//! Output of tools and commands: results go to standard output, and errors to standard error.

use std::fmt::Display;
use std::io::{IsTerminal, Write, stdout};
use std::process::ExitCode;
use std::sync::LazyLock;

use fluent_bundle::FluentValue;

use crate::diagram::width::plain;
use crate::i18n::Texts;
use crate::settings::Settings;

/// Writes to standard output, ignoring a closed pipe (`| head`). On a terminal, control characters
/// are replaced, so that a file name cannot send escape sequences.
pub fn say(text: &str) {
    let text = if stdout().is_terminal() { plain(text) } else { text.into() };
    let _ = stdout().write_all(text.as_bytes());
}

/// Returns the messages in the user's language. Inside a world there are no saved settings, so the
/// environment determines the language.
pub fn texts() -> &'static Texts {
    static TEXTS: LazyLock<Texts> = LazyLock::new(|| {
        if std::env::var_os("TERRARIUM_WORLD").is_some() {
            Texts::of_environment()
        } else {
            Settings::load().texts()
        }
    });
    &TEXTS
}

/// Returns the message `id` in the user's language, with its placeholders filled in.
pub fn told(id: &str, placeholders: &[(&str, &str)]) -> String {
    let placeholders: Vec<_> =
        placeholders.iter().map(|(name, text)| (*name, FluentValue::from(*text))).collect();
    texts().with(id, &placeholders)
}

/// Prints an error and returns its exit code.
pub fn fail(verb: &str, error: &impl Display, code: u8) -> ExitCode {
    eprintln!("{}: {}", format!("terrarium {verb}").trim_end(), plain(&error.to_string()));
    ExitCode::from(code)
}
