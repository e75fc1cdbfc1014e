//! Translates FUSE requests into union operations, and decides what the kernel may cache. File
//! content is handled in `read_write`, and directories in `listing`.
//!
//! **The kernel handles opens by itself.** The daemon answers the first `open` and `opendir` with
//! `ENOSYS`, which makes the kernel stop sending them. The daemon does this if the kernel supports
//! that reply, the first branch is writable, and no option requires the daemon to see opens. After
//! that an open costs nothing, and reading a cached file needs no request. The union needs no file
//! handles: it finds a file by its inode number, and keeps an unlinked file until the kernel
//! forgets it.
//!
//! **Cache timeouts.** With `udba=none` and `udba=notify`, the kernel caches names, missing names
//! and attributes for an hour, and the watcher invalidates them. With `udba=reval`, the kernel
//! caches none of them.

use std::ffi::OsStr;
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, SystemTime};

use fuser::{
    CopyFileRangeFlags, Errno as FuseErrno, FileAttr, FileHandle, Filesystem, FopenFlags,
    Generation, INodeNo, InitFlags, KernelConfig, LockOwner, OpenFlags, RenameFlags, ReplyAttr,
    ReplyCreate, ReplyData, ReplyDirectory, ReplyDirectoryPlus, ReplyEmpty, ReplyEntry, ReplyLseek,
    ReplyOpen, ReplyStatfs, ReplyWrite, ReplyXattr, Request, TimeOrNow, WriteFlags,
};
use nix::fcntl::{FallocateFlags, fallocate};

use super::attributes::{Writer, absent, attr, caller, fail, real_rdev, request_time};
use super::disk_branch::{RealBranch, RealUnion};
use super::kernel_cache::{self, Corrections};
use super::open_and_sync;
use super::passthrough::{CACHED, PASSED};
use super::shared::{LONG, Shared};
use super::watch::Of;
use crate::fuse::{Kernel, reply_empty, reply_xattr};
use crate::union::Node;
use crate::union::branch::{Change, Errno, Kind, Replace, Result, SetTime, Stat};
use crate::union::create::New;
use crate::union::file::Outsider;
use crate::union::rename::Side;
use crate::union::reserved_names::NAME_MAX;

/// The FUSE file system.
#[derive(Clone)]
pub struct UnionFs {
    pub(super) shared: Arc<Shared>,
    pub(super) corrections: Corrections,
    pub(super) kernel: Arc<Kernel>,
    /// Whether newly created files bypass the page cache (`direct_create`).
    pub(super) direct: bool,
}

/// The maximum size of a request. At 256 KiB the copied data stays in the CPU cache; both 1 MiB and
/// 128 KiB were measured to be slower.
const MAX_WRITE: u32 = 1 << 18;

/// A write request. If `strip` is set, the set-id bits are first cleared for that writer.
pub(super) struct Write<'a> {
    pub fh: FileHandle,
    pub data: &'a [u8],
    pub offset: u64,
    pub strip: Option<Writer>,
}

/// A `copy_file_range` request. If `strip` is set, the target's set-id bits are cleared first.
pub(super) struct Range {
    pub from: u64,
    pub to: u64,
    pub length: u64,
    pub strip: Option<Writer>,
}

impl UnionFs {
    /// Creates the file system for a union and its connection to the kernel.
    pub fn new(shared: &Arc<Shared>, kernel: &Arc<Kernel>) -> Self {
        let (corrections, kernel) = (Corrections::start(kernel.clone()), kernel.clone());
        Self { shared: shared.clone(), corrections, kernel, direct: false }
    }

    pub(super) fn union(&self) -> &RealUnion {
        &self.shared.union
    }

    pub(super) fn node(&self, ino: INodeNo) -> Result<Arc<Node<RealBranch>>> {
        self.union().node(ino.0)
    }

    fn entry(&self, reply: ReplyEntry, made: Result<(Arc<Node<RealBranch>>, Stat)>) {
        match made {
            Ok((node, stat)) => {
                let ttl = self.shared.name_ttl(&node, &stat, self.shared.ttl_of(&node));
                reply.entry(&ttl, &attr(node.ino, &stat), Generation(0));
            }
            Err(e) => reply.error(fail(e)),
        }
    }

