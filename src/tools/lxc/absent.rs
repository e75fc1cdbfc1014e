//! The commands of LXC that are not here, each with its reason.

use std::ffi::{OsStr, OsString};
use std::process::ExitCode;

use super::own_name;

/// What is not here, and what to do instead.
const ABSENT: &[(&str, &str)] = &[
    (
        "lxc-autostart",
        "a world has no boot at which containers would start; lxc-start -n NAME starts one",
    ),
    ("lxc-checkconfig", "`terrarium doctor`, outside of the world, tells what this machine can do"),
    ("lxc-console", "a container has no console here; lxc-attach -n NAME gives a shell in it"),
    ("lxc-execute", "lxc-start -n NAME -- COMMAND makes a command the container's first program"),
    (
        "lxc-freeze",
        "lxc-attach -n NAME -- kill -STOP -1 stops its processes, -CONT lets them go on",
    ),
    ("lxc-unfreeze", "lxc-attach -n NAME -- kill -CONT -1 lets stopped processes go on"),
    ("lxc-monitor", "lxc-info shows a state, and the screen shows each change"),
    ("lxc-snapshot", "lxc-copy -n NAME -N COPY keeps a stopped container as it is"),
    (
        "lxc-wait",
        "lxc-start returns when a container runs, lxc-stop when it has ended; lxc-info shows its state",
    ),
    ("lxc-top", "lxc-info -n NAME and ps show what a container does"),
    ("lxc-clone", "LXC itself has lxc-copy in its place: lxc-copy -n OLD -N NEW"),
];

/// Whether a command is one of these.
pub fn is_absent(name: &OsStr) -> bool {
    ABSENT.iter().any(|(absent, _)| *absent == name)
}

/// A command that LXC has and we do not: says so.
pub fn absent(_: &[OsString]) -> ExitCode {
    let called = own_name();
    for (name, instead) in ABSENT.iter().filter(|(name, _)| called == *name) {
        eprintln!("{name}: LXC has this, terrarium does not: {instead}");
    }
    ExitCode::from(3)
}
