//! The panes: one file each, all in one table ([`PANES`]). A pane is a function of the world, and nothing in it is focused:
//! the keyboard is the shell's. [`order`] says which deserve a place, [`super::layout`] how many places there are.

pub mod events;
pub mod guide;
pub mod shell;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

pub use super::draw::{ground, margin, put, put_line, put_lines, scrolled};
use super::pane_order::has_content;
pub use super::pane_order::order;
use super::picture;
use super::scene::Scene;
use super::screen_state::PaneId;
pub use crate::diagram::canvas::fill;
use crate::world::World;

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
    pane(PaneId::Cluster, |world| has_content(PaneId::Cluster, world), picture::raft),
    pane(PaneId::Log, |world| has_content(PaneId::Log, world), picture::log),
    pane(PaneId::Volume, |world| has_content(PaneId::Volume, world), picture::volume),
    pane(PaneId::Request, |world| has_content(PaneId::Request, world), picture::request),
    pane(PaneId::Union, |world| has_content(PaneId::Union, world), picture::union),
    pane(PaneId::Container, |world| has_content(PaneId::Container, world), picture::container),
    pane(PaneId::Events, |world| has_content(PaneId::Events, world), events::draw),
];
