//! The messages between the `lxc-*` commands and a container's monitor.
//!
//! They are sent as frames of the world's wire format over the monitor's Unix socket, one [`Reply`]
//! for each [`Request`]. The monitor closes every connection when the container stops, so a command
//! can wait for the container to stop by reading to the end of the stream.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Request {
    Status,
    /// Asks init to shut down, by sending it `lxc.signal.halt`.
    Halt,
    /// Sends SIGKILL to init, which ends every process in the container.
    Kill,
    /// Reports an attached command. If the connection closes without [`Request::Detached`], the
    /// command is reported as killed.
    Attached {
        pid: i32,
        command: Vec<String>,
    },
    Detached {
        pid: i32,
        code: i32,
    },
    Freeze,
    Unfreeze,
    /// Reserves a terminal until the connection closes: 0 is the console, and `None` is the first
    /// free numbered terminal.
    Terminal(Option<usize>),
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    Status(Status),
    Done,
    Refused(String),
    /// Grants a terminal. The terminal's descriptor follows in a separate one-byte message.
    Terminal {
        number: usize,
        /// The most recent output that nobody has seen, typically the login prompt.
        backlog: Vec<u8>,
    },
    /// The exit code of init. The monitor sends this reply unprompted, to the client that holds the
    /// console.
    Ended(i32),
}

#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Status {
    pub state: State,
    pub pid: i32,
    pub addresses: Vec<String>,
    /// The names of the host ends of the container's veth pairs.
    pub links: Vec<String>,
    /// The signal that [`Request::Halt`] sends.
    pub halt_signal: i32,
    /// The capabilities that attached commands must drop, one bit for each.
    pub dropped_capabilities: u64,
    /// The variables of `lxc.environment`, which attached commands also get.
    pub environment: Vec<(String, String)>,
}

/// The state of a container, as in lxc(7).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum State {
    #[default]
    Stopped,
    Running,
    /// The container was asked to stop, and init has not ended yet.
    Stopping,
    /// `lxc-freeze` has suspended every process.
    Frozen,
}

impl State {
    /// Returns the name that LXC prints.
    pub fn word(self) -> &'static str {
        match self {
            Self::Stopped => "STOPPED",
            Self::Running => "RUNNING",
            Self::Stopping => "STOPPING",
            Self::Frozen => "FROZEN",
        }
    }
}
