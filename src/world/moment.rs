//! A moment to share: a piece of a world's journal as one file, which somebody else's screen opens at its end.
//!
//! It is the journal's own lines, packed: the picture with which the piece begins, then what happened. What was said and typed before
//! is not in that picture. Whatever comes back may be anything: it is unpacked within a bound.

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

/// How much is shared, in microseconds.
const MINUTE: u64 = 60_000_000;
/// What a file may hold once it is unpacked, in bytes; a lecture of an hour has some 20 million.
const MOST: u64 = 64 << 20;

/// Writes the minute that ends with event `until`, or now; or the `whole` life of the world up to there.
pub fn write(client: &Client, until: Option<u64>, whole: bool, file: impl Write) -> io::Result<()> {
    let mut start = since(client, until)?.0;
    let (end, from) = (start.seq, start.at.saturating_sub(MINUTE));
    // A picture holds the last events only, so it may be some steps to the one with which the minute begins.
    let before = |world: &World| match world.recent.iter().find(|event| event.at >= from) {
        _ if whole => 1,
        first => first.map_or(world.seq, |first| first.seq.saturating_sub(1).max(1)),
    };
    while before(&start) < start.seq {
        let earlier = since(client, Some(before(&start)))?.0;
        if earlier.seq != before(&start) {
            break; // the journal does not have it any more
        }
        start = earlier;
    }
    let (mut start, events) = since(client, Some(start.seq))?;
    (start.recent, start.output) = Default::default();
    let (mut last, mut packed) = (start.seq, GzEncoder::new(file, Compression::best()));
    writeln!(packed, "{}", serde_json::to_string(&Beginning { snapshot: Box::new(start) })?)?;
    while last < end {
        let Ok(Update::Event(event)) = events.recv() else { return Err(gone()) };
        last = event.seq;
        writeln!(packed, "{}", serde_json::to_string(&*event)?)?;
    }
    packed.finish()?.flush()
}

/// The world as it was after event `seq`, or is; and what happens from then on.
fn since(client: &Client, seq: Option<u64>) -> io::Result<(World, Receiver<Update>)> {
    let (tell, told) = channel();
    client.watch_since(seq, move |update| drop(tell.send(update)))?;
    let Ok(Update::Snapshot(world)) = told.recv() else { return Err(gone()) };
    Ok((*world, told))
}

fn gone() -> io::Error {
    io::Error::other("the world has ended (its keeper is gone)")
}

/// What a file holds.
pub struct Moment {
    pub start: World,
    /// What happened since, oldest first.
    pub events: Vec<Event>,
    /// Whether all of it could be read.
    pub whole: bool,
}

/// Reads a file; of one that is damaged, or from another version of the program, what can be read.
pub fn read(file: &Path) -> io::Result<Moment> {
    let bad = |why: &str| io::Error::new(io::ErrorKind::InvalidData, why);
    let mut text = BufReader::new(GzDecoder::new(BufReader::new(File::open(file)?)).take(MOST));
    let mut first = Vec::new();
    let begun = text.read_until(b'\n', &mut first);
    if begun.is_err() || !first.starts_with(br#"{"snapshot":"#) {
        let head = BufReader::new(File::open(file)?.take(1000)).lines().next();
        let is_cast =
            head.is_some_and(|head| head.is_ok_and(|head| head.contains(r#""version":"#)));
        return Err(bad(match is_cast {
            true => "this is a recording: asciinema play shows it",
            false => "this is no moment and no lecture that Terrarium wrote",
        }));
    }
    let Ok(Beginning { snapshot }) = serde_json::from_slice(&first) else {
        return Err(bad("it is damaged, or another version of Terrarium wrote it"));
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
        return Err(bad("it is larger than anything that Terrarium writes"));
    }
    Ok(Moment { start: *snapshot, events, whole })
}
