//! A real directory as a [`Branch`], using `O_PATH` handles and the `*at` system calls.
//!
//! Each call resolves only one path component and does not follow symbolic links, so nothing in a
//! branch can lead outside it.

use std::ffi::{OsStr, OsString};
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::path::Path;

use nix::NixPath;
use nix::fcntl::{AT_FDCWD, AtFlags, RenameFlags, readlinkat, renameat2};
use nix::sys::stat::{
    FchmodatFlags, Mode, SFlag, UtimensatFlags, fchmod, fchmodat, fstat, fstatat, futimens,
    mkdirat, mknodat, utimensat,
};
use nix::sys::statvfs::{FsFlags, fstatvfs};
use nix::sys::time::TimeSpec;
use nix::sys::uio::{pread, pwrite};
use nix::unistd::{Gid, Uid, UnlinkatFlags, fchownat, linkat, symlinkat, unlinkat};

use super::dir_handle::{Dir, Held};
use super::masks::Masks;
use crate::sys::{self, Of};
use crate::union::branch::{
    At, Branch, Change, Entry, Errno, Key, Kind, Replace, Result, SetTime, Space, Stat, Time,
};

/// The union of real directories.
pub type RealUnion = crate::union::Union<RealBranch>;

/// A branch in the file system.
pub struct RealBranch {
    root: Dir,
    masks: Masks,
}

impl RealBranch {
    /// Opens a directory as a branch.
    pub fn open(path: &OsStr) -> Result<Self> {
        let root = sys::open_at(AT_FDCWD, path, libc::O_PATH | libc::O_DIRECTORY, 0)?;
        Ok(Self { root: Held::top(root), masks: Masks::default() })
    }
}

fn stat_of(s: &libc::stat) -> Stat {
    let time = |secs: i64, nanos: i64| Time { secs, nanos: u32::try_from(nanos).unwrap_or(0) };
    Stat {
        key: Key { dev: s.st_dev, ino: s.st_ino },
        kind: Kind::of_mode(s.st_mode),
        mode: s.st_mode & 0o7777,
        nlink: u32::try_from(s.st_nlink).unwrap_or(u32::MAX),
        uid: s.st_uid,
        gid: s.st_gid,
        rdev: s.st_rdev,
        size: u64::try_from(s.st_size).unwrap_or(0),
        blocks: u64::try_from(s.st_blocks).unwrap_or(0),
        blksize: u32::try_from(s.st_blksize).unwrap_or(4096),
        atime: time(s.st_atime, s.st_atime_nsec),
        mtime: time(s.st_mtime, s.st_mtime_nsec),
        ctime: time(s.st_ctime, s.st_ctime_nsec),
    }
}

/// A time as utimensat(2) takes it.
fn spec(time: SetTime) -> TimeSpec {
    match time {
        SetTime::Keep => TimeSpec::UTIME_OMIT,
        SetTime::Now => TimeSpec::UTIME_NOW,
        SetTime::At(time) => TimeSpec::new(time.secs, time.nanos.into()),
    }
}

/// Runs `f` with a descriptor and a name for an `*at` call. A directory has the name `.`, and an
/// open file has the empty name.
fn with_at<T>(
    at: At<'_, RealBranch>,
    f: impl FnOnce(BorrowedFd<'_>, &OsStr) -> Result<T>,
) -> Result<T> {
    match at {
        At::Name(dir, name) => f(dir.fd()?.as_fd(), name),
        At::Dir(dir) => f(dir.fd()?.as_fd(), OsStr::new(".")),
        At::File(file) => f(file.as_fd(), OsStr::new("")),
    }
}

/// Runs `f` with the target of an extended-attribute call.
fn with_xattrs<T>(at: At<'_, RealBranch>, f: impl FnOnce(Of<'_>) -> Result<T>) -> Result<T> {
    match at {
        At::File(file) => f(Of::File(file.as_fd())),
        _ => with_at(at, |dir, name| f(Of::Name(dir, Path::new(name)))),
    }
}

impl Branch for RealBranch {
    type Dir = Dir;
    type File = OwnedFd;

    fn root(&self) -> Self::Dir {
        self.root.clone()
    }

    fn dir(&self, at: &Self::Dir, name: &OsStr) -> Result<Self::Dir> {
        let dir = self.masks.replacement(at, name).unwrap_or_else(|| Held::below(at, name, None));
        dir.fd()?;
        Ok(dir)
    }

    fn known_dir(&self, at: &Self::Dir, name: &OsStr, key: Key) -> Result<Self::Dir> {
        Ok(self.masks.replacement(at, name).unwrap_or_else(|| Held::below(at, name, Some(key))))
    }

    fn keep(&self, dir: &Self::Dir) {
        dir.keep();
    }

