//! # The container runtime
//!
//! Starting a container involves four processes:
//!
//! ```text
//! lxc-start ─fork─▶ monitor ─clone(user,uts,ipc,net)─▶ holder: only keeps its namespaces alive
//!     │                │
//!     │                └─clone(pid,mnt)─▶ PID 1: enter the holder's uts, ipc and net namespaces
//!     │                                          open the world's mounts, pivot_root, mount
//!     │                                          send the terminals to the monitor and wait
//!     │                                          enter the holder's user namespace
//!     │                                          drop capabilities, exec /sbin/init
//!     ◀──── running ───┘  (the socket to PID 1 closes on exec)
//! ```
//!
//! PID 1 enters the user namespace last. Everything mounted before that belongs to the world's root
//! user, so the kernel locks those mounts when it copies them for the container. The mounts that
//! hide parts of `/proc` and `/sys` therefore stay in place, and read-only mounts stay read-only.
//! Root in the container has privileges only over the container's own namespaces, whether root or
//! an ordinary user opened the world.
//!
//! * On disk: [`store`] (configs and names), [`rootfs`] (root file systems), `unpack` (images).
//! * Starting: [`start`], [`spawn`], [`init_process`], `confine`, `small_init`, `hooks`,
//!   `helper_mounts` (unions and volumes), [`network`], `cgroup`.
//! * Running: [`monitor`] with `consoles`, `freeze` and `host_programs`; [`inspect`] reads `/proc`.
//! * For the commands: [`client`] talks to the monitor, [`attach`] enters a container, and
//!   [`terminal`] connects the user's terminal to it.

pub mod attach;
pub(crate) mod cgroup;
pub mod client;
mod confine;
mod consoles;
pub mod exec;
mod freeze;
mod helper_mounts;
mod hooks;
pub(crate) mod host_programs;
pub mod init_process;
pub mod inspect;
pub mod monitor;
pub mod network;
pub mod rootfs;
mod small_init;
pub mod spawn;
pub mod start;
pub mod store;
pub mod sys;
pub mod terminal;
pub(crate) mod unpack;

use crate::files::FileError;
use crate::i18n::Message;

/// Why an operation on a container failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Config(#[from] super::config::Malformed),
    /// A system call failed. The `doing` field names the file, config key or call that was
    /// involved.
    #[error("{doing}: {source}")]
    Io { doing: String, source: std::io::Error },
    #[error(transparent)]
    Sandbox(#[from] crate::sandbox::Error),
    /// A message that is already formatted, usually from another process.
    #[error("{0}")]
    Said(String),
    #[error(transparent)]
    Explained(#[from] Message),
}

impl Error {
    pub fn said(words: impl Into<String>) -> Self {
        Self::Said(words.into())
    }
}

impl From<FileError> for Error {
    fn from(error: FileError) -> Self {
        Self::Explained(error.message())
    }
}

/// Adds context to an I/O error.
pub trait Doing<T> {
    /// Converts the error to [`Error::Io`]. `words` is evaluated only on failure.
    fn doing<S: Into<String>>(self, words: impl FnOnce() -> S) -> Result<T, Error>;

    /// Converts the error to [`Error::Io`], naming the file that was involved.
    fn at(self, path: impl AsRef<std::path::Path>) -> Result<T, Error>
    where
        Self: Sized,
    {
        self.doing(|| path.as_ref().display().to_string())
    }
}

impl<T, E: Into<std::io::Error>> Doing<T> for Result<T, E> {
    fn doing<S: Into<String>>(self, words: impl FnOnce() -> S) -> Result<T, Error> {
        self.map_err(|e| Error::Io { doing: words().into(), source: e.into() })
    }
}
