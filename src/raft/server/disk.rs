//! Stable storage: currentTerm, votedFor, the log and a snapshot, in one file.
//!
//! The file is a log of its own: first all that a node must not forget, then each change of it ([`Persist`]), in records with a
//! length and a checksum. A write is one record and one fsync. If the power fails meanwhile, the last record may not be whole: then it
//! was never there, for nothing was promised on it. Each start and each snapshot begins the file anew.
//!
//! A thread of its own writes, so that the node's loop can go on reading its sockets during an fsync.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};

use nix::fcntl::{Flock, FlockArg};
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;
use xxhash_rust::xxh64::xxh64;

use crate::raft::effects::{HardState, Persist};
use crate::raft::event::NodeName;
use crate::raft::log::Snapshot;
use crate::raft::message::Entry;

/// The file in the data directory.
const FILE: &str = "raft.wal";
/// Before a record stand its length and its checksum, eight bytes each.
const HEAD: usize = 16;
/// So many zeros are written ahead at a time: where a file need not grow, an fsync has half the work.
const ROOM: usize = 1 << 18;

/// Why stable storage failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{} is in use; does this node run already?", .0.display())]
    InUse(PathBuf),
    #[error("{} has no log of a node", .0.display())]
    Missing(PathBuf),
    #[error("{} belongs to node {owner}; give this node a directory of its own", .path.display())]
    NotOurs { path: PathBuf, owner: NodeName },
    #[error("the log in {}: {source}", .path.display())]
    Storage { path: PathBuf, source: io::Error },
    #[error("the log in {} is damaged, or was written by another version; remove that folder to begin anew", .0.display())]
    Damaged(PathBuf),
}

/// All that a node must not forget.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    /// Whose it is.
    pub name: NodeName,
    /// How many times the node has started, this time included.
    pub life: u64,
    pub hard_state: HardState,
    pub snapshot: Option<Snapshot>,
    pub entries: Vec<Entry>,
}

impl Saved {
    fn apply(&mut self, persist: Persist) {
        self.hard_state = persist.hard_state.unwrap_or(std::mem::take(&mut self.hard_state));
        if let Some(snapshot) = persist.snapshot {
            self.entries
                .drain(..self.entries.partition_point(|entry| entry.index <= snapshot.index));
            self.snapshot = Some(snapshot);
        }
        if let Some((from, entries)) = persist.log {
            self.entries.truncate(self.entries.partition_point(|entry| entry.index < from));
            self.entries.extend(entries);
        }
    }
}

type Job = (Persist, oneshot::Sender<Result<(), Error>>);

/// The thread that writes.
pub struct Disk {
    jobs: Sender<Job>,
    thread: std::thread::JoinHandle<()>,
}

impl Disk {
    /// Opens the storage of node `name` in a directory, or makes it; counts one more life.
    pub fn open(path: &Path, name: &str) -> Result<(Self, Saved), Error> {
        let (log, saved) = Log::open(path, name)?;
        let (jobs, waiting) = channel();
        let thread =
            std::thread::Builder::new().name("disk".into()).spawn(move || write_all(log, &waiting));
        Ok((Self { jobs, thread: thread.map_err(|e| storage(path, e))? }, saved))
    }

    /// Reads what a node has on its disk.
    pub fn read(path: &Path) -> Result<Saved, Error> {
        read(path)?.ok_or_else(|| Error::Missing(path.into()))
    }

    /// Ends when all is written.
    pub fn close(self) {
        drop(self.jobs);
        let _ = self.thread.join();
    }

    /// Writes, and comes back when it is durable.
    ///
    /// # Errors
    /// See [`Error`]. Then nothing that depends on it may be done.
    pub async fn save(&self, persist: Persist) -> Result<(), Error> {
        let (done, wait) = oneshot::channel();
        self.jobs.send((persist, done)).expect("the disk's thread lives as long as the disk");
        wait.await.expect("the disk's thread answers")
    }
}

fn write_all(mut log: Log, waiting: &Receiver<Job>) {
    while let Ok((persist, done)) = waiting.recv() {
        let _ = done.send(log.write(&persist));
    }
}

/// The file, open behind its last record.
struct Log {
    path: PathBuf,
    file: File,
    end: usize,
    /// Where the zeros that were written ahead end.
    room: usize,
    /// On the directory.
    _lock: Flock<File>,
}

