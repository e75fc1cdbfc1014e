//! A client's session: its connections to all bricks of a volume, kept in step with the definition.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::mpsc::{Receiver, Sender as Queue, channel};
use std::sync::{Arc, Weak};
use std::time::Duration;

use super::afr::{Set, Tuning};
use super::connection::{Connection, Net, Owner, REROUTE, Target, Word};
use super::dht::{Files, Graph};
use super::heal::Healed;
use super::trace::Teller;
use super::volfile_server::{self, Source};
use crate::volume::VolumeEvent;
use crate::volume::definition::{Brick, Volume};
use crate::volume::gfid::Gfid;
use crate::volume::hosts;
use crate::volume::options::Settings;
use crate::volume::replicate::Shape;
use crate::volume::rpc::{Fop, Hello, LEASE};
use crate::volume::xattr::Kind;
use crate::world::{Reporter, What};

/// The time allowed for connecting to new bricks before a new definition takes effect.
const FIRST_CALL: Duration = Duration::from_secs(3);

/// A client's identity and the source of its volume definition.
#[derive(Debug, Clone)]
pub struct Options {
    pub source: Source,
    /// `fuse`, `glustershd`, `rebalance`, `glfsheal`.
    pub process: String,
    pub machine: String,
    /// The process's name in the world, such as `mount:/mnt/gv0`.
    pub name: String,
}

pub struct Session {
    pub files: Files,
    options: Options,
    client: Gfid,
    /// Reports request traces.
    pub teller: Arc<Teller>,
    words: Queue<(usize, Word)>,
    links: Mutex<Links>,
    pub reporter: Reporter,
    /// Held while switching to a new definition.
    switching: Mutex<()>,
    /// The version of the definition that is in use or being switched to.
    version: AtomicU64,
    this: Weak<Self>,
}

#[derive(Default)]
struct Links {
    /// Each brick's connection and its number, by brick name.
    by_brick: HashMap<String, (usize, Arc<Connection>)>,
    /// Maps a connection's number to the brick's index in the volume.
    seats: HashMap<usize, usize>,
    next: usize,
    /// The address of the world's switch, if messages are routed through it.
    via: Option<SocketAddr>,
}

impl Session {
    /// Starts connecting to a volume's bricks. The `notice` callback receives each event together
    /// with the number of its connection. The callback runs on the session's event thread and must
    /// not block.
    pub fn start(
        volume: Volume,
        options: Options,
        reporter: Reporter,
        notice: impl Fn(usize, Word) + Send + 'static,
    ) -> io::Result<Arc<Self>> {
        let (words, heard) = channel();
        let empty = Graph { volume: volume.clone(), sets: vec![] };
        let links = Mutex::default();
        let (files, client, teller) =
            (Files::new(empty), Gfid::random(), Teller::new(reporter.clone()));
        let (switching, version) = (Mutex::default(), AtomicU64::new(volume.version));
        let session = Arc::new_cyclic(|this| {
            let this = this.clone();
            Self {
                files,
                options,
                client,
                teller,
                words,
                links,
                reporter,
                switching,
                version,
                this,
            }
        });
        session.take(volume)?;
        let (one, two) = (Arc::downgrade(&session), Arc::downgrade(&session));
        std::thread::Builder::new()
            .name("words".into())
            .spawn(move || listen(&one, &heard, &notice))?;
        std::thread::Builder::new().name("ping".into()).spawn(move || ping(&two))?;
        Ok(session)
    }

