//! Which folders of the host may be opened to a world, to be written or to be read.
//!
//! A folder is opened with everything below it. So one that holds the home, the worlds themselves, a part of the system or
//! something mounted is refused: whoever starts there seldom means all of that.

use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::{Error, Result, While, world_folder};

/// Parts of the system, and places that a world has of its own.
const SYSTEM: &[&str] = &[
    "bin", "boot", "dev", "etc", "home", "lib", "lib64", "opt", "proc", "root", "run", "sbin",
    "snap", "srv", "sys", "tmp", "usr", "var", "var/tmp",
];
/// Those of them in which nobody keeps a folder to work in.
const CLOSED: &[&str] =
    &["bin", "boot", "dev", "etc", "lib", "lib64", "proc", "run", "sbin", "sys", "usr"];

/// The folder that a world may write to: this path without links. Who may not is told to `try_this`.
pub fn to_write(folder: &Path, try_this: impl Fn() -> String) -> Result<PathBuf> {
    let folder = checked(folder, &try_this)?;
    let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
    let mounts = mounts.lines().filter_map(|line| line.split(' ').nth(4)).map(PathBuf::from);
    let homes: Vec<_> = homes().collect();
    let is_private = homes.iter().any(|home| hides(home, &folder));
    let mut held = homes.into_iter().chain(mounts.filter(|mount| *mount != folder));
    let in_system = CLOSED.iter().any(|top| folder.starts_with(Path::new("/").join(top)));
    // What is put into a folder of PATH is a command outside.
    if in_system
        || on_path().contains(&folder)
        || is_private
        || held.any(|held| held.starts_with(&folder))
    {
        return Err(refused(&folder, &try_this()));
    }
    Ok(folder)
}

/// The folders of `PATH`, without links. An empty one means the folder that we are in.
pub fn on_path() -> Vec<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .filter_map(|folder| Path::new(".").join(folder).canonicalize().ok())
        .collect()
}

/// Whether the caller's home hides this folder, as it does settings and keys: `~/.ssh`.
pub fn is_private(folder: &Path) -> bool {
    homes().any(|home| hides(&home, folder))
}

fn hides(home: &Path, folder: &Path) -> bool {
    let below = folder.strip_prefix(home).ok().and_then(|below| below.components().next());
    below.is_some_and(|top| top.as_os_str().as_bytes().starts_with(b"."))
}

/// Whether nobody but the machine's root comes into `folder`. What root's world leaves there belongs to root: a program to which it
/// gave capabilities would lend them to everybody.
pub fn is_roots_alone(folder: &Path) -> Result<()> {
    let closed = |dir: &Path| {
        dir.metadata().is_ok_and(|found| found.uid() == 0 && found.mode() & 0o077 == 0)
    };
    let reason = "others can come here, and a program that root leaves could lend them its rights; start in a folder below one that only root can enter, such as /root";
    // Its own mode can be changed from inside.
    if folder.ancestors().skip(1).any(closed) { Ok(()) } else { Err(refused(folder, reason)) }
}

/// A folder that a world may read: this path without links.
pub fn to_read(folder: &Path) -> Result<PathBuf> {
    checked(folder, || "it holds more than a world may see; name a folder below it".into())
}

fn checked(folder: &Path, try_this: impl Fn() -> String) -> Result<PathBuf> {
    let folder =
        folder.canonicalize().when(|| format!("opening the folder {}", folder.display()))?;
    let worlds = world_folder::state_dir()?;
    let worlds = worlds.canonicalize().unwrap_or(worlds);
    let system =
        SYSTEM.iter().map(|top| Path::new("/").join(top)).find(|top| top.starts_with(&folder));
    let held = system
        .or_else(|| (worlds.starts_with(&folder) || folder.starts_with(&worlds)).then_some(worlds));
    match held {
        Some(_) => Err(refused(&folder, &try_this())),
        None if !folder.is_dir() => Err(refused(&folder, "it is no folder")),
        None => Ok(folder),
    }
}

fn refused(folder: &Path, reason: &str) -> Error {
    Error::new(format!("the folder {}", folder.display()), reason)
}

/// The caller's home, by the environment and by the table of users.
fn homes() -> impl Iterator<Item = PathBuf> {
    let user = nix::unistd::User::from_uid(nix::unistd::getuid()).ok().flatten();
    let homes =
        std::env::var_os("HOME").map(PathBuf::from).into_iter().chain(user.map(|user| user.dir));
    homes.filter_map(|home| home.canonicalize().ok())
}
