//! What a manager looks at and does on its own server's disks: whether a directory may become a brick, and the mark
//! that makes it one (`trusted.glusterfs.volume-id`).
//!
//! Refusals are GlusterFS's words.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use uuid::Uuid;

use crate::sandbox::server::shares;
use crate::sys::{self, Of};
use crate::volume::definition::{Brick, Volume};
use crate::volume::xattr::VOLUME_ID;

/// [`VOLUME_ID`] as `getfattr` shows it.
const MARK: &str = "trusted.glusterfs.volume-id";

/// Sees whether a directory may become a brick, and makes it if its last component is missing.
pub fn stage_new_brick(brick: &Brick, force: bool) -> Result<(), String> {
    let path = Path::new(&brick.path);
    if shares(path) {
        let name = brick.name();
        return Err(format!(
            "{name}: the servers of a world have this folder in common. Take one below /data or /srv"
        ));
    }
    make_directory(brick, path)?;
    if !force {
        let (name, (own, point)) = (brick.name(), with_mount(path));
        if own == point {
            return Err(format!(
                "The brick {name} is a mount point. Please create a sub-directory under the mount point and use that as the brick directory. Or use 'force' at the end of the command if you want to override this behavior."
            ));
        }
        if point == Path::new("/") {
            return Err(format!(
                "The brick {name} is being created in the root partition. It is recommended that you don't use the system's root partition for storage backend. Or use 'force' at the end of the command if you want to override this behavior."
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

/// Sees whether a brick of a volume that is to start is there and is the volume's.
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

/// The volume that a directory is marked as a brick of.
pub fn volume_id(path: &Path) -> Option<Uuid> {
    Uuid::from_slice(&sys::get_xattr(Of::Path(path), VOLUME_ID).ok()?).ok()
}

/// How many inodes accuse another copy, according to a brick's index. (What is only begun does not count, as in GlusterFS.)
pub fn heal_count(brick: &Brick) -> io::Result<usize> {
    let entries = match fs::read_dir(Path::new(&brick.path).join(".glusterfs/indices/xattrop")) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(0),
        entries => entries?,
    };
    let names = entries.flatten().map(|e| e.file_name().to_string_lossy().into_owned());
    Ok(names.filter(|name| name.parse::<Uuid>().is_ok()).count())
}

/// A path without links, and the point of the mount that it lies on.
fn with_mount(path: &Path) -> (PathBuf, PathBuf) {
    let path = fs::canonicalize(path).unwrap_or_else(|_| path.into());
    let table = fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let points =
        table.lines().filter_map(|line| Some(line.split(' ').nth(1)?.replace("\\040", " ").into()));
    let over = points.filter(|point: &PathBuf| path.starts_with(point));
    let point = over.max_by_key(|point| point.components().count()).unwrap_or_default();
    (path, point)
}

/// What strerror(3) says, without the number that Rust appends.
fn errno_text(error: &io::Error) -> String {
    error
        .raw_os_error()
        .map_or_else(|| error.to_string(), |n| nix::errno::Errno::from_raw(n).desc().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    /// A brick is known by its mark, and a directory without it does not start.
    #[test]
    fn a_brick_is_known_by_its_mark() {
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
