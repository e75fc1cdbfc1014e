//! The client with which a role reports events to the keeper and answers its questions.
//!
//! Observation must not slow down the observed process, so [`Reporter::report`] never blocks.
//! Events go into a bounded queue that a separate thread writes to the keeper's socket. When the
//! queue is full, events are dropped and counted, and the count is later reported as
//! [`What::Lost`]. A role that was started without a keeper reports nothing.

use std::io::{BufWriter, Write};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use super::date::now;
use super::event::Recipe;
use super::wire::{Ask, FromKeeper, ToKeeper, read_frame, write_frame};
use super::{Event, EventId, Name, What};

/// The number of events that can wait in the queue.
const QUEUE: usize = 4096;

/// The answer to an [`Ask`].
pub type Answer = Result<serde_json::Value, String>;

/// A role's connection to the keeper. Clones are cheap and share the connection.
#[derive(Clone)]
pub struct Reporter {
    shared: Arc<Shared>,
}

struct Shared {
    name: Name,
    queue: Option<SyncSender<ToKeeper>>,
    next: AtomicU64,
    lost: AtomicU64,
    queued: AtomicU64,
    written: Arc<AtomicU64>,
}

/// How a role introduces itself; see [`ToKeeper::Hello`].
#[derive(Debug, Clone, Default)]
pub struct Introduction {
    pub name: Name,
    pub role: String,
    pub machine: Name,
    /// The address at which it accepts connections from other machines.
    pub listen: Option<std::net::SocketAddr>,
    /// Arguments to add to its original command line when it is restarted.
    pub also: Vec<String>,
}

/// One question from the keeper, to be answered once.
pub struct Question {
    pub ask: Ask,
    id: u64,
    queue: SyncSender<ToKeeper>,
}

impl Question {
    /// Creates a question whose answer is sent to `queue`.
    pub fn new(ask: Ask, id: u64, queue: SyncSender<ToKeeper>) -> Self {
        Self { ask, id, queue }
    }

    /// Sends the answer, from any thread. Blocks if the queue is full, because answers must not be
    /// dropped.
    pub fn answer(self, result: Answer) {
        let _ = self.queue.send(ToKeeper::Answer { id: self.id, result });
    }
}

impl Reporter {
    /// Creates a reporter that discards its events.
    pub fn silent(name: &str) -> Self {
        Self::new(name, None)
    }

    /// Creates a reporter that puts its events into `queue`, for a simulation.
    pub fn to_queue(name: &str, queue: SyncSender<ToKeeper>) -> Self {
        Self::new(name, Some(queue))
    }

    /// Connects to the keeper at `socket` and introduces the role. For each question from the
    /// keeper, the `asked` callback is called on a separate thread. When the connection ends, the
    /// callback is dropped and later events are discarded.
    pub fn connect(
        socket: &Path,
        introduction: Introduction,
        mut asked: impl FnMut(Question) + Send + 'static,
    ) -> std::io::Result<Self> {
        let mut stream = super::client::connect(socket)?;
        let Introduction { name, role, machine, listen, also } = introduction;
        let recipe = own_recipe(also);
        write_frame(
            &mut stream,
            &ToKeeper::Hello { name: name.clone(), role, machine, listen, recipe },
        )?;
        let (queue, waiting) = sync_channel(QUEUE);
        let reporter = Self::new(&name, Some(queue.clone()));
        let written = Arc::clone(&reporter.shared.written);
        let mut questions = stream.try_clone()?;
        std::thread::Builder::new()
            .name("report".into())
            .spawn(move || write_all(stream, &waiting, &written))?;
        std::thread::Builder::new().name("asked".into()).spawn(move || {
            while let Ok(message) = read_frame(&mut questions) {
                if let FromKeeper::Ask { id, ask } = message {
                    asked(Question::new(ask, id, queue.clone()));
                }
            }
        })?;
        Ok(reporter)
    }

    fn new(name: &str, queue: Option<SyncSender<ToKeeper>>) -> Self {
        let (next, lost) = (AtomicU64::new(1), AtomicU64::new(0));
        let (queued, written) = (AtomicU64::new(0), Arc::default());
        Self { shared: Arc::new(Shared { name: name.into(), queue, next, lost, queued, written }) }
    }

