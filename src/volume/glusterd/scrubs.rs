//! Runs bitrot scrubs of this server's bricks, on demand and on the volume's schedule.
//!
//! The last result is stored in `vols/V/scrub.json`, so the schedule survives a restart.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::protocol::Scrub;
use super::server::Manager;
use crate::files::stored;
use crate::volume::client::scrub;
use crate::volume::client::volfile_server::Source;
use crate::volume::definition::{Status, Volume};
use crate::volume::options::{self, Settings};

/// The interval at which the schedules are checked.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// The size limit of a stored result.
const LIMIT: u64 = 16 << 20;

impl Manager {
    /// Returns the result of the volume's last scrub on this server.
    pub(super) fn last_scrub(&self, volume: &Volume) -> Scrub {
        let load = || {
            let stored = stored::read(&self.scrub_file(volume), LIMIT);
            stored.inspect_err(|e| self.log('E', &e.to_string())).ok().flatten().unwrap_or_default()
        };
        self.scrubs.lock().entry(volume.id).or_insert_with(load).clone()
    }

    /// Starts a scrub in the background, unless one is running.
    pub(super) fn start_scrub(self: &Arc<Self>, volume: &Volume) {
        let (last, own) = (self.last_scrub(volume), self.uuid());
        if last.running || volume.bricks.iter().all(|brick| brick.peer != own) {
            return;
        }
        self.scrubs.lock().insert(volume.id, Scrub { running: true, ..last.clone() });
        let (manager, volume) = (self.clone(), volume.clone());
        tokio::task::spawn_blocking(move || {
            let result = manager.scrub(&volume).unwrap_or_else(|e| {
                manager.log('E', &format!("Failed to scrub volume {}: {e}", volume.name));
                last
            });
            manager.scrubs.lock().insert(volume.id, result);
        });
    }

    fn scrub(&self, volume: &Volume) -> std::io::Result<Scrub> {
        let (server, started) = (&self.place.name, Instant::now());
        let outcome = scrub::run(volume, &Source::Managers(vec![server.clone()]), server)?;
        let corrupt = outcome.corrupt.into_iter();
        let result = Scrub {
            running: false,
            files: outcome.files,
            skipped: outcome.skipped,
            finished: now(),
            seconds: started.elapsed().as_secs(),
            corrupt: corrupt.map(|copy| (copy.gfid.to_string(), copy.brick, copy.path)).collect(),
        };
        for (gfid, brick, path) in &result.corrupt {
            self.log('E', &format!("CORRUPTION DETECTED: {path} (gfid {gfid}) on brick {brick}"));
        }
        // Do not overwrite a result that a newer release wrote.
        let file = self.scrub_file(volume);
        if stored::read::<Scrub>(&file, LIMIT).is_ok() {
            stored::write(&file, &result)?;
        }
        Ok(result)
    }

    /// Scrubs each volume one period after its last scrub. A volume's first scrub is due one period
    /// after glusterd started.
    pub(super) fn schedule_scrubs(self: &Arc<Self>) {
        let (manager, started) = (self.clone(), now());
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(CHECK_INTERVAL).await;
                for volume in manager.volumes(None).unwrap_or_default() {
                    let Some(period) = period(&volume) else { continue };
                    let last = manager.last_scrub(&volume).finished;
                    if now() >= period + if last == 0 { started } else { last } {
                        manager.start_scrub(&volume);
                    }
                }
            }
        });
    }

    fn scrub_file(&self, volume: &Volume) -> PathBuf {
        self.place.state.join("vols").join(&volume.name).join("scrub.json")
    }
}

/// Returns the seconds between scheduled scrubs, or `None` if the volume is not to be scrubbed.
fn period(volume: &Volume) -> Option<u64> {
    let is_paused = volume.option("features.scrub") == Some("pause");
    let hours = match options::value(volume, "features.scrub-freq") {
        "hourly" => 1,
        "daily" => 24,
        "weekly" => 7 * 24,
        "monthly" => 30 * 24,
        _ => 14 * 24,
    };
    let is_active = volume.status == Status::Started && Settings::of(volume).bitrot && !is_paused;
    is_active.then_some(hours * 3600)
}

fn now() -> u64 {
    crate::world::date::now() / 1_000_000
}
