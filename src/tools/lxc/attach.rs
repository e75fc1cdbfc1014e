//! `lxc-attach`: runs a command in a running container. See lxc-attach(1).

use std::ffi::OsString;
use std::fs::File;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use nix::sched::CloneFlags;

use super::common::{Common, UnusedRcfile, complain, connect, exit_code, fail};
use super::common::{name_and_rest, parse};
use crate::container::protocol::State;
use crate::container::runtime::attach::Attach;
use crate::container::runtime::cgroup::Cgroups;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error};
use crate::container::wording::explain;

#[derive(Parser, Debug)]
#[command(name = "lxc-attach", about = "Run a command or a shell in a running container")]
struct Args {
    /// Name of the container (`-n` is optional)
    #[arg(short, long)]
    name: Option<String>,
    /// Start with an empty environment
    #[arg(long, overrides_with = "keep_env")]
    clear_env: bool,
    /// Keep the current environment (the default)
    #[arg(long)]
    keep_env: bool,
    /// Keep this variable despite --clear-env
    #[arg(long, value_name = "NAME")]
    keep_var: Vec<String>,
    /// Set a variable
    #[arg(short = 'v', long, value_name = "NAME=VALUE")]
    set_var: Vec<String>,
    /// User id in the container
    #[arg(short, long, default_value_t = 0)]
    uid: u32,
    /// Group id in the container
    #[arg(short, long, default_value_t = 0)]
    gid: u32,
    /// Keep the capabilities that the config drops, and stay out of its cgroups
    #[arg(short, long, num_args = 0..=1, require_equals = true, default_missing_value = "")]
    elevated_privileges: Option<String>,
    /// Enter only these namespaces: MOUNT|PID|UTSNAME|IPC|USER|NETWORK|CGROUP
    #[arg(short = 's', long, value_name = "LIST")]
    namespaces: Option<String>,
    /// Copy the terminal's output to this file
    #[arg(short = 'L', long, value_name = "FILE")]
    pty_log: Option<PathBuf>,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    common: Common,
    /// The command and its arguments [default: the user's shell]
    #[arg(trailing_var_arg = true, required_unless_present = "name")]
    command: Vec<String>,
}

/// `lxc-attach`.
pub fn attach(args: &[OsString]) -> ExitCode {
    let mut args: Args = parse("lxc-attach", &with_name_option(args));
    let (name, command) = name_and_rest(args.name.take(), std::mem::take(&mut args.command));
    let place = args.common.place(&name);
    run(&place, command, args).map_or_else(|error| fail(&place, error), exit_code)
}

/// Inserts `-n` before a leading name, so that options may follow it.
fn with_name_option(args: &[OsString]) -> Vec<OsString> {
    let starts_with_name = args.first().is_some_and(|a| !a.as_encoded_bytes().starts_with(b"-"));
    starts_with_name.then(|| "-n".into()).into_iter().chain(args.iter().cloned()).collect()
}

fn run(place: &ContainerDir, command: Vec<String>, args: Args) -> Result<i32, Error> {
    let variable = |text: &String| {
        let (name, value) =
            text.split_once('=').ok_or_else(|| explain("container-set-var", text))?;
        Ok((name.into(), value.into()))
    };
    let attach = Attach {
        command,
        ids: (args.uid, args.gid),
        inherit_only: args.clear_env.then_some(args.keep_var),
        variables: args.set_var.iter().map(variable).collect::<Result<_, Error>>()?,
        elevated: args.elevated_privileges.is_some() || args.namespaces.is_some(),
        namespaces: args.namespaces.as_deref().map(namespaces).transpose()?,
        log: args.pty_log.map(|path| File::create(&path).at(&path)).transpose()?,
    };
    let connected = connect(place).and_then(|mut client| Ok((client.status()?, client)));
    let (status, mut client) = connected.map_err(|why| {
        complain(place, format!("Connection refused - Failed to get init pid ({why})"));
        Error::said("Connection refused - Failed to get attach context")
    })?;
    if status.state == State::Frozen {
        return Err(explain("container-is-frozen", &place.name).into());
    }
    if !attach.elevated {
        Cgroups::of(place).add(0);
    }
    attach.run(&mut client, &status)
}

/// Parses a list such as `MOUNT|PID`.
fn namespaces(list: &str) -> Result<CloneFlags, Error> {
    let flag = |word: &str| match word.trim() {
        "MOUNT" => Ok(CloneFlags::CLONE_NEWNS),
        "PID" => Ok(CloneFlags::CLONE_NEWPID),
        "UTSNAME" => Ok(CloneFlags::CLONE_NEWUTS),
        "IPC" => Ok(CloneFlags::CLONE_NEWIPC),
        "USER" => Ok(CloneFlags::CLONE_NEWUSER),
        "NETWORK" => Ok(CloneFlags::CLONE_NEWNET),
        "CGROUP" => Ok(CloneFlags::CLONE_NEWCGROUP),
        other => Err(explain("container-namespace", other).into()),
    };
    list.split('|').map(flag).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The name is accepted in every form that LXC accepts, and the command keeps its own options.
    #[test]
    fn every_spelling_of_a_name() {
        for line in [
            "-n c1 -- ls -l",
            "--name=c1 -- ls -l",
            "--name c1 ls -l",
            "-nc1 ls -l",
            "c1 -- ls -l",
            "c1 ls -l",
            "c1 --clear-env -- ls -l",
            "--clear-env c1 -- ls -l",
        ] {
            let words: Vec<OsString> = line.split(' ').map(Into::into).collect();
            let words = std::iter::once("lxc-attach".into()).chain(with_name_option(&words));
            let args = Args::try_parse_from(words).unwrap();
            let (name, command) = name_and_rest(args.name, args.command);
            assert_eq!((&*name, command.join(" ").as_str()), ("c1", "ls -l"), "{line}");
        }
        assert!(Args::try_parse_from(["lxc-attach"]).is_err());
    }
}
