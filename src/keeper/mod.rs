//! # The keeper: the world's supervisor process
//!
//! The keeper is the child of PID 1. It owns the [`World`] state, the journal, the processes that
//! it starts and the links between machines, and it executes [`Command`](crate::world::Command)s.
//! Everything else connects to it through one Unix socket: *roles* (nodes, bricks, mounts and so
//! on) report events and answer requests, and *clients* (the screen and `lab`) send commands and
//! watch events. If the screen is suspended or crashes, the world continues and no event is lost.
//!
//! The keeper runs many small tasks on one thread. They share one [`Keeper`], and no `RefCell`
//! borrow is held across an `await`.
//!
//! * `event_log`: numbers each event, applies it, writes it to the journal and sends it to
//!   watchers.
//! * `connections`: the socket and its messages.
//! * `processes`: starts, stops and monitors processes.
//! * `servers`: boots and shuts down the storage servers.
//! * `link_switch`: cuts, holds, delays or drops messages. `role_settings` decides when to use it.
//! * `commands`: executes commands.
//! * `disks`: scans bricks, unions and containers for changes.
//! * `reopen`: restores a saved world.
//! * `backend`: passes the commands to real machines instead.
//!
//! The keeper deliberately does not restart processes that die. Students do that themselves.

mod backend;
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
use std::sync::Arc;

use nix::fcntl::{FcntlArg, FdFlag, fcntl};

pub(crate) use self::backend::{Backend, Events, KeeperThread};
use crate::world::{What, World, journal};

/// The keeper's folder, as seen inside the world.
pub const WORLD_DIR: &str = "/run/terrarium/world";

/// The state that the keeper's tasks share.
pub struct Keeper {
    /// The keeper's folder: [`WORLD_DIR`], or a host folder if there is no sandbox.
    dir: PathBuf,
    record: RefCell<event_log::Record>,
    /// Notified after each event.
    changed: tokio::sync::Notify,
    /// Notified after each event that may be related to a change on disk.
    touched: tokio::sync::Notify,
    slow: disks::Slow,
    roles: RefCell<connections::Roles>,
    processes: RefCell<processes::Processes>,
    servers: RefCell<servers::Servers>,
    switch: link_switch::Switch,
    /// The real machines behind this keeper, if any, and the queue of their events.
    real: Option<(Arc<dyn Backend>, Events)>,
}

/// An error message for the client that sent the command.
type Refusal = String;

/// Runs the hidden subcommand `keeper NAME SEED READY SOCKET [DIR]` until SIGTERM arrives, and
/// returns its exit code.
///
/// READY and SOCKET are descriptors. DIR is given if the world runs on the host without a sandbox.
pub fn main(args: &[OsString]) -> u8 {
    let words: Vec<&str> = args.iter().filter_map(|arg| arg.to_str()).collect();
    let (name, seed, ready, socket, dir) = match words[..] {
        [name, seed, ready, socket] => (name, seed, ready, socket, None),
        [name, seed, ready, socket, dir] => (name, seed, ready, socket, Some(PathBuf::from(dir))),
        _ => return 2,
    };
    let (Ok(seed), Some(ready), Some(socket)) =
        (seed.parse(), inherited_fd(ready), inherited_fd(socket))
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
        let servers = match sandboxed {
            true => servers::Servers::with_network().await.map_err(|e| e.to_string())?,
            false => servers::Servers::default(),
        };
        Keeper::open(dir.unwrap_or_else(|| WORLD_DIR.into()), socket, name, seed, servers).await
    };
    let kept = local.block_on(&runtime, async {
        let opened = open.await;
        let _ = writeln!(ready, "{}", opened.as_ref().err().map_or("ready", String::as_str));
        drop(ready);
        let keeper = opened?;
        tokio::task::spawn_local(Rc::clone(&keeper).watch_disks());
        tokio::task::spawn_local(Rc::clone(&keeper).maintain_routes());
        keeper.serve().await
    });
    // Do not wait for a scan that is blocked on an unresponsive mount.
    runtime.shutdown_background();
    if let Err(reason) = kept {
        eprintln!("keeper: {reason}");
    }
    5
}

/// Takes ownership of an inherited descriptor and marks it close-on-exec.
fn inherited_fd(number: &str) -> Option<OwnedFd> {
    // SAFETY: our parent created this descriptor only for us.
    let fd = unsafe { OwnedFd::from_raw_fd(number.parse::<RawFd>().ok()?) };
    fcntl(&fd, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC)).ok().map(|_| fd)
}

impl Keeper {
    fn new(
        dir: PathBuf,
        record: event_log::Record,
        servers: servers::Servers,
        switch: link_switch::Switch,
    ) -> Self {
        Self {
            dir,
            record: RefCell::new(record),
            changed: tokio::sync::Notify::new(),
            touched: tokio::sync::Notify::new(),
            slow: disks::Slow::default(),
            roles: RefCell::default(),
            processes: RefCell::default(),
            servers: RefCell::new(servers),
            switch,
            real: None,
        }
    }

    /// Replays the journal of an earlier run, if there is one, and starts listening.
    async fn open(
        dir: PathBuf,
        socket: OwnedFd,
        name: &str,
        seed: u64,
        servers: servers::Servers,
    ) -> Result<Rc<Self>, Refusal> {
        let journal = dir.join("journal");
        let read = || journal::replay(&journal, |_, _| ()).map_err(|e| e.to_string());
        let world = if journal.is_dir() { read()? } else { World::default() };
        let fresh = world == World::default();
        let record = event_log::Record::open(world, &journal)
            .map_err(|e| format!("{}: {e}", journal.display()))?;
        let switch =
            link_switch::Switch::listen(seed).await.map_err(|e| format!("the link switch: {e}"))?;
        let keeper = Rc::new(Self::new(dir, record, servers, switch));
        keeper.listen(socket).map_err(|e| format!("listening on the keeper's socket: {e}"))?;
        tokio::task::spawn_local(link_switch::accept(Rc::clone(&keeper)));
        if fresh {
            keeper.report(None, What::Opened { name: name.into(), seed });
        } else {
            keeper.reopen().await;
        }
        Ok(keeper)
    }

    /// Runs until SIGTERM arrives, then flushes the journal.
    async fn serve(&self) -> Result<(), Refusal> {
        use tokio::signal::unix::{SignalKind, signal};
        let mut term = signal(SignalKind::terminate()).map_err(|e| e.to_string())?;
        term.recv().await;
        self.record.borrow_mut().flush();
        Ok(())
    }
}
