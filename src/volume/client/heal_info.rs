//! What waits to be healed, and how a person resolves a split-brain: `volume heal V info`, `… split-brain …`.
//!
//! A client of its own asks the bricks; managers and self-heal daemons need not run.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use nix::errno::Errno;

use super::afr::Set;
use super::heal;
use super::processes;
use super::session::{Session, path_of};
use super::volfile_server::Source;
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::heal::{Choice, chosen};
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Domain, Fop, Lock, Reply};
use crate::volume::xattr::Kind;

/// How long bricks may take to be reached.
const PATIENCE: Duration = Duration::from_millis(1500);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrickInfo {
    /// `server1:/data/brick1/gv0`.
    pub name: String,
    /// What waits; `None`: the brick is not connected.
    pub entries: Option<Vec<Waiting>>,
}

/// One inode that waits to be healed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Waiting {
    pub gfid: Gfid,
    /// Its path from the volume's root, if one is known.
    pub path: Option<String>,
    /// Whether copies accuse each other.
    pub split_brain: bool,
    pub healing: bool,
}

impl Waiting {
    /// `/d/f`, or `<gfid:…>`.
    pub fn name(&self) -> String {
        self.path.clone().unwrap_or_else(|| format!("<gfid:{}>", self.gfid))
    }
}

fn connect(volume: &Volume, source: &Source, machine: &str) -> io::Result<Arc<Session>> {
    let session = processes::start(
        volume.clone(),
        source,
        machine,
        ("glfsheal", "glfsheal", "glfsheal"),
        |_, _| {},
    )?;
    session.wait_ready(PATIENCE);
    Ok(session)
}

/// What waits to be healed, brick by brick in the volume's order.
pub fn heal_info(volume: &Volume, source: &Source, machine: &str) -> io::Result<Vec<BrickInfo>> {
    let session = connect(volume, source, machine)?;
    let graph = session.files.graph();
    let replica = volume.replica.max(1);
    let one = |(n, brick): (usize, &crate::volume::definition::Brick)| {
        let entries = graph.sets.get(n / replica).and_then(|set| waiting(set, n % replica));
        BrickInfo { name: brick.name(), entries }
    };
    let all = volume.bricks.iter().enumerate().map(one).collect();
    session.end();
    Ok(all)
}

/// The inodes in a brick's indices.
pub(super) fn indexed(set: &Set, kid: usize) -> Option<BTreeSet<Gfid>> {
    let mut all = BTreeSet::new();
    for dirty in [false, true] {
        match set.wire.ask(Kids::one(kid), &[Fop::Index { dirty }])[0].1.last() {
            Ok(Reply::Gfids(gfids)) => all.extend(gfids.iter().copied()),
            _ => return None,
        }
    }
    Some(all)
}

fn waiting(set: &Set, kid: usize) -> Option<Vec<Waiting>> {
    let gfids = indexed(set, kid)?;
    Some(gfids.into_iter().filter_map(|gfid| inspect(set, kid, gfid)).collect())
}

/// What is the matter with an inode; `None`: nothing (any more).
fn inspect(set: &Set, kid: usize, gfid: Gfid) -> Option<Waiting> {
    let copies = set.ask_inode(set.wire.up(), &Fop::Stat { gfid });
    copies.get(kid)?.as_ref().ok()?;
    let blames = Blames::new(&set.shape, copies.iter().map(|c| c.as_ref().ok()));
    let kinds = [Kind::Data, Kind::Metadata, Kind::Entry];
    let is_accused = kinds.iter().any(|kind| !blames.accused(*kind).is_empty());
    let is_free = |domain| is_free(set, kid, Lock { domain, gfid, name: None });
    // What is only begun, by a client that holds the lock, is under way and not to be healed.
    if blames.is_clean() || (!is_accused && !is_free(Domain::Inode)) {
        return None;
    }
    let path = path_of(set, gfid);
    let split_brain = kinds.iter().any(|k| blames.is_split(*k));
    let healing = !split_brain && !is_free(Domain::Heal);
    Some(Waiting { gfid, path, split_brain, healing })
}

