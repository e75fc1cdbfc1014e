//! # The homework as one hands it in
//!
//! A student who has done the labs hands in one file: a page that a person reads, with what a program marks at its end.
//! Everything here is a function of values, from the hand-in to the page and to the mark; files, clocks and terminals are
//! the command line's (`cli/{report,submit,grade}.rs`).
//!
//! * [`hand_in`]: the book of passed steps with a cover, packed and unpacked.
//! * [`points`]: the one rule, and who is believed: the evidence, judged again by the reader's own labs.
//! * [`document`]: what the report says, in words. [`story`] tells the events, [`pictures`] draws the turning points.
//! * [`html`](mod@html), [`markdown`](mod@markdown): the paper as a page and as text. [`svg`](mod@svg): the screen's cells as a drawing.
//! * [`grade`](mod@grade): the marks of a hand-in, and what a marker should look at; [`copied_work`]: who has somebody else's run.
//! * [`grade_formats`]: the marks as a table, a spreadsheet and for course platforms.

pub mod copied_work;
pub mod document;
pub mod grade;
pub mod grade_formats;
pub mod hand_in;
pub mod html;
pub mod markdown;
pub mod pictures;
pub mod points;
pub mod story;
pub mod svg;

use fluent_bundle::FluentValue;

use crate::i18n::Texts;
use crate::tui::width::plain;
use crate::world::date::civil;

/// How many lines of a command's output are shown.
const LINES: usize = 16;

/// A text with what HTML would read as markup written out, and without what no page may hold.
fn escaped(text: &str) -> String {
    plain(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

/// The beginning of an output, without the margin that a wide table has, and how much more there was.
fn clipped(output: &str, texts: &Texts) -> String {
    let more = output.lines().count().saturating_sub(LINES);
    let lines = || output.lines().take(LINES);
    let margin = |line: &str| line.len() - line.trim_start_matches(' ').len();
    let margin = lines().filter(|line| !line.trim().is_empty()).map(margin).min().unwrap_or(0);
    let shown =
        lines().map(|line| line.get(margin..).unwrap_or_default()).collect::<Vec<_>>().join("\n");
    match more {
        0 => shown,
        n => {
            format!("{shown}\n{}", texts.with("report-more-lines", &[("n", FluentValue::from(n))]))
        }
    }
}

/// `2026-12-17`, where the clock is `offset` seconds ahead of Greenwich.
fn day(seconds: u64, offset: i64) -> String {
    let (year, month, day) = civil(seconds.saturating_add_signed(offset) / 86400);
    format!("{year}-{month:02}-{day:02}")
}

/// `2026-12-17 10:05`.
fn moment(seconds: u64, offset: i64) -> String {
    let local = seconds.saturating_add_signed(offset);
    format!("{} {:02}:{:02}", day(seconds, offset), local / 3600 % 24, local / 60 % 60)
}
