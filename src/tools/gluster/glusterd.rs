//! The `glusterd` command. As in GlusterFS, it goes into the background and returns once the daemon
//! is listening.

use std::ffi::OsString;
use std::io::{self, Read};
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::{Duration, Instant};

use clap::Parser;

use crate::i18n::Message;
use crate::tools::args::parse;
use crate::volume::client::volfile_server::Manager;
use crate::volume::glusterd::protocol::CliPeers;
use crate::volume::glusterd::server_paths::SERVER;
use crate::volume::glusterd::{self as manager, ServerPaths};

/// How long the daemon may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(15);

/// Run this server's GlusterFS management daemon
#[derive(Debug, Parser)]
#[command(
    name = "glusterd",
    version = "10.3",
    after_help = "Examples:\n  glusterd              start in the background\n  \
                  glusterd --no-daemon  stay in the foreground"
)]
struct Args {
    /// Stay in the foreground
    #[arg(short = 'N', long)]
    no_daemon: bool,
    /// Fail if glusterd has run here before and has been stopped
    #[arg(long, hide = true)]
    first_use: bool,
    /// Run on the server whose namespaces this process holds
    #[arg(long, hide = true)]
    holder: Option<i32>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args: Args = parse("glusterd", args);
    let Err(error) = run(&args) else { return ExitCode::SUCCESS };
    eprintln!("glusterd: {error}");
    ExitCode::FAILURE
}

fn run(args: &Args) -> io::Result<()> {
    if let Some(holder) = args.holder {
        crate::sandbox::server::act_as(holder).map_err(io::Error::other)?;
    }
    let place = ServerPaths::here();
    if args.no_daemon {
        return run_in_foreground(place);
    }
    if answers(&place) {
        return Ok(());
    }
    if args.first_use && place.was_started() {
        // If the store is damaged or from a newer release, report that instead, because it is more
        // useful than "glusterd was stopped".
        manager::store::open(&place.state)?;
        return Err(io::Error::other(server_error("gluster-was-stopped", &place)));
    }
    let mut child = spawn(&place)?;
    wait_until_ready(&place, &mut child)
}

/// Runs the daemon in this process.
fn run_in_foreground(place: ServerPaths) -> io::Result<()> {
    let _ = nix::unistd::setsid();
    manager::run(place)
}

fn server_error(id: &str, place: &ServerPaths) -> Message {
    Message::new(id).with("server", &place.name)
}

fn spawn(place: &ServerPaths) -> io::Result<Child> {
    let log = manager::log::open(&place.log)?;
    let mut command = Command::new(crate::sandbox::own_exe().map_err(io::Error::other)?);
    std::os::unix::process::CommandExt::arg0(&mut command, "glusterd");
    command
        .arg("--no-daemon")
        .env(SERVER, &place.name)
        .current_dir("/")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(log)
        .spawn()
}

/// Returns true if this server's glusterd answers a request.
fn answers(place: &ServerPaths) -> bool {
    let manager = Manager::dial(&place.name, &place.name);
    manager.and_then(|mut manager| manager.ask(&CliPeers {}, START_TIMEOUT)).is_ok()
}

fn wait_until_ready(place: &ServerPaths, child: &mut Child) -> io::Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    while !answers(place) {
        if let Some(status) = child.try_wait()? {
            let why = last_line(place).unwrap_or_else(|| status.to_string());
            return Err(io::Error::other(why.trim_start_matches("glusterd: ").to_owned()));
        }
        if Instant::now() > deadline {
            return Err(io::Error::other(server_error("gluster-no-answer", place)));
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    Ok(())
}

fn last_line(place: &ServerPaths) -> Option<String> {
    let mut text = String::new();
    std::fs::File::open(place.log.join("glusterd.log")).ok()?.read_to_string(&mut text).ok()?;
    text.lines().next_back().map(str::to_owned)
}
