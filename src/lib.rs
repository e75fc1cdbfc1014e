//! # Terrarium: a distributed system under glass
//!
//! One binary, many roles. `main` looks at its own name and first argument and becomes the screen, a Raft
//! node, a mount daemon, a brick, a manager, a container's init or a command-line tool; so `ps` shows the
//! truth, and every part can be run, killed and read alone.
//!
//! Read the rooms in this order:
//!
//! * [`raft`], [`union`], [`volume`], [`container`]: the four things that the program exists to show. Each core
//!   is pure: a value goes in, values come out. The folder inside each (`server`, `mount`, `brick`, `manager`,
//!   `client`, `runtime`) is the role around it: sockets, disk, clock.
//! * [`world`]: one picture of everything ([`world::World`]), what changes it ([`world::Event`]), and what a
//!   person may ask for ([`world::Command`]).
//! * [`fuse`]: what the mounts of the union and of the volume have in common.
//! * [`sys`]: system calls on files, for the branches of a union and the bricks of a volume.
//! * [`sandbox`]: the namespaces in which all of it lives, so that the host stays untouched.
//! * [`keeper`]: pid 1's child; owns the world's processes, links and journal, and carries out commands.
//! * [`lab`]: the course is data: YAML in, steps, checks and marks out.
//! * [`tui`]: the screen, a function of the world.
//! * [`report`]: what is handed in, and its marks.
//! * [`cli`]: the program's own verbs, one file each. [`tools`]: the commands of others that it stands in for.
//!
//! `tests/layers.rs` holds who may import whom.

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
pub mod raft;
pub mod report;
pub mod sandbox;
mod settings;
pub mod sys;
pub mod tools;
pub mod tui;
pub mod union;
pub mod volume;
pub mod world;
