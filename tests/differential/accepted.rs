//! The list of accepted differences. `accepted.txt` describes its own format.

use super::transcript::Difference;

/// The lines that may differ in the commands that match a pattern.
pub struct Entry<'a> {
    /// The row of `docs/real-differences.md` that explains the difference.
    pub topic: &'a str,
    command: &'a str,
    /// Whether the difference depends on timing, and so may be absent.
    is_optional: bool,
    lines: Vec<&'a str>,
}

pub fn parse(text: &str) -> Vec<Entry<'_>> {
    let (mut topic, mut entries) = ("", Vec::<Entry>::new());
    for line in text.lines().filter(|line| !line.is_empty()) {
        match line.split_once(' ').unwrap_or((line, "")) {
            ("#", _) => {}
            ("##", name) => topic = name,
            (mark @ ("$" | "?"), command) => {
                entries.push(Entry { topic, command, is_optional: mark == "?", lines: vec![] });
            }
            ("-" | "+", _) => entries.last_mut().unwrap().lines.push(line),
            _ => panic!("accepted.txt: a line must start with #, ##, $, ?, - or +: {line}"),
        }
    }
    entries
}

/// Matches a text against a pattern in which `…` stands for any text.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('…') else { return pattern == text };
    let Some(text) = text.strip_prefix(start) else { return false };
    (0..=text.len()).filter_map(|at| text.get(at..)).any(|end| matches(rest, end))
}

impl Entry<'_> {
    fn accepts(&self, difference: &Difference, line: &str) -> bool {
        matches(self.command, &difference.command)
            && self.lines.iter().any(|pattern| matches(pattern, line))
    }
}

/// Describes the differences that are not accepted, and the script's entries that are out of date.
pub fn problems(entries: &[Entry], script: &str, differences: &[Difference]) -> String {
    let mut text = String::new();
    for difference in differences {
        let is_new = |line: &&String| !entries.iter().any(|entry| entry.accepts(difference, line));
        let new: Vec<&str> = difference.lines.iter().filter(is_new).map(String::as_str).collect();
        if !new.is_empty() {
            text += &format!("$ {}\n{}\n\n", difference.command, new.join("\n"));
        }
    }
    let prefix = format!("{script}: ");
    for entry in entries.iter().filter(|e| !e.is_optional && e.command.starts_with(&prefix)) {
        let is_used = |d: &Difference| d.lines.iter().any(|line| entry.accepts(d, line));
        if !differences.iter().any(is_used) {
            text += &format!("This command no longer differs as listed: {}\n\n", entry.command);
        }
    }
    text
}
