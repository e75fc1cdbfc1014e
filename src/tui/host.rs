//! The screen's line to the outermost process, which opens the worlds: the screen itself knows nothing of namespaces.

use std::ffi::OsString;
use std::os::fd::{FromRawFd, OwnedFd, RawFd};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::i18n::Message;
use crate::world::wire::{read_frame, write_frame};

/// What the screen asks for.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Open the lab's world, or find it running.
    Open(String),
    /// Close the lab's world and put it back to its beginning.
    Reset(String),
}

/// A lab's world as the screen reaches it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Entrance {
    /// The keeper's socket.
    pub socket: PathBuf,
    /// The words that lead into the world, program first: a command behind them runs inside.
    pub inside: Vec<OsString>,
    /// The same for the lines of a lab file: they run in a world, or not at all.
    pub lines: Vec<OsString>,
}

/// The lab's world, or why there is none, in one line.
pub type Reply = Result<Entrance, String>;

/// The line. Each question may take a second.
pub struct Host(Mutex<UnixStream>);

impl Host {
    /// The host behind the inherited descriptor `fd`.
    pub fn inherited(fd: RawFd) -> Self {
        // SAFETY: the outermost process made this descriptor for the screen alone.
        let owned = unsafe { OwnedFd::from_raw_fd(fd) };
        let _ = nix::fcntl::fcntl(
            &owned,
            nix::fcntl::FcntlArg::F_SETFD(nix::fcntl::FdFlag::FD_CLOEXEC),
        );
        Self(Mutex::new(owned.into()))
    }

    /// Asks, and waits for the answer.
    pub fn ask(&self, request: &Request) -> Reply {
        let mut line = self.0.lock();
        let asked = write_frame(&mut *line, request).and_then(|()| read_frame(&mut *line));
        asked.unwrap_or_else(|e| {
            Err(Message::new("screen-no-supervisor").with("why", e).to_string())
        })
    }
}
