//! One server's part of a transaction: staging and committing.
//!
//! Staging checks the change against the definitions ([`super::state::State::judge`]) and against
//! this server's disks and processes. Committing stores the new definition and then starts and
//! stops processes to match it ([`Manager::follow`]).

use std::path::Path;
use std::sync::Arc;

use super::change::{Change, Op, POOL, Removal};
use super::daemons::key;
use super::server::Manager;
use super::{disk, hooks};
use crate::i18n::Message;
use crate::volume::brick::posix::mark_for_heal;
use crate::volume::definition::{Brick, Status, Volume};

impl Manager {
    /// Returns an error if this server cannot make the change.
    pub fn stage(&self, op: &Op) -> Result<(), String> {
        let (own, volume) = {
            let state = self.state();
            state.judge(op)?;
            (state.uuid, state.volumes.get(&op.volume).cloned())
        };
        if let Some(volume) = &volume {
            for brick in volume.bricks.iter().filter(|brick| brick.peer == own) {
                self.stage_existing_brick(op, volume, brick)?;
            }
        }
        if let Change::SetOptions(options) = &op.change {
            let mut folders = options.iter().filter(|(key, _)| key == "server.statedump-path");
            if let Some((_, folder)) = folders.find(|(_, folder)| !Path::new(folder).is_dir()) {
                return Err(format!("Failed: {folder} is not a directory"));
            }
        }
        let mut new = op.change.new_bricks().iter().filter(|brick| brick.peer == own);
        new.try_for_each(|brick| disk::stage_new_brick(brick, op.force))
    }

    /// Checks the change against one of this server's bricks.
    fn stage_existing_brick(&self, op: &Op, volume: &Volume, brick: &Brick) -> Result<(), String> {
        let is_running = self.daemons.brick(&key(volume, brick)).is_some();
        let is_down = !is_running && volume.status == Status::Started;
        let name = brick.name();
        match &op.change {
            Change::Start if !op.force => disk::check_brick(volume, brick),
            Change::AddReplicas { .. } if is_down && !op.force => Err(format!(
                "Brick {} is down, changing replica count needs all the bricks to be up to avoid \
                 data loss",
                brick.path
            )),
            Change::RemoveBrick { bricks, step: Removal::Start, .. }
                if is_down && bricks.iter().any(|removed| removed.is(brick)) =>
            {
                Err(format!(
                    "Found stopped brick {name}. Use force option to remove the offline brick"
                ))
            }
            // Check for remaining files only if the brick is running. A stopped brick may hold
            // outdated copies of files that were already migrated from its replicas.
            Change::RemoveBrick { step: Removal::Commit, .. }
                if brick.decommissioned && !is_down =>
            {
                match disk::remaining_file(brick).map_err(|error| format!("{name}: {error}"))? {
                    None => Ok(()),
                    Some(file) => Err(Message::new("gluster-file-remains")
                        .with("file", format!("{}:{}", brick.host, file.display()))
                        .nested("retry", Message::new("gluster-retry-migration"))
                        .to_string()),
                }
            }
            // Replacing the only up-to-date copy of a file would lose acknowledged writes.
            Change::ReplaceBrick { old, .. }
                if old.is(brick) && is_running && disk::heal_count(brick).is_ok_and(|n| n > 0) =>
            {
                let message = Message::new("gluster-heal-first").with("brick", name);
                Err(message.with("volume", &volume.name).to_string())
            }
            Change::ResetBrick { old, new: Some(_) } if old.is(brick) && is_running => {
                Err("Source brick must be stopped. Please use reset-brick start.".into())
            }
            _ => Ok(()),
        }
    }

    /// Makes the change on this server, with its hooks.
    pub async fn commit(self: &Arc<Self>, op: &Op) -> Result<(), String> {
        hooks::run(&self.place.state, op, "pre").await;
        if op.volume == POOL {
            self.state().change_pool_options(&op.change);
            self.save();
            self.reconcile().await;
        } else {
            self.commit_to_volume(op).await?;
        }
        self.log('I', &format!("Committed volume {} {}", op.change.name(), op.volume));
        hooks::run(&self.place.state, op, "post").await;
        Ok(())
    }

    async fn commit_to_volume(self: &Arc<Self>, op: &Op) -> Result<(), String> {
        let old = self.state().volumes.get(&op.volume).cloned();
        let new = op.apply(old.as_ref());
        // The rebalance process must have exited before the definition changes.
        match &op.change {
            Change::Stop
            | Change::StopRebalance
            | Change::RemoveBrick { step: Removal::Stop, .. } => {
                self.stop_task(&op.volume).await;
            }
            Change::Delete | Change::RemoveBrick { step: Removal::Commit | Removal::Force, .. } => {
                self.forget_task(&op.volume).await;
            }
            _ => {}
        }
        let replaced = op.change.replaced_brick().filter(|brick| brick.peer == self.uuid());
        if let Some((volume, brick)) = old.as_ref().zip(replaced) {
            self.daemons.stop_brick(&key(volume, brick)).await;
        }
        match &new {
            Some(volume) => {
                let is_new = |brick: &Brick| op.change.new_bricks().iter().any(|b| b.is(brick));
                self.prepare_new_bricks(volume, is_new)?;
                self.state().volumes.insert(op.volume.clone(), volume.clone());
            }
            None => {
                let mut state = self.state();
                state.volumes.remove(&op.volume);
                state.deleted.extend(old.as_ref().map(|volume| volume.id));
            }
        }
        let task = new.as_ref().zip(op.change.new_task());
        let task = task.map(|(volume, (id, mode))| self.record_task(volume, id, mode));
        self.save();
        let is_start = op.change == Change::Start;
        let all_running = self.follow(old.as_ref(), new.as_ref(), is_start).await;
        if let (Change::ResetBrick { new: Some(reset), .. }, Some(volume)) = (&op.change, &new) {
            self.start_bricks(volume, |brick| brick.is(reset)).await;
        }
        if let Change::AddReplicas { .. }
        | Change::ReplaceBrick { .. }
        | Change::ResetBrick { new: Some(_), .. } = &op.change
        {
            new.iter().for_each(|volume| self.heal_new_bricks(volume));
        }
        task.into_iter().for_each(|task| self.run_task(&task));
        if all_running || !is_start || op.force {
            return Ok(());
        }
        Err("Commit failed on localhost. Please check log file for details.".into())
    }

    /// Marks this server's new bricks with the volume id. A brick that joins an existing replica
    /// set is also marked for healing before it starts, so that no client trusts it while it is
    /// empty.
    pub(super) fn prepare_new_bricks(
        &self,
        volume: &Volume,
        is_new: impl Fn(&Brick) -> bool,
    ) -> Result<(), String> {
        let own = self.uuid();
        for (index, brick) in volume.bricks.iter().enumerate() {
            if brick.peer != own || !is_new(brick) {
                continue;
            }
            disk::mark_brick(volume, brick)?;
            let set = volume.sets().nth(index / volume.replica.max(1)).unwrap_or_default();
            if !set.iter().all(&is_new) {
                let marked = mark_for_heal(Path::new(&brick.path), &volume.client_name(index));
                marked.map_err(|error| format!("{}: {error}", brick.name()))?;
            }
        }
        Ok(())
    }
}
