//! `lab on`: runs a command on another server.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{self, ExitCode};

use super::{Outcome, connect};
use crate::sandbox::{enter::prompt, server, shims};
use crate::tools::output::told;
use crate::world::Command;

/// `lab on SERVER COMMAND…`: a command on another server of the world. Goes on as `terrarium act-as HOLDER COMMAND…`: only a process
/// of one thread may change its mount namespace, and the keeper's client has a thread.
pub(super) fn on(name: &str, command: &[OsString]) -> Outcome {
    // The servers have one table of processes.
    if command
        .iter()
        .any(|word| ["pkill", "killall"].iter().any(|all| word.to_string_lossy().contains(all)))
    {
        return Err((1, told("lab-kills-all", &[("server", name)])));
    }
    let holder = connect()?.run("lab", Command::Server(name.into())).map_err(|why| (1, why))?;
    let exe = format!("{}/terrarium", shims::BIN);
    let error =
        process::Command::new(exe).args(["act-as", &holder.to_string()]).args(command).exec();
    Err((125, error.to_string()))
}

/// `act-as HOLDER COMMAND…`: the command, or a shell, in the namespaces of the process HOLDER.
pub fn run_as(args: &[OsString]) -> ExitCode {
    let Some((holder, command)) = args.split_first() else { return ExitCode::from(2) };
    let Some(holder) = holder.to_str().and_then(|pid| pid.parse().ok()) else {
        return ExitCode::from(2);
    };
    if let Err(reason) = server::act_as(holder) {
        eprintln!("lab: {reason}");
        return ExitCode::from(125);
    }
    let shell = std::env::var_os("SHELL").unwrap_or_else(|| "/bin/sh".into());
    let (program, args) = command.split_first().unwrap_or((&shell, &[]));
    let machine = nix::unistd::gethostname().unwrap_or_default();
    // Its start files would take our prompt away.
    let bare = (args.is_empty() && program.to_string_lossy().ends_with("bash")).then_some("--norc");
    let error = process::Command::new(program)
        .args(bare)
        .args(args)
        .env("PS1", prompt(&machine.to_string_lossy()))
        .exec();
    eprintln!("lab: ‘{}’: {error}", program.display());
    ExitCode::from(if error.kind() == std::io::ErrorKind::NotFound { 127 } else { 126 })
}
