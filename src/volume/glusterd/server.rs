//! The manager itself: what it holds, and the sockets on which it is spoken to.
//!
//! One [`Manager`] is shared by all tasks. Its [`State`] is behind a lock that is never held while waiting; every change
//! of the pool is stored before it is answered.

use parking_lot::{Mutex, MutexGuard};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

use super::connection::{Caller, Incoming, Pusher, serve};
use super::daemons::Daemons;
use super::protocol::{CliChange, CliDetach, CliPeers, CliProbe, CliQuery, CliVolumes};
use super::protocol::{
    Commit, Compare, FriendRemove, FriendUpdate, Lock, Peer, Probe, Query, Stage, Unlock,
};
use super::server_paths::ServerPaths;
use super::state::State;
use super::store;
use super::task::Task;
use crate::volume::VolumeEvent;
use crate::volume::definition::Status;
use crate::volume::handshake::{Defrag, GetSpec, MANAGER_PORT, PortByBrick, Request};
use crate::volume::hosts::resolve;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{AS_IT_WAS, Ask, encode, socket_path};
use crate::world::{Reporter, What};

/// How long a manager waits for another's answer before it gives up.
pub const PATIENCE: Duration = Duration::from_secs(120);

/// How long a manager that starts waits for its peers before it serves the command line.
const FIRST_CALLS: Duration = Duration::from_secs(1);

/// How machines are reached when not directly: by the link switch. Every change is told, so that the connection is made anew.
#[derive(Clone)]
struct Routes {
    by_machine: Arc<Mutex<HashMap<String, SocketAddr>>>,
    changed: mpsc::UnboundedSender<String>,
}

impl Routes {
    /// The way to a machine, or to all of them (`*`).
    fn set(&self, to: &str, via: Option<SocketAddr>) {
        let mut routes = self.by_machine.lock();
        let old = match via {
            Some(address) => routes.insert(to.into(), address),
            None => routes.remove(to),
        };
        if old != via {
            let _ = self.changed.send(to.into());
        }
    }
}

pub struct Manager {
    pub place: ServerPaths,
    pub daemons: Daemons,
    /// Mounts, self-heal daemons and movers that keep a connection, each with what it asked for: `/gv0`.
    pub clients: Mutex<Vec<(String, Pusher)>>,
    pub reporter: Reporter,
    state: Mutex<State>,
    pub links: Mutex<BTreeMap<Uuid, Arc<Caller>>>,
    /// The peers to which some task keeps up the connection.
    pub kept: Mutex<BTreeSet<Uuid>>,
    routes: Routes,
    /// Cancelled when it has found its processes and called its peers: then it serves the command line.
    begun: CancellationToken,
}

impl Manager {
    /// Serves a server until the process ends.
    pub async fn serve(place: ServerPaths, network: TcpListener) -> io::Result<()> {
        let state = Mutex::new(store::open(&place.state)?);
        let (changed, rerouted) = mpsc::unbounded_channel();
        let routes = Routes { by_machine: Arc::default(), changed };
        let reporter = report(&place, &routes);
        let manager = Arc::new(Self {
            place,
            daemons: Daemons::default(),
            clients: Mutex::default(),
            reporter,
            state,
            links: Mutex::default(),
            kept: Mutex::default(),
            routes,
            begun: CancellationToken::new(),
        });
        tokio::spawn(manager.clone().reroute(rerouted));
        let answering = tokio::spawn(manager.clone().serve_machines(network));
        manager.begin().await;
        manager.begun.cancel();
        answering.await.map_err(io::Error::other)?
    }

    /// What it knows. Never hold it while waiting.
    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    pub fn uuid(&self) -> Uuid {
        self.state().uuid
    }

    pub fn connected(&self) -> Vec<(Peer, Arc<Caller>)> {
        let links = self.links.lock().clone();
        let peers = self.state().peers.clone();
        let linked =
            |p: Peer| links.get(&p.uuid).filter(|l| !l.is_closed()).map(|l| (p, l.clone()));
        peers.into_iter().filter_map(linked).collect()
    }

    pub fn is_connected(&self, uuid: Uuid) -> bool {
        self.links.lock().get(&uuid).is_some_and(|l| !l.is_closed())
    }

    /// Connects to another machine's manager, through the link switch when told so.
    pub async fn dial(&self, host: &str) -> io::Result<Caller> {
        let routes = self.routes.by_machine.lock().clone();
        let address = match routes.get(host).or_else(|| routes.get("*")) {
            Some(address) => *address,
            None => SocketAddr::new(resolve(host)?, MANAGER_PORT),
        };
        Caller::dial(&self.place.name, (host, &format!("{host}/glusterd")), address).await
    }

    /// Stores what it knows. A full disk is told in the log; the change stands in memory.
    pub fn save(&self) {
        if let Err(e) = store::save(&self.place.state, &self.state()) {
            self.log('E', &format!("what was changed could not be stored: {e}"));
        }
    }

    /// Tells the keeper who is in the pool.
    pub fn tell_pool(&self) {
        let peers = self.state().peers.clone();
        let peers = peers.iter().map(|p| (p.hostname.clone(), self.is_connected(p.uuid))).collect();
        self.tell(VolumeEvent::Pool { peers });
    }

    /// Tells the keeper what a volume is now.
    pub fn tell_volume(&self, name: &str) {
        let volume = self.state().volumes.get(name).cloned();
        self.tell(match volume {
            Some(volume) => VolumeEvent::Volume(Box::new(volume)),
            None => VolumeEvent::Deleted { volume: name.into() },
        });
    }

