//! Derives container events from the output of `lxc-ls` and `lxc-info`. This module does no I/O.

use base64::prelude::{BASE64_STANDARD, Engine};

use super::changes::{HOME, Tracker};
use super::survey::{Container, Survey};
use crate::container::{ContainerEvent, Details, FileSystems, Mounted};
use crate::world::What;

/// The number of a container's processes that are reported.
const PROCESSES: usize = 8;

impl Tracker {
    pub(super) fn update_containers(&mut self, home: &Survey) {
        for name in self.world.container.containers.clone().into_keys() {
            if !home.containers.contains_key(&name) {
                self.update_state(&name, "STOPPED", 0);
                self.report_container(&name, ContainerEvent::Destroyed);
            }
        }
        for (name, found) in &home.containers {
            self.update_container(name, found, home);
        }
        // The last line may still be incomplete.
        let lines = home.attached.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        let lines: Vec<&str> = lines.collect();
        for line in lines.iter().skip(self.attached) {
            self.report_attach(line);
        }
        self.attached = lines.len();
    }

    fn report_container(&mut self, name: &str, event: ContainerEvent) {
        self.report(&format!("container:{name}"), What::Container(event));
    }

    fn update_container(&mut self, name: &str, found: &Container, home: &Survey) {
        let rootfs = values(&found.config, "lxc.rootfs.path", '=').last().unwrap_or_default();
        let rootfs = rootfs.trim_start_matches("dir:").to_owned();
        if !self.world.container.containers.contains_key(name) {
            let first_line = found.config.lines().next().unwrap_or_default();
            let template = first_line.rsplit_once("/lxc-").map_or("none", |(_, name)| name).into();
            let created = ContainerEvent::Created { template, rootfs: rootfs.clone(), bytes: 0 };
            self.report_container(name, created);
        }
        // `lxc-info` prints nothing if it times out or the configuration is invalid.
        let Some(state) = values(&found.info, "State", ':').next() else { return };
        let pid = values(&found.info, "PID", ':').find_map(|pid| pid.parse().ok()).unwrap_or(0);
        if !["STOPPED", "RUNNING", "FROZEN"].contains(&state) {
            return;
        }
        self.update_state(name, state, pid);
        if pid == 0 || found.mounts.is_empty() {
            return;
        }
        let known = self.world.container.containers[name].clone();
        let details = details(found);
        let has_client = |target: &str| {
            let mut clients =
                home.processes.iter().filter(|it| it.name == format!("mount:{target}"));
            clients.any(|client| details.namespaces.get("pid") == Some(&client.namespace))
        };
        let room = file_systems(found, rootfs, has_client);
        if known.room.as_ref() != Some(&room) {
            self.report_container(name, ContainerEvent::Room(room));
        }
        if known.details != details {
            self.report_container(name, ContainerEvent::Inspected(details));
        }
    }

    fn update_state(&mut self, name: &str, state: &str, pid: i32) {
        let (who, known) = (format!("container:{name}"), &self.world.container.containers[name]);
        if (&*known.state, known.pid) == (state, pid) {
            return;
        }
        // A different PID means that the container has stopped, and possibly started again.
        let is_same_run = known.pid == pid;
        if known.pid > 0 && !is_same_run {
            self.report_container(name, ContainerEvent::State { state: "STOPPED".into(), pid: 0 });
            self.report_end(&who);
        }
        if pid > 0 {
            if !is_same_run {
                self.report_start(&who, "container", HOME, pid);
            }
            self.report_container(name, ContainerEvent::State { state: state.into(), pid });
        }
    }

    /// Reports a line of the log that `assets/real/lxc-attach` writes.
    fn report_attach(&mut self, line: &str) -> Option<()> {
        let [verb, pid, value] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        let pid = pid.parse().ok()?;
        let mut containers = self.world.container.containers.iter();
        let (name, event) = if verb == "start" {
            let arguments = String::from_utf8(BASE64_STANDARD.decode(value).ok()?).ok()?;
            let mut words = arguments.split_terminator('\0');
            let options: Vec<&str> = words.by_ref().take_while(|word| *word != "--").collect();
            let names = |word: &str, name: &str| {
                ["", "-n", "--name="].iter().any(|option| word.strip_prefix(option) == Some(name))
            };
            let (name, at) = containers.filter(|(_, it)| it.pid > 0).find_map(|(name, _)| {
                Some((name, options.iter().position(|word| names(word, name))?))
            })?;
            let command = options[at + 1..].iter().copied().chain(words).map(Into::into).collect();
            (name, ContainerEvent::Attached { pid, command })
        } else {
            let (name, _) = containers.find(|(_, it)| it.attached.contains_key(&pid))?;
            (name, ContainerEvent::Detached { pid, code: value.parse().ok()? })
        };
        self.report_container(&name.clone(), event);
        Some(())
    }
}

/// Returns the values of the lines that have the form `KEY SEPARATOR VALUE`.
fn values<'a>(text: &'a str, key: &'a str, separator: char) -> impl Iterator<Item = &'a str> {
    let pairs = text.lines().filter_map(move |line| line.split_once(separator));
    pairs.filter(move |(name, _)| name.trim() == key).map(|(_, value)| value.trim())
}

/// Returns the root, the configured mounts, and the volumes that the container mounted itself.
fn file_systems(
    found: &Container,
    rootfs: String,
    has_client: impl Fn(&str) -> bool,
) -> FileSystems {
    let bound_from = |target: &str| {
        values(&found.config, "lxc.mount.entry", '=').find_map(|entry| {
            let mut words = entry.split_whitespace();
            let (source, at) = (words.next()?, words.next()?);
            (at.trim_matches('/') == target.trim_matches('/')).then(|| source.trim_end_matches('/'))
        })
    };
    let mut all = FileSystems { rootfs, ..FileSystems::default() };
    for line in found.mounts.lines() {
        let [device, target, fstype, ..] = line.split(' ').collect::<Vec<_>>()[..] else {
            continue;
        };
        let (source, dead) = match bound_from(target) {
            Some(source) => (source, false),
            None if fstype == "fuse.glusterfs" => (device, !has_client(target)),
            None if target == "/" => {
                all.fstype = fstype.into();
                continue;
            }
            None => continue,
        };
        let (target, source, fstype) = (target.into(), source.into(), fstype.into());
        all.mounts.push(Mounted { target, source, fstype, dead });
    }
    all
}

fn details(found: &Container) -> Details {
    let namespace = |link: &str| Some((link.split_once(':')?.0.to_owned(), link.to_owned()));
    let process = |line: &str| {
        let (path, command) = line.split_once("/comm:")?;
        Some((path.rsplit('/').next()?.parse().ok()?, command.to_owned()))
    };
    let mut processes: Vec<(i32, String)> = found.processes.lines().filter_map(process).collect();
    processes.sort();
    processes.truncate(PROCESSES);
    Details {
        layers: Vec::new(),
        addresses: values(&found.info, "IP", ':').map(Into::into).collect(),
        namespaces: found.namespaces.lines().filter_map(namespace).collect(),
        processes,
    }
}
