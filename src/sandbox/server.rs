//! The storage servers: each has its own root file system, host name and network interface.
//!
//! `server1` uses the world's own namespaces. Each of the others has a *holder* process (`terrarium
//! server NAME`), which the keeper starts on first use and which keeps the server's namespaces
//! alive. To run something on a server, a process joins the holder's namespaces.
//!
//! All servers share one PID namespace, so a PID refers to the same process on every server. The
//! `server_processes` module works out which server a process belongs to.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use nix::mount::{MntFlags, umount2};
use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::signal::{Signal, kill};
use nix::unistd::sleep;

use super::detached_tree::Tree;
use super::mounts::{self, make_dirs, make_mount_point};
use super::{Error, Result, While, code_of, id_map, layers, machines, old_layout, system_files};
use crate::i18n::Message;

/// The servers' stored folders, as seen inside the world.
const STORED: &str = "/run/terrarium/world/servers";
/// The folder with one file for each server that has been started. The file contains the PID of the
/// server's holder process.
const HOLDERS: &str = "/run/terrarium/holders";
/// The folder below a server's stored folder that is its `/`.
const ROOT_FOLDER: &str = "root";
/// The other folders below a server's stored folder, with their mount points.
const OWN_FOLDERS: &[(&str, &str)] = &[
    ("data", "/data"),
    ("srv", "/srv"),
    ("mnt", "/mnt"),
    ("home", "/root"),
    ("lxc", "/var/lib/lxc"),
    ("glusterd", "/var/lib/glusterd"),
    ("log", "/var/log/glusterfs"),
];
/// Contains a file for each unit that `systemctl disable` has disabled on this server.
pub(crate) const DISABLED_UNITS: &str = "/var/lib/terrarium/disabled";
/// A marker file that exists once the server's layer over `/etc` has its initial files.
const CONFIGURED: &str = "/etc/.terrarium";

/// Returns the folder in which a server's files are stored.
pub(crate) fn stored_folder(name: &str) -> PathBuf {
    Path::new(STORED).join(name)
}

/// Makes this single-threaded process the holder of the server `name`.
///
/// The keeper has already placed the process in the server's network namespace.
pub fn become_server(name: &str) -> Result<()> {
    if !machines::is_server(name) {
        let advice = Message::new("server-range").with("last", machines::SERVERS);
        return Err(Error::new(name, advice));
    }
    if name == machines::HOME_MACHINE {
        return Ok(());
    }
    unshare(CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC)
        .when(|| "creating the server's namespaces")?;
    mounts::make_private()?;
    detach_user_mounts();

    let stored = stored_folder(name);
    let is_new = !stored.join(ROOT_FOLDER).exists();
    old_layout::adopt_shared_files(name, &stored)?;
    switch_root(name, &stored)?;
    if is_new || !Path::new(CONFIGURED).exists() {
        system_files::write_configuration(name)?;
        if let Some(hosts) = old_layout::inherited_hosts(&stored) {
            system_files::write("/etc/hosts", &hosts)?;
        }
        system_files::write(CONFIGURED, "")?;
    }
    // The GlusterFS quick start guide expects this folder. Ignore errors, because the user may have
    // put something else at this path.
    let _ = fs::create_dir_all("/data/brick1");
    system_files::link_mount_helpers()?;
    system_files::set_host_name(name)?;
    lock_mounts()?;
    // If this fails, the only consequence is that `/sys/fs/aufs` is missing.
    let _ = system_files::add_aufs_to_sysfs();
    make_dirs(Path::new(HOLDERS))?;
    system_files::write(&format!("{HOLDERS}/{name}"), &std::process::id().to_string())
}

/// Unmounts this namespace's copies of the mounts that were made on server1 after the world opened.
/// The kernel refuses to unmount the older mounts, because they are locked.
fn detach_user_mounts() {
    let targets = mounts::table().into_iter().rev().map(|mount| mount.target);
    for target in targets.filter(|target| target.parent().is_some() && target != Path::new("/proc"))
    {
        let _ = umount2(&target, MntFlags::MNT_DETACH | MntFlags::UMOUNT_NOFOLLOW);
    }
}

