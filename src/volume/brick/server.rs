//! Serves a brick over TCP, with one thread per connection.
//!
//! Answers are written by the thread that produces them. Notifications go through one separate
//! thread, so that a client that does not read cannot hold up another client's request. A client
//! that stops reading or sending loses its connection, and with it its locks.

use parking_lot::Mutex;
use std::io::{self, BufReader};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender as Queue, channel};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use super::{Brick, Outbox};
use crate::volume::VolumeEvent;
use crate::volume::client::trace;
use crate::volume::frame::{self, Sender};
use crate::volume::rpc::admin::ClientStatus;
use crate::volume::rpc::{Fop, Request, ToClient};
use crate::world::wire::{Dial, read_frame};
use crate::world::{Reporter, What};

/// How long a write to a client may block.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);

/// The minimum time for which a client must be silent before it is considered dead, even if
/// `network.ping-timeout` is shorter.
const MIN_SILENCE: Duration = Duration::from_secs(10);

/// How long a disconnected client keeps its file locks and unlinked open files.
const GRACE: Duration = Duration::from_secs(1);

/// How often recalled leases are checked for expiry.
const LEASE_CHECK: Duration = Duration::from_millis(100);

/// A notification for a client.
type Push = (Arc<Connection>, ToClient);

type Hook = Box<dyn Fn(&Brick) + Send + Sync>;

pub struct Server {
    pub brick: Arc<Brick>,
    pushes: Queue<Push>,
    /// The destination of trace steps, and the volume's name.
    reporter: OnceLock<(Reporter, String)>,
    before_request: OnceLock<Hook>,
}

struct Connection {
    stream: Mutex<TcpStream>,
    sender: Sender,
    pushes: Queue<Push>,
    this: Weak<Connection>,
    address: String,
    received: AtomicU64,
    sent: AtomicU64,
}

impl Server {
    pub fn new(brick: Arc<Brick>) -> io::Result<Arc<Self>> {
        let (pushes, queued) = channel::<Push>();
        let weak = Arc::downgrade(&brick);
        std::thread::Builder::new().name("push".into()).spawn(move || push(&weak, &queued))?;
        Ok(Arc::new(Self {
            brick,
            pushes,
            reporter: OnceLock::new(),
            before_request: OnceLock::new(),
        }))
    }

    /// Accepts connections until the listener fails.
    pub fn listen(self: &Arc<Self>, listener: &TcpListener) -> io::Result<()> {
        let is_transient = |error: &io::Error| {
            matches!(error.raw_os_error(), Some(libc::EINTR | libc::ECONNABORTED | libc::EMFILE))
        };
        loop {
            let stream = match listener.accept() {
                Ok((stream, _)) => stream,
                Err(error) if is_transient(&error) => continue,
                Err(error) => return Err(error),
            };
            let server = self.clone();
            std::thread::Builder::new().name("client".into()).spawn(move || {
                // Every connection ends with an error, usually the client closing it.
                let _ = server.serve(stream);
            })?;
        }
    }

    fn serve(&self, stream: TcpStream) -> io::Result<()> {
        stream.set_nodelay(true)?;
        stream.set_write_timeout(Some(WRITE_TIMEOUT))?;
        let mut reader = BufReader::with_capacity(1 << 16, stream.try_clone()?);
        let dial: Dial = read_frame(&mut reader)?;
        let address = stream.peer_addr()?.to_string();
        let connection = Arc::new_cyclic(|this| Connection {
            stream: Mutex::new(stream),
            // The link switch identifies both ends by the names that the client sent when it
            // connected.
            sender: Sender::new(&dial.to, &dial.from),
            pushes: self.pushes.clone(),
            this: this.clone(),
            address,
            received: 0.into(),
            sent: 0.into(),
        });
        let session = self.brick.connect(connection.clone());
        let outcome = self.read_requests(session, &connection, &mut reader);
        let _ = reader.get_ref().shutdown(Shutdown::Both);
        if let Some(client) = self.brick.disconnect(session) {
            std::thread::sleep(GRACE);
            self.brick.forget(client);
        }
        outcome
    }

