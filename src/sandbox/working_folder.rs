//! Chooses the host folder that `terrarium run` lets a world write to.
//!
//! When root opens a world, the files that the world creates belong to root, so other users must
//! not be able to reach them. A folder with mode 0700 is not enough by itself: inside the world,
//! root owns that folder and could make it accessible with `chmod`. While the world runs, such a
//! folder is therefore *pinned*: its owner becomes an ID that does not exist in the world, and an
//! ACL gives root access. Root can then write there, but cannot change the folder's mode, owner or
//! ACL.

use std::ffi::CStr;
use std::fs::{File, Permissions};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

use super::allowed_folders::{self, Unsafe};
use super::detached_tree::{TAME, Tree};
use super::id_map::{self, PINNED_OWNER};
use super::is_host_root;

const ACCESS_ACL: &CStr = c"system.posix_acl_access";

/// A host folder that a world may write to. Keep this value until the world has ended.
pub(crate) struct WorkingFolder {
    pub path: PathBuf,
    /// True if root opened the world and other users can reach the files that it writes. Only
    /// `--write` allows this.
    pub is_exposed: bool,
    _pin: Option<Pin>,
}

impl WorkingFolder {
    /// Checks `folder` and makes it the current directory, because the sandbox mounts the current
    /// directory as the working folder. `explicit` is true if the user named the folder and so
    /// accepts that other users can enter it.
    pub fn enter(folder: &Path, explicit: bool) -> Result<Self, Unsafe> {
        let path = allowed_folders::writable(folder)?;
        std::env::set_current_dir(&path).map_err(Unsafe::Unreadable)?;
        if !is_host_root() {
            return Ok(Self { path, is_exposed: false, _pin: None });
        }
        if !can_map_ids(&path) {
            return Err(Unsafe::NoIdMapping);
        }
        let is_sheltered = allowed_folders::is_roots_alone(&path).is_ok();
        let pin = if is_sheltered { None } else { Pin::current_folder() };
        let is_exposed = !is_sheltered && pin.is_none();
        if is_exposed && !explicit {
            return Err(Unsafe::OpenToOthers);
        }
        Ok(Self { path, is_exposed, _pin: pin })
    }
}

fn can_map_ids(folder: &Path) -> bool {
    // If the host has no namespaces at all, the later attempt to open the world reports that
    // problem and gives a better remedy.
    match (Tree::take(folder, TAME), id_map::nobodys()) {
        (Ok(tree), Ok(namespace)) => tree.map_ids(&namespace).is_ok(),
        _ => true,
    }
}

/// A pinned folder. Each process that uses the pin holds a shared lock, and the last process to
/// finish restores the folder's owner and permissions. If the program is killed, the folder stays
/// closed to other users and the next run restores it.
struct Pin(File);

impl Pin {
    /// Pins the current folder if it belongs to root, has mode 0700 and has no ACL of its own.
    fn current_folder() -> Option<Self> {
        let folder = File::open(".").ok()?;
        folder.try_lock_shared().ok()?;
        let found = folder.metadata().ok()?;
        let fd = folder.as_raw_fd();
        // SAFETY: a size of zero asks only for the length of the attribute.
        let has_acl =
            unsafe { libc::fgetxattr(fd, ACCESS_ACL.as_ptr(), std::ptr::null_mut(), 0) } > 0;
        let is_private = found.uid() == 0 && found.mode() & 0o777 == 0o700 && !has_acl;
        if !is_private && found.uid() != PINNED_OWNER {
            return None;
        }
        fchown(&folder, Some(PINNED_OWNER), None).ok()?;
        let (pin, acl) = (Self(folder), acl_for_root());
        // SAFETY: the name and the value outlive the call.
        let result =
            unsafe { libc::fsetxattr(fd, ACCESS_ACL.as_ptr(), acl.as_ptr().cast(), acl.len(), 0) };
        (result == 0).then_some(pin)
    }
}

impl Drop for Pin {
    fn drop(&mut self) {
        let (Ok(()), Ok(found)) = (self.0.try_lock(), self.0.metadata()) else { return };
        // Clear the ACL's mask first. Otherwise it would become the group's permissions.
        if self.0.set_permissions(Permissions::from_mode(found.mode() & 0o7700)).is_ok() {
            // SAFETY: the name outlives the call.
            unsafe { libc::fremovexattr(self.0.as_raw_fd(), ACCESS_ACL.as_ptr()) };
            let _ = fchown(&self.0, Some(0), None);
        }
    }
}

/// Encodes `user::rwx,user:root:rwx,group::---,mask::rwx,other::---` in the kernel's format.
fn acl_for_root() -> Vec<u8> {
    const VERSION: u32 = 2;
    const NO_ID: u32 = u32::MAX;
    let entries: [(u16, u16, u32); 5] =
        [(0x01, 7, NO_ID), (0x02, 7, 0), (0x04, 0, NO_ID), (0x10, 7, NO_ID), (0x20, 0, NO_ID)];
    let mut acl = VERSION.to_le_bytes().to_vec();
    for (tag, permissions, id) in entries {
        acl.extend(tag.to_le_bytes());
        acl.extend(permissions.to_le_bytes());
        acl.extend(id.to_le_bytes());
    }
    acl
}
