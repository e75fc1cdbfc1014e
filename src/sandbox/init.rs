//! PID 1 of the world: starts the keeper, reaps orphans, and exits when the outermost process does.
//!
//! Init does as little as possible, because if init exits, the kernel kills every process of the
//! world.

use std::ffi::{CString, OsString};
use std::fs;
use std::os::fd::{AsRawFd, BorrowedFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, FdFlag, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{Pid, execv};

use super::{Result, While, inherited, machines, private_root, shims, system_files};

/// Turns this process, the first in the inner namespaces, into the world's init. Returns only on
/// failure.
pub fn become_init(
    name: &str,
    seed: u64,
    [alive, ready]: [RawFd; 2],
    socket: &OwnedFd,
) -> Result<u8> {
    private_root::mount_proc(Path::new("/proc"))?;
    system_files::set_host_name(machines::HOME_MACHINE)?;
    // If this fails, the only consequence is that `/sys/fs/aufs` is missing.
    let _ = system_files::add_aufs_to_sysfs();
    inherited::pass()?;
    let program =
        CString::new(format!("{}/terrarium", shims::BIN)).expect("no zero byte in our own path");
    let fds = [alive, ready, socket.as_raw_fd()];
    fds.iter()
        .try_for_each(|fd| inherited::keep_on_exec(*fd))
        .when(|| "passing descriptors to init")?;
    let words = ["terrarium".into(), "init".into(), name.into(), seed.to_string()];
    let args: Vec<CString> = words
        .into_iter()
        .chain(fds.map(|fd| fd.to_string()))
        .filter_map(|word| CString::new(word).ok())
        .collect();
    match execv(&program, &args) {
        Err(reason) => Err(super::Error::new("starting init", reason)),
        Ok(never) => match never {},
    }
}

/// Runs the hidden subcommand `init` and returns its exit code.
pub fn main(args: &[OsString]) -> u8 {
    let words: Vec<&str> = args.iter().filter_map(|arg| arg.to_str()).collect();
    let [name, seed, fds @ ..] = &words[..] else { return 2 };
    let fds: Vec<RawFd> = fds.iter().filter_map(|fd| fd.parse().ok()).collect();
    let [alive, ready, socket] = fds[..] else { return 2 };
    run(name, seed, alive, [ready, socket]).unwrap_or(5)
}

fn run(name: &str, seed: &str, alive: RawFd, keepers: [RawFd; 2]) -> Result<u8> {
    let signals = SigSet::from_iter([Signal::SIGCHLD, Signal::SIGTERM]);
    signals.thread_block().when(|| "blocking signals")?;
    let caught = SignalFd::with_flags(&signals, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)
        .when(|| "creating a signalfd")?;
    // SAFETY: this process inherited the descriptor and never closes it.
    let alive = unsafe { BorrowedFd::borrow_raw(alive) };
    fcntl(alive, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC)).when(|| "setting close-on-exec")?;
    let keeper = start_keeper(name, seed, keepers)?;
    for fd in keepers {
        // SAFETY: the keeper has its own copy, and this one is not used again.
        drop(unsafe { OwnedFd::from_raw_fd(fd) });
    }
    let keeper = Pid::from_raw(keeper.id().cast_signed());
    loop {
        let mut watched = [
            PollFd::new(std::os::fd::AsFd::as_fd(&caught), PollFlags::POLLIN),
            PollFd::new(alive, PollFlags::empty()),
        ];
        match poll(&mut watched, PollTimeout::NONE) {
            Err(Errno::EINTR) => continue,
            polled => drop(polled.when(|| "waiting")?),
        }
        if watched[1].revents().is_some_and(|events| !events.is_empty()) {
            stop_keeper(keeper, &caught);
            return Ok(0);
        }
        while let Ok(Some(signal)) = caught.read_signal() {
            if signal.ssi_signo == Signal::SIGTERM as u32 {
                return Ok(0);
            }
        }
        if reap(keeper) {
            return Ok(5);
        }
    }
}

/// How long the keeper may take to flush its journal when the world closes, in milliseconds.
const KEEPER_EXIT_MS: u16 = 500;

/// Asks the keeper to exit and waits briefly for it.
fn stop_keeper(keeper: Pid, caught: &SignalFd) {
    let _ = kill(keeper, Signal::SIGTERM);
    while !reap(keeper) {
        let mut watched = [PollFd::new(std::os::fd::AsFd::as_fd(caught), PollFlags::POLLIN)];
        if !poll(&mut watched, KEEPER_EXIT_MS).is_ok_and(|ready| ready > 0) {
            return;
        }
        let _ = caught.read_signal();
    }
}

fn start_keeper(name: &str, seed: &str, fds: [RawFd; 2]) -> Result<Child> {
    let mut command = Command::new(format!("{}/terrarium", shims::BIN));
    command.arg0("terrarium").args(["keeper", name, seed]).args(fds.map(|fd| fd.to_string()));
    command.stderr(
        fs::File::create_new("/run/terrarium/world/log/keeper.log")
            .when(|| "creating the keeper's log")?,
    );
    // SAFETY: only async-signal-safe calls between fork and exec.
    unsafe {
        command.pre_exec(|| {
            SigSet::all().thread_unblock()?;
            nix::unistd::setsid()?;
            Ok(())
        });
    }
    command.spawn().when(|| "starting the keeper")
}

/// Reaps every child that has exited. Returns true if the keeper was one of them.
fn reap(keeper: Pid) -> bool {
    let mut keeper_ended = false;
    while let Ok(status) = waitpid(None, Some(WaitPidFlag::WNOHANG)) {
        if status == WaitStatus::StillAlive {
            break;
        }
        keeper_ended |= status.pid() == Some(keeper);
    }
    keeper_ended
}
