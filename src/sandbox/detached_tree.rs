//! Detached mount trees, which carry parts of the host's file system into a world. See
//! open_tree(2), mount_setattr(2) and move_mount(2).
//!
//! A detached tree is held by a descriptor, so renaming or replacing a path cannot affect it. A
//! root file system is therefore built in three steps, which rule out escapes through symbolic
//! links:
//!
//! 1. *Take* everything from the host, using only paths that the world cannot modify.
//! 2. *Leave* the host's file system.
//! 3. *Put* the trees in place. By now every path resolves inside the world, even if it leads
//!    through a malicious symbolic link.

use std::ffi::CStr;
use std::fs::{self, File};
use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use nix::NixPath;
use nix::errno::Errno;
use nix::mount::{MntFlags, umount2};
use nix::sys::stat::{SFlag, fstat};
use nix::unistd::{chdir, fchdir, pivot_root};

use super::{Result, While, mounts};

pub const READ_ONLY: u64 = libc::MOUNT_ATTR_RDONLY;
/// Disables device nodes and set-user-ID programs.
pub const TAME: u64 = libc::MOUNT_ATTR_NODEV | libc::MOUNT_ATTR_NOSUID;

/// A detached copy of a part of the host's tree.
#[derive(Debug)]
pub struct Tree(OwnedFd);

impl Tree {
    /// Clones the tree at `path` with all mounts below it. Does not follow a final symbolic link.
    pub fn take(path: &Path, attributes: u64) -> Result<Self> {
        let taking = || format!("cloning the mount at {}", path.display());
        let tree = Self(detach(path, libc::AT_RECURSIVE | libc::AT_SYMLINK_NOFOLLOW).when(taking)?);
        tree.set(attributes, 0).when(taking)?;
        Ok(tree)
    }

    /// Opens the tree, which must be a file or a terminal.
    pub fn open(&self, write: bool) -> io::Result<File> {
        let name = format!("/proc/self/fd/{}", self.0.as_raw_fd());
        File::options().read(true).write(write).custom_flags(libc::O_NOCTTY).open(name)
    }

    /// Translates the owners of the tree's files through a user namespace. See "ID-mapped mounts"
    /// in mount_setattr(2).
    pub fn map_ids(&self, namespace: &OwnedFd) -> nix::Result<()> {
        self.set(libc::MOUNT_ATTR_IDMAP, namespace.as_raw_fd().unsigned_abs().into())
    }

    fn set(&self, attributes: u64, userns_fd: u64) -> nix::Result<()> {
        let attr =
            libc::mount_attr { attr_set: attributes, attr_clr: 0, propagation: 0, userns_fd };
        // SAFETY: the pointers are to live values of the sizes given.
        let done = unsafe {
            libc::syscall(
                libc::SYS_mount_setattr,
                self.0.as_raw_fd(),
                c"".as_ptr(),
                libc::AT_RECURSIVE | libc::AT_EMPTY_PATH,
                &raw const attr,
                std::mem::size_of::<libc::mount_attr>(),
            )
        };
        Errno::result(done).map(drop)
    }

    /// Mounts the tree at `path`, creating the mount point if necessary.
    pub fn put(&self, path: &Path) -> Result<()> {
        let putting = || format!("mounting {}", path.display());
        if !path.exists() {
            self.create_mount_point(path).when(putting)?;
        }
        attach(&self.0, path).when(putting)
    }

    /// Like [`Tree::put`], but first moves aside any file or link that is in the way.
    pub(super) fn put_over(&self, path: &Path) -> Result<()> {
        if self.is_dir() {
            mounts::make_mount_point(path)?;
        } else {
            path.parent().map_or(Ok(()), mounts::make_mount_point)?;
            if fs::symlink_metadata(path).is_ok_and(|it| it.is_dir() || it.is_symlink()) {
                mounts::move_aside(path);
            }
        }
        self.put(path)
    }

    /// Makes the tree the root of this mount namespace and unmounts the old root. `scratch` serves
    /// as a temporary mount point.
    pub(super) fn make_root(&self, scratch: &Path) -> Result<()> {
        self.put(scratch)?;
        let switch = || {
            fchdir(&self.0)?;
            pivot_root(".", ".")?;
            umount2(".", MntFlags::MNT_DETACH)?;
            chdir("/")
        };
        switch().when(|| "switching to the new root file system")
    }

    fn is_dir(&self) -> bool {
        let kind = |mode| SFlag::from_bits_truncate(mode) & SFlag::S_IFMT;
        fstat(&self.0).is_ok_and(|found| kind(found.st_mode) == SFlag::S_IFDIR)
    }

    fn create_mount_point(&self, path: &Path) -> io::Result<()> {
        if self.is_dir() {
            return fs::create_dir_all(path);
        }
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        File::create_new(path).map(drop)
    }
}

/// Returns a detached copy of the mount at `path`. The `which` argument holds open_tree(2) flags.
pub fn detach<P: ?Sized + NixPath>(path: &P, which: libc::c_int) -> nix::Result<OwnedFd> {
    let how = libc::OPEN_TREE_CLONE | libc::OPEN_TREE_CLOEXEC | which.cast_unsigned();
    // SAFETY: the path lives until after the call.
    let call = |path: &CStr| unsafe {
        libc::syscall(libc::SYS_open_tree, libc::AT_FDCWD, path.as_ptr(), how)
    };
    let fd = Errno::result(path.with_nix_path(call)?)?;
    // SAFETY: the kernel just made this descriptor for us.
    Ok(unsafe { OwnedFd::from_raw_fd(RawFd::try_from(fd).unwrap_or(-1)) })
}

pub fn attach<P: ?Sized + NixPath>(mount: &OwnedFd, path: &P) -> nix::Result<()> {
    let (fd, how) = (mount.as_raw_fd(), libc::MOVE_MOUNT_F_EMPTY_PATH);
    let call = |path: &CStr| {
        // SAFETY: both strings live until after the call.
        unsafe {
            libc::syscall(
                libc::SYS_move_mount,
                fd,
                c"".as_ptr(),
                libc::AT_FDCWD,
                path.as_ptr(),
                how,
            )
        }
    };
    Errno::result(path.with_nix_path(call)?).map(drop)
}
