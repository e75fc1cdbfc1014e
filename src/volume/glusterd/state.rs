//! Everything that one manager knows: a value. The driver loads it from `/var/lib/glusterd`, changes it under one lock and stores
//! what changed.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::volume::definition::Volume;

use super::protocol::Peer;
use super::task::Task;

/// How long a transaction may hold its lock.
pub const LOCK_EXPIRES: Duration = Duration::from_secs(180);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct State {
    pub uuid: Uuid,
    /// The other managers of the pool.
    pub peers: Vec<Peer>,
    pub volumes: BTreeMap<String, Volume>,
    /// Ids of volumes that were deleted: a peer that missed it must not bring them back.
    pub deleted: BTreeSet<Uuid>,
    /// The task of a volume, if it ever had one that was not forgotten.
    pub tasks: BTreeMap<String, Task>,
    /// Locked volumes, by which manager and since when.
    #[serde(skip)]
    pub locks: HashMap<String, (Uuid, Instant)>,
}

impl State {
    pub fn volume(&self, name: &str) -> Result<&Volume, String> {
        self.volumes.get(name).ok_or_else(|| format!("Volume {name} does not exist"))
    }

    /// The peer on this server.
    pub fn peer(&self, name: &str) -> Option<&Peer> {
        self.peers.iter().find(|p| p.hostname == name)
    }

    /// Locks a volume for a manager's transaction, as of `now`. A lock that is older than [`LOCK_EXPIRES`] is void.
    pub fn lock(&mut self, volume: &str, by: Uuid, now: Instant) -> Result<(), String> {
        self.locks.retain(|_, (_, since)| now.saturating_duration_since(*since) < LOCK_EXPIRES);
        if self.locks.contains_key(volume) {
            return Err(format!(
                "Another transaction is in progress for {volume}. Please try again after some time."
            ));
        }
        self.locks.insert(volume.into(), (by, now));
        Ok(())
    }

    /// Unlocks what this manager locked.
    pub fn unlock(&mut self, volume: &str, by: Uuid) {
        self.locks.retain(|name, (owner, _)| name != volume || *owner != by);
    }

    /// Unlocks everything of a manager that is gone.
    pub fn unlock_all(&mut self, by: Uuid) {
        self.locks.retain(|_, (owner, _)| *owner != by);
    }
}
