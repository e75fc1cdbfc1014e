//! `terrarium`, `terrarium screen` and `terrarium playground`: the commands that open the screen.

use std::ffi::OsString;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

use crate::i18n::Message;
use crate::lab::Course;
use crate::tui::host::Host;
use crate::tui::shell::FullWidth;
use crate::tui::{Demo, Gone, run, run_playground, shared_moment};

/// Open the screen: the list of labs and their live diagrams.
#[derive(Parser)]
#[command(name = "terrarium screen")]
pub(super) struct Args {
    /// If this host does not allow namespaces, run Raft labs directly on loopback addresses.
    #[arg(long, conflicts_with_all = ["real", "hosts"])]
    loopback: bool,
    #[command(flatten)]
    machines: super::real::Options,
    /// Restart this lab in presentation mode, or replay the journal in this folder.
    #[arg(long, value_name = "LAB", num_args = 0..=1, hide = true)]
    demo: Option<Option<String>>,
    /// Start the demo at this step.
    #[arg(long, value_name = "STEP", hide = true)]
    step: Option<String>,
    /// Record the demo to this file.
    #[arg(long, value_name = "FILE", hide = true)]
    record: Option<PathBuf>,
    /// Start in the playground.
    #[arg(long, hide = true, conflicts_with = "demo")]
    playground: bool,
    /// Delete the playground's saved world first.
    #[arg(long, hide = true, requires = "playground")]
    reset: bool,
    /// The file descriptor of the socket to the supervisor.
    #[arg(long, value_name = "FD", hide = true)]
    host: Option<i32>,
}

pub fn main(words: &[OsString]) -> ExitCode {
    let args: Args = super::parse("terrarium screen", words);
    if args.machines.is_real() {
        return super::real::screen(&args.machines);
    }
    // `--demo` without a value means that any world will do, so open the playground.
    let playground = args.playground || args.demo == Some(None);
    let lab = args.demo.flatten();
    // Before `terrarium demo` existed, `--demo` took the folder of a journal.
    let is_lab = |id: &str| Course::of_environment().is_ok_and(|course| course.lab(id).is_some());
    if let Some(word) = lab.as_deref().filter(|word| args.host.is_none() && !is_lab(word)) {
        return match Some(Path::new(word)).filter(|path| path.is_dir()) {
            Some(journal) => replay("screen", journal),
            None => super::fail("screen", &Message::new("screen-no-demo").with("word", word), 2),
        };
    }
    match args.host {
        Some(fd) => {
            // If the supervisor dies, SIGHUP makes the screen restore the terminal and exit.
            let _ = nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGHUP);
            let host = Host::inherited(fd);
            let demo = lab.map(|lab| Demo { lab, step: args.step, record: args.record });
            match demo {
                None if playground => exit_code("playground", run_playground(host, args.reset)),
                None => exit_code("screen", run(host, None)),
                demo => exit_code("demo", run(host, demo)),
            }
        }
        None => super::supervisor::main(words, args.loopback),
    }
}

/// Open the playground: five Raft nodes, a union and a replicated volume, with a shell and no steps.
#[derive(Parser)]
#[command(name = "terrarium playground")]
pub(super) struct PlaygroundArgs {
    /// Delete everything that was saved in the playground, and set it up again.
    #[arg(long)]
    reset: bool,
}

/// Runs `terrarium playground`.
pub(super) fn playground(words: &[OsString]) -> ExitCode {
    let args: PlaygroundArgs = super::parse("terrarium playground", words);
    let words = ["--playground"].into_iter().chain(args.reset.then_some("--reset"));
    super::supervisor::main(&words.map(OsString::from).collect::<Vec<_>>(), false)
}

/// Returns the exit code for the way in which the screen ended, and prints any error.
fn exit_code(verb: &str, outcome: std::io::Result<Gone>) -> ExitCode {
    match outcome {
        Ok(Gone::Left) => ExitCode::SUCCESS,
        Ok(Gone::Signal(number)) => ExitCode::from(128 + u8::try_from(number).unwrap_or(0)),
        Err(error) => super::fail(verb, &error, 5),
    }
}

/// Replays a moment file or a journal folder on the terminal.
pub(super) fn replay(verb: &str, path: &Path) -> ExitCode {
    match shared_moment::run(path) {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => super::fail(verb, &format!("{}: {why}", path.display()), 2),
    }
}

/// Runs `terrarium typing-hint COMMAND`, which `assets/world.bashrc` calls after a failed command.
pub(super) fn typing_hint(words: &[OsString]) -> ExitCode {
    if let Some(found) = words.first().and_then(|line| FullWidth::find(&line.to_string_lossy())) {
        eprintln!("{}", found.underlined(super::texts()));
    }
    ExitCode::SUCCESS
}
