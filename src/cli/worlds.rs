//! `terrarium worlds`: lists, stops and removes worlds.

use std::ffi::OsString;
use std::process::ExitCode;
use std::time::{Duration, SystemTime};

use clap::{Parser, Subcommand};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, getsid};

use super::{fail, say};
use crate::sandbox::{Result, enter, world_folder, world_folder::Place};
use crate::tools::output::texts;

/// List, stop or remove running and saved worlds.
#[derive(Parser)]
#[command(name = "terrarium worlds")]
pub(super) struct Args {
    #[command(subcommand)]
    what: Option<What>,
}

#[derive(Subcommand)]
enum What {
    /// Stop running worlds and all their processes.
    Stop {
        /// The names of the worlds.
        #[arg(required = true, value_name = "NAME")]
        names: Vec<String>,
    },
    /// Remove worlds and all their files.
    Remove {
        /// The names of the worlds.
        #[arg(required = true, value_name = "NAME")]
        names: Vec<String>,
    },
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<Args>("terrarium worlds", args);
    match &args.what {
        None => list().map_or_else(|error| fail("worlds", &error, 1), |()| ExitCode::SUCCESS),
        Some(What::Stop { names }) => each(names, stop),
        Some(What::Remove { names }) => each(names, Place::remove_kept),
    }
}

/// Calls the `act` callback for each world, and continues after a failure.
fn each(names: &[String], act: impl Fn(&Place) -> Result<()>) -> ExitCode {
    let failed = |name: &String| {
        Some(fail("worlds", &Place::of(name).and_then(|place| act(&place)).err()?, 1))
    };
    names.iter().filter_map(failed).last().unwrap_or(ExitCode::SUCCESS)
}

fn stop(place: &Place) -> Result<()> {
    let opener = opener(Pid::from_raw(enter::keeper(place)?));
    // A keeper that has been paused reacts only to SIGKILL.
    for signal in std::iter::repeat_n(Signal::SIGTERM, 50).chain(std::iter::repeat(Signal::SIGKILL))
    {
        if !place.is_running() {
            break;
        }
        match enter::keeper(place) {
            Ok(keeper) => drop(kill(Pid::from_raw(keeper), signal)),
            // The process that opened the world may be a stopped background job. It must resume to
            // release the lock.
            Err(_) => drop(opener.map(|opener| kill(opener, Signal::SIGCONT))),
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

/// Returns the process that opened the world. That process is the parent of the world's guard
/// process, and the guard is the leader of the session that the keeper's parent belongs to.
fn opener(keeper: Pid) -> Option<Pid> {
    let parent = |pid: Pid| {
        let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
        status
            .lines()
            .find_map(|line| line.strip_prefix("PPid:"))?
            .trim()
            .parse()
            .ok()
            .map(Pid::from_raw)
    };
    parent(getsid(parent(keeper)).ok()?)
}

fn list() -> Result<()> {
    let (texts, mut text) = (texts(), String::new());
    for place in world_folder::all()? {
        let days = days_since(place.last_opened());
        let kept = || texts.with("worlds-kept", &[("days", days.into())]);
        let state = if place.is_running() { texts.get("worlds-runs") } else { kept() };
        text += &format!("{:<28}  {state}\n", place.name);
    }
    for place in world_folder::of_lectures()?.iter().filter(|place| place.is_running()) {
        text += &format!("{:<28}  {}\n", place.name, texts.get("worlds-lecture"));
    }
    if text.is_empty() {
        eprintln!("{}", texts.get("worlds-none"));
    }
    say(&text);
    Ok(())
}

fn days_since(time: Option<SystemTime>) -> u64 {
    time.and_then(|time| time.elapsed().ok()).map_or(0, |passed| passed.as_secs() / 86400)
}
