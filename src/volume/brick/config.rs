//! Applies the volume definition to a running brick: its role, `auth.*` and `features.read-only`.

use std::time::Duration;

use nix::errno::Errno;

use super::locks::Session;
use super::{Brick, Client, State};
use crate::volume::definition::Volume;
use crate::volume::options::Settings;
use crate::volume::replicate::Shape;
use crate::volume::rpc::Fop;
use crate::volume::xattr;

pub(super) struct Config {
    pub volume: Volume,
    pub settings: Settings,
    /// The AFR client names (such as `gv0-client-2`) of the bricks in this brick's replica set.
    replica_set: Vec<String>,
    /// The addresses of the servers that have a brick of the volume.
    servers: Vec<String>,
}

impl Config {
    /// Returns true if a client may connect. As in GlusterFS, `auth.*` does not apply to the pool's
    /// own servers and daemons.
    pub fn admits(&self, client: &Client) -> bool {
        let names: Vec<&str> = client.names.iter().map(String::as_str).collect();
        !client.is_mount()
            || names.is_empty()
            || self.servers.iter().any(|server| client.names.contains(server))
            || self.settings.admits(&names)
    }
}

impl Brick {
    /// Applies a volume definition. `index` is this brick's position in it, or `None` if the
    /// definition does not include this brick. `servers` holds the addresses of the volume's
    /// servers.
    pub(crate) fn configure(
        &self,
        volume: Volume,
        index: Option<usize>,
        servers: Vec<String>,
    ) -> nix::Result<()> {
        let settings = Settings::of(&volume);
        let is_arbiter = index.is_some_and(|index| volume.is_arbiter(index));
        let configured = self.store.configure(is_arbiter, &settings);
        let set = index.map(|index| index / volume.replica.max(1));
        let replica_set = set.map(|set| Shape::of(&volume, set).slots).unwrap_or_default();
        let config = Config { volume, settings, replica_set, servers };
        let mut state = self.state.lock();
        let mut removed = state.config.take().map(|old| old.replica_set).unwrap_or_default();
        removed.retain(|name| index.is_some() && !config.replica_set.contains(name));
        for client in state.sessions.values_mut().filter(|client| client.hello.is_some()) {
            client.refused = !config.admits(client);
        }
        state.config = Some(config);
        // Recall all leases, because a lease holder may serve requests from its cache and so never
        // contact the brick to learn the new definition.
        state.recall_leases(None);
        drop(state);
        removed.iter().try_for_each(|name| self.store.forgive(name)).and(configured)
    }

    /// Returns the duration option that the function `of` selects. Returns `None` if the duration
    /// is zero or the brick has no volume definition.
    pub(super) fn interval(&self, of: fn(&Settings) -> Duration) -> Option<Duration> {
        let interval = self.state.lock().config.as_ref().map(|config| of(&config.settings));
        interval.filter(|interval| !interval.is_zero())
    }
}

impl State {
    /// Fails if the session may not run this fop.
    pub(super) fn permit(&self, session: Session, fop: &Fop) -> nix::Result<()> {
        let (Some(client), Some(config)) = (self.sessions.get(&session), &self.config) else {
            return Ok(());
        };
        if client.refused {
            return Err(Errno::ENOTCONN);
        }
        // Even on a read-only volume, a mount must be able to repair layouts and finish migrations.
        let is_internal = match fop {
            Fop::Setxattr { key, .. } => xattr::is_internal(key),
            other => matches!(other, Fop::Mark { .. } | Fop::Discard { .. }),
        };
        let is_change = fop.kind().is_some() && !is_internal;
        if config.settings.read_only && client.is_mount() && is_change {
            return Err(Errno::EROFS);
        }
        Ok(())
    }

    /// Returns the definition's version and JSON if the session's client has an older one.
    pub(super) fn newer_definition(&self, session: Session) -> Option<(u64, String)> {
        let volume = &self.config.as_ref()?.volume;
        let client = self.sessions.get(&session).filter(|client| !client.refused)?;
        if client.version? >= volume.version || client.hello.is_none() {
            return None;
        }
        Some((volume.version, serde_json::to_string(volume).ok()?))
    }
}
