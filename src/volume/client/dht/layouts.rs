//! Where names belong: layouts, paths, link-to files.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::{Files, Graph};
use crate::volume::client::afr::Set;
use crate::volume::gfid::Gfid;
use crate::volume::hash;
use crate::volume::layout::{Layout, Range};
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Node, Reply};
use crate::volume::xattr::{DHT, LINKTO};

/// How often, and after how long again, ranges are read that somebody is just writing.
const DEALS: usize = 20;
const DEAL: Duration = Duration::from_millis(10);

/// Mode of a link-to file: `---------T`.
pub const LINKTO_MODE: u32 = libc::S_IFREG | 0o1000;

impl Files {
    pub fn layout(&self, graph: &Graph, dir: Gfid) -> Result<Arc<Layout>, i32> {
        if let Some(layout) = self.known().layouts.get(&dir) {
            return Ok(layout.clone());
        }
        let range =
            |f: &Result<Inode, i32>| f.as_ref().ok().and_then(|f| Range::decode(f.dht.as_ref()?));
        let mut found: Vec<Result<Inode, i32>> = vec![];
        for turn in 0..DEALS {
            found = graph.sets.iter().map(|set| set.stat(dir)).collect();
            let ranges: Vec<_> = found.iter().map(range).collect();
            let begun = ranges.iter().flatten().any(|r| !r.is_empty());
            if turn + 1 == DEALS
                || !begun
                || found.iter().any(Result::is_err)
                || Layout(ranges).is_whole()
            {
                break;
            }
            // Somebody deals the ranges out anew, set by set.
            std::thread::sleep(DEAL);
        }
        let errno = || found.iter().find_map(|f| f.as_ref().err()).copied().unwrap_or(libc::ENOENT);
        if found.iter().all(Result::is_err) {
            return Err(errno());
        }
        let mut layout = Layout(found.iter().map(range).collect());
        let lacking = found.iter().any(|f| matches!(f, Err(libc::ENOENT)));
        if (!layout.is_whole() || lacking)
            && found.iter().all(|f| !matches!(f, Err(libc::ENOTCONN)))
        {
            layout = self.mend(graph, dir, &found, &layout)?;
        }
        let layout = Arc::new(layout);
        if found.iter().all(Result::is_ok) && layout.is_whole() {
            self.known().layouts.insert(dir, layout.clone());
        }
        Ok(layout)
    }

    /// Sees to it that the root has its ranges.
    pub fn prepare(&self) -> Result<(), i32> {
        let graph = self.graph();
        if graph.sets.len() > 1 {
            return self.layout(&graph, Gfid::ROOT).map(drop);
        }
        let Some(set) = graph.sets.first() else { return Ok(()) };
        if set.stat(Gfid::ROOT)?.dht.is_some() {
            return Ok(());
        }
        let whole = Range { commit: 1, start: 0, stop: u32::MAX };
        self.write_layout(&graph, Gfid::ROOT, &Layout(vec![Some(whole)]))
    }

    /// A directory without a whole layout (a fresh root, or one that a new set does not have yet) is given one.
    fn mend(
        &self,
        graph: &Graph,
        dir: Gfid,
        found: &[Result<Inode, i32>],
        old: &Layout,
    ) -> Result<Layout, i32> {
        let path = self.path(graph, dir)?;
        self.mend_missing(graph, dir, found)?;
        let has_some = old.0.iter().flatten().any(|r| !r.is_empty());
        if has_some {
            return Ok(old.clone());
        }
        let commit = if dir == Gfid::ROOT { 1 } else { 0 };
        let layout = Layout::assign(&path, commit, &self.names(graph));
        self.write_layout(graph, dir, &layout)?;
        Ok(layout)
    }

    /// Makes a directory on the sets that lack it.
    fn mend_missing(
        &self,
        graph: &Graph,
        dir: Gfid,
        found: &[Result<Inode, i32>],
    ) -> Result<(), i32> {
        let Some(there) = found.iter().flatten().next() else { return Err(libc::ENOENT) };
        let missing: Vec<usize> =
            (0..found.len()).filter(|i| matches!(found[*i], Err(libc::ENOENT))).collect();
        if missing.is_empty() || dir == Gfid::ROOT {
            return Ok(());
        }
        let path = self.path(graph, dir)?;
        let at = path.iter().rposition(|b| *b == b'/').unwrap_or_default();
        let name = Bytes::copy_from_slice(&path[at + 1..]);
        let parent = self.resolve(graph, &path[..at])?;
        // What is above it may be missing there too.
        self.layout(graph, parent)?;
        let xattrs =
            self.tell(dir, &Fop::Xattrs { gfid: dir, internal: false }).and_then(Reply::xattrs);
        let node = there.iatt.node(dir, Bytes::new(), xattrs.unwrap_or_default());
        for i in missing {
            match graph.sets[i].make(parent, &name, node.clone()) {
                Ok(_) | Err(libc::EEXIST) => {}
                Err(errno) => return Err(errno),
            }
        }
        Ok(())
    }

