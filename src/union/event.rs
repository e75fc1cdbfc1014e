//! The events that a union reports.

use serde::{Deserialize, Serialize};

/// One branch as reports and listings show it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchInfo {
    pub path: String,
    /// The branch's permission with its attributes, such as `rw` or `ro+wh`.
    pub permission: String,
    /// The free bytes available to ordinary users on the branch's file system.
    pub free: u64,
}

/// Something that happened in a union mount. Paths are relative to the mount point and start with
/// `/`. A branch is identified by its index at the time, where 0 is the topmost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UnionEvent {
    /// The union was mounted, or its branches or options changed.
    Branches {
        at: String,
        branches: Vec<BranchInfo>,
        /// The `udba` option, and the other options that differ from their defaults.
        options: String,
        /// The cause, such as `mount` or `remount append:/b=ro`.
        because: String,
    },
    /// The union was unmounted.
    Unmounted { at: String },
    /// A branch was chosen for a new name. `policy` is the `create=` value, such as `tdp` or `rr`.
    Placed { at: String, path: String, branch: usize, policy: String },
    /// An object was copied to a writable branch because it was about to change.
    CopiedUp { at: String, path: String, from: usize, to: usize, bytes: u64 },
    /// A whiteout was created to hide the name on lower branches.
    WhiteoutMade { at: String, path: String, branch: usize },
    /// A whiteout was removed, because the name that it hid was created again.
    WhiteoutRemoved { at: String, path: String, branch: usize },
    /// A directory was made opaque, so lower directories with the same name are not merged into it.
    MadeOpaque { at: String, path: String, branch: usize },
    /// A name was removed from a branch. `branch` is `None` if the name was only hidden.
    Removed { at: String, path: String, branch: Option<usize> },
    /// A name was renamed on this branch.
    Renamed { at: String, from: String, to: String, branch: usize },
    /// A branch was changed without going through the union, and the caches were invalidated.
    ChangedDirectly { at: String, path: String },
}
