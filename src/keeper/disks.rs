//! Reading the disks: whatever lies there otherwise than the world's picture says is an event.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{Instant, sleep, timeout};

use super::{Keeper, WORLD_DIR};
use crate::sandbox::machines;
use crate::world::What;
use crate::world::disks::{DiskContents, Place};

/// The rest after each reading; after a long one it is longer, so that reading never costs more than a twentieth of a processor.
const REST: Duration = Duration::from_millis(150);
/// How long nobody reads while nothing happens; after a long reading it is longer, for less than half a percent.
const IDLE: Duration = Duration::from_secs(1);
/// How long one waits for a disk. One that takes longer (it lies in a mount that is paused) is left alone until it has answered.
const PATIENCE: Duration = Duration::from_millis(300);

/// The readings that still wait for their disk.
pub(super) type Slow = Mutex<Vec<(Place, JoinHandle<Vec<DiskContents>>)>>;

impl Keeper {
    /// Reads the disks until the world ends: after what happens, and now and then.
    pub(super) async fn watch_disks(self: Rc<Self>) {
        loop {
            let begun = Instant::now();
            self.read_disks().await;
            let took = begun.elapsed();
            sleep(REST.max(took * 20)).await;
            let _ = timeout(IDLE.max(took * 200), self.touched.notified()).await;
        }
    }

    /// Reads the disks, one reading after the other, so that an older one never has the last word.
    pub(super) async fn read_disks(self: &Rc<Self>) {
        if self.dir != Path::new(WORLD_DIR) {
            return; // without a sandbox they are the host's
        }
        let mut slow = self.slow.lock().await;
        slow.retain(|(_, reading)| !reading.is_finished());
        for place in self.see(|world| world.places(|name| self.root_of(name))) {
            if slow.iter().any(|(other, _)| *other == place) {
                continue;
            }
            let asked = place.clone();
            let mut reading = spawn_blocking(move || asked.read());
            match timeout(PATIENCE, &mut reading).await {
                Ok(read) => self.compare(read.unwrap_or_default()),
                Err(_) => slow.push((place, reading)),
            }
        }
    }

    /// Reports what is otherwise than the picture says.
    fn compare(self: &Rc<Self>, read: Vec<DiskContents>) {
        for contents in read {
            if !self.see(|world| world.has(&contents)) {
                self.report(None, What::Disk(contents));
            }
        }
    }

    /// Where the files of a server, or of what a process sees, are for the keeper.
    fn root_of(&self, name: &str) -> Option<PathBuf> {
        let home = name == machines::HOME_MACHINE;
        if home {
            Some("/".into())
        } else {
            Some(format!("/proc/{}/root", self.role_pid(name).ok()?).into())
        }
    }
}
