//! Draws the Raft cluster: its nodes, its partitions and the messages in flight.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::canvas::Canvas;
use super::caption::{PADDED_HEIGHT, draw_caption};
use super::headline::sentences;
use super::partition::{self, Ground};
use super::scene::Scene;
use super::theme::Paint;
use super::{links, node, node_box, node_rows, node_state};

/// Draws the caption, the nodes and the messages between them.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let groups = partition::groups(scene.world);
    if groups.is_empty() {
        let text = scene.tr("cluster-empty");
        canvas.put(area.x + 2, area.y + area.height / 2, &text, scene.of(Paint::Dim));
        return;
    }
    let padded = area.height >= PADDED_HEIGHT;
    let split = groups.len() > 1;
    // A short pane has only one spare row, which shows either the reason or the labels of the
    // partitions.
    let rest = draw_caption(&mut canvas, scene, sentences(scene), (padded, padded || !split));
    let rest = if padded && !split {
        Rect { height: rest.height.saturating_sub(1), ..rest }
    } else {
        rest
    };
    let sizes = if scene.presenting { &partition::SIZES[..] } else { &partition::SIZES[2..] };
    match sizes.iter().find_map(|size| partition::arrange(&groups, rest, *size)) {
        Some(grounds) => plates(&mut canvas, scene, &grounds),
        None => node_rows::draw(&mut canvas, scene, rest),
    }
}

fn plates(canvas: &mut Canvas<'_>, scene: &Scene<'_>, grounds: &[Ground]) {
    if grounds.len() > 1 {
        split(canvas, scene, grounds);
    }
    let log = !scene.placement.has_log_pane;
    let all: Vec<_> = grounds
        .iter()
        .flat_map(|g| &g.plates)
        .filter_map(|(name, area)| {
            let node = scene.world.raft.nodes.get(name)?;
            Some((name.as_str(), *area, node_state::face(scene, name, node, log)))
        })
        .collect();
    for (_, area, _) in all.iter().filter(|(_, _, face)| face.light.is_none()) {
        node_box::ghost(canvas, *area);
    }
    links::draw(canvas, scene, grounds);
    for (name, area, face) in &all {
        node::draw(canvas, scene, name, *area, face);
    }
}

/// Draws the background of each partition, its number of running nodes, and the boundaries.
fn split(canvas: &mut Canvas<'_>, scene: &Scene<'_>, grounds: &[Ground]) {
    let (theme, world) = (canvas.theme, scene.world);
    let top = grounds.iter().map(|g| g.area.y).min().unwrap_or(0);
    canvas.fill(
        Rect { y: top, height: canvas.area.bottom() - top, ..canvas.area },
        theme.on(Paint::Text, Paint::Ground),
    );
    for Ground { area, plates } in grounds {
        canvas.fill(*area, theme.on(Paint::Text, canvas.ground));
        let running = plates.iter().filter(|(name, _)| world.runs(name)).count();
        let majority = running >= node_state::majority(world);
        let text = scene.tr(if majority { "ground-majority" } else { "ground-minority" });
        let end = canvas.put(
            area.x + 1,
            area.y,
            &format!("{running}/{}", world.raft.nodes.len()),
            scene.of(Paint::Bright),
        );
        canvas.fit(
            end + 1,
            area.y,
            area.right().saturating_sub(end + 1),
            &text,
            scene.of(Paint::Text),
        );
        let bad = scene.of(Paint::Bad);
        if area.right() < canvas.area.right() {
            for y in top..canvas.area.bottom() {
                canvas.put(area.right() + partition::GAP / 2, y, "╎", bad);
            }
        }
        if grounds.iter().any(|below| below.area.x == area.x && below.area.y > area.y) {
            canvas.put(area.x, area.bottom(), &"╌".repeat(area.width.into()), bad);
        }
    }
}
