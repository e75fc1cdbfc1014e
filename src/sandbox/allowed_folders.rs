//! Decides which host folders a world may read or write.
//!
//! Sharing a folder shares everything below it. A folder is therefore refused if it contains a home
//! directory, the stored worlds, a system folder or a mount point.

use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::{Error, Result, world_storage};
use crate::i18n::Message;
use crate::world::state_folder;

/// System folders, and paths that a world replaces with a folder of its own.
const SYSTEM: &[&str] = &[
    "bin", "boot", "dev", "etc", "home", "lib", "lib64", "opt", "proc", "root", "run", "sbin",
    "snap", "srv", "sys", "tmp", "usr", "var", "var/tmp",
];
/// System folders that a world may not write to, including all of their subfolders.
const CLOSED: &[&str] =
    &["bin", "boot", "dev", "etc", "lib", "lib64", "proc", "run", "sbin", "sys", "usr"];
/// Names of entries that identify a Windows or macOS home directory. Such a directory can be
/// visible in Linux under WSL or in a virtual machine.
const FOREIGN_HOME_MARKS: &[&str] = &["AppData", "NTUSER.DAT", "Library/Keychains"];

/// Why a folder cannot be shared with a world.
#[derive(Debug)]
pub(crate) enum Unsafe {
    Unreadable(std::io::Error),
    NotAFolder,
    System,
    Home,
    Hidden,
    /// The folder is on `PATH`, so a file written there would become a command on the host.
    OnPath,
    HasMounts,
    HasState,
    /// The user is root, and other users can enter the folder.
    OpenToOthers,
    /// The user is root, and the file system does not support idmapped mounts.
    NoIdMapping,
}

impl Unsafe {
    pub fn message(&self) -> Message {
        Message::new(match self {
            Self::Unreadable(why) => return Message::new("folder-unreadable").with("why", why),
            Self::NotAFolder => "folder-not-a-folder",
            Self::System => "folder-system",
            Self::Home => "folder-home",
            Self::Hidden => "folder-hidden",
            Self::OnPath => "folder-on-path",
            Self::HasMounts => "folder-has-mounts",
            Self::HasState => "folder-has-state",
            Self::OpenToOthers => "folder-open-to-others",
            Self::NoIdMapping => "folder-no-id-mapping",
        })
    }

    /// Returns the error for a folder that the user named explicitly.
    pub fn error(&self, folder: &Path) -> Error {
        let reason = Message::new("folder-refused").nested("why", self.message());
        Error::new(folder.display().to_string(), reason)
    }
}

/// Returns the canonical path of a folder that a world may write to. If the folder is refused, the
/// error contains the advice that `try_this` returns.
pub fn to_write(folder: &Path, try_this: impl Fn() -> String) -> Result<PathBuf> {
    writable(folder).map_err(|_| Error::new(folder.display().to_string(), try_this()))
}

/// Returns the canonical path of a folder that a world may write to.
pub(crate) fn writable(folder: &Path) -> std::result::Result<PathBuf, Unsafe> {
    let folder = folder.canonicalize().map_err(Unsafe::Unreadable)?;
    if homes().any(|home| home.starts_with(&folder)) || holds_foreign_home(&folder) {
        return Err(if folder.parent().is_none() { Unsafe::System } else { Unsafe::Home });
    }
    let folder = readable(&folder)?;
    let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
    let mut mounts = mounts.lines().filter_map(|line| line.split(' ').nth(4)).map(unescape);
    if CLOSED.iter().any(|top| folder.starts_with(Path::new("/").join(top))) {
        Err(Unsafe::System)
    } else if on_path().contains(&folder) {
        Err(Unsafe::OnPath)
    } else if is_private(&folder) {
        Err(Unsafe::Hidden)
    } else if mounts.any(|mount| mount != folder && mount.starts_with(&folder)) {
        Err(Unsafe::HasMounts)
    } else {
        Ok(folder)
    }
}

