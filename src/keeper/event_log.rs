//! Records events: each gets a sequence number, is applied to the `World`, is written to the
//! journal and is sent to the watchers.
//!
//! A slow watcher, such as a suspended screen, must not use unbounded memory. When its queue is
//! full it is marked as behind, and it gets a fresh snapshot after it has drained the queue.

use std::io;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::Keeper;
use crate::world::date::now;
use crate::world::monitor::Monitor;
use crate::world::safety::{SafetyEvent, Violation};
use crate::world::wire::FromKeeper;
use crate::world::{Event, EventId, Journal, What, World, journal};

/// The number of events that can wait for one watcher.
const QUEUE: usize = 8192;
/// How long an event may stay in the journal's write buffer.
const FLUSH: Duration = Duration::from_millis(10);
/// How long a durable event (see `What::is_lasting`) may stay in the page cache.
const SYNC: Duration = Duration::from_millis(100);

/// The world's state, its journal and its watchers.
pub struct Record {
    pub(super) world: World,
    journal: Journal,
    monitor: Monitor,
    watchers: Vec<Watcher>,
    next: u64,
    unflushed: bool,
    /// True if a durable event has not been synced to disk yet.
    unsynced: bool,
}

tokio::task_local! {
    /// The command that the current task is executing.
    pub(super) static COMMAND: EventId;
}

/// Returns the id of the command that the current task is executing, if any.
pub(super) fn command() -> Option<EventId> {
    COMMAND.try_with(Clone::clone).ok()
}

struct Watcher {
    queue: Sender<FromKeeper>,
    behind: bool,
}

impl Record {
    /// Continues recording `world`, whose journal is in `dir`.
    pub fn open(world: World, dir: &Path) -> io::Result<Self> {
        let next = world.seq + 1;
        let mut monitor = Monitor::default();
        // A violation can involve events from before the world was closed. Replaying them takes
        // time, so it is done only if a rule has been off.
        if world.safety.was_weakened {
            journal::replay(dir, |_, event| drop(monitor.see(&event)))?;
        }
        Ok(Self {
            world,
            journal: Journal::open(dir)?,
            monitor,
            watchers: Vec::new(),
            next,
            unflushed: false,
            unsynced: false,
        })
    }

    /// Writes the buffered events to the file.
    pub fn flush(&mut self) {
        self.unflushed = false;
        if let Err(reason) = self.journal.flush() {
            eprintln!("keeper: writing the journal: {reason}");
        }
    }

    /// Syncs the journal on a separate thread, so that durable events survive a power failure.
    fn sync(&mut self) {
        self.unsynced = false;
        if let Ok(file) = self.journal.file() {
            tokio::task::spawn_blocking(move || file.sync_data());
        }
    }

    pub fn is_watched(&self) -> bool {
        !self.watchers.is_empty()
    }

    /// Returns the violations of Raft's safety that `event` reveals. A student's own nodes are not
    /// monitored, because their state is only inferred from their messages.
    fn monitor(&mut self, event: &Event) -> Vec<Violation> {
        let is_inferred = self.world.name == crate::world::OWN_NODE_WORLD;
        if is_inferred { Vec::new() } else { self.monitor.see(event) }
    }

    fn take(&mut self, mut event: Event) {
        event.seq = self.next;
        self.next += 1;
        self.world.apply(&event);
        if let Err(reason) = self.journal.append(&event, &self.world) {
            eprintln!("keeper: writing the journal: {reason}");
        }
        let event = Arc::new(event);
        self.watchers.retain_mut(|watcher| watcher.show(&event, &self.world));
    }
}

impl Watcher {
    /// Sends an event. Returns false if the watcher has disconnected.
    fn show(&mut self, event: &Arc<Event>, world: &World) -> bool {
        if self.behind {
            if self.queue.capacity() == QUEUE {
                self.behind =
                    self.queue.try_send(FromKeeper::Snapshot(Box::new(world.clone()))).is_err();
            }
        } else {
            self.behind = self.queue.try_send(FromKeeper::Event(Arc::clone(event))).is_err();
        }
        !self.queue.is_closed()
    }
}

