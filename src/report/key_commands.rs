//! Picks the commands that the short report shows.
//!
//! For each command that the step asks for, the most similar command that the student ran becomes a
//! key command. Typos, repetitions and unrelated commands are therefore left out.

use super::story::Command;

/// The lowest similarity at which a command counts as the one that the step asks for.
const THRESHOLD: f64 = 0.5;
/// How many of the last commands are shown if the student solved the step in their own way.
const FALLBACK: usize = 3;

/// Sets `is_key` on the key commands. `expected` lists the step's own commands.
pub(super) fn mark(commands: &mut [Command], expected: &[String]) {
    for line in expected {
        let unused = commands.iter_mut().filter(|command| !command.is_key && !command.is_slip);
        let rated = unused.map(|command| (similarity(line, &command.typed.line), command));
        // If several commands are equally similar, take the last successful one, because that is
        // the attempt that worked.
        let best =
            rated.filter(|(rating, _)| *rating >= THRESHOLD).max_by(|(a, first), (b, second)| {
                a.total_cmp(b).then(first.succeeded.cmp(&second.succeeded))
            });
        if let Some((_, command)) = best {
            command.is_key = true;
        }
    }
    if !commands.iter().any(|command| command.is_key) {
        let last =
            commands.iter_mut().rev().filter(|command| !command.is_slip && !expected.is_empty());
        last.take(FALLBACK).for_each(|command| command.is_key = true);
    }
}

/// Returns the share of words that two command lines have in common, from 0 to 1.
fn similarity(expected: &str, typed: &str) -> f64 {
    fn words(line: &str) -> Vec<&str> {
        // A trailing comment is not part of the command.
        let line = line.split("  #").next().unwrap_or(line);
        let words = line.split(|c: char| c.is_whitespace() || ";,'\"".contains(c));
        words.filter(|word| !["", "sudo"].contains(word)).collect()
    }
    let (expected, mut typed) = (words(expected), words(typed));
    let total = expected.len() + typed.len();
    let is_typed = |word: &&&str| {
        typed.iter().position(|it| it == *word).map(|at| typed.swap_remove(at)).is_some()
    };
    2.0 * expected.iter().filter(is_typed).count() as f64 / total.max(1) as f64
}
