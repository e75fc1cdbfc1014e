//! The parts of a node box: its frame and the kinds of row inside it.

use ratatui::layout::Rect;
use ratatui::style::Style;

use super::canvas::Canvas;
use super::log::{Cell, cell, entry};
use super::theme::{Paint, Theme};
use super::width::{clip, columns, left};
use crate::raft::Term;

/// The inner width of the narrowest box. The log row of every box is limited to this width, so that
/// all boxes show the same log indexes.
const NARROW: u16 = 18;

/// The highlighted part of a box.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Light {
    /// Nothing is highlighted. Used for a follower.
    Dark,
    /// The first row is highlighted. Used for a candidate.
    Top,
    /// The whole box is highlighted. Used for a leader.
    Whole,
    /// The box has no colour. Used for a paused node.
    Grey,
}

/// One row of a box.
#[derive(Debug, Clone, PartialEq)]
pub enum Part {
    Words(String),
    /// A label and a bar that shows the remaining fraction.
    Bar(String, f64),
    /// A label, the nodes counted so far, and the number needed for a majority.
    Places(String, Vec<String>, usize),
    /// A label and the newest log entries.
    Entries(String, Vec<Cell>),
}

/// Draws a box with cut corners. Its first row can have a different style.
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

/// Returns the styles of the body of a box and of its first row.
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

/// Draws one row in the given width, in the colours of `term`. `style` applies to its text.
pub fn part(
    canvas: &mut Canvas<'_>,
    (x, y): (u16, u16),
    space: u16,
    part: &Part,
    term: Term,
    (style, lit): (Style, bool),
) {
    let end = x + space;
    let name = |canvas: &mut Canvas<'_>, name: &str| canvas.fit(x, y, space, name, style) + 1;
    match part {
        Part::Words(words) => {
            canvas.fit(x, y, space, words, style);
        }
        Part::Bar(word, share) => {
            let x = name(canvas, word);
            bar(canvas, (x, y), end.saturating_sub(x), *share, term);
        }
        Part::Places(word, names, need) => {
            let x = name(canvas, word);
            // The last slot may extend into the margin.
            places(canvas, (x, y), (end + 1).saturating_sub(x), names, *need, (term, lit));
        }
        Part::Entries(word, entries) => {
            let used =
                |from: usize| entries[from..].iter().map(|place| place.width + 1).sum::<usize>();
            let most = usize::from(space.min(NARROW) + 2);
            // If space is short, drop the label before any entries.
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

/// Draws a bar. Without background colours, it uses characters instead.
fn bar(canvas: &mut Canvas<'_>, (x, y): (u16, u16), space: u16, share: f64, term: Term) {
    let theme = canvas.theme;
    let full = (f64::from(space) * share).round() as usize;
    let rest = usize::from(space) - full.min(space.into());
    let (run, stand) = if theme.grounds() { (" ", " ") } else { ("▮", "╌") };
    let x = canvas.put(x, y, &run.repeat(full), theme.on(Paint::Soft(term), Paint::Half(term)));
    canvas.put(x, y, &stand.repeat(rest), theme.on(Paint::Soft(term), Paint::Mid(term)));
}

/// Draws one slot for each node that is needed for a majority. A slot contains the name of a node
/// that has been counted, or `?`. The slots shrink if there are many.
fn places(
    canvas: &mut Canvas<'_>,
    (mut x, y): (u16, u16),
    space: u16,
    names: &[String],
    need: usize,
    (term, lit): (Term, bool),
) {
    let width =
        (usize::from(space) + 1).checked_div(need).unwrap_or(0).saturating_sub(1).clamp(1, 4);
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

/// Draws the dotted outline of a node or brick that is down.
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
