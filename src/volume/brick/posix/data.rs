//! Contents of files.

use nix::Result;
use nix::errno::Errno;

use super::Store;
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Iatt;
use crate::volume::xattr::Time;

/// Writes from this size on are on their way to the disk at once: whoever streams will want them there, and the fsync at
/// the end finds little to do.
const LARGE: usize = 512 << 10;

impl Store {
    /// Bytes of a file; fewer at its end.
    pub fn read(&self, gfid: Gfid, offset: u64, size: u32) -> Result<Vec<u8>> {
        sys::read_at(self.file(gfid)?, offset, size as usize)
    }

    pub fn write(&self, gfid: Gfid, offset: u64, data: &[u8], time: Option<Time>) -> Result<Iatt> {
        let file = self.file(gfid)?;
        sys::write_at(&file, offset, data)?;
        if data.len() >= LARGE {
            sys::begin_sync(&file, offset, data.len());
        }
        self.data_changed(gfid, time)
    }

    pub fn truncate(&self, gfid: Gfid, size: u64, time: Option<Time>) -> Result<Iatt> {
        let file = self.file(gfid)?;
        sys::truncate(&file, size)?;
        self.data_changed(gfid, time)
    }

    fn data_changed(&self, gfid: Gfid, time: Option<Time>) -> Result<Iatt> {
        let place = self.opened(gfid)?;
        if let Some(time) = time {
            self.changed_at(gfid, &place, time)?;
        }
        self.iatt(&place)
    }

    /// What was written is on the disk.
    pub fn fsync(&self, gfid: Gfid, data: bool) -> Result<()> {
        match self.file(gfid) {
            Ok(file) => sys::sync(&file, data),
            Err(Errno::EISDIR) => sys::sync(self.dir(gfid)?, data),
            Err(e) => Err(e),
        }
    }

    /// Checksums of a file's blocks, with how many bytes each has.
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
