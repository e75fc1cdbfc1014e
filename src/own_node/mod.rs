//! # Testing a student's own Raft node
//!
//! The node is any program that speaks Maelstrom's protocol: JSON lines on standard input and
//! output. The tester sees only those messages, and reports a rule as broken only when they prove
//! it. `docs/own-node.md` describes the protocol and the stages.
//!
//! * [`process`] runs one copy of the program, and [`cluster`] runs several, either on the wall
//!   clock or, if the node opts in, deterministically.
//! * [`learn`] derives a [`dialect`] from a short run, after [`classify`] has recognised its
//!   messages by their [`fields`].
//! * [`scripts`] test one node against the scripted [`peers`].
//! * [`faults`] runs a cluster under random faults while the [`monitor`] checks Raft's properties
//!   and [`history`] checks linearizability. [`shrink`] minimises a failing run.
//! * [`suite`] runs the stages, whose results are [`finding`]s.
//! * [`observe`] turns messages into the events that the screen draws. [`adapter`] and its
//!   [`sockets`] run the node live in a world.
//! * [`example`] is a correct node, built on Terrarium's own Raft core.

pub(crate) mod adapter;
mod classify;
mod cluster;
mod dialect;
pub(crate) mod example;
mod faults;
pub(crate) mod fields;
pub(crate) mod finding;
mod history;
mod learn;
mod monitor;
mod observe;
mod packet;
mod peers;
mod process;
mod scripts;
mod shrink;
mod sockets;
pub(crate) mod stage;
pub(crate) mod starter;
pub(crate) mod suite;
