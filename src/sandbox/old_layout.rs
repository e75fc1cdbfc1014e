//! Migrates saved worlds from the folder layouts of earlier releases.
//!
//! | contents | version 1 | versions 2 and 3 |
//! |---|---|---|
//! | the journal | `journal` | `disk/keeper/journal` |
//! | the Raft nodes | `disk/nodes` | `disk/keeper/nodes` |
//! | server2 and up | `disk/NAME` | `disk/keeper/servers/NAME` |
//!
//! Files are renamed, never copied, so hard links and extended attributes survive. Every step is
//! atomic and can be repeated, so an interrupted migration continues at the next start.
//!
//! Before version 3, all servers shared `/etc`, `/mnt` and `/root`; in version 1 they also shared
//! `/srv`. These folders now belong to server1, and `adopt_shared_files` gives the other servers
//! the files that they used from these folders.

use std::fs;
use std::io;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};

use super::world_folder::Place;
use super::{Result, While, id_map, is_host_root, machines, mounts, system_files};
use crate::i18n::Message;
use crate::sys::{self, Of};

/// Appended to the name of a version 1 folder that could not be merged.
const LEFTOVER: &str = "version-1";
/// A file in a server's stored folder. It lists, one per line, those bricks of the server whose
/// data is in a folder of server1.
const SHARED_BRICKS: &str = "shared-bricks";
/// A file in a server's stored folder. It holds a copy of the `/etc/hosts` that the server used to
/// share with server1.
const SHARED_HOSTS: &str = "shared-hosts";
/// How many levels of `/mnt` are searched for mount points.
const MOUNT_POINT_DEPTH: usize = 3;

/// Converts a version 1 world folder, and leaves a folder of a later version unchanged. The caller
/// must hold the world's lock.
///
/// A version 1 world could write to its whole folder, so the folder may contain malicious symbolic
/// links. This function therefore never follows links.
pub(super) fn upgrade(place: &Place) -> Result<()> {
    if !is_real_dir(&place.dir.join("journal")) || !is_real_dir(&place.disk()) {
        return Ok(());
    }
    let failed = || Message::new("sandbox-cannot-migrate").with("folder", place.dir.display());
    move_folders(place).when(|| failed().to_string())
}

fn move_folders(place: &Place) -> io::Result<()> {
    let (disk, journal) = (place.disk(), place.dir.join("journal"));
    if is_host_root() {
        [&disk, &journal].into_iter().try_for_each(|dir| give_to_world(dir))?;
    }
    let keeper = create_dir(disk.join("keeper"))?;
    let mut moves = vec![(disk.join("nodes"), keeper.join("nodes"))];
    for name in machines::servers().filter(|name| is_real_dir(&disk.join(name))) {
        // This folder holds only the PID files of processes that no longer exist.
        let pid_files = disk.join(&name).join("gluster-run");
        if is_real_dir(&pid_files) {
            id_map::remove_tree(&pid_files)?;
        }
        moves.push((disk.join(&name), create_dir(keeper.join("servers"))?.join(name)));
    }
    for (from, to) in moves.iter().filter(|(from, _)| is_real_dir(from)) {
        merge(from, to)?;
        set_aside(from)?;
    }
    // The journal marks the folder as version 1, so it moves last. The rename fails if version 2
    // has opened the world and written a journal of its own; two journals cannot be merged.
    fs::rename(&journal, keeper.join("journal")).or_else(|_| set_aside(&journal))
}

fn is_real_dir(path: &Path) -> bool {
    fs::symlink_metadata(path).is_ok_and(|found| found.is_dir())
}

/// Creates a directory that belongs to the world's root, unless it exists.
fn create_dir(path: PathBuf) -> io::Result<PathBuf> {
    if !is_real_dir(&path) {
        fs::create_dir(&path)?;
        let owner = is_host_root().then_some(id_map::NOBODYS);
        lchown(&path, owner, owner)?;
    }
    Ok(path)
}

/// Moves `from` to `to`. If both are directories, moves the entries. Never overwrites anything.
fn merge(from: &Path, to: &Path) -> io::Result<()> {
    if fs::symlink_metadata(to).is_err() {
        return fs::rename(from, to);
    }
    if is_real_dir(from) && is_real_dir(to) {
        for entry in fs::read_dir(from)?.collect::<io::Result<Vec<_>>>()? {
            merge(&entry.path(), &to.join(entry.file_name()))?;
        }
        // This fails if an entry could not be moved.
        let _ = fs::remove_dir(from);
    }
    Ok(())
}

/// Renames a folder whose contents conflict with newer files, and tells the user where it is.
fn set_aside(path: &Path) -> io::Result<()> {
    if !is_real_dir(path) || fs::remove_dir(path).is_ok() {
        return Ok(());
    }
    let kept = path.with_extension(LEFTOVER);
    // If a file already has the new name, move that file out of the way.
    mounts::move_aside(&kept);
    fs::rename(path, &kept)?;
    eprintln!("{}", Message::new("sandbox-migration-leftover").with("folder", kept.display()));
    Ok(())
}

