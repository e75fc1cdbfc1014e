//! Explains a failed command that contains a full-width character.
//!
//! A Chinese input method produces `＞`, `｜` and the ideographic space. They look like their ASCII
//! forms, but the shell treats them as ordinary letters.

use crate::diagram::width::{columns, plain};
use crate::files::typed::ascii_form;
use crate::i18n::Texts;

/// How many characters of the command are quoted on each side of the full-width one.
const CONTEXT: usize = 30;

/// A full-width character in a command, with the text around it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct FullWidth {
    before: String,
    found: char,
    after: String,
    ascii: char,
}

impl FullWidth {
    /// Returns the first full-width character outside quotes. If there is none, returns the first
    /// one inside quotes.
    pub fn find(command: &str) -> Option<Self> {
        let (mut quote, mut candidates) = (None, Vec::new());
        for (at, c) in command.char_indices() {
            match (quote, c) {
                (None, '\'' | '"') => quote = Some(c),
                (Some(open), _) if open == c => quote = None,
                _ => candidates.extend(ascii_form(c).map(|ascii| (quote.is_some(), at, c, ascii))),
            }
        }
        let (_, at, found, ascii) = candidates.into_iter().min()?;
        let is_on_line = |c: &char| *c != '\n';
        let before: Vec<char> =
            command[..at].chars().rev().take_while(is_on_line).take(CONTEXT).collect();
        let after: String =
            command[at..].chars().skip(1).take_while(is_on_line).take(CONTEXT).collect();
        let printable = |text: &str| plain(text).replace('\t', " ");
        let before = printable(&before.into_iter().rev().collect::<String>());
        Some(Self { before, found, after: printable(&after), ascii })
    }

    /// Returns the explanation below the command, with carets under the character.
    pub fn underlined(&self, texts: &Texts) -> String {
        let Self { before, found, after, .. } = self;
        let indent = " ".repeat(columns(before));
        let carets = "^".repeat(columns(&found.to_string()));
        format!("  {before}{found}{after}\n  {indent}{carets}\n{}", self.explanation(texts))
    }

    fn explanation(&self, texts: &Texts) -> String {
        let id = if self.ascii == ' ' { "full-width-space" } else { "full-width-character" };
        let args = [
            ("found", self.found.to_string().into()),
            ("code", format!("U+{:04X}", u32::from(self.found)).into()),
            ("ascii", self.ascii.to_string().into()),
        ];
        texts.with(id, &args)
    }
}
