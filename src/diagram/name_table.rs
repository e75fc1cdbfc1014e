//! Names, and who has them: a column is a layer or a brick and has its colour, a row is a name. What counts is lit, what does not
//! is dark.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::node_box;
use super::theme::{Paint, Theme};
use super::width::{columns, left, tail};
use crate::raft::Term;

/// The least columns of one.
const LEAST: usize = 7;

/// What heads a column.
pub struct Head {
    /// Its name, stressed, and what it is.
    pub name: [String; 2],
    /// The path, or a word more.
    pub below: String,
    /// Its colour; what one sees through all of them has none.
    pub colour: Option<Term>,
}

/// What a column says of a name.
#[derive(Clone, PartialEq)]
pub enum Cell {
    /// Nothing.
    Empty,
    /// This counts.
    Lit(Term, String),
    /// This is there, and does not count.
    Dark(Term, String),
    /// This was taken away, or lacks.
    No(String),
    /// Nobody can tell.
    Dim(String),
}

impl Cell {
    /// What it says.
    pub fn text(&self) -> &str {
        match self {
            Self::Empty => "",
            Self::Lit(_, text) | Self::Dark(_, text) | Self::No(text) | Self::Dim(text) => text,
        }
    }

    /// How it looks.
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

/// Places side by side, a column between them.
pub fn beside(area: Rect, count: usize) -> impl Iterator<Item = Rect> {
    let count = u16::try_from(count.max(1)).unwrap_or(u16::MAX);
    let from = move |i: u16| area.x + 1 + area.width.saturating_sub(1) * i / count;
    (0..count).map(move |i| Rect {
        x: from(i),
        width: (from(i + 1) - from(i)).saturating_sub(1),
        ..area
    })
}

/// How many of the names find no room in so many rows, the last of which says it.
pub fn surplus(names: usize, rows: usize) -> usize {
    if names > rows { names + 1 - rows.clamp(1, names) } else { 0 }
}

/// The rows of the heads, with the air below them: most rows are for the names.
fn above(area: Rect) -> u16 {
    if area.height > 12 { 3 } else { 1 }
}

/// The rows below the heads, each for a name.
pub fn rows(area: Rect) -> usize {
    usize::from(area.height.saturating_sub(above(area)))
}

/// Draws heads and rows, with air beside them where there is room.
pub fn draw(canvas: &mut Canvas<'_>, area: Rect, heads: &[Head], rows: &[Vec<Cell>]) -> u16 {
    let theme = canvas.theme;
    let area = Rect { x: area.x + 1, width: area.width.saturating_sub(2), ..area };
    let (widths, air) = widths(heads, rows, area.width.into(), above(area) > 1);
    let mut x = area.x;
    for (i, (head, width)) in heads.iter().zip(widths).enumerate() {
        let wide = u16::try_from(width).unwrap_or(area.width);
        self::head(canvas, Rect { x, width: wide, height: above(area).min(2), ..area }, air, head);
        for (row, y) in rows.iter().zip(area.y + above(area)..area.bottom()) {
            let (text, style) = (row[i].text(), row[i].style(theme));
            if !text.is_empty() {
                canvas.put(
                    x + air - 1,
                    y,
                    &left(&format!(" {text}"), width.saturating_sub(usize::from(air))),
                    style,
                );
            }
        }
        x += wide + air;
    }
    (area.y + above(area)).saturating_add(u16::try_from(rows.len()).unwrap_or(u16::MAX))
}

fn head(canvas: &mut Canvas<'_>, area: Rect, air: u16, head: &Head) {
    let (theme, [name, what]) = (canvas.theme, &head.name);
    let (x, room) = (area.x + air, area.width.saturating_sub(air + 1));
    let (style, strong) = match head.colour {
        Some(term) => (theme.on(Paint::Soft(term), Paint::Dark(term)), theme.of(Paint::Bright)),
        None => (theme.on(Paint::Text, Paint::Raised), theme.of(Paint::Bright)),
    };
    if area.height > 1 {
        node_box::body(canvas, area, (style, style));
    } else {
        // As wide as what stands below it.
        canvas.fill(
            Rect { x: area.x + air - 1, width: area.width.saturating_sub(air), ..area },
            style,
        );
    }
    let end =
        canvas.put(x, area.y, &tail(name, room.into()), strong.add_modifier(Modifier::BOLD)) + 1;
    canvas.fit(end, area.y, (x + room).saturating_sub(end), what, style);
    if area.height > 1 {
        canvas.put(x, area.y + 1, &tail(&head.below, room.into()), style);
    }
}

/// The columns of each column, and the air between them: what it needs and a little more, or its share of what there is.
fn widths(heads: &[Head], rows: &[Vec<Cell>], all: usize, deep: bool) -> (Vec<usize>, u16) {
    let need = |i: usize, head: &Head| {
        let below = if deep { columns(&head.below) } else { 0 };
        let cells = rows.iter().map(|row| columns(row[i].text()) + 1).max().unwrap_or(0);
        (columns(head.name.join(" ").trim_end()).max(below).max(cells)).max(LEAST)
    };
    let needs: Vec<usize> = heads.iter().enumerate().map(|(i, head)| need(i, head)).collect();
    let with = |air: usize| {
        (needs.iter().sum::<usize>() + needs.len() * (2 * air + 1)).saturating_sub(air)
    };
    let air = if with(2) <= all { 2 } else { 1 };
    let mut widths: Vec<usize> = needs.iter().map(|need| need + air + 1).collect();
    let room = all.saturating_sub(air * heads.len().saturating_sub(1));
    while widths.iter().sum::<usize>() > room {
        match widths.iter_mut().max().filter(|width| **width > LEAST) {
            Some(widest) => *widest -= 1,
            None => break,
        }
    }
    let more = room.saturating_sub(widths.iter().sum()) / heads.len().max(1);
    (widths.into_iter().map(|width| width + more.min(4)).collect(), air as u16)
}