/// Converts the files of a world that the host's root opened.
///
/// Version 1 ran such a world without a user namespace, so its files have the host's IDs, and its
/// bricks may have `trusted.*` attributes, which a world can no longer read.
fn give_to_world(top: &Path) -> io::Result<()> {
    let shift = |id: u32| (id < id_map::RANGE).then(|| id + id_map::NOBODYS);
    let mut pending = vec![top.to_path_buf()];
    while let Some(path) = pending.pop() {
        let found = fs::symlink_metadata(&path)?;
        if found.uid() < id_map::RANGE && (found.is_dir() || found.is_file()) {
            copy_trusted_attributes(&path)?;
        }
        lchown(&path, shift(found.uid()), shift(found.gid()))?;
        // Skip the `layers` folder. Version 1 had no layers, and those that a later version created
        // already have the right owners.
        if found.is_dir() && path != top.join("layers") {
            for entry in fs::read_dir(&path)? {
                pending.push(entry?.path());
            }
        }
    }
    Ok(())
}

/// Copies the GlusterFS attributes in `trusted.*` to the same names in `user.*`.
fn copy_trusted_attributes(path: &Path) -> io::Result<()> {
    for key in sys::list_xattrs(Of::Path(path)).unwrap_or_default() {
        let is_gluster = |name: &&[u8]| {
            [&b"gfid"[..], b"afr.", b"glusterfs."].iter().any(|prefix| name.starts_with(prefix))
        };
        if let Some(name) = key.strip_prefix(b"trusted.").filter(is_gluster) {
            let value = sys::get_xattr(Of::Path(path), &key[..])?;
            sys::set_xattr(Of::Path(path), &[b"user.", name].concat()[..], &value, 0)?;
        }
    }
    Ok(())
}

/// Prepares the first start of a server that an earlier release has used. This runs inside the
/// world and sees server1's files.
///
/// The server gets a copy of server1's `/etc/hosts`, and empty copies of the directories in `/mnt`
/// to use as mount points. If one of the server's bricks is in a folder that used to be shared, the
/// brick stays there and is mounted into the server.
pub(super) fn adopt_shared_files(server: &str, stored: &Path) -> Result<()> {
    if stored.join("root").exists() || !stored.join("glusterd").exists() {
        return Ok(());
    }
    let adopt = || {
        copy_directories(Path::new("/mnt"), &stored.join("mnt"), MOUNT_POINT_DEPTH)?;
        if let Some(hosts) = system_files::read_small_file("/etc/hosts") {
            fs::write(stored.join(SHARED_HOSTS), hosts)?;
        }
        let mut bricks = version_1_bricks(server, &stored.join("glusterd"));
        bricks.retain(|path| !Path::new(path).starts_with("/data"));
        fs::write(stored.join(SHARED_BRICKS), bricks.join("\n"))
    };
    adopt().when(|| format!("migrating {}", stored.display()))
}

/// Recreates the directories of `from`, without their files, down to `depth` levels.
fn copy_directories(from: &Path, to: &Path, depth: usize) -> io::Result<()> {
    fs::create_dir_all(to)?;
    let entries = fs::read_dir(from).into_iter().flatten().flatten().filter(|_| depth > 0);
    entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir())).try_for_each(
        |entry| copy_directories(&entry.path(), &to.join(entry.file_name()), depth - 1),
    )
}

/// Returns the paths of a server's bricks according to a version 1 glusterd store.
fn version_1_bricks(server: &str, store: &Path) -> Vec<String> {
    let list = |dir: PathBuf| fs::read_dir(dir).into_iter().flatten().flatten();
    let files = list(store.join("vols")).flat_map(|volume| list(volume.path().join("bricks")));
    let path_if_ours = |file: fs::DirEntry| {
        let text = system_files::read_small_file(file.path())?;
        let value = |key| text.lines().find_map(|line| line.strip_prefix(key));
        let host = value("hostname=")?;
        let is_ours = host == server || host.parse().ok() == machines::address(server);
        value("path=").filter(|_| is_ours).map(String::from)
    };
    files.filter_map(path_if_ours).collect()
}

/// Returns the bricks of a server that are stored in a folder of server1.
pub(super) fn shared_bricks(stored: &Path) -> Vec<PathBuf> {
    let list = system_files::read_small_file(stored.join(SHARED_BRICKS)).unwrap_or_default();
    list.lines().map(PathBuf::from).collect()
}

/// Returns the `/etc/hosts` that a server had before the migration.
pub(super) fn inherited_hosts(stored: &Path) -> Option<String> {
    system_files::read_small_file(stored.join(SHARED_HOSTS))
}
