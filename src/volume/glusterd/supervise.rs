//! Starts and stops this server's bricks and self-heal daemon to match the volume definitions.
//!
//! As in GlusterFS, a brick that dies stays dead until `volume start V force`. With the option
//! `terrarium.restart-bricks`, glusterd restarts the brick automatically.

use std::sync::Arc;
use std::time::Duration;

use super::daemons::{BrickKey, brick_log, key};
use super::disk;
use super::process::Process;
use super::server::Manager;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::options::Settings;

/// The delay before a dead brick is restarted under `terrarium.restart-bricks`.
const RESTART_DELAY: Duration = Duration::from_secs(1);
/// How many times, one second apart, the heal indices are checked after bricks have joined.
const NEW_BRICK_CHECKS: usize = 60;

impl Manager {
    /// Starts and stops processes after a volume has changed from `old` to `new`, and notifies its
    /// clients. A brick that died earlier is restarted only if `all` is set. Returns false if a
    /// brick failed to start.
    pub async fn follow(
        self: &Arc<Self>,
        old: Option<&Volume>,
        new: Option<&Volume>,
        all: bool,
    ) -> bool {
        let started = new.filter(|v| v.status == Status::Started);
        if let Some(old) = old {
            for brick in bricks_to_stop(old, started, self.uuid()) {
                self.daemons.stop_brick(&key(old, brick)).await;
            }
        }
        let mut all_running = true;
        if let Some(volume) = started {
            if let Err(e) = self.daemons.write_definition(&self.place, volume) {
                self.log('E', &format!("Failed to update the bricks of {}: {e}", volume.name));
            }
            let old = old.filter(|v| v.status == Status::Started);
            let is_new = |b: &Brick| old.is_none_or(|v| v.brick(&b.host, &b.path).is_none());
            all_running = self.start_bricks(volume, |b| all || is_new(b)).await;
        }
        self.reconcile().await;
        if let Some(volume) = new.or(old) {
            self.push_volume(&volume.name);
            self.tell_volume(&volume.name);
        }
        all_running
    }

    /// Starts the local bricks that the `which` predicate selects, unless they are running or
    /// server quorum is lost. Returns false if one failed to start.
    pub async fn start_bricks(
        self: &Arc<Self>,
        volume: &Volume,
        which: impl Fn(&Brick) -> bool,
    ) -> bool {
        let own = self.uuid();
        let mut all_running = true;
        for brick in volume.bricks.iter().filter(|b| b.peer == own && which(b)) {
            if !self.has_quorum(volume) && !self.daemons.is_there(&self.place, volume, brick) {
                self.state().without_quorum.insert(volume.name.clone());
            } else if let Err(why) = self.start_one_brick(volume, brick).await {
                self.log('E', &format!("Failed to start brick {}: {why}", brick.name()));
                all_running = false;
            }
        }
        all_running
    }

    async fn start_one_brick(
        self: &Arc<Self>,
        volume: &Volume,
        brick: &Brick,
    ) -> Result<(), String> {
        disk::check_brick(volume, brick)?;
        let log = brick_log(&self.place, brick);
        let started = self.daemons.start_brick(&self.place, volume, brick).await;
        if let Some(process) = started.map_err(|e| format!("{e}; see {}", log.display()))? {
            self.log('I', &format!("Brick {} is running (PID {})", brick.name(), process.pid));
            self.watch_brick(key(volume, brick), process);
        }
        Ok(())
    }

    /// Notifies clients when a brick exits, and restarts the brick if the volume asks for that.
    fn watch_brick(self: &Arc<Self>, key: BrickKey, process: Process) {
        let manager = self.clone();
        tokio::spawn(async move {
            let (name, path) = &key;
            process.ended().await;
            manager.log('I', &format!("Brick {path} of volume {name} has stopped"));
            manager.push_volume(name);
            tokio::time::sleep(RESTART_DELAY).await;
            let volume = manager.state().volumes.get(name).cloned();
            let volume = volume.filter(|volume| Settings::of(volume).restart_bricks);
            if let Some(volume) = volume.filter(|_| manager.daemons.is_current(&key, &process)) {
                manager.start_bricks(&volume, |brick| brick.path == *path).await;
                manager.push_volume(name);
            }
        });
    }

