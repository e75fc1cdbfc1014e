//! Opening the branch directories, and calling mount(2).

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};

use super::disk_branch::RealBranch;
use crate::fuse::{self, Kernel, Mount};
use crate::i18n::Message;
use crate::union::branch::{Branch, Errno};
use crate::union::change_branches::{Candidate, Refused};
use crate::union::options::{Opt, Options};

/// Opens a directory as a branch.
///
/// # Errors
/// `EINVAL`, with the reason, if the directory cannot be a branch.
pub fn open_branch(path: &str, target: Option<&Path>) -> Result<Candidate<RealBranch>, Refused> {
    let cannot_open = |why: &dyn std::fmt::Display| {
        let message = Message::new("union-branch-open").with("path", path).with("why", why);
        Refused::because(Errno::EINVAL, message)
    };
    let full = Path::new(path).canonicalize().map_err(|e| cannot_open(&e))?;
    if !full.is_dir() {
        return Err(Refused::about(Errno::EINVAL, "union-branch-not-directory", path));
    }
    if target.is_some_and(|t| full.starts_with(t)) {
        return Err(Refused::about(Errno::EINVAL, "union-branch-in-mount-point", path));
    }
    let branch = RealBranch::open(full.as_os_str()).map_err(|e| cannot_open(&e.desc()))?;
    for masked in masked_directories(&full, target) {
        branch.mask(&masked.to_string_lossy()).map_err(|e| cannot_open(&e.desc()))?;
    }
    Ok(Candidate { branch, path: full.to_string_lossy().into_owned() })
}

/// Returns the directories that must appear empty in a branch. These include the union's own mount
/// point. If the branch is `/`, they also include the mount points of the kernel's file systems and
/// of other unions, because paths through them could lead back to this union.
fn masked_directories(branch: &Path, target: Option<&Path>) -> Vec<PathBuf> {
    let mut masked = Vec::from_iter(target.filter(|t| t.starts_with(branch)).map(Path::to_owned));
    if branch == Path::new("/") {
        let system = ["/proc", "/sys", "/dev", "/run"].map(PathBuf::from);
        masked.extend(system.into_iter().filter(|dir| dir.is_dir()));
        let unions = fuse::mount_points("fuse.aufs").into_iter();
        masked.extend(unions.filter(|at| at.parent().is_some_and(Path::is_dir)));
    }
    masked
}

/// The options that correspond to mount flags.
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

/// Mounts a file system of type `fuse.aufs`.
pub(super) fn mount_fuse(
    source: &str,
    options: &Options,
    target: &Path,
    kernel: &Kernel,
) -> Result<(), Refused> {
    let flags = mount_flags(options);
    let mount = Mount { source: OsStr::new(source), kind: "fuse.aufs", flags, max_read: 0 };
    kernel.mount(target, &mount).map_err(|errno| {
        let id =
            if errno == Errno::EPERM { "union-mount-needs-root" } else { "union-mount-failed" };
        Refused::because(errno, Message::new(id).with("why", errno.desc()))
    })
}

/// Returns the options that the kernel handles.
pub(super) fn kernel_words(options: &Options) -> impl Iterator<Item = &'static str> {
    MOUNT_FLAGS.iter().map(|(word, _)| *word).filter(|word| options.has(word))
}

/// Returns the kernel's mount flags for an option list.
fn mount_flags(options: &Options) -> libc::c_ulong {
    let read_only = options
        .own
        .iter()
        .rev()
        .find_map(|o| if let Opt::ReadOnly(ro) = o { Some(*ro) } else { None });
    let words = MOUNT_FLAGS.iter().filter(|(word, _)| options.has(word)).map(|(_, flag)| flag);
    words.fold(if read_only == Some(true) { libc::MS_RDONLY } else { 0 }, |all, flag| all | flag)
}

/// Applies the kernel's flags of a remount, such as `ro` and `noexec`. mount(8) passes the complete
/// set of flags, not only the changed ones.
///
/// # Errors
/// `EBUSY` if the mount is to become read-only while a file is open for writing.
pub fn remount_kernel(target: &Path, options: &Options) -> Result<(), Refused> {
    let (none, flags) =
        (None::<&str>, MsFlags::from_bits_retain(libc::MS_REMOUNT | mount_flags(options)));
    mount(Some("none"), target, Some("none"), flags, none).map_err(|errno| {
        let id = if errno == Errno::EBUSY { "union-remount-busy" } else { "union-mount-failed" };
        Refused::because(errno, Message::new(id).with("why", errno.desc()))
    })
}
