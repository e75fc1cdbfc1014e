//! Entry heal: creates the entries that a replica of a directory missed, and removes the stale
//! ones.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::{Healed, clear, look, under_lock};
use crate::volume::client::afr::{Set, lock};
use crate::volume::gfid::Gfid;
use crate::volume::heal::{Choice, Plan, chosen, plan};
use crate::volume::replicate::{self, Blames, Kids};
use crate::volume::rpc::{Change, Fop, Inode};
use crate::volume::xattr::Kind;

pub(super) fn directory(set: &Set, gfid: Gfid, up: Kids, healed: &mut Healed) -> Result<(), i32> {
    under_lock(set, lock::names(gfid), up, |_| locked(set, gfid, up, healed))
}

fn locked(set: &Set, gfid: Gfid, up: Kids, healed: &mut Healed) -> Result<(), i32> {
    let copies = look(set, gfid, up)?;
    let have: Kids =
        copies.iter().enumerate().filter(|(_, c)| c.is_some()).map(|(i, _)| i).collect();
    let (sources, from) = match plan(&set.shape, Kind::Entry, &copies, None) {
        Plan::Nothing | Plan::SplitBrain => return Ok(()),
        Plan::Merge => (have, have.iter().next().unwrap_or_default()),
        Plan::Copy { source, sinks } => (have - sinks, source),
    };
    for name in names(set, gfid, have)? {
        one_name(set, gfid, &name, (have, sources), healed)?;
    }
    if let Some(right) = copies[from].as_ref() {
        let change = Change {
            mtime: Some(right.iatt.mtime),
            ctime: Some(right.iatt.ctime),
            ..Change::default()
        };
        set.wire.ask(have - sources, &[Fop::Setattr { gfid, change }]);
    }
    clear(set, gfid, Kind::Entry, &copies, have);
    healed.note(
        Kind::Entry,
        from,
        if have == sources { have - Kids::one(from) } else { have - sources },
    );
    Ok(())
}

fn names(set: &Set, gfid: Gfid, have: Kids) -> Result<BTreeSet<Bytes>, i32> {
    let mut all = BTreeSet::new();
    for kid in have.iter() {
        all.extend(set.entries(kid, gfid, false)?.into_iter().map(|e| e.name));
    }
    Ok(all)
}

/// Makes all replicas of a directory agree on one name.
fn one_name(
    set: &Set,
    dir: Gfid,
    name: &Bytes,
    (have, sources): (Kids, Kids),
    healed: &mut Healed,
) -> Result<(), i32> {
    let found = set.ask_name(have, dir, name);
    if have.iter().any(|i| matches!(found[i], Err(e) if e != libc::ENOENT)) {
        return Err(libc::ENOTCONN);
    }
    let mut right: Vec<(usize, &Inode)> =
        sources.iter().filter_map(|i| found[i].as_ref().ok().map(|f| (i, f))).collect();
    right.dedup_by_key(|(_, inode)| inode.gfid);
    match right[..] {
        [] => {
            for kid in (have - sources).iter().filter(|i| found[*i].is_ok()) {
                let Ok(inode) = &found[kid] else { continue };
                take_away(set, kid, dir, name, inode, sources)?;
            }
        }
        [(from, inode)] => {
            let holds =
                |kid: &usize| found[*kid].as_ref().is_ok_and(|copy| copy.gfid == inode.gfid);
            let holders: Kids = have.iter().filter(holds).collect();
            for kid in (have - holders).iter() {
                if let Ok(other) = &found[kid] {
                    take_away(set, kid, dir, name, other, sources)?;
                }
                make(set, (from, holders), kid, dir, name, inode)?;
                healed.newborn.push(inode.gfid);
            }
        }
        // Two sources have different files under this name: a gfid split-brain.
        _ => {
            let copies: Vec<_> = found.iter().map(|copy| copy.clone().ok()).collect();
            let among = right.iter().map(|(kid, _)| *kid).collect::<Kids>() - set.shape.arbiters;
            match set.tuning.favorite_child.and_then(|policy| chosen(&copies, among, policy)) {
                Some(winner) => one_name(set, dir, name, (have, Kids::one(winner)), healed)?,
                None => healed.split.push(Kind::Entry),
            }
        }
    }
    Ok(())
}

