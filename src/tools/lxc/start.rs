//! `lxc-start` and `lxc-execute`: start a container. See lxc-start(1) and lxc-execute(1).

use std::ffi::OsString;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use clap::Parser;

use super::common::{Common, absolute, check_name, complain, exit_code, fail};
use super::common::{name_and_rest, parse, trace, warn};
use crate::container::config::entry_of;
use crate::container::protocol::Reply;
use crate::container::runtime::init_process::Style;
use crate::container::runtime::spawn::Launch;
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::terminal::Relay;
use crate::container::runtime::{Doing, Error, client, start};
use crate::container::spec::Spec;
use crate::container::wording::explain;
use crate::i18n::Message;

// The options that both commands have.
#[derive(clap::Args, Debug)]
struct Shared {
    /// Name of the container (`-n` is optional)
    #[arg(short, long, required_unless_present = "command")]
    name: Option<String>,
    /// Use this config file instead of the container's own
    #[arg(short = 'f', long, value_name = "FILE")]
    rcfile: Option<PathBuf>,
    /// Add a config entry for this start
    #[arg(short = 's', long, value_name = "KEY=VALUE")]
    define: Vec<String>,
    #[command(flatten)]
    common: Common,
    /// The program to run and its arguments, after `--`
    command: Vec<String>,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-start", about = "Start a container")]
struct Start {
    /// Run in the background (the default)
    #[arg(short, long, overrides_with = "foreground")]
    daemon: bool,
    /// Show the container's console until it stops
    #[arg(short = 'F', long)]
    foreground: bool,
    /// Write the process id of init to this file
    #[arg(short, long, value_name = "FILE")]
    pidfile: Option<PathBuf>,
    /// Append the console's output to this file
    #[arg(short = 'L', long, value_name = "FILE", short_alias = 'c', alias = "console")]
    console_log: Option<PathBuf>,
    // This option has no effect, because inherited descriptors are always closed.
    #[arg(short = 'C', long, hide = true)]
    close_all_fds: bool,
    #[command(flatten)]
    shared: Shared,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-execute", about = "Run one command in a container that stops with it")]
struct Execute {
    /// Run in the background
    #[arg(short, long)]
    daemon: bool,
    /// User id in the container
    #[arg(short, long)]
    uid: Option<u32>,
    /// Group id in the container
    #[arg(short, long)]
    gid: Option<u32>,
    #[command(flatten)]
    shared: Shared,
}

impl Shared {
    fn place_and_command(&self) -> (ContainerDir, Vec<String>) {
        let (name, command) = name_and_rest(self.name.clone(), self.command.clone());
        (self.common.place(&name), command)
    }

