//! Reads and writes file data.

use std::sync::atomic::Ordering::Relaxed;

use nix::Result;
use nix::errno::Errno;
use nix::fcntl::{FallocateFlags, fallocate};

use super::Store;
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Blob, Iatt};
use crate::volume::xattr::Time;

/// Writeback starts at once for writes of at least this size. Such writes usually belong to a
/// stream, and early writeback leaves little for the final fsync to do.
const LARGE: usize = 512 << 10;

impl Store {
    /// Reads from a file. The result is short only at the end of the file.
    pub fn read(&self, gfid: Gfid, offset: u64, size: u32) -> Result<Vec<u8>> {
        sys::read_at(self.file(gfid)?, offset, size as usize)
    }

    pub fn write(&self, gfid: Gfid, offset: u64, data: &[u8], time: Option<Time>) -> Result<Iatt> {
        if self.arbiter.load(Relaxed) {
            return self.data_changed(gfid, time);
        }
        let file = self.file(gfid)?;
        self.reserve(data.len() as u64)?;
        sys::write_at(&file, offset, data)?;
        if data.len() >= LARGE {
            sys::begin_sync(&file, offset, data.len());
        }
        self.data_changed(gfid, time)
    }

    pub fn truncate(&self, gfid: Gfid, size: u64, time: Option<Time>) -> Result<Iatt> {
        let file = self.file(gfid)?;
        sys::truncate(&file, if self.arbiter.load(Relaxed) { 0 } else { size })?;
        self.data_changed(gfid, time)
    }

    /// Allocates or deallocates `length` bytes from `offset` on. `mode` is that of fallocate(2).
    pub(in crate::volume::brick) fn fallocate(
        &self,
        gfid: Gfid,
        (offset, length): (u64, u64),
        mode: i32,
        time: Time,
    ) -> Result<Iatt> {
        if !self.arbiter.load(Relaxed) {
            if mode & libc::FALLOC_FL_PUNCH_HOLE == 0 {
                self.reserve(length)?;
            }
            let mode = FallocateFlags::from_bits_retain(mode);
            fallocate(self.file(gfid)?, mode, offset.cast_signed(), length.cast_signed())?;
        }
        self.data_changed(gfid, Some(time))
    }

    /// Returns a whole file, or `None` if it is unreadable or longer than `limit`.
    pub(in crate::volume::brick) fn read_small(&self, gfid: Gfid, limit: u32) -> Option<Blob> {
        let flags = libc::O_RDONLY | libc::O_NOFOLLOW | libc::O_NONBLOCK;
        let file = self.handle(gfid).open(flags, 0).ok()?;
        let size = nix::sys::stat::fstat(&file).ok()?.st_size;
        let size = usize::try_from(size).ok().filter(|size| *size <= limit as usize)?;
        sys::read_at(&file, 0, size).ok().map(Blob::from)
    }

    fn reserve(&self, bytes: u64) -> Result<()> {
        self.quota.as_ref().map_or(Ok(()), |quota| quota.reserve(bytes))
    }

    fn data_changed(&self, gfid: Gfid, time: Option<Time>) -> Result<Iatt> {
        let place = self.opened(gfid)?;
        match time {
            Some(time) => self.changed_at(gfid, &place, time),
            None => self.iatt(&place),
        }
    }

    /// Flushes a file or directory to disk.
    pub fn fsync(&self, gfid: Gfid, data: bool) -> Result<()> {
        match self.file(gfid) {
            Ok(file) => sys::sync(&file, data),
            Err(Errno::EISDIR) => sys::sync(self.dir(gfid)?, data),
            Err(e) => Err(e),
        }
    }

    /// Returns the checksum and length of up to `count` blocks of a file.
    pub fn checksums(
        &self,
        gfid: Gfid,
        offset: u64,
        block: u32,
        count: u32,
    ) -> Result<Vec<(u64, u32)>> {
        let file = self.file(gfid)?;
        let block = block.clamp(512, 1 << 20);
        let mut sums = Vec::new();
        for n in 0..u64::from(count.min(4096)) {
            let data = sys::read_at(&file, offset + n * u64::from(block), block as usize)?;
            if data.is_empty() {
                break;
            }
            sums.push((
                xxhash_rust::xxh64::xxh64(&data, 0),
                u32::try_from(data.len()).unwrap_or(block),
            ));
        }
        Ok(sums)
    }
}
