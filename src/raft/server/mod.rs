//! # The role `node`: a process around a replica
//!
//! The driver of [`Replica`](super::replica::Replica): it brings in what happens (a message, the passing of time, a client's
//! request) and carries out the effects in their order. It decides nothing.
//!
//! * [`disk`]: stable storage, one file; a thread of its own does the fsync while the sockets go on reading, and what
//!   comes in meanwhile is one step together (group commit);
//! * [`peers`]: the sockets between nodes; each node dials each other for what it sends. A peer that is down or hangs costs
//!   the messages to it, never time;
//! * [`clients`]: the client port, which speaks Redis's protocol;
//! * [`clock`]: ticks at the speed of the world, and its freeze;
//! * [`driver`]: the loop;
//! * [`telemetry`]: what it reports: [`log_line`]s on stderr, events to the keeper; [`status`]: its state for those who ask.
//!
//! One thread runs all of it but the fsync: five nodes on a laptop shall be nothing.

pub mod clients;
pub mod clock;
pub mod disk;
pub mod driver;
mod input;
mod log_line;
mod peers;
pub mod status;
pub mod telemetry;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use tokio::net::TcpListener;
use tokio::sync::mpsc;

use super::effects::Persist;
use super::event::NodeName;
use super::log::Log;
use super::node::{Config, Node};
use super::replica::{BadSnapshot, Replica};
use crate::world::Reporter;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{self, Ask, Envelope};

/// How to run a node.
#[derive(Debug, Clone)]
pub struct Options {
    pub name: NodeName,
    /// The address of both its ports.
    pub bind: IpAddr,
    pub client_port: u16,
    pub peer_port: u16,
    pub peers: BTreeMap<NodeName, SocketAddr>,
    /// The directory of its stable storage; made if it does not exist.
    pub data: PathBuf,
    pub seed: u64,
    /// Speed of its clock: 1 is the paper's time.
    pub speed: f64,
    pub frozen: bool,
}

/// Why a node could not run, or had to stop.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Snapshot(#[from] BadSnapshot),
    #[error("cannot listen on {address}: {source}; is another node running there?")]
    Listen { address: SocketAddr, source: std::io::Error },
    #[error("{0}")]
    Io(#[from] std::io::Error),
}

/// Runs a node until SIGTERM or SIGINT.
pub fn run(options: Options) -> Result<(), Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    // As a task among the others: a main future would have the runtime look twice for each message.
    runtime.block_on(async { tokio::spawn(serve(options)).await.expect("a node does not panic") })
}

async fn serve(options: Options) -> Result<(), Error> {
    let (disk, saved) = disk::Disk::open(&options.data, &options.name)?;
    let peer_port = listen(SocketAddr::new(options.bind, options.peer_port)).await?;
    let client_port = listen(SocketAddr::new(options.bind, options.client_port)).await?;
    let session = first_session(&options, saved.life);
    let replica = Replica::new(node(&options, saved))?;

    let (inbox_in, inbox) = mpsc::channel(driver::INBOX);
    let (routes_in, routes) = mpsc::channel(driver::INBOX);
    let reporter = reporter(&options, &inbox_in, routes_in);
    let peers = peers::Peers::new(&options.name, &options.peers, &reporter);
    tokio::spawn(peers.clone().follow(routes));
    let known = options.peers.keys().cloned().collect();
    tokio::spawn(peers::accept(peer_port, options.name.clone(), known, inbox_in.clone()));
    tokio::spawn(clients::accept(client_port, session, inbox_in));
    let clock = clock::Clock::new(options.speed, options.frozen);
    let telemetry = telemetry::Telemetry::new(&options.name, reporter);
    let io = driver::Driver::new(replica, Io { disk, peers }, telemetry, clock).run(inbox).await?;
    io.disk.close();
    Ok(())
}

/// A disk and sockets.
struct Io {
    disk: disk::Disk,
    peers: peers::Peers,
}

impl driver::Io for Io {
    async fn save(&mut self, persist: Persist) -> Result<(), disk::Error> {
        self.disk.save(persist).await
    }

    fn send(&mut self, envelope: Envelope, told: bool) {
        self.peers.send(envelope, told);
    }
}

async fn listen(address: SocketAddr) -> Result<TcpListener, Error> {
    TcpListener::bind(address).await.map_err(|source| Error::Listen { address, source })
}

fn node(options: &Options, saved: disk::Saved) -> Node {
    let config = Config {
        name: options.name.clone(),
        peers: options.peers.keys().cloned().collect(),
        seed: options.seed.wrapping_add(saved.life),
    };
    let base = saved.snapshot.as_ref().map_or((0, 0), |s| (s.index, s.term));
    Node::new(config, saved.hard_state, saved.snapshot, Log::new(base, saved.entries))
}

/// The first client session of this life of this node: see [`super::message::ClientId`]. 8 bits tell the node, 24 its life.
fn first_session(options: &Options, life: u64) -> u64 {
    let rank = options.peers.keys().filter(|peer| **peer < options.name).count() as u64;
    ((rank & 0xFF) << 24 | (life & 0xFF_FFFF)) << 32
}

/// The line to the keeper. What it asks about the way of messages is the peers' matter, all else the driver's.
fn reporter(
    options: &Options,
    inbox: &mpsc::Sender<driver::Input>,
    routes: mpsc::Sender<Question>,
) -> Reporter {
    let introduction = Introduction {
        name: options.name.clone(),
        role: "node".into(),
        machine: options.name.clone(),
        listen: Some(SocketAddr::new(options.bind, options.peer_port)),
        also: vec![],
    };
    let inbox = inbox.clone();
    let ask = move |question: Question| match &question.ask {
        Ask::Route { .. } => drop(routes.blocking_send(question)),
        _ => drop(inbox.blocking_send(driver::Input::Question(question))),
    };
    Reporter::connect(&wire::socket_path(), introduction, ask)
        .unwrap_or_else(|_| Reporter::silent(&options.name))
}
