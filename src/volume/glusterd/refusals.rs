//! Whether a change of a volume is allowed by what a manager knows: the part of a transaction's validation that needs no disk. The
//! refusals are GlusterFS's words and follow `volume start: gv0: failed: `.

use crate::volume::definition::{Brick, Status};
use crate::volume::options;

use super::change::{Change, Op};
use super::state::State;
use super::task::Task;

impl State {
    /// Whether the change is allowed, as far as definitions tell.
    pub fn judge(&self, op: &Op) -> Result<(), String> {
        let name = &op.volume;
        if let Change::Create(volume) = &op.change {
            let taken = self.volumes.contains_key(name);
            let free = || self.judge_new_bricks(&volume.bricks, volume.replica, op.force);
            return if taken { Err(format!("Volume {name} already exists")) } else { free() };
        }
        let volume = self.volume(name)?;
        let is_started = volume.status == Status::Started;
        let moves_files = self.tasks.get(name).is_some_and(Task::is_running);
        Err(match &op.change {
            Change::Start if is_started && !op.force => format!("Volume {name} already started"),
            Change::Stop if !is_started && !op.force => {
                format!("Volume {name} is not in the started state")
            }
            Change::Stop if moves_files && !op.force => {
                format!("rebalance session is in progress for the volume '{name}'")
            }
            Change::Delete if is_started => {
                format!(
                    "Volume {name} has been started.Volume needs to be stopped before deletion."
                )
            }
            Change::Set(key, value) => {
                return options::check(key, value).map_err(|e| e.to_string());
            }
            Change::AddBrick(_) if moves_files => {
                format!(
                    "Volume name {name} rebalance is in progress. Please retry after completion"
                )
            }
            Change::AddBrick(bricks) => {
                return self.judge_new_bricks(bricks, volume.replica, op.force);
            }
            Change::Rebalance { .. } if volume.set_count() < 2 => {
                format!(
                    "Volume {name} is not a distribute volume or contains only 1 brick.\nNot performing rebalance"
                )
            }
            Change::Rebalance { .. } if !is_started => {
                format!("Volume {name} needs to be started to perform rebalance")
            }
            Change::Rebalance { .. } if moves_files => {
                format!("Rebalance on {name} is already started")
            }
            _ => return Ok(()),
        })
    }

    /// New bricks come in whole sets, and none may be, contain, or be contained by a brick that a volume has.
    fn judge_new_bricks(
        &self,
        bricks: &[Brick],
        replica: usize,
        force: bool,
    ) -> Result<(), String> {
        let count = bricks.len();
        if !count.is_multiple_of(replica) {
            return Err(format!(
                "Incorrect number of bricks supplied {count} with count {replica}"
            ));
        }
        if !force && bricks.chunks(replica).any(shares_a_server) {
            return Err(SAME_SERVER.into());
        }
        let owned: Vec<&Brick> = self.volumes.values().flat_map(|v| &v.bricks).collect();
        let clash = bricks
            .iter()
            .find(|b| owned.iter().any(|o| o.peer == b.peer && overlap(&o.path, &b.path)));
        clash.map_or(Ok(()), |brick| {
            let name = brick.name();
            Err(format!("Brick: {name} not available. Brick may be containing or be contained by an existing brick."))
        })
    }
}

const SAME_SERVER: &str = "Multiple bricks of a replicate volume are present on the same server. This setup is not optimal. Bricks should be on different nodes to have best fault tolerant configuration. Use 'force' at the end of the command if you want to override this behavior. ";

/// Whether two bricks of a set are on one server.
fn shares_a_server(set: &[Brick]) -> bool {
    set.iter().enumerate().any(|(i, b)| set[..i].iter().any(|other| other.peer == b.peer))
}

/// Whether one path is the other or lies in it.
fn overlap(a: &str, b: &str) -> bool {
    let inside = |outer: &str, inner: &str| std::path::Path::new(inner).starts_with(outer);
    inside(a, b) || inside(b, a)
}