/// Whether nobody holds a lock on a brick.
fn is_free(set: &Set, kid: usize, lock: Lock) -> bool {
    let fops = [Fop::Lock { lock: lock.clone(), wait: false }, Fop::Unlock { lock }];
    set.wire.ask(Kids::one(kid), &fops)[0].1.outcome().is_ok()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Resolution {
    Bigger,
    Newest,
    /// What this brick has: `server1:/b`.
    Brick(String),
}

/// Resolves the split-brain of one file as a person chose; gives what there is to say, or why not, in GlusterFS's words.
pub fn resolve(
    volume: &Volume,
    source: &Source,
    machine: &str,
    path: &str,
    how: &Resolution,
) -> Result<String, String> {
    let session =
        connect(volume, source, machine).map_err(|e| format!("Healing {path} failed: {e}."))?;
    let outcome = resolve_in(&session, volume, path, how);
    session.reporter.flush(PATIENCE);
    session.end();
    outcome
}

fn resolve_in(
    session: &Session,
    volume: &Volume,
    path: &str,
    how: &Resolution,
) -> Result<String, String> {
    let lookup = |e: i32| format!("Lookup failed on {path}:{}.", Errno::from_raw(e).desc());
    let failed = |e: i32| format!("Healing {path} failed: {}.", Errno::from_raw(e).desc());
    let undecided = || match how {
        Resolution::Newest => format!("Healing {path} failed: No difference in mtime."),
        Resolution::Bigger | Resolution::Brick(_) => format!("No bigger file for file {path}"),
    };
    if let Some((parent, name)) = path.trim_end_matches('/').rsplit_once('/') {
        let (set, dir) = walk(session, parent).map_err(lookup)?;
        let name = bytes::Bytes::copy_from_slice(name.as_bytes());
        let choice = choice(volume, &set, how)?;
        match patiently(|| heal::settle_name(&set, dir, &name, choice)) {
            Ok(None) => {}
            Ok(Some(())) => return Ok(format!("GFID split-brain resolved for file {path}")),
            Err(libc::EIO) => return Err(undecided()),
            Err(e) => return Err(failed(e)),
        }
    }
    let (set, gfid) = walk(session, path).map_err(lookup)?;
    let choice = choice(volume, &set, how)?;
    let copies = heal::look(&set, gfid, set.wire.up()).map_err(lookup)?;
    let blames = Blames::new(&set.shape, copies.iter().map(Option::as_ref));
    if !blames.is_split(Kind::Data) && !blames.is_split(Kind::Metadata) {
        return Err(format!("Healing {path} failed: File not in split-brain."));
    }
    // The first kind that is healed makes the times equal.
    let source =
        chosen(&copies, blames.present(), choice).map(Choice::Source).ok_or_else(undecided)?;
    let healed = patiently(|| heal::inode(&set, gfid, Some(source))).map_err(failed)?;
    healed.tell(session, &set, gfid);
    Ok(format!("Healed {path}."))
}

/// How long a heal that a person asked for waits for one that is under way.
const WAIT: Duration = Duration::from_secs(10);

/// Tries again as long as somebody else is healing the same.
fn patiently<T>(heal: impl Fn() -> Result<T, i32>) -> Result<T, i32> {
    let deadline = Instant::now() + WAIT;
    loop {
        match heal() {
            Err(libc::EAGAIN) if Instant::now() < deadline => {
                std::thread::sleep(Duration::from_millis(20))
            }
            healed => return healed,
        }
    }
}

fn choice(volume: &Volume, set: &Set, how: &Resolution) -> Result<Choice, String> {
    Ok(match how {
        Resolution::Bigger => Choice::Bigger,
        Resolution::Newest => Choice::Newest,
        Resolution::Brick(name) => {
            let slot =
                volume.bricks.iter().position(|b| b.name() == *name).map(|n| volume.client_name(n));
            let place = slot.and_then(|slot| set.shape.slots.iter().position(|s| *s == slot));
            Choice::Source(
                place
                    .ok_or_else(|| format!("\"{name}\"- No such brick available in the volume."))?,
            )
        }
    })
}

/// The file at a path, and its set. Names are looked for on any copy, since in split-brain no copy may be believed.
fn walk(session: &Session, path: &str) -> Result<(Arc<Set>, Gfid), i32> {
    let graph = session.files.graph();
    let mut at = (graph.sets.first().cloned().ok_or(libc::ENOTCONN)?, Gfid::ROOT);
    for name in path.split('/').filter(|n| !n.is_empty()) {
        let fop = Fop::Lookup {
            parent: at.1,
            name: bytes::Bytes::copy_from_slice(name.as_bytes()),
            fresh: Gfid::random(),
        };
        let found = graph.sets.iter().find_map(|set| {
            let copies = set.ask_inode(set.wire.up(), &fop);
            let copy = copies.into_iter().flatten().find(|c| c.linkto.is_none())?;
            Some((set.clone(), copy.gfid))
        });
        at = found.ok_or(libc::ENOENT)?;
    }
    Ok(at)
}
