//! The position of each pane, computed from the terminal's size and the contents of the world.
//!
//! The guide is on the left, the diagram on the right and the shell below. The timeline separates
//! the panes that can be rewound from the shell, which cannot. The shell has at least 80 columns if
//! the terminal does. Below 120 columns the guide shows only the next action, in two rows or as
//! many as a question needs. From 150×42, a second pane appears beside the diagram if a third is
//! available for the corner.
//!
//! | terminal | above the timeline | timeline | below |
//! |---|---|---|---|
//! | 80×24 | guide, 2 rows; diagram 80×11 | 1 | shell 80×8 |
//! | 120×40 | guide 46×23; diagram 73×23 | 1 | shell 80×14; pane 39×14 |
//! | 160×45 | guide 46×27; diagram 69×27; pane 43×27 | 2 | shell 100×14; pane 59×14 |
//! | presentation | diagram, with caption and question | 1 | shell, 4 rows (8 without nodes) |
//!
//! A long guide beside a storage diagram is wider than this. From 150×42 the playground shows all
//! of its diagrams instead of a guide.

use ratatui::layout::Rect;

use crate::world::World;

use super::banner;
use super::pane_order::order;
use super::panes::guide;
use super::scene::Scene;
use super::screen_state::{PaneId, Place, Ui, WIDE, Whole};

/// The smallest supported terminal.
pub const SMALLEST: (u16, u16) = (60, 20);
/// The normal width of the guide, and the width of the pane beside the diagram.
const GUIDE: u16 = 46;
const BESIDE: u16 = 43;
/// The width beyond which the guide's lines are too long to read comfortably.
const WIDEST_GUIDE: u16 = 86;
/// The minimum width of a storage diagram, which is enough for three bricks or for a union of four
/// branches.
const STORAGE: u16 = 52;
/// The minimum width at which five nodes fit, however they are partitioned.
const CLUSTER: u16 = 73;

/// The area of each part of the screen. A hidden part has an empty area.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Layout {
    /// The top row.
    pub title: Rect,
    /// The bottom row.
    pub keys: Rect,
    /// The rows between the top row and the bottom row.
    pub body: Rect,
    pub guide: Rect,
    /// The panes, starting with the main diagram.
    pub panes: Vec<(PaneId, Rect)>,
    /// The timeline.
    pub eras: Rect,
    pub shell: Rect,
    /// The rows that show disabled safety rules and violated properties.
    pub banner: Rect,
}

impl Layout {
    /// Returns the cells of the vertical gaps between panes.
    pub fn gaps(&self) -> impl Iterator<Item = (u16, u16)> {
        let places = self.panes.iter().map(|pane| pane.1).chain([self.shell]);
        places
            .filter(|place| place.x > 0)
            .flat_map(|place| (place.top()..place.bottom()).map(move |y| (place.x - 1, y)))
    }
}

/// Returns whether the terminal is too small to draw on.
pub fn too_small((width, height): (u16, u16)) -> bool {
    width < SMALLEST.0 || height < SMALLEST.1
}

fn is_large((width, height): (u16, u16)) -> bool {
    width >= 150 && height >= 42
}

impl Ui {
    /// Returns the current layout.
    pub fn layout(&self, world: &World) -> Layout {
        let mut layout = self.layout_without_banner(world);
        let donor = match layout.panes.first_mut() {
            Some((_, zoomed)) if layout.shell.is_empty() => zoomed,
            _ => &mut layout.shell,
        };
        let (banner, rest) = split(*donor, banner::height(world, donor.height));
        *donor = rest;
        Layout { banner, ..layout }
    }

    fn layout_without_banner(&self, world: &World) -> Layout {
        let (width, height) = self.size;
        if too_small(self.size) {
            return Layout::default();
        }
        let rows = |y, height| Rect { x: 0, y, width, height };
        let all = Layout {
            title: rows(0, 1),
            keys: rows(height - 1, 1),
            body: rows(1, height - 2),
            ..Layout::default()
        };
        let panes = order(world, self);
        match (&self.place, self.whole) {
            (Place::List | Place::Opening(_), _) => all,
            (_, Whole::Picture) => Layout { panes: vec![(panes[0], all.body)], ..all },
            (_, Whole::Shell) => Layout { shell: all.body, ..all },
            _ if self.hall.is_some() => {
                hall(self.size, panes[0], if world.raft.nodes.is_empty() { 8 } else { 4 })
            }
            _ if self.is_narrow() => narrow(self, world, all, panes[0]),
            _ => wide(self, world, all, &panes),
        }
    }
}

