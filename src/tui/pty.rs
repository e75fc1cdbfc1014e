//! The shell pane's PTY: a real terminal device with the shell on its other side.
//!
//! One thread reads and one writes, so that neither a flood of output nor a program that does not read its input can
//! make the screen wait: output goes through a bounded channel, which slows the shell down and not us.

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

/// Names of programs that wait for the person: leaving them loses nothing.
const SHELLS: [&str; 9] =
    ["sh", "bash", "dash", "zsh", "fish", "ash", "busybox", "ksh", "terrarium"];

/// A running shell. Dropping it hangs its terminal up.
pub struct Pty {
    master: OwnedFd,
    child: Option<Child>,
    keys: Sender<Vec<u8>>,
}

/// What comes out of the PTY.
pub enum Output {
    /// Bytes.
    Wrote(Vec<u8>),
    /// The shell has ended.
    Ended,
}

impl Pty {
    /// Starts `argv` on a new terminal of this size. `out` takes what comes; it may wait.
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

    /// Types these bytes. Never waits.
    pub fn write(&self, bytes: Vec<u8>) {
        // An error says that the shell is gone, which its output tells too.
        let _ = self.keys.send(bytes);
    }

    /// Tells the shell its new size.
    pub fn resize(&self, columns: u16, rows: u16) {
        let size = size(columns, rows);
        // SAFETY: the size outlives the call.
        unsafe { libc::ioctl(self.master.as_raw_fd(), libc::TIOCSWINSZ, &raw const size) };
    }

    /// The process that was started on it.
    pub fn process(&self) -> Option<u32> {
        self.child.as_ref().map(std::process::Child::id)
    }

    /// What runs in the shell's foreground, if it is not a shell.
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
            // A shell that hears the hang-up writes its history first.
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

/// Starts a program that has the terminal's other side for its own.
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
    // SAFETY: system calls alone; no memory is asked for between fork and exec.
    unsafe { command.pre_exec(take_terminal) };
    command.spawn()
}

/// Makes standard input the terminal of a new session, with every signal as a shell expects it.
fn take_terminal() -> io::Result<()> {
    use Signal::{SIGALRM, SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU};
    for number in [SIGALRM, SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGTTIN, SIGTTOU] {
        // SAFETY: the default disposition runs no code of ours.
        unsafe { signal(number, SigHandler::SigDfl) }?;
    }
    setsid()?;
    // SAFETY: no memory is handed over.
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