    fn make(
        &self,
        req: &Request,
        parent: INodeNo,
        name: &OsStr,
        new: New<'_>,
        umask: u32,
    ) -> Result<(Arc<Node<RealBranch>>, Stat)> {
        self.shared.absent.lock().remove(&(parent.0, name.to_owned()));
        self.union().make(&self.node(parent)?, name, new, &caller(req, umask))
    }

    /// Runs `job`. If the job must first copy up a large file, it runs on a new thread so that it
    /// does not block other requests.
    pub(super) fn aside(&self, node: &Arc<Node<RealBranch>>, job: impl FnOnce() + Send + 'static) {
        if !self.is_long(node) {
            return job();
        }
        std::thread::spawn(job);
    }

    /// Changes one object and replies. Uses a new thread if the change needs a long copy-up.
    fn change(
        &self,
        ino: INodeNo,
        reply: ReplyEmpty,
        change: impl FnOnce(&Self, &Arc<Node<RealBranch>>) -> Result<()> + Send + 'static,
    ) {
        let node = match self.node(ino) {
            Ok(node) => node,
            Err(e) => return reply.error(fail(e)),
        };
        let (fs, held) = (self.clone(), node.clone());
        self.aside(&node, move || Self::empty(reply, change(&fs, &held)));
    }

    fn reply_opened(&self, node: &Arc<Node<RealBranch>>, write: bool, reply: ReplyOpen) {
        let (passthrough, watcher) =
            (self.shared.passthrough.as_ref(), self.shared.watcher.as_ref());
        let register = |file: &OwnedFd| reply.open_backing(file);
        if let Some(id) =
            passthrough.and_then(|p| p.open(self.union(), watcher, node, write, register))
        {
            return reply.opened_passthrough(PASSED, FopenFlags::FOPEN_NOFLUSH, &id);
        }
        // If the file was written with passthrough earlier, its cached pages are stale.
        let may_be_stale = passthrough.is_some() && node.state.read().top.writable();
        let mut flags = FopenFlags::FOPEN_NOFLUSH;
        flags.set(FopenFlags::FOPEN_KEEP_CACHE, !may_be_stale && !self.shared.looks_again());
        reply.opened(CACHED, flags);
    }

    fn reply_created(&self, node: &Arc<Node<RealBranch>>, stat: &Stat, reply: ReplyCreate) {
        let (ttl, attr) = (self.shared.ttl(), attr(node.ino, stat));
        let (passthrough, watcher) =
            (self.shared.passthrough.as_ref(), self.shared.watcher.as_ref());
        let register = |file: &OwnedFd| reply.open_backing(file);
        if let Some(id) =
            passthrough.and_then(|p| p.open(self.union(), watcher, node, true, register))
        {
            let flags = FopenFlags::FOPEN_NOFLUSH;
            return reply.created_passthrough(&ttl, &attr, Generation(0), PASSED, flags, &id);
        }
        let (handle, flags) = kernel_cache::made(self.direct && passthrough.is_none());
        reply.created(&ttl, &attr, Generation(0), handle, flags);
    }

    fn empty(reply: ReplyEmpty, done: Result<()>) {
        reply_empty(reply, done.map_err(fail));
    }
}

impl Filesystem for UnionFs {
    fn init(&mut self, _req: &Request, config: &mut KernelConfig) -> std::io::Result<()> {
        let reval = self.shared.looks_again();
        let mut wanted = vec![
            InitFlags::FUSE_PARALLEL_DIROPS,
            InitFlags::FUSE_ASYNC_DIO,
            InitFlags::FUSE_CACHE_SYMLINKS,
            InitFlags::FUSE_HANDLE_KILLPRIV_V2,
            InitFlags::FUSE_POSIX_ACL,
            InitFlags::FUSE_DONT_MASK,
            if reval {
                InitFlags::FUSE_AUTO_INVAL_DATA
            } else {
                InitFlags::FUSE_EXPLICIT_INVAL_DATA
            },
        ];
        // Do not request READDIRPLUS if there is an `rr` branch, because its replies would
        // overwrite the attributes that the kernel has cached for that branch's files.
        if self.union().members().iter().all(|member| !member.never_changes()) {
            wanted.extend([InitFlags::FUSE_DO_READDIRPLUS, InitFlags::FUSE_READDIRPLUS_AUTO]);
        }
        if self.shared.no_open.load(Relaxed) {
            wanted.push(InitFlags::FUSE_NO_OPEN_SUPPORT);
        }
        if self.shared.no_opendir {
            wanted.push(InitFlags::FUSE_NO_OPENDIR_SUPPORT);
        }
        for flag in wanted {
            if config.add_capabilities(flag).is_err() && flag == InitFlags::FUSE_NO_OPEN_SUPPORT {
                self.shared.no_open.store(false, Relaxed);
            }
        }
        self.kernel.note_capabilities(config);
        self.direct = self.shared.direct_create
            && config.add_capabilities(InitFlags::FUSE_DIRECT_IO_ALLOW_MMAP).is_ok();
        if let Some(passthrough) = &self.shared.passthrough {
            passthrough.request(config, self.union());
        }
        let _ = config.set_max_write(MAX_WRITE);
        let _ = config.set_max_background(64);
        Ok(())
    }

