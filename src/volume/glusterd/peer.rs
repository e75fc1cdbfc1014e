//! The trusted pool: how a server joins, leaves, and catches up after being offline.
//!
//! Every glusterd keeps a connection to every peer. When a connection opens, both sides compare
//! their volumes, and the higher version of each wins. The ids of deleted volumes are kept, so that
//! a peer that was offline cannot restore them.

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
use crate::volume::definition::{Brick, Volume};

/// The delay before reconnecting to a peer.
const RECONNECT_DELAY: Duration = Duration::from_millis(100);
/// How long a peer may take to send its volumes after connecting.
const COMPARE_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a probe waits for the new peer to connect.
const JOIN_TIMEOUT: Duration = Duration::from_secs(2);
const HAS_BRICKS: &str = "hosts one or more bricks. If the peer is in not recoverable state then \
    use either replace-brick or remove-brick command with force to remove all bricks from the peer \
    and attempt the peer detach again.";

impl Manager {
    /// Runs `peer probe HOST`. Returns the text to print.
    pub async fn probe(self: &Arc<Self>, host: &str) -> Result<String, String> {
        let unreachable = || "Probe returned with Transport endpoint is not connected".to_owned();
        if self.place.is_here(host) {
            return Ok("Probe on localhost not needed".into());
        }
        let hostname = server_name(host);
        let known = self.state().peer(&hostname).cloned();
        if let Some(peer) = known {
            if peer.shown_names().iter().any(|name| name == host) {
                return Ok(format!("Host {host} port 24007 already in peer list"));
            }
            let names = [peer.shown_names(), &[host.to_owned()][..]].concat();
            self.add_peers(vec![Peer { names, ..peer }]);
            self.spread_pool(None).await;
            return Ok("success".into());
        }
        let caller = self.dial_or_start(&hostname).await.ok_or_else(unreachable)?;
        let request = Probe { uuid: self.uuid(), hostname: host.into() };
        let uuid = caller.call(&request, PATIENCE).await.map_err(|e| match e {
            CallError::Refused(text) => text,
            _ => unreachable(),
        })?;
        self.log('I', &format!("Peer {host} ({uuid}) joined the pool"));
        let names = if host == hostname { vec![] } else { vec![host.to_owned()] };
        self.add_peers(vec![Peer { uuid, hostname, names }]);
        self.keep_all_peers();
        self.spread_pool(Some(&caller)).await;
        self.until_connected(&[uuid], JOIN_TIMEOUT).await;
        Ok("success".into())
    }

