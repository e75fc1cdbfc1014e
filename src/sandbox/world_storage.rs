//! Chooses the file system on which worlds are stored.
//!
//! Bricks need extended attributes, and overlayfs needs the flags of renameat2(2). If the state
//! folder's file system lacks either, as NFS does, new worlds go to a *local store*: a private
//! folder in `/var/tmp`. Progress, essays and settings stay in the state folder, and so do worlds
//! that already exist there.

use std::fs::{self, DirBuilder, File};
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

use nix::fcntl::{AT_FDCWD, RenameFlags, renameat2};
use nix::unistd::geteuid;

use crate::i18n::Message;

/// Returns the parent of all this user's local stores. It may not exist.
pub(super) fn local_root() -> PathBuf {
    format!("/var/tmp/terrarium-{}", geteuid()).into()
}

/// Returns the local store that replaces the `worlds` folder of the state folder `state`.
fn local_store(state: &Path) -> PathBuf {
    let id = xxhash_rust::xxh64::xxh64(state.as_os_str().as_bytes(), 0);
    local_root().join(format!("{id:016x}"))
}

/// Returns true if `local_root` is a folder that only this user controls. Anyone can create names
/// in `/var/tmp`, so that path could also be another user's folder or link.
fn is_local_root_ours() -> bool {
    local_root().symlink_metadata().is_ok_and(|found| {
        found.is_dir() && found.uid() == geteuid().as_raw() && found.mode() & 0o077 == 0
    })
}

/// Returns the folders in which the worlds that belong to the state folder `state` may be stored.
pub(super) fn stores(state: &Path) -> Vec<PathBuf> {
    let local = is_local_root_ours().then(|| local_store(state));
    [state.join("worlds")].into_iter().chain(local.filter(|store| store.is_dir())).collect()
}

/// Returns the folder for new worlds, and a notice if a local store had to be created for them.
pub(crate) fn store_for_new_worlds(state: &Path) -> (PathBuf, Option<Message>) {
    let default = state.join("worlds");
    if has_world_features(state) != Some(false) {
        return (default, None);
    }
    let _ = DirBuilder::new().mode(0o700).create(local_root());
    if !is_local_root_ours() || has_world_features(&local_root()) != Some(true) {
        return (default, None);
    }
    let local = local_store(state);
    let notice = Message::new("worlds-stored-locally").with("state", state.display());
    let notice =
        fs::create_dir(&local).is_ok().then(|| notice.with("local", local_root().display()));
    (local, notice)
}

/// Tests whether the file system of `dir` can hold a world. Returns `None` if `dir` is not writable.
fn has_world_features(dir: &Path) -> Option<bool> {
    let [a, b] = ["a", "b"].map(|name| dir.join(format!(".probe-{}{name}", std::process::id())));
    let probe = || {
        let file = File::create(&b).and_then(|_| File::create(&a)).ok()?;
        let (name, value) = (c"user.probe".as_ptr(), c"1".as_ptr().cast());
        // SAFETY: the name and the value are static.
        let result = unsafe { libc::fsetxattr(file.as_raw_fd(), name, value, 1, 0) };
        let lacks_xattrs = nix::errno::Errno::result(result) == Err(nix::errno::Errno::EOPNOTSUPP);
        let exchanged = renameat2(AT_FDCWD, &a, AT_FDCWD, &b, RenameFlags::RENAME_EXCHANGE);
        Some(!lacks_xattrs && exchanged.is_ok())
    };
    let result = probe();
    let _ = (fs::remove_file(a), fs::remove_file(b));
    result
}
