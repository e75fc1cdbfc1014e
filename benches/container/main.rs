//! `cargo bench --bench container`: times starting and attaching, compared with bare namespaces and
//! with real LXC.
//!
//! Terrarium is measured in a new world. LXC is measured only if it is installed and the benchmark
//! runs as root, in a temporary directory. Both use the same BusyBox root and an `empty` network.
//! Each row shows the median and the fastest time in milliseconds.

use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::time::Instant;

use clap::Parser;
use terrarium::container::image::Recipe;
use terrarium::container::runtime::rootfs;
use terrarium::sandbox::shims;

#[path = "../common/mod.rs"]
mod common;

/// The number of containers that share one image in the union mount measurement.
const CROWD: usize = 10;

/// Times starting and attaching to a container, compared with bare namespaces and real LXC.
///
/// Example: cargo bench --bench container -- --rounds 50
#[derive(Debug, Parser)]
struct Args {
    /// Number of repetitions of each measurement
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1000))]
    rounds: u32,
    /// Repeat only twice, to check that the benchmark works
    #[arg(long, conflicts_with = "rounds")]
    quick: bool,
    /// Measure Terrarium's commands; the benchmark passes this to itself inside the world
    #[arg(long, hide = true)]
    inside: bool,
}

fn main() -> ExitCode {
    let args: Args = common::parse();
    let rounds = if args.quick { 2 } else { args.rounds };
    let measured = if args.inside { in_world(rounds) } else { compare(rounds) };
    match measured {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("bench container: {why}");
            ExitCode::from(3)
        }
    }
}

fn compare(rounds: u32) -> Result<(), String> {
    println!("{:<42} {:>10} {:>10}", "milliseconds", "median", "fastest");
    let own = std::env::current_exe().map_err(|e| format!("cannot find this program: {e}"))?;
    let folder = own_folder();
    let made = fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder);
    // Root may open a world only below a directory that other users cannot enter.
    let work = folder.join("work");
    made.and_then(|()| fs::create_dir(&work)).map_err(|e| format!("{}: {e}", folder.display()))?;
    // A world cannot see the build directory, so it gets a copy of this program.
    fs::copy(own, work.join("bench")).map_err(|e| format!("{}: {e}", work.display()))?;
    let status = Command::new(common::TERRARIUM)
        .args(["run", "--", "./bench"])
        .args(["--inside", "--rounds", &rounds.to_string()])
        .current_dir(&work)
        .status();
    let _ = fs::remove_dir_all(&folder);
    let status = status.map_err(|e| format!("cannot open a world: {e}"))?;
    if !status.success() {
        return Err("the measurement inside the world failed".into());
    }
    bare(rounds)?;
    match real_lxc() {
        Some(tools) => real(&tools, rounds),
        None => {
            println!("LXC: skipped (it must be installed, and the benchmark must run as root)");
            Ok(())
        }
    }
}

/// Returns a temporary directory for this run, so that the working directory does not matter.
fn own_folder() -> PathBuf {
    std::env::temp_dir().join(format!("terrarium-bench-{}", std::process::id()))
}

/// Runs a command without showing its output. Returns an error if the command fails.
fn run(program: &Path, args: &[&str]) -> Result<(), String> {
    let done = Command::new(program)
        .args(args)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .output();
    let done = done.map_err(|e| format!("{}: {e}", program.display()))?;
    if done.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&done.stderr).trim().to_string();
    Err(format!("{} {}: {stderr}", program.display(), args.join(" ")))
}

/// Returns how many milliseconds `work` takes.
fn timed(work: impl FnOnce() -> Result<(), String>) -> Result<f64, String> {
    let started = Instant::now();
    work().map(|()| started.elapsed().as_secs_f64() * 1000.0)
}

fn row(name: &str, mut times: Vec<f64>) {
    times.sort_by(f64::total_cmp);
    if let (Some(fastest), Some(median)) = (times.first(), times.get(times.len() / 2)) {
        println!("{name:<42} {median:>10.1} {fastest:>10.1}");
    }
}

