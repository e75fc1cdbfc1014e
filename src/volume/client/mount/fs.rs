//! Translates FUSE requests into calls of the other modules of the mount.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::sync::Arc;
use std::time::SystemTime;

use bytes::Bytes;
use fuser::{
    Errno, FileAttr, FileHandle, Filesystem, FopenFlags, Generation, INodeNo, InitFlags,
    KernelConfig, LockOwner, OpenFlags, RenameFlags, ReplyAttr, ReplyCreate, ReplyData,
    ReplyDirectory, ReplyDirectoryPlus, ReplyEmpty, ReplyEntry, ReplyLock, ReplyOpen, ReplyStatfs,
    ReplyWrite, ReplyXattr, Request, TimeOrNow, WriteFlags,
};

use super::attr::requested_time;
use super::inodes::name as blob;
use super::{Mounted, Ttl, locks};
use crate::fuse::{reply_empty, reply_xattr};
use crate::volume::rpc::{Access, Change, FileLock, Node};

/// The file system that the kernel talks to.
pub struct Fs(pub Arc<Mounted>);

const MAX_WRITE: u32 = 1 << 20;

/// The FUSE features to request. Older kernels lack some of them.
const WANTED: [InitFlags; 12] = [
    InitFlags::FUSE_POSIX_LOCKS,
    InitFlags::FUSE_FLOCK_LOCKS,
    // The umask does not apply under a default ACL.
    InitFlags::FUSE_DONT_MASK,
    InitFlags::FUSE_ASYNC_READ,
    InitFlags::FUSE_BIG_WRITES,
    InitFlags::FUSE_DO_READDIRPLUS,
    InitFlags::FUSE_PARALLEL_DIROPS,
    InitFlags::FUSE_AUTO_INVAL_DATA,
    InitFlags::FUSE_ATOMIC_O_TRUNC,
    InitFlags::FUSE_MAX_PAGES,
    InitFlags::FUSE_CACHE_SYMLINKS,
    InitFlags::FUSE_ASYNC_DIO,
];

/// Replies with a request's result, or with its error.
macro_rules! answer {
    ($reply:ident, $outcome:expr, $found:pat => $answer:expr) => {
        match $outcome {
            Ok($found) => $answer,
            Err(errno) => $reply.error(Errno::from_i32(errno)),
        }
    };
}

impl Fs {
    fn entry(&self, reply: ReplyEntry, outcome: Result<FileAttr, i32>) {
        entry(reply, outcome.map(|attr| (attr, self.0.ttl())));
    }

    fn lock_request(
        &self,
        ino: INodeNo,
        handle: FileHandle,
        owner: LockOwner,
        (start, end, kind, pid): (u64, u64, i32, u32),
    ) -> Result<locks::Request, i32> {
        let lock = FileLock { start, end, exclusive: kind == libc::F_WRLCK, pid };
        let is_unlock = kind == libc::F_UNLCK;
        Ok(locks::Request { gfid: self.gfid(ino)?, owner: owner.0, handle, lock, is_unlock })
    }

    fn attributes(&self, reply: ReplyAttr, outcome: Result<FileAttr, i32>) {
        answer!(reply, outcome, attr => reply.attr(&self.0.ttl().attribute, &attr));
    }
}

/// Replies with success or an error only.
fn empty(reply: ReplyEmpty, outcome: Result<(), i32>) {
    reply_empty(reply, outcome.map_err(Errno::from_i32));
}

fn data(reply: ReplyData, outcome: Result<Bytes, i32>) {
    answer!(reply, outcome, bytes => reply.data(&bytes));
}

fn entry(reply: ReplyEntry, outcome: Result<(FileAttr, Ttl), i32>) {
    match outcome {
        Ok((attr, ttl)) => reply.entry_with_ttls(&ttl.attribute, &ttl.entry, &attr, Generation(0)),
        Err(errno) => reply.error(Errno::from_i32(errno)),
    }
}

impl Filesystem for Fs {
    fn init(&mut self, _req: &Request, config: &mut KernelConfig) -> std::io::Result<()> {
        for flag in WANTED {
            let _ = config.add_capabilities(flag);
        }
        if self.0.options.acl {
            let _ = config.add_capabilities(InitFlags::FUSE_POSIX_ACL);
        }
        let _ = config.set_max_write(MAX_WRITE);
        let _ = config.set_max_readahead(1 << 20);
        let _ = config.set_max_background(64);
        Ok(())
    }

