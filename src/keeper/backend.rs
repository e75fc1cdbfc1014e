//! Runs a keeper in front of real machines.
//!
//! Such a keeper has the usual socket, journal and state, so the screen and the checks work
//! unchanged. It starts no processes. A [`Backend`] executes the commands, and reports the changes
//! on the machines through [`Events`].

use std::io;
use std::os::fd::OwnedFd;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::thread::JoinHandle;

use serde_json::Value;
use tokio::sync::{mpsc, oneshot};

use super::event_log::Record;
use super::language::refusal;
use super::link_switch::Switch;
use super::{Keeper, Refusal};
use crate::i18n::Message;
use crate::world::{Command, Name, What, World};

/// Executes a world's commands on real machines.
pub(crate) trait Backend: Send + Sync {
    /// Executes a command, and reports its effects before returning. For [`Command::Status`], only
    /// reports the current state. May block.
    fn execute(&self, command: &Command) -> Result<Value, Message>;
}

/// Sends events to the keeper, from any thread.
#[derive(Clone)]
pub(crate) struct Events(mpsc::UnboundedSender<Item>);

/// The receiving end of [`Events`].
pub(crate) struct EventQueue(mpsc::UnboundedReceiver<Item>);

enum Item {
    Event(Name, Box<What>),
    /// Acknowledged when all earlier events have been recorded.
    Barrier(oneshot::Sender<()>),
    Stop,
}

impl Events {
    pub fn channel() -> (Self, EventQueue) {
        let (sender, receiver) = mpsc::unbounded_channel();
        (Self(sender), EventQueue(receiver))
    }

    /// Reports an event about `who`. The event is dropped if the keeper has stopped.
    pub fn report(&self, who: &str, what: What) {
        let _ = self.0.send(Item::Event(who.into(), Box::new(what)));
    }

    async fn recorded(&self) {
        let (sender, acknowledged) = oneshot::channel();
        let _ = self.0.send(Item::Barrier(sender));
        let _ = acknowledged.await;
    }
}

/// A keeper on a thread of this process. Dropping it stops the keeper.
pub(crate) struct KeeperThread {
    events: Events,
    thread: Option<JoinHandle<()>>,
}

impl KeeperThread {
    /// Starts a keeper that stores its journal in `dir` and listens on `socket`.
    pub fn start(
        dir: PathBuf,
        socket: OwnedFd,
        backend: Arc<dyn Backend>,
        (events, queue): (Events, EventQueue),
    ) -> io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let (ready, opened) = std::sync::mpsc::channel();
        let real = (backend, events.clone());
        let serve = async move || {
            let keeper = Record::open(World::default(), &dir.join("journal")).and_then(|record| {
                let keeper = Keeper::new(dir, record, Default::default(), Switch::unconnected());
                let keeper = Rc::new(Keeper { real: Some(real), ..keeper });
                keeper.listen(socket).map(|()| keeper)
            });
            match keeper {
                Ok(keeper) => {
                    let _ = ready.send(Ok(()));
                    keeper.record_events(queue).await;
                }
                Err(error) => drop(ready.send(Err(error))),
            }
        };
        let thread = std::thread::Builder::new().name("keeper".into()).spawn(move || {
            tokio::task::LocalSet::new().block_on(&runtime, serve());
            // Do not wait for a command that is blocked on an unreachable machine.
            runtime.shutdown_background();
        })?;
        opened.recv().map_err(io::Error::other)??;
        Ok(Self { events, thread: Some(thread) })
    }
}

impl Drop for KeeperThread {
    fn drop(&mut self) {
        let _ = self.events.0.send(Item::Stop);
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

impl Keeper {
    async fn record_events(self: &Rc<Self>, EventQueue(mut queue): EventQueue) {
        while let Some(item) = queue.recv().await {
            match item {
                Item::Event(who, what) => drop(self.report_of(&who, None, *what)),
                Item::Barrier(acknowledge) => drop(acknowledge.send(())),
                Item::Stop => break,
            }
        }
    }

    /// Executes a client's command, on the real machines if there are any.
    pub(super) async fn dispatch(
        self: &Rc<Self>,
        command: Command,
        by: &str,
    ) -> Result<Value, Refusal> {
        let Some((backend, events)) = self.real.clone() else {
            return self.carry_out(command, by).await;
        };
        let text = command.to_string();
        let record = |refused| What::Command { text: text.clone(), by: by.into(), refused };
        let is_status = command == Command::Status;
        let is_recorded = !matches!(command, Command::Status | Command::Log(_) | Command::Ask(..));
        let cause = is_recorded.then(|| self.report(None, record(None)));
        let result = tokio::task::spawn_blocking(move || backend.execute(&command)).await;
        events.recorded().await;
        let result = result.map_err(|panic| panic.to_string())?.map_err(refusal);
        match result {
            Ok(_) if is_status => Ok(self.see(World::status)),
            Err(why) if is_recorded => {
                self.report(cause, record(Some(why.clone())));
                Err(why)
            }
            result => result,
        }
    }
}
