//! Cells, and a mask of braille dots under them: eight dots a cell, two across and four down.

use std::collections::BTreeMap;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use super::theme::{Paint, Theme};
use super::width::{clip, columns};

/// A point of the mask: two to a column, four to a row.
pub type Dot = (f64, f64);

/// What is painted on: never outside of its area.
pub struct Canvas<'a> {
    /// The colours.
    pub theme: Theme,
    pub ground: Paint,
    /// Where it may paint.
    pub area: Rect,
    buffer: &'a mut Buffer,
    dots: BTreeMap<(u16, u16), (u8, Style)>,
}

impl<'a> Canvas<'a> {
    /// An area of the buffer, on the ground of this paint.
    pub fn new(theme: Theme, ground: Paint, area: Rect, buffer: &'a mut Buffer) -> Self {
        let area = area.intersection(buffer.area);
        let mut canvas = Self { theme, ground, area, buffer, dots: BTreeMap::new() };
        canvas.fill(area, theme.on(Paint::Text, ground));
        canvas
    }

    /// Empty cells of one style.
    pub fn fill(&mut self, area: Rect, style: Style) {
        fill(self.buffer, area.intersection(self.area), style);
    }

    /// Gives cells another style and leaves what is written there.
    pub fn tint(&mut self, area: Rect, style: Style) {
        self.buffer.set_style(area.intersection(self.area), style);
    }

    /// Writes from a column on, on the ground that is there unless the style has one. Gives the column behind it.
    pub fn put(&mut self, x: u16, y: u16, text: &str, style: Style) -> u16 {
        let end = x.saturating_add(u16::try_from(columns(text)).unwrap_or(u16::MAX));
        if y < self.area.y || y >= self.area.bottom() || x < self.area.x || x >= self.area.right() {
            return end;
        }
        for x in x..end.min(self.area.right()) {
            self.buffer[(x, y)].modifier.remove(Modifier::BOLD);
        }
        self.buffer.set_stringn(x, y, text, usize::from(self.area.right() - x), style);
        end
    }

    /// Writes a line of several styles.
    pub fn line(&mut self, x: u16, y: u16, line: &Line<'_>) {
        line.spans.iter().fold(x, |x, span| self.put(x, y, &span.content, span.style));
    }

    /// Writes into at most `room` columns; what is cut is marked.
    pub fn fit(&mut self, x: u16, y: u16, room: u16, text: &str, style: Style) -> u16 {
        self.put(x, y, &clip(text, room.into()), style)
    }

    /// A dot of the mask. One cell has one colour: that of its last dot.
    pub fn dot(&mut self, (x, y): Dot, style: Style) {
        let (x, y) = (x.round().max(0.0) as u16, y.round().max(0.0) as u16);
        let bit = [[0x01, 0x08], [0x02, 0x10], [0x04, 0x20], [0x40, 0x80]][usize::from(y % 4)]
            [usize::from(x % 2)];
        let cell = self.dots.entry((x / 2, y / 4)).or_default();
        *cell = (cell.0 | bit, style);
    }

    /// Puts the dots under everything that is painted from now on.
    pub fn settle(&mut self) {
        for ((x, y), (bits, style)) in std::mem::take(&mut self.dots) {
            let glyph = char::from_u32(0x2800 + u32::from(bits)).unwrap_or(' ');
            self.put(x, y, glyph.encode_utf8(&mut [0; 4]), style);
        }
    }
}

/// Empty cells of one style.
pub fn fill(buffer: &mut Buffer, area: Rect, style: Style) {
    let area = area.intersection(buffer.area);
    let mut empty = Cell::EMPTY;
    empty.set_style(style);
    for row in area.rows().filter(|row| !row.is_empty()) {
        let first = buffer.index_of(row.x, row.y);
        buffer.content[first..first + usize::from(row.width)].fill(empty.clone());
    }
}
