//! Labs on real systems: the options `--real` and `--hosts`, and the command `terrarium real`.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use clap::{Parser, Subcommand};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use parking_lot::Mutex;
use tokio::signal::unix::{SignalKind, signal};

use super::{fail, say, supervisor};
use crate::i18n::Message;
use crate::lab::keeper_stage::Live;
use crate::lab::{Course, Lab, Stage, progress, real_machines};
use crate::real::hosts::{self, HostsFile};
use crate::real::{RealWorld, Site, entrance};
use crate::sandbox::enter;
use crate::settings::Settings;
use crate::tui::host::{Entrance, Request};
use crate::world::wire::{read_frame, write_frame};

/// The exit code when the machines cannot be started or removed.
const CANNOT: u8 = 3;

/// The world that is open. It is global so that it can be closed when a signal arrives.
static OPEN: Mutex<Option<RealWorld>> = Mutex::new(None);

/// The options that select real machines.
#[derive(Clone, clap::Args)]
#[group(skip)]
pub(super) struct Options {
    /// Use real GlusterFS, LXC and etcd, in namespaces on this computer (needs root).
    #[arg(long, conflicts_with = "hosts")]
    real: bool,
    /// Use real GlusterFS, LXC and etcd on the hosts in this file, over SSH.
    #[arg(long, value_name = "FILE")]
    hosts: Option<PathBuf>,
    /// With --hosts, do not ask before changing the hosts.
    #[arg(long, requires = "hosts")]
    yes: bool,
}

impl Options {
    pub fn is_real(&self) -> bool {
        self.real || self.hosts.is_some()
    }

    /// Returns the place where the labs will run. Asks the user before it accepts remote hosts.
    pub fn site(&self, labs: &[Arc<Lab>]) -> Result<Site, Message> {
        self.hosts.as_ref().map_or(Ok(Site::Local), |file| Site::hosts(file, labs, self.yes))
    }
}

/// Do the labs on real GlusterFS, LXC and etcd.
#[derive(Parser)]
#[command(name = "terrarium real")]
pub(super) struct Args {
    #[command(subcommand)]
    what: What,
}

#[derive(Subcommand)]
enum What {
    /// Remove everything that a lab has left on the hosts, for example after a crash.
    Clean {
        /// The file that lists the hosts.
        #[arg(long, value_name = "FILE")]
        hosts: PathBuf,
    },
}

/// Runs `terrarium real`.
pub(super) fn main(args: &[OsString]) -> ExitCode {
    let Args { what: What::Clean { hosts } } = super::parse("terrarium real", args);
    let file = match HostsFile::read(&hosts) {
        Ok(file) => file,
        Err(error) => return fail("real clean", &error, 2),
    };
    let mut code = ExitCode::SUCCESS;
    for result in hosts::clean(&file) {
        match result {
            Ok(message) => say(&format!("{message}\n")),
            Err(error) => code = fail("real clean", &error, CANNOT),
        }
    }
    code
}

/// Runs the hidden subcommand `real-exec`.
pub(super) fn exec(args: &[OsString]) -> ExitCode {
    fail("real-exec", &entrance::exec(args), 125)
}

/// Makes this process and its children use the labs and the progress of real machines.
pub(super) fn select() {
    let model = progress::folder();
    // SAFETY: the process has one thread while it parses its arguments.
    unsafe { std::env::set_var(real_machines::SELECTED, "1") };
    // The student keeps their name and their values.
    let real = progress::folder();
    if !real.join("student.json").exists() && std::fs::create_dir_all(&real).is_ok() {
        let _ = progress::introduce(&real, &progress::student(&model));
    }
}

/// Opens the screen on real machines.
pub(super) fn screen(options: &Options) -> ExitCode {
    if !std::io::stdin().is_terminal() || !std::io::stdout().is_terminal() {
        return fail("", &Message::new("screen-needs-terminal"), 2);
    }
    if options.real && !nix::unistd::geteuid().is_root() {
        return fail("", &Message::new("hosts-needs-root"), CANNOT);
    }
    select();
    let course = match Course::of_environment() {
        Ok(course) => course,
        Err(bad) => return fail("", &bad, 4),
    };
    let site = match options.site(&course.labs) {
        Ok(site) => site,
        Err(error) => return fail("", &error, CANNOT),
    };
    let shown = show(&site, &course);
    match (shown, close()) {
        (Err(error), _) => fail("", &error, 5),
        (Ok(_), false) => ExitCode::from(CANNOT),
        (Ok(code), true) => ExitCode::from(code),
    }
}

