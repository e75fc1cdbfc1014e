//! Moves a file from one set to another, so that a crash at any point loses nothing.
//!
//! The worker locks the file on both replica sets, so writers wait and then follow the file. Its
//! steps are:
//!
//! 1. Copy the file to the target. The copy is marked as a link-to file, so clients do not use it.
//! 2. Mark the source. From now on no client uses either copy without calling [`settle`].
//! 3. Mark the target as complete. This is the commit point.
//! 4. Remove the source.
//! 5. Promote the target to an ordinary file.
//!
//! If the worker dies, the next client that finds a marker takes the same locks. That client
//! finishes the migration if step 3 happened, and undoes it otherwise. Steps 1 and 2 must reach
//! every replica. Then, if a replica misses step 4, the copy that it keeps is marked and is never
//! mistaken for the real file.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::layouts::link_to;
use super::{Files, Graph};
use crate::volume::client::afr::Set;
use crate::volume::client::afr::lock::{self, Held};
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Reply};
use crate::volume::xattr::{self, Kind};

/// The number of bytes copied per request.
const PIECE: u32 = 1 << 20;

/// The first byte of a marker. The migration's random id follows.
const SOURCE: u8 = b'S';
const TARGET: u8 = b'T';

/// A file's parent directories and names.
type Names = BTreeSet<(Gfid, Bytes)>;

/// One end (source or target) of a migration: the lock on a file in one replica set. The file may
/// not exist in that set.
struct End<'a> {
    set: &'a Set,
    held: Held<'a>,
    gfid: Gfid,
    /// The bricks that have the file.
    present: Kids,
    /// The replicas with good metadata.
    good: Vec<Inode>,
}

impl<'a> End<'a> {
    fn lock(set: &'a Set, gfid: Gfid) -> Result<Self, i32> {
        let held = set.lock(vec![lock::inode(gfid)])?;
        let blames = Blames::new(&set.shape, held.copies[0].iter().map(Option::as_ref));
        let good = blames.readable(Kind::Metadata).unwrap_or(blames.present());
        let good = good.iter().filter_map(|kid| held.copies[0][kid].clone()).collect();
        Ok(Self { set, held, gfid, present: blames.present(), good })
    }

    fn marker(&self) -> Option<&Bytes> {
        self.good.iter().find_map(|copy| copy.migration.as_ref())
    }

    /// Returns the migration's id if this end has a marker with the given role.
    fn marked_as(&self, role: u8) -> Option<&[u8]> {
        self.marker()?.strip_prefix(&[role])
    }

    fn has_quorum(&self) -> bool {
        self.set.shape.suffices(self.present)
    }

    fn is_ordinary_file(&self) -> bool {
        self.has_quorum() && self.good.iter().all(Inode::is_usable)
    }

    fn apply(&mut self, fop: &Fop, payload: &Bytes) -> Result<Kids, i32> {
        let kind = fop.kind().unwrap_or(Kind::Data);
        self.set.apply(&mut self.held, kind, fop, payload).map(|(_, on)| on)
    }

    /// Applies a change, and fails with EAGAIN unless it reached every replica.
    fn apply_to_all(&mut self, fop: &Fop, payload: &Bytes) -> Result<(), i32> {
        if self.apply(fop, payload)? == self.set.shape.all() { Ok(()) } else { Err(libc::EAGAIN) }
    }

    fn mark(&mut self, marker: Option<Bytes>, promote: bool) -> Result<Kids, i32> {
        self.apply(&Fop::Mark { gfid: self.gfid, marker, promote }, &Bytes::new())
    }

    /// Returns the names that any replica has recorded for the file.
    fn names(&self) -> Result<Names, i32> {
        let fop = Fop::Xattrs { gfid: self.gfid, internal: true };
        let mut names = Names::new();
        for (_, answer) in self.set.wire.ask(self.present, &[fop]) {
            for (key, value) in answer.last()?.clone().xattrs()? {
                let name = xattr::parse_gfid2path(&key, &value);
                names.extend(name.map(|(parent, name)| (parent, Bytes::copy_from_slice(name))));
            }
        }
        Ok(names)
    }

    /// Removes the file from this replica set.
    fn discard(&mut self) -> Result<(), i32> {
        for (parent, name) in self.names()? {
            discard(self.set, parent, &name, self.gfid)?;
        }
        self.held.copies.clear();
        (self.present, self.good) = (Kids::NONE, vec![]);
        Ok(())
    }
}

fn discard(set: &Set, parent: Gfid, name: &Bytes, gfid: Gfid) -> Result<(), i32> {
    set.change_names(parent, name, &Fop::Discard { parent, name: name.clone(), gfid }).map(drop)
}

