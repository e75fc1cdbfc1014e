//! Which packages a server or a container has, and how a container gets more.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::container::image::OWN_PATH;
use crate::container::packages::{self, Origin};
use crate::container::runtime::exec::PATH;
use crate::container::runtime::{host_programs, network, store};
use crate::container::wording::explain;
use crate::i18n::Message;

/// A directory in each container. It has one file per installed package, which lists the package's
/// commands.
const RECORDS: &str = "/var/lib/terrarium/packages";

/// The state of a package. The lists in the variants hold the package's commands.
pub(super) enum Availability {
    Installed(Vec<String>),
    Installable(Vec<String>),
    Unneeded,
    /// The package cannot be provided, for this reason.
    Missing(Message),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Installer {
    /// A server. Nothing needs to be installed on a server, because all available commands are
    /// already on its `PATH`.
    Server,
    Container,
}

impl Installer {
    pub fn here() -> Self {
        if host_programs::in_container() { Self::Container } else { Self::Server }
    }

    pub fn availability(self, name: &str) -> Availability {
        if !packages::is_name(name) {
            return Availability::Missing(Message::new("package-not-on-host"));
        }
        if name == "openssh-server" && !exists("sshd") {
            return Availability::Missing(Message::new("package-no-sshd"));
        }
        let known = packages::find(name);
        let origin = known.map_or(Origin::Host, |package| package.origin);
        let commands: Vec<String> = match known {
            Some(package) => package.commands().map(Into::into).collect(),
            None if exists(name) => vec![name.into()],
            None => host_programs::commands_of(name),
        };
        let missing = commands.iter().find(|command| !exists(command));
        match (origin, self, missing) {
            (Origin::Unneeded, ..) => Availability::Unneeded,
            // BusyBox has applets with some of these names, but they lack options that guides use.
            (Origin::BuiltIn, Self::Container, _) if !commands.iter().all(|c| is_linked(c)) => {
                Availability::Installable(commands)
            }
            (_, _, None) => Availability::Installed(commands),
            (Origin::ServerOnly, Self::Container, _) => {
                Availability::Missing(Message::new("package-server-only"))
            }
            (_, Self::Container, _) => from_host(name),
            (_, Self::Server, Some(command)) if known.is_some() => {
                Availability::Missing(explain("package-lacks-command", command))
            }
            (_, Self::Server, _) => Availability::Missing(Message::new("package-not-on-host")),
        }
    }

    /// Does what a real package's installation script would do on a server.
    pub fn configure(self, name: &str) {
        if self == Self::Server && name.starts_with("lxc") {
            // Ignore errors, because `lxc-create` and `lxc-start` repeat these steps and report any
            // failure.
            let _ = (store::default_config(), network::create_default_bridge());
        }
    }

    /// Installs a package that is [`Availability::Installable`].
    pub fn install(self, name: &str) -> io::Result<()> {
        let mut added = Vec::new();
        match packages::find(name).filter(|package| package.origin == Origin::BuiltIn) {
            Some(package) => {
                for command in package.commands().filter(|command| !is_linked(command)) {
                    let path =
                        locate(command).unwrap_or_else(|| Path::new("/usr/sbin").join(command));
                    let _ = fs::remove_file(&path);
                    std::os::unix::fs::symlink(OWN_PATH, &path)?;
                    added.push(path.display().to_string());
                }
            }
            None => {
                added = host_programs::request(name, false)?;
                added.retain(|program| !Path::new(program).exists());
                host_programs::request(name, true)?;
                if !added.iter().all(|program| Path::new(program).exists()) {
                    return Err(io::ErrorKind::UnexpectedEof.into());
                }
            }
        }
        fs::create_dir_all(RECORDS)?;
        fs::write(Path::new(RECORDS).join(name), added.join("\n"))
    }

    /// Removes the commands that [`Installer::install`] added. Returns false if it added none.
    pub fn remove(self, name: &str) -> io::Result<bool> {
        let record = Path::new(RECORDS).join(name);
        if self == Self::Server || !packages::is_name(name) || !record.exists() {
            return Ok(false);
        }
        for path in fs::read_to_string(&record)?.lines().map(Path::new) {
            if path.symlink_metadata().is_ok() {
                fs::remove_file(path)?;
            }
        }
        fs::remove_file(record).map(|()| true)
    }
}

/// Asks the container's monitor whether the host has a package.
fn from_host(name: &str) -> Availability {
    let programs = match host_programs::request(name, false) {
        Ok(programs) if !programs.is_empty() => programs,
        Ok(_) => return Availability::Missing(Message::new("package-not-on-host")),
        Err(why) => return Availability::Missing(explain("package-failed", name).with("why", why)),
    };
    let file_name = |path: &String| path.rsplit('/').next().unwrap_or_default().to_string();
    let commands: Vec<String> = programs.iter().map(file_name).collect();
    if commands.iter().all(|command| exists(command)) {
        Availability::Installed(commands)
    } else {
        Availability::Installable(commands)
    }
}

/// Finds a command on the user's `PATH` or in the system directories.
fn locate(command: &str) -> Option<PathBuf> {
    let own = std::env::var("PATH").unwrap_or_default();
    let dirs = own.split(':').chain(PATH.split(':')).filter(|dir| dir.starts_with('/'));
    dirs.map(|dir| Path::new(dir).join(command)).find(|path| path.is_file())
}

fn exists(command: &str) -> bool {
    locate(command).is_some()
}

/// Returns true if a command in a container is a link to this program.
fn is_linked(command: &str) -> bool {
    locate(command)
        .and_then(|path| path.read_link().ok())
        .is_some_and(|to| to == Path::new(OWN_PATH))
}