    fn destroy(&mut self) {
        self.0.buffers.flush_all();
        self.0.session.end();
    }

    fn lookup(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        entry(reply, self.lookup_with_ttl(parent, name));
    }

    fn forget(&self, _req: &Request, ino: INodeNo, nlookup: u64) {
        self.0.inodes.forget(ino.0, nlookup);
    }

    fn getattr(&self, _req: &Request, ino: INodeNo, _fh: Option<FileHandle>, reply: ReplyAttr) {
        self.attributes(reply, self.stat(ino));
    }

    fn setattr(
        &self,
        _req: &Request,
        ino: INodeNo,
        mode: Option<u32>,
        uid: Option<u32>,
        gid: Option<u32>,
        size: Option<u64>,
        atime: Option<TimeOrNow>,
        mtime: Option<TimeOrNow>,
        _ctime: Option<SystemTime>,
        _fh: Option<FileHandle>,
        _crtime: Option<SystemTime>,
        _chgtime: Option<SystemTime>,
        _bkuptime: Option<SystemTime>,
        _flags: Option<fuser::BsdFileFlags>,
        reply: ReplyAttr,
    ) {
        let change = Change {
            mode,
            uid,
            gid,
            atime: atime.map(requested_time),
            mtime: mtime.map(requested_time),
            ctime: None,
        };
        self.attributes(reply, self.set_attributes(ino, change, size));
    }

    fn readlink(&self, _req: &Request, ino: INodeNo, reply: ReplyData) {
        data(reply, self.target(ino));
    }

    fn mknod(
        &self,
        req: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: u32,
        umask: u32,
        rdev: u32,
        reply: ReplyEntry,
    ) {
        self.entry(reply, self.make(parent, name, Node { rdev, ..self.node(req, mode, umask) }));
    }

    fn mkdir(
        &self,
        req: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: u32,
        umask: u32,
        reply: ReplyEntry,
    ) {
        let mode = libc::S_IFDIR | (mode & 0o7777);
        self.entry(reply, self.make(parent, name, self.node(req, mode, umask)));
    }

    fn unlink(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        empty(reply, self.remove(parent, name));
    }

    fn rmdir(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        empty(
            reply,
            self.gfid(parent).and_then(|parent| self.0.session.files.rmdir(parent, &blob(name))),
        );
    }

    fn symlink(
        &self,
        req: &Request,
        parent: INodeNo,
        link_name: &OsStr,
        target: &Path,
        reply: ReplyEntry,
    ) {
        let target = Bytes::copy_from_slice(target.as_os_str().as_bytes());
        self.entry(
            reply,
            self.make(
                parent,
                link_name,
                Node { target, ..self.node(req, libc::S_IFLNK | 0o777, 0) },
            ),
        );
    }

