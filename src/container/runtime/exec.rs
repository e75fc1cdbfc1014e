//! Becoming a program, and how its end is told.

use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::sys::wait::WaitStatus;

use super::Error;
use crate::sandbox::inherited;

/// Where a container's programs are.
pub const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Names and values; of a name that comes twice the later one counts.
pub type Environment = Vec<(String, String)>;

/// Becomes a program; returns only if that fails. A name without `/` is looked for in the `PATH` of `environment`.
pub fn become_program(command: &[String], environment: &Environment) -> Error {
    let (program, args) =
        command.split_first().map_or(("", &[][..]), |(program, args)| (program.as_str(), args));
    let _ = inherited::close_the_rest(); // ours are marked anyway
    reset_signals();
    let source =
        Command::new(program).args(args).env_clear().envs(environment.iter().cloned()).exec();
    Error::Io { doing: format!("Failed to exec \"{program}\""), source }
}

/// Every signal unblocked and at its default, as a program expects.
fn reset_signals() {
    use nix::sys::signal::{SigHandler, SigSet, Signal, signal};
    let _ = SigSet::empty().thread_set_mask();
    for number in Signal::iterator().filter(|s| ![Signal::SIGKILL, Signal::SIGSTOP].contains(s)) {
        // SAFETY: the default disposition runs no code of ours.
        let _ = unsafe { signal(number, SigHandler::SigDfl) };
    }
}

/// A process's end as a shell tells it: its exit code, or 128 and the signal.
pub fn code_of(status: WaitStatus) -> i32 {
    match status {
        WaitStatus::Exited(_, code) => code,
        WaitStatus::Signaled(_, signal, _) => 128 + signal as i32,
        _ => 1,
    }
}

/// The exit code for a program that could not be run: 127 when there is none, else 126.
pub fn code_of_failure(error: &Error) -> i32 {
    match error {
        Error::Io { source, .. } if source.kind() == std::io::ErrorKind::NotFound => 127,
        _ => 126,
    }
}
