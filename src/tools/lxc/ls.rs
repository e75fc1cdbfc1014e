//! `lxc-ls`, `lxc-info`: what there is, in LXC's own columns. Source: lxc-ls(1), lxc-info(1), and what LXC 5.0 prints.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use super::{Which, parse};
use crate::container::protocol::{State, Status};
use crate::container::runtime::client;
use crate::container::runtime::store::{self, ContainerDir};
use crate::tools::{output::say, table::table};

#[derive(Parser, Debug)]
#[command(name = "lxc-ls", about = "List the containers")]
struct Ls {
    /// One name a line
    #[arg(short = '1', long)]
    line: bool,
    /// A table
    #[arg(short, long)]
    fancy: bool,
    /// Those that run
    #[arg(long, alias = "active", conflicts_with = "stopped")]
    running: bool,
    /// Those that do not
    #[arg(long)]
    stopped: bool,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-info", about = "Tell how a container is")]
struct Info {
    #[command(flatten)]
    which: Which,
    /// Its state
    #[arg(short, long)]
    state: bool,
    /// The process id of its first program
    #[arg(short, long)]
    pid: bool,
    /// Its addresses
    #[arg(short, long)]
    ips: bool,
    /// The values alone, without their names
    #[arg(short = 'H', long)]
    no_humanize: bool,
}

/// The columns of `lxc-ls -f`.
const COLUMNS: [&str; 7] = ["NAME", "STATE", "AUTOSTART", "GROUPS", "IPV4", "IPV6", "UNPRIVILEGED"];

/// `lxc-ls`.
pub fn ls(args: &[OsString]) -> ExitCode {
    let asked: Ls = parse("lxc-ls", args);
    let wanted = |name: &String| {
        let runs = client::status(&ContainerDir::new(name)).state != State::Stopped;
        if runs { !asked.stopped } else { !asked.running }
    };
    match store::names().map(|names| names.into_iter().filter(wanted).collect::<Vec<_>>()) {
        Err(e) => {
            eprintln!("lxc-ls: cannot read {}: {e}", store::LXC_PATH);
            return ExitCode::FAILURE;
        }
        Ok(names) if names.is_empty() => {}
        Ok(names) if asked.fancy => {
            say(&table(&COLUMNS, &names.into_iter().map(row).collect::<Vec<_>>()))
        }
        Ok(names) => say(&(names.join(if asked.line { "\n" } else { " " }) + "\n")),
    }
    ExitCode::SUCCESS
}

fn row(name: String) -> Vec<String> {
    let status = client::status(&ContainerDir::new(&name));
    let addresses = if status.addresses.is_empty() { "-".into() } else { bare(&status).join(", ") };
    let rest = ["0", "-", &addresses, "-", "false"].map(String::from);
    [name, status.state.word().into()].into_iter().chain(rest).collect()
}

/// Addresses without their number of bits.
fn bare(status: &Status) -> Vec<&str> {
    status.addresses.iter().map(|a| a.split('/').next().unwrap_or(a)).collect()
}

/// `lxc-info`: the fields that were asked for; all when none was.
pub fn info(args: &[OsString]) -> ExitCode {
    let Info { which, state, pid, ips, no_humanize } = parse("lxc-info", args);
    let place = which.place();
    let status = client::status(&place);
    let runs = status.state != State::Stopped;
    if !runs && !place.is_defined() {
        eprintln!("{} doesn't exist", place.name);
        return ExitCode::FAILURE;
    }
    let all = !(state || pid || ips);
    let number = status.pid.to_string();
    let fields = [
        (all, "Name", vec![&*place.name]),
        (all || state, "State", vec![status.state.word()]),
        (runs && (all || pid), "PID", vec![&number]),
        (runs && (all || ips), "IP", bare(&status)),
    ];
    for (_, label, values) in fields.iter().filter(|(wanted, ..)| *wanted) {
        let label =
            if no_humanize { String::new() } else { format!("{:<16}", format!("{label}:")) };
        values.iter().for_each(|value| say(&format!("{label}{value}\n")));
    }
    ExitCode::SUCCESS
}
