//! The state machine (Figure 1): a map of strings with Redis's commands.
//!
//! [`command`] defines the commands. A [`Write`] goes through the log, and a [`Query`] does not.
//! [`machine`] has the map and the session table that detects duplicate requests (§8). The table is
//! part of the state machine, so it is replicated and included in snapshots.
//!
//! Only string commands are supported. Commands that need a clock (EXPIRE, SET … EX) are refused,
//! because every replica must compute the same state from the log alone.

pub mod command;
mod glob;
pub mod machine;

pub use command::{Command, Condition, Query, Reply, Write};
pub use machine::{FORGOTTEN, Machine};
