//! Runs a change on this server and all connected peers: lock, stage, commit, unlock.
//!
//! Disconnected peers are skipped, and catch up when they return ([`super::peer`]). If staging
//! fails, nothing changes on any server. As in GlusterFS, a failed commit is reported but not
//! rolled back.

use std::sync::Arc;

use futures::future::join_all;
use uuid::Uuid;

use super::change::{Change, Op, Removal, birth_options};
use super::connection::{CallError, Caller};
use super::hosts::server_name;
use super::protocol::Peer;
use super::protocol::{Commit, Lock, Stage, Unlock};
use super::server::{Manager, PATIENCE};
use crate::volume::definition::{Brick, Volume};
use crate::volume::handshake::Request;
use crate::volume::options;

type Links = Vec<(Peer, Arc<Caller>)>;

/// The text that `gluster` prints when a request times out.
const TIMED_OUT: &str = "Error : Request timed out";

impl Manager {
    /// Runs a transaction. Returns the id of the task that it started, if any.
    pub async fn transact(self: &Arc<Self>, mut op: Op) -> Result<Option<Uuid>, String> {
        self.complete(&mut op)?;
        let (links, by) = (self.connected(), self.uuid());
        self.state().lock(&op.volume, by, std::time::Instant::now())?;
        let outcome = match self.lock_peers(&links, &op, by).await {
            Ok(()) => self.stage_and_commit(&links, &op).await,
            refused => refused,
        };
        let unlock = Unlock { by, volume: op.volume.clone() };
        join_all(links.iter().map(|(_, link)| link.call(&unlock, PATIENCE))).await;
        self.state().unlock(&op.volume, by);
        if let Err(why) = &outcome {
            self.log('E', &format!("volume {} {} failed: {why}", op.change.name(), op.volume));
        }
        outcome.map(|()| op.change.new_task().map(|(id, _)| id))
    }

    async fn lock_peers(&self, links: &Links, op: &Op, by: Uuid) -> Result<(), String> {
        let lock = Lock { by, volume: op.volume.clone() };
        self.ask_peers(links, &lock, |host, refused| {
            if refused.starts_with("Another transaction") {
                refused
            } else {
                format!("Locking failed on {host}. {refused}")
            }
        })
        .await
        .map(drop)
    }

    async fn stage_and_commit(self: &Arc<Self>, links: &Links, op: &Op) -> Result<(), String> {
        self.state().check_quorum(op, links.len() + 1)?;
        self.stage(op)?;
        let stage = Stage { op: op.clone() };
        self.ask_peers(links, &stage, |host, refused| match op.change {
            _ if matches!(op.change.name(), "create" | "stop" | "delete" | "set" | "reset") => {
                format!("Staging failed on {host}. Error: {refused}")
            }
            _ => format!("Pre Validation failed on {host}. {refused}"),
        })
        .await?;
        self.commit(op).await?;
        let commit = Commit { op: op.clone() };
        self.ask_peers(links, &commit, |host, refused| {
            match refused.strip_prefix("Commit failed on localhost") {
                Some(rest) => format!("Commit failed on {host}{rest}"),
                None => format!("Commit failed on {host}. Error: {refused}"),
            }
        })
        .await
        .map(drop)
    }

    /// Sends a request to all peers concurrently, and returns the first failure if there is one. A
    /// peer that disconnects meanwhile is skipped.
    pub(super) async fn ask_peers<R: Request>(
        &self,
        links: &Links,
        request: &R,
        describe: impl Fn(&str, String) -> String,
    ) -> Result<Vec<(String, R::Reply)>, String> {
        let asked = links
            .iter()
            .map(|(peer, link)| async move { (peer, link.call(request, PATIENCE).await) });
        let mut replies = vec![];
        for (peer, outcome) in join_all(asked).await {
            match outcome {
                Ok(reply) => replies.push((peer.shown_name().to_owned(), reply)),
                Err(CallError::Disconnected) => {}
                Err(CallError::TimedOut) => return Err(TIMED_OUT.into()),
                Err(CallError::Refused(text)) => return Err(describe(peer.shown_name(), text)),
            }
        }
        Ok(replies)
    }

