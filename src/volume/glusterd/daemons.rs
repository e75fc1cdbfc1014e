//! The processes of one server: a brick server a brick, one self-heal daemon, and the movers of files.
//!
//! [`Daemons`] starts and stops them and knows which run and where they listen; which should run follows from the
//! definitions and is decided elsewhere. A brick that dies stays dead until `volume start V force`, as in GlusterFS.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;

use super::change::DefragMode;
use super::process::{Process, Spec};
use super::server_paths::ServerPaths;
use super::store;
use crate::volume::definition::{Brick, Volume};
use crate::volume::handshake::{FIRST_BRICK_PORT, SHD_VOLUME_ID};

/// How long a brick may take until it listens.
const LISTENS: Duration = Duration::from_secs(10);
const LAST_BRICK_PORT: u16 = 60999;

/// (volume, brick path), as both are known on this server.
pub type BrickKey = (String, String);

#[derive(Debug, Clone)]
pub struct RunningBrick {
    pub process: Process,
    pub port: u16,
}

#[derive(Debug, Default)]
pub struct Daemons {
    bricks: Mutex<BTreeMap<BrickKey, RunningBrick>>,
    healer: Mutex<Option<Process>>,
}

pub fn key(volume: &Volume, brick: &Brick) -> BrickKey {
    (volume.name.clone(), brick.path.clone())
}

impl Daemons {
    /// The brick's process, if it runs.
    pub fn brick(&self, key: &BrickKey) -> Option<RunningBrick> {
        self.bricks.lock().get(key).filter(|b| b.process.is_alive()).cloned()
    }

    /// The port of the brick with this path, of whichever volume.
    pub fn port(&self, path: &str) -> Option<u16> {
        let bricks = self.bricks.lock();
        bricks.iter().find(|((_, own), b)| own == path && b.process.is_alive()).map(|(_, b)| b.port)
    }

    /// Starts a brick unless it runs, and waits until it listens. Gives its process if it was started or adopted now.
    pub async fn start_brick(
        &self,
        place: &ServerPaths,
        volume: &Volume,
        brick: &Brick,
    ) -> io::Result<Option<Process>> {
        let key = key(volume, brick);
        if self.brick(&key).is_some() {
            return Ok(None);
        }
        let (process, port) = match adopt(&pid_file(place, volume, brick)) {
            Some(found) => found,
            None => {
                let port = free_port(place)?;
                self.write_definition(place, volume)?;
                (Process::start(&brick_spec(place, volume, brick, port))?, port)
            }
        };
        self.bricks.lock().insert(key, RunningBrick { process: process.clone(), port });
        until_it_listens(&process, SocketAddr::new(place.ip, port)).await?;
        Ok(Some(process))
    }

    /// Whether the brick's process runs, started by whomever.
    pub fn is_there(&self, place: &ServerPaths, volume: &Volume, brick: &Brick) -> bool {
        adopt(&pid_file(place, volume, brick)).is_some()
    }

    /// Writes the definition that bricks of this volume are started with.
    pub fn write_definition(&self, place: &ServerPaths, volume: &Volume) -> io::Result<()> {
        let file = definition_file(place, &volume.name);
        file.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        store::replace(&file, &serde_json::to_string_pretty(volume)?)
    }

    pub async fn stop_brick(&self, key: &BrickKey) {
        let running = self.bricks.lock().remove(key);
        if let Some(brick) = running {
            brick.process.stop().await;
        }
    }

    /// The self-heal daemon's process id, if it runs.
    pub fn healer(&self) -> Option<i32> {
        self.healer.lock().as_ref().filter(|p| p.is_alive()).map(|p| p.pid)
    }

