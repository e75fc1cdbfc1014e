//! Control groups of a world that real root opened (cgroups(7)): a bound on its processes, and groups of its own for its
//! containers. An ordinary user's world is bounded by its user namespace instead, and has none.
//!
//! The world gets one group, `terrarium-NAME`, in each hierarchy of [`CONTROLLERS`]; it bounds all below it. Inside, only the
//! group `inside` below that one is seen, at the hierarchy's place, and it is the world's own.
//! Version 2 wants processes in leaves only, so there the world's live in `world` below `inside`.
//!
//! The groups are removed when the world closes. When its guard was killed too they stay, empty, until the next start.
//! Left out: version 1's freezer. What is frozen there cannot even be killed, and the end of a world must end all of it.

use std::fs;
use std::io;
use std::os::unix::fs::lchown;
use std::path::{Path, PathBuf};

use super::{Result, While, id_map::NOBODYS, is_host_root};

const MOUNTED: &str = "/sys/fs/cgroup";
/// The hierarchies of version 1 that a world takes part in.
const CONTROLLERS: &[&str] = &["pids", "memory", "cpu"];
/// A group that was just made is empty, as a dead world's is, so another start may remove it; it is made again so often.
const HEALERS: usize = 8;
/// The group that is the world's own, below the one that bounds it.
const INSIDE: &str = "inside";
/// Where a world's own processes are in version 2, below that.
const LEAF: &str = "world";

/// The folders of the hierarchies in which real root has groups: version 1's by controller, or version 2's single one.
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

/// Whether version 2 is mounted alone.
fn is_two() -> bool {
    Path::new(MOUNTED).join("cgroup.controllers").exists()
}

fn group(hierarchy: &Path, world: &str) -> PathBuf {
    hierarchy.join(format!("terrarium-{world}"))
}

/// Makes the world's groups with at most `most` processes, and moves this process, and so all that it starts, into them. Where the
/// machine has no such groups nothing happens.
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

/// Where a world's own processes are.
fn leaf(group: &Path) -> PathBuf {
    if is_two() { group.join(INSIDE).join(LEAF) } else { group.join(INSIDE) }
}

fn enter(group: &Path) -> io::Result<()> {
    fs::write(leaf(group).join("cgroup.procs"), "0")
}

/// Gives a group to root of the world, as it is: with its files, and the groups below it.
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

/// Forbids cgroup namespaces to all user namespaces below this one.
pub fn forbid() -> Result<()> {
    match fs::write("/proc/sys/user/max_cgroup_namespaces", "0") {
        Err(e) if e.kind() != io::ErrorKind::NotFound => {
            Err(e).when(|| "forbidding cgroup namespaces")
        }
        _ => Ok(()),
    }
}

/// The world's own groups and where they are seen inside: (the group, the hierarchy's folder).
pub fn delegated(world: &str) -> Vec<(PathBuf, PathBuf)> {
    let all = hierarchies()
        .into_iter()
        .map(|hierarchy| (group(&hierarchy, world).join(INSIDE), hierarchy));
    all.filter(|(group, _)| group.is_dir()).collect()
}

/// Moves this process, which is about to go inside, into the world's groups.
pub fn join(world: &str) {
    for hierarchy in hierarchies() {
        let _ = enter(&group(&hierarchy, world)); // a world without groups has no bound either
    }
}

/// Removes the world's groups, which must be empty of processes.
pub fn remove(world: &str) {
    hierarchies().iter().for_each(|hierarchy| clear(&group(hierarchy, world)));
}

/// Removes every group without a process in it or below it: of worlds that were killed. A living world's is never so.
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

/// Whether no process is in a group or in those below it.
fn is_deserted(group: &Path) -> bool {
    fs::read(group.join("cgroup.procs")).is_ok_and(|pids| pids.is_empty())
        && below(group).all(|g| is_deserted(&g))
}

/// The groups right below one.
fn below(group: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(group).into_iter().flatten().filter_map(io::Result::ok);
    entries
        .filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()))
        .map(|entry| entry.path())
}

/// Removes a group with those below it; one that has processes stays.
fn clear(group: &Path) {
    below(group).for_each(|group| clear(&group));
    let _ = fs::remove_dir(group);
}
