//! Each server's spare disk, `/dev/sdb1`.
//!
//! Only the host's root can create a block device, so the disk is simulated. Its contents are a
//! folder, mounting it is a bind mount, and a small file records the result of `mkfs`. The kernel
//! does not enforce the size: `df` reports it, and bricks enforce it.

use std::collections::HashSet;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use serde::{Deserialize, Serialize};

use super::{id_map, machines, mounts, server};
use crate::files::{FileError, stored};
use crate::sys::{self, Of};

/// The name under which the disk is listed.
pub(crate) const DEVICE: &str = "/dev/sdb1";
/// The size of the disk in bytes. A file system on it may be smaller.
pub(crate) const SIZE: u64 = 1 << 30;
/// The folder with the disk's contents, below the server's stored folder.
const CONTENTS: &str = "sdb1";
/// The extended attribute of the `CONTENTS` folder that holds the disk's size in bytes, as a
/// decimal number. Bricks read it.
const SIZE_ATTRIBUTE: &str = "user.terrarium.disk-size";

/// The file system that `mkfs` created on the disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FileSystem {
    /// The type, such as `xfs`.
    pub kind: String,
    pub size: u64,
    pub uuid: String,
    pub label: Option<String>,
    /// Where the disk was last mounted, or `None` if it has been unmounted since. A reopened world
    /// mounts the disk there again.
    pub mounted_at: Option<PathBuf>,
}

/// A mounted spare disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Mounted {
    pub mount_point: PathBuf,
    pub kind: String,
    /// The size of its file system in bytes.
    pub size: u64,
}

/// Returns true if `path` names the disk. Several names are accepted, because the device name in a
/// guide depends on the kind of virtual machine that it uses.
pub(crate) fn is_device(path: &str) -> bool {
    ["/dev/sdb", "/dev/vdb", "/dev/xvdb"].contains(&path.strip_suffix('1').unwrap_or(path))
}

fn contents() -> PathBuf {
    server::stored_folder(&machines::current()).join(CONTENTS)
}

fn record() -> PathBuf {
    contents().with_extension("json")
}

/// Returns the file system on this server's disk, or `None` if the disk has not been formatted.
pub(crate) fn file_system() -> Result<Option<FileSystem>, FileError> {
    stored::read(&record(), 1 << 16)
}

/// Erases the disk and records its new file system.
pub(crate) fn format(file_system: &FileSystem) -> io::Result<()> {
    match id_map::remove_tree(&contents()) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => fs::create_dir_all(contents())?,
    }
    let size = file_system.size.to_string();
    sys::set_xattr(Of::Path(&contents()), SIZE_ATTRIBUTE, size.as_bytes(), 0)?;
    stored::write(&record(), file_system)
}

/// Mounts the disk at `target`.
pub(crate) fn attach(target: &Path, read_only: bool) -> io::Result<()> {
    let none = None::<&str>;
    let target = target.canonicalize()?;
    mount(Some(&contents()), &target, none, MsFlags::MS_BIND, none)?;
    if read_only {
        let flags = MsFlags::MS_BIND | MsFlags::MS_REMOUNT | MsFlags::MS_RDONLY;
        mount(none, &target, none, flags | mounts::restricted(), none)?;
    }
    record_mount_point()
}

/// Records where the disk is mounted now, if anywhere.
pub(crate) fn record_mount_point() -> io::Result<()> {
    let Ok(Some(file_system)) = file_system() else { return Ok(()) };
    let mounted_at = mount_points().into_iter().next();
    if mounted_at == file_system.mounted_at {
        return Ok(());
    }
    stored::write(&record(), &FileSystem { mounted_at, ..file_system })
}

/// Mounts the disk where it was when the world was closed.
pub(crate) fn restore() -> io::Result<()> {
    let file_system = file_system().map_err(io::Error::other)?;
    match file_system.and_then(|file_system| file_system.mounted_at) {
        Some(target) if mount_points().is_empty() => attach(&target, false),
        _ => Ok(()),
    }
}

/// Returns the places where this server's disk is mounted.
pub(crate) fn mount_points() -> Vec<PathBuf> {
    let suffix = Path::new("servers").join(machines::current()).join(CONTENTS);
    let table = mounts::table().into_iter();
    table.filter(|mount| mount.root.ends_with(&suffix)).map(|mount| mount.target).collect()
}

/// Returns this server's disk if it is mounted.
pub(crate) fn mounted() -> Option<Mounted> {
    let FileSystem { kind, size, .. } = file_system().ok()??;
    Some(Mounted { mount_point: mount_points().into_iter().next()?, kind, size })
}

impl Mounted {
    /// Returns the number of bytes in use. This reads every directory on the disk.
    pub fn used(&self) -> u64 {
        let device = fs::metadata(&self.mount_point).map_or(0, |found| found.dev());
        let (mut bytes, mut seen) = (0, HashSet::new());
        let mut pending = vec![self.mount_point.clone()];
        while let Some(dir) = pending.pop() {
            for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
                let Ok(found) = entry.metadata() else { continue };
                // Bricks contain hard links, which must be counted once.
                if found.dev() == device && seen.insert(found.ino()) {
                    bytes += found.blocks() * 512;
                    pending.extend(found.is_dir().then(|| entry.path()));
                }
            }
        }
        bytes
    }
}
