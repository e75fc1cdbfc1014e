//! Contents: what is opened, read, written, made safe, closed.

use std::ffi::OsStr;

use bytes::Bytes;
use fuser::{FileAttr, FopenFlags, INodeNo, OpenFlags};

use super::attr::stale;
use super::fs::Fs;
use crate::volume::client::trace::{self, Telling};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Fop, Node};

impl Fs {
    pub(super) fn open_file(&self, ino: INodeNo, flags: OpenFlags) -> Result<FopenFlags, i32> {
        let known = self.0.inodes.get(ino.0)?;
        self.0.inodes.open(ino.0);
        if !self.0.session.files.may_cache() {
            // Another mount may have removed its name since it was looked up. (ESTALE sends the kernel back to the name.)
            self.0.session.files.stat(known.gfid).map_err(stale)?;
        }
        if flags.0 & libc::O_TRUNC != 0 {
            self.0.buffers.flush(known.gfid)?;
            self.0.session.files.truncate(known.gfid, 0).map_err(stale)?;
        }
        Ok(if self.0.session.files.may_cache() {
            FopenFlags::FOPEN_KEEP_CACHE
        } else {
            FopenFlags::empty()
        })
    }

    pub(super) fn create_file(
        &self,
        (parent, name): (INodeNo, &OsStr),
        node: Node,
        flags: i32,
    ) -> Result<(FileAttr, FopenFlags), i32> {
        match self.make(parent, name, node) {
            // Another mount was faster, and both may have it.
            Err(libc::EEXIST) if flags & libc::O_EXCL == 0 => {
                let attr = self.lookup_entry(parent, name)?;
                Ok((attr, self.open_file(attr.ino, OpenFlags(flags))?))
            }
            Err(errno) => Err(errno),
            Ok(attr) => {
                self.0.inodes.open(attr.ino.0);
                // Who only writes needs no pages; and for each file that is written through them the kernel asks for its
                // capabilities once.
                let only_writes = flags & libc::O_ACCMODE == libc::O_WRONLY;
                Ok((
                    attr,
                    if only_writes {
                        FopenFlags::FOPEN_DIRECT_IO
                    } else {
                        FopenFlags::FOPEN_KEEP_CACHE
                    },
                ))
            }
        }
    }

    pub(super) fn close_file(&self, ino: INodeNo) {
        let Some(known) = self.0.inodes.close(ino.0) else { return };
        let _ = self.0.buffers.flush(known.gfid);
        self.0.buffers.forget(known.gfid);
        if known.kept {
            self.0.session.files.close(known.gfid);
        }
        self.0.inodes.forget(ino.0, 0);
    }

    pub(super) fn read_file(&self, ino: INodeNo, offset: u64, size: u32) -> Result<Bytes, i32> {
        let gfid = self.gfid(ino)?;
        self.0.buffers.flush(gfid)?;
        self.0.session.files.read(gfid, offset, size)
    }

    /// Takes bytes to write at an offset.
    pub(super) fn write_file(
        &self,
        ino: INodeNo,
        (offset, data): (u64, &[u8]),
        flags: OpenFlags,
    ) -> Result<u32, i32> {
        let gfid = self.gfid(ino)?;
        let _telling = self.tell_write(gfid, offset, data.len());
        if flags.0 & libc::O_APPEND == 0 {
            self.0.buffers.write(gfid, offset, data)?;
        } else {
            // The kernel takes it that this is at `offset`; if another mount was faster it is not, and the kernel sees that at its next look.
            self.0.buffers.flush(gfid)?;
            self.0.session.files.append(gfid, &Bytes::copy_from_slice(data))?;
        }
        // O_SYNC and O_DSYNC: not answered before it is safe.
        if flags.0 & libc::O_DSYNC != 0 {
            self.sync_all(gfid, flags.0 & libc::O_SYNC != libc::O_SYNC)?;
        }
        u32::try_from(data.len()).map_err(|_| libc::EINVAL)
    }

    /// A write begins, and is told if somebody watches.
    fn tell_write(&self, gfid: Gfid, offset: u64, size: usize) -> Option<Telling> {
        let session = &self.0.session;
        let telling = session.teller.begin(&session.files.graph().volume.name)?;
        trace::step("vfs", "way-write", || {
            vec![
                ("size", size.to_string()),
                ("offset", offset.to_string()),
                ("path", session.path_of(gfid)),
            ]
        });
        trace::step("fuse", "way-fuse", || vec![("fop", "WRITE".into())]);
        Some(telling)
    }

    pub(super) fn sync_all(&self, gfid: Gfid, data: bool) -> Result<(), i32> {
        self.0.buffers.flush(gfid)?;
        self.0.session.files.sync(gfid, data)
    }

    pub(super) fn target(&self, ino: INodeNo) -> Result<Bytes, i32> {
        let gfid = self.gfid(ino)?;
        self.0.session.files.tell(gfid, &Fop::Readlink { gfid })?.bytes()
    }
}
