//! A node box for presentation mode. The name is drawn in large block letters, with the role and
//! term beside it. Each pixel of a letter is two whole terminal cells, so no special font is
//! needed.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::node_box::{self, Light, Part};
use super::node_state::Face;
use super::scene::Scene;
use super::theme::Paint;

/// Bitmaps of the digits, three pixels wide and five high.
const DIGITS: [[u8; 5]; 10] = [
    [7, 5, 5, 5, 7],
    [2, 6, 2, 2, 7],
    [7, 1, 7, 4, 7],
    [7, 1, 3, 1, 7],
    [5, 5, 7, 1, 1],
    [7, 4, 7, 1, 7],
    [7, 4, 7, 5, 7],
    [7, 1, 1, 1, 1],
    [7, 5, 7, 5, 7],
    [7, 5, 7, 1, 7],
];
const N: [u8; 5] = [0, 7, 5, 5, 5];

/// Draws the contents of a box whose background is already filled. `first` is the style of the
/// box's first row.
pub fn draw(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    name: &str,
    area: Rect,
    (face, ground, first): (&Face, Style, Style),
) {
    let y = area.y + (area.height - 5) / 2;
    let x = self::name(canvas, (area.x + 2, y), name, ground);
    let space = area.right().saturating_sub(x + 2);
    let term = scene.texts.with("plate-term", &[("term", face.term.into())]);
    let bold = Modifier::BOLD;
    // A candidate's first row is highlighted.
    let role = if face.light == Some(Light::Top) { first } else { ground };
    canvas.fit(x, y, space, &face.role, role.add_modifier(bold));
    canvas.fit(x, y + 1, space, &term, ground.add_modifier(bold));
    // Draw only the votes, the log and the timer, because the other rows cannot be read from a
    // distance.
    let seen = face.parts.iter().filter(|part| !matches!(part, Part::Words(..)));
    for (part, y) in seen.zip(y + 3..) {
        node_box::part(
            canvas,
            (x, y),
            space,
            part,
            face.term,
            (ground, face.light == Some(Light::Whole)),
        );
    }
}

/// Draws the text inside the outline that represents a stopped node.
pub fn down(canvas: &mut Canvas<'_>, scene: &Scene<'_>, name: &str, area: Rect) {
    let x = self::name(
        canvas,
        (area.x + 2, area.y + (area.height - 5) / 2),
        name,
        scene.of(Paint::Way),
    );
    canvas.put(
        x,
        area.y + area.height / 2,
        &format!("✗ {}", scene.tr("role-down")),
        scene.of(Paint::Bad),
    );
}

/// Draws a name in large pixels. Returns the column after it.
pub fn name(canvas: &mut Canvas<'_>, (mut x, y): (u16, u16), name: &str, on: Style) -> u16 {
    let square = match canvas.theme.grounds() {
        true => Style { bg: on.fg, ..on },
        // On a highlighted box, the pixels are dark.
        false if on.add_modifier.contains(Modifier::REVERSED) => {
            Style::new().remove_modifier(Modifier::REVERSED)
        }
        false => Style::new().add_modifier(Modifier::REVERSED),
    };
    for c in name.chars() {
        let rows = c.to_digit(10).map_or(N, |digit| DIGITS[digit as usize]);
        for (row, y) in rows.iter().zip(y..) {
            for bit in (0..3).filter(|bit| row >> (2 - bit) & 1 == 1) {
                canvas.put(x + 2 * bit, y, "  ", square);
            }
        }
        x += 8;
    }
    x
}
