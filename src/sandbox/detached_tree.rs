//! Taking a part of the host's tree, and putting it into the world (open_tree(2), mount_setattr(2), move_mount(2)).
//!
//! What was taken is held by its descriptor: no name can change it any more. So a root is made in three steps that close a
//! whole class of ways out: *take* everything from the host, by names that the world cannot write; *leave* the host's tree;
//! then *put* things in their places, when every name, and every link that somebody planted, leads into the world alone.

use std::ffi::CStr;
use std::fs::{self, File};
use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use nix::NixPath;
use nix::errno::Errno;
use nix::sys::stat::{SFlag, fstat};

use super::{Result, While};

pub const READ_ONLY: u64 = libc::MOUNT_ATTR_RDONLY;
/// No device and no set-user-id program in it works.
pub const TAME: u64 = libc::MOUNT_ATTR_NODEV | libc::MOUNT_ATTR_NOSUID;

/// A detached copy of a part of the host's tree.
#[derive(Debug)]
pub struct Tree(OwnedFd);

impl Tree {
    /// Takes what is at `path`, with everything mounted below. A link at its end is not followed.
    pub fn take(path: &Path, attributes: u64) -> Result<Self> {
        let taking = || format!("taking {}", path.display());
        let tree = Self(detach(path, libc::AT_RECURSIVE | libc::AT_SYMLINK_NOFOLLOW).when(taking)?);
        tree.set(attributes, 0).when(taking)?;
        Ok(tree)
    }

    /// Opens it, if it is a file or a terminal.
    pub fn open(&self, write: bool) -> io::Result<File> {
        let name = format!("/proc/self/fd/{}", self.0.as_raw_fd());
        File::options().read(true).write(write).custom_flags(libc::O_NOCTTY).open(name)
    }

    /// Shows its files as those of the ids to which a user namespace maps their owners (mount_setattr(2), "ID-mapped mounts").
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

    /// Puts it at `path`, and makes the place where it is missing.
    pub fn put(&self, path: &Path) -> Result<()> {
        let putting = || format!("putting {} in its place", path.display());
        if !path.exists() {
            self.make_place(path).when(putting)?;
        }
        attach(&self.0, path).when(putting)
    }

    fn make_place(&self, path: &Path) -> io::Result<()> {
        let kind = SFlag::from_bits_truncate(fstat(&self.0)?.st_mode) & SFlag::S_IFMT;
        if kind == SFlag::S_IFDIR {
            return fs::create_dir_all(path);
        }
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        File::create_new(path).map(drop)
    }
}

/// A detached copy of what is mounted at a path; `which` as open_tree(2).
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
