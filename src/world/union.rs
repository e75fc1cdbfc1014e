//! The state of the union mounts, built from their events.
//!
//! Each mount has its branches and its file names ([`super::disks`]).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::disks::UnionName;
use crate::union::{BranchInfo, UnionEvent};

/// The union mounts, by mount point.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Picture {
    pub mounts: BTreeMap<String, Mount>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Mount {
    /// The world's name for the process that serves it.
    pub who: String,
    pub branches: Vec<BranchInfo>,
    /// Options that differ from the defaults.
    pub options: String,
    /// The union's file names, and which branches have each name.
    #[serde(default)]
    pub names: Vec<UnionName>,
    /// The time of its last event, in microseconds since the epoch.
    #[serde(default)]
    pub at: u64,
}

impl Picture {
    /// Applies an event that the process `who` reported at `at` (microseconds since the epoch).
    pub fn apply(&mut self, who: &str, at: u64, happening: &UnionEvent) {
        if let UnionEvent::Unmounted { at } = happening {
            self.mounts.remove(at);
            return;
        }
        let mount = self.mounts.entry(mount_of(happening).to_owned()).or_default();
        if let UnionEvent::Branches { branches, options, .. } = happening {
            mount.branches.clone_from(branches);
            mount.options.clone_from(options);
        }
        who.clone_into(&mut mount.who);
        mount.at = at;
    }
}

/// The mount point of an event.
fn mount_of(happening: &UnionEvent) -> &str {
    match happening {
        UnionEvent::Branches { at, .. }
        | UnionEvent::Unmounted { at }
        | UnionEvent::Placed { at, .. }
        | UnionEvent::CopiedUp { at, .. }
        | UnionEvent::WhiteoutMade { at, .. }
        | UnionEvent::WhiteoutRemoved { at, .. }
        | UnionEvent::MadeOpaque { at, .. }
        | UnionEvent::Removed { at, .. }
        | UnionEvent::Renamed { at, .. }
        | UnionEvent::ChangedDirectly { at, .. } => at,
    }
}
