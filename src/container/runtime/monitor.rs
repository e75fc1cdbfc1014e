//! The monitor: one small process beside each running container.
//!
//! It is pid 1's parent, so it learns how pid 1 ended; it answers the `lxc-*` commands
//! on a Unix socket, and reports to the world what happens. When it is killed the kernel ends pid 1, and with
//! pid 1 everything in the container.

use std::fs;
use std::io;
use std::os::fd::AsFd;
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{Signal, kill};
use nix::sys::wait::waitpid;

use super::super::protocol::{Reply, Request, State, Status};
use super::super::{ContainerEvent, Room};
use super::client::Client;
use super::exec::code_of;
use super::spawn::{Launch, Running, spawn};
use super::store::ContainerDir;
use super::{Doing, Error, inspect};
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{read_frame, socket_path, write_frame};
use crate::world::{Reporter, What};

/// How often the processes are looked at while somebody watches.
const LOOK: Duration = Duration::from_millis(500);
/// While no process comes or goes in the world, only every so many looks are thorough.
const REST: u32 = 4;
/// How long a command may take to say what it wants.
const PATIENCE: Duration = Duration::from_millis(500);

/// Pid 1 ended by SIGHUP, or as if: a `reboot` in the container. Source: reboot(2).
const REBOOT: i32 = 129;

/// How long the last report may take.
const LAST_WORDS: Duration = Duration::from_millis(100);

pub struct Monitor {
    place: ContainerDir,
    listener: UnixListener,
    running: Running,
    status: Status,
    clients: Vec<Guest>,
    reporter: Reporter,
    everybody: Vec<i32>,
    turns: u32,
    room: Room,
}

/// A connected command, and what it holds until it goes.
struct Guest {
    stream: UnixStream,
    attached: Option<i32>,
}

impl Monitor {
    /// Starts the container and opens the socket.
    pub fn begin(launch: &Launch) -> Result<Self, Error> {
        let listener = listen(&launch.place)?;
        let begun = Self::with_listener(launch, listener);
        if begun.is_err() {
            let _ = fs::remove_file(launch.place.socket());
        }
        begun
    }

    fn with_listener(launch: &Launch, listener: UnixListener) -> Result<Self, Error> {
        let spec = &launch.spec;
        let running = spawn(launch)?;
        let status = Status {
            state: State::Running,
            pid: running.pid.as_raw(),
            addresses: spec.net.values().flat_map(|n| n.ipv4.clone()).collect(),
        };
        Ok(Self {
            place: launch.place.clone(),
            listener,
            running,
            status,
            clients: Vec::new(),
            reporter: Reporter::silent(&launch.place.name),
            everybody: Vec::new(),
            turns: 0,
            room: Room::default(),
        })
    }

    /// Watches until the container ends; gives pid 1's exit code.
    pub fn watch(mut self, launch: &Launch) -> i32 {
        drop(self.running.holder.take());
        self.introduce(launch);
        loop {
            while !self.turn(launch).unwrap_or(true) {}
            let code = waitpid(self.running.pid, None).map_or(1, code_of);
            if code != REBOOT || self.begin_again(launch).is_err() {
                self.end();
                return code;
            }
        }
    }

    fn begin_again(&mut self, launch: &Launch) -> Result<(), Error> {
        self.running = spawn(launch)?;
        drop(self.running.holder.take());
        self.status.pid = self.running.pid.as_raw();
        self.set_state(State::Running);
        Ok(())
    }

    /// Connects to the world and says what there is.
    fn introduce(&mut self, launch: &Launch) {
        let name = format!("container:{}", self.place.name);
        let introduction =
            Introduction { name, role: "container".into(), ..Introduction::default() };
        let answer =
            |question: Question| question.answer(Err("a container is asked by `lxc-info`".into()));
        if let Ok(reporter) = Reporter::connect(&socket_path(), introduction, answer) {
            self.reporter = reporter;
        }
        if self.reporter.is_watched() {
            self.look_at_room(launch);
        }
        self.set_state(State::Running);
    }

    /// Reports what the room is made of, when that has changed.
    fn look_at_room(&mut self, launch: &Launch) {
        let room = inspect::room(launch, &self.running);
        if room != self.room {
            self.room.clone_from(&room);
            self.report(ContainerEvent::Room(room));
        }
    }

    fn report(&self, happening: ContainerEvent) {
        self.reporter.report(None, What::Container(happening));
    }

    fn set_state(&mut self, state: State) {
        self.status.state = state;
        let pid = if state == State::Stopped { 0 } else { self.running.pid.as_raw() };
        self.report(ContainerEvent::State { state: state.word().into(), pid });
    }

