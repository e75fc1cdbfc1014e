//! DHT (distributed hash table): presents all replica sets as one directory tree.
//!
//! A directory exists on every replica set, and a file exists on only one. The hash of a name and
//! the layout of its directory select the name's **hashed** replica set. A file can be on another
//! replica set, for example after a rename or a layout change. The hashed replica set then has a
//! **link-to file** under that name: an empty file with mode `---------T` that names the replica
//! set with the data. Link-to files are only hints.
//!
//! Locks are always taken in this order: layout locks, inode locks (in the order of the replica
//! sets), then entry locks.

mod directories;
mod entries;
mod layouts;
mod lookup;
mod migration;
mod space;

pub use layouts::LINKTO_MODE;

use parking_lot::{Mutex, MutexGuard, RwLock};
use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;

use super::afr::Set;
use super::{heal, trace};
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::layout::Layout;
use crate::volume::rpc::{Change, Fop, Iatt, Inode, Reply};

/// The replica sets of one version of a volume.
pub struct Graph {
    pub volume: Volume,
    /// The replica sets, in the volume's order.
    pub sets: Vec<Arc<Set>>,
}

impl Graph {
    /// Returns a replica set's name, as stored in link-to files.
    pub fn name(&self, set: usize) -> String {
        self.volume.subvolume_name(set)
    }

    /// Returns a number that identifies the lease on all bricks, or `None` without one.
    fn lease(&self) -> Option<u64> {
        self.sets.iter().map(|set| set.wire.lease()).sum()
    }

    /// Returns how many times a search must visit all replica sets before it may report that
    /// nothing was found. A single pass can miss a file that is being migrated to a replica set
    /// that the pass has already visited.
    fn sweeps(&self) -> usize {
        if self.sets.len() == 1 || self.lease().is_some() { 1 } else { 2 }
    }
}

/// The file operations of a volume.
pub struct Files {
    graph: RwLock<Arc<Graph>>,
    known: Mutex<Known>,
}

/// Cached file locations and layouts. They become invalid when the graph or the lease changes.
#[derive(Default)]
struct Known {
    /// The graph's address and the lease.
    valid_for: (usize, Option<u64>),
    /// The replica set on which each file was last seen.
    places: HashMap<Gfid, usize>,
    /// The layouts of directories. They are kept only under a lease.
    layouts: HashMap<Gfid, Arc<Layout>>,
    space: Option<space::Survey>,
}

/// The maximum number of entries in each of `places` and `layouts`.
const MAX_KNOWN: usize = 200_000;

/// How many times an operation is tried when its file keeps moving or the volume keeps changing.
const ATTEMPTS: usize = 8;

impl Files {
    pub fn new(graph: Graph) -> Self {
        Self { graph: RwLock::new(Arc::new(graph)), known: Mutex::default() }
    }

    pub fn graph(&self) -> Arc<Graph> {
        self.graph.read().clone()
    }

    /// Switches to a new version of the volume.
    pub fn switch(&self, graph: Graph) {
        let graph = Arc::new(graph);
        let old = std::mem::replace(&mut *self.graph.write(), graph.clone());
        let is_kept = |set: &&Arc<Set>| graph.sets.iter().any(|other| Arc::ptr_eq(set, other));
        old.sets.iter().filter(|set| !is_kept(set)).for_each(|set| set.retire());
        self.forget_all();
    }

    fn is_current(&self, graph: &Graph) -> bool {
        std::ptr::eq(graph, &**self.graph.read())
    }

    /// Runs an operation, and retries it in two cases: after ESTALE, which means that nothing was
    /// changed, and after ENOENT if the volume definition has changed meanwhile.
    fn retrying<T>(&self, act: impl Fn(&Graph) -> Result<T, i32>) -> Result<T, i32> {
        for _ in 1..ATTEMPTS {
            let graph = self.graph();
            match act(&graph) {
                Err(libc::ESTALE) => self.known(&graph).layouts.clear(),
                Err(libc::ENOENT) if !self.is_current(&graph) => {}
                outcome => return outcome,
            }
        }
        act(&self.graph())
    }