    /// Runs `peer detach HOST`.
    pub async fn detach(self: &Arc<Self>, host: &str, force: bool) -> Result<(), String> {
        if self.place.is_here(host) {
            return Err(format!("{host} is localhost"));
        }
        let hostname = server_name(host);
        let uuid = {
            let state = self.state();
            let uuid =
                state.peer(&hostname).ok_or_else(|| format!("{host} is not part of cluster"))?.uuid;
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

    /// Removes a member from the pool.
    pub async fn removed(self: &Arc<Self>, request: FriendRemove) -> Result<(), String> {
        let gone: Vec<Peer> = {
            let mut state = self.state();
            let leaves = request.uuid == state.uuid;
            if leaves {
                state.volumes.clear();
                state.tasks.clear();
                state.pool_options = Default::default();
            }
            state.peers.extract_if(.., |p| leaves || p.uuid == request.uuid).collect()
        };
        self.log('I', &format!("Peer {} left the pool", request.uuid));
        self.save();
        let links: Vec<_> =
            gone.iter().filter_map(|peer| self.links.lock().remove(&peer.uuid)).collect();
        join_all(links.iter().map(|link| link.retire())).await;
        self.reconcile().await;
        Ok(())
    }

    /// Connects to a host's glusterd, and starts it first if it has never run.
    async fn dial_or_start(&self, host: &str) -> Option<Caller> {
        if let Ok(caller) = self.dial(host).await {
            return Some(caller);
        }
        let name = host.to_owned();
        let started = tokio::task::spawn_blocking(move || ensure_manager(&name)).await.ok()?;
        if let Err(e) = started {
            self.log('W', &format!("Failed to start glusterd on {host}: {e}"));
        }
        self.dial(host).await.ok()
    }

    /// Starts the glusterd of every peer that has never run with this store format. Version 1 did
    /// not record which servers were running, so the keeper cannot restart them.
    pub(super) fn start_migrated_peers(&self) {
        for peer in self.state().peers.clone() {
            std::thread::spawn(move || ensure_manager(&peer.hostname));
        }
    }

    /// Adds peers to the pool, and records any new names of known peers.
    fn add_peers(&self, peers: Vec<Peer>) {
        {
            let mut state = self.state();
            for peer in peers {
                match state.peers.iter_mut().find(|known| known.uuid == peer.uuid) {
                    Some(known) if known.names.len() < peer.names.len() => known.names = peer.names,
                    Some(_) => {}
                    None => state.peers.push(peer),
                }
            }
        }
        self.save();
    }

    /// Sends the list of members to the new peer and to all others.
    async fn spread_pool(&self, newcomer: Option<&Caller>) {
        let own = self.own();
        let peers = self.state().peers.iter().cloned().chain([own]).collect();
        let (update, links) = (FriendUpdate { peers }, self.connected());
        let all = links.iter().map(|(_, link)| &**link).chain(newcomer);
        join_all(all.map(|link| link.call(&update, PATIENCE))).await;
    }

    /// Announces that this glusterd has started, and returns once its peers have connected to it.
    /// From then on, their transactions include it.
    pub async fn announce(&self) {
        let (update, links) = (FriendUpdate { peers: vec![self.own()] }, self.connected());
        join_all(links.iter().map(|(_, link)| link.call(&update, JOIN_TIMEOUT))).await;
    }

    fn own(&self) -> Peer {
        Peer { uuid: self.uuid(), hostname: self.place.name.clone(), names: vec![] }
    }

    /// Waits at most `limit` until these peers are connected.
    pub async fn until_connected(&self, peers: &[Uuid], limit: Duration) {
        let connected = async {
            while !peers.iter().all(|uuid| self.is_connected(*uuid)) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let _ = tokio::time::timeout(limit, connected).await;
    }

    /// Handles an invitation to join another server's pool.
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
        // Connect back only after `FriendUpdate` arrives, because the sender does not know this
        // server until then.
        let hostname = incoming.from.clone();
        self.log('I', &format!("Received probe from {hostname} ({})", request.uuid));
        self.add_peers(vec![Peer { uuid: request.uuid, hostname, names: vec![] }]);
        Ok(own)
    }

    /// Handles a list of the pool's members.
    pub async fn updated(self: &Arc<Self>, request: FriendUpdate) -> Result<(), String> {
        let own = self.uuid();
        let others: Vec<Peer> = request.peers.into_iter().filter(|p| p.uuid != own).collect();
        let uuids: Vec<Uuid> = others.iter().map(|p| p.uuid).collect();
        self.add_peers(others);
        self.keep_all_peers();
        self.until_connected(&uuids, JOIN_TIMEOUT).await;
        Ok(())
    }

    /// Starts a task for each peer that keeps the connection to it open.
    pub fn keep_all_peers(self: &Arc<Self>) {
        let peers = self.state().peers.clone();
        for peer in peers.into_iter().filter(|peer| self.kept.lock().insert(peer.uuid)) {
            let manager = self.clone();
            tokio::spawn(async move { manager.keep_connected(&peer).await });
        }
    }

    /// Keeps reconnecting to a peer until the peer leaves the pool. A closed connection may only
    /// mean that the route changed, so the peer is considered lost only when reconnecting fails.
    async fn keep_connected(self: &Arc<Self>, peer: &Peer) {
        loop {
            {
                let state = self.state();
                if state.peers.iter().all(|known| known.uuid != peer.uuid) {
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
                tokio::time::sleep(RECONNECT_DELAY).await;
            }
        }
    }

    /// Returns when the connection has closed. Returns false if the peer did not send its volumes.
    async fn stay_connected(self: &Arc<Self>, uuid: Uuid, link: Arc<Caller>) -> bool {
        let request = Compare { uuid: self.uuid(), known: self.known() };
        match link.call(&request, COMPARE_TIMEOUT).await {
            Ok(known) => self.import(known).await,
            Err(e) => {
                self.log('W', &format!("Failed to exchange volumes with peer {uuid}: {e}"));
                return false;
            }
        }
        if self.links.lock().insert(uuid, link.clone()).is_none() {
            self.log('I', &format!("Peer {uuid} is connected"));
        }
        self.reconcile().await;
        link.closed().await;
        true
    }

    async fn lost(self: &Arc<Self>, uuid: Uuid) {
        if self.links.lock().remove(&uuid).is_some() {
            self.log('W', &format!("Peer {uuid} has disconnected from glusterd"));
            self.state().unlock_all(uuid);
            self.reconcile().await;
        }
    }

    fn known(&self) -> Known {
        let state = self.state();
        Known {
            volumes: state.volumes.values().cloned().collect(),
            deleted: state.deleted.iter().copied().collect(),
            pool_options: state.pool_options.clone(),
        }
    }

    /// Handles a peer's request to compare volumes.
    pub async fn compared(self: &Arc<Self>, request: Compare) -> Result<Known, String> {
        if self.state().peers.iter().all(|p| p.uuid != request.uuid) {
            return Err(format!("{} is not part of cluster", request.uuid));
        }
        let (manager, known) = (self.clone(), self.known());
        // Reply at once, without waiting for any bricks to start.
        tokio::spawn(async move { manager.import(request.known).await });
        Ok(known)
    }

    /// Adopts the parts of a peer's configuration that are newer.
    async fn import(self: &Arc<Self>, known: Known) {
        let (mut gone, mut new) = (vec![], vec![]);
        let has_new_options = known.pool_options > self.state().pool_options;
        {
            let mut state = self.state();
            if has_new_options {
                state.pool_options = known.pool_options;
            }
            for id in known.deleted {
                let known = state.volumes.values().find(|v| v.id == id).map(|v| v.name.clone());
                gone.extend(known.and_then(|name| state.volumes.remove(&name)));
                state.deleted.insert(id);
            }
            // Skip a locked volume: the transaction that changed it on the peer is about to change
            // it here too.
            let wanted =
                |v: &Volume| !state.deleted.contains(&v.id) && !state.locks.contains_key(&v.name);
            for volume in known.volumes.into_iter().filter(wanted).collect::<Vec<_>>() {
                let newer = state
                    .volumes
                    .get(&volume.name)
                    .is_none_or(|own| recency(own) < recency(&volume));
                if newer {
                    let old = state.volumes.insert(volume.name.clone(), volume.clone());
                    new.push((old, volume));
                }
            }
        }
        // A new local brick means that a transaction was staged here but its commit never arrived.
        for (old, volume) in &new {
            let is_new = |brick: &Brick| old.iter().flat_map(|v| &v.bricks).all(|b| !b.is(brick));
            if let Err(why) = self.prepare_new_bricks(volume, is_new) {
                self.log('E', &why);
            }
        }
        if has_new_options || !gone.is_empty() || !new.is_empty() {
            self.save();
        }
        for volume in &gone {
            self.forget_task(&volume.name).await;
            self.follow(Some(volume), None, false).await;
        }
        for (old, volume) in &new {
            self.follow(old.as_ref(), Some(volume), false).await;
            self.align_task(volume).await;
        }
    }
}

/// Returns a key that orders definitions from old to new. If two definitions were changed
/// independently and have the same version, the hash makes all servers pick the same one.
fn recency(volume: &Volume) -> (u64, u64) {
    (volume.version, xxh64(&crate::world::wire::encode(volume), 0))
}