    /// Starts the self-heal daemon unless it runs.
    pub fn start_healer(&self, place: &ServerPaths) -> io::Result<()> {
        if self.healer().is_some() {
            return Ok(());
        }
        let pid_file = place.run.join("glustershd/glustershd.pid");
        let args = client_args(place, "glustershd", SHD_VOLUME_ID);
        let spec =
            Spec { name: "glusterfs", args, log: place.log.join("glustershd.log"), pid_file };
        let process = Process::adopt(&spec.pid_file, "glustershd")
            .map_or_else(|| Process::start(&spec), Ok)?;
        *self.healer.lock() = Some(process);
        Ok(())
    }

    pub async fn stop_healer(&self) {
        let running = self.healer.lock().take();
        if let Some(process) = running {
            process.stop().await;
        }
    }

    /// Starts the mover of a volume's files on this server; gives its process.
    pub fn start_mover(
        &self,
        place: &ServerPaths,
        volume: &str,
        mode: DefragMode,
    ) -> io::Result<Process> {
        let mut args = client_args(place, "rebalance", &format!("/{volume}"));
        args.extend(
            mode.to_possible_value().map(|word| format!("--mode={}", word.get_name()).into()),
        );
        let pid_file = place.run.join(format!("vols/{volume}/rebalance.pid"));
        let spec = Spec {
            name: "glusterfs",
            args,
            log: place.log.join(format!("{volume}-rebalance.log")),
            pid_file,
        };
        Process::start(&spec)
    }
}

fn client_args(place: &ServerPaths, process: &str, volume_id: &str) -> Vec<OsString> {
    let server = format!("--volfile-server={}", place.name);
    ["--process-name", process, &server, &format!("--volfile-id={volume_id}")]
        .map(OsString::from)
        .into()
}

fn definition_file(place: &ServerPaths, volume: &str) -> PathBuf {
    place.state.join(format!("vols/{volume}/{volume}.json"))
}

fn pid_file(place: &ServerPaths, volume: &Volume, brick: &Brick) -> PathBuf {
    place.run.join(format!(
        "vols/{}/{}{}.pid",
        volume.name,
        brick.host,
        brick.path.replace('/', "-")
    ))
}

/// The brick's process and port, if it runs, started by whomever.
fn adopt(pid_file: &Path) -> Option<(Process, u16)> {
    let process = Process::adopt(pid_file, &pid_file.to_string_lossy())?;
    let port = process.argument("--brick-port")?.parse().ok()?;
    Some((process, port))
}

fn brick_spec(place: &ServerPaths, volume: &Volume, brick: &Brick, port: u16) -> Spec {
    let (pid_file, definition) =
        (pid_file(place, volume, brick), definition_file(place, &volume.name));
    let log = place
        .log
        .join(format!("bricks/{}.log", brick.path.trim_start_matches('/').replace('/', "-")));
    let mut args: Vec<OsString> = vec!["-s".into(), brick.host.clone().into()];
    args.extend([
        "-p".into(),
        pid_file.clone().into_os_string(),
        "--brick-name".into(),
        brick.path.clone().into(),
    ]);
    args.extend([
        "--brick-port".into(),
        port.to_string().into(),
        "--volume-file".into(),
        definition.into_os_string(),
    ]);
    Spec { name: "glusterfsd", args, log, pid_file }
}

/// The first port from 49152 on that nobody listens on at this server's address.
fn free_port(place: &ServerPaths) -> io::Result<u16> {
    let free = |port: &u16| TcpListener::bind((place.ip, *port)).is_ok();
    (FIRST_BRICK_PORT..=LAST_BRICK_PORT)
        .find(free)
        .ok_or_else(|| io::Error::other(format!("no free port for a brick on {}", place.ip)))
}

async fn until_it_listens(process: &Process, address: SocketAddr) -> io::Result<()> {
    let listens = async {
        while tokio::net::TcpStream::connect(address).await.is_err() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::select! {
        () = listens => Ok(()),
        () = process.ended() => Err(io::Error::other("it ended at once")),
        () = tokio::time::sleep(LISTENS) => Err(io::Error::other(format!("it does not listen on {address}"))),
    }
}
