//! The plate: what stands for a node, and the parts that its rows are made of. Lit is settled, dark is not.

use ratatui::layout::Rect;
use ratatui::style::Style;

use super::canvas::Canvas;
use super::log::{Cell, cell, entry};
use super::theme::{Paint, Theme};
use super::width::{clip, columns, left};
use crate::raft::Term;

/// The columns for a row's part on the narrowest plate: of the logs the same is seen on all.
const NARROW: u16 = 18;

/// How much of a plate is lit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Light {
    /// Nothing: a follower.
    Dark,
    /// Its first row: a candidate.
    Top,
    /// All of it: a leader.
    Whole,
    /// It has no colour: paused.
    Grey,
}

/// One row of a plate.
#[derive(Debug, Clone, PartialEq)]
pub enum Part {
    Words(String),
    /// A name and a bar that runs out from right to left: the share that is left.
    Bar(String, f64),
    /// A name and the places that a majority fills: who is there, and how many it needs.
    Places(String, Vec<String>, usize),
    /// A name and the newest entries.
    Entries(String, Vec<Cell>),
}

/// A body with cut corners; its first row may be lit alone.
pub fn body(canvas: &mut Canvas<'_>, area: Rect, (ground, first): (Style, Style)) {
    canvas.fill(area, ground);
    canvas.fill(Rect { height: 1, ..area }, first);
    let (right, bottom) = (area.right() - 1, area.bottom() - 1);
    if !canvas.theme.grounds() {
        for y in area.y..area.bottom() {
            canvas.put(area.x, y, "⡇", Style::new());
            canvas.put(right, y, "⢸", Style::new());
        }
        return;
    }
    for (x, y, glyph) in
        [(area.x, area.y, "▘"), (right, area.y, "▝"), (area.x, bottom, "▖"), (right, bottom, "▗")]
    {
        let ink = canvas.theme.on(Paint::Text, canvas.ground).bg;
        canvas.put(x, y, glyph, Style { fg: ink, ..Style::new() });
    }
}

/// The grounds of a plate: of its rows, and of its first.
pub fn grounds(theme: Theme, term: Term, light: Light) -> (Style, Style) {
    let (lit, dark) =
        (theme.on(Paint::Ink, Paint::Lit(term)), theme.on(Paint::Soft(term), Paint::Dark(term)));
    match light {
        Light::Dark => (dark, dark),
        Light::Top => (dark, lit),
        Light::Whole => (lit, lit),
        Light::Grey => (theme.on(Paint::Text, Paint::Raised), theme.on(Paint::Text, Paint::Raised)),
    }
}

/// Draws a row's part into `room` columns, on a plate of this term; `style` is that of its words.
pub fn part(
    canvas: &mut Canvas<'_>,
    (x, y): (u16, u16),
    room: u16,
    part: &Part,
    term: Term,
    (style, lit): (Style, bool),
) {
    let end = x + room;
    let name = |canvas: &mut Canvas<'_>, name: &str| canvas.fit(x, y, room, name, style) + 1;
    match part {
        Part::Words(words) => {
            canvas.fit(x, y, room, words, style);
        }
        Part::Bar(word, share) => {
            let x = name(canvas, word);
            bar(canvas, (x, y), end.saturating_sub(x), *share, term);
        }
        Part::Places(word, names, need) => {
            let x = name(canvas, word);
            // The last place may end in the margin.
            places(canvas, (x, y), (end + 1).saturating_sub(x), names, *need, (term, lit));
        }
        Part::Entries(word, entries) => {
            let used =
                |from: usize| entries[from..].iter().map(|place| place.width + 1).sum::<usize>();
            let most = usize::from(room.min(NARROW) + 2);
            // The entries before the word.
            let named = columns(word) + 1 + used(0) <= most;
            let mut at = if named { name(canvas, word) } else { x };
            let fits = |from: &usize| used(*from) + usize::from(*from > 0) <= most;
            let first =
                if named { 0 } else { (0..entries.len()).find(fits).unwrap_or(entries.len()) };
            if first > 0 {
                at = canvas.put(at, y, "~", style);
            }
            for Cell { width, entry } in &entries[first..] {
                if let Some((text, of, fate)) = entry {
                    canvas.put(
                        at,
                        y,
                        &left(text, *width),
                        self::entry(canvas.theme, *of, *fate, lit),
                    );
                }
                at += u16::try_from(width + 1).unwrap_or(0);
            }
        }
    }
}

/// A bar that runs out. Without grounds it is drawn.
fn bar(canvas: &mut Canvas<'_>, (x, y): (u16, u16), room: u16, share: f64, term: Term) {
    let theme = canvas.theme;
    let full = (f64::from(room) * share).round() as usize;
    let rest = usize::from(room) - full.min(room.into());
    let (run, stand) = if theme.grounds() { (" ", " ") } else { ("▮", "╌") };
    let x = canvas.put(x, y, &run.repeat(full), theme.on(Paint::Soft(term), Paint::Half(term)));
    canvas.put(x, y, &stand.repeat(rest), theme.on(Paint::Soft(term), Paint::Mid(term)));
}

/// The places of a majority: filled with names, or with `?`. Narrower where many are needed.
fn places(
    canvas: &mut Canvas<'_>,
    (mut x, y): (u16, u16),
    room: u16,
    names: &[String],
    need: usize,
    (term, lit): (Term, bool),
) {
    let width =
        (usize::from(room) + 1).checked_div(need).unwrap_or(0).saturating_sub(1).clamp(1, 4);
    for i in 0..need {
        let name = names.get(i).map(String::as_str);
        let text = match name {
            Some(name) if columns(name) < width => format!(" {name}"),
            Some(name) if columns(name) == width => name.into(),
            Some(_) => "✓".into(),
            None if width > 2 => " ?".into(),
            None => "?".into(),
        };
        x = canvas.put(
            x,
            y,
            &left(&clip(&text, width), width),
            cell(canvas.theme, term, name.is_some(), lit),
        ) + 1;
    }
}

/// What is not there: an outline of dots.
pub fn ghost(canvas: &mut Canvas<'_>, area: Rect) {
    let style = canvas.theme.of(Paint::Way);
    let (x, y) = (f64::from(area.x) * 2.0, f64::from(area.y) * 4.0);
    let (width, height) = (area.width * 2, area.height * 4);
    for i in (0..width).step_by(3).map(f64::from) {
        canvas.dot((x + i, y + 1.0), style);
        canvas.dot((x + i, y + f64::from(height) - 2.0), style);
    }
    for i in (1..height - 1).step_by(3).map(f64::from) {
        canvas.dot((x, y + i), style);
        canvas.dot((x + f64::from(width) - 1.0, y + i), style);
    }
}
