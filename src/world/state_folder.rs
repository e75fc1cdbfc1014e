//! The private folder in which the program stores a user's progress, settings and worlds.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

/// Returns `$XDG_STATE_HOME/terrarium`, or else `~/.local/state/terrarium`, and creates it with
/// mode 0700 because it holds homework. Without `$HOME`, the home comes from the user database.
/// Returns `None` if there is no home; a shared folder such as `/tmp` is never used instead.
pub fn folder() -> Option<PathBuf> {
    let set =
        |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let known = || nix::unistd::User::from_uid(nix::unistd::getuid()).ok()?.map(|user| user.dir);
    let state =
        set("XDG_STATE_HOME").or_else(|| Some(set("HOME").or_else(known)?.join(".local/state")));
    let folder = state?.join("terrarium");
    let _ = fs::create_dir_all(&folder);
    let _ = fs::set_permissions(&folder, fs::Permissions::from_mode(0o700));
    Some(folder)
}
