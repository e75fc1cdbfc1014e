//! Resolves gfids and names to locations on disk.

use std::ffi::OsStr;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::path::PathBuf;
use std::sync::Arc;

use nix::errno::Errno;
use nix::fcntl::{AtFlags, readlinkat, renameat};
use nix::sys::stat::{FchmodatFlags, FileStat, Mode, fchmod, fchmodat, fstat, fstatat, mkdirat};
use nix::unistd::{Gid, Uid, UnlinkatFlags, fchown, fchownat, linkat, symlinkat, unlinkat};
use nix::{NixPath, Result};

use super::{OPEN, PRIVATE, Store, allow};
use crate::sys::{self, Of};
use crate::volume::gfid::Gfid;
use crate::volume::xattr;

/// A location on disk: a name in an open directory.
#[derive(Debug, Clone)]
pub(super) struct DiskPath {
    pub dir: Arc<OwnedFd>,
    /// The name in the directory, or `.` for the directory itself.
    pub name: PathBuf,
    /// An open descriptor for the file. It is faster than the name and still works after an unlink.
    pub open: Option<Arc<OwnedFd>>,
}

impl DiskPath {
    pub fn stat(&self) -> Result<FileStat> {
        match &self.open {
            Some(open) => fstat(open),
            None => fstatat(&self.dir, &self.name, AtFlags::AT_SYMLINK_NOFOLLOW),
        }
    }

    pub fn open(&self, flags: i32, mode: u32) -> Result<OwnedFd> {
        sys::open_at(&self.dir, &self.name, flags, mode)
    }

    /// Opens a regular file if possible, because reading attributes by descriptor is much faster
    /// than by path. Also returns the file's `stat`.
    pub fn opened(self) -> Result<(Self, FileStat)> {
        let stat = self.stat()?;
        if self.open.is_some() || stat.st_mode & libc::S_IFMT != libc::S_IFREG {
            return Ok((self, stat));
        }
        match self.open(libc::O_RDONLY | libc::O_NOFOLLOW | libc::O_NONBLOCK, 0) {
            Ok(open) => {
                let stat = fstat(&open)?;
                Ok((Self { open: Some(Arc::new(open)), ..self }, stat))
            }
            Err(_) => Ok((self, stat)),
        }
    }

    pub fn link(&self, to: &Self) -> Result<()> {
        linkat(&self.dir, &self.name, &to.dir, &to.name, AtFlags::empty())
    }

    /// Creates a symlink at this location.
    pub fn point<P: ?Sized + NixPath>(&self, target: &P) -> Result<()> {
        symlinkat(target, &self.dir, &self.name)
    }

    pub fn target(&self) -> Result<Vec<u8>> {
        readlinkat(&self.dir, &self.name).map(OsStringExt::into_vec)
    }

    pub fn rename(&self, to: &Self) -> Result<()> {
        renameat(&self.dir, &self.name, &to.dir, &to.name)
    }

    pub fn unlink(&self) -> Result<()> {
        unlinkat(&self.dir, &self.name, UnlinkatFlags::NoRemoveDir)
    }

    pub fn rmdir(&self) -> Result<()> {
        unlinkat(&self.dir, &self.name, UnlinkatFlags::RemoveDir)
    }

    pub fn chown(&self, uid: Option<u32>, gid: Option<u32>) -> Result<()> {
        let (uid, gid) = (uid.map(Uid::from_raw), gid.map(Gid::from_raw));
        match &self.open {
            Some(open) => fchown(open, uid, gid),
            None => fchownat(&self.dir, &self.name, uid, gid, AtFlags::AT_SYMLINK_NOFOLLOW),
        }
    }

    pub fn chmod(&self, mode: u32) -> Result<()> {
        let mode = Mode::from_bits_truncate(mode);
        match &self.open {
            Some(open) => fchmod(open, mode),
            None => fchmodat(&self.dir, &self.name, mode, FchmodatFlags::FollowSymlink),
        }
    }

    /// Returns the target for extended attribute calls.
    pub fn of(&self) -> Of<'_> {
        self.open
            .as_ref()
            .map_or_else(|| Of::Name(self.dir.as_fd(), &self.name), |open| Of::File(open.as_fd()))
    }

    pub fn attributes(&self) -> Result<Vec<Vec<u8>>> {
        sys::list_xattrs(self.of())
    }

    pub fn attribute(&self, key: impl AsRef<[u8]>) -> Result<Vec<u8>> {
        sys::get_xattr(self.of(), key.as_ref())
    }

    pub fn set_attribute(&self, key: impl AsRef<[u8]>, value: &[u8]) -> Result<()> {
        sys::set_xattr(self.of(), key.as_ref(), value, 0)
    }
}

