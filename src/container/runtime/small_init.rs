//! The init of `lxc-execute`. It runs one command, reaps orphans, and exits when the command exits.

use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::signalfd::SignalFd;
use nix::sys::wait::{WaitPidFlag, waitpid};
use nix::unistd::{ForkResult, Pid, fork};

use super::Error;
use super::exec::{Environment, become_program, code_of, code_of_failure};

/// The signals that are passed on to the command. SIGPWR, from `lxc-stop`, becomes SIGTERM. The
/// terminal sends SIGINT and SIGQUIT to the command directly.
const FORWARDED: [Signal; 5] =
    [Signal::SIGTERM, Signal::SIGPWR, Signal::SIGHUP, Signal::SIGUSR1, Signal::SIGUSR2];

/// Runs the command as PID 2. Returns only if it cannot fork.
pub(super) fn run(command: &[String], environment: &Environment) -> Error {
    let signals: SigSet = FORWARDED.into_iter().chain([Signal::SIGCHLD]).collect();
    let _ = signals.thread_block();
    // SAFETY: this process has one thread.
    match unsafe { fork() } {
        Err(error) => Error::Io { doing: "fork".into(), source: error.into() },
        Ok(ForkResult::Child) => {
            let error = become_program(command, environment);
            eprintln!("lxc-init: {error}");
            exit(code_of_failure(&error))
        }
        Ok(ForkResult::Parent { child }) => {
            let _ = nix::sys::prctl::set_name(c"lxc-init");
            // This process never calls exec, so it closes the monitor's descriptors itself. That
            // also signals to the monitor that the start has succeeded.
            // SAFETY: `supervise` never returns, so no owner of a descriptor uses it again.
            unsafe { libc::syscall(libc::SYS_close_range, 3, u32::MAX, 0) };
            supervise(child, &signals)
        }
    }
}

fn supervise(command: Pid, signals: &SigSet) -> ! {
    // Use a signalfd because, unlike sigwait(3), it keeps the signals blocked while waiting.
    // `lxc-stop` sends the halt signal only once init blocks or catches that signal.
    let Ok(signals) = SignalFd::new(signals) else { exit(1) };
    loop {
        let received = signals.read_signal().ok().flatten();
        let _ = match received.and_then(|info| Signal::try_from(info.ssi_signo as i32).ok()) {
            Some(Signal::SIGCHLD) | None => Ok(()),
            Some(Signal::SIGPWR) => kill(command, Signal::SIGTERM),
            Some(signal) => kill(command, signal),
        };
        let reap = || waitpid(None, Some(WaitPidFlag::WNOHANG)).ok();
        while let Some(status) = reap().filter(|status| status.pid().is_some()) {
            if status.pid() == Some(command) {
                exit(code_of(status));
            }
        }
    }
}

fn exit(code: i32) -> ! {
    // SAFETY: a forked process must end without running the parent's exit handlers.
    unsafe { libc::_exit(code) }
}