    /// Waits for one thing and does it; `true` when pid 1 has ended.
    fn turn(&mut self, launch: &Launch) -> io::Result<bool> {
        let ready = self.wait()?;
        if ready.ended {
            return Ok(true);
        }
        for at in ready.clients.into_iter().rev() {
            self.serve(at);
        }
        if ready.knocked {
            self.welcome();
        }
        if self.reporter.is_watched() {
            self.look(launch);
        }
        Ok(false)
    }

    fn wait(&self) -> io::Result<Ready> {
        let on = |fd| PollFd::new(fd, PollFlags::POLLIN);
        let mut fds = vec![on(self.running.process.as_fd()), on(self.listener.as_fd())];
        fds.extend(self.clients.iter().map(|c| on(c.stream.as_fd())));
        let patience = if self.reporter.is_watched() { LOOK } else { Duration::from_secs(3600) };
        let timeout = PollTimeout::try_from(patience).unwrap_or(PollTimeout::MAX);
        match poll(&mut fds, timeout) {
            Ok(_) => {}
            Err(nix::errno::Errno::EINTR) => return Ok(Ready::default()),
            Err(e) => return Err(e.into()),
        }
        let any = |at: usize| fds[at].any().unwrap_or(false);
        Ok(Ready {
            ended: any(0),
            knocked: any(1),
            clients: (0..self.clients.len()).filter(|i| any(2 + i)).collect(),
        })
    }

    fn welcome(&mut self) {
        let Ok((stream, _)) = self.listener.accept() else { return };
        let _ = stream.set_read_timeout(Some(PATIENCE));
        let _ = stream.set_write_timeout(Some(PATIENCE));
        self.clients.push(Guest { stream, attached: None });
        self.serve(self.clients.len() - 1);
    }

    /// Answers the next request of a client; one that has gone has left the container.
    fn serve(&mut self, at: usize) {
        let asked = read_frame::<Request>(&mut self.clients[at].stream);
        let answered = match asked {
            Ok(request) => {
                let reply =
                    self.reply(at, request).unwrap_or_else(|e| Reply::Refused(e.to_string()));
                write_frame(&mut self.clients[at].stream, &reply)
            }
            Err(e) => Err(e),
        };
        if answered.is_err() {
            let gone = self.clients.swap_remove(at);
            gone.attached
                .into_iter()
                .for_each(|pid| self.report(ContainerEvent::Detached { pid, code: 137 }));
        }
    }

    fn reply(&mut self, at: usize, request: Request) -> Result<Reply, Error> {
        match request {
            Request::Status => return Ok(Reply::Status(self.status.clone())),
            Request::Halt => {
                kill(self.running.pid, Signal::SIGPWR).doing(|| "ask pid 1 to end")?;
                self.set_state(State::Stopping);
            }
            Request::Kill => {
                kill(self.running.pid, Signal::SIGKILL).doing(|| "kill pid 1")?;
                self.set_state(State::Stopping);
            }
            Request::Attached { pid, command } => {
                self.clients[at].attached = Some(pid);
                self.report(ContainerEvent::Attached { pid, command });
            }
            Request::Detached { pid, code } => {
                self.clients[at].attached = None;
                self.report(ContainerEvent::Detached { pid, code });
            }
        }
        Ok(Reply::Done)
    }

    /// Looks at the room again where a process came or went: who mounts something is one.
    fn look(&mut self, launch: &Launch) {
        self.turns += 1;
        let all = inspect::everybody();
        if all == self.everybody && !self.turns.is_multiple_of(REST) {
            return;
        }
        self.everybody = all;
        self.look_at_room(launch);
    }

    fn end(&mut self) {
        self.set_state(State::Stopped);
        let _ = fs::remove_file(self.place.socket());
        self.reporter.flush(LAST_WORDS);
        self.clients.clear();
    }
}

/// What can be done now.
#[derive(Default)]
struct Ready {
    ended: bool,
    knocked: bool,
    clients: Vec<usize>,
}

/// Opens the socket, taking the place of one whose monitor is gone.
fn listen(place: &ContainerDir) -> Result<UnixListener, Error> {
    let path = place.socket();
    if let Some(folder) = path.parent() {
        fs::DirBuilder::new()
            .recursive(true)
            .mode(0o711)
            .create(folder)
            .doing(|| format!("make {}", folder.display()))?;
    }
    if matches!(Client::connect(place), Ok(Some(_))) {
        return Err(Error::said("Container is already running"));
    }
    let _ = fs::remove_file(&path);
    UnixListener::bind(&path).doing(|| format!("open the socket {}", path.display()))
}
