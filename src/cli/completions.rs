//! Shell completions and man pages, generated from the commands' argument definitions.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Arg, Command, CommandFactory, Parser};
use clap_complete::Shell;

use super::{
    demo, doctor, enter, export, grade, labs, moment, node, raft, real, report, run, screen, worlds,
};
use crate::tools::args::{language, parse, translated};
use crate::tools::output::{fail, say, texts};

/// Print the completion script for a shell.
#[derive(Parser)]
#[command(name = "terrarium completions")]
struct Args {
    /// The shell.
    shell: Shell,
}

/// Write the man pages into a folder.
#[derive(Parser)]
struct ManArgs {
    folder: PathBuf,
}

pub(super) fn main(args: &[OsString]) -> ExitCode {
    let Args { shell } = parse("terrarium completions", args);
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program(), "terrarium", &mut script);
    say(&String::from_utf8_lossy(&script));
    ExitCode::SUCCESS
}

pub(super) fn man_pages(args: &[OsString]) -> ExitCode {
    let ManArgs { folder } = parse("terrarium man-pages", args);
    match clap_mangen::generate_to(program(), &folder) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail("man-pages", &format!("{}: {error}", folder.display()), 1),
    }
}

/// Returns the whole command line as one clap definition, in the user's language.
fn program() -> Command {
    let commands = [
        run::Args::command(),
        enter::Args::command(),
        demo::Args::command(),
        moment::Args::command(),
        worlds::Args::command(),
        doctor::Args::command(),
        report::ReportArgs::command(),
        report::ExplainArgs::command(),
        report::SubmitArgs::command(),
        report::CourseArgs::command(),
        grade::Args::command(),
        labs::Args::command(),
        raft::Args::command(),
        export::Args::command(),
        real::Args::command(),
        screen::PlaygroundArgs::command(),
        node::Arguments::command(),
        crate::tools::gluster::glusterfsd::BrickArguments::command(),
        Args::command(),
    ];
    let commands = commands.map(|command| {
        // clap needs a static name. The process exits as soon as it has written its output.
        let name: &'static str =
            command.get_name().trim_start_matches("terrarium ").to_owned().leak();
        translated(command, &format!("help-{name}"), texts()).name(name)
    });
    let lang = Arg::new("lang").long("lang").value_name("LANGUAGE").value_parser(language());
    Command::new("terrarium")
        .version(env!("CARGO_PKG_VERSION"))
        .about(texts().get("cli-about"))
        .arg(lang.help(texts().get("cli-lang")))
        .disable_help_subcommand(true)
        .subcommands(commands)
}
