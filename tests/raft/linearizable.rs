//! Checks that the history of one key is linearizable (Herlihy and Wing 1990): there is an order in
//! which each operation takes effect between its call and its return, and in which a single copy
//! would give the same replies.
//!
//! In general this needs a search. Here clients append unique letters to a string, so the final
//! value *is* the order of all writes, and each reply shows its position in that order. It remains
//! to check real-time order: if operation A returned before operation B was called, B must not be
//! ordered before A.

/// An operation on the key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Op {
    /// Replies with the value.
    Get,
    /// Adds a letter; replies with the new length.
    Append(char),
}

/// The reply to an operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Got {
    Value(String),
    Length(usize),
}

/// One operation, with its call time and its return. If it never returned, it may or may not have
/// taken effect.
#[derive(Debug, Clone)]
pub struct Call {
    pub op: Op,
    pub called: u64,
    pub returned: Option<(u64, Got)>,
}

/// Checks the history of a key whose final value is `last`. Returns the first violation.
pub fn check(history: &[Call], last: &str) -> Result<(), String> {
    let letters: Vec<char> = last.chars().collect();
    if let Some(twice) = letters.iter().find(|a| letters.iter().filter(|b| a == b).count() > 1) {
        return Err(format!("{twice} was applied twice"));
    }
    let mut placed = Vec::new();
    for call in history {
        if let Some(place) = place(call, &letters)? {
            placed.push((place, call));
        }
    }
    for (a, first) in &placed {
        for (b, second) in &placed {
            if first.returned.as_ref().is_some_and(|(at, _)| *at < second.called) && a > b {
                return Err(format!(
                    "{first:?} had returned when {second:?} was called, yet that takes effect before it"
                ));
            }
        }
    }
    Ok(())
}

/// Returns a call's position in the linearization, which is the number of appends up to that call.
/// A read is ordered after the last append that it saw. Returns `None` if the call never returned
/// and had no effect.
fn place(call: &Call, letters: &[char]) -> Result<Option<(usize, bool)>, String> {
    match (&call.op, &call.returned) {
        (Op::Get, None) => Ok(None),
        (Op::Get, Some((_, Got::Value(value)))) => {
            let seen: Vec<char> = value.chars().collect();
            let prefix = letters.starts_with(&seen);
            prefix
                .then_some(Some((seen.len(), true)))
                .ok_or_else(|| format!("{call:?} saw what never was"))
        }
        (Op::Append(letter), returned) => {
            match (letters.iter().position(|l| l == letter), returned) {
                (None, None) => Ok(None),
                (None, Some(_)) => Err(format!("{call:?} was acknowledged and lost")),
                (Some(i), Some((_, got))) if *got != Got::Length(i + 1) => {
                    Err(format!("{call:?} took effect at {}", i + 1))
                }
                (Some(i), _) => Ok(Some((i + 1, false))),
            }
        }
        (Op::Get, Some(_)) => Err(format!("{call:?} gave no value")),
    }
}

mod tests {
    use super::*;

    fn call(op: Op, called: u64, returned: Option<(u64, Got)>) -> Call {
        Call { op, called, returned }
    }

    fn read(at: u64, text: &str) -> Call {
        call(Op::Get, at, Some((at + 1, Got::Value(text.into()))))
    }

    /// The checker detects a stale read, a lost write and a write that was applied twice.
    #[test]
    fn stale_reads_and_lost_and_doubled_writes_are_found() {
        let write = call(Op::Append('a'), 1, Some((2, Got::Length(1))));
        assert_eq!(check(&[write.clone(), read(3, "a")], "a"), Ok(()));
        assert!(check(&[write.clone(), read(3, "")], "a").is_err(), "stale");
        assert!(check(std::slice::from_ref(&write), "").is_err(), "lost");
        assert!(check(&[write], "aa").is_err(), "doubled");
    }

    /// An unanswered write may take effect at any time or never, but must not disappear once seen.
    #[test]
    fn a_write_without_an_answer_may_be_seen_or_not() {
        let lost = call(Op::Append('a'), 1, None);
        assert_eq!(check(&[lost.clone(), read(3, ""), read(5, "a")], "a"), Ok(()));
        assert_eq!(check(&[lost.clone(), read(3, "")], ""), Ok(()));
        assert!(check(&[lost, read(3, "a"), read(5, "")], "a").is_err(), "it came and went");
    }
}
