//! The trusted pool: who belongs to it, how a manager joins and leaves, and how one that was away catches up.
//!
//! Every manager keeps a connection to every other. When one comes up, both compare their volumes: of each, the higher
//! version wins. Deleted volumes are remembered by id, so that a manager that was away does not bring them back.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use uuid::Uuid;
use xxhash_rust::xxh64::xxh64;

use super::connection::{CallError, Caller, Incoming};
use super::hosts::server_name;
use super::protocol::Peer;
use super::protocol::{Compare, FriendRemove, FriendUpdate, Known, Probe};
use super::server::{Manager, PATIENCE};
use super::server_paths::ensure_manager;
use crate::volume::definition::Volume;

/// How long until a lost connection is tried again.
const AGAIN: Duration = Duration::from_millis(100);
/// How long a peer that is reached may take to say what it has.
const FIRST_WORD: Duration = Duration::from_secs(2);
/// How long a probe waits until the new peer is connected.
const JOINED: Duration = Duration::from_secs(2);
const HAS_BRICKS: &str = "hosts one or more bricks. If the peer is in not recoverable state then use either replace-brick or remove-brick command with force to remove all bricks from the peer and attempt the peer detach again.";

impl Manager {
    /// `peer probe HOST`; gives what there is to say.
    pub async fn probe(self: &Arc<Self>, host: &str) -> Result<String, String> {
        let unreachable = || "Probe returned with Transport endpoint is not connected".to_owned();
        if self.place.is_here(host) {
            return Ok("Probe on localhost not needed".into());
        }
        let hostname = server_name(host);
        if self.state().peer(&hostname).is_some() {
            return Ok(format!("Host {host} port 24007 already in peer list"));
        }
        let caller = self.dial_or_start(&hostname).await.ok_or_else(unreachable)?;
        let request = Probe { uuid: self.uuid(), hostname: hostname.clone() };
        let uuid = caller.call(&request, PATIENCE).await.map_err(|e| match e {
            CallError::Refused(text) => text,
            _ => unreachable(),
        })?;
        self.take_in(vec![Peer { uuid, hostname }]);
        self.keep_all_peers();
        self.spread_pool(&caller).await;
        self.until_connected(&[uuid], JOINED).await;
        Ok("success".into())
    }

    /// `peer detach HOST`.
    pub async fn detach(self: &Arc<Self>, host: &str, force: bool) -> Result<(), String> {
        if self.place.is_here(host) {
            return Err(format!("{host} is localhost"));
        }
        let uuid = {
            let state = self.state();
            let uuid = state
                .peer(&server_name(host))
                .ok_or_else(|| format!("{host} is not part of cluster"))?
                .uuid;
            if !force && state.peers.iter().any(|p| p.uuid != uuid && !self.is_connected(p.uuid)) {
                return Err("One of the peers is probably down. Check with 'peer status'".into());
            }
            if state.volumes.values().flat_map(|v| &v.bricks).any(|b| b.peer == uuid) {
                return Err(format!("Peer {host} {HAS_BRICKS}"));
            }
            uuid
        };
        let (request, links) = (FriendRemove { uuid }, self.connected());
        join_all(links.iter().map(|(_, link)| link.call(&request, PATIENCE))).await;
        self.removed(request).await
    }

    /// Somebody leaves the pool.
    pub async fn removed(self: &Arc<Self>, request: FriendRemove) -> Result<(), String> {
        let gone: Vec<Peer> = {
            let mut state = self.state();
            let leaves = request.uuid == state.uuid;
            if leaves {
                state.volumes.clear();
            }
            state.peers.extract_if(.., |p| leaves || p.uuid == request.uuid).collect()
        };
        self.save();
        let links: Vec<_> =
            gone.iter().filter_map(|peer| self.links.lock().remove(&peer.uuid)).collect();
        join_all(links.iter().map(|link| link.retire())).await;
        self.run_healer_as_needed().await;
        Ok(())
    }

    /// Calls a host's manager, starting it if it does not run.
    async fn dial_or_start(&self, host: &str) -> Option<Caller> {
        if let Ok(caller) = self.dial(host).await {
            return Some(caller);
        }
        let name = host.to_owned();
        let started = tokio::task::spawn_blocking(move || ensure_manager(&name)).await.ok()?;
        if let Err(e) = started {
            self.log('W', &format!("the manager of {host} could not be started: {e}"));
        }
        self.dial(host).await.ok()
    }

    /// These are in the pool too.
    fn take_in(&self, peers: Vec<Peer>) {
        {
            let mut state = self.state();
            for peer in peers {
                if state.peers.iter().all(|known| known.uuid != peer.uuid) {
                    state.peers.push(peer);
                }
            }
        }
        self.save();
    }

    /// Tells the new one, and all others, who is in the pool now.
    async fn spread_pool(&self, newcomer: &Caller) {
        let own = self.own();
        let peers = self.state().peers.iter().cloned().chain([own]).collect();
        let (update, links) = (FriendUpdate { peers }, self.connected());
        let all = links.iter().map(|(_, link)| &**link).chain([newcomer]);
        join_all(all.map(|link| link.call(&update, PATIENCE))).await;
    }

    /// Says that it is there, and returns when those who heard it are connected to it: from then on no transaction of
    /// theirs leaves it out.
    pub async fn announce(&self) {
        let (update, links) = (FriendUpdate { peers: vec![self.own()] }, self.connected());
        join_all(links.iter().map(|(_, link)| link.call(&update, JOINED))).await;
    }

    fn own(&self) -> Peer {
        Peer { uuid: self.uuid(), hostname: self.place.name.clone() }
    }

