//! The glusterd server: its shared state, its start-up and its request dispatch.
//!
//! All tasks share one [`Manager`]. Its [`State`] is behind a lock that is never held across an
//! await. Every change is stored before the request is answered.

use parking_lot::{Mutex, MutexGuard};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

use super::connection::{Caller, Incoming, Pusher, serve};
use super::daemons::Daemons;
use super::protocol::{
    CliChange, CliDetach, CliPeers, CliPoolOptions, CliProbe, CliQuery, CliVolumes,
};
use super::protocol::{
    Commit, Compare, FriendRemove, FriendUpdate, Lock, Peer, Probe, Query, Scrub, Stage, Unlock,
};
use super::server_paths::{MIGRATION_MARKER, ServerPaths};
use super::state::State;
use super::task::Task;
use super::{groups, hooks, log, store};
use crate::i18n::Message;
use crate::volume::VolumeEvent;
use crate::volume::definition::Status;
use crate::volume::handshake::{Defrag, GetSpec, MANAGER_PORT, PortByBrick, Request};
use crate::volume::hosts::resolve;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{AS_IT_WAS, Ask, encode, socket_path};
use crate::world::{Reporter, What};

/// How long glusterd waits for a peer's reply.
pub const PATIENCE: Duration = Duration::from_secs(120);

/// How long a starting glusterd waits for its peers before it serves commands.
const PEER_WAIT: Duration = Duration::from_secs(1);
/// How long glusterd waits for its peers after a store migration. The wait is longer because the
/// peers must be started first.
const MIGRATED_PEER_WAIT: Duration = Duration::from_secs(10);

/// The machines that are reached through the link switch. When a route changes, the machine's name
/// is sent on the `changed` channel, so that the connection is reopened.
#[derive(Clone)]
struct Routes {
    by_machine: Arc<Mutex<HashMap<String, SocketAddr>>>,
    changed: mpsc::UnboundedSender<String>,
}

impl Routes {
    /// Sets the route to a machine, or to all machines (`*`).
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
    /// The connected mounts, self-heal daemons and rebalance processes, each with the volume id
    /// that it asked for (`/gv0`).
    pub clients: Mutex<Vec<(String, Pusher)>>,
    pub reporter: Reporter,
    state: Mutex<State>,
    pub links: Mutex<BTreeMap<Uuid, Arc<Caller>>>,
    /// The peers for which a task is keeping a connection open.
    pub kept: Mutex<BTreeSet<Uuid>>,
    routes: Routes,
    /// A token that is cancelled to signal that start-up is complete. Commands wait for that
    /// signal.
    pub(super) ready: CancellationToken,
    /// Held while bricks are stopped or started because of server quorum.
    pub(super) quorum_change: tokio::sync::Mutex<()>,
    /// The last scrub of each volume, by volume id.
    pub(super) scrubs: Mutex<BTreeMap<Uuid, Scrub>>,
}

impl Manager {
    /// Runs glusterd until the process exits.
    pub async fn serve(place: ServerPaths, network: TcpListener) -> io::Result<()> {
        let state = Mutex::new(store::open(&place.state)?);
        groups::install(&place.state)?;
        hooks::create_folders(&place.state)?;
        let (changed, rerouted) = mpsc::unbounded_channel();
        let routes = Routes { by_machine: Arc::default(), changed };
        let reporter = connect_to_keeper(&place, &routes);
        let manager = Arc::new(Self {
            place,
            daemons: Daemons::default(),
            clients: Mutex::default(),
            reporter,
            state,
            links: Mutex::default(),
            kept: Mutex::default(),
            routes,
            ready: CancellationToken::new(),
            quorum_change: tokio::sync::Mutex::default(),
            scrubs: Mutex::default(),
        });
        tokio::spawn(manager.clone().reroute(rerouted));
        let answering = tokio::spawn(manager.clone().serve_machines(network));
        manager.start_up().await;
        manager.ready.cancel();
        manager.schedule_scrubs();
        answering.await.map_err(io::Error::other)?
    }

    /// Locks the state. Never hold the guard across an await.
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

    /// Connects to another machine's glusterd, through the link switch if a route is set.
    pub async fn dial(&self, host: &str) -> io::Result<Caller> {
        let routes = self.routes.by_machine.lock().clone();
        let address = match routes.get(host).or_else(|| routes.get("*")) {
            Some(address) => *address,
            None => SocketAddr::new(resolve(host)?, MANAGER_PORT),
        };
        Caller::dial(&self.place.name, (host, &format!("{host}/glusterd")), address).await
    }

    /// Stores the state. If that fails, the error is logged and the change remains in memory.
    pub fn save(&self) {
        let (dir, state) = (&self.place.state, self.state());
        let saved = store::save(dir, &state);
        if let Err(e) = saved.and_then(|()| store::export(dir, &self.place.name, &state)) {
            self.log('E', &format!("Failed to store the configuration: {e}"));
        }
    }

