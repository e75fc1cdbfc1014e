//! Carrying out heals: names, attributes, contents, under the same locks as any change.
//!
//! Left out: healing a file in pieces between which clients may write (a file is locked while it is healed).

mod data;
mod entry;
mod metadata;

use std::collections::{HashMap, VecDeque};

use bytes::Bytes;

use super::afr::{Set, lock};
use super::session::{Session, path_of};
use super::wire::{Answer, Call};
use crate::volume::VolumeEvent;
use crate::volume::gfid::Gfid;
use crate::volume::heal::{Choice, Plan, plan};
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Domain, Fop, Inode, Lock, Reply, Xattrop};
use crate::volume::xattr::{AFR, DIRTY, Kind, Pending};
use crate::world::What;

pub use entry::{name, settle_name};

/// What became of one inode.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Healed {
    /// Which kinds were healed, from which brick to which.
    pub done: Vec<(Kind, usize, Kids)>,
    pub split: Vec<Kind>,
    pub bytes: u64,
    /// Inodes that came into being on a copy and must be healed next.
    pub newborn: Vec<Gfid>,
}

impl Healed {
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

    fn note(&mut self, kind: Kind, source: usize, sinks: Kids) {
        if !sinks.is_empty() {
            self.done.push((kind, source, sinks));
        }
    }
}

/// Heals one inode and whatever comes into being by that. Gives what became of it.
///
/// # Errors
/// ENOTCONN unless all bricks are up; EAGAIN if somebody else is healing it; ENOENT.
pub fn inode(set: &Set, gfid: Gfid, choice: Option<Choice>) -> Result<Healed, i32> {
    let mut total = Healed::default();
    let mut queue = VecDeque::from([gfid]);
    while let Some(next) = queue.pop_front() {
        let healed = match single(set, next, choice.filter(|_| next == gfid)) {
            Err(errno) if next == gfid => return Err(errno),
            Err(_) => continue,
            Ok(healed) => healed,
        };
        queue.extend(healed.newborn);
        total.done.extend(healed.done);
        total.split.extend(healed.split);
        total.bytes += healed.bytes;
    }
    Ok(total)
}

/// Heals one inode; what comes into being by that is left to the caller ([`Healed::newborn`]). `choice` resolves split-brain.
pub fn single(set: &Set, gfid: Gfid, choice: Option<Choice>) -> Result<Healed, i32> {
    let up = set.ready()?;
    if up != set.shape.all() {
        return Err(libc::ENOTCONN);
    }
    let lock = Lock { domain: Domain::Heal, gfid, name: None };
    let taken = contend(set, &lock, up);
    let mut copies: Vec<Option<Inode>> = vec![None; set.shape.count()];
    for (kid, answer) in &taken {
        copies[*kid] = match answer.last() {
            Ok(Reply::Inode(inode)) => Some((**inode).clone()),
            _ => None,
        };
    }
    let free = taken.iter().all(|(_, a)| has(a));
    let outcome = if free { locked(set, &copies, gfid, choice, up) } else { Err(libc::EAGAIN) };
    let unlock = |(kid, _): &(usize, _)| Call {
        kid: *kid,
        epoch: 0,
        fops: vec![Fop::Unlock { lock: lock.clone() }],
    };
    set.wire.post(taken.iter().filter(|(_, a)| has(a)).map(unlock).collect());
    outcome
}

fn locked(
    set: &Set,
    copies: &[Option<Inode>],
    gfid: Gfid,
    choice: Option<Choice>,
    up: Kids,
) -> Result<Healed, i32> {
    let some = copies.iter().flatten().next().ok_or(libc::ENOENT)?;
    let mut healed = Healed::default();
    if some.iatt.is_dir() {
        entry::directory(set, gfid, up, &mut healed)?;
    }
    one_kind(set, (gfid, up), (Kind::Metadata, choice), &mut healed, metadata::copy)?;
    if some.iatt.is_file() {
        one_kind(set, (gfid, up), (Kind::Data, choice), &mut healed, data::copy)?;
    } else {
        clear_data(set, gfid, up)?;
    }
    Ok(healed)
}

