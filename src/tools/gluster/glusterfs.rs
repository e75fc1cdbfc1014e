//! `glusterfs`: the client process, which runs as a mount, a self-heal daemon or a rebalance
//! worker. A mount moves to the background once it is ready. The self-heal daemon and the rebalance
//! worker are started by glusterd.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, ExitCode, Stdio};
use std::time::Duration;

use clap::Parser;

use crate::i18n::Message;
use crate::tools::args::parse;
use crate::volume::client::mount::MountOptions;
use crate::volume::client::volfile_server::Source;
use crate::volume::client::{processes, rebalance, self_heal_daemon};
use crate::volume::handshake::DefragMode;

#[derive(Parser, Debug, Clone)]
#[command(
    name = "glusterfs",
    version = "10.3",
    args_override_self = true,
    about = "Mount, heal or rebalance a volume"
)]
struct Arguments {
    /// The role of this process
    #[arg(long, default_value = "fuse", value_parser = ["fuse", "glustershd", "rebalance"])]
    process_name: String,
    /// A server to fetch the volume definition from; may be repeated
    #[arg(short = 's', long = "volfile-server", value_name = "SERVER")]
    servers: Vec<String>,
    /// The volume to use
    #[arg(long, value_name = "/VOLUME", default_value = "")]
    volfile_id: String,
    /// Read the volume definition from this file instead
    #[arg(long, value_name = "FILE.json", conflicts_with = "servers")]
    volume_file: Option<PathBuf>,
    /// The machine that this client runs on [default: the current one]
    #[arg(long)]
    machine: Option<String>,
    /// What the rebalance worker does
    #[arg(long, value_enum, default_value = "rebalance")]
    mode: DefragMode,
    /// Mount read-only
    #[arg(long)]
    read_only: bool,
    /// Mount this directory of the volume instead of its root
    #[arg(long, value_name = "DIR", default_value = "")]
    subdir_mount: String,
    /// Make every file reachable as .gfid/GFID
    #[arg(long)]
    aux_gfid_mount: bool,
    /// Enforce POSIX ACLs
    #[arg(long)]
    acl: bool,
    /// How long the kernel may cache attributes
    #[arg(long, value_name = "SECONDS", default_value = "1", value_parser = seconds)]
    attribute_timeout: Duration,
    /// How long the kernel may cache names
    #[arg(long, value_name = "SECONDS", default_value = "1", value_parser = seconds)]
    entry_timeout: Duration,
    /// Stay in the foreground
    #[arg(short = 'N', long)]
    no_daemon: bool,
    /// The mount point
    point: Option<PathBuf>,
}

/// Parses a cache timeout.
pub(crate) fn seconds(text: &str) -> Result<Duration, Message> {
    let seconds = text.parse::<f64>().ok().filter(|seconds| (0.0..=86_400.0).contains(seconds));
    seconds
        .map(Duration::from_secs_f64)
        .ok_or_else(|| Message::new("volume-bad-timeout").with("value", text))
}

/// Runs the tool. See `glusterfs --help`.
pub fn main(args: &[OsString]) -> ExitCode {
    let arguments: Arguments = parse("glusterfs", args);
    let (source, machine, volume_id) =
        (source(&arguments), machine(&arguments), &arguments.volfile_id);
    let outcome = match arguments.process_name.as_str() {
        "fuse" if !arguments.no_daemon => background(args, Stdio::null()),
        "fuse" => mount(&arguments, &source, &machine),
        "glustershd" => self_heal_daemon::run(&source, &machine),
        _ => rebalance::run(&source, &machine, volume_id, arguments.mode),
    };
    let Err(error) = outcome else { return ExitCode::SUCCESS };
    eprintln!("glusterfs: {error}");
    ExitCode::FAILURE
}

fn source(arguments: &Arguments) -> Source {
    match &arguments.volume_file {
        Some(file) => Source::File(file.clone()),
        None => Source::Managers(arguments.servers.clone()),
    }
}

/// Returns the machine that this client runs on. This is the value of `--machine` if given.
/// Otherwise, it is the first volfile server for a self-heal daemon or rebalance worker, and the
/// current machine for a mount.
fn machine(arguments: &Arguments) -> String {
    let server = || arguments.servers.first().filter(|_| arguments.process_name != "fuse").cloned();
    arguments.machine.clone().or_else(server).unwrap_or_else(crate::sandbox::machines::current)
}

/// The line that the mount process prints when it is ready.
const MOUNTED: &str = "mounted";

/// Starts the mount as a separate process and waits until it is ready or has failed.
pub fn background(args: &[OsString], log: Stdio) -> io::Result<()> {
    let mut command = Command::new("/proc/self/exe");
    command.arg0("glusterfs").arg("--no-daemon").args(args).process_group(0);
    let mut child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(log).spawn()?;
    let mut line = String::new();
    child.stdout.take().map_or(Ok(0), |said| BufReader::new(said).read_line(&mut line))?;
    match line.trim() {
        MOUNTED => Ok(()),
        why => {
            let _ = child.wait();
            Err(io::Error::other(why.to_owned()))
        }
    }
}

fn mount(arguments: &Arguments, source: &Source, machine: &str) -> io::Result<()> {
    // Ignore write errors: the mount must outlive the process that started it.
    let tell = |text: &str| drop(writeln!(io::stdout(), "{text}"));
    let outcome = match &arguments.point {
        None => Err(io::Error::other(Message::new("volume-no-mount-point").to_string())),
        Some(point) => {
            let options = MountOptions {
                read_only: arguments.read_only,
                subdirectory: arguments.subdir_mount.clone(),
                aux_gfid: arguments.aux_gfid_mount,
                acl: arguments.acl,
                attribute_timeout: arguments.attribute_timeout,
                entry_timeout: arguments.entry_timeout,
            };
            processes::mount_with(source, machine, &arguments.volfile_id, (point, options), || {
                tell(MOUNTED)
            })
        }
    };
    outcome.inspect_err(|error| tell(&error.to_string()))
}
