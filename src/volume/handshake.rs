//! The control protocol between glusterd and its clients: fetching volumes and finding bricks.
//!
//! A client (a mount, a self-heal daemon or a rebalance process) connects to glusterd on
//! [`MANAGER_PORT`], sends [`GetSpec`] and keeps the connection open. glusterd then pushes
//! [`FETCHSPEC`] whenever the volume changes, and [`HEAL`] to the self-heal daemon. To reach a
//! brick, the client first sends [`PortByBrick`] to the glusterd on that brick's server.
//!
//! Every frame after the initial [`Dial`](crate::world::wire::Dial) is an
//! [`Envelope`](crate::world::wire::Envelope) whose `kind` is [`Request::KIND`] and whose `body` is
//! the request. A **reply** has the same kind, the request's id as its `cause`, and the body
//! `Result<Reply, String>`. An envelope from glusterd without a cause is a **push** and is not
//! answered.

use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::definition::Volume;

pub const MANAGER_PORT: u16 = 24007;
pub const FIRST_BRICK_PORT: u16 = 49152;
/// The `volume_id` that a self-heal daemon sends to get all started replicated volumes.
pub const SHD_VOLUME_ID: &str = "gluster/glustershd";
/// The kind of the push that carries the current reply to [`GetSpec`].
pub const FETCHSPEC: &str = "FETCHSPEC";
/// The kind of the push that starts a heal. It carries the volume name and a flag for a full crawl.
pub const HEAL: &str = "HEAL";

/// A request type, with its name on the wire and its reply type.
pub trait Request: Serialize + DeserializeOwned {
    /// The envelope's `kind`.
    const KIND: &'static str;
    /// The value of a successful reply.
    type Reply: Serialize + DeserializeOwned;
}

/// Declares request structs and implements `Request` for each.
macro_rules! requests {
    ($(
        $(#[$attr:meta])*
        $name:ident { $($(#[$doc:meta])* $field:ident : $type:ty),* $(,)? }
            = $kind:literal => $reply:ty;
    )*) => {
        $(
            $(#[$attr])*
            #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
            pub struct $name { $($(#[$doc])* pub $field: $type),* }
            impl $crate::volume::handshake::Request for $name {
                const KIND: &'static str = $kind;
                type Reply = $reply;
            }
        )*
    };
}
pub(super) use requests;

requests! {
    /// Client to glusterd: returns a volume definition and subscribes to its changes.
    GetSpec {
        /// `gv0` or `/gv0`; `gluster/glustershd`.
        volume_id: String,
    } = "GETSPEC" => Vec<Volume>;
    /// Client to the glusterd on a brick's server: returns the brick's port. Fails if the brick is
    /// not running.
    PortByBrick {
        /// The brick's path: `/data/brick1/gv0`.
        path: String,
    } = "PORTBYBRICK" => u16;
    /// Rebalance process to its local glusterd: reports progress, about once a second and at the
    /// end.
    #[derive(Default)]
    Defrag {
        volume: String,
        /// Files moved.
        files: u64,
        /// Bytes moved.
        size: u64,
        /// Files examined.
        scanned: u64,
        /// Files that could not be moved.
        failures: u64,
        /// Files that were deliberately not moved, such as hard links.
        skipped: u64,
        state: DefragState,
        /// Seconds since the task started.
        seconds: u64,
    } = "DEFRAG" => ();
}

/// The state of a rebalance or remove-brick task on one server.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DefragState {
    #[default]
    NotStarted,
    InProgress,
    /// Stopped by the user. Only glusterd sets this state.
    Stopped,
    Completed,
    Failed,
}

impl DefragState {
    /// Returns the state as `status` shows it.
    pub fn word(self) -> &'static str {
        match self {
            Self::NotStarted => "not started",
            Self::InProgress => "in progress",
            Self::Stopped => "stopped",
            Self::Completed => "completed",
            Self::Failed => "failed",
        }
    }
}

/// The job of a rebalance process (its `--mode`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
pub enum DefragMode {
    /// Recompute the hash ranges of every directory, but move no files.
    FixLayout,
    /// Recompute the hash ranges, then move files to the subvolumes that they hash to.
    Rebalance,
    /// Rebalance, and move a file even if its target has less free space than its source.
    Force,
    /// Move every file off the decommissioned bricks.
    RemoveBrick,
}

impl DefragMode {
    /// Returns the mode as it is written after `--mode`.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::FixLayout => "fix-layout",
            Self::Rebalance => "rebalance",
            Self::Force => "force",
            Self::RemoveBrick => "remove-brick",
        }
    }
}
