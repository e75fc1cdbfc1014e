//! One brick as a client sees it: a connection that comes back by itself.
//!
//! A thread connects, reads answers and word from the brick, and when the connection is lost tries again, more
//! slowly each time: after [`SOON`] at first, every [`RETRY`] in the end; at once, and as eagerly as at first, when it is told to
//! ([`Connection::kick`]: a brick that is being started may not listen yet). Callers write to the socket themselves.

use parking_lot::{Condvar, Mutex};
use std::collections::HashMap;
use std::io::{self, BufReader};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::Sender as Queue;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use bytes::Bytes;

use super::trace;
use super::wire::{Answer, Call, Wire};
use crate::volume::frame::{self, Sender};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Fop, Hello, Reply, Request, ToClient};
use crate::volume::xattr::Time;
use crate::world::wire::{Dial, Envelope, read_frame, write_frame};

/// Between two tries to reach a brick, in the end.
pub const RETRY: Duration = Duration::from_millis(500);
/// The same at first.
const SOON: Duration = Duration::from_millis(100);
/// How long what is under way may take to end, and a connection to be made anew, when it is to go another way.
pub const REROUTE: Duration = Duration::from_secs(2);
/// How long a connection may take to come about.
const PATIENCE: Duration = Duration::from_secs(5);

/// Whom to connect to, and how to present oneself.
#[derive(Debug, Clone)]
pub struct Target {
    /// This client, as links know it.
    pub from: String,
    pub to: String,
    pub hello: Hello,
}

/// What a connection tells its owner, with the brick's number in the owner's counting.
#[derive(Debug)]
pub enum Word {
    Up,
    Down,
    /// Whether what is remembered may be believed has changed.
    MayCache,
    /// Somebody removed the last name of a file; the brick keeps it for us.
    Gone(Gfid),
}

/// Where to find the brick right now: asked before every try.
pub type Locate = Box<dyn Fn() -> io::Result<SocketAddr> + Send>;

/// Gathers the answers to calls that were sent together.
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
}

pub struct Connection {
    number: usize,
    target: Target,
    sender: Sender,
    link: Mutex<Option<Link>>,
    /// To shut a connection down that somebody is stuck writing to.
    handle: Mutex<Option<TcpStream>>,
    pending: Mutex<HashMap<u64, (Arc<Gather>, usize)>>,
    next: AtomicU64,
    epochs: AtomicU64,
    epoch: AtomicU64,
    heard: Mutex<Instant>,
    /// For how many milliseconds a brick may be silent before it is given up.
    patience: AtomicU64,
    may_cache: AtomicBool,
    words: Queue<(usize, Word)>,
    kicked: (Mutex<bool>, Condvar),
    ended: AtomicBool,
    detail: AtomicBool,
    /// The connection is being made anew on purpose; rung when there is one again, or none in time.
    rerouting: AtomicBool,
    relinked: Condvar,
}