    fn moved(&self, dir: &Self::Dir, parent: &Self::Dir, name: &OsStr) {
        dir.moved(parent, name);
    }

    fn stat(&self, at: At<'_, Self>) -> Result<Stat> {
        let stat = match at {
            At::Name(dir, name) => match self.masks.replacement(dir, name) {
                Some(empty) => fstat(empty.fd()?)?,
                None => fstatat(dir.fd()?, name, AtFlags::AT_SYMLINK_NOFOLLOW)?,
            },
            At::Dir(dir) => fstat(dir.fd()?)?,
            At::File(file) => fstat(file)?,
        };
        let mut stat = stat_of(&stat);
        if stat.nlink == 0 && self.masks.is_replacement(stat.key) {
            stat.nlink = 2;
        }
        Ok(stat)
    }

    fn list(&self, dir: &Self::Dir, each: &mut dyn FnMut(Entry<'_>)) -> Result<()> {
        let opened = match sys::open_at(dir.fd()?, ".", libc::O_RDONLY | libc::O_DIRECTORY, 0) {
            Err(Errno::ENOENT) => return Ok(()),
            opened => opened?,
        };
        let mut give = |entry: sys::RawEntry<'_>| {
            let kind = (entry.kind != libc::DT_UNKNOWN)
                .then(|| Kind::of_mode(u32::from(entry.kind) << 12));
            each(Entry { name: OsStr::from_bytes(entry.name), kind, ino: entry.ino });
        };
        let mut buffer = vec![0; 8 << 10];
        loop {
            match sys::each_entry(&opened, &mut buffer, &mut give) {
                Ok(true) => {}
                Ok(false) | Err(Errno::ENOENT) => return Ok(()),
                Err(e) => return Err(e),
            }
        }
    }

