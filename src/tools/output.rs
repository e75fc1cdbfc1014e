//! What tools and verbs say to the person: results on standard output, one line of a failure on standard error.

use std::fmt::Display;
use std::io::{IsTerminal, Write, stdout};
use std::process::ExitCode;
use std::sync::LazyLock;

use fluent_bundle::FluentValue;

use crate::diagram::width::plain;
use crate::i18n::Texts;
use crate::settings::Settings;

/// Writes to standard output; a reader that went away (`| head`) is no failure. On a terminal no name does more than to be read.
pub fn say(text: &str) {
    let text = if stdout().is_terminal() { plain(text) } else { text.into() };
    let _ = stdout().write_all(text.as_bytes());
}

/// The texts of the person's language: the one that was chosen; inside a world nobody has chosen any.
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

/// The text of this name in the person's language, with its blanks filled in.
pub fn told(id: &str, blanks: &[(&str, &str)]) -> String {
    let blanks: Vec<_> =
        blanks.iter().map(|(name, text)| (*name, FluentValue::from(*text))).collect();
    texts().with(id, &blanks)
}

/// Prints the one line of a failure and gives its exit code.
pub fn fail(verb: &str, error: &impl Display, code: u8) -> ExitCode {
    eprintln!("{}: {}", format!("terrarium {verb}").trim_end(), plain(&error.to_string()));
    ExitCode::from(code)
}
