//! `lxc-start`: begins a container. Source: lxc-start(1).

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use super::{Which, fail, parse, say};
use crate::container::rootfs_mounts::Plan;
use crate::container::runtime::client;
use crate::container::runtime::spawn::Launch;
use crate::container::runtime::start;
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::{Error, network};

#[derive(Parser, Debug)]
#[command(name = "lxc-start", about = "Start a container, in the background")]
struct Args {
    #[command(flatten)]
    which: Which,
    /// In the background, as always
    #[arg(short, long)]
    daemon: bool,
    /// Not here: a container has no console
    #[arg(short = 'F', long)]
    foreground: bool,
    /// The container's first program, in the place of its init
    #[arg(last = true)]
    command: Vec<String>,
}

/// `lxc-start`.
pub fn start(args: &[OsString]) -> ExitCode {
    let Args { which, command, foreground, .. } = parse("lxc-start", args);
    let place = which.place();
    if foreground {
        return fail(
            &place,
            "a container has no console here: leave out -F; lxc-attach gives a shell in it",
        );
    }
    if !place.is_defined() {
        let path = place.config_path();
        return fail(
            &place,
            format!("No container config specified ({} is not there)", path.display()),
        );
    }
    if client::is_running(&place) {
        say(&place, "Container is already running");
        return ExitCode::SUCCESS;
    }
    begin(&place, command)
}

/// Starts a container that does not run, in the background.
pub fn begin(place: &ContainerDir, command: Vec<String>) -> ExitCode {
    match launch(place, command).and_then(|launch| start::in_background(&launch)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            say(place, error);
            fail(place, "The container failed to start")
        }
    }
}

/// Reads the configuration and says what of it is not done.
fn launch(place: &ContainerDir, command: Vec<String>) -> Result<Launch, Error> {
    let mut spec = place.spec()?;
    network::assign(&mut spec)?;
    let plan = Plan::make(&spec, &store::facts(&spec)).map_err(Error::said)?;
    for note in &spec.notes {
        say(place, note);
    }
    if !command.is_empty() {
        spec.init = command;
    }
    Ok(Launch { place: place.clone(), spec, plan })
}