    /// Gives a directory the mode, owner and attributes of its last change on the sets that missed it.
    pub(super) fn level(&self, graph: &Graph, dir: Gfid) -> Result<(), i32> {
        let seen: Vec<Option<Iatt>> =
            graph.sets.iter().map(|set| set.stat(dir).ok().map(|f| f.iatt)).collect();
        let last = (0..seen.len())
            .filter(|i| seen[*i].is_some())
            .max_by_key(|i| seen[*i].map(|iatt| iatt.ctime));
        let (last, right) = last.and_then(|i| Some((i, seen[i]?))).ok_or(libc::ENOENT)?;
        let xattrs =
            graph.sets[last].tell(dir, &Fop::Xattrs { gfid: dir, internal: false })?.xattrs()?;
        let rights = |iatt: &Iatt| (iatt.mode, iatt.uid, iatt.gid);
        let change = Change {
            mode: Some(right.mode & 0o7777),
            uid: Some(right.uid),
            gid: Some(right.gid),
            ..Change::default()
        };
        let stale = (0..seen.len())
            .filter(|i| seen[*i].is_some_and(|iatt| rights(&iatt) != rights(&right)));
        for set in stale.map(|i| &graph.sets[i]) {
            set.change_metadata(dir, &Fop::Setattr { gfid: dir, change: change.clone() })?;
            for (key, value) in &xattrs {
                let fop =
                    Fop::Setxattr { gfid: dir, key: key.clone(), value: value.clone(), flags: 0 };
                set.change_metadata(dir, &fop)?;
            }
        }
        Ok(())
    }

    /// The directory at a path, by walking it on whatever set knows it.
    fn resolve(&self, graph: &Graph, path: &[u8]) -> Result<Gfid, i32> {
        let mut dir = Gfid::ROOT;
        for name in path.split(|b| *b == b'/').filter(|n| !n.is_empty()) {
            let name = Bytes::copy_from_slice(name);
            let found = graph
                .sets
                .iter()
                .find_map(|set| set.lookup(dir, &name).ok())
                .ok_or(libc::ENOENT)?;
            dir = found.gfid;
        }
        Ok(dir)
    }

    pub fn write_layout(&self, graph: &Graph, dir: Gfid, layout: &Layout) -> Result<(), i32> {
        for (set, range) in graph.sets.iter().zip(&layout.0) {
            let value = Bytes::copy_from_slice(&range.unwrap_or_default().encode());
            let fop = Fop::Setxattr {
                gfid: dir,
                key: Bytes::from_static(DHT.as_bytes()),
                value,
                flags: 0,
            };
            set.change_metadata(dir, &fop)?;
        }
        self.known().layouts.remove(&dir);
        Ok(())
    }

    /// The sets' names; `None`: too few of its bricks are there.
    pub fn names(&self, graph: &Graph) -> Vec<Option<String>> {
        graph
            .sets
            .iter()
            .enumerate()
            .map(|(i, set)| set.ready().is_ok().then(|| graph.name(i)))
            .collect()
    }

    pub fn path(&self, graph: &Graph, dir: Gfid) -> Result<Vec<u8>, i32> {
        if dir == Gfid::ROOT {
            return Ok(b"/".to_vec());
        }
        if let Some(path) = self.known().paths.get(&dir) {
            return Ok(path.clone());
        }
        let mut errno = libc::ENOENT;
        for set in &graph.sets {
            match set.tell(dir, &Fop::Path { gfid: dir }).and_then(Reply::bytes) {
                Ok(path) => {
                    self.known().paths.insert(dir, path.to_vec());
                    return Ok(path.to_vec());
                }
                Err(e) => errno = e,
            }
        }
        Err(errno)
    }

    /// The set that a name of a directory belongs to.
    ///
    /// # Errors
    /// ENOTCONN if its range is on a set that is away; EIO if the layout has a hole.
    pub fn hashed(&self, graph: &Graph, dir: Gfid, name: &[u8]) -> Result<usize, i32> {
        if graph.sets.len() == 1 {
            return Ok(0);
        }
        let layout = self.layout(graph, dir)?;
        layout.find(hash::of_name(name)).ok_or(libc::ENOTCONN)
    }

    /// Puts a link-to file for `gfid`, which is on `place`, under a name on the set that the name belongs to; what has the
    /// name already stays.
    pub(super) fn point(
        &self,
        graph: &Graph,
        at: usize,
        (dir, name): (Gfid, &Bytes),
        gfid: Gfid,
        place: usize,
    ) -> Result<(), i32> {
        let target = format!("{}\0", graph.name(place));
        let set: &Set = &graph.sets[at];
        let node = Node {
            gfid,
            mode: LINKTO_MODE,
            uid: 0,
            gid: 0,
            rdev: 0,
            target: Bytes::new(),
            time: set.wire.now(),
            xattrs: vec![(Bytes::from_static(LINKTO.as_bytes()), target.into())],
        };
        match set.make(dir, name, node) {
            Ok(_) | Err(libc::EEXIST) => Ok(()),
            Err(errno) => Err(errno),
        }
    }
}
