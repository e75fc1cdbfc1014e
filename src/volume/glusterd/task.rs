//! A volume's rebalance or remove-brick task.
//!
//! Each server that has an affected brick runs its own rebalance process and stores that process's
//! progress, so the task survives a restart of glusterd. `status` collects the progress from all
//! servers.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::volume::handshake::{Defrag, DefragState};

use super::change::DefragMode;

/// One server's view of a task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// The same on all servers.
    pub id: Uuid,
    pub mode: DefragMode,
    /// This server's progress.
    pub progress: Defrag,
}

impl Task {
    /// Creates a new task. `works` is true if this server takes part in it.
    pub fn begin(volume: &str, id: Uuid, mode: DefragMode, works: bool) -> Self {
        let state = if works { DefragState::InProgress } else { DefragState::NotStarted };
        Self { id, mode, progress: Defrag { volume: volume.into(), state, ..Defrag::default() } }
    }

    /// Returns true for a remove-brick task, and false for a rebalance.
    pub(crate) fn is_removal(&self) -> bool {
        self.mode == DefragMode::RemoveBrick
    }

    /// Returns true if this server is still working on the task.
    pub fn is_running(&self) -> bool {
        self.progress.state == DefragState::InProgress
    }
}

/// Returns a state as `status` shows it: `completed` or `fix-layout completed`.
pub fn state_label(mode: DefragMode, state: DefragState) -> String {
    let word = state.word();
    let is_partial = mode == DefragMode::FixLayout && state != DefragState::NotStarted;
    if is_partial { format!("fix-layout {word}") } else { word.into() }
}
