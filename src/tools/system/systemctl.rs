//! `systemctl` and `service`. A world has no systemd, so these commands support a fixed set of
//! units.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::firewall::{firewalld, iptables};
use super::wrapper::{self, fail, warn, words};
use super::{power, say};
use crate::i18n::Message;
use crate::sandbox::{server, server_processes};

/// Where this server's glusterd writes its PID.
const GLUSTERD_PID: &str = "/run/gluster/glusterd.pid";
/// How long a process may take to exit.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// The exit codes of systemctl(1) for an inactive unit and for an unknown one.
const INACTIVE: u8 = 3;
const NOT_FOUND: u8 = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Unit {
    /// The management daemon. Stopping it leaves the bricks running.
    Glusterd,
    /// The brick processes. As in GlusterFS, the unit stops them, but only glusterd starts them.
    Bricks,
    Firewalld,
    /// Stopping this unit clears the rules of `iptables`. The unit is active while any rules exist.
    Iptables,
    /// A service that a world provides without running a process, so it cannot be stopped.
    BuiltIn,
}

/// The units by name.
const UNITS: &[(&str, Unit)] = &[
    ("glusterd", Unit::Glusterd),
    ("glusterfs-server", Unit::Glusterd),
    ("glusterfsd", Unit::Bricks),
    ("firewalld", Unit::Firewalld),
    ("iptables", Unit::Iptables),
    ("lxc", Unit::BuiltIn),
    ("lxc-net", Unit::BuiltIn),
    ("lxcfs", Unit::BuiltIn),
    ("ssh", Unit::BuiltIn),
    ("sshd", Unit::BuiltIn),
    // All servers use the same clock.
    ("chronyd", Unit::BuiltIn),
    ("ntpd", Unit::BuiltIn),
    ("ntp", Unit::BuiltIn),
];

/// `systemctl VERB UNIT…`.
pub fn systemctl(args: &[OsString]) -> ExitCode {
    let words = words(args);
    let has = |flag: &str| words.iter().any(|word| word == flag);
    let operands: Vec<&str> =
        words.iter().map(String::as_str).filter(|word| !word.starts_with('-')).collect();
    match operands[..] {
        _ if has("--help") || has("-h") => say(&format!("{}\n", Message::new("systemctl-usage"))),
        ["daemon-reload" | "daemon-reexec" | "reset-failed", ..] => {}
        ["reboot"] => return power::reboot(&[]),
        ["poweroff" | "halt"] => return power::poweroff(&[]),
        [] | ["status"] | ["list-units" | "list-unit-files", ..] => list(),
        [verb, ref units @ ..] if !units.is_empty() => {
            let quiet = has("--quiet") || has("-q");
            let then = match verb {
                "enable" if has("--now") => Some("start"),
                "disable" | "mask" if has("--now") => Some("stop"),
                _ => None,
            };
            let verbs = std::iter::once(verb).chain(then);
            let codes = verbs.flat_map(|verb| units.iter().map(move |unit| act(verb, unit, quiet)));
            return ExitCode::from(codes.max().unwrap_or(0));
        }
        _ => return fail(Message::new("systemctl-usage"), 1),
    }
    ExitCode::SUCCESS
}

/// `service UNIT VERB`.
pub fn service(args: &[OsString]) -> ExitCode {
    match &words(args)[..] {
        [unit, verb] => ExitCode::from(act(verb, unit, false)),
        [all] if all == "--status-all" => {
            list();
            ExitCode::SUCCESS
        }
        _ => fail(Message::new("service-usage"), 1),
    }
}

fn list() {
    for (name, unit) in UNITS {
        say(&format!("{:<26}{}\n", format!("{name}.service"), unit.state()));
    }
}

