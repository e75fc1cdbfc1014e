//! # The keeper: the world's owner
//!
//! Pid 1's only child. It owns the [`World`](crate::world::World), its journal, the processes that it started and the
//! links between machines, and carries out [`Command`](crate::world::Command)s. Everybody else is a client over one
//! Unix socket: roles report events and answer questions, the screen and `lab` ask for commands and watch. A screen that
//! is suspended or crashes stops nothing and loses nothing.
//!
//! One thread, many small tasks that share one [`Keeper`]; nothing is borrowed across an `await`.
//!
//! * [`event_log`]: an event's way: sequence number, fold, journal, watchers.
//! * [`connections`]: the socket; what roles and clients say.
//! * [`processes`]: starting, stopping and watching over processes; their standard error.
//! * [`link_switch`]: the links between machines: cut, held, delayed, lossy. A link needs it only while it has a rule or time is
//!   slow; [`role_settings`] tells the roles when.
//! * [`commands`]: what each command does.
//! * [`disks`]: reading what lies on the disks.
//! * [`reopen`]: going on with a world that was closed.
//!
//! Left out: restarting what dies. A world in which things stay dead until somebody starts them is the point.

mod commands;
mod connections;
mod disks;
mod event_log;
mod language;
mod link_switch;
mod node_client;
mod processes;
mod reopen;
mod role_settings;
mod servers;
mod stopped;

use std::cell::RefCell;
use std::ffi::OsString;
use std::fs::File;
use std::io::Write;
use std::os::fd::{FromRawFd, OwnedFd, RawFd};
use std::path::PathBuf;
use std::rc::Rc;

use nix::fcntl::{FcntlArg, FdFlag, fcntl};

use crate::world::{What, World, journal};

/// The keeper's own folder, as it is seen inside.
pub const WORLD_DIR: &str = "/run/terrarium/world";

/// The keeper's shared state; see the module's head.
pub struct Keeper {
    /// Where the keeper's files are: [`WORLD_DIR`], or a folder of the host where there is no sandbox.
    dir: PathBuf,
    record: RefCell<event_log::Record>,
    /// Told after each event, when the world is another.
    changed: tokio::sync::Notify,
    /// Told after each event that may come of something on a disk, or bring it about.
    touched: tokio::sync::Notify,
    slow: disks::Slow,
    roles: RefCell<connections::Roles>,
    processes: RefCell<processes::Processes>,
    switch: link_switch::Switch,
}

/// A failure in words, for the one who asked.
type Refusal = String;

/// The body of the hidden verb `keeper NAME SEED READY SOCKET [DIR]`: keeps the world until it is killed; with a folder, on
/// the host itself, where there is no sandbox. READY and SOCKET are descriptors. Gives the exit code.
pub fn main(args: &[OsString]) -> u8 {
    let words: Vec<&str> = args.iter().filter_map(|arg| arg.to_str()).collect();
    let (name, seed, ready, socket, dir) = match words[..] {
        [name, seed, ready, socket] => (name, seed, ready, socket, None),
        [name, seed, ready, socket, dir] => (name, seed, ready, socket, Some(PathBuf::from(dir))),
        _ => return 2,
    };
    let (Ok(seed), Some(ready), Some(socket)) =
        (seed.parse(), handed_down(ready), handed_down(socket))
    else {
        return 2;
    };
    let mut ready = File::from(ready);
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(_) => return 5,
    };
    let local = tokio::task::LocalSet::new();
    let sandboxed = dir.is_none();
    let open = async {
        if sandboxed {
            crate::sandbox::network::bring_up().await.map_err(|e| e.to_string())?;
        }
        Keeper::open(dir.unwrap_or_else(|| WORLD_DIR.into()), socket, name, seed).await
    };
    let kept = local.block_on(&runtime, async {
        let opened = open.await;
        let _ = writeln!(ready, "{}", opened.as_ref().err().map_or("ready", String::as_str));
        drop(ready);
        let keeper = opened?;
        tokio::task::spawn_local(Rc::clone(&keeper).watch_disks());
        keeper.serve().await
    });
    // Whoever reads a disk that does not answer is not waited for.
    runtime.shutdown_background();
    if let Err(reason) = kept {
        eprintln!("keeper: {reason}");
    }
    5
}

/// A descriptor that was handed down to this process, and goes no further.
fn handed_down(number: &str) -> Option<OwnedFd> {
    // SAFETY: whoever started us made it for us alone.
    let fd = unsafe { OwnedFd::from_raw_fd(number.parse::<RawFd>().ok()?) };
    fcntl(&fd, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC)).ok().map(|_| fd)
}

impl Keeper {
    /// Reads the journal of an earlier run if there is one, and listens.
    async fn open(
        dir: PathBuf,
        socket: OwnedFd,
        name: &str,
        seed: u64,
    ) -> Result<Rc<Self>, Refusal> {
        let journal = dir.join("journal");
        let read = || journal::replay(&journal, |_, _| ()).map_err(|e| e.to_string());
        let world = if journal.is_dir() { read()? } else { World::default() };
        let fresh = world == World::default();
        let record = event_log::Record::open(world, &journal)
            .map_err(|e| format!("{}: {e}", journal.display()))?;
        let switch =
            link_switch::Switch::listen(seed).await.map_err(|e| format!("the link switch: {e}"))?;
        let keeper = Rc::new(Self {
            dir,
            record: RefCell::new(record),
            changed: tokio::sync::Notify::new(),
            touched: tokio::sync::Notify::new(),
            slow: disks::Slow::default(),
            roles: RefCell::default(),
            processes: RefCell::default(),
            switch,
        });
        keeper.listen(socket).map_err(|e| format!("listening on the keeper's socket: {e}"))?;
        tokio::task::spawn_local(link_switch::accept(Rc::clone(&keeper)));
        if fresh {
            keeper.report(None, What::Opened { name: name.into(), seed });
        } else {
            keeper.reopen().await;
        }
        Ok(keeper)
    }

    /// Keeps the world until the process is told to end.
    async fn serve(&self) -> Result<(), Refusal> {
        use tokio::signal::unix::{SignalKind, signal};
        let mut term = signal(SignalKind::terminate()).map_err(|e| e.to_string())?;
        term.recv().await;
        self.record.borrow_mut().flush();
        Ok(())
    }
}
