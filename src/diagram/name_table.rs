//! A table with one row per file name and one coloured column per branch. The copy of a file that
//! is in effect is bright, and the other copies are dim.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::node_box;
use super::theme::{Paint, Theme};
use super::width::{columns, left, tail};
use crate::raft::Term;

/// The minimum width of a column.
const LEAST: usize = 7;

/// The header of a column.
pub struct Head {
    /// The column's name, which is shown in bold, and a qualifier such as `rw`.
    pub name: [String; 2],
    /// The second row: a path or a description.
    pub below: String,
    /// The column's colour. The merged view has none.
    pub colour: Option<Term>,
}

/// The state of a name in one column.
#[derive(Clone, PartialEq)]
pub enum Cell {
    /// Not present.
    Empty,
    /// Present and in effect.
    Lit(Term, String),
    /// Present, but not in effect.
    Dark(Term, String),
    /// Deleted or missing.
    No(String),
    /// Plain dim text.
    Dim(String),
}

impl Cell {
    /// Returns the text of the cell.
    pub fn text(&self) -> &str {
        match self {
            Self::Empty => "",
            Self::Lit(_, text) | Self::Dark(_, text) | Self::No(text) | Self::Dim(text) => text,
        }
    }

    /// Returns the style of the cell.
    pub fn style(&self, theme: Theme) -> Style {
        match self {
            Self::Empty => Style::new(),
            Self::Lit(term, _) => theme.on(Paint::Ink, Paint::Lit(*term)),
            Self::Dark(term, _) => theme.on(Paint::Soft(*term), Paint::Mid(*term)),
            Self::No(_) => theme.on(Paint::Refusal, Paint::Refused),
            Self::Dim(_) => theme.of(Paint::Dim),
        }
    }
}

/// Splits an area into `count` columns with gaps between them.
pub fn beside(area: Rect, count: usize) -> impl Iterator<Item = Rect> {
    let count = u16::try_from(count.max(1)).unwrap_or(u16::MAX);
    let from = move |i: u16| area.x + 1 + area.width.saturating_sub(1) * i / count;
    (0..count).map(move |i| Rect {
        x: from(i),
        width: (from(i + 1) - from(i)).saturating_sub(1),
        ..area
    })
}

/// Returns how many names do not fit in a table with this number of rows. If some names do not fit,
/// the last row says how many are omitted, so that row cannot hold a name either.
pub fn surplus(names: usize, rows: usize) -> usize {
    if names > rows { names + 1 - rows.clamp(1, names) } else { 0 }
}

/// Returns the height of the header and its padding. In a short table the header gets only one row,
/// to leave more rows for the names.
fn above(area: Rect) -> u16 {
    if area.height > 12 { 3 } else { 1 }
}

/// Returns the number of rows available for names.
pub fn rows(area: Rect) -> usize {
    usize::from(area.height.saturating_sub(above(area)))
}

/// Draws the table and returns the row below it.
pub fn draw(canvas: &mut Canvas<'_>, area: Rect, heads: &[Head], rows: &[Vec<Cell>]) -> u16 {
    let theme = canvas.theme;
    let area = Rect { x: area.x + 1, width: area.width.saturating_sub(2), ..area };
    let (widths, padding) = widths(heads, rows, area.width.into(), above(area) > 1);
    let mut x = area.x;
    for (i, (head, width)) in heads.iter().zip(widths).enumerate() {
        let wide = u16::try_from(width).unwrap_or(area.width);
        self::head(
            canvas,
            Rect { x, width: wide, height: above(area).min(2), ..area },
            padding,
            head,
        );
        for (row, y) in rows.iter().zip(area.y + above(area)..area.bottom()) {
            let (text, style) = (row[i].text(), row[i].style(theme));
            if !text.is_empty() {
                canvas.put(
                    x + padding - 1,
                    y,
                    &left(&format!(" {text}"), width.saturating_sub(usize::from(padding))),
                    style,
                );
            }
        }
        x += wide + padding;
    }
    (area.y + above(area)).saturating_add(u16::try_from(rows.len()).unwrap_or(u16::MAX))
}

fn head(canvas: &mut Canvas<'_>, area: Rect, padding: u16, head: &Head) {
    let (theme, [name, what]) = (canvas.theme, &head.name);
    let (x, space) = (area.x + padding, area.width.saturating_sub(padding + 1));
    let (style, strong) = match head.colour {
        Some(term) => (theme.on(Paint::Soft(term), Paint::Dark(term)), theme.of(Paint::Bright)),
        None => (theme.on(Paint::Text, Paint::Raised), theme.of(Paint::Bright)),
    };
    if area.height > 1 {
        node_box::body(canvas, area, (style, style));
    } else {
        // Make the header as wide as the cells below it.
        canvas.fill(
            Rect { x: area.x + padding - 1, width: area.width.saturating_sub(padding), ..area },
            style,
        );
    }
    let end =
        canvas.put(x, area.y, &tail(name, space.into()), strong.add_modifier(Modifier::BOLD)) + 1;
    canvas.fit(end, area.y, (x + space).saturating_sub(end), what, style);
    if area.height > 1 {
        canvas.put(x, area.y + 1, &tail(&head.below, space.into()), style);
    }
}

/// Returns the width of each column and the padding between them. If the columns do not fit, the
/// widest ones shrink.
fn widths(heads: &[Head], rows: &[Vec<Cell>], all: usize, deep: bool) -> (Vec<usize>, u16) {
    let need = |i: usize, head: &Head| {
        let below = if deep { columns(&head.below) } else { 0 };
        let cells = rows.iter().map(|row| columns(row[i].text()) + 1).max().unwrap_or(0);
        (columns(head.name.join(" ").trim_end()).max(below).max(cells)).max(LEAST)
    };
    let needs: Vec<usize> = heads.iter().enumerate().map(|(i, head)| need(i, head)).collect();
    let with = |padding: usize| {
        (needs.iter().sum::<usize>() + needs.len() * (2 * padding + 1)).saturating_sub(padding)
    };
    let padding = if with(2) <= all { 2 } else { 1 };
    let mut widths: Vec<usize> = needs.iter().map(|need| need + padding + 1).collect();
    let space = all.saturating_sub(padding * heads.len().saturating_sub(1));
    while widths.iter().sum::<usize>() > space {
        match widths.iter_mut().max().filter(|width| **width > LEAST) {
            Some(widest) => *widest -= 1,
            None => break,
        }
    }
    let more = space.saturating_sub(widths.iter().sum()) / heads.len().max(1);
    (widths.into_iter().map(|width| width + more.min(4)).collect(), padding as u16)
}
