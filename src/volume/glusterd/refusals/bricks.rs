//! Validates the changes that add, remove and replace bricks.

use std::path::Path;

use super::refuse_if;
use crate::i18n::Message;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::glusterd::change::{Change, Op, Removal};
use crate::volume::glusterd::state::State;
use crate::volume::handshake::DefragState;

const SAME_SERVER: &str = "Multiple bricks of a replicate volume are present on the same server. \
    This setup is not optimal. Bricks should be on different nodes to have best fault tolerant \
    configuration. Use 'force' at the end of the command if you want to override this behavior. ";
const WITHOUT_REDUCING: &str = "Removing bricks from replicate configuration is not allowed \
    without reducing replica count explicitly.";
const DISTRIBUTE_ONLY: &str = "replace-brick is not permitted on distribute only volumes. Please \
    use add-brick and remove-brick operations instead.";

pub(super) fn check(state: &State, volume: &Volume, op: &Op) -> Result<(), String> {
    match &op.change {
        Change::AddBrick(bricks) => {
            check_no_task(state, volume)?;
            check_new_sets(state, bricks, volume.replica, op.force)
        }
        Change::AddReplicas { bricks, replica, arbiter } => {
            check_no_task(state, volume)?;
            check_new_counts(volume, bricks.len(), *replica, *arbiter)?;
            let shared = op.apply(Some(volume)).is_some_and(|new| new.sets().any(shares_a_server));
            refuse_if(shared && !op.force, SAME_SERVER)?;
            check_paths_are_free(state, bricks)
        }
        Change::RemoveBrick { bricks, replica, step, .. } => {
            check_removal(state, volume, bricks, replica.unwrap_or(volume.replica), *step)
        }
        Change::ReplaceBrick { old, new } => {
            refuse_if(!volume.is_replicated(), DISTRIBUTE_ONLY)?;
            check_replaceable(state, volume, old)?;
            check_paths_are_free(state, std::slice::from_ref(new))
        }
        Change::ResetBrick { old, new } => {
            check_replaceable(state, volume, old)?;
            match new {
                None => Ok(()),
                // The host name may differ: reset-brick is also how a brick is renamed.
                Some(new) if (new.peer, &new.path) == (old.peer, &old.path) => refuse_if(
                    !op.force,
                    "When destination brick is same as source brick, please use 'commit force'.",
                ),
                Some(_) if !volume.is_replicated() => Err(DISTRIBUTE_ONLY.into()),
                Some(new) => check_paths_are_free(state, std::slice::from_ref(new)),
            }
        }
        _ => Ok(()),
    }
}

/// Checks that the bricks form whole replica sets, each spread over different servers.
pub(super) fn check_new_sets(
    state: &State,
    bricks: &[Brick],
    replica: usize,
    force: bool,
) -> Result<(), String> {
    let count = bricks.len();
    refuse_if(
        count == 0 || !count.is_multiple_of(replica),
        format!("Incorrect number of bricks supplied {count} with count {replica}"),
    )?;
    refuse_if(!force && bricks.chunks(replica).any(shares_a_server), SAME_SERVER)?;
    check_paths_are_free(state, bricks)
}

fn shares_a_server(set: &[Brick]) -> bool {
    set.iter().enumerate().any(|(i, b)| set[..i].iter().any(|other| other.peer == b.peer))
}

/// Checks that no new brick equals, contains or is inside another brick of the same server.
fn check_paths_are_free(state: &State, bricks: &[Brick]) -> Result<(), String> {
    let overlap = |a: &Brick, b: &Brick| {
        let (a_path, b_path) = (Path::new(&a.path), Path::new(&b.path));
        a.peer == b.peer && (a_path.starts_with(b_path) || b_path.starts_with(a_path))
    };
    for (i, brick) in bricks.iter().enumerate() {
        let mut others = state.volumes.values().flat_map(|v| &v.bricks).chain(&bricks[..i]);
        if others.any(|other| overlap(other, brick)) {
            return Err(format!(
                "Brick: {} not available. Brick may be containing or be contained by an existing \
                 brick.",
                brick.name()
            ));
        }
    }
    Ok(())
}

fn is_moving_files(state: &State, volume: &Volume) -> bool {
    state.tasks.get(&volume.name).is_some_and(|task| task.is_running())
}

fn check_no_task(state: &State, volume: &Volume) -> Result<(), String> {
    let task = if volume.is_shrinking() { "remove-brick" } else { "rebalance" };
    refuse_if(
        volume.is_shrinking() || is_moving_files(state, volume),
        format!("Volume name {} {task} is in progress. Please retry after completion", volume.name),
    )
}

