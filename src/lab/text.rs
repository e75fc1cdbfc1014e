//! Texts in the course's languages, and the holes in them.
//!
//! A text is written once per language in the lab's folder; the code knows it by a key. Holes are written `{name}` and
//! filled when the text is shown: with a message's own arguments, with the student's own names and numbers
//! ([`super::vars`]), or with a machine that a selector finds (`{leader}`, `{was:leader}`).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use crate::i18n::Lang;

/// One text in every language that has it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Text(BTreeMap<Lang, String>);

impl Text {
    /// Sets the text of one language.
    pub fn set(&mut self, lang: Lang, text: &str) {
        self.0.insert(lang, text.trim_end().to_owned());
    }

    /// The text with its holes, in `lang` or else in any language; empty if there is none.
    pub fn get(&self, lang: Lang) -> &str {
        self.0.get(&lang).or_else(|| self.0.values().next()).map_or("", String::as_str)
    }

    /// Whether this language has the text.
    pub fn has(&self, lang: Lang) -> bool {
        self.0.get(&lang).is_some_and(|text| !text.trim().is_empty())
    }

    /// Whether no language has the text.
    pub fn is_empty(&self) -> bool {
        Lang::ALL.iter().all(|lang| !self.has(*lang))
    }
}

/// Something to say: the key of a text and what fills its holes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The text's key: `one_leader.none`, or a key of the step's own `says`.
    pub key: String,
    /// Hole → filling.
    pub args: BTreeMap<String, String>,
}

impl Message {
    /// A message without arguments.
    pub fn new(key: impl Into<String>) -> Self {
        Self { key: key.into(), args: BTreeMap::new() }
    }

    /// The message with one more argument.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.args.insert(name.into(), value.to_string());
        self
    }
}

/// Fills the holes of `text`: `{name}` becomes `find("name")`; a hole that nothing fills stays as it is.
pub fn fill(text: &str, find: &dyn Fn(&str) -> Option<String>) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(open) = rest.find('{') {
        out.push_str(&rest[..open]);
        rest = &rest[open..];
        let Some(close) = rest.find('}') else { break };
        match find(&rest[1..close]) {
            Some(filling) => out.push_str(&filling),
            None => out.push_str(&rest[..=close]),
        }
        rest = &rest[close + 1..];
    }
    out + rest
}

/// What a check says to an author: in English, with no text of a step's own.
pub fn plain_words(message: &Message) -> String {
    type Kinds = BTreeMap<String, BTreeMap<String, String>>;
    let kinds: Kinds =
        serde_yaml::from_str(include_str!("../../labs/checks.en.yaml")).unwrap_or_default();
    let words = |key: &str| key.split_once('.').and_then(|(kind, word)| kinds.get(kind)?.get(word));
    let text = message.key.split('|').find_map(words).unwrap_or(&message.key);
    fill(text, &|name| message.args.get(name).cloned())
}

/// Why a setup failed, in one line: its script is long, and so may be what it says; who reads this did not write it.
pub fn in_brief(why: &str) -> String {
    let brief = |(i, part): (usize, &str)| match part.char_indices().nth(30) {
        Some((end, _)) if i % 2 == 1 => part[..end].replace('\n', " ") + "…",
        _ => part.into(),
    };
    let why = why.split('`').enumerate().map(brief).collect::<Vec<_>>().join("`");
    why.lines().next().unwrap_or_default().into()
}

#[cfg(test)]
mod tests {
    use super::{Lang, Text, fill};

    /// Holes with a filling are filled, all else is left as it was written, Chinese included.
    #[test]
    fn holes_are_filled() {
        let find = |name: &str| (name == "leader").then(|| "n3".to_owned());
        assert_eq!(fill("杀掉 {leader}：`kill {pid}` {", &find), "杀掉 n3：`kill {pid}` {");
    }

    /// A missing translation falls back to a language that has the text, string by string.
    #[test]
    fn a_missing_translation_falls_back() {
        let mut text = Text::default();
        assert!(text.is_empty());
        text.set(Lang::En, "hello\n");
        assert_eq!(
            (text.get(Lang::ZhCn), text.has(Lang::ZhCn), text.has(Lang::En)),
            ("hello", false, true)
        );
    }
}