    fn lookup(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        if name == kernel_cache::PROBE
            && self.shared.no_open.load(Relaxed)
            && parent == INodeNo::ROOT
        {
            let probe = FileAttr {
                ino: INodeNo(kernel_cache::PROBE_INO),
                perm: 0o444,
                nlink: 1,
                ..absent()
            };
            return reply.entry_with_ttls(&LONG, &Duration::ZERO, &probe, Generation(0));
        }
        let looked = self.node(parent).and_then(|parent| {
            self.shared.watch(&parent, Of::Children);
            let found = self.union().lookup(&parent, name)?;
            self.corrections.singly(&parent);
            Ok(found)
        });
        match looked {
            // Do not let the kernel cache this negative entry. A kernel that cannot expire names
            // would later have to evict the entry, even if the name had become a mount point by
            // then.
            Err(Errno::ENOENT) if !self.kernel.can_expire() => reply.error(FuseErrno::ENOENT),
            Err(Errno::ENOENT) => match self.shared.absent_ttl(parent.0, name) {
                Duration::ZERO => reply.error(FuseErrno::ENOENT),
                ttl => reply.entry(&ttl, &absent(), Generation(0)),
            },
            looked => self.entry(reply, looked),
        }
    }

    fn forget(&self, _req: &Request, ino: INodeNo, nlookup: u64) {
        self.union().forget(ino.0, nlookup);
    }

