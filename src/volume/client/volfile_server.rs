//! Fetches volume definitions and brick ports from glusterd, or from a file in tests and manual
//! setups.

use std::io;
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::time::Duration;

use crate::volume::definition::{Brick, Volume};
use crate::volume::handshake::{FETCHSPEC, GetSpec, HEAL, MANAGER_PORT, PortByBrick, Request};
use crate::volume::hosts;
use crate::world::wire::{Dial, Envelope, decode, encode, read_frame, write_frame};

#[derive(Debug, Clone)]
pub enum Source {
    /// A JSON file with one volume's definition, including its bricks' ports.
    File(PathBuf),
    /// The first of these servers whose glusterd answers.
    Managers(Vec<String>),
}

/// The time allowed for glusterd to answer.
pub const ANSWERS: Duration = Duration::from_secs(10);

/// An unsolicited message from glusterd.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Push {
    Volumes(Vec<Volume>),
    /// Heal this volume now. The flag selects a full crawl instead of an index crawl.
    Heal(String, bool),
}

pub fn read_file(path: &std::path::Path) -> io::Result<Volume> {
    let named = |e: String| io::Error::other(format!("{}: {e}", path.display()));
    let text = std::fs::read_to_string(path).map_err(|e| named(e.to_string()))?;
    serde_json::from_slice(text.as_bytes()).map_err(|e| named(e.to_string()))
}

pub struct Manager {
    stream: TcpStream,
    from: String,
    to: String,
    asked: u64,
}

impl Manager {
    pub fn dial(from: &str, host: &str) -> io::Result<Self> {
        let at = SocketAddr::new(hosts::resolve(host)?, MANAGER_PORT);
        let mut stream = TcpStream::connect_timeout(&at, Duration::from_secs(5))?;
        stream.set_nodelay(true)?;
        write_frame(&mut stream, &Dial { from: from.into(), to: host.into() })?;
        Ok(Self { stream, from: from.into(), to: host.into(), asked: 0 })
    }

    /// Sends a request and waits up to `patience` for the reply. Pushes received meanwhile are
    /// dropped.
    pub fn ask<R: Request>(&mut self, request: &R, patience: Duration) -> io::Result<R::Reply> {
        self.asked += 1;
        let id = format!("{}/{}#{}", self.from, std::process::id(), self.asked);
        let (from, to, kind, body) =
            (self.from.clone(), self.to.clone(), R::KIND.into(), encode(request).into());
        let envelope = Envelope { id: id.clone(), from, to, kind, body, ..Envelope::default() };
        write_frame(&mut self.stream, &envelope)?;
        self.stream.set_read_timeout(Some(patience))?;
        loop {
            let reply: Envelope = read_frame(&mut self.stream)?;
            if reply.cause.as_deref() == Some(&id) {
                let outcome: Result<R::Reply, String> = decode(&reply.body)?;
                return outcome.map_err(io::Error::other);
            }
        }
    }

    /// Waits for the next push.
    pub fn pushed(&mut self) -> io::Result<Push> {
        self.stream.set_read_timeout(None)?;
        loop {
            let envelope: Envelope = read_frame(&mut self.stream)?;
            match envelope.kind.as_str() {
                FETCHSPEC => return Ok(Push::Volumes(decode(&envelope.body)?)),
                HEAL => {
                    return decode(&envelope.body).map(|(volume, full)| Push::Heal(volume, full));
                }
                _ => {}
            }
        }
    }
}

/// Fetches volumes from the first server that answers. Returns the open connection too.
pub fn fetch(
    servers: &[String],
    from: &str,
    volume_id: &str,
) -> io::Result<(Manager, Vec<Volume>)> {
    let mut error = io::Error::other("no server was specified");
    for host in servers {
        let ask = GetSpec { volume_id: volume_id.into() };
        match Manager::dial(from, host)
            .and_then(|mut m| m.ask(&ask, ANSWERS).map(|volumes| (m, volumes)))
        {
            Ok(found) => return Ok(found),
            Err(e) => error = e,
        }
    }
    Err(error)
}

/// Returns a brick's current address.
pub fn locate(source: &Source, from: &str, brick: &Brick) -> io::Result<SocketAddr> {
    let port = match source {
        Source::File(path) => {
            let volume = read_file(path)?;
            volume.brick(&brick.host, &brick.path).map_or(0, |(_, b)| b.port)
        }
        Source::Managers(_) => Manager::dial(from, &brick.host)?
            .ask(&PortByBrick { path: brick.path.clone() }, ANSWERS)?,
    };
    if port == 0 {
        return Err(io::Error::new(
            io::ErrorKind::NotConnected,
            format!("{} is not running", brick.name()),
        ));
    }
    Ok(SocketAddr::new(hosts::resolve(&brick.host)?, port))
}

/// Stays connected to glusterd forever. Calls `push` for every push, and with the current volumes
/// after each reconnection.
pub fn follow(
    servers: &[String],
    from: &str,
    volume_id: &str,
    first: Option<Manager>,
    push: &mut dyn FnMut(Push),
) -> ! {
    let mut line = first;
    loop {
        if let Some(manager) = &mut line {
            while let Ok(news) = manager.pushed() {
                push(news);
            }
        }
        std::thread::sleep(Duration::from_secs(3));
        line = fetch(servers, from, volume_id).ok().map(|(manager, volumes)| {
            push(Push::Volumes(volumes));
            manager
        });
    }
}
