//! A clipped drawing area with a layer of Braille dots. Each cell holds two columns and four rows
//! of dots.

use std::collections::BTreeMap;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use super::theme::{Paint, Theme};
use super::width::{clip, columns};

/// The position of a dot: two units per column and four per row.
pub type Dot = (f64, f64);

/// A drawing surface that clips to its area.
pub struct Canvas<'a> {
    /// The colours.
    pub theme: Theme,
    pub ground: Paint,
    /// The area that may be drawn on.
    pub area: Rect,
    buffer: &'a mut Buffer,
    dots: BTreeMap<(u16, u16), (u8, Style)>,
}

impl<'a> Canvas<'a> {
    /// Clears `area` to the background `ground` and returns a canvas for it.
    pub fn new(theme: Theme, ground: Paint, area: Rect, buffer: &'a mut Buffer) -> Self {
        let area = area.intersection(buffer.area);
        let mut canvas = Self { theme, ground, area, buffer, dots: BTreeMap::new() };
        canvas.fill(area, theme.on(Paint::Text, ground));
        canvas
    }

    /// Fills an area with empty cells of one style.
    pub fn fill(&mut self, area: Rect, style: Style) {
        fill(self.buffer, area.intersection(self.area), style);
    }

    /// Changes the style of cells without changing their text.
    pub fn tint(&mut self, area: Rect, style: Style) {
        self.buffer.set_style(area.intersection(self.area), style);
    }

    /// Writes text at (`x`, `y`), keeping the existing background unless `style` has one. Returns
    /// the column after it.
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

    /// Writes text in at most `space` columns and marks any truncation.
    pub fn fit(&mut self, x: u16, y: u16, space: u16, text: &str, style: Style) -> u16 {
        self.put(x, y, &clip(text, space.into()), style)
    }

    /// Adds a dot. A cell can have only one colour, so it takes the colour of the last dot added.
    pub fn dot(&mut self, (x, y): Dot, style: Style) {
        let (x, y) = (x.round().max(0.0) as u16, y.round().max(0.0) as u16);
        let bit = [[0x01, 0x08], [0x02, 0x10], [0x04, 0x20], [0x40, 0x80]][usize::from(y % 4)]
            [usize::from(x % 2)];
        let cell = self.dots.entry((x / 2, y / 4)).or_default();
        *cell = (cell.0 | bit, style);
    }

    /// Writes the collected dots to the buffer, so that later drawing covers them.
    pub fn settle(&mut self) {
        for ((x, y), (bits, style)) in std::mem::take(&mut self.dots) {
            let glyph = char::from_u32(0x2800 + u32::from(bits)).unwrap_or(' ');
            self.put(x, y, glyph.encode_utf8(&mut [0; 4]), style);
        }
    }
}

/// Fills an area with empty cells of one style.
pub fn fill(buffer: &mut Buffer, area: Rect, style: Style) {
    let area = area.intersection(buffer.area);
    let mut empty = Cell::EMPTY;
    empty.set_style(style);
    for row in area.rows().filter(|row| !row.is_empty()) {
        let first = buffer.index_of(row.x, row.y);
        buffer.content[first..first + usize::from(row.width)].fill(empty.clone());
    }
}