    /// Switches to a new definition, unless it is older than the current one. Bricks that remain
    /// keep their connections.
    pub fn take(self: &Arc<Self>, volume: Volume) -> io::Result<()> {
        let _switching = self.switching.lock();
        let old = self.files.graph();
        let is_older = volume.id == old.volume.id && volume.version < old.volume.version;
        if !old.sets.is_empty() && (is_older || volume == old.volume) {
            // The definition is not new. Retry the connections anyway, because glusterd pushes the
            // same definition again after it has started a brick.
            self.links.lock().by_brick.values().for_each(|(_, connection)| connection.kick());
            return Ok(());
        }
        self.version.store(volume.version, SeqCst);
        let known: Vec<usize> = self.links.lock().seats.keys().copied().collect();
        let (mut sets, mut seats) = (Vec::new(), HashMap::new());
        for (n, bricks) in volume.sets().enumerate() {
            let connections = bricks.iter().map(|brick| self.connection(&volume, brick));
            let connections: Vec<_> = connections.collect::<io::Result<_>>()?;
            let first = n * volume.replica.max(1);
            seats
                .extend(connections.iter().zip(first..).map(|((number, _), seat)| (*number, seat)));
            sets.push(unchanged(&old, &volume, n, bricks).unwrap_or_else(|| {
                let net = Net(connections.into_iter().map(|(_, connection)| connection).collect());
                let near = bricks.iter().position(|brick| is_on(brick, &self.options.machine));
                let set = Set::new(Shape::of(&volume, n), Arc::new(net), near);
                Arc::new(set.tuned(Tuning::of(&volume, n)))
            }));
        }
        let is_grown = seats.keys().any(|number| !known.contains(number));
        let mut links = self.links.lock();
        let removed = links.by_brick.extract_if(|_, (number, _)| !seats.contains_key(number));
        let removed: Vec<_> = removed.map(|(_, (_, connection))| connection).collect();
        links.seats = seats;
        for (_, connection) in links.by_brick.values() {
            connection.set_patience(patience(&volume));
            connection.kick();
        }
        drop(links);
        if !old.sets.is_empty() && is_grown {
            // Connect to new bricks before using them, so that no request fails meanwhile.
            until(FIRST_CALL, || sets.iter().all(|set| set.ready().is_ok()));
        }
        self.files.switch(Graph { volume, sets });
        removed.iter().for_each(|connection| connection.end());
        Ok(())
    }

    /// Returns this client's id, which is the same on all its connections.
    pub(super) fn client_id(&self) -> Gfid {
        self.client
    }

    /// Returns true if the `auth.*` options refuse this client.
    pub(super) fn is_refused(&self) -> bool {
        self.links.lock().by_brick.values().any(|(_, connection)| connection.is_refused())
    }

    fn numbered(&self, number: usize) -> Option<Arc<Connection>> {
        let links = self.links.lock();
        links
            .by_brick
            .values()
            .find(|(n, _)| *n == number)
            .map(|(_, connection)| connection.clone())
    }

    /// Returns the connection to a brick, starting one if necessary.
    fn connection(
        self: &Arc<Self>,
        volume: &Volume,
        brick: &Brick,
    ) -> io::Result<(usize, Arc<Connection>)> {
        let key = brick.name();
        if let Some((number, connection)) = self.links.lock().by_brick.get(&key) {
            return Ok((*number, connection.clone()));
        }
        let mut links = self.links.lock();
        links.next += 1;
        let number = links.next;
        drop(links);
        let hello = Hello {
            client: self.client,
            process: self.options.process.clone(),
            brick: brick.path.clone(),
        };
        let target = Target { from: self.options.name.clone(), to: brick.name(), hello };
        let (own, source, from) =
            (Arc::downgrade(self), self.options.source.clone(), self.options.machine.clone());
        let brick = brick.clone();
        let locate = Box::new(move || locate(&own, &source, &from, &brick));
        let owner: Weak<dyn Owner> = self.this.clone();
        let connection =
            Connection::start_for(Some(owner), number, target, locate, self.words.clone())?;
        connection.set_patience(patience(volume));
        self.links.lock().by_brick.insert(key, (number, connection.clone()));
        Ok((number, connection))
    }

    /// Routes all connections through the address in the `via` argument. If it is `None`, connects
    /// directly to the bricks.
    pub fn route(&self, via: Option<SocketAddr>) {
        let mut links = self.links.lock();
        if std::mem::replace(&mut links.via, via) == via {
            return;
        }
        let affected: Vec<_> = links.by_brick.values().map(|(_, c)| c.clone()).collect();
        drop(links);
        // A brick releases a connection's locks when the connection closes, so let transactions
        // finish first.
        let graph = self.files.graph();
        graph.sets.iter().for_each(|set| set.pause(REROUTE));
        affected.iter().for_each(|c| c.reroute());
        graph.sets.iter().for_each(|set| set.resume());
    }

