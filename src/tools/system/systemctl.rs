//! `systemctl` and `service` inside a world: starts and stops the managers that quick starts start and stop.
//!
//! A world has no systemd. `glusterd` is the volume manager of this server; the units of LXC need nothing to run.

use std::ffi::OsString;
use std::process::{Command, ExitCode};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Where the manager of this server writes its process id.
const GLUSTERD_PID: &str = "/run/gluster/glusterd.pid";
/// How long a manager may take to end.
const PATIENCE: Duration = Duration::from_secs(10);

/// The names of the volume manager.
const GLUSTERD: &[&str] = &["glusterd", "glusterfs-server", "glusterfsd"];
/// LXC's own services: there is nothing to run.
const LXC: &[&str] = &["lxc", "lxc-net", "lxcfs"];

/// `systemctl VERB UNIT…`.
pub fn systemctl(args: &[OsString]) -> ExitCode {
    let words: Vec<String> = args.iter().map(|a| a.to_string_lossy().into_owned()).collect();
    let plain: Vec<&str> =
        words.iter().filter(|w| !w.starts_with('-')).map(String::as_str).collect();
    match plain.as_slice() {
        ["daemon-reload" | "daemon-reexec"] => ExitCode::SUCCESS,
        [verb, _, ..] => all(verb, &plain[1..], words.iter().any(|w| w == "--now")),
        _ => {
            eprintln!(
                "usage: systemctl start|stop|restart|status|enable|disable UNIT\nUnits of a world: glusterd, lxc"
            );
            ExitCode::from(1)
        }
    }
}

/// `service UNIT VERB`.
pub fn service(args: &[OsString]) -> ExitCode {
    let words: Vec<String> = args.iter().map(|a| a.to_string_lossy().into_owned()).collect();
    match words.as_slice() {
        [unit, verb] => all(verb, &[unit], false),
        _ => {
            eprintln!("usage: service UNIT start|stop|restart|status");
            ExitCode::from(1)
        }
    }
}

fn all(verb: &str, units: &[&str], now: bool) -> ExitCode {
    let verb = match (verb, now) {
        ("enable", true) => "start",
        ("disable", true) => "stop",
        (verb, _) => verb,
    };
    let codes = units.iter().map(|unit| {
        let name = unit.strip_suffix(".service").unwrap_or(unit);
        if GLUSTERD.contains(&name) || LXC.contains(&name) {
            return act(verb, name, GLUSTERD.contains(&name));
        }
        eprintln!(
            "Failed to {verb} {unit}: Unit {unit} not found (units of a world: glusterd, lxc)."
        );
        5
    });
    ExitCode::from(codes.max().unwrap_or(0))
}

/// One verb on one unit; the exit codes are systemctl's.
fn act(verb: &str, name: &str, is_glusterd: bool) -> u8 {
    let pid = if is_glusterd { glusterd() } else { Some(1) };
    match verb {
        "start" if pid.is_none() => start(),
        "restart" if is_glusterd => stop().max(start()),
        "stop" if is_glusterd => stop(),
        "start" | "restart" | "stop" | "enable" | "disable" => 0,
        "status" | "is-active" => {
            println!(
                "{name}\n     Active: {}",
                if pid.is_some() { "active (running)" } else { "inactive (dead)" }
            );
            if pid.is_some() { 0 } else { 3 }
        }
        other => {
            eprintln!(
                "Unknown command verb {other} (in a world: start, stop, restart, status, enable, disable)."
            );
            1
        }
    }
}

/// The running manager's process id.
fn glusterd() -> Option<i32> {
    let pid = std::fs::read_to_string(GLUSTERD_PID).ok()?.trim().parse().ok()?;
    kill(Pid::from_raw(pid), None).ok().map(|()| pid)
}

fn start() -> u8 {
    match Command::new("glusterd").status() {
        Ok(status) if status.success() => 0,
        Ok(_) => 1,
        Err(e) => {
            eprintln!("Failed to start glusterd: {e}");
            1
        }
    }
}

fn stop() -> u8 {
    let Some(pid) = glusterd() else { return 0 };
    let begun = Instant::now();
    let _ = kill(Pid::from_raw(pid), Signal::SIGTERM);
    while glusterd().is_some() {
        if begun.elapsed() > PATIENCE {
            eprintln!("Failed to stop glusterd: it still runs after {} s.", PATIENCE.as_secs());
            return 1;
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    0
}
