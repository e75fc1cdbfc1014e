//! # The world: its state, its events and its commands
//!
//! Every process of a world reports what happens to it as an [`Event`]. The keeper, which is the
//! world's supervisor process, numbers each event, appends it to the [`Journal`] and applies it to
//! the [`World`]. The screen and the checks apply the same events, so they all see the same state.
//! A [`Command`] is the only way to ask the keeper for a change.
//!
//! * [`event`] defines the events, and [`command`] the verbs (`kill n1`, `cut n1,n2 n3`) and their
//!   grammar.
//! * [`world_state`] defines the `World`. [`raft`], [`union`], [`volume`] and [`container`] hold
//!   its four large parts, and [`storage_era`] the history for the storage timeline.
//! * [`safety`] holds the Raft rules that are switched off, and [`monitor`] detects violations of
//!   Raft's safety properties.
//! * [`disks`] describes the files on bricks, branches and containers.
//! * [`wire`] defines the protocols. Roles use them through [`reporter`], and clients through
//!   [`client`].
//! * [`status`] is the state as one JSON object, for scripts.
//! * [`state_folder`] is where everything is stored, [`journal`] stores the events, and [`moment`]
//!   exports an excerpt.
//! * [`date`] converts timestamps.
//!
//! The journal only records observations. Each role recovers its own state from its own files.

pub mod client;
pub mod command;
pub mod container;
pub mod date;
pub mod disks;
pub mod event;
pub mod journal;
pub mod moment;
pub mod monitor;
pub mod raft;
pub mod reporter;
mod requests;
pub mod safety;
pub mod state_folder;
pub mod status;
pub mod storage_era;
pub mod union;
pub mod volume;
pub mod wire;
pub mod world_state;

pub use client::Client;
pub use command::Command;
pub use event::{Event, EventId, What};
pub use journal::Journal;
pub use reporter::Reporter;
pub use world_state::World;

/// The maximum number of Raft nodes: `n1`, `n2`, …
pub const NODES: usize = 9;
/// The number of storage servers: `server1`, `server2`, …
pub const SERVERS: usize = 4;

/// The name of the world whose Raft nodes are a student's own program.
pub(crate) const OWN_NODE_WORLD: &str = "own-node";

/// Set in the environment of a lab check, so that attaching to a container creates no event.
pub const UNSEEN: &str = "TERRARIUM_UNSEEN";

/// The name of a machine or process of the world: `n1`, `server2`, `server1/glusterd`.
pub type Name = String;