    /// Reports the pool's members to the keeper.
    pub fn tell_pool(&self) {
        let peers = self.state().peers.clone();
        let peers = peers.iter().map(|p| (p.hostname.clone(), self.is_connected(p.uuid))).collect();
        self.report(VolumeEvent::Pool { peers });
    }

    /// Reports a volume's current definition to the keeper.
    pub fn tell_volume(&self, name: &str) {
        let volume = self.state().volumes.get(name).cloned();
        self.report(match volume {
            Some(volume) => VolumeEvent::Volume(Box::new(volume)),
            None => VolumeEvent::Deleted { volume: name.into() },
        });
    }

    /// Reports this server's progress in a task to the keeper.
    pub fn tell_task(&self, task: &Task) {
        self.report(VolumeEvent::Task { progress: task.progress.clone() });
    }

    fn report(&self, event: VolumeEvent) {
        self.reporter.report(None, What::Volume(event));
    }

    /// Writes a line to `glusterd.log`. `level` is `I`, `W`, `E` or `C`.
    pub fn log(&self, level: char, text: &str) {
        let line =
            format!("[{}] {level} 0-management: {}\n", log::timestamp(), log::one_line(text));
        // A full disk must not stop glusterd.
        let _ = log::open(&self.place.log).and_then(|mut file| file.write_all(line.as_bytes()));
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

    /// Reopens the connections whose route has changed.
    async fn reroute(self: Arc<Self>, mut changed: mpsc::UnboundedReceiver<String>) {
        while let Some(machine) = changed.recv().await {
            let concerned = |peer: &Peer| ["*", &peer.hostname].contains(&&*machine);
            let links: Vec<_> =
                self.connected().into_iter().filter(|(peer, _)| concerned(peer)).collect();
            futures::future::join_all(links.iter().map(|(_, link)| link.retire())).await;
        }
    }

    /// Adopts running processes, starts missing ones and connects to the peers. When a saved world
    /// is reopened, a missing brick is not started, because it was already dead when the world was
    /// saved.
    async fn start_up(self: &Arc<Self>) {
        let (name, uuid) = (&self.place.name, self.uuid());
        self.log('I', &format!("Started running glusterd version 10.3 on {name} ({uuid})"));
        self.save();
        let marker = self.place.state.join(MIGRATION_MARKER);
        let is_migrating = marker.exists();
        if is_migrating {
            self.start_migrated_peers();
        }
        let as_it_was = !is_migrating && std::env::var_os(AS_IT_WAS).is_some();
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
        self.reconcile().await;
        self.keep_all_peers();
        let peers: Vec<Uuid> = self.state().peers.iter().map(|p| p.uuid).collect();
        let wait = if is_migrating { MIGRATED_PEER_WAIT } else { PEER_WAIT };
        self.until_connected(&peers, wait).await;
        let _ = std::fs::remove_file(marker);
        self.announce().await;
        self.enforce_server_quorum().await;
        self.resume_tasks().await;
    }

    async fn answer(self: Arc<Self>, incoming: Incoming) -> Vec<u8> {
        if incoming.kind.starts_with("CLI_") {
            self.ready.cancelled().await;
        }
        macro_rules! by_kind {
            ($($request:ty => $answer:expr),* $(,)?) => {
                match incoming.kind.as_str() {
                    $(<$request>::KIND => match incoming.read::<$request>() {
                        Ok(request) => encode(&$answer(request).await),
                        Err(e) => encode(&Err::<(), String>(e)),
                    },)*
                    other => encode(&Err::<(), String>(format!("unknown request {other}"))),
                }
            };
        }
        by_kind! {
            Probe => |r| self.probed(r, &incoming),
            FriendUpdate => |r| self.updated(r),
            FriendRemove => |r| self.removed(r),
            Compare => |r| self.compared(r),
            Lock => |r: Lock| async move { self.state().lock(&r.volume, r.by, Instant::now()) },
            Unlock => |r: Unlock| async move {
                self.state().unlock(&r.volume, r.by);
                Ok::<(), String>(())
            },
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
            CliPoolOptions => |_| async move { Ok::<_, String>(self.state().pool_options.clone()) },
            CliQuery => |r: CliQuery| async move { self.collect(&r.query).await },
        }
    }

    fn port_of(&self, path: &str) -> Result<u16, String> {
        self.daemons
            .port(path)
            .ok_or_else(|| format!("brick {path} is not running on {}", self.place.name))
    }
}

/// Connects to the keeper, if there is one. The keeper sends glusterd only route changes.
fn connect_to_keeper(place: &ServerPaths, routes: &Routes) -> Reporter {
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
                Err(Message::new("gluster-use-cli").with("words", words.join(" ")).to_string())
            }
            _ => Ok(serde_json::Value::Null),
        };
        question.answer(answer);
    };
    Reporter::connect(&socket_path(), introduction, asked)
        .unwrap_or_else(|_| Reporter::silent(&name))
}
