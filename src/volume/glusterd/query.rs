//! Collects a volume's status from all servers: processes, task progress and pending heals.

use std::sync::Arc;

use uuid::Uuid;

use super::daemons::{brick_log, key};
use super::disk;
use super::protocol::{About, BrickReport, Peer, Query, Report};
use super::server::Manager;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::options::{self, Settings};

impl Manager {
    /// Returns this glusterd's UUID, and each peer with whether it is connected.
    pub fn peers(&self) -> (Uuid, Vec<(Peer, bool)>) {
        let (own, peers) = {
            let state = self.state();
            (state.uuid, state.peers.clone())
        };
        let with_link = |peer: Peer| {
            let is_connected = self.is_connected(peer.uuid);
            (peer, is_connected)
        };
        (own, peers.into_iter().map(with_link).collect())
    }

    /// Returns the named volume, or all volumes. Their options include those of the pool.
    pub fn volumes(&self, name: Option<&str>) -> Result<Vec<Volume>, String> {
        let state = self.state();
        match name {
            Some(name) => Ok(vec![state.with_pool_options(state.volume(name)?)]),
            None => Ok(state.volumes.values().map(|v| state.with_pool_options(v)).collect()),
        }
    }

    /// Queries this server and all connected peers. The report of `localhost` comes first.
    pub async fn collect(self: &Arc<Self>, query: &Query) -> Result<(Volume, Vec<Report>), String> {
        let volume = self.state().volume(&query.volume)?.clone();
        self.check_query(&volume, &query.about)?;
        let mut reports = vec![Report {
            host: "localhost".into(),
            ..self.report_on(&query.volume, &query.about).await?
        }];
        let refused = |host: &str, why| format!("Staging failed on {host}. Error: {why}");
        let others = self.ask_peers(&self.connected(), query, refused).await?;
        reports.extend(others.into_iter().map(|(host, report)| Report { host, ..report }));
        Ok((volume, reports))
    }

    fn check_query(&self, volume: &Volume, about: &About) -> Result<(), String> {
        let name = &volume.name;
        let is_started = volume.status == Status::Started;
        match about {
            About::Task => Ok(()),
            About::Scrub { .. } if !Settings::of(volume).bitrot => {
                Err(format!("Bitrot is not enabled on volume {name}"))
            }
            About::Scrub { start: true } if volume.option("features.scrub") == Some("pause") => {
                Err(format!("Scrub is in paused state for volume {name}"))
            }
            About::RotateLog { .. } if !is_started => {
                Err(format!("Volume {name} needs to be started before log rotate."))
            }
            About::RotateLog { brick: Some(brick) }
                if volume.bricks.iter().all(|own| own.name() != *brick) =>
            {
                Err(format!("Incorrect brick {brick} for volume {name}"))
            }
            About::Heal { .. } if !is_started => Err(format!("Volume {name} is not started.")),
            _ if !is_started => Err(format!("Volume {name} is not started")),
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

    /// Answers a query about this server.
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
            let report = self.report_brick(&volume, index, brick, about);
            let written = self.write_files(&volume, brick, &report, about);
            written.map_err(|error| format!("{}: {error}", brick.name()))?;
            bricks.push(report);
        }
        match about {
            About::Heal { full } => self.order_heal(&volume.name, *full),
            About::Scrub { start: true } => self.start_scrub(&volume),
            _ => {}
        }
        let (host, healer) = (self.place.name.clone(), self.daemons.healer());
        Ok(Report { host, bricks, healer, task, peer, scrub: self.last_scrub(&volume) })
    }

    /// Rotates a running brick's log or stores its statedump, if the query asks for that.
    fn write_files(
        &self,
        volume: &Volume,
        brick: &Brick,
        report: &BrickReport,
        about: &About,
    ) -> std::io::Result<()> {
        let Some(pid) = report.pid else { return Ok(()) };
        match about {
            About::RotateLog { brick: only } if only.iter().all(|name| *name == brick.name()) => {
                disk::rotate_log(&brick_log(&self.place, brick))
            }
            About::Statedump { texts } => {
                let Some(Some(text)) = texts.get(report.index) else { return Ok(()) };
                let folder = match volume.option("server.statedump-path") {
                    Some(_) => Settings::of(volume).statedump_path,
                    None => self.place.run.clone(),
                };
                let name = brick.path.trim_start_matches('/').replace('/', "-");
                let seconds = crate::world::date::now() / 1_000_000;
                std::fs::write(folder.join(format!("{name}.{pid}.dump.{seconds}")), text)
            }
            _ => Ok(()),
        }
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
        let disk = (*about == About::Detail).then(|| disk::describe(brick)).flatten();
        BrickReport { index, pid, port, waiting, disk }
    }
}
