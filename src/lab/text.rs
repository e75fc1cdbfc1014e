//! Translated lab texts and their placeholders.
//!
//! A text is written once per language in the lab's folder, and the code refers to it by key. A
//! placeholder `{name}` is filled when the text is shown: with an argument of the message, with one
//! of the student's values ([`super::vars`]), or with the node that a selector finds (`{leader}`,
//! `{was:leader}`).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use crate::i18n::Lang;

/// Renders one of the program's own messages in the user's language: `tr!("id", name = value)`.
macro_rules! tr {
    ($id:expr $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::i18n::Message::new($id)$(.with(stringify!($name), &$value))*.to_string()
    };
}
pub(crate) use tr;

/// Quotes a word for `sh`, unless it needs no quotes.
pub(crate) fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/._-".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.into()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// One text in every language that has it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Text(BTreeMap<Lang, String>);

impl Text {
    /// Sets the text of one language.
    pub fn set(&mut self, lang: Lang, text: &str) {
        self.0.insert(lang, text.trim_end().to_owned());
    }

    /// Returns the unfilled text in `lang`, or else in any language. Empty if there is none.
    pub fn get(&self, lang: Lang) -> &str {
        self.0.get(&lang).or_else(|| self.0.values().next()).map_or("", String::as_str)
    }

    /// Returns true if the text exists in this language.
    pub fn has(&self, lang: Lang) -> bool {
        self.0.get(&lang).is_some_and(|text| !text.trim().is_empty())
    }

    /// Returns true if no language has the text.
    pub fn is_empty(&self) -> bool {
        Lang::ALL.iter().all(|lang| !self.has(*lang))
    }
}

/// The key of a text and the values for its placeholders.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The text's key: `one_leader.none`, or a key of the step's own `says`.
    pub key: String,
    /// The values, by placeholder name.
    pub args: BTreeMap<String, String>,
}

impl Message {
    /// Creates a message without arguments.
    pub fn new(key: impl Into<String>) -> Self {
        Self { key: key.into(), args: BTreeMap::new() }
    }

    /// Adds an argument.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.args.insert(name.into(), value.to_string());
        self
    }
}

/// Replaces each `{name}` in `text` with `find("name")`. Unknown placeholders are left as they are.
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

/// Renders a check's message for a lab author, without the step's own texts.
pub fn plain_words(message: &Message) -> String {
    type Kinds = BTreeMap<String, BTreeMap<String, String>>;
    let file = match crate::i18n::current().lang() {
        Lang::En => include_str!("../../labs/checks.en.yaml"),
        Lang::ZhCn => include_str!("../../labs/checks.zh-CN.yaml"),
    };
    let kinds: Kinds = serde_yaml::from_str(file).unwrap_or_default();
    let words = |key: &str| key.split_once('.').and_then(|(kind, word)| kinds.get(kind)?.get(word));
    let text = message.key.split('|').find_map(words).unwrap_or(&message.key);
    fill(text, &|name| message.args.get(name).cloned())
}

/// Shortens the error of a failed setup to one line. The script and its output can be long, and the
/// student did not write them.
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

    /// Unknown placeholders and all other text, including Chinese, are left unchanged.
    #[test]
    fn placeholders_are_filled() {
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
