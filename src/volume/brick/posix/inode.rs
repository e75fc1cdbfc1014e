//! Reads and changes an inode's gfid, attributes, timestamps and extended attributes.

use std::collections::HashMap;

use bytes::Bytes;
use nix::Result;
use nix::errno::Errno;
use nix::sys::stat::{FileStat, UtimensatFlags, utimensat};
use nix::sys::time::TimeSpec;

use super::paths::DiskPath;
use super::{PRIVATE, Store, allow};
use crate::sys;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Blob, Change, Iatt, Inode};
use crate::volume::xattr::{self, Mdata, Pending, Time};

impl Store {
    /// Sets one extended attribute. Does nothing for file types that cannot have `user.*`
    /// attributes.
    pub(super) fn raw_set(&self, place: &DiskPath, key: &str, value: &[u8]) -> Result<()> {
        match place.set_attribute(key, value) {
            Err(Errno::EPERM) if !supports_xattrs(place) => Ok(()),
            other => other,
        }
    }

    /// Returns the gfid of the file at `place`, or `None` if it has none yet.
    pub(super) fn gfid_at(&self, place: &DiskPath, stat: &FileStat) -> Option<Gfid> {
        match place.attribute(xattr::GFID) {
            Ok(raw) => Gfid::from_slice(&raw),
            Err(_) => self.gfid_by_number(stat.st_ino),
        }
    }

    /// Returns the gfid of a symlink or special file, found by the inode number of its handle.
    fn gfid_by_number(&self, number: u64) -> Option<Gfid> {
        let mut links = self.links.lock();
        links.get_or_insert_with(|| self.scan_links().unwrap_or_default()).get(&number).copied()
    }

    pub(super) fn note_link(&self, number: u64, gfid: Gfid) {
        if let Some(links) = self.links.lock().as_mut() {
            links.insert(number, gfid);
        }
    }

    /// Maps inode numbers to gfids for all symlinks and special files.
    fn scan_links(&self) -> Result<HashMap<u64, Gfid>> {
        let below = |path: &str| -> Result<Vec<String>> {
            let names = self.list(&self.below(path))?;
            Ok(names
                .iter()
                .map(|e| format!("{path}/{}", String::from_utf8_lossy(&e.name)))
                .collect())
        };
        let mut found = HashMap::new();
        // Handles are at `.glusterfs/xx/yy/<gfid>`. All other entries of `.glusterfs` have names
        // longer than two characters.
        for dir in below(PRIVATE)?.iter().filter(|x| x.len() == PRIVATE.len() + 3) {
            for handle in
                below(dir)?.iter().map(|dir| below(dir)).collect::<Result<Vec<_>>>()?.concat()
            {
                let stat = self.below(&handle).stat()?;
                if stat.st_mode & libc::S_IFMT != libc::S_IFREG && stat.st_nlink > 1 {
                    let gfid = handle.rsplit('/').next().and_then(Gfid::parse);
                    found.extend(gfid.map(|gfid| (stat.st_ino, gfid)));
                }
            }
        }
        Ok(found)
    }

    /// Looks up a name. If the file was created directly on the brick and has no gfid, it gets a
    /// handle and the gfid in the `fresh` argument. If `fresh` is nil, the lookup of such a file
    /// fails with ENODATA.
    pub fn lookup(&self, parent: Gfid, name: &[u8], fresh: Gfid) -> Result<Inode> {
        let place = self
            .entry(parent, name)
            .map_err(|e| if e == Errno::EPERM { Errno::ENOENT } else { e })?;
        let (place, stat) = place.opened()?;
        match self.gfid_at(&place, &stat) {
            Some(gfid) if !self.lacks_handle(gfid, &stat) => self.describe(&place, &stat, gfid),
            Some(gfid) => {
                self.adopt(parent, name, &place, &stat, gfid)?;
                self.describe(&place, &place.stat()?, gfid)
            }
            None if fresh == Gfid::default() => Err(Errno::ENODATA),
            None => {
                self.adopt(parent, name, &place, &stat, fresh)?;
                self.describe(&place, &place.stat()?, fresh)
            }
        }
    }

    /// Returns true if an inode has lost its handle, as happens when a brick is reused after its
    /// `.glusterfs` directory was deleted.
    pub(super) fn lacks_handle(&self, gfid: Gfid, stat: &FileStat) -> bool {
        if stat.st_mode & libc::S_IFMT != libc::S_IFDIR {
            return stat.st_nlink == 1;
        }
        !self.dirs.lock().contains_key(&gfid) && self.handle(gfid).stat().is_err()
    }

