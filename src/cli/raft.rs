//! `terrarium raft`: starts and tests a student's own Raft node.

pub(super) mod lab;
mod results;

use std::ffi::OsString;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::time::{Duration, SystemTime};

use clap::{Parser, Subcommand};

use self::results::Results;
use crate::files::{self, FileError, Problem};
use crate::i18n::Message;
use crate::own_node::adapter::{self, Setup};
use crate::own_node::fields::Mapping;
use crate::own_node::stage::Stage;
use crate::own_node::starter::Language;
use crate::own_node::suite::{self, Options, StageResult};
use crate::sandbox::{allowed_folders, own_exe, working_folder::WorkingFolder};
use crate::tools::lab::is_inside;
use crate::tools::output::{fail, say};

const MAPPING_LIMIT: u64 = 64 << 10;

/// Write your own Raft node in any language, and test it.
#[derive(Parser)]
#[command(name = "terrarium raft")]
pub(super) struct Args {
    #[command(subcommand)]
    action: Action,
}

#[derive(Subcommand)]
enum Action {
    /// Write a starter that has the message loop and leaves Raft to you.
    New {
        /// The programming language.
        language: Language,
        /// The folder to write it to.
        dir: PathBuf,
    },
    /// Test a node stage by stage, and name the rule that it breaks.
    Test(TestArgs),
    /// Run three copies of a node on the screen, where you can inject faults.
    Watch(NodeArgs),
    /// Run Terrarium's own Raft as a node, to see a passing test or a working cluster.
    Example {
        /// Identifies the run to the lab that demonstrates it.
        #[arg(hide = true, default_value = "")]
        label: String,
    },
    /// Runs the stages inside a world and prints each result as a line of JSON.
    #[command(hide = true)]
    Stages {
        dir: PathBuf,
        options: String,
        #[arg(last = true, required = true)]
        command: Vec<OsString>,
    },
}

#[derive(clap::Args)]
struct TestArgs {
    /// Run only this stage.
    #[arg(long)]
    stage: Option<Stage>,
    /// Seed for the fault schedules [default: random]
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Number of schedules in the last stage [default: 30, or 2 on the wall clock]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=100_000))]
    runs: Option<u64>,
    /// Do not offer the node the deterministic mode.
    #[arg(long)]
    wall_clock: bool,
    /// Print the result as JSON.
    #[arg(long)]
    json: bool,
    /// Test again whenever a file in the current folder changes.
    #[arg(long)]
    watch: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(clap::Args)]
struct NodeArgs {
    /// A YAML file with the node's own names for Raft's fields.
    #[arg(long, value_name = "FILE")]
    mapping: Option<PathBuf>,
    /// Make another host folder readable to the node. Can be repeated.
    #[arg(long, value_name = "DIR")]
    see: Vec<PathBuf>,
    /// The command that starts one node.
    #[arg(last = true, required = true)]
    command: Vec<OsString>,
}

pub(super) fn main(args: &[OsString]) -> ExitCode {
    match super::parse::<Args>("terrarium raft", args).action {
        Action::New { language, dir } => match write_starter(language, &dir) {
            Ok(()) => ExitCode::SUCCESS,
            Err(error) => fail("raft new", &error, 1),
        },
        Action::Example { label } => match crate::own_node::example::run(&label) {
            Ok(()) => ExitCode::SUCCESS,
            Err(error) => fail("raft example", &error, 1),
        },
        Action::Stages { dir, options, command } => run_stages(&dir, &options, &command),
        Action::Watch(node) => watch(&node).unwrap_or_else(|code| code),
        Action::Test(args) => loop {
            let code = test(&args).unwrap_or_else(|code| code);
            if !args.watch {
                return code;
            }
            eprintln!("{}", Message::new("own-watching"));
            let tested = last_change(Path::new("."), 3);
            while last_change(Path::new("."), 3) == tested {
                std::thread::sleep(Duration::from_millis(300));
            }
        },
    }
}

fn write_starter(language: Language, dir: &Path) -> Result<(), Message> {
    let files: Vec<_> =
        language.files().iter().map(|(name, text)| (dir.join(name), text)).collect();
    if let Some((path, _)) = files.iter().find(|(path, _)| path.symlink_metadata().is_ok()) {
        return Err(Message::new("moment-exists").with("file", path.display()));
    }
    for (path, text) in &files {
        let created = path.parent().map_or(Ok(()), std::fs::create_dir_all);
        let written = created.and_then(|()| std::fs::write(path, text));
        written.map_err(|error| FileError::new(path, Problem::Io(error)).message())?;
    }
    let done = Message::new(if dir == Path::new(".") { "own-starter-here" } else { "own-starter" })
        .with("file", files[0].0.display())
        .with("dir", dir.display());
    say(&format!("{}\n", done.with("command", language.test_command())));
    Ok(())
}

fn read_mapping(path: &Path) -> Result<Mapping, Message> {
    let text = files::text::read(path, MAPPING_LIMIT).map_err(|error| error.message())?.text;
    serde_yaml::from_str(&text).map_err(|why| {
        Message::new("own-bad-mapping").with("file", path.display()).with("why", why)
    })
}

