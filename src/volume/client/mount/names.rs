//! Looks up, creates, renames and removes names, and reads and sets attributes.

use std::ffi::OsStr;
use std::sync::atomic::Ordering::SeqCst;

use bytes::Bytes;
use fuser::{FileAttr, INodeNo, RenameFlags, Request};

use super::Ttl;
use super::attr::{attr, stale};
use super::fs::Fs;
use super::inodes::{Known, name as blob};
use crate::volume::client::connection::now;
use crate::volume::client::heal;
use crate::volume::client::trace::{self, Telling};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Change, Iatt, Inode, Node, UNMASKED_MODE};

impl Fs {
    pub(super) fn gfid(&self, ino: INodeNo) -> Result<Gfid, i32> {
        self.known(ino).map(|known| known.gfid)
    }

    /// Returns a real inode. Fails with EPERM for a virtual file, which cannot be changed.
    pub(super) fn known(&self, ino: INodeNo) -> Result<Known, i32> {
        let known = self.0.inodes.get(ino.0);
        known.map_err(|errno| if self.0.virtual_files.contains(ino) { libc::EPERM } else { errno })
    }

    /// Counts a lookup of an inode, and returns its attributes for the kernel's reply.
    pub(super) fn register(&self, inode: &Inode) -> FileAttr {
        self.0.inodes.learn(inode.gfid.ino(), inode.gfid, inode.iatt.is_dir());
        attr(inode.gfid, &inode.iatt)
    }

    pub(super) fn lookup_entry(&self, parent: INodeNo, name: &OsStr) -> Result<FileAttr, i32> {
        if name.len() > 255 {
            return Err(libc::ENAMETOOLONG);
        }
        let found = self.0.session.files.lookup(self.gfid(parent)?, &blob(name))?;
        self.heal_in_background(&found);
        let inode = self.with_buffered(found)?;
        Ok(self.register(&inode))
    }

    /// Starts healing an inode if a replica is blamed and the `cluster.*-self-heal` options ask
    /// mounts to heal. A mount heals one inode at a time.
    pub(super) fn heal_in_background(&self, inode: &Inode) {
        let mut blames = inode.blame.iter().filter(|(slot, _)| slot != "dirty").peekable();
        let Some(Ok(set)) = blames.peek().map(|_| self.0.session.files.set_of(inode.gfid)) else {
            return;
        };
        let is_wanted = blames
            .any(|(_, pending)| set.tuning.mount_heals.iter().any(|kind| pending.get(*kind) > 0));
        if !is_wanted || set.ready_to_heal().is_err() || self.0.is_healing.swap(true, SeqCst) {
            return;
        }
        let (mounted, gfid) = (self.0.clone(), inode.gfid);
        let started = std::thread::Builder::new().name("heal".into()).spawn(move || {
            // If this fails, the next lookup or the self-heal daemon tries again.
            if let Ok(healed) = heal::inode(&set, gfid, None) {
                healed.tell(&mounted.session, &set, gfid);
            }
            mounted.is_healing.store(false, SeqCst);
        });
        if started.is_err() {
            self.0.is_healing.store(false, SeqCst);
        }
    }

    /// Looks up a name, and returns how long the kernel may cache it. A file in metadata
    /// split-brain is still found, so that the user can inspect and resolve it.
    pub(super) fn lookup_with_ttl(
        &self,
        parent: INodeNo,
        name: &OsStr,
    ) -> Result<(FileAttr, Ttl), i32> {
        match self.lookup_entry(parent, name) {
            Ok(attr) => Ok((attr, self.0.ttl())),
            Err(libc::EIO) => {
                let known = self
                    .0
                    .session
                    .files
                    .identity(self.gfid(parent)?, &blob(name))
                    .ok_or(libc::EIO)?;
                Ok((self.register(&known), Ttl::default()))
            }
            Err(errno) => {
                let found = self.virtual_lookup(parent, name).unwrap_or(Err(errno));
                found.map(|attr| (attr, Ttl::default()))
            }
        }
    }

    /// Returns an inode whose attributes include this mount's buffered writes.
    pub(super) fn with_buffered(&self, inode: Inode) -> Result<Inode, i32> {
        if !self.0.buffers.is_dirty(inode.gfid) {
            return Ok(inode);
        }
        self.0.buffers.drain(inode.gfid);
        self.0.session.files.stat(inode.gfid)
    }

    pub(super) fn stat(&self, ino: INodeNo) -> Result<FileAttr, i32> {
        if let Some(node) = self.virtual_node(ino) {
            return Ok(self.0.virtual_files.attr(ino, &node?));
        }
        let gfid = self.gfid(ino)?;
        self.0.buffers.drain(gfid);
        match self.0.session.files.stat(gfid) {
            // In a metadata split-brain, GlusterFS shows one replica's attributes but refuses
            // access.
            Err(libc::EIO) => {
                let copy = self.0.session.files.set_of(gfid)?.any_copy(gfid).ok_or(libc::EIO)?;
                Ok(attr(gfid, &copy.iatt))
            }
            found => Ok(attr(gfid, &found.map_err(stale)?.iatt)),
        }
    }