    pub fn stat(&self, gfid: Gfid) -> Result<Inode> {
        let (mut place, mut stat) = self.opened(gfid)?.opened()?;
        if stat.st_nlink == 0 {
            // The cached descriptor belongs to a file that was deleted directly on the brick.
            self.forget(gfid);
            (place, stat) = self.inode(gfid)?.opened()?;
        }
        self.describe(&place, &stat, gfid)
    }

    /// Returns an inode's attributes.
    pub(super) fn iatt(&self, place: &DiskPath) -> Result<Iatt> {
        Ok(to_iatt(&place.stat()?, self.mdata(place)))
    }

    /// Returns an inode's stored timestamps, if it has any.
    fn mdata(&self, place: &DiskPath) -> Option<Mdata> {
        place.attribute(xattr::MDATA).ok().and_then(|raw| Mdata::decode(&raw))
    }

    /// Returns an inode's attributes together with the volume's own metadata.
    pub(super) fn describe(&self, place: &DiskPath, stat: &FileStat, gfid: Gfid) -> Result<Inode> {
        let keys = place.attributes()?;
        let mut inode = Inode { gfid, ..Inode::default() };
        let mut mdata = None;
        for key in keys {
            let Some(rest) = key.strip_prefix(b"user.") else { continue };
            let value = || place.attribute(&key);
            match rest {
                b"glusterfs.mdata" => mdata = Mdata::decode(&value()?),
                b"glusterfs.dht" => inode.dht = Some(value()?.into()),
                b"glusterfs.dht.migration" => inode.migration = Some(value()?.into()),
                b"glusterfs.dht.linkto" => {
                    inode.linkto =
                        Some(String::from_utf8_lossy(&value()?).trim_end_matches('\0').to_string());
                }
                _ => {
                    if let Some(slot) = rest.strip_prefix(b"afr.") {
                        let pending = Pending::decode(&value()?);
                        if !pending.is_zero() {
                            inode.blame.push((String::from_utf8_lossy(slot).into_owned(), pending));
                        }
                    }
                }
            }
        }
        inode.iatt = to_iatt(stat, mdata);
        Ok(inode)
    }

    pub fn readlink(&self, gfid: Gfid) -> Result<Blob> {
        self.inode(gfid)?.target().map(Bytes::from)
    }

    pub fn setattr(&self, gfid: Gfid, change: &Change) -> Result<Iatt> {
        let place = self.inode(gfid)?;
        if change.uid.is_some() || change.gid.is_some() {
            place.chown(change.uid, change.gid)?;
        }
        if let Some(mode) = change.mode {
            place.chmod(mode & 0o7777)?;
        }
        if change.atime.is_some() || change.mtime.is_some() {
            let spec = |t: Option<Time>| {
                t.map_or(TimeSpec::UTIME_OMIT, |t| TimeSpec::new(t.sec, t.nsec.into()))
            };
            let (atime, mtime) = (spec(change.atime), spec(change.mtime));
            utimensat(&place.dir, &place.name, &atime, &mtime, UtimensatFlags::NoFollowSymlink)?;
        }
        self.set_times(gfid, &place, change.atime, change.mtime, change.ctime)?;
        self.iatt(&place)
    }

    /// Stores timestamps in the inode's `mdata`. `None` leaves a timestamp unchanged.
    pub(super) fn set_times(
        &self,
        gfid: Gfid,
        place: &DiskPath,
        atime: Option<Time>,
        mtime: Option<Time>,
        ctime: Option<Time>,
    ) -> Result<()> {
        if atime.or(mtime).or(ctime).is_none() {
            return Ok(());
        }
        let _guard = self.attribute_lock(gfid);
        let mut mdata = match self.mdata(place) {
            Some(mdata) => mdata,
            None => {
                let own = to_iatt(&place.stat()?, None);
                Mdata { ctime: own.ctime, mtime: own.mtime, atime: own.atime }
            }
        };
        mdata.atime = atime.unwrap_or(mdata.atime);
        mdata.mtime = mtime.unwrap_or(mdata.mtime);
        mdata.ctime = ctime.unwrap_or(mdata.ctime);
        self.raw_set(place, xattr::MDATA, &mdata.encode())
    }

    /// Sets mtime and ctime after a change of data or entries, and returns the new attributes.
    pub(super) fn changed_at(&self, gfid: Gfid, place: &DiskPath, time: Time) -> Result<Iatt> {
        let _guard = self.attribute_lock(gfid);
        let mut iatt = self.iatt(place)?;
        (iatt.mtime, iatt.ctime) = (time, time);
        let mdata = Mdata { ctime: time, mtime: time, atime: iatt.atime };
        self.raw_set(place, xattr::MDATA, &mdata.encode())?;
        Ok(iatt)
    }

