//! The sockets between nodes.
//!
//! Each node dials each other node for what it has to say, so a connection carries messages one way: first a
//! [`Dial`] (who calls whom), then [`Envelope`]s. A [`Peer`] is a task with a bounded queue: what does not fit, or cannot be
//! sent because the other is down, is dropped, for Raft expects messages to be lost; it never waits in the node's way.
//!
//! Messages go straight to the peer, or by the keeper's link switch while there is a need for it. The switch tells those who
//! watch what passes; of what goes straight, the line tells the same.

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

/// At most so many bytes wait for a peer.
const QUEUE: usize = 16 << 20;
/// A peer that takes nothing for so long hangs: the connection is given up.
const HUNG: Duration = Duration::from_secs(2);
/// A dial takes no longer.
const DIAL: Duration = Duration::from_millis(500);
/// The pause after a failed dial, at first and at most: a node that comes back must hear from the leader before its election
/// timer ends.
const PAUSE: (Duration, Duration) = (Duration::from_millis(20), Duration::from_millis(50));
const _: () = assert!(
    PAUSE.1.as_micros() + (HEARTBEAT * TICK_US) as u128
        <= (*ELECTION_TIMEOUT.start() * TICK_US) as u128 * 2 / 3
);

/// Where to say something to the other nodes.
#[derive(Clone)]
pub struct Peers(Arc<BTreeMap<NodeName, Peer>>);

struct Peer {
    posts: mpsc::UnboundedSender<Post>,
    waiting: Arc<AtomicUsize>,
}

enum Post {
    /// A message, and what those who watch are told of it.
    Frame(Bytes, Option<Told>),
    /// Another way from now on. The question is answered when the last line lets go of it.
    Route(Option<SocketAddr>, Arc<Routed>),
}

type Told = (event::Message, Option<EventId>);

struct Routed(Option<Question>);

impl Drop for Routed {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(|question| question.answer(Ok(serde_json::Value::Null)));
    }
}

impl Peers {
    /// Tasks for all peers, which are dialled when there is something to say.
    pub fn new(
        name: &str,
        addresses: &BTreeMap<NodeName, SocketAddr>,
        reporter: &Reporter,
    ) -> Self {
        let start = |(peer, address): (&NodeName, &SocketAddr)| {
            let (posts, queue) = mpsc::unbounded_channel();
            let waiting = Arc::new(AtomicUsize::new(0));
            let dial = Dial { from: name.into(), to: peer.clone() };
            tokio::spawn(Line::new(dial, *address, waiting.clone(), reporter.clone()).run(queue));
            (peer.clone(), Peer { posts, waiting })
        };
        Self(Arc::new(addresses.iter().map(start).collect()))
    }

    /// Queues an envelope to its receiver; drops it if too much waits there. `told`: those who watch hear of it.
    pub fn send(&self, envelope: Envelope, told: bool) {
        let Some(peer) = self.0.get(&envelope.to) else { return };
        let frame = frame(&envelope);
        if peer.waiting.load(Relaxed) + frame.len() <= QUEUE {
            peer.waiting.fetch_add(frame.len(), Relaxed);
            let Envelope { id, from, to, kind, note, cause, .. } = envelope;
            let told = told.then_some((event::Message { id, from, to, kind, note }, cause));
            let _ = peer.posts.send(Post::Frame(frame, told));
        }
    }

    /// Takes the keeper's word on how to reach whom (`*`: everybody). It is answered when nothing more goes the old way.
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

/// A value as a frame with its length.
fn frame<T: serde::Serialize>(value: &T) -> Bytes {
    let mut frame = Vec::with_capacity(256);
    wire::write_frame(&mut frame, value).expect("a frame of less than 4 GiB, to memory");
    frame.into()
}

struct Line {
    dial: Dial,
    direct: SocketAddr,
    via: Option<SocketAddr>,
    waiting: Arc<AtomicUsize>,
    reporter: Reporter,
    stream: Option<TcpStream>,
    retry_at: Instant,
    pause: Duration,
}

impl Line {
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
            let (mut bytes, mut told) = (Vec::new(), Vec::new());
            for post in posts.drain(..) {
                match post {
                    Post::Frame(frame, note) => {
                        bytes.extend_from_slice(&frame);
                        told.extend(note);
                    }
                    Post::Route(via, routed) => {
                        self.deliver(std::mem::take(&mut bytes), std::mem::take(&mut told)).await;
                        self.reroute(via).await;
                        drop(routed);
                    }
                }
            }
            self.deliver(bytes, told).await;
        }
    }

    /// Writes messages, and tells of them what the switch would.
    async fn deliver(&mut self, bytes: Vec<u8>, mut told: Vec<Told>) {
        if self.via.is_some() {
            told.clear();
        }
        for (message, cause) in &told {
            self.reporter.report(cause.clone(), What::Link(Link::Sent(message.clone())));
        }
        let arrived = self.write(bytes).await;
        for (event::Message { id, .. }, _) in told {
            let end = if arrived {
                Link::Delivered { id: id.clone() }
            } else {
                Link::Dropped { id: id.clone(), why: "receiver down".into() }
            };
            self.reporter.report(Some(id), What::Link(end));
        }
    }

    /// Writes whole frames, or drops them: if the peer is down, or hangs. Says which.
    async fn write(&mut self, bytes: Vec<u8>) -> bool {
        if bytes.is_empty() {
            return true;
        }
        self.waiting.fetch_sub(bytes.len(), Relaxed);
        self.notice_end();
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

    /// A peer never says anything on this connection; if it can be read, it has ended.
    fn notice_end(&mut self) {
        let ended = |stream: &TcpStream| !matches!(stream.try_read(&mut [0; 1]), Err(e) if e.kind() == std::io::ErrorKind::WouldBlock);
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

    /// Ends the old connection in order (the peer has read everything when it closes its side), then takes the new way.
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

/// Takes connections of the other nodes, and brings their messages to the inbox.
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
        return Err(std::io::Error::other(format!("it is for {}, this is {name}", dial.to)));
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
