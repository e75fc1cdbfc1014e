//! How the `lxc-*` commands talk to a container's monitor.

use std::io::{self, Read};
use std::os::unix::net::UnixStream;

use super::super::protocol::{Reply, Request, State, Status};
use super::store::ContainerDir;
use super::{Doing, Error};
use crate::world::wire;

pub struct Client {
    stream: UnixStream,
}

impl Client {
    /// Connects; `None` when the container does not run.
    pub fn connect(place: &ContainerDir) -> io::Result<Option<Self>> {
        match UnixStream::connect(place.socket()) {
            Ok(stream) => Ok(Some(Self { stream })),
            Err(e)
                if [io::ErrorKind::NotFound, io::ErrorKind::ConnectionRefused]
                    .contains(&e.kind()) =>
            {
                Ok(None)
            }
            Err(e) => Err(e),
        }
    }

    pub fn ask(&mut self, request: &Request) -> Result<Reply, Error> {
        self.tell(request)?;
        match wire::read_frame(&mut self.stream).doing(|| "hear the monitor")? {
            Reply::Refused(why) => Err(Error::said(why)),
            reply => Ok(reply),
        }
    }

    /// Says something that is answered, without waiting for the answer.
    pub fn tell(&mut self, request: &Request) -> Result<(), Error> {
        wire::write_frame(&mut self.stream, request).doing(|| "ask the monitor")
    }

    pub fn status(&mut self) -> Result<Status, Error> {
        match self.ask(&Request::Status)? {
            Reply::Status(status) => Ok(status),
            other => Err(Error::said(format!("the monitor answered {other:?}"))),
        }
    }

    /// Waits until the monitor ends, and with it the container; `false` when the time passed first.
    pub fn wait_for_end(&mut self, time: Option<std::time::Duration>) -> io::Result<bool> {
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

/// How the container at a place is; one that nobody watches is stopped.
pub fn status(place: &ContainerDir) -> Status {
    let asked = Client::connect(place).ok().flatten().and_then(|mut client| client.status().ok());
    asked.unwrap_or_default()
}

pub fn is_running(place: &ContainerDir) -> bool {
    status(place).state != State::Stopped
}
