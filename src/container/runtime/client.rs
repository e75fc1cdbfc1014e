//! The connection from an `lxc-*` command to a container's monitor.

use std::io::{self, Read};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use super::super::protocol::{Reply, Request, State, Status};
use super::store::ContainerDir;
use super::{Doing, Error, sys};
use crate::world::wire;

/// How long [`status`] waits. A monitor does not answer while it runs a `start-host` hook, so a
/// hook that asks for its own container's status would otherwise wait forever.
const STATUS_TIMEOUT: Duration = Duration::from_secs(20);

pub struct Client {
    stream: UnixStream,
}

/// A terminal that the monitor has reserved for a client.
pub(crate) struct Granted {
    pub number: usize,
    pub master: OwnedFd,
    pub backlog: Vec<u8>,
}

impl Client {
    /// Connects to the monitor. Returns `None` if the container is not running.
    pub fn connect(place: &ContainerDir) -> io::Result<Option<Self>> {
        use io::ErrorKind::{ConnectionRefused, NotFound};
        match UnixStream::connect(place.socket()) {
            Err(e) if matches!(e.kind(), NotFound | ConnectionRefused) => Ok(None),
            stream => Ok(Some(Self::over(stream?))),
        }
    }

    pub(super) fn over(stream: UnixStream) -> Self {
        Self { stream }
    }

    /// Sends a request and waits for the reply.
    pub fn ask(&mut self, request: &Request) -> Result<Reply, Error> {
        self.tell(request)?;
        self.receive()
    }

    /// Sends a request without waiting for the reply.
    pub fn tell(&mut self, request: &Request) -> Result<(), Error> {
        wire::write_frame(&mut self.stream, request).doing(|| "lxc monitor")
    }

    pub(crate) fn receive(&mut self) -> Result<Reply, Error> {
        match wire::read_frame(&mut self.stream).doing(|| "lxc monitor")? {
            Reply::Refused(why) => Err(Error::said(why)),
            reply => Ok(reply),
        }
    }

    pub fn status(&mut self) -> Result<Status, Error> {
        match self.ask(&Request::Status)? {
            Reply::Status(status) => Ok(status),
            _ => Err(unexpected_reply()),
        }
    }

    /// Receives the reply to [`Request::Terminal`].
    pub(crate) fn receive_terminal(&mut self) -> Result<Granted, Error> {
        let Reply::Terminal { number, backlog } = self.receive()? else {
            return Err(unexpected_reply());
        };
        let (_, mut fds) = sys::receive_fds(&self.stream).doing(|| "lxc monitor")?;
        Ok(Granted { number, master: fds.pop().ok_or_else(unexpected_reply)?, backlog })
    }

    /// Returns a descriptor that becomes readable when the container stops.
    pub(crate) fn stopped(&self) -> BorrowedFd<'_> {
        self.stream.as_fd()
    }

    /// Waits until the container has stopped. Returns false if the time runs out first.
    pub fn wait_for_end(&mut self, time: Option<Duration>) -> io::Result<bool> {
        self.stream.set_read_timeout(time)?;
        let mut rest = [0; 256];
        loop {
            match self.stream.read(&mut rest) {
                Ok(0) => return Ok(true),
                Ok(_) => {}
                Err(e) if e.kind() == io::ErrorKind::WouldBlock => return Ok(false),
                Err(e) if e.kind() == io::ErrorKind::ConnectionReset => return Ok(true),
                Err(e) => return Err(e),
            }
        }
    }
}

fn unexpected_reply() -> Error {
    Error::Io { doing: "lxc monitor".into(), source: io::ErrorKind::InvalidData.into() }
}

/// Returns a container's status. A container without a monitor is stopped.
pub fn status(place: &ContainerDir) -> Status {
    let ask = |mut client: Client| {
        client.stream.set_read_timeout(Some(STATUS_TIMEOUT)).ok()?;
        client.status().ok()
    };
    Client::connect(place).ok().flatten().and_then(ask).unwrap_or_default()
}

pub fn is_running(place: &ContainerDir) -> bool {
    status(place).state != State::Stopped
}