/// Repeatedly starts, attaches to and stops the container `bench`, using the commands in `tools`.
/// `extra` is added to every command line.
fn cycle(name: &str, tools: &Path, extra: &[&str], rounds: u32) -> Result<(), String> {
    let tool = |name: &str| tools.join(name);
    let with = |more: &[&str]| {
        [&["-n", "bench"], extra, more].concat().iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    let call = |program: &str, more: &[&str]| {
        let args = with(more);
        run(&tool(program), &args.iter().map(String::as_str).collect::<Vec<_>>())
    };
    let (mut starts, mut attaches, mut both, mut stops) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for _ in 0..rounds {
        let start = timed(|| call("lxc-start", &[]))?;
        let attach = timed(|| call("lxc-attach", &["--", "true"]))?;
        stops.push(timed(|| call("lxc-stop", &["-k"]))?);
        starts.push(start);
        attaches.push(attach);
        both.push(start + attach);
    }
    row(&format!("{name}: start + attach true"), both);
    row(&format!("{name}: start"), starts);
    row(&format!("{name}: attach true"), attaches);
    row(&format!("{name}: stop -k"), stops);
    Ok(())
}

/// Measures Terrarium's commands from inside a world.
fn in_world(rounds: u32) -> Result<(), String> {
    let tools = Path::new(shims::BIN);
    let create = |more: &[&str]| {
        run(&tools.join("lxc-create"), &[&["-q", "-t", "busybox", "-n", "bench"], more].concat())
    };
    fs::write("empty.conf", "lxc.net.0.type = empty\n").map_err(|e| e.to_string())?;
    create(&["-f", "empty.conf"])?;
    cycle("Terrarium", tools, &[], rounds)?;
    create(&["-P", "/srv/veth"])?;
    cycle("Terrarium with veth", tools, &["-P", "/srv/veth"], rounds)?;
    crowd(tools)
}

/// Starts several containers, each with its own writable branch on top of the same image.
fn crowd(tools: &Path) -> Result<(), String> {
    let base = Path::new("/var/lib/lxc");
    let words = |e: std::io::Error| e.to_string();
    for n in 0..CROWD {
        let dir = base.join(format!("crowd{n}"));
        ["rootfs", "writable"]
            .iter()
            .try_for_each(|sub| fs::create_dir_all(dir.join(sub)))
            .map_err(words)?;
        let (root, branches) = (
            dir.join("rootfs"),
            format!("br={}/writable=rw:{}/bench/rootfs=ro", dir.display(), base.display()),
        );
        run(Path::new("mount"), &["-t", "aufs", "-o", &branches, "none", &root.to_string_lossy()])?;
        let config = format!(
            "lxc.include = /usr/share/lxc/config/common.conf\n\
             lxc.rootfs.path = {}\nlxc.net.0.type = empty\n",
            root.display()
        );
        fs::write(dir.join("config"), config).map_err(words)?;
    }
    let all = timed(|| {
        (0..CROWD).try_for_each(|n| run(&tools.join("lxc-start"), &["-n", &format!("crowd{n}")]))
    })?;
    row(&format!("Terrarium: start {CROWD} on one union image"), vec![all]);
    (0..CROWD).try_for_each(|n| run(&tools.join("lxc-stop"), &["-k", "-n", &format!("crowd{n}")]))
}

/// Measures the lower bound: the time to run `true` in new namespaces.
fn bare(rounds: u32) -> Result<(), String> {
    let unshare = Path::new("unshare");
    let bare = || {
        run(
            unshare,
            &[
                "--user",
                "--map-root-user",
                "--mount",
                "--pid",
                "--fork",
                "--uts",
                "--ipc",
                "--net",
                "true",
            ],
        )
    };
    if let Err(why) = bare() {
        println!("bare namespaces: skipped ({why})");
        return Ok(());
    }
    let times = (0..rounds).map(|_| timed(bare)).collect::<Result<_, _>>()?;
    row("bare namespaces around true", times);
    Ok(())
}

/// Returns the directory that contains the real LXC commands, if they can be used.
fn real_lxc() -> Option<PathBuf> {
    let folders = std::env::split_paths(&std::env::var_os("PATH")?).collect::<Vec<_>>();
    let own = fs::canonicalize(common::TERRARIUM).ok();
    let real = |folder: &&PathBuf| {
        let tool = folder.join("lxc-start");
        tool.is_file() && fs::canonicalize(&tool).ok() != own
    };
    folders.iter().find(real).filter(|_| nix::unistd::geteuid().is_root()).cloned()
}

/// Measures real LXC with the same kind of root file system.
fn real(tools: &Path, rounds: u32) -> Result<(), String> {
    let dir = own_folder();
    let path = dir.to_string_lossy().into_owned();
    let measured = prepare_real(&dir).and_then(|()| cycle("LXC", tools, &["-P", &path], rounds));
    let _ = run(&tools.join("lxc-stop"), &["-k", "-n", "bench", "-P", &path]);
    let _ = fs::remove_dir_all(&dir);
    measured
}

fn prepare_real(dir: &Path) -> Result<(), String> {
    let root = dir.join("bench/rootfs");
    let recipe = Recipe::of("busybox", "bench", &rootfs::host()).ok_or("no busybox template")?;
    rootfs::make(&recipe, &root).map_err(|e| e.to_string())?;
    let config = format!(
        "lxc.rootfs.path = dir:{}\nlxc.uts.name = bench\nlxc.net.0.type = empty\n\
         lxc.tty.max = 4\nlxc.pty.max = 1024\nlxc.mount.auto = proc:mixed sys:ro\n\
         lxc.apparmor.profile = unconfined\n",
        root.display()
    );
    fs::write(dir.join("bench/config"), config).map_err(|e| e.to_string())
}
