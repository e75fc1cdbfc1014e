//! The changes that a transaction can make, and their effect on a volume definition.
//!
//! The glusterd that receives a command sends the same [`Op`] to all its peers. Each applies it to
//! its own copy of the definition, so equal copies stay equal. Which processes must then start or
//! stop follows from the difference between the old definition and the new one.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::volume::definition::{Brick, Status, Volume};
pub use crate::volume::handshake::DefragMode;

/// The name that replaces the volume name when options are set for the whole pool.
pub(crate) const POOL: &str = "all";

/// A change to one volume, or to the pool's options.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Op {
    pub volume: String,
    pub change: Change,
    /// Whether the command ended with `force`.
    pub force: bool,
}

/// The kind of change. An existing brick is identified by its `host` and `path`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    Create(Box<Volume>),
    Start,
    Stop,
    /// Delete the definition. The bricks keep their files.
    Delete,
    /// Set one option: its key and value.
    Set(String, String),
    /// Add whole replica sets.
    AddBrick(Vec<Brick>),
    /// Start moving files to the bricks that their names hash to.
    Rebalance {
        mode: DefragMode,
        task: Uuid,
    },
    StopRebalance,
    /// Set several options at once.
    SetOptions(Vec<(String, String)>),
    /// Reset one option, or all options, to the default.
    Reset(Option<String>),
    /// Raise the replica count by adding bricks to every replica set.
    AddReplicas {
        bricks: Vec<Brick>,
        replica: usize,
        arbiter: usize,
    },
    RemoveBrick {
        bricks: Vec<Brick>,
        /// The replica count after the removal, if the command gave one.
        replica: Option<usize>,
        step: Removal,
        /// The id of the task that [`Removal::Start`] creates.
        task: Uuid,
    },
    /// Put an empty brick in place of another; self-heal then fills it.
    ReplaceBrick {
        old: Brick,
        new: Brick,
    },
    /// Stop a brick if `new` is `None`. Otherwise start the brick again and heal it.
    ResetBrick {
        old: Brick,
        new: Option<Brick>,
    },
    /// Start or stop counting file operations.
    Profile(bool),
    /// Set scrub options. An empty list disables bitrot detection.
    Bitrot(Vec<(String, String)>),
}

/// The steps of `remove-brick`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Removal {
    /// Stop placing files on the bricks, and move their files away.
    Start,
    /// Remove the bricks after their files have moved.
    Commit,
    /// Cancel the removal.
    Stop,
    /// Remove the bricks together with the files that are still on them.
    Force,
}

/// The options that `volume reset V` leaves set.
const KEPT_BY_RESET: [&str; 3] =
    ["storage.fips-mode-rchecksum", "transport.address-family", "nfs.disable"];
/// GlusterFS turns this option off when it adds replicas, and on when it removes bricks and no
/// replicas remain.
const CLIENT_THREADS: &str = "performance.client-io-threads";
/// The options that `volume profile V start` sets.
const PROFILE: [&str; 2] = ["diagnostics.count-fop-hits", "diagnostics.latency-measurement"];

/// Returns the options that GlusterFS 10 sets on a new volume, newest first.
pub fn birth_options(replica: usize) -> Vec<(String, String)> {
    let all = [
        ("cluster.granular-entry-heal", "on"),
        ("storage.fips-mode-rchecksum", "on"),
        ("transport.address-family", "inet"),
        ("nfs.disable", "on"),
        (CLIENT_THREADS, "off"),
    ];
    let own = if replica > 1 { &all[..] } else { &all[1..4] };
    own.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
}

impl Op {
    /// Returns the definition after the change, or `None` if the volume no longer exists. `old` is
    /// `None` only when the volume is being created.
    pub fn apply(&self, old: Option<&Volume>) -> Option<Volume> {
        let mut volume = match (&self.change, old) {
            (Change::Create(volume), _) => return Some((**volume).clone()),
            (Change::Delete, _) | (_, None) => return None,
            (_, Some(old)) => old.clone(),
        };
        self.change.alter(&mut volume);
        volume.version += 1;
        Some(volume)
    }
}

impl Change {
    /// Returns the bricks that this change adds.
    pub fn new_bricks(&self) -> &[Brick] {
        match self {
            Self::Create(volume) => &volume.bricks,
            Self::AddBrick(bricks) | Self::AddReplicas { bricks, .. } => bricks,
            Self::ReplaceBrick { new, .. } | Self::ResetBrick { new: Some(new), .. } => {
                std::slice::from_ref(new)
            }
            _ => &[],
        }
    }

    /// Returns the brick that this change replaces or resets.
    pub(super) fn replaced_brick(&self) -> Option<&Brick> {
        match self {
            Self::ReplaceBrick { old, .. } | Self::ResetBrick { old, .. } => Some(old),
            _ => None,
        }
    }

    /// Returns the id and mode of the task that this change starts.
    pub(super) fn new_task(&self) -> Option<(Uuid, DefragMode)> {
        match self {
            Self::Rebalance { mode, task } => Some((*task, *mode)),
            Self::RemoveBrick { step: Removal::Start, task, .. } => {
                Some((*task, DefragMode::RemoveBrick))
            }
            _ => None,
        }
    }

