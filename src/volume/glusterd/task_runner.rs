//! Runs this server's rebalance process for a rebalance or remove-brick task.
//!
//! The process can safely start again from the beginning. glusterd therefore restarts the process
//! if the process dies, and also after glusterd itself has restarted.

use std::sync::Arc;
use std::time::Duration;

use uuid::Uuid;

use super::server::Manager;
use super::task::Task;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::handshake::{Defrag, DefragMode, DefragState};

/// How long glusterd waits for a process's final report after the process has exited.
const FINAL_REPORT_WAIT: Duration = Duration::from_secs(1);
/// The number of times that the process may die before the task counts as failed.
const ATTEMPTS: usize = 20;

impl Manager {
    /// Makes a new task the volume's current one, and returns it. The caller saves the state.
    pub(super) fn record_task(&self, volume: &Volume, id: Uuid, mode: DefragMode) -> Task {
        let own = self.uuid();
        let is_affected = |brick: &Brick| mode != DefragMode::RemoveBrick || brick.decommissioned;
        let works = volume.bricks.iter().any(|brick| brick.peer == own && is_affected(brick));
        let task = Task::begin(&volume.name, id, mode, works);
        self.state().tasks.insert(volume.name.clone(), task.clone());
        task
    }

    /// Keeps the task's process running until the task completes, fails or is stopped.
    pub(super) fn run_task(self: &Arc<Self>, task: &Task) {
        self.tell_task(task);
        let (manager, Task { id, mode, progress }) = (self.clone(), task.clone());
        let name = progress.volume;
        tokio::spawn(async move {
            let is_running = || {
                let state = manager.state();
                state.tasks.get(&name).is_some_and(|task| task.id == id && task.is_running())
            };
            for _ in 0..ATTEMPTS {
                if !is_running() {
                    return;
                }
                manager.log('I', &format!("Starting {} on volume {name}", mode.word()));
                match manager.daemons.start_mover(&manager.place, &name, mode) {
                    Ok(process) if !is_running() => return process.stop().await,
                    Ok(process) => process.ended().await,
                    Err(e) => manager.log('E', &format!("Failed to start rebalance: {e}")),
                }
                tokio::time::sleep(FINAL_REPORT_WAIT).await;
            }
            if is_running() {
                manager.finish_task(&name, DefragState::Failed);
            }
        });
    }

    /// Restarts the tasks that were running when glusterd last exited. A rebalance process that is
    /// still running is replaced, because the reports that it sent while glusterd was down were
    /// lost.
    pub(super) async fn resume_tasks(self: &Arc<Self>) {
        let tasks: Vec<Task> = self.state().tasks.values().cloned().collect();
        for task in &tasks {
            if task.is_running() {
                self.daemons.stop_rebalance(&self.place, &task.progress.volume).await;
            }
            self.run_task(task);
        }
    }

    /// Starts or ends the local task if a definition from a peer shows that this server missed the
    /// command.
    pub(super) async fn align_task(self: &Arc<Self>, volume: &Volume) {
        let is_removal = self.state().tasks.get(&volume.name).is_some_and(Task::is_removal);
        if is_removal && !volume.is_shrinking() {
            self.forget_task(&volume.name).await;
        } else if volume.status != Status::Started {
            self.stop_task(&volume.name).await;
        } else if volume.is_shrinking() && !is_removal {
            self.stop_task(&volume.name).await;
            let task = self.record_task(volume, Uuid::new_v4(), DefragMode::RemoveBrick);
            self.save();
            self.run_task(&task);
        }
    }

    /// Stops the volume's task if it is running here.
    pub(super) async fn stop_task(&self, volume: &str) {
        if self.finish_task(volume, DefragState::Stopped) {
            self.daemons.stop_rebalance(&self.place, volume).await;
        }
    }

    /// Stops the volume's task and removes it from `volume status`.
    pub(super) async fn forget_task(&self, volume: &str) {
        self.stop_task(volume).await;
        if self.state().tasks.remove(volume).is_some() {
            self.save();
        }
    }

    /// Sets the final state of a running task. Returns false if no task was running.
    fn finish_task(&self, volume: &str, state: DefragState) -> bool {
        let running = self.state().tasks.get(volume).filter(|task| task.is_running()).cloned();
        running.is_some_and(|task| self.moved(Defrag { state, ..task.progress }).is_ok())
    }

    /// Records a progress report from the rebalance process. A late report cannot revive a task
    /// that has ended.
    pub fn moved(&self, progress: Defrag) -> Result<(), String> {
        let name = progress.volume.clone();
        let task = {
            let mut state = self.state();
            let task = state.tasks.get_mut(&name).filter(|task| task.is_running());
            let task = task.ok_or_else(|| format!("volume {name} has no running task"))?;
            task.progress = progress;
            task.clone()
        };
        self.tell_task(&task);
        if !task.is_running() {
            let (mode, state) = (task.mode.word(), task.progress.state.word());
            self.log('I', &format!("Task {mode} on volume {name}: {state}"));
            self.save();
        }
        Ok(())
    }
}
