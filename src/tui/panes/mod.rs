//! The panes, listed in [`PANES`]. Each pane is a function of the world. No pane has keyboard
//! focus, because typing goes to the shell. [`order`] ranks the panes, and [`super::layout`]
//! decides how many are shown.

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
    /// Returns the entry of this pane in [`PANES`].
    pub fn pane(self) -> &'static Pane {
        PANES.iter().find(|p| p.id == self).expect("every pane has a row")
    }
}

/// One pane.
pub struct Pane {
    pub id: PaneId,
    /// Returns whether the world contains anything for the pane to show.
    pub matters: fn(&World) -> bool,
    /// Draws the pane.
    pub draw: fn(&Scene<'_>, Rect, &mut Buffer),
}

const fn pane(
    id: PaneId,
    matters: fn(&World) -> bool,
    draw: fn(&Scene<'_>, Rect, &mut Buffer),
) -> Pane {
    Pane { id, matters, draw }
}

/// All panes, the most important first.
pub const PANES: &[Pane] = &[
    pane(PaneId::Cluster, |world| has_content(PaneId::Cluster, world), picture::raft),
    pane(PaneId::Log, |world| has_content(PaneId::Log, world), picture::log),
    pane(PaneId::Volume, |world| has_content(PaneId::Volume, world), picture::volume),
    pane(PaneId::Request, |world| has_content(PaneId::Request, world), picture::request),
    pane(PaneId::Union, |world| has_content(PaneId::Union, world), picture::union),
    pane(PaneId::Container, |world| has_content(PaneId::Container, world), picture::container),
    pane(PaneId::Events, |world| has_content(PaneId::Events, world), events::draw),
];
