//! Enforces the size of a simulated disk, which is really a directory on the host's file system.

use std::collections::HashSet;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use parking_lot::Mutex;

use crate::sys::{self, Of};
use crate::volume::rpc::DiskUsage;

/// The attribute on a simulated disk's root directory that holds its size in bytes, in decimal.
const DISK_SIZE: &str = "user.terrarium.disk-size";

#[derive(Debug)]
struct Disk {
    root: PathBuf,
    size: u64,
}

impl Disk {
    /// Returns the bytes in use, counting each hard-linked file once.
    fn used(&self) -> u64 {
        let (mut bytes, mut seen, mut dirs) = (0, HashSet::new(), vec![self.root.clone()]);
        while let Some(dir) = dirs.pop() {
            for entry in std::fs::read_dir(dir).into_iter().flatten().flatten() {
                let Ok(metadata) = entry.metadata() else { continue };
                bytes += if seen.insert(metadata.ino()) { metadata.blocks() * 512 } else { 0 };
                dirs.extend(metadata.is_dir().then(|| entry.path()));
            }
        }
        bytes
    }
}

/// The size and usage of the simulated disk that holds a brick.
#[derive(Debug)]
pub(super) struct Quota {
    disk: Disk,
    usage: Mutex<Usage>,
}

#[derive(Debug)]
struct Usage {
    /// The last measured usage plus all bytes written since. This overestimates the usage if
    /// existing data was overwritten.
    bytes: u64,
    /// When the next measurement is due. Measuring walks the disk, so a large disk is measured less
    /// often.
    due: Instant,
}

impl Usage {
    fn measure(disk: &Disk) -> Self {
        let started = Instant::now();
        let bytes = disk.used();
        Self { bytes, due: Instant::now() + (started.elapsed() * 20).max(Duration::from_millis(5)) }
    }
}

impl Quota {
    /// Returns the quota of the simulated disk that holds `path`, if there is one.
    pub fn find(path: &Path) -> Option<Self> {
        let disk = path.ancestors().find_map(|root| {
            let size = String::from_utf8(sys::get_xattr(Of::Path(root), DISK_SIZE).ok()?).ok()?;
            Some(Disk { root: root.into(), size: size.trim().parse().ok()? })
        })?;
        Some(Self { usage: Mutex::new(Usage::measure(&disk)), disk })
    }

    /// Accounts for `bytes` more data, or fails with ENOSPC if they do not fit.
    pub fn reserve(&self, bytes: u64) -> nix::Result<()> {
        let mut usage = self.usage.lock();
        let fits = |usage: &Usage| usage.bytes.saturating_add(bytes) <= self.disk.size;
        if !fits(&usage) {
            *usage = Usage::measure(&self.disk);
        }
        if !fits(&usage) {
            return Err(Errno::ENOSPC);
        }
        usage.bytes += bytes;
        Ok(())
    }

    /// Converts the figures of the host's file system into those of the simulated disk.
    pub fn limit(&self, host: DiskUsage) -> DiskUsage {
        let mut usage = self.usage.lock();
        if Instant::now() >= usage.due {
            *usage = Usage::measure(&self.disk);
        }
        let block = host.block.max(1);
        let free = (self.disk.size.saturating_sub(usage.bytes) / block).min(host.available);
        // All simulated disks share the host's device number, so add the directory's inode number.
        let inode = self.disk.root.metadata().map_or(0, |metadata| metadata.ino());
        let fsid = host.fsid ^ inode.rotate_left(32);
        DiskUsage { blocks: self.disk.size / block, free, available: free, fsid, ..host }
    }
}
