//! Executing a program, and converting its wait status to an exit code.

use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::sys::wait::WaitStatus;

use super::Error;
use crate::sandbox::inherited;

/// The default search path in a container.
pub const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Variable names and values. If a name occurs twice, the later value applies.
pub type Environment = Vec<(String, String)>;

/// Executes a program, and returns only on failure. A name without `/` is searched in the `PATH` of
/// `environment`.
pub fn become_program(command: &[String], environment: &Environment) -> Error {
    let (program, args) =
        command.split_first().map_or(("", &[][..]), |(program, args)| (program.as_str(), args));
    let _ = inherited::close_the_rest(); // this program's descriptors are close-on-exec anyway
    reset_signals();
    let source =
        Command::new(program).args(args).env_clear().envs(environment.iter().cloned()).exec();
    Error::Io { doing: format!("Failed to exec \"{program}\""), source }
}

/// Unblocks all signals and restores their default actions, as a new program expects.
pub(super) fn reset_signals() {
    use nix::sys::signal::{SigHandler, SigSet, Signal, signal};
    let _ = SigSet::empty().thread_set_mask();
    for number in Signal::iterator().filter(|s| ![Signal::SIGKILL, Signal::SIGSTOP].contains(s)) {
        // SAFETY: the default disposition runs no code of ours.
        let _ = unsafe { signal(number, SigHandler::SigDfl) };
    }
}

/// Returns the exit code that a shell would report: the process's exit code, or 128 plus the number
/// of the signal that killed it.
pub fn code_of(status: WaitStatus) -> i32 {
    match status {
        WaitStatus::Exited(_, code) => code,
        WaitStatus::Signaled(_, signal, _) => 128 + signal as i32,
        _ => 1,
    }
}

/// Returns the exit code for a program that could not be executed: 127 if it does not exist, else
/// 126.
pub fn code_of_failure(error: &Error) -> i32 {
    match error {
        Error::Io { source, .. } if source.kind() == std::io::ErrorKind::NotFound => 127,
        _ => 126,
    }
}

/// Ignores Ctrl-C and Ctrl-\ in a process that is waiting for a command. The command receives these
/// signals directly.
pub(super) fn ignore_keyboard_signals() {
    use nix::sys::signal::{SigHandler, Signal, signal};
    for number in [Signal::SIGINT, Signal::SIGQUIT] {
        // SAFETY: ignoring a signal installs no handler.
        let _ = unsafe { signal(number, SigHandler::SigIgn) };
    }
}
