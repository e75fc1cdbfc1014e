//! Directories inside a branch that must appear empty in the union.
//!
//! A branch shows the file systems that are mounted inside it. That is harmful for some directories
//! of a large branch such as `/`: the union's own mount point would make the daemon send requests
//! to itself, and another branch would appear under two paths. Each such directory is replaced with
//! an empty one. AUFS also shows a mount point inside a branch as an empty directory.

use std::ffi::{OsStr, OsString};
use std::fs::{self, DirBuilder, File, Permissions};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::Path;

use parking_lot::RwLock;

use super::dir_handle::{Dir, Held};
use crate::union::branch::{Errno, Key, Result};

#[derive(Default)]
pub(super) struct Masks(RwLock<Vec<Mask>>);

struct Mask {
    /// The parent is identified by its key, which is the same for every path that leads to it,
    /// including bind mounts.
    parent: Key,
    name: OsString,
    empty: Dir,
    key: Key,
}

impl Masks {
    /// Masks the directory at an absolute path, without accessing the directory itself.
    pub fn add(&self, path: &Path) -> Result<()> {
        let (parent, name) = path.parent().zip(path.file_name()).ok_or(Errno::EINVAL)?;
        let mask = || -> std::io::Result<Mask> {
            let (parent, empty) = (key_of(&fs::metadata(parent)?), empty_directory()?);
            let key = key_of(&empty.metadata()?);
            Ok(Mask { parent, name: name.to_owned(), empty: Held::top(empty.into()), key })
        };
        let mask = mask().map_err(|e| Errno::from_raw(e.raw_os_error().unwrap_or(libc::EIO)))?;
        self.0.write().push(mask);
        Ok(())
    }

    /// Returns the replacement for `name` in `dir`, if that directory is masked.
    pub fn replacement(&self, dir: &Dir, name: &OsStr) -> Option<Dir> {
        let is_parent = |key: Key| {
            let stat = dir.fd().and_then(nix::sys::stat::fstat);
            stat.is_ok_and(|stat| (stat.st_dev, stat.st_ino) == (key.dev, key.ino))
        };
        let masks = self.0.read();
        let mask = masks.iter().find(|mask| mask.name == name && is_parent(mask.parent))?;
        Some(mask.empty.clone())
    }

    pub fn is_replacement(&self, key: Key) -> bool {
        self.0.read().iter().any(|mask| mask.key == key)
    }
}

fn key_of(metadata: &fs::Metadata) -> Key {
    Key { dev: metadata.dev(), ino: metadata.ino() }
}

/// Opens a new directory and removes its name, so that it stays empty and needs no cleanup.
fn empty_directory() -> std::io::Result<File> {
    let path = std::env::temp_dir().join(format!(".terrarium-{:x}", rand::random::<u64>()));
    DirBuilder::new().mode(0o700).create(&path)?;
    let dir = File::open(&path);
    fs::remove_dir(&path)?;
    let dir = dir?;
    dir.set_permissions(Permissions::from_mode(0o755))?;
    Ok(dir)
}
