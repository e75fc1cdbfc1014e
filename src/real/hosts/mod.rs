//! # The machines on which real systems run
//!
//! Each server of a lab is a *machine*: a set of namespaces whose root file system is an overlay of
//! its host's root (`assets/hosts/machine.sh`). A machine uses the programs of its host, but has
//! its own files and processes. Cleaning up therefore means killing one process tree and removing
//! one directory, whatever commands the student has typed.
//!
//! * With `--real`, all machines are on this computer and share a private network ([`local`]).
//! * With `--hosts`, each machine is on a host that is reached with SSH, and uses the network of
//!   that host ([`remote`]). A [`Plan`] checks the hosts and asks before anything changes.
//!
//! A machine prevents accidents. It is not a security boundary: its root user is the host's root.

mod error;
mod file;
mod local;
mod needs;
mod plan;
mod process;
mod remote;
mod ssh;

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::process::Command;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

pub(crate) use error::{HostsError, RunError};
pub(crate) use file::HostsFile;
pub(crate) use needs::{Engine, Needs};
pub(crate) use plan::Plan;
pub(crate) use process::{Output, in_parallel, quote};
pub(crate) use remote::clean;

/// How long the firewall rules of a partition last unless they are removed earlier.
pub(crate) const PARTITION_LASTS: Duration = Duration::from_secs(600);
/// The time limit for starting or removing a machine.
const START_LIMIT: Duration = Duration::from_secs(120);
/// The time limit for a short administrative command.
const COMMAND_LIMIT: Duration = Duration::from_secs(20);
/// How long to wait for a reply after a script's own time limit has passed.
const REPLY_MARGIN: Duration = Duration::from_secs(8);

/// The scripts that a machine needs, by file name.
const SCRIPTS: [(&str, &str); 4] = [
    ("machine.sh", include_str!("../../../assets/hosts/machine.sh")),
    ("systemctl", include_str!("../../../assets/hosts/systemctl")),
    ("etcdctl", include_str!("../../../assets/hosts/etcdctl")),
    ("lxc-debian", include_str!("../../../assets/hosts/lxc-debian")),
];

/// The running machines of one lab. They are removed when this value is dropped.
pub(crate) struct Machines {
    servers: Vec<(String, IpAddr)>,
    place: Place,
}

enum Place {
    Local(local::Hub),
    Remote(remote::Run),
}

impl Machines {
    /// Starts machines on this computer. They also disappear if this process is killed.
    pub fn local(needs: &Needs) -> Result<Self, HostsError> {
        let hub = local::Hub::start(needs)?;
        let servers = needs.names().zip(1..).map(|(name, n)| (name, local::address(n))).collect();
        Ok(Self { servers, place: Place::Local(hub) })
    }

