//! The supervisor: the outermost process of `terrarium`. It owns the labs' worlds and starts the
//! screen.
//!
//! The screen is a separate client process. If it crashes, the supervisor restores the terminal and
//! restarts it, and the worlds keep running. If the supervisor ends for any reason, its worlds end
//! too.
//!
//! The screen sends requests over a socket pair to open or reset a lab's world. Worlds are opened
//! on the main thread, because a world dies with the thread that opened it.

use std::collections::HashMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::IsTerminal;
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitCode, ExitStatus};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::Flock;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::termios::tcgetattr;
use nix::unistd::Pid;

use super::doctor::explain;
use super::fail;
use crate::i18n::Message;
use crate::lab::Course;
use crate::own_node::adapter::Setup;
use crate::sandbox::{
    Error, Result, While, enter, inherited, launch, machines, own_exe, probe, world_folder,
    world_folder::Place,
};
use crate::settings::Settings;
use crate::tui::host::{Entrance, Reply, Request};
use crate::world::OWN_NODE_WORLD;
use crate::world::wire::{read_frame, write_frame};

/// A screen that crashes within this time of starting is not restarted.
const TOO_SOON: Duration = Duration::from_secs(2);
/// How long to wait for a world that is shutting down.
const SHUTDOWN_WAIT: Duration = Duration::from_secs(3);

/// Returns the name of a lab's world.
pub fn world_of(lab: &str) -> String {
    if watched_node(lab).is_some() { OWN_NODE_WORLD.into() } else { format!("lab-{lab}") }
}

/// Returns the student's Raft node if `terrarium raft watch` is running it instead of the
/// playground.
fn watched_node(lab: &str) -> Option<Setup> {
    Setup::of_environment().filter(|_| lab == crate::tui::playground::ID)
}

fn is_real_only(lab: &str) -> bool {
    Course::of_environment().is_ok_and(|course| course.lab(lab).is_some_and(|it| it.is_real_only))
}

/// Runs the supervisor and passes `args` to the screen. With `loopback`, Raft labs may run directly
/// on the host if namespaces are unavailable.
pub fn main(args: &[OsString], loopback: bool) -> ExitCode {
    if !std::io::stdin().is_terminal() || !std::io::stdout().is_terminal() {
        return fail("", &Message::new("screen-needs-terminal"), 2);
    }
    // Print any warning about the settings now, before the screen takes over the terminal.
    Settings::load();
    match (Supervisor { worlds: HashMap::new(), loopback }).run(args) {
        Ok(code) => ExitCode::from(code),
        Err(error) => fail("", &error, 5),
    }
}

/// The supervisor's state: the open worlds, by lab id.
struct Supervisor {
    worlds: HashMap<String, OpenWorld>,
    loopback: bool,
}

/// An open world. Dropping this closes it.
struct OpenWorld {
    opened: launch::Opened,
    _lock: Flock<File>,
    _folder: Option<crate::sandbox::working_folder::WorkingFolder>,
    entrance: Entrance,
}

impl Supervisor {
    fn run(&mut self, args: &[OsString]) -> Result<u8> {
        let signals =
            SigSet::from_iter([Signal::SIGCHLD, Signal::SIGTERM, Signal::SIGHUP, Signal::SIGINT]);
        signals.thread_block().when(|| "blocking signals")?;
        let caught = SignalFd::with_flags(&signals, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)
            .when(|| "making a signalfd")?;
        let (terminal, mut args) = (tcgetattr(std::io::stdin()).ok(), args);
        loop {
            let begun = Instant::now();
            let status = self.show(args, &caught)?;
            if let Some(code) = status.code() {
                return Ok(u8::try_from(code).unwrap_or(5));
            }
            enter::give_back(terminal.as_ref(), true);
            eprintln!("terrarium: {}", Message::new("screen-crashed").with("status", status));
            if begun.elapsed() < TOO_SOON {
                return Ok(5);
            }
            // Drop the arguments, so that the restarted screen does not reset a demo or the
            // playground.
            args = &[];
        }
    }

