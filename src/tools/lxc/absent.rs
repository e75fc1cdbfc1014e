//! The LXC commands that this program does not implement, each with an alternative.

use std::ffi::{OsStr, OsString};
use std::process::ExitCode;

use crate::i18n::Message;
use crate::tools::args::own_name;

/// Each command with the id of its message.
const ABSENT: &[(&str, &str)] = &[
    ("lxc-checkpoint", "container-absent-checkpoint"),
    ("lxc-device", "container-absent-device"),
    ("lxc-unshare", "container-absent-unshare"),
    ("lxc-update-config", "container-absent-update-config"),
    ("lxc-usernsexec", "container-absent-usernsexec"),
];

/// Returns true if `name` is an LXC command that is not implemented.
pub fn is_absent(name: &OsStr) -> bool {
    ABSENT.iter().any(|(absent, _)| *absent == name)
}

/// Explains what to use instead of the command, and returns the exit code 3.
pub fn absent(_: &[OsString]) -> ExitCode {
    let called = own_name();
    for (name, instead) in ABSENT.iter().filter(|(name, _)| called == *name) {
        let message = Message::new("container-absent").nested("instead", Message::new(instead));
        eprintln!("{name}: {message}");
    }
    ExitCode::from(3)
}
