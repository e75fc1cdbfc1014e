//! A server's name, address and folders, and how its glusterd is started.
//!
//! In a world, the folders have the same paths as in GlusterFS. Tests run several servers side by
//! side without namespaces: `$TERRARIUM_SERVER` names the server, and `$TERRARIUM_ROOT` is a folder
//! with one subfolder for each server.

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use super::hosts::{self, resolve, server_name};
use crate::sandbox::machines;
use crate::world;

/// The environment variable that overrides the name of the current server.
pub const SERVER: &str = hosts::SERVER;
/// A store migration creates this file. It remains until glusterd has started its bricks and peers.
pub(super) const MIGRATION_MARKER: &str = "migration-pending";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerPaths {
    /// The name by which peers identify this server: `server2`, or a container's address.
    pub name: String,
    pub ip: IpAddr,
    /// `/var/lib/glusterd`: the persistent store.
    pub state: PathBuf,
    /// `/run/gluster`: pid files.
    pub run: PathBuf,
    /// `/var/log/glusterfs`.
    pub log: PathBuf,
}

impl ServerPaths {
    /// Returns the paths of the server that this process runs on.
    pub fn here() -> Self {
        Self::of(&hosts::own_name())
    }

    pub fn of(name: &str) -> Self {
        let ip = resolve(name).unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST));
        let (run, log) = match hosts::test_root(name) {
            Some(root) => (root.join("run"), root.join("log")),
            None => ("/run/gluster".into(), "/var/log/glusterfs".into()),
        };
        Self { name: name.into(), ip, state: hosts::store_folder(name), run, log }
    }

    /// Returns glusterd's pid file. The file remains when glusterd is killed.
    pub fn pid_file(&self) -> PathBuf {
        self.run.join("glusterd.pid")
    }

    /// Returns true if glusterd has run here before. If glusterd has run before and does not answer
    /// now, the user has stopped it, so it must not be started automatically.
    pub fn was_started(&self) -> bool {
        self.state.join("glusterd.json").exists() && !self.state.join(MIGRATION_MARKER).exists()
    }

    /// Returns true if a host name or address refers to this server.
    pub fn is_here(&self, host: &str) -> bool {
        [self.name.as_str(), "localhost", "127.0.0.1"].contains(&host)
            || resolve(host).is_ok_and(|address| address == self.ip)
    }
}

/// Starts the glusterd of `host` if it has never run.
///
/// In a world, the keeper provides the server's namespaces. Outside a world, this starts only the
/// local glusterd or that of a server in `$TERRARIUM_ROOT`. It does nothing for any other host.
pub fn ensure_manager(host: &str) -> io::Result<()> {
    let here = ServerPaths::here();
    let host = if here.is_here(host) { here.name.clone() } else { server_name(host) };
    if world::wire::socket_path().exists() && machines::address(&host).is_some() {
        let keeper = world::client::Client::connect(&world::wire::socket_path())?;
        let holder = keeper
            .run("gluster", world::Command::Server(host.clone()))
            .map_err(io::Error::other)?;
        return start(&host, holder.as_i64());
    }
    if host == here.name || hosts::test_root(&host).is_some_and(|root| root.is_dir()) {
        return start(&host, None);
    }
    let unknown = crate::i18n::Message::new("gluster-no-glusterd-there").with("host", &host);
    if world::wire::socket_path().exists() { Err(io::Error::other(unknown)) } else { Ok(()) }
}

/// Runs `glusterd` for a server, and returns when it is listening.
fn start(host: &str, holder: Option<i64>) -> io::Result<()> {
    let mut command = Command::new(crate::sandbox::own_exe().map_err(io::Error::other)?);
    std::os::unix::process::CommandExt::arg0(&mut command, "glusterd");
    command.arg("--first-use").env(SERVER, host);
    if let Some(holder) = holder {
        command.args(["--holder", &holder.to_string()]);
    }
    let output = command.stdin(Stdio::null()).output()?;
    let error = String::from_utf8_lossy(&output.stderr).trim().to_owned();
    if output.status.success() { Ok(()) } else { Err(io::Error::other(error)) }
}
