//! A piece of the screen as a drawing.
//!
//! The screen draws into cells; here the same cells become SVG: a rectangle for each ground, a text for each run of one
//! colour. It is drawn twice, light and dark, and each colour is a class with both values, so that the page decides.

use std::fmt::Write as _;

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr;

use super::escaped;

/// Width and height of a cell, in the drawing's own unit.
const CELL: (usize, usize) = (8, 17);

/// The pairs of colours that the drawings of a page use; a colour's place is its class.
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

    /// The classes as style rules: on paper and by day the light colours, by night the dark ones.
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

/// The same picture in light and in dark colours, as one drawing. `about` is what a screen reader says.
pub fn svg(light: &Buffer, dark: &Buffer, about: &str, palette: &mut Palette) -> String {
    let (columns, rows) = (usize::from(light.area.width), usize::from(light.area.height));
    let size = (columns * CELL.0, rows * CELL.1);
    let about = escaped(about);
    let mut svg =
        format!("<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{about}\">", size.0, size.1);
    // What has the ground of the first cell is painted once.
    let ground = (colours(&light.content[0]).1, colours(&dark.content[0]).1);
    if ground.0 != Color::Reset {
        let _ = write!(
            svg,
            "<path class=\"c{} f\" d=\"M0 0h{}v{}H0z\"/>",
            palette.class(ground.0, ground.1),
            size.0,
            size.1
        );
    }
    for row in 0..rows {
        let cells = |buffer: &Buffer| whole(&buffer.content[row * columns..(row + 1) * columns]);
        let cells: Vec<(Cell, Cell)> = cells(light).into_iter().zip(cells(dark)).collect();
        grounds(&mut svg, &cells, row * CELL.1, ground, palette);
        texts(&mut svg, &cells, row * CELL.1, palette);
    }
    svg + "</svg>"
}

/// A row in which the cell behind a wide character, which the screen leaves blank, belongs to that character; and without
/// the quarters of a cell that round a box's corners on the screen.
fn whole(row: &[Cell]) -> Vec<Cell> {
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

/// A cell's colours: text and ground.
fn colours(cell: &Cell) -> (Color, Color) {
    let turned = cell.modifier.contains(Modifier::REVERSED);
    if turned { (cell.bg, cell.fg) } else { (cell.fg, cell.bg) }
}

/// Where the runs of equal `key` begin and end.
fn runs<K: PartialEq>(
    cells: &[(Cell, Cell)],
    key: impl Fn(&(Cell, Cell)) -> K,
) -> impl Iterator<Item = (usize, usize)> {
    cells.chunk_by(move |a, b| key(a) == key(b)).scan(0, |end, run| {
        *end += run.len();
        Some((*end - run.len(), *end))
    })
}

fn grounds(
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
            // A hair more than the cell, or the page shows through between the rows.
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
            "<text class=\"c{class}{bold}\" x=\"{x}\" y=\"{y}\" textLength=\"{width}\">{text}</text>"
        );
    }
}

#[cfg(test)]
mod tests {
    use ratatui::buffer::Buffer;
    use ratatui::layout::Rect;
    use ratatui::style::{Color, Style};

    use super::{Palette, svg};

    /// One colour is one text, whatever its letters are, and nothing that was typed becomes markup.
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
