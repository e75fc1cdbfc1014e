//! Operations on directories, which exist on every replica set.

use bytes::Bytes;

use super::{Files, Graph};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Node};
use crate::volume::xattr::{DHT, MDS};

/// A directory's attributes, combined from all replica sets.
pub(super) struct Merged {
    pub inode: Inode,
    /// Whether some replica set lacks the directory.
    pub is_missing: bool,
    /// Whether the replica sets disagree on its mode or owner.
    pub is_uneven: bool,
}

/// Combines a directory found on the replica set `place` with its copies on the other replica sets.
/// Each copy sees only the changes to its own entries, so the result has the latest timestamps. The
/// mode and owner come from the copy that changed last.
pub(super) fn merged(graph: &Graph, place: usize, inode: Inode) -> Merged {
    let mut merged = Merged { inode, is_missing: false, is_uneven: false };
    let access = |iatt: &Iatt| (iatt.mode, iatt.uid, iatt.gid);
    for (_, set) in graph.sets.iter().enumerate().filter(|(i, _)| *i != place) {
        let copy = set.stat(merged.inode.gfid);
        merged.is_missing |= copy == Err(libc::ENOENT);
        let (own, Ok(Inode { iatt: other, .. })) = (&mut merged.inode.iatt, copy) else { continue };
        merged.is_uneven |= access(own) != access(&other);
        if other.ctime > own.ctime {
            (own.mode, own.uid, own.gid) = access(&other);
        }
        own.mtime = own.mtime.max(other.mtime);
        own.ctime = own.ctime.max(other.ctime);
        own.atime = own.atime.max(other.atime);
        own.nlink = own.nlink.max(other.nlink);
    }
    merged
}

/// Copies a directory's latest mode, owner and extended attributes to the replica sets that missed
/// them.
pub(super) fn level(graph: &Graph, dir: Gfid) -> Result<(), i32> {
    let seen: Vec<Option<Iatt>> =
        graph.sets.iter().map(|set| set.stat(dir).ok().map(|f| f.iatt)).collect();
    let last = (0..seen.len())
        .filter(|i| seen[*i].is_some())
        .max_by_key(|i| seen[*i].map(|iatt| iatt.ctime));
    let (last, latest) = last.and_then(|i| Some((i, seen[i]?))).ok_or(libc::ENOENT)?;
    let xattrs =
        graph.sets[last].tell(dir, &Fop::Xattrs { gfid: dir, internal: false })?.xattrs()?;
    let access = |iatt: &Iatt| (iatt.mode, iatt.uid, iatt.gid);
    let change = Change {
        mode: Some(latest.mode & 0o7777),
        uid: Some(latest.uid),
        gid: Some(latest.gid),
        ..Change::default()
    };
    let stale =
        (0..seen.len()).filter(|i| seen[*i].is_some_and(|iatt| access(&iatt) != access(&latest)));
    for set in stale.map(|i| &graph.sets[i]) {
        set.change_metadata(dir, &Fop::Setattr { gfid: dir, change: change.clone() })?;
        for (key, value) in &xattrs {
            let fop = Fop::Setxattr { gfid: dir, key: key.clone(), value: value.clone(), flags: 0 };
            set.change_metadata(dir, &fop)?;
        }
    }
    Ok(())
}

impl Files {
    /// Creates a directory on its hashed replica set, and then on all others, each with its hash
    /// range.
    pub(super) fn make_dir(
        &self,
        graph: &Graph,
        hashed: usize,
        (dir, name): (Gfid, &Bytes),
        node: &Node,
    ) -> Result<Inode, i32> {
        let mut path = if graph.sets.len() == 1 { vec![] } else { self.path(graph, dir)? };
        path.extend((path != b"/").then_some(b'/'));
        path.extend_from_slice(name);
        let layout = self.assign(graph, &path, 0);
        let node_for = |set: usize| {
            let mut node = node.clone();
            let range = layout.0[set].unwrap_or_default().encode();
            node.xattrs.push((DHT.into(), Bytes::copy_from_slice(&range)));
            if set == hashed && graph.sets.len() > 1 {
                node.xattrs.push((MDS.into(), Bytes::from_static(&[0; 4])));
            }
            node
        };
        let made = graph.sets[hashed].make(dir, name, node_for(hashed))?;
        for set in (0..graph.sets.len()).filter(|set| *set != hashed) {
            match graph.sets[set].make(dir, name, node_for(set)) {
                // If a replica set misses the directory now, a later lookup creates it there.
                Ok(_) | Err(libc::EEXIST | libc::ENOTCONN | libc::ENOENT | libc::ESTALE) => {}
                Err(errno) => return Err(errno),
            }
        }
        Ok(made)
    }

