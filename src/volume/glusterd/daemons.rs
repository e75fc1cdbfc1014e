//! One server's processes: one for each brick, the self-heal daemon, and rebalance processes.
//!
//! [`Daemons`] starts and stops them, and knows their PIDs and ports. The caller decides which of
//! them should run.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::Duration;

use tokio::net::TcpSocket;

use super::change::DefragMode;
use super::process::{Process, Spec};
use super::server_paths::ServerPaths;
use super::store;
use crate::volume::definition::{Brick, Volume};
use crate::volume::handshake::{FIRST_BRICK_PORT, SHD_VOLUME_ID};

/// How long a brick may take to start listening.
const START_TIMEOUT: Duration = Duration::from_secs(10);
const LAST_BRICK_PORT: u16 = 60999;

/// A volume name and the path of one of its bricks on this server.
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
    /// Returns the brick's process if it is running.
    pub fn brick(&self, key: &BrickKey) -> Option<RunningBrick> {
        self.bricks.lock().get(key).filter(|b| b.process.is_alive()).cloned()
    }

    /// Returns the port of the running brick with this path, in any volume.
    pub fn port(&self, path: &str) -> Option<u16> {
        let bricks = self.bricks.lock();
        bricks.iter().find(|((_, own), b)| own == path && b.process.is_alive()).map(|(_, b)| b.port)
    }

    /// Starts a brick unless it is running, and waits until it listens. Returns the process if this
    /// call started or adopted it.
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
        wait_until_listening(&process, SocketAddr::new(place.ip, port)).await?;
        Ok(Some(process))
    }

    /// Returns true if the brick's process is running, even if an earlier glusterd started it.
    pub fn is_there(&self, place: &ServerPaths, volume: &Volume, brick: &Brick) -> bool {
        adopt(&pid_file(place, volume, brick)).is_some()
    }

    /// Writes the definition file that the volume's bricks read and watch for changes.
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

    /// Returns the self-heal daemon's PID if it is running.
    pub fn healer(&self) -> Option<i32> {
        self.healer.lock().as_ref().filter(|p| p.is_alive()).map(|p| p.pid)
    }

    /// Starts the self-heal daemon unless it is running.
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

    /// Starts the volume's rebalance process on this server.
    pub fn start_mover(
        &self,
        place: &ServerPaths,
        volume: &str,
        mode: DefragMode,
    ) -> io::Result<Process> {
        let mut args = client_args(place, "rebalance", &format!("/{volume}"));
        args.push(format!("--mode={}", mode.word()).into());
        let pid_file = rebalance_pid_file(place, volume);
        let spec = Spec {
            name: "glusterfs",
            args,
            log: place.log.join(format!("{volume}-rebalance.log")),
            pid_file,
        };
        Process::start(&spec)
    }

    /// Stops the volume's rebalance process, even if an earlier glusterd started it.
    pub(super) async fn stop_rebalance(&self, place: &ServerPaths, volume: &str) {
        if let Some(process) = Process::adopt(&rebalance_pid_file(place, volume), "rebalance") {
            process.stop().await;
        }
    }

    /// Returns true if `process` is still the brick's process, which means that glusterd has not
    /// stopped or replaced it.
    pub(super) fn is_current(&self, key: &BrickKey, process: &Process) -> bool {
        self.bricks.lock().get(key).is_some_and(|brick| brick.process.pid == process.pid)
    }
}

fn rebalance_pid_file(place: &ServerPaths, volume: &str) -> PathBuf {
    place.run.join(format!("vols/{volume}/rebalance.pid"))
}

/// Returns the path of a brick's log file.
pub(super) fn brick_log(place: &ServerPaths, brick: &Brick) -> PathBuf {
    place.log.join(format!("bricks/{}.log", brick.path.trim_start_matches('/').replace('/', "-")))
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

/// Returns the process and port of a brick that is already running.
fn adopt(pid_file: &Path) -> Option<(Process, u16)> {
    let process = Process::adopt(pid_file, &pid_file.to_string_lossy())?;
    let port = process.argument("--brick-port")?.parse().ok()?;
    Some((process, port))
}

fn brick_spec(place: &ServerPaths, volume: &Volume, brick: &Brick, port: u16) -> Spec {
    let (pid_file, definition) =
        (pid_file(place, volume, brick), definition_file(place, &volume.name));
    let log = brick_log(place, brick);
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

/// Returns the lowest free port from 49152 on this server's address.
fn free_port(place: &ServerPaths) -> io::Result<u16> {
    let free = |port: &u16| TcpListener::bind((place.ip, *port)).is_ok();
    (FIRST_BRICK_PORT..=LAST_BRICK_PORT)
        .find(free)
        .ok_or_else(|| io::Error::other(format!("no free port for a brick on {}", place.ip)))
}

/// Connects to a local port. Brick ports are in the kernel's range of source ports, so a plain
/// connect can pick the same port, connect to itself and keep the brick from binding it.
async fn probe(address: SocketAddr) -> io::Result<()> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(SocketAddr::new(address.ip(), 0))?;
    if socket.local_addr()? == address {
        return Err(io::ErrorKind::AddrInUse.into());
    }
    socket.connect(address).await.map(drop)
}

async fn wait_until_listening(process: &Process, address: SocketAddr) -> io::Result<()> {
    let listens = async {
        while probe(address).await.is_err() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::select! {
        () = listens => Ok(()),
        () = process.ended() => Err(io::Error::other("the process exited")),
        () = tokio::time::sleep(START_TIMEOUT) => {
            Err(io::Error::other(format!("not listening on {address}")))
        }
    }
}
