//! The pseudo-terminal on which the shell runs.
//!
//! One thread reads and another writes, so the screen never blocks on a flood of output or on a
//! program that does not read its input. Output passes through a bounded channel, which slows down
//! the shell rather than the screen.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command};
use std::sync::mpsc::{Sender, channel};
use std::time::Duration;

use nix::fcntl::{FcntlArg, FdFlag, fcntl};
use nix::pty::{Winsize, openpty};
use nix::sys::signal::{SigHandler, Signal, kill, signal};
use nix::unistd::{Pid, setsid, tcgetpgrp};

use crate::i18n::Message;

/// The names of known shells. The user loses no work by leaving the lab while one of these is in
/// the foreground.
const SHELLS: [&str; 9] =
    ["sh", "bash", "dash", "zsh", "fish", "ash", "busybox", "ksh", "terrarium"];

/// A running shell. Dropping it hangs up its terminal.
pub struct Pty {
    master: OwnedFd,
    child: Option<Child>,
    keys: Sender<Vec<u8>>,
}

/// Output from the PTY.
pub enum Output {
    /// The shell wrote these bytes.
    Wrote(Vec<u8>),
    /// The shell has exited.
    Ended,
}

impl Pty {
    /// Starts `argv` on a new terminal of this size. The `out` callback receives the output and may
    /// block. Reading stops when the callback returns false.
    pub fn start(
        argv: Vec<OsString>,
        (columns, rows): (u16, u16),
        mut out: impl FnMut(Output) -> bool + Send + 'static,
    ) -> Result<Self, String> {
        let pair = openpty(&size(columns, rows), None).map_err(cannot_start)?;
        let child = run(&argv, &pair.master, pair.slave).map_err(cannot_start)?;
        let end = || pair.master.try_clone().map(File::from).map_err(cannot_start);
        let (mut reader, mut writer) = (end()?, end()?);
        let (keys, typed) = channel::<Vec<u8>>();
        spawn("shell-out", move || {
            let mut buffer = [0; 8192];
            while let Some(n) = reader.read(&mut buffer).ok().filter(|n| *n > 0) {
                if !out(Output::Wrote(buffer[..n].to_vec())) {
                    return;
                }
            }
            out(Output::Ended);
        })?;
        spawn("shell-in", move || {
            while let Ok(bytes) = typed.recv() {
                if writer.write_all(&bytes).and_then(|()| writer.flush()).is_err() {
                    return;
                }
            }
        })?;
        Ok(Self { master: pair.master, child: Some(child), keys })
    }

    /// Sends these bytes to the shell without blocking.
    pub fn write(&self, bytes: Vec<u8>) {
        // An error means that the shell has exited, which the reader also reports.
        let _ = self.keys.send(bytes);
    }

    /// Resizes the terminal.
    pub fn resize(&self, columns: u16, rows: u16) {
        let size = size(columns, rows);
        // SAFETY: the size outlives the call.
        unsafe { libc::ioctl(self.master.as_raw_fd(), libc::TIOCSWINSZ, &raw const size) };
    }

    /// Returns the PID of the started process.
    pub fn process(&self) -> Option<u32> {
        self.child.as_ref().map(std::process::Child::id)
    }

    /// Returns the name of the foreground program, unless it is a shell.
    pub fn busy(&self) -> Option<String> {
        let leader = tcgetpgrp(self.master.as_fd()).ok()?;
        let name = std::fs::read_to_string(format!("/proc/{leader}/comm")).ok()?;
        let name = name.trim();
        (!SHELLS.contains(&name)).then(|| name.to_owned())
    }
}

impl Drop for Pty {
    fn drop(&mut self) {
        let Some(mut child) = self.child.take() else { return };
        let _ = spawn("shell-end", move || {
            // Send SIGHUP first, so that the shell can save its history.
            let _ = kill(Pid::from_raw(child.id().cast_signed()), Signal::SIGHUP);
            for _ in 0..25 {
                if !matches!(child.try_wait(), Ok(None)) {
                    return;
                }
                std::thread::sleep(Duration::from_millis(10));
            }
            let _ = child.kill();
            let _ = child.wait();
        });
    }
}

/// Starts a program with `slave` as its controlling terminal.
fn run(argv: &[OsString], master: &OwnedFd, slave: OwnedFd) -> io::Result<Child> {
    for end in [master, &slave] {
        fcntl(end, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC))?;
    }
    let (program, args) = argv.split_first().ok_or(io::ErrorKind::InvalidInput)?;
    let home = std::env::var_os("HOME").unwrap_or_default();
    let mut command = Command::new(program);
    command.args(args).env("TERM", "xterm-256color").env("STUDENT_HOME", &home);
    if std::path::Path::new(&home).is_dir() {
        command.current_dir(home);
    }
    command.stdin(slave.try_clone()?).stdout(slave.try_clone()?).stderr(slave);
    // SAFETY: `take_terminal` makes only system calls and does not allocate.
    unsafe { command.pre_exec(take_terminal) };
    command.spawn()
}

/// Starts a new session with standard input as its terminal, and resets the signals to their
/// defaults.
fn take_terminal() -> io::Result<()> {
    use Signal::{SIGALRM, SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU};
    for number in [SIGALRM, SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU] {
        // SAFETY: the default disposition runs no code of ours.
        unsafe { signal(number, SigHandler::SigDfl) }?;
    }
    setsid()?;
    // SAFETY: this ioctl takes no pointer.
    if unsafe { libc::ioctl(0, libc::TIOCSCTTY, 0) } < 0 {
        Err(io::Error::last_os_error())
    } else {
        Ok(())
    }
}

fn size(columns: u16, rows: u16) -> Winsize {
    Winsize { ws_row: rows, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 }
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> Result<(), String> {
    let thread = std::thread::Builder::new().name(name.into()).spawn(work);
    thread.map(drop).map_err(cannot_start)
}

fn cannot_start(error: impl std::fmt::Display) -> String {
    Message::new("screen-no-shell").with("why", error).to_string()
}