/// Applies a verb to a unit and returns the exit code.
fn act(verb: &str, typed: &str, quiet: bool) -> u8 {
    let name = typed.strip_suffix(".service").unwrap_or(typed);
    let Some((_, unit)) = UNITS.iter().find(|(known, _)| *known == name) else {
        eprintln!("{}", Message::new("systemctl-no-unit").with("verb", verb).with("unit", typed));
        return NOT_FOUND;
    };
    let answer = |text: &str, code| {
        if !quiet {
            say(&format!("{text}\n"));
        }
        code
    };
    let (marker, is_active) = (unit.disabled_marker(name), unit.is_active());
    let done = match verb {
        "start" if is_active => Ok(()),
        "start" => unit.start(),
        "stop" | "kill" => unit.stop(),
        "try-restart" | "condrestart" if !is_active => Ok(()),
        "restart" | "try-restart" | "condrestart" | "reload-or-restart" | "force-reload" => {
            unit.stop().and_then(|()| unit.start())
        }
        "reload" if *unit == Unit::Firewalld => unit.start(),
        // The other units have no configuration to reread.
        "reload" => Ok(()),
        "enable" | "unmask" => set_marker(&marker, false),
        "disable" | "mask" => set_marker(&marker, true),
        "is-enabled" if marker.exists() => return answer("disabled", 1),
        "is-enabled" => return answer("enabled", 0),
        "is-active" if is_active => return answer("active", 0),
        "is-active" => return answer("inactive", INACTIVE),
        "status" => {
            let enabled = if marker.exists() { "disabled" } else { "enabled" };
            let mut text = format!("● {name}.service\n     Loaded: loaded ({enabled})");
            text += &format!("\n     Active: {}", unit.state());
            let label = if *unit == Unit::Glusterd { "Main PID" } else { "Process" };
            text.extend(unit.pids().iter().map(|pid| format!("\n{label:>11}: {pid}")));
            return answer(&text, if is_active { 0 } else { INACTIVE });
        }
        _ => Err(Message::new("systemctl-unknown-verb").with("verb", verb)),
    };
    done.inspect_err(|error| warn(error)).map_or(1, |()| 0)
}

/// Creates or removes the file that marks a unit as disabled.
fn set_marker(path: &Path, present: bool) -> Result<(), Message> {
    let done = match present {
        true => fs::create_dir_all(server::DISABLED_UNITS).and_then(|()| fs::write(path, "")),
        false if path.exists() => fs::remove_file(path),
        false => Ok(()),
    };
    let failed = Message::new("system-cannot-write").with("path", path.display());
    done.map_err(|error| failed.with("reason", error))
}

impl Unit {
    fn disabled_marker(self, name: &str) -> PathBuf {
        Path::new(server::DISABLED_UNITS).join(if self == Self::Glusterd {
            "glusterd"
        } else {
            name
        })
    }

    /// Returns the unit's processes on this server.
    fn pids(self) -> Vec<i32> {
        let (program, mut pids): (_, Vec<i32>) = match self {
            Self::Glusterd => {
                let file = fs::read_to_string(GLUSTERD_PID).unwrap_or_default();
                ("glusterd", file.trim().parse().into_iter().collect())
            }
            Self::Bricks => {
                let own = server_processes::namespace_of(std::process::id().cast_signed());
                ("glusterfsd", own.map(|own| server_processes::members(&own)).unwrap_or_default())
            }
            Self::Firewalld | Self::Iptables | Self::BuiltIn => return Vec::new(),
        };
        let name = |pid: &i32| fs::read_to_string(format!("/proc/{pid}/comm")).unwrap_or_default();
        pids.retain(|pid| name(pid).trim_end() == program);
        pids
    }

    fn is_active(self) -> bool {
        match self {
            Self::Glusterd | Self::Bricks => !self.pids().is_empty(),
            Self::Firewalld => firewalld::is_running(),
            Self::Iptables => iptables::has_rules(),
            Self::BuiltIn => true,
        }
    }

    fn state(self) -> &'static str {
        if self.is_active() { "active (running)" } else { "inactive (dead)" }
    }

    fn start(self) -> Result<(), Message> {
        match self {
            Self::Glusterd if wrapper::run(&mut Command::new("glusterd")) != 0 => {
                return Err(Message::new("systemctl-glusterd-failed"));
            }
            Self::Bricks => warn(Message::new("systemctl-bricks-start")),
            Self::Firewalld => firewalld::set_running(true)?,
            Self::Glusterd | Self::Iptables | Self::BuiltIn => {}
        }
        Ok(())
    }

    fn stop(self) -> Result<(), Message> {
        match self {
            Self::Firewalld => return firewalld::set_running(false),
            Self::Iptables => return iptables::clear(),
            Self::BuiltIn => warn(Message::new("systemctl-built-in")),
            Self::Glusterd | Self::Bricks => {}
        }
        let pids: Vec<Pid> = self.pids().into_iter().map(Pid::from_raw).collect();
        for pid in &pids {
            // Also send SIGCONT, because a paused process would not handle SIGTERM.
            let _ = kill(*pid, Signal::SIGTERM).and_then(|()| kill(*pid, Signal::SIGCONT));
        }
        let started = Instant::now();
        while pids.iter().any(|pid| kill(*pid, None).is_ok()) {
            if started.elapsed() > STOP_TIMEOUT {
                let seconds = STOP_TIMEOUT.as_secs();
                return Err(Message::new("systemctl-still-running").with("seconds", seconds));
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        Ok(())
    }
}
