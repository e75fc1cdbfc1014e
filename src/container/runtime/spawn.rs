//! Pid 1 and the holder of its other namespaces, made by the monitor. See the picture in [`super`].

use std::io::{PipeReader, PipeWriter, Read, Write};
use std::os::fd::OwnedFd;

use nix::sched::CloneFlags;
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::waitpid;
use nix::unistd::{self, Pid};

use super::super::rootfs_mounts::Plan;
use super::super::spec::Spec;
use super::store::ContainerDir;
use super::{Doing, Error, init_process, network};
use crate::sandbox::enter::open_pid;
use crate::sandbox::id_map::{Ids, in_namespaces};

pub struct Launch {
    pub place: ContainerDir,
    pub spec: Spec,
    pub plan: Plan,
}

pub struct Running {
    pub pid: Pid,
    /// A descriptor for it.
    pub process: OwnedFd,
    /// What held its namespaces until pid 1 did; ended when nobody waits for it any more.
    pub holder: Option<Holder>,
}

/// Makes the holder and pid 1.
pub fn spawn(launch: &Launch) -> Result<Running, Error> {
    let spec = &launch.spec;
    let holder = Holder::new(spec)?;
    network::outside(spec, holder.pid.as_raw())?;
    let (ours, theirs) = std::io::pipe().doing(|| "make a pipe")?;
    let spaces = CloneFlags::CLONE_NEWPID | CloneFlags::CLONE_NEWNS;
    let pid = in_namespaces(spaces, None, || pid_one(launch, &holder, theirs))?;
    match follow(pid, ours) {
        Ok(running) => Ok(Running { holder: Some(holder), ..running }),
        Err(error) => {
            end(pid);
            Err(error)
        }
    }
}

fn pid_one(launch: &Launch, holder: &Holder, mut line: PipeWriter) -> u8 {
    let error = init_process::become_container(&launch.spec, &launch.plan, &holder.process);
    let _ = line.write_all(error.to_string().as_bytes());
    1
}

/// The monitor's side of pid 1's beginning: the pipe closes without a word when pid 1 becomes the container's program.
fn follow(pid: Pid, mut line: PipeReader) -> Result<Running, Error> {
    let process = open_pid(pid.as_raw())?;
    let mut wrong = String::new();
    line.read_to_string(&mut wrong).doing(|| "listen to pid 1")?;
    if wrong.is_empty() {
        Ok(Running { pid, process, holder: None })
    } else {
        Err(Error::said(wrong))
    }
}

/// A process that only waits; its namespaces are the container's. Dropped, it ends.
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
