//! Derives events from successive surveys. This module does no I/O.
//!
//! Real GlusterFS does not announce a heal or a migration. Both are inferred from the bricks: a
//! copy that was out of date and is now good was healed, and a file that has changed its subvolume
//! during a rebalance was moved.

use std::collections::{BTreeMap, BTreeSet};

use super::survey::{Answers, Running, Survey};
use crate::volume::VolumeEvent;
use crate::volume::definition::{Status, Volume};
use crate::volume::xattr::Kind;
use crate::world::disks::{self, DiskContents};
use crate::world::event::{Process, Recipe};
use crate::world::volume::{Copies, Copy};
use crate::world::world_state::State;
use crate::world::{Event, Name, What, World};

/// The server that runs the student's shell, mounts and containers.
pub const HOME: &str = "server1";

/// A volume's name and a path in that volume.
type FileId = (String, String);

/// Everything that has been reported so far.
#[derive(Default)]
pub struct Tracker {
    /// The state that results from the reported events.
    pub world: World,
    /// The events that the caller has not taken yet.
    pub events: Vec<(Name, What)>,
    /// The last answers of each server's glusterd.
    pub answers: BTreeMap<Name, Answers>,
    /// The established connections, each as a mount and a brick.
    pub connections: BTreeSet<(Name, Name)>,
    /// The processes that `lab kill` has signalled. The exit status of other processes is unknown.
    pub killed: BTreeSet<Name>,
    /// The number of lines in the log of `lxc-attach` that have been reported.
    pub attached: usize,
    /// The bricks on which each file awaits a heal.
    unhealed: BTreeMap<FileId, BTreeSet<Name>>,
    /// The files whose split-brain has been reported.
    split: BTreeSet<FileId>,
    /// The subvolume that last had the only complete copy of each file.
    homes: BTreeMap<FileId, String>,
}

impl Tracker {
    pub fn report(&mut self, who: &str, what: What) {
        let (seq, id) = (self.world.seq + 1, String::new());
        self.world.apply(&Event {
            seq,
            id,
            who: who.into(),
            at: 0,
            cause: None,
            what: what.clone(),
        });
        self.events.push((who.into(), what));
    }

    pub fn report_disk(&mut self, contents: DiskContents) {
        if !self.world.has(&contents) {
            self.report("keeper", What::Disk(contents));
        }
    }

    /// Reports what has changed on the surveyed servers.
    pub fn update(&mut self, surveys: &BTreeMap<Name, Survey>) {
        for (server, survey) in surveys {
            if let Some(mut answers) = survey.answers.clone() {
                answers.volumes.iter_mut().for_each(|volume| survey.complete(volume));
                self.answers.insert(server.clone(), answers);
            }
        }
        self.update_volumes(surveys);
        for (server, survey) in surveys {
            self.update_processes(server, &survey.processes);
            self.update_pool(server, survey);
            for (path, files) in &survey.bricks {
                let brick = format!("{server}:{path}");
                if self.world.volume.of(&brick).is_some() {
                    self.report_disk(DiskContents::Brick { brick, files: files.clone() });
                }
            }
        }
        if let Some(home) = surveys.get(HOME) {
            self.report_disk(DiskContents::Mounts { volumes: disks::volumes(&home.mounts) });
            self.update_connections(home, surveys);
            self.update_containers(home);
        }
        let picture = self.world.volume.clone();
        for volume in picture.volumes.values() {
            for file in picture.copies(volume) {
                self.update_healing(volume, &file);
                self.update_home(volume, &file);
            }
        }
    }

    /// Reports the newest definition of each volume that a running glusterd knows.
    fn update_volumes(&mut self, surveys: &BTreeMap<Name, Survey>) {
        let runs = |server: &Name| {
            let is_glusterd = |process: &Running| process.role == "glusterd";
            surveys.get(server).is_some_and(|survey| survey.processes.iter().any(is_glusterd))
        };
        // A volume must not disappear just because no server that knows it is answering.
        let is_home_up = runs(&HOME.into());
        let answers = self.answers.iter().filter(|(server, _)| runs(server) || !is_home_up);
        let mut known: Vec<&Volume> = answers.flat_map(|(_, it)| &it.volumes).rev().collect();
        known.sort_by_key(|volume| volume.version);
        let newest: BTreeMap<String, Volume> =
            known.into_iter().map(|volume| (volume.name.clone(), volume.clone())).collect();
        let who = format!("{HOME}/glusterd");
        for (name, old) in self.world.volume.volumes.clone() {
            if newest.get(&name).is_none_or(|new| new.id != old.id) {
                self.unhealed.retain(|(volume, _), _| *volume != name);
                self.homes.retain(|(volume, _), _| *volume != name);
                self.split.retain(|(volume, _)| *volume != name);
                self.report(&who, What::Volume(VolumeEvent::Deleted { volume: name }));
            }
        }
        for (name, volume) in newest {
            let old = self.world.volume.volumes.get(&name).cloned();
            if old.as_ref() != Some(&volume) {
                old.iter().for_each(|old| self.expect_heals(old, &volume));
                self.report(&who, What::Volume(VolumeEvent::Volume(Box::new(volume))));
            }
        }
    }