    fn getattr(&self, _req: &Request, ino: INodeNo, _fh: Option<FileHandle>, reply: ReplyAttr) {
        match self
            .node(ino)
            .and_then(|node| Ok((self.shared.ttl_of(&node), self.union().attributes(&node)?)))
        {
            Ok((ttl, stat)) => reply.attr(&ttl, &attr(ino.0, &stat)),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn setattr(
        &self,
        req: &Request,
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
            uid,
            gid,
            mode: mode.map(|m| m & 0o7777),
            size,
            atime: atime.map_or(SetTime::Keep, request_time),
            mtime: mtime.map_or(SetTime::Keep, request_time),
        };
        let writer = Writer::unless_root(req);
        let node = match self.node(ino) {
            Ok(node) => node,
            Err(e) => return reply.error(fail(e)),
        };
        let (shared, held) = (self.shared.clone(), node.clone());
        self.aside(&node, move || {
            let outsider = |gid| writer.is_some_and(|w| w.is_outside(gid));
            let strip: Option<Outsider<'_>> = writer.is_some().then_some(&outsider);
            match shared.union.set_attributes(&held, &change, strip) {
                Ok(stat) => reply.attr(&shared.ttl(), &attr(ino.0, &stat)),
                Err(e) => reply.error(fail(e)),
            }
        });
    }

    fn readlink(&self, _req: &Request, ino: INodeNo, reply: ReplyData) {
        match self.node(ino).and_then(|node| self.union().readlink(&node)) {
            Ok(target) => reply.data(std::os::unix::ffi::OsStrExt::as_bytes(target.as_os_str())),
            Err(e) => reply.error(fail(e)),
        }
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
        let new = New::Node(Kind::of_mode(mode), mode & 0o7777, real_rdev(rdev));
        self.entry(reply, self.make(req, parent, name, new, umask));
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
        self.entry(reply, self.make(req, parent, name, New::Dir(mode & 0o7777), umask));
    }

    fn symlink(
        &self,
        req: &Request,
        parent: INodeNo,
        link_name: &OsStr,
        target: &Path,
        reply: ReplyEntry,
    ) {
        self.entry(reply, self.make(req, parent, link_name, New::Symlink(target.as_os_str()), 0));
    }

    fn create(
        &self,
        req: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: u32,
        umask: u32,
        _flags: i32,
        reply: ReplyCreate,
    ) {
        match self.make(req, parent, name, New::File(mode & 0o7777), umask) {
            Ok((node, stat)) => self.reply_created(&node, &stat, reply),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn unlink(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        Self::empty(reply, self.node(parent).and_then(|parent| self.union().unlink(&parent, name)));
    }

    fn rmdir(&self, _req: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        Self::empty(reply, self.node(parent).and_then(|parent| self.union().rmdir(&parent, name)));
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
        let replace = match flags.bits() {
            0 => Ok(Replace::Yes),
            libc::RENAME_NOREPLACE => Ok(Replace::No),
            _ => Err(Errno::EINVAL),
        };
        let done = replace.and_then(|replace| {
            let (from, to) = (self.node(parent)?, self.node(newparent)?);
            let (from, to) = (Side { parent: &from, name }, Side { parent: &to, name: newname });
            self.union().rename(&from, &to, replace)
        });
        Self::empty(reply, done);
    }

    fn link(
        &self,
        _req: &Request,
        ino: INodeNo,
        newparent: INodeNo,
        newname: &OsStr,
        reply: ReplyEntry,
    ) {
        let (node, parent) = match (self.node(ino), self.node(newparent)) {
            (Ok(node), Ok(parent)) => (node, parent),
            (Err(e), _) | (_, Err(e)) => return reply.error(fail(e)),
        };
        let (fs, held, name) = (self.clone(), node.clone(), newname.to_owned());
        self.aside(&node, move || fs.entry(reply, fs.union().link(&held, &parent, &name)));
    }

    fn open(&self, _req: &Request, ino: INodeNo, flags: OpenFlags, reply: ReplyOpen) {
        if self.shared.no_open.load(Relaxed) {
            return reply.error(FuseErrno::ENOSYS);
        }
        let allowed = |node| open_and_sync::may_open(self.union(), &node, flags.0).map(|()| node);
        match self.node(ino).and_then(allowed) {
            Ok(node) => {
                self.reply_opened(&node, flags.0 & libc::O_ACCMODE != libc::O_RDONLY, reply)
            }
            Err(e) => reply.error(fail(e)),
        }
    }

    fn release(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        _flags: OpenFlags,
        _lock_owner: Option<LockOwner>,
        _flush: bool,
        reply: ReplyEmpty,
    ) {
        if self
            .shared
            .passthrough
            .as_ref()
            .is_some_and(|p| p.close(self.union(), self.shared.watcher.as_ref(), ino.0))
        {
            self.corrections.refresh(ino.0);
        }
        reply.ok();
    }

    fn read(
        &self,
        _req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        offset: u64,
        size: u32,
        _flags: OpenFlags,
        lock_owner: Option<LockOwner>,
        reply: ReplyData,
    ) {
        self.read_content(ino, fh, offset, size, lock_owner, reply);
    }

    fn write(
        &self,
        req: &Request,
        ino: INodeNo,
        fh: FileHandle,
        offset: u64,
        data: &[u8],
        write_flags: WriteFlags,
        _flags: OpenFlags,
        _lock_owner: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let strip =
            write_flags.contains(WriteFlags::FUSE_WRITE_KILL_SUIDGID).then(|| Writer::of(req));
        // The kernel may use any open handle to write back a mapped page, so ignore the handle in
        // that case.
        let fh =
            if write_flags.contains(WriteFlags::FUSE_WRITE_CACHE) { FileHandle(0) } else { fh };
        self.write_content(ino, Write { fh, data, offset, strip }, reply);
    }

    fn fsync(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        datasync: bool,
        reply: ReplyEmpty,
    ) {
        Self::empty(
            reply,
            self.node(ino).and_then(|node| open_and_sync::sync(self.union(), &node, datasync)),
        );
    }

    fn fsyncdir(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        _datasync: bool,
        reply: ReplyEmpty,
    ) {
        Self::empty(reply, self.node(ino).and_then(|node| open_and_sync::sync_dir(&node)));
    }

    fn opendir(&self, _req: &Request, ino: INodeNo, _flags: OpenFlags, reply: ReplyOpen) {
        if self.shared.no_opendir {
            return reply.error(FuseErrno::ENOSYS);
        }
        match self.node(ino).and_then(|node| self.union().copy_on_open(&node)) {
            Ok(()) => reply.opened(FileHandle(0), FopenFlags::empty()),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn readdir(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        match self.fill(ino, offset, |number, cookie, kind, name| {
            reply.add(INodeNo(number), cookie, kind, name)
        }) {
            Ok(()) => reply.ok(),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn readdirplus(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        mut reply: ReplyDirectoryPlus,
    ) {
        match self.fill_plus(ino, offset, &mut reply) {
            Ok(()) => reply.ok(),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn statfs(&self, _req: &Request, _ino: INodeNo, reply: ReplyStatfs) {
        match self.union().space() {
            Ok(s) => {
                let bsize = u32::try_from(s.bsize).unwrap_or(4096);
                reply.statfs(
                    s.blocks,
                    s.bfree,
                    s.bavail,
                    s.files,
                    s.ffree,
                    bsize,
                    NAME_MAX as u32,
                    bsize,
                );
            }
            Err(e) => reply.error(fail(e)),
        }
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
        let (name, value) = (name.to_owned(), value.to_vec());
        self.change(ino, reply, move |fs, node| fs.union().set_xattr(node, &name, &value, flags));
    }

    fn getxattr(&self, _req: &Request, ino: INodeNo, name: &OsStr, size: u32, reply: ReplyXattr) {
        let value = self.node(ino).and_then(|node| self.union().xattr(&node, name));
        reply_xattr(reply, value.map_err(fail), size);
    }

    fn listxattr(&self, req: &Request, ino: INodeNo, size: u32, reply: ReplyXattr) {
        let names = self.node(ino).and_then(|node| self.union().xattrs(&node));
        let root = req.uid() == 0;
        let list = names.map(|names| {
            let shown = names
                .iter()
                .filter(|name| root || !name.as_encoded_bytes().starts_with(b"trusted."));
            shown.fold(Vec::new(), |mut list, name| {
                list.extend_from_slice(std::os::unix::ffi::OsStrExt::as_bytes(name.as_os_str()));
                list.push(0);
                list
            })
        });
        reply_xattr(reply, list.map_err(fail), size);
    }

    fn removexattr(&self, _req: &Request, ino: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        let name = name.to_owned();
        self.change(ino, reply, move |fs, node| fs.union().remove_xattr(node, &name));
    }

    fn fallocate(
        &self,
        req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: u64,
        length: u64,
        mode: i32,
        reply: ReplyEmpty,
    ) {
        let writer = Writer::unless_root(req);
        self.change(ino, reply, move |fs, node| {
            let (file, how) =
                (fs.union().opened(node, true)?, FallocateFlags::from_bits_retain(mode));
            fallocate(file, how, offset.cast_signed(), length.cast_signed())?;
            writer.map_or(Ok(()), |writer| fs.strip(node, writer))
        });
    }

    fn lseek(
        &self,
        _req: &Request,
        ino: INodeNo,
        _fh: FileHandle,
        offset: i64,
        whence: i32,
        reply: ReplyLseek,
    ) {
        let found = self.node(ino).and_then(|node| {
            let file = self.union().opened(&node, false)?;
            // SAFETY: the call takes no pointers.
            Errno::result(unsafe { libc::lseek(file.as_raw_fd(), offset, whence) })
        });
        match found {
            Ok(offset) => reply.offset(offset),
            Err(e) => reply.error(fail(e)),
        }
    }

    fn copy_file_range(
        &self,
        req: &Request,
        ino_in: INodeNo,
        _fh_in: FileHandle,
        offset_in: u64,
        ino_out: INodeNo,
        _fh_out: FileHandle,
        offset_out: u64,
        len: u64,
        _flags: CopyFileRangeFlags,
        reply: ReplyWrite,
    ) {
        let range =
            Range { from: offset_in, to: offset_out, length: len, strip: Writer::unless_root(req) };
        self.copy_content(ino_in, ino_out, range, reply);
    }
}
