//! The commands that a step lists for the student, and the checklist that tracks them.
//!
//! The screen displays the commands under `do`, and `terrarium lab test` runs the same ones, so
//! every displayed command has been tested. A selector such as `{leader}` in a command means the
//! node that had that role when the step began. The student has to work out the commands under
//! `solve`, which appear only when the student asks for the solution.
//!
//! The checklist only guides the student: the step's `checks` alone decide whether the step is
//! passed. A command that has a postcondition (its `done` key) is ticked while that condition
//! holds, whatever the student typed. A command without a postcondition is ticked when the student
//! types it (see the `matching` module).

mod matching;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, de};

use super::check::{Check, Context};
use super::text::Text;
use crate::world::{Event, What};

/// A command that the student is asked to type.
#[derive(Debug, Clone, PartialEq)]
pub struct ToType {
    /// The command line, with placeholders.
    pub line: String,
    /// The command's purpose, and what to wait for before typing it.
    pub about: Text,
    /// The condition that must hold before the command is offered.
    pub after: Option<Check>,
    /// The postcondition. The command counts as done as long as this check passes, even if the
    /// student typed a different command.
    pub done: Option<Check>,
    /// Whether the command is read-only. No check depends on a read-only command.
    pub looks: bool,
    /// Whether the command is expected to fail.
    pub fails: bool,
    /// Whether the student has to work out the command, which is then listed under `solve`.
    pub exercise: bool,
}

impl<'de> Deserialize<'de> for ToType {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Written)
    }
}

/// Deserializes a command from a plain string or from a map such as `{type: LINE, after: CHECK,
/// done: CHECK, fails: true}`. A read-only command has the key `look` instead of `type`.
struct Written;

impl<'de> de::Visitor<'de> for Written {
    type Value = ToType;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a command line, or {type: LINE, after: CHECK, fails: true}")
    }

    fn visit_str<E: de::Error>(self, line: &str) -> Result<ToType, E> {
        let (line, about) = (line.trim().into(), Text::default());
        Ok(ToType {
            line,
            about,
            after: None,
            done: None,
            looks: false,
            fails: false,
            exercise: false,
        })
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<ToType, A::Error> {
        let (mut line, mut after, mut done, mut looks, mut fails) =
            (None, None, None, false, false);
        while let Some(key) = map.next_key::<String>()? {
            match key.as_str() {
                "type" | "look" => {
                    (line, looks) = (Some(map.next_value::<String>()?), key == "look")
                }
                "after" => after = Some(map.next_value()?),
                "done" => done = Some(map.next_value()?),
                "fails" => fails = map.next_value()?,
                other => {
                    return Err(de::Error::unknown_field(
                        other,
                        &["type", "look", "after", "done", "fails"],
                    ));
                }
            }
        }
        let line = line.ok_or_else(|| de::Error::missing_field("type"))?;
        Ok(ToType { after, done, looks, fails, ..self.visit_str(&line)? })
    }
}

impl ToType {
    /// Returns true if the command has no `after` condition, or if that condition holds.
    pub fn is_due(&self, context: &Context) -> bool {
        self.after.as_ref().is_none_or(|after| after.evaluate(context).passed)
    }

    /// Returns the target directory if this is a `cd` command.
    pub fn leads_to(&self) -> Option<&str> {
        self.line.strip_prefix("cd ").map(|dir| dir.trim_end_matches('/'))
    }
}

/// A command that the student ran, and the result of comparing it with each listed command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Attempt {
    pub line: String,
    /// The sequence number of the event that recorded the command.
    pub seq: u64,
    /// The wall time at which the command started.
    pub began: u64,
    /// Whether the command exited with an error.
    pub failed: bool,
    /// One item per listed command. The item is `None` if the student ran a different command.
    /// Otherwise it is true if the command ran in the expected directory and had the expected
    /// outcome (success or failure).
    pub exact: Vec<Option<bool>>,
    /// One item per listed command: whether the student's command is an acceptable substitute.
    pub equivalent: Vec<bool>,
}

impl Attempt {
    /// Compares the command in an event with the listed commands. Returns `None` if the event does
    /// not record a command that the student ran.
    pub fn of(event: &Event, lines: &[ToType], context: &Context) -> Option<Self> {
        let (line, failed) = match &event.what {
            What::Typed { line, status, .. } => (line.clone(), *status != 0),
            What::Command { text, refused, .. } if event.what.is_act() => {
                (format!("lab {text}"), refused.is_some())
            }
            _ => return None,
        };
        let folder = |i: usize| {
            lines[..i].iter().rev().find_map(ToType::leads_to).filter(|dir| dir.starts_with('/'))
        };
        Some(Self {
            line,
            seq: event.seq,
            began: event.began(),
            failed,
            exact: (0..lines.len()).map(|i| lines[i].ended(event, folder(i), context)).collect(),
            equivalent: lines.iter().map(|one| one.is_equivalent(event, context)).collect(),
        })
    }
}

/// Evaluates each command's postcondition. For a `cd` command, the postcondition is that the shell
/// is in the target directory.
///
/// Conditions that query the running world are evaluated only if `thorough` is true. An item of the
/// result is `None` if the command has no postcondition or its postcondition was skipped.
pub(crate) fn postconditions(
    lines: &[ToType],
    context: &Context,
    thorough: bool,
) -> Vec<Option<bool>> {
    let evaluate = |line: &ToType| match &line.done {
        Some(done) => (thorough || done.only_watches()).then(|| done.evaluate(context).passed),
        None => line.leads_to().map(|dir| context.world.folder == dir),
    };
    lines.iter().map(evaluate).collect()
}

