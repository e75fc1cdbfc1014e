//! Finds names and lists directories across all replica sets.

use std::collections::{BTreeSet, HashSet};

use bytes::Bytes;

use super::directories::{level, merged};
use super::layouts::{UNSETTLED, point};
use super::{Files, Graph, migration};
use crate::volume::gfid::Gfid;
use crate::volume::hash;
use crate::volume::layout::Layout;
use crate::volume::rpc::{Entry, Inode};

/// The result of searching for a name.
pub(super) struct Found {
    /// The replica set that holds the file.
    pub place: usize,
    pub inode: Inode,
    /// The hashed replica set, if it lacks a link-to file that it should have.
    missing_link: Option<usize>,
}

impl Files {
    /// Looks up a name, and repairs missing link-to files and directories on the way.
    ///
    /// # Errors
    /// ENOENT, or an error of the replica sets. As in GlusterFS, the files of an unreplicated brick
    /// that is down give ENOENT.
    pub fn lookup(&self, dir: Gfid, name: &Bytes) -> Result<Inode, i32> {
        self.reading(|graph| {
            let layout = self.routing(graph, dir)?;
            let Found { place, inode, missing_link } = self.find(graph, &layout, dir, name)?;
            // If a repair fails, the next lookup tries again.
            if inode.iatt.is_dir() {
                let merged = merged(graph, place, inode);
                if merged.is_missing {
                    self.forget(merged.inode.gfid);
                    let _ = self.layout(graph, merged.inode.gfid);
                } else if merged.is_uneven {
                    let _ = level(graph, merged.inode.gfid);
                }
                return Ok(merged.inode);
            }
            // The lock keeps the file from being moved or renamed while its link is created.
            if let Some(hashed) = missing_link
                && let Ok(_held) = graph.sets[place].lock_file(inode.gfid)
                && graph.sets[place].lookup(dir, name).is_ok_and(|still| still.gfid == inode.gfid)
            {
                let _ = point(graph, hashed, (dir, name), inode.gfid, place);
            }
            Ok(inode)
        })
    }

    /// Searches for a name, starting with its hashed replica set. If it finds an interrupted
    /// migration, it finishes or undoes the migration and fails with ESTALE. The caller must not
    /// hold an inode lock.
    pub(super) fn find(
        &self,
        graph: &Graph,
        layout: &Layout,
        dir: Gfid,
        name: &Bytes,
    ) -> Result<Found, i32> {
        self.find_except(graph, layout, (dir, name), vec![])
    }

    /// Like `find`, but skips the copies that a migration has left of the files in `deleted`.
    fn find_except(
        &self,
        graph: &Graph,
        layout: &Layout,
        (dir, name): (Gfid, &Bytes),
        mut deleted: Vec<Gfid>,
    ) -> Result<Found, i32> {
        let hashed = layout.find(hash::of_name(name));
        let others = (0..graph.sets.len()).filter(|set| Some(*set) != hashed);
        let mut order: Vec<usize> = hashed.into_iter().chain(others).collect();
        let is_unsettled = layout.0.iter().flatten().any(|range| range.commit == UNSETTLED);
        let (mut has_link, mut missing_link, mut errno) = (false, None, libc::ENOENT);
        for turn in (0..order.len()).cycle().take(order.len() * graph.sweeps()) {
            let (place, is_hashed) = (order[turn], Some(order[turn]) == hashed);
            match graph.sets[place].lookup(dir, name) {
                Ok(inode) if inode.is_usable() => {
                    self.remember(graph, place, &inode);
                    return Ok(Found {
                        place,
                        inode,
                        missing_link: missing_link.filter(|_| !is_hashed),
                    });
                }
                Ok(inode) if inode.migration.is_some() => {
                    match migration::settle(graph, inode.gfid) {
                        // That file was deleted, but a rename may have given its name to another.
                        Err(libc::ENOENT) if !deleted.contains(&inode.gfid) => {
                            deleted.push(inode.gfid);
                            return self.find_except(graph, layout, (dir, name), deleted);
                        }
                        Err(libc::ENOENT) => {}
                        outcome => return outcome.and(Err(libc::ESTALE)),
                    }
                }
                Ok(link) if is_hashed => {
                    has_link = true;
                    let is_target = |set: &usize| Some(graph.name(*set)) == link.linkto;
                    if let Some(position) = order.iter().position(is_target).filter(|n| *n > 0) {
                        order.swap(1, position);
                    }
                }
                Err(libc::ENOENT) if is_hashed && is_complete(layout, graph) => break,
                Err(libc::ENOENT) if is_hashed => missing_link = hashed,
                Ok(_) | Err(libc::ENOENT) => {}
                Err(libc::ENOTCONN) => {
                    // If the layout is up to date, every file has an entry on its hashed replica
                    // set.
                    let is_hidden = hashed.is_none() || is_hashed;
                    let is_reported = graph.volume.is_replicated() || graph.sets.len() == 1;
                    if has_link || is_unsettled || (is_hidden && is_reported) {
                        errno = libc::ENOTCONN;
                    }
                }
                Err(other) if is_hashed => return Err(other),
                Err(other) => errno = other,
            }
        }
        Err(errno)
    }

    /// Returns the inode that a name refers to, even if its metadata is in split-brain.
    pub fn identity(&self, dir: Gfid, name: &Bytes) -> Option<Inode> {
        self.graph().sets.iter().find_map(|set| set.identity(dir, name).filter(Inode::is_usable))
    }

    /// Lists a directory on all replica sets that have quorum. Each name appears once.
    pub fn readdir(&self, dir: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        self.reading(|graph| self.list(graph, dir, plus))
    }

    pub(super) fn list(&self, graph: &Graph, dir: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let layout = self.routing(graph, dir)?;
        let (mut all, mut outcome) = (Vec::new(), Err(libc::ENOENT));
        let (mut seen, mut unsure) = (HashSet::new(), BTreeSet::new());
        let (count, sweeps) = (graph.sets.len(), graph.sweeps());
        for (turn, set) in graph.sets.iter().cycle().take(count * sweeps).enumerate() {
            // Without attributes, a link-to file looks like any other file.
            let listed = set.readdir(dir, turn < count && (plus || count > 1));
            outcome = outcome.or(listed.as_ref().map(drop).map_err(|errno| *errno));
            for entry in listed.unwrap_or_default() {
                if turn >= count || entry.inode.as_ref().is_some_and(|inode| !inode.is_usable()) {
                    unsure.insert(entry.name);
                } else if count == 1 || seen.insert(entry.name.clone()) {
                    entry.inode.iter().for_each(|inode| self.remember(graph, turn, inode));
                    all.push(entry);
                }
            }
        }
        // These files may have been migrated while the replica sets were being listed.
        for name in unsure.into_iter().filter(|name| !seen.contains(name)) {
            match self.find(graph, &layout, dir, &name) {
                Ok(Found { inode, .. }) => {
                    let kind = (inode.iatt.kind() >> 12) as u8;
                    all.push(Entry { name, cookie: 0, kind, inode: Some(inode) });
                }
                Err(libc::ESTALE) => return Err(libc::ESTALE),
                Err(_) => {}
            }
        }
        outcome.map(|()| all)
    }
}

/// Returns true if a name that is missing from its hashed replica set cannot exist anywhere else.
/// That requires that the layout has the volume's commit hash, and that no other client can be in
/// the middle of a rename.
fn is_complete(layout: &Layout, graph: &Graph) -> bool {
    let commit = Some(graph.volume.commit_hash);
    layout.0.iter().all(|range| range.map(|range| range.commit) == commit)
        && graph.lease().is_some()
}
