//! `ps`, `pgrep`, `pkill`, `killall`, `pidof` and `pstree`: the host's programs, run on a `/proc`
//! that lists only the processes of the current server.

use std::ffi::OsString;
use std::process::ExitCode;

use super::wrapper::{exec_real, fail};
use crate::sandbox::server_processes;

pub(super) fn main(args: &[OsString]) -> ExitCode {
    // An unprivileged user cannot filter /proc, but cannot signal root's processes either.
    if nix::unistd::geteuid().is_root()
        && let Err(error) = server_processes::hide_other_servers()
    {
        return fail(error, 3);
    }
    exec_real(args)
}
