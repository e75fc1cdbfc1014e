//! Directory listings. A directory is fetched whole on its first read, and then served in pieces.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::sync::Arc;
use std::time::Duration;

use fuser::{FileAttr, FileType, Generation, INodeNo, ReplyDirectory, ReplyDirectoryPlus};

use super::attr::{attr, bare, kind_of};
use super::fs::Fs;
use super::virtual_files;
use crate::volume::rpc::{Entry, Inode};

/// The entries `.` and `..`, with their offsets.
const DOTS: [(&str, u64); 2] = [(".", 1), ("..", 2)];

impl Fs {
    fn listing(&self, ino: INodeNo, fh: u64, offset: u64) -> Result<Arc<Vec<Entry>>, i32> {
        if let Some(listing) = self.0.inodes.listing(fh).filter(|_| offset > 0) {
            return Ok(listing);
        }
        let entries = match self.virtual_node(ino) {
            Some(node) => virtual_files::entries(node?)?,
            None => self.0.session.files.readdir(self.gfid(ino)?, true)?,
        };
        Ok(self.0.inodes.keep_listing(fh, entries))
    }

    /// Returns an entry's inode and how long the kernel may cache it.
    ///
    /// A listing comes from only one replica. An entry is therefore looked up again in two cases:
    /// if that replica may be stale, or if the entry is a directory that exists on several replica
    /// sets. An entry in split-brain is listed by name only.
    fn listed(&self, dir: INodeNo, entry: &Entry) -> (Option<Inode>, Duration) {
        let whole = |i: &Inode| !i.iatt.is_dir() || self.0.session.files.graph().sets.len() == 1;
        let clean = |i: &Inode| i.blame.is_empty() && !self.0.buffers.is_dirty(i.gfid);
        let sure = entry
            .inode
            .as_ref()
            .filter(|i| whole(i) && clean(i) && self.0.session.files.may_cache());
        if let Some(inode) = sure {
            return (Some(inode.clone()), self.0.ttl().both());
        }
        let looked = self.gfid(dir).and_then(|dir| self.0.session.files.lookup(dir, &entry.name));
        match looked.and_then(|found| self.with_buffered(found)) {
            Ok(inode) => (Some(inode), self.0.ttl().both()),
            Err(_) => (None, Duration::ZERO),
        }
    }

    /// Fills a reply with names from an offset on.
    pub(super) fn list(
        &self,
        ino: INodeNo,
        fh: u64,
        offset: u64,
        reply: &mut ReplyDirectory,
    ) -> Result<(), i32> {
        let listing = self.listing(ino, fh, offset)?;
        for (name, n) in DOTS.into_iter().filter(|(_, n)| *n > offset) {
            if reply.add(ino, n, FileType::Directory, name) {
                return Ok(());
            }
        }
        for (n, entry) in (3..).zip(listing.iter()).skip(seen(offset)) {
            let number = entry.inode.as_ref().map_or(n | 1 << 62, |i| i.gfid.ino());
            if reply.add(INodeNo(number), n, kind_of(entry.kind), OsStr::from_bytes(&entry.name)) {
                break;
            }
        }
        Ok(())
    }

    /// Fills a reply with names and their inodes from an offset on.
    pub(super) fn list_plus(
        &self,
        ino: INodeNo,
        fh: u64,
        offset: u64,
        reply: &mut ReplyDirectoryPlus,
    ) -> Result<(), i32> {
        let listing = self.listing(ino, fh, offset)?;
        for (name, n) in DOTS.into_iter().filter(|(_, n)| *n > offset) {
            let dot = FileAttr { ino, ..bare(libc::S_IFDIR) };
            if reply.add(dot.ino, n, name, &Duration::ZERO, &dot, Generation(0)) {
                return Ok(());
            }
        }
        for (n, entry) in (3..).zip(listing.iter()).skip(seen(offset)) {
            let (inode, ttl) = self.listed(ino, entry);
            let attr = match &inode {
                Some(inode) => attr(inode.gfid, &inode.iatt),
                None => FileAttr { ino: INodeNo(n | 1 << 62), ..bare(u32::from(entry.kind) << 12) },
            };
            if reply.add(attr.ino, n, OsStr::from_bytes(&entry.name), &ttl, &attr, Generation(0)) {
                break;
            }
            if let Some(inode) = inode {
                self.0.inodes.learn(inode.gfid.ino(), inode.gfid, inode.iatt.is_dir());
            }
        }
        Ok(())
    }
}

/// Returns the number of listed entries that precede an offset.
fn seen(offset: u64) -> usize {
    usize::try_from(offset.saturating_sub(2)).unwrap_or(usize::MAX)
}