impl Store {
    /// Returns the location of a name in an open directory.
    pub(super) fn child(&self, dir: &Arc<OwnedFd>, name: &[u8]) -> Result<DiskPath> {
        if name.is_empty() || name.contains(&b'/') {
            return Err(Errno::EINVAL);
        }
        Ok(DiskPath { dir: dir.clone(), name: PathBuf::from(OsStr::from_bytes(name)), open: None })
    }

    /// Returns the location of an open directory itself.
    fn itself(&self, dir: Arc<OwnedFd>) -> DiskPath {
        DiskPath { open: Some(dir.clone()), dir, name: ".".into() }
    }

    /// Returns the location of a path relative to the brick's root.
    pub(super) fn below(&self, path: impl Into<PathBuf>) -> DiskPath {
        DiskPath { dir: self.root_fd.clone(), name: path.into(), open: None }
    }

    pub(super) fn handle(&self, gfid: Gfid) -> DiskPath {
        self.below(gfid.handle())
    }

    pub(super) fn root_place(&self) -> DiskPath {
        DiskPath { dir: self.root_fd.clone(), name: ".".into(), open: Some(self.root_fd.clone()) }
    }

    /// Returns the location of a name in the directory with this gfid.
    pub(super) fn entry(&self, parent: Gfid, name: &[u8]) -> Result<DiskPath> {
        if parent == Gfid::ROOT && self.is_private(name) {
            return Err(Errno::EPERM);
        }
        self.child(&self.dir(parent)?, name)
    }

    /// Returns the location of the inode with this gfid, or ENOENT.
    pub(super) fn inode(&self, gfid: Gfid) -> Result<DiskPath> {
        if gfid == Gfid::ROOT {
            return Ok(self.root_place());
        }
        if let Some(dir) = self.dirs.lock().get(&gfid).cloned() {
            return Ok(self.itself(dir));
        }
        let handle = self.handle(gfid);
        match handle.stat() {
            Ok(stat) if is_dir_handle(&stat) && self.dir_target(gfid).is_ok() => {
                Ok(self.itself(self.dir(gfid)?))
            }
            Ok(_) => Ok(handle),
            Err(_) => {
                let kept = self.below(format!("{PRIVATE}/unlink/{gfid}"));
                kept.stat().map(|_| kept)
            }
        }
    }

    /// Like `inode`, but reuses a cached descriptor. The result may have no name, so use it only
    /// for attributes.
    pub(super) fn opened(&self, gfid: Gfid) -> Result<DiskPath> {
        match self.files.lock().get(&gfid).cloned() {
            Some(file) => Ok(DiskPath { open: Some(file), ..self.below("") }),
            None => self.inode(gfid),
        }
    }

    /// Returns the parent and name stored in a directory's handle.
    pub(super) fn dir_target(&self, gfid: Gfid) -> Result<(Gfid, Vec<u8>)> {
        let target = self.handle(gfid).target()?;
        Gfid::from_target(&target)
            .map(|(parent, name)| (parent, name.to_vec()))
            .ok_or(Errno::ENOTDIR)
    }

    /// Opens the directory with this gfid. Fails with ENOENT or ENOTDIR.
    pub(super) fn dir(&self, gfid: Gfid) -> Result<Arc<OwnedFd>> {
        if gfid == Gfid::ROOT {
            return Ok(self.root_fd.clone());
        }
        if let Some(dir) = self.dirs.lock().get(&gfid) {
            return Ok(dir.clone());
        }
        let (parent, name) = self
            .dir_target(gfid)
            .map_err(|e| if e == Errno::EINVAL { Errno::ENOTDIR } else { e })?;
        let place = self.child(&self.dir(parent)?, &name)?;
        let flags = libc::O_RDONLY | libc::O_DIRECTORY | libc::O_NOFOLLOW;
        let dir = Arc::new(place.open(flags, 0)?);
        let known = place.attribute(xattr::GFID).ok().and_then(|raw| Gfid::from_slice(&raw));
        if known != Some(gfid) {
            return Err(Errno::ENOENT);
        }
        let mut dirs = self.dirs.lock();
        if dirs.len() >= OPEN {
            dirs.clear();
        }
        dirs.insert(gfid, dir.clone());
        Ok(dir)
    }

