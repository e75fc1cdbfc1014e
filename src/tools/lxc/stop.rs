//! `lxc-stop`, `lxc-freeze` and `lxc-unfreeze`. See their manual pages.

use std::ffi::OsString;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;

use super::common::{UnusedRcfile, Which, complain, connect, fail, finish, parse, warn};
use crate::container::protocol::Request;
use crate::container::runtime::client::Client;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error};
use crate::container::wording::explain;
use crate::sys;

/// How long a newly started init may take to install a handler for the halt signal.
const HANDLER_TIMEOUT: Duration = Duration::from_secs(10);
/// How often to check whether init has installed that handler.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

#[derive(Parser, Debug)]
#[command(name = "lxc-stop", about = "Stop a container")]
struct Stop {
    /// Kill it at once instead of asking it to shut down
    #[arg(short, long, conflicts_with = "nokill")]
    kill: bool,
    /// Start it again after it has stopped
    #[arg(short, long)]
    reboot: bool,
    /// Kill it if it has not stopped after this time (-1: wait forever)
    #[arg(
        short,
        long,
        value_name = "SECONDS",
        default_value_t = 60,
        allow_negative_numbers = true
    )]
    timeout: i32,
    /// Ask it to shut down and return at once
    #[arg(short = 'W', long)]
    nowait: bool,
    /// Do not kill it after the timeout
    #[arg(long)]
    nokill: bool,
    // This option has no effect, because there are no locks to skip.
    #[arg(long, hide = true)]
    nolock: bool,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-freeze", about = "Suspend all processes of a container")]
struct Freeze {
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-unfreeze", about = "Resume a frozen container")]
struct Unfreeze {
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

/// `lxc-stop`. Its exit code is 0 on success, 1 on failure, and 2 if the container was not running.
pub fn stop(args: &[OsString]) -> ExitCode {
    let args: Stop = parse("lxc-stop", args);
    let place = args.which.place();
    let Ok(Some(mut client)) = Client::connect(&place) else {
        complain(&place, format!("{} is not running", place.name));
        return ExitCode::from(2);
    };
    match shut_down(&place, &args, &mut client) {
        Ok(()) if args.reboot => super::start::begin(&place, Vec::new()),
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail(&place, error),
    }
}

fn shut_down(place: &ContainerDir, args: &Stop, client: &mut Client) -> Result<(), Error> {
    if !args.kill {
        let status = client.status()?;
        let started = Instant::now();
        let timeout = u64::try_from(args.timeout).ok().map(Duration::from_secs);
        let handler_timeout = timeout.map_or(HANDLER_TIMEOUT, |t| t.min(HANDLER_TIMEOUT));
        let is_ready = || handles(status.pid, status.halt_signal);
        while !is_ready() && started.elapsed() < handler_timeout {
            std::thread::sleep(POLL_INTERVAL);
        }
        if is_ready() {
            client.ask(&Request::Halt)?;
            let left = timeout.map(|t| t.saturating_sub(started.elapsed()).max(POLL_INTERVAL));
            if args.nowait && !args.reboot || client.wait_for_end(left).doing(|| "lxc monitor")? {
                return Ok(());
            }
        }
        if args.nokill {
            return Err(explain("container-did-not-stop", &place.name).into());
        }
        warn(place, explain("container-killed", status.halt_signal));
    }
    kill(client)
}

/// Kills a container and waits until it has stopped.
pub(super) fn kill(client: &mut Client) -> Result<(), Error> {
    // Sending fails only if the monitor has already gone, which the next call detects.
    let _ = client.tell(&Request::Kill);
    client.wait_for_end(None).map(drop).doing(|| "lxc monitor")
}

/// Returns true if a container's init catches or blocks the signal. The kernel discards a signal
/// that init neither catches nor blocks, except SIGKILL. That happens, for example, when an init
/// script has not yet run its `trap` command.
fn handles(pid: i32, signal: i32) -> bool {
    let masks = ["SigCgt:", "SigBlk:"].map(|mask| sys::signals(pid, mask));
    signal == libc::SIGKILL
        || masks.into_iter().all(|mask| mask.is_none())
        || masks.into_iter().flatten().any(|mask| mask & (1 << (signal - 1)) != 0)
}

/// `lxc-freeze`.
pub(super) fn freeze(args: &[OsString]) -> ExitCode {
    send(&parse::<Freeze>("lxc-freeze", args).which.place(), &Request::Freeze)
}

/// `lxc-unfreeze`.
pub(super) fn unfreeze(args: &[OsString]) -> ExitCode {
    send(&parse::<Unfreeze>("lxc-unfreeze", args).which.place(), &Request::Unfreeze)
}

fn send(place: &ContainerDir, request: &Request) -> ExitCode {
    finish(place, connect(place).and_then(|mut client| client.ask(request).map(drop)))
}
