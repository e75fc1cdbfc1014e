//! What a change means for one server: may it be done here, and then doing it.
//!
//! Staging looks at definitions ([`super::state::State::judge`]) and at this server's disks. Committing computes the new
//! definition, stores it, and lets the processes follow the difference ([`Manager::follow`]): bricks that should run are
//! started, those that should not are stopped, and everybody who uses the volume is told.

use std::sync::Arc;
use std::time::Duration;

use super::change::{Change, DefragMode, Op};
use super::daemons::key;
use super::disk;
use super::server::Manager;
use super::task::Task;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::handshake::{Defrag, DefragState};
use crate::volume::options;

/// How long the last word of a mover that has ended may be under way.
const LAST_WORD: Duration = Duration::from_secs(1);

impl Manager {
    /// Whether the change could be done here.
    pub fn stage(&self, op: &Op) -> Result<(), String> {
        let state = self.state();
        state.judge(op)?;
        let own = state.uuid;
        let local = |b: &&Brick| b.peer == own;
        op.change
            .new_bricks()
            .iter()
            .filter(local)
            .try_for_each(|b| disk::stage_new_brick(b, op.force))?;
        if op.change != Change::Start || op.force {
            return Ok(());
        }
        let volume = state.volume(&op.volume)?;
        volume.bricks.iter().filter(local).try_for_each(|b| disk::check_brick(volume, b))
    }

    pub async fn commit(self: &Arc<Self>, op: &Op) -> Result<(), String> {
        let old = self.state().volumes.get(&op.volume).cloned();
        let new = op.apply(old.as_ref());
        match &new {
            Some(volume) => {
                let own = self.uuid();
                let mut bricks = op.change.new_bricks().iter().filter(|b| b.peer == own);
                bricks.try_for_each(|b| disk::mark_brick(volume, b))?;
                self.state().volumes.insert(op.volume.clone(), volume.clone());
                if let Change::Rebalance { mode, task } = &op.change {
                    self.begin_task(volume, *task, *mode);
                }
            }
            None => self.forget_volume(&op.volume),
        }
        self.save();
        let starts = op.change == Change::Start;
        let all_run = self.follow(old.as_ref(), new.as_ref(), starts).await;
        if all_run || !starts || op.force {
            return Ok(());
        }
        Err("Commit failed on localhost. Please check log file for details.".into())
    }

    fn forget_volume(&self, name: &str) {
        let mut state = self.state();
        state.tasks.remove(name);
        if let Some(volume) = state.volumes.remove(name) {
            state.deleted.insert(volume.id);
        }
    }

    /// Lets the processes of this server follow a change: none → created, started, stopped, smaller, larger, gone. A brick that died
    /// earlier stays dead unless `all` are to run. Gives whether those run that should.
    pub async fn follow(
        self: &Arc<Self>,
        old: Option<&Volume>,
        new: Option<&Volume>,
        all: bool,
    ) -> bool {
        let started = new.filter(|v| v.status == Status::Started);
        if let Some(old) = old {
            for brick in gone(old, started, self.uuid()) {
                self.daemons.stop_brick(&key(old, brick)).await;
            }
        }
        let mut all_run = true;
        if let Some(volume) = started {
            let _ = self.daemons.write_definition(&self.place, volume);
            let old = old.filter(|v| v.status == Status::Started);
            let ran = |b: &Brick| old.is_some_and(|v| v.brick(&b.host, &b.path).is_some());
            all_run = self.start_bricks(volume, |b| all || !ran(b)).await;
        }
        self.run_healer_as_needed().await;
        if let Some(volume) = new.or(old) {
            self.push_volume(&volume.name);
            self.tell_volume(&volume.name);
        }
        all_run
    }

    /// Starts those bricks of this server that are meant and do not run; gives whether they run then.
    pub async fn start_bricks(
        self: &Arc<Self>,
        volume: &Volume,
        which: impl Fn(&Brick) -> bool,
    ) -> bool {
        let own = self.uuid();
        let mut all_run = true;
        for brick in volume.bricks.iter().filter(|b| b.peer == own && which(b)) {
            if let Err(why) = self.start_one_brick(volume, brick).await {
                self.log('E', &format!("Failed to start brick {}: {why}", brick.name()));
                all_run = false;
            }
        }
        all_run
    }

