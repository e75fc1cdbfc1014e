//! Opens, reads, writes, flushes and closes files.

use std::ffi::OsStr;

use bytes::Bytes;
use fuser::{FileAttr, FileHandle, FopenFlags, INodeNo, OpenFlags};

use super::attr::stale;
use super::fs::Fs;
use super::inodes::is_writable;
use super::virtual_files;
use crate::volume::client::trace::{self, Telling};
use crate::volume::client::wire::Call;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Access, Change, Fop, Node};

impl Fs {
    /// Opens a file on behalf of the user `uid`.
    pub(super) fn open_file(
        &self,
        ino: INodeNo,
        flags: OpenFlags,
        uid: u32,
    ) -> Result<FopenFlags, i32> {
        if self.0.virtual_files.contains(ino) && flags.0 & libc::O_ACCMODE == libc::O_RDONLY {
            return Ok(FopenFlags::FOPEN_DIRECT_IO);
        }
        let (gfid, files) = (self.gfid(ino)?, &self.0.session.files);
        if flags.0 & libc::O_ACCMODE != libc::O_RDONLY && self.0.settings().read_only {
            return Err(libc::EROFS);
        }
        // Count the descriptor first, so that the bricks keep a file that is unlinked from now on.
        self.0.inodes.open(ino.0);
        let check_and_truncate = || {
            if !files.may_cache() {
                // Another mount may have removed the file since the kernel looked it up.
                self.heal_in_background(&files.stat(gfid)?);
            }
            if flags.0 & libc::O_TRUNC != 0 {
                self.0.buffers.drain(gfid);
                let mode = files.truncate(gfid, 0)?.mode;
                if uid != 0 {
                    self.drop_setid_bits(ino, mode)?;
                }
            }
            Ok(())
        };
        check_and_truncate().map_err(stale).inspect_err(|_| self.close_file(ino))?;
        self.track(gfid, Access::Open);
        Ok(if files.may_cache() { FopenFlags::FOPEN_KEEP_CACHE } else { FopenFlags::empty() })
    }

    /// Clears setuid and setgid after an unprivileged change. The kernel leaves this to the file
    /// system for `O_TRUNC`.
    fn drop_setid_bits(&self, ino: INodeNo, mode: u32) -> Result<(), i32> {
        let bits = libc::S_ISUID | if mode & libc::S_IXGRP != 0 { libc::S_ISGID } else { 0 };
        if mode & bits != 0 {
            let change = Change { mode: Some(mode & !bits), ..Change::default() };
            self.0.session.files.setattr(self.gfid(ino)?, false, &change)?;
            self.0.kernel.forget_attributes(ino.0);
        }
        Ok(())
    }

    /// Reports an open or close to the bricks, for `volume status fd` and `volume top`.
    pub(super) fn track(&self, gfid: Gfid, access: Access) {
        let files = &self.0.session.files;
        // A file may have been migrated since it was opened, and a directory is on every replica
        // set.
        let sets = match access {
            Access::Open => files.set_of(gfid).into_iter().collect(),
            Access::Close | Access::OpenDir => files.graph().sets.clone(),
        };
        for set in sets {
            let call = |kid| Call { kid, epoch: 0, fops: vec![Fop::Track { gfid, access }] };
            set.wire.post_later(set.wire.up().iter().map(call).collect());
        }
    }

