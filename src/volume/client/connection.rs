//! A client's connection to one brick, which reconnects automatically.
//!
//! One thread connects and reads the brick's messages. After a disconnection it retries with a
//! delay that grows from 100 ms to [`RETRY`]. [`Connection::kick`] retries at once and resets the
//! delay, because a brick that is being started may not be listening yet. Requests are written to
//! the socket by the threads that make them.

mod net;

pub use net::{Net, now};

use parking_lot::{Condvar, Mutex, RwLock};
use std::collections::HashMap;
use std::io::{self, BufReader, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{Sender as Queue, channel};
use std::sync::{Arc, LazyLock, Weak};
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::lease::{Lease, Ticket};
use super::trace;
use super::wire::Answer;
use crate::volume::frame::{self, Sender};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Fop, Hello, Reply, Request, ToClient};

use crate::world::wire::{Dial, write_frame};

/// The longest delay between two connection attempts.
pub const RETRY: Duration = Duration::from_millis(500);
/// The first delay between two connection attempts.
const SOON: Duration = Duration::from_millis(100);
/// The time allowed for pending requests to finish when the route changes. The reconnection that
/// follows has a separate timeout of the same length.
pub const REROUTE: Duration = Duration::from_secs(2);
/// The time allowed for connecting and for the handshake.
const PATIENCE: Duration = Duration::from_secs(6);
/// How long a deferred message waits to be sent together with a request.
const DEFERRAL: Duration = Duration::from_millis(3);

/// A queue to the thread that flushes a connection's deferred messages after [`DEFERRAL`].
static FLUSHER: LazyLock<Queue<Weak<Connection>>> = LazyLock::new(|| {
    let (queue, queued) = channel::<Weak<Connection>>();
    let flush = move || {
        while let Ok(first) = queued.recv() {
            std::thread::sleep(DEFERRAL);
            let due: Vec<_> = std::iter::once(first).chain(queued.try_iter()).collect();
            due.iter().filter_map(Weak::upgrade).for_each(|connection| connection.flush());
        }
    };
    // Without the thread, deferred messages still go out with the next ping.
    let _ = std::thread::Builder::new().name("flush".into()).spawn(flush);
    queue
});

/// What a connection needs from the session that owns it.
pub(super) trait Owner: Send + Sync {
    /// Returns the [`Fop::Client`] that starts the handshake.
    fn introduction(&self, brick: &str) -> Fop;

    /// Applies a definition that the brick sent. No answer is delivered until this returns.
    fn reconfigure(&self, json: &str, is_handshake: bool);
}

/// The brick to connect to, and the identity to present.
#[derive(Debug, Clone)]
pub struct Target {
    /// This client's name on the world's network.
    pub from: String,
    pub to: String,
    pub hello: Hello,
}

/// An event that a connection reports to its owner, together with the connection's number.
#[derive(Debug)]
pub enum Word {
    Up,
    Down,
    /// The brick recalled the lease. The owner must call [`Connection::return_lease`].
    MayCache,
    /// Another mount removed a file's last link. The brick keeps the file for this client.
    Gone(Gfid),
}

/// Returns the brick's current address. It is called before every connection attempt.
pub type Locate = Box<dyn Fn() -> io::Result<SocketAddr> + Send>;

/// Collects the answers to calls that were sent together.
pub struct Gather {
    answers: Mutex<Vec<Option<Answer>>>,
    came: Condvar,
}

impl Gather {
    pub fn new(n: usize) -> Arc<Self> {
        Arc::new(Self { answers: Mutex::new(vec![None; n]), came: Condvar::new() })
    }

    fn put(&self, place: usize, answer: Answer) {
        let mut answers = self.answers.lock();
        answers[place] = Some(answer);
        if answers.iter().all(Option::is_some) {
            self.came.notify_all();
        }
    }

    pub fn wait(&self) -> Vec<Answer> {
        let mut answers = self.answers.lock();
        self.came.wait_while(&mut answers, |answers| answers.iter().any(Option::is_none));
        std::mem::take(&mut *answers).into_iter().flatten().collect()
    }
}

struct Link {
    stream: TcpStream,
    epoch: u64,
    /// Encoded messages that were deferred. They are sent just before the next message.
    deferred: Vec<u8>,
}

impl Link {
    fn flush(&mut self) -> io::Result<()> {
        self.stream.write_all(&std::mem::take(&mut self.deferred))
    }

