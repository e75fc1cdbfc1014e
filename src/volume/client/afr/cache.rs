//! Caches the entries, attributes and small files of busy directories while the client holds the
//! lease (`performance.stat-prefetch` and `performance.quick-read`).
//!
//! A directory is cached as a whole, once it has been listed or has had enough lookups to justify
//! the cost of a listing. The client's own changes update the cache. No other client can change
//! anything while the lease lasts, and the cache is emptied when the lease ends. Cached directories
//! also expire after about a second, so that changes made directly on a brick become visible.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};

use super::Set;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Entry, Fop, Inode, Reply};
use crate::volume::xattr::{self, Time};

/// The minimum number of lookups before a directory is prefetched. A large directory needs more:
/// one lookup for every `BYTES_PER_MISS` bytes of its size.
const MISSES: u64 = 8;
const BYTES_PER_MISS: u64 = 8 << 10;
/// A listing with fewer entries is not worth caching.
const MIN_LISTING: usize = 16;
/// The cache is emptied when it holds more inodes or miss counters than this.
const MAX_INODES: usize = 250_000;
/// The largest file whose data is prefetched.
const SMALL_FILE: u32 = 64 << 10;
/// The limit on file data. It applies both to one directory's prefetch and to the whole cache.
const MAX_DATA: u64 = 32 << 20;
/// The number of files per prefetch request.
const BATCH: usize = 64;

#[derive(Default)]
pub(super) struct Cache {
    /// The number of changes that have started. The field `ended` counts those that have ended.
    started: AtomicU64,
    ended: AtomicU64,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    lease: Option<u64>,
    dirs: HashMap<Gfid, Dir>,
    /// Each cached inode, with the gfid of a cached directory. The inode expires when that
    /// directory does.
    inodes: HashMap<Gfid, (Gfid, Inode)>,
    data: HashMap<Gfid, Bytes>,
    /// The number of lookups in each directory that is not cached.
    misses: HashMap<Gfid, u64>,
}

struct Dir {
    /// All entries. The gfid is nil if the brick did not report one.
    names: HashMap<Bytes, Gfid>,
    /// The times in milliseconds between which the directory is valid.
    valid: std::ops::Range<i64>,
    /// The number of further reads of small files after which the directory's small files are
    /// prefetched.
    reads_left: Option<u64>,
}

fn millis(time: Time) -> i64 {
    time.sec * 1000 + i64::from(time.nsec / 1_000_000)
}

fn is_small(inode: &Inode) -> bool {
    inode.iatt.is_file() && (1..=u64::from(SMALL_FILE)).contains(&inode.iatt.size)
}

impl State {
    fn dir(&mut self, gfid: Gfid, now: i64) -> Option<&mut Dir> {
        if !self.dirs.get(&gfid)?.valid.contains(&now) {
            self.evict(gfid);
        }
        self.dirs.get_mut(&gfid)
    }

    fn evict(&mut self, dir: Gfid) {
        let names = self.dirs.remove(&dir).into_iter().flat_map(|dir| dir.names.into_values());
        names.chain([dir]).for_each(|gfid| self.forget(gfid));
    }

    fn forget(&mut self, gfid: Gfid) {
        self.inodes.remove(&gfid);
        self.data.remove(&gfid);
    }

    fn inode(&mut self, gfid: Gfid, now: i64) -> Option<&Inode> {
        self.dir(self.inodes.get(&gfid)?.0, now)?;
        self.inodes.get(&gfid).map(|(_, inode)| inode)
    }

    /// Caches an inode if `dir` is cached. A file with several names is never cached, because
    /// removing a name in another directory would change its link count.
    fn insert(&mut self, dir: Gfid, inode: &Inode) {
        let is_simple = inode.blame.is_empty() && (inode.iatt.is_dir() || inode.iatt.nlink == 1);
        self.forget(inode.gfid);
        if is_simple && inode.is_usable() && self.dirs.contains_key(&dir) {
            self.inodes.insert(inode.gfid, (dir, inode.clone()));
        }
    }

    fn add_name(&mut self, parent: Gfid, name: &Bytes, inode: &Inode) {
        self.remove_name(parent, name);
        if let Some(dir) = self.dirs.get_mut(&parent) {
            dir.names.insert(name.clone(), inode.gfid);
        }
        self.insert(parent, inode);
    }

    fn remove_name(&mut self, parent: Gfid, name: &Bytes) {
        if let Some(gfid) = self.dirs.get_mut(&parent).and_then(|dir| dir.names.remove(name)) {
            self.forget(gfid);
        }
    }

