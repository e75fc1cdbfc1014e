//! The rebalance worker, which serves `volume rebalance` and `volume remove-brick`.
//!
//! One worker per server walks the tree. In each directory it reassigns the hash ranges, which is
//! all that [`DefragMode::FixLayout`] does. The worker then migrates the files on its own replica
//! sets whose names now hash to a different set. A replica set belongs to the worker on the server
//! that has the set's first brick.
//!
//! A migration needs all bricks of both replica sets to be up, and is postponed otherwise. The walk
//! is repeated until no postponed files remain. A worker keeps no state, and can be killed and
//! restarted at any time.
//!
//! A rebalance skips files with several hard links, and files whose target is short of space.
//! `remove-brick` moves these files too. Unlike in GlusterFS, writes to a file wait while it is
//! being copied, and the file does not show the `+S+T` mode bits.

use std::collections::HashSet;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::dht::{Files, Graph};
use super::session::{Session, is_on};
use super::volfile_server::{ANSWERS, Manager, Source};
use super::{processes, scrub};
use crate::volume::VolumeEvent;
use crate::volume::gfid::Gfid;
use crate::volume::handshake::{Defrag, DefragMode, DefragState};
use crate::volume::hash;
use crate::volume::layout::Layout;
use crate::volume::rpc::{Fop, Inode};
use crate::world::What;

/// The pause between two walks.
const PAUSE: Duration = Duration::from_millis(500);
/// The worker fails after this long without migrating any of the postponed files.
const GIVE_UP: Duration = Duration::from_secs(30);

/// Runs one server's worker to its end.
pub fn run(source: &Source, machine: &str, volume_id: &str, mode: DefragMode) -> io::Result<()> {
    let (volume, _glusterd) = processes::obtain_one(source, machine, volume_id)?;
    let name = format!("{machine}/rebalance");
    let identity = ("rebalance", "client", name.as_str());
    let session = processes::start(volume, source, machine, identity, |_, _| {})?;
    session.wait_ready(Duration::from_secs(10));
    let mut mover = Mover::new(session, machine, mode, matches!(source, Source::Managers(_)));
    let outcome = mover.walk();
    let is_complete =
        outcome.is_ok() && (mode != DefragMode::RemoveBrick || mover.progress.failures == 0);
    mover.progress.state = if is_complete { DefragState::Completed } else { DefragState::Failed };
    mover.report_progress(true);
    mover.session.reporter.flush(PAUSE);
    mover.session.end();
    if is_complete { Ok(()) } else { Err(io::Error::other("some files could not be migrated")) }
}

/// A worker and its progress.
pub struct Mover {
    session: Arc<Session>,
    machine: String,
    mode: DefragMode,
    progress: Defrag,
    started: Instant,
    reported: Option<Instant>,
    /// Whether to report progress to glusterd, and the connection for it.
    reports: bool,
    glusterd: Option<Manager>,
}

impl Mover {
    /// Creates a worker. If `tells` is true, the worker reports its progress to this server's
    /// glusterd.
    pub fn new(session: Arc<Session>, machine: &str, mode: DefragMode, tells: bool) -> Self {
        let volume = session.files.graph().volume.name.clone();
        let progress = Defrag { volume, state: DefragState::InProgress, ..Defrag::default() };
        let (started, machine) = (Instant::now(), machine.into());
        Self {
            session,
            machine,
            mode,
            progress,
            started,
            reported: None,
            reports: tells,
            glusterd: None,
        }
    }

    /// Walks the tree until nothing is postponed. Fails if the walks stop making progress.
    pub fn walk(&mut self) -> Result<(), i32> {
        let (session, mut last_progress) = (self.session.clone(), Instant::now());
        loop {
            let graph = session.files.graph();
            let own = graph.volume.sets().map(|bricks| is_on(&bricks[0], &self.machine)).collect();
            let migrated = self.progress.files;
            (self.progress.scanned, self.progress.failures, self.progress.skipped) = (0, 0, 0);
            let walk = Walk { files: &session.files, graph: &graph, mode: self.mode, own };
            let outcome = walk.run(&mut |event| self.record(&graph, event));
            if self.progress.files > migrated {
                last_progress = Instant::now();
            }
            match outcome {
                Ok(()) => return Ok(()),
                Err(errno) if last_progress.elapsed() >= GIVE_UP => return Err(errno),
                Err(_) => std::thread::sleep(PAUSE),
            }
        }
    }

