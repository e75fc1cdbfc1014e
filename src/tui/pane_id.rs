//! Identifies the panes.

use crate::lab::Picture;

/// Identifies a pane.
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
    /// Returns the pane that shows the subject of a lab.
    pub fn of(about: Picture) -> Self {
        match about {
            Picture::Cluster => Self::Cluster,
            Picture::Union => Self::Union,
            Picture::Volume => Self::Volume,
            Picture::Container => Self::Container,
        }
    }
}
