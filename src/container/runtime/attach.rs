//! Entering a running container: `lxc-attach`.
//!
//! We enter every namespace of pid 1 at once by its pidfd, open a terminal of the container's own `/dev/pts` if the person
//! sits at one, and fork: only the child is *in* the container (a pid namespace is entered by being born there). It drops
//! what pid 1 dropped, and becomes the command. Its exit code is ours.

use std::fs;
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
use super::exec::{Environment, PATH, become_program, code_of, code_of_failure};
use super::init_process::{become_root, bound_processes};
use super::{Doing, Error, sys, terminal};
use crate::sandbox::enter::open_pid;
use crate::sandbox::inherited::stand_on;

/// Every namespace that a container has. Its view of control groups it has in common with the world on a kernel without such views.
fn spaces(pid: i32) -> CloneFlags {
    let groups = |whose: &str| fs::read_link(format!("/proc/{whose}/ns/cgroup")).ok();
    let all = CloneFlags::CLONE_NEWUSER
        | CloneFlags::CLONE_NEWNS
        | CloneFlags::CLONE_NEWPID
        | CloneFlags::CLONE_NEWUTS;
    let all = all | CloneFlags::CLONE_NEWIPC | CloneFlags::CLONE_NEWNET;
    if groups("self") == groups(&pid.to_string()) { all } else { all | CloneFlags::CLONE_NEWCGROUP }
}

/// Runs the command in the container; gives its exit code.
pub fn run(command: &[String], client: &mut Client, status: &Status) -> Result<i32, Error> {
    let process = open_pid(status.pid)?;
    let here = std::env::current_dir().ok();
    prctl::set_dumpable(false).doing(|| "close this process to others")?;
    setns(&process, spaces(status.pid)).doing(|| "enter the container's namespaces")?;
    let terminal = open_terminal()?;
    // SAFETY: this process has one thread.
    let child = match unsafe { fork() }.doing(|| "fork")? {
        ForkResult::Child => child_of(command, terminal.as_ref().map(|t| &t.1), here.as_deref()),
        ForkResult::Parent { child } => child,
    };
    follow(command, client, child, terminal.map(|t| t.0))
}

/// The parent: tells the monitor, passes the terminal through, waits.
fn follow(
    command: &[String],
    client: &mut Client,
    child: Pid,
    master: Option<OwnedFd>,
) -> Result<i32, Error> {
    let command = if command.is_empty() { vec!["shell".into()] } else { command.to_vec() };
    let unseen = std::env::var_os(crate::world::UNSEEN).is_some();
    let mut tell = |what| {
        if !unseen {
            drop(client.tell(&what))
        }
    };
    tell(Request::Attached { pid: child.as_raw(), command });
    if let Some(master) = master {
        let process = open_pid(child.as_raw())?;
        let done = terminal::pass_through(&master, process.as_fd());
        done.doing(|| "pass the terminal through")?;
    } else {
        ignore_keyboard_signals();
    }
    let code = code_of(waitpid(child, None).doing(|| "wait for the command")?);
    tell(Request::Detached { pid: child.as_raw(), code });
    Ok(code)
}

fn child_of(command: &[String], slave: Option<&OwnedFd>, here: Option<&Path>) -> ! {
    let error = match prepare(command, slave, here) {
        Ok((command, environment)) => become_program(&command, &environment),
        Err(error) => error,
    };
    eprintln!("lxc-attach: {error}");
    std::process::exit(code_of_failure(&error))
}

fn prepare(
    command: &[String],
    slave: Option<&OwnedFd>,
    here: Option<&Path>,
) -> Result<(Vec<String>, Environment), Error> {
    if let Some(slave) = slave {
        unistd::setsid().doing(|| "begin a session")?;
        // SAFETY: no memory is handed over.
        unsafe { libc::ioctl(slave.as_raw_fd(), libc::TIOCSCTTY, 0) };
        stand_on(slave).doing(|| "take the terminal")?;
    }
    bound_processes();
    sys::drop_capabilities().doing(|| "drop capabilities")?;
    become_root()?;
    if here.is_none_or(|path| unistd::chdir(path).is_err()) {
        unistd::chdir("/").doing(|| "enter /")?;
    }
    let passwd = fs::read_to_string("/etc/passwd").unwrap_or_default();
    let (home, shell) = entry(&passwd);
    let shell = if !shell.is_empty() && Path::new(shell).exists() { shell } else { "/bin/sh" };
    let command = if command.is_empty() { vec![shell.into()] } else { command.to_vec() };
    Ok((command, environment(home)))
}

fn environment(home: &str) -> Environment {
    let path =
        std::env::var("PATH").map_or_else(|_| PATH.into(), |path| with_system_folders(&path));
    // An image has no other language; bash would complain.
    let own = [
        ("PATH", path),
        ("HOME", home.into()),
        ("container", "lxc".into()),
        ("LANG", "C.UTF-8".into()),
    ];
    let kept = std::env::vars().filter(|(name, _)| !name.starts_with("LC_"));
    kept.chain(own.map(|(name, value)| (name.into(), value))).collect()
}

/// A terminal in the container, when the person sits at one; both ends.
fn open_terminal() -> Result<Option<(OwnedFd, OwnedFd)>, Error> {
    if !(io::stdin().is_terminal() && io::stdout().is_terminal()) {
        return Ok(None);
    }
    let ends = openpty(None, None).doing(|| "open a terminal in the container")?;
    terminal::copy_size(io::stdin().as_fd(), ends.master.as_fd());
    Ok(Some((ends.master, ends.slave)))
}

/// A search path that has the folders where a container's programs are.
fn with_system_folders(path: &str) -> String {
    let missing = PATH.split(':').filter(|folder| !path.split(':').any(|p| p == *folder));
    std::iter::once(path).chain(missing).collect::<Vec<_>>().join(":")
}

/// Root's home and shell in `/etc/passwd`.
fn entry(passwd: &str) -> (&str, &str) {
    let fields = passwd.lines().map(|line| line.split(':').collect::<Vec<_>>());
    let found = fields.into_iter().find(|f| f.get(2) == Some(&"0"));
    found.map_or(("/", ""), |f| (f.get(5).copied().unwrap_or("/"), f.get(6).copied().unwrap_or("")))
}

/// Ctrl-C and Ctrl-\ are for the command; we wait for what it makes of them.
fn ignore_keyboard_signals() {
    use nix::sys::signal::{SigHandler, Signal, signal};
    for number in [Signal::SIGINT, Signal::SIGQUIT] {
        // SAFETY: ignoring runs no code of ours.
        let _ = unsafe { signal(number, SigHandler::SigIgn) };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A person's search path is kept, and the container's own folders are always in it.
    #[test]
    fn programs_are_found() {
        assert_eq!(with_system_folders(PATH), PATH);
        assert_eq!(
            with_system_folders("/opt/bin:/bin"),
            "/opt/bin:/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin"
        );
    }

    /// Home and shell are those of the container's own passwd.
    #[test]
    fn the_containers_own_root() {
        let passwd = "web:x:33:33::/srv:/bin/sh\nroot:x:0:0:root:/root:/bin/bash\n";
        assert_eq!((entry(passwd), entry("")), (("/root", "/bin/bash"), ("/", "")));
    }
}