/// Resolves a gfid split-brain by keeping the file that `choice` selects. Returns `None` if the
/// replicas agree on the name's gfid.
pub fn settle_name(set: &Set, dir: Gfid, name: &Bytes, choice: Choice) -> Result<Option<()>, i32> {
    let up = set.ready()?;
    let _held = set.lock(vec![lock::name(dir, name)])?;
    let _change = set.start_change();
    let found = set.ask_name(up, dir, name);
    let mut all: Vec<Gfid> = found.iter().flatten().map(|f| f.gfid).collect();
    all.sort();
    all.dedup();
    let mut healed = Healed::default();
    let copies: Vec<Option<Inode>> = found.into_iter().map(Result::ok).collect();
    let among: Kids =
        copies.iter().enumerate().filter(|(_, copy)| copy.is_some()).map(|(i, _)| i).collect();
    match chosen(&copies, among - set.shape.arbiters, choice) {
        _ if all.len() < 2 => Ok(None),
        None => Err(libc::EIO),
        Some(from) => one_name(set, dir, name, (up, Kids::one(from)), &mut healed).map(Some),
    }
}

/// Creates a missing entry on the brick with the index `to`. Before that, the sources mark the new
/// inode as pending for that brick, so that the inode's metadata and data are healed next.
fn make(
    set: &Set,
    (from, holders): (usize, Kids),
    to: usize,
    dir: Gfid,
    name: &Bytes,
    inode: &Inode,
) -> Result<(), i32> {
    let mark = replicate::newborn(&set.shape, inode.gfid, inode.iatt.kind(), Kids::one(to));
    // Every replica that has the file records the blame, so that a client never mistakes the new,
    // empty replica for a good one, whichever quorum it reaches.
    set.wire
        .ask(holders, &[Fop::Xattrop(mark)])
        .iter()
        .try_for_each(|(_, answer)| answer.outcome())?;
    let target = if inode.iatt.kind() == libc::S_IFLNK {
        set.wire.ask(Kids::one(from), &[Fop::Readlink { gfid: inode.gfid }])[0]
            .1
            .last()?
            .clone()
            .bytes()?
    } else {
        Bytes::new()
    };
    let xattrs = if inode.iatt.is_dir() || !inode.is_usable() {
        super::metadata::xattrs(set, from, inode.gfid)?
    } else {
        vec![]
    };
    let fop = Fop::Make {
        parent: dir,
        name: name.clone(),
        node: Box::new(inode.iatt.node(inode.gfid, target, xattrs)),
    };
    set.wire.ask(Kids::one(to), &[fop])[0].1.outcome()
}

/// Removes an entry from one replica. If a source has the inode under another name, the entry was
/// only renamed. The replica then keeps the inode in its hidden directory until the new name is
/// healed.
fn take_away(
    set: &Set,
    kid: usize,
    dir: Gfid,
    name: &Bytes,
    inode: &Inode,
    sources: Kids,
) -> Result<(), i32> {
    let elsewhere = set.ask_inode(sources - Kids::one(kid), &Fop::Stat { gfid: inode.gfid });
    if elsewhere.iter().flatten().any(|known| known.iatt.nlink > 0) {
        let park = Fop::Park { parent: dir, name: name.clone() };
        return set.wire.ask(Kids::one(kid), &[park])[0].1.outcome();
    }
    let time = set.wire.now();
    if !inode.iatt.is_dir() {
        let unlink = Fop::Unlink { parent: dir, name: name.clone(), keep: false, time };
        return set.wire.ask(Kids::one(kid), &[unlink])[0].1.outcome();
    }
    for entry in set.entries(kid, inode.gfid, false)? {
        let below =
            Fop::Lookup { parent: inode.gfid, name: entry.name.clone(), fresh: Gfid::random() };
        if let Ok(below) = &set.ask_inode(Kids::one(kid), &below)[kid] {
            take_away(set, kid, inode.gfid, &entry.name, below, sources)?;
        }
    }
    set.wire.ask(Kids::one(kid), &[Fop::Rmdir { parent: dir, name: name.clone(), time }])[0]
        .1
        .outcome()
}

/// Heals one name on which the replicas disagree. The name is created on the replicas that lack it,
/// unless the parent's pending counters show that it was removed.
///
/// # Errors
/// ENOTCONN unless all bricks are up, or EIO for a gfid split-brain.
pub fn name(set: &Set, parent: Gfid, name: &Bytes) -> Result<(), i32> {
    let all = set.shape.all();
    under_lock(set, lock::name(parent, name), all, |_| name_locked(set, parent, name, all))
}

fn name_locked(set: &Set, parent: Gfid, name: &Bytes, up: Kids) -> Result<(), i32> {
    let dirs = look(set, parent, up)?;
    let blames = Blames::new(&set.shape, dirs.iter().map(Option::as_ref));
    let sources = blames.sources(Kind::Entry);
    let accused = !blames.accused(Kind::Entry).is_empty() && !sources.is_empty();
    let mut healed = Healed::default();
    let have = blames.present();
    // If no replica is blamed, keep the name.
    one_name(set, parent, name, (have, if accused { sources } else { have }), &mut healed)?;
    if healed.split.is_empty() { Ok(()) } else { Err(libc::EIO) }
}
