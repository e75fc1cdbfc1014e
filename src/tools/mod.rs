//! # Tools: the commands that Terrarium provides inside a world
//!
//! In a world, the Terrarium binary is on `PATH` under many names. Like BusyBox, it chooses which
//! tool to run from the name by which it was called.
//!
//! * [`lxc`] has the `lxc-*` commands, and [`gluster`] has `gluster` and its daemons.
//! * [`mount`] has the helpers that mount(8) and umount(8) call.
//! * [`lab`] controls the world.
//! * [`system`] has `sudo`, `apt`, `systemctl`, `ssh` and the other commands that installation
//!   guides use.
//! * [`args`] and [`output`] are shared with the program's own commands in [`crate::cli`].

pub mod args;
pub mod gluster;
pub mod lab;
pub mod lxc;
pub mod mount;
pub mod output;
pub mod system;
pub mod table;

use std::ffi::{OsStr, OsString};
use std::process::ExitCode;

/// The entry point of a tool or command. It takes the arguments without its own name and returns
/// the exit code.
pub type Verb = fn(&[OsString]) -> ExitCode;

/// Returns the tool that the program acts as when it is called by `name`.
pub fn find(name: &OsStr) -> Option<Verb> {
    let own = tools().find(|(tool, _)| *tool == name).map(|(_, run)| *run);
    own.or_else(|| lxc::absent::is_absent(name).then_some(lxc::absent::absent))
}

/// Returns every tool with the name that it has on a world's `PATH`.
fn tools() -> impl Iterator<Item = &'static (&'static str, Verb)> {
    [gluster::TOOLS, lab::TOOLS, lxc::TOOLS, mount::TOOLS, system::TOOLS].into_iter().flatten()
}
