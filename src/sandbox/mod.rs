//! # The sandbox: a private world in which the student is root and the host stays untouched
//!
//! Before anything else a world puts itself into namespaces, in **two stages**:
//!
//! 1. an outer user, mount and pid namespace builds a private root ([`private_root`]): the host's directories, read-only, and
//!    the lab's own places (`/var/lib/lxc`, `/data`, `/mnt`, `/srv`, `/tmp`, `/run`, `/etc/hosts`, …), writable;
//! 2. an inner user, mount, pid, network, uts, ipc and cgroup namespace holds everything that a person touches. Because
//!    its user namespace is less privileged than the one that made the mounts, the kernel locks them: the read-only
//!    binds cannot be remounted and nothing can be uncovered. One stage would be no wall.
//!
//! The machine's root builds the private root as himself; his inner user namespace has ids that nobody on the machine has ([`id_map`]).
//!
//! The processes, from the outside in:
//!
//! ```text
//! terrarium run …            outermost: on the user's terminal, in the host's namespaces. Holds the `alive` pipe.
//! └ its fork                 guard: waits for both to end, and removes what is left on the host
//!   └ and that one's         outer stage: pid 1 of the outer pid namespace; builds the root, waits
//!     └ terrarium init       pid 1 of the world: reaps; ends when the pipe closes, and with it the kernel ends all
//!       └ terrarium keeper   the world's owner (see `keeper`)
//! ```
//!
//! Each dies with its parent (PDEATHSIG) but the guard, which sees the pipe close. So a world ends with its outermost process,
//! however that ends: init ends it, the guard does if init does not, and what dies is ended by the kernel.
//! [`enter`] joins a world from outside: the keeper's socket tells (by its peer credentials) which process to join.
//!
//! * [`world_folder`]: where a world lives on disk. [`detached_tree`]: how a part of the host's tree gets into it. [`machines`]: names and addresses. [`shims`]: the tools that we stand in for.
//! * [`allowed_folders`]: which folders of the host a world may see. [`launch`]: the outer stage, and the cleaning up; [`id_map`]: who is mapped to whom; [`private_root`]: the private root; [`init`]: pid 1.
//! * [`enter`]: `setns`, and waiting for a command as a shell expects. [`network`]: loopback and its addresses.
//! * [`probe`]: what this machine allows. [`inherited`] and [`seccomp`]: what nobody takes along, and what nobody may ask for.
//! * [`cgroup`]: root's worlds are bounded too.
//! * [`server`]: a machine of the world with a mount and uts namespace of its own.
//!
//! Left out: a list of the system calls that are allowed. The wall is the user namespace; [`seccomp`] refuses the few that reach
//! around it.

pub mod allowed_folders;
pub mod cgroup;
pub mod detached_tree;
pub mod enter;
pub mod id_map;
pub mod inherited;
pub mod init;
pub mod launch;
pub mod machines;
pub(crate) mod netlink;
pub mod network;
pub mod private_root;
pub mod probe;
pub mod seccomp;
pub mod server;
pub mod shims;
pub(crate) mod working_folder;
pub mod world_folder;
pub(crate) mod world_storage;

use std::path::PathBuf;

use nix::sys::prctl::set_pdeathsig;
use nix::sys::signal::Signal;
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::{ForkResult, Pid, fork, getpid, getppid};

/// Why a sandbox could not be made or joined: what was tried, on what, and the system's reason.
#[derive(Debug, thiserror::Error)]
#[error("{what}: {reason}")]
pub struct Error {
    /// What was being done, with the path or name it was done to.
    pub what: String,
    pub reason: String,
}

impl Error {
    pub fn new(what: impl Into<String>, reason: impl ToString) -> Self {
        Self { what: what.into(), reason: reason.to_string() }
    }
}

pub type Result<T> = std::result::Result<T, Error>;

/// Says what was being done when a system call failed.
pub trait While<T> {
    /// Turns the error into ours, with `what` evaluated only then.
    fn when<S: Into<String>>(self, what: impl FnOnce() -> S) -> Result<T>;
}

impl<T, E: std::fmt::Display> While<T> for std::result::Result<T, E> {
    fn when<S: Into<String>>(self, what: impl FnOnce() -> S) -> Result<T> {
        self.map_err(|reason| Error::new(what(), reason))
    }
}

/// Runs `body` in a child of this process, which has one thread; the child dies with it. What `body` holds is closed here.
pub fn in_child(body: impl FnOnce() -> u8) -> Result<Pid> {
    let parent = getpid();
    // It may have died before the child could ask to die with it. One in another pid namespace has no number there.
    let lives = || [parent, Pid::from_raw(0)].contains(&getppid());
    let body = || if set_pdeathsig(Signal::SIGKILL).is_ok() && lives() { body() } else { 5 };
    // SAFETY: no other thread can hold a lock that the child needs; it ends without running this program's exit handlers.
    match unsafe { fork() }.when(|| "forking")? {
        ForkResult::Child => unsafe { libc::_exit(body().into()) },
        ForkResult::Parent { child } => Ok(child),
    }
}

/// Waits for a child's end; gives its exit code, 5 if a signal ended it.
pub fn code_of(child: Pid) -> u8 {
    match waitpid(child, None) {
        Ok(WaitStatus::Exited(_, code)) => u8::try_from(code).unwrap_or(5),
        _ => 5,
    }
}

/// Whether this process has real root over the host: uid 0 in the initial user namespace.
pub fn is_host_root() -> bool {
    let map = || std::fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
    nix::unistd::geteuid().is_root() && map().split_whitespace().eq(["0", "0", "4294967295"])
}

/// This program, by a path that still works when the file was replaced.
pub fn own_exe() -> Result<PathBuf> {
    let exe = std::env::current_exe().when(|| "finding this program's own file")?;
    if exe.exists() {
        Ok(exe)
    } else {
        Err(Error::new(
            "starting a world",
            "terrarium was replaced while it ran: leave it and start it again",
        ))
    }
}