fn check_new_counts(
    volume: &Volume,
    count: usize,
    replica: usize,
    arbiter: usize,
) -> Result<(), String> {
    let old = volume.replica;
    refuse_if(
        replica < old,
        format!("Incorrect replica count ({replica}) supplied. Volume already has ({old})"),
    )?;
    refuse_if(replica == old, "Cannot convert replica 3 volume to arbiter volume.")?;
    refuse_if(
        volume.arbiter > 0 || (arbiter > 0 && replica != 3),
        "Increasing replica count for arbiter volumes is not supported.",
    )?;
    let needed = volume.set_count().saturating_mul(replica - old);
    refuse_if(
        count != needed,
        format!("Incorrect number of bricks supplied {count} with count {needed}"),
    )
}

fn check_replaceable(state: &State, volume: &Volume, old: &Brick) -> Result<(), String> {
    let name = &volume.name;
    refuse_if(
        volume.brick(&old.host, &old.path).is_none(),
        format!("brick: {} does not exist in volume: {name}", old.name()),
    )?;
    refuse_if(volume.status != Status::Started, format!("volume: {name} is not started"))?;
    check_no_task(state, volume)
}

fn check_removal(
    state: &State,
    volume: &Volume,
    bricks: &[Brick],
    replica: usize,
    step: Removal,
) -> Result<(), String> {
    let name = &volume.name;
    let mut indices = vec![];
    for brick in bricks {
        let unknown = || format!("Incorrect brick {} for volume {name}", brick.name());
        let (index, _) = volume.brick(&brick.host, &brick.path).ok_or_else(unknown)?;
        refuse_if(indices.contains(&index), format!("Duplicate bricks found {}", brick.name()))?;
        indices.push(index);
    }
    let names_the_decommissioned = (0..volume.bricks.len())
        .all(|index| volume.bricks[index].decommissioned == indices.contains(&index));
    let other_task = format!(
        "An earlier remove-brick task exists for volume {name}. Either commit it or stop it before \
         starting a new task."
    );
    match step {
        Removal::Stop => {
            return refuse_if(
                !volume.is_shrinking(),
                format!("remove-brick not started for volume {name}."),
            );
        }
        Removal::Start => {
            refuse_if(
                volume.status != Status::Started,
                format!(
                    "Volume {name} needs to be started before remove-brick (you can use 'force' \
                     or 'commit' to override this behavior)"
                ),
            )?;
            // Running `remove-brick start` again for the same bricks retries the files that the
            // last run did not move.
            let is_retry = names_the_decommissioned && !is_moving_files(state, volume);
            refuse_if(volume.is_shrinking() && !is_retry, other_task)?;
            if !is_retry {
                check_no_task(state, volume)?;
            }
        }
        Removal::Commit => {
            if let Some(index) = indices.iter().find(|i| !volume.bricks[**i].decommissioned) {
                let brick = volume.bricks[*index].name();
                return Err(format!(
                    "Brick {brick} is not decommissioned. Use start or force option"
                ));
            }
            refuse_if(!names_the_decommissioned, Message::new("gluster-commit-all-bricks"))?;
            check_migration_is_complete(state, volume)?;
        }
        Removal::Force if volume.is_shrinking() => {
            refuse_if(!names_the_decommissioned, other_task)?
        }
        Removal::Force => check_no_task(state, volume)?,
    }
    if replica == volume.replica {
        check_whole_sets(volume, &indices)
    } else {
        check_fewer_replicas(volume, &indices, replica, step)
    }
}

/// Checks this server's part of a remove-brick task.
fn check_migration_is_complete(state: &State, volume: &Volume) -> Result<(), String> {
    if !volume.bricks.iter().any(|brick| brick.decommissioned && brick.peer == state.uuid) {
        return Ok(());
    }
    let task = state.tasks.get(&volume.name).filter(|task| task.is_removal());
    match task.map(|task| (task.progress.state, task.progress.failures)) {
        Some((DefragState::Completed, 0)) => Ok(()),
        Some((DefragState::InProgress, _)) => {
            Err("use 'force' option as migration is in progress".into())
        }
        _ => Err(format!(
            "use 'force' option as migration has failed\n{}",
            Message::new("gluster-retry-migration")
        )),
    }
}

fn bricks_per_set(volume: &Volume, indices: &[usize]) -> Vec<usize> {
    let in_set = |set| indices.iter().filter(|index| **index / volume.replica == set).count();
    (0..volume.set_count()).map(in_set).collect()
}