    /// Runs a read-only operation, and repeats it if the volume changes meanwhile.
    fn reading<T>(&self, act: impl Fn(&Graph) -> Result<T, i32>) -> Result<T, i32> {
        self.retrying(|graph| {
            let outcome = act(graph);
            if self.is_current(graph) { outcome } else { Err(libc::ESTALE) }
        })
    }

    fn known(&self, graph: &Graph) -> MutexGuard<'_, Known> {
        let mut known = self.known.lock();
        let valid_for = (std::ptr::from_ref(graph).addr(), graph.lease());
        if known.valid_for != valid_for || known.places.len().max(known.layouts.len()) > MAX_KNOWN {
            *known = Known { valid_for, ..Known::default() };
        }
        known
    }

    /// Returns true if this client holds the lease of every brick, so that caches are valid.
    pub fn may_cache(&self) -> bool {
        self.graph().sets.iter().all(|set| set.wire.may_cache())
    }

    pub fn forget_all(&self) {
        *self.known.lock() = Known::default();
    }

    /// Forgets the location and the layout of an inode that was deleted or moved.
    pub fn forget(&self, gfid: Gfid) {
        let mut known = self.known.lock();
        known.places.remove(&gfid);
        known.layouts.remove(&gfid);
    }

    fn remember(&self, graph: &Graph, place: usize, inode: &Inode) {
        if graph.sets.len() > 1 && !inode.iatt.is_dir() {
            self.known(graph).places.insert(inode.gfid, place);
        }
    }

    pub fn stat(&self, gfid: Gfid) -> Result<Inode, i32> {
        self.reading(|graph| {
            let (place, found) = self.locate(graph, gfid)?;
            Ok(if found.iatt.is_dir() {
                directories::merged(graph, place, found).inode
            } else {
                found
            })
        })
    }

    /// Finds the replica set that holds an inode, starting with the set where it was last seen. An
    /// interrupted migration of the inode is finished or undone first.
    pub(super) fn locate(&self, graph: &Graph, gfid: Gfid) -> Result<(usize, Inode), i32> {
        let (count, mut errno) = (graph.sets.len(), libc::ENOENT);
        let first = self.known(graph).places.get(&gfid).copied().unwrap_or(0);
        for place in (0..count * graph.sweeps()).map(|n| (first + n) % count) {
            match graph.sets[place].stat(gfid) {
                Ok(found) if found.is_usable() => {
                    self.remember(graph, place, &found);
                    return Ok((place, found));
                }
                Ok(found) if found.migration.is_some() => {
                    migration::settle(graph, gfid)?;
                    return Err(libc::ESTALE);
                }
                Ok(_) | Err(libc::ENOENT) => {}
                Err(other) => errno = other,
            }
        }
        Err(errno)
    }

    /// Returns the replica set that holds an inode.
    pub fn set_of(&self, gfid: Gfid) -> Result<Arc<Set>, i32> {
        self.reading(|graph| Ok(graph.sets[self.place_of(graph, gfid)?].clone()))
    }

    /// Returns the index of the replica set where an inode was last seen, or searches for it.
    fn place_of(&self, graph: &Graph, gfid: Gfid) -> Result<usize, i32> {
        if graph.sets.len() == 1 {
            return Ok(0);
        }
        if let Some(place) = self.known(graph).places.get(&gfid) {
            return Ok(*place);
        }
        match self.locate(graph, gfid) {
            // The metadata is in split-brain, but the user must still reach the file to resolve it.
            Err(libc::EIO) => {
                let holds =
                    |set: &Arc<Set>| set.any_copy(gfid).is_some_and(|copy| copy.is_usable());
                graph.sets.iter().position(holds).ok_or(libc::EIO)
            }
            found => found.map(|(place, _)| place),
        }
    }

    /// Runs an operation on the replica set that holds an inode, and follows the inode if it has
    /// moved.
    fn on_file<T>(&self, gfid: Gfid, act: impl Fn(&Set) -> Result<T, i32>) -> Result<T, i32> {
        self.retrying(|graph| {
            let set = &graph.sets[self.place_of(graph, gfid)?];
            match act(set) {
                Err(libc::ENOENT | libc::ESTALE) => act(&graph.sets[self.locate(graph, gfid)?.0]),
                Err(libc::EIO) if set.tuning.favorite_child.is_some() => {
                    heal::inode(set, gfid, None).map_or(Err(libc::EIO), |_| act(set))
                }
                outcome => outcome,
            }
        })
    }

    fn name_of(&self, set: &Set) -> String {
        let graph = self.graph();
        let place = graph.sets.iter().position(|other| std::ptr::eq(&**other, set));
        place.map_or(String::new(), |i| graph.name(i))
    }

    pub fn read(&self, gfid: Gfid, offset: u64, size: u32) -> Result<Bytes, i32> {
        self.reading(|_| self.on_file(gfid, |set| set.read(gfid, offset, size)))
    }

    pub fn write(&self, gfid: Gfid, offset: u64, data: &Bytes) -> Result<Iatt, i32> {
        self.on_file(gfid, |set| {
            trace::step("dht", "way-cached", || vec![("subvolume", self.name_of(set))]);
            let time = Some(set.wire.now());
            set.change_data(gfid, &Fop::Write { gfid, offset, time }, data)
        })
    }

    /// Appends to a file. Returns the offset of the data and the new attributes.
    pub fn append(&self, gfid: Gfid, data: &Bytes) -> Result<(u64, Iatt), i32> {
        self.on_file(gfid, |set| set.append(gfid, data))
    }

    pub fn truncate(&self, gfid: Gfid, size: u64) -> Result<Iatt, i32> {
        self.on_file(gfid, |set| {
            let time = Some(set.wire.now());
            set.change_data(gfid, &Fop::Truncate { gfid, size, time }, &Bytes::new())
        })
    }

    /// Performs fallocate(2).
    pub(super) fn fallocate(
        &self,
        gfid: Gfid,
        offset: u64,
        length: u64,
        mode: i32,
    ) -> Result<Iatt, i32> {
        self.on_file(gfid, |set| {
            let fop = Fop::Fallocate { gfid, offset, length, mode, time: set.wire.now() };
            set.change_data(gfid, &fop, &Bytes::new())
        })
    }

    /// Flushes a file to disk.
    pub fn sync(&self, gfid: Gfid, data: bool) -> Result<(), i32> {
        self.on_file(gfid, |set| set.sync(gfid, data))
    }

    /// Sets the mode, owner or timestamps. For a directory, it does so on every replica set.
    pub fn setattr(&self, gfid: Gfid, is_dir: bool, change: &Change) -> Result<Iatt, i32> {
        let fop = Fop::Setattr { gfid, change: change.clone() };
        self.metadata(gfid, is_dir, &fop)?.iatt().ok_or(libc::EIO)
    }

    /// Runs a metadata change. For a directory, success on any one replica set is enough.
    pub fn metadata(&self, gfid: Gfid, is_dir: bool, fop: &Fop) -> Result<Reply, i32> {
        if !is_dir {
            return self.on_file(gfid, |set| set.change_metadata(gfid, fop));
        }
        self.retrying(|graph| {
            let outcomes = graph.sets.iter().map(|set| set.change_metadata(gfid, fop));
            outcomes.fold(Err(libc::ENOENT), Result::or)
        })
    }

    /// Runs a read-only metadata fop on one good replica.
    pub fn tell(&self, gfid: Gfid, fop: &Fop) -> Result<Reply, i32> {
        self.reading(|_| self.on_file(gfid, |set| set.tell(gfid, fop)))
    }

    /// Reports that this client has closed an unlinked file.
    pub fn close(&self, gfid: Gfid) {
        for set in &self.graph().sets {
            set.wire.ask(set.wire.up(), &[Fop::Close { gfid }]);
        }
    }
}
