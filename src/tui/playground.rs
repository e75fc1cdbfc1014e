//! The playground: a world with Raft nodes, a union and a volume, a shell, and no steps.
//!
//! It is opened like a lab, but has no lab session. This file holds its state on the screen;
//! `assets/playground.sh` builds its world.

use super::action::Verb;
use super::pane_id::PaneId;
use crate::diagram::events::subject;
use crate::world::{Event, What, World};

/// The id that the playground uses in place of a lab id. The playground's world is named
/// `lab-free-playground`.
pub(crate) const ID: &str = "free-playground";

/// The state of the open playground.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Playground {
    /// The main pane.
    pub focus: PaneId,
    /// The sequence number and time of the last event before the user's current visit to the
    /// playground.
    pub since: (u64, u64),
}

impl Playground {
    /// Starts a visit, with the Raft diagram as the main pane.
    pub(super) fn new(world: &World) -> Self {
        Self { focus: PaneId::Cluster, since: (world.seq, world.at) }
    }

    /// Returns whether `verb` makes sense without steps.
    pub(super) fn supports(verb: Verb) -> bool {
        !matches!(
            verb,
            Verb::Check | Verb::Hint | Verb::Next | Verb::Undo | Verb::Solve | Verb::Answer
        )
    }

    /// Returns the panes between which the user can switch, with the ids of their names.
    pub(super) fn tabs(self, world: &World) -> Vec<(PaneId, &'static str)> {
        let has_containers =
            !world.container.containers.is_empty() || self.focus == PaneId::Container;
        let tabs = [
            (PaneId::Cluster, "playground-tab-raft"),
            (PaneId::Union, "playground-tab-union"),
            (PaneId::Volume, "playground-tab-volume"),
            (PaneId::Container, "playground-tab-containers"),
            (PaneId::Log, "playground-tab-logs"),
            (PaneId::Events, "pane-events"),
        ];
        tabs.into_iter().filter(|(pane, _)| has_containers || *pane != PaneId::Container).collect()
    }

    /// Switches to the next pane.
    pub(super) fn switch(&mut self, world: &World) {
        let tabs = self.tabs(world);
        let current = tabs.iter().position(|(pane, _)| *pane == self.focus).unwrap_or(0);
        self.focus = tabs[(current + 1) % tabs.len()].0;
    }

    /// Switches to the diagram that shows the node, file or container that the user acted on in
    /// `event`.
    pub(super) fn follow(&mut self, world: &World, event: &Event) {
        let Some(touched) = subject(world, event).map(PaneId::of) else { return };
        // Do not switch if the current pane already shows the subject. The log pane shows Raft, and
        // the container diagram includes the storage that the containers write to.
        let is_shown = match self.focus {
            PaneId::Log => touched == PaneId::Cluster,
            PaneId::Container => matches!(event.what, What::Union(_) | What::Volume(_)),
            _ => false,
        };
        if !is_shown {
            self.focus = touched;
        }
    }

    /// Returns the main pane and the pane that best complements it.
    pub(super) fn panes(self) -> Vec<PaneId> {
        let shows_logs = matches!(self.focus, PaneId::Cluster | PaneId::Events);
        vec![self.focus, if shows_logs { PaneId::Log } else { PaneId::Events }]
    }

    /// Returns the ids of two messages, one short and one long, that suggest commands for the main
    /// pane.
    pub(super) fn examples(self, world: &World) -> [&'static str; 2] {
        match self.focus {
            _ if world.name == crate::world::OWN_NODE_WORLD => ["own-guide-brief", "own-guide"],
            PaneId::Union => ["playground-union-brief", "playground-union"],
            PaneId::Volume | PaneId::Request => ["playground-volume-brief", "playground-volume"],
            PaneId::Container => ["playground-container-brief", "playground-container"],
            _ => ["playground-raft-brief", "playground-raft"],
        }
    }
}
