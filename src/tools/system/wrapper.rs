//! Helpers for the shims that wrap or imitate a program of the host.

use std::ffi::{OsStr, OsString};
use std::fmt::Display;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Command, ExitCode, ExitStatus};

use crate::i18n::Message;
use crate::sandbox::shims;
use crate::tools::args::own_name;

/// Returns the name under which this program was called.
pub(super) fn name() -> String {
    own_name().to_string_lossy().into_owned()
}

/// Converts arguments to text, replacing invalid UTF-8.
pub(super) fn words(args: &[OsString]) -> Vec<String> {
    args.iter().map(|arg| arg.to_string_lossy().into_owned()).collect()
}

/// Prints a line on standard error, after the name of the command.
pub(super) fn warn(message: impl Display) {
    eprintln!("{}: {message}", name());
}

/// Prints an error and returns the exit code `code`.
pub(super) fn fail(message: impl Display, code: u8) -> ExitCode {
    warn(message);
    ExitCode::from(code)
}

/// Returns a command for the host's program `name`.
pub(super) fn real(name: &str) -> Result<Command, Message> {
    let missing = || Message::new("system-not-on-host").with("program", name);
    let mut command = Command::new(shims::real(name).ok_or_else(missing)?);
    command.arg0(name);
    Ok(command)
}

/// Replaces this process with the host's program of the same name. Returns only on failure.
pub(super) fn exec_real(args: &[impl AsRef<OsStr>]) -> ExitCode {
    match real(&name()) {
        Ok(mut command) => fail(command.args(args).exec(), 126),
        Err(missing) => fail(missing, 127),
    }
}

/// Runs a command and returns its exit code.
pub(super) fn run(command: &mut Command) -> u8 {
    command.status().map_or_else(
        |error| {
            warn(format!("{}: {error}", command.get_program().display()));
            126
        },
        exit_code,
    )
}

/// Returns the exit code that a shell would report.
pub(super) fn exit_code(status: ExitStatus) -> u8 {
    let code = status.code().or_else(|| status.signal().map(|signal| 128 + signal));
    code.and_then(|code| u8::try_from(code).ok()).unwrap_or(u8::MAX)
}
