//! The state of one glusterd. It is loaded from the store, changed under one lock, and saved after
//! every change.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::change::Change;
use super::protocol::{Peer, PoolOptions};
use super::task::Task;
use crate::volume::definition::Volume;
use crate::volume::options::Settings;

/// How long a transaction may hold its lock.
pub const LOCK_EXPIRES: Duration = Duration::from_secs(180);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct State {
    pub uuid: Uuid,
    /// The other members of the pool.
    pub peers: Vec<Peer>,
    pub volumes: BTreeMap<String, Volume>,
    /// The ids of deleted volumes, so that a peer that missed the deletion cannot restore them.
    pub deleted: BTreeSet<Uuid>,
    /// Each volume's most recent rebalance or remove-brick task.
    pub tasks: BTreeMap<String, Task>,
    #[serde(default)]
    pub pool_options: PoolOptions,
    /// The locked volumes, each with the lock's owner and the time at which it was taken.
    #[serde(skip)]
    pub locks: HashMap<String, (Uuid, Instant)>,
    /// The volumes whose local bricks are stopped because server quorum is lost.
    #[serde(skip)]
    pub without_quorum: BTreeSet<String>,
}

impl State {
    pub fn volume(&self, name: &str) -> Result<&Volume, String> {
        self.volumes.get(name).ok_or_else(|| format!("Volume {name} does not exist"))
    }

    /// Finds a peer by any of its names.
    pub fn peer(&self, name: &str) -> Option<&Peer> {
        self.peers.iter().find(|peer| peer.is_named(name))
    }

    /// Returns a volume with the pool's options appended to its own.
    pub(super) fn with_pool_options(&self, volume: &Volume) -> Volume {
        let mut volume = volume.clone();
        volume.options.extend(self.pool_options.values.iter().cloned());
        volume
    }

    /// Applies `volume set all` or `volume reset all`.
    pub(super) fn change_pool_options(&mut self, change: &Change) {
        let PoolOptions { version, values } = &mut self.pool_options;
        *version += 1;
        match change {
            Change::SetOptions(options) => {
                for (key, value) in options {
                    values.retain(|(old, _)| old != key);
                    values.insert(0, (key.clone(), value.clone()));
                }
            }
            Change::Reset(key) => values.retain(|(old, _)| key.as_ref().is_some_and(|k| k != old)),
            _ => {}
        }
    }

    /// Returns true if enough servers are up for the volume's server quorum. The `reachable`
    /// argument is the number of servers that are up, including this one.
    pub(super) fn has_quorum(&self, volume: &Volume, reachable: usize) -> bool {
        if !Settings::of(volume).server_quorum {
            return true;
        }
        let total = self.peers.len() + 1;
        let mut options = self.pool_options.values.iter();
        let ratio = options.find(|(key, _)| key == "cluster.server-quorum-ratio");
        match ratio.and_then(|(_, ratio)| ratio.trim_end_matches('%').parse::<f64>().ok()) {
            Some(percent) => reachable as f64 * 100.0 >= percent * total as f64,
            None => reachable * 2 > total,
        }
    }

    /// Locks a volume for a transaction. A lock older than [`LOCK_EXPIRES`] is ignored.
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

    /// Unlocks a volume if the glusterd with the UUID `by` holds the lock.
    pub fn unlock(&mut self, volume: &str, by: Uuid) {
        self.locks.retain(|name, (owner, _)| name != volume || *owner != by);
    }

    /// Releases all locks of a peer that has disconnected.
    pub fn unlock_all(&mut self, by: Uuid) {
        self.locks.retain(|_, (owner, _)| *owner != by);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    #[test]
    fn server_quorum_is_a_majority_unless_a_ratio_is_set() {
        let mut state = State { peers: vec![Peer::default(); 3], ..State::default() };
        let mut gv0 = volume(2, 2);
        assert!(state.has_quorum(&gv0, 1), "off by default");
        gv0.set_option("cluster.server-quorum-type", "server");
        assert_eq!([2, 3].map(|up| state.has_quorum(&gv0, up)), [false, true]);
        let ratio = vec![("cluster.server-quorum-ratio".into(), "50%".into())];
        state.change_pool_options(&Change::SetOptions(ratio));
        assert_eq!([1, 2].map(|up| state.has_quorum(&gv0, up)), [false, true]);
    }
}
