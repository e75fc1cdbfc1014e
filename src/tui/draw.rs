//! Helpers that draw text and backgrounds into a pane.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use super::scene::Scene;
use super::theme::Paint;
use crate::diagram::canvas::fill;

/// Clears an area to a background colour.
pub fn ground(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer, paint: Paint) {
    fill(buffer, area, scene.on(Paint::Text, paint));
}

/// Writes `text` at (`x`, `y`), clipped to `area`. Returns the column after it.
pub fn put(buffer: &mut Buffer, area: Rect, x: u16, y: u16, text: &str, style: Style) -> u16 {
    if area.contains((x, y).into()) && buffer.area.contains((x, y).into()) {
        return buffer.set_stringn(x, y, text, usize::from(area.right() - x), style).0;
    }
    x
}

/// Writes a line at row `y` of `area`.
pub fn put_line(buffer: &mut Buffer, area: Rect, y: u16, line: &Line<'_>) {
    if y < area.bottom() {
        buffer.set_line(area.x, y, line, area.width);
    }
}

/// Writes lines from the top of `area`. If a command is broken in the middle of a word, the next
/// row starts at the left edge of the screen instead of the margin. Otherwise, copying the command
/// would copy the margin's spaces into that word.
pub fn put_lines(buffer: &mut Buffer, area: Rect, lines: &[Line<'_>]) {
    let mut place = area;
    for (line, y) in lines.iter().zip(area.top()..) {
        if line.style.bg.is_some() && y < area.bottom() {
            // Extend a command's box over the margin, because a continuation row of the command may
            // start in the margin.
            fill(buffer, Rect { x: 0, y, width: area.right(), height: 1 }, line.style);
        }
        put_line(buffer, place, y, line);
        place =
            if ends_within_word(line) { Rect { x: 0, width: area.right(), ..area } } else { area };
    }
}

/// Returns the inside of a pane. The margin is two columns on the left, one on the right, and one
/// row at the top of a tall pane.
pub fn margin(area: Rect) -> Rect {
    let top = u16::from(area.height > 12);
    let inside = Rect { x: area.x + 2, y: area.y + top, ..area };
    Rect { width: area.width.saturating_sub(3), height: area.height.saturating_sub(top), ..inside }
}

/// Writes lines starting at index `scroll`. If some lines do not fit, the last row says how many
/// are hidden and which key shows them.
pub fn scrolled(
    scene: &Scene<'_>,
    lines: &[Line<'_>],
    scroll: usize,
    area: Rect,
    buffer: &mut Buffer,
) {
    let height = usize::from(area.height);
    let first = scroll.min(lines.len().saturating_sub(height.saturating_sub(1).max(1)));
    let first = if lines.len() <= height { 0 } else { first };
    let rest = lines.len().saturating_sub(first);
    let shown = if rest > height { height.saturating_sub(1) } else { rest };
    put_lines(buffer, area, &lines[first..first + shown]);
    if rest > shown && height > 0 {
        let more = scene.ui.texts.with("more", &[("n", (rest - shown).into())]);
        let x = put(buffer, area, area.x, area.bottom() - 1, "PgDn", scene.of(Paint::Bright));
        put(buffer, area, x + 1, area.bottom() - 1, &more, scene.of(Paint::Dim));
    }
}

/// Returns whether `line` is a row of a command that is broken in the middle of a word.
pub fn ends_within_word(line: &Line<'_>) -> bool {
    line.to_string().trim_end().strip_suffix('\\').is_some_and(|text| !text.ends_with(' '))
}
