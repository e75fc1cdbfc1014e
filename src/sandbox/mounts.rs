//! Small helpers for mounting, creating mount points and reading the mount table.

use std::ffi::OsString;
use std::fs;
use std::os::unix::ffi::OsStringExt;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};

use super::{Error, Result, While};

/// One line of `/proc/self/mountinfo`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Mount {
    /// The directory of the file system that is mounted; not `/` for a bind mount.
    pub root: PathBuf,
    pub target: PathBuf,
}

/// Returns the mounts of this process, oldest first.
pub(crate) fn table() -> Vec<Mount> {
    let table = fs::read("/proc/self/mountinfo").unwrap_or_default();
    let parse = |line: &[u8]| {
        let fields: Vec<&[u8]> = line.split(|byte| *byte == b' ').collect();
        let field = |index: usize| fields.get(index).map(|field| unescape(field));
        Some(Mount { root: field(3)?.into(), target: field(4)?.into() })
    };
    table.split(|byte| *byte == b'\n').filter_map(parse).collect()
}

/// Decodes the octal escapes of mount tables and fstab(5), such as `\040` for a space.
pub(crate) fn unescape(mut field: &[u8]) -> OsString {
    let mut bytes = Vec::new();
    loop {
        field = match field {
            [b'\\', a @ b'0'..=b'3', b @ b'0'..=b'7', c @ b'0'..=b'7', rest @ ..] => {
                bytes.push((a - b'0') << 6 | (b - b'0') << 3 | (c - b'0'));
                rest
            }
            [byte, rest @ ..] => {
                bytes.push(*byte);
                rest
            }
            [] => return OsString::from_vec(bytes),
        }
    }
}

/// Returns the flags that disable set-user-ID programs and device nodes.
pub(super) fn restricted() -> MsFlags {
    MsFlags::MS_NOSUID | MsFlags::MS_NODEV
}

pub(super) fn make_dir(path: &Path, mode: u32) -> Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    fs::create_dir(path).when(|| format!("creating {}", path.display()))?;
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
        .when(|| format!("setting the mode of {}", path.display()))
}

pub(super) fn make_dirs(path: &Path) -> Result<()> {
    fs::create_dir_all(path).when(|| format!("creating {}", path.display()))
}

/// Creates the directory `path` in a file system that the world has been able to modify.
///
/// If a component of `path` is a file or a link, that entry is renamed to `NAME.moved`, so that it
/// can neither redirect a mount nor stop the world from opening.
pub(super) fn make_mount_point(path: &Path) -> Result<()> {
    let mut current = PathBuf::new();
    for component in path.components() {
        current.push(component);
        if fs::symlink_metadata(&current).is_ok_and(|found| !found.is_dir()) {
            move_aside(&current);
        }
    }
    make_dirs(path)
}

/// Renames `path` by appending `.moved` until the name is free.
pub(super) fn move_aside(path: &Path) {
    let mut other = path.as_os_str().to_owned();
    while fs::symlink_metadata(&other).is_ok() {
        other.push(".moved");
    }
    let _ = fs::rename(path, other);
}

/// Makes all mounts of this namespace private, so that changes do not propagate to others.
pub(super) fn make_private() -> Result<()> {
    mount_at(None, Path::new("/"), None, MsFlags::MS_REC | MsFlags::MS_PRIVATE, None)
}

pub(super) fn tmpfs(at: &Path, options: &str) -> Result<()> {
    mount_at(Some("tmpfs"), at, Some("tmpfs"), restricted(), Some(options))
}

pub(super) fn mount_at(
    source: Option<&str>,
    target: &Path,
    kind: Option<&str>,
    flags: MsFlags,
    options: Option<&str>,
) -> Result<()> {
    mount(source, target, kind, flags, options).map_err(|reason| {
        Error::new(format!("mounting {} on {}", kind.unwrap_or("a bind"), target.display()), reason)
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn octal_escapes_are_decoded_and_other_backslashes_kept() {
        assert_eq!(super::unescape(br"/mnt/a\040b\134c\9"), r"/mnt/a b\c\9");
    }
}
