//! Stable storage: currentTerm, votedFor, the log and a snapshot, in the file `raft.wal`.
//!
//! The file is a write-ahead log. After a header with the format version, its first record is the
//! complete state ([`Saved`]), and each further record is one change ([`Persist`]). Records have a
//! length and a checksum. A write is one record and one fsync. A power failure can leave the last
//! record incomplete. That record is ignored, which is safe because nothing was acknowledged for
//! it. The file is rewritten at every start and after every snapshot.
//!
//! A separate thread does the writing, so the node can read its sockets during an fsync.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};

use nix::fcntl::{Flock, FlockArg};
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;
use xxhash_rust::xxh64::xxh64;

use super::legacy;
use crate::files::stored::FORMAT;
use crate::i18n::Message;
use crate::raft::effects::{HardState, Persist};
use crate::raft::event::NodeName;
use crate::raft::log::Snapshot;
use crate::raft::message::Entry;

/// The file in the data directory.
const FILE: &str = "raft.wal";
/// The file of format version 1, and its name after it has been converted.
const V1_FILE: &str = "raft.redb";
const V1_BACKUP: &str = "raft.redb.migrated";
/// The magic bytes at the start of the file. The next eight bytes hold the format version. A
/// version 2 file has no header and starts with the length of its first record. Read as a length,
/// the magic bytes are far larger than any record, so the two formats cannot be confused.
const MAGIC: &[u8; 8] = b"RAFT-WAL";
/// The size of a record's header: its length and its checksum, eight bytes each.
const HEAD: usize = 16;
/// The file is extended with zeros in steps of this size. An fsync does half the work when the file
/// size does not change.
const PREALLOCATE: usize = 1 << 18;

/// Why stable storage failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    InUse(PathBuf),
    Missing(PathBuf),
    NotOurs {
        path: PathBuf,
        owner: NodeName,
    },
    Storage {
        path: PathBuf,
        source: io::Error,
    },
    Damaged(PathBuf),
    /// The file was written by a later release.
    Newer {
        path: PathBuf,
        found: u64,
    },
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (message, path) = match self {
            Error::InUse(path) => (Message::new("raft-data-in-use"), path),
            Error::Missing(path) => (Message::new("raft-data-missing"), path),
            Error::NotOurs { path, owner } => {
                (Message::new("raft-data-owner").with("owner", owner), path)
            }
            Error::Storage { path, source } => {
                (Message::new("raft-data-io").with("why", source), path)
            }
            Error::Damaged(path) => (Message::new("raft-data-damaged"), path),
            Error::Newer { path, found } => {
                (Message::new("file-newer").with("found", found).with("supported", FORMAT), path)
            }
        };
        message.with("path", path.display()).fmt(f)
    }
}

/// A node's persistent state.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    /// The node that owns this state.
    pub name: NodeName,
    /// How many times the node has started, this time included.
    pub life: u64,
    pub hard_state: HardState,
    pub snapshot: Option<Snapshot>,
    pub entries: Vec<Entry>,
}

impl Saved {
    /// Returns true if the entries follow the snapshot without a gap.
    fn is_contiguous(&self) -> bool {
        let base = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.index);
        self.entries.iter().zip(base + 1..).all(|(entry, index)| entry.index == index)
    }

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

/// A handle to the writer thread.
pub struct Disk {
    jobs: Sender<Job>,
    thread: std::thread::JoinHandle<()>,
}

impl Disk {
    /// Opens or creates the storage of the node `name`, and increments its start count. Storage in
    /// an earlier format is converted.
    pub fn open(path: &Path, name: &str) -> Result<(Self, Saved), Error> {
        let (log, saved) = Log::open(path, name)?;
        let (jobs, waiting) = channel();
        let thread =
            std::thread::Builder::new().name("disk".into()).spawn(move || write_all(log, &waiting));
        Ok((Self { jobs, thread: thread.map_err(|e| storage(path, e))? }, saved))
    }

    /// Reads a node's stored state without changing it.
    pub fn read(path: &Path) -> Result<Saved, Error> {
        read(path)?.ok_or_else(|| Error::Missing(path.into()))
    }

    /// Waits for pending writes and releases the directory.
    pub fn close(self) {
        drop(self.jobs);
        let _ = self.thread.join();
    }

    /// Writes the changes and returns when they are durable.
    ///
    /// # Errors
    /// If the write fails. The caller must then not carry out any effect that depends on it.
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

/// The open file. `end` is the offset after its last record.
struct Log {
    path: PathBuf,
    file: File,
    end: usize,
    /// The end of the preallocated zeros.
    allocated: usize,
    /// An exclusive lock on the directory.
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
        let (file, end) = rewrite(path, &saved).map_err(|e| storage(path, e))?;
        retire_v1(path, &saved)?;
        Ok((Self { path: path.into(), file, end, allocated: end, _lock: lock }, saved))
    }

