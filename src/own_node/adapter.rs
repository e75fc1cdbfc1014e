//! Presents a student's program to a world as an ordinary Raft node, for `terrarium raft watch`.
//!
//! The adapter carries the program's messages over the world's links, so that faults apply to them,
//! and reports the state that [`Observer`] infers. Only a deterministic node can be slowed down or
//! frozen, because any other node reads its own clock.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot};

use super::dialect::Dialect;
use super::finding::Checked;
use super::observe::{Observer, link_message};
use super::packet::{HARNESS, Packet, Sent, node_index, node_name};
use super::process::{Process, pump};
use super::sockets::{self, Input};
use crate::raft::server::{Options, peers::Peers};
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{Ask, Envelope, socket_path};
use crate::world::{Reporter, What};

/// The environment variable that holds the [`Setup`] as JSON.
pub(crate) const SETUP: &str = "TERRARIUM_OWN_NODE";
const TICK_MS: u64 = 10;
/// Each node numbers its clients in its own range, so that any node can route a reply.
const CLIENTS_PER_NODE: u64 = 1_000_000;

/// What every node of the watched cluster needs to know.
#[derive(Serialize, Deserialize)]
pub(crate) struct Setup {
    pub dir: PathBuf,
    pub command: Vec<OsString>,
    /// The host folders that the world must be able to read.
    pub folders: Vec<PathBuf>,
    /// The dialect that the start-up stage learned.
    pub dialect: Value,
}

impl Setup {
    pub fn of_environment() -> Option<Self> {
        serde_json::from_str(&std::env::var(SETUP).ok()?).ok()
    }
}

struct Adapter {
    options: Options,
    dialect: Dialect,
    process: Process,
    peers: Peers,
    reporter: Reporter,
    observer: Observer,
    is_deterministic: bool,
    now: u64,
    /// The number of inputs that the node has not finished processing. `sent` is the number of
    /// messages that the node has sent.
    unfinished: u64,
    sent: u64,
    clients: BTreeMap<String, oneshot::Sender<Value>>,
    next_client: u64,
    /// The last summary of each kind of message to each peer. At full speed, repeats are not shown.
    last_notes: BTreeMap<(String, String), String>,
}

/// Runs one node until its program fails.
pub(crate) fn run(options: Options, setup: Setup) -> Result<(), Box<dyn std::error::Error>> {
    std::env::set_current_dir(&setup.dir)?;
    std::fs::create_dir_all(&options.data)?;
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let _guard = runtime.enter();
    let (inbox, inputs) = channel();
    let listen = SocketAddr::new(options.bind, options.peer_port);
    runtime.block_on(sockets::listen(
        listen,
        SocketAddr::new(options.bind, options.client_port),
        &inbox,
    ))?;
    let dialect: Dialect = serde_json::from_value(setup.dialect)?;
    let process = Process::start(&options.name, &setup.command, dialect.is_strict)
        .map_err(|finding| finding.message)?;
    let (routes, route_requests) = mpsc::channel(64);
    let reporter = connect(&options.name, listen, inbox, routes)?;
    let peers = Peers::new(&options.name, &options.peers, &reporter);
    runtime.spawn(peers.clone().follow(route_requests));
    let mut adapter = Adapter {
        next_client: node_index(&options.name).unwrap_or(0) as u64 * CLIENTS_PER_NODE
            + u64::from(std::process::id() % 1000) * 1000,
        dialect,
        options,
        process,
        peers,
        reporter,
        observer: Observer::default(),
        is_deterministic: false,
        now: 0,
        unfinished: 0,
        sent: 0,
        clients: BTreeMap::new(),
        last_notes: BTreeMap::new(),
    };
    let result = adapter.serve(&inputs);
    eprint!("{}", adapter.process.take_stderr());
    Ok(result.map_err(|finding| finding.message)?)
}

fn connect(
    name: &str,
    listen: SocketAddr,
    inbox: Sender<Input>,
    routes: mpsc::Sender<Question>,
) -> std::io::Result<Reporter> {
    let introduction = Introduction {
        name: name.into(),
        role: "node".into(),
        machine: name.into(),
        listen: Some(listen),
        also: Vec::new(),
    };
    Reporter::connect(&socket_path(), introduction, move |question: Question| match question.ask {
        Ask::Route { .. } => drop(routes.blocking_send(question)),
        _ => drop(inbox.send(Input::Question(question))),
    })
}

impl Adapter {
    fn serve(&mut self, inputs: &Receiver<Input>) -> Checked {
        self.init()?;
        let mut last_tick = Instant::now();
        loop {
            self.pump(Duration::from_millis(2))?;
            inputs.try_iter().take(1000).try_for_each(|input| self.handle(input))?;
            if last_tick.elapsed().mul_f64(self.options.speed) >= Duration::from_millis(TICK_MS) {
                last_tick = Instant::now();
                if !self.options.frozen && self.unfinished == 0 {
                    self.tick()?;
                }
            }
        }
    }

    fn disk(&self) -> PathBuf {
        self.options.data.join("saved.json")
    }

