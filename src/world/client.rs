//! A client's connection to the keeper, for sending commands and watching the world.
//!
//! The screen, the `lab` command and the checks all use it. One thread reads the connection. Any
//! number of requests can be pending, and each completes exactly once: with the keeper's reply, or
//! with an error if the keeper has exited.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::io;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, mpsc};

use serde_json::Value;

use super::date::now;
use super::wire::{FromKeeper, ToKeeper, read_frame, write_frame};
use super::{Command, Event, What, World};
use crate::i18n::{Lang, Message};

/// The result of a command, or why it failed.
pub type Outcome = Result<Value, String>;
type Then = Box<dyn FnOnce(Outcome) + Send>;
type Watcher = Box<dyn FnMut(Update) + Send>;

/// An update delivered to a watcher.
#[derive(Debug, Clone)]
pub enum Update {
    /// The state of the world when the watch started.
    Snapshot(Box<World>),
    /// The next event. Apply it to the state with [`World::apply`].
    Event(Arc<Event>),
    /// The keeper is gone; nothing follows.
    Gone,
}

/// A connection to the keeper. Cheap to clone; it is closed when the last clone is dropped.
#[derive(Clone)]
pub struct Client {
    connection: Arc<Connection>,
    shared: Arc<Shared>,
}

struct Connection {
    out: Mutex<UnixStream>,
    next: AtomicU64,
}

#[derive(Default)]
struct Shared {
    waiting: Mutex<Option<HashMap<u64, Then>>>,
    watcher: Mutex<Option<Watcher>>,
    /// The watcher that takes over at the next snapshot.
    coming: Mutex<Option<Watcher>>,
}

impl Client {
    pub fn connect(socket: &Path) -> io::Result<Self> {
        let out = connect(socket)?;
        let mut from = out.try_clone()?;
        let shared =
            Arc::new(Shared { waiting: Mutex::new(Some(HashMap::new())), ..Shared::default() });
        let reading = Arc::clone(&shared);
        std::thread::Builder::new().name("keeper".into()).spawn(move || {
            while let Ok(message) = read_frame(&mut from) {
                reading.take(message);
            }
            reading.gone();
        })?;
        Ok(Self {
            connection: Arc::new(Connection { out: Mutex::new(out), next: AtomicU64::new(1) }),
            shared,
        })
    }

    /// Selects the language in which the keeper words its errors. The default is English.
    pub fn set_language(&self, lang: Lang) {
        let _ = self.write(&ToKeeper::Language(lang));
    }

    /// Sends a command without blocking. The `by` argument names the requester: `screen`, `lab`,
    /// `check` or `run`. The `then` callback receives the outcome on another thread.
    pub fn send(&self, by: &str, command: Command, then: impl FnOnce(Outcome) + Send + 'static) {
        let id = self.connection.next.fetch_add(1, Relaxed);
        match self.shared.waiting.lock().as_mut() {
            Some(waiting) => drop(waiting.insert(id, Box::new(then))),
            None => return then(Err(gone())),
        }
        if self.write(&ToKeeper::Do { id, command, by: by.into() }).is_err() {
            self.shared.gone();
        }
    }

    /// Sends a command and waits for its outcome.
    pub fn run(&self, by: &str, command: Command) -> Outcome {
        let (sender, outcome) = mpsc::channel();
        self.send(by, command, move |result| drop(sender.send(result)));
        outcome.recv().unwrap_or_else(|_| Err(gone()))
    }

    /// Reports an event about `who` without waiting. The event is dropped if the keeper has exited.
    pub fn report(&self, who: &str, what: What) {
        let event =
            Event { seq: 0, id: String::new(), who: who.into(), at: now(), cause: None, what };
        let _ = self.write(&ToKeeper::Event(Box::new(event)));
    }

    /// Watches the world. The `seen` callback receives one [`Update::Snapshot`] and then every
    /// event. The callback runs on the reading thread, so it must not block. A second watch
    /// replaces the first.
    pub fn watch(&self, seen: impl FnMut(Update) + Send + 'static) -> io::Result<()> {
        self.watch_since(None, seen)
    }

    /// Like [`Self::watch`], but starts from the state after event `since` if the journal still has
    /// that event.
    pub fn watch_since(
        &self,
        since: Option<u64>,
        seen: impl FnMut(Update) + Send + 'static,
    ) -> io::Result<()> {
        *self.shared.coming.lock() = Some(Box::new(seen));
        self.write(&ToKeeper::Watch { since })
    }

    fn write(&self, message: &ToKeeper) -> io::Result<()> {
        write_frame(&mut *self.connection.out.lock(), message)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        let _ = self.out.lock().shutdown(std::net::Shutdown::Both);
    }
}

/// Returns the error for a request that the keeper can no longer answer.
pub(super) fn gone() -> String {
    Message::new("error-world-ended").to_string()
}

impl Shared {
    fn take(&self, message: FromKeeper) {
        match message {
            FromKeeper::Reply { id, result } => {
                let then = self.waiting.lock().as_mut().and_then(|waiting| waiting.remove(&id));
                then.into_iter().for_each(|then| then(result.clone()));
            }
            FromKeeper::Snapshot(world) => {
                self.begin();
                self.see(Update::Snapshot(world));
            }
            FromKeeper::Event(event) => self.see(Update::Event(event)),
            FromKeeper::Ask { .. } => {}
        }
    }

    /// Switches to the new watcher. Updates that arrived before this point went to the old one.
    fn begin(&self) {
        if let Some(coming) = self.coming.lock().take() {
            *self.watcher.lock() = Some(coming);
        }
    }

    fn see(&self, update: Update) {
        if let Some(watcher) = self.watcher.lock().as_mut() {
            watcher(update);
        }
    }

    fn gone(&self) {
        let waiting = self.waiting.lock().take().unwrap_or_default();
        waiting.into_values().for_each(|then| then(Err(gone())));
        self.begin();
        self.see(Update::Gone);
        self.watcher.lock().take();
    }
}

/// Connects to a Unix socket, even if its path exceeds the 107 bytes that fit in a socket address.
pub fn connect(socket: &Path) -> io::Result<UnixStream> {
    use std::os::fd::AsRawFd;
    if socket.as_os_str().len() < 108 {
        return UnixStream::connect(socket);
    }
    let (Some(dir), Some(name)) = (socket.parent(), socket.file_name()) else {
        return UnixStream::connect(socket);
    };
    let dir = std::fs::File::open(dir)?;
    UnixStream::connect(Path::new(&format!("/proc/self/fd/{}", dir.as_raw_fd())).join(name))
}
