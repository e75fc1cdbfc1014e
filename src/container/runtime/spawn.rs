//! Creates the monitor's two children: PID 1, and the holder process that keeps the container's
//! user, uts, ipc and network namespaces alive. See the diagram in [`super`].

use std::io::{Read, Write};
use std::os::fd::OwnedFd;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::PathBuf;

use nix::sched::CloneFlags;
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::waitpid;
use nix::unistd::{self, Pid};

use super::super::rootfs_mounts::Plan;
use super::super::spec::Spec;
use super::cgroup::Cgroups;
use super::init_process::{self, READY, READY_WITH_PACKAGES, Style};
use super::store::ContainerDir;
use super::{Doing, Error, hooks, network, sys};
use crate::i18n::Message;
use crate::sandbox::enter::open_pid;
use crate::sandbox::id_map::{Ids, in_namespaces};

/// Everything that is needed to start a container.
pub struct Launch {
    pub place: ContainerDir,
    pub spec: Spec,
    pub plan: Plan,
    pub style: Style,
    /// The file that holds the process id of PID 1 while the container runs.
    pub pidfile: Option<PathBuf>,
}

/// A container whose init is running.
pub struct Running {
    pub pid: Pid,
    /// A pidfd of init.
    pub process: OwnedFd,
    /// The holder process. It is no longer needed once init keeps the namespaces alive, so the
    /// monitor kills the holder after replying to `lxc-start`.
    pub holder: Option<Holder>,
    /// The names of the host ends of the veth pairs.
    pub(super) links: Vec<String>,
    /// The master and slave of the console, and then those of each numbered terminal.
    pub(super) terminals: Vec<OwnedFd>,
    /// The socket on which the container's package manager asks for host programs.
    pub(super) packages: Option<UnixListener>,
}

/// Creates the holder and PID 1. Returns when PID 1 has executed the container's program.
pub fn spawn(launch: &Launch) -> Result<Running, Error> {
    let spec = &launch.spec;
    let holder = Holder::new(spec)?;
    network::outside(spec, holder.pid.as_raw())?;
    let (ours, theirs) = UnixStream::pair().doing(|| "socketpair")?;
    let spaces = CloneFlags::CLONE_NEWPID | CloneFlags::CLONE_NEWNS;
    let pid = in_namespaces(spaces, None, || pid_one(launch, &holder, theirs))?;
    follow(launch, pid, &ours, holder).inspect_err(|_| {
        end(pid);
        network::remove_named_links(spec);
    })
}

fn pid_one(launch: &Launch, holder: &Holder, mut monitor: UnixStream) -> u8 {
    let Launch { spec, plan, style, .. } = launch;
    let error = init_process::become_monitored(spec, plan, &holder.process, &monitor, *style);
    let _ = monitor.write_all(error.to_string().as_bytes());
    1
}

/// Runs the monitor's side of the start. PID 1 first sends its terminals and waits. Later, PID 1
/// calls exec, which closes its end of the socket. If PID 1 fails at either point, it sends an
/// error message instead.
fn follow(
    launch: &Launch,
    pid: Pid,
    mut init: &UnixStream,
    holder: Holder,
) -> Result<Running, Error> {
    let process = open_pid(pid.as_raw())?;
    let (first, mut terminals) = sys::receive_fds(init).doing(|| "recvmsg")?;
    let mut error = Vec::new();
    let mut packages = None;
    match first.ok_or_else(|| Message::new("container-init-vanished"))? {
        ready @ (READY | READY_WITH_PACKAGES) => {
            packages = terminals.pop_if(|_| ready == READY_WITH_PACKAGES).map(UnixListener::from);
            prepare_host(launch, pid.as_raw())?;
            init.write_all(&[0]).doing(|| "PID 1")?;
        }
        byte => error.push(byte),
    }
    init.read_to_end(&mut error).doing(|| "PID 1")?;
    if !error.is_empty() {
        return Err(Error::said(String::from_utf8_lossy(&error)));
    }
    let links = network::links(&launch.spec, holder.pid.as_raw());
    Ok(Running { pid, process, holder: Some(holder), links, terminals, packages })
}

/// Sets up the cgroups, writes the pid file and runs the `start-host` hooks. These steps need the
/// id of PID 1, and must happen before init runs.
fn prepare_host(launch: &Launch, pid: i32) -> Result<(), Error> {
    if !launch.spec.cgroup.is_empty() {
        let cgroups = Cgroups::of(&launch.place);
        cgroups.create(&[pid]);
        for (file, value) in &launch.spec.cgroup {
            cgroups.set(file, value)?;
        }
    }
    if let Some(path) = &launch.pidfile {
        std::fs::write(path, format!("{pid}\n")).at(path)?;
    }
    hooks::run("start-host", &launch.spec, Some(&launch.place.config_path()), Some(pid))
}

/// An idle process that owns the container's user, uts, ipc and network namespaces. Dropping the
/// value kills it.
pub struct Holder {
    pid: Pid,
    process: OwnedFd,
}

impl Holder {
    fn new(spec: &Spec) -> Result<Self, Error> {
        let network =
            if spec.shares_network() { CloneFlags::empty() } else { CloneFlags::CLONE_NEWNET };
        let spaces = CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC | network;
        let pid = in_namespaces(spaces, Some(Ids::Same), || {
            loop {
                unistd::pause();
            }
        })?;
        Ok(Self { pid, process: open_pid(pid.as_raw())? })
    }
}

impl Drop for Holder {
    fn drop(&mut self) {
        end(self.pid);
    }
}

fn end(child: Pid) {
    let _ = kill(child, Signal::SIGKILL);
    let _ = waitpid(child, None);
}
