//! Scans the disks, and reports each difference from the world's state as an event.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{Instant, sleep, timeout};

use super::{Keeper, WORLD_DIR};
use crate::sandbox::{machines, names};
use crate::world::What;
use crate::world::disks::{DiskContents, Place};

/// The minimum pause after a scan. The pause is longer after a slow scan, so that scanning uses at
/// most 5% of a CPU.
const PAUSE: Duration = Duration::from_millis(150);
/// The time between scans while nothing happens. The time is longer after a slow scan, so that idle
/// scanning uses less than 0.5% of a CPU.
const IDLE: Duration = Duration::from_secs(1);
/// How long to wait for the scan of one brick, union or other place. If the scan takes longer, as
/// it does on a paused mount, later rounds skip that place until the scan has finished.
const SCAN_TIMEOUT: Duration = Duration::from_millis(300);

/// The scans that are still blocked.
pub(super) type Slow = Mutex<Vec<(Place, JoinHandle<Vec<DiskContents>>)>>;

impl Keeper {
    /// Scans the disks after relevant events and periodically, until the world ends.
    pub(super) async fn watch_disks(self: Rc<Self>) {
        loop {
            let started = Instant::now();
            self.read_disks().await;
            let took = started.elapsed();
            sleep(PAUSE.max(took * 20)).await;
            let _ = timeout(IDLE.max(took * 200), self.touched.notified()).await;
        }
    }

    /// Scans the disks once. Scans do not overlap, so an older result cannot replace a newer one.
    pub(super) async fn read_disks(self: &Rc<Self>) {
        if self.dir != Path::new(WORLD_DIR) {
            return; // without a sandbox, the paths would be the host's
        }
        let mut slow = self.slow.lock().await;
        slow.retain(|(_, reading)| !reading.is_finished());
        for place in self.see(|world| world.places(|name| self.root_of(name))) {
            if slow.iter().any(|(other, _)| *other == place) {
                continue;
            }
            let asked = place.clone();
            let mut reading = spawn_blocking(move || asked.read());
            match timeout(SCAN_TIMEOUT, &mut reading).await {
                Ok(read) => self.compare(read.unwrap_or_default()),
                Err(_) => slow.push((place, reading)),
            }
        }
    }

    /// Reports the contents that differ from the world's state.
    fn compare(self: &Rc<Self>, read: Vec<DiskContents>) {
        for contents in read {
            if !self.see(|world| world.has(&contents)) {
                self.report(None, What::Disk(contents));
            }
        }
    }

    /// Returns the path through which the keeper sees the root directory of a server or a process.
    fn root_of(&self, name: &str) -> Option<PathBuf> {
        // A brick may be named after any alias of its server.
        let server = names::server(name);
        let name = server.as_deref().unwrap_or(name);
        if name == machines::HOME_MACHINE {
            Some("/".into())
        } else {
            Some(format!("/proc/{}/root", self.role_pid(name).ok()?).into())
        }
    }
}
