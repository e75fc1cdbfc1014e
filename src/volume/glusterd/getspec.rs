//! Which volume a client gets, and what is pushed to it when that changes.

use std::sync::Arc;

use super::connection::Incoming;
use super::server::Manager;
use crate::volume::definition::{Status, Volume};
use crate::volume::handshake::{FETCHSPEC, GetSpec, HEAL, SHD_VOLUME_ID};

/// `/gv0` → `gv0`.
fn volume_of(volume_id: &str) -> &str {
    volume_id.trim_start_matches('/')
}

impl Manager {
    /// Answers `GETSPEC`, and remembers who asked.
    pub async fn spec_for(
        self: &Arc<Self>,
        request: GetSpec,
        incoming: &Incoming,
    ) -> Result<Vec<Volume>, String> {
        let name = volume_of(&request.volume_id);
        let volumes = if request.volume_id == SHD_VOLUME_ID {
            self.healed()
        } else {
            self.volumes(Some(name))?
        };
        if volumes.iter().any(|v| v.status != Status::Started) {
            return Err(format!("Volume {name} is not started"));
        }
        let mut clients = self.clients.lock();
        clients.retain(|(_, pusher)| pusher.is_open());
        clients.push((request.volume_id, incoming.pusher.clone()));
        Ok(volumes)
    }

    /// What a self-heal daemon looks after.
    fn healed(&self) -> Vec<Volume> {
        let state = self.state();
        state
            .volumes
            .values()
            .filter(|v| v.status == Status::Started && v.is_replicated())
            .cloned()
            .collect()
    }

    /// Pushes a changed volume to everybody who uses it: a stopped one too, so that they know.
    pub fn push_volume(&self, name: &str) {
        let (changed, healed) = (self.volumes(Some(name)).unwrap_or_default(), self.healed());
        for (id, pusher) in self
            .clients
            .lock()
            .iter()
            .filter(|(id, _)| id == SHD_VOLUME_ID || volume_of(id) == name)
        {
            pusher.push(FETCHSPEC, if id == SHD_VOLUME_ID { &healed } else { &changed });
        }
    }

    /// Tells this server's self-heal daemon to begin with a volume now.
    pub fn order_heal(&self, volume: &str, full: bool) {
        let clients = self.clients.lock();
        clients
            .iter()
            .filter(|(id, _)| id == SHD_VOLUME_ID)
            .for_each(|(_, pusher)| pusher.push(HEAL, &(volume, full)));
    }
}