    /// Notes that a new replica lacks every file. It may be filled before the next survey.
    fn expect_heals(&mut self, old: &Volume, new: &Volume) {
        let added = new.bricks.iter().filter(|brick| !old.bricks.iter().any(|it| it.is(brick)));
        let added: Vec<Name> = added.map(|brick| brick.name()).collect();
        if new.is_replicated() && new.set_count() == old.set_count() && !added.is_empty() {
            for file in self.world.volume.copies(old) {
                let id = (new.name.clone(), file.path.into());
                self.unhealed.entry(id).or_default().extend(added.clone());
            }
        }
    }

    fn update_processes(&mut self, server: &str, found: &[Running]) {
        // A mount's old process can outlive `umount`. The newest process gets the name.
        let found: BTreeMap<&Name, &Running> = found.iter().map(|it| (&it.name, it)).collect();
        for (name, known) in self.world.processes.clone() {
            let is_surveyed =
                known.machine == server && !["server", "container"].contains(&&*known.role);
            let is_gone = found.get(&name).is_none_or(|process| process.pid != known.pid);
            if is_surveyed && known.is_alive() && is_gone {
                self.report_end(&name);
            }
        }
        for (name, process) in found {
            if !self.world.processes.get(name).is_some_and(|known| known.is_alive()) {
                self.report_start(name, process.role, server, process.pid);
                let words = process.words.clone();
                let recipe = Recipe { machine: server.into(), folder: "/".into(), words };
                self.report(name, What::Process(Process::Recipe(recipe)));
            }
            if (self.world.processes[name].state == State::Paused) != process.is_paused {
                let change = if process.is_paused { Process::Paused } else { Process::Resumed };
                self.report(name, What::Process(change));
            }
        }
    }

    pub fn report_start(&mut self, name: &str, role: &str, machine: &str, pid: i32) {
        let (role, machine) = (role.into(), machine.into());
        self.report(name, What::Process(Process::Started { role, machine, pid }));
    }

    pub fn report_end(&mut self, name: &str) {
        let how = if self.killed.remove(name) { "killed by SIGKILL" } else { "ended" };
        self.report(name, What::Process(Process::Ended { how: how.into() }));
    }

    /// Reports a server's peers and its progress in each task.
    fn update_pool(&mut self, server: &str, survey: &Survey) {
        let who = format!("{server}/glusterd");
        if let Some(Answers { peers, .. }) = &survey.answers
            && self.world.volume.pool.get(&who) != Some(peers)
        {
            self.report(&who, What::Volume(VolumeEvent::Pool { peers: peers.clone() }));
        }
        let tasks = self.world.volume.volumes.keys().filter_map(|volume| survey.task(volume));
        for progress in tasks.collect::<Vec<_>>() {
            let known = self.world.volume.tasks.get(&progress.volume).and_then(|it| it.get(&who));
            if known != Some(&progress) {
                self.report(&who, What::Volume(VolumeEvent::Task { progress }));
            }
        }
    }

    /// Reports which mounts are connected to which bricks, by matching the two ends of each socket.
    fn update_connections(&mut self, home: &Survey, surveys: &BTreeMap<Name, Survey>) {
        let mut found = self.connections.clone();
        found.retain(|(_, brick)| !surveys.contains_key(brick.split(':').next().unwrap_or("")));
        let clients = sockets_of(home, "client");
        for (brick, local, peer) in surveys.values().flat_map(|it| sockets_of(it, "brick")) {
            let mounts = clients.iter().filter(|(_, from, to)| (*from, *to) == (peer, local));
            found.extend(mounts.map(|(mount, ..)| ((*mount).clone(), brick.clone())));
        }
        let before = std::mem::replace(&mut self.connections, found.clone());
        for pair @ (mount, brick) in before.symmetric_difference(&found) {
            let volume = self.world.volume.of(brick).filter(|_| self.world.is_up(mount));
            let Some(volume) = volume.map(String::from) else { continue };
            let (brick, up) = (brick.clone(), found.contains(pair));
            self.report(mount, What::Volume(VolumeEvent::Connection { volume, brick, up }));
        }
    }

