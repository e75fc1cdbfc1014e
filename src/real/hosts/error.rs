//! The errors of machines and hosts. A `host` field holds the host's name for messages.

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::{fmt, io};

use super::file::Host;
use crate::files::FileError;
use crate::i18n::Message;

/// Why a script gave no result. A script that exits with an error status is not a `RunError`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RunError {
    /// The server did not reply, so it is unknown whether the script ran.
    Unreachable {
        server: String,
        why: String,
    },
    /// The server killed the script at its time limit.
    TimedOut {
        server: String,
    },
    NoSuchServer(String),
}

/// Why machines could not be started, changed or removed.
#[derive(Debug)]
pub(crate) enum HostsError {
    File(FileError),
    NoFile(PathBuf),
    BadLine { path: PathBuf, number: u64, problem: Message },
    NotListed { path: PathBuf, server: String },
    NeedsRoot,
    NoLogin { host: String, destination: String, why: String },
    NotRoot { host: String, why: String },
    Missing { host: String, programs: Vec<&'static str>, packages: Vec<&'static str> },
    InUse { host: String, owner: String, path: PathBuf },
    HasVolumes { host: String, volumes: String },
    HasPool { host: String },
    NoBridge { host: String },
    PortInUse { host: String, port: u16 },
    NoAddress { host: String, usable: Vec<Ipv4Addr> },
    SameHost { first: String, second: String, address: Ipv4Addr },
    NoRoute { from: String, to: String },
    Declined,
    CannotStart { host: String, why: String },
    Failed { host: String, why: String },
    NotCleaned { why: Box<HostsError>, path: PathBuf },
    Run(RunError),
    Io(io::Error),
    Both(Box<HostsError>, Box<HostsError>),
}

/// Returns the last lines that another computer printed, as one line without control characters.
fn summary(output: &str) -> String {
    let lines: Vec<&str> = output.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let text = lines[lines.len().saturating_sub(3)..].join("; ");
    let text: String = text.chars().filter(|c| !c.is_control()).take(400).collect();
    if text.is_empty() { Message::new("hosts-no-reply").to_string() } else { text }
}

impl RunError {
    pub(super) fn unreachable(server: &str, why: &str) -> Self {
        Self::Unreachable { server: server.into(), why: summary(why) }
    }

    pub fn message(&self) -> Message {
        match self {
            Self::Unreachable { server, why } => {
                Message::new("hosts-unreachable").with("server", server).with("why", why)
            }
            Self::TimedOut { server } => Message::new("hosts-timed-out").with("server", server),
            Self::NoSuchServer(name) => Message::new("hosts-no-such-server").with("server", name),
        }
    }
}

impl HostsError {
    pub(super) fn no_login(host: &Host, why: &str) -> Self {
        let destination = host.destination.clone();
        Self::NoLogin { host: host.label(), destination, why: summary(why) }
    }

    pub(super) fn not_root(host: &Host, why: &str) -> Self {
        Self::NotRoot { host: host.label(), why: summary(why) }
    }

    pub(super) fn in_use(host: &Host, owner: &str, path: &Path) -> Self {
        Self::InUse { host: host.label(), owner: summary(owner), path: path.into() }
    }

    pub(super) fn has_volumes(host: &Host, volumes: &[&str]) -> Self {
        Self::HasVolumes { host: host.label(), volumes: summary(&volumes.join(", ")) }
    }

    pub(super) fn cannot_start(host: &str, why: &str) -> Self {
        Self::CannotStart { host: host.into(), why: summary(why) }
    }

    pub(super) fn failed(host: &str, why: &str) -> Self {
        Self::Failed { host: host.into(), why: summary(why) }
    }

    /// Returns all the values, or one error that contains all the errors.
    pub(super) fn collect<T>(results: Vec<Result<T, Self>>) -> Result<Vec<T>, Self> {
        let (mut values, mut errors) = (Vec::new(), Vec::new());
        for result in results {
            match result {
                Ok(value) => values.push(value),
                Err(error) => errors.push(error),
            }
        }
        errors.into_iter().reduce(|a, b| Self::Both(a.into(), b.into())).map_or(Ok(values), Err)
    }

    pub fn message(&self) -> Message {
        let about = |id, host| Message::new(id).with("host", host);
        match self {
            Self::File(error) => error.message(),
            Self::NoFile(path) => Message::new("hosts-no-file").with("path", path.display()),
            Self::BadLine { path, number, problem } => Message::new("hosts-bad-line")
                .with("path", path.display())
                .with("line", number)
                .nested("problem", problem.clone()),
            Self::NotListed { path, server } => {
                Message::new("hosts-not-listed").with("path", path.display()).with("server", server)
            }
            Self::NeedsRoot => Message::new("hosts-needs-root"),
            Self::NoLogin { host, destination, why } => {
                about("hosts-no-login", host).with("destination", destination).with("why", why)
            }
            Self::NotRoot { host, why } => about("hosts-not-root", host).with("why", why),
            Self::Missing { host, programs, packages } => about("hosts-missing", host)
                .with("programs", programs.join(", "))
                .with("packages", packages.join(" ")),
            Self::InUse { host, owner, path } => {
                about("hosts-in-use", host).with("owner", owner).with("path", path.display())
            }
            Self::HasVolumes { host, volumes } => {
                about("hosts-has-volumes", host).with("volumes", volumes)
            }
            Self::HasPool { host } => about("hosts-has-pool", host),
            Self::NoBridge { host } => about("hosts-no-bridge", host),
            Self::PortInUse { host, port } => about("hosts-port-in-use", host).with("port", port),
            Self::NoAddress { host, usable } => {
                let usable: Vec<String> = usable.iter().map(Ipv4Addr::to_string).collect();
                about("hosts-no-address", host).with("usable", usable.join(", "))
            }
            Self::SameHost { first, second, address } => Message::new("hosts-same-host")
                .with("first", first)
                .with("second", second)
                .with("address", address),
            Self::NoRoute { from, to } => {
                Message::new("hosts-no-route").with("from", from).with("to", to)
            }
            Self::Declined => Message::new("hosts-declined"),
            Self::CannotStart { host, why } => about("hosts-cannot-start", host).with("why", why),
            Self::Failed { host, why } => about("hosts-failed", host).with("why", why),
            Self::NotCleaned { why, path } => Message::new("hosts-not-cleaned")
                .nested("why", why.message())
                .with("path", path.display()),
            Self::Run(error) => error.message(),
            Self::Io(error) => Message::new("hosts-io").with("why", error),
            Self::Both(first, second) => Message::new("hosts-both")
                .nested("first", first.message())
                .nested("second", second.message()),
        }
    }
}

impl From<RunError> for HostsError {
    fn from(error: RunError) -> Self {
        Self::Run(error)
    }
}

impl From<io::Error> for HostsError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

impl fmt::Display for RunError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

impl fmt::Display for HostsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

impl std::error::Error for RunError {}
impl std::error::Error for HostsError {}
