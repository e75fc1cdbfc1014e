//! Runs commands as root on the hosts, with the system's `ssh`.

use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::file::Host;
use super::process::{self, Scratch, capture, in_parallel, quote};
use super::{HostsError, HostsFile};

const HOST_SCRIPT: &str = include_str!("../../../assets/hosts/host.sh");
/// Runs its arguments directly if the SSH user is root, and otherwise with `sudo`.
const AS_ROOT: &str = concat!(
    r#"[ "$(id -u)" = 0 ] || set -- sudo -n env SSH_CONNECTION="$SSH_CONNECTION" "$@"; "#,
    r#"exec "$@""#
);
const OPTIONS: &[&str] = &[
    // A password prompt would appear in the middle of the lab's screen.
    "BatchMode=yes",
    "ConnectTimeout=8",
    "ServerAliveInterval=2",
    "ServerAliveCountMax=4",
    // The shared connection ends by itself if this program is killed.
    "ControlMaster=auto",
    "ControlPersist=60",
    "ForwardAgent=no",
    "ForwardX11=no",
    "ClearAllForwardings=yes",
    "RemoteCommand=none",
    "EscapeChar=none",
    "LogLevel=ERROR",
];

/// One shared connection to each host of a hosts file. The connections close when this is dropped.
pub(super) struct Connections {
    hosts: Vec<Host>,
    config: Option<PathBuf>,
    /// The directory of the control sockets.
    sockets: Scratch,
}

impl Connections {
    pub fn new(file: &HostsFile) -> Result<Self, HostsError> {
        let (hosts, config) = (file.hosts.clone(), file.ssh_config.clone());
        Ok(Self { hosts, config, sockets: Scratch::new()? })
    }

    fn ssh(&self, host: &Host, flags: &[&str]) -> Command {
        let mut command = Command::new("ssh");
        if let Some(config) = &self.config {
            command.arg("-F").arg(config);
        }
        for option in OPTIONS {
            command.args(["-o", option]);
        }
        command.arg("-S").arg(self.sockets.path().join(&host.server));
        command.args(flags).args(["--", &host.destination]);
        command
    }

    /// Returns a command that runs `words` as root on `host`.
    pub fn command(&self, host: &Host, words: &[&str], terminal: bool) -> Command {
        let mut command = self.ssh(host, &[if terminal { "-tt" } else { "-T" }]);
        command.args(["sh", "-c", &quote(AS_ROOT), "sh"]);
        command.args(words.iter().map(|word| quote(word)));
        command
    }

    /// Runs an action of `host.sh` and returns its output.
    pub fn host_script(
        &self,
        host: &Host,
        words: &[&str],
        input: &[u8],
        limit: Duration,
    ) -> Result<String, HostsError> {
        let script = BASE64_STANDARD.encode(HOST_SCRIPT);
        let decode = ["bash", "-c", r#"eval "$(base64 -d <<<"$0")""#, &script];
        let command = self.command(host, &[&decode, words].concat(), false);
        let no_login = |why: &str| HostsError::no_login(host, why);
        let reply = capture(command, input, limit).map_err(|error| no_login(&error.to_string()))?;
        let stdout = String::from_utf8_lossy(&reply.stdout);
        // The script prints this line first, so its absence means that the script did not start.
        match (reply.status, stdout.split_once("terrarium-host\n")) {
            (process::UNREACHABLE, _) => Err(no_login(&reply.stderr)),
            (_, None) => Err(HostsError::not_root(host, &reply.stderr)),
            (0, Some((_, output))) => Ok(output.into()),
            (_, Some(_)) => Err(HostsError::failed(&host.label(), &reply.stderr)),
        }
    }
}

impl Drop for Connections {
    fn drop(&mut self) {
        in_parallel(&self.hosts, |host| {
            if self.sockets.path().join(&host.server).exists() {
                let _ = capture(self.ssh(host, &["-O", "exit"]), &[], Duration::from_secs(2));
            }
        });
    }
}
