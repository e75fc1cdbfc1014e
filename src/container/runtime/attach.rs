//! Running a command in a running container, as `lxc-attach` does.
//!
//! The process uses a pidfd of the container's init to enter all of init's namespaces at once. If
//! the user is at a terminal, the process opens a new terminal in the container's own `/dev/pts`.
//! Then it forks, because entering a pid namespace takes effect only for child processes. The child
//! drops the same capabilities as init and executes the command.

use std::fs::{self, File};
use std::io::{self, IsTerminal};
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::path::Path;

use nix::pty::openpty;
use nix::sched::{CloneFlags, setns};
use nix::sys::prctl;
use nix::sys::wait::waitpid;
use nix::unistd::{self, ForkResult, Pid, fork};

use super::super::protocol::{Request, Status};
use super::client::Client;
use super::confine::{become_user, bound_processes};
use super::exec::{self, Environment, PATH, become_program, code_of, code_of_failure};
use super::terminal::{self, Relay};
use super::{Doing, Error, sys};
use crate::sandbox::enter::open_pid;
use crate::sandbox::inherited::stand_on;

/// Environment variables that describe the server. They are not passed into a container, where they
/// would make Terrarium's commands behave as if they ran on the server.
const SERVER_VARIABLES: &[&str] =
    &["TERRARIUM_SERVER", "TERRARIUM_ROOT", "TERRARIUM_LOOPBACK", "TERRARIUM_KEEPER"];

/// Runs a command in the container with the default options. Returns its exit code.
pub fn run(command: &[String], client: &mut Client, status: &Status) -> Result<i32, Error> {
    Attach { command: command.to_vec(), ..Attach::default() }.run(client, status)
}

/// A command and the options for attaching it.
#[derive(Debug, Default)]
pub(crate) struct Attach {
    /// The program and its arguments. If this is empty, the user's shell is run.
    pub command: Vec<String>,
    /// The user and group id.
    pub ids: (u32, u32),
    /// If set, only these variables are inherited.
    pub inherit_only: Option<Vec<String>>,
    /// Additional variables.
    pub variables: Environment,
    /// Whether to keep the capabilities that the container's config drops.
    pub elevated: bool,
    /// If set, only these namespaces are entered.
    pub namespaces: Option<CloneFlags>,
    /// A file that receives a copy of the terminal's output.
    pub log: Option<File>,
}

impl Attach {
    /// Runs the command. Returns its exit code.
    pub fn run(self, client: &mut Client, status: &Status) -> Result<i32, Error> {
        let process = open_pid(status.pid)?;
        let directory = std::env::current_dir().ok();
        let namespaces = own_namespaces(status.pid) & self.namespaces.unwrap_or(CloneFlags::all());
        prctl::set_dumpable(false).doing(|| "prctl(PR_SET_DUMPABLE)")?;
        if !namespaces.is_empty() {
            setns(&process, namespaces).doing(|| "setns")?;
        }
        let (master, slave) = open_terminal()?.unzip();
        // SAFETY: this process has one thread.
        if let ForkResult::Parent { child } = unsafe { fork() }.doing(|| "fork")? {
            return self.follow(client, child, master);
        }
        if namespaces.contains(CloneFlags::CLONE_NEWUSER) {
            bound_processes();
        }
        let error = match self.confine(status, slave.as_ref(), directory.as_deref()) {
            Ok(()) => self.execute(status),
            Err(error) => error,
        };
        eprintln!("lxc-attach: {error}");
        std::process::exit(code_of_failure(&error))
    }

    /// Runs in the parent process: reports the command, relays its terminal, and waits for it to
    /// exit.
    fn follow(
        self,
        client: &mut Client,
        child: Pid,
        master: Option<OwnedFd>,
    ) -> Result<i32, Error> {
        let command = if self.command.is_empty() { vec!["shell".into()] } else { self.command };
        let is_reported = std::env::var_os(crate::world::UNSEEN).is_none();
        let mut report = |request| drop(is_reported.then(|| client.tell(&request)));
        report(Request::Attached { pid: child.as_raw(), command });
        if let Some(master) = master {
            let process = open_pid(child.as_raw())?;
            let relay = Relay { log: self.log, ..Relay::default() };
            relay.run(&master, process.as_fd()).doing(|| "pty")?;
        } else {
            exec::ignore_keyboard_signals();
        }
        let code = code_of(waitpid(child, None).doing(|| "waitpid")?);
        report(Request::Detached { pid: child.as_raw(), code });
        Ok(code)
    }

    fn confine(
        &self,
        status: &Status,
        slave: Option<&OwnedFd>,
        directory: Option<&Path>,
    ) -> Result<(), Error> {
        if let Some(slave) = slave {
            unistd::setsid().doing(|| "setsid")?;
            // SAFETY: the call takes no pointers.
            unsafe { libc::ioctl(slave.as_raw_fd(), libc::TIOCSCTTY, 0) };
            stand_on(slave).doing(|| "dup2")?;
        }
        let configured = if self.elevated { 0 } else { status.dropped_capabilities };
        sys::drop_more_capabilities(configured).doing(|| "lxc.cap.drop")?;
        become_user(self.ids)?;
        if directory.is_none_or(|path| unistd::chdir(path).is_err()) {
            unistd::chdir("/").doing(|| "chdir /")?;
        }
        Ok(())
    }