    /// Applies this client's own change. `reply` is `None` if it failed.
    fn update(&mut self, fop: &Fop, reply: Option<&Reply>) {
        match (fop, reply) {
            (Fop::Fsync { .. }, Some(_)) => {}
            (Fop::Make { parent, name, node }, Some(Reply::Inode(inode))) => {
                self.add_name(*parent, name, inode);
                match self.inodes.get_mut(parent) {
                    Some((_, dir)) if !inode.iatt.is_dir() && inode.is_usable() => {
                        (dir.iatt.mtime, dir.iatt.ctime) = (node.time, node.time);
                    }
                    _ => self.forget(*parent),
                }
            }
            (Fop::Link { parent, name, .. }, Some(Reply::Inode(inode))) => {
                self.add_name(*parent, name, inode);
                self.forget(*parent);
            }
            (Fop::Rename { parent, name, to, newname, .. }, Some(Reply::Inode(inode)))
                if !inode.iatt.is_dir() && inode.iatt.nlink == 1 =>
            {
                self.remove_name(*parent, name);
                self.add_name(*to, newname, inode);
                self.forget(*parent);
                self.forget(*to);
            }
            (Fop::Setxattr { gfid, key, .. }, Some(_)) if xattr::is_internal(key) => {
                self.forget(*gfid)
            }
            (
                Fop::Unlink { parent: gfid, .. }
                | Fop::Write { gfid, .. }
                | Fop::Truncate { gfid, .. }
                | Fop::Fallocate { gfid, .. }
                | Fop::Setattr { gfid, .. }
                | Fop::Setxattr { gfid, .. }
                | Fop::Removexattr { gfid, .. },
                Some(Reply::Changed(iatt)),
            ) => {
                if let Fop::Unlink { parent, name, .. } = fop {
                    self.remove_name(*parent, name);
                }
                self.data.remove(gfid);
                if let Some((_, inode)) = self.inodes.get_mut(gfid) {
                    inode.iatt = *iatt;
                }
            }
            _ => *self = Self::default(),
        }
    }
}

/// A change in progress. If it is dropped unfinished, the cache is emptied.
pub(crate) struct Change<'a>(&'a Set, bool);

impl Change<'_> {
    pub(super) fn finish(mut self, fop: &Fop, reply: Option<&Reply>) {
        self.0.cache.state.lock().update(fop, reply);
        self.1 = true;
    }
}

impl Drop for Change<'_> {
    fn drop(&mut self) {
        if !self.1 {
            *self.0.cache.state.lock() = State::default();
        }
        self.0.cache.ended.fetch_add(1, SeqCst);
    }
}

/// A request whose answer may be cached if the lease lasts and no change overlaps it.
pub(super) struct Fill<'a> {
    set: &'a Set,
    /// The lease's number and the count of started changes, both recorded before the request was
    /// sent.
    before: Option<(u64, u64)>,
}

impl Fill<'_> {
    fn state(&self) -> Option<MutexGuard<'_, State>> {
        let (lease, started) = self.before?;
        let state = self.set.cache()?;
        (state.lease == Some(lease) && self.set.cache.started.load(SeqCst) == started)
            .then_some(state)
    }

    /// Caches an inode if the directory `dir` is cached. `dir` is the inode's parent or the inode
    /// itself.
    pub fn inode(&self, dir: Gfid, inode: &Inode) {
        if let Some(mut state) = self.state().filter(|state| state.dirs.contains_key(&dir)) {
            state.insert(dir, inode);
        }
    }

    /// Caches a directory. A short listing is cached only if `is_busy` is true.
    pub fn listing(&self, gfid: Gfid, entries: &[Entry], is_busy: bool) {
        let Some(mut state) = self.state() else { return };
        let now = millis(self.set.wire.now());
        if state.inodes.len() > MAX_INODES {
            *state = State { lease: state.lease, ..State::default() };
        }
        let expired = state.dirs.iter().filter(|(_, dir)| !dir.valid.contains(&now));
        let expired: Vec<Gfid> = expired.map(|(gfid, _)| *gfid).collect();
        expired.into_iter().chain([gfid]).for_each(|dir| state.evict(dir));
        if !is_busy && entries.len() < MIN_LISTING {
            return;
        }
        let inodes = || entries.iter().filter_map(|entry| entry.inode.as_ref());
        let bytes: u64 =
            inodes().filter(|inode| is_small(inode)).map(|inode| inode.iatt.size).sum();
        let gfid_of =
            |entry: &Entry| entry.inode.as_ref().map_or_else(Gfid::default, |inode| inode.gfid);
        let dir = Dir {
            names: entries.iter().map(|entry| (entry.name.clone(), gfid_of(entry))).collect(),
            // A large directory stays cached longer, so that the cost of listing it again is spread
            // over more lookups.
            valid: now..now + 1000 + entries.len() as i64,
            reads_left: (bytes <= MAX_DATA).then_some(4 + (bytes >> 20) * 2),
        };
        state.dirs.insert(gfid, dir);
        inodes().for_each(|inode| state.insert(gfid, inode));
    }
}

