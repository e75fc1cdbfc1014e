//! The connections between nodes.
//!
//! Each node opens its own connection to every other node, so a connection carries messages in one
//! direction: first a [`Dial`] that names both ends, then [`Envelope`]s. Each peer has a task with
//! a bounded queue. A message is dropped if the queue is full or the peer is down. Raft tolerates
//! lost messages, and dropping them ensures that a peer never blocks the node.
//!
//! Messages go directly to the peer, or through the keeper's link switch when the keeper requests
//! that. The switch reports the messages that pass through it. For a direct connection, this module
//! reports the same events.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tokio_util::codec::FramedRead;

use super::input::Input;
use crate::raft::event::NodeName;
use crate::raft::message::Message;
use crate::raft::node::{ELECTION_TIMEOUT, HEARTBEAT, TICK_US};
use crate::sandbox::machines;
use crate::world::event::Link;
use crate::world::reporter::Question;
use crate::world::wire::{self, Ask, Dial, Envelope};
use crate::world::{EventId, Reporter, What, event};

/// The maximum number of bytes queued for one peer.
const QUEUE: usize = 16 << 20;
/// The connection is closed if a write to the peer takes longer than this.
const HUNG: Duration = Duration::from_secs(2);
/// The timeout for connecting.
const DIAL: Duration = Duration::from_millis(500);
/// The initial and maximum delay after a failed connection attempt. The maximum is short because a
/// restarted node must hear from the leader before its election timeout.
const PAUSE: (Duration, Duration) = (Duration::from_millis(20), Duration::from_millis(50));
const _: () = assert!(
    PAUSE.1.as_micros() + (HEARTBEAT * TICK_US) as u128
        <= (*ELECTION_TIMEOUT.start() * TICK_US) as u128 * 2 / 3
);

/// The send queues to the other nodes.
#[derive(Clone)]
pub struct Peers(Arc<BTreeMap<NodeName, Peer>>);

struct Peer {
    posts: mpsc::UnboundedSender<Post>,
    waiting: Arc<AtomicUsize>,
}

enum Post {
    /// An encoded message, with its description if observers should see it.
    Frame(Bytes, Option<Report>),
    /// A change of route. The keeper's request is answered when the last peer task has dropped its
    /// reference to the `Routed` value.
    Route(Option<SocketAddr>, Arc<Routed>),
}

type Report = (event::Message, Option<EventId>);

struct Routed(Option<Question>);

impl Drop for Routed {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(|question| question.answer(Ok(serde_json::Value::Null)));
    }
}

impl Peers {
    /// Spawns a task for each peer. A task connects when it has its first message to send.
    pub fn new(
        name: &str,
        addresses: &BTreeMap<NodeName, SocketAddr>,
        reporter: &Reporter,
    ) -> Self {
        let start = |(peer, address): (&NodeName, &SocketAddr)| {
            let (posts, queue) = mpsc::unbounded_channel();
            let waiting = Arc::new(AtomicUsize::new(0));
            let dial = Dial { from: name.into(), to: peer.clone() };
            tokio::spawn(
                PeerLink::new(dial, *address, waiting.clone(), reporter.clone()).run(queue),
            );
            (peer.clone(), Peer { posts, waiting })
        };
        Self(Arc::new(addresses.iter().map(start).collect()))
    }

    /// Queues a message, or drops it if the queue is full. If `report` is true, observers see it.
    pub fn send(&self, envelope: Envelope, report: bool) {
        let Some(peer) = self.0.get(&envelope.to) else { return };
        let frame = frame(&envelope);
        if peer.waiting.load(Relaxed) + frame.len() <= QUEUE {
            peer.waiting.fetch_add(frame.len(), Relaxed);
            let Envelope { id, from, to, kind, note, cause, .. } = envelope;
            let report = report.then_some((event::Message { id, from, to, kind, note }, cause));
            let _ = peer.posts.send(Post::Frame(frame, report));
        }
    }

    /// Applies the keeper's routing requests (`*` means all peers). Each request is answered once
    /// no more messages use the old route.
    pub async fn follow(self, mut routes: mpsc::Receiver<Question>) {
        while let Some(question) = routes.recv().await {
            let Ask::Route { to, via } = question.ask.clone() else { continue };
            let routed = Arc::new(Routed(Some(question)));
            for (_, peer) in self.0.iter().filter(|(name, _)| to == "*" || to == **name) {
                let _ = peer.posts.send(Post::Route(via, routed.clone()));
            }
        }
    }
}

/// Encodes a value as a length-prefixed frame.
fn frame<T: serde::Serialize>(value: &T) -> Bytes {
    let mut frame = Vec::with_capacity(256);
    wire::write_frame(&mut frame, value).expect("a frame of less than 4 GiB, to memory");
    frame.into()
}

struct PeerLink {
    dial: Dial,
    direct: SocketAddr,
    via: Option<SocketAddr>,
    waiting: Arc<AtomicUsize>,
    reporter: Reporter,
    stream: Option<TcpStream>,
    retry_at: Instant,
    pause: Duration,
}

impl PeerLink {
    fn new(dial: Dial, direct: SocketAddr, waiting: Arc<AtomicUsize>, reporter: Reporter) -> Self {
        Self {
            dial,
            direct,
            via: None,
            waiting,
            reporter,
            stream: None,
            retry_at: Instant::now(),
            pause: PAUSE.0,
        }
    }