    pub(super) fn create_file(
        &self,
        (parent, name): (INodeNo, &OsStr),
        node: Node,
        flags: i32,
    ) -> Result<(FileAttr, FopenFlags), i32> {
        let (gfid, uid) = (node.gfid, node.uid);
        match self.make(parent, name, node) {
            // Another mount created the file first, so open that one.
            Err(libc::EEXIST) if flags & libc::O_EXCL == 0 => {
                // ESTALE makes the kernel look the name up again and check the file's permissions.
                if uid != 0 {
                    return Err(libc::ESTALE);
                }
                let attr = self.lookup_entry(parent, name).map_err(stale)?;
                Ok((attr, self.open_file(attr.ino, OpenFlags(flags), uid)?))
            }
            Err(errno) => Err(errno),
            Ok(attr) => {
                self.0.inodes.open(attr.ino.0);
                self.track(gfid, Access::Open);
                // A write-only descriptor needs no page cache. Bypassing it also saves the
                // kernel's request for the file's capabilities.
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

    /// Handles close(2): sends buffered writes, and releases the closing owner's locks.
    pub(super) fn flush_file(
        &self,
        ino: INodeNo,
        handle: FileHandle,
        owner: u64,
    ) -> Result<(), i32> {
        let Ok(gfid) = self.gfid(ino) else { return Ok(()) };
        let flushed = if is_writable(handle) { self.0.buffers.flush(gfid) } else { Ok(()) };
        self.0.locks.release(&self.0.session.files, gfid, |other, _| other == owner);
        flushed
    }

    /// Handles the end of an open file description, which owns flock(2) and OFD locks.
    pub(super) fn release_file(&self, ino: INodeNo, handle: FileHandle) {
        let Ok(gfid) = self.gfid(ino) else { return };
        if is_writable(handle) {
            self.0.buffers.drain(gfid);
        }
        self.0.locks.release(&self.0.session.files, gfid, |_, other| other == handle);
        self.track(gfid, Access::Close);
        self.close_file(ino);
    }

    fn close_file(&self, ino: INodeNo) {
        let Some(known) = self.0.inodes.close(ino.0) else { return };
        self.0.buffers.forget(known.gfid);
        if known.kept {
            self.0.session.files.close(known.gfid);
        }
        self.0.inodes.forget(ino.0, 0);
    }

    pub(super) fn read_file(&self, ino: INodeNo, offset: u64, size: u32) -> Result<Bytes, i32> {
        if let Some(node) = self.virtual_node(ino) {
            return virtual_files::contents(node?, offset, size);
        }
        let gfid = self.gfid(ino)?;
        self.0.buffers.drain(gfid);
        self.0.session.files.read(gfid, offset, size).map_err(stale)
    }

    pub(super) fn write_file(
        &self,
        ino: INodeNo,
        (offset, data): (u64, &[u8]),
        flags: OpenFlags,
    ) -> Result<u32, i32> {
        let (gfid, files) = (self.gfid(ino)?, &self.0.session.files);
        let _trace = self.trace_write(gfid, offset, data.len());
        if flags.0 & libc::O_APPEND != 0 {
            // If another mount has appended, `offset` is out of date. The kernel learns the real
            // size with its next request for the attributes.
            self.0.buffers.flush(gfid)?;
            files.append(gfid, &Bytes::copy_from_slice(data))?;
        } else if self.0.settings().write_behind {
            self.0.buffers.write(gfid, offset, data)?;
        } else {
            self.0.buffers.flush(gfid)?;
            files.write(gfid, offset, &Bytes::copy_from_slice(data))?;
        }
        // O_SYNC includes the O_DSYNC bit.
        if flags.0 & libc::O_DSYNC != 0 {
            self.sync_all(gfid, flags.0 & libc::O_SYNC != libc::O_SYNC)?;
        }
        u32::try_from(data.len()).map_err(|_| libc::EINVAL)
    }

    /// Starts the trace of a write, if the world is being watched.
    fn trace_write(&self, gfid: Gfid, offset: u64, size: usize) -> Option<Telling> {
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

    pub(super) fn allocate(
        &self,
        ino: INodeNo,
        offset: u64,
        length: u64,
        mode: i32,
    ) -> Result<(), i32> {
        let gfid = self.gfid(ino)?;
        self.0.buffers.flush(gfid)?;
        self.0.session.files.fallocate(gfid, offset, length, mode).map(drop)
    }

    pub(super) fn sync_all(&self, gfid: Gfid, data: bool) -> Result<(), i32> {
        self.0.buffers.flush(gfid)?;
        self.0.session.files.sync(gfid, data)
    }

    pub(super) fn target(&self, ino: INodeNo) -> Result<Bytes, i32> {
        if let Some(node) = self.virtual_node(ino) {
            return virtual_files::contents(node?, 0, u32::MAX);
        }
        let gfid = self.gfid(ino)?;
        self.0.session.files.tell(gfid, &Fop::Readlink { gfid })?.bytes()
    }
}
