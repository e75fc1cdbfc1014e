//! The events that volume processes report to the world.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::definition::Volume;
use super::handshake::Defrag;
use super::xattr::Kind;

/// An event about a volume. Bricks are named as in the definition: `server1:/data/brick1/gv0`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VolumeEvent {
    /// glusterd reports a volume's current definition.
    Volume(Box<Volume>),
    /// glusterd reports its peers, and whether each is connected.
    Pool {
        peers: Vec<(String, bool)>,
    },
    /// glusterd reports its server's progress in a rebalance or remove-brick task.
    Task {
        progress: Defrag,
    },
    Deleted {
        volume: String,
    },
    /// A client connected to a brick or lost the connection.
    Connection {
        volume: String,
        brick: String,
        up: bool,
    },
    /// Self-heal repaired a file or directory.
    Healed {
        volume: String,
        /// The path, or `<gfid:…>`.
        path: String,
        kind: Kind,
        from: String,
        to: Vec<String>,
        /// The number of data bytes copied.
        bytes: u64,
    },
    /// Self-heal found copies that each mark the other as out of date.
    SplitBrain {
        volume: String,
        /// The path, or `<gfid:…>`.
        path: String,
        kind: Kind,
    },
    /// Self-heal finished crawling an index or the whole tree.
    Crawled {
        volume: String,
        healed: u64,
        /// The number of inodes that could not be healed yet.
        left: u64,
    },
    /// A mount created a name on the subvolume that the name's hash selects. Reported only while
    /// the world is being watched in the TUI.
    Placed {
        volume: String,
        name: String,
        hash: u32,
        /// The subvolume: `gv0-replicate-0`.
        subvolume: String,
    },
    /// A rebalance moved a file to another subvolume.
    Moved {
        volume: String,
        path: String,
        /// The source subvolume.
        from: String,
        to: String,
        bytes: u64,
    },
    /// A request passed through one layer of the mount or a brick. Reported only while the world is
    /// being watched in the TUI.
    Step {
        volume: String,
        /// The request's number. All steps of a request share it, and later requests have larger
        /// numbers.
        request: u64,
        /// `vfs`, `fuse`, `write-behind`, `dht`, `afr`, `client`, `server`, `posix`.
        layer: String,
        /// The id of the message that describes the step (`way-lock`).
        note: String,
        /// The arguments of that message.
        #[serde(default)]
        args: BTreeMap<String, String>,
    },
}
