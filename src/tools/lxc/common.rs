//! What all `lxc-*` commands share: their common options and their way of reporting errors.

use std::ffi::OsString;
use std::fmt::Display;
use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::OnceLock;

use clap::Parser;

use crate::container::ContainerEvent;
use crate::container::runtime::Error;
use crate::container::runtime::client::Client;
use crate::container::runtime::store::{ContainerDir, LXC_PATH};
use crate::container::wording::explain;
use crate::diagram::width::plain;
use crate::tools::args::own_name;
use crate::world::reporter::Introduction;
use crate::world::{Reporter, What, wire};

/// The version of LXC whose manual pages the commands follow.
const VERSION: &str = "5.0.2";

/// The output options of this process, once its arguments have been parsed.
static OUTPUT: OnceLock<Output> = OnceLock::new();

struct Output {
    quiet: bool,
    log: Option<File>,
    /// Whether the log also gets progress messages, and not only errors.
    verbose: bool,
}

// The options of every command. (A doc comment here would replace the command's own description.)
// Like LXC's own commands, they accept any unambiguous prefix of a long option.
#[derive(clap::Args, Debug)]
#[command(infer_long_args = true)]
pub(super) struct Common {
    /// Directory of the containers
    #[arg(short = 'P', long, value_name = "PATH", default_value = LXC_PATH)]
    lxcpath: PathBuf,
    /// Also write messages to this file
    #[arg(short = 'o', long, value_name = "FILE")]
    logfile: Option<PathBuf>,
    /// Detail of the log file: ERROR, WARN, INFO, DEBUG or TRACE
    #[arg(short = 'l', long, value_name = "LEVEL")]
    logpriority: Option<String>,
    /// Print nothing but errors
    #[arg(short, long)]
    quiet: bool,
}

impl Common {
    /// Applies the output options, and returns the absolute directory of the containers.
    pub fn apply(&self) -> PathBuf {
        let open = |path: &PathBuf| {
            let file = File::options().create(true).append(true).open(path);
            file.inspect_err(|why| eprintln!("{}: {}: {why}", tool(), path.display())).ok()
        };
        let level = self.logpriority.as_deref().unwrap_or_default().to_ascii_uppercase();
        let verbose = ["TRACE", "DEBUG", "INFO", "0", "1", "2"].contains(&level.as_str());
        let log = self.logfile.as_ref().filter(|path| *path != Path::new("none")).and_then(open);
        let _ = OUTPUT.set(Output { quiet: self.quiet, log, verbose });
        absolute(&self.lxcpath)
    }

    /// Applies the output options, and returns the container with this name.
    pub fn place(&self, name: &str) -> ContainerDir {
        ContainerDir::within(&self.apply(), name)
    }
}

// The container that a command acts on: `-n NAME`, or a bare name.
#[derive(clap::Args, Debug)]
pub(super) struct Which {
    /// Name of the container (`-n` is optional)
    #[arg(short, long, required_unless_present = "word")]
    name: Option<String>,
    #[arg(hide = true, conflicts_with = "name")]
    word: Option<String>,
    #[command(flatten)]
    common: Common,
}

impl Which {
    pub fn place(&self) -> ContainerDir {
        self.common.place(self.name.as_ref().or(self.word.as_ref()).map_or("", String::as_str))
    }
}

// The option `--rcfile` is accepted and ignored. LXC needs the config file to find a running
// container, but Terrarium needs only the container's name.
#[derive(clap::Args, Debug)]
pub(super) struct UnusedRcfile {
    #[arg(short = 'f', long, hide = true)]
    rcfile: Option<PathBuf>,
}

/// Separates the container's name from the other arguments. Without `-n`, the name is the first
/// argument.
pub(super) fn name_and_rest(name: Option<String>, words: Vec<String>) -> (String, Vec<String>) {
    let mut words = words.into_iter().peekable();
    let name = name.or_else(|| words.next()).unwrap_or_default();
    words.next_if_eq("--");
    (name, words.collect())
}

