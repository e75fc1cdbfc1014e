//! The screen's connection to the supervisor, which opens worlds. The screen itself knows nothing
//! about namespaces.

use std::ffi::OsString;
use std::os::fd::{FromRawFd, OwnedFd, RawFd};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::i18n::Message;
use crate::world::wire::{read_frame, write_frame};

/// A request from the screen to the supervisor.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Open the lab's world, unless it is already open.
    Open(String),
    /// Close the lab's world and delete its saved state.
    Reset(String),
}

/// The information that the screen needs to use an open world.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Entrance {
    /// The keeper's socket.
    pub socket: PathBuf,
    /// The command prefix that runs a command inside the world.
    pub inside: Vec<OsString>,
    /// The command prefix for commands from a lab file. With this prefix, a command is refused if
    /// there is no sandbox.
    pub lines: Vec<OsString>,
}

/// The opened world, or an error message.
pub type Reply = Result<Entrance, String>;

/// The connection to the supervisor. A request can block for a second or more.
pub struct Host(Mutex<UnixStream>);

impl Host {
    /// Takes ownership of the inherited socket `fd`.
    pub fn inherited(fd: RawFd) -> Self {
        // SAFETY: the supervisor created this descriptor for the screen alone.
        let owned = unsafe { OwnedFd::from_raw_fd(fd) };
        let _ = nix::fcntl::fcntl(
            &owned,
            nix::fcntl::FcntlArg::F_SETFD(nix::fcntl::FdFlag::FD_CLOEXEC),
        );
        Self(Mutex::new(owned.into()))
    }

    /// Sends a request and waits for the reply.
    pub fn ask(&self, request: &Request) -> Reply {
        let mut line = self.0.lock();
        let asked = write_frame(&mut *line, request).and_then(|()| read_frame(&mut *line));
        asked.unwrap_or_else(|e| {
            Err(Message::new("screen-no-supervisor").with("why", e).to_string())
        })
    }
}