    fn record(&mut self, graph: &Graph, event: Event) {
        let path = |(dir, name): (Gfid, &Bytes)| {
            let dir = self
                .session
                .files
                .path(graph, dir)
                .unwrap_or_else(|_| format!("<gfid:{dir}>").into());
            let dir = String::from_utf8_lossy(&dir);
            format!("{}/{}", dir.trim_end_matches('/'), String::from_utf8_lossy(name))
        };
        let volume = &graph.volume.name;
        match event {
            Event::Scanned => self.progress.scanned += 1,
            Event::Skipped => self.progress.skipped += 1,
            Event::Migrated { at, from, to, bytes } => {
                self.progress.files += 1;
                self.progress.size += bytes;
                if self.session.reporter.is_watched() {
                    let (volume, path, from, to) =
                        (volume.clone(), path(at), graph.name(from), graph.name(to));
                    self.session.reporter.report(
                        None,
                        What::Volume(VolumeEvent::Moved { volume, path, from, to, bytes }),
                    );
                }
            }
            Event::Failed { at, errno } => {
                self.progress.failures += u64::from(!is_transient(errno));
                let verb = if is_transient(errno) { "postponed" } else { "cannot migrate" };
                eprintln!(
                    "{volume}-dht: {verb} {}: {}",
                    path(at),
                    io::Error::from_raw_os_error(errno)
                );
            }
            Event::SetAside { at } => {
                eprintln!("{volume}-dht: kept the older of two files with one name as {}", path(at))
            }
        }
        self.report_progress(false);
    }

    /// Reports to glusterd, at most once a second unless this is the final report.
    fn report_progress(&mut self, is_final: bool) {
        let is_due =
            is_final || self.reported.is_none_or(|time| time.elapsed() >= Duration::from_secs(1));
        if !self.reports || !is_due {
            return;
        }
        self.reported = Some(Instant::now());
        self.progress.seconds = self.started.elapsed().as_secs();
        // The first attempt may fail because glusterd has restarted since the last report.
        for _ in 0..2 {
            let glusterd =
                self.glusterd.take().or_else(|| Manager::dial(&self.machine, &self.machine).ok());
            self.glusterd = glusterd.and_then(|mut glusterd| {
                glusterd.ask(&self.progress, ANSWERS).ok().map(|()| glusterd)
            });
            if self.glusterd.is_some() {
                return;
            }
        }
    }
}

