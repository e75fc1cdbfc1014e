//! Serves READDIR and READDIRPLUS from the merged listing.

use std::ffi::OsStr;
use std::time::Duration;

use fuser::{FileAttr, FileType, Generation, INodeNo, ReplyDirectoryPlus};

use super::attributes::{absent, attr};
use super::disk_branch::RealBranch;
use super::fs::UnionFs;
use super::kernel_cache;
use super::watch::Of;
use crate::fuse::file_type;
use crate::union::Node;
use crate::union::branch::{Kind, Result};
use crate::union::merged_listing::FIRST_COOKIE;

/// A directory with more names than this is treated as large. The first reply for a large directory
/// has attributes for at most [`SAMPLE`] files. If the reader uses those attributes, the kernel
/// requests attributes for the remaining names too. A reader that wants only names avoids the cost
/// of fetching attributes and of watching the files.
const LARGE: usize = 500;
const SAMPLE: usize = 4;

impl UnionFs {
    /// Records a read from the start, which invalidates the directory's cached access time.
    fn begin(&self, dir: &Node<RealBranch>, offset: u64) {
        if offset == 0 {
            kernel_cache::listed(dir);
            self.corrections.singly_around(dir);
        }
    }

    /// Fills one READDIR reply: `.` and `..` first, then the listing, starting at the cookie.
    pub(super) fn fill(
        &self,
        ino: INodeNo,
        offset: u64,
        mut add: impl FnMut(u64, u64, FileType, &OsStr) -> bool,
    ) -> Result<()> {
        let node = self.node(ino)?;
        self.shared.watch(&node, Of::Names);
        self.begin(&node, offset);
        let watched = self.shared.is_watching();
        let up = node.name().map_or(1, |(parent, _)| parent.ino);
        let dots = [(1, ino.0, "."), (2, up, "..")];
        for (cookie, number, name) in dots {
            if offset < cookie && add(number, cookie, FileType::Directory, OsStr::new(name)) {
                return Ok(());
            }
        }
        let listing = self.union().listing(
            &node,
            if offset <= FIRST_COOKIE { 0 } else { offset },
            watched,
        )?;
        for item in listing.after(offset) {
            let kind = file_type(item.kind().map_or(0, Kind::bits));
            if add(item.ino, item.cookie, kind, listing.name(item)) {
                break;
            }
        }
        Ok(())
    }

    /// Fills one reply like `fill`, and adds each entry's attributes for the kernel to cache.
    pub(super) fn fill_plus(
        &self,
        ino: INodeNo,
        offset: u64,
        reply: &mut ReplyDirectoryPlus,
    ) -> Result<()> {
        let node = self.node(ino)?;
        self.shared.watch(&node, Of::Names);
        self.begin(&node, offset);
        let ttl = self.shared.ttl();
        let watched = self.shared.is_watching();
        let up = node.name().map_or(1, |(parent, _)| parent.ino);
        for (cookie, number, name) in [(1, ino.0, "."), (2, up, "..")] {
            let dot = FileAttr { ino: INodeNo(number), kind: FileType::Directory, ..absent() };
            if offset < cookie
                && reply.add(dot.ino, cookie, name, &Duration::ZERO, &dot, Generation(0))
            {
                return Ok(());
            }
        }
        let listing = self.union().listing(
            &node,
            if offset <= FIRST_COOKIE { 0 } else { offset },
            watched,
        )?;
        let sample = offset == 0 && listing.items().len() > LARGE;
        if !sample {
            self.shared.watch(&node, Of::Children);
        }
        for item in listing.after(offset).iter().take(if sample { SAMPLE } else { usize::MAX }) {
            if sample {
                let place = node.places().get(item.place()).cloned();
                let Some(place) = place.filter(|_| item.kind() == Some(Kind::File)) else { break };
                if !self.shared.watch_file(&place, listing.name(item)) {
                    break;
                }
            }
            let Ok((child, stat)) = self.union().lookup_listed(&node, &listing, item, watched)
            else {
                continue;
            };
            if reply.add(
                INodeNo(child.ino),
                item.cookie,
                listing.name(item),
                &self.shared.name_ttl(&child, &stat, ttl),
                &attr(child.ino, &stat),
                Generation(0),
            ) {
                self.union().forget(child.ino, 1);
                break;
            }
        }
        Ok(())
    }
}