    /// Sets or removes a file's migration marker. If `promote` is true, also removes the file's
    /// link-to attribute.
    pub(in crate::volume::brick) fn mark(
        &self,
        gfid: Gfid,
        marker: Option<&[u8]>,
        promote: bool,
    ) -> Result<()> {
        let place = self.inode(gfid)?;
        let remove = |key: &str| allow(sys::remove_xattr(place.of(), key), Errno::ENODATA);
        if promote {
            remove(xattr::LINKTO)?;
        }
        match marker {
            Some(marker) => place.set_attribute(xattr::MIGRATION, marker),
            None => remove(xattr::MIGRATION),
        }
    }

    /// Returns the gfids that start with `prefix`, omitting directories and files without a name.
    pub(in crate::volume::brick) fn inventory(&self, prefix: u8) -> Result<Vec<Gfid>> {
        let top = format!("{PRIVATE}/{prefix:02x}");
        let dirs = match self.list(&self.below(&top)) {
            Err(Errno::ENOENT) => return Ok(vec![]),
            other => other?,
        };
        let mut found = Vec::new();
        for dir in dirs {
            let dir = self.below(format!("{top}/{}", String::from_utf8_lossy(&dir.name)));
            let names = self.list(&dir)?.into_iter().map(|entry| entry.name);
            let gfids = names.filter_map(|name| Gfid::parse(std::str::from_utf8(&name).ok()?));
            // Skip directories, whose handles are symlinks with a link count of one.
            found.extend(
                gfids.filter(|gfid| self.handle(*gfid).stat().is_ok_and(|s| s.st_nlink > 1)),
            );
        }
        Ok(found)
    }

    /// Returns one extended attribute, or ENODATA.
    pub fn getxattr(&self, gfid: Gfid, key: &[u8]) -> Result<Blob> {
        let value = self.inode(gfid)?.attribute(key);
        value.map(Bytes::from).map_err(|e| if e == Errno::EPERM { Errno::ENODATA } else { e })
    }

    /// Returns all extended attributes, including the volume's own if `internal` is set.
    pub fn xattrs(&self, gfid: Gfid, internal: bool) -> Result<Vec<(Blob, Blob)>> {
        let place = self.inode(gfid)?;
        let mut all = Vec::new();
        for key in place.attributes()? {
            if (internal || !xattr::is_internal(&key))
                && let Ok(value) = place.attribute(&key[..])
            {
                all.push((key.into(), value.into()));
            }
        }
        Ok(all)
    }

    pub fn setxattr(&self, gfid: Gfid, key: &[u8], value: &[u8], flags: i32) -> Result<Iatt> {
        let place = self.inode(gfid)?;
        sys::set_xattr(place.of(), key, value, flags)?;
        self.iatt(&place)
    }

    /// Removes an extended attribute. Fails with ENODATA if it does not exist.
    pub fn removexattr(&self, gfid: Gfid, key: &[u8]) -> Result<Iatt> {
        let place = self.inode(gfid)?;
        sys::remove_xattr(place.of(), key)?;
        self.iatt(&place)
    }
}

/// Returns true if the inode can have `user.*` attributes. Only files and directories can.
pub(super) fn supports_xattrs(place: &DiskPath) -> bool {
    let kind = place.stat().map_or(0, |s| s.st_mode & libc::S_IFMT);
    kind == libc::S_IFREG || kind == libc::S_IFDIR
}

/// Converts `struct stat`. The handle is not counted as a link, and `mdata` overrides the
/// timestamps.
pub(super) fn to_iatt(stat: &FileStat, mdata: Option<Mdata>) -> Iatt {
    let time = |sec, nsec: i64| Time { sec, nsec: u32::try_from(nsec).unwrap_or_default() };
    let own = || Mdata {
        ctime: time(stat.st_ctime, stat.st_ctime_nsec),
        mtime: time(stat.st_mtime, stat.st_mtime_nsec),
        atime: time(stat.st_atime, stat.st_atime_nsec),
    };
    let times = mdata.unwrap_or_else(own);
    let is_dir = stat.st_mode & libc::S_IFMT == libc::S_IFDIR;
    let nlink = u32::try_from(stat.st_nlink).unwrap_or(u32::MAX);
    Iatt {
        mode: stat.st_mode,
        nlink: if is_dir { nlink } else { nlink.saturating_sub(1) },
        uid: stat.st_uid,
        gid: stat.st_gid,
        rdev: u32::try_from(stat.st_rdev).unwrap_or_default(),
        size: u64::try_from(stat.st_size).unwrap_or_default(),
        blocks: u64::try_from(stat.st_blocks).unwrap_or_default(),
        atime: times.atime,
        mtime: times.mtime,
        ctime: times.ctime,
    }
}