    /// Reads the config, if there is one, and adds the entries of `--define`.
    fn spec(&self, place: &ContainerDir) -> Result<Spec, Error> {
        check_name(&place.name)?;
        let own = place.is_defined().then(|| place.config_path());
        let mut entries = Vec::new();
        if let Some(path) = self.rcfile.clone().or(own) {
            trace(place, || format!("config: {}", path.display()));
            entries = store::entries(&path)?;
            store::encoding_notice(&path).into_iter().for_each(|notice| warn(place, notice));
        }
        for define in &self.define {
            entries.push(entry_of(define, "--define".into())?);
        }
        entries
            .iter()
            .for_each(|entry| trace(place, || format!("{} = {}", entry.key, entry.value)));
        Ok(Spec::read(&place.name, &entries)?)
    }
}

/// `lxc-start`.
pub fn start(args: &[OsString]) -> ExitCode {
    let args: Start = parse("lxc-start", args);
    let (place, command) = args.shared.place_and_command();
    if client::is_running(&place) {
        warn(&place, "Container is already running");
        return ExitCode::SUCCESS;
    }
    if !place.is_defined() && args.shared.rcfile.is_none() {
        let why = explain("container-undefined", place.config_path().display());
        return fail(&place, format!("No container config specified ({why})"));
    }
    start_stopped(&place, command, &args).unwrap_or_else(|error| {
        complain(&place, error);
        fail(&place, "The container failed to start")
    })
}

fn start_stopped(
    place: &ContainerDir,
    command: Vec<String>,
    args: &Start,
) -> Result<ExitCode, Error> {
    let mut spec = args.shared.spec(place)?;
    if !command.is_empty() {
        spec.init = command;
    }
    let log = args.console_log.as_deref().or(spec.console_log.as_deref().map(Path::new));
    spec.console_log = log.map(|path| absolute(path).display().to_string());
    let launch = Launch { pidfile: args.pidfile.as_deref().map(absolute), ..prepare(place, spec)? };
    if args.foreground {
        return stay_at_console(&launch).map(exit_code);
    }
    start::in_background(&launch)?;
    trace(place, || format!("RUNNING, PID {}", client::status(place).pid));
    Ok(ExitCode::SUCCESS)
}

/// Prepares the start and prints which settings are ignored.
fn prepare(place: &ContainerDir, spec: Spec) -> Result<Launch, Error> {
    let launch = start::prepare(place, spec)?;
    launch.spec.notes.iter().for_each(|note| warn(place, note));
    Ok(launch)
}

/// Starts the container and relays its console. Returns the exit code of init.
fn stay_at_console(launch: &Launch) -> Result<i32, Error> {
    let mut client = start::with_console(launch)?;
    let console = client.receive_terminal()?;
    let log =
        launch.spec.console_log.as_ref().and_then(|p| File::options().append(true).open(p).ok());
    let relay = Relay { log, outlasts_input: true, ..Relay::default() };
    relay.run(&console.master, client.stopped()).doing(|| "/dev/console")?;
    // After a reboot, the monitor closes the connection without an exit code.
    Ok(if let Ok(Reply::Ended(code)) = client.receive() { code } else { 0 })
}

/// Starts a stopped container in the background. If `command` is not empty, it runs as the
/// container's init.
pub fn begin(place: &ContainerDir, command: Vec<String>) -> ExitCode {
    let args = std::iter::once("--".into()).chain(command);
    run_lxc_start(place, &args.collect::<Vec<_>>())
}

/// Runs `lxc-start` as a separate process. When a world is reopened, it restarts each container by
/// running the monitor's command line again. That command line must therefore be a plain
/// `lxc-start` and not, for example, `lxc-copy`.
pub(super) fn run_lxc_start(place: &ContainerDir, args: &[String]) -> ExitCode {
    let mut command = Command::new("/proc/self/exe");
    command.arg0("lxc-start").arg(format!("--name={}", place.name)).arg("-P").arg(&place.lxcpath);
    match command.args(args).status() {
        Ok(status) => exit_code(status.code().unwrap_or(1)),
        Err(error) => fail(place, error),
    }
}

/// `lxc-execute`.
pub(super) fn execute(args: &[OsString]) -> ExitCode {
    let args: Execute = parse("lxc-execute", args);
    let (place, command) = args.shared.place_and_command();
    if client::is_running(&place) {
        return fail(&place, "Container is already running");
    }
    execute_stopped(&place, command, &args).map_or_else(|error| fail(&place, error), exit_code)
}

fn execute_stopped(
    place: &ContainerDir,
    command: Vec<String>,
    args: &Execute,
) -> Result<i32, Error> {
    let mut spec = args.shared.spec(place)?;
    spec.init = if command.is_empty() { spec.execute.clone() } else { command };
    if spec.init.is_empty() {
        return Err(Message::new("container-no-command").into());
    }
    if spec.rootfs.is_empty() {
        spec.rootfs = "/".into(); // an application container shares its server's files
    }
    spec.init_ids = (args.uid.unwrap_or(spec.init_ids.0), args.gid.unwrap_or(spec.init_ids.1));
    let style = Style { under_small_init: true, keep_streams: !args.daemon };
    let launch = Launch { style, ..prepare(place, spec)? };
    if args.daemon {
        start::in_background(&launch).map(|()| 0)
    } else {
        start::in_foreground(&launch)
    }
}
