//! The outer stage: starts a world from the host.
//!
//! [`open`] forks the launcher and waits until the world's keeper is listening. The process that
//! calls `open` is the *opener*. Two channels connect the opener to the world:
//!
//! * On the pipe `ready`, the starting world writes either the word `ready` or the reason why it
//!   failed to start.
//! * The opener holds one end of the socket pair `alive`, and the guard and init watch for that end
//!   to close. A pipe would not work here: a process in the world could reopen the opener's end
//!   through `/proc` and keep the world alive.
//!
//! The launcher stays in the host's namespaces as the *guard*. When the opener exits for any
//! reason, the guard gives the world a moment to flush its journal and then kills the world. The
//! guard also removes the folder of a temporary world and, if root opened the world, its cgroup. If
//! the guard is killed, the world dies with it and the opener cleans up. If the guard and the
//! opener are both killed, only files remain, and the next start removes them.

use std::fs::File;
use std::io::Read;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sched::CloneFlags;
use nix::sys::prctl;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::socket::{AddressFamily, SockFlag, SockType, socketpair};
use nix::sys::stat::{Mode, umask};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{self, Pid, setsid};

use super::{
    Error, Result, While, cgroup, code_of, enter, id_map, id_map::Ids, in_child, inherited, init,
    is_host_root, machines, old_layout, own_exe, private_root::Root, world_folder::Place,
};
use crate::i18n::Message;

#[derive(Debug, Clone)]
pub struct Spec {
    /// The world's folder, which the opener has locked.
    pub place: Place,
    /// The seed of everything random in the world.
    pub seed: u64,
    /// The host folder that the world can write to. It has the same path inside the world.
    pub work: Option<PathBuf>,
    /// Host folders that the world can read. They have the same paths inside the world.
    pub see: Vec<PathBuf>,
}

/// A running world. It ends when this value is dropped or when the owning process exits.
#[derive(Debug)]
pub struct Opened {
    launcher: Pid,
    /// `None` if the world runs directly on the host, without namespaces.
    alive: Option<OwnedFd>,
    pub place: Place,
}

/// Opens a world and waits until its keeper listens.
pub fn open(spec: &Spec) -> Result<Opened> {
    // SAFETY: this process has one thread. The variable must be removed because, if we were started
    // from the shell of a world without namespaces, it refers to that other world's keeper.
    unsafe { std::env::remove_var("TERRARIUM_KEEPER") };
    old_layout::upgrade(&spec.place)?;
    let pair = socketpair(AddressFamily::Unix, SockType::Stream, None, SockFlag::SOCK_CLOEXEC);
    let (alive_inside, alive) = pair.when(|| "creating a socket pair")?;
    let (ready, ready_inside) = pipe_pair()?;
    let launcher = in_child(|| {
        launch(spec, [&alive_inside, &ready_inside].map(AsRawFd::as_raw_fd)).unwrap_or(5)
    })?;
    drop((alive_inside, ready_inside));
    wait_ready(spec, launcher, Some(alive), ready)
}

/// Opens a world without namespaces, for a host that refuses them. Such a world is enough for the
/// Raft labs.
///
/// The keeper and the nodes run directly on the host and end with this process. `loopback` is the
/// first three bytes of their addresses.
#[allow(clippy::zombie_processes, reason = "the child is reaped by its PID")]
pub fn open_on_host(spec: &Spec, loopback: &str) -> Result<Opened> {
    let (ready, ready_inside) = pipe_pair()?;
    let own = spec.place.on_host()?;
    let socket = spec.place.make_socket()?;
    let mut command = Command::new(own_exe()?);
    command.arg0("terrarium").args(["keeper", &spec.place.name, &spec.seed.to_string()]);
    command
        .args([&ready_inside, &socket].map(|fd| fd.as_raw_fd().to_string()))
        .arg(own)
        .process_group(0);
    command.env(machines::LOOPBACK, loopback).env("TERRARIUM_KEEPER", spec.place.socket());
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let inherit = [ready_inside.as_raw_fd(), socket.as_raw_fd()];
    // SAFETY: only async-signal-safe calls between fork and exec.
    unsafe {
        command.pre_exec(move || {
            SigSet::all().thread_unblock()?;
            prctl::set_pdeathsig(Signal::SIGKILL)?;
            inherited::close_the_rest()?;
            inherit.iter().try_for_each(|fd| inherited::keep_on_exec(*fd))
        });
    }
    let keeper = command.spawn().when(|| "starting the world")?;
    drop((ready_inside, socket));
    wait_ready(spec, Pid::from_raw(keeper.id().cast_signed()), None, ready)
}

/// Reads the pipe `ready` to learn whether the world has started.
fn wait_ready(
    spec: &Spec,
    launcher: Pid,
    alive: Option<OwnedFd>,
    ready: OwnedFd,
) -> Result<Opened> {
    let opened = Opened { launcher, alive, place: spec.place.clone() };
    let mut reply = String::new();
    File::from(ready).read_to_string(&mut reply).when(|| "waiting for the world")?;
    match reply.lines().next() {
        Some("ready") => Ok(opened),
        Some(reason) => Err(Error::new(Message::new("sandbox-cannot-open").to_string(), reason)),
        None => Err(Error::new(
            Message::new("sandbox-cannot-open").to_string(),
            Message::new("sandbox-ended-early"),
        )),
    }
}

impl Opened {
    /// Returns true if the world is still running. It ends early if its keeper is killed.
    pub fn is_alive(&mut self) -> bool {
        waitpid(self.launcher, Some(WaitPidFlag::WNOHANG)) == Ok(WaitStatus::StillAlive)
    }
}