    fn write(&mut self, header: &[u8], payload: &[u8]) -> io::Result<()> {
        self.deferred.extend_from_slice(header);
        let written = frame::write_parts(&mut self.stream, &self.deferred, payload);
        self.deferred.clear();
        written
    }
}

pub struct Connection {
    number: usize,
    target: Target,
    sender: Sender,
    link: Mutex<Option<Link>>,
    /// A second descriptor, for shutting the socket down while a writer is blocked on it.
    handle: Mutex<Option<TcpStream>>,
    pending: Mutex<HashMap<u64, (Arc<Gather>, usize)>>,
    next: AtomicU64,
    epochs: AtomicU64,
    epoch: AtomicU64,
    heard: Mutex<Instant>,
    /// The ping timeout in milliseconds.
    patience: AtomicU64,
    lease: Mutex<Lease>,
    /// The id of the latest ping, and the ticket for the lease request that the ping carries.
    ping: Mutex<Option<(u64, Ticket)>>,
    /// Read-locked while a request that relies on the lease is being sent.
    lease_users: RwLock<()>,
    is_flush_scheduled: AtomicBool,
    /// True if the brick's `auth.*` options refused the last handshake.
    refused: AtomicBool,
    /// True while the brick has accepted the connection but has not answered the handshake.
    handshaking: AtomicBool,
    owner: Option<Weak<dyn Owner>>,
    words: Queue<(usize, Word)>,
    kicked: (Mutex<bool>, Condvar),
    ended: AtomicBool,
    detail: AtomicBool,
    /// True during a deliberate reconnection. `relinked` is signalled when the reconnection
    /// succeeds or times out.
    rerouting: AtomicBool,
    relinked: Condvar,
}

impl Connection {
    /// Starts connecting in the background. `number` is sent with every [`Word`].
    pub fn start(
        number: usize,
        target: Target,
        locate: Locate,
        words: Queue<(usize, Word)>,
    ) -> io::Result<Arc<Self>> {
        Self::start_for(None, number, target, locate, words)
    }

    /// Like [`Connection::start`], for a connection that belongs to a session.
    pub(super) fn start_for(
        owner: Option<Weak<dyn Owner>>,
        number: usize,
        target: Target,
        locate: Locate,
        words: Queue<(usize, Word)>,
    ) -> io::Result<Arc<Self>> {
        let connection = Arc::new(Self {
            number,
            sender: Sender::new(&target.from, &target.to),
            target,
            link: Mutex::default(),
            handle: Mutex::default(),
            pending: Mutex::default(),
            next: AtomicU64::new(2),
            epochs: AtomicU64::new(0),
            epoch: AtomicU64::new(0),
            heard: Mutex::new(Instant::now()),
            patience: AtomicU64::new(42_000),
            lease: Mutex::default(),
            ping: Mutex::default(),
            lease_users: RwLock::default(),
            is_flush_scheduled: AtomicBool::new(false),
            refused: AtomicBool::new(false),
            handshaking: AtomicBool::new(false),
            owner,
            words,
            kicked: <_>::default(),
            ended: AtomicBool::new(false),
            detail: AtomicBool::new(false),
            rerouting: AtomicBool::new(false),
            relinked: Condvar::new(),
        });
        let own = connection.clone();
        std::thread::Builder::new()
            .name(format!("brick-{number}"))
            .spawn(move || own.run(&locate))?;
        Ok(connection)
    }

    fn run(&self, locate: &Locate) {
        let mut pause = SOON;
        while !self.ended.load(Relaxed) {
            if let Ok(stream) = locate().and_then(|at| TcpStream::connect_timeout(&at, PATIENCE)) {
                self.handshaking.store(true, Relaxed);
                // The cause of the disconnection does not matter: reconnect in any case.
                if self.converse(stream).is_err() && self.epoch() > 0 {
                    pause = SOON;
                }
                self.down();
            }
            pause = if self.rest(pause) { SOON } else { RETRY.min(pause * 2) };
        }
    }

    /// Waits for the next connection attempt. Returns true if `kick` ended the wait.
    fn rest(&self, pause: Duration) -> bool {
        let mut kicked = self.kicked.0.lock();
        self.kicked.1.wait_while_for(&mut kicked, |kicked| !*kicked, pause);
        std::mem::take(&mut *kicked)
    }

