//! `ps`, `pgrep`, `pkill`, `killall`, `pidof` and `pstree`: the host's programs, run on a `/proc`
//! that lists only the processes of the current server.

use std::ffi::OsString;
use std::process::ExitCode;

use super::wrapper::{exec_real, fail};
use crate::sandbox::server_processes;

pub(super) fn main(args: &[OsString]) -> ExitCode {
    // Only root can filter /proc. Skipping the filter for other users is safe, because they cannot
    // signal root's processes.
    if nix::unistd::geteuid().is_root()
        && let Err(error) = server_processes::hide_other_servers()
    {
        return fail(error, 3);
    }
    exec_real(args)
}
