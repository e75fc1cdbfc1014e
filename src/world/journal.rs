//! The journal: a world's events on disk, one JSON object per line, in `seq` order.
//!
//! Replaying the journal reconstructs the [`World`]. When a segment is full, the next one starts
//! with a snapshot (`{"snapshot": …}`) and the oldest is removed, so a journal never has more than
//! [`KEEP`] segments. The reader skips lines that are not events, such as a line truncated by a
//! crash. The file `format` holds the format version.

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Event, World};
use crate::files::stored;

/// A segment is full at this size, in bytes.
pub const SEGMENT: u64 = 32 << 20;
/// The number of segments that are kept.
pub const KEEP: usize = 4;

/// The first line of a moment file, and of every segment except the first.
#[derive(Serialize, Deserialize)]
pub(super) struct Beginning {
    pub snapshot: Box<World>,
    /// The format version. This field comes after `snapshot`, because readers recognise a moment
    /// file by its leading `snapshot` key.
    #[serde(default)]
    format: u64,
}

impl Beginning {
    pub fn new(world: World) -> Self {
        Self { snapshot: Box::new(world), format: stored::FORMAT }
    }
}

/// The writer of a world's journal.
pub struct Journal {
    dir: PathBuf,
    out: BufWriter<File>,
    size: u64,
}

impl Journal {
    /// Opens the journal in `dir` for appending, and creates it if necessary.
    pub fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        stored::mark_folder(dir).map_err(io::Error::other)?;
        let path = segments(dir)?.pop().unwrap_or_else(|| segment(dir, 1));
        let file = OpenOptions::new().create(true).append(true).open(&path)?;
        let size = complete_length(&fs::read(&path)?);
        file.set_len(size)?;
        Ok(Self { dir: dir.into(), out: BufWriter::with_capacity(1 << 16, file), size })
    }

    /// Appends one event. `world` must already include the event, because `world` becomes the next
    /// segment's snapshot if the current segment is now full.
    pub fn append(&mut self, event: &Event, world: &World) -> io::Result<()> {
        self.write(&serde_json::to_vec(event)?)?;
        if self.size >= SEGMENT { self.rotate(world) } else { Ok(()) }
    }

    /// Writes the buffered events to the file.
    pub fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }

    /// Returns the segment that is being written.
    pub fn file(&self) -> io::Result<File> {
        self.out.get_ref().try_clone()
    }

    fn write(&mut self, line: &[u8]) -> io::Result<()> {
        self.size += line.len() as u64 + 1;
        self.out.write_all(line)?;
        self.out.write_all(b"\n")
    }

    fn rotate(&mut self, world: &World) -> io::Result<()> {
        self.out.flush()?;
        let old = segments(&self.dir)?;
        let next = old.last().and_then(|p| number(p)).unwrap_or(0) + 1;
        self.out = BufWriter::with_capacity(1 << 16, File::create(segment(&self.dir, next))?);
        self.size = 0;
        self.write(&serde_json::to_vec(&Beginning::new(world.clone()))?)?;
        for path in old.iter().rev().skip(KEEP - 1) {
            fs::remove_file(path)?;
        }
        Ok(())
    }
}

/// Replays the journal in `dir`, calling `see` with each event and the state after it. Returns the
/// final state.
pub fn replay(dir: &Path, mut see: impl FnMut(&World, Event)) -> io::Result<World> {
    stored::check_folder(dir).map_err(io::Error::other)?;
    let mut world = World::default();
    for (i, path) in segments(dir)?.into_iter().enumerate() {
        for (n, line) in BufReader::new(File::open(path)?).split(b'\n').enumerate() {
            let line = line?;
            if let Ok(event) = serde_json::from_slice(&line) {
                world.apply(&event);
                see(&world, event);
            } else if i == 0
                && n == 0
                && let Ok(Beginning { snapshot, .. }) = serde_json::from_slice(&line)
            {
                world = *snapshot;
            }
        }
    }
    Ok(world)
}

/// Returns the final state of the journal in `dir` and its stored events, oldest first.
pub fn read(dir: &Path) -> io::Result<(World, Vec<Event>)> {
    let mut events = Vec::new();
    let world = replay(dir, |_, event| events.push(event))?;
    Ok((world, events))
}

/// Returns the state after event `seq` and all later events, or `None` if that event is no longer
/// stored.
pub fn recall(dir: &Path, seq: u64) -> io::Result<Option<(World, Vec<Event>)>> {
    let mut found = None;
    replay(dir, |world, event| match &mut found {
        None if event.seq == seq => found = Some((world.clone(), Vec::new())),
        None => {}
        Some((_, since)) => since.push(event),
    })?;
    Ok(found)
}

/// Returns the length of the text up to the end of its last complete line. The file is cut to that
/// length, so that a new event is never appended to a line that a crash left incomplete.
fn complete_length(text: &[u8]) -> u64 {
    text.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end as u64 + 1)
}

fn segment(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:06}.jsonl"))
}

fn number(path: &Path) -> Option<u64> {
    path.file_stem()?.to_str()?.parse().ok()
}

/// Returns the paths of the segments, in order.
fn segments(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths: Vec<_> = fs::read_dir(dir)?
        .filter_map(|e| Some(e.ok()?.path()))
        .filter(|p| number(p).is_some())
        .collect();
    paths.sort();
    Ok(paths)
}
