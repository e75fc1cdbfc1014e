//! # A distributed, replicated volume that behaves like GlusterFS
//!
//! A **volume** combines directories on several servers, the **bricks**, into one file system.
//! There is no metadata server: the hash of a file's name selects its bricks ([`hash`],
//! [`layout`]). Each brick stores the file as a plain file and keeps the volume's own metadata in
//! extended attributes ([`xattr`]). The client writes to every replica itself. The replicas that
//! received a write keep a record of the replicas that missed it ([`replicate`]), and self-heal
//! later copies the missed changes ([`heal`]).
//!
//! The pure modules are [`gfid`], [`hash`], [`layout`], [`xattr`], [`replicate`], [`heal`],
//! [`definition`] and [`options`]. The processes built on them are:
//!
//! * [`brick`], which serves one directory;
//! * [`client`]: the FUSE mount, the self-heal daemon and the rebalance worker;
//! * [`glusterd`], which owns the volume definitions and starts the other processes.
//!
//! [`rpc`] is the protocol between clients and bricks. [`handshake`] is the protocol for talking to
//! glusterd.
//!
//! Not implemented: dispersed volumes, sharding, quotas, snapshots and geo-replication.

pub mod brick;
pub mod client;
pub mod definition;
mod event;
pub mod frame;
pub mod gfid;
pub mod glusterd;
pub mod handshake;
pub mod hash;
pub mod heal;
pub mod layout;
pub mod options;
pub mod replicate;
pub mod rpc;
pub mod xattr;

pub use event::VolumeEvent;
pub use glusterd::hosts;