    fn rename(
        &self,
        _req: &Request,
        parent: INodeNo,
        name: &OsStr,
        newparent: INodeNo,
        newname: &OsStr,
        flags: RenameFlags,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.rename_entry((parent, name), (newparent, newname), flags));
    }

    fn link(
        &self,
        _req: &Request,
        ino: INodeNo,
        newparent: INodeNo,
        newname: &OsStr,
        reply: ReplyEntry,
    ) {
        self.entry(reply, self.link_entry(ino, newparent, newname));
    }

    fn open(&self, req: &Request, ino: INodeNo, flags: OpenFlags, reply: ReplyOpen) {
        let handle = self.0.inodes.new_handle(flags.0);
        answer!(reply, self.open_file(ino, flags, req.uid()), how => reply.opened(handle, how));
    }

    fn create(
        &self,
        req: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: u32,
        umask: u32,
        flags: i32,
        reply: ReplyCreate,
    ) {
        let node = self.node(req, libc::S_IFREG | (mode & 0o7777), umask);
        let made = self.create_file((parent, name), node, flags);
        let (ttl, handle) = (self.0.ttl().both(), self.0.inodes.new_handle(flags));
        answer!(reply, made, (attr, how) => reply.created(&ttl, &attr, Generation(0), handle, how));
    }

    fn read(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        size: u32,
        _flags: OpenFlags,
        _lock_owner: Option<LockOwner>,
        reply: ReplyData,
    ) {
        data(reply, self.read_file(ino, offset, size));
    }

    fn write(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        data: &[u8],
        _write_flags: WriteFlags,
        flags: OpenFlags,
        _lock_owner: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let written = self.write_file(ino, (offset, data), flags);
        answer!(reply, written, written => reply.written(written));
    }

    fn flush(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        owner: LockOwner,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.flush_file(ino, fh, owner.0));
    }

    fn fallocate(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        length: u64,
        mode: i32,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.allocate(ino, offset, length, mode));
    }

    fn getlk(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        owner: LockOwner,
        start: u64,
        end: u64,
        kind: i32,
        pid: u32,
        reply: ReplyLock,
    ) {
        let request = self.lock_request(ino, fh, owner, (start, end, kind, pid));
        match request.and_then(|request| self.test_lock(request)) {
            Ok(Some(lock)) => {
                let kind = if lock.exclusive { libc::F_WRLCK } else { libc::F_RDLCK };
                reply.locked(lock.start, lock.end, kind, lock.pid);
            }
            Ok(None) => reply.locked(0, 0, libc::F_UNLCK, 0),
            Err(errno) => reply.error(Errno::from_i32(errno)),
        }
    }

    fn setlk(
        &self,
        req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        owner: LockOwner,
        start: u64,
        end: u64,
        kind: i32,
        pid: u32,
        sleep: bool,
        reply: ReplyEmpty,
    ) {
        let request = self.lock_request(ino, fh, owner, (start, end, kind, pid));
        answer!(reply, request, request => self.set_lock(request, sleep.then(|| req.pid()), reply));
    }

    fn release(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        _flags: OpenFlags,
        _owner: Option<LockOwner>,
        _flush: bool,
        reply: ReplyEmpty,
    ) {
        self.release_file(ino, fh);
        reply.ok();
    }

    fn fsync(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        datasync: bool,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.gfid(ino).and_then(|gfid| self.sync_all(gfid, datasync)));
    }

    fn opendir(&self, _req: &Request, ino: INodeNo, flags: OpenFlags, reply: ReplyOpen) {
        self.gfid(ino).into_iter().for_each(|gfid| self.track(gfid, Access::OpenDir));
        reply.opened(self.0.inodes.new_handle(flags.0), FopenFlags::empty());
    }

    fn readdir(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        answer!(reply, self.list(ino, fh.0, offset, &mut reply), () => reply.ok());
    }

    fn readdirplus(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        offset: u64,
        mut reply: ReplyDirectoryPlus,
    ) {
        answer!(reply, self.list_plus(ino, fh.0, offset, &mut reply), () => reply.ok());
    }

    fn releasedir(
        &self,
        _req: &Request,
        _ino: INodeNo,
        fh: FileHandle,
        _flags: OpenFlags,
        reply: ReplyEmpty,
    ) {
        self.0.inodes.drop_listing(fh.0);
        reply.ok();
    }

    fn fsyncdir(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        datasync: bool,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.gfid(ino).and_then(|gfid| self.0.session.files.sync(gfid, datasync)));
    }

    fn statfs(&self, _req: &Request, _ino: INodeNo, reply: ReplyStatfs) {
        answer!(reply, self.0.session.files.room(), r => {
            let block = u32::try_from(r.block).unwrap_or(4096);
            reply.statfs(r.blocks, r.free, r.available, r.files, r.files_free, block, 255, block);
        });
    }

    fn setxattr(
        &self,
        _req: &Request,
        ino: INodeNo,
        name: &OsStr,
        value: &[u8],
        flags: i32,
        _position: u32,
        reply: ReplyEmpty,
    ) {
        empty(reply, self.set_xattr(ino, name, value, flags));
    }

    fn getxattr(&self, _req: &Request, ino: INodeNo, name: &OsStr, size: u32, reply: ReplyXattr) {
        reply_xattr(reply, self.get_xattr(ino, name).map_err(Errno::from_i32), size);
    }

    fn listxattr(&self, _req: &Request, ino: INodeNo, size: u32, reply: ReplyXattr) {
        reply_xattr(reply, self.list_xattrs(ino).map_err(Errno::from_i32), size);
    }

    fn removexattr(&self, _req: &Request, ino: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        empty(reply, self.remove_xattr(ino, name));
    }
}