/// Runs the screen and opens the labs that it asks for. Returns its exit code.
fn show(site: &Site, course: &Course) -> Result<u8, Box<dyn std::error::Error>> {
    let terminal = nix::sys::termios::tcgetattr(std::io::stdin()).ok();
    let (mut ours, theirs) = UnixStream::pair()?;
    let mut screen = supervisor::start_screen(&[], &theirs).map_err(|error| error.to_string())?;
    drop(theirs);
    let pid = Pid::from_raw(screen.id().cast_signed());
    on_signal(move |signal| _ = kill(pid, signal));
    // Leaving a lab keeps its machines, so that the student can return to it.
    let mut current = None;
    while let Ok(request) = read_frame(&mut ours) {
        crate::i18n::switch_to(Settings::load().texts());
        let reply = match request {
            Request::Open(lab) => enter_lab(site, course, lab, &mut current),
            Request::Reset(_) => {
                (current, *OPEN.lock()) = (None, None);
                Ok(Entrance::default())
            }
        };
        let _ = write_frame(&mut ours, &reply.map_err(|error| error.to_string()));
    }
    let code = screen.wait()?.code().and_then(|code| u8::try_from(code).ok());
    if code.is_none() {
        enter::give_back(terminal.as_ref(), true);
    }
    Ok(code.unwrap_or(5))
}

/// Opens the lab `id` unless it is the `current` one. The machines of another lab are removed.
fn enter_lab(
    site: &Site,
    course: &Course,
    id: String,
    current: &mut Option<String>,
) -> Result<Entrance, Message> {
    if id == crate::tui::playground::ID {
        return Err(Message::new("real-no-playground"));
    }
    let lab = course.lab(&id).ok_or_else(|| unsupported(&id))?;
    let mut open = OPEN.lock();
    let world = match open.take().filter(|_| current.as_ref() == Some(&id)) {
        Some(world) => open.insert(world),
        None => open.insert(site.open(lab, rand::random())?),
    };
    *current = Some(id);
    Ok(Entrance { socket: world.socket(), inside: world.prefix(true), lines: world.prefix(false) })
}

/// Returns the error for a lab that cannot run on real machines.
pub(super) fn unsupported(lab: &str) -> Message {
    Message::new("real-lab-unsupported").with("lab", lab)
}

/// Opens a lab's world on new machines, passes it to `test`, and removes the machines again, also
/// if the user interrupts the test. Returns true if the test passed and the machines were removed.
pub(super) fn with_stage(
    site: &Site,
    lab: &Lab,
    seed: u64,
    test: impl FnOnce(&Arc<dyn Stage>) -> bool,
) -> Result<bool, Message> {
    static HANDLER: std::sync::Once = std::sync::Once::new();
    HANDLER.call_once(|| {
        on_signal(|signal| {
            close();
            std::process::exit(128 + signal as i32)
        });
    });
    let stage = {
        let mut open = OPEN.lock();
        let world = open.insert(site.open(lab, seed)?);
        Live::connect(&world.socket(), "check").map(|stage| stage.through(world.prefix(false)))
    };
    let passed = stage.map(|stage| test(&(Arc::new(stage) as Arc<dyn Stage>)));
    let is_closed = close();
    Ok(passed.map_err(|why| Message::new("lab-cannot-connect").with("why", why))? && is_closed)
}

/// Blocks while a signal handler is removing the machines. A test calls this before it prints a
/// result, because every case fails once the machines are gone.
pub(super) fn wait_if_interrupted() {
    drop(OPEN.lock());
}

/// Removes the machines of the open world. Prints any errors, and returns false if there were some.
fn close() -> bool {
    let mut open = OPEN.lock();
    let errors = open.take().map(RealWorld::close).unwrap_or_default();
    errors.iter().for_each(|error| _ = fail("", error, CANNOT));
    errors.is_empty()
}

/// Calls `handle` on another thread for each SIGINT, SIGTERM and SIGHUP. Unlike blocking the
/// signals, this does not affect the programs that this process starts.
fn on_signal(handle: impl Fn(Signal) + Send + 'static) {
    let Ok(runtime) = tokio::runtime::Builder::new_current_thread().enable_all().build() else {
        return;
    };
    let streams = runtime.block_on(async {
        let kinds = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()];
        kinds.map(|kind| signal(kind).ok())
    });
    let [Some(mut interrupt), Some(mut terminate), Some(mut hangup)] = streams else { return };
    std::thread::spawn(move || {
        loop {
            handle(runtime.block_on(async {
                tokio::select! {
                    _ = interrupt.recv() => Signal::SIGINT,
                    _ = terminate.recv() => Signal::SIGTERM,
                    _ = hangup.recv() => Signal::SIGHUP,
                }
            }));
        }
    });
}
