//! `glusterfs`: a client of a volume as a process: the mount, the self-heal daemon, or the mover of files. A mount goes into the
//! background when it is there; managers start the other two.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, ExitCode, Stdio};

use clap::Parser;

use crate::tools::args::parse;
use crate::volume::client::volfile_server::Source;
use crate::volume::client::{processes, rebalance, self_heal_daemon};
use crate::volume::glusterd::change::DefragMode;

#[derive(Parser, Debug, Clone)]
#[command(
    name = "glusterfs",
    version = "10.3",
    args_override_self = true,
    about = "Mount a volume, heal it, or move its files"
)]
struct Arguments {
    /// What to be
    #[arg(long, default_value = "fuse", value_parser = ["fuse", "glustershd", "rebalance"])]
    process_name: String,
    /// A server to get the volume from; may be given more than once
    #[arg(short = 's', long = "volfile-server", value_name = "SERVER")]
    servers: Vec<String>,
    /// Which volume
    #[arg(long, value_name = "/VOLUME", default_value = "")]
    volfile_id: String,
    /// The volume's definition from a file instead
    #[arg(long, value_name = "FILE.json", conflicts_with = "servers")]
    volume_file: Option<PathBuf>,
    /// The machine that it runs on [default: this host's name]
    #[arg(long)]
    machine: Option<String>,
    /// What to move
    #[arg(long, value_enum, default_value = "rebalance")]
    mode: DefragMode,
    /// Mount read-only
    #[arg(long)]
    read_only: bool,
    /// Stay in the foreground
    #[arg(short = 'N', long)]
    no_daemon: bool,
    /// Where
    point: Option<PathBuf>,
}

/// The tool. See `glusterfs --help`.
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

/// The machine's name: as told, else for daemons their server, else this host's name.
fn machine(arguments: &Arguments) -> String {
    let own =
        || nix::unistd::gethostname().map(|n| n.to_string_lossy().into_owned()).unwrap_or_default();
    let server = || arguments.servers.first().filter(|_| arguments.process_name != "fuse").cloned();
    arguments.machine.clone().or_else(server).unwrap_or_else(own)
}

/// What a mount says when it is there.
const MOUNTED: &str = "mounted";

/// Runs the mount as a process of its own, and returns when it is there or could not be.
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
    // Who asked may be gone; the mount stays.
    let tell = |text: &str| drop(writeln!(io::stdout(), "{text}"));
    let outcome = match &arguments.point {
        None => Err(io::Error::other("no mount point was given")),
        Some(point) => {
            let how = (point.as_path(), arguments.read_only);
            processes::mount(source, machine, &arguments.volfile_id, how, || tell(MOUNTED))
        }
    };
    outcome.inspect_err(|error| tell(&error.to_string()))
}