    fn create(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<Self::File> {
        sys::open_at(
            at.fd()?,
            name,
            libc::O_RDWR | libc::O_CREAT | libc::O_EXCL | libc::O_NOFOLLOW,
            mode,
        )
    }

    fn mkdir(&self, at: &Self::Dir, name: &OsStr, mode: u32) -> Result<()> {
        mkdirat(at.fd()?, name, Mode::from_bits_truncate(mode))
    }

    fn mknod(&self, at: &Self::Dir, name: &OsStr, kind: Kind, mode: u32, rdev: u64) -> Result<()> {
        mknodat(
            at.fd()?,
            name,
            SFlag::from_bits_truncate(kind.bits()),
            Mode::from_bits_truncate(mode),
            rdev,
        )
    }

    fn symlink(&self, at: &Self::Dir, name: &OsStr, target: &OsStr) -> Result<()> {
        symlinkat(target, at.fd()?, name)
    }

    fn readlink(&self, at: &Self::Dir, name: &OsStr) -> Result<OsString> {
        readlinkat(at.fd()?, name)
    }

    fn link(&self, from: &Self::Dir, name: &OsStr, to: &Self::Dir, new: &OsStr) -> Result<()> {
        linkat(from.fd()?, name, to.fd()?, new, AtFlags::empty())
    }

    fn unlink(&self, at: &Self::Dir, name: &OsStr) -> Result<()> {
        unlinkat(at.fd()?, name, UnlinkatFlags::NoRemoveDir)
    }

    fn rmdir(&self, at: &Self::Dir, name: &OsStr) -> Result<()> {
        unlinkat(at.fd()?, name, UnlinkatFlags::RemoveDir)
    }

    fn rename(
        &self,
        from: &Self::Dir,
        name: &OsStr,
        to: &Self::Dir,
        new: &OsStr,
        replace: Replace,
    ) -> Result<()> {
        let (from, to) = (from.fd()?, to.fd()?);
        let rename = |flags| renameat2(&from, name, &to, new, flags);
        match replace {
            Replace::Yes => rename(RenameFlags::empty()),
            // Some FUSE file systems do not support rename flags. A plain rename is then enough,
            // because the caller has checked that the new name is free.
            Replace::No => match rename(RenameFlags::RENAME_NOREPLACE) {
                Err(Errno::EINVAL) => rename(RenameFlags::empty()),
                renamed => renamed,
            },
        }
    }

    fn open(&self, at: &Self::Dir, name: &OsStr, write: bool) -> Result<Self::File> {
        let access = if write { libc::O_RDWR } else { libc::O_RDONLY };
        let (dir, flags) = (at.fd()?, access | libc::O_NOFOLLOW | libc::O_NONBLOCK);
        match sys::open_at(&dir, name, flags | libc::O_NOATIME, 0) {
            Err(Errno::EPERM) => sys::open_at(&dir, name, flags, 0),
            opened => opened,
        }
    }

    fn reopen(file: &Self::File) -> Result<Self::File> {
        let path = format!("/proc/self/fd/{}", file.as_raw_fd());
        sys::open_at(AT_FDCWD, path.as_str(), libc::O_RDWR | libc::O_NONBLOCK, 0)
    }

    fn change(&self, at: At<'_, Self>, change: &Change) -> Result<()> {
        if change.uid.is_some() || change.gid.is_some() {
            let (uid, gid) = (change.uid.map(Uid::from_raw), change.gid.map(Gid::from_raw));
            let itself = AtFlags::AT_SYMLINK_NOFOLLOW | AtFlags::AT_EMPTY_PATH;
            with_at(at, |dir, name| fchownat(dir, name, uid, gid, itself))?;
        }
        if let Some(mode) = change.mode {
            chmod(at, mode)?;
        }
        if let Some(size) = change.size {
            match at {
                At::File(file) => sys::truncate(file, size)?,
                At::Name(dir, name) => sys::truncate(self.open(dir, name, true)?, size)?,
                At::Dir(_) => return Err(Errno::EISDIR),
            }
        }
        let (atime, mtime) = (spec(change.atime), spec(change.mtime));
        match at {
            _ if (change.atime, change.mtime) == Default::default() => Ok(()),
            At::File(file) => futimens(file, &atime, &mtime),
            _ => with_at(at, |dir, name| {
                utimensat(dir, name, &atime, &mtime, UtimensatFlags::NoFollowSymlink)
            }),
        }
    }

    fn xattr(&self, at: At<'_, Self>, key: &OsStr) -> Result<Vec<u8>> {
        with_xattrs(at, |of| sys::get_xattr(of, key))
    }

    fn xattrs(&self, at: At<'_, Self>) -> Result<Vec<OsString>> {
        Ok(with_xattrs(at, sys::list_xattrs)?.into_iter().map(OsString::from_vec).collect())
    }

    fn set_xattr(&self, at: At<'_, Self>, key: &OsStr, value: &[u8], flags: i32) -> Result<()> {
        with_xattrs(at, |of| sys::set_xattr(of, key, value, flags))
    }

    fn remove_xattr(&self, at: At<'_, Self>, key: &OsStr) -> Result<()> {
        with_xattrs(at, |of| sys::remove_xattr(of, key))
    }

    fn copy(from: &Self::File, to: &Self::File, size: u64) -> Result<()> {
        super::copy::content(from, to, size)
    }

    fn read(file: &Self::File, buffer: &mut [u8], offset: u64) -> Result<usize> {
        let at = libc::off_t::try_from(offset).map_err(|_| Errno::EINVAL)?;
        loop {
            // A read from a regular file is short only at the end of the file.
            match pread(file, buffer, at) {
                Err(Errno::EINTR) => {}
                read => return read,
            }
        }
    }

    fn write(file: &Self::File, data: &[u8], offset: u64) -> Result<usize> {
        let mut put = 0;
        while put < data.len() {
            let at = libc::off_t::try_from(offset + put as u64).map_err(|_| Errno::EFBIG)?;
            match pwrite(file, &data[put..], at) {
                Ok(0) => break,
                Ok(more) => put += more,
                Err(Errno::EINTR) => {}
                Err(e) if put == 0 => return Err(e),
                Err(_) => break,
            }
        }
        Ok(put)
    }

    fn mask(&self, path: &str) -> Result<()> {
        self.masks.add(Path::new(path))
    }

    fn space(&self) -> Result<Space> {
        let s = fstatvfs(self.root.fd()?)?;
        Ok(Space {
            bsize: s.fragment_size(),
            blocks: s.blocks(),
            bfree: s.blocks_free(),
            bavail: s.blocks_available(),
            files: s.files(),
            ffree: s.files_free(),
            read_only: s.flags().contains(FsFlags::ST_RDONLY),
        })
    }
}

fn chmod(at: At<'_, RealBranch>, mode: u32) -> Result<()> {
    let bits = Mode::from_bits_truncate(mode);
    if let At::File(file) = at {
        return fchmod(file, bits);
    }
    with_at(at, |dir, name| {
        let call = |name: &std::ffi::CStr| {
            // SAFETY: the name is NUL-terminated and outlives the call (fchmodat2, Linux 6.6).
            unsafe {
                libc::syscall(452, dir.as_raw_fd(), name.as_ptr(), mode, libc::AT_SYMLINK_NOFOLLOW)
            }
        };
        match Errno::result(name.with_nix_path(call)?) {
            // Following a symbolic link is not a risk here, because callers never change a link's
            // mode.
            Err(Errno::ENOSYS) => fchmodat(dir, name, bits, FchmodatFlags::FollowSymlink),
            done => done.map(drop),
        }
    })
}