    /// Returns a request to create a file for the calling process.
    pub(super) fn node(&self, req: &Request, mode: u32, umask: u32) -> Node {
        // The umask does not apply if the parent has a default ACL. Only the bricks know whether it
        // has one, so send them the unmasked mode too.
        let unmasked =
            (Bytes::from_static(UNMASKED_MODE), Bytes::copy_from_slice(&mode.to_be_bytes()));
        Node {
            gfid: Gfid::clustered(),
            mode: mode & !(umask & 0o777),
            uid: req.uid(),
            gid: req.gid(),
            rdev: 0,
            target: Bytes::new(),
            time: now(),
            xattrs: if mode & libc::S_IFMT == libc::S_IFLNK { vec![] } else { vec![unmasked] },
        }
    }

    pub(super) fn make(&self, parent: INodeNo, name: &OsStr, node: Node) -> Result<FileAttr, i32> {
        let parent = self.gfid(parent)?;
        let _trace = self.trace_make(name, &node);
        let made = self.0.session.files.make(parent, &blob(name), node)?;
        Ok(self.register(&made))
    }

    /// Starts the trace of a creation, if the world is being watched.
    fn trace_make(&self, name: &OsStr, node: &Node) -> Option<Telling> {
        let teller = &self.0.session.teller;
        let telling = teller.begin(&self.0.session.files.graph().volume.name)?;
        let (call, kind) = match node.mode & libc::S_IFMT {
            libc::S_IFREG => ("open(2) with O_CREAT", "CREATE"),
            libc::S_IFDIR => ("mkdir(2)", "MKDIR"),
            libc::S_IFLNK => ("symlink(2)", "SYMLINK"),
            _ => ("mknod(2)", "MKNOD"),
        };
        trace::step("vfs", "way-make", || {
            vec![("call", call.into()), ("name", name.to_string_lossy().into_owned())]
        });
        trace::step("fuse", "way-fuse", || vec![("fop", kind.into())]);
        Some(telling)
    }

    pub(super) fn set_attributes(
        &self,
        ino: INodeNo,
        change: Change,
        size: Option<u64>,
    ) -> Result<FileAttr, i32> {
        let known = self.known(ino)?;
        let files = &self.0.session.files;
        if !known.is_dir {
            self.0.buffers.drain(known.gfid);
        }
        let mut iatt = None;
        if let Some(size) = size {
            iatt = Some(files.truncate(known.gfid, size).map_err(stale)?);
        }
        if change != Change::default() {
            let change = Change { ctime: Some(now()), ..change };
            let after = files.setattr(known.gfid, known.is_dir, &change).map_err(stale)?;
            // The reply may come from a replica with stale data, so get the size separately.
            let size =
                iatt.map_or_else(|| files.stat(known.gfid).map(|f| f.iatt.size), |i| Ok(i.size))?;
            iatt = Some(Iatt { size, ..after });
        }
        let iatt = iatt.map_or_else(|| files.stat(known.gfid).map(|f| f.iatt), Ok)?;
        Ok(attr(known.gfid, &iatt))
    }

    /// Returns the inode number of the named file if the bricks must keep the file after this name
    /// is removed. That is the case if this mount has the file open and the file has no other name.
    fn must_keep(&self, parent: Gfid, name: &Bytes) -> Option<u64> {
        if !self.0.inodes.any_open() {
            return None;
        }
        let victim = self.0.session.files.lookup(parent, name).ok()?;
        let last = victim.iatt.nlink <= 1 && !victim.iatt.is_dir();
        let number = victim.gfid.ino();
        self.0.inodes.get(number).ok().filter(|k| last && k.open > 0).map(|_| number)
    }

    fn mark_kept(&self, number: Option<u64>) {
        if let Some(number) = number {
            self.0.inodes.with(number, |k| k.kept = true);
        }
    }

    pub(super) fn remove(&self, parent: INodeNo, name: &OsStr) -> Result<(), i32> {
        let (parent, name) = (self.gfid(parent)?, blob(name));
        let kept = self.must_keep(parent, &name);
        self.0.session.files.unlink(parent, &name, kept.is_some())?;
        self.mark_kept(kept);
        Ok(())
    }

    pub(super) fn rename_entry(
        &self,
        (parent, name): (INodeNo, &OsStr),
        (newparent, newname): (INodeNo, &OsStr),
        flags: RenameFlags,
    ) -> Result<(), i32> {
        let (from, to) = (self.gfid(parent)?, self.gfid(newparent)?);
        let (name, newname) = (blob(name), blob(newname));
        if flags.contains(RenameFlags::RENAME_EXCHANGE)
            || flags.contains(RenameFlags::RENAME_WHITEOUT)
        {
            return Err(libc::EINVAL);
        }
        if flags.contains(RenameFlags::RENAME_NOREPLACE)
            && self.0.session.files.lookup(to, &newname).is_ok()
        {
            return Err(libc::EEXIST);
        }
        let kept = self.must_keep(to, &newname);
        self.0.session.files.rename((from, &name), (to, &newname), kept.is_some())?;
        self.mark_kept(kept);
        Ok(())
    }

    pub(super) fn link_entry(
        &self,
        ino: INodeNo,
        newparent: INodeNo,
        newname: &OsStr,
    ) -> Result<FileAttr, i32> {
        let (gfid, parent) = (self.gfid(ino)?, self.gfid(newparent)?);
        self.0.buffers.drain(gfid);
        let linked = self.0.session.files.link(gfid, parent, &blob(newname))?;
        Ok(self.register(&linked))
    }
}
