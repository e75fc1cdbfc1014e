//! The monitor: one small process for each running container.
//!
//! It is the parent of the container's init, so it learns how init ended. It holds the terminals,
//! answers the `lxc-*` commands on a Unix socket, and reports events to the world. If the monitor
//! is killed, the kernel kills init, which ends every process in the container.

use std::fs;
use std::io;
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::wait::waitpid;

use super::super::protocol::{Reply, Request, State, Status};
use super::super::{ContainerEvent, Details, FileSystems};
use super::cgroup::Cgroups;
use super::client::Client;
use super::consoles::Consoles;
use super::exec::code_of;
use super::init_process::configured_environment;
use super::spawn::{Launch, Running, spawn};
use super::store::ContainerDir;
use super::{Doing, Error, freeze, helper_mounts, hooks, host_programs};
use super::{inspect, network, rootfs, sys};
use crate::i18n::Message;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{read_frame, socket_path, write_frame};
use crate::world::{Reporter, What};

/// How often the container is checked for changes while a keeper is connected.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How often the container is inspected while no process in the world starts or ends.
const IDLE_INTERVAL: Duration = Duration::from_secs(2);
/// How long a client may take to send a request or to accept a reply.
const CLIENT_TIMEOUT: Duration = Duration::from_millis(500);
/// How long the monitor waits for its last events to reach the keeper.
const FLUSH_TIMEOUT: Duration = Duration::from_millis(100);
/// The exit code of an init that was killed by SIGHUP. The kernel reports this signal when a
/// container calls reboot(2).
const REBOOT: i32 = 129;

pub struct Monitor {
    listener: UnixListener,
    running: Running,
    consoles: Consoles,
    status: Status,
    clients: Vec<Connection>,
    reporter: Reporter,
    reported: Reported,
}

/// A connected `lxc-*` command, and the resources that it holds until it disconnects.
struct Connection {
    stream: UnixStream,
    attached: Option<i32>,
    terminal: Option<usize>,
}

/// The container's last reported state, and the time at which the monitor last checked it.
#[derive(Default)]
struct Reported {
    mounts: FileSystems,
    mounts_check: Check,
    details: Details,
    details_check: Check,
}

/// The time of a check, and the world's processes at that time.
#[derive(Default)]
struct Check {
    at: Option<Instant>,
    world_pids: Vec<i32>,
}

impl Check {
    fn is_older_than(&self, age: Duration) -> bool {
        self.at.is_none_or(|at| at.elapsed() >= age)
    }

    /// Returns true, and records the time, if the check is due. Checks are less frequent while the
    /// world's set of processes stays the same, because a change to a container usually involves
    /// starting a process.
    fn begin(&mut self, world_pids: &[i32]) -> bool {
        let is_due = self.world_pids != world_pids || self.is_older_than(IDLE_INTERVAL);
        if is_due {
            *self = Self { at: Some(Instant::now()), world_pids: world_pids.into() };
        }
        is_due
    }
}

/// The descriptors that are ready.
#[derive(Default)]
struct Ready {
    init: bool,
    listener: bool,
    packages: bool,
    terminals: Vec<usize>,
    clients: Vec<usize>,
}

impl Monitor {
    /// Opens the socket and starts the container.
    pub fn begin(launch: &Launch) -> Result<Self, Error> {
        let listener = listen(&launch.place)?;
        let started = boot(launch).inspect_err(|_| drop(fs::remove_file(launch.place.socket())));
        let (running, consoles, status) = started?;
        let (reporter, reported) = (Reporter::silent(&launch.place.name), Reported::default());
        Ok(Self { listener, running, consoles, status, clients: Vec::new(), reporter, reported })
    }

    /// Treats `stream` as a client that has requested the console.
    pub(super) fn give_console(&mut self, stream: UnixStream) {
        self.clients.push(Connection { stream, attached: None, terminal: None });
        let _ = self.give_terminal(self.clients.len() - 1, Some(0));
    }

    /// Serves the container until it stops. Returns the exit code of init.
    pub fn watch(mut self, launch: &Launch) -> i32 {
        self.connect_to_keeper(&launch.place);
        loop {
            drop(self.running.holder.take());
            self.inspect(launch);
            self.set_state(State::Running);
            while !self.serve_once(launch).unwrap_or(true) {}
            let code = waitpid(self.running.pid, None).map_or(1, code_of);
            network::remove_named_links(&launch.spec);
            let reboots = code == REBOOT && !launch.style.under_small_init;
            if !reboots || self.status.state == State::Stopping || self.reboot(launch).is_err() {
                self.finish(launch, code);
                return code;
            }
        }
    }

    fn reboot(&mut self, launch: &Launch) -> Result<(), Error> {
        self.clients.retain(|client| client.terminal.is_none());
        (self.running, self.consoles, self.status) = boot(launch)?;
        self.reported = Reported::default();
        Ok(())
    }