    /// Removes an empty directory from all replica sets, its hashed set last.
    ///
    /// # Errors
    /// ENOTEMPTY, or ENOTCONN unless all replica sets have quorum.
    pub fn rmdir(&self, dir: Gfid, name: &Bytes) -> Result<(), i32> {
        self.retrying(|graph| {
            graph.sets.iter().try_for_each(|set| set.ready().map(drop))?;
            let remove = |set: usize| {
                let fop = Fop::Rmdir {
                    parent: dir,
                    name: name.clone(),
                    time: graph.sets[set].wire.now(),
                };
                graph.sets[set].change_names(dir, name, &fop).map(drop)
            };
            // With one replica set, try the removal directly. ENOTEMPTY is not final, because the
            // directory may hold only link-to files from before the volume was shrunk.
            if graph.sets.len() == 1 {
                match remove(0) {
                    Err(libc::ENOTEMPTY) => {}
                    outcome => return outcome,
                }
            }
            let found = self.find(graph, &*self.routing(graph, dir)?, dir, name)?;
            self.check_empty(graph, found.inode.gfid)?;
            let _held = self.lock_layout(graph, found.inode.gfid)?;
            remove_links(graph, found.inode.gfid)?;
            for set in (0..graph.sets.len()).filter(|set| *set != found.place) {
                remove(set)
                    .or_else(|errno| if errno == libc::ENOENT { Ok(()) } else { Err(errno) })?;
            }
            self.forget(found.inode.gfid);
            remove(found.place)
        })
    }

    fn check_empty(&self, graph: &Graph, dir: Gfid) -> Result<(), i32> {
        if self.list(graph, dir, true)?.is_empty() { Ok(()) } else { Err(libc::ENOTEMPTY) }
    }

    /// Renames a directory (the `moved` argument) by calling `rename_on` for every replica set,
    /// starting with the set at index `first`. The `replaced` argument is the existing directory
    /// with the new name, if any.
    pub(super) fn rename_dir(
        &self,
        graph: &Graph,
        (moved, first): (Gfid, usize),
        replaced: Option<Gfid>,
        rename_on: &dyn Fn(usize) -> Result<Inode, i32>,
    ) -> Result<Inode, i32> {
        graph.sets.iter().try_for_each(|set| set.ready().map(drop))?;
        self.layout(graph, moved)?;
        if let Some(replaced) = replaced {
            self.check_empty(graph, replaced)?;
            let _held = self.lock_layout(graph, replaced)?;
            remove_links(graph, replaced)?;
        }
        let _held = self.lock_layout(graph, moved)?;
        let renamed = rename_on(first)?;
        for set in (0..graph.sets.len()).filter(|set| *set != first) {
            rename_on(set)?;
        }
        Ok(renamed)
    }
}

/// Removes the stale link-to files of a locked directory, or fails with ENOTEMPTY if it has other
/// entries.
fn remove_links(graph: &Graph, dir: Gfid) -> Result<(), i32> {
    let mut links = Vec::new();
    for set in &graph.sets {
        let entries = match set.readdir(dir, true) {
            Err(libc::ENOENT) => continue,
            entries => entries?,
        };
        for entry in entries {
            let is_link = |inode: Inode| inode.linkto.is_some() && inode.migration.is_none();
            if !entry.inode.is_some_and(is_link) {
                return Err(libc::ENOTEMPTY);
            }
            links.push((set, entry.name));
        }
    }
    links.iter().try_for_each(|(set, name)| set.unlink(dir, name, false))
}