impl Connection {
    /// Connects as soon as it can be, and again whenever it is lost. `number` goes with every [`Word`].
    pub fn start(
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
            may_cache: AtomicBool::new(false),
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
                // It ended as connections do; why makes no difference to what comes next.
                if self.converse(stream).is_err() && self.epoch() > 0 {
                    pause = SOON;
                }
                self.down();
            }
            pause = if self.rest(pause) { SOON } else { RETRY.min(pause * 2) };
        }
    }

    /// Waits for the next try; gives whether it was told to try at once.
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
        self.drop_link();
        self.kick();
    }

    /// Drops the connection; it comes back by itself.
    pub fn drop_link(&self) {
        if let Some(stream) = self.handle.lock().take() {
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    /// Lets what is under way end, then makes the connection anew, perhaps another way. Whoever comes meanwhile waits and sees
    /// nothing of it; if it does not come back in time, the brick is down.
    pub fn reroute(&self) {
        // Nobody new asks from here on; who was told something can still say that it heard, since others wait for that.
        self.rerouting.store(true, Relaxed);
        let old = self.drained(Instant::now() + REROUTE);
        self.drop_link();
        self.kick();
        // However long it took to end what was under way: the brick is there, and has its time to be reached.
        let mut link = self.link.lock();
        self.relinked.wait_while_for(&mut link, |link| link.is_none(), REROUTE);
        self.rerouting.store(false, Relaxed);
        self.relinked.notify_all();
        if link.is_none() && self.epoch.swap(0, Relaxed) > 0 && old.is_some() {
            let _ = self.words.send((self.number, Word::Down));
        }
    }

    /// Takes the link away when nothing is under way on it any more, or at this time.
    fn drained(&self, until: Instant) -> Option<Link> {
        loop {
            let mut link = self.link.lock();
            if link.is_none() || self.pending.lock().is_empty() || Instant::now() >= until {
                return link.take();
            }
            drop(link);
            std::thread::sleep(Duration::from_millis(2));
        }
    }

    /// Reads what the brick says until the connection ends.
    fn converse(&self, stream: TcpStream) -> io::Result<()> {
        stream.set_nodelay(true)?;
        // Who writes to a brick that is stopped may hold what others wait for.
        stream
            .set_write_timeout(Some(Duration::from_millis(self.patience.load(Relaxed).max(1))))?;
        let mut writer = stream.try_clone()?;
        *self.handle.lock() = Some(stream.try_clone()?);
        let Target { from, to, hello, .. } = &self.target;
        write_frame(&mut writer, &Dial { from: from.clone(), to: to.clone() })?;
        let request = Request { id: 1, fops: vec![Fop::Hello(hello.clone())] };
        self.sender.send(&mut writer, "SETVOLUME", <_>::default(), &request, &[])?;
        // On a link that is cut, and from a brick that is stopped, no answer ever comes.
        stream.set_read_timeout(Some(PATIENCE))?;
        let mut inbox = BufReader::with_capacity(1 << 17, stream);
        let answer: Envelope = read_frame(&mut inbox)?;
        let (answer, _): (ToClient, Bytes) = frame::open(&answer.body)?;
        let ToClient::Answer { results, .. } = answer else {
            return Err(io::ErrorKind::InvalidData.into());
        };
        let Some(Ok(Reply::Welcome { may_cache })) = results.first() else {
            return Err(io::ErrorKind::PermissionDenied.into());
        };
        inbox.get_ref().set_read_timeout(None)?;
        self.may_cache.store(*may_cache, Relaxed);
        let epoch = self.epochs.fetch_add(1, Relaxed) + 1;
        *self.heard.lock() = Instant::now();
        *self.link.lock() = Some(Link { stream: writer, epoch });
        self.epoch.store(epoch, Relaxed);
        self.relinked.notify_all();
        let _ = self.words.send((self.number, Word::Up));
        loop {
            let envelope: Envelope = read_frame(&mut inbox)?;
            let (message, data) = frame::open(&envelope.body)?;
            self.heard(message, data);
        }
    }

    fn heard(&self, message: ToClient, data: Bytes) {
        *self.heard.lock() = Instant::now();
        let word = match message {
            ToClient::Answer { id, results } => {
                let waiting = self.pending.lock().remove(&id);
                if let Some((gather, place)) = waiting {
                    gather.put(place, Answer { results, data });
                }
                return;
            }
            ToClient::MayCache(now) => {
                self.may_cache.store(now, Relaxed);
                Word::MayCache
            }
            ToClient::Gone { gfid } => Word::Gone(gfid),
        };
        let _ = self.words.send((self.number, word));
    }

    fn down(&self) {
        self.may_cache.store(false, Relaxed);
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

    /// The number of the connection, from 1; 0: down.
    pub fn epoch(&self) -> u64 {
        self.epoch.load(Relaxed)
    }

    /// See [`ToClient::MayCache`].
    pub fn may_cache(&self) -> bool {
        self.may_cache.load(Relaxed)
    }

    /// How long the brick may be silent before it is given up (`network.ping-timeout`).
    pub fn set_patience(&self, patience: Duration) {
        self.patience.store(u64::try_from(patience.as_millis()).unwrap_or(u64::MAX), Relaxed);
    }

    /// Whether messages carry notes for those who watch the link.
    pub fn set_detail(&self, on: bool) {
        self.detail.store(on, Relaxed);
    }

    /// Sends fops; the answer goes to its place in `gather`. `epoch`: the connection that is meant; 0: any.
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

    /// Sends fops for whose answer nobody waits, such as a lock that goes back.
    pub fn post(&self, epoch: u64, fops: Vec<Fop>) {
        // Nobody answers a request without a number.
        if self.write(0, epoch, fops, &[], None).is_err() {
            self.drop_link();
        }
    }

    /// For those who watch: this is sent to this brick.
    pub fn tell(&self, fops: &[Fop]) {
        trace::step("client", "way-network", || {
            let names: Vec<&str> = fops.iter().map(Fop::name).collect();
            vec![("brick", self.target.to.clone()), ("fops", names.join("+"))]
        });
    }

    /// `false`: there is no such connection.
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
            // The brick will say so too, but perhaps after its answer.
            self.may_cache.store(false, Relaxed);
        }
        // A compound is known by what it is about: its last change, else its first fop.
        let kind = fops
            .iter()
            .rev()
            .find(|f| f.kind().is_some())
            .or(fops.first())
            .map_or("NULL", Fop::name);
        let note =
            if self.detail.load(Relaxed) { note(&fops, payload.len()) } else { <_>::default() };
        let request = Request { id, fops };
        self.sender.send(&mut link.stream, kind, note, &request, payload)?;
        Ok(true)
    }

    /// Called about once a second: lets the brick show that it is there, and gives it up if it was silent for too long.
    pub fn ping(&self) {
        if self.epoch() == 0 {
            return;
        }
        let silent = self.heard.lock().elapsed();
        if silent > Duration::from_millis(self.patience.load(Relaxed)) {
            self.drop_link();
        } else if silent >= Duration::from_millis(900)
            && let Some(mut link) = self.link.try_lock()
            && let Some(link) = link.as_mut()
        {
            let request = Request { id: 1, fops: vec![Fop::Ping] };
            let _ = self.sender.send(&mut link.stream, "PING", <_>::default(), &request, &[]);
        }
    }
}

