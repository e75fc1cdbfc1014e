//! The label in the title row that says that the machines are real.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::draw::put;
use super::scene::Scene;
use super::theme::Paint;
use crate::world::World;

/// Draws the label at the start of `row` if the world runs on real machines. The label also names
/// the servers whose state is unknown. Returns the rest of the row.
pub(super) fn draw(scene: &Scene<'_>, world: &World, row: Rect, buffer: &mut Buffer) -> Rect {
    let Some(machines) = &world.real else { return row };
    let label = match &machines.unreachable[..] {
        [] => scene.tr("real-banner"),
        servers => {
            scene.ui.texts.with("real-banner-unknown", &[("servers", servers.join(",").into())])
        }
    };
    let style = scene.of(Paint::Bright).add_modifier(Modifier::BOLD | Modifier::REVERSED);
    let end = put(buffer, row, row.x, row.y, &format!(" {label} "), style);
    Rect { x: end, width: row.right().saturating_sub(end), ..row }
}