    /// Returns the name of the command, for the log and for hooks.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Create(_) => "create",
            Self::Start => "start",
            Self::Stop => "stop",
            Self::Delete => "delete",
            Self::Set(..) | Self::SetOptions(_) => "set",
            Self::Reset(_) => "reset",
            Self::AddBrick(_) | Self::AddReplicas { .. } => "add-brick",
            Self::RemoveBrick { .. } => "remove-brick",
            Self::Rebalance { .. } | Self::StopRebalance => "rebalance",
            Self::ReplaceBrick { .. } => "replace-brick",
            Self::ResetBrick { .. } => "reset-brick",
            Self::Profile(_) => "profile",
            Self::Bitrot(_) => "bitrot",
        }
    }

    fn alter(&self, volume: &mut Volume) {
        if let Some((task, _)) = self.new_task() {
            volume.commit_hash = (task.as_u128() as u32).max(2);
        }
        match self {
            Self::Start => volume.status = Status::Started,
            Self::Stop => volume.status = Status::Stopped,
            Self::Set(key, value) => volume.set_option(key, value),
            Self::Bitrot(options) if options.is_empty() => volume
                .options
                .retain(|(key, _)| key != "features.bitrot" && !key.starts_with("features.scrub")),
            Self::SetOptions(options) | Self::Bitrot(options) => {
                options.iter().for_each(|(key, value)| volume.set_option(key, value));
            }
            Self::Reset(Some(reset)) => volume.options.retain(|(key, _)| key != reset),
            Self::Reset(None) => volume.options.retain(|(key, _)| KEPT_BY_RESET.contains(&&**key)),
            Self::Profile(true) => PROFILE.iter().for_each(|key| volume.set_option(key, "on")),
            Self::Profile(false) => volume.options.retain(|(key, _)| !PROFILE.contains(&&**key)),
            Self::AddBrick(bricks) => {
                let new = with_free_slots(volume, bricks);
                volume.bricks.extend(new);
            }
            Self::AddReplicas { bricks, replica, arbiter } => {
                add_replicas(volume, bricks, *replica);
                volume.set_option(CLIENT_THREADS, "off");
                volume.arbiter = *arbiter;
            }
            Self::RemoveBrick { bricks, replica, step, .. } => {
                remove_bricks(volume, bricks, *replica, *step);
            }
            Self::ReplaceBrick { old, new } | Self::ResetBrick { old, new: Some(new) } => {
                for brick in volume.bricks.iter_mut().filter(|brick| brick.is(old)) {
                    let (slot, decommissioned) = (brick.slot, brick.decommissioned);
                    *brick = Brick { slot, decommissioned, ..new.clone() };
                }
            }
            Self::Create(_)
            | Self::Delete
            | Self::Rebalance { .. }
            | Self::StopRebalance
            | Self::ResetBrick { new: None, .. } => {}
        }
    }
}

/// Records each brick's number, so that the number survives a change of the brick's index.
fn pin_slots(volume: &mut Volume) {
    for (index, brick) in volume.bricks.iter_mut().enumerate() {
        brick.slot.get_or_insert(index);
    }
}

/// Returns the new bricks, numbered after the highest number in use.
fn with_free_slots(volume: &Volume, new: &[Brick]) -> Vec<Brick> {
    let first = (0..volume.bricks.len()).map(|index| volume.slot(index) + 1).max().unwrap_or(0);
    (first..).zip(new).map(|(slot, brick)| Brick { slot: Some(slot), ..brick.clone() }).collect()
}

/// Distributes the new bricks over the existing replica sets, in order.
fn add_replicas(volume: &mut Volume, new: &[Brick], replica: usize) {
    pin_slots(volume);
    let mut new = with_free_slots(volume, new).into_iter();
    let added_per_set = replica.saturating_sub(volume.replica);
    let mut bricks = vec![];
    for set in volume.sets() {
        bricks.extend(set.iter().cloned().chain(new.by_ref().take(added_per_set)));
    }
    (volume.bricks, volume.replica) = (bricks, replica);
}

fn remove_bricks(volume: &mut Volume, bricks: &[Brick], replica: Option<usize>, step: Removal) {
    let is_named = |brick: &Brick| bricks.iter().any(|named| named.is(brick));
    if matches!(step, Removal::Start | Removal::Stop) {
        for brick in &mut volume.bricks {
            brick.decommissioned = step == Removal::Start && is_named(brick);
        }
        return;
    }
    pin_slots(volume);
    volume.bricks.retain(|brick| !is_named(brick));
    if let Some(replica) = replica.filter(|replica| *replica < volume.replica) {
        (volume.replica, volume.arbiter) = (replica, 0);
    }
    if !volume.is_replicated() {
        volume.set_option(CLIENT_THREADS, "on");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    fn after(volume: &Volume, change: Change) -> Volume {
        Op { volume: "gv0".into(), change, force: false }.apply(Some(volume)).unwrap()
    }

    fn layout(volume: &Volume) -> Vec<(&str, usize)> {
        volume.bricks.iter().enumerate().map(|(i, brick)| (&*brick.host, volume.slot(i))).collect()
    }

    fn brick(host: &str) -> Brick {
        Brick { host: host.into(), path: "/data/b".into(), ..Brick::default() }
    }

    #[test]
    fn bricks_keep_their_numbers_when_the_volume_changes_shape() {
        let bricks = vec![brick("a"), brick("b")];
        let grown = after(&volume(1, 2), Change::AddReplicas { bricks, replica: 2, arbiter: 0 });
        assert_eq!(layout(&grown), [("server1", 0), ("a", 2), ("server2", 1), ("b", 3)]);

        let replaced = after(&grown, Change::ReplaceBrick { old: brick("b"), new: brick("c") });
        let (bricks, step) = (vec![brick("server1"), brick("a")], Removal::Force);
        let removal = Change::RemoveBrick { bricks, replica: None, step, task: Uuid::nil() };
        let shrunk = after(&replaced, removal);
        assert_eq!(layout(&shrunk), [("server2", 1), ("c", 3)]);

        let regrown = after(&shrunk, Change::AddBrick(vec![brick("d"), brick("e")]));
        assert_eq!(layout(&regrown)[2..], [("d", 4), ("e", 5)]);
    }
}
