//! The files that a world shows as `/sys/fs/aufs`.
//!
//! Each union has a directory `si_ID`. In it, the file `brN` contains `PATH=PERM` for branch N, and
//! the file `bridN` contains that branch's permanent id. A FUSE daemon cannot add to the real
//! sysfs, so these are ordinary files in [`ROOT`], which the sandbox shows at `/sys/fs/aufs`.
//! Nothing is written outside a world. Errors are ignored, because the union works without these
//! files.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use super::disk_branch::RealUnion;

const ROOT: &str = "/run/terrarium/aufs";

/// Returns this daemon's `si_ID` directory. The ID is the daemon's process id, so that directories
/// left by dead daemons can be recognised.
fn directory() -> PathBuf {
    Path::new(ROOT).join(format!("si_{:016x}", std::process::id()))
}

/// Writes the current branches, and removes the entries of daemons that were killed.
pub(super) fn publish(union: &RealUnion) {
    if Path::new(ROOT).parent().is_some_and(Path::is_dir) {
        let _ = write(union).and_then(|()| remove_stale());
    }
}

/// Removes this union's entry.
pub(super) fn withdraw() {
    let _ = fs::remove_dir_all(directory());
}

fn write(union: &RealUnion) -> io::Result<()> {
    let dir = directory();
    fs::create_dir_all(&dir)?;
    // Set the mode explicitly, because the daemon's umask is 0.
    fs::set_permissions(&dir, Permissions::from_mode(0o755))?;
    let mut files = vec![("xi_path".to_owned(), String::new())];
    for (index, member) in union.members().iter().enumerate() {
        let line = format!("{}={}\n", escape(&member.path), member.permission());
        files.push((format!("br{index}"), line));
        files.push((format!("brid{index}"), format!("{}\n", member.id)));
    }
    for (name, text) in &files {
        let temporary = dir.join(".new");
        fs::write(&temporary, text)?;
        fs::set_permissions(&temporary, Permissions::from_mode(0o444))?;
        fs::rename(temporary, dir.join(name))?;
    }
    for entry in fs::read_dir(&dir)?.flatten() {
        if !files.iter().any(|(name, _)| entry.file_name() == name[..]) {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

fn remove_stale() -> io::Result<()> {
    for entry in fs::read_dir(ROOT)?.flatten() {
        let name = entry.file_name();
        let id = name.to_str().and_then(|name| name.strip_prefix("si_"));
        let Some(pid) = id.and_then(|id| i32::from_str_radix(id, 16).ok()) else { continue };
        if nix::sys::signal::kill(nix::unistd::Pid::from_raw(pid), None) == Err(nix::Error::ESRCH) {
            fs::remove_dir_all(entry.path())?;
        }
    }
    Ok(())
}

/// Escapes spaces, control characters and backslashes in octal, as sysfs does.
fn escape(path: &str) -> String {
    let one = |c: char| match c {
        '\0'..=' ' | '\\' | '\x7f' => format!("\\{:03o}", c as u32),
        _ => c.to_string(),
    };
    path.chars().map(one).collect()
}