fn test(args: &TestArgs) -> Result<ExitCode, ExitCode> {
    let seed = args.seed.unwrap_or_else(|| rand::random::<u16>().into());
    let TestArgs { stage, runs, wall_clock, .. } = *args;
    let mut results = Results::new(seed, args.json);
    lab::forget(stage);
    let options = Options { mapping: Mapping::new(), stage, seed, runs, wall_clock };
    stages(&args.node, options, |stage| results.add(stage))?;
    Ok(results.finish())
}

/// Runs the startup stage to learn the node's message format (its dialect), and then replaces this
/// process with the screen.
fn watch(node: &NodeArgs) -> Result<ExitCode, ExitCode> {
    if is_inside() {
        return Err(fail("raft watch", &Message::new("inside-already"), 2));
    }
    let options = Options { stage: Some(Stage::Startup), ..Options::default() };
    let (mut results, mut dialect) = (Results::new(options.seed, false), None);
    stages(node, options, |stage| {
        dialect = stage.failure.is_none().then(|| stage.dialect.clone());
        results.add(stage);
    })?;
    let Some(dialect) = dialect else { return Ok(results.finish()) };
    let open_screen = || -> std::io::Result<()> {
        let dir = std::env::current_dir()?;
        let folders = [needed_folders(&node.command, &dir, false), node.see.clone()].concat();
        let setup = Setup { dir, command: node.command.clone(), folders, dialect };
        let mut screen = Command::new(own_exe().map_err(std::io::Error::other)?);
        screen.args(["playground", "--reset"]).env(adapter::SETUP, serde_json::to_string(&setup)?);
        Err(screen.exec())
    };
    open_screen().map(|()| ExitCode::SUCCESS).map_err(|error| fail("raft watch", &error, 5))
}

/// Runs the stages in a child process and passes each result to `report`. On failure, prints the
/// error and returns the exit code.
fn stages(
    node: &NodeArgs,
    mut options: Options,
    report: impl FnMut(StageResult),
) -> Result<(), ExitCode> {
    if let Some(path) = &node.mapping {
        options.mapping = read_mapping(path).map_err(|error| fail("raft", &error, 2))?;
    }
    let mut child = start_stages(node, &options).map_err(|error| fail("raft", &error, 3))?;
    let lines = child.stdout.take().into_iter().flat_map(|out| BufReader::new(out).lines());
    lines.map_while(|line| serde_json::from_str(&line.ok()?).ok()).for_each(report);
    // If the child failed, it has already printed why the world could not be opened.
    if child.wait().is_ok_and(|status| status.success()) { Ok(()) } else { Err(ExitCode::from(3)) }
}

/// Starts `raft stages` in a new world, or directly if this process is already in one.
fn start_stages(args: &NodeArgs, options: &Options) -> std::io::Result<std::process::Child> {
    let here = std::env::current_dir()?;
    let mut command = Command::new(own_exe().map_err(std::io::Error::other)?);
    if !is_inside() {
        command.arg("run");
        let is_writable = WorkingFolder::enter(&here, false).is_ok();
        if !is_writable {
            command.arg("--apart");
        }
        for folder in needed_folders(&args.command, &here, is_writable).iter().chain(&args.see) {
            command.arg("--see").arg(folder);
        }
        command.args(["--", "terrarium"]);
    }
    command.args(["raft", "stages"]).arg(here).arg(serde_json::to_string(options)?);
    command.arg("--").args(&args.command).stdin(Stdio::null()).stdout(Stdio::piped()).spawn()
}

/// Returns the folders that the node must be able to read: the current folder, and the folders of
/// the files named in the node's command. Omits any folder that is not safe to share.
fn needed_folders(command: &[OsString], here: &Path, is_writable: bool) -> Vec<PathBuf> {
    let files = command
        .iter()
        .filter_map(|word| Path::new(word).canonicalize().ok())
        .filter(|path| path.is_file());
    let folders =
        files.filter_map(|file| file.parent().map(Path::to_path_buf)).chain([here.into()]);
    let is_shared = |folder: &PathBuf| is_writable && folder.starts_with(here);
    let mut folders: Vec<_> = folders
        .filter(|folder| !is_shared(folder) && allowed_folders::writable(folder).is_ok())
        .collect();
    folders.dedup();
    folders
}

fn run_stages(dir: &Path, options: &str, command: &[OsString]) -> ExitCode {
    let Ok(options) = serde_json::from_str(options) else { return ExitCode::from(2) };
    if std::env::set_current_dir(dir).is_err() {
        eprintln!("{}", Message::new("own-folder-hidden").with("dir", dir.display()));
    }
    suite::run(command, &options, |result| {
        let _ =
            writeln!(std::io::stdout(), "{}", serde_json::to_string(&result).unwrap_or_default());
    });
    ExitCode::SUCCESS
}

/// Returns the newest modification time of the files up to `depth` levels below `dir`.
fn last_change(dir: &Path, depth: u8) -> Option<SystemTime> {
    let entries = std::fs::read_dir(dir).ok()?.flatten().take(2000);
    let visible = entries.filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
    let modified = |entry: std::fs::DirEntry| match entry.metadata().ok()? {
        found if found.is_dir() => last_change(&entry.path(), depth.checked_sub(1)?),
        found => found.modified().ok(),
    };
    visible.filter_map(modified).max()
}
