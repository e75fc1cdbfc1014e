//! # Terrarium
//!
//! Terrarium runs Raft nodes, a union mount, a replicated volume and containers as real processes
//! in a sandbox, called a *world*, and guides students through labs about them.
//!
//! All processes are the same binary. `main` uses its name and first argument to become the screen,
//! a Raft node, a mount daemon, a brick, glusterd, a container's init or a command-line tool, so
//! each part can be seen in `ps` and killed separately.
//!
//! Read the modules in this order:
//!
//! * [`raft`], [`union`], [`volume`] and [`container`] are the four engines. Each has a pure core
//!   and, in subfolders, drivers that handle sockets, disks and clocks.
//! * [`world`] defines the shared state ([`world::World`]), the events that change it
//!   ([`world::Event`]) and the commands that users can give ([`world::Command`]).
//! * [`fuse`] and [`sys`] are the FUSE and system call helpers of the union and the volume.
//! * [`sandbox`] creates the namespaces that isolate a world from the host.
//! * [`keeper`] is the world's supervisor process. It owns the processes, links and journal.
//! * `own_node` tests a Raft node that a student has written.
//! * `real` runs labs on real GlusterFS, LXC and etcd.
//! * [`lab`] loads labs from YAML and checks their steps.
//! * [`i18n`] has the translations, `files` reads and writes users' files, and `settings` stores
//!   their preferences.
//! * `diagram` draws a world, [`tui`] is the screen, and [`report`] builds and grades submissions.
//! * [`cli`] has the program's own commands, and [`tools`] the commands that it provides in a
//!   world.
//!
//! `tests/layers.rs` enforces which modules may import which.

#[cfg(test)]
#[path = "../tests/common/as_root.rs"]
mod as_root;
pub mod cli;
pub mod container;
mod diagram;
mod files;
pub mod fuse;
pub mod i18n;
pub mod keeper;
pub mod lab;
mod own_node;
pub mod raft;
mod real;
pub mod report;
pub mod sandbox;
mod settings;
pub mod sys;
pub mod tools;
pub mod tui;
pub mod union;
pub mod volume;
pub mod world;