    /// Runs one screen process and serves its requests until it exits.
    fn show(&mut self, args: &[OsString], caught: &SignalFd) -> Result<ExitStatus> {
        let (mut ours, theirs) = UnixStream::pair().when(|| "making a socket pair")?;
        let mut screen = start_screen(args, &theirs)?;
        drop(theirs);
        loop {
            let mut watched = [
                PollFd::new(caught.as_fd(), PollFlags::POLLIN),
                PollFd::new(ours.as_fd(), PollFlags::POLLIN),
            ];
            match poll(&mut watched, PollTimeout::NONE) {
                Err(Errno::EINTR) => continue,
                polled => drop(polled.when(|| "waiting")?),
            }
            let asked =
                watched[1].revents().is_some_and(|events| events.contains(PollFlags::POLLIN));
            let hung_up =
                watched[1].revents().is_some_and(|events| events.contains(PollFlags::POLLHUP));
            while let Ok(Some(signal)) = caught.read_signal() {
                pass_on(&screen, signal.ssi_signo);
            }
            if let Some(status) = screen.try_wait().when(|| "waiting for the screen")? {
                return Ok(status);
            }
            if asked && let Ok(request) = read_frame(&mut ours) {
                let _ = write_frame(&mut ours, &self.answer(request));
            } else if hung_up {
                return screen.wait().when(|| "waiting for the screen");
            }
        }
    }

    fn answer(&mut self, request: Request) -> Reply {
        // The user may have switched languages on the screen.
        crate::i18n::switch_to(Settings::load().texts());
        let done = match request {
            Request::Open(lab) if is_real_only(&lab) => {
                return Err(Message::new("real-only").with("lab", lab).to_string());
            }
            Request::Open(lab) => self.open(&lab),
            Request::Reset(lab) => self.reset(&lab).map(|()| Entrance::default()),
        };
        done.map_err(|error| error.to_string())
    }

    fn open(&mut self, lab: &str) -> Result<Entrance> {
        if let Some(held) = self.worlds.get_mut(lab)
            && held.opened.is_alive()
        {
            return Ok(held.entrance.clone());
        }
        self.worlds.remove(lab);
        world_folder::heal();
        let place = Place::of(&world_of(lab))?;
        // If the terminal that last used this world has just closed, the world may still be
        // shutting down.
        let deadline = Instant::now() + SHUTDOWN_WAIT;
        while place.is_running() && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(20));
        }
        if place.is_running() {
            let args = [("world", world_of(lab).into())];
            return Err(Error::new(
                world_of(lab),
                Settings::load().texts().with("open-elsewhere", &args),
            ));
        }
        let lock = place.claim().map_err(explain)?;
        let folders = watched_node(lab).map(|setup| setup.folders).unwrap_or_default();
        let see = folders
            .iter()
            .map(|folder| crate::sandbox::allowed_folders::to_read(folder))
            .collect::<Result<_>>()?;
        let ((opened, entrance), _folder) = super::raft::lab::with_code_folder(lab, |work| {
            self.open_world(lab, &launch::Spec { place, seed: rand::random(), work, see })
        })?;
        self.worlds.insert(
            lab.into(),
            OpenWorld { opened, _lock: lock, _folder, entrance: entrance.clone() },
        );
        Ok(entrance)
    }

    /// Opens a world. Only Raft labs have a fallback, because they need nothing but IP addresses:
    /// their nodes run directly on the host if a probe shows that the kernel refuses namespaces and
    /// the user passed `--loopback`.
    fn open_world(&self, lab: &str, spec: &launch::Spec) -> Result<(launch::Opened, Entrance)> {
        let (opened, socket) = (launch::open(spec), spec.place.socket());
        // Fail here if the executable has been deleted, because the probes below need it.
        let exe = own_exe()?.into_os_string();
        let refused = match opened {
            Ok(opened) => {
                let dir = spec.work.as_deref().unwrap_or(Path::new("/root"));
                let words = ["enter", "--world", &spec.place.name, "--dir"].map(OsString::from);
                let words = words.into_iter().chain([dir.into(), "--".into()]);
                let inside: Vec<OsString> = std::iter::once(exe).chain(words).collect();
                return Ok((opened, Entrance { socket, lines: inside.clone(), inside }));
            }
            Err(refused) => refused,
        };
        let course = Course::of_environment().unwrap_or_default();
        let needs_nodes_only = course.lab(lab).is_some_and(|lab| lab.stage.nodes > 0);
        let Some(reason) = probe::namespaces_refused() else { return Err(explain(refused)) };
        if !(needs_nodes_only && self.loopback) {
            if !needs_nodes_only {
                return Err(explain(refused));
            }
            let advice = Message::new("screen-try-loopback");
            return Err(Error::new(
                Message::new("screen-no-namespaces").to_string(),
                advice.to_string(),
            ));
        }
        let loopback = machines::free_loopback()?;
        let opened = launch::open_on_host(spec, &loopback)?;
        let inside = inside_host(exe, &socket, &loopback, &reason);
        let refusal = "echo 'commands from lab files are not run outside a sandbox'; exit 125";
        Ok((
            opened,
            Entrance { socket, inside, lines: ["sh", "-c", refusal].map(OsString::from).into() },
        ))
    }

    fn reset(&mut self, lab: &str) -> Result<()> {
        self.worlds.remove(lab);
        Place::of(&world_of(lab))?.remove()
    }
}