/// Finishes or undoes an interrupted migration. If a migration is still running, waits for it
/// first.
pub(super) fn settle(graph: &Graph, gfid: Gfid) -> Result<(), i32> {
    let ends = graph.sets.iter().map(|set| End::lock(set, gfid));
    let mut ends: Vec<End> = ends.collect::<Result<_, _>>()?;
    let source = ends.iter().position(|end| end.has_quorum() && end.marked_as(SOURCE).is_some());
    let is_committed = |end: &End| {
        let matches_source =
            |id| source.is_none_or(|source| ends[source].marked_as(SOURCE) == Some(id));
        end.has_quorum() && end.marked_as(TARGET).is_some_and(matches_source)
    };
    let (ordinary, target) =
        (ends.iter().position(End::is_ordinary_file), ends.iter().position(is_committed));
    let Some(winner) = ordinary.or(target).or(source) else {
        // No replica set has a usable copy, only leftovers of a migration. Either the file was
        // deleted, or the bricks that hold it are down.
        let is_complete = ends.iter().all(|end| end.held.kids() == end.set.shape.all());
        return Err(if is_complete { libc::ENOENT } else { libc::ENOTCONN });
    };
    let mut winner = ends.remove(winner);
    let rolls_back = ordinary.is_none() && target.is_none();
    if ordinary.is_none() && !rolls_back {
        // The target's marker may be on only one replica. Write it again first, so that every
        // quorum sees that the migration has committed.
        winner.mark(winner.marker().cloned(), false)?;
    }
    for end in ends.iter_mut().filter(|end| rolls_back || end.marker().is_some()) {
        end.discard()?;
    }
    if ordinary.is_none() {
        winner.mark(None, true)?;
    }
    Ok(())
}

impl Files {
    /// Moves the file with this name from the replica set `from` to the set `to`, with all its hard
    /// links. Returns its size.
    ///
    /// # Errors
    /// * ENOENT if the file is no longer there.
    /// * EAGAIN, ENOTCONN or ESTALE if a later attempt may succeed.
    /// * EEXIST if the target has another file with this name.
    /// * EMLINK if the brick could not record all the file's names.
    pub(in crate::volume::client) fn migrate(
        &self,
        graph: &Graph,
        (from, to): (usize, usize),
        (dir, name): (Gfid, &Bytes),
        gfid: Gfid,
    ) -> Result<u64, i32> {
        let first = End::lock(&graph.sets[from.min(to)], gfid)?;
        let second = End::lock(&graph.sets[from.max(to)], gfid)?;
        let (mut source, mut target) = if from < to { (first, second) } else { (second, first) };
        if source.marker().or(target.marker()).is_some() {
            drop((source, target));
            return settle(graph, gfid).and(Err(libc::EAGAIN));
        }
        let inode = source.set.lookup(dir, name)?;
        if inode.gfid != gfid || !inode.is_usable() {
            return Err(libc::ENOENT);
        }
        if source.present != source.set.shape.all() || target.held.kids() != target.set.shape.all()
        {
            return Err(libc::EAGAIN);
        }
        if !target.is_ordinary_file() {
            target.discard()?;
        } else if inode.iatt.is_file() {
            return Err(libc::EEXIST);
        }
        self.forget(gfid);
        if !inode.iatt.is_file() {
            return move_special(&source, &target, (dir, name), &inode.iatt).map(|()| 0);
        }
        let mut names = source.names()?;
        names.insert((dir, name.clone()));
        names.retain(|(dir, name)| {
            source.set.lookup(*dir, name).is_ok_and(|found| found.gfid == gfid)
        });
        if names.len() != inode.iatt.nlink as usize {
            let is_complete = source.set.wire.up() == source.set.shape.all();
            return Err(if is_complete { libc::EMLINK } else { libc::EAGAIN });
        }
        let copied = create_placeholder(graph, from, &mut target, &names)
            .and_then(|()| copy(&source, &mut target, &inode.iatt));
        if let Err(errno) = copied {
            // If the placeholder cannot be removed, it remains as a harmless link-to file.
            let _ = target.discard();
            return Err(if errno == libc::ENOENT { libc::EAGAIN } else { errno });
        }
        let id = Gfid::random();
        let marker = |role: u8| Some(Bytes::from([&[role][..], &id.0].concat()));
        source.apply_to_all(
            &Fop::Mark { gfid, marker: marker(SOURCE), promote: false },
            &Bytes::new(),
        )?;
        target.mark(marker(TARGET), false)?;
        names.iter().try_for_each(|(parent, name)| discard(source.set, *parent, name, gfid))?;
        target.mark(None, true)?;
        Ok(inode.iatt.size)
    }