/// Decodes a path from /proc/self/mountinfo.
fn unescape(path: &str) -> PathBuf {
    let escapes = [(r"\040", " "), (r"\011", "\t"), (r"\012", "\n"), (r"\134", r"\")];
    escapes.iter().fold(path.to_owned(), |path, (from, to)| path.replace(from, to)).into()
}

/// Returns the canonical folders of `PATH`. An empty entry means the current folder.
pub fn on_path() -> Vec<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .filter_map(|folder| Path::new(".").join(folder).canonicalize().ok())
        .collect()
}

/// Returns true if the folder is inside a hidden folder of a home directory, such as `~/.ssh` or
/// `AppData`.
pub fn is_private(folder: &Path) -> bool {
    let top = |home: &Path| Some(folder.strip_prefix(home).ok()?.iter().next()?.as_bytes());
    let is_hidden = |name: &[u8]| name.starts_with(b".");
    // Windows and macOS file systems ignore case.
    let is_settings =
        |name: &[u8]| [b"AppData", b"Library"].iter().any(|n| name.eq_ignore_ascii_case(*n));
    let mut foreign = folder.ancestors().skip(1).filter(|dir| is_foreign_home(dir));
    homes().any(|home| top(&home).is_some_and(is_hidden))
        || foreign.any(|home| top(home).is_some_and(|name| is_hidden(name) || is_settings(name)))
}

fn is_foreign_home(folder: &Path) -> bool {
    FOREIGN_HOME_MARKS.iter().any(|mark| folder.join(mark).symlink_metadata().is_ok())
}

/// Returns true if the folder is a Windows or macOS home directory, the `Users` folder above such a
/// home, or the drive that contains `Users`.
fn holds_foreign_home(folder: &Path) -> bool {
    let is_users = folder.file_name().is_some_and(|name| name.eq_ignore_ascii_case("Users"));
    let users = if is_users { folder.to_owned() } else { folder.join("Users") };
    let mut profiles = fs::read_dir(users).into_iter().flatten().flatten();
    is_foreign_home(folder) || profiles.any(|profile| is_foreign_home(&profile.path()))
}

/// Checks that `folder` is below a folder that only root can enter. When root opens a world, the
/// files that the world creates belong to root. A program with file capabilities would then give
/// those capabilities to any user who can run it. The mode of `folder` itself is ignored, because a
/// process in the world can change that mode.
pub fn is_roots_alone(folder: &Path) -> Result<()> {
    let closed = |dir: &Path| {
        dir.metadata().is_ok_and(|found| found.uid() == 0 && found.mode() & 0o077 == 0)
    };
    if folder.ancestors().skip(1).any(closed) {
        Ok(())
    } else {
        Err(Unsafe::OpenToOthers.error(folder))
    }
}

/// Returns the canonical path of a folder that a world may read.
pub fn to_read(folder: &Path) -> Result<PathBuf> {
    readable(folder).map_err(|why| why.error(folder))
}

fn readable(folder: &Path) -> std::result::Result<PathBuf, Unsafe> {
    let folder = folder.canonicalize().map_err(Unsafe::Unreadable)?;
    let stores = state_folder::folder().into_iter().chain([world_storage::local_root()]);
    let mut stores = stores.map(|store| store.canonicalize().unwrap_or(store));
    if SYSTEM.iter().any(|top| Path::new("/").join(top).starts_with(&folder)) {
        Err(Unsafe::System)
    } else if stores.any(|store| store.starts_with(&folder) || folder.starts_with(&store)) {
        Err(Unsafe::HasState)
    } else if !folder.is_dir() {
        Err(Unsafe::NotAFolder)
    } else {
        Ok(folder)
    }
}

/// Returns the user's home according to both the environment and the user database.
fn homes() -> impl Iterator<Item = PathBuf> {
    let user = nix::unistd::User::from_uid(nix::unistd::getuid()).ok().flatten();
    let homes =
        std::env::var_os("HOME").map(PathBuf::from).into_iter().chain(user.map(|user| user.dir));
    homes.filter_map(|home| home.canonicalize().ok())
}