    /// Opens the file with this gfid for reading and writing.
    pub(super) fn file(&self, gfid: Gfid) -> Result<Arc<OwnedFd>> {
        if let Some(file) = self.files.lock().get(&gfid) {
            return Ok(file.clone());
        }
        let place = self.inode(gfid)?;
        let flags = libc::O_NOFOLLOW | libc::O_NONBLOCK;
        let opened = place.open(libc::O_RDWR | flags, 0);
        let read_only = || place.open(libc::O_RDONLY | flags, 0);
        let file =
            Arc::new(opened.or_else(|e| if e == Errno::EACCES { read_only() } else { Err(e) })?);
        if fstat(&file)?.st_mode & libc::S_IFMT == libc::S_IFREG {
            self.keep_open(gfid, Some(file.clone()));
        }
        Ok(file)
    }

    /// Caches a file's descriptor.
    pub(super) fn keep_open(&self, gfid: Gfid, file: Option<Arc<OwnedFd>>) {
        let mut files = self.files.lock();
        if files.len() >= OPEN {
            files.clear();
        }
        files.extend(file.map(|file| (gfid, file)));
    }

    /// Closes the cached descriptors of an inode that was deleted or moved.
    pub(super) fn forget(&self, gfid: Gfid) {
        self.dirs.lock().remove(&gfid);
        self.files.lock().remove(&gfid);
    }

    /// Creates `.glusterfs/xx/yy` and returns the location of the handle in it.
    pub(super) fn ensure_handle_dirs(&self, gfid: Gfid) -> Result<DiskPath> {
        self.ensure_dir(&format!("{PRIVATE}/{:02x}", gfid.0[0]), 0o700)?;
        self.ensure_dir(&format!("{PRIVATE}/{:02x}/{:02x}", gfid.0[0], gfid.0[1]), 0o700)?;
        Ok(self.handle(gfid))
    }

    /// Creates a directory below the brick's root if it does not exist.
    pub(super) fn ensure_dir(&self, path: &str, mode: u32) -> Result<()> {
        allow(mkdirat(&self.root_fd, path, Mode::from_bits_truncate(mode)), Errno::EEXIST)
    }

    /// Removes the files and empty directories in a directory below the brick's root.
    pub(super) fn empty_dir(&self, path: &str) -> Result<()> {
        for entry in self.list(&self.below(path))? {
            let place = self.below(format!("{path}/{}", String::from_utf8_lossy(&entry.name)));
            if entry.kind == libc::DT_DIR { place.rmdir()? } else { place.unlink()? }
        }
        Ok(())
    }

    pub(super) fn list(&self, place: &DiskPath) -> Result<Vec<sys::Dirent>> {
        let dir = place.open(libc::O_RDONLY | libc::O_DIRECTORY, 0)?;
        let mut all = Vec::new();
        loop {
            match sys::entries(&dir, 1 << 16)? {
                (_, true) => return Ok(all),
                (more, false) => all.extend(more),
            }
        }
    }

    /// Returns a path of an inode relative to the volume's root, or ENOENT if none is known.
    pub fn path_of(&self, gfid: Gfid) -> Result<Vec<u8>> {
        if gfid == Gfid::ROOT {
            return Ok(b"/".to_vec());
        }
        let place = self.inode(gfid)?;
        let (parent, name) = if place.stat()?.st_mode & libc::S_IFMT == libc::S_IFDIR {
            self.dir_target(gfid)?
        } else {
            self.name_of(&place)?
        };
        let mut path = self.path_of(parent)?;
        if path != b"/" {
            path.push(b'/');
        }
        path.extend_from_slice(&name);
        Ok(path)
    }

    /// Returns one of a file's names from its `gfid2path` attributes.
    fn name_of(&self, place: &DiskPath) -> Result<(Gfid, Vec<u8>)> {
        for key in place.attributes()?.iter().filter(|k| k.starts_with(xattr::GFID2PATH.as_bytes()))
        {
            let value = place.attribute(key.clone())?;
            if let Some((parent, name)) = xattr::parse_gfid2path(key, &value) {
                return Ok((parent, name.to_vec()));
            }
        }
        Err(Errno::ENOENT)
    }
}

/// Returns true for a directory's handle, which is a symlink with a link count of one. The handle
/// of a user's symlink is a second hard link to that symlink.
fn is_dir_handle(stat: &FileStat) -> bool {
    stat.st_mode & libc::S_IFMT == libc::S_IFLNK && stat.st_nlink == 1
}
