//! Converts terminal cells to SVG.
//!
//! Each run of one background becomes a rectangle, and each run of one colour a text element. The
//! cells come in a light and a dark version. Each pair of colours becomes a CSS class, so the page
//! chooses the scheme.

use std::fmt::Write as _;

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr;

use super::escaped;

/// The width and height of a cell, in SVG units.
const CELL: (usize, usize) = (8, 17);

/// The pairs of light and dark colours that a page uses. A pair's index is its class.
#[derive(Debug, Default)]
pub struct Palette(Vec<(Color, Color)>);

impl Palette {
    fn class(&mut self, light: Color, dark: Color) -> usize {
        let known = self.0.iter().position(|pair| *pair == (light, dark));
        known.unwrap_or_else(|| {
            self.0.push((light, dark));
            self.0.len() - 1
        })
    }

    /// Returns the style rules: the light colours by default and on paper, the dark ones on dark
    /// screens.
    pub fn css(&self) -> String {
        let rules = |pick: fn(&(Color, Color)) -> Color| {
            self.0.iter().enumerate().fold(String::new(), |mut css, (i, pair)| {
                let _ = write!(css, ".c{i}{{--c:{}}}", hex(pick(pair)));
                css
            })
        };
        format!(
            "{}@media screen and (prefers-color-scheme:dark){{{}}}",
            rules(|p| p.0),
            rules(|p| p.1)
        )
    }
}

fn hex(color: Color) -> String {
    match color {
        Color::Rgb(r, g, b) => format!("#{r:02x}{g:02x}{b:02x}"),
        _ => "currentColor".into(),
    }
}

/// Returns one SVG image of a diagram's light and dark versions. `about` is its label for screen
/// readers.
pub fn svg(light: &Buffer, dark: &Buffer, about: &str, palette: &mut Palette) -> String {
    let (columns, rows) = (usize::from(light.area.width), usize::from(light.area.height));
    let size = (columns * CELL.0, rows * CELL.1);
    let about = escaped(about);
    let mut svg =
        format!("<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{about}\">", size.0, size.1);
    // The first cell's background is painted once, for the whole image.
    let background = (colours(&light.content[0]).1, colours(&dark.content[0]).1);
    if background.0 != Color::Reset {
        let _ = write!(
            svg,
            "<path class=\"c{} f\" d=\"M0 0h{}v{}H0z\"/>",
            palette.class(background.0, background.1),
            size.0,
            size.1
        );
    }
    for row in 0..rows {
        let cells =
            |buffer: &Buffer| joined_cells(&buffer.content[row * columns..(row + 1) * columns]);
        let cells: Vec<(Cell, Cell)> = cells(light).into_iter().zip(cells(dark)).collect();
        backgrounds(&mut svg, &cells, row * CELL.1, background, palette);
        texts(&mut svg, &cells, row * CELL.1, palette);
    }
    svg + "</svg>"
}

/// Returns a copy of a row in which the empty cell after a wide character has that character's
/// style. Also removes the quadrant characters that round a box's corners on the screen.
fn joined_cells(row: &[Cell]) -> Vec<Cell> {
    let mut row = row.to_vec();
    for i in 0..row.len() {
        if i > 0 && row[i - 1].symbol().width() > 1 {
            row[i] = row[i - 1].clone();
            row[i].set_symbol("");
        } else if ["▘", "▝", "▖", "▗"].contains(&row[i].symbol()) {
            row[i].set_symbol(" ");
        }
    }
    row
}

/// Returns a cell's foreground and background colours.
fn colours(cell: &Cell) -> (Color, Color) {
    let is_reversed = cell.modifier.contains(Modifier::REVERSED);
    if is_reversed { (cell.bg, cell.fg) } else { (cell.fg, cell.bg) }
}

/// Returns the start and end of each run of cells with an equal `key`.
fn runs<K: PartialEq>(
    cells: &[(Cell, Cell)],
    key: impl Fn(&(Cell, Cell)) -> K,
) -> impl Iterator<Item = (usize, usize)> {
    cells.chunk_by(move |a, b| key(a) == key(b)).scan(0, |end, run| {
        *end += run.len();
        Some((*end - run.len(), *end))
    })
}

fn backgrounds(
    svg: &mut String,
    cells: &[(Cell, Cell)],
    y: usize,
    whole: (Color, Color),
    palette: &mut Palette,
) {
    for (from, to) in runs(cells, |(l, d)| (colours(l).1, colours(d).1)) {
        let (light, dark) = (colours(&cells[from].0).1, colours(&cells[from].1).1);
        if light != Color::Reset && (light, dark) != whole {
            let (class, x, width) =
                (palette.class(light, dark), from * CELL.0, (to - from) * CELL.0);
            // Make the rectangle slightly taller than the cell, so that the page background does
            // not show between the rows.
            let _ = write!(
                svg,
                "<path class=\"c{class} f\" d=\"M{x} {y}h{width}v{}h-{width}z\"/>",
                CELL.1 + 1
            );
        }
    }
}

fn texts(svg: &mut String, cells: &[(Cell, Cell)], y: usize, palette: &mut Palette) {
    let key = |(l, d): &(Cell, Cell)| {
        (colours(l).0, colours(d).0, l.modifier.contains(Modifier::BOLD), l.symbol() == " ")
    };
    for (from, to) in runs(cells, key) {
        let (light, dark) = &cells[from];
        if light.symbol() == " " {
            continue;
        }
        let class = palette.class(colours(light).0, colours(dark).0);
        let text =
            escaped(&cells[from..to].iter().map(|(cell, _)| cell.symbol()).collect::<String>());
        let bold = if light.modifier.contains(Modifier::BOLD) { " b" } else { "" };
        let (x, y, width) = (from * CELL.0, y + 13, (to - from) * CELL.0);
        let _ = write!(
            svg,
            "<text class=\"c{class}{bold}\" x=\"{x}\" y=\"{y}\" \
             textLength=\"{width}\">{text}</text>"
        );
    }
}

#[cfg(test)]
mod tests {
    use ratatui::buffer::Buffer;
    use ratatui::layout::Rect;
    use ratatui::style::{Color, Style};

    use super::{Palette, svg};

    /// A run of one colour is one text element, and typed text never becomes markup.
    #[test]
    fn cells_become_a_drawing() {
        let drawn = |ink| {
            let mut buffer = Buffer::empty(Rect::new(0, 0, 12, 1));
            buffer.set_string(0, 0, "<b>节点", Style::new().fg(ink));
            buffer
        };
        let mut palette = Palette::default();
        let drawing =
            svg(&drawn(Color::Rgb(1, 2, 3)), &drawn(Color::Rgb(9, 9, 9)), "a \"b\"", &mut palette);
        assert!(drawing.contains(">&lt;b&gt;节点</text>") && !drawing.contains("<b>"), "{drawing}");
        assert!(drawing.contains("aria-label=\"a &quot;b&quot;\""), "{drawing}");
        assert_eq!(drawing.matches("<text").count(), 1, "{drawing}");
        assert_eq!(
            palette.css(),
            ".c0{--c:#010203}@media screen and (prefers-color-scheme:dark){.c0{--c:#090909}}"
        );
    }
}