impl Keeper {
    /// Records an event about the keeper itself. Returns its id.
    pub(super) fn report(self: &Rc<Self>, cause: Option<EventId>, what: What) -> EventId {
        self.report_of("keeper", cause, what)
    }

    /// Records an event about `who` that the keeper observed. The cause defaults to the current
    /// command.
    pub(super) fn report_of(
        self: &Rc<Self>,
        who: &str,
        cause: Option<EventId>,
        what: What,
    ) -> EventId {
        let next = self.record.borrow().next;
        let (id, cause) = (format!("keeper#{next}"), cause.or_else(command));
        self.take(Event { seq: 0, id: id.clone(), who: who.into(), at: now(), cause, what });
        id
    }

    pub(super) fn take(self: &Rc<Self>, event: Event) {
        let violations = self.record.borrow_mut().monitor(&event);
        let cause = (!violations.is_empty()).then(|| event.id.clone());
        self.append(event);
        for violation in violations {
            self.report(cause.clone(), What::Safety(SafetyEvent::Violated(violation)));
        }
    }

    fn append(self: &Rc<Self>, event: Event) {
        let mut record = self.record.borrow_mut();
        let lasting = event.what.is_lasting();
        if event.what.touches_disks() {
            self.touched.notify_one();
        }
        record.take(event);
        self.changed.notify_waiters();
        if lasting {
            record.flush();
        } else if !std::mem::replace(&mut record.unflushed, true) {
            self.later(FLUSH, Record::flush);
        }
        if lasting && !std::mem::replace(&mut record.unsynced, true) {
            self.later(SYNC, Record::sync);
        }
    }

    fn later(self: &Rc<Self>, after: Duration, act: fn(&mut Record)) {
        let keeper = Rc::clone(self);
        tokio::task::spawn_local(async move {
            tokio::time::sleep(after).await;
            act(&mut keeper.record.borrow_mut());
        });
    }

    /// Starts a watch. The receiver yields a snapshot and then every event.
    pub(super) fn watch(self: &Rc<Self>) -> Receiver<FromKeeper> {
        let (queue, watched) = channel(QUEUE);
        let mut record = self.record.borrow_mut();
        let _ = queue.try_send(FromKeeper::Snapshot(Box::new(record.world.clone())));
        record.watchers.push(Watcher { queue, behind: false });
        watched
    }

    /// Returns the state after event `since` and all later events. Returns nothing if the journal
    /// no longer has that event.
    pub(super) fn recall(
        &self,
        since: Option<u64>,
    ) -> impl Future<Output = Vec<FromKeeper>> + use<> {
        let mut record = self.record.borrow_mut();
        record.flush();
        let (folder, now) = (self.dir.join("journal"), record.world.seq);
        async move {
            let Some(since) = since else { return Vec::new() };
            let read = tokio::task::spawn_blocking(move || journal::recall(&folder, since));
            let Ok(Ok(Some((world, events)))) = read.await else { return Vec::new() };
            let events = events.into_iter().filter(|event| event.seq <= now);
            let events = events.map(|event| FromKeeper::Event(Arc::new(event)));
            std::iter::once(FromKeeper::Snapshot(Box::new(world))).chain(events).collect()
        }
    }

    pub(super) fn forget_watchers(&self) {
        self.record.borrow_mut().watchers.retain(|watcher| !watcher.queue.is_closed());
    }

    pub(super) fn see<T>(&self, look: impl FnOnce(&World) -> T) -> T {
        look(&self.record.borrow().world)
    }

    /// Waits until the predicate `reached` returns true, for no longer than `at_most`. Returns
    /// false on timeout.
    pub(super) async fn until(
        &self,
        at_most: Duration,
        mut reached: impl FnMut(&World) -> bool,
    ) -> bool {
        let deadline = tokio::time::Instant::now() + at_most;
        loop {
            // Subscribe before checking, so that no change is missed between the check and the
            // subscription.
            let changed = self.changed.notified();
            if self.see(&mut reached) {
                return true;
            }
            if tokio::time::timeout_at(deadline, changed).await.is_err() {
                return self.see(&mut reached);
            }
        }
    }
}