impl Log {
    fn open(path: &Path, name: &str) -> Result<(Self, Saved), Error> {
        let directory = fs::create_dir_all(path)
            .and_then(|()| File::open(path))
            .map_err(|e| storage(path, e))?;
        let lock = Flock::lock(directory, FlockArg::LockExclusiveNonblock)
            .map_err(|_| Error::InUse(path.into()))?;
        let mut saved = read(path)?.unwrap_or_default();
        if !saved.name.is_empty() && saved.name != name {
            return Err(Error::NotOurs { path: path.into(), owner: saved.name });
        }
        saved.name = name.into();
        saved.life += 1;
        let (file, end) = begin(path, &saved).map_err(|e| storage(path, e))?;
        Ok((Self { path: path.into(), file, end, room: end, _lock: lock }, saved))
    }

    fn write(&mut self, persist: &Persist) -> Result<(), Error> {
        let mut written = self.append(persist);
        if persist.snapshot.is_some() && written.is_ok() {
            written = begin(&self.path, &Disk::read(&self.path)?).map(|(file, end)| {
                (self.file, self.end, self.room) = (file, end, end);
            });
        }
        written.map_err(|e| storage(&self.path, e))
    }

    fn append(&mut self, persist: &Persist) -> io::Result<()> {
        let mut bytes = record(persist);
        let end = self.end + bytes.len();
        if end > self.room {
            bytes.resize(bytes.len() + ROOM, 0);
            self.room = end + ROOM;
        }
        self.file.write_all_at(&bytes, self.end as u64)?;
        self.end = end;
        self.file.sync_data()
    }
}

/// Begins the file anew, in one step: after a crash the old one is there, or the new one.
fn begin(path: &Path, saved: &Saved) -> io::Result<(File, usize)> {
    let (bytes, new) = (record(saved), path.join("new"));
    let file = File::create(&new)?;
    file.write_all_at(&bytes, 0)?;
    file.sync_all()?;
    fs::rename(&new, path.join(FILE))?;
    File::open(path)?.sync_all()?;
    Ok((file, bytes.len()))
}

/// What a directory has, if a node was ever there.
fn read(path: &Path) -> Result<Option<Saved>, Error> {
    match fs::read(path.join(FILE)) {
        Ok(bytes) => all_of(&bytes).map(Some).ok_or_else(|| Error::Damaged(path.into())),
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(None),
        Err(e) => Err(storage(path, e)),
    }
}

/// What the records come to. A write that was cut short is the last one: whole records behind it mean that the file was damaged.
fn all_of(bytes: &[u8]) -> Option<Saved> {
    let (first, mut rest) = split(bytes);
    let mut saved: Saved = postcard::from_bytes(first?).ok()?;
    while let (Some(record), behind) = split(rest) {
        saved.apply(postcard::from_bytes(record).ok()?);
        rest = behind;
    }
    split(split(rest).1).0.is_none().then_some(saved)
}

/// A record as it is written.
fn record(value: &impl Serialize) -> Vec<u8> {
    let mut bytes = postcard::to_extend(value, vec![0; HEAD]).expect("our own types always encode");
    let (length, sum) = ((bytes.len() - HEAD) as u64, xxh64(&bytes[HEAD..], 0));
    bytes[..8].copy_from_slice(&length.to_le_bytes());
    bytes[8..HEAD].copy_from_slice(&sum.to_le_bytes());
    bytes
}

/// The first record, if it is whole, and what stands behind it.
fn split(bytes: &[u8]) -> (Option<&[u8]>, &[u8]) {
    let Some((head, rest)) = bytes.split_first_chunk::<HEAD>() else { return (None, &[]) };
    let number = |at: usize| u64::from_le_bytes(std::array::from_fn(|i| head[at + i]));
    let Some((body, behind)) = rest.split_at_checked(number(0) as usize) else {
        return (None, &[]);
    };
    ((xxh64(body, 0) == number(8)).then_some(body), behind)
}

