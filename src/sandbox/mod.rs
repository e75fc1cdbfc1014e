//! # The sandbox: a private world in which the student is root and the host stays unchanged
//!
//! A world enters its namespaces in **two stages**:
//!
//! 1. The outer stage has its own user, mount and PID namespaces. It builds a root file system
//!    ([`private_root`]) from read-only host directories and the world's writable folders.
//! 2. The inner stage has its own user, mount, PID, network, UTS and IPC namespaces, and runs
//!    everything that the user touches. Its user namespace is less privileged than the one that
//!    made the mounts, so the kernel locks the mounts: they cannot be made writable or be removed.
//!    With only one stage, the user could undo the mounts.
//!
//! If the host's root opens a world, no outer user namespace is needed. The inner user namespace
//! then uses IDs that no host account has ([`id_map`]), and the world also gets a cgroup namespace.
//!
//! The processes, from the outside in:
//!
//! ```text
//! terrarium run …          the opener: on the user's terminal, in the host's namespaces
//! └ the guard              waits for the opener and the world to exit, then cleans up the host
//!   └ the outer stage      PID 1 of the outer PID namespace; builds the root and waits
//!     └ terrarium init     PID 1 of the world; when it exits, the kernel kills everything inside
//!       └ terrarium keeper the world's supervisor (see `keeper`)
//! ```
//!
//! The guard and init both watch a socket that only the opener holds, and the other processes die
//! with their parents (`PR_SET_PDEATHSIG`). So a world always ends when its opener does.
//!
//! Suggested reading order:
//!
//! * Opening a world: [`world_folder`], `old_layout`, [`allowed_folders`], [`launch`], [`id_map`],
//!   [`cgroup`], [`init`]. [`probe`] tests what the host allows.
//! * The root file system: [`detached_tree`], [`private_root`], `layers`, `system_files`,
//!   [`shims`].
//! * Entering a world: [`enter`], [`inherited`], [`seccomp`].
//! * The servers: [`machines`], [`server`], [`network`], `names`, `server_processes`, `spare_disk`.
//!
//! There is no allowlist of system calls. The user namespace is the security boundary, and
//! [`seccomp`] blocks only the few calls that bypass that boundary.

pub mod allowed_folders;
pub mod cgroup;
pub mod detached_tree;
pub mod enter;
pub mod id_map;
pub mod inherited;
pub mod init;
pub mod launch;
pub(crate) mod layers;
pub mod machines;
pub(crate) mod mounts;
pub(crate) mod names;
pub(crate) mod netlink;
pub mod network;
mod old_layout;
pub mod private_root;
pub mod probe;
pub mod seccomp;
pub mod server;
pub(crate) mod server_processes;
pub mod shims;
pub(crate) mod spare_disk;
mod system_files;
pub(crate) mod working_folder;
pub mod world_folder;
pub(crate) mod world_storage;

use std::path::PathBuf;

use nix::sys::prctl::set_pdeathsig;
use nix::sys::signal::Signal;
use nix::sys::wait::{WaitStatus, waitpid};
use nix::unistd::{ForkResult, Pid, fork, getpid, getppid};

use crate::i18n::Message;

/// An error in creating or joining a sandbox.
#[derive(Debug, thiserror::Error)]
#[error("{what}: {reason}")]
pub struct Error {
    /// The operation that failed, including the path or name involved.
    pub what: String,
    pub reason: String,
}

impl Error {
    pub fn new(what: impl Into<String>, reason: impl ToString) -> Self {
        Self { what: what.into(), reason: reason.to_string() }
    }
}

pub type Result<T> = std::result::Result<T, Error>;

/// Adds the failed operation to an error.
pub trait While<T> {
    /// Converts the error to an [`Error`]. Calls `what` only on failure.
    fn when<S: Into<String>>(self, what: impl FnOnce() -> S) -> Result<T>;
}

impl<T, E: std::fmt::Display> While<T> for std::result::Result<T, E> {
    fn when<S: Into<String>>(self, what: impl FnOnce() -> S) -> Result<T> {
        self.map_err(|reason| Error::new(what(), reason))
    }
}

/// Runs `body` in a child process, which is killed when this single-threaded process exits.
///
/// In the parent, the values that `body` owns are dropped.
pub fn in_child(body: impl FnOnce() -> u8) -> Result<Pid> {
    let parent = getpid();
    // Checks that the parent is still alive, because it may have died before the child set its
    // parent-death signal. A parent in another PID namespace appears as PID 0.
    let lives = || [parent, Pid::from_raw(0)].contains(&getppid());
    let body = || if set_pdeathsig(Signal::SIGKILL).is_ok() && lives() { body() } else { 5 };
    // SAFETY: no other thread can hold a lock that the child needs. The child exits without running
    // this program's exit handlers.
    match unsafe { fork() }.when(|| "forking")? {
        ForkResult::Child => unsafe { libc::_exit(body().into()) },
        ForkResult::Parent { child } => Ok(child),
    }
}

/// Waits for a child and returns its exit code, or 5 if a signal killed it.
pub fn code_of(child: Pid) -> u8 {
    match waitpid(child, None) {
        Ok(WaitStatus::Exited(_, code)) => u8::try_from(code).unwrap_or(5),
        _ => 5,
    }
}

/// Returns true if this process is the host's root: UID 0 in the initial user namespace.
pub fn is_host_root() -> bool {
    let map = || std::fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
    nix::unistd::geteuid().is_root() && map().split_whitespace().eq(["0", "0", "4294967295"])
}

/// Returns the path of this program. Fails if the file has been replaced since it started.
pub fn own_exe() -> Result<PathBuf> {
    let exe = std::env::current_exe().when(|| "finding this program's own file")?;
    if exe.exists() {
        Ok(exe)
    } else {
        Err(Error::new(
            Message::new("sandbox-cannot-open").to_string(),
            Message::new("sandbox-program-replaced"),
        ))
    }
}