/// Updates the checklist from the postcondition values in the `observed` argument. The other
/// arguments are:
///
/// * `done`: the checklist, as the indices of the ticked commands.
/// * `holds`: whether the step's work is done. The last command that is not read-only uses this
///   value as its postcondition, unless it has its own.
/// * `facts`: the last known value of each postcondition, which is kept between calls.
///
/// When a postcondition is true, earlier commands that have no postcondition are ticked too.
pub(crate) fn apply_postconditions(
    lines: &[ToType],
    holds: bool,
    observed: &[Option<bool>],
    facts: &mut Vec<Option<bool>>,
    done: &mut BTreeSet<usize>,
) {
    let last = lines.iter().rposition(|line| !line.looks);
    let mut later_is_done = false;
    facts.resize(lines.len(), None);
    for (i, line) in lines.iter().enumerate().rev() {
        let now = match line.done {
            Some(_) => observed[i].or(facts[i]),
            None => observed[i].or((last == Some(i)).then_some(holds)),
        };
        // A read-only command is never unticked, because the student may have seen the same
        // information in another way.
        let now = now.filter(|now| *now || !line.looks);
        // When a later command is done, an earlier read-only command stays unticked, because the
        // student can still run it. The exception is a command that is expected to fail, because
        // its failure cannot be reproduced once the cause has been repaired.
        if now.unwrap_or(later_is_done && (!line.looks || line.fails)) {
            done.insert(i);
        } else if now.is_some() && (line.done.is_some() || facts[i] == Some(true)) {
            done.remove(&i);
        }
        later_is_done |= now == Some(true) && line.leads_to().is_none();
        facts[i] = now;
    }
}

/// Ticks the listed commands that match the student's `attempt`, by adding them to the checklist
/// `done`. A command is ticked only if its item in `due` is true and no earlier postcondition is
/// known to be false. Commands with a postcondition are normally ticked by `apply_postconditions`
/// instead.
///
/// If nothing was ticked, the listed command that failed or had no effect is added to the `failed`
/// list. `offered` is the index of the command that was offered as the fix for a mistake. If that
/// command failed, it is added twice, because a command that failed twice is not offered again.
pub(crate) fn apply_attempt(
    lines: &[ToType],
    (due, facts, offered): (&[bool], &[Option<bool>], Option<usize>),
    attempt: &Attempt,
    done: &mut BTreeSet<usize>,
    failed: &mut Vec<usize>,
) {
    let open: Vec<usize> = (0..lines.len()).filter(|i| due[*i] && !done.contains(i)).collect();
    // An unticked `cd` does not prevent later commands from being ticked, because the directory of
    // each later command is checked separately.
    let is_known =
        |i: usize| facts.get(i).is_some_and(Option::is_some) && lines[i].leads_to().is_none();
    let before = done.len();
    for &i in &open {
        let is_exact = lines[i].done.is_none() && attempt.exact[i] == Some(true);
        if (is_exact || attempt.equivalent[i]) && (0..i).all(|j| done.contains(&j) || !is_known(j))
        {
            done.insert(i);
        }
    }
    if done.len() > before {
        return;
    }
    // `lab deliver` and `lab drop` handle one message each, so they make progress even if the
    // postcondition is still false.
    let is_repeatable =
        |line: &str| line.starts_with("lab deliver") || line.starts_with("lab drop");
    let had_no_effect = |i: &usize| {
        attempt.exact[*i] == Some(true)
            && (lines[*i].looks || lines[*i].done.is_some() && !is_repeatable(&lines[*i].line))
    };
    let wrong = open.iter().copied().find(|i| attempt.exact[*i] == Some(false));
    failed.extend(wrong.filter(|_| wrong == offered));
    failed.extend(wrong.or_else(|| open.iter().copied().find(had_no_effect)));
}

/// Evaluates the commands' postconditions and updates `done`, the set of ticked commands.
///
/// The `holds` argument says whether the step's work is done. The `acted` argument says whether the
/// student has just acted; conditions that query the running world are evaluated only if it is
/// true. `facts` stores the last known value of each postcondition between calls.
pub fn judge(
    lines: &[ToType],
    (holds, acted): (bool, bool),
    context: &Context,
    facts: &mut Vec<Option<bool>>,
    done: &mut BTreeSet<usize>,
) {
    apply_postconditions(lines, holds, &postconditions(lines, context, acted), facts, done);
}

/// Looks for the student's commands in `heard`, a list of new events, and updates `done`, the set
/// of ticked commands.
///
/// Commands that failed or had no effect are added to the `failed` list. `offered` is the command
/// line that was offered as the fix for a mistake. If that command failed, it is added twice, so
/// that it is not offered again.
pub fn tick(
    lines: &[ToType],
    (due, facts, offered): (&[bool], &[Option<bool>], Option<&str>),
    context: &Context,
    heard: &[Arc<Event>],
    done: &mut BTreeSet<usize>,
    failed: &mut Vec<usize>,
) {
    let offered = lines.iter().position(|one| offered == Some(&context.at_start(&one.line)));
    for attempt in heard.iter().filter_map(|event| Attempt::of(event, lines, context)) {
        apply_attempt(lines, (due, facts, offered), &attempt, done, failed);
    }
}
