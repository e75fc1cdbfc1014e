//! # Raft: how a cluster agrees on one log although nodes fail
//!
//! A leader replicates commands to its followers, and a command is committed once a majority has
//! stored it. This module implements that rule with all its conditions. It follows Ongaro and
//! Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended Version)*, 2014,
//! called "the paper" here. "§" and "Figure" refer to it.
//!
//! Read in this order:
//!
//! * [`message`]: the RPCs, with the fields of Figure 2; [`log`]: the log.
//! * [`node`]: one server, with elections, replication, commitment and linearizable reads.
//! * [`progress`]: flow control from the leader to one follower.
//! * [`rules`]: the switches for six safety rules, which are all on by default.
//! * [`effects`]: the work that a driver must do after a step, and its order.
//! * [`kv`]: the state machine, which also detects duplicate requests (§8).
//! * [`replica`]: a node with its state machine and clients. It forwards and retries requests.
//!
//! These modules are pure: they use no clock, socket, disk, thread or system randomness. [`server`]
//! is the process that drives them.

pub mod effects;
mod event;
pub mod kv;
pub mod log;
pub mod message;
pub mod node;
pub mod progress;
pub mod random;
pub mod replica;
pub mod rules;
pub mod server;

pub use event::{EntryView, Index, NodeName, RaftEvent, Role, TAIL, Term};