/// Replaces server1's root file system with this server's own.
fn switch_root(name: &str, stored: &Path) -> Result<()> {
    let take_stored = |folder: &str| {
        let path = stored.join(folder);
        make_dirs(&path).and_then(|()| Tree::take(&path, 0))
    };
    let (mut trees, mut links) = (Vec::new(), Vec::new());
    for path in system_files::shared_paths() {
        match fs::read_link(&path) {
            Ok(target) => links.push((target, path)),
            // Skip a path that the user has removed or renamed on server1.
            Err(_) => trees.extend(Tree::take(&path, 0).ok().map(|tree| (tree, path))),
        }
    }
    for dir in layers::directories() {
        trees.push((Tree::take(&layers::location(name, &dir), 0)?, dir));
    }
    for (folder, at) in OWN_FOLDERS {
        trees.push((take_stored(folder)?, at.into()));
    }
    for brick in old_layout::shared_bricks(stored) {
        trees.extend(Tree::take(&brick, 0).ok().map(|tree| (tree, brick)));
    }
    // Mount parents first. The sort is stable, so if a layer and a shared directory have the same
    // path, the layer is mounted on top.
    trees.sort_by(|(_, one), (_, other)| one.cmp(other));

    take_stored(ROOT_FOLDER)?.make_root(&stored.join(ROOT_FOLDER))?;
    system_files::create_directories(name)?;
    trees.iter().try_for_each(|(tree, at)| tree.put_over(at))?;
    for (target, path) in &links {
        path.parent().map_or(Ok(()), make_mount_point)?;
        system_files::link(target, path)?;
    }
    Ok(())
}

/// Locks all mounts of this namespace, so that `umount` cannot remove them, as on server1.
///
/// The kernel locks mounts when it copies them between user namespaces. This function therefore
/// joins a copy of the mount namespace that was made in a child user namespace, and then copies
/// that namespace back into the original user namespace.
fn lock_mounts() -> Result<()> {
    let spaces = CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS;
    // The child only has to keep its namespace alive for a moment. It is killed long before the
    // sleep ends.
    let child = id_map::in_namespaces(spaces, None, || u8::from(sleep(60) == 0))?;
    let copy = File::open(format!("/proc/{child}/ns/mnt"));
    let _ = kill(child, Signal::SIGKILL);
    code_of(child);
    let locking = || "locking the server's mounts";
    setns(copy.when(locking)?, CloneFlags::CLONE_NEWNS).when(locking)?;
    unshare(CloneFlags::CLONE_NEWNS).when(locking)
}

/// Returns true if this process is on a server other than server1, and `path` is in a folder that
/// all servers share, such as `/tmp` or the working folder.
pub fn shares(path: &Path) -> bool {
    let is_other = machines::current_server().is_some_and(|name| name != machines::HOME_MACHINE);
    // Resolve links in the part of the path that exists.
    let resolved = path.ancestors().find_map(|dir| dir.canonicalize().ok()).unwrap_or_default();
    is_other && system_files::shared_paths().iter().any(|shared| resolved.starts_with(shared))
}

/// Returns the PID of a process that holds the namespaces of a running server.
pub(crate) fn holder(name: &str) -> Option<i32> {
    if name == machines::HOME_MACHINE {
        return machines::current_server().map(|_| 1);
    }
    let pid = fs::read_to_string(format!("{HOLDERS}/{name}")).ok()?.parse().ok()?;
    // Check the command line, because the PID file outlives the holder and the PID may have been
    // reused.
    let command_line = fs::read(format!("/proc/{pid}/cmdline")).ok()?;
    command_line.ends_with(format!("\0server\0{name}\0").as_bytes()).then_some(pid)
}

/// Moves this single-threaded process to the server whose holder has the PID `holder`. The working
/// directory becomes `/`.
pub fn act_as(holder: i32) -> Result<()> {
    for (space, flag) in [
        ("uts", CloneFlags::CLONE_NEWUTS),
        ("ipc", CloneFlags::CLONE_NEWIPC),
        ("net", CloneFlags::CLONE_NEWNET),
        ("mnt", CloneFlags::CLONE_NEWNS),
    ] {
        let path = format!("/proc/{holder}/ns/{space}");
        let file = File::open(&path).when(|| format!("opening {path}"))?;
        setns(file, flag).when(|| format!("joining {path}"))?;
    }
    Ok(())
}
