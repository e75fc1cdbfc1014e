//! Validates a change against the definitions, without touching the disk.
//!
//! The error texts are those of GlusterFS. They follow a prefix like `volume start: gv0: failed:`.

mod bricks;

use super::change::{Change, Op, POOL};
use super::state::State;
use crate::i18n::Message;
use crate::volume::definition::{Status, Volume};
use crate::volume::options::{self, Settings};

impl State {
    /// Returns an error if the definitions do not allow the change.
    pub fn judge(&self, op: &Op) -> Result<(), String> {
        let name = &op.volume;
        if let Change::Create(volume) = &op.change {
            refuse_if(self.volumes.contains_key(name), format!("Volume {name} already exists"))?;
            return bricks::check_new_sets(self, &volume.bricks, volume.replica, op.force);
        }
        let is_for_pool = name == POOL && matches!(op.change.name(), "set" | "reset");
        if is_for_pool {
            return check_options(None, &op.change);
        }
        let volume = self.volume(name)?;
        let is_started = volume.status == Status::Started;
        let running = self.tasks.get(name).filter(|task| task.is_running());
        match &op.change {
            Change::Start => {
                refuse_if(is_started && !op.force, format!("Volume {name} already started"))
            }
            Change::Stop if op.force => Ok(()),
            Change::Stop => match running {
                _ if !is_started => Err(format!("Volume {name} is not in the started state")),
                Some(task) if task.is_removal() => {
                    Err(format!("remove-brick operation is in progress for the volume '{name}'"))
                }
                Some(_) => Err(format!("rebalance session is in progress for the volume '{name}'")),
                None => Ok(()),
            },
            Change::Delete => refuse_if(
                is_started,
                format!(
                    "Volume {name} has been started.Volume needs to be stopped before deletion."
                ),
            ),
            Change::Set(..) | Change::SetOptions(_) | Change::Reset(_) => {
                check_options(Some(volume), &op.change)
            }
            Change::Rebalance { .. } => check_rebalance(volume, running.is_some()),
            Change::StopRebalance => Ok(()),
            Change::Profile(start) => match (Settings::of(volume).profile, start) {
                (true, true) => Err(format!("Profile on Volume {name} is already started")),
                (false, false) => Err(format!("Profile on Volume {name} is not started")),
                _ => Ok(()),
            },
            Change::Bitrot(options) => check_bitrot(volume, options),
            _ => bricks::check(self, volume, op),
        }
    }

    /// Returns an error if the change needs server quorum and too few servers are up. The
    /// `reachable` argument is the number of servers that are up. Changes that help to recover from
    /// a lost quorum are always allowed.
    pub(super) fn check_quorum(&self, op: &Op, reachable: usize) -> Result<(), String> {
        let is_exempt = match &op.change {
            Change::Stop | Change::Delete | Change::Reset(_) => true,
            Change::SetOptions(options) => {
                options.iter().any(|(key, _)| key == "cluster.server-quorum-type")
            }
            _ => false,
        };
        let is_lost = self.volumes.get(&op.volume).is_some_and(|v| !self.has_quorum(v, reachable));
        refuse_if(is_lost && !is_exempt, "Quorum not met. Volume operation not allowed.")
    }
}

fn refuse_if(condition: bool, reason: impl ToString) -> Result<(), String> {
    if condition { Err(reason.to_string()) } else { Ok(()) }
}

fn check_options(volume: Option<&Volume>, change: &Change) -> Result<(), String> {
    let check = |key: &str, value: &str| {
        options::validate_for(volume, key, value).map(drop).map_err(|error| error.to_string())
    };
    match change {
        Change::Set(key, value) => check(key, value),
        Change::SetOptions(all) => all.iter().try_for_each(|(key, value)| check(key, value)),
        Change::Reset(Some(key)) if options::row(key).is_none() && !key.starts_with("user.") => {
            Err(format!("Option {key} does not exist\nDid you mean {}?", options::nearest(key)))
        }
        _ => Ok(()),
    }
}

fn check_rebalance(volume: &Volume, is_running: bool) -> Result<(), String> {
    let name = &volume.name;
    Err(if volume.set_count() < 2 {
        format!(
            "Volume {name} is not a distribute volume or contains only 1 brick.\n\
             Not performing rebalance"
        )
    } else if volume.status != Status::Started {
        format!("Volume {name} needs to be started to perform rebalance")
    } else if volume.is_shrinking() {
        format!(
            "A remove-brick task on volume {name} is not yet committed. Either commit or stop the \
             remove-brick task."
        )
    } else if is_running {
        format!("Rebalance on {name} is already started")
    } else {
        return Ok(());
    })
}

fn check_bitrot(volume: &Volume, options: &[(String, String)]) -> Result<(), String> {
    let (name, is_enabled) = (&volume.name, Settings::of(volume).bitrot);
    let sets = |key: &str, value: &str| options.iter().any(|(k, v)| k == key && v == value);
    refuse_if(
        volume.status != Status::Started,
        "Volume is stopped, start volume before executing bit rot command.",
    )?;
    if sets("features.bitrot", "on") {
        refuse_if(is_enabled, "Bitrot is already enabled")?;
        // The scrub compares copies instead of checking signatures, so it needs two copies.
        let copies = volume.replica - volume.arbiter;
        return refuse_if(copies < 2, Message::new("gluster-bitrot-needs-copies"));
    }
    refuse_if(!is_enabled, format!("Bitrot is not enabled on volume {name}"))?;
    match volume.option("features.scrub") == Some("pause") {
        true => refuse_if(
            sets("features.scrub", "pause"),
            format!("Scrub is already paused for volume {name}"),
        ),
        false => refuse_if(
            sets("features.scrub", "Active"),
            format!("Scrub is not paused for volume {name}"),
        ),
    }
}