/// Parses a command's arguments. Exits after `--help`, `--version` or a usage error.
pub(super) fn parse<T: Parser>(name: &str, args: &[OsString]) -> T {
    match args.first().and_then(|first| first.to_str()) {
        Some("--version") => {
            println!("{VERSION}");
            std::process::exit(0)
        }
        Some("-?" | "--usage") => crate::tools::args::parse(name, &["--help".into()]),
        _ => crate::tools::args::parse(name, args),
    }
}

/// Makes a path absolute, because a monitor does not keep the caller's working directory.
pub(super) fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).map_or_else(|_| path.into(), |path| path.components().collect())
}

fn tool() -> String {
    own_name().display().to_string()
}

fn write_log(place: &ContainerDir, level: &str, text: &str) {
    if let Some(mut file) = OUTPUT.get().and_then(|output| output.log.as_ref()) {
        let _ = writeln!(file, "{} {} {level:<8} {text}", tool(), place.name);
    }
}

fn is_quiet() -> bool {
    OUTPUT.get().is_some_and(|output| output.quiet)
}

fn print_message(place: &ContainerDir, level: &str, text: impl Display) {
    let text = plain(&text.to_string());
    write_log(place, level, &text);
    if level == "ERROR" || !is_quiet() {
        let name = if place.name.is_empty() { String::new() } else { plain(&place.name) + ": " };
        eprintln!("{}: {name}{text}", tool());
    }
}

/// Prints an error in LXC's format: tool, container, message.
pub(super) fn complain(place: &ContainerDir, error: impl Display) {
    print_message(place, "ERROR", error);
}

/// Prints an error and returns the exit code 1.
pub(super) fn fail(place: &ContainerDir, error: impl Display) -> ExitCode {
    complain(place, error);
    ExitCode::FAILURE
}

/// Converts a command's result to its exit code, printing the error if there is one.
pub(super) fn finish(place: &ContainerDir, result: Result<(), Error>) -> ExitCode {
    result.map_or_else(|error| fail(place, error), |()| ExitCode::SUCCESS)
}

/// Prints a warning, unless `--quiet` is set.
pub(super) fn warn(place: &ContainerDir, warning: impl Display) {
    print_message(place, "WARN", warning);
}

/// Prints a line on standard output, unless `--quiet` is set.
pub(super) fn inform(text: impl Display) {
    if !is_quiet() {
        crate::tools::output::say(&format!("{}\n", text.to_string().trim_end()));
    }
}

/// Writes a progress message to the log file, if its level is INFO or more detailed.
pub(super) fn trace(place: &ContainerDir, text: impl FnOnce() -> String) {
    if OUTPUT.get().is_some_and(|output| output.verbose) {
        write_log(place, "INFO", &text());
    }
}

pub(super) fn exit_code(code: i32) -> ExitCode {
    ExitCode::from(code as u8)
}

/// Checks that a new container can have this name.
pub(super) fn check_name(name: &str) -> Result<(), Error> {
    let is_valid = !["", ".", "..", ".layers"].contains(&name)
        && name.len() < 64
        && !name.contains(|c: char| c == '/' || c.is_control());
    if is_valid { Ok(()) } else { Err(explain("container-bad-name", name.escape_debug()).into()) }
}

/// Checks that the container exists.
pub(super) fn check_defined(place: &ContainerDir) -> Result<(), Error> {
    if place.is_defined() && check_name(&place.name).is_ok() {
        return Ok(());
    }
    Err(explain("container-undefined", place.config_path().display()).into())
}

/// Connects to the monitor of a container that must be running.
pub(super) fn connect(place: &ContainerDir) -> Result<Client, Error> {
    if let Ok(Some(client)) = Client::connect(place) {
        return Ok(client);
    }
    check_defined(place)?;
    Err(explain("container-not-running", &place.name).into())
}

/// Reports an event about a container that has no monitor.
pub(super) fn report(place: &ContainerDir, event: ContainerEvent) {
    let name = format!("container:{}", place.name);
    let introduction = Introduction { name, role: "container".into(), ..Introduction::default() };
    if let Ok(reporter) = Reporter::connect(&wire::socket_path(), introduction, |_| {}) {
        reporter.report(None, What::Container(event));
        reporter.flush(std::time::Duration::from_millis(100));
    }
}
