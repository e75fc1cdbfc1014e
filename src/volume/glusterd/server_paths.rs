//! Where one manager lives: its server's name and address, its folders, and how it is started there.
//!
//! In the world a server is a pair of namespaces, and its folders are where GlusterFS has them. Outside (tests, several
//! servers side by side) `$TERRARIUM_SERVER` names the server and `$TERRARIUM_ROOT` a folder in which each server has its
//! own folder.

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::hosts::{resolve, server_name};
use crate::world;

/// In the environment: the server's name, where it is not the hostname.
pub const SERVER: &str = "TERRARIUM_SERVER";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerPaths {
    /// The server's name, under which the others know it.
    pub name: String,
    pub ip: IpAddr,
    /// `/var/lib/glusterd`: what must survive.
    pub state: PathBuf,
    /// `/run/gluster`: process ids.
    pub run: PathBuf,
    /// `/var/log/glusterfs`.
    pub log: PathBuf,
}

impl ServerPaths {
    /// The server that this process is on: by `$TERRARIUM_SERVER`, else by its hostname.
    pub fn here() -> Self {
        let own = || nix::unistd::gethostname().ok().and_then(|name| name.into_string().ok());
        let name = std::env::var(SERVER).ok().or_else(own).unwrap_or_else(|| "localhost".into());
        Self::of(&name)
    }

    pub fn of(name: &str) -> Self {
        let ip = resolve(name).unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST));
        let (state, run, log) = match std::env::var_os("TERRARIUM_ROOT") {
            Some(root) => {
                let root = Path::new(&root).join(name);
                (root.join("glusterd"), root.join("run"), root.join("log"))
            }
            None => {
                ("/var/lib/glusterd".into(), "/run/gluster".into(), "/var/log/glusterfs".into())
            }
        };
        Self { name: name.into(), ip, state, run, log }
    }

    /// Where the manager writes its process id. The file stays when the manager is killed.
    pub fn pid_file(&self) -> PathBuf {
        self.run.join("glusterd.pid")
    }

    /// Whether a manager was ever started here: it got an identity then. One that does not answer was ended by somebody.
    pub fn was_started(&self) -> bool {
        self.state.join("glusterd.json").exists()
    }

    /// Whether a host name or address means this server.
    pub fn is_here(&self, host: &str) -> bool {
        [self.name.as_str(), "localhost", "127.0.0.1"].contains(&&*server_name(host))
    }
}

/// Sees to it that the manager of `host` runs: in the world its keeper knows the server's namespaces; outside, a server
/// whose folder is in `$TERRARIUM_ROOT` is started beside us. Does nothing for hosts that are neither.
pub fn ensure_manager(host: &str) -> io::Result<()> {
    let host = server_name(host);
    if world::wire::socket_path().exists() {
        let keeper = world::client::Client::connect(&world::wire::socket_path())?;
        let holder = keeper
            .run("gluster", world::Command::Server(host.clone()))
            .map_err(io::Error::other)?;
        return start(&host, holder.as_i64());
    }
    let beside = std::env::var_os("TERRARIUM_ROOT")
        .is_some_and(|root| Path::new(&root).join(&host).is_dir());
    if beside || host == ServerPaths::here().name { start(&host, None) } else { Ok(()) }
}

/// Runs `glusterd` for a server, which returns when it listens.
fn start(host: &str, holder: Option<i64>) -> io::Result<()> {
    let mut command = Command::new(crate::sandbox::own_exe().map_err(io::Error::other)?);
    command.args(["glusterd", "--first-use"]).env(SERVER, host);
    if let Some(holder) = holder {
        command.args(["--holder", &holder.to_string()]);
    }
    let output = command.stdin(Stdio::null()).output()?;
    let said = String::from_utf8_lossy(&output.stderr).trim().to_owned();
    if output.status.success() { Ok(()) } else { Err(io::Error::other(said)) }
}
