//! A plate for the last row of a hall: the name in squares of two cells, which every terminal can draw, and beside it role and
//! term.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::node_box::{self, Light, Part};
use super::node_state::Face;
use super::scene::Scene;
use super::theme::Paint;

/// The digits, three squares wide and five high: a row is three bits.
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

/// Writes on a plate that has its ground already; `first` is the style of its first row.
pub fn stand(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    name: &str,
    area: Rect,
    (face, ground, first): (&Face, Style, Style),
) {
    let y = area.y + (area.height - 5) / 2;
    let x = self::name(canvas, (area.x + 2, y), name, ground);
    let room = area.right().saturating_sub(x + 2);
    let term = scene.texts.with("plate-term", &[("term", face.term.into())]);
    let bold = Modifier::BOLD;
    // A candidate's first row is lit.
    let role = if face.light == Some(Light::Top) { first } else { ground };
    canvas.fit(x, y, room, &face.role, role.add_modifier(bold));
    canvas.fit(x, y + 1, room, &term, ground.add_modifier(bold));
    // Who voted, or the log; and the timer.
    let seen = face.parts.iter().filter(|part| !matches!(part, Part::Words(..)));
    for (part, y) in seen.zip(y + 3..) {
        node_box::part(
            canvas,
            (x, y),
            room,
            part,
            face.term,
            (ground, face.light == Some(Light::Whole)),
        );
    }
}

/// The same of a node that is down, in its outline.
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

/// The name in squares; gives the column behind it.
pub fn name(canvas: &mut Canvas<'_>, (mut x, y): (u16, u16), name: &str, on: Style) -> u16 {
    let square = match canvas.theme.grounds() {
        true => Style { bg: on.fg, ..on },
        // On a plate that is lit they are dark.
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