    fn init(&mut self) -> Checked {
        let size = self.options.peers.len() + 1;
        let disk = std::fs::read(self.disk())
            .ok()
            .and_then(|bytes| serde_json::from_slice::<Value>(&bytes).ok());
        let body = json!({
            "type": "init", "msg_id": 1, "node_id": self.options.name,
            "node_ids": Vec::from_iter((0..size).map(node_name)),
            "data_dir": self.options.data.to_string_lossy(),
            "deterministic": { "seed": self.options.seed % (1 << 32), "now": 0, "disk": disk },
        });
        self.reporter.report(None, What::Raft(self.observer.boot(size)));
        self.give(&Packet::new("c0", &self.options.name, body))
    }

    fn give(&mut self, packet: &Packet) -> Checked {
        self.unfinished += 1;
        self.process.send(0, packet)
    }

    fn tick(&mut self) -> Checked {
        if !self.is_deterministic {
            return Ok(());
        }
        self.now += TICK_MS;
        self.give(&Packet::new(
            HARNESS,
            &self.options.name,
            json!({ "type": "tick", "now": self.now }),
        ))
    }

    fn pump(&mut self, timeout: Duration) -> Checked {
        pump(std::slice::from_mut(&mut self.process), timeout)?;
        while let Some(packet) = self.process.output.pop_front() {
            match (&*packet.dest, packet.kind()) {
                (HARNESS, "done") => self.unfinished = self.unfinished.saturating_sub(1),
                (HARNESS, "save") => {
                    let saved = crate::files::write_atomically(
                        &self.disk(),
                        packet.body["data"].to_string().as_bytes(),
                    );
                    saved.unwrap_or_else(|error| eprintln!("{}: {error}", self.disk().display()));
                }
                ("c0", "init_ok") => self.is_deterministic = packet.body["deterministic"] == true,
                _ => self.route(packet),
            }
        }
        Ok(())
    }

    /// Sends one of the node's messages to a local client or over a link.
    fn route(&mut self, packet: Packet) {
        if let Some(client) = self.clients.remove(&packet.dest) {
            let _ = client.send(packet.body);
            return;
        }
        self.sent += 1;
        let sent = Sent { id: 0, by: self.options.name.clone(), packet };
        let events = self.observer.output(&self.dialect, &sent).into_iter();
        let cause =
            events.fold(None, |cause, event| Some(self.reporter.report(cause, What::Raft(event))));
        let message = link_message(&self.dialect, &sent, self.reporter.next_id());
        let client =
            sent.packet.dest.strip_prefix('c').and_then(|number| number.parse::<u64>().ok());
        let to =
            client.map_or(message.to, |number| node_name((number / CLIENTS_PER_NODE) as usize));
        let last = self.last_notes.insert((to.clone(), message.kind.clone()), message.note.clone());
        let is_shown = last.as_ref() != Some(&message.note) || self.options.speed < 1.0;
        let body = serde_json::to_vec(&sent.packet).unwrap_or_default().into();
        let envelope = Envelope {
            id: message.id,
            from: sent.by,
            to,
            cause,
            kind: message.kind,
            note: message.note,
            body,
        };
        self.peers.send(envelope, is_shown);
    }

    fn handle(&mut self, input: Input) -> Checked {
        match input {
            Input::Message(_, packet) if packet.is_for_client() => {
                if let Some(client) = self.clients.remove(&packet.dest) {
                    let _ = client.send(packet.body);
                }
                Ok(())
            }
            Input::Message(envelope, packet) => {
                let sent = Sent { id: 0, by: envelope.from, packet };
                for event in self.observer.input(&self.dialect, &sent) {
                    self.reporter.report(Some(envelope.id.clone()), What::Raft(event));
                }
                self.give(&sent.packet)
            }
            Input::Request(mut body, reply) => {
                self.next_client += 1;
                let client = format!("c{}", self.next_client);
                body["msg_id"] = self.next_client.into();
                self.clients.retain(|_, waiting| !waiting.is_closed());
                self.clients.insert(client.clone(), reply);
                self.give(&Packet::new(&client, &self.options.name, body))
            }
            Input::Question(question) => {
                let answer = self.answer(&question.ask)?;
                question.answer(Ok(answer));
                Ok(())
            }
        }
    }

    fn answer(&mut self, ask: &Ask) -> Checked<Value> {
        match ask {
            Ask::Speed(speed) => self.options.speed = *speed,
            Ask::Freeze(frozen) => self.options.frozen = *frozen,
            Ask::Tick(_) => self.tick()?,
            Ask::Timer(_) if self.is_deterministic => {
                let (sent, deadline) = (self.sent, Instant::now() + Duration::from_secs(5));
                while self.sent == sent && Instant::now() < deadline {
                    if self.unfinished == 0 {
                        self.tick()?;
                    }
                    self.pump(Duration::from_millis(2))?;
                }
            }
            Ask::Words(_) => return Ok(self.observer.status()),
            Ask::Timer(_) | Ask::Detail(_) | Ask::Route { .. } => {}
        }
        Ok(Value::Null)
    }
}