/// Something that happened during a walk. `at` is a directory and a name in it.
pub(super) enum Event<'a> {
    Scanned,
    Skipped,
    Migrated { at: (Gfid, &'a Bytes), from: usize, to: usize, bytes: u64 },
    Failed { at: (Gfid, &'a Bytes), errno: i32 },
    SetAside { at: (Gfid, &'a Bytes) },
}

fn is_transient(errno: i32) -> bool {
    matches!(errno, libc::EAGAIN | libc::ENOTCONN | libc::ESTALE)
}

/// One walk of the whole tree.
pub(super) struct Walk<'a> {
    pub files: &'a Files,
    pub graph: &'a Graph,
    pub mode: DefragMode,
    /// Whether this worker migrates the files of each replica set.
    pub own: Vec<bool>,
}

impl Walk<'_> {
    /// Walks the tree. Fails if something was postponed, so that another walk is needed.
    pub fn run(&self, record: &mut dyn FnMut(Event)) -> Result<(), i32> {
        let (mut postponed, mut has_failures) = (None, false);
        let mut record = |event: Event| {
            match event {
                Event::Failed { errno, .. } if is_transient(errno) => postponed = Some(errno),
                Event::Failed { .. } => has_failures = true,
                _ => {}
            }
            record(event);
        };
        let mut dirs = vec![Gfid::ROOT];
        while let Some(dir) = dirs.pop() {
            match self.directory(dir, &mut dirs, &mut record) {
                Ok(()) => {}
                // The directory was removed in the meantime.
                Err(libc::ENOENT) if dir != Gfid::ROOT => {}
                Err(errno) => record(Event::Failed { at: (dir, &Bytes::new()), errno }),
            }
        }
        match postponed {
            Some(errno) => Err(errno),
            None if self.mode == DefragMode::RemoveBrick && !has_failures => self.check_emptied(),
            None => Ok(()),
        }
    }

    /// Returns true if the files of this replica set are migrated, by this worker or by another.
    fn is_source(&self, set: usize) -> bool {
        self.mode != DefragMode::RemoveBrick || self.graph.volume.is_decommissioned(set)
    }

    /// Fails with EAGAIN if a file remains on a replica set that is being removed. This check lists
    /// the bricks' files by gfid, because a tree walk misses a file that is renamed into a
    /// directory that the walk has already visited.
    fn check_emptied(&self) -> Result<(), i32> {
        for place in (0..self.graph.sets.len()).filter(|set| self.own[*set] && self.is_source(*set))
        {
            let set = &self.graph.sets[place];
            for gfid in scrub::inventory(set, set.shape.all())? {
                match set.stat(gfid) {
                    Ok(link) if link.linkto.is_some() && link.migration.is_none() => {}
                    Err(libc::ENOENT) => {}
                    _ => {
                        // Locating the file finishes or undoes any interrupted migration, which the
                        // tree walk may have missed.
                        let _ = self.files.locate(self.graph, gfid);
                        return Err(libc::EAGAIN);
                    }
                }
            }
        }
        Ok(())
    }

    /// Reassigns a directory's ranges and migrates its files. Its subdirectories go into `dirs`.
    fn directory(
        &self,
        dir: Gfid,
        dirs: &mut Vec<Gfid>,
        record: &mut dyn FnMut(Event),
    ) -> Result<(), i32> {
        let layout = self.files.repair(self.graph, dir, true)?;
        let migrates = self.mode != DefragMode::FixLayout;
        let mut subdirectories = HashSet::new();
        for (place, set) in self.graph.sets.iter().enumerate() {
            for entry in set.readdir(dir, true)? {
                // A file that was created directly on the brick gets its gfid from a lookup.
                let inode = match entry.inode.map_or_else(|| set.lookup(dir, &entry.name), Ok) {
                    Err(libc::ENOENT) => continue,
                    inode => inode?,
                };
                if inode.iatt.is_dir() {
                    dirs.extend(subdirectories.insert(inode.gfid).then_some(inode.gfid));
                } else if migrates && self.own[place] && self.is_source(place) {
                    self.file(place, (dir, &entry.name), &inode, &layout, record);
                }
            }
        }
        if migrates && self.link_remaining(dir, &layout)? {
            self.files.settle_layout(self.graph, dir, &layout)?;
        }
        Ok(())
    }

    /// Creates link-to files for the misplaced files that no worker will migrate. Returns false if
    /// a file still has to be migrated, or if a link-to file could not be created.
    fn link_remaining(&self, dir: Gfid, layout: &Layout) -> Result<bool, i32> {
        for (place, set) in self.graph.sets.iter().enumerate() {
            for entry in set.readdir(dir, true)? {
                let hashed = layout.find(hash::of_name(&entry.name)).unwrap_or(place);
                let is_misplaced = |inode: &Inode| {
                    hashed != place && inode.linkto.is_none() && !inode.iatt.is_dir()
                };
                let Some(inode) = entry.inode.filter(is_misplaced) else { continue };
                if self.is_source(place) && inode.iatt.nlink == 1 {
                    return Ok(false);
                }
                let _ = self.files.lookup(dir, &entry.name);
                if self.graph.sets[hashed].lookup(dir, &entry.name).is_err() {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Migrates a file if it hashes to another replica set, or removes a link-to file that is not
    /// needed.
    fn file(
        &self,
        from: usize,
        at: (Gfid, &Bytes),
        inode: &Inode,
        layout: &Layout,
        record: &mut dyn FnMut(Event),
    ) {
        let (files, graph) = (self.files, self.graph);
        let to = layout.find(hash::of_name(at.1)).filter(|to| *to != from);
        if inode.migration.is_some() {
            let _ = files.lookup(at.0, at.1);
            return record(Event::Failed { at, errno: libc::EAGAIN });
        }
        if inode.linkto.is_some() {
            // A link-to file that stays is harmless.
            let _ = to.map(|_| files.remove_link(graph, from, at, inode.gfid));
            return;
        }
        record(Event::Scanned);
        let Some(to) = to else { return };
        let is_crowding = self.mode == DefragMode::Rebalance && files.would_crowd(graph, from, to);
        if is_crowding || (self.mode != DefragMode::RemoveBrick && inode.iatt.nlink > 1) {
            return record(Event::Skipped);
        }
        match files.migrate(graph, (from, to), at, inode.gfid) {
            Ok(bytes) => record(Event::Migrated { at, from, to, bytes }),
            // The file was removed or renamed in the meantime.
            Err(libc::ENOENT) => {}
            Err(libc::EEXIST) => {
                let errno = self.set_aside((from, to), at, record).err().unwrap_or(libc::EAGAIN);
                record(Event::Failed { at, errno });
            }
            Err(errno) => {
                // Look the file up, which creates it on any replicas that lack it.
                let _ = files.lookup(at.0, at.1);
                record(Event::Failed { at, errno });
            }
        }
    }

    /// Resolves a conflict between two files with the same name on different replica sets, which an
    /// interrupted rename can leave. The file that changed earlier is renamed to `NAME.GFID`.
    fn set_aside(
        &self,
        (from, to): (usize, usize),
        (dir, name): (Gfid, &Bytes),
        record: &mut dyn FnMut(Event),
    ) -> Result<(), i32> {
        let _held = self.files.lock_layout(self.graph, dir)?;
        let find = |place: usize| {
            let set = &self.graph.sets[place];
            set.lookup(dir, name).map(|inode| (set, inode)).map_err(|_| libc::EAGAIN)
        };
        let (first, second) = (find(from)?, find(to)?);
        if first.1.gfid == second.1.gfid || second.1.iatt.is_dir() {
            return Err(libc::EEXIST);
        }
        if !first.1.is_usable() || !second.1.is_usable() {
            return Ok(());
        }
        let (set, older) = std::cmp::min_by_key(first, second, |(_, inode)| inode.iatt.ctime);
        let newname = Bytes::from(
            [&name[..name.len().min(200)], format!(".{}", older.gfid).as_bytes()].concat(),
        );
        let (parent, time) = (dir, set.wire.now());
        let fop = Fop::Rename {
            parent,
            name: name.clone(),
            to: dir,
            newname: newname.clone(),
            keep: false,
            time,
        };
        set.rename((dir, name), (dir, &newname), &fop)?;
        record(Event::SetAside { at: (dir, &newname) });
        Ok(())
    }
}