    /// Turns request traces and message descriptions on or off.
    pub fn set_detail(&self, on: bool) {
        self.teller.set_detail(on);
        self.links.lock().by_brick.values().for_each(|(_, c)| c.set_detail(on));
    }

    /// Waits until all bricks are connected or the time is up. Returns true if every replica set
    /// has quorum.
    pub fn wait_ready(&self, patience: Duration) -> bool {
        let graph = self.files.graph();
        let is_complete = || graph.sets.iter().all(|set| set.wire.up() == set.shape.all());
        until(patience, || is_complete() || self.is_refused());
        // A brick delays the handshake while it waits for another mount's lease to expire.
        let has_quorum = || graph.sets.iter().all(|set| set.ready().is_ok());
        let is_handshaking = || {
            self.links.lock().by_brick.values().any(|(_, connection)| connection.is_handshaking())
        };
        until(LEASE, || has_quorum() || !is_handshaking());
        has_quorum()
    }

    /// Returns a path of an inode, or `<gfid:…>` if none is known.
    pub fn path_of(&self, gfid: Gfid) -> String {
        let set = self.files.set_of(gfid).ok();
        set.and_then(|set| path_of(&set, gfid)).unwrap_or_else(|| format!("<gfid:{gfid}>"))
    }

    /// Releases an unlinked file that one brick is keeping for this client ([`Word::Gone`]).
    pub fn let_go(&self, gfid: Gfid, number: usize) {
        if let Some(connection) = self.numbered(number) {
            connection.post(0, vec![Fop::Close { gfid }]);
        }
    }

    pub fn end(&self) {
        for (_, connection) in self.links.lock().by_brick.values() {
            connection.end();
        }
    }

    fn hear(&self, number: usize, word: &Word) {
        if let Word::Gone(gfid) = word {
            return self.files.forget(*gfid);
        }
        self.files.forget_all();
        let brick = self.links.lock().seats.get(&number).copied();
        if let (Some(brick), Word::Up | Word::Down) = (brick, word) {
            self.report_link(brick, matches!(word, Word::Up));
        }
    }

    fn report_link(&self, brick: usize, up: bool) {
        let volume = &self.files.graph().volume;
        let Some(b) = volume.bricks.get(brick) else { return };
        let event = VolumeEvent::Connection { volume: volume.name.clone(), brick: b.name(), up };
        self.reporter.report(None, What::Volume(event));
    }
}

/// Returns how long a brick may be silent before it counts as down.
fn patience(volume: &Volume) -> Duration {
    // Zero disables the timeout.
    let timeout = Settings::of(volume).ping_timeout;
    if timeout.is_zero() { Duration::from_secs(u32::MAX.into()) } else { timeout }
}

impl Owner for Session {
    fn introduction(&self, brick: &str) -> Fop {
        // Connecting a UDP socket sends nothing, but selects the local address towards the brick.
        let address = || {
            let host = hosts::resolve(brick.split_once(":/")?.0).ok()?;
            let socket = UdpSocket::bind("0.0.0.0:0").ok()?;
            socket.connect((host, 1)).ok()?;
            Some(socket.local_addr().ok()?.ip().to_string())
        };
        let names = std::iter::once(self.options.machine.clone()).chain(address()).collect();
        Fop::Client { names, version: self.version.load(SeqCst) }
    }

    fn reconfigure(&self, json: &str, is_handshake: bool) {
        let (Ok(volume), Some(this)) = (serde_json::from_str::<Volume>(json), self.this.upgrade())
        else {
            return;
        };
        // Ignore a known version during a handshake. Another thread may be switching to that
        // version and waiting for this handshake, so switching here would block both.
        let is_known = is_handshake && volume.version <= self.version.load(SeqCst);
        if volume.id == self.files.graph().volume.id && !is_known {
            // If a thread for a new brick cannot be started, keep using the old definition.
            let _ = this.take(volume);
        }
    }
}