    fn read_requests(
        &self,
        session: u64,
        connection: &Connection,
        reader: &mut BufReader<TcpStream>,
    ) -> io::Result<()> {
        loop {
            let (id, body) = frame::receive(reader)?;
            connection.received.fetch_add(body.len() as u64, Relaxed);
            let (request, payload): (Request, _) = frame::open(&body)?;
            if let Some(hook) = self.before_request.get() {
                hook(&self.brick);
            }
            self.trace(&id, &request, payload.len());
            if matches!(request.fops.last(), Some(Fop::Hello(_) | Fop::Ping)) {
                // Clients ping every second, so a silent one is dead or cut off.
                let timeout = self.brick.interval(|settings| settings.ping_timeout);
                reader
                    .get_ref()
                    .set_read_timeout(timeout.map(|timeout| timeout.max(MIN_SILENCE)))?;
            }
            if request.fops.iter().any(|fop| matches!(fop, Fop::Fsync { .. } | Fop::Admin(_))) {
                // These requests are slow, and later requests need not wait for them.
                let brick = self.brick.clone();
                std::thread::Builder::new()
                    .spawn(move || brick.handle(session, request, payload))?;
            } else {
                self.brick.handle(session, request, payload);
            }
        }
    }

    /// Sets where the steps of traced requests are reported.
    pub fn report_to(&self, reporter: Reporter, volume: &str) {
        let _ = self.reporter.set((reporter, volume.to_owned()));
    }

    /// Sets a function that runs before each request.
    pub(super) fn before_each_request(&self, hook: Hook) {
        let _ = self.before_request.set(hook);
    }

    /// Reports the arrival and the system calls of a traced request.
    fn trace(&self, id: &str, request: &Request, payload: usize) {
        let (Some(number), Some((reporter, volume))) = (trace::request(id), self.reporter.get())
        else {
            return;
        };
        let step = |layer: &str, note: &str, (key, value): (&str, String)| {
            let (volume, layer, note) = (volume.clone(), layer.to_owned(), note.to_owned());
            let args = [(key.to_owned(), value)].into();
            reporter.report(
                None,
                What::Volume(VolumeEvent::Step { volume, request: number, layer, note, args }),
            );
        };
        let names: Vec<&str> = request.fops.iter().map(Fop::name).collect();
        step("server", "way-arrives", ("fops", names.join("+")));
        let calls: Vec<String> =
            request.fops.iter().filter_map(|fop| self.brick.in_calls(fop, payload)).collect();
        if !calls.is_empty() {
            step("posix", "way-disk", ("calls", calls.join("; ")));
        }
    }
}

/// Sends notifications. While a lease recall is outstanding, also checks whether it has expired.
fn push(brick: &Weak<Brick>, queued: &Receiver<Push>) {
    let mut is_recalling = false;
    loop {
        let timeout = if is_recalling { LEASE_CHECK } else { Duration::MAX };
        match queued.recv_timeout(timeout) {
            Ok((connection, message)) => connection.write(&message, &[]),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        is_recalling = brick.upgrade().is_some_and(|brick| brick.expire_leases(Instant::now()));
    }
}

/// Returns a message's name in the network view.
fn kind(message: &ToClient) -> &'static str {
    match message {
        ToClient::Answer { .. } => "REPLY",
        ToClient::Gone { .. } => "GONE",
        ToClient::MayCache(_) => "MAYCACHE",
        ToClient::Definition(_) => "FETCHSPEC",
    }
}

impl Connection {
    fn write(&self, message: &ToClient, payload: &[u8]) {
        let header = self.sender.header(kind(message), <_>::default(), message, payload.len());
        let mut stream = self.stream.lock();
        let sent = header.and_then(|header| {
            self.sent.fetch_add((header.len() + payload.len()) as u64, Relaxed);
            frame::write_parts(&mut *stream, &header, payload)
        });
        if sent.is_err() {
            let _ = stream.shutdown(Shutdown::Both);
        }
    }
}

impl Outbox for Connection {
    fn send(&self, message: &ToClient, payload: &[u8]) {
        match (message, self.this.upgrade()) {
            (ToClient::Gone { .. } | ToClient::MayCache(_), Some(this)) => {
                let _ = self.pushes.send((this, message.clone()));
            }
            _ => self.write(message, payload),
        }
    }

    fn status(&self) -> ClientStatus {
        ClientStatus {
            address: self.address.clone(),
            process: String::new(),
            bytes_read: self.received.load(Relaxed),
            bytes_written: self.sent.load(Relaxed),
        }
    }
}