    /// Returns the names of the servers, starting with `server1`.
    pub fn servers(&self) -> Vec<String> {
        self.servers.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns the address at which the other servers reach `server`.
    pub fn address(&self, server: &str) -> Option<IpAddr> {
        self.servers.iter().find(|(name, _)| name == server).map(|(_, address)| *address)
    }

    /// Returns true if the machines are on this computer.
    pub fn is_local(&self) -> bool {
        matches!(self.place, Place::Local(_))
    }

    /// Runs a Bash script as root and waits for it. Background jobs keep running afterwards. At
    /// most 16 MiB of standard output and 1 MiB of standard error are returned.
    pub fn run(&self, server: &str, script: &str, limit: Duration) -> Result<Output, RunError> {
        self.run_with_input(server, script, &[], limit)
    }

    /// Like [`Machines::run`], with `input` as the script's standard input.
    pub fn run_with_input(
        &self,
        server: &str,
        script: &str,
        input: &[u8],
        limit: Duration,
    ) -> Result<Output, RunError> {
        let seconds = limit.as_millis().div_ceil(1000).max(1).to_string();
        let words = [&*seconds, &BASE64_STANDARD.encode(script)];
        let reply = self.control("run", server, &words, input, limit + REPLY_MARGIN)?;
        process::parse_result(server, &reply)
    }

    /// Writes a file on a server, creating its directory if necessary.
    pub fn put(&self, server: &str, path: &str, bytes: &[u8], mode: u32) -> Result<(), HostsError> {
        let script = format!("install -D -m {mode:o} <(cat) {}", quote(path));
        match self.run_with_input(server, &script, bytes, COMMAND_LIMIT)? {
            Output { status: 0, .. } => Ok(()),
            Output { stderr, .. } => Err(HostsError::failed(server, &stderr)),
        }
    }

    /// Returns a command that runs `script` on `server` with the caller's input and output. The
    /// command consists only of a program and arguments, so another process can also run it. Its
    /// exit status is 255 if the server is unreachable.
    pub fn command(&self, server: &str, script: &str, terminal: bool) -> Command {
        self.machine_script(&["script", server, &BASE64_STANDARD.encode(script)], terminal)
    }

    /// Blocks cluster traffic in both directions between the servers of each pair, replacing any
    /// earlier rules. SSH is never blocked, and the kernel lifts the block after `lasts`.
    pub fn block(
        &self,
        pairs: &BTreeSet<(String, String)>,
        lasts: Duration,
    ) -> Result<(), HostsError> {
        let mut named = pairs.iter().flat_map(|(a, b)| [a, b]);
        if let Some(unknown) = named.find(|name| self.address(name).is_none()) {
            return Err(RunError::NoSuchServer(unknown.clone()).into());
        }
        let is_blocked = |a: &String, b: &String| pairs.contains(&(a.clone(), b.clone()));
        let results = in_parallel(&self.servers, |(server, _)| {
            let peers = self.servers.iter();
            let blocked =
                peers.filter(|(peer, _)| is_blocked(server, peer) || is_blocked(peer, server));
            let mut words = vec![lasts.as_secs().max(1).to_string()];
            words.extend(blocked.map(|(_, address)| address.to_string()));
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            self.change("partition", server, &words, COMMAND_LIMIT)
        });
        // The rules on one server of a pair are enough, so one unreachable server is tolerated.
        let mut errors: Vec<_> = results.into_iter().filter_map(Result::err).collect();
        match errors[..] {
            [] | [HostsError::Run(RunError::Unreachable { .. })] => Ok(()),
            _ => Err(errors.remove(0)),
        }
    }

    /// Removes the partition on every reachable server. Returns the first error, if any.
    pub fn heal(&self) -> Result<(), HostsError> {
        let heal = |(server, _): &(String, _)| self.change("heal", server, &[], COMMAND_LIMIT);
        in_parallel(&self.servers, heal).into_iter().collect()
    }

    /// Restarts a machine with its files, for example after its host has rebooted. Does nothing if
    /// the machine is running.
    pub fn revive(&self, server: &str) -> Result<(), HostsError> {
        self.change("start", server, &[], START_LIMIT)
    }

    /// Removes the machines. Returns an error for each host that could not be cleaned.
    pub fn close(&self) -> Vec<HostsError> {
        match &self.place {
            Place::Local(hub) => {
                hub.close();
                Vec::new()
            }
            Place::Remote(run) => run.close(),
        }
    }

    /// Runs an action of `machine.sh` that must succeed.
    fn change(
        &self,
        action: &str,
        server: &str,
        words: &[&str],
        limit: Duration,
    ) -> Result<(), HostsError> {
        let reply = self.control(action, server, words, &[], limit)?;
        match reply.status {
            0 => Ok(()),
            process::UNREACHABLE => Err(RunError::unreachable(server, &reply.stderr).into()),
            _ => Err(HostsError::failed(server, &reply.stderr)),
        }
    }

    /// Runs an action of `machine.sh` and returns its raw reply.
    fn control(
        &self,
        action: &str,
        server: &str,
        words: &[&str],
        input: &[u8],
        limit: Duration,
    ) -> Result<process::Reply, RunError> {
        if self.address(server).is_none() {
            return Err(RunError::NoSuchServer(server.into()));
        }
        let command = self.machine_script(&[&[action, server], words].concat(), false);
        process::capture(command, input, limit)
            .map_err(|error| RunError::unreachable(server, &error.to_string()))
    }

    /// Returns the command that runs `machine.sh` with `words`. The second word is the server.
    fn machine_script(&self, words: &[&str], terminal: bool) -> Command {
        match &self.place {
            Place::Local(hub) => hub.machine_script(words),
            Place::Remote(run) => run.machine_script(words, terminal),
        }
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        for error in self.close() {
            eprintln!("terrarium: {error}");
        }
    }
}
