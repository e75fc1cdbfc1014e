//! The panes: one file each, all in one table ([`PANES`]). A pane is a function of the world, and nothing in it is focused:
//! the keyboard is the shell's. [`order`] says which deserve a place, [`super::layout`] how many places there are.

pub mod events;
pub mod guide;
pub mod shell;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use crate::world::World;

use super::picture;
use super::scene::Scene;
use super::screen_state::{PaneId, Ui};
use super::theme::Paint;

impl PaneId {
    /// Its row in the table.
    pub fn pane(self) -> &'static Pane {
        PANES.iter().find(|p| p.id == self).expect("every pane has a row")
    }
}

/// One pane.
pub struct Pane {
    pub id: PaneId,
    /// Whether the world has something for it.
    pub matters: fn(&World) -> bool,
    /// Fills its place.
    pub draw: fn(&Scene<'_>, Rect, &mut Buffer),
}

const fn pane(
    id: PaneId,
    matters: fn(&World) -> bool,
    draw: fn(&Scene<'_>, Rect, &mut Buffer),
) -> Pane {
    Pane { id, matters, draw }
}

/// The panes in the order in which they deserve a place.
pub const PANES: &[Pane] = &[
    pane(PaneId::Cluster, has_nodes, picture::raft),
    pane(PaneId::Log, has_nodes, picture::log),
    pane(PaneId::Volume, |world| !world.volume.volumes.is_empty(), picture::volume),
    pane(PaneId::Request, |world| !world.volume.steps.is_empty(), picture::request),
    pane(PaneId::Union, |world| !world.union.mounts.is_empty(), picture::union),
    pane(PaneId::Container, |world| !world.container.containers.is_empty(), picture::container),
    pane(PaneId::Events, |_| true, events::draw),
];

fn has_nodes(world: &World) -> bool {
    !world.raft.nodes.is_empty()
}

/// The panes that have something to show, first what the lab is about. Turned on by so many, for whoever wants to see the
/// others.
pub fn order(world: &World, ui: &Ui) -> Vec<PaneId> {
    let about = ui.picture();
    let mut panes: Vec<PaneId> = about.into_iter().collect();
    // The picture of containers has the union or the volume that they use.
    let drawn = |id| {
        about == Some(id)
            || (about == Some(PaneId::Container) && [PaneId::Union, PaneId::Volume].contains(&id))
    };
    panes.extend(PANES.iter().filter(|p| !drawn(p.id) && (p.matters)(world)).map(|p| p.id));
    let turned = ui.turned % panes.len();
    panes.rotate_left(turned);
    panes
}

/// Gives an area its ground, with nothing on it.
pub fn ground(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer, paint: Paint) {
    fill(buffer, area, scene.on(Paint::Text, paint));
}

/// Empty cells of one style.
pub fn fill(buffer: &mut Buffer, area: Rect, style: Style) {
    let area = area.intersection(buffer.area);
    let mut empty = Cell::EMPTY;
    empty.set_style(style);
    for row in area.rows().filter(|row| !row.is_empty()) {
        let first = buffer.index_of(row.x, row.y);
        buffer.content[first..first + usize::from(row.width)].fill(empty.clone());
    }
}

/// Writes `text` from column `x` of row `y`, not beyond `area`. Gives the column behind it.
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

/// Writes lines, one below the other. What goes on within a word of a command stands at the screen's edge: so it runs as well if
/// the margin is copied with it.
pub fn put_lines(buffer: &mut Buffer, area: Rect, lines: &[Line<'_>]) {
    let mut place = area;
    for (line, y) in lines.iter().zip(area.top()..) {
        put_line(buffer, place, y, line);
        let text = line.to_string();
        let within_word =
            text.trim_end().strip_suffix('\\').is_some_and(|text| !text.ends_with(' '));
        place = if within_word { Rect { x: 0, width: area.right(), ..area } } else { area };
    }
}

/// A place without its margin: two columns at the left, one at the right, and a row above where there are many.
pub fn margin(area: Rect) -> Rect {
    let top = u16::from(area.height > 12);
    let inside = Rect { x: area.x + 2, y: area.y + top, ..area };
    Rect { width: area.width.saturating_sub(3), height: area.height.saturating_sub(top), ..inside }
}

/// Lines from where they are scrolled to; where some are left, the last row says so, and which key shows them.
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