/// Returns the command prefix for a world that runs directly on the host. The prefix sets the path
/// of the keeper's socket and a notice for the shell to print.
fn inside_host(exe: OsString, socket: &Path, loopback: &str, reason: &str) -> Vec<OsString> {
    let args = [("reason", reason.into()), ("address", format!("{loopback}.1").into())];
    let notice = Settings::load().texts().with("host-notice", &args);
    let bin = socket.with_file_name("bin");
    let _ = std::fs::create_dir_all(&bin)
        .and_then(|()| std::os::unix::fs::symlink(exe, bin.join("lab")));
    let script = r#"PATH="$BIN:$PATH"; unset BIN; exec "$@""#;
    let mut words: Vec<OsString> = vec![
        "env".into(),
        format!("NOTICE={notice}").into(),
        format!("{}={loopback}", machines::LOOPBACK).into(),
    ];
    for (name, value) in [("TERRARIUM_KEEPER=", socket), ("BIN=", &bin)] {
        let mut word = OsString::from(name);
        word.push(value);
        words.push(word);
    }
    words.extend(["sh", "-c", script, "sh"].map(OsString::from));
    words
}

pub(super) fn start_screen(args: &[OsString], socket: &UnixStream) -> Result<Child> {
    let mut command = Command::new(own_exe()?);
    command
        .arg0("terrarium")
        .arg("screen")
        .args(args)
        .arg("--host")
        .arg(socket.as_raw_fd().to_string());
    let fd = socket.as_raw_fd();
    // SAFETY: only async-signal-safe calls between fork and exec.
    unsafe {
        command.pre_exec(move || {
            inherited::keep_on_exec(fd)?;
            SigSet::all().thread_unblock()?;
            Ok(())
        });
    }
    command.spawn().when(|| "starting the screen")
}

/// Forwards a signal to the screen, which restores the terminal and exits.
fn pass_on(screen: &Child, number: u32) {
    let signal = i32::try_from(number).ok().and_then(|number| Signal::try_from(number).ok());
    if let Some(signal) = signal.filter(|signal| *signal != Signal::SIGCHLD) {
        let _ = kill(Pid::from_raw(screen.id().cast_signed()), signal);
    }
}
