//! The container part of the picture: a fold over its events.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Name;
use crate::container::{ContainerEvent, Room};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Picture {
    /// Every container that exists or ran, by its own name (without `container:`).
    pub containers: BTreeMap<Name, Container>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Container {
    /// LXC's word: `STOPPED`, `RUNNING`, …
    pub state: String,
    /// Pid 1's process id in the world; 0 when it does not run.
    pub pid: i32,
    /// The template it was made from, if `lxc-create` made it.
    pub template: Option<String>,
    /// Bytes of its root filesystem when it was made.
    pub bytes: u64,
    /// What its room is made of, since it last started.
    pub room: Option<Room>,
    /// Those that are in it by `lxc-attach`: process id → command.
    pub attached: BTreeMap<i32, Vec<String>>,
    /// Its own writable branch, the bytes of the files there, and how many names, whiteouts and the union's own among them.
    pub wrote: Option<(String, u64, u64)>,
}

impl Picture {
    /// Folds one event, reported by `who`, into the picture.
    pub fn apply(&mut self, who: &str, happening: &ContainerEvent) {
        let name = who.strip_prefix("container:").unwrap_or(who);
        if matches!(happening, ContainerEvent::Destroyed) {
            self.containers.remove(name);
            return;
        }
        self.containers.entry(name.into()).or_default().apply(happening);
    }

    /// Whether these exist and no others, but for those that run.
    pub fn has(&self, names: &[Name]) -> bool {
        let is_there =
            |(name, container): (&Name, &Container)| names.contains(name) || container.pid > 0;
        names.iter().all(|name| self.containers.contains_key(name))
            && self.containers.iter().all(is_there)
    }

    /// These exist. Of one that was made by hand, or removed so, nobody tells.
    pub fn found(&mut self, names: &[Name]) {
        self.containers.retain(|name, container| names.contains(name) || container.pid > 0);
        for name in names {
            self.containers
                .entry(name.clone())
                .or_insert(Container { state: "STOPPED".into(), ..Container::default() });
        }
    }

    /// None of them runs any more.
    pub fn closed(&mut self) {
        let ran = self.containers.values_mut().filter(|container| container.state != "STOPPED");
        ran.for_each(|container| container.state("STOPPED", 0));
    }
}

impl Container {
    fn apply(&mut self, happening: &ContainerEvent) {
        match happening {
            ContainerEvent::Created { template, bytes, .. } => {
                (self.template, self.bytes) = (Some(template.clone()), *bytes);
                if self.state.is_empty() {
                    self.state = "STOPPED".into();
                }
            }
            ContainerEvent::State { state, pid } => self.state(state, *pid),
            ContainerEvent::Room(room) => self.room = Some(room.clone()),
            ContainerEvent::Attached { pid, command } => {
                self.attached.insert(*pid, command.clone());
            }
            ContainerEvent::Detached { pid, .. } => drop(self.attached.remove(pid)),
            ContainerEvent::Destroyed => {}
        }
    }

    fn state(&mut self, state: &str, pid: i32) {
        (self.state, self.pid) = (state.into(), pid);
        if state == "STOPPED" {
            (self.pid, self.room) = (0, None);
            self.attached.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Who exists is seen on the disk: a container may be made with mkdir, and go with rm.
    #[test]
    fn containers_made_by_hand_are_there() {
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