    fn execute(&self, status: &Status) -> Error {
        let passwd = fs::read_to_string("/etc/passwd").unwrap_or_default();
        let (home, shell) = home_and_shell(&passwd, self.ids.0);
        let shell = [if Path::new(shell).exists() { shell } else { "/bin/sh" }.to_string()];
        let command = if self.command.is_empty() { &shell[..] } else { &self.command };
        become_program(command, &self.environment(status, home))
    }

    fn environment(&self, status: &Status, home: &str) -> Environment {
        let is_inherited = |name: &String| match &self.inherit_only {
            Some(names) => names.contains(name) || name == crate::world::UNSEEN,
            // An image has no locales, so bash would print warnings if the `LC_*` variables were
            // set.
            None => !name.starts_with("LC_") && !SERVER_VARIABLES.contains(&name.as_str()),
        };
        let all = std::env::vars_os();
        let all = all.filter_map(|(k, v)| Some((k.into_string().ok()?, v.into_string().ok()?)));
        let mut environment: Environment = all.filter(|(name, _)| is_inherited(name)).collect();
        let path = environment.iter().find(|(name, _)| name == "PATH");
        let path = path.map_or_else(|| PATH.into(), |(_, path)| with_system_folders(path));
        let mut own = vec![("PATH", path.as_str()), ("HOME", home), ("container", "lxc")];
        if self.inherit_only.is_none() {
            own.push(("LANG", "C.UTF-8"));
            // Terrarium's commands inside the container should use the user's language too.
            own.push(("TERRARIUM_LANGUAGE", crate::i18n::Texts::of_environment().tag()));
        }
        environment.extend(own.into_iter().map(|(name, value)| (name.into(), value.into())));
        environment.extend(status.environment.iter().chain(&self.variables).cloned());
        environment
    }
}

/// Returns the namespaces that the container does not share with this process. Shared namespaces
/// must be left out, because the kernel refuses to enter them from inside the container's user
/// namespace.
fn own_namespaces(pid: i32) -> CloneFlags {
    let id = |whose: &str, kind: &str| fs::read_link(format!("/proc/{whose}/ns/{kind}")).ok();
    let optional = [("net", CloneFlags::CLONE_NEWNET), ("cgroup", CloneFlags::CLONE_NEWCGROUP)];
    let differs = |(kind, _): &(&str, CloneFlags)| id("self", kind) != id(&pid.to_string(), kind);
    let always = CloneFlags::CLONE_NEWUSER
        | CloneFlags::CLONE_NEWNS
        | CloneFlags::CLONE_NEWPID
        | CloneFlags::CLONE_NEWUTS
        | CloneFlags::CLONE_NEWIPC;
    optional.into_iter().filter(differs).fold(always, |all, (_, flag)| all | flag)
}

/// Opens a terminal in the container if the user is at a terminal. Returns the new terminal's
/// master and slave.
fn open_terminal() -> Result<Option<(OwnedFd, OwnedFd)>, Error> {
    if !(io::stdin().is_terminal() && io::stdout().is_terminal()) {
        return Ok(None);
    }
    let ends = openpty(None, None).doing(|| "openpty")?;
    terminal::copy_size(io::stdin().as_fd(), ends.master.as_fd());
    Ok(Some((ends.master, ends.slave)))
}

/// Appends the container's program directories to a search path that lacks them.
fn with_system_folders(path: &str) -> String {
    let missing = PATH.split(':').filter(|folder| !path.split(':').any(|p| p == *folder));
    std::iter::once(path).chain(missing).collect::<Vec<_>>().join(":")
}

/// Looks up a user's home directory and shell in the text of `/etc/passwd`.
fn home_and_shell(passwd: &str, uid: u32) -> (&str, &str) {
    let mut entries = passwd.lines().map(|line| line.split(':').collect::<Vec<_>>());
    let found = entries.find(|fields| fields.get(2) == Some(&uid.to_string().as_str()));
    found.map_or(("/", ""), |f| (f.get(5).copied().unwrap_or("/"), f.get(6).copied().unwrap_or("")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_users_path_is_kept_and_the_containers_directories_are_added() {
        assert_eq!(with_system_folders(PATH), PATH);
        assert_eq!(
            with_system_folders("/opt/bin:/bin"),
            "/opt/bin:/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin"
        );
    }

    #[test]
    fn home_and_shell_come_from_the_containers_passwd() {
        let passwd = "web:x:33:33::/srv:/bin/sh\nroot:x:0:0:root:/root:/bin/bash\n";
        assert_eq!(home_and_shell(passwd, 0), ("/root", "/bin/bash"));
        assert_eq!(home_and_shell(passwd, 33), ("/srv", "/bin/sh"));
        assert_eq!(home_and_shell("", 0), ("/", ""));
    }
}