    fn write(&mut self, persist: &Persist) -> Result<(), Error> {
        let mut written = self.append(persist);
        if persist.snapshot.is_some() && written.is_ok() {
            written = rewrite(&self.path, &Disk::read(&self.path)?).map(|(file, end)| {
                (self.file, self.end, self.allocated) = (file, end, end);
            });
        }
        written.map_err(|e| storage(&self.path, e))
    }

    fn append(&mut self, persist: &Persist) -> io::Result<()> {
        let mut bytes = record(persist);
        let end = self.end + bytes.len();
        if end > self.allocated {
            bytes.resize(bytes.len() + PREALLOCATE, 0);
            self.allocated = end + PREALLOCATE;
        }
        self.file.write_all_at(&bytes, self.end as u64)?;
        self.end = end;
        self.file.sync_data()
    }
}

/// Replaces the file atomically: after a crash, either the old file or the new one is there.
fn rewrite(path: &Path, saved: &Saved) -> io::Result<(File, usize)> {
    let bytes = [&MAGIC[..], &FORMAT.to_le_bytes(), &record(saved)].concat();
    let new = path.join("new");
    let file = File::create(&new)?;
    file.write_all_at(&bytes, 0)?;
    file.sync_all()?;
    fs::rename(&new, path.join(FILE))?;
    File::open(path)?.sync_all()?;
    Ok((file, bytes.len()))
}

/// Reads the stored state. Returns `None` if no node has used the directory.
fn read(path: &Path) -> Result<Option<Saved>, Error> {
    let file = path.join(FILE);
    let bytes = match fs::read(&file) {
        Ok(bytes) => bytes,
        Err(e) if e.kind() == ErrorKind::NotFound => return read_v1(path),
        Err(e) => return Err(storage(path, e)),
    };
    let records = match bytes.strip_prefix(MAGIC).and_then(<[u8]>::split_first_chunk) {
        Some((version, records)) => match u64::from_le_bytes(*version) {
            FORMAT => records,
            found if found > FORMAT => return Err(Error::Newer { path: file, found }),
            _ => return Err(Error::Damaged(file)),
        },
        None => &bytes[..],
    };
    replay(records).filter(Saved::is_contiguous).map(Some).ok_or(Error::Damaged(file))
}

/// Reads the file of format version 1, if there is one.
fn read_v1(path: &Path) -> Result<Option<Saved>, Error> {
    let file = path.join(V1_FILE);
    let opened = match File::open(&file) {
        Err(e) if e.kind() == ErrorKind::NotFound => return Ok(None),
        opened => opened.map_err(|e| storage(path, e))?,
    };
    // A running node that uses format version 1 locks the file, not the directory.
    if let Err(fs::TryLockError::WouldBlock) = opened.try_lock_shared() {
        return Err(Error::InUse(path.into()));
    }
    let bytes = fs::read(&file).map_err(|e| storage(path, e))?;
    let saved = legacy::decode(&bytes).map(|legacy::Contents { name, life, state }| {
        let mut saved = Saved { name, life, ..Saved::default() };
        saved.apply(state);
        saved
    });
    saved.filter(Saved::is_contiguous).map(Some).ok_or(Error::Damaged(file))
}

/// Completes a migration by renaming the version 1 file, once the state `saved` is durably stored
/// in `raft.wal`.
///
/// The two files can hold different states if an earlier release ignored the version 1 file and
/// started a new log in this directory. The node then continues with the new log, and reports that
/// the version 1 file is unused.
fn retire_v1(path: &Path, saved: &Saved) -> Result<(), Error> {
    let old = path.join(V1_FILE);
    let is_same = |v1: &Saved| {
        (&v1.hard_state, &v1.snapshot, &v1.entries)
            == (&saved.hard_state, &saved.snapshot, &saved.entries)
    };
    let notice = match read_v1(path) {
        Ok(None) => return Ok(()),
        Ok(Some(v1)) if is_same(&v1) => {
            let renamed = fs::rename(&old, path.join(V1_BACKUP));
            renamed.and_then(|()| File::open(path)?.sync_all()).map_err(|e| storage(path, e))?;
            Message::new("raft-data-migrated").with("backup", V1_BACKUP)
        }
        Ok(Some(_)) | Err(_) => Message::new("raft-data-unused"),
    };
    eprintln!("{}: {}", saved.name, notice.with("path", old.display()));
    Ok(())
}

/// Replays the records. Only the last one can be incomplete, so a valid record after an invalid one
/// means that the file is damaged.
fn replay(bytes: &[u8]) -> Option<Saved> {
    let (first, mut rest) = split(bytes);
    let mut saved: Saved = postcard::from_bytes(first?).ok()?;
    while let (Some(record), after) = split(rest) {
        saved.apply(postcard::from_bytes(record).ok()?);
        rest = after;
    }
    split(split(rest).1).0.is_none().then_some(saved)
}