    async fn run(mut self, mut queue: mpsc::UnboundedReceiver<Post>) {
        let mut posts = Vec::new();
        while queue.recv_many(&mut posts, 64).await > 0 {
            let (mut bytes, mut report) = (Vec::new(), Vec::new());
            for post in posts.drain(..) {
                match post {
                    Post::Frame(frame, note) => {
                        bytes.extend_from_slice(&frame);
                        report.extend(note);
                    }
                    Post::Route(via, routed) => {
                        self.deliver(std::mem::take(&mut bytes), std::mem::take(&mut report)).await;
                        self.reroute(via).await;
                        drop(routed);
                    }
                }
            }
            self.deliver(bytes, report).await;
        }
    }

    /// Writes messages, and reports the same events for them as the link switch would.
    async fn deliver(&mut self, bytes: Vec<u8>, mut report: Vec<Report>) {
        if self.via.is_some() {
            report.clear();
        }
        for (message, cause) in &report {
            self.reporter.report(cause.clone(), What::Link(Link::Sent(message.clone())));
        }
        let arrived = self.write(bytes).await;
        for (event::Message { id, .. }, _) in report {
            let end = if arrived {
                Link::Delivered { id: id.clone() }
            } else {
                Link::Dropped { id: id.clone(), why: "receiver down".into() }
            };
            self.reporter.report(Some(id), What::Link(end));
        }
    }

    /// Writes whole frames. Returns false if they were dropped because the peer is down or hangs.
    async fn write(&mut self, bytes: Vec<u8>) -> bool {
        if bytes.is_empty() {
            return true;
        }
        self.waiting.fetch_sub(bytes.len(), Relaxed);
        self.detect_close();
        if self.stream.is_none() {
            self.connect().await;
        }
        let Some(stream) = &mut self.stream else { return false };
        let written = matches!(timeout(HUNG, stream.write_all(&bytes)).await, Ok(Ok(())));
        if !written {
            self.stream = None;
        }
        written
    }

    /// Detects a closed connection. The peer never writes to this connection, so the socket becomes
    /// readable only when the peer closes it.
    fn detect_close(&mut self) {
        let ended = |stream: &TcpStream| {
            !stream.try_read(&mut [0; 1]).is_err_and(|e| e.kind() == std::io::ErrorKind::WouldBlock)
        };
        if self.stream.as_ref().is_some_and(ended) {
            self.stream = None;
        }
    }

    async fn connect(&mut self) {
        if Instant::now() < self.retry_at {
            return;
        }
        match timeout(DIAL, self.call()).await {
            Ok(Ok(stream)) => (self.stream, self.pause) = (Some(stream), PAUSE.0),
            _ => {
                self.retry_at = Instant::now() + self.pause;
                self.pause = (self.pause * 2).min(PAUSE.1);
            }
        }
    }

    async fn call(&self) -> std::io::Result<TcpStream> {
        let mut stream = TcpStream::connect(self.via.unwrap_or(self.direct)).await?;
        stream.set_nodelay(true)?;
        stream.write_all(&frame(&self.dial)).await?;
        Ok(stream)
    }

    /// Switches to a new route. The old connection is shut down first, and the peer closes its side
    /// once it has read everything, so messages stay in order.
    async fn reroute(&mut self, via: Option<SocketAddr>) {
        if self.via == via {
            return;
        }
        if let Some(mut stream) = self.stream.take()
            && stream.shutdown().await.is_ok()
        {
            let _ = timeout(HUNG, stream.read(&mut [0; 1])).await;
        }
        (self.via, self.retry_at, self.pause) = (via, Instant::now(), PAUSE.0);
    }
}

/// Accepts connections from the other nodes and passes their messages to the driver.
pub async fn accept(
    listener: TcpListener,
    name: NodeName,
    peers: Vec<NodeName>,
    inbox: mpsc::Sender<Input>,
) {
    let peers = Arc::new(peers);
    loop {
        match listener.accept().await {
            Ok((stream, from)) if !machines::admits(from, stream.local_addr()) => drop(stream),
            Ok((stream, from)) => {
                let (name, peers, inbox) = (name.clone(), peers.clone(), inbox.clone());
                tokio::spawn(async move {
                    if let Err(error) = receive(stream, &name, &peers, inbox).await {
                        eprintln!("{name}: connection from {from}: {error}");
                    }
                });
            }
            Err(_) => tokio::time::sleep(PAUSE.0).await,
        }
    }
}

async fn receive(
    stream: TcpStream,
    name: &str,
    peers: &[NodeName],
    inbox: mpsc::Sender<Input>,
) -> std::io::Result<()> {
    let mut frames = FramedRead::new(stream, wire::codec());
    let Some(first) = frames.next().await else { return Ok(()) };
    let dial: Dial = wire::decode(&first?)?;
    if dial.to != name {
        return Err(std::io::Error::other(format!("addressed to {}, but this is {name}", dial.to)));
    }
    while let Some(frame) = frames.next().await {
        let frame = match frame {
            Err(e) if e.kind() == std::io::ErrorKind::ConnectionReset => return Ok(()),
            other => other?,
        };
        let envelope: Envelope = wire::decode(&frame)?;
        if !peers.contains(&envelope.from) {
            return Err(std::io::Error::other(format!(
                "{} is not a node of this cluster",
                envelope.from
            )));
        }
        let message: Message = wire::decode(&envelope.body)?;
        if inbox.send(Input::Message(envelope, message)).await.is_err() {
            return Ok(());
        }
    }
    Ok(())
}
