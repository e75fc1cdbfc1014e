//! A process that glusterd supervises, either started by it or adopted after a restart.
//!
//! As in GlusterFS, bricks outlive glusterd, so killing glusterd does not interrupt file access.
//! Each process has a pid file. A restarted glusterd adopts the process in that file after checking
//! its command line, because the PID may have been reused.

use std::ffi::OsString;
use std::fs::{self, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio_util::sync::CancellationToken;

/// The interval at which an adopted process is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(300);
/// How long a process may take to exit after a signal.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone)]
pub struct Spec {
    /// The name in `ps`: `glusterfsd`.
    pub name: &'static str,
    pub args: Vec<OsString>,
    pub log: PathBuf,
    pub pid_file: PathBuf,
}

/// A handle to a process, which may have exited.
#[derive(Debug, Clone)]
pub struct Process {
    pub pid: i32,
    ended: CancellationToken,
}

impl Process {
    /// Starts the process in its own process group.
    pub fn start(spec: &Spec) -> io::Result<Self> {
        for file in [&spec.log, &spec.pid_file] {
            file.parent().map_or(Ok(()), fs::create_dir_all)?;
        }
        let log = OpenOptions::new().create(true).append(true).open(&spec.log)?;
        let exe = crate::sandbox::own_exe().map_err(io::Error::other)?;
        let mut command = tokio::process::Command::new(exe);
        command.arg0(spec.name).args(&spec.args).process_group(0);
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let mut child = command.spawn()?;
        let pid = child.id().and_then(|pid| i32::try_from(pid).ok()).unwrap_or_default();
        fs::write(&spec.pid_file, format!("{pid}\n"))?;
        let process = Self { pid, ended: CancellationToken::new() };
        let ended = process.ended.clone();
        tokio::spawn(async move {
            let _ = child.wait().await;
            ended.cancel();
        });
        Ok(process)
    }

    /// Finds a running process by its pid file. `marker` must be one of its arguments.
    pub fn adopt(pid_file: &Path, marker: &str) -> Option<Self> {
        let pid = fs::read_to_string(pid_file).ok()?.trim().parse().ok()?;
        arguments(pid)?.iter().any(|word| word == marker).then(|| Self::watch(pid))
    }

    fn watch(pid: i32) -> Self {
        let process = Self { pid, ended: CancellationToken::new() };
        let ended = process.ended.clone();
        tokio::spawn(async move {
            while arguments(pid).is_some() {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            ended.cancel();
        });
        process
    }

    /// Returns true if the process has not exited. A suspended process counts as alive.
    pub fn is_alive(&self) -> bool {
        !self.ended.is_cancelled() && arguments(self.pid).is_some()
    }

    pub async fn ended(&self) {
        self.ended.cancelled().await;
    }

    /// Returns the argument that follows the flag `name`.
    pub fn argument(&self, name: &str) -> Option<String> {
        let args = arguments(self.pid)?;
        args.iter().skip_while(|a| *a != name).nth(1).cloned()
    }

    /// Sends SIGTERM, and SIGKILL if the process has not exited after five seconds.
    pub async fn stop(&self) {
        for signal in [Signal::SIGTERM, Signal::SIGKILL] {
            if !self.is_alive() || kill(Pid::from_raw(self.pid), signal).is_err() {
                return;
            }
            // A suspended process does not handle SIGTERM until it is resumed.
            let _ = kill(Pid::from_raw(self.pid), Signal::SIGCONT);
            let _ = tokio::time::timeout(EXIT_TIMEOUT, self.ended()).await;
        }
    }
}

/// Returns a process's arguments, or `None` if it does not exist or is a zombie.
fn arguments(pid: i32) -> Option<Vec<String>> {
    let line = fs::read(format!("/proc/{pid}/cmdline")).ok().filter(|line| !line.is_empty())?;
    Some(line.split(|b| *b == 0).map(|arg| String::from_utf8_lossy(arg).into_owned()).collect())
}