    /// Removes a link-to file from the replica set `place`, unless it has become a file in the
    /// meantime.
    pub(in crate::volume::client) fn remove_link(
        &self,
        graph: &Graph,
        place: usize,
        (dir, name): (Gfid, &Bytes),
        gfid: Gfid,
    ) -> Result<(), i32> {
        let end = End::lock(&graph.sets[place], gfid)?;
        let is_link = end.marker().is_none() && end.good.iter().all(|copy| copy.linkto.is_some());
        if is_link { discard(end.set, dir, name, gfid) } else { Ok(()) }
    }
}

/// Removes a stale link-to file under a name. Fails with EEXIST if another file has the name.
fn clear_name(target: &End, dir: Gfid, name: &Bytes) -> Result<(), i32> {
    match target.set.lookup(dir, name) {
        Ok(other) if other.migration.is_some() => Err(libc::EAGAIN),
        Ok(link) if link.linkto.is_some() => discard(target.set, dir, name, link.gfid),
        Ok(other) if other.gfid != target.gfid => Err(libc::EEXIST),
        Ok(_) | Err(libc::ENOENT) => Ok(()),
        Err(errno) => Err(errno),
    }
}

/// Creates a link-to file with all the given names on every replica of the target.
fn create_placeholder(
    graph: &Graph,
    from: usize,
    target: &mut End,
    names: &Names,
) -> Result<(), i32> {
    for (dir, name) in names {
        clear_name(target, *dir, name)?;
        target.set.make(*dir, name, link_to(graph, target.gfid, from))?;
        target.present = target.set.shape.all();
    }
    let copies = target.set.ask_inode(target.present, &Fop::Stat { gfid: target.gfid });
    let is_ready = |copy: &Inode| copy.linkto.is_some() && copy.iatt.nlink as usize == names.len();
    if copies.iter().all(|copy| copy.as_ref().is_ok_and(is_ready)) {
        Ok(())
    } else {
        Err(libc::EAGAIN)
    }
}

/// Copies data and metadata to the placeholder, leaving holes where the data is all zeros.
fn copy(source: &End, target: &mut End, iatt: &Iatt) -> Result<(), i32> {
    let (gfid, size, nothing) = (source.gfid, iatt.size, Bytes::new());
    let read =
        |kind, fop: Fop| source.set.ask_one(gfid, source.set.good(&source.held, kind)?, &fop);
    target.apply_to_all(&Fop::Truncate { gfid, size, time: None }, &nothing)?;
    for offset in (0..size).step_by(PIECE as usize) {
        let length = (size - offset).min(PIECE.into()) as u32;
        let (_, data) = read(Kind::Data, Fop::Read { gfid, offset, size: length })?;
        if data.iter().any(|byte| *byte != 0) {
            target.apply_to_all(&Fop::Write { gfid, offset, time: None }, &data)?;
        }
    }
    for (key, value) in read(Kind::Metadata, Fop::Xattrs { gfid, internal: false })?.0.xattrs()? {
        target.apply_to_all(&Fop::Setxattr { gfid, key, value, flags: 0 }, &nothing)?;
    }
    target.apply_to_all(&Fop::Setattr { gfid, change: attributes(iatt) }, &nothing)?;
    target.apply_to_all(&Fop::Fsync { gfid, data: false }, &nothing)
}

fn attributes(iatt: &Iatt) -> Change {
    Change {
        mode: Some(iatt.mode & 0o7777),
        uid: Some(iatt.uid),
        gid: Some(iatt.gid),
        atime: Some(iatt.atime),
        mtime: Some(iatt.mtime),
        ctime: Some(iatt.ctime),
    }
}

/// Moves one name of a symlink or special file. Such files cannot carry migration markers. They
/// have no data that could change, however, so a duplicate left by a crash is harmless. The next
/// rebalance pass removes the duplicate.
fn move_special(
    source: &End,
    target: &End,
    (dir, name): (Gfid, &Bytes),
    iatt: &Iatt,
) -> Result<(), i32> {
    let gfid = source.gfid;
    let link = match iatt.kind() {
        libc::S_IFLNK => source.set.tell(gfid, &Fop::Readlink { gfid }).and_then(Reply::bytes)?,
        _ => Bytes::new(),
    };
    clear_name(target, dir, name)?;
    match target.set.make(dir, name, iatt.node(gfid, link, vec![])) {
        Ok(_) | Err(libc::EEXIST) => {}
        Err(libc::ENOENT) => return Err(libc::EAGAIN),
        Err(errno) => return Err(errno),
    }
    // Check that every replica has the new file. Symlinks and special files have no pending
    // counters, so a replica that missed the creation would never be healed.
    let copies = target.set.ask_name(target.set.shape.all(), dir, name);
    if !copies.iter().all(|copy| copy.as_ref().is_ok_and(|copy| copy.gfid == gfid)) {
        return Err(libc::EAGAIN);
    }
    discard(source.set, dir, name, gfid)
}
