//! A change of the pool's volumes: lock, stage, commit, unlock, on this manager and on every connected one.
//!
//! Peers that are not connected are skipped; they catch up when they come back ([`super::peer`]). A refusal while
//! staging changes nothing anywhere. A failure while committing is told, and leaves what was done: as in GlusterFS.

use std::sync::Arc;

use futures::future::join_all;
use uuid::Uuid;

use super::change::{Change, Op, birth_options};
use super::connection::{CallError, Caller};
use super::hosts::server_name;
use super::protocol::Peer;
use super::protocol::{Commit, Lock, Stage, Unlock};
use super::server::{Manager, PATIENCE};
use crate::volume::definition::Brick;
use crate::volume::handshake::Request;

type Links = Vec<(Peer, Arc<Caller>)>;

/// The answer to a request that timed out, as the command line shows it.
const TIMED_OUT: &str = "Error : Request timed out";

impl Manager {
    /// Carries out a change that was asked for here; gives the task that was begun.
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
        outcome.map(|()| match op.change {
            Change::Rebalance { task, .. } => Some(task),
            _ => None,
        })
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
        self.stage(op)?;
        let stage = Stage { op: op.clone() };
        self.ask_peers(links, &stage, |host, refused| match op.change {
            Change::Create(_) | Change::Stop | Change::Delete | Change::Set(..) => {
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

    /// Asks all peers at once; the first failure counts. A peer that is lost meanwhile is skipped.
    pub(super) async fn ask_peers<R: Request>(
        &self,
        links: &Links,
        request: &R,
        words: impl Fn(&str, String) -> String,
    ) -> Result<Vec<(String, R::Reply)>, String> {
        let asked = links
            .iter()
            .map(|(peer, link)| async move { (peer, link.call(request, PATIENCE).await) });
        let mut replies = vec![];
        for (peer, outcome) in join_all(asked).await {
            match outcome {
                Ok(reply) => replies.push((peer.hostname.clone(), reply)),
                Err(CallError::Disconnected) => {}
                Err(CallError::TimedOut) => return Err(TIMED_OUT.into()),
                Err(CallError::Refused(text)) => return Err(words(&peer.hostname, text)),
            }
        }
        Ok(replies)
    }

    /// Fills in what the command line does not know: identities of peers, volumes and tasks.
    fn complete(&self, op: &mut Op) -> Result<(), String> {
        match &mut op.change {
            Change::Create(volume) => {
                volume.id = Uuid::new_v4();
                volume.options = birth_options(volume.replica);
                self.find_owners(&mut volume.bricks)
            }
            Change::AddBrick(bricks) => self.find_owners(bricks),
            Change::Rebalance { task, .. } => {
                *task = Uuid::new_v4();
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Finds out which manager each new brick's host is.
    fn find_owners(&self, bricks: &mut [Brick]) -> Result<(), String> {
        for brick in bricks {
            if self.place.is_here(&brick.host) {
                brick.peer = self.uuid();
                continue;
            }
            let unknown = || format!("Host {} is not in 'Peer in Cluster' state", brick.host);
            let peer = self.state().peer(&server_name(&brick.host)).cloned().ok_or_else(unknown)?;
            if !self.is_connected(peer.uuid) {
                return Err(format!("Host {} not connected", brick.host));
            }
            brick.peer = peer.uuid;
        }
        Ok(())
    }
}
