//! Performs entry, metadata and data heals, under the same locks as any other change.
//!
//! A file stays locked for its whole heal. Unlike in GlusterFS, clients cannot write to the file
//! between the copying of one block and the next.

mod data;
mod entry;
mod metadata;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::afr::Set;
use super::afr::lock::{self, Held};

use super::wire::{Answer, Call};

use crate::volume::gfid::Gfid;
use crate::volume::heal::{Choice, Plan, chosen, plan};
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Domain, Fop, Inode, Lock, Reply, Xattrop};
use crate::volume::xattr::{AFR, DIRTY, Kind, Pending};

pub use entry::{name, settle_name};

/// The result of healing one inode.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Healed {
    /// Each kind of change that was healed, with its source and sinks.
    pub done: Vec<(Kind, usize, Kids)>,
    pub split: Vec<Kind>,
    pub bytes: u64,
    /// Inodes that the heal created on a sink. They must be healed next.
    pub newborn: Vec<Gfid>,
}

impl Healed {
    fn note(&mut self, kind: Kind, source: usize, sinks: Kids) {
        if !sinks.is_empty() {
            self.done.push((kind, source, sinks));
        }
    }
}

/// Heals one inode, and then all inodes that the heal creates on the sinks.
///
/// # Errors
/// ENOTCONN if too few bricks are up, EAGAIN if another process is healing the inode, or ENOENT.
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

/// Heals one inode. The caller must then heal the inodes in [`Healed::newborn`]. The `choice`
/// argument selects the source if the inode is in split-brain.
pub fn single(set: &Set, gfid: Gfid, choice: Option<Choice>) -> Result<Healed, i32> {
    let up = set.ready_to_heal()?;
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
    let blames = Blames::new(&set.shape, copies.iter().map(Option::as_ref));
    // Choose the source of a split-brain now, because healing metadata makes the timestamps equal.
    let choice = choice.or(set.tuning.favorite_child).and_then(|choice| {
        chosen(copies, blames.present() - set.shape.arbiters, choice).map(Choice::Source)
    });
    let needs = |kind| plan(&set.shape, kind, copies, choice) != Plan::Nothing;
    let mut healed = Healed::default();
    if some.iatt.is_dir() && needs(Kind::Entry) {
        entry::directory(set, gfid, up, &mut healed)?;
    }
    let (metadata, data) = (needs(Kind::Metadata), some.iatt.is_file() && needs(Kind::Data));
    if metadata || data {
        under_lock(set, lock::inode(gfid), up, |held| {
            one_kind(set, &held.copies[0], (Kind::Metadata, choice), &mut healed)?;
            if data {
                one_kind(set, &held.copies[0], (Kind::Data, choice), &mut healed)?;
            }
            Ok(())
        })?;
    }
    // A directory that is created while a brick is down gets data counters too, although it has no
    // data to heal.
    if !some.iatt.is_file() && blames.needs(Kind::Data) {
        clear(set, gfid, Kind::Data, copies, blames.present());
    }
    Ok(healed)
}

/// Heals the data or the metadata of a locked inode.
fn one_kind(
    set: &Set,
    copies: &[Option<Inode>],
    (kind, choice): (Kind, Option<Choice>),
    healed: &mut Healed,
) -> Result<(), i32> {
    match plan(&set.shape, kind, copies, choice) {
        Plan::Copy { source, sinks } => {
            let from = copies[source].as_ref().ok_or(libc::EIO)?;
            if kind == Kind::Data {
                healed.bytes += data::copy(set, source, from, sinks, copies)?;
            } else {
                metadata::copy(set, source, from, sinks)?;
            }
            clear(set, from.gfid, kind, copies, sinks);
            healed.note(kind, source, sinks);
        }
        Plan::SplitBrain => healed.split.push(kind),
        Plan::Nothing | Plan::Merge => {}
    }
    Ok(())
}

/// Returns true if the brick granted the lock, which is the first fop of the request.
fn has(answer: &Answer) -> bool {
    matches!(answer.results.first(), Some(Ok(_)))
}

/// Requests the heal lock and the inode from each brick. Several healers may each get the lock on
/// some bricks. The healer that locked the first brick then waits for the remaining bricks, and the
/// other healers release their locks.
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

/// Runs `act` while holding `lock` on all the bricks in the `up` argument.
fn under_lock<T>(
    set: &Set,
    lock: Lock,
    up: Kids,
    act: impl FnOnce(&Held) -> Result<T, i32>,
) -> Result<T, i32> {
    let held = set.lock(vec![lock])?;
    // A heal bypasses the cache, so the cache is emptied when this guard is dropped.
    let _change = set.start_change();
    if held.kids() & up == up { act(&held) } else { Err(libc::ENOTCONN) }
}

/// Returns the replicas of an inode, one item per brick.
pub(super) fn look(set: &Set, gfid: Gfid, up: Kids) -> Result<Vec<Option<Inode>>, i32> {
    let copies: Vec<Option<Inode>> =
        set.ask_inode(up, &Fop::Stat { gfid }).into_iter().map(Result::ok).collect();
    if copies.iter().flatten().next().is_none() { Err(libc::ENOENT) } else { Ok(copies) }
}

/// Clears the counters of one kind after a heal.
///
/// Every replica stops blaming the healed replicas, and the healed replicas stop blaming any
/// replica that is present. Dirty counters are cleared only if all replicas were examined. The
/// counters are not set to zero. Instead, the values that were read earlier (in `copies`) are
/// subtracted, so that any increments since then are kept.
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

/// How long a manual heal waits for another healer.
const WAIT: Duration = Duration::from_secs(10);

/// Retries while another process is healing the same inode.
pub(super) fn retry_while_busy<T>(heal: impl Fn() -> Result<T, i32>) -> Result<T, i32> {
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