/// Heals what copies differ in of one kind: `copy` makes the sinks like the source, and gives how many bytes that were.
fn one_kind(
    set: &Set,
    (gfid, up): (Gfid, Kids),
    (kind, choice): (Kind, Option<Choice>),
    healed: &mut Healed,
    copy: fn(&Set, usize, &Inode, Kids) -> Result<u64, i32>,
) -> Result<(), i32> {
    if plan(&set.shape, kind, &look(set, gfid, up)?, choice) == Plan::Nothing {
        return Ok(());
    }
    under_lock(set, lock::inode(gfid), up, || {
        let copies = look(set, gfid, up)?;
        match plan(&set.shape, kind, &copies, choice) {
            Plan::Copy { source, sinks } => {
                healed.bytes +=
                    copy(set, source, copies[source].as_ref().ok_or(libc::EIO)?, sinks)?;
                clear(set, gfid, kind, &copies, sinks);
                healed.note(kind, source, sinks);
            }
            Plan::SplitBrain => healed.split.push(kind),
            Plan::Nothing | Plan::Merge => {}
        }
        Ok(())
    })
}

/// Whether the brick gave the lock that was asked for first.
fn has(answer: &Answer) -> bool {
    matches!(answer.results.first(), Some(Ok(_)))
}

/// Asks for the healer's lock, and what each copy is. Of several healers that each got it on some bricks, the one that has it
/// on the first of them waits for the others; they see that they have lost, and give theirs back.
fn contend(set: &Set, lock: &Lock, up: Kids) -> Vec<(usize, Answer)> {
    let ask = |kids, wait| {
        let fops = [Fop::Lock { lock: lock.clone(), wait }, Fop::Stat { gfid: lock.gfid }];
        set.wire.ask(kids, &fops)
    };
    let mut taken = ask(up, false);
    let missing = |(_, a): &&(usize, Answer)| matches!(a.results.first(), Some(Err(libc::EAGAIN)));
    let missing: Kids = taken.iter().filter(missing).map(|(kid, _)| *kid).collect();
    let first = up.iter().next();
    if missing != Kids::default() && taken.iter().any(|(kid, a)| Some(*kid) == first && has(a)) {
        taken.retain(|(kid, _)| !missing.has(*kid));
        taken.extend(ask(missing, true));
    }
    taken
}

/// Does something under a lock of every brick that is up.
fn under_lock<T>(
    set: &Set,
    lock: Lock,
    up: Kids,
    act: impl FnOnce() -> Result<T, i32>,
) -> Result<T, i32> {
    let held = set.lock(vec![lock])?;
    if held.kids() & up == up { act() } else { Err(libc::ENOTCONN) }
}

/// The copies of an inode, one place a brick.
pub(super) fn look(set: &Set, gfid: Gfid, up: Kids) -> Result<Vec<Option<Inode>>, i32> {
    let copies: Vec<Option<Inode>> =
        set.ask_inode(up, &Fop::Stat { gfid }).into_iter().map(Result::ok).collect();
    if copies.iter().flatten().next().is_none() { Err(libc::ENOENT) } else { Ok(copies) }
}

/// Takes back, on every copy, what it held of this kind against those that are healed now, and what was undecided; a
/// healed copy takes back all that it held. What is undecided stays so until every copy was looked at. Counters that grew since `copies` were read keep the difference.
fn clear(set: &Set, gfid: Gfid, kind: Kind, copies: &[Option<Inode>], healed: Kids) {
    let blames = Blames::new(&set.shape, copies.iter().map(Option::as_ref));
    let here = blames.present();
    let back = |pending: Pending| Pending::of(kind, pending.get(kind)).negated();
    let call = |kid: usize| {
        let dirty = Some(back(blames.dirty(kid))).filter(|_| here == set.shape.all());
        let held =
            (0..set.shape.count()).filter(|j| healed.has(*j) || (healed.has(kid) && here.has(*j)));
        let held =
            held.map(|j| (format!("{AFR}{}", set.shape.slots[j]), back(blames.pending(kid, j))));
        let all = held.chain(dirty.map(|d| (DIRTY.to_string(), d)));
        let add: Vec<_> = all.filter(|(_, pending)| !pending.is_zero()).collect();
        (!add.is_empty()).then(|| Call {
            kid,
            epoch: 0,
            fops: vec![Fop::Xattrop(Xattrop { gfid, add })],
        })
    };
    set.wire.exchange(here.iter().filter_map(call).collect(), &Bytes::new());
}

/// What is no file has no contents to heal, but may have been marked with everything when it came into being.
fn clear_data(set: &Set, gfid: Gfid, up: Kids) -> Result<(), i32> {
    let copies = look(set, gfid, up)?;
    let blames = Blames::new(&set.shape, copies.iter().map(Option::as_ref));
    if blames.needs(Kind::Data) {
        clear(set, gfid, Kind::Data, &copies, blames.present());
    }
    Ok(())
}
