//! Creates, removes, renames and lists directory entries.

use std::os::fd::OwnedFd;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use nix::Result;
use nix::errno::Errno;
use nix::sys::stat::{FileStat, Mode, SFlag, fstat, mkdirat, mknodat};
use nix::unistd::{Whence, lseek};

use super::paths::DiskPath;
use super::{PRIVATE, Store, acl, allow};
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Entry, Iatt, Inode, Node};
use crate::volume::xattr::{self, Mdata, Time};

/// The number of bytes of directory entries to read at once.
const LISTING: usize = 1 << 15;

impl Store {
    /// Creates an entry. If the gfid already exists, a file gets another hard link and a directory
    /// is moved. Self-heal can therefore replay a missed create, link or rename without knowing
    /// which of the three operations was missed.
    pub fn make(&self, parent: Gfid, name: &[u8], node: &Node) -> Result<Inode> {
        let place = self.entry(parent, name)?;
        let node = &acl::with_inherited(node, &place);
        let made = match node.mode & libc::S_IFMT {
            libc::S_IFDIR => self.make_dir(parent, name, &place, node)?,
            libc::S_IFREG => self.make_file(parent, name, &place, node)?,
            _ => self.make_other(parent, name, &place, node)?,
        };
        // Users do not see link-to files, so creating one does not change the directory.
        if made.linkto.is_none() {
            self.touch_dir(parent, node.time)?;
        }
        Ok(made)
    }

    fn make_dir(&self, parent: Gfid, name: &[u8], place: &DiskPath, node: &Node) -> Result<Inode> {
        if place.stat().is_ok() {
            return Err(Errno::EEXIST);
        }
        if self.dir(node.gfid).is_ok() {
            let (from, old) = self.dir_target(node.gfid)?;
            let from = self.child(&self.dir(from)?, &old)?;
            from.rename(place)?;
            self.point_handle(node.gfid, parent, name)?;
        } else {
            self.make_hidden(parent, name, place, node)?;
        }
        self.describe(place, &place.stat()?, node.gfid)
    }

    /// Creates a directory in a hidden place and renames it into place once it is complete.
    fn make_hidden(&self, parent: Gfid, name: &[u8], place: &DiskPath, node: &Node) -> Result<()> {
        let hidden = self.below(format!("{PRIVATE}/landfill/{}", node.gfid));
        allow(
            mkdirat(&hidden.dir, &hidden.name, Mode::from_bits_truncate(node.mode)),
            Errno::EEXIST,
        )?;
        self.initialise(&hidden, node, &fstat(&place.dir)?)?;
        self.ensure_handle_dirs(node.gfid)?;
        self.point_handle(node.gfid, parent, name)?;
        hidden.rename(place)
    }

    /// Creates a file under its handle's path in `.glusterfs`. Once the file is complete, links it
    /// to its visible name.
    fn make_file(&self, parent: Gfid, name: &[u8], place: &DiskPath, node: &Node) -> Result<Inode> {
        let mut handle = self.handle(node.gfid);
        let is_kept = self.kept.lock().contains(&node.gfid);
        let flags = libc::O_RDWR | libc::O_CREAT | libc::O_EXCL;
        let create = |handle: &DiskPath| handle.open(flags, node.mode);
        let linkto = node.xattrs.iter().find(|(key, _)| key == xattr::LINKTO.as_bytes());
        let opened = match if is_kept { Err(Errno::EEXIST) } else { create(&handle) } {
            // A crash or a heal left a handle that has no names. Replace it, because the old file
            // must not be reused as a link-to file.
            Err(Errno::EEXIST)
                if linkto.is_some() && handle.stat().is_ok_and(|s| s.st_nlink == 1) =>
            {
                self.drop_handle(node.gfid, false)?;
                create(&handle)?
            }
            Err(Errno::EEXIST) => return self.link_existing(parent, name, place, node.gfid),
            Err(Errno::ENOENT) => {
                handle = self.ensure_handle_dirs(node.gfid)?;
                create(&handle)?
            }
            other => other?,
        };
        let file = DiskPath { open: Some(Arc::new(opened)), ..handle };
        let initialised = self.initialise(&file, node, &fstat(&place.dir)?).and_then(|()| {
            self.record_name(&file, parent, name)?;
            file.link(place)
        });
        if let Err(errno) = initialised {
            let _ = file.unlink();
            self.forget(node.gfid);
            return Err(errno);
        }
        self.keep_open(node.gfid, file.open.clone());
        let linkto =
            linkto.map(|(_, v)| String::from_utf8_lossy(v).trim_end_matches('\0').to_string());
        let iatt = super::inode::to_iatt(&file.stat()?, Some(Mdata::at(node.time)));
        Ok(Inode { gfid: node.gfid, iatt, linkto, ..Inode::default() })
    }

