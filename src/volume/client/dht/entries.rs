//! Creates, links, removes and renames directory entries across replica sets.
//!
//! The client holds a file's inode lock while it removes, links or renames the file. The lock keeps
//! a rebalance worker from migrating the file meanwhile.

use bytes::Bytes;

use super::layouts::point;
use super::lookup::Found;
use super::{Files, Graph};
use crate::volume::VolumeEvent;
use crate::volume::client::afr::lock::Held;
use crate::volume::client::trace;
use crate::volume::gfid::Gfid;
use crate::volume::hash;
use crate::volume::rpc::{Fop, Inode, Node, Reply};

/// A directory and a name in it.
type Name<'a> = (Gfid, &'a Bytes);

/// A name that is locked for creation.
struct Claim<'a> {
    hashed: usize,
    /// The file or directory that has the name, if any.
    existing: Option<Found>,
    _held: Option<Held<'a>>,
}

impl Files {
    /// Locks a name, and searches all replica sets for it.
    fn claim<'a>(&self, graph: &'a Graph, (dir, name): Name) -> Result<Claim<'a>, i32> {
        let layout = self.routing(graph, dir)?;
        let hashed = layout.find(hash::of_name(name)).ok_or(libc::ENOTCONN)?;
        let held = self.lock_name(graph, hashed, (dir, name))?;
        let existing = match self.find(graph, &layout, dir, name) {
            Err(libc::ENOENT) => None,
            found => Some(found?),
        };
        Ok(Claim { hashed, existing, _held: held })
    }

    /// Locks a name that must not exist, and removes any stale link-to file with that name.
    fn claim_new<'a>(&self, graph: &'a Graph, (dir, name): Name) -> Result<Claim<'a>, i32> {
        let claim = self.claim(graph, (dir, name))?;
        if claim.existing.is_some() {
            return Err(libc::EEXIST);
        }
        for set in &graph.sets {
            if set.lookup(dir, name).is_ok_and(|link| link.linkto.is_some()) {
                set.unlink(dir, name, false)?;
            }
        }
        Ok(claim)
    }

    /// Creates a file, directory, symlink or special file.
    ///
    /// # Errors
    /// EEXIST, or ENOTCONN if the name's hashed replica set is down.
    pub fn make(&self, dir: Gfid, name: &Bytes, node: Node) -> Result<Inode, i32> {
        self.retrying(|graph| {
            if graph.sets.len() == 1 {
                match self.make_at(graph, 0, (dir, name), &node) {
                    // The existing entry may be only a stale link-to file.
                    Err(libc::EEXIST) => {}
                    outcome => return outcome,
                }
            }
            let claim = self.claim_new(graph, (dir, name))?;
            self.make_at(graph, claim.hashed, (dir, name), &node)
        })
    }

    fn make_at(
        &self,
        graph: &Graph,
        hashed: usize,
        (dir, name): Name,
        node: &Node,
    ) -> Result<Inode, i32> {
        if node.mode & libc::S_IFMT == libc::S_IFDIR {
            return self.make_dir(graph, hashed, (dir, name), node);
        }
        trace::aside(|volume| VolumeEvent::Placed {
            volume,
            name: String::from_utf8_lossy(name).into_owned(),
            hash: hash::of_name(name),
            subvolume: graph.name(hashed),
        });
        trace::step("dht", "way-hashed", || {
            vec![
                ("hash", format!("0x{:08x}", hash::of_name(name))),
                ("subvolume", graph.name(hashed)),
            ]
        });
        let place = self.placement(graph, hashed)?;
        if place != hashed {
            point(graph, hashed, (dir, name), node.gfid, place)?;
        }
        let made = graph.sets[place].make(dir, name, node.clone())?;
        self.remember(graph, place, &made);
        Ok(made)
    }

    /// Adds a hard link.
    pub fn link(&self, gfid: Gfid, dir: Gfid, name: &Bytes) -> Result<Inode, i32> {
        self.retrying(|graph| {
            let claim = self.claim_new(graph, (dir, name))?;
            let (place, _) = self.locate(graph, gfid)?;
            let set = &graph.sets[place];
            let _held = lock_files(graph, vec![(place, gfid)])?;
            if claim.hashed != place {
                point(graph, claim.hashed, (dir, name), gfid, place)?;
            }
            let fop = Fop::Link { gfid, parent: dir, name: name.clone(), time: set.wire.now() };
            set.change_names(dir, name, &fop)?.inode()
        })
    }

    /// Removes a name that is not a directory. The `keep` argument is true if this client has the
    /// file open.
    pub fn unlink(&self, dir: Gfid, name: &Bytes, keep: bool) -> Result<(), i32> {
        self.retrying(|graph| {
            if let [set] = &graph.sets[..] {
                return set.unlink(dir, name, keep);
            }
            let claim = self.claim_existing(graph, (dir, name))?;
            let Found { place, inode, .. } = claim.existing.as_ref().ok_or(libc::ENOENT)?;
            if inode.iatt.is_dir() {
                return Err(libc::EISDIR);
            }
            let _held = lock_files(graph, vec![(*place, inode.gfid)])?;
            graph.sets[*place].unlink(dir, name, keep)?;
            // The file is gone, and any link-to file that remains is harmless.
            let _ = remove_elsewhere(graph, *place, (dir, name), false);
            Ok(())
        })
    }

    /// Like `claim`, but continues without the lock if the hashed replica set is down.
    fn claim_existing<'a>(&self, graph: &'a Graph, (dir, name): Name) -> Result<Claim<'a>, i32> {
        match self.claim(graph, (dir, name)) {
            Err(libc::ENOTCONN) => {
                let found = self.find(graph, &*self.routing(graph, dir)?, dir, name)?;
                Ok(Claim { hashed: found.place, existing: Some(found), _held: None })
            }
            claim => claim,
        }
    }

    /// Renames an entry. Data never moves: if the new name hashes to another replica set, that set
    /// gets a link-to file.
    pub fn rename(
        &self,
        from: (Gfid, &Bytes),
        to: (Gfid, &Bytes),
        keep: bool,
    ) -> Result<Inode, i32> {
        self.retrying(|graph| {
            let rename_on = |set: usize| {
                let (name, newname, time) =
                    (from.1.clone(), to.1.clone(), graph.sets[set].wire.now());
                let fop = Fop::Rename { parent: from.0, name, to: to.0, newname, keep, time };
                graph.sets[set].rename(from, to, &fop).and_then(Reply::inode)
            };
            if graph.sets.len() == 1 {
                return rename_on(0);
            }
            let moved = self.find(graph, &*self.routing(graph, from.0)?, from.0, from.1)?;
            let claim = self.claim(graph, to)?;
            let replaced = claim.existing.as_ref().map(|found| (found.place, found.inode.gfid));
            let (place, gfid) = (moved.place, moved.inode.gfid);
            match claim.existing.as_ref().map(|found| &found.inode) {
                Some(same) if same.gfid == gfid => return Ok(moved.inode),
                Some(other) if other.iatt.is_dir() != moved.inode.iatt.is_dir() => {
                    return Err(if other.iatt.is_dir() { libc::EISDIR } else { libc::ENOTDIR });
                }
                _ => {}
            }
            if moved.inode.iatt.is_dir() {
                drop(claim);
                return self.rename_dir(
                    graph,
                    (gfid, place),
                    replaced.map(|(_, gfid)| gfid),
                    &rename_on,
                );
            }
            let _held = lock_files(graph, replaced.into_iter().chain([(place, gfid)]).collect())?;
            if !graph.sets[place].lookup(from.0, from.1).is_ok_and(|still| still.gfid == gfid) {
                return Err(libc::ESTALE);
            }
            let renamed = rename_on(place)?;
            // The rename has already happened. Do not return ESTALE from here on, because the
            // caller would retry the rename.
            let failed = |errno| if errno == libc::ESTALE { libc::ENOTCONN } else { errno };
            if let Some((other, _)) = replaced.filter(|(other, _)| *other != place) {
                graph.sets[other].unlink(to.0, to.1, keep).map_err(failed)?;
            }
            // Ignore errors: any entries that remain elsewhere under the old or new name are
            // link-to files, which are only hints.
            let _ = remove_elsewhere(graph, place, to, keep);
            if claim.hashed != place {
                point(graph, claim.hashed, to, gfid, place).map_err(failed)?;
            }
            for set in graph.sets.iter().filter(|set| !std::ptr::eq(&***set, &*graph.sets[place])) {
                if set.lookup(from.0, from.1).is_ok_and(|link| link.gfid == gfid) {
                    let discard = Fop::Discard { parent: from.0, name: from.1.clone(), gfid };
                    let _ = set.change_names(from.0, from.1, &discard);
                }
            }
            Ok(renamed)
        })
    }
}

/// Locks files so that they cannot be migrated. Each file is given with the index of its replica
/// set. Fails with ESTALE if a file has already moved.
fn lock_files(graph: &Graph, mut files: Vec<(usize, Gfid)>) -> Result<Vec<Held<'_>>, i32> {
    if graph.sets.len() == 1 {
        return Ok(vec![]);
    }
    files.sort_unstable();
    let held = files.into_iter().map(|(place, gfid)| graph.sets[place].lock_file(gfid));
    held.collect::<Result<_, _>>()
        .map_err(|errno| if errno == libc::ENOENT { libc::ESTALE } else { errno })
}

/// Removes a name from every replica set other than `place` that has it.
fn remove_elsewhere(graph: &Graph, place: usize, (dir, name): Name, keep: bool) -> Result<(), i32> {
    let others = graph
        .sets
        .iter()
        .enumerate()
        .filter(|(i, set)| *i != place && set.lookup(dir, name).is_ok());
    others.map(|(_, set)| set.unlink(dir, name, keep)).fold(Ok(()), Result::and)
}
