//! `cargo bench --bench volume`: compares a replica 3 volume with GlusterFS on one machine.
//!
//! The benchmark runs in its own mount, PID, network and UTS namespaces, so it leaves nothing
//! behind and does not touch an installed GlusterFS's files. Three file systems (the *peers*) run
//! the same workloads in turn:
//!
//! * **native**: a plain directory.
//! * **glusterfs**, if it is installed: one glusterd and three bricks, with its state on tmpfs.
//! * **ours**: three bricks, a self-heal daemon and a mount.
//!
//! All bricks are on the same disk and are reached over loopback. "Cold" means that the volume was
//! remounted; the bricks' page cache is always warm. Figures are in seconds unless the row says
//! otherwise.
//!
//! [`peers`] starts and mounts the peers, [`rows`] has the workloads, and [`table`] prints the
//! results.

#[path = "../common/mod.rs"]
mod common;
mod peers;
mod rows;
mod table;

use std::ffi::OsString;
use std::fs;
use std::os::fd::AsRawFd;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, ExitStatus};

use clap::Parser;

use self::peers::Peer;
use self::table::Measured;

/// Measures the replicated volume (replica 3) against a plain directory and GlusterFS.
///
/// Examples:
///   cargo bench --bench volume -- --quick
///   cargo bench --bench volume -- --rows create,stat,unlink --only ours
///   cargo bench --bench volume -- --growth
#[derive(Parser, Debug)]
#[command(verbatim_doc_comment)]
struct Args {
    /// Use about a tenth of the usual sizes
    #[arg(long)]
    quick: bool,
    /// Only these peers: native, glusterfs, ours
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Only these groups of rows: create, fsync, stat, ls, read, unlink, big, heal
    #[arg(long, value_delimiter = ',')]
    rows: Vec<String>,
    /// Instead of the rows, measure speed and memory at 1,000 to 100,000 files and 1 to 8 clients
    #[arg(long)]
    growth: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Run everything N times and report the medians
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=99))]
    rounds: u32,
    /// The directory for the bricks; must not be on tmpfs or an overlay
    #[arg(long, default_value = "/var/tmp")]
    dir: PathBuf,
    /// Internal: run as the namespaces' init process, or as the measuring process
    #[arg(long, hide = true)]
    inside: Option<String>,
}

fn main() -> ExitCode {
    let (parsed, args): (Args, _) = (common::parse(), &common::words()[..]);
    let outcome = match parsed.inside.as_deref() {
        None => enclose(&parsed, args),
        Some("init") => first(args),
        Some(base) => measure_all(&parsed, Path::new(base)).map(|()| ExitCode::SUCCESS),
    };
    outcome.unwrap_or_else(|why| {
        eprintln!("bench volume: {why}");
        ExitCode::from(3)
    })
}

/// Runs the benchmark in its own namespaces. When the init process of those namespaces exits, the
/// kernel kills all other processes in them.
fn enclose(parsed: &Args, args: &[OsString]) -> Result<ExitCode, String> {
    use nix::sched::{CloneFlags, unshare};
    let groups = ["create", "fsync", "stat", "ls", "read", "unlink", "big", "heal"];
    known(&parsed.rows, &groups, "row")?;
    known(&parsed.only, &["native", "glusterfs", "ours"], "peer")?;
    let all = CloneFlags::CLONE_NEWNS
        | CloneFlags::CLONE_NEWPID
        | CloneFlags::CLONE_NEWNET
        | CloneFlags::CLONE_NEWUTS;
    unshare(all)
        .map_err(|e| format!("needs root for its namespaces ({e}); try it in `terrarium run`"))?;
    let base = parsed.dir.join(format!("terrarium-bench-volume-{}", std::process::id()));
    fs::create_dir_all(&base).map_err(|e| format!("{}: {e}", base.display()))?;
    spread(&base);
    let status = again(args, &["--inside", "init"], &[("TERRARIUM_BENCH", base.as_os_str())]);
    let removed =
        fs::remove_dir_all(&base).map_err(|e| format!("cannot remove {}: {e}", base.display()));
    let code = code(status?);
    removed.map(|()| code)
}

/// Asks ext4 to place each peer's directory in its own block group (`chattr +T`), so that the peers
/// do not affect each other. Other file systems ignore this.
fn spread(base: &Path) {
    const FS_TOPDIR_FL: libc::c_int = 0x0002_0000;
    let Ok(dir) = fs::File::open(base) else { return };
    let mut flags: libc::c_int = 0;
    // SAFETY: both ioctls take a pointer to an int.
    unsafe {
        if libc::ioctl(dir.as_raw_fd(), libc::FS_IOC_GETFLAGS, &raw mut flags) == 0 {
            flags |= FS_TOPDIR_FL;
            libc::ioctl(dir.as_raw_fd(), libc::FS_IOC_SETFLAGS, &raw const flags);
        }
    }
}

