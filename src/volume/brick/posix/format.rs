//! The brick's format version, and upgrades from earlier versions.
//!
//! Version 3 stores its number in `.glusterfs/format`. Versions 1 and 2 have no such file, and
//! version 2 has the same layout as version 3. Version 1 differs in two ways:
//!
//! * When it ran as the host's root, it stored attributes under `trusted.` instead of `user.`.
//! * It kept recent dirty counters and timestamps in `.glusterfs/under-way`.
//!
//! An upgrade first adds the new attributes, then writes the version, and only then removes the
//! old data. Each step can be repeated, so an upgrade survives a crash at any point.

use std::io;
use std::path::Path;

use nix::Result;
use nix::errno::Errno;

use super::paths::DiskPath;
use super::{PRIVATE, Store, allow};
use crate::files::{FileError, Problem, read_limited, stored, write_atomically};
use crate::sys::{self, Of};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Xattrop;
use crate::volume::xattr::{self, Mdata, Pending};

const FORMAT_FILE: &str = ".glusterfs/format";
const UNDER_WAY: &str = ".glusterfs/under-way";
/// The size of a record in `under-way`, and the number of records.
const RECORD: usize = 128;
const RECORDS: usize = 512;
const OLD_VOLUME_ID: &str = "trusted.glusterfs.volume-id";

/// Marks a directory as an empty replica that must be healed from the rest of its replica set.
///
/// Call it before the brick first starts. The root directory's pending counters then blame this
/// brick itself, whose AFR name is `client_name`. As a result, no client trusts the brick, and the
/// self-heal daemon fills it.
pub fn mark_for_heal(path: &Path, client_name: &str) -> io::Result<()> {
    let key = format!("{}{client_name}", xattr::AFR);
    let pending = Pending { data: 0, metadata: 1, entry: 1 };
    Ok(sys::set_xattr(Of::Path(&path.join(".")), key.as_str(), &pending.encode(), 0)?)
}

impl Store {
    /// Returns true if the brick has the current format. Returns false if it has an older format or
    /// has never been used. Fails if the format version is newer than this release's or is
    /// unreadable.
    pub(super) fn check_format(&self) -> io::Result<bool> {
        let path = self.root.join(FORMAT_FILE);
        let failed = |error: FileError| io::Error::other(error.to_string());
        // If the format file cannot be found, treat the brick as an old one. This includes a
        // `.glusterfs` without search permission, which only an earlier release creates.
        let text = match read_limited(&path, 64) {
            Err(_) if path.symlink_metadata().is_err() => return Ok(false),
            other => String::from_utf8_lossy(&other.map_err(failed)?).into_owned(),
        };
        let damaged = |error| failed(FileError::new(&path, Problem::Damaged(format!("{error}"))));
        let version = text.trim().parse().map_err(damaged)?;
        stored::check_version(&path, version).map_err(failed)?;
        Ok(version == stored::FORMAT)
    }

    pub(super) fn write_format(&self) -> io::Result<()> {
        write_atomically(&self.root.join(FORMAT_FILE), format!("{}\n", stored::FORMAT).as_bytes())
    }

    /// Returns the id of the volume that the directory belongs to, in any format version.
    pub(super) fn stored_volume_id(&self) -> Option<Vec<u8>> {
        let root = self.root_place();
        root.attribute(OLD_VOLUME_ID).or_else(|_| root.attribute(xattr::VOLUME_ID)).ok()
    }

    /// Adds everything that version 3 needs to a brick of an earlier version.
    pub(super) fn upgrade(&self, is_current: bool) -> Result<()> {
        if is_current {
            return Ok(());
        }
        self.ensure_private_dir(PRIVATE)?;
        for dir in ["indices", "indices/xattrop", "indices/dirty"] {
            self.ensure_private_dir(&format!("{PRIVATE}/{dir}"))?;
        }
        if self.root_place().attribute(OLD_VOLUME_ID).is_ok() {
            self.each_old_attribute(&|place, key| {
                let new_key = [b"user.", &key[b"trusted.".len()..]].concat();
                allow(place.set_attribute(new_key, &place.attribute(key)?), Errno::EPERM)
            })?;
            nix::unistd::syncfs(&self.root_fd)?;
        }
        self.replay_under_way()
    }

    /// Removes the data that only version 1 used. The root's volume id is removed last, so that an
    /// interrupted removal is detected and resumed.
    pub(super) fn remove_old_attributes(&self) -> Result<()> {
        allow(self.below(UNDER_WAY).unlink(), Errno::ENOENT)?;
        let root = self.root_place();
        if root.attribute(OLD_VOLUME_ID).is_err() {
            return Ok(());
        }
        self.each_old_attribute(&|place, key| {
            if key == OLD_VOLUME_ID.as_bytes() {
                Ok(())
            } else {
                sys::remove_xattr(place.of(), key)
            }
        })?;
        sys::remove_xattr(root.of(), OLD_VOLUME_ID)
    }

    /// Calls `act` for each of the volume's `trusted.*` attributes on the whole brick.
    fn each_old_attribute(&self, act: &dyn Fn(&DiskPath, &[u8]) -> Result<()>) -> Result<()> {
        let mut pending = vec![self.root_place()];
        while let Some(place) = pending.pop() {
            for key in place.attributes()? {
                if key.starts_with(b"trusted.") && xattr::is_internal(&key) {
                    act(&place, &key)?;
                }
            }
            if place.stat()?.st_mode & libc::S_IFMT != libc::S_IFDIR {
                continue;
            }
            let dir = std::sync::Arc::new(place.open(libc::O_RDONLY | libc::O_DIRECTORY, 0)?);
            for entry in self.list(&place)? {
                pending.push(self.child(&dir, &entry.name)?);
            }
        }
        Ok(())
    }

    /// Applies the records in version 1's `under-way` file. Repeating this is harmless: it only
    /// increases dirty counters, and self-heal clears them.
    fn replay_under_way(&self) -> Result<()> {
        let file = match self.below(UNDER_WAY).open(libc::O_RDONLY, 0) {
            Err(Errno::ENOENT) => return Ok(()),
            other => other?,
        };
        // A record is: in use (1), gfid (16), dirty counters (12), has times (1), times (57).
        for record in sys::read_at(&file, 0, RECORD * RECORDS)?.chunks_exact(RECORD) {
            let Some(gfid) = Gfid::from_slice(&record[1..17]).filter(|_| record[0] == 1) else {
                continue;
            };
            let Ok(place) = self.inode(gfid) else { continue };
            let dirty = Pending::decode(&record[17..29]);
            if !dirty.is_zero() {
                self.xattrop(&Xattrop { gfid, add: vec![(xattr::DIRTY.into(), dirty)] })?;
            }
            let stored = place.attribute(xattr::MDATA).ok().and_then(|raw| Mdata::decode(&raw));
            let is_later = |times: &Mdata| stored.is_none_or(|stored| stored.ctime < times.ctime);
            let times = Mdata::decode(&record[30..87]).filter(|_| record[29] == 1);
            if let Some(times) = times.filter(is_later) {
                self.raw_set(&place, xattr::MDATA, &times.encode())?;
            }
        }
        Ok(())
    }
}
