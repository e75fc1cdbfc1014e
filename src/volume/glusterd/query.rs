//! What the servers know of a volume, collected: which processes run, how far a task is, what waits to be healed.

use std::sync::Arc;

use uuid::Uuid;

use super::daemons::key;
use super::disk;
use super::protocol::{About, BrickReport, Peer, Query, Report};
use super::server::Manager;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::options;

impl Manager {
    /// Who this manager is, and the others, each with whether it is connected.
    pub fn peers(&self) -> (Uuid, Vec<(Peer, bool)>) {
        let (own, peers) = {
            let state = self.state();
            (state.uuid, state.peers.clone())
        };
        (
            own,
            peers
                .into_iter()
                .map(|peer| (self.is_connected(peer.uuid), peer))
                .map(|(on, peer)| (peer, on))
                .collect(),
        )
    }

    /// The volume of this name, or all.
    pub fn volumes(&self, name: Option<&str>) -> Result<Vec<Volume>, String> {
        let state = self.state();
        match name {
            Some(name) => Ok(vec![state.volume(name)?.clone()]),
            None => Ok(state.volumes.values().cloned().collect()),
        }
    }

    /// Asks this server and all connected ones; `localhost` comes first.
    pub async fn collect(self: &Arc<Self>, query: &Query) -> Result<(Volume, Vec<Report>), String> {
        let volume = self.state().volume(&query.volume)?.clone();
        self.may_ask(&volume, &query.about)?;
        let mut reports = vec![Report {
            host: "localhost".into(),
            ..self.report_on(&query.volume, &query.about).await?
        }];
        let refused = |host: &str, why| format!("Staging failed on {host}. Error: {why}");
        let others = self.ask_peers(&self.connected(), query, refused).await?;
        reports.extend(others.into_iter().map(|(host, report)| Report { host, ..report }));
        Ok((volume, reports))
    }

    fn may_ask(&self, volume: &Volume, about: &About) -> Result<(), String> {
        let name = &volume.name;
        match about {
            _ if volume.status != Status::Started => Err(format!("Volume {name} is not started")),
            About::Heal { .. } | About::HealCount if !volume.is_replicated() => {
                Err(format!("Volume {name} is not of type replicate/disperse"))
            }
            About::Heal { .. } if !options::is_on(volume, "cluster.self-heal-daemon") => {
                Err(format!(
                    "Self-heal-daemon is disabled. Heal will not be triggered on volume {name}"
                ))
            }
            _ => Ok(()),
        }
    }

    /// What this server knows.
    pub async fn report_on(
        self: &Arc<Self>,
        volume: &str,
        about: &About,
    ) -> Result<Report, String> {
        let (volume, peer, task) = {
            let state = self.state();
            (state.volume(volume)?.clone(), state.uuid, state.tasks.get(volume).cloned())
        };
        let mut bricks = vec![];
        for (index, brick) in volume.bricks.iter().enumerate().filter(|(_, b)| b.peer == peer) {
            bricks.push(self.report_brick(&volume, index, brick, about));
        }
        if let About::Heal { full } = about {
            self.order_heal(&volume.name, *full);
        }
        Ok(Report { host: self.place.name.clone(), bricks, healer: self.daemons.healer(), task })
    }

    fn report_brick(
        &self,
        volume: &Volume,
        index: usize,
        brick: &Brick,
        about: &About,
    ) -> BrickReport {
        let running = self.daemons.brick(&key(volume, brick));
        let counts = *about == About::HealCount && running.is_some();
        let waiting = counts.then(|| disk::heal_count(brick).ok()).flatten();
        let (pid, port) = running.map_or((None, 0), |r| (Some(r.process.pid), r.port));
        BrickReport { index, pid, port, waiting }
    }
}
