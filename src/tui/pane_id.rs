//! Identifies the panes.

use crate::lab::Picture;

/// A pane's name in the program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[allow(missing_docs)]
pub enum PaneId {
    Cluster,
    Log,
    Volume,
    Request,
    Union,
    Container,
    Events,
}

impl PaneId {
    /// The pane that draws what a lab is about.
    pub fn of(about: Picture) -> Self {
        match about {
            Picture::Cluster => Self::Cluster,
            Picture::Union => Self::Union,
            Picture::Volume => Self::Volume,
            Picture::Container => Self::Container,
        }
    }
}
