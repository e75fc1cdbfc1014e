//! A plain directory.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::Write;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use super::Tree;
use crate::union::branch::{Errno, Kind, Replace, Result};
use crate::union::create::New;

/// A directory on the host.
pub(super) struct Plain(pub(super) PathBuf);

impl Plain {
    /// Creates the directory.
    pub(super) fn new(path: PathBuf) -> Self {
        fs::create_dir(&path).unwrap();
        Self(path)
    }

    fn at(&self, path: &str) -> PathBuf {
        self.0.join(path.trim_start_matches('/'))
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.at(path).symlink_metadata().is_ok()
    }

    /// Opens a file for writing without following a symbolic link.
    fn open(&self, path: &str) -> std::io::Result<File> {
        OpenOptions::new().write(true).custom_flags(libc::O_NOFOLLOW).open(self.at(path))
    }
}

fn done<T>(outcome: std::io::Result<T>) -> Result<T> {
    outcome.map_err(|e| Errno::from_raw(e.raw_os_error().unwrap_or_default()))
}

impl Tree for Plain {
    fn make(&self, path: &str, new: New<'_>) -> Result<()> {
        let at = self.at(path);
        let mode = match new {
            New::File(mode) => done(File::create_new(&at)).map(|_| mode)?,
            New::Dir(mode) => done(fs::create_dir(&at)).map(|()| mode)?,
            New::Symlink(target) => return done(symlink(target, at)),
            New::Node(..) => return Err(Errno::ENOSYS),
        };
        // Set the mode regardless of the umask.
        done(fs::set_permissions(at, Permissions::from_mode(mode)))
    }
    fn write(&self, path: &str, data: &[u8]) -> Result<()> {
        done(self.open(path).and_then(|mut file| file.write_all(data)))
    }
    fn unlink(&self, path: &str) -> Result<()> {
        done(fs::remove_file(self.at(path)))
    }
    fn rmdir(&self, path: &str) -> Result<()> {
        done(fs::remove_dir(self.at(path)))
    }
    fn rename(&self, from: &str, to: &str, replace: Replace) -> Result<()> {
        if replace == Replace::No && self.has(to) {
            return Err(Errno::EEXIST);
        }
        done(fs::rename(self.at(from), self.at(to)))
    }
    fn link(&self, from: &str, to: &str) -> Result<()> {
        done(fs::hard_link(self.at(from), self.at(to)))
    }
    fn chmod(&self, path: &str, mode: u32) -> Result<()> {
        done(fs::set_permissions(self.at(path), Permissions::from_mode(mode)))
    }
    fn truncate(&self, path: &str, size: u64) -> Result<()> {
        done(self.open(path).and_then(|file| file.set_len(size)))
    }
    fn snapshot(&self) -> BTreeMap<String, String> {
        let mut all = BTreeMap::new();
        snap_plain(&self.0, "", &mut all);
        all
    }
}

fn snap_plain(dir: &Path, at: &str, all: &mut BTreeMap<String, String>) {
    for entry in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap()) {
        let (stat, path) =
            (entry.metadata().unwrap(), format!("{at}/{}", entry.file_name().display()));
        let kind = Kind::of_mode(stat.mode());
        let body = if kind == Kind::File {
            format!("{:?}", fs::read_to_string(entry.path()).unwrap())
        } else {
            String::new()
        };
        if kind == Kind::Dir {
            snap_plain(&entry.path(), &path, all);
        }
        all.insert(path, format!("{kind:?} {:o} {body}", stat.mode() & 0o7777));
    }
}

/// Creates a file and its parent directories.
pub(super) fn put(plain: &Plain, path: &str, content: &str) {
    fs::create_dir_all(plain.at(path).parent().unwrap()).unwrap();
    plain.make(path, New::File(0o644)).unwrap();
    plain.write(path, content.as_bytes()).unwrap();
}