/// Returns true if a brick is on this machine, under any of the machine's names.
pub(super) fn is_on(brick: &Brick, machine: &str) -> bool {
    brick.host == machine || hosts::server_name(&brick.host) == hosts::server_name(machine)
}

/// Waits until the `holds` closure returns true or the time is up.
fn until(patience: Duration, holds: impl Fn() -> bool) {
    let until = std::time::Instant::now() + patience;
    while !holds() && std::time::Instant::now() < until {
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Returns the old graph's replica set that has the same bricks and configuration, if there is one.
/// Reusing that set keeps its locks and cache.
fn unchanged(old: &Graph, volume: &Volume, set: usize, bricks: &[Brick]) -> Option<Arc<Set>> {
    let names = |bricks: &[Brick]| bricks.iter().map(Brick::name).collect::<Vec<_>>();
    let (shape, tuning) = (Shape::of(volume, set), Tuning::of(volume, set));
    let mut candidates = old.volume.sets().zip(&old.sets);
    let (_, same) = candidates.find(|(own, old)| {
        old.shape == shape && old.tuning == tuning && names(own) == names(bricks)
    })?;
    Some(same.clone())
}

fn locate(
    session: &Weak<Session>,
    source: &Source,
    from: &str,
    brick: &Brick,
) -> io::Result<SocketAddr> {
    let session = session.upgrade().ok_or(io::ErrorKind::NotConnected)?;
    let via = session.links.lock().via;
    match via {
        Some(via) => Ok(via),
        None => volfile_server::locate(source, from, brick),
    }
}

fn listen(session: &Weak<Session>, heard: &Receiver<(usize, Word)>, notice: &dyn Fn(usize, Word)) {
    while let Ok((number, word)) = heard.recv() {
        let Some(session) = session.upgrade() else { return };
        session.hear(number, &word);
        let recalled = session.numbered(number).filter(|_| matches!(word, Word::MayCache));
        notice(number, word);
        recalled.iter().for_each(Connection::return_lease);
    }
}

/// Pings every brick once a second.
fn ping(session: &Weak<Session>) {
    loop {
        std::thread::sleep(Duration::from_secs(1));
        let Some(session) = session.upgrade() else { return };
        let connections: Vec<_> =
            session.links.lock().by_brick.values().map(|(_, c)| c.clone()).collect();
        connections.iter().for_each(|c| c.ping());
    }
}

/// Returns a path of an inode from any brick that knows one.
pub(super) fn path_of(set: &Set, gfid: Gfid) -> Option<String> {
    set.path_of(gfid).map(|path| String::from_utf8_lossy(&path).into_owned())
}

impl Healed {
    /// Reports what was healed, and any split-brain, if the world is being watched.
    pub fn tell(&self, session: &Session, set: &Set, gfid: Gfid) {
        if (self.done.is_empty() && self.split.is_empty()) || !session.reporter.is_watched() {
            return;
        }
        let graph = session.files.graph();
        let path = path_of(set, gfid).unwrap_or_else(|| format!("<gfid:{gfid}>"));
        let names = (0..)
            .zip(&graph.volume.bricks)
            .map(|(n, brick)| (graph.volume.client_name(n), brick.name()));
        let names: HashMap<String, String> = names.collect();
        let brick = |kid: usize| names.get(&set.shape.slots[kid]).cloned().unwrap_or_default();
        for (kind, from, to) in &self.done {
            let (volume, path, kind) = (graph.volume.name.clone(), path.clone(), *kind);
            let (from, to) = (brick(*from), to.iter().map(brick).collect());
            let bytes = if kind == Kind::Data { self.bytes } else { 0 };
            let healed = VolumeEvent::Healed { volume, path, kind, from, to, bytes };
            session.reporter.report(None, What::Volume(healed));
        }
        for kind in &self.split {
            let (volume, path) = (graph.volume.name.clone(), path.clone());
            session
                .reporter
                .report(None, What::Volume(VolumeEvent::SplitBrain { volume, path, kind: *kind }));
        }
    }
}