    /// Tells the keeper how far a task is here.
    pub fn tell_task(&self, task: &Task) {
        self.tell(VolumeEvent::Task { progress: task.progress.clone() });
    }

    fn tell(&self, happening: VolumeEvent) {
        self.reporter.report(None, What::Volume(happening));
    }

    /// Writes a line to the log (standard error of the role). `level`: `I`, `W`, `E`.
    pub fn log(&self, level: char, text: &str) {
        eprintln!("{level} {text}");
    }

    async fn serve_machines(self: Arc<Self>, network: TcpListener) -> io::Result<()> {
        loop {
            let (stream, _) = network.accept().await?;
            let (manager, name) = (self.clone(), self.place.name.clone());
            tokio::spawn(serve(stream, name, move |incoming| {
                let manager = manager.clone();
                async move { manager.answer(incoming).await }
            }));
        }
    }

    /// Makes connections anew whose way has changed.
    async fn reroute(self: Arc<Self>, mut changed: mpsc::UnboundedReceiver<String>) {
        while let Some(machine) = changed.recv().await {
            let concerned = |peer: &Peer| ["*", &peer.hostname].contains(&&*machine);
            let links: Vec<_> =
                self.connected().into_iter().filter(|(peer, _)| concerned(peer)).collect();
            futures::future::join_all(links.iter().map(|(_, link)| link.retire())).await;
        }
    }

    /// What a manager does first: finds its processes, starts those that are missing, and calls its peers. In a world that
    /// goes on as it was, a brick that is missing was dead before.
    async fn begin(self: &Arc<Self>) {
        let as_it_was = std::env::var_os(AS_IT_WAS).is_some();
        let volumes: Vec<_> = self.state().volumes.values().cloned().collect();
        for volume in &volumes {
            self.tell_volume(&volume.name);
        }
        for volume in volumes.iter().filter(|v| v.status == Status::Started) {
            self.start_bricks(volume, |b| {
                !as_it_was || self.daemons.is_there(&self.place, volume, b)
            })
            .await;
        }
        self.run_healer_as_needed().await;
        self.keep_all_peers();
        let peers: Vec<Uuid> = self.state().peers.iter().map(|p| p.uuid).collect();
        self.until_connected(&peers, FIRST_CALLS).await;
        self.announce().await;
    }

    async fn answer(self: Arc<Self>, incoming: Incoming) -> Vec<u8> {
        if incoming.kind.starts_with("CLI_") {
            self.begun.cancelled().await;
        }
        macro_rules! by_kind {
            ($($request:ty => $answer:expr),* $(,)?) => {
                match incoming.kind.as_str() {
                    $(<$request>::KIND => match incoming.read::<$request>() {
                        Ok(request) => encode(&$answer(request).await),
                        Err(e) => encode(&Err::<(), String>(e)),
                    },)*
                    other => encode(&Err::<(), String>(format!("a manager does not understand {other}"))),
                }
            };
        }
        by_kind! {
            Probe => |r| self.probed(r, &incoming),
            FriendUpdate => |r| self.updated(r),
            FriendRemove => |r| self.removed(r),
            Compare => |r| self.compared(r),
            Lock => |r: Lock| async move { self.state().lock(&r.volume, r.by, std::time::Instant::now()) },
            Unlock => |r: Unlock| async move { self.state().unlock(&r.volume, r.by); Ok::<(), String>(()) },
            Stage => |r: Stage| async move { self.stage(&r.op) },
            Commit => |r: Commit| async move { self.commit(&r.op).await },
            Query => |r: Query| async move { self.report_on(&r.volume, &r.about).await },
            GetSpec => |r: GetSpec| self.spec_for(r, &incoming),
            PortByBrick => |r: PortByBrick| async move { self.port_of(&r.path) },
            Defrag => |r: Defrag| async move { self.moved(r) },
            CliProbe => |r: CliProbe| async move { self.probe(&r.host).await },
            CliDetach => |r: CliDetach| async move { self.detach(&r.host, r.force).await },
            CliPeers => |_| async move { Ok::<_, String>(self.peers()) },
            CliChange => |r: CliChange| async move { self.transact(r.op).await },
            CliVolumes => |r: CliVolumes| async move { self.volumes(r.name.as_deref()) },
            CliQuery => |r: CliQuery| async move { self.collect(&r.query).await },
        }
    }

    fn port_of(&self, path: &str) -> Result<u16, String> {
        self.daemons
            .port(path)
            .ok_or_else(|| format!("no brick {path} runs on {}", self.place.name))
    }
}

/// Connects to the keeper, if there is one; its questions are about routes alone.
fn report(place: &ServerPaths, routes: &Routes) -> Reporter {
    let name = format!("{}/glusterd", place.name);
    let listen = Some(SocketAddr::new(place.ip, MANAGER_PORT));
    let introduction = Introduction {
        name: name.clone(),
        role: "glusterd".into(),
        machine: place.name.clone(),
        listen,
        also: vec![],
    };
    let routes = routes.clone();
    let asked = move |question: Question| {
        let answer = match &question.ask {
            Ask::Route { to, via } => {
                routes.set(to, *via);
                Ok(serde_json::Value::Null)
            }
            Ask::Words(words) => {
                Err(format!("glusterd does not understand {words:?}; ask `gluster`"))
            }
            _ => Ok(serde_json::Value::Null),
        };
        question.answer(answer);
    };
    Reporter::connect(&socket_path(), introduction, asked)
        .unwrap_or_else(|_| Reporter::silent(&name))
}