    /// Watches the local heal indices for a while after bricks have joined a volume.
    ///
    /// The new brick's self-heal daemon repairs the root directory. This repair adds the root's
    /// children to the indices of the other bricks, possibly after those bricks' daemons have
    /// finished crawling. Without this watch, the new index entries would wait for
    /// `cluster.heal-timeout`.
    pub(super) fn heal_new_bricks(self: &Arc<Self>, volume: &Volume) {
        let (manager, volume, own) = (self.clone(), volume.clone(), self.uuid());
        tokio::spawn(async move {
            for _ in 0..NEW_BRICK_CHECKS {
                tokio::time::sleep(Duration::from_secs(1)).await;
                let mut local = volume.bricks.iter().filter(|brick| brick.peer == own);
                if local.any(|brick| disk::heal_count(brick).is_ok_and(|count| count > 0)) {
                    manager.order_heal(&volume.name, false);
                }
            }
        });
    }

    /// Updates the self-heal daemon and server quorum. Runs after every change and whenever a peer
    /// connects or disconnects.
    pub(super) async fn reconcile(self: &Arc<Self>) {
        self.run_healer_as_needed().await;
        // During start-up, peers that are up may not have connected yet.
        if self.ready.is_cancelled() {
            self.enforce_server_quorum().await;
        }
    }

    /// Starts the self-heal daemon if any volume needs it, and stops it otherwise.
    pub async fn run_healer_as_needed(self: &Arc<Self>) {
        self.tell_pool();
        let needs_healer = |v: &Volume| {
            v.status == Status::Started && v.is_replicated() && Settings::of(v).self_heal_daemon
        };
        let is_needed = self.state().volumes.values().any(needs_healer);
        if !is_needed {
            self.daemons.stop_healer().await;
        } else if let Err(e) = self.daemons.start_healer(&self.place) {
            self.log('E', &format!("Failed to start the self-heal daemon: {e}"));
        }
    }

    fn has_quorum(&self, volume: &Volume) -> bool {
        let reachable = self.connected().len() + 1;
        self.state().has_quorum(volume, reachable)
    }

    /// Stops the local bricks of each volume that has lost server quorum, and restarts those of
    /// each volume that has regained it.
    pub(super) async fn enforce_server_quorum(self: &Arc<Self>) {
        let _exclusive = self.quorum_change.lock().await;
        let own = self.uuid();
        let volumes: Vec<Volume> = self.state().volumes.values().cloned().collect();
        for volume in volumes.iter().filter(|v| v.status == Status::Started) {
            let name = &volume.name;
            let was_lost = self.state().without_quorum.remove(name);
            if !self.has_quorum(volume) {
                self.state().without_quorum.insert(name.clone());
                if !was_lost {
                    let text =
                        format!("Server quorum lost for volume {name}. Stopping local bricks.");
                    self.log('C', &text);
                }
                for brick in volume.bricks.iter().filter(|brick| brick.peer == own) {
                    self.daemons.stop_brick(&key(volume, brick)).await;
                }
            } else if was_lost {
                let text =
                    format!("Server quorum regained for volume {name}. Starting local bricks.");
                self.log('C', &text);
                self.start_bricks(volume, |_| true).await;
                self.push_volume(name);
            }
        }
    }
}

/// Returns the local bricks that must not run after a change. A path alone does not identify a
/// brick, because bricks on other servers may have the same path.
fn bricks_to_stop<'a>(
    old: &'a Volume,
    started: Option<&Volume>,
    own: uuid::Uuid,
) -> Vec<&'a Brick> {
    let kept = |b: &Brick| started.is_some_and(|v| v.brick(&b.host, &b.path).is_some());
    old.bricks.iter().filter(|b| b.peer == own && !kept(b)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_a_brick_does_not_stop_one_with_the_same_path_on_another_server() {
        let old = crate::volume::definition::tests::volume(1, 3);
        let mut new = old.clone();
        new.bricks.remove(0);
        let (first, second) = (old.bricks[0].peer, old.bricks[1].peer);
        assert_eq!(bricks_to_stop(&old, Some(&new), first), [&old.bricks[0]]);
        assert!(bricks_to_stop(&old, Some(&new), second).is_empty());
        assert_eq!(bricks_to_stop(&old, None, second), [&old.bricks[1]]);
    }
}
