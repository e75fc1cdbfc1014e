//! The requests between peers, and from the `gluster` command to its local glusterd.
//!
//! Requests between peers have their GlusterFS names, because users see these names in the network
//! view. A transaction sends `CLUSTER_LOCK`, `STAGE_OP`, `COMMIT_OP` and `CLUSTER_UNLOCK` to every
//! connected peer.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::change::Op;
use super::task::Task;
use crate::volume::definition::Volume;
use crate::volume::handshake::requests;

/// Another member of the pool.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    pub uuid: Uuid,
    /// The peer's fixed name (`server2`), or its address if it is not one of the world's servers.
    pub hostname: String,
    /// The names under which the peer was probed, in order. Empty if `hostname` is the only one.
    #[serde(default)]
    pub names: Vec<String>,
}

impl Peer {
    /// Returns the names that `peer status` shows, with the main name first.
    pub(crate) fn shown_names(&self) -> &[String] {
        if self.names.is_empty() { std::slice::from_ref(&self.hostname) } else { &self.names }
    }

    pub(crate) fn shown_name(&self) -> &str {
        &self.shown_names()[0]
    }

    pub(crate) fn is_named(&self, name: &str) -> bool {
        self.hostname == name || self.names.iter().any(|own| own == name)
    }
}

/// The options that `volume set all` sets for the whole pool.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PoolOptions {
    /// Incremented on every change. This must be the first field, so that the derived ordering
    /// ranks newer options higher.
    pub version: u64,
    /// Keys and values, newest first.
    pub values: Vec<(String, String)>,
}

requests! {
    /// Invites the receiver into the sender's pool, and returns the receiver's UUID. Fails if the
    /// receiver already has peers or volumes.
    Probe {
        uuid: Uuid,
        /// The name under which the receiver was probed.
        hostname: String,
    } = "PROBE_QUERY" => Uuid;
    /// Lists members of the pool. The list may include the sender and the receiver.
    FriendUpdate {
        peers: Vec<Peer>,
    } = "FRIEND_UPDATE" => ();
    /// Removes a member from the pool. If that member is the receiver, it forgets the whole pool.
    FriendRemove {
        uuid: Uuid,
    } = "FRIEND_REMOVE" => ();
    /// Exchanges volume definitions. Each side adopts those that are newer than its own.
    Compare {
        uuid: Uuid,
        known: Known,
    } = "FRIEND_ADD" => Known;
    Lock {
        /// The glusterd that leads the transaction.
        by: Uuid,
        volume: String,
    } = "CLUSTER_LOCK" => ();
    Unlock {
        /// The glusterd that led the transaction.
        by: Uuid,
        volume: String,
    } = "CLUSTER_UNLOCK" => ();
    /// Validates a change without making it.
    Stage {
        op: Op,
    } = "STAGE_OP" => ();
    Commit {
        op: Op,
    } = "COMMIT_OP" => ();
    /// Returns the state of the receiver's bricks and daemons for one volume.
    Query {
        volume: String,
        about: About,
    } = "BRICK_OP" => Report;

    /// `peer probe HOST`. Returns the text to print. This request and the following ones come from
    /// the `gluster` command.
    CliProbe {
        host: String,
    } = "CLI_PROBE" => String;
    CliDetach {
        host: String,
        force: bool,
    } = "CLI_DEPROBE" => ();
    /// Returns this glusterd's UUID, and each peer with whether it is connected.
    CliPeers {} = "CLI_LIST_FRIENDS" => (Uuid, Vec<(Peer, bool)>);
    /// Runs a transaction. glusterd fills in the ids of peers and volumes. Returns the id of the
    /// task that the change started, if any.
    CliChange {
        op: Op,
    } = "CLI_CHANGE" => Option<Uuid>;
    /// Returns the named volume, or all volumes sorted by name.
    CliVolumes {
        name: Option<String>,
    } = "CLI_GET_VOLUME" => Vec<Volume>;
    CliPoolOptions {} = "CLI_GET_POOL_OPTIONS" => PoolOptions;
    /// Sends a query to every server. The local server's report comes first.
    CliQuery {
        query: Query,
    } = "CLI_BRICK_OP" => (Volume, Vec<Report>);
}

/// One glusterd's copy of the pool's configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Known {
    pub volumes: Vec<Volume>,
    pub deleted: Vec<Uuid>,
    #[serde(default)]
    pub pool_options: PoolOptions,
}

/// The subject of a [`Query`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum About {
    /// The running processes and the progress of the task.
    Status,
    /// The number of entries in each brick's heal index.
    HealCount,
    /// Start a heal now, of the whole tree or only of the indexed entries.
    Heal { full: bool },
    /// The same as `Status`, but the volume may be stopped.
    Task,
    /// The same as `Status`, with the file system of each brick.
    Detail,
    /// Rotate the log of the named brick, or of all bricks.
    RotateLog { brick: Option<String> },
    /// Store each brick's statedump on the brick's server. The texts are in brick order.
    Statedump { texts: Vec<Option<String>> },
    /// The result of the last scrub. With `start`, also start a new scrub.
    Scrub { start: bool },
}

/// One server's reply to a [`Query`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The server's name, or `localhost` for the server that received the command.
    pub host: String,
    pub bricks: Vec<BrickReport>,
    /// The PID of the server's self-heal daemon, if it is running.
    pub healer: Option<i32>,
    pub task: Option<Task>,
    #[serde(default)]
    pub peer: Uuid,
    #[serde(default)]
    pub scrub: Scrub,
}

/// The result of one server's last scrub of a volume.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scrub {
    /// True while a new scrub is in progress.
    pub running: bool,
    pub files: u64,
    pub skipped: u64,
    /// The time at which the scrub finished, in seconds since the epoch; 0 if there has been none.
    pub finished: u64,
    pub seconds: u64,
    /// The GFID, brick path and file path of each corrupt copy.
    pub corrupt: Vec<(String, String, String)>,
}

/// The file system that holds a brick. Sizes are in bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disk {
    pub kind: String,
    pub device: String,
    pub options: String,
    pub block: u64,
    pub free: u64,
    pub total: u64,
    pub inodes: u64,
    pub free_inodes: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrickReport {
    pub index: usize,
    /// The brick's PID, if it is running.
    pub pid: Option<i32>,
    /// The brick's port, if it is running.
    pub port: u16,
    /// The number of entries to heal. Set only for [`About::HealCount`] and a running brick.
    pub waiting: Option<usize>,
    /// Set only for [`About::Detail`].
    #[serde(default)]
    pub disk: Option<Disk>,
}
