//! The table of all keys. The help is generated from it.
//!
//! In a lab, typing goes to the shell. A few keys are intercepted ([`Where::Typing`]), most of them
//! only at an empty prompt. All other keys need the prefix Esc, which applies to one action
//! ([`Where::Menu`]). The list of labs has no shell, so it needs no prefix ([`Where::List`]).

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::action::Verb;

/// The context in which a key applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Where {
    /// In the list of labs.
    List,
    /// In a lab, without the prefix.
    Typing,
    /// In a lab, after Esc.
    Menu,
}

impl Where {
    /// Returns the context's name in lower case. The message id of the context's description is
    /// `where-` followed by this name.
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }
}

/// One row of the table.
#[derive(Debug, Clone, Copy)]
pub struct Row {
    /// The context in which the keys apply.
    pub place: Where,
    /// The keys, any of which triggers the verb: `k`, `up`, `ctrl-l`.
    pub keys: &'static [&'static str],
    /// The operation that the keys trigger.
    pub verb: Verb,
}

const fn row(place: Where, keys: &'static [&'static str], verb: Verb) -> Row {
    Row { place, keys, verb }
}

use Where::{List, Menu, Typing};

const DIGITS: &[&str] = &["1", "2", "3", "4", "5", "6", "7", "8", "9", "0"];

/// Every key, in the order in which help shows them.
pub const TABLE: &[Row] = &[
    row(Typing, &["tab"], Verb::Take),
    row(Typing, DIGITS, Verb::Answer),
    row(Typing, &["?"], Verb::Help),
    row(Typing, &["esc", "ctrl-]"], Verb::Lend),
    row(Typing, &["pagedown"], Verb::PageDown),
    row(Typing, &["pageup"], Verb::PageUp),
    row(Typing, &["shift-pageup"], Verb::ShellUp),
    row(Typing, &["shift-pagedown"], Verb::ShellDown),
    row(Menu, &["c"], Verb::Check),
    row(Menu, &["h"], Verb::Hint),
    row(Menu, &["n"], Verb::Next),
    row(Menu, &["space"], Verb::Freeze),
    row(Menu, &["z"], Verb::Zoom),
    row(Menu, &["tab"], Verb::Turn),
    row(Menu, DIGITS, Verb::Node),
    row(Menu, &["K"], Verb::Kill),
    row(Menu, &["s"], Verb::Start),
    row(Menu, &["-"], Verb::Cut),
    row(Menu, &["+", "="], Verb::Heal),
    row(Menu, &["y"], Verb::Why),
    row(Menu, &["left", "right", "up", "down", "home", "pageup", "pagedown"], Verb::Time),
    row(Menu, &["t"], Verb::Decisive),
    row(Menu, &["v"], Verb::Violation),
    row(Menu, &["m"], Verb::Share),
    row(Menu, &["P"], Verb::Hall),
    row(Menu, &["u"], Verb::Undo),
    row(Menu, &["x"], Verb::Reset),
    row(Menu, &["W"], Verb::Solve),
    row(Menu, &["L"], Verb::Language),
    row(Menu, &["T"], Verb::Theme),
    row(Menu, &["ctrl-l"], Verb::Redraw),
    row(Menu, &["ctrl-z"], Verb::Suspend),
    row(Menu, &["?"], Verb::Help),
    row(Menu, &["q"], Verb::Back),
    row(List, &["enter"], Verb::Open),
    row(List, &["k", "up"], Verb::Up),
    row(List, &["j", "down"], Verb::Down),
    row(List, &["E"], Verb::Tell),
    row(List, &["R"], Verb::Report),
    row(List, &["L"], Verb::Language),
    row(List, &["T"], Verb::Theme),
    row(List, &["?"], Verb::Help),
    row(List, &["ctrl-l"], Verb::Redraw),
    row(List, &["ctrl-z"], Verb::Suspend),
    row(List, &["q", "ctrl-c"], Verb::Back),
];