/// An id and a few words for those who watch the link.
fn note(fops: &[Fop], payload: usize) -> (String, String) {
    let names: Vec<&str> = fops.iter().map(Fop::name).collect();
    let bytes = if payload > 0 { format!(" {payload} bytes") } else { String::new() };
    (
        trace::id().unwrap_or_else(|| format!("call#{}", Gfid::random())),
        format!("{}{bytes}", names.join("+")),
    )
}

/// The connections to a set's bricks, in their order.
pub struct Net(pub Vec<Arc<Connection>>);

impl Wire for Net {
    fn epochs(&self) -> Vec<u64> {
        self.0.iter().map(|k| k.epoch()).collect()
    }

    fn exchange(&self, calls: Vec<Call>, payload: &Bytes) -> Vec<Answer> {
        let gather = Gather::new(calls.len());
        if calls.is_empty() {
            return vec![];
        }
        for (place, call) in calls.into_iter().enumerate() {
            let kid = &*self.0[call.kid];
            kid.tell(&call.fops);
            kid.send(call.epoch, call.fops, payload, (&gather, place));
        }
        gather.wait()
    }

    fn post(&self, calls: Vec<Call>) {
        for call in calls {
            self.0[call.kid].post(call.epoch, call.fops);
        }
    }

    fn may_cache(&self) -> bool {
        self.0.iter().all(|k| k.may_cache())
    }

    fn now(&self) -> Time {
        now()
    }
}

pub fn now() -> Time {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Time { sec: i64::try_from(since.as_secs()).unwrap_or_default(), nsec: since.subsec_nanos() }
}
