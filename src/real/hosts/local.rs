//! Machines on this computer (`--real`). The work is done by `assets/hosts/local.sh`.

use std::fs;
use std::io::{BufRead, BufReader};
use std::net::IpAddr;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;

use parking_lot::Mutex;

use super::process::{Scratch, contents, memory_file};
use super::{HostsError, Needs, SCRIPTS, START_LIMIT};

const LOCAL_SCRIPT: (&str, &str) = ("local.sh", include_str!("../../../assets/hosts/local.sh"));
/// The directories in which a machine looks for programs.
const PATH: [&str; 6] =
    ["/usr/local/bin", "/usr/local/sbin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Returns the address of the server with this number.
pub(super) fn address(number: u8) -> IpAddr {
    [10, 77, 0, number].into()
}

/// The process whose namespaces contain all the machines. It exits when its standard input closes.
pub(super) struct Hub {
    supervisor: Mutex<Child>,
    pid: u32,
}

impl Hub {
    pub fn start(needs: &Needs) -> Result<Self, HostsError> {
        if !nix::unistd::geteuid().is_root() {
            return Err(HostsError::NeedsRoot);
        }
        let is_missing = |name: &str| !PATH.iter().any(|dir| Path::new(dir).join(name).exists());
        needs.check_programs("server1", "localhost", is_missing)?;

        let scripts = Scratch::new()?;
        for (name, text) in SCRIPTS.into_iter().chain([LOCAL_SCRIPT]) {
            fs::write(scripts.path().join(name), text)?;
        }
        let errors = memory_file()?;
        let mut supervisor = Command::new("bash")
            .arg(scripts.path().join(LOCAL_SCRIPT.0))
            .args(["serve", &needs.servers.to_string()])
            .env_clear()
            .env("PATH", PATH.join(":"))
            .env("ENGINES", needs.engine_names())
            .current_dir("/")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(errors.try_clone()?)
            .spawn()?;

        let (sender, receiver) = mpsc::channel();
        let stdout = supervisor.stdout.take().expect("standard output is piped");
        std::thread::spawn(move || sender.send(BufReader::new(stdout).lines().next()));
        let line = receiver.recv_timeout(START_LIMIT).ok().flatten().and_then(Result::ok);
        match line.and_then(|line| line.strip_prefix("ready ")?.parse().ok()) {
            Some(pid) => Ok(Self { supervisor: Mutex::new(supervisor), pid }),
            None => {
                // Waiting closes the hub's standard input. The hub may be stuck, so do not block.
                std::thread::spawn(move || supervisor.wait());
                let why = String::from_utf8_lossy(&contents(&errors)?).into_owned();
                Err(HostsError::cannot_start("localhost", &why))
            }
        }
    }

    pub fn machine_script(&self, words: &[&str]) -> Command {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.pid.to_string(), "--mount", "--pid", "--net"]);
        command.args(["bash", "/run/terrarium-real/machine.sh"]).args(words);
        command
    }

    /// Closes the hub's standard input and waits until the machines are gone.
    pub fn close(&self) {
        let _ = self.supervisor.lock().wait();
    }
}
