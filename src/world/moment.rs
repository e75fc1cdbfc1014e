//! Moment files: an excerpt of a world's journal that someone else can open on their screen.
//!
//! A moment file is gzipped journal lines: a state snapshot, then the events that followed. The
//! snapshot excludes earlier output and typed commands. Files may come from anyone, so the reader
//! limits their uncompressed size.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::sync::mpsc::{Receiver, channel};

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;

use super::client::{Client, Update};
use super::journal::Beginning;
use super::{Event, World};
use crate::files::stored;
use crate::i18n::Message;

/// The length of the excerpt, in microseconds.
const MINUTE: u64 = 60_000_000;
/// The limit on a file's uncompressed size, in bytes. A one-hour lecture takes about 20 MB.
const SIZE_LIMIT: u64 = 64 << 20;

/// Writes the minute of history that ends at event `until` (default: now). If `whole` is true,
/// writes everything up to that event.
pub fn write(client: &Client, until: Option<u64>, whole: bool, file: impl Write) -> io::Result<()> {
    let mut start = since(client, until)?.0;
    let (end, from) = (start.seq, start.at.saturating_sub(MINUTE));
    // A snapshot holds only the most recent events. It may therefore take several snapshots, each
    // earlier than the last, to find the start of the minute.
    let before = |world: &World| match world.recent.iter().find(|event| event.at >= from) {
        _ if whole => 1,
        first => first.map_or(world.seq, |first| first.seq.saturating_sub(1).max(1)),
    };
    while before(&start) < start.seq {
        let earlier = since(client, Some(before(&start)))?.0;
        if earlier.seq != before(&start) {
            break; // the journal no longer has this event
        }
        start = earlier;
    }
    let (mut start, events) = since(client, Some(start.seq))?;
    (start.recent, start.output) = Default::default();
    let (mut last, mut packed) = (start.seq, GzEncoder::new(file, Compression::best()));
    writeln!(packed, "{}", serde_json::to_string(&Beginning::new(start))?)?;
    while last < end {
        let Ok(Update::Event(event)) = events.recv() else { return Err(gone()) };
        last = event.seq;
        writeln!(packed, "{}", serde_json::to_string(&*event)?)?;
    }
    packed.finish()?.flush()
}

/// Writes a moment file that starts with an empty world.
pub(crate) fn write_events(events: &[Event], file: impl Write) -> io::Result<()> {
    let mut packed = GzEncoder::new(file, Compression::default());
    writeln!(packed, "{}", serde_json::to_string(&Beginning::new(World::default()))?)?;
    events.iter().try_for_each(|event| writeln!(packed, "{}", serde_json::to_string(event)?))?;
    packed.finish()?.flush()
}

/// Returns the state after event `seq` (default: the current state) and the events that follow.
fn since(client: &Client, seq: Option<u64>) -> io::Result<(World, Receiver<Update>)> {
    let (sender, updates) = channel();
    client.watch_since(seq, move |update| drop(sender.send(update)))?;
    let Ok(Update::Snapshot(world)) = updates.recv() else { return Err(gone()) };
    Ok((*world, updates))
}

fn gone() -> io::Error {
    io::Error::other(super::client::gone())
}

/// The contents of a moment file.
pub struct Moment {
    pub start: World,
    /// The events after `start`, oldest first.
    pub events: Vec<Event>,
    /// False if part of the file could not be read.
    pub whole: bool,
}

/// Reads a moment file. If it is damaged after the snapshot, returns the events that can be read.
pub fn read(file: &Path) -> io::Result<Moment> {
    let invalid = |message: Message| io::Error::new(io::ErrorKind::InvalidData, message);
    let bad = |id: &str| invalid(Message::new(id));
    if std::fs::metadata(file)?.len() > SIZE_LIMIT {
        return Err(bad("error-moment-large"));
    }
    let mut text =
        BufReader::new(GzDecoder::new(BufReader::new(File::open(file)?)).take(SIZE_LIMIT));
    let mut first = Vec::new();
    let begun = text.read_until(b'\n', &mut first);
    if begun.is_err() || !first.starts_with(br#"{"snapshot":"#) {
        let head = BufReader::new(File::open(file)?.take(1000)).lines().next();
        let is_cast =
            head.is_some_and(|head| head.is_ok_and(|head| head.contains(r#""version":"#)));
        return Err(bad(match is_cast {
            true => "error-moment-cast",
            false => "error-not-a-moment",
        }));
    }
    #[derive(serde::Deserialize)]
    struct Version {
        format: u64,
    }
    if let Ok(Version { format }) = serde_json::from_slice(&first)
        && format > stored::FORMAT
    {
        return Err(invalid(Message::new("error-moment-newer").with("found", format)));
    }
    let Ok(Beginning { snapshot, .. }) = serde_json::from_slice(&first) else {
        return Err(bad("error-moment-damaged"));
    };
    let (mut events, mut whole) = (Vec::new(), true);
    for line in text.by_ref().split(b'\n') {
        match line.map(|line| serde_json::from_slice(&line)) {
            Ok(Ok(event)) => events.push(event),
            Ok(Err(_)) => whole = false,
            Err(_) => {
                whole = false;
                break;
            }
        }
    }
    if text.get_ref().limit() == 0 {
        return Err(bad("error-moment-large"));
    }
    Ok(Moment { start: *snapshot, events, whole })
}