    /// Returns true if the reporter is connected to a keeper.
    pub fn is_watched(&self) -> bool {
        self.shared.queue.is_some()
    }

    /// Reports an event. Returns its id, which later events and messages can name as their cause.
    pub fn report(&self, cause: Option<EventId>, what: What) -> EventId {
        let id = self.next_id();
        let Some(queue) = &self.shared.queue else { return id };
        let lost = self.shared.lost.swap(0, Relaxed);
        if lost > 0
            && queue.try_send(self.event(self.next_id(), None, What::Lost { count: lost })).is_err()
        {
            // Drop this event too, so that no event after a gap arrives before the gap is reported.
            self.shared.lost.fetch_add(lost + 1, Relaxed);
            return id;
        }
        match queue.try_send(self.event(id.clone(), cause, what)) {
            Ok(()) => self.shared.queued.fetch_add(1, Relaxed),
            Err(_) => self.shared.lost.fetch_add(1, Relaxed),
        };
        id
    }

    /// Waits up to `limit` until all reported events have been written. A role calls this before it
    /// exits.
    pub fn flush(&self, limit: Duration) {
        let (begun, wanted) = (Instant::now(), self.shared.queued.load(Relaxed));
        while self.is_watched()
            && self.shared.written.load(Relaxed) < wanted
            && begun.elapsed() < limit
        {
            std::thread::sleep(Duration::from_micros(100));
        }
    }

    /// Allocates a unique event id for a message that the link switch will report.
    pub fn next_id(&self) -> EventId {
        format!("{}#{}", self.shared.name, self.shared.next.fetch_add(1, Relaxed))
    }

    fn event(&self, id: EventId, cause: Option<EventId>, what: What) -> ToKeeper {
        ToKeeper::Event(Box::new(Event {
            seq: 0,
            id,
            who: self.shared.name.clone(),
            at: now(),
            cause,
            what,
        }))
    }
}

/// The file that holds a server's built-in name, which the `hostname` command does not change.
pub(crate) const SERVER_NAME_FILE: &str = "/run/terrarium-server";

/// Returns the built-in name of the server that this process runs on. If there is no such name,
/// returns the host name.
pub(crate) fn own_machine() -> Name {
    std::fs::read_to_string(SERVER_NAME_FILE).unwrap_or_else(|_| {
        nix::unistd::gethostname().unwrap_or_default().to_string_lossy().into_owned()
    })
}

/// Flags that keep a command in the foreground. These flags are removed when a process is
/// restarted, because it then has no terminal.
const IN_FRONT: [&str; 3] = ["--no-daemon", "--foreground", "-F"];

/// Returns this process's command line, with the arguments in `also` added if they are missing.
fn own_recipe(also: Vec<String>) -> Recipe {
    let machine = own_machine();
    let folder = std::env::current_dir().unwrap_or_default().to_string_lossy().into_owned();
    let words = std::env::args_os().map(|word| word.to_string_lossy().into_owned());
    let mut words: Vec<String> = words.filter(|word| !IN_FRONT.contains(&word.as_str())).collect();
    let new: Vec<String> = also.into_iter().filter(|word| !words.contains(word)).collect();
    words.extend(new);
    Recipe { machine, folder, words }
}

/// Writes queued messages in batches until all senders are dropped or the keeper exits.
fn write_all(stream: UnixStream, waiting: &Receiver<ToKeeper>, events: &AtomicU64) {
    let mut out = BufWriter::with_capacity(1 << 16, stream);
    while let Ok(first) = waiting.recv() {
        let mut batch = std::iter::once(first).chain(waiting.try_iter().take(QUEUE));
        let mut count = 0;
        let written = batch.try_for_each(|message| {
            count += u64::from(
                matches!(&message, ToKeeper::Event(e) if !matches!(e.what, What::Lost { .. })),
            );
            write_frame(&mut out, &message)
        });
        if written.and_then(|()| out.flush()).is_err() {
            return;
        }
        events.fetch_add(count, Relaxed);
    }
}
