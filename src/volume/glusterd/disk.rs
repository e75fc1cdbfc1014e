//! Checks and marks brick directories on this server.
//!
//! The attribute `trusted.glusterfs.volume-id` marks a directory as a brick. The error texts are
//! those of GlusterFS.

use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use uuid::Uuid;

use super::protocol::Disk;
use crate::i18n::Message;
use crate::sandbox::server::shares;
use crate::sys::{self, Of};
use crate::volume::definition::{Brick, Volume};
use crate::volume::xattr::VOLUME_ID;

/// The name under which `getfattr` shows `VOLUME_ID`.
const MARK: &str = "trusted.glusterfs.volume-id";

/// Checks that a directory can become a brick. Creates the directory if it is missing but its
/// parent exists.
pub fn stage_new_brick(brick: &Brick, force: bool) -> Result<(), String> {
    let path = Path::new(&brick.path);
    if shares(path) {
        return Err(Message::new("gluster-shared-folder").with("brick", brick.name()).to_string());
    }
    make_directory(brick, path)?;
    if !force {
        let (name, (own, point)) = (brick.name(), canonical_and_mount_point(path));
        if own == point {
            return Err(format!(
                "The brick {name} is a mount point. Please create a sub-directory \
                 under the mount point and use that as the brick directory. Or use 'force' at the \
                 end of the command if you want to override this behavior."
            ));
        }
        if point == Path::new("/") {
            return Err(format!(
                "The brick {name} is being created in the root partition. It is recommended \
                 that you don't use the system's root partition for storage backend. Or use \
                 'force' at the end of the command if you want to override this behavior."
            ));
        }
        if volume_id(path).is_some() {
            return Err(format!("{} is already part of a volume", brick.path));
        }
    }
    let above = path.ancestors().skip(1).find(|dir| volume_id(dir).is_some());
    above.map_or(Ok(()), |_| {
        Err(format!("{} or a prefix of it is already part of a volume", brick.path))
    })
}

fn make_directory(brick: &Brick, path: &Path) -> Result<(), String> {
    match fs::create_dir(path) {
        Ok(()) => Ok(()),
        Err(_) if path.is_dir() => Ok(()),
        Err(_) if path.exists() => Err(format!(
            "The provided path {} which is already present, is not a directory",
            brick.path
        )),
        Err(e) => Err(format!(
            "Failed to create brick directory for brick {}. Reason : {} ",
            brick.name(),
            errno_text(&e)
        )),
    }
}

pub fn mark_brick(volume: &Volume, brick: &Brick) -> Result<(), String> {
    let marked =
        sys::set_xattr(Of::Path(Path::new(&brick.path)), VOLUME_ID, volume.id.as_bytes(), 0);
    marked.map_err(|e| {
        format!("Failed to set extended attribute {MARK} on {}. Reason : {}", brick.path, e.desc())
    })
}

/// Checks that a brick's directory exists and belongs to the volume.
pub fn check_brick(volume: &Volume, brick: &Brick) -> Result<(), String> {
    let path = Path::new(&brick.path);
    if let Err(e) = fs::metadata(path) {
        let (path, name, reason) = (&brick.path, &volume.name, errno_text(&e));
        return Err(format!(
            "Failed to find brick directory {path} for volume {name}. Reason : {reason}"
        ));
    }
    match volume_id(path) {
        Some(id) if id == volume.id => Ok(()),
        Some(id) => Err(format!(
            "Volume id mismatch for brick {}. Expected volume id {}, volume id {id} found",
            brick.name(),
            volume.id
        )),
        None => Err(format!(
            "Failed to get extended attribute {MARK} for brick dir {}. Reason : No data available",
            brick.path
        )),
    }
}

/// Returns the id of the volume that a directory is marked with.
pub fn volume_id(path: &Path) -> Option<Uuid> {
    // A brick in format version 1 that ran as the host's root keeps this attribute under its
    // `trusted.*` name until the brick is next started.
    let value = [VOLUME_ID, MARK].iter().find_map(|key| sys::get_xattr(Of::Path(path), *key).ok());
    Uuid::from_slice(&value?).ok()
}

/// Counts the inodes in a brick's index that have pending changes for another brick. As in
/// GlusterFS, inodes that are dirty but blame no brick are left out.
pub fn heal_count(brick: &Brick) -> io::Result<usize> {
    let entries = match fs::read_dir(Path::new(&brick.path).join(".glusterfs/indices/xattrop")) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(0),
        entries => entries?,
    };
    let names = entries.flatten().map(|e| e.file_name().to_string_lossy().into_owned());
    Ok(names.filter(|name| name.parse::<Uuid>().is_ok()).count())
}