    /// Adds a hard link to a file that already exists.
    fn link_existing(
        &self,
        parent: Gfid,
        name: &[u8],
        place: &DiskPath,
        gfid: Gfid,
    ) -> Result<Inode> {
        let old = self.inode(gfid)?;
        old.link(place)?;
        self.forget(gfid);
        self.restore_handle(gfid, place)?;
        self.record_name(place, parent, name)?;
        self.describe(place, &place.stat()?, gfid)
    }

    /// Creates a symlink or special file in the same way as a regular file.
    fn make_other(
        &self,
        parent: Gfid,
        name: &[u8],
        place: &DiskPath,
        node: &Node,
    ) -> Result<Inode> {
        let mut handle = self.handle(node.gfid);
        match self.make_at(&handle, node) {
            Err(Errno::EEXIST) => return self.link_existing(parent, name, place, node.gfid),
            Err(Errno::ENOENT) => {
                handle = self.ensure_handle_dirs(node.gfid)?;
                self.make_at(&handle, node)?;
            }
            other => other?,
        }
        let initialised = self.initialise(&handle, node, &fstat(&place.dir)?);
        let linked = initialised.and_then(|()| handle.link(place));
        if let Err(errno) = linked {
            let _ = handle.unlink();
            return Err(errno);
        }
        self.note_link(handle.stat()?.st_ino, node.gfid);
        self.record_name(place, parent, name)?;
        self.describe(place, &place.stat()?, node.gfid)
    }

    fn make_at(&self, handle: &DiskPath, node: &Node) -> Result<()> {
        match node.mode & libc::S_IFMT {
            libc::S_IFLNK => handle.point(&node.target[..]),
            _ => {
                let (kind, mode) =
                    (SFlag::from_bits_truncate(node.mode), Mode::from_bits_truncate(node.mode));
                mknodat(&handle.dir, &handle.name, kind, mode, node.rdev.into())
            }
        }
    }

    /// Sets a new inode's owner and attributes. A setgid directory passes on its group.
    fn initialise(&self, place: &DiskPath, node: &Node, dir: &FileStat) -> Result<()> {
        let inherits = dir.st_mode & libc::S_ISGID != 0;
        let gid = if inherits { dir.st_gid } else { node.gid };
        if (node.uid, gid) != self.owner {
            place.chown(Some(node.uid), Some(gid))?;
        }
        let kind = node.mode & libc::S_IFMT;
        let setgid = if inherits && kind == libc::S_IFDIR { libc::S_ISGID } else { 0 };
        if kind != libc::S_IFLNK && (node.mode & 0o7000 != 0 || setgid != 0) {
            place.chmod((node.mode & 0o7777) | setgid)?;
        }
        self.raw_set(place, xattr::GFID, &node.gfid.0)?;
        self.raw_set(place, xattr::MDATA, &Mdata::at(node.time).encode())?;
        for (key, value) in &node.xattrs {
            match place.set_attribute(&key[..], value) {
                Err(Errno::EPERM | Errno::EOPNOTSUPP)
                    if kind != libc::S_IFREG && kind != libc::S_IFDIR => {}
                other => other?,
            }
        }
        Ok(())
    }

