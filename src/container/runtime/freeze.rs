//! Freezing a container with SIGSTOP.
//!
//! LXC uses the cgroup freezer. Terrarium does not, for two reasons. First, an ordinary user's
//! world has no cgroups. Second, a process frozen by the cgroup v1 freezer cannot even be killed,
//! which would keep a world from closing.

use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::inspect::members;

/// How long to wait for the processes to stop. A process that is waiting for a frozen FUSE client
/// never stops.
const TIMEOUT: Duration = Duration::from_secs(2);

/// Stops every process in the container. It repeats until all have stopped, because a process may
/// fork in the meantime.
pub(super) fn freeze(init: i32) {
    let deadline = Instant::now() + TIMEOUT;
    while Instant::now() < deadline {
        let running: Vec<i32> = members(init).into_iter().filter(|pid| is_active(*pid)).collect();
        if running.is_empty() {
            return;
        }
        // Parents come first, so that a shell does not see its job stop.
        running.into_iter().for_each(|pid| send(pid, Signal::SIGSTOP));
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// Resumes every process in the container, children first.
pub(super) fn thaw(init: i32) {
    members(init).into_iter().rev().for_each(|pid| send(pid, Signal::SIGCONT));
}

fn send(pid: i32, signal: Signal) {
    let _ = kill(Pid::from_raw(pid), signal); // the process may have just ended
}

fn is_active(pid: i32) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    stat.rsplit_once(") ").is_some_and(|(_, state)| !state.starts_with(['T', 't', 'Z', 'X']))
}