fn storage(path: &Path, source: io::Error) -> Error {
    Error::Storage { path: path.into(), source }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::event::Index;
    use crate::raft::message::Payload;
    use crate::raft::random::Chance;

    fn entry(index: Index, term: u64) -> Entry {
        Entry { index, term, payload: Payload::Noop }
    }

    /// The log on disk holds exactly what a persist says: conflicting entries go, those behind a snapshot stay.
    #[test]
    fn a_persist_replaces_what_it_names() {
        let directory = tempfile::tempdir().expect("a directory");
        let (mut log, _) = Log::open(directory.path(), "n1").expect("a new one");
        let mut terms = |entries, snapshot| {
            log.write(&Persist { hard_state: None, snapshot, log: entries }).expect("written");
            let saved = Disk::read(directory.path()).expect("readable");
            saved.entries.iter().map(|entry| entry.term).collect::<Vec<_>>()
        };
        assert_eq!(
            terms(Some((1, vec![entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 2)])), None),
            [1, 1, 1, 2]
        );
        assert_eq!(terms(Some((3, vec![entry(3, 3)])), None), [1, 1, 3]);
        assert_eq!(terms(None, Some(Snapshot { index: 2, term: 1, data: "s".into() })), [3]);
        assert_eq!(
            terms(Some((6, Vec::new())), Some(Snapshot { index: 5, term: 4, data: "t".into() })),
            [0; 0]
        );
        assert_eq!(
            terms(Some((6, vec![entry(6, 5)])), None),
            [5],
            "the file that was begun anew is written on"
        );
    }

    /// A directory is one node's, and one process's at a time.
    #[test]
    fn a_directory_belongs_to_one_node() {
        let directory = tempfile::tempdir().expect("a directory");
        let (disk, saved) = Disk::open(directory.path(), "n1").expect("a new one");
        assert_eq!(saved.life, 1);
        assert!(matches!(Disk::open(directory.path(), "n1"), Err(Error::InUse(_))));
        assert!(matches!(Disk::read(&directory.path().join("other")), Err(Error::Missing(_))));
        disk.close();
        assert!(
            matches!(Disk::open(directory.path(), "n2"), Err(Error::NotOurs { owner, .. }) if owner == "n1")
        );
        let (disk, saved) = Disk::open(directory.path(), "n1").expect("it is free");
        assert_eq!((saved.life, &saved.name[..]), (2, "n1"));
        disk.close();
        fs::write(directory.path().join(FILE), "no log").expect("written");
        assert!(matches!(Disk::open(directory.path(), "n1"), Err(Error::Damaged(_))));
    }

    /// Something that a node may want written next.
    fn change(chance: &mut Chance, saved: &Saved, term: u64) -> Persist {
        let last = saved.entries.len() as Index;
        let from = chance.between(1, last + 1);
        let entries =
            (from..from + chance.between(0, 100)).map(|index| entry(index, term)).collect();
        let voted_for = (chance.between(0, 1) == 1).then(|| "n2".to_owned());
        Persist {
            hard_state: Some(HardState { current_term: term, voted_for }),
            snapshot: None,
            log: Some((from, entries)),
        }
    }

    /// The power fails while something is written: each sector of the disk is as before, or as it was to become. Then the write is there
    /// as a whole, or not at all; and what was damaged later is not taken for such an end.
    #[test]
    fn a_write_is_whole_or_not_at_all() {
        let directory = tempfile::tempdir().expect("a directory");
        let (mut log, _) = Log::open(directory.path(), "n1").expect("a new one");
        let (mut chance, mut kept, mut lost) = (Chance::new(7), 0, 0);
        let bytes = || fs::read(directory.path().join(FILE)).expect("it is there");
        for term in 1..100 {
            let (before, begins) = (bytes(), log.end);
            let old = all_of(&before).expect("readable");
            log.append(&change(&mut chance, &old, term)).expect("written");
            let after = bytes();
            let new = all_of(&after).expect("readable");
            let mut torn = after.clone();
            for (sector, was) in
                torn.chunks_mut(512).zip(before.chunks(512).chain(std::iter::repeat(&[0; 512][..])))
            {
                if chance.between(0, 2) == 0 {
                    let was = was.iter().copied().chain(std::iter::repeat(0));
                    sector.iter_mut().zip(was).for_each(|(byte, was)| *byte = was);
                }
            }
            let found = all_of(&torn).expect("what was written before is there");
            assert!(found == old || found == new, "term {term}: {found:?}");
            *if found == new { &mut kept } else { &mut lost } += 1;
            let mut damaged = after.clone();
            damaged[begins - 1] ^= 1;
            assert_eq!(all_of(&damaged), None, "term {term}: a record before the last is damaged");
        }
        assert!(kept > 10 && lost > 10, "the power fails early and late: {kept}, {lost}");
    }
}