    /// Assigns a gfid and a handle to a file that was created directly on the brick.
    pub(super) fn adopt(
        &self,
        parent: Gfid,
        name: &[u8],
        place: &DiskPath,
        stat: &FileStat,
        gfid: Gfid,
    ) -> Result<()> {
        self.forget(gfid);
        self.raw_set(place, xattr::GFID, &gfid.0)?;
        self.ensure_handle_dirs(gfid)?;
        if stat.st_mode & libc::S_IFMT == libc::S_IFDIR {
            return self.point_handle(gfid, parent, name);
        }
        self.restore_handle(gfid, place)?;
        self.note_link(stat.st_ino, gfid);
        self.record_name(place, parent, name)
    }

    /// Creates a file's handle if it is missing.
    fn restore_handle(&self, gfid: Gfid, place: &DiskPath) -> Result<()> {
        if self.handle(gfid).stat().is_ok() {
            return Ok(());
        }
        let handle = self.ensure_handle_dirs(gfid)?;
        allow(place.link(&handle), Errno::EEXIST)
    }

    /// Points a directory's handle at the directory's current location.
    fn point_handle(&self, gfid: Gfid, parent: Gfid, name: &[u8]) -> Result<()> {
        let handle = self.handle(gfid);
        allow(handle.unlink(), Errno::ENOENT)?;
        self.forget(gfid);
        handle.point(&Gfid::target(parent, name)[..])
    }

    /// Records one of a file's names in its `gfid2path` attributes.
    fn record_name(&self, place: &DiskPath, parent: Gfid, name: &[u8]) -> Result<()> {
        let (key, value) = xattr::gfid2path(parent, name);
        // A file may have more names than fit in its attributes. One is enough to find its path.
        allow(self.raw_set(place, &key, &value), Errno::ENOSPC)
    }

    fn drop_name(&self, place: &DiskPath, parent: Gfid, name: &[u8]) {
        let _ = sys::remove_xattr(place.of(), xattr::gfid2path(parent, name).0.as_str());
    }

    /// Adds a hard link, unless the name already refers to this file.
    pub fn link(&self, gfid: Gfid, parent: Gfid, name: &[u8], time: Time) -> Result<Inode> {
        let (old, new) = (self.inode(gfid)?, self.entry(parent, name)?);
        match new.stat() {
            Ok(stat) if self.gfid_at(&new, &stat) == Some(gfid) => {}
            Ok(_) => return Err(Errno::EEXIST),
            Err(_) => {
                // `st_nlink` includes the handle, so it equals the number of names after this link.
                let (limit, links) = (self.max_links.load(Relaxed), old.stat()?.st_nlink);
                if limit > 0 && links as u128 > u128::from(limit) {
                    return Err(Errno::EMLINK);
                }
                old.link(&new)?;
            }
        }
        self.record_name(&new, parent, name)?;
        self.set_times(gfid, &new, None, None, Some(time))?;
        self.touch_dir(parent, time)?;
        self.describe(&new, &new.stat()?, gfid)
    }

    /// Removes one name of a file. Returns the parent's attributes and, if that was the last name,
    /// the file's gfid. The `keep` argument is true if a client may have the file open.
    pub fn unlink(
        &self,
        parent: Gfid,
        name: &[u8],
        keep: bool,
        time: Time,
    ) -> Result<(Option<Gfid>, Iatt)> {
        let place = self.entry(parent, name)?;
        let stat = place.stat()?;
        if stat.st_mode & libc::S_IFMT == libc::S_IFDIR {
            return Err(Errno::EISDIR);
        }
        let gfid = self.gfid_at(&place, &stat);
        let last = stat.st_nlink <= 2;
        if !last && let Some(gfid) = gfid {
            self.drop_name(&place, parent, name);
            self.set_times(gfid, &place, None, None, Some(time))?;
        }
        place.unlink()?;
        let gone = gfid.filter(|_| last);
        if let Some(gfid) = gone {
            self.drop_handle(gfid, keep)?;
        }
        Ok((gone, self.dir_changed(parent, time)?))
    }

