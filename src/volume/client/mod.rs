//! # The client, which combines the bricks into a volume
//!
//! As in GlusterFS, the client does most of the work: it hashes names, writes to every replica and
//! chooses the replica to read. Its layers, from the kernel down, are:
//!
//! 1. [`mount`]: FUSE and write-behind.
//! 2. [`dht`]: finds the replica set that holds a file.
//! 3. [`afr`]: locks, transactions, reads and caching for one replica set.
//! 4. [`wire`], implemented over TCP by [`connection`].
//!
//! [`session`] connects the layers, [`volfile_server`] fetches the volume definition, and [`trace`]
//! reports a request's path through the layers.
//!
//! The same client also heals ([`heal`], [`self_heal_daemon`], [`heal_info`], [`scrub`]), migrates
//! files ([`rebalance`]) and queries bricks ([`admin`]). [`processes`] runs it as a process.

pub mod admin;
pub mod afr;
pub mod connection;
pub mod dht;
pub mod heal;
pub mod heal_info;
mod lease;
pub mod mount;
pub mod processes;
pub mod rebalance;
pub mod scrub;
pub mod self_heal_daemon;
pub mod session;
#[cfg(test)]
mod sim;
pub mod trace;
pub mod volfile_server;
pub mod wire;
