//! The state of all containers, computed from their events.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Name;
use crate::container::{ContainerEvent, Details, FileSystems};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Picture {
    /// Every container that exists or is running, by its name without the `container:` prefix.
    pub containers: BTreeMap<Name, Container>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Container {
    /// The state as LXC names it, such as `STOPPED` or `RUNNING`.
    pub state: String,
    /// The process id of the container's init in the world, or 0 if it is not running.
    pub pid: i32,
    /// The template, if `lxc-create` created the container.
    pub template: Option<String>,
    /// The size of the root file system when it was created.
    pub bytes: u64,
    /// The root and the mounts, while the container is running.
    pub room: Option<FileSystems>,
    /// The commands that `lxc-attach` is running, by process id.
    pub attached: BTreeMap<i32, Vec<String>>,
    /// The container's writable branch: its path, the size of its files, and the number of its
    /// entries including whiteouts and the union's own files.
    pub wrote: Option<(String, u64, u64)>,
    /// The path of the root file system at creation or at the last start.
    pub rootfs: String,
    /// The addresses, namespaces and processes, while the container is running.
    pub details: Details,
    /// How often the container has started, including reboots.
    pub starts: u32,
}

impl Picture {
    /// Applies one event that `who` reported.
    pub fn apply(&mut self, who: &str, happening: &ContainerEvent) {
        let name = who.strip_prefix("container:").unwrap_or(who);
        if matches!(happening, ContainerEvent::Destroyed) {
            self.containers.remove(name);
            return;
        }
        self.containers.entry(name.into()).or_default().apply(happening);
    }

    /// Returns true if the state already matches `names`, the containers that exist on disk. A
    /// running container may be missing from `names`.
    pub fn has(&self, names: &[Name]) -> bool {
        let is_expected =
            |(name, container): (&Name, &Container)| names.contains(name) || container.pid > 0;
        names.iter().all(|name| self.containers.contains_key(name))
            && self.containers.iter().all(is_expected)
    }

    /// Records which containers exist on disk. This is needed because no event reports a container
    /// that was created or removed by hand.
    pub fn found(&mut self, names: &[Name]) {
        self.containers.retain(|name, container| names.contains(name) || container.pid > 0);
        for name in names {
            self.containers
                .entry(name.clone())
                .or_insert(Container { state: "STOPPED".into(), ..Container::default() });
        }
    }

    /// Marks every container as stopped.
    pub fn closed(&mut self) {
        let ran = self.containers.values_mut().filter(|container| container.state != "STOPPED");
        ran.for_each(|container| container.state("STOPPED", 0));
    }
}

impl Container {
    /// Returns the upper directory of the container's root, if that is a mounted overlay.
    pub fn writable_layer(&self) -> Option<&str> {
        self.details.layers.first()?.strip_suffix("=rw")
    }

    fn apply(&mut self, happening: &ContainerEvent) {
        match happening {
            ContainerEvent::Created { template, rootfs, bytes } => {
                self.rootfs.clone_from(rootfs);
                (self.template, self.bytes) = (Some(template.clone()), *bytes);
                if self.state.is_empty() {
                    self.state = "STOPPED".into();
                }
            }
            ContainerEvent::State { state, pid } => self.state(state, *pid),
            ContainerEvent::Room(mounts) => {
                self.rootfs.clone_from(&mounts.rootfs);
                self.room = Some(mounts.clone());
            }
            ContainerEvent::Inspected(details) => self.details = details.clone(),
            ContainerEvent::Attached { pid, command } => {
                self.attached.insert(*pid, command.clone());
            }
            ContainerEvent::Detached { pid, .. } => drop(self.attached.remove(pid)),
            ContainerEvent::Destroyed => {}
        }
    }

    fn state(&mut self, state: &str, pid: i32) {
        // Unfreezing also reports RUNNING, but with the same init process.
        self.starts += u32::from(state == "RUNNING" && pid != self.pid);
        (self.state, self.pid) = (state.into(), pid);
        if state == "STOPPED" {
            (self.pid, self.room, self.details) = (0, None, Details::default());
            self.attached.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A container can be created with `mkdir` and removed with `rm`, so the contents of the disk
    /// determine which containers exist.
    #[test]
    fn containers_made_by_hand_are_listed() {
        let mut picture = Picture::default();
        for (who, state, pid) in
            [("container:runs", "RUNNING", 7), ("container:gone", "STOPPED", 0)]
        {
            picture.apply(who, &ContainerEvent::State { state: state.into(), pid });
        }
        picture.found(&["made".into()]);
        assert_eq!(picture.containers.keys().collect::<Vec<_>>(), ["made", "runs"]);
        assert_eq!(picture.containers["made"].state, "STOPPED");
    }
}