    fn connect_to_keeper(&mut self, place: &ContainerDir) {
        let name = format!("container:{}", place.name);
        let introduction =
            Introduction { name, role: "container".into(), ..Introduction::default() };
        let refuse = |question: Question| {
            question.answer(Err(Message::new("container-use-lxc-info").to_string()));
        };
        if let Ok(reporter) = Reporter::connect(&socket_path(), introduction, refuse) {
            self.reporter = reporter;
        }
    }

    fn report(&self, event: ContainerEvent) {
        self.reporter.report(None, What::Container(event));
    }

    fn set_state(&mut self, state: State) {
        self.status.state = state;
        let pid = if state == State::Stopped { 0 } else { self.running.pid.as_raw() };
        self.report(ContainerEvent::State { state: state.word().into(), pid });
    }

    /// Reports changes to the container's mounts and processes. The processes are not listed again
    /// for every request, because listing them costs more than listing the mounts.
    fn inspect(&mut self, launch: &Launch) {
        if !self.reporter.is_watched() {
            return;
        }
        let pids = inspect::everybody();
        if self.reported.mounts_check.begin(&pids) {
            let mounts = inspect::room(launch, &self.running);
            if mounts != std::mem::replace(&mut self.reported.mounts, mounts.clone()) {
                self.report(ContainerEvent::Room(mounts));
            }
        }
        let check = &mut self.reported.details_check;
        if check.is_older_than(POLL_INTERVAL) && check.begin(&pids) {
            let details = inspect::details(&launch.spec, self.status.pid);
            if details != std::mem::replace(&mut self.reported.details, details.clone()) {
                self.report(ContainerEvent::Inspected(details));
            }
        }
    }

    /// Waits for activity and handles it. Returns true when init has ended.
    fn serve_once(&mut self, launch: &Launch) -> io::Result<bool> {
        let ready = self.wait()?;
        ready.terminals.iter().for_each(|number| self.consoles.drain(*number));
        // Inspecting the container takes time. Postpone it if there is console output, or a new
        // connection that is about to send a request.
        let is_quiet = ready.terminals.is_empty() && !ready.listener;
        if ready.init {
            // Init has ended, but keep serving until the console's remaining output has been
            // written to the log.
            return Ok(ready.terminals.is_empty());
        }
        for index in ready.clients.into_iter().rev() {
            self.serve(index);
        }
        if ready.listener {
            self.accept();
        }
        if let Some(listener) = self.running.packages.take_if(|_| ready.packages) {
            std::thread::spawn(move || host_programs::serve(&listener));
        }
        if is_quiet || self.reported.mounts_check.is_older_than(POLL_INTERVAL) {
            self.inspect(launch);
        }
        Ok(false)
    }

    fn wait(&self) -> io::Result<Ready> {
        let (numbers, masters): (Vec<_>, Vec<_>) = self.consoles.unattended().unzip();
        let mut fds = vec![self.running.process.as_fd(), self.listener.as_fd()];
        fds.extend(masters);
        fds.extend(self.clients.iter().map(|client| client.stream.as_fd()));
        fds.extend(self.running.packages.as_ref().map(AsFd::as_fd));
        let mut fds: Vec<_> =
            fds.into_iter().map(|fd| PollFd::new(fd, PollFlags::POLLIN)).collect();
        let interval = PollTimeout::try_from(POLL_INTERVAL).unwrap_or(PollTimeout::MAX);
        match poll(&mut fds, if self.reporter.is_watched() { interval } else { PollTimeout::NONE })
        {
            Err(Errno::EINTR) => return Ok(Ready::default()),
            result => result?,
        };
        // The results are consumed in the order in which the descriptors were added.
        let mut results = fds.iter().map(PollFd::revents).map(|e| e.unwrap_or(PollFlags::empty()));
        let mut next = |wanted| results.next().is_some_and(|events| events.intersects(wanted));
        let any = PollFlags::all();
        Ok(Ready {
            init: next(any),
            listener: next(any),
            terminals: numbers.into_iter().filter(|_| next(PollFlags::POLLIN)).collect(),
            clients: (0..self.clients.len()).filter(|_| next(any)).collect(),
            packages: next(any),
        })
    }

    fn accept(&mut self) {
        let Ok((stream, _)) = self.listener.accept() else { return };
        let _ = stream.set_read_timeout(Some(CLIENT_TIMEOUT));
        let _ = stream.set_write_timeout(Some(CLIENT_TIMEOUT));
        self.clients.push(Connection { stream, attached: None, terminal: None });
    }

