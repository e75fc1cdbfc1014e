//! Runs a command on server1 from another process, such as the screen.
//!
//! The screen and the checks enter a world by appending a command to a prefix. A machine takes a
//! script instead, encoded in Base64. So the prefix holds the command line for a placeholder
//! script, and [`exec`] substitutes the appended command for the placeholder.

use std::ffi::OsString;
use std::io;
use std::os::unix::process::CommandExt;
use std::process::Command;

use base64::prelude::{BASE64_STANDARD, Engine};

use super::hosts::Machines;
use crate::lab::text::shell_quote;

const PLACEHOLDER: &str = "terrarium-placeholder";
/// Separates the machine's command line from the appended command.
const SEPARATOR: &str = "--then-run";

/// Returns the command prefix.
pub(super) fn prefix(machines: &Machines, terminal: bool) -> Vec<OsString> {
    let command = machines.command("server1", PLACEHOLDER, terminal);
    let exe = std::env::current_exe().unwrap_or_else(|_| "terrarium".into());
    let mut words = vec![exe.into(), "real-exec".into(), command.get_program().into()];
    words.extend(command.get_args().map(Into::into));
    words.push(SEPARATOR.into());
    if !terminal {
        // Killing a local `ssh` does not end the remote command.
        words.extend(["timeout", "--signal=KILL", "150"].map(Into::into));
    }
    words
}

/// Runs the hidden subcommand `real-exec`. Returns only if the command could not be started.
pub(crate) fn exec(args: &[OsString]) -> io::Error {
    let mut words = args.iter().map(|word| word.to_string_lossy());
    let line: Vec<_> = words.by_ref().take_while(|word| word != SEPARATOR).collect();
    let command: Vec<_> = words.map(|word| shell_quote(&word)).collect();
    let script = format!("exec {}", command.join(" "));
    let [from, to] = [PLACEHOLDER, &script].map(|text| BASE64_STANDARD.encode(text));
    let mut line = line.iter().map(|word| word.replace(&from, &to));
    Command::new(line.next().unwrap_or_default()).args(line).exec()
}
