//! `terrarium demo LAB`: presents a lab from its beginning, in presentation mode.
//!
//! A demo has its own world and progress, so it never changes the user's own work. `--notes` shows
//! the speaker's notes in another terminal.

use std::convert::Infallible;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use clap::Parser;

use super::fail;
use super::find::{find_lab, find_step};
use super::supervisor::world_of;
use crate::lab::Course;
use crate::sandbox::own_exe;
use crate::sandbox::world_folder::{self, Place};
use crate::settings::Settings;
use crate::tools::output::texts;
use crate::tui::notes;
use crate::world::state_folder;

/// Present a lab in a lecture.
#[derive(Parser)]
#[command(name = "terrarium demo")]
pub(super) struct Args {
    /// Words from the lab's name or title; see `terrarium lab list`.
    lab: Vec<String>,
    /// Start at this step: its number, or words from its title.
    #[arg(long, value_name = "STEP", conflicts_with = "notes")]
    step: Option<String>,
    /// Show the speaker's notes for the demo running in another terminal; quit with Ctrl-C.
    #[arg(long)]
    notes: bool,
    /// Record the presentation as an asciicast, with a marker for each step.
    #[arg(long, value_name = "FILE", conflicts_with = "notes")]
    record: Option<PathBuf>,
    /// Replay a shared moment file; no world is started.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["lab", "step", "notes", "record"])]
    from: Option<PathBuf>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args: Args = super::parse("terrarium demo", args);
    // If the only argument is a file, treat it as a moment file, as if `--from` had been given.
    let sent =
        args.lab.first().map(PathBuf::from).filter(|file| args.lab.len() == 1 && file.is_file());
    if let Some(file) = args.from.as_ref().or(sent.as_ref()) {
        return super::screen::replay("demo", file);
    }
    let Err((why, code)) = start(&args);
    fail("demo", &why, code)
}

fn start(args: &Args) -> Result<Infallible, (String, u8)> {
    let course = Course::of_environment().map_err(|bad| (bad.to_string(), 4))?;
    let home = state_folder::folder().ok_or_else(|| (texts().get("demo-no-home"), 3))?;
    let demo = home.join("demo");
    let lectures =
        || world_folder::of_lectures().unwrap_or_default().into_iter().filter(Place::is_running);
    if args.notes {
        // When the presenter moves on to another lab, the earlier lab's world keeps running. The
        // lab being presented is therefore the one with the newest world.
        let runs = || {
            let world = lectures().max_by_key(Place::last_opened)?;
            course.labs.iter().find(|lab| world_of(&lab.id) == world.name)
        };
        return notes::run(runs, &demo.join("terrarium")).map_err(|e| (e.to_string(), 5));
    }
    let lab = find_lab(&course, &args.lab.join(" ")).map_err(|why| (why, 2))?;
    let step = args.step.as_ref().map(|said| find_step(lab, said)).transpose();
    let step = step.map_err(|why| (why, 2))?;
    if let Some(file) = args.record.as_ref().filter(|file| file.exists()) {
        return Err((
            texts().with("moment-exists", &[("file", file.display().to_string().into())]),
            2,
        ));
    }
    if lectures().next().is_some() {
        return Err((texts().get("demo-runs"), 3));
    }
    // The demo has its own state folder, but starts with the user's language and theme.
    let _ = std::fs::create_dir_all(demo.join("terrarium"));
    let _ = Settings::load().save_in(&demo.join("terrarium"));
    let exe = own_exe().map_err(|e| (e.to_string(), 5))?;
    let mut screen = Command::new(exe);
    screen.arg0("terrarium").args(["screen", "--demo", &lab.id]).env("XDG_STATE_HOME", demo);
    if let Some(step) = step {
        screen.arg("--step").arg(&step.id);
    }
    if let Some(file) = &args.record {
        screen.arg("--record").arg(file);
    }
    Err((screen.exec().to_string(), 5))
}
