//! Reads, repairs and reassigns directory layouts, and creates link-to files.

use std::sync::Arc;

use bytes::Bytes;

use super::{Files, Graph};
use crate::volume::client::afr::lock::Held;
use crate::volume::gfid::Gfid;
use crate::volume::hash;
use crate::volume::layout::{Layout, Range};
use crate::volume::rpc::{Domain, Fop, Inode, Lock, Node, Reply};
use crate::volume::xattr::{DHT, LINKTO};

/// The mode of a link-to file: `---------T`.
pub const LINKTO_MODE: u32 = libc::S_IFREG | 0o1000;

/// The commit hash of a layout that was reassigned after files were created. Until all those files
/// are migrated or have link-to files, a lookup must ask every replica set before it reports that a
/// name does not exist.
pub(super) const UNSETTLED: u32 = u32::MAX - 1;

/// The layout of a volume with one replica set.
const EVERYTHING: Range = Range { commit: 0, start: 0, stop: u32::MAX };

fn range_of(dir: &Inode) -> Option<Range> {
    Range::decode(dir.dht.as_ref()?)
}

fn ranges(copies: &[Result<Inode, i32>]) -> Layout {
    Layout(copies.iter().map(|copy| range_of(copy.as_ref().ok()?)).collect())
}

impl Files {
    /// Returns the layout that decides where a directory's names are placed. If the volume has only
    /// one replica set, no request is sent.
    pub(super) fn routing(&self, graph: &Graph, dir: Gfid) -> Result<Arc<Layout>, i32> {
        if graph.sets.len() == 1 {
            Ok(Arc::new(Layout(vec![Some(EVERYTHING)])))
        } else {
            self.layout(graph, dir)
        }
    }

    /// Returns a directory's layout. If all replica sets are reachable, it first creates the
    /// directory on the sets that lack it, and repairs holes and overlaps in the layout.
    pub fn layout(&self, graph: &Graph, dir: Gfid) -> Result<Arc<Layout>, i32> {
        if let Some(layout) = self.known(graph).layouts.get(&dir) {
            return Ok(layout.clone());
        }
        let lease = graph.lease();
        let copies: Vec<_> = graph.sets.iter().map(|set| set.stat(dir)).collect();
        let errors = || copies.iter().filter_map(|copy| copy.as_ref().err().copied());
        if copies.iter().all(Result::is_err) {
            return Err(errors().find(|errno| *errno != libc::ENOENT).unwrap_or(libc::ENOENT));
        }
        let layout = Arc::new(ranges(&copies));
        if errors().next().is_none() && layout.is_whole() {
            if lease.is_some() && lease == graph.lease() {
                self.known(graph).layouts.insert(dir, layout.clone());
            }
        } else if errors().all(|errno| errno == libc::ENOENT) {
            return match self.repair(graph, dir, false) {
                Err(libc::EROFS) => Ok(layout),
                repaired => repaired.map(Arc::new),
            };
        }
        Ok(layout)
    }

    /// Assigns the root's layout if it has none.
    pub fn prepare(&self) -> Result<(), i32> {
        self.retrying(|graph| self.layout(graph, Gfid::ROOT).map(drop))
    }

