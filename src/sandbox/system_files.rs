//! The directories and files that every server's root file system starts with.
//!
//! These functions run after `pivot_root`, so all paths resolve inside the world.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use nix::unistd::sethostname;

use super::detached_tree::Tree;
use super::mounts::{make_dirs, make_mount_point, move_aside, tmpfs};
use super::{Result, While, layers, machines, shims};
use crate::world::reporter::SERVER_NAME_FILE;

/// Lists the paths that all servers share, separated by NUL bytes.
const SHARED_LIST: &str = "/run/terrarium/shared";
/// Where `mount.aufs` describes its unions. `/sys/fs/aufs` links to it.
const AUFS_SYSFS: &str = "/run/terrarium/aufs";
/// The entries of the host's `/sys/fs` that remain visible.
const SYS_FS: &[&str] = &["/sys/fs/cgroup", "/sys/fs/fuse", "/sys/fs/selinux"];

/// Records the paths that server1 shares with the other servers.
pub(super) fn write_shared_paths(paths: &[PathBuf]) -> Result<()> {
    let paths: Vec<&[u8]> = paths.iter().map(|path| path.as_os_str().as_bytes()).collect();
    fs::write(SHARED_LIST, paths.join(&0)).when(|| format!("writing {SHARED_LIST}"))
}

/// Returns the paths that all servers share. None of them is inside another.
pub(super) fn shared_paths() -> Vec<PathBuf> {
    let list = fs::read(SHARED_LIST).unwrap_or_default();
    let paths = list.split(|byte| *byte == 0).filter(|path| !path.is_empty());
    paths.map(|path| OsStr::from_bytes(path).into()).collect()
}

/// Mounts a new `/run` that identifies `server`, and creates the usual top-level directories.
pub(super) fn create_directories(server: &str) -> Result<()> {
    make_mount_point(Path::new("/run"))?;
    tmpfs(Path::new("/run"), "mode=755")?;
    ["/run/lock", "/run/gluster"].iter().try_for_each(|dir| make_dirs(Path::new(dir)))?;
    write(SERVER_NAME_FILE, server)?;
    for dir in ["/home", "/opt"] {
        // Ignore errors, because the user may have replaced the directory with a file or a link.
        let _ = fs::create_dir(dir);
    }
    Ok(())
}

/// Writes the initial configuration files of a server.
pub(super) fn write_configuration(server: &str) -> Result<()> {
    write("/etc/hosts", &machines::hosts_file())?;
    write("/etc/hostname", &format!("{server}\n"))?;
    write("/etc/fstab", "# <file system> <mount point> <type> <options> <dump> <pass>\n")?;
    // The GlusterFS quick start guide copies this file. Ignore errors, because the user may have
    // removed the file's directory.
    let _ = write("/var/log/messages", &format!("{server} terrarium: server created\n"));
    // Put the shims back on PATH, because the host's /etc/profile resets PATH.
    let profile = format!("PATH={}:$PATH\n", shims::BIN);
    let bashrc = include_str!("../../assets/world.bashrc");
    for (path, text) in [("/root/.bashrc", bashrc), ("/root/.profile", &profile)] {
        if fs::symlink_metadata(path).is_err() {
            write(path, text)?;
        }
    }
    Ok(())
}

/// Replaces the file or link at `path` with a new file.
pub(super) fn write(path: &str, text: &str) -> Result<()> {
    let _ = fs::remove_file(path);
    fs::write(path, text).when(|| format!("writing {path}"))
}

/// Makes `path` a symbolic link to `target`, replacing whatever is there.
pub(super) fn link(target: &Path, path: &Path) -> Result<()> {
    if symlink(target, path).is_ok() || fs::read_link(path).is_ok_and(|old| old == target) {
        return Ok(());
    }
    if fs::remove_file(path).is_err() {
        move_aside(path);
    }
    symlink(target, path).when(|| format!("linking {}", path.display()))
}

/// Links the helpers of mount(8) and umount(8) to this program.
pub(super) fn link_mount_helpers() -> Result<()> {
    let program = Path::new(shims::BIN).join("terrarium");
    for sbin in layers::sbin_directories() {
        shims::MOUNT_HELPERS.iter().try_for_each(|name| link(&program, &sbin.join(name)))?;
    }
    Ok(())
}

/// Sets the host name from `/etc/hostname`, or to `server` if that file has no valid name.
pub(super) fn set_host_name(server: &str) -> Result<()> {
    let saved = read_small_file("/etc/hostname").unwrap_or_default();
    let saved = saved.split_whitespace().next().filter(|name| machines::is_host_name(name));
    sethostname(saved.unwrap_or(server)).when(|| "setting the host name")
}

/// Reads a regular file of at most 1 MiB. Refusing other files avoids blocking on a named pipe.
pub(super) fn read_small_file(path: impl AsRef<Path>) -> Option<String> {
    fs::metadata(&path).ok().filter(|found| found.is_file() && found.len() <= 1 << 20)?;
    fs::read(path).ok().map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
}

/// Adds `/sys/fs/aufs` by covering `/sys/fs` with a tmpfs.
///
/// This must run in the inner user namespace, so that the tmpfs is not a locked mount. The kernel
/// lets a container mount its own sysfs only if no locked mount covers a part of the existing
/// sysfs.
pub(super) fn add_aufs_to_sysfs() -> Result<()> {
    let visible = SYS_FS.iter().map(Path::new);
    let visible: Vec<_> = visible.filter_map(|at| Some((Tree::take(at, 0).ok()?, at))).collect();
    tmpfs(Path::new("/sys/fs"), "mode=755,size=4k")?;
    visible.iter().try_for_each(|(tree, at)| tree.put(at))?;
    make_dirs(Path::new(AUFS_SYSFS))?;
    link(Path::new(AUFS_SYSFS), Path::new("/sys/fs/aufs"))
}