/// Returns the verb for a key in a context.
pub fn find(place: Where, key: KeyEvent) -> Option<Verb> {
    let name = name(key);
    TABLE.iter().find(|r| r.place == place && r.keys.contains(&name.as_str())).map(|r| r.verb)
}

/// Returns the name of a key as the table spells it.
fn name(key: KeyEvent) -> String {
    let name = match key.code {
        // Terminals without the keyboard protocol report Ctrl-] as Ctrl-5.
        KeyCode::Char('5') if key.modifiers.contains(KeyModifiers::CONTROL) => "]".into(),
        KeyCode::Char(c) if c != ' ' => c.to_string(),
        other => other.to_string().to_lowercase().replace(' ', ""),
    };
    let held = |modifier| key.modifiers.contains(modifier);
    let letter = matches!(key.code, KeyCode::Char(_));
    match () {
        () if held(KeyModifiers::ALT) => format!("alt-{name}"),
        () if held(KeyModifiers::CONTROL) => format!("ctrl-{name}"),
        () if held(KeyModifiers::SHIFT) && !letter => format!("shift-{name}"),
        () => name,
    }
}

/// Returns the keys of a row for display: `Ctrl-L`, `Tab`, `1-9`.
pub fn shown(row: &Row) -> String {
    if row.keys == DIGITS {
        return "1-9".into();
    }
    row.keys.iter().map(|key| spelled(key)).collect::<Vec<_>>().join("  ")
}

fn spelled(key: &str) -> String {
    let upper = |word: &str| word[..1].to_uppercase() + &word[1..];
    match key {
        "pageup" => "PgUp".into(),
        "pagedown" => "PgDn".into(),
        "up" | "down" | "left" | "right" | "enter" | "esc" | "tab" | "space" | "home" => upper(key),
        _ => match key.split_once('-') {
            Some((held @ ("ctrl" | "shift"), key)) if key.len() == 1 => {
                format!("{}-{}", upper(held), key.to_uppercase())
            }
            Some((held @ ("ctrl" | "shift"), key)) => format!("{}-{}", upper(held), spelled(key)),
            _ => key.into(),
        },
    }
}

/// Returns the first key for a verb in a context, for display.
pub fn key_of(place: Where, verb: Verb) -> String {
    let row = TABLE.iter().find(|r| (r.place, r.verb) == (place, verb));
    row.map_or_else(String::new, |r| {
        shown(&Row { keys: if r.keys == DIGITS { DIGITS } else { &r.keys[..1] }, ..*r })
    })
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::{Menu, TABLE, Typing, Verb, find, key_of};
    use crate::i18n::Texts;
    use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

    #[test]
    fn keys_are_unique_and_described_in_both_languages() {
        let mut seen = HashSet::new();
        for row in TABLE {
            for key in row.keys {
                assert!(
                    seen.insert((row.place.name(), *key)),
                    "{key} twice in {}",
                    row.place.name()
                );
            }
            for language in ["en", "zh-CN"] {
                let texts = Texts::new(language);
                for id in
                    [format!("verb-{}", row.verb.name()), format!("where-{}", row.place.name())]
                {
                    assert!(texts.find(&id).is_some(), "{id} has no text in {language}");
                }
            }
        }
    }

    #[test]
    fn key_events_map_to_verbs_and_verbs_to_key_names() {
        let key = |code, modifiers| KeyEvent::new(code, modifiers);
        assert_eq!(find(Typing, key(KeyCode::Char('5'), KeyModifiers::CONTROL)), Some(Verb::Lend));
        assert_eq!(find(Typing, key(KeyCode::PageUp, KeyModifiers::SHIFT)), Some(Verb::ShellUp));
        assert_eq!(find(Menu, key(KeyCode::Char('K'), KeyModifiers::SHIFT)), Some(Verb::Kill));
        assert_eq!(find(Menu, key(KeyCode::Char('k'), KeyModifiers::NONE)), None);
        assert_eq!(
            [Verb::Answer, Verb::ShellUp, Verb::Lend].map(|v| key_of(Typing, v)),
            ["1-9", "Shift-PgUp", "Esc"]
        );
    }
}
