//! # The `node` process
//!
//! This module drives a [`Replica`]. It feeds in messages, ticks and client requests, and carries
//! out the resulting effects in order. It makes no protocol decisions.
//!
//! * [`disk`]: stable storage in one file. A separate thread does the fsync while the sockets are
//!   still being read, and inputs that arrive meanwhile share the next fsync (group commit).
//! * `legacy`: reads the storage format of the first release.
//! * `rules_file`: reads the list of safety rules that are switched off.
//! * `peers`: connections between nodes. Messages to a peer that is down or hung are dropped, so a
//!   peer never blocks this node.
//! * [`clients`]: the client port. `resp` is its wire format, and `connection` handles the commands
//!   that do not reach the state machine.
//! * [`clock`]: produces ticks at the world's speed, and can be frozen.
//! * [`driver`]: the main loop.
//! * [`telemetry`]: writes log lines to stderr and sends events to the keeper.
//! * [`status`]: answers queries about the node's state.
//!
//! Everything except the fsync runs on one thread, so that five nodes are cheap on a laptop.

pub mod clients;
pub mod clock;
mod connection;
pub mod disk;
pub mod driver;
mod input;
mod legacy;
mod log_line;
pub(crate) mod peers;
pub(crate) mod resp;
mod rules_file;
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
use super::rules::Rules;
use crate::i18n::Message;
use crate::world::Reporter;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{self, Ask, Envelope};

/// The settings of a node.
#[derive(Debug, Clone)]
pub struct Options {
    pub name: NodeName,
    /// The IP address on which both ports listen.
    pub bind: IpAddr,
    pub client_port: u16,
    pub peer_port: u16,
    pub peers: BTreeMap<NodeName, SocketAddr>,
    /// The directory for stable storage. It is created if it does not exist.
    pub data: PathBuf,
    pub seed: u64,
    /// The clock speed, where 1 gives the paper's timings.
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
    #[error("{}", Message::new("raft-listen").with("address", .address).with("why", .source))]
    Listen { address: SocketAddr, source: std::io::Error },
    #[error("{0}")]
    Io(#[from] std::io::Error),
}

/// Runs a node until SIGTERM or SIGINT.
pub fn run(options: Options) -> Result<(), Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    // Run as a spawned task: with a `block_on` future, the runtime polls twice per message.
    runtime.block_on(async { tokio::spawn(serve(options)).await.expect("a node does not panic") })
}

async fn serve(options: Options) -> Result<(), Error> {
    let (disk, saved) = disk::Disk::open(&options.data, &options.name)?;
    let peer_port = listen(SocketAddr::new(options.bind, options.peer_port)).await?;
    let client_port = listen(SocketAddr::new(options.bind, options.client_port)).await?;
    let session = first_session(&options, saved.life);
    let mut replica = Replica::new(node(&options, saved))?;
    replica.set_rules(rules_file::read(&options.data)?);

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
    let io = Io { disk, peers, data: options.data };
    let io = driver::Driver::new(replica, io, telemetry, clock).run(inbox).await?;
    io.disk.close();
    Ok(())
}

/// The real disk and sockets.
struct Io {
    disk: disk::Disk,
    peers: peers::Peers,
    data: PathBuf,
}

impl driver::Io for Io {
    async fn save(&mut self, persist: Persist) -> Result<(), disk::Error> {
        self.disk.save(persist).await
    }

    fn send(&mut self, envelope: Envelope, report: bool) {
        self.peers.send(envelope, report);
    }

    fn rules(&self) -> std::io::Result<Rules> {
        rules_file::read(&self.data)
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

/// Returns the first session id for this run of the node. See [`super::message::ClientId`].
fn first_session(options: &Options, life: u64) -> u64 {
    let rank = options.peers.keys().filter(|peer| **peer < options.name).count() as u64;
    ((rank & 0xFF) << 24 | (life & 0xFF_FFFF)) << 32
}

/// Connects to the keeper. The keeper's routing requests go to the peer connections, and its other
/// requests go to the driver.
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