    /// Removes a name if it refers to `gfid`, without changing any timestamps.
    pub(in crate::volume::brick) fn discard(
        &self,
        parent: Gfid,
        name: &[u8],
        gfid: Gfid,
    ) -> Result<()> {
        let found = self.entry(parent, name).and_then(|place| Ok((place.stat()?, place)));
        let (stat, place) = match found {
            Err(Errno::ENOENT) => return Ok(()),
            other => other?,
        };
        if self.gfid_at(&place, &stat) != Some(gfid) {
            return Ok(());
        }
        place.unlink()?;
        if stat.st_nlink <= 2 {
            return self.drop_handle(gfid, false);
        }
        self.drop_name(&self.handle(gfid), parent, name);
        Ok(())
    }

    /// Removes the handle of a file with no names left. If the file may still be open, hides the
    /// handle instead.
    fn drop_handle(&self, gfid: Gfid, keep: bool) -> Result<()> {
        let handle = self.handle(gfid);
        self.forget_index(gfid);
        if keep {
            let kept = self.below(format!("{PRIVATE}/unlink/{gfid}"));
            self.kept.lock().insert(gfid);
            return allow(handle.rename(&kept), Errno::ENOENT);
        }
        self.forget(gfid);
        allow(handle.unlink(), Errno::ENOENT)
    }

    /// Deletes an unlinked file that is no longer open.
    pub fn close(&self, gfid: Gfid) -> Result<()> {
        self.forget(gfid);
        self.kept.lock().remove(&gfid);
        let kept = self.below(format!("{PRIVATE}/unlink/{gfid}"));
        allow(kept.unlink(), Errno::ENOENT)
    }

    /// Removes an empty directory and returns the parent's attributes.
    pub fn rmdir(&self, parent: Gfid, name: &[u8], time: Time) -> Result<Iatt> {
        let place = self.entry(parent, name)?;
        let gfid = place.stat().ok().and_then(|stat| self.gfid_at(&place, &stat));
        place.rmdir()?;
        if let Some(gfid) = gfid {
            self.drop_dir_handle(gfid)?;
        }
        self.dir_changed(parent, time)
    }

    fn drop_dir_handle(&self, gfid: Gfid) -> Result<()> {
        self.forget(gfid);
        self.forget_index(gfid);
        let handle = self.handle(gfid);
        allow(handle.unlink(), Errno::ENOENT)
    }

    /// Renames an entry, replacing any entry with the new name. Returns the renamed inode, and the
    /// gfid of the replaced file if it lost its last name.
    pub fn rename(
        &self,
        (parent, name): (Gfid, &[u8]),
        (to, newname): (Gfid, &[u8]),
        keep: bool,
        time: Time,
    ) -> Result<(Inode, Option<Gfid>)> {
        let (old, new) = (self.entry(parent, name)?, self.entry(to, newname)?);
        let stat = old.stat()?;
        let gfid = self.gfid_at(&old, &stat).ok_or(Errno::ENOENT)?;
        let over = new.stat().ok().map(|s| (self.gfid_at(&new, &s), s));
        let same =
            over.as_ref().is_some_and(|(_, s)| (s.st_dev, s.st_ino) == (stat.st_dev, stat.st_ino));
        if same {
            return Ok((self.describe(&new, &stat, gfid)?, None));
        }
        old.rename(&new)?;
        let over = over.and_then(|(g, s)| g.map(|g| (g, s)));
        match &over {
            Some((over, s)) if s.st_mode & libc::S_IFMT == libc::S_IFDIR => {
                self.drop_dir_handle(*over)?
            }
            Some((over, s)) if s.st_nlink <= 2 => self.drop_handle(*over, keep)?,
            Some((over, _)) => {
                let place = self.inode(*over)?;
                self.drop_name(&place, to, newname);
                self.set_times(*over, &place, None, None, Some(time))?;
            }
            None => {}
        }
        if stat.st_mode & libc::S_IFMT == libc::S_IFDIR {
            self.point_handle(gfid, to, newname)?;
        } else {
            self.drop_name(&new, parent, name);
            self.record_name(&new, to, newname)?;
        }
        self.set_times(gfid, &new, None, None, Some(time))?;
        self.touch_dir(parent, time)?;
        if to != parent {
            self.touch_dir(to, time)?;
        }
        let gone =
            over.filter(|(_, s)| s.st_mode & libc::S_IFMT != libc::S_IFDIR && s.st_nlink <= 2);
        Ok((self.describe(&new, &new.stat()?, gfid)?, gone.map(|(gfid, _)| gfid)))
    }