    /// Locks a directory's layout on every replica set. Taking the lock waits until no name is
    /// being created in the directory.
    pub(in crate::volume::client) fn lock_layout<'a>(
        &self,
        graph: &'a Graph,
        dir: Gfid,
    ) -> Result<Vec<Held<'a>>, i32> {
        let lock = Lock { domain: Domain::Layout, gfid: dir, name: None };
        let held = graph.sets.iter().map(|set| set.lock(vec![lock.clone()])).collect();
        if self.is_current(graph) { held } else { Err(libc::ESTALE) }
    }

    /// Locks a name on its hashed replica set, so that two clients cannot create it on different
    /// sets. Fails with ESTALE if the layout has changed. No lock is taken if this client holds the
    /// lease, because it is then the volume's only client.
    pub(super) fn lock_name<'a>(
        &self,
        graph: &'a Graph,
        hashed: usize,
        (dir, name): (Gfid, &Bytes),
    ) -> Result<Option<Held<'a>>, i32> {
        if graph.sets.len() == 1 || graph.lease().is_some() {
            return Ok(None);
        }
        let set = &graph.sets[hashed];
        let held =
            set.lock(vec![Lock { domain: Domain::Layout, gfid: dir, name: Some(name.clone()) }])?;
        let is_in_range =
            range_of(&set.stat(dir)?).is_some_and(|r| r.contains(hash::of_name(name)));
        if is_in_range && self.is_current(graph) { Ok(Some(held)) } else { Err(libc::ESTALE) }
    }

    /// Creates a directory on the replica sets that lack it, and repairs holes and overlaps in its
    /// layout. With `reassign`, it also divides the hashes again among the replica sets that are
    /// not being removed.
    pub(in crate::volume::client) fn repair(
        &self,
        graph: &Graph,
        dir: Gfid,
        reassign: bool,
    ) -> Result<Layout, i32> {
        let _held = self.lock_layout(graph, dir)?;
        let copies: Vec<_> = graph.sets.iter().map(|set| set.stat(dir)).collect();
        if let Some(errno) =
            copies.iter().filter_map(|copy| copy.as_ref().err()).find(|e| **e != libc::ENOENT)
        {
            return Err(*errno);
        }
        let path = self.path(graph, dir)?;
        self.create_missing(graph, &path, &copies)?;
        let old = ranges(&copies);
        if old.is_whole() && !reassign {
            return Ok(old);
        }
        let is_new = old.0.iter().flatten().all(|range| range.is_empty());
        let commit = if is_new { u32::from(dir == Gfid::ROOT) } else { UNSETTLED };
        let layout = self.assign(graph, &path, commit).kept_close_to(&old);
        if !layout.is_whole() {
            return Err(libc::ENOTCONN);
        }
        // Keep the existing ranges if they already have the right widths, so that all rebalance
        // workers use the same layout.
        let width = |range: &Option<Range>| range.map_or(0, |range| range.stop - range.start);
        let is_close = |(a, b)| width(a).abs_diff(width(b)) as usize <= graph.sets.len();
        if old.is_whole() && old.0.iter().zip(&layout.0).all(is_close) {
            return Ok(old);
        }
        self.write_layout(graph, dir, &layout)?;
        Ok(layout)
    }

    /// Records that every file in a directory has an entry on its hashed replica set. Does nothing
    /// if the directory's layout no longer equals the `layout` argument.
    pub(in crate::volume::client) fn settle_layout(
        &self,
        graph: &Graph,
        dir: Gfid,
        layout: &Layout,
    ) -> Result<(), i32> {
        if layout.0.iter().flatten().all(|range| range.commit != UNSETTLED) {
            return Ok(());
        }
        let _held = self.lock_layout(graph, dir)?;
        let copies: Vec<_> = graph.sets.iter().map(|set| set.stat(dir)).collect();
        if ranges(&copies) == *layout {
            self.write_layout(graph, dir, &layout.with_commit(0))
        } else {
            Ok(())
        }
    }

    /// Divides the hashes among the replica sets that may receive new files.
    pub(super) fn assign(&self, graph: &Graph, path: &[u8], commit: u32) -> Layout {
        if graph.sets.len() == 1 {
            return Layout(vec![Some(Range { commit, ..EVERYTHING })]);
        }
        Layout::assign_weighted(path, commit, &self.names(graph), &self.weights(graph))
    }

    /// Creates the directory at `path` on the replica sets for which `copies` has an error.
    fn create_missing(
        &self,
        graph: &Graph,
        path: &[u8],
        copies: &[Result<Inode, i32>],
    ) -> Result<(), i32> {
        let from = copies.iter().position(Result::is_ok).ok_or(libc::ENOENT)?;
        let (source, Ok(original)) = (&graph.sets[from], &copies[from]) else { return Ok(()) };
        let gfid = original.gfid;
        if copies.iter().all(Result::is_ok) || gfid == Gfid::ROOT {
            return Ok(());
        }
        let mut names: Vec<Bytes> =
            path.split(|byte| *byte == b'/').skip(1).map(Bytes::copy_from_slice).collect();
        let name = names.pop().ok_or(libc::ENOENT)?;
        let child = |dir, name: &Bytes| source.lookup(dir, name).map(|found| found.gfid);
        let parent = names.iter().try_fold(Gfid::ROOT, child)?;
        // The parent may be missing there too.
        self.layout(graph, parent)?;
        let xattrs = source.tell(gfid, &Fop::Xattrs { gfid, internal: false })?.xattrs()?;
        let node = original.iatt.node(gfid, Bytes::new(), xattrs);
        for (set, _) in graph.sets.iter().zip(copies).filter(|(_, copy)| copy.is_err()) {
            match set.make(parent, &name, node.clone()) {
                Ok(_) | Err(libc::EEXIST) => {}
                Err(errno) => return Err(errno),
            }
        }
        Ok(())
    }

    pub fn write_layout(&self, graph: &Graph, dir: Gfid, layout: &Layout) -> Result<(), i32> {
        self.forget(dir);
        for (set, range) in graph.sets.iter().zip(&layout.0) {
            let value = Bytes::copy_from_slice(&range.unwrap_or_default().encode());
            set.change_metadata(
                dir,
                &Fop::Setxattr { gfid: dir, key: DHT.into(), value, flags: 0 },
            )?;
        }
        self.forget(dir);
        Ok(())
    }

    /// Returns the replica sets' names, with `None` for a set that lacks quorum or is being
    /// removed.
    pub fn names(&self, graph: &Graph) -> Vec<Option<String>> {
        let is_usable =
            |i: usize| graph.sets[i].ready().is_ok() && !graph.volume.is_decommissioned(i);
        (0..graph.sets.len()).map(|i| is_usable(i).then(|| graph.name(i))).collect()
    }

    /// Returns a directory's path from the volume's root.
    pub fn path(&self, graph: &Graph, dir: Gfid) -> Result<Vec<u8>, i32> {
        if dir == Gfid::ROOT {
            return Ok(b"/".to_vec());
        }
        let mut errno = libc::ENOENT;
        for set in &graph.sets {
            match set.tell(dir, &Fop::Path { gfid: dir }).and_then(Reply::bytes) {
                Ok(path) => return Ok(path.to_vec()),
                Err(libc::ENOENT) => {}
                Err(other) => errno = other,
            }
        }
        Err(errno)
    }

    /// Returns the replica set that a name hashes to.
    ///
    /// # Errors
    /// ENOTCONN if that replica set is down.
    pub fn hashed(&self, graph: &Graph, dir: Gfid, name: &[u8]) -> Result<usize, i32> {
        self.routing(graph, dir)?.find(hash::of_name(name)).ok_or(libc::ENOTCONN)
    }
}

/// Returns a link-to file for `gfid` that points to the replica set `place`.
pub(super) fn link_to(graph: &Graph, gfid: Gfid, place: usize) -> Node {
    let xattrs = vec![(LINKTO.into(), format!("{}\0", graph.name(place)).into())];
    let (target, time) = (Bytes::new(), graph.sets[place].wire.now());
    Node { gfid, mode: LINKTO_MODE, uid: 0, gid: 0, rdev: 0, target, time, xattrs }
}

/// Creates a link-to file on the replica set `hashed` for a file on the set `place`. An existing
/// entry with that name is left alone.
pub(super) fn point(
    graph: &Graph,
    hashed: usize,
    (dir, name): (Gfid, &Bytes),
    gfid: Gfid,
    place: usize,
) -> Result<(), i32> {
    match graph.sets[hashed].make(dir, name, link_to(graph, gfid, place)) {
        Ok(_) | Err(libc::EEXIST) => Ok(()),
        Err(errno) => Err(errno),
    }
}