    /// Answers a client's next request. If the client has disconnected, releases its resources
    /// instead.
    fn serve(&mut self, index: usize) {
        let answered = read_frame(&mut self.clients[index].stream).and_then(|request| {
            if let Request::Terminal(wanted) = request {
                return self.give_terminal(index, wanted);
            }
            let reply =
                self.reply(index, request).unwrap_or_else(|e| Reply::Refused(e.to_string()));
            write_frame(&mut self.clients[index].stream, &reply)
        });
        if answered.is_err() {
            let gone = self.clients.swap_remove(index);
            if let Some(number) = gone.terminal {
                self.consoles.release(number);
            }
            if let Some(pid) = gone.attached {
                self.report(ContainerEvent::Detached { pid, code: 137 });
            }
        }
    }

    fn reply(&mut self, index: usize, request: Request) -> Result<Reply, Error> {
        match request {
            Request::Status => return Ok(Reply::Status(self.status.clone())),
            Request::Halt => self.stop(self.status.halt_signal)?,
            Request::Kill => self.stop(libc::SIGKILL)?,
            Request::Freeze if self.status.state == State::Running => {
                freeze::freeze(self.status.pid);
                self.set_state(State::Frozen);
            }
            Request::Unfreeze if self.status.state == State::Frozen => {
                freeze::thaw(self.status.pid);
                self.set_state(State::Running);
            }
            Request::Attached { pid, command } => {
                self.clients[index].attached = Some(pid);
                self.report(ContainerEvent::Attached { pid, command });
            }
            Request::Detached { pid, code } => {
                self.clients[index].attached = None;
                self.report(ContainerEvent::Detached { pid, code });
            }
            Request::Freeze | Request::Unfreeze | Request::Terminal(_) => {}
        }
        Ok(Reply::Done)
    }

    fn stop(&mut self, signal: i32) -> Result<(), Error> {
        if self.status.state == State::Frozen {
            freeze::thaw(self.status.pid);
        }
        // SAFETY: the call takes no pointers. `nix` has no type for real-time signals.
        Errno::result(unsafe { libc::kill(self.status.pid, signal) }).doing(|| "kill")?;
        self.set_state(State::Stopping);
        Ok(())
    }

    fn give_terminal(&mut self, index: usize, wanted: Option<usize>) -> io::Result<()> {
        let client = &mut self.clients[index];
        match self.consoles.take(wanted) {
            Err(why) => write_frame(&mut client.stream, &Reply::Refused(why.to_string())),
            Ok((number, master, backlog)) => {
                client.terminal = Some(number);
                write_frame(&mut client.stream, &Reply::Terminal { number, backlog })?;
                Ok(sys::send_fds(&client.stream, 0, &[master.as_raw_fd()])?)
            }
        }
    }

    /// Cleans up after init has ended. Clients stay connected until the cleanup is complete, so
    /// `lxc-stop` returns only when the container can be started again.
    fn finish(self, launch: &Launch, code: i32) {
        let Launch { place, spec, .. } = launch;
        Cgroups::of(place).remove();
        helper_mounts::release(place, Some(spec));
        self.report(ContainerEvent::State { state: State::Stopped.word().into(), pid: 0 });
        let _ = launch.pidfile.as_ref().map(fs::remove_file);
        let _ = fs::remove_file(place.socket());
        // Ignore a failure of the hook, because no `lxc-*` command is left to report it to.
        let _ = hooks::run("post-stop", spec, Some(&place.config_path()), None);
        if spec.ephemeral && rootfs::destroy(place).is_ok() {
            self.report(ContainerEvent::Destroyed);
        }
        self.reporter.flush(FLUSH_TIMEOUT);
        for mut client in self.clients.into_iter().filter(|client| client.terminal == Some(0)) {
            let _ = write_frame(&mut client.stream, &Reply::Ended(code));
        }
    }
}

/// Starts init, for the first time or after a reboot.
fn boot(launch: &Launch) -> Result<(Running, Consoles, Status), Error> {
    let spec = &launch.spec;
    let open = |path| fs::File::options().create(true).append(true).open(path).at(path);
    let log = spec.console_log.as_ref().map(open).transpose()?;
    let mut running = spawn(launch)?;
    let consoles = Consoles::new(std::mem::take(&mut running.terminals), log);
    let status = Status {
        state: State::Running,
        pid: running.pid.as_raw(),
        addresses: inspect::addresses(spec),
        links: running.links.clone(),
        halt_signal: spec.halt_signal.unwrap_or(libc::SIGPWR),
        dropped_capabilities: spec.dropped_capabilities(),
        environment: configured_environment(spec),
    };
    Ok((running, consoles, status))
}

/// Opens the monitor's socket, replacing one that a killed monitor has left.
fn listen(place: &ContainerDir) -> Result<UnixListener, Error> {
    let path = place.socket();
    if let Some(folder) = path.parent() {
        fs::DirBuilder::new().recursive(true).mode(0o711).create(folder).at(folder)?;
    }
    if matches!(Client::connect(place), Ok(Some(_))) {
        return Err(Error::said("Container is already running"));
    }
    let _ = fs::remove_file(&path);
    UnixListener::bind(&path).at(&path)
}