impl Set {
    /// Returns the cache if there is a lease. The cache is emptied first if the lease was
    /// interrupted.
    fn cache(&self) -> Option<MutexGuard<'_, State>> {
        let mut state = self.cache.state.lock();
        let lease = self.wire.lease().filter(|_| self.tuning.stat_prefetch && !self.is_retired());
        if state.lease != lease {
            *state = State { lease, ..State::default() };
        }
        lease.map(|_| state)
    }

    pub(crate) fn start_change(&self) -> Change<'_> {
        self.cache.started.fetch_add(1, SeqCst);
        Change(self, false)
    }

    pub(super) fn start_fill(&self) -> Fill<'_> {
        let ended = self.cache.ended.load(SeqCst);
        let is_quiet = self.cache.started.load(SeqCst) == ended;
        Fill {
            set: self,
            before: self.wire.lease().filter(|_| is_quiet).map(|lease| (lease, ended)),
        }
    }

    pub(super) fn cached_inode(&self, gfid: Gfid) -> Option<Inode> {
        self.cache()?.inode(gfid, millis(self.wire.now())).cloned()
    }

    /// Answers a lookup from the cache if possible. A miss may prefetch the directory.
    pub(super) fn cached_entry(&self, parent: Gfid, name: &Bytes) -> Option<Result<Inode, i32>> {
        let (mut state, now) = (self.cache()?, millis(self.wire.now()));
        if let Some(dir) = state.dir(parent, now) {
            let Some(gfid) = dir.names.get(name).copied() else { return Some(Err(libc::ENOENT)) };
            return state.inode(gfid, now).cloned().map(Ok);
        }
        if state.misses.len() > MAX_INODES {
            state.misses.clear();
        }
        let misses = state.misses.entry(parent).or_default();
        *misses += 1;
        let misses = *misses;
        drop(state);
        if misses % MISSES == 0 && self.stat(parent).ok()?.iatt.size <= misses * BYTES_PER_MISS {
            self.cache()?.misses.remove(&parent);
            let fill = self.start_fill();
            // Do not list a directory while a change is running, since the result would be dropped.
            fill.before?;
            fill.listing(parent, &self.list(parent, true).ok()?, true);
        }
        None
    }

    /// Answers a read from the cache if possible. A miss may prefetch the directory's small files.
    pub(super) fn cached_data(&self, gfid: Gfid, offset: u64, size: u32) -> Option<Bytes> {
        let (mut state, now) = (self.cache()?, millis(self.wire.now()));
        state.inode(gfid, now).filter(|inode| self.tuning.quick_read && is_small(inode))?;
        if let Some(data) = state.data.get(&gfid).cloned() {
            let start = usize::try_from(offset).ok()?.min(data.len());
            let end = start.saturating_add(size as usize).min(data.len());
            // Drop the data once it has been read to the end, because the kernel's page cache now
            // has it.
            if end == data.len() {
                state.data.remove(&gfid);
            }
            return Some(data.slice(start..end));
        }
        let parent = state.inodes[&gfid].0;
        let dir = state.dir(parent, now)?;
        dir.reads_left = dir.reads_left?.checked_sub(1);
        if dir.reads_left.is_none() {
            let mut files: Vec<Gfid> = dir.names.values().copied().collect();
            files.retain(|file| state.inodes.get(file).is_some_and(|(_, inode)| is_small(inode)));
            files.sort_unstable();
            state.data.clear();
            drop(state);
            self.prefetch(parent, &files);
        }
        None
    }

    fn prefetch(&self, dir: Gfid, files: &[Gfid]) -> Option<()> {
        let mut bytes = 0;
        for batch in files.chunks(BATCH) {
            let fill = self.start_fill();
            fill.before.filter(|_| bytes < MAX_DATA)?;
            let fop = Fop::ReadFiles { gfids: batch.to_vec(), limit: SMALL_FILE };
            let (reply, _) =
                self.ask_one(dir, self.shape.all() - self.shape.arbiters, &fop).ok()?;
            let Reply::Files(contents) = reply else { return None };
            let mut state = fill.state()?;
            for (gfid, data) in batch.iter().zip(contents) {
                if let Some(data) = data.filter(|_| state.inodes.contains_key(gfid)) {
                    bytes += data.len() as u64;
                    state.data.insert(*gfid, data);
                }
            }
        }
        Some(())
    }
}