    pub fn kick(&self) {
        *self.kicked.0.lock() = true;
        self.kicked.1.notify_all();
    }

    pub fn end(&self) {
        self.ended.store(true, Relaxed);
        self.flush();
        self.drop_link();
        self.kick();
    }

    /// Closes the socket. The connection thread then reconnects.
    pub fn drop_link(&self) {
        if let Some(stream) = self.handle.lock().take() {
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    /// Lets pending requests finish, then reconnects, possibly by another route. New requests wait
    /// meanwhile. If reconnecting times out, the brick counts as down.
    pub fn reroute(&self) {
        // New requests wait from here on. Posted messages still go out, because other clients may
        // be waiting for them.
        self.rerouting.store(true, Relaxed);
        let old = self.drained(Instant::now() + REROUTE);
        self.drop_link();
        self.kick();
        // Reconnecting gets its full time, however long the pending requests took.
        let mut link = self.link.lock();
        self.relinked.wait_while_for(&mut link, |link| link.is_none(), REROUTE);
        self.rerouting.store(false, Relaxed);
        self.relinked.notify_all();
        if link.is_none() && self.epoch.swap(0, Relaxed) > 0 && old.is_some() {
            let _ = self.words.send((self.number, Word::Down));
        }
    }

    /// Waits until no request is pending or the deadline has passed, and then removes and returns
    /// the link.
    fn drained(&self, until: Instant) -> Option<Link> {
        loop {
            let mut link = self.link.lock();
            if link.is_none() || self.pending.lock().is_empty() || Instant::now() >= until {
                let _ = link.as_mut().map(Link::flush);
                self.lease.lock().abandon();
                return link.take();
            }
            drop(link);
            std::thread::sleep(Duration::from_millis(2));
        }
    }

    /// Performs the handshake, then reads messages until the connection ends.
    fn converse(&self, stream: TcpStream) -> io::Result<()> {
        stream.set_nodelay(true)?;
        // Limit how long a write may block, because a thread that is blocked writing to a stopped
        // brick may hold locks that other threads need.
        stream
            .set_write_timeout(Some(Duration::from_millis(self.patience.load(Relaxed).max(1))))?;
        let mut writer = stream.try_clone()?;
        *self.handle.lock() = Some(stream.try_clone()?);
        let Target { from, to, hello, .. } = &self.target;
        write_frame(&mut writer, &Dial { from: from.clone(), to: to.clone() })?;
        let introduction = self.owner().map(|owner| owner.introduction(to));
        let fops = introduction.into_iter().chain([Fop::Hello(hello.clone())]).collect();
        let ticket = self.lease.lock().request(Instant::now());
        self.sender.send(
            &mut writer,
            "SETVOLUME",
            <_>::default(),
            &Request { id: 1, fops },
            &[],
        )?;
        // Set a timeout, because no answer arrives if the link is cut or the brick is stopped.
        stream.set_read_timeout(Some(PATIENCE))?;
        let mut inbox = BufReader::with_capacity(1 << 17, stream);
        let mut early = Vec::new();
        let results = loop {
            match frame::open(&frame::receive(&mut inbox)?.1)?.0 {
                ToClient::Answer { results, .. } => break results,
                ToClient::Definition(json) => self.reconfigure(&json, true),
                notification => early.push(notification),
            }
        };
        self.refused.store(results.last() == Some(&Err(libc::EACCES)), Relaxed);
        let Some(Ok(Reply::Welcome { may_cache })) = results.last() else {
            return Err(io::ErrorKind::PermissionDenied.into());
        };
        inbox.get_ref().set_read_timeout(None)?;
        let epoch = self.epochs.fetch_add(1, Relaxed) + 1;
        *self.heard.lock() = Instant::now();
        *self.link.lock() = Some(Link { stream: writer, epoch, deferred: vec![] });
        self.epoch.store(epoch, Relaxed);
        early.into_iter().for_each(|message| self.heard(message, Bytes::new()));
        self.lease.lock().answered(ticket, *may_cache, Instant::now());
        self.handshaking.store(false, Relaxed);
        self.relinked.notify_all();
        let _ = self.words.send((self.number, Word::Up));
        while !self.ended.load(Relaxed) {
            let (message, data) = frame::open(&frame::receive(&mut inbox)?.1)?;
            self.heard(message, data);
        }
        Ok(())
    }

    fn owner(&self) -> Option<Arc<dyn Owner>> {
        self.owner.as_ref()?.upgrade()
    }

    fn reconfigure(&self, json: &str, is_handshake: bool) {
        if let Some(owner) = self.owner() {
            owner.reconfigure(json, is_handshake);
        }
    }

    fn heard(&self, message: ToClient, data: Bytes) {
        *self.heard.lock() = Instant::now();
        let word = match message {
            ToClient::Answer { id, results } => {
                let waiting = self.pending.lock().remove(&id);
                if let Some((gather, place)) = waiting {
                    gather.put(place, Answer { results, data });
                } else if let Some((_, ticket)) = self.ping.lock().take_if(|(ping, _)| *ping == id)
                {
                    let granted = results == [Ok(Reply::Welcome { may_cache: true })];
                    self.lease.lock().answered(ticket, granted, Instant::now());
                }
                return;
            }
            ToClient::Definition(json) => return self.reconfigure(&json, false),
            ToClient::MayCache(true) => return,
            ToClient::MayCache(false) => {
                self.lease.lock().recalled();
                Word::MayCache
            }
            ToClient::Gone { gfid } => Word::Gone(gfid),
        };
        let _ = self.words.send((self.number, word));
    }

    /// Answers a recall. Call it once for each [`Word::MayCache`], after dropping all caches.
    pub fn return_lease(self: &Arc<Self>) {
        let this = self.clone();
        let give_back = move || {
            drop(this.lease_users.write());
            this.post(0, vec![Fop::ReturnLease]);
            this.lease.lock().returned();
        };
        // Return the lease on a separate thread, because writing to a stopped brick can block. If
        // the thread cannot be started, the lease expires instead.
        let _ = std::thread::Builder::new().name("lease".into()).spawn(give_back);
    }

    /// Returns true if the brick's `auth.*` options refuse this client.
    pub(super) fn is_refused(&self) -> bool {
        self.refused.load(Relaxed)
    }

    pub(super) fn is_handshaking(&self) -> bool {
        self.handshaking.load(Relaxed)
    }

    fn down(&self) {
        self.handshaking.store(false, Relaxed);
        self.lease.lock().abandon();
        let was_up = {
            let mut link = self.link.lock();
            if !self.rerouting.load(Relaxed) {
                self.epoch.store(0, Relaxed);
            }
            link.take().is_some()
        };
        let lost: Vec<_> = self.pending.lock().drain().collect();
        for (_, (gather, place)) in lost {
            gather.put(place, Answer::lost());
        }
        if was_up {
            let _ = self.words.send((self.number, Word::Down));
        }
    }

    /// Returns the connection's epoch, a number that starts at 1 and increases with each
    /// reconnection. Returns 0 if the brick is down.
    pub fn epoch(&self) -> u64 {
        self.epoch.load(Relaxed)
    }

    /// Returns true if this client holds the brick's lease.
    pub fn may_cache(&self) -> bool {
        self.lease.lock().held(Instant::now()).is_some()
    }

    /// Sets how long the brick may be silent before it counts as down (`network.ping-timeout`).
    pub fn set_patience(&self, patience: Duration) {
        self.patience.store(u64::try_from(patience.as_millis()).unwrap_or(u64::MAX), Relaxed);
    }

    /// Sets whether messages carry descriptions for the network view.
    pub fn set_detail(&self, on: bool) {
        self.detail.store(on, Relaxed);
    }

    /// Sends fops. The answer is stored at index `place` of `gather`. If `epoch` is not 0, the call
    /// fails unless `epoch` is the connection's current epoch, that is, unless there has been no
    /// reconnection since.
    pub fn send(
        &self,
        epoch: u64,
        fops: Vec<Fop>,
        payload: &[u8],
        (gather, place): (&Arc<Gather>, usize),
    ) {
        let id = self.next.fetch_add(1, Relaxed);
        match self.write(id, epoch, fops, payload, Some((gather, place))) {
            Ok(true) => return,
            Ok(false) => {}
            Err(_) => {
                self.drop_link();
                if self.pending.lock().remove(&id).is_none() {
                    return;
                }
            }
        }
        gather.put(place, Answer::lost());
    }

    /// Sends fops without waiting for an answer, for example an unlock.
    pub fn post(&self, epoch: u64, fops: Vec<Fop>) {
        // The brick does not answer id 0.
        if self.write(0, epoch, fops, &[], None).is_err() {
            self.drop_link();
        }
    }

    /// Like [`Connection::post`], but waits a few milliseconds so that the fops can be sent
    /// together with the next request.
    fn post_later(self: &Arc<Self>, epoch: u64, fops: Vec<Fop>) {
        let kind = fops.first().map_or("NULL", Fop::name);
        let Ok(message) = self.sender.header(kind, <_>::default(), &Request { id: 0, fops }, 0)
        else {
            return;
        };
        if let Some(link) = self.link.lock().as_mut().filter(|l| epoch == 0 || l.epoch == epoch) {
            link.deferred.extend(message);
        }
        if !self.is_flush_scheduled.swap(true, Relaxed) {
            let _ = FLUSHER.send(Arc::downgrade(self));
        }
    }

    /// Sends the deferred messages. If another write is blocked, they go out with the next write
    /// instead.
    fn flush(&self) {
        self.is_flush_scheduled.store(false, Relaxed);
        let link = self.link.try_lock_for(Duration::from_millis(100));
        if link.is_some_and(|mut link| link.as_mut().is_some_and(|link| link.flush().is_err())) {
            self.drop_link();
        }
    }

    /// Adds a trace step for sending these fops.
    pub fn tell(&self, fops: &[Fop]) {
        trace::step("client", "way-network", || {
            let names: Vec<&str> = fops.iter().map(Fop::name).collect();
            vec![("brick", self.target.to.clone()), ("fops", names.join("+"))]
        });
    }

    /// Writes a request to the socket. Returns false if the requested connection no longer exists.
    fn write(
        &self,
        id: u64,
        epoch: u64,
        fops: Vec<Fop>,
        payload: &[u8],
        gather: Option<(&Arc<Gather>, usize)>,
    ) -> io::Result<bool> {
        let mut link = self.link.lock();
        if epoch == 0 && gather.is_some() {
            self.relinked.wait_while(&mut link, |_| self.rerouting.load(Relaxed));
        }
        let Some(link) = link.as_mut().filter(|l| epoch == 0 || l.epoch == epoch) else {
            return Ok(false);
        };
        if let Some((gather, place)) = gather {
            self.pending.lock().insert(id, (gather.clone(), place));
        }
        if fops.iter().any(|fop| matches!(fop, Fop::Xattrop(op) if op.accuses())) {
            // Stop using the lease now. This request makes the brick recall the lease, but the
            // recall may arrive after the answer.
            self.lease.lock().abandon();
        }
        // Label a request that has several fops with the name of its last modifying fop. If no fop
        // modifies anything, use the name of the first.
        let kind = fops
            .iter()
            .rev()
            .find(|f| f.kind().is_some())
            .or(fops.first())
            .map_or("NULL", Fop::name);
        let note =
            if self.detail.load(Relaxed) { note(&fops, payload.len()) } else { <_>::default() };
        let request = Request { id, fops };
        link.write(&self.sender.header(kind, note, &request, payload.len())?, payload)?;
        Ok(true)
    }

    /// Pings the brick, which renews the lease, and disconnects if the brick has been silent for
    /// too long. Call it about once a second.
    pub fn ping(&self) {
        if self.epoch() == 0 {
            return;
        }
        let silent = self.heard.lock().elapsed();
        if silent > Duration::from_millis(self.patience.load(Relaxed)) {
            self.drop_link();
        } else if let Some(mut link) = self.link.try_lock_for(Duration::from_millis(20))
            && let Some(link) = link.as_mut()
        {
            let request = Request { id: self.next.fetch_add(1, Relaxed), fops: vec![Fop::Ping] };
            let ticket = self.lease.lock().request(Instant::now());
            *self.ping.lock() = Some((request.id, ticket));
            let header = self.sender.header("PING", <_>::default(), &request, 0);
            if header.and_then(|header| link.write(&header, &[])).is_err() {
                self.drop_link();
            }
        }
    }
}

/// Returns a message id and a description for the network view.
fn note(fops: &[Fop], payload: usize) -> (String, String) {
    let names: Vec<&str> = fops.iter().map(Fop::name).collect();
    let bytes = if payload > 0 { format!(" {payload} bytes") } else { String::new() };
    (
        trace::id().unwrap_or_else(|| format!("call#{}", Gfid::random())),
        format!("{}{bytes}", names.join("+")),
    )
}
