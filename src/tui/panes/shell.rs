//! The shell pane: the cells of the emulated terminal ([`crate::tui::shell`]), with the guide's
//! suggestion in grey at the prompt.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};

use crate::tui::action::Verb;
use crate::tui::draw::{ground, put};
use crate::tui::scene::Scene;
use crate::tui::screen_state::{Offer, Ui};
use crate::tui::theme::Paint;
use crate::tui::width::{columns, head};

/// Draws the shell.
pub fn view(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    ground(scene, area, buffer, Paint::Shell);
    let Some(screen) = scene.ui.shell.screen() else { return };
    for row in 0..area.height {
        for column in 0..area.width {
            let Some(cell) = screen.cell(row, column).filter(|cell| cell.has_contents()) else {
                continue;
            };
            if !cell.is_wide_continuation() && (!cell.is_wide() || column + 1 < area.width) {
                put(
                    buffer,
                    area,
                    area.x + column,
                    area.y + row,
                    cell.contents(),
                    style(scene, cell),
                );
            }
        }
    }
    if scene.ui.shell.ended() {
        put(
            buffer,
            area,
            area.x,
            area.bottom().saturating_sub(1),
            &scene.tr("shell-ended"),
            scene.of(Paint::Dim),
        );
    } else if let Some(at) = cursor(scene.ui, area) {
        offer(scene, at, area, buffer);
    }
}

/// Draws the untyped rest of the suggestion after the cursor. The suggestion disappears once the
/// input no longer matches it. A suggestion that does not fit ends in dots, but Tab still inserts
/// all of it.
fn offer(scene: &Scene<'_>, (mut x, mut y): (u16, u16), area: Rect, buffer: &mut Buffer) {
    let out = || scene.ui.shell.is_another().then(|| (String::new(), Offer::Wait("offer-exit")));
    let Some((typed, offer)) = scene.ui.shell.prompt().zip(scene.ui.offer()).or_else(out) else {
        return;
    };
    let rest = match &offer {
        Offer::Line(line) => line.strip_prefix(&typed).map(str::to_owned),
        Offer::Do(Verb::Next) if scene.ui.lesson.as_ref().is_some_and(|lesson| lesson.goes_on) => {
            typed.is_empty().then(|| scene.tr("offer-next-on"))
        }
        Offer::Do(verb) => typed.is_empty().then(|| scene.tr(&format!("offer-{}", verb.name()))),
        Offer::Wait(id) => typed.is_empty().then(|| scene.tr(id)),
    };
    let Some(mut rest) =
        rest.filter(|it| !it.is_empty() && !scene.ui.lent && scene.ui.hall.is_none())
    else {
        return;
    };
    let space = usize::from(area.right() - x)
        + usize::from(area.width) * usize::from(area.bottom() - y - 1);
    if columns(&rest) + 7 > space {
        rest = format!("{}⋅⋅", head(&rest, space.saturating_sub(9)));
    }
    for c in rest.chars() {
        if x >= area.right() {
            (x, y) = (area.x, y + 1);
        }
        x = put(buffer, area, x, y, c.encode_utf8(&mut [0; 4]), scene.of(Paint::Dim));
    }
    if typed.is_empty() && !matches!(offer, Offer::Wait(_)) {
        (x, y) = if x + 7 > area.right() { (area.x, y + 1) } else { (x + 2, y) };
        put(
            buffer,
            area,
            x,
            y,
            " Tab ",
            scene.on(Paint::Ink, Paint::Good).add_modifier(Modifier::BOLD),
        );
    }
}

/// Returns the screen position of the shell's cursor, if it is visible.
pub fn cursor(ui: &Ui, area: Rect) -> Option<(u16, u16)> {
    let screen = ui.shell.screen().filter(|s| !s.hide_cursor() && s.scrollback() == 0)?;
    let (row, column) = screen.cursor_position();
    (row < area.height && column < area.width && !ui.shell.ended())
        .then_some((area.x + column, area.y + row))
}

fn style(scene: &Scene<'_>, cell: &vt100::Cell) -> Style {
    let plain = scene.ui.theme.colourless();
    let colour = |colour| match colour {
        vt100::Color::Idx(i) if !plain => Some(Color::Indexed(i)),
        vt100::Color::Rgb(r, g, b) if !plain => Some(Color::Rgb(r, g, b)),
        _ => None,
    };
    let mut style =
        Style { fg: colour(cell.fgcolor()), bg: colour(cell.bgcolor()), ..Style::default() };
    for (on, modifier) in [
        (cell.bold(), Modifier::BOLD),
        (cell.dim(), Modifier::DIM),
        (cell.italic(), Modifier::ITALIC),
        (cell.underline(), Modifier::UNDERLINED),
        (cell.inverse(), Modifier::REVERSED),
    ] {
        if on {
            style = style.add_modifier(modifier);
        }
    }
    style
}
