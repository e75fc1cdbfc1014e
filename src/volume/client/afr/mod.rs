//! AFR (automatic file replication): the client's view of one replica set. Changes go to all
//! replicas, and reads go to one.
//!
//! * [`lock`] orders conflicting changes.
//! * `transaction` changes the replicas and records which ones missed the change.
//! * `lookup` combines the replicas' answers about names and inodes.
//! * `read` reads from a good replica.
//! * `cache` answers repeated requests while the client holds the lease.
//!
//! This code reaches the bricks through a [`Wire`] and decides by the rules in
//! [`crate::volume::replicate`], so it also runs in the simulator.

mod cache;
pub mod lock;
mod lookup;
mod read;
mod transaction;

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use parking_lot::Mutex;

use self::cache::Cache;
use self::lock::Locks;
use super::wire::Wire;
use crate::volume::definition::Volume;
use crate::volume::gfid::Gfid;
use crate::volume::heal::Choice;
use crate::volume::options::Settings;
use crate::volume::replicate::{Kids, Shape};
use crate::volume::xattr::Kind;

/// A replica set.
pub struct Set {
    pub shape: Shape,
    pub wire: Arc<dyn Wire>,
    /// The brick on this client's own server, which is preferred for reads.
    pub near: Option<usize>,
    pub(crate) tuning: Tuning,
    locks: Locks,
    cache: Cache,
    /// True once a new volume definition has replaced this replica set.
    retired: AtomicBool,
    /// The replica to read for each file in split-brain that the user is inspecting.
    choices: Mutex<HashMap<Gfid, usize>>,
}

/// The volume options that affect a replica set. The default has no caches and no policies.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Tuning {
    pub eager_lock: bool,
    pub stat_prefetch: bool,
    pub quick_read: bool,
    /// The kinds of change that mounts heal themselves.
    pub mount_heals: Vec<Kind>,
    /// Whether a quorum may heal while another brick is down.
    pub heal_majority: bool,
    pub favorite_child: Option<Choice>,
    pub decommissioned: bool,
}

impl Tuning {
    pub fn of(volume: &Volume, set: usize) -> Self {
        let settings = Settings::of(volume);
        let heals = [
            (Kind::Data, settings.data_self_heal),
            (Kind::Metadata, settings.metadata_self_heal),
            (Kind::Entry, settings.entry_self_heal),
        ];
        Self {
            eager_lock: settings.eager_lock,
            stat_prefetch: settings.stat_prefetch,
            quick_read: settings.quick_read,
            mount_heals: heals.into_iter().filter_map(|(kind, on)| on.then_some(kind)).collect(),
            heal_majority: settings.heal_majority,
            favorite_child: Choice::of_policy(settings.favorite_child),
            decommissioned: volume.is_decommissioned(set),
        }
    }
}

impl Set {
    pub fn new(shape: Shape, wire: Arc<dyn Wire>, near: Option<usize>) -> Self {
        Self {
            shape,
            wire,
            near,
            tuning: Tuning::default(),
            locks: Locks::default(),
            cache: Cache::default(),
            retired: AtomicBool::new(false),
            choices: Mutex::default(),
        }
    }

    pub(crate) fn tuned(self, tuning: Tuning) -> Self {
        Self { tuning, ..self }
    }

    /// Returns the bricks that are up, or ENOTCONN if they do not form a quorum.
    pub fn ready(&self) -> Result<Kids, i32> {
        let up = self.wire.up();
        if self.shape.suffices(up) { Ok(up) } else { Err(libc::ENOTCONN) }
    }

    /// Returns the bricks that are up, or ENOTCONN if they are too few for a heal.
    pub(crate) fn ready_to_heal(&self) -> Result<Kids, i32> {
        let up = self.ready()?;
        if up == self.shape.all() || self.tuning.heal_majority {
            Ok(up)
        } else {
            Err(libc::ENOTCONN)
        }
    }

    /// Makes all further changes fail with ESTALE, so that they are retried with the new
    /// definition. Otherwise a change could skip a newly added replica without marking that replica
    /// as blamed.
    pub(crate) fn retire(&self) {
        self.retired.store(true, SeqCst);
    }

    fn is_retired(&self) -> bool {
        self.retired.load(SeqCst)
    }

    /// Selects the replica that this client reads while a file is in split-brain. `None` clears the
    /// selection.
    pub(crate) fn choose(&self, gfid: Gfid, brick: Option<usize>) {
        let mut choices = self.choices.lock();
        choices.remove(&gfid);
        choices.extend(brick.map(|brick| (gfid, brick)));
    }
}