    async fn start_one_brick(
        self: &Arc<Self>,
        volume: &Volume,
        brick: &Brick,
    ) -> Result<(), String> {
        disk::check_brick(volume, brick)?;
        let started = self.daemons.start_brick(&self.place, volume, brick).await;
        let started = started
            .map_err(|e| format!("brick {} does not run: {e}; its log says more", brick.name()))?;
        if let Some(process) = started {
            let (manager, volume, name) = (self.clone(), volume.name.clone(), brick.name());
            // It stays so until `volume start V force`.
            tokio::spawn(async move {
                process.ended().await;
                manager.log('I', &format!("brick {name} of {volume} is not running any more"));
                manager.push_volume(&volume);
            });
        }
        Ok(())
    }

    /// Sees to it that the self-heal daemon is as the definitions say: after every change, and when peers come and go.
    pub async fn run_healer_as_needed(self: &Arc<Self>) {
        self.tell_pool();
        let volumes: Vec<Volume> = self.state().volumes.values().cloned().collect();
        let healed = |v: &Volume| {
            v.status == Status::Started
                && v.is_replicated()
                && options::is_on(v, "cluster.self-heal-daemon")
        };
        if volumes.iter().any(healed) {
            if let Err(e) = self.daemons.start_healer(&self.place) {
                self.log('E', &format!("the self-heal daemon could not be started: {e}"));
            }
        } else {
            self.daemons.stop_healer().await;
        }
    }

    fn begin_task(self: &Arc<Self>, volume: &Volume, id: uuid::Uuid, mode: DefragMode) {
        let own = self.uuid();
        let works = volume.bricks.iter().any(|b| b.peer == own);
        let task = Task::begin(&volume.name, id, mode, works);
        self.tell_task(&task);
        self.state().tasks.insert(volume.name.clone(), task);
        if !works {
            return;
        }
        match self.daemons.start_mover(&self.place, &volume.name, mode) {
            Ok(process) => {
                let (manager, name) = (self.clone(), volume.name.clone());
                tokio::spawn(async move {
                    process.ended().await;
                    tokio::time::sleep(LAST_WORD).await;
                    manager.mover_ended(&name, id);
                });
            }
            Err(e) => {
                self.log('E', &format!("the rebalance process could not be started: {e}"));
                self.mover_ended(&volume.name, id);
            }
        }
    }

    /// A mover that ended without having said how it went has failed.
    fn mover_ended(&self, volume: &str, id: uuid::Uuid) {
        let left = self
            .state()
            .tasks
            .get(volume)
            .filter(|t| t.id == id && t.is_running())
            .map(|t| t.progress.clone());
        left.map(|progress| self.moved(Defrag { state: DefragState::Failed, ..progress }));
    }

    /// A mover tells how far it is.
    pub fn moved(&self, progress: Defrag) -> Result<(), String> {
        let task = {
            let mut state = self.state();
            let task = state.tasks.get_mut(&progress.volume);
            let task = task.ok_or_else(|| format!("volume {} has no task", progress.volume))?;
            task.progress = progress;
            task.clone()
        };
        self.tell_task(&task);
        if !task.is_running() {
            self.save();
        }
        Ok(())
    }
}

/// This server's bricks that should not run after a change. Bricks of other servers may have the same path.
fn gone<'a>(old: &'a Volume, started: Option<&Volume>, own: uuid::Uuid) -> Vec<&'a Brick> {
    let kept = |b: &Brick| started.is_some_and(|v| v.brick(&b.host, &b.path).is_some());
    old.bricks.iter().filter(|b| b.peer == own && !kept(b)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// When server1's brick leaves, server2 goes on with its own, although it has the same path.
    #[test]
    fn a_brick_that_leaves_takes_no_namesake_along() {
        let old = crate::volume::definition::tests::volume(1, 3);
        let mut new = old.clone();
        new.bricks.remove(0);
        let (first, second) = (old.bricks[0].peer, old.bricks[1].peer);
        assert_eq!(gone(&old, Some(&new), first), [&old.bricks[0]]);
        assert!(gone(&old, Some(&new), second).is_empty());
        assert_eq!(gone(&old, None, second), [&old.bricks[1]]);
    }
}
