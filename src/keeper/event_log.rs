//! An event's way: it gets its sequence number, is folded into the world, written to the journal and shown to watchers.
//!
//! A watcher that does not keep up (a suspended screen) loses events, not memory: when its queue is full it is marked
//! behind, and gets a fresh snapshot once it has read what it had.

use std::io;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::Keeper;
use crate::world::date::now;
use crate::world::wire::FromKeeper;
use crate::world::{Event, EventId, Journal, What, World, journal};

/// How many events may wait for one watcher.
const QUEUE: usize = 8192;
/// How long a written event may stay in our own buffer.
const FLUSH: Duration = Duration::from_millis(10);
/// How long something lasting may stay in the kernel's.
const SYNC: Duration = Duration::from_millis(100);

/// The world, its journal, and who watches.
pub struct Record {
    pub(super) world: World,
    journal: Journal,
    watchers: Vec<Watcher>,
    next: u64,
    unflushed: bool,
    /// Something lasting is not on the disk itself yet.
    unsynced: bool,
}

tokio::task_local! {
    /// The command that is carried out.
    pub(super) static COMMAND: EventId;
}

/// The command for which something is done now, if it is for one.
pub(super) fn command() -> Option<EventId> {
    COMMAND.try_with(Clone::clone).ok()
}

struct Watcher {
    queue: Sender<FromKeeper>,
    behind: bool,
}

impl Record {
    /// Goes on with `world`, whose journal is in folder `dir`.
    pub fn open(world: World, dir: &Path) -> io::Result<Self> {
        let next = world.seq + 1;
        Ok(Self {
            world,
            journal: Journal::open(dir)?,
            watchers: Vec::new(),
            next,
            unflushed: false,
            unsynced: false,
        })
    }

    /// Hands what is buffered to the kernel.
    pub fn flush(&mut self) {
        self.unflushed = false;
        if let Err(reason) = self.journal.flush() {
            eprintln!("keeper: writing the journal: {reason}");
        }
    }

    /// Sees to it, on a thread of its own, that what is lasting outlives the power.
    fn sync(&mut self) {
        self.unsynced = false;
        if let Ok(file) = self.journal.file() {
            tokio::task::spawn_blocking(move || file.sync_data());
        }
    }

    pub fn is_watched(&self) -> bool {
        !self.watchers.is_empty()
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
    /// Shows an event; false if the watcher is gone.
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
    /// Records something that the keeper itself saw; gives the event's id.
    pub(super) fn report(self: &Rc<Self>, cause: Option<EventId>, what: What) -> EventId {
        self.report_of("keeper", cause, what)
    }

    /// Records something that happened to `who`, seen by the keeper. What has no other cause is done for the command.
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

    /// Begins a watch: what comes out of the receiver is a snapshot, then every event.
    pub(super) fn watch(self: &Rc<Self>) -> Receiver<FromKeeper> {
        let (queue, watched) = channel(QUEUE);
        let mut record = self.record.borrow_mut();
        let _ = queue.try_send(FromKeeper::Snapshot(Box::new(record.world.clone())));
        record.watchers.push(Watcher { queue, behind: false });
        watched
    }

    /// The world after event `since` and what happened from then until now; nothing if the journal does not have it any more.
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

    /// Waits until the world is as asked, for `at_most`; false if it did not come about.
    pub(super) async fn until(
        &self,
        at_most: Duration,
        mut reached: impl FnMut(&World) -> bool,
    ) -> bool {
        let deadline = tokio::time::Instant::now() + at_most;
        loop {
            // Listening begins before looking, so that nothing can happen between the two.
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
