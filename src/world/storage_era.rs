//! The history of storage, for the timeline: how many replicas of a volume were up, and which
//! branches a union had.

use serde::{Deserialize, Serialize};

/// `MOST` is the maximum number of periods that are kept. `LEAST` is the minimum length of a
/// period, in microseconds. A shorter period is only a transition, and is merged into the next
/// period.
const MOST: usize = 100;
const LEAST: u64 = 1_000_000;

/// A period in which the storage did not change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorageEra {
    /// The wall time at which it began, in microseconds.
    pub from: u64,
    pub of: Storage,
    /// The number of files that need healing.
    pub behind: usize,
}

/// The state of the storage during a period.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Storage {
    /// There was no started volume and no union.
    Nothing,
    /// A started volume. The `up` field is the number of running bricks, and `all` is the total
    /// number of bricks. For a replicated volume, both numbers refer to the replica set with the
    /// fewest running bricks.
    Volume { name: String, up: usize, all: usize, replicated: bool },
    /// The paths and permissions of the branches, topmost first.
    Union(Vec<(String, String)>),
}

/// Records the state at time `at`, extending the last period or starting a new one.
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
