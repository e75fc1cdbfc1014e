//! Names: what comes into a directory, leaves it, moves.

use std::os::fd::OwnedFd;
use std::sync::Arc;

use nix::Result;
use nix::errno::Errno;
use nix::sys::stat::{FileStat, Mode, SFlag, fstat, mkdirat, mknodat};
use nix::unistd::{Whence, lseek};

use super::paths::DiskPath;
use super::{PRIVATE, Store, allow};
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Entry, Iatt, Inode, Node};
use crate::volume::xattr::{self, Mdata, Time};

/// How many bytes of a directory are read at once.
const LISTING: usize = 1 << 15;

impl Store {
    /// Makes something new under a name. If the gfid exists already, a file gets the name as a further link and a
    /// directory moves there: so healing can repeat what a copy missed without knowing which of the two it was.
    pub fn make(&self, parent: Gfid, name: &[u8], node: &Node) -> Result<Inode> {
        let place = self.entry(parent, name)?;
        let made = match node.mode & libc::S_IFMT {
            libc::S_IFDIR => self.make_dir(parent, name, &place, node)?,
            libc::S_IFREG => self.make_file(parent, name, &place, node)?,
            _ => self.make_other(parent, name, &place, node)?,
        };
        self.touch_dir(parent, node.time)?;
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

    /// A directory is made out of sight and moved to its name when it is complete.
    fn make_hidden(&self, parent: Gfid, name: &[u8], place: &DiskPath, node: &Node) -> Result<()> {
        let hidden = self.below(format!("{PRIVATE}/landfill/{}", node.gfid));
        allow(
            mkdirat(&hidden.dir, &hidden.name, Mode::from_bits_truncate(node.mode)),
            Errno::EEXIST,
        )?;
        self.dress(&hidden, node, &fstat(&place.dir)?)?;
        self.ensure_handle_dirs(node.gfid)?;
        self.point_handle(node.gfid, parent, name)?;
        hidden.rename(place)
    }

    /// A file is made at its handle and linked to its name when it is complete.
    fn make_file(&self, parent: Gfid, name: &[u8], place: &DiskPath, node: &Node) -> Result<Inode> {
        let mut handle = self.handle(node.gfid);
        let is_kept = self.kept.lock().contains(&node.gfid);
        let flags = libc::O_RDWR | libc::O_CREAT | libc::O_EXCL;
        let create = |handle: &DiskPath| handle.open(flags, node.mode);
        let opened = match if is_kept { Err(Errno::EEXIST) } else { create(&handle) } {
            Err(Errno::EEXIST) => return self.name_again(parent, name, place, node.gfid),
            Err(Errno::ENOENT) => {
                handle = self.ensure_handle_dirs(node.gfid)?;
                create(&handle)?
            }
            other => other?,
        };
        let file = DiskPath { open: Some(Arc::new(opened)), ..handle };
        let dressed = self.dress(&file, node, &fstat(&place.dir)?).and_then(|()| {
            self.note_name(&file, parent, name)?;
            file.link(place)
        });
        if let Err(errno) = dressed {
            let _ = file.unlink();
            self.forget(node.gfid);
            return Err(errno);
        }
        self.keep_open(node.gfid, file.open.clone());
        let linkto = node.xattrs.iter().find(|(key, _)| key == xattr::LINKTO.as_bytes());
        let linkto =
            linkto.map(|(_, v)| String::from_utf8_lossy(v).trim_end_matches('\0').to_string());
        Ok(Inode { gfid: node.gfid, iatt: self.iatt(&file)?, linkto, ..Inode::default() })
    }

    /// The file is there already: it gets one more name.
    fn name_again(&self, parent: Gfid, name: &[u8], place: &DiskPath, gfid: Gfid) -> Result<Inode> {
        let old = self.inode(gfid)?;
        old.link(place)?;
        self.forget(gfid);
        self.restore_handle(gfid, place)?;
        self.note_name(place, parent, name)?;
        self.describe(place, &place.stat()?, gfid)
    }

    /// A symbolic link or a special file, made like a file.
    fn make_other(
        &self,
        parent: Gfid,
        name: &[u8],
        place: &DiskPath,
        node: &Node,
    ) -> Result<Inode> {
        let mut handle = self.handle(node.gfid);
        match self.make_at(&handle, node) {
            Err(Errno::EEXIST) => return self.name_again(parent, name, place, node.gfid),
            Err(Errno::ENOENT) => {
                handle = self.ensure_handle_dirs(node.gfid)?;
                self.make_at(&handle, node)?;
            }
            other => other?,
        }
        let dressed = self.dress(&handle, node, &fstat(&place.dir)?);
        let linked = dressed.and_then(|()| handle.link(place));
        if let Err(errno) = linked {
            let _ = handle.unlink();
            return Err(errno);
        }
        self.note_link(handle.stat()?.st_ino, node.gfid);
        self.note_name(place, parent, name)?;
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

    /// Gives something new its owner and attributes. A set-group-id directory hands its group down.
    fn dress(&self, place: &DiskPath, node: &Node, dir: &FileStat) -> Result<()> {
        let inherits = dir.st_mode & libc::S_ISGID != 0;
        let gid = if inherits { dir.st_gid } else { node.gid };
        if (node.uid, gid) != self.owner {
            place.chown(Some(node.uid), Some(gid))?;
        }
        let kind = node.mode & libc::S_IFMT;
        let hands_down = if inherits && kind == libc::S_IFDIR { libc::S_ISGID } else { 0 };
        if kind != libc::S_IFLNK && (node.mode & 0o7000 != 0 || hands_down != 0) {
            place.chmod((node.mode & 0o7777) | hands_down)?;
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

    /// Gives something that was put on the brick by hand its identity and handle.
    pub(super) fn adopt(
        &self,
        parent: Gfid,
        name: &[u8],
        place: &DiskPath,
        stat: &FileStat,
        gfid: Gfid,
    ) -> Result<()> {
        self.raw_set(place, xattr::GFID, &gfid.0)?;
        self.ensure_handle_dirs(gfid)?;
        if stat.st_mode & libc::S_IFMT == libc::S_IFDIR {
            return self.point_handle(gfid, parent, name);
        }
        self.restore_handle(gfid, place)?;
        self.note_link(stat.st_ino, gfid);
        self.note_name(place, parent, name)
    }

    /// Makes sure that a file has its handle.
    fn restore_handle(&self, gfid: Gfid, place: &DiskPath) -> Result<()> {
        if self.handle(gfid).stat().is_ok() {
            return Ok(());
        }
        let handle = self.ensure_handle_dirs(gfid)?;
        allow(place.link(&handle), Errno::EEXIST)
    }

    /// Lets a directory's handle tell where it is now.
    fn point_handle(&self, gfid: Gfid, parent: Gfid, name: &[u8]) -> Result<()> {
        let handle = self.handle(gfid);
        allow(handle.unlink(), Errno::ENOENT)?;
        self.forget(gfid);
        handle.point(&Gfid::target(parent, name)[..])
    }

    /// Records a name of a file at the file.
    fn note_name(&self, place: &DiskPath, parent: Gfid, name: &[u8]) -> Result<()> {
        let (key, value) = xattr::gfid2path(parent, name);
        // A file may have more names than there is room for in its attributes; one of them is enough to find it by.
        allow(self.raw_set(place, &key, &value), Errno::ENOSPC)
    }

    fn drop_name(&self, place: &DiskPath, parent: Gfid, name: &[u8]) {
        let _ = sys::remove_xattr(place.of(), xattr::gfid2path(parent, name).0.as_str());
    }

    /// Another name for a file; nothing happens if the name is this file already.
    pub fn link(&self, gfid: Gfid, parent: Gfid, name: &[u8], time: Time) -> Result<Inode> {
        let (old, new) = (self.inode(gfid)?, self.entry(parent, name)?);
        match new.stat() {
            Ok(stat) if self.gfid_at(&new, &stat) == Some(gfid) => {}
            Ok(_) => return Err(Errno::EEXIST),
            Err(_) => old.link(&new)?,
        }
        self.note_name(&new, parent, name)?;
        self.set_times(gfid, &new, None, None, Some(time))?;
        self.touch_dir(parent, time)?;
        self.describe(&new, &new.stat()?, gfid)
    }

    /// Removes a name of a file; gives the file if it was its last one, and the directory's figures. `keep`: whether somebody may have it open.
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

    /// The last name is gone: the handle goes too, or out of sight as long as somebody has the file open.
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

    /// Nobody has an unlinked file open any more.
    pub fn close(&self, gfid: Gfid) -> Result<()> {
        self.forget(gfid);
        self.kept.lock().remove(&gfid);
        let kept = self.below(format!("{PRIVATE}/unlink/{gfid}"));
        allow(kept.unlink(), Errno::ENOENT)
    }

    /// Removes an empty directory; gives the parent's figures.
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

    /// Moves a name, over what has the new one. Gives what was moved, and the file that lost its last name by that.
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
            self.note_name(&new, to, newname)?;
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

    /// Moves something that healing must take away into the hidden directory, whatever is in it.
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
        // A file lives on by its handle; its parked name would only be in the way.
        parked.unlink()
    }

    /// A directory's names changed.
    fn dir_changed(&self, gfid: Gfid, time: Time) -> Result<Iatt> {
        let place = self.inode(gfid)?;
        self.changed_at(gfid, &place, time)?;
        self.iatt(&place)
    }

    /// The same, for those who do not ask for its figures.
    fn touch_dir(&self, gfid: Gfid, time: Time) -> Result<()> {
        self.changed_at(gfid, &self.inode(gfid)?, time)
    }

    /// The next entries of a directory after a cookie, with their inodes if wanted. None: the end.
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

    fn is_private(&self, name: &[u8]) -> bool {
        name == PRIVATE.as_bytes() || name.starts_with(b".glusterfs-anonymous-inode-")
    }

    fn entry_inode(&self, dir: &Arc<OwnedFd>, name: &[u8]) -> Option<Inode> {
        let (place, stat) = self.child(dir, name).ok()?.opened().ok()?;
        self.describe(&place, &stat, self.gfid_at(&place, &stat)?).ok()
    }
}