/// Stacks the panes vertically. A guide of more than two rows takes the extra rows from the shell.
fn narrow(ui: &Ui, world: &World, all: Layout, pane: PaneId) -> Layout {
    let free = all.body.height - 3;
    let picture = (free - 8).min(18);
    let most = free - picture - 1;
    let (told, asked) = guide::brief(&Scene::new(world, ui), all.body.width, most);
    let brief = u16::try_from(told.len() + asked.len()).unwrap_or(most);
    let (guide, rest) = split(all.body, brief.clamp(if ui.replay { 0 } else { 2 }, most));
    let (picture, rest) = split(rest, picture);
    let (eras, shell) = split(rest, 1);
    Layout { guide, panes: vec![(pane, picture)], eras, shell, ..all }
}

/// Lays out presentation mode, which shows only what the back of a lecture hall can read.
fn hall((width, height): (u16, u16), pane: PaneId, shell: u16) -> Layout {
    let (body, keys) = split(Rect { x: 0, y: 0, width, height }, height - 1);
    let (picture, rest) = split(body, body.height - 1 - shell);
    let (eras, shell) = split(rest, 1);
    Layout { keys, body, panes: vec![(pane, picture)], eras, shell, ..Layout::default() }
}

/// Returns the width of the guide in the upper part of the screen. If the guide does not fit, it
/// takes the columns that a storage diagram can spare. The Raft diagram cannot spare any columns.
fn guide_width(ui: &Ui, world: &World, main: PaneId, upper: Rect) -> u16 {
    if ui.playground.is_some()
        || !matches!(main, PaneId::Union | PaneId::Volume | PaneId::Container)
    {
        return GUIDE;
    }
    let is_cramped = guide::is_cramped(&Scene::new(world, ui), Rect { width: GUIDE, ..upper });
    if is_cramped { (upper.width - STORAGE - 1).min(WIDEST_GUIDE) } else { GUIDE }
}

fn wide(ui: &Ui, world: &World, all: Layout, panes: &[PaneId]) -> Layout {
    let (width, height) = ui.size;

    let shell = match height {
        ..=40 => 14 - (40 - height).div_ceil(3),
        _ => 14 + height.saturating_sub(45) / 3,
    };
    let eras = if width >= 160 && height >= 45 { 2 } else { 1 };
    let (upper, rest) = split(all.body, all.body.height - shell - eras);
    let (eras, lower) = split(rest, eras);
    let (shell, corner) = beside(lower, 80 + (width - WIDE) / 2);
    if ui.playground.is_some() && is_large(ui.size) {
        return Layout { panes: overview(panes[0], upper, corner), eras, shell, ..all };
    }
    let (guide, picture) = beside(upper, guide_width(ui, world, panes[0], upper));
    let large = is_large(ui.size) && panes.len() > 2 && guide.width == GUIDE;
    let (picture, second) =
        if large { beside(picture, picture.width - BESIDE - 1) } else { (picture, corner) };
    // A replay has no guide, so another pane takes its place.
    let areas = [Some(picture), large.then_some(second), Some(corner), ui.replay.then_some(guide)];
    Layout {
        guide,
        panes: panes.iter().copied().zip(areas.into_iter().flatten()).collect(),
        eras,
        shell,
        ..all
    }
}

/// Places the playground's panes: the nodes, the union, the volume and the logs. The `main` pane
/// comes first in the result. If `main` is not one of these four, it replaces the log pane, and the
/// node boxes show the logs instead.
fn overview(main: PaneId, upper: Rect, corner: Rect) -> Vec<(PaneId, Rect)> {
    let (cluster, storage) = beside(upper, (upper.width / 2).max(CLUSTER));
    let (union, rest) = split(storage, storage.height * 4 / 9);
    let (_gap, volume) = split(rest, 1);
    let mut panes =
        vec![(PaneId::Cluster, cluster), (PaneId::Union, union), (PaneId::Volume, volume)];
    let is_placed = panes.iter().any(|(pane, _)| *pane == main);
    panes.push((if is_placed { PaneId::Log } else { main }, corner));
    panes.sort_by_key(|(pane, _)| *pane != main);
    panes
}

fn split(area: Rect, height: u16) -> (Rect, Rect) {
    (Rect { height, ..area }, Rect { y: area.y + height, height: area.height - height, ..area })
}

/// Splits an area into two, with a gap of one column.
fn beside(area: Rect, width: u16) -> (Rect, Rect) {
    (Rect { width, ..area }, Rect { x: area.x + width + 1, width: area.width - width - 1, ..area })
}
