//! `lxc-monitor` and `lxc-wait`: observe the states of containers. See their manual pages.

use std::ffi::OsString;
use std::process::ExitCode;
use std::sync::mpsc;
use std::time::{Duration, Instant};

use clap::Parser;

use super::common::{Common, UnusedRcfile, Which, fail, finish, parse};
use crate::container::ContainerEvent;
use crate::container::runtime::{Doing, Error, client};
use crate::container::wording::explain;
use crate::tools::output::say;
use crate::tools::system::pattern::Pattern;
use crate::world::What;
use crate::world::client::{Client, Update};
use crate::world::wire::socket_path;

/// How often `lxc-wait` asks for the state.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// All states of lxc(7). In Terrarium, some of them are too brief to be observed.
const STATES: &str = "STOPPED STARTING RUNNING STOPPING ABORTING FREEZING FROZEN THAWED";

#[derive(Parser, Debug)]
#[command(name = "lxc-monitor", about = "Print each change of a container's state")]
struct Monitor {
    /// Regular expression for the names of the containers [default: all]
    #[arg(short, long = "name", value_name = "REGEX")]
    names: Option<String>,
    #[arg(hide = true, conflicts_with = "names")]
    word: Option<String>,
    // In LXC, this option stops lxc-monitord. Terrarium has no such daemon.
    #[arg(short = 'Q', long, hide = true)]
    quit: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-wait", about = "Wait until a container is in a given state")]
struct Wait {
    /// States to wait for, such as 'RUNNING|FROZEN'
    #[arg(short, long)]
    state: String,
    /// Fail after this time [default: wait forever]
    #[arg(short, long, value_name = "SECONDS", allow_negative_numbers = true)]
    timeout: Option<i32>,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

/// `lxc-monitor`. It runs until it is interrupted or the world closes.
pub(super) fn monitor(args: &[OsString]) -> ExitCode {
    let args: Monitor = parse("lxc-monitor", args);
    let names = args.names.or(args.word).unwrap_or_else(|| ".*".into());
    finish(&args.common.place(""), if args.quit { Ok(()) } else { print_changes(&names) })
}

fn print_changes(names: &str) -> Result<(), Error> {
    let pattern = Pattern::new(&format!("^({names})$"))?;
    let (sender, updates) = mpsc::channel();
    let keeper = Client::connect(&socket_path()).at(socket_path())?;
    keeper.watch(move |update| drop(sender.send(update))).at(socket_path())?;
    for update in updates.into_iter().take_while(|update| !matches!(update, Update::Gone)) {
        let Update::Event(event) = update else { continue };
        let name = event.who.strip_prefix("container:").filter(|name| pattern.matches(name));
        if let (Some(name), What::Container(ContainerEvent::State { state, .. })) =
            (name, &event.what)
        {
            say(&format!("'{name}' changed state to [{state}]\n"));
        }
    }
    Ok(())
}

/// `lxc-wait`. Its exit code is 1 if the time runs out.
pub(super) fn wait(args: &[OsString]) -> ExitCode {
    let args: Wait = parse("lxc-wait", args);
    let (place, wanted) = (args.which.place(), args.state.to_ascii_uppercase());
    let wanted: Vec<&str> = wanted.split('|').map(str::trim).collect();
    if let Some(unknown) = wanted.iter().find(|state| !STATES.split(' ').any(|s| s == **state)) {
        return fail(&place, explain("container-unknown-state", unknown).with("states", STATES));
    }
    let seconds = args.timeout.and_then(|seconds| u64::try_from(seconds).ok());
    let deadline = seconds.map(|seconds| Instant::now() + Duration::from_secs(seconds));
    while !wanted.contains(&client::status(&place).state.word()) {
        if deadline.is_some_and(|deadline| Instant::now() >= deadline) {
            return ExitCode::FAILURE;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    ExitCode::SUCCESS
}
