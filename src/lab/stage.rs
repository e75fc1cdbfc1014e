//! The interface between the lab engine and the world.
//!
//! A lab acts through [`Command`]s and shell lines, and observes the [`World`] and its [`Event`]s.
//! [`Live`](super::keeper_stage::Live) implements [`Stage`] for a running world. Tests use a fake
//! with scripted events.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::world::{Command, Event, What, World};

/// The name to which a lab sends [`Command::Ask`] in order to reset real machines.
pub(crate) const RESETTER: &str = "machines";

/// The time limit of an action on real machines, where a single `gluster` command can take seconds.
pub(super) const REAL_LIMIT: Duration = Duration::from_secs(120);

/// The result of a shell line.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shelled {
    /// Its standard output and standard error, interleaved.
    pub output: String,
    /// Its exit status; 128 + the signal if a signal ended it.
    pub status: i32,
}

/// The world as a lab sees it. Shared between threads. Every call except [`Stage::world`] and
/// [`Stage::events_since`] may block.
pub trait Stage: Send + Sync {
    /// Runs a command. Returns its value or a one-line error.
    fn run(&self, command: Command) -> Result<Value, String>;

    /// Returns the current state of the world.
    fn world(&self) -> Arc<World>;

    /// Returns the events after number `seq`, oldest first.
    fn events_since(&self, seq: u64) -> Vec<Arc<Event>>;

    /// Returns the state of the world after event `seq`, if the journal still has it. Afterwards,
    /// [`Stage::events_since`] includes every later event, even those from before the world was
    /// closed.
    fn recall(&self, seq: u64) -> Option<Arc<World>>;

    /// Waits until there is an event after number `seq`. Returns false if `deadline` passes first.
    fn changed(&self, seq: u64, deadline: Instant) -> bool;

    /// Runs a line with `sh -c` inside the world.
    fn shell(&self, line: &str, limit: Duration) -> Result<Shelled, String>;

    /// Records an event for a command that the lab typed on the student's behalf.
    fn tell(&self, what: What);
}