/// Returns the canonical path and the mount point that it is under.
fn canonical_and_mount_point(path: &Path) -> (PathBuf, PathBuf) {
    let path = fs::canonicalize(path).unwrap_or_else(|_| path.into());
    let point = mount_of(&path).map(|(point, _)| point).unwrap_or_default();
    (path, point)
}

/// Returns the mount point that a canonical path is under, and that mount's details.
fn mount_of(path: &Path) -> Option<(PathBuf, Disk)> {
    let table = fs::read_to_string("/proc/self/mounts").ok()?;
    let mounts = table.lines().filter_map(|line| {
        let mut fields = line.split(' ').map(|field| field.replace("\\040", " "));
        let (device, point) = (fields.next()?, PathBuf::from(fields.next()?));
        let disk =
            Disk { device, kind: fields.next()?, options: fields.next()?, ..Disk::default() };
        Some((point, disk))
    });
    let above = mounts.filter(|(point, _)| path.starts_with(point));
    above.max_by_key(|(point, _)| point.components().count())
}

/// Describes the file system that holds a brick, for `volume status detail`.
pub(super) fn describe(brick: &Brick) -> Option<Disk> {
    let path = fs::canonicalize(&brick.path).ok()?;
    let (stat, (_, mount)) = (nix::sys::statvfs::statvfs(&path).ok()?, mount_of(&path)?);
    let block = stat.fragment_size();
    Some(Disk {
        block,
        free: stat.blocks_available() * block,
        total: stat.blocks() * block,
        inodes: stat.files(),
        free_inodes: stat.files_free(),
        ..mount
    })
}

/// Returns a file that is still stored on a brick, if there is one. Directories and link-to files
/// are ignored, because other bricks have their contents.
pub(super) fn remaining_file(brick: &Brick) -> io::Result<Option<PathBuf>> {
    let internal = Path::new(&brick.path).join(".glusterfs");
    let mut folders = vec![PathBuf::from(&brick.path)];
    while let Some(folder) = folders.pop() {
        // Clients can remove entries while this runs.
        let entries = match fs::read_dir(&folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            entries => entries?,
        };
        for entry in entries {
            let path = entry?.path();
            let Ok(metadata) = fs::symlink_metadata(&path) else { continue };
            let is_link_to = metadata.is_file() && metadata.mode() & 0o7777 == 0o1000;
            if metadata.is_dir() {
                folders.extend((path != internal).then_some(path));
            } else if !is_link_to {
                return Ok(Some(path));
            }
        }
    }
    Ok(None)
}

/// Copies a log to `NAME.TIME` and empties the original. The writer opened the log in append mode,
/// so it can keep writing.
pub(super) fn rotate_log(log: &Path) -> io::Result<()> {
    let seconds = crate::world::date::now() / 1_000_000;
    let mut rotated = fs::File::options()
        .create(true)
        .append(true)
        .open(log.with_extension(format!("log.{seconds}")))?;
    io::copy(&mut fs::File::open(log)?, &mut rotated)?;
    fs::File::options().write(true).open(log)?.set_len(0)
}

/// Returns the strerror(3) text, without the number that Rust appends.
fn errno_text(error: &io::Error) -> String {
    error
        .raw_os_error()
        .map_or_else(|| error.to_string(), |n| nix::errno::Errno::from_raw(n).desc().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    #[test]
    fn only_real_files_keep_a_brick_from_being_removed() {
        use std::os::unix::fs::PermissionsExt;
        let dir = tempfile::tempdir().unwrap();
        let brick = Brick { path: dir.path().display().to_string(), ..Brick::default() };
        for file in [".glusterfs/handle", "folder/link-to"] {
            fs::create_dir(dir.path().join(file).parent().unwrap()).unwrap();
            fs::write(dir.path().join(file), "").unwrap();
        }
        let file = dir.path().join("folder/link-to");
        assert_eq!(remaining_file(&brick).unwrap(), Some(file.clone()));
        fs::set_permissions(file, fs::Permissions::from_mode(0o1000)).unwrap();
        assert_eq!(remaining_file(&brick).unwrap(), None);
    }

    #[test]
    fn a_brick_needs_the_id_of_its_volume() {
        let dir = tempfile::tempdir().unwrap();
        let gv0 = volume(1, 1);
        let b = Brick { path: dir.path().display().to_string(), ..gv0.bricks[0].clone() };
        assert!(check_brick(&gv0, &b).unwrap_err().ends_with("Reason : No data available"));
        mark_brick(&gv0, &b).unwrap();
        assert_eq!(check_brick(&gv0, &b), Ok(()));
        let other = Volume { id: Uuid::from_u128(1), ..gv0 };
        assert!(check_brick(&other, &b).unwrap_err().starts_with("Volume id mismatch"));
    }
}
