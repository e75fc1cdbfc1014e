//! Where the program keeps things on the machine: one folder of the person's own.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

/// `$XDG_STATE_HOME/terrarium`, else `~/.local/state/terrarium`. Without `$HOME` the home is the one that the system knows; a place
/// that others can write to, such as `/tmp`, never stands in for it. Nothing if there is no home at all. It is made, and closed
/// to others: homework lies there.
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