    /// Moves an entry that self-heal must remove, with everything below it, to the hidden
    /// directory.
    pub fn park(&self, parent: Gfid, name: &[u8]) -> Result<()> {
        let place = self.entry(parent, name)?;
        let stat = place.stat()?;
        let gfid = self.gfid_at(&place, &stat).unwrap_or_else(Gfid::random);
        let hidden = self.dir(self.anonymous())?;
        let parked = self.child(&hidden, gfid.to_string().as_bytes())?;
        place.rename(&parked)?;
        if stat.st_mode & libc::S_IFMT == libc::S_IFDIR {
            return self.point_handle(gfid, self.anonymous(), gfid.to_string().as_bytes());
        }
        self.drop_name(&parked, parent, name);
        // A file stays alive through its handle, so its name in the hidden directory can be
        // removed.
        parked.unlink()
    }

    /// Updates a directory's timestamps after its entries changed, and returns its attributes.
    fn dir_changed(&self, gfid: Gfid, time: Time) -> Result<Iatt> {
        self.changed_at(gfid, &self.inode(gfid)?, time)
    }

    /// Updates a directory's timestamps after its entries changed.
    fn touch_dir(&self, gfid: Gfid, time: Time) -> Result<()> {
        self.dir_changed(gfid, time).map(drop)
    }

    /// Returns the entries after a cookie, with their inodes if `plus` is set. An empty list marks
    /// the end.
    pub fn readdir(&self, gfid: Gfid, after: u64, plus: bool) -> Result<Vec<Entry>> {
        let dir = self.dir(gfid)?;
        let listed = sys::open_at(&dir, ".", libc::O_RDONLY | libc::O_DIRECTORY, 0)?;
        lseek(&listed, after.cast_signed(), Whence::SeekSet)?;
        let mut entries = Vec::new();
        let mut ended = false;
        while entries.is_empty() && !ended {
            let (raw, end) = sys::entries(&listed, LISTING)?;
            ended = end;
            let seen = raw.into_iter().filter(|e| gfid != Gfid::ROOT || !self.is_private(&e.name));
            for entry in seen {
                let inode = if plus { self.entry_inode(&dir, &entry.name) } else { None };
                entries.push(Entry {
                    name: entry.name.into(),
                    cookie: entry.cookie,
                    kind: entry.kind,
                    inode,
                });
            }
        }
        Ok(entries)
    }

    pub(super) fn is_private(&self, name: &[u8]) -> bool {
        name == PRIVATE.as_bytes() || name.starts_with(b".glusterfs-anonymous-inode-")
    }

    fn entry_inode(&self, dir: &Arc<OwnedFd>, name: &[u8]) -> Option<Inode> {
        let (place, stat) = self.child(dir, name).ok()?.opened().ok()?;
        let gfid = self.gfid_at(&place, &stat).filter(|gfid| !self.lacks_handle(*gfid, &stat))?;
        self.describe(&place, &stat, gfid).ok()
    }
}
