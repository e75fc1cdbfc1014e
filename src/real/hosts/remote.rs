//! Machines on hosts that are reached with SSH (`--hosts`). `assets/hosts/host.sh` records every
//! change on the host itself, so a clean-up needs nothing but the hosts file.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::{fs, io};

use parking_lot::Mutex;

use super::file::Host;
use super::process::{Scratch, capture, random_name};
use super::ssh::Connections;
use super::{COMMAND_LIMIT, HostsError, HostsFile, Needs, SCRIPTS, START_LIMIT, in_parallel};
use crate::i18n::Message;

/// The directory on each host that holds the record and all files of the machine.
pub(super) const DIRECTORY: &str = "/var/lib/terrarium-real";
/// The port on which the machines accept SSH logins from each other.
pub(super) const MACHINE_SSH_PORT: u16 = 24022;

/// A host that has passed the checks.
pub(super) struct Target {
    pub host: Host,
    pub address: Ipv4Addr,
    /// The port of the host's own SSH server.
    pub ssh_port: u16,
    /// True if the host runs an unused glusterd, which occupies the port that the lab needs.
    pub stops_glusterd: bool,
}

/// The machines of one lab on their hosts. Dropping this cleans the hosts.
pub(super) struct Run {
    id: String,
    connections: Arc<Connections>,
    hosts_file: PathBuf,
    targets: Vec<Target>,
    /// Stays locked during the clean-up, so that a second caller waits until it has finished.
    is_closed: Mutex<bool>,
}

impl Run {
    pub fn new(connections: Arc<Connections>, file: &HostsFile, targets: Vec<Target>) -> Self {
        let (id, hosts_file) = (random_name(), file.path.clone());
        Self { id, connections, hosts_file, targets, is_closed: Mutex::new(false) }
    }

    fn host(&self, server: &str) -> Option<&Host> {
        self.targets.iter().map(|target| &target.host).find(|host| host.server == server)
    }

    /// Copies the scripts to every host and starts its machine.
    pub fn prepare(&self, needs: &Needs) -> Result<(), HostsError> {
        let archive = self.archive(needs)?;
        let owner = owner();
        let results = in_parallel(&self.targets, |Target { host, stops_glusterd, .. }| {
            let glusterd = if *stops_glusterd { "stop" } else { "keep" };
            let words = ["prepare", &self.id, &host.server, &owner, glusterd];
            match self.connections.host_script(host, &words, &archive, START_LIMIT) {
                Err(HostsError::Failed { host, why }) => Err(HostsError::CannotStart { host, why }),
                other => other,
            }
        });
        HostsError::collect(results).map(drop)
    }

    /// Returns a tar archive of the files that `machine.sh` expects in its directory.
    fn archive(&self, needs: &Needs) -> io::Result<Vec<u8>> {
        let ports = self.targets.iter().map(|target| target.ssh_port);
        let ports: BTreeSet<u16> = ports.chain([22, MACHINE_SSH_PORT]).collect();
        let ports: Vec<String> = ports.iter().map(u16::to_string).collect();
        let settings = format!(
            "RUN={}\nENGINES='{}'\nNETWORK=host\nSSH_PORT={MACHINE_SSH_PORT}\nHOST_SSH_PORTS={}\n",
            self.id,
            needs.engine_names(),
            ports.join(",")
        );
        let line = |target: &Target| format!("{} {}\n", target.address, target.host.server);
        let hosts: String = self.targets.iter().map(line).collect();
        let (private, public) = new_key()?;
        let generated =
            [("settings", &*settings), ("hosts", &hosts), ("key", &private), ("key.pub", &public)];

        let mut archive = tar::Builder::new(Vec::new());
        for (name, text) in SCRIPTS.into_iter().chain(generated) {
            let mut header = tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            header.set_mode(0o600);
            header.set_uid(0);
            header.set_gid(0);
            archive.append_data(&mut header, name, text.as_bytes())?;
        }
        archive.into_inner()
    }

    /// Returns the command that runs `machine.sh` with `words`. The second word is the server.
    pub fn machine_script(&self, words: &[&str], terminal: bool) -> Command {
        // For an unknown server, the script on the first host reports that it is not running.
        let host = self.host(words[1]).unwrap_or(&self.targets[0].host);
        let script = format!("{DIRECTORY}/run-{}/machine.sh", self.id);
        self.connections.command(host, &[&["bash", &*script], words].concat(), terminal)
    }

    /// Undoes the changes of this run. Returns an error for each host that could not be cleaned.
    pub fn close(&self) -> Vec<HostsError> {
        let mut is_closed = self.is_closed.lock();
        if std::mem::replace(&mut *is_closed, true) {
            return Vec::new();
        }
        let errors = in_parallel(&self.targets, |Target { host, .. }| {
            let words = ["clean", &self.id];
            let why = self.connections.host_script(host, &words, &[], START_LIMIT).err()?.into();
            Some(HostsError::NotCleaned { why, path: self.hosts_file.clone() })
        });
        errors.into_iter().flatten().collect()
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        for error in self.close() {
            eprintln!("terrarium: {error}");
        }
    }
}

/// Undoes the recorded changes on every host of the file, whichever run made them. Returns one
/// result for each host.
pub(crate) fn clean(file: &HostsFile) -> Vec<Result<Message, HostsError>> {
    let connections = match Connections::new(file) {
        Ok(connections) => connections,
        Err(error) => return vec![Err(error)],
    };
    in_parallel(&file.hosts, |host| {
        let output = connections.host_script(host, &["clean"], &[], START_LIMIT)?;
        let message = match output.lines().find_map(|line| line.strip_prefix("removed ")) {
            Some(owner) => Message::new("hosts-cleaned").with("owner", owner.escape_debug()),
            None => Message::new("hosts-already-clean"),
        };
        Ok(message.with("host", host.label()))
    })
}

/// Returns `user@computer`, which tells other users of a host whom to ask about a run.
fn owner() -> String {
    let uid = nix::unistd::getuid();
    let user = nix::unistd::User::from_uid(uid).ok().flatten();
    let user = user.map_or_else(|| uid.to_string(), |user| user.name);
    let computer = nix::unistd::gethostname().unwrap_or_default();
    format!("{user}@{}", computer.display()).replace(char::is_control, "")
}

/// Returns a new private and public SSH key.
fn new_key() -> io::Result<(String, String)> {
    let scratch = Scratch::new()?;
    let path = scratch.path().join("key");
    let mut command = Command::new("ssh-keygen");
    command.args(["-q", "-t", "ed25519", "-N", "", "-C", "terrarium", "-f"]).arg(&path);
    let reply = capture(command, &[], COMMAND_LIMIT)?;
    if reply.status != 0 {
        return Err(io::Error::other(format!("ssh-keygen: {}", reply.stderr.trim())));
    }
    Ok((fs::read_to_string(&path)?, fs::read_to_string(path.with_extension("pub"))?))
}