impl Drop for Opened {
    fn drop(&mut self) {
        if self.alive.take().is_none() {
            let _ = kill(self.launcher, Signal::SIGTERM);
        }
        code_of(self.launcher);
        cgroup::remove(&self.place.name); // needed only if the guard was killed
    }
}

fn pipe_pair() -> Result<(OwnedFd, OwnedFd)> {
    unistd::pipe2(nix::fcntl::OFlag::O_CLOEXEC).when(|| "creating a pipe")
}

/// Reports to the opener why the world could not start.
fn report_failure(ready: RawFd, error: &Error) {
    // SAFETY: the opener made this descriptor for us.
    let _ =
        unistd::write(unsafe { BorrowedFd::borrow_raw(ready) }, format!("{error}\n").as_bytes());
}

/// How long the world may take to exit after its opener has exited, in milliseconds. This is longer
/// than the time that init waits for the keeper.
const EXIT_GRACE_MS: u16 = 1000;

/// Starts the world, guards it until it ends, and returns its exit code.
///
/// `alive` and `ready` are the world's ends of the two channels. The guard keeps only `alive`.
fn launch(spec: &Spec, [alive, ready]: [RawFd; 2]) -> Result<u8> {
    let _ = setsid();
    SigSet::all().thread_unblock().when(|| "unblocking signals")?;
    inherited::keep_only([alive, ready]).when(|| "closing inherited descriptors")?;
    prctl::set_pdeathsig(None::<Signal>).when(|| "clearing the parent-death signal")?;
    let world =
        outer_stage(spec, [alive, ready]).inspect_err(|error| report_failure(ready, error))?;
    // SAFETY: the opener made this descriptor for us, and we never close it.
    let alive = unsafe { BorrowedFd::borrow_raw(alive) };
    let watched =
        unistd::close(ready).when(|| "closing the status pipe").and_then(|()| watch(world, alive));
    let code = code_of(world);
    cgroup::remove(&spec.place.name);
    if spec.place.is_passing() {
        let _ = spec.place.remove();
    }
    watched.map(|()| code)
}

/// Waits until the world or the opener exits. If the opener exits first, kills the world after a
/// short grace period.
fn watch(world: Pid, alive: BorrowedFd<'_>) -> Result<()> {
    let ends = enter::open_pid(world.as_raw())?;
    let ended = || PollFd::new(ends.as_fd(), PollFlags::POLLIN);
    wait_for(&mut [ended(), PollFd::new(alive, PollFlags::empty())], PollTimeout::NONE)?;
    wait_for(&mut [ended()], PollTimeout::from(EXIT_GRACE_MS))?;
    let _ = kill(world, Signal::SIGKILL); // not reaped yet, so its PID cannot have been reused
    Ok(())
}

fn wait_for(fds: &mut [PollFd<'_>], at_most: PollTimeout) -> Result<()> {
    loop {
        match poll(fds, at_most) {
            Err(Errno::EINTR) => {}
            done => return done.map(drop).when(|| "watching the world"),
        }
    }
}

/// The maximum number of processes in a world. The limit stops a fork bomb. Linux 5.14 and later
/// count processes per user namespace.
const PROCESSES: u64 = 4096;

fn outer_stage(spec: &Spec, channels: [RawFd; 2]) -> Result<Pid> {
    let Spec { place, work, see, .. } = spec;
    umask(Mode::from_bits_truncate(0o022));
    let owner = is_host_root().then(id_map::nobodys).transpose()?;
    let build = || {
        if is_host_root() {
            cgroup::bound(&place.name, PROCESSES);
        } else {
            let (_, hard) =
                getrlimit(Resource::RLIMIT_NPROC).when(|| "reading the limit of processes")?;
            let most = PROCESSES.min(hard);
            setrlimit(Resource::RLIMIT_NPROC, most, most)
                .when(|| "limiting the world's processes")?;
        }
        place.remember_work(work.as_deref())?;
        let socket = Root { place, work: work.as_deref(), see, owner: owner.as_ref() }.enter()?;
        inner_stage(spec, channels, socket)
    };
    let outer = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWPID;
    id_map::in_namespaces(outer, (!is_host_root()).then_some(Ids::Outer), || {
        build().inspect_err(|error| report_failure(channels[1], error)).unwrap_or(5)
    })
}

fn inner_stage(spec: &Spec, channels: [RawFd; 2], socket: OwnedFd) -> Result<u8> {
    let inner = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWPID | CloneFlags::CLONE_NEWNET;
    let mut inner = inner | CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC;
    // The owner of a cgroup namespace may mount its cgroups and kill everything in them. An
    // ordinary user's world runs in the cgroups of the login session. To protect that session, such
    // a world gets no cgroup namespace and is not allowed to create one.
    if is_host_root() {
        inner |= CloneFlags::CLONE_NEWCGROUP
    } else {
        cgroup::forbid()?
    }
    let ids = if is_host_root() { Ids::Nobodys } else { Ids::Same };
    let begin = || init::become_init(&spec.place.name, spec.seed, channels, &socket);
    let init = || begin().inspect_err(|error| report_failure(channels[1], error)).unwrap_or(5);
    let init = id_map::in_namespaces(inner, Some(ids), init)?;
    // SAFETY: from here on, only the inner stage uses these descriptors.
    drop((unsafe { channels.map(|fd| OwnedFd::from_raw_fd(fd)) }, socket));
    Ok(code_of(init))
}
