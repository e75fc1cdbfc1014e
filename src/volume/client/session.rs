//! A client's life: get the volume from a manager, keep a connection to every brick, pass on what the bricks say.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, Sender as Queue, channel};
use std::sync::{Arc, Weak};
use std::time::Duration;

use super::afr::Set;
use super::connection::{Connection, Net, REROUTE, Target, Word};
use super::dht::{Files, Graph};
use super::trace::Teller;
use super::volfile_server::{self, Source};
use crate::volume::definition::{Brick, Volume};
use crate::volume::gfid::Gfid;
use crate::volume::options;
use crate::volume::replicate::Shape;
use crate::volume::rpc::{Fop, Hello};
use crate::world::{Reporter, What};

/// How long a brick that came with a change may take to be reached before the change is in force.
const FIRST_CALL: Duration = Duration::from_secs(3);

/// How a client presents itself, and where it gets its volume.
#[derive(Debug, Clone)]
pub struct Options {
    pub source: Source,
    /// `fuse`, `glustershd`, `rebalance`, `glfsheal`.
    pub process: String,
    pub machine: String,
    /// The process as the keeper and the links know it: `mount:/mnt/gv0`.
    pub name: String,
}

pub struct Session {
    pub files: Files,
    options: Options,
    client: Gfid,
    /// Tells what requests do on their way.
    pub teller: Arc<Teller>,
    words: Queue<(usize, Word)>,
    links: Mutex<Links>,
    pub reporter: Reporter,
}

#[derive(Default)]
struct Links {
    /// By the brick's name; the number is its place in `seats`.
    by_brick: HashMap<String, (usize, Arc<Connection>)>,
    /// Number → the brick's place in the volume.
    seats: HashMap<usize, usize>,
    next: usize,
    /// The switch, if messages pass it.
    via: Option<SocketAddr>,
}

impl Session {
    /// Connects to a volume's bricks, as they come. `notice` gets what they say, with the connection's number, on a thread of its own,
    /// which it must not hold up.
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
        let session = Arc::new(Self { files, options, client, teller, words, links, reporter });
        session.take(volume)?;
        let (one, two) = (Arc::downgrade(&session), Arc::downgrade(&session));
        std::thread::Builder::new()
            .name("words".into())
            .spawn(move || listen(&one, &heard, &notice))?;
        std::thread::Builder::new().name("ping".into()).spawn(move || ping(&two))?;
        Ok(session)
    }

    /// The volume is this from now on: bricks that stay keep their connections.
    pub fn take(self: &Arc<Self>, volume: Volume) -> io::Result<()> {
        let old = self.files.graph();
        let known: Vec<usize> = self.links.lock().seats.keys().copied().collect();
        let mut sets = Vec::new();
        let mut seats = HashMap::new();
        for (n, bricks) in volume.sets().enumerate() {
            let kids: Vec<(usize, Arc<Connection>)> = bricks
                .iter()
                .map(|brick| self.connection(&volume, brick))
                .collect::<io::Result<_>>()?;
            let set = unchanged(&old, &Shape::of(&volume, n), bricks).unwrap_or_else(|| {
                let net = Net(kids.iter().map(|(_, c)| c.clone()).collect());
                let near = bricks.iter().position(|b| b.host == self.options.machine);
                Arc::new(Set::new(Shape::of(&volume, n), Arc::new(net), near))
            });
            for (i, (number, _)) in kids.iter().enumerate() {
                seats.insert(*number, n * volume.replica.max(1) + i);
            }
            sets.push(set);
        }
        let grown = seats.keys().any(|number| !known.contains(number));
        let mut links = self.links.lock();
        links.by_brick.retain(|_, (number, connection)| {
            let stays = seats.contains_key(number);
            if !stays {
                connection.end();
            }
            stays
        });
        links.seats = seats;
        for (_, connection) in links.by_brick.values() {
            connection.set_patience(patience(&volume));
            connection.kick();
        }
        drop(links);
        if !old.sets.is_empty() && grown {
            // What works goes on working: new bricks are reached before anything is asked of them.
            until(FIRST_CALL, || sets.iter().all(|set| set.ready().is_ok()));
        }
        self.files.switch(Graph { volume, sets });
        Ok(())
    }

    /// The connection to a brick; a new one if there is none.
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
        let connection = Connection::start(number, target, locate, self.words.clone())?;
        connection.set_patience(patience(volume));
        self.links.lock().by_brick.insert(key, (number, connection.clone()));
        Ok((number, connection))
    }

    /// Reach bricks through this address from now on, or directly.
    pub fn route(&self, via: Option<SocketAddr>) {
        let mut links = self.links.lock();
        if std::mem::replace(&mut links.via, via) == via {
            return;
        }
        let affected: Vec<_> = links.by_brick.values().map(|(_, c)| c.clone()).collect();
        drop(links);
        // Locks end with their connection: nothing must be under way that rests on one.
        let graph = self.files.graph();
        graph.sets.iter().for_each(|set| set.pause(REROUTE));
        affected.iter().for_each(|c| c.reroute());
        graph.sets.iter().for_each(|set| set.resume());
    }

    /// Whether messages carry notes for those who watch the links, and requests tell their steps.
    pub fn set_detail(&self, on: bool) {
        self.teller.set_detail(on);
        self.links.lock().by_brick.values().for_each(|(_, c)| c.set_detail(on));
    }

    /// Waits until all bricks are there, or for so long. Gives whether every set works.
    pub fn wait_ready(&self, patience: Duration) -> bool {
        let graph = self.files.graph();
        until(patience, || graph.sets.iter().all(|set| set.wire.up() == set.shape.all()));
        graph.sets.iter().all(|set| set.ready().is_ok())
    }

    /// A path of an inode, or its gfid.
    pub fn path_of(&self, gfid: Gfid) -> String {
        let set = self.files.set_of(gfid).ok();
        set.and_then(|set| path_of(&set, gfid)).unwrap_or_else(|| format!("<gfid:{gfid}>"))
    }

    /// Lets go of a file that one brick keeps for us ([`Word::Gone`]).
    pub fn let_go(&self, gfid: Gfid, number: usize) {
        let connection =
            self.links.lock().by_brick.values().find(|(n, _)| *n == number).map(|(_, c)| c.clone());
        if let Some(connection) = connection {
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
        let happening = crate::volume::VolumeEvent::Connection {
            volume: volume.name.clone(),
            brick: b.name(),
            up,
        };
        self.reporter.report(None, What::Volume(happening));
    }
}