fn known(words: &[String], all: &[&str], what: &str) -> Result<(), String> {
    match words.iter().find(|w| !all.contains(&w.as_str())) {
        Some(word) => Err(format!("unknown {what} `{word}`; choose from {}", all.join(", "))),
        None => Ok(()),
    }
}

fn again(
    args: &[OsString],
    more: &[&str],
    env: &[(&str, &std::ffi::OsStr)],
) -> Result<ExitStatus, String> {
    let kept: Vec<&OsString> = args.iter().take_while(|a| *a != "--inside").collect();
    let mut command = Command::new("/proc/self/exe");
    command.args(kept).args(more).envs(env.iter().copied());
    command.status().map_err(|e| format!("cannot re-execute the benchmark: {e}"))
}

fn code(status: ExitStatus) -> ExitCode {
    let code = status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or_default());
    ExitCode::from(u8::try_from(code).unwrap_or(1))
}

/// Acts as the namespaces' init process: sets them up and reaps children.
fn first(args: &[OsString]) -> Result<ExitCode, String> {
    use nix::sys::wait::{WaitStatus, waitpid};
    let base =
        PathBuf::from(std::env::var_os("TERRARIUM_BENCH").ok_or("--inside is for internal use")?);
    let _ = nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGKILL);
    peers::own_world(&base)?;
    let kept: Vec<&OsString> = args.iter().take_while(|a| *a != "--inside").collect();
    let mut command = Command::new("/proc/self/exe");
    let child = command.args(kept).arg("--inside").arg(&base).spawn();
    let child = child.map_err(|e| format!("cannot re-execute the benchmark: {e}"))?;
    loop {
        match waitpid(None, None) {
            Ok(WaitStatus::Exited(pid, code)) if pid.as_raw() == child.id() as i32 => {
                return Ok(ExitCode::from(u8::try_from(code).unwrap_or(1)));
            }
            Ok(WaitStatus::Signaled(pid, signal, _)) if pid.as_raw() == child.id() as i32 => {
                return Ok(ExitCode::from(128 + signal as u8));
            }
            Ok(_) | Err(nix::errno::Errno::EINTR) => {}
            Err(e) => return Err(format!("waiting: {e}")),
        }
    }
}

fn measure_all(args: &Args, base: &Path) -> Result<(), String> {
    let mut measured = Measured::default();
    // Use different directory names in each run, because ext4 chooses a directory's block group
    // from the directory's name.
    let tag = base.to_string_lossy().rsplit('-').next().unwrap_or_default().to_owned();
    for round in 0..args.rounds {
        for name in ["native", "glusterfs", "ours"] {
            if !args.only.is_empty() && !args.only.iter().any(|p| p == name) {
                continue;
            }
            let place = base.join(format!("{name}-{round}-{tag}"));
            let mut peer = match peers::start(name, &place) {
                Ok(peer) => peer,
                Err(why) => {
                    eprintln!("{name}: skipped: {why}");
                    continue;
                }
            };
            eprintln!("measuring {name} …");
            if let Err(why) = rows_of(args, &mut *peer, &place, &mut measured) {
                eprintln!("{name}: failed: {why}");
            }
            peer.stop();
            shed(&place);
        }
    }
    if args.json {
        measured.print_json()
    } else {
        measured.print()
    }
    Ok(())
}

fn rows_of(
    args: &Args,
    peer: &mut dyn Peer,
    place: &Path,
    measured: &mut Measured,
) -> Result<(), String> {
    let mut note = |row: &str, figure: f64| measured.note(peer_name(place), row, figure);
    if args.growth {
        return rows::growth(peer, place, args.quick, &mut note);
    }
    let wanted = |group: &str| args.rows.is_empty() || args.rows.iter().any(|r| r == group);
    rows::measure(peer, place, args.quick, &wanted, &mut note)
}

/// Frees the space of large files. Small files stay until the end, because a file system that has
/// just deleted thousands of files creates new ones slowly, which would penalise the next peer.
fn shed(place: &Path) {
    for entry in fs::read_dir(place).into_iter().flatten().flatten() {
        match entry.metadata() {
            Ok(found) if found.is_dir() => shed(&entry.path()),
            Ok(found) if found.is_file() && found.len() > 1 << 20 => {
                let _ = fs::OpenOptions::new()
                    .write(true)
                    .open(entry.path())
                    .and_then(|file| file.set_len(0));
            }
            _ => {}
        }
    }
}

/// Extracts the peer's name from the path of its directory: `…/glusterfs-0` gives `glusterfs`.
fn peer_name(place: &Path) -> &str {
    place.file_name().and_then(|n| n.to_str()).and_then(|n| n.split('-').next()).unwrap_or_default()
}
