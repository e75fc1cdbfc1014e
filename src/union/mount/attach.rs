//! Where a union meets the machine: the directories that it is made of, and the kernel's mount table.

use std::ffi::OsStr;
use std::path::Path;

use nix::mount::{MsFlags, mount};

use super::disk_branch::RealBranch;
use crate::fuse::{Kernel, Mount};
use crate::union::branch::Errno;
use crate::union::change_branches::{Candidate, Refused};
use crate::union::options::{Opt, Options};

/// Opens a directory as a branch.
///
/// # Errors
/// `EINVAL` for what cannot be one, with the reason.
pub fn open_branch(path: &str, target: Option<&Path>) -> Result<Candidate<RealBranch>, Refused> {
    let bad = |why: String| Refused::new(Errno::EINVAL, why);
    let full = Path::new(path).canonicalize().map_err(|e| bad(format!("branch {path}: {e}")))?;
    if !full.is_dir() {
        return Err(bad(format!("branch {path} is no directory")));
    }
    if target.is_some_and(|t| full.starts_with(t)) {
        return Err(bad(format!("branch {path} is the mount point itself or lies in it")));
    }
    let branch = RealBranch::open(full.as_os_str())
        .map_err(|e| bad(format!("branch {path}: {}", e.desc())))?;
    Ok(Candidate { branch, path: full.to_string_lossy().into_owned() })
}

/// The mount flags of option words.
const MOUNT_FLAGS: [(&str, libc::c_ulong); 8] = [
    ("nosuid", libc::MS_NOSUID),
    ("nodev", libc::MS_NODEV),
    ("noexec", libc::MS_NOEXEC),
    ("sync", libc::MS_SYNCHRONOUS),
    ("dirsync", libc::MS_DIRSYNC),
    ("noatime", libc::MS_NOATIME),
    ("nodiratime", libc::MS_NODIRATIME),
    ("silent", libc::MS_SILENT),
];

/// Mounts: type `fuse.aufs`.
pub(super) fn mount_fuse(
    source: &str,
    options: &Options,
    target: &Path,
    kernel: &Kernel,
) -> Result<(), Refused> {
    let flags = mount_flags(options);
    let mount = Mount { source: OsStr::new(source), kind: "fuse.aufs", flags, max_read: 0 };
    kernel.mount(target, &mount).map_err(|errno| {
        let hint = if errno == Errno::EPERM {
            " (mounting needs root, here or in a world: `terrarium run`)"
        } else {
            ""
        };
        Refused::new(errno, format!("mount: {}{hint}", errno.desc()))
    })
}

/// The words of an option list that are the kernel's.
pub(super) fn kernel_words(options: &Options) -> impl Iterator<Item = &'static str> {
    MOUNT_FLAGS.iter().map(|(word, _)| *word).filter(|word| options.has(word))
}

/// The kernel's mount flags of an option list.
fn mount_flags(options: &Options) -> libc::c_ulong {
    let read_only = options
        .own
        .iter()
        .rev()
        .find_map(|o| if let Opt::ReadOnly(ro) = o { Some(*ro) } else { None });
    let words = MOUNT_FLAGS.iter().filter(|(word, _)| options.has(word)).map(|(_, flag)| flag);
    words.fold(if read_only == Some(true) { libc::MS_RDONLY } else { 0 }, |all, flag| all | flag)
}

/// The kernel's side of a remount: `ro`, `noexec` and their kin. mount(8) gives all that shall hold, not only what is new.
///
/// # Errors
/// `EBUSY` if a file is open for writing and the mount shall be read-only.
pub fn remount_kernel(target: &Path, options: &Options) -> Result<(), Refused> {
    let (none, flags) =
        (None::<&str>, MsFlags::from_bits_retain(libc::MS_REMOUNT | mount_flags(options)));
    mount(Some("none"), target, Some("none"), flags, none).map_err(|errno| {
        let hint = if errno == Errno::EBUSY { " (a file is open for writing)" } else { "" };
        Refused::new(errno, format!("remount: {}{hint}", errno.desc()))
    })
}
