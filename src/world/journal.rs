//! The events on disk: one JSON object a line, in `seq` order.
//!
//! A world is a fold over its journal. The file rotates within a bound: when a segment is full the next one begins
//! with a snapshot of the [`World`] (`{"snapshot": …}`), and the segment before the last is removed, so that a world
//! that runs for weeks costs at most [`KEEP`] segments. A line that is no event (cut off by a crash, or of another version of
//! the program) is left out on reading.

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Event, World};

/// A segment is full at this size, in bytes.
pub const SEGMENT: u64 = 32 << 20;
/// How many segments are kept.
pub const KEEP: usize = 4;

/// The first line of a segment that another one went before, and of a moment.
#[derive(Serialize, Deserialize)]
pub(super) struct Beginning {
    pub snapshot: Box<World>,
}

/// The writer of a world's journal.
pub struct Journal {
    dir: PathBuf,
    out: BufWriter<File>,
    size: u64,
}

impl Journal {
    /// Opens the journal in folder `dir` (made if missing) for appending.
    pub fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir)?;
        let path = segments(dir)?.pop().unwrap_or_else(|| segment(dir, 1));
        let file = OpenOptions::new().create(true).append(true).open(&path)?;
        let size = whole(&fs::read(&path)?);
        file.set_len(size)?;
        Ok(Self { dir: dir.into(), out: BufWriter::with_capacity(1 << 16, file), size })
    }

    /// Appends one event. `world` is the picture with this event already folded in; it begins the next segment when
    /// this one is full.
    pub fn append(&mut self, event: &Event, world: &World) -> io::Result<()> {
        self.write(&serde_json::to_vec(event)?)?;
        if self.size >= SEGMENT { self.rotate(world) } else { Ok(()) }
    }

    /// Hands what is buffered to the kernel.
    pub fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }

    /// The segment that is being written.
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
        self.write(&serde_json::to_vec(&Beginning { snapshot: Box::new(world.clone()) })?)?;
        for path in old.iter().rev().skip(KEEP - 1) {
            fs::remove_file(path)?;
        }
        Ok(())
    }
}

/// Folds the journal in `dir`, oldest event first: `see` gets each with the world that it left behind. Gives the last world.
pub fn replay(dir: &Path, mut see: impl FnMut(&World, Event)) -> io::Result<World> {
    let mut world = World::default();
    for (i, path) in segments(dir)?.into_iter().enumerate() {
        for (n, line) in BufReader::new(File::open(path)?).split(b'\n').enumerate() {
            let line = line?;
            if let Ok(event) = serde_json::from_slice(&line) {
                world.apply(&event);
                see(&world, event);
            } else if i == 0
                && n == 0
                && let Ok(Beginning { snapshot }) = serde_json::from_slice(&line)
            {
                world = *snapshot;
            }
        }
    }
    Ok(world)
}

/// The journal in `dir` as the world it adds up to, and the events that are kept, oldest first.
pub fn read(dir: &Path) -> io::Result<(World, Vec<Event>)> {
    let mut events = Vec::new();
    let world = replay(dir, |_, event| events.push(event))?;
    Ok((world, events))
}

/// The world as it was after event `seq`, and the events since; `None` if that is not kept any more.
pub fn recall(dir: &Path, seq: u64) -> io::Result<Option<(World, Vec<Event>)>> {
    let mut found = None;
    replay(dir, |world, event| match &mut found {
        None if event.seq == seq => found = Some((world.clone(), Vec::new())),
        None => {}
        Some((_, since)) => since.push(event),
    })?;
    Ok(found)
}

/// How many bytes of a segment are whole lines; the next event must not be written behind half a one.
fn whole(text: &[u8]) -> u64 {
    text.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end as u64 + 1)
}

fn segment(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:06}.jsonl"))
}

fn number(path: &Path) -> Option<u64> {
    path.file_stem()?.to_str()?.parse().ok()
}

/// The segments in order.
fn segments(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths: Vec<_> = fs::read_dir(dir)?
        .filter_map(|e| Some(e.ok()?.path()))
        .filter(|p| number(p).is_some())
        .collect();
    paths.sort();
    Ok(paths)
}