    /// Waits until these peers are connected, at most so long.
    pub async fn until_connected(&self, peers: &[Uuid], limit: Duration) {
        let connected = async {
            while !peers.iter().all(|uuid| self.is_connected(*uuid)) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let _ = tokio::time::timeout(limit, connected).await;
    }

    /// Somebody wants us in its pool.
    pub async fn probed(
        self: &Arc<Self>,
        request: Probe,
        incoming: &Incoming,
    ) -> Result<Uuid, String> {
        let (own, taken) = {
            let state = self.state();
            let stranger = state.peers.iter().all(|p| p.uuid != request.uuid);
            (state.uuid, stranger && !(state.peers.is_empty() && state.volumes.is_empty()))
        };
        if taken {
            let host = request.hostname;
            return Err(format!(
                "{host} is either already part of another cluster or having volumes configured"
            ));
        }
        // It is called back when it tells who is in the pool: until then it does not know us.
        self.take_in(vec![Peer { uuid: request.uuid, hostname: incoming.from.clone() }]);
        Ok(own)
    }

    /// Somebody tells who is in the pool.
    pub async fn updated(self: &Arc<Self>, request: FriendUpdate) -> Result<(), String> {
        let own = self.uuid();
        let others: Vec<Peer> = request.peers.into_iter().filter(|p| p.uuid != own).collect();
        let told: Vec<Uuid> = others.iter().map(|p| p.uuid).collect();
        self.take_in(others);
        self.keep_all_peers();
        self.until_connected(&told, JOINED).await;
        Ok(())
    }

    /// Sees to it that the connection to every peer is kept.
    pub fn keep_all_peers(self: &Arc<Self>) {
        let peers = self.state().peers.clone();
        for peer in peers.into_iter().filter(|peer| self.kept.lock().insert(peer.uuid)) {
            let manager = self.clone();
            tokio::spawn(async move { manager.keep_connected(&peer).await });
        }
    }

    /// Connects to a peer again and again, until it leaves the pool. A connection that ends may only have taken another way: the peer is lost when it cannot
    /// be reached.
    async fn keep_connected(self: &Arc<Self>, peer: &Peer) {
        loop {
            {
                let state = self.state();
                if !state.peers.contains(peer) {
                    self.kept.lock().remove(&peer.uuid);
                    return;
                }
            }
            let reached = match self.dial(&peer.hostname).await {
                Ok(caller) => self.stay_connected(peer.uuid, Arc::new(caller)).await,
                Err(_) => false,
            };
            if !reached {
                self.lost(peer.uuid).await;
                tokio::time::sleep(AGAIN).await;
            }
        }
    }

    /// Returns when the connection has ended; `false`: the peer did not say what it knows.
    async fn stay_connected(self: &Arc<Self>, uuid: Uuid, link: Arc<Caller>) -> bool {
        let request = Compare { uuid: self.uuid(), known: self.known() };
        match link.call(&request, FIRST_WORD).await {
            Ok(known) => self.import(known).await,
            Err(e) => {
                self.log('W', &format!("peer {uuid} could not be compared with: {e}"));
                return false;
            }
        }
        self.links.lock().insert(uuid, link.clone());
        self.run_healer_as_needed().await;
        link.closed().await;
        true
    }

    async fn lost(self: &Arc<Self>, uuid: Uuid) {
        if self.links.lock().remove(&uuid).is_some() {
            self.state().unlock_all(uuid);
            self.run_healer_as_needed().await;
        }
    }

    fn known(&self) -> Known {
        let state = self.state();
        Known {
            volumes: state.volumes.values().cloned().collect(),
            deleted: state.deleted.iter().copied().collect(),
        }
    }

    /// Somebody compares what it knows with what we do.
    pub async fn compared(self: &Arc<Self>, request: Compare) -> Result<Known, String> {
        if self.state().peers.iter().all(|p| p.uuid != request.uuid) {
            return Err(format!("{} is not part of cluster", request.uuid));
        }
        let (manager, known) = (self.clone(), self.known());
        // Bricks that are to start need not be waited for.
        tokio::spawn(async move { manager.import(request.known).await });
        Ok(known)
    }

    /// Takes over what a peer knows better.
    async fn import(self: &Arc<Self>, known: Known) {
        let (mut gone, mut new) = (vec![], vec![]);
        {
            let mut state = self.state();
            for id in known.deleted {
                let known = state.volumes.values().find(|v| v.id == id).map(|v| v.name.clone());
                gone.extend(known.and_then(|name| state.volumes.remove(&name)));
                state.deleted.insert(id);
            }
            // What is locked is being changed here too, by the transaction that made it newer there.
            let wanted =
                |v: &Volume| !state.deleted.contains(&v.id) && !state.locks.contains_key(&v.name);
            for volume in known.volumes.into_iter().filter(wanted).collect::<Vec<_>>() {
                let newer =
                    state.volumes.get(&volume.name).is_none_or(|own| age(own) < age(&volume));
                if newer {
                    let old = state.volumes.insert(volume.name.clone(), volume.clone());
                    new.push((old, volume));
                }
            }
        }
        if !gone.is_empty() || !new.is_empty() {
            self.save();
        }
        for volume in &gone {
            self.follow(Some(volume), None, false).await;
        }
        for (old, volume) in &new {
            self.follow(old.as_ref(), Some(volume), false).await;
        }
    }
}

/// Of two definitions the one with more changes is newer. Of two that were changed apart from each other one wins, everywhere the same.
fn age(volume: &Volume) -> (u64, u64) {
    (volume.version, xxh64(&crate::world::wire::encode(volume), 0))
}
