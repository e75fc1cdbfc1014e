//! `terrarium enter`: joins a running world from another terminal.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use fluent_bundle::FluentValue;
use nix::errno::Errno;
use nix::sys::signal;
use nix::unistd::Pid;

use super::fail;
use crate::sandbox::{Error, Result, enter, world_folder, world_folder::Place};
use crate::tools::output::texts;

/// Join a running world.
#[derive(Parser)]
#[command(name = "terrarium enter")]
pub(super) struct Args {
    /// The world to join, if several are running.
    #[arg(long, value_name = "NAME")]
    world: Option<String>,
    /// The folder to start in.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// The command and its arguments [default: a shell]
    #[arg(last = true)]
    command: Vec<OsString>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args: Args = super::parse("terrarium enter", args);
    let failed = |error| refused("enter", &error);
    let code = enter::attend(|| join(&args).unwrap_or_else(failed)).unwrap_or_else(failed);
    enter::forget_answers();
    enter::end_as(code, &args.command)
}

/// Prints why the world could not be opened or joined. Returns the exit code.
pub fn refused(verb: &str, error: &Error) -> u8 {
    fail(verb, error, enter::FAILED);
    enter::FAILED
}

fn join(args: &Args) -> Result<u8> {
    let place = place(args.world.as_deref())?;
    let work = place.work();
    // A lab's world shares no folder with the host, so start in the world's root directory.
    let is_inside = |here: &PathBuf| work.as_ref().is_some_and(|work| here.starts_with(work));
    let here = std::env::current_dir().ok().filter(is_inside);
    let (hello, work) =
        work.map_or(("enter-hello-apart", "/".into()), |work| ("enter-hello", work));
    let dir = args.dir.as_ref().or(here.as_ref()).unwrap_or(&work);
    let keeper = Pid::from_raw(enter::keeper(&place)?);
    enter::join(&place)?;
    let texts = texts();
    let folder = work.display().to_string();
    let name =
        [("name", FluentValue::from(place.name.clone())), ("folder", FluentValue::from(folder))];
    if args.command.is_empty() && std::io::stdin().is_terminal() {
        eprintln!("{}", texts.with(hello, &name));
    }
    let code = enter::run(&args.command, dir, &place.name)?;
    if code > 128 && signal::kill(keeper, None) == Err(Errno::ESRCH) {
        eprintln!("{}", texts.with("enter-ended", &name));
    }
    Ok(code)
}

/// Returns the world called `name`. Without a name, returns the only world that is running.
pub fn place(name: Option<&str>) -> Result<Place> {
    if let Some(name) = name {
        return Place::of(name);
    }
    let worlds = world_folder::all()?.into_iter().chain(world_folder::of_lectures()?);
    let mut running: Vec<Place> = worlds.filter(Place::is_running).collect();
    match (running.pop(), running.is_empty()) {
        (Some(only), true) => Ok(only),
        (None, _) => Err(Error::new(texts().get("enter-none"), texts().get("enter-none-advice"))),
        (Some(last), false) => {
            let names: Vec<_> =
                running.iter().chain([&last]).map(|place| place.name.clone()).collect();
            Err(Error::new(
                texts().get("enter-several"),
                texts().with("enter-several-advice", &[("names", names.join(", ").into())]),
            ))
        }
    }
}
