//! Draws one Raft node as a box.

use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::canvas::Canvas;
use super::large_node;
use super::node_box::{self, Light};
use super::node_state::Face;
use super::scene::Scene;
use super::theme::Paint;
use super::width::{clip, columns, short_name};

/// Draws the box of a node, or its label if the node is down.
pub fn draw(canvas: &mut Canvas<'_>, scene: &Scene<'_>, name: &str, area: Rect, face: &Face) {
    let (theme, term) = (canvas.theme, face.term);
    let (x, space) = (area.x + 2, area.width - 4);
    let chosen = scene.selected == Some(name);
    let Some(light) = face.light else {
        if area.height > 3 {
            return large_node::down(canvas, scene, name, area);
        }
        let style = if chosen {
            scene.of(Paint::Selected)
        } else {
            scene.of(Paint::Bad).add_modifier(Modifier::BOLD)
        };
        let end = canvas.put(x, area.y + 1, &format!("✗ {name}"), style) + 1;
        canvas.fit(
            end,
            area.y + 1,
            (x + space).saturating_sub(end),
            &face.role,
            scene.of(Paint::Dim),
        );
        return;
    };
    let (ground, mut first) = node_box::grounds(theme, term, light);
    if chosen {
        first = scene.of(Paint::Selected);
    }
    node_box::body(canvas, area, (ground, first));
    if area.height > 3 {
        return large_node::draw(canvas, scene, name, area, (face, ground, first));
    }
    let lit = chosen || matches!(light, Light::Top | Light::Whole);
    let bold = first.add_modifier(Modifier::BOLD);
    let strong =
        if lit { bold } else { ratatui::style::Style { fg: scene.of(Paint::Bright).fg, ..bold } };
    let style = if lit { bold } else { first };
    let of = scene.texts.with("plate-term", &[("term", term.into())]);
    let free = usize::from(space).saturating_sub(columns(&face.role) + columns(&of) + 2);
    let end = canvas.put(x, area.y, &short_name(name, free), strong) + 1;
    let right = (x + space).saturating_sub(u16::try_from(columns(&of)).unwrap_or(0));
    canvas.put(end, area.y, &clip(&face.role, usize::from(right.saturating_sub(end + 1))), style);
    canvas.put(right, area.y, &of, style);
    for (part, y) in face.parts.iter().zip(area.y + 1..) {
        node_box::part(canvas, (x, y), space, part, term, (ground, light == Light::Whole));
    }
}
