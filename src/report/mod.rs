//! The homework report and its grading.
//!
//! A student hands in one HTML file: a report for the teacher to read, with the evidence for the
//! grader at its end. Everything here is a function of values, apart from the readers of the course
//! file and the roster. The commands in `cli/report` and `cli/grade` supply files and the clock.
//!
//! From a submission to its pages:
//!
//! * [`hand_in`] packs and unpacks a submission, and [`points`] scores it.
//! * [`document`] decides what the report says. It draws on [`story`] (commands and timelines),
//!   `key_commands`, `sequence` (Raft diagrams), `changes` (storage tables) and [`pictures`].
//! * `layout` arranges that as `blocks` of `rich_text`, tables and `drawing`s.
//! * [`html`](mod@html), [`markdown`](mod@markdown) and `docx` format the blocks.
//!
//! From many submissions to a gradebook:
//!
//! * `course_file` says which labs count, and `roster` lists the class.
//! * [`grade`](mod@grade) grades one submission, and [`copied_work`] compares them all.
//! * [`grade_formats`], `gradebook` and `overview` format the grades.

mod blocks;
mod changes;
pub mod copied_work;
pub(crate) mod course_file;
pub mod document;
pub(crate) mod docx;
mod drawing;
pub mod grade;
pub mod grade_formats;
pub(crate) mod gradebook;
pub mod hand_in;
pub mod html;
mod key_commands;
mod layout;
pub mod markdown;
pub(crate) mod overview;
pub mod pictures;
pub mod points;
pub(crate) mod presentation;
mod rich_text;
pub(crate) mod roster;
mod sequence;
pub mod story;
pub mod svg;

use crate::world::date::civil;

/// Replaces the characters that a terminal would act on, that reorder the text around them, or
/// that XML forbids. Newlines and tabs are kept.
pub(crate) fn printable(text: &str) -> String {
    let printable = |c: char| match c {
        '\n' | '\t' => c,
        '\u{2028}' | '\u{2029}' => '\n',
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffe}' | '\u{ffff}' => '\u{fffd}',
        _ if c.is_control() => '\u{fffd}',
        _ => c,
    };
    text.replace("\r\n", "\n").chars().map(printable).collect()
}

/// Returns [`printable`] text on one line.
pub(crate) fn one_line(text: &str) -> String {
    printable(text).replace(['\n', '\t'], " ")
}

/// Returns [`printable`] text that is safe in HTML or XML, as content or as an attribute.
fn escaped(text: &str) -> String {
    printable(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

/// Formats a Unix time as `2026-12-17` in the time zone `offset` seconds ahead of UTC.
fn day(seconds: u64, offset: i64) -> String {
    let (year, month, day) = civil(seconds.saturating_add_signed(offset) / 86400);
    format!("{year}-{month:02}-{day:02}")
}

/// Formats a Unix time as `2026-12-17 10:05`.
fn moment(seconds: u64, offset: i64) -> String {
    let local = seconds.saturating_add_signed(offset);
    format!("{} {:02}:{:02}", day(seconds, offset), local / 3600 % 24, local / 60 % 60)
}
