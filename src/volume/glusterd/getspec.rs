//! Serves volume definitions to clients, and pushes changes to them.

use std::sync::Arc;

use super::connection::Incoming;
use super::server::Manager;
use crate::volume::definition::{Status, Volume};
use crate::volume::handshake::{FETCHSPEC, GetSpec, HEAL, SHD_VOLUME_ID};

/// Turns `/gv0` into `gv0`.
fn volume_of(volume_id: &str) -> &str {
    volume_id.trim_start_matches('/')
}

impl Manager {
    /// Answers `GETSPEC`, and subscribes the client to changes.
    pub async fn spec_for(
        self: &Arc<Self>,
        request: GetSpec,
        incoming: &Incoming,
    ) -> Result<Vec<Volume>, String> {
        let name = volume_of(&request.volume_id);
        let volumes = if request.volume_id == SHD_VOLUME_ID {
            self.volumes_to_heal()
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

    /// Returns the volumes that the self-heal daemon looks after.
    fn volumes_to_heal(&self) -> Vec<Volume> {
        let state = self.state();
        state
            .volumes
            .values()
            .filter(|v| v.status == Status::Started && v.is_replicated())
            .cloned()
            .collect()
    }

    /// Pushes a volume's definition to all its clients, even if the volume has been stopped.
    pub fn push_volume(&self, name: &str) {
        let (changed, volumes_to_heal) =
            (self.volumes(Some(name)).unwrap_or_default(), self.volumes_to_heal());
        for (id, pusher) in self
            .clients
            .lock()
            .iter()
            .filter(|(id, _)| id == SHD_VOLUME_ID || volume_of(id) == name)
        {
            pusher.push(FETCHSPEC, if id == SHD_VOLUME_ID { &volumes_to_heal } else { &changed });
        }
    }

    /// Asks this server's self-heal daemon to heal a volume now.
    pub fn order_heal(&self, volume: &str, full: bool) {
        let clients = self.clients.lock();
        clients
            .iter()
            .filter(|(id, _)| id == SHD_VOLUME_ID)
            .for_each(|(_, pusher)| pusher.push(HEAL, &(volume, full)));
    }
}
