//! A container's control groups, `lxc.payload.NAME`.
//!
//! A world has cgroups only if the host's root user opened the world. The sandbox mounts the
//! world's own cgroups writable and all other cgroups read-only. Moving a process into a cgroup
//! takes several milliseconds, so a container gets cgroups only when its config or `lxc-cgroup`
//! needs them.

use std::fs;
use std::path::{Path, PathBuf};

use super::super::wording::explain;
use super::store::ContainerDir;
use super::{Doing, Error};

/// Control files that version 2 renamed, as (version 2, version 1). Either name works on any host.
const RENAMED: &[(&str, &str)] =
    &[("memory.max", "memory.limit_in_bytes"), ("memory.current", "memory.usage_in_bytes")];

/// The directories of one container's cgroups, one for each hierarchy.
pub(crate) struct Cgroups(Vec<PathBuf>);

impl Cgroups {
    /// Returns the container's cgroups, which need not exist yet.
    pub fn of(place: &ContainerDir) -> Self {
        let mounts = fs::read_to_string("/proc/self/mounts").unwrap_or_default();
        let name = format!("lxc.payload.{}", place.id());
        Self(writable_hierarchies(&mounts).map(|root| Path::new(root).join(&name)).collect())
    }

    /// Returns true if the world has cgroups.
    pub fn are_available(&self) -> bool {
        !self.0.is_empty()
    }

    /// Creates the cgroups and moves processes into them. Returns false if the world has no
    /// cgroups.
    pub fn create(&self, pids: &[i32]) -> bool {
        let created = self.0.iter().filter(|dir| fs::create_dir(dir).is_ok() || dir.is_dir());
        let any = created.count() > 0;
        pids.iter().for_each(|pid| self.add(*pid));
        any
    }

    /// Moves a process into the container's cgroups, skipping any that do not exist. A `pid` of 0
    /// means this process.
    pub fn add(&self, pid: i32) {
        for dir in &self.0 {
            let _ = fs::write(dir.join("cgroup.procs"), pid.to_string());
        }
    }

    /// Finds a control file by its cgroup version 1 or version 2 name.
    pub fn file(&self, name: &str) -> Option<PathBuf> {
        let both = RENAMED.iter().find(|(new, old)| *new == name || *old == name);
        let names = both.map_or([name, name], |(new, old)| [*new, *old]);
        let mut paths = self.0.iter().flat_map(|dir| names.map(|name| dir.join(name)));
        paths.find(|path| !name.contains('/') && path.is_file())
    }

    /// Writes a control file.
    pub fn set(&self, name: &str, value: &str) -> Result<(), Error> {
        let path = self.file(name).ok_or_else(|| explain("container-cgroup-file", name))?;
        let translated = match value {
            "max" if path.ends_with("memory.limit_in_bytes") => "-1",
            "-1" if path.ends_with("memory.max") => "max",
            other => other,
        };
        fs::write(path, translated).doing(|| format!("cgroup {name} = {value}"))
    }

    /// Removes the cgroups if they are empty.
    pub fn remove(&self) {
        self.0.iter().for_each(|dir| drop(fs::remove_dir(dir)));
    }
}

/// Returns the mount points of the cgroup hierarchies whose topmost mount is writable.
fn writable_hierarchies(mounts: &str) -> impl Iterator<Item = &str> {
    let hierarchies =
        mounts.lines().filter_map(|line| match line.split(' ').collect::<Vec<_>>()[..] {
            [_, point, "cgroup" | "cgroup2", options, ..] => {
                Some((point, options.starts_with("rw")))
            }
            _ => None,
        });
    let topmost: std::collections::BTreeMap<&str, bool> = hierarchies.collect();
    topmost.into_iter().filter_map(|(point, is_writable)| is_writable.then_some(point))
}

#[cfg(test)]
mod tests {
    use super::writable_hierarchies;

    #[test]
    fn only_writable_hierarchies_are_used() {
        let mounts = "cgroup /sys/fs/cgroup/memory cgroup ro,memory 0 0\n\
                      cgroup /sys/fs/cgroup/memory cgroup rw,memory 0 0\n\
                      cgroup2 /sys/fs/cgroup/unified cgroup2 ro,relatime 0 0\n\
                      /dev/vda / ext4 rw 0 0\n";
        assert_eq!(writable_hierarchies(mounts).collect::<Vec<_>>(), ["/sys/fs/cgroup/memory"]);
    }
}