    /// Fills in what the `gluster` command cannot know: the ids of peers, volumes and tasks.
    fn complete(&self, op: &mut Op) -> Result<(), String> {
        let volume = self.state().volumes.get(&op.volume).cloned().unwrap_or_default();
        op.change = normalized(op.change.clone(), &volume);
        match &mut op.change {
            Change::Create(volume) => {
                volume.id = Uuid::new_v4();
                volume.options = birth_options(volume.replica);
                self.find_owners(&mut volume.bricks)
            }
            Change::AddBrick(bricks) | Change::AddReplicas { bricks, .. } => {
                self.find_owners(bricks)
            }
            Change::Rebalance { task, .. } => {
                *task = Uuid::new_v4();
                Ok(())
            }
            Change::RemoveBrick { bricks, step, task, .. } => {
                *task = Uuid::new_v4();
                bricks.iter_mut().for_each(|brick| identify(&volume, brick));
                // Only a brick's own server can move its files and confirm that none is left.
                let needs_owner = matches!(step, Removal::Start | Removal::Commit);
                match bricks.iter().find(|brick| needs_owner && self.is_down(brick.peer)) {
                    Some(brick) => Err(format!("Host node of the brick {} is down", brick.name())),
                    None => Ok(()),
                }
            }
            Change::ReplaceBrick { old, new } | Change::ResetBrick { old, new: Some(new) } => {
                identify(&volume, old);
                self.find_owners(std::slice::from_mut(new))
            }
            Change::ResetBrick { old, new: None } => {
                identify(&volume, old);
                let is_down = self.is_down(old.peer);
                if is_down { Err(format!("Host {} not connected", old.host)) } else { Ok(()) }
            }
            _ => Ok(()),
        }
    }

    /// Returns true if `uuid` is a peer that is not connected.
    fn is_down(&self, uuid: Uuid) -> bool {
        let is_peer = self.state().peers.iter().any(|peer| peer.uuid == uuid);
        is_peer && !self.is_connected(uuid)
    }

    /// Sets the peer UUID of each new brick from its host name.
    fn find_owners(&self, bricks: &mut [Brick]) -> Result<(), String> {
        for brick in bricks {
            if self.place.is_here(&brick.host) {
                brick.peer = self.uuid();
                continue;
            }
            let unknown = || format!("Host {} is not in 'Peer in Cluster' state", brick.host);
            let hostname = server_name(&brick.host);
            let peer = self.state().peer(&hostname).cloned().ok_or_else(unknown)?;
            if !self.is_connected(peer.uuid) {
                return Err(format!("Host {} not connected", brick.host));
            }
            brick.peer = peer.uuid;
        }
        Ok(())
    }
}

/// Returns the canonical form of a change. Options get their full keys. An `add-brick` that gives
/// the volume's current replica count is treated as adding whole replica sets.
fn normalized(change: Change, volume: &Volume) -> Change {
    let full = |key: String| options::row(&key).map_or(key, |row| row.key.to_owned());
    match change {
        Change::Set(key, value) => Change::SetOptions(vec![(full(key), value)]),
        Change::SetOptions(all) => {
            Change::SetOptions(all.into_iter().map(|(key, value)| (full(key), value)).collect())
        }
        Change::Reset(key) => Change::Reset(key.map(full)),
        Change::AddReplicas { bricks, replica, arbiter }
            if replica == volume.replica && arbiter <= volume.arbiter =>
        {
            Change::AddBrick(bricks)
        }
        other => other,
    }
}

/// Replaces a brick that the user typed with the volume's own entry for it. The user may have typed
/// another name of the same server. An unknown brick is left unchanged, and validation rejects it
/// later.
fn identify(volume: &Volume, typed: &mut Brick) {
    let exact = volume.bricks.iter().find(|brick| brick.is(typed));
    let by_alias = || {
        let mut same_path = volume.bricks.iter().filter(|brick| brick.path == typed.path);
        same_path.find(|brick| server_name(&brick.host) == server_name(&typed.host))
    };
    if let Some(brick) = exact.or_else(by_alias) {
        *typed = brick.clone();
    }
}
