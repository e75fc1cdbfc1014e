//! # The tools: what stands in for other programs' commands
//!
//! Inside a world the one binary is on PATH under the names of these tools; it finds here which one it was called as.
//!
//! * [`lxc`]: the `lxc-*` commands. [`gluster`]: `gluster` and the processes of a volume. [`mount`]: the helpers that mount(8) and
//!   umount(8) call. [`lab`]: what may be done to the world. [`system`]: `sudo`, `apt`, `systemctl`, `getfattr` and what else quick
//!   starts type.
//! * [`args`] and [`output`] are shared with the program's own verbs ([`crate::cli`]).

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

/// What a tool or verb is: its arguments without its own name in, the exit code out.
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