fn check_whole_sets(volume: &Volume, indices: &[usize]) -> Result<(), String> {
    let (count, replica) = (indices.len(), volume.replica);
    refuse_if(
        count >= volume.bricks.len(),
        "Deleting all the bricks of the volume is not allowed",
    )?;
    refuse_if(volume.set_count() == 1, WITHOUT_REDUCING)?;
    refuse_if(
        !count.is_multiple_of(replica),
        format!("Remove brick incorrect brick count of {count} for replica {replica}"),
    )?;
    let is_partial = bricks_per_set(volume, indices).iter().any(|n| *n != 0 && *n != replica);
    refuse_if(is_partial, "Bricks not from same subvol for replica")
}

fn check_fewer_replicas(
    volume: &Volume,
    indices: &[usize],
    replica: usize,
    step: Removal,
) -> Result<(), String> {
    let old = volume.replica;
    refuse_if(
        replica > old,
        format!("given replica count ({replica}) is more than volume's replica count ({old})"),
    )?;
    refuse_if(replica == 0, "replica count should be greater than 0 in case of remove-brick")?;
    refuse_if(
        step == Removal::Start,
        "Migration of data is not needed when reducing replica count. Use the 'force' option",
    )?;
    // An arbiter has no file data, so it must never become an ordinary replica.
    let arbiters = indices.iter().filter(|index| volume.is_arbiter(**index)).count();
    if volume.arbiter > 0 && arbiters < volume.set_count() {
        return Err(if replica == 2 {
            "Remove arbiter brick(s) only when converting from arbiter to replica 2 subvolume."
        } else {
            "Removed bricks must contain arbiter when converting from arbiter to plain distribute \
             volume."
        }
        .into());
    }
    let needed = (old - replica) * volume.set_count();
    refuse_if(
        bricks_per_set(volume, indices).iter().any(|n| *n != old - replica),
        format!(
            "need {needed}(xN) bricks for reducing replica count of the volume from {old} to \
             {replica}"
        ),
    )
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;
    use crate::volume::definition::tests::volume;
    use crate::volume::glusterd::task::Task;
    use crate::volume::handshake::DefragMode;

    fn removal(volume: &Volume, indices: &[usize], replica: Option<usize>, step: Removal) -> Op {
        let bricks = indices.iter().map(|index| volume.bricks[*index].clone()).collect();
        let change = Change::RemoveBrick { bricks, replica, step, task: Uuid::nil() };
        Op { volume: "gv0".into(), change, force: false }
    }

    #[test]
    fn a_removal_takes_whole_sets_or_the_same_number_from_every_set() {
        let gv0 = Volume { status: Status::Started, arbiter: 1, ..volume(3, 6) };
        let cases: [(&[usize], Option<usize>, &str); 9] = [
            (&[3, 4, 5], None, "ok"),
            (&[2, 5], Some(2), "ok"),
            (&[0, 2, 4, 5], Some(1), "ok"),
            (&[2, 3, 4], None, "not from same subvol"),
            (&[3, 3, 3], None, "Duplicate"),
            (&[0, 1, 2, 3, 4, 5], None, "Deleting all"),
            (&[0, 1, 2, 3, 4, 5], Some(0), "greater than 0"),
            (&[1, 5], Some(2), "Remove arbiter brick(s) only"),
            (&[0, 2, 5], Some(1), "need 4(xN)"),
        ];
        for (indices, replica, expected) in cases {
            let op = removal(&gv0, indices, replica, Removal::Force);
            let outcome = check(&State::default(), &gv0, &op).err().unwrap_or("ok".into());
            assert!(outcome.contains(expected), "{indices:?}: {outcome}");
        }
    }

    #[test]
    fn commit_needs_a_migration_that_completed_without_failures() {
        let mut gv0 = Volume { status: Status::Started, ..volume(1, 2) };
        gv0.bricks[1].decommissioned = true;
        let mut state = State { uuid: gv0.bricks[1].peer, ..State::default() };
        let commit = removal(&gv0, &[1], None, Removal::Commit);
        assert!(check(&state, &gv0, &commit).is_err(), "this server has not run the task");
        use DefragState::{Completed, Failed, InProgress};
        for (progress, failures) in [(InProgress, 0), (Failed, 0), (Completed, 1), (Completed, 0)] {
            let mut task = Task::begin("gv0", Uuid::nil(), DefragMode::RemoveBrick, true);
            (task.progress.state, task.progress.failures) = (progress, failures);
            state.tasks.insert("gv0".into(), task);
            let is_complete = (progress, failures) == (Completed, 0);
            assert_eq!(check(&state, &gv0, &commit).is_ok(), is_complete, "{progress:?}");
        }
    }
}
