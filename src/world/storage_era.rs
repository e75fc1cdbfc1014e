//! The eras of storage, for the timeline: how many copies a volume had, and which branches were a union.

use serde::{Deserialize, Serialize};

/// How many are remembered, and how long one lasts at least, in microseconds: what is shorter was on the way to the next.
const MOST: usize = 100;
const LEAST: u64 = 1_000_000;

/// A time in which storage was the same.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorageEra {
    /// When it began, wall time in microseconds.
    pub from: u64,
    pub of: Storage,
    /// Files of which a copy waits to be healed.
    pub behind: usize,
}

/// What there was.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Storage {
    /// No volume that is started, and no union.
    Nothing,
    /// So many bricks ran, of the replica set that had lost most; of all, where nothing is replicated.
    Volume { name: String, up: usize, all: usize, replicated: bool },
    /// The paths and permissions of the branches, topmost first.
    Union(Vec<(String, String)>),
}

/// From `at` on it is so: the last era goes on, or another begins.
pub fn note(eras: &mut Vec<StorageEra>, at: u64, of: Storage, behind: usize) {
    let from =
        eras.pop_if(|last| at < last.from.saturating_add(LEAST)).map_or(at, |last| last.from);
    match eras.last_mut() {
        Some(last) if last.of == of => last.behind = behind,
        None if of == Storage::Nothing => {}
        _ => eras.push(StorageEra { from, of, behind }),
    }
    eras.drain(..eras.len().saturating_sub(MOST));
}
