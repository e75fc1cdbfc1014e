//! Decides which panes have something to show, and in which order they are given space on the
//! screen.

use super::screen_state::{PaneId, Ui};
use crate::world::World;

/// All panes, the most important first.
const ALL: [PaneId; 7] = [
    PaneId::Cluster,
    PaneId::Log,
    PaneId::Volume,
    PaneId::Request,
    PaneId::Union,
    PaneId::Container,
    PaneId::Events,
];

/// Returns whether the world contains anything for this pane to show.
pub fn has_content(pane: PaneId, world: &World) -> bool {
    match pane {
        PaneId::Cluster | PaneId::Log => !world.raft.nodes.is_empty(),
        PaneId::Volume => !world.volume.volumes.is_empty(),
        PaneId::Request => !world.volume.steps.is_empty(),
        PaneId::Union => !world.union.mounts.is_empty(),
        PaneId::Container => !world.container.containers.is_empty(),
        PaneId::Events => true,
    }
}

/// Returns the panes that have something to show, starting with the subject of the lab. The list
/// is rotated once for each time that the user has switched panes.
pub fn order(world: &World, ui: &Ui) -> Vec<PaneId> {
    if let Some(playground) = ui.playground {
        return playground.panes();
    }
    let main = ui.picture();
    // The container diagram includes the union or volume that the containers use.
    let is_included = |id| {
        main == Some(id)
            || (main == Some(PaneId::Container) && [PaneId::Union, PaneId::Volume].contains(&id))
    };
    let others = ALL.into_iter().filter(|id| !is_included(*id) && has_content(*id, world));
    let mut panes: Vec<PaneId> = main.into_iter().chain(others).collect();
    let turned = ui.turned % panes.len();
    panes.rotate_left(turned);
    panes
}
