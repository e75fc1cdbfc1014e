//! Picks the commands that the short report shows.
//!
//! For each command that the step asks for, the most similar command that the student ran becomes a
//! key command. Typos, repetitions and unrelated commands are therefore left out.

use super::story::Command;

/// The lowest similarity at which a command counts as the one that the step asks for.
const THRESHOLD: f64 = 0.5;
/// How many of the last commands are shown if the student solved the step in their own way.
const FALLBACK: usize = 3;
/// How many of the last commands of a challenge are shown.
const OWN_SOLUTION: usize = 8;

/// Sets `is_key` on the last commands of a challenge, which has no expected commands.
pub(super) fn mark_own_solution(commands: &mut [Command]) {
    let last = commands.iter_mut().rev().filter(|command| !command.is_slip);
    last.take(OWN_SOLUTION).for_each(|command| command.is_key = true);
}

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

/// Returns how similar the typed line, or its best `;`-separated part, is to the expected command.
fn similarity(expected: &str, typed: &str) -> f64 {
    let parts = typed.split(';').chain([typed]);
    parts.map(|part| shared_words(expected, part)).fold(0.0, f64::max)
}

/// Returns the share of words that two command lines have in the same order, from 0 to 1.
fn shared_words(expected: &str, typed: &str) -> f64 {
    fn words(line: &str) -> Vec<&str> {
        // A trailing comment is not part of the command.
        let line = line.split("  #").next().unwrap_or(line);
        let words = line.split(|c: char| c.is_whitespace() || ";,'\"".contains(c));
        words.filter(|word| !["", "sudo"].contains(word)).collect()
    }
    let (expected, typed) = (words(expected), words(typed));
    // `longest[n]` is the longest common subsequence with the first n expected words.
    let mut longest = vec![0_u32; expected.len() + 1];
    for word in &typed {
        let before = longest.clone();
        for (n, wanted) in expected.iter().enumerate() {
            longest[n + 1] =
                if word == wanted { before[n] + 1 } else { longest[n].max(before[n + 1]) };
        }
    }
    2.0 * f64::from(longest[expected.len()]) / (expected.len() + typed.len()).max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::similarity;

    #[test]
    fn the_corrected_command_beats_one_with_swapped_arguments() {
        let expected = "lab cut --from n2 --to n1";
        assert_eq!(similarity(expected, "lab heal; lab cut --from n2 --to n1"), 1.0);
        assert!(similarity(expected, "lab cut --from n1 --to n2") < 0.7);
    }
}
