//! What a transaction changes: every change of the pool's volumes is one [`Op`], and its effect on the definition is a
//! function.
//!
//! The manager that was asked sends the same op to all others, and each applies it to its own copy of the definition:
//! equal copies stay equal, and `version` counts the changes. What has to happen to processes and disks follows from
//! the difference between the old definition and the new one (`reconcile`).

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::volume::definition::{Brick, Status, Volume};
pub use crate::volume::handshake::DefragMode;

/// A change of one volume, as all managers carry it out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Op {
    pub volume: String,
    pub change: Change,
    /// `force` at the end of the command line.
    pub force: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    Create(Box<Volume>),
    Start,
    Stop,
    /// Forget the volume; bricks keep their files.
    Delete,
    /// An option's key and value.
    Set(String, String),
    /// More sets of bricks.
    AddBrick(Vec<Brick>),
    /// Move files to where their names hash to.
    Rebalance {
        mode: DefragMode,
        task: Uuid,
    },
}

/// The options that a new volume is born with, newest first, as GlusterFS 10 sets them.
pub fn birth_options(replica: usize) -> Vec<(String, String)> {
    let all = [
        ("cluster.granular-entry-heal", "on"),
        ("storage.fips-mode-rchecksum", "on"),
        ("transport.address-family", "inet"),
        ("nfs.disable", "on"),
        ("performance.client-io-threads", "off"),
    ];
    let own = if replica > 1 { &all[..] } else { &all[1..4] };
    own.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
}

impl Op {
    /// The definition after the change; `None` if the volume is gone. `old` is `None` for a creation alone.
    pub fn apply(&self, old: Option<&Volume>) -> Option<Volume> {
        let mut volume = old.cloned();
        match (&self.change, &mut volume) {
            (Change::Create(volume), _) => return Some((**volume).clone()),
            (Change::Delete, _) | (_, None) => return None,
            (Change::Start, Some(volume)) => volume.status = Status::Started,
            (Change::Stop, Some(volume)) => volume.status = Status::Stopped,
            (Change::Set(key, value), Some(volume)) => volume.set_option(key, value),
            (Change::AddBrick(new), Some(volume)) => volume.bricks.extend_from_slice(new),
            (Change::Rebalance { task, .. }, Some(volume)) => {
                volume.commit_hash = (task.as_u128() as u32).max(2)
            }
        }
        volume.map(|volume| Volume { version: volume.version + 1, ..volume })
    }
}

impl Change {
    /// The bricks that come with it.
    pub fn new_bricks(&self) -> &[Brick] {
        match self {
            Self::Create(volume) => &volume.bricks,
            Self::AddBrick(bricks) => bricks,
            _ => &[],
        }
    }
}
