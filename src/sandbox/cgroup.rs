//! The cgroups of a world that was opened by the host's root user. See cgroups(7).
//!
//! These cgroups limit the number of processes and let containers have cgroups of their own. An
//! ordinary user's world has no cgroups; its user namespace limits its processes instead.
//!
//! In each hierarchy listed in `CONTROLLERS`, the world gets a cgroup `terrarium-NAME`, on which
//! the process limit is set. The world sees only the child cgroup `inside`, which is mounted as the
//! root of the hierarchy. Cgroup v2 allows processes only in leaf cgroups, so with v2 the processes
//! are in `inside/world`.
//!
//! The cgroups are removed when the world closes. If the guard process was killed too, the empty
//! cgroups remain until the next start. The v1 freezer is not delegated, because a process frozen
//! by it cannot be killed, and closing a world must kill all of its processes.

use std::fs;
use std::io;
use std::os::unix::fs::lchown;
use std::path::{Path, PathBuf};

use super::{Result, While, id_map::NOBODYS, is_host_root};

const MOUNTED: &str = "/sys/fs/cgroup";
/// The cgroup v1 hierarchies that a world uses.
const CONTROLLERS: &[&str] = &["pids", "memory", "cpu"];
/// How many times to try creating a cgroup. Retries are needed because a starting world removes
/// empty cgroups as leftovers of dead worlds, and so may remove a cgroup that another world has
/// just created.
const HEALERS: usize = 8;
/// The cgroup that is delegated to the world. It is a child of the cgroup that sets the limit.
const INSIDE: &str = "inside";
/// In cgroup v2, the child of `INSIDE` that contains the world's processes.
const LEAF: &str = "world";

/// Returns the directories of the cgroup hierarchies for a world opened by the host's root: one per
/// controller with cgroup v1, or the single hierarchy of cgroup v2.
fn hierarchies() -> Vec<PathBuf> {
    let mounted = Path::new(MOUNTED);
    if !is_host_root() {
        return Vec::new();
    }
    if is_two() {
        return vec![mounted.into()];
    }
    CONTROLLERS
        .iter()
        .map(|name| mounted.join(name))
        .filter(|dir| dir.join("cgroup.procs").exists())
        .collect()
}

/// Returns true if only cgroup v2 is mounted.
fn is_two() -> bool {
    Path::new(MOUNTED).join("cgroup.controllers").exists()
}

fn group(hierarchy: &Path, world: &str) -> PathBuf {
    hierarchy.join(format!("terrarium-{world}"))
}

/// Creates the world's cgroups, sets their process limit to the `most` argument, and moves this
/// process into them. Does nothing if the host has none of the required hierarchies.
pub fn bound(world: &str, most: u64) {
    for hierarchy in hierarchies() {
        let group = group(&hierarchy, world);
        let enter = |_| fs::create_dir_all(leaf(&group)).and_then(|()| enter(&group)).is_ok();
        if !(0..HEALERS).any(enter) {
            clear(&group);
            continue;
        }
        let _ = fs::write(group.join("pids.max"), most.to_string());
        for group in [group.clone(), group.join(INSIDE)] {
            for controller in CONTROLLERS.iter().filter(|_| is_two()) {
                let _ = fs::write(group.join("cgroup.subtree_control"), format!("+{controller}"));
            }
        }
        give(&group.join(INSIDE));
    }
}

/// Returns the cgroup that contains the world's processes.
fn leaf(group: &Path) -> PathBuf {
    if is_two() { group.join(INSIDE).join(LEAF) } else { group.join(INSIDE) }
}

fn enter(group: &Path) -> io::Result<()> {
    fs::write(leaf(group).join("cgroup.procs"), "0")
}

/// Makes the world's root user the owner of a cgroup, its files and its descendants.
fn give(group: &Path) {
    let files = fs::read_dir(group)
        .into_iter()
        .flatten()
        .filter_map(io::Result::ok)
        .map(|entry| entry.path());
    for path in files.chain([group.into()]) {
        let _ = lchown(&path, Some(NOBODYS), Some(NOBODYS));
        if path != group && path.is_dir() {
            give(&path);
        }
    }
}

/// Prevents all descendants of this user namespace from creating cgroup namespaces.
pub fn forbid() -> Result<()> {
    match fs::write("/proc/sys/user/max_cgroup_namespaces", "0") {
        Err(e) if e.kind() != io::ErrorKind::NotFound => {
            Err(e).when(|| "forbidding cgroup namespaces")
        }
        _ => Ok(()),
    }
}

/// Returns the cgroups that are delegated to the world, each with its mount point in the world.
pub fn delegated(world: &str) -> Vec<(PathBuf, PathBuf)> {
    let all = hierarchies()
        .into_iter()
        .map(|hierarchy| (group(&hierarchy, world).join(INSIDE), hierarchy));
    all.filter(|(group, _)| group.is_dir()).collect()
}

/// Moves this process, which is about to enter the world, into the world's cgroups.
pub fn join(world: &str) {
    for hierarchy in hierarchies() {
        let _ = enter(&group(&hierarchy, world)); // without groups, there is no limit to apply
    }
}

/// Removes the world's cgroups, which must not contain any process.
pub fn remove(world: &str) {
    hierarchies().iter().for_each(|hierarchy| clear(&group(hierarchy, world)));
}

/// Removes the cgroups that killed worlds have left behind. A cgroup counts as left behind if it
/// contains no processes.
pub fn heal() {
    for hierarchy in hierarchies() {
        let groups = fs::read_dir(hierarchy).into_iter().flatten().filter_map(io::Result::ok);
        let ours =
            groups.filter(|entry| entry.file_name().to_string_lossy().starts_with("terrarium-"));
        ours.map(|entry| entry.path())
            .filter(|group| is_deserted(group))
            .for_each(|group| clear(&group));
    }
}

/// Returns true if a cgroup and its descendants contain no process.
fn is_deserted(group: &Path) -> bool {
    fs::read(group.join("cgroup.procs")).is_ok_and(|pids| pids.is_empty())
        && below(group).all(|g| is_deserted(&g))
}

/// Returns the children of a cgroup.
fn below(group: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(group).into_iter().flatten().filter_map(io::Result::ok);
    entries
        .filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()))
        .map(|entry| entry.path())
}

/// Removes a cgroup and its descendants, except those that contain processes.
fn clear(group: &Path) {
    below(group).for_each(|group| clear(&group));
    let _ = fs::remove_dir(group);
}