/// Encodes a record with its header.
fn record(value: &impl Serialize) -> Vec<u8> {
    let mut bytes = postcard::to_extend(value, vec![0; HEAD]).expect("our own types always encode");
    let (length, sum) = ((bytes.len() - HEAD) as u64, xxh64(&bytes[HEAD..], 0));
    bytes[..8].copy_from_slice(&length.to_le_bytes());
    bytes[8..HEAD].copy_from_slice(&sum.to_le_bytes());
    bytes
}

/// Returns the first record, if it is valid, and the bytes after it.
fn split(bytes: &[u8]) -> (Option<&[u8]>, &[u8]) {
    let Some((head, rest)) = bytes.split_first_chunk::<HEAD>() else { return (None, &[]) };
    let number = |at: usize| u64::from_le_bytes(std::array::from_fn(|i| head[at + i]));
    let Some((body, after)) = rest.split_at_checked(number(0) as usize) else {
        return (None, &[]);
    };
    ((xxh64(body, 0) == number(8)).then_some(body), after)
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

    /// Conflicting entries are removed, and entries after a snapshot are kept.
    #[test]
    fn a_write_replaces_conflicting_entries() {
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
            "writes continue in the rewritten file"
        );
    }

    /// Only one process can open a directory at a time, and only with the name of the node that
    /// owns it.
    #[test]
    fn a_directory_belongs_to_one_node() {
        let directory = tempfile::tempdir().expect("a directory");
        let (disk, saved) = Disk::open(directory.path(), "n1").expect("a new one");
        assert_eq!(saved.life, 1);
        assert!(matches!(Disk::open(directory.path(), "n1"), Err(Error::InUse(_))));
        assert!(matches!(Disk::read(&directory.path().join("other")), Err(Error::Missing(_))));
        disk.close();
        let other = Disk::open(directory.path(), "n2");
        assert!(matches!(other, Err(Error::NotOurs { owner, .. }) if owner == "n1"));
        let (disk, saved) = Disk::open(directory.path(), "n1").expect("it is free");
        assert_eq!((saved.life, &saved.name[..]), (2, "n1"));
        disk.close();
        fs::write(directory.path().join(FILE), "no log").expect("written");
        assert!(matches!(Disk::open(directory.path(), "n1"), Err(Error::Damaged(_))));
    }

    /// Returns a random change that is valid for `saved`.
    fn change(rng: &mut Chance, saved: &Saved, term: u64) -> Persist {
        let last = saved.entries.len() as Index;
        let from = rng.between(1, last + 1);
        let entries = (from..from + rng.between(0, 100)).map(|index| entry(index, term)).collect();
        let voted_for = (rng.between(0, 1) == 1).then(|| "n2".to_owned());
        Persist {
            hard_state: Some(HardState { current_term: term, voted_for }),
            snapshot: None,
            log: Some((from, entries)),
        }
    }

    /// Simulates a power failure during a write: each sector has either its old or its new content.
    /// The write must be complete or absent. Damage to an earlier record must be reported, and not
    /// mistaken for an incomplete write.
    #[test]
    fn a_write_is_atomic_under_power_failure() {
        let directory = tempfile::tempdir().expect("a directory");
        let (mut log, _) = Log::open(directory.path(), "n1").expect("a new one");
        let (mut rng, mut kept, mut lost) = (Chance::new(7), 0, 0);
        let bytes = || fs::read(directory.path().join(FILE)).expect("it is there");
        let replay = |file: &[u8]| replay(&file[16..]);
        for term in 1..100 {
            let (before, start) = (bytes(), log.end);
            let old = replay(&before).expect("readable");
            log.append(&change(&mut rng, &old, term)).expect("written");
            let after = bytes();
            let new = replay(&after).expect("readable");
            let mut torn = after.clone();
            for (sector, was) in
                torn.chunks_mut(512).zip(before.chunks(512).chain(std::iter::repeat(&[0; 512][..])))
            {
                if rng.between(0, 2) == 0 {
                    let was = was.iter().copied().chain(std::iter::repeat(0));
                    sector.iter_mut().zip(was).for_each(|(byte, was)| *byte = was);
                }
            }
            let found = replay(&torn).expect("what was written before is there");
            assert!(found == old || found == new, "term {term}: {found:?}");
            *if found == new { &mut kept } else { &mut lost } += 1;
            let mut damaged = after.clone();
            damaged[start - 1] ^= 1;
            assert_eq!(replay(&damaged), None, "term {term}: a record before the last is damaged");
        }
        assert!(kept > 10 && lost > 10, "the power fails early and late: {kept}, {lost}");
    }
}