/// How long a brick may be silent before it is given up.
fn patience(volume: &Volume) -> Duration {
    let seconds = options::value(volume, "network.ping-timeout").trim().parse().unwrap_or(42);
    Duration::from_secs(u64::max(seconds, 1))
}

/// Waits until something holds, or for so long.
fn until(patience: Duration, holds: impl Fn() -> bool) {
    let until = std::time::Instant::now() + patience;
    while !holds() && std::time::Instant::now() < until {
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// The set of an old graph that has these bricks in this shape: it goes on, with its locks and what it knows.
fn unchanged(old: &Graph, wanted: &Shape, bricks: &[Brick]) -> Option<Arc<Set>> {
    let names = |bricks: &[Brick]| bricks.iter().map(Brick::name).collect::<Vec<_>>();
    let same = |(n, own): (usize, &[Brick])| {
        Shape::of(&old.volume, n) == *wanted && names(own) == names(bricks)
    };
    old.volume.sets().enumerate().position(same).and_then(|n| old.sets.get(n).cloned())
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
        notice(number, word);
    }
}

/// Lets bricks show that they are there.
fn ping(session: &Weak<Session>) {
    loop {
        std::thread::sleep(Duration::from_secs(1));
        let Some(session) = session.upgrade() else { return };
        let connections: Vec<_> =
            session.links.lock().by_brick.values().map(|(_, c)| c.clone()).collect();
        connections.iter().for_each(|c| c.ping());
    }
}

/// A path of an inode, from whichever brick knows one.
pub(super) fn path_of(set: &Set, gfid: Gfid) -> Option<String> {
    let answers = set.wire.ask(set.wire.up(), &[Fop::Path { gfid }]);
    let paths = answers.iter().filter_map(|(_, answer)| answer.last().ok()?.clone().bytes().ok());
    paths.map(|path| String::from_utf8_lossy(&path).into_owned()).next()
}
