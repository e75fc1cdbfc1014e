//! A brick on TCP: one thread a connection, which carries out what that client asks.
//!
//! Answers are written where they arise; word of what others did goes through one thread, so that a client that does not read
//! never holds up another. A client that takes nothing for [`STUCK`] loses its connection, and with it its locks.

use parking_lot::Mutex;
use std::io::{self, BufReader};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc::{Sender as Queue, channel};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::{Brick, Outbox};
use crate::volume::VolumeEvent;
use crate::volume::client::trace;
use crate::volume::frame::{self, Sender};
use crate::volume::rpc::{Fop, Request, ToClient};
use crate::world::wire::{Dial, Envelope, read_frame};
use crate::world::{Reporter, What};

/// How long a client may take nothing of what it is sent.
const STUCK: Duration = Duration::from_secs(30);

/// How long a client may be away without its processes losing the removed files that they have open.
const GRACE: Duration = Duration::from_secs(1);

/// Word to a client.
type Push = (Arc<Connection>, ToClient);

pub struct Server {
    pub brick: Arc<Brick>,
    pushes: Queue<Push>,
    told: OnceLock<(Reporter, String)>,
}

struct Connection {
    stream: Mutex<TcpStream>,
    sender: Sender,
    pushes: Queue<Push>,
    this: std::sync::Weak<Connection>,
}

impl Server {
    pub fn new(brick: Arc<Brick>) -> io::Result<Arc<Self>> {
        let (pushes, waiting) = channel::<Push>();
        let push = move || {
            waiting.iter().for_each(|(connection, message)| connection.write(&message, &[]))
        };
        std::thread::Builder::new().name("push".into()).spawn(push)?;
        Ok(Arc::new(Self { brick, pushes, told: OnceLock::new() }))
    }

    /// Takes connections until the listener fails.
    pub fn listen(self: &Arc<Self>, listener: &TcpListener) -> io::Result<()> {
        loop {
            let stream = match listener.accept() {
                Ok((stream, _)) => stream,
                Err(e)
                    if matches!(
                        e.raw_os_error(),
                        Some(libc::EINTR | libc::ECONNABORTED | libc::EMFILE)
                    ) =>
                {
                    continue;
                }
                Err(e) => return Err(e),
            };
            let server = self.clone();
            std::thread::Builder::new().name("client".into()).spawn(move || {
                // A connection ends when its client wants; there is nobody to tell.
                let _ = server.serve(stream);
            })?;
        }
    }

    fn serve(&self, stream: TcpStream) -> io::Result<()> {
        stream.set_nodelay(true)?;
        stream.set_write_timeout(Some(STUCK))?;
        let mut reader = BufReader::with_capacity(1 << 16, stream.try_clone()?);
        let dial: Dial = read_frame(&mut reader)?;
        // Links know both by the names that the client dialled with.
        let sender = Sender::new(&dial.to, &dial.from);
        let pushes = self.pushes.clone();
        let connection = Arc::new_cyclic(|this| Connection {
            stream: Mutex::new(stream),
            sender,
            pushes,
            this: this.clone(),
        });
        let session = self.brick.connect(connection.clone());
        let outcome = self.converse(session, &mut reader);
        if let Some(client) = self.brick.disconnect(session) {
            std::thread::sleep(GRACE);
            self.brick.forget(client);
        }
        outcome
    }

    fn converse(&self, session: u64, reader: &mut BufReader<TcpStream>) -> io::Result<()> {
        loop {
            let envelope: Envelope = read_frame(reader)?;
            let (request, payload): (Request, _) = frame::open(&envelope.body)?;
            self.tell(&envelope.id, &request, payload.len());
            if request.fops.iter().any(|f| matches!(f, Fop::Fsync { .. })) {
                // It takes long, and what comes after it need not wait.
                let brick = self.brick.clone();
                std::thread::Builder::new()
                    .spawn(move || brick.handle(session, request, payload))?;
            } else {
                self.brick.handle(session, request, payload);
            }
        }
    }

    /// Whom to tell what is done for a request that a watched client follows: the reporter, the volume, the brick.
    pub fn report_to(&self, reporter: Reporter, volume: &str) {
        let _ = self.told.set((reporter, volume.to_owned()));
    }

    /// For those who watch: a request came in, and what it means for the disk.
    fn tell(&self, id: &str, request: &Request, payload: usize) {
        let (Some(number), Some((reporter, volume))) = (trace::request(id), self.told.get()) else {
            return;
        };
        let say = |layer: &str, note: &str, (key, value): (&str, String)| {
            let (volume, layer, note) = (volume.clone(), layer.to_owned(), note.to_owned());
            let args = [(key.to_owned(), value)].into();
            reporter.report(
                None,
                What::Volume(VolumeEvent::Step { volume, request: number, layer, note, args }),
            );
        };
        let names: Vec<&str> = request.fops.iter().map(Fop::name).collect();
        say("server", "way-arrives", ("fops", names.join("+")));
        let calls: Vec<String> =
            request.fops.iter().filter_map(|fop| self.brick.in_calls(fop, payload)).collect();
        if !calls.is_empty() {
            say("posix", "way-disk", ("calls", calls.join("; ")));
        }
    }
}

/// The name of a message on the wire.
fn kind(message: &ToClient) -> &'static str {
    match message {
        ToClient::Answer { .. } => "REPLY",
        ToClient::Gone { .. } => "GONE",
        ToClient::MayCache(_) => "MAYCACHE",
    }
}

impl Connection {
    fn write(&self, message: &ToClient, payload: &[u8]) {
        let mut stream = self.stream.lock();
        let sent = self.sender.send(&mut *stream, kind(message), <_>::default(), message, payload);
        if sent.is_err() {
            let _ = stream.shutdown(Shutdown::Both);
        }
    }
}

impl Outbox for Connection {
    fn send(&self, message: &ToClient, payload: &[u8]) {
        match (message, self.this.upgrade()) {
            (ToClient::Answer { .. }, _) | (_, None) => self.write(message, payload),
            (_, Some(this)) => drop(self.pushes.send((this, message.clone()))),
        }
    }
}
