//! The outer stage: from the host into the world.
//!
//! [`open`] forks the launcher and waits until the world's keeper listens. Two lines tie them together. On the pipe `ready` its stages
//! write why they failed, or `ready`. Of the socket pair `alive` the opener holds one end, and the guard and init see that end close.
//! A pipe would not do: whoever is inside can open its other end again by way of `/proc`, and outlive the opener.
//!
//! The launcher stays as the *guard*, in the host's namespaces. When the opener ends, in whatever way, it gives the world a moment to
//! write down what it knows, ends it, and removes what it leaves on the host: the folder of a world made for one command, and root's
//! control group. Killed itself, it takes the world along, and the opener cleans up; only when both are killed something is left, on
//! disk alone, and the next start heals it.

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
    is_host_root, machines, own_exe, private_root::Root, world_folder::Place,
};

#[derive(Debug, Clone)]
pub struct Spec {
    /// The world's place; claimed by the opener.
    pub place: Place,
    /// The seed of everything random in the world.
    pub seed: u64,
    /// The host's folder that stays writable at its own path.
    pub work: Option<PathBuf>,
    /// Folders of the host that can be read, at their own paths.
    pub see: Vec<PathBuf>,
}

/// A world that runs. It ends when this is dropped, or when the process that holds it ends in any way.
#[derive(Debug)]
pub struct Opened {
    launcher: Pid,
    /// None where it runs on the host itself, without namespaces.
    alive: Option<OwnedFd>,
    pub place: Place,
}

/// Opens a world and waits until its keeper listens.
pub fn open(spec: &Spec) -> Result<Opened> {
    // SAFETY: this process has one thread. In the shell of a world on the machine itself this names that one's keeper.
    unsafe { std::env::remove_var("TERRARIUM_KEEPER") };
    let pair = socketpair(AddressFamily::Unix, SockType::Stream, None, SockFlag::SOCK_CLOEXEC);
    let (alive_inside, alive) = pair.when(|| "making a socket pair")?;
    let (ready, ready_inside) = pipe_pair()?;
    let launcher = in_child(|| {
        launch(spec, [&alive_inside, &ready_inside].map(AsRawFd::as_raw_fd)).unwrap_or(5)
    })?;
    drop((alive_inside, ready_inside));
    wait_ready(spec, launcher, Some(alive), ready)
}

/// Opens a world where namespaces are refused: its keeper and nodes run on the host itself, on loopback addresses of their
/// own (`loopback`, three bytes), and end with this process. Raft labs need no more.
#[allow(clippy::zombie_processes, reason = "it is waited for by its number")]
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

/// Reads on `ready` what became of a world.
fn wait_ready(
    spec: &Spec,
    launcher: Pid,
    alive: Option<OwnedFd>,
    ready: OwnedFd,
) -> Result<Opened> {
    let opened = Opened { launcher, alive, place: spec.place.clone() };
    let mut said = String::new();
    File::from(ready).read_to_string(&mut said).when(|| "waiting for the world")?;
    match said.lines().next() {
        Some("ready") => Ok(opened),
        Some(reason) => Err(Error::new("opening the world", reason)),
        None => Err(Error::new(
            "opening the world",
            "it ended before it was ready; see `terrarium doctor`",
        )),
    }
}

impl Opened {
    /// Whether the world still lives; its keeper may have been killed.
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
        cgroup::remove(&self.place.name); // the guard has done it, unless it was killed
    }
}

fn pipe_pair() -> Result<(OwnedFd, OwnedFd)> {
    unistd::pipe2(nix::fcntl::OFlag::O_CLOEXEC).when(|| "making a pipe")
}

/// Tells the opener why there is no world.
fn tell(ready: RawFd, error: &Error) {
    // SAFETY: the opener made this descriptor for us.
    let _ =
        unistd::write(unsafe { BorrowedFd::borrow_raw(ready) }, format!("{error}\n").as_bytes());
}

/// How long the world may take to end by itself when its opener is gone; a little more than its init takes.
const MOMENT: u16 = 1000;

/// Starts the world and guards it until it ends; gives its exit code. Of the world's ends of the two lines, `alive` is hung up once the
/// opener is gone; `ready` is the world's alone.
fn launch(spec: &Spec, [alive, ready]: [RawFd; 2]) -> Result<u8> {
    let _ = setsid();
    SigSet::all().thread_unblock().when(|| "hearing signals")?;
    inherited::keep_only([alive, ready]).when(|| "closing what was inherited")?;
    prctl::set_pdeathsig(None::<Signal>).when(|| "outliving the opener")?;
    let world = outer_stage(spec, [alive, ready]).inspect_err(|error| tell(ready, error))?;
    // SAFETY: the opener made this descriptor for us, and we keep it as long as we run.
    let alive = unsafe { BorrowedFd::borrow_raw(alive) };
    let watched = unistd::close(ready)
        .when(|| "leaving the pipe to the world")
        .and_then(|()| watch(world, alive));
    let code = code_of(world);
    cgroup::remove(&spec.place.name);
    if spec.place.is_passing() {
        let _ = spec.place.remove();
    }
    watched.map(|()| code)
}

/// Waits until the world ends, or the opener: then ends the world after a moment.
fn watch(world: Pid, alive: BorrowedFd<'_>) -> Result<()> {
    let ends = enter::open_pid(world.as_raw())?;
    let ended = || PollFd::new(ends.as_fd(), PollFlags::POLLIN);
    wait_for(&mut [ended(), PollFd::new(alive, PollFlags::empty())], PollTimeout::NONE)?;
    wait_for(&mut [ended()], PollTimeout::from(MOMENT))?;
    let _ = kill(world, Signal::SIGKILL); // still a child of ours, so nobody else has its number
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

/// How many processes a world may have: a fork bomb inside stays inside. The kernel (≥ 5.14) counts by user namespace.
const PROCESSES: u64 = 4096;

fn outer_stage(spec: &Spec, lines: [RawFd; 2]) -> Result<Pid> {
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
        inner_stage(spec, lines, socket)
    };
    let outer = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWPID;
    id_map::in_namespaces(outer, (!is_host_root()).then_some(Ids::Outer), || {
        build().inspect_err(|error| tell(lines[1], error)).unwrap_or(5)
    })
}

fn inner_stage(spec: &Spec, lines: [RawFd; 2], socket: OwnedFd) -> Result<u8> {
    let inner = CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWPID | CloneFlags::CLONE_NEWNET;
    let mut inner = inner | CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC;
    // Whoever owns a cgroup namespace may mount its groups and end all that is in them. An ordinary user's world has no groups of
    // its own: it lives in the login's, so it gets no such namespace, and can make none.
    if is_host_root() {
        inner |= CloneFlags::CLONE_NEWCGROUP
    } else {
        cgroup::forbid()?
    }
    let ids = if is_host_root() { Ids::Nobodys } else { Ids::Same };
    let begin = || init::become_init(&spec.place.name, spec.seed, lines, &socket);
    let init = || begin().inspect_err(|error| tell(lines[1], error)).unwrap_or(5);
    let init = id_map::in_namespaces(inner, Some(ids), init)?;
    // SAFETY: from here on only the world needs these.
    drop((unsafe { lines.map(|line| OwnedFd::from_raw_fd(line)) }, socket));
    Ok(code_of(init))
}
