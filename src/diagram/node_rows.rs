//! The compact Raft diagram, for panes too small for boxes: one row per node, followed by the
//! messages in flight.

use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::canvas::Canvas;
use super::node_box::{Light, Part};
use super::recent_traffic::Spot;
use super::scene::Scene;
use super::theme::Paint;
use super::{message, node_box, node_state};

/// `HEAD` is the combined width of a node's name, role and term. `FIRST` is the width of the column
/// that follows them.
const HEAD: u16 = 21;
const FIRST: u16 = 19;

/// Draws the rows.
pub fn draw(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect) {
    let theme = canvas.theme;
    for ((name, state), y) in scene.world.raft.nodes.iter().zip(area.y..area.bottom()) {
        let face = node_state::face(scene, name, state, true);
        let row = Rect { x: area.x + 1, y, width: area.width.saturating_sub(2), height: 1 };
        let Some(light) = face.light else {
            let end = canvas.put(row.x + 1, y, &format!("✗ {name}"), scene.of(Paint::Bad)) + 1;
            canvas.fit(end, y, row.right().saturating_sub(end), &face.role, scene.of(Paint::Dim));
            continue;
        };
        let (ground, first) = node_box::grounds(theme, face.term, light);
        canvas.fill(row, ground);
        let chosen = scene.selected == Some(name.as_str());
        let head =
            if chosen { scene.of(Paint::Selected) } else { first }.add_modifier(Modifier::BOLD);
        canvas.fill(Rect { width: HEAD, ..row }, head);
        canvas.put(row.x + 1, y, &format!("{name} {}", face.role), head);
        canvas.put(row.x + HEAD - 3, y, &format!("{:>2}", face.term), head);
        let mut x = row.x + HEAD + 1;
        for part in &face.parts {
            // A longer bar would not be easier to read.
            let space = row.right().saturating_sub(x + 1).min(if matches!(part, Part::Bar(..)) {
                16
            } else {
                FIRST
            });
            node_box::part(canvas, (x, y), space, part, face.term, (ground, light == Light::Whole));
            x += FIRST + 1;
        }
    }
    let nodes = u16::try_from(scene.world.raft.nodes.len()).unwrap_or(u16::MAX);
    let below = Rect { y: area.y + nodes, height: area.height.saturating_sub(nodes), ..area };
    messages(canvas, scene, below);
}

/// Lists the messages in two columns, the newest first.
fn messages(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect) {
    let spots = scene.pulse.spots(scene.world, scene.now);
    let telling = spots
        .iter()
        .rev()
        .filter(|(flight, spot)| flight.said != message::Said::Beat || *spot == Spot::Held);
    let places =
        (area.y..area.bottom()).flat_map(|y| [0, area.width / 2].map(|x| (area.x + 2 + x, y)));
    for ((flight, spot), (x, y)) in telling.zip(places) {
        if *spot == Spot::Held {
            canvas.put(
                x,
                y,
                &format!(" {} ", flight.waits(&scene.texts)),
                scene.theme.on(Paint::Ink, Paint::Text),
            );
            continue;
        }
        let (text, style) =
            flight.said.pill(&scene.texts, scene.theme, message::term(&flight.message));
        let lost = *spot == Spot::Lost;
        let (mark, style) = if lost { ("✗", scene.of(Paint::Bad)) } else { ("", style) };
        let x = canvas.put(
            x,
            y,
            &format!("{} ▸ {} ", flight.message.from, flight.message.to),
            scene.of(Paint::Dim),
        );
        canvas.put(x, y, &format!("{mark}{text}"), style);
    }
}
