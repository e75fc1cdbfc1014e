//! `lab on`: runs a command on another server.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{self, ExitCode};

use super::{Outcome, connect};
use crate::i18n::Message;
use crate::sandbox::{enter::prompt, server, shims};
use crate::world::Command;

/// Runs `lab on SERVER COMMAND…`.
///
/// The process executes `terrarium act-as` to do the work, because only a single-threaded process
/// may change its mount namespace, and the keeper's client has already started a thread.
pub(super) fn on(name: &str, command: &[OsString]) -> Outcome {
    let holder = connect()?.run("lab", Command::Server(name.into())).map_err(|why| (1, why))?;
    let exe = format!("{}/terrarium", shims::BIN);
    let error =
        process::Command::new(exe).args(["act-as", &holder.to_string()]).args(command).exec();
    Err((125, error.to_string()))
}

/// `act-as HOLDER [--dir DIR] [COMMAND…]`: runs the command, or a shell, in the namespaces of the
/// process HOLDER. It starts in DIR if that exists, and otherwise in `/`.
pub fn run_as(args: &[OsString]) -> ExitCode {
    let Some((holder, command)) = args.split_first() else { return ExitCode::from(2) };
    let Some(holder) = holder.to_str().and_then(|pid| pid.parse().ok()) else {
        return ExitCode::from(2);
    };
    if let Err(reason) = server::act_as(holder) {
        eprintln!("lab: {reason}");
        return ExitCode::from(125);
    }
    let command = match command {
        [flag, dir, command @ ..] if flag == "--dir" => {
            let _ = std::env::set_current_dir(dir);
            command
        }
        command => command,
    };
    let shell = std::env::var_os("SHELL").unwrap_or_else(|| "/bin/sh".into());
    let (program, args) = command.split_first().unwrap_or((&shell, &[]));
    let machine = nix::unistd::gethostname().unwrap_or_default();
    // Bash's startup files would replace our prompt.
    let bare = (args.is_empty() && program.to_string_lossy().ends_with("bash")).then_some("--norc");
    let error = process::Command::new(program)
        .args(bare)
        .args(args)
        .env("PS1", prompt(&machine.to_string_lossy()))
        .exec();
    let failed = Message::new("server-cannot-run").with("command", program.display());
    eprintln!("lab: {}", failed.with("reason", &error));
    ExitCode::from(if error.kind() == std::io::ErrorKind::NotFound { 127 } else { 126 })
}
