//! Implements `gluster volume heal V info` and `gluster volume heal V split-brain`.
//!
//! Both connect to the bricks as a client, so they do not need a self-heal daemon.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use nix::errno::Errno;

use super::afr::Set;
use super::heal::{self, retry_while_busy};
use super::processes;
use super::session::{Session, path_of};
use super::volfile_server::Source;
use crate::volume::definition::{Brick, Volume};
use crate::volume::gfid::Gfid;
use crate::volume::heal::{Choice, chosen};
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Domain, Fop, Lock, Reply};
use crate::volume::xattr::Kind;

/// The time allowed for connecting to the bricks.
const PATIENCE: Duration = Duration::from_millis(1500);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrickInfo {
    /// `server1:/data/brick1/gv0`.
    pub name: String,
    /// The inodes that need healing, or `None` if the brick is not connected.
    pub entries: Option<Vec<Waiting>>,
}

/// An inode that needs healing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Waiting {
    pub gfid: Gfid,
    /// The path from the volume's root, if one is known.
    pub path: Option<String>,
    /// Whether the replicas blame each other.
    pub split_brain: bool,
    /// Whether a healer is working on it.
    pub healing: bool,
    /// The blamed bricks, such as `server1:/b`, each with the kind of change that it missed.
    pub accused: Vec<(String, Kind)>,
}

impl Waiting {
    /// Returns the path, or `<gfid:…>` if none is known.
    pub fn name(&self) -> String {
        self.path.clone().unwrap_or_else(|| format!("<gfid:{}>", self.gfid))
    }
}

/// Connects to a volume's bricks for a short task.
pub(super) fn connect(volume: &Volume, source: &Source, machine: &str) -> io::Result<Arc<Session>> {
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

/// Returns the inodes that need healing, for each brick in the volume's order.
pub fn heal_info(volume: &Volume, source: &Source, machine: &str) -> io::Result<Vec<BrickInfo>> {
    let session = connect(volume, source, machine)?;
    let graph = session.files.graph();
    let replica = volume.replica.max(1);
    let one = |(n, brick): (usize, &Brick)| {
        let bricks = volume.sets().nth(n / replica).unwrap_or_default();
        let entries = graph.sets.get(n / replica).and_then(|set| waiting(set, bricks, n % replica));
        BrickInfo { name: brick.name(), entries }
    };
    let all = volume.bricks.iter().enumerate().map(one).collect();
    session.end();
    Ok(all)
}

/// Returns the inodes in a brick's indices.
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

fn waiting(set: &Set, bricks: &[Brick], kid: usize) -> Option<Vec<Waiting>> {
    let gfids = indexed(set, kid)?;
    Some(gfids.into_iter().filter_map(|gfid| inspect(set, bricks, kid, gfid)).collect())
}

/// Examines an indexed inode. Returns `None` if it does not need healing.
fn inspect(set: &Set, bricks: &[Brick], kid: usize, gfid: Gfid) -> Option<Waiting> {
    let copies = set.ask_inode(set.wire.up(), &Fop::Stat { gfid });
    copies.get(kid)?.as_ref().ok()?;
    let blames = Blames::new(&set.shape, copies.iter().map(|c| c.as_ref().ok()));
    let kinds = [Kind::Data, Kind::Metadata, Kind::Entry];
    let is_accused = kinds.iter().any(|kind| !blames.accused(*kind).is_empty());
    let is_free = |domain| is_free(set, kid, Lock { domain, gfid, name: None });
    // If an inode is dirty but not blamed, and a client has locked it, it is being written and
    // needs no heal.
    if blames.is_clean() || (!is_accused && !is_free(Domain::Inode)) {
        return None;
    }
    let path = path_of(set, gfid);
    let split_brain = kinds.iter().any(|k| blames.is_split(*k));
    let healing = !split_brain && !is_free(Domain::Heal);
    let blamed = |kind: Kind| {
        blames.accused(kind).iter().filter_map(move |i| Some((bricks.get(i)?.name(), kind)))
    };
    let accused = kinds.into_iter().flat_map(blamed).collect();
    Some(Waiting { gfid, path, split_brain, healing, accused })
}

/// Returns true if no client holds this lock on the brick.
fn is_free(set: &Set, kid: usize, lock: Lock) -> bool {
    let fops = [Fop::Lock { lock: lock.clone(), wait: false }, Fop::Unlock { lock }];
    set.wire.ask(Kids::one(kid), &fops)[0].1.outcome().is_ok()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Resolution {
    Bigger,
    Newest,
    /// The replica on this brick, such as `server1:/b`.
    Brick(String),
}

/// Resolves one file's split-brain. Returns the success or failure message in GlusterFS's wording.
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
        match retry_while_busy(|| heal::settle_name(&set, dir, &name, choice)) {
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
    if !blames.is_split(Kind::Data) && *how == Resolution::Bigger {
        let advice = "Use source-brick option to heal metadata split-brain";
        return Err(format!("Healing {path} failed: {advice}."));
    }
    // Choose the source now, because healing one kind of change makes the timestamps equal.
    let source = chosen(&copies, blames.present() - set.shape.arbiters, choice)
        .map(Choice::Source)
        .ok_or_else(undecided)?;
    let healed = retry_while_busy(|| heal::inode(&set, gfid, Some(source))).map_err(failed)?;
    healed.tell(session, &set, gfid);
    Ok(format!("Healed {path}."))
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

/// Returns the replica set and gfid of the file at `path`, which may also be `<gfid:UUID>`. Any
/// replica may resolve a name, because no replica is trusted in a split-brain.
fn walk(session: &Session, path: &str) -> Result<(Arc<Set>, Gfid), i32> {
    let graph = session.files.graph();
    if let Some(gfid) = path.trim_matches(['<', '>']).strip_prefix("gfid:") {
        let gfid = Gfid::parse(gfid).ok_or(libc::EINVAL)?;
        return Ok((session.files.set_of(gfid)?, gfid));
    }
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