    /// Returns true if every brick of a started volume on `server` is running.
    pub fn has_bricks(&self, server: &str) -> bool {
        let started = self.world.volume.volumes.values().filter(|it| it.status == Status::Started);
        let mut bricks = started.flat_map(|it| &it.bricks).filter(|brick| brick.host == server);
        bricks.all(|brick| self.world.is_up(&brick.name()))
    }

    /// Returns true if every brick of a started volume on `server` is connected to the volume's
    /// mounts.
    pub fn is_serving(&self, server: &str) -> bool {
        let world = &self.world;
        world.volume.volumes.values().filter(|it| it.status == Status::Started).all(|volume| {
            let mounts = world.volume.mounts.iter().filter(|(_, name)| *name == volume.name);
            let mounts = mounts.map(|(at, _)| format!("mount:{at}")).filter(|it| world.is_up(it));
            volume.bricks.iter().filter(|brick| brick.host == server).all(|brick| {
                let is_connected = |mount| self.connections.contains(&(mount, brick.name()));
                mounts.clone().all(is_connected)
            })
        })
    }

    fn update_healing(&mut self, volume: &Volume, file: &Copies<'_>) {
        let id = (volume.name.clone(), file.path.to_owned());
        let kind = if file.folder { Kind::Entry } else { Kind::Data };
        let copies = || volume.bricks.iter().zip(file.copies.iter().copied());
        let mut unhealed = self.unhealed.remove(&id).unwrap_or_default();
        let (mut healed, mut source, mut is_split_visible) = (Vec::new(), None, true);
        for (brick, copy) in copies() {
            let is_up = self.world.is_up(&brick.name());
            match copy {
                // A running brick can lack a file just because the file is being created.
                Copy::Missing if is_up => {}
                Copy::Missing | Copy::Old | Copy::Split => drop(unhealed.insert(brick.name())),
                Copy::Good(_) if is_up && unhealed.remove(&brick.name()) => {
                    healed.push(brick.name());
                }
                Copy::Good(bytes) => source = source.or(Some((brick, bytes))),
                _ => {}
            }
            is_split_visible &= is_up || copy != Copy::Split;
        }
        if !unhealed.is_empty() {
            self.unhealed.insert(id.clone(), unhealed);
        }
        let (name, path) = id.clone();
        if let Some((brick, _)) = copies().find(|(_, copy)| *copy == Copy::Split) {
            // GlusterFS can detect a split-brain only when it reaches all the copies.
            if is_split_visible && self.split.insert(id) {
                let event = VolumeEvent::SplitBrain { volume: name, path, kind };
                self.report(&format!("{}/glustershd", brick.host), What::Volume(event));
            }
            return;
        }
        self.split.remove(&id);
        if let Some((from, bytes)) = source.filter(|_| !healed.is_empty()) {
            let (who, from) = (format!("{}/glustershd", from.host), from.name());
            let event = VolumeEvent::Healed { volume: name, path, kind, from, to: healed, bytes };
            self.report(&who, What::Volume(event));
        }
    }

    fn update_home(&mut self, volume: &Volume, file: &Copies<'_>) {
        let sets = file.copies.chunks(volume.replica.max(1)).enumerate();
        let size = |copy: &Copy| if let Copy::Good(bytes) = copy { Some(*bytes) } else { None };
        let homes = sets.filter_map(|(set, copies)| Some((set, copies.iter().find_map(size)?)));
        let ([(set, bytes)], false) = (&homes.collect::<Vec<_>>()[..], file.folder) else { return };
        let (name, path) = (volume.name.clone(), file.path.to_owned());
        let to = volume.subvolume_name(*set);
        let from = self.homes.insert((name.clone(), path.clone()), to.clone());
        let has_task = self.world.volume.tasks.contains_key(&name);
        if let Some(from) = from.filter(|from| *from != to && has_task) {
            let event = VolumeEvent::Moved { volume: name, path, from, to, bytes: *bytes };
            self.report("rebalance", What::Volume(event));
        }
    }
}

/// Returns the sockets of the processes with this role: the process, its address and its peer's.
fn sockets_of<'a>(survey: &'a Survey, role: &str) -> Vec<(&'a Name, &'a String, &'a String)> {
    let owner = |pid: i32| survey.processes.iter().find(|it| it.pid == pid && it.role == role);
    let sockets = survey.sockets.iter();
    sockets.filter_map(|(pid, local, peer)| Some((&owner(*pid)?.name, local, peer))).collect()
}
