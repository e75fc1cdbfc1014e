//! The state of a world, computed from its events.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::disks::DiskContents;
use super::event::{self, LinkRule, Message, Recipe, in_time};
use super::safety::Safety;
use super::storage_era::{self, Storage, StorageEra};
use super::{Event, Name, What, container, raft, union, volume};
use crate::container::ContainerEvent;
use crate::volume::VolumeEvent;
use crate::volume::definition::{Brick, Status};

/// The number of recent events that the state keeps.
pub const RECENT: usize = 1000;
/// The time within which every process notices that another has exited, in microseconds.
const NOTICED: u64 = 1_000_000;
/// The time that a closing world may take to end its processes one by one, in microseconds.
const ENDING: u64 = 300_000;
/// Returns the latency of a fault-free link at this speed, in microseconds of wall time. In slow
/// motion the latency is long enough for a message to be seen, and it differs between machines so
/// that replies arrive one at a time.
pub fn flight(speed: f64, from: &str, to: &str) -> u64 {
    let far = from.bytes().chain(to.bytes()).map(u64::from).sum::<u64>() % 5;
    if speed < 1.0 { ((6_000 + 2_000 * far) as f64 / speed.max(1e-6)) as u64 } else { 0 }
}

/// Everything that is known about a world at one moment. It is a pure function of the events: two
/// worlds that have applied the same events are equal.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct World {
    pub name: String,
    /// The seed of all randomness in the world.
    pub seed: u64,
    /// The `seq` of the last applied event.
    pub seq: u64,
    /// Wall time of the last event, microseconds since the epoch.
    pub at: u64,
    /// The wall time at which the world was opened.
    pub began: u64,
    /// The speed of the clocks; 1 is the timing of the Raft paper.
    pub speed: f64,
    /// True if clocks and links are stopped.
    pub frozen: bool,
    /// Every named process that has run in this world.
    pub processes: BTreeMap<Name, Process>,
    /// The last working directory of the lab's shell.
    pub folder: String,
    /// The processes that could not be restarted when the world last reopened, each with the
    /// reason.
    pub lost: BTreeMap<Name, String>,
    /// The processes and containers at the time the world was closed. This is `Some` until they are
    /// restored.
    pub left: Option<Left>,
    /// The link rules and the messages in flight.
    pub links: Links,
    /// The last line that each process wrote to standard error.
    #[serde(rename = "last_output")]
    pub output: BTreeMap<Name, String>,
    /// The most recent events in time order, newest last, without process output and request
    /// traces.
    pub recent: VecDeque<Event>,
    pub raft: raft::Picture,
    pub union: union::Picture,
    /// The replicated volumes.
    pub volume: volume::Picture,
    pub container: container::Picture,
    /// The history of the storage timeline, oldest first.
    pub storage: Vec<StorageEra>,
    pub safety: Safety,
    /// The real machines on which the world runs. `None` if it runs Terrarium's own engines.
    pub real: Option<event::RealMachines>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    pub role: String,
    pub machine: Name,
    /// The process's PID inside the world, or its last PID if it has exited.
    pub pid: i32,
    pub state: State,
    pub starts: u32,
    /// The `seq` of the event in which the process last started.
    #[serde(default)]
    pub since: u64,
    /// How to restart the process, if the process has reported that.
    #[serde(default)]
    pub recipe: Option<Recipe>,
}

/// The processes and containers of a world at the time it was closed.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Left {
    pub processes: BTreeMap<Name, Process>,
    pub containers: BTreeMap<Name, container::Container>,
}

/// The run state of a process.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    Running,
    /// It is stopped by SIGSTOP.
    Paused,
    /// It has exited. The text says how.
    Ended(String),
}

impl Process {
    /// Returns true if the process exists, even if it is paused.
    pub fn is_alive(&self) -> bool {
        !matches!(self.state, State::Ended(_))
    }
}

/// The links between machines.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Links {
    /// The links that have a fault, as (from, to, rule).
    pub rules: Vec<(Name, Name, LinkRule)>,
    /// The messages in flight, oldest first.
    pub flying: Vec<Flying>,
    /// Activity over time since the world was opened: messages, or storage operations.
    #[serde(default)]
    pub tally: Tally,
}

/// A histogram of activity over time. Its buckets widen as time passes, so their number is bounded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    /// The start of the first bucket, in microseconds since the epoch.
    pub from: u64,
    pub long: u64,
    /// The count of each bucket.
    pub counts: Vec<u32>,
}

impl Default for Tally {
    fn default() -> Self {
        Self { from: 0, long: 250_000, counts: Vec::new() }
    }
}

impl Tally {
    /// The maximum number of buckets.
    const MOST: u64 = 512;

    fn add(&mut self, at: u64) {
        if self.counts.is_empty() {
            self.from = at;
        }
        // The state may come from a moment file, so its values cannot be trusted.
        self.long = self.long.max(1);
        while at.saturating_sub(self.from) / self.long >= Self::MOST {
            self.counts = self
                .counts
                .chunks(2)
                .map(|pair| pair.iter().fold(0, |sum, n| n.saturating_add(sum)))
                .collect();
            self.long = self.long.saturating_mul(2);
        }
        let i = usize::try_from(at.saturating_sub(self.from) / self.long).unwrap_or(0);
        self.counts.resize(self.counts.len().max(i + 1), 0);
        self.counts[i] = self.counts[i].saturating_add(1);
    }

    /// Returns the highest count among the buckets in this time range.
    pub fn most(&self, time: Range<u64>) -> u32 {
        let index =
            |at: u64| usize::try_from(at.saturating_sub(self.from) / self.long.max(1)).unwrap_or(0);
        let last =
            if time.end < self.from { 0 } else { self.counts.len().min(index(time.end) + 1) };
        self.counts
            .get(index(time.start)..last)
            .and_then(|counts| counts.iter().max())
            .copied()
            .unwrap_or(0)
    }
}

/// A message in flight.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flying {
    pub message: Message,
    /// Wall time at which it was sent, microseconds since the epoch.
    pub since: u64,
    /// True if it is waiting for manual delivery.
    pub held: bool,
}

impl Links {
    pub fn rule(&self, from: &str, to: &str) -> LinkRule {
        self.rules
            .iter()
            .find(|(f, t, _)| f == from && t == to)
            .map(|(_, _, r)| r.clone())
            .unwrap_or_default()
    }

    /// Forgets the messages that `who` has in flight, because no delivery will be reported for
    /// them.
    fn lose(&mut self, who: &str) {
        self.flying.retain(|flying| flying.held || flying.message.from != who);
    }

    fn apply(&mut self, at: u64, link: &event::Link) {
        use event::Link::{Delivered, Dropped, Held, Rule, Sent};
        match link {
            Sent(message) => {
                self.tally.add(at);
                self.flying.push(Flying { message: message.clone(), since: at, held: false });
            }
            Delivered { id } | Dropped { id, .. } => self.flying.retain(|f| f.message.id != *id),
            Held { id } => {
                self.flying.iter_mut().filter(|f| f.message.id == *id).for_each(|f| f.held = true)
            }
            Rule { from, to, rule } => {
                self.rules.retain(|(f, t, _)| (f, t) != (from, to));
                if !rule.is_clear() {
                    self.rules.push((from.clone(), to.clone(), rule.clone()));
                }
            }
        }
    }
}

impl World {
    /// Returns true if the Raft node exists and is not paused.
    pub fn runs(&self, node: &str) -> bool {
        let paused = self.processes.get(node).is_some_and(|process| process.state == State::Paused);
        !paused && self.raft.nodes.get(node).is_some_and(|node| node.alive)
    }

    /// Returns true if the message's recipient is alive.
    pub fn may_arrive(&self, message: &Message) -> bool {
        self.raft.nodes.get(&message.to).is_none_or(|node| node.alive)
    }

    /// Returns true if the process is running and not paused.
    pub fn is_up(&self, process: &str) -> bool {
        self.processes.get(process).is_some_and(|process| process.state == State::Running)
    }

    /// Returns the real servers that do not answer.
    pub(crate) fn unreachable(&self) -> &[Name] {
        self.real.as_ref().map_or(&[], |machines| &machines.unreachable)
    }

    /// Returns true if both states would be drawn the same, apart from messages in flight.
    pub fn looks_like(&self, other: &Self) -> bool {
        (&self.union, &self.volume, &self.container)
            == (&other.union, &other.volume, &other.container)
            && self.links.rules == other.links.rules
            && self.raft.glance() == other.raft.glance()
    }

    /// Applies one event.
    pub fn apply(&mut self, event: &Event) {
        let Event { who, at, what, .. } = event;
        self.seq = event.seq.max(self.seq);
        // The time of closing is unknown, so assume that it was just after the last event.
        if *what != What::Closed {
            self.at = (*at).max(self.at);
        }
        // Storage messages are not traced, so count storage events as activity instead.
        if matches!(what, What::Union(_) | What::Volume(_) | What::Container(_)) {
            self.links.tally.add(*at);
        }
        match what {
            What::Opened { name, seed } => {
                let (name, began) = (name.clone(), self.at);
                *self = Self {
                    name,
                    seed: *seed,
                    speed: 1.0,
                    seq: self.seq,
                    at: self.at,
                    began,
                    ..Self::default()
                }
            }
            What::Closed => self.closed(),
            What::Returned { lost } => (self.lost, self.left) = (lost.clone(), None),
            what if what.renews() => (self.raft.eras, self.safety) = Default::default(),
            What::Safety(happening) => self.safety.apply(happening),
            What::Command { .. } => {}
            What::Real(machines) => self.real = Some(machines.clone()),
            What::Typed { folder, .. } if folder.starts_with('/') => self.folder.clone_from(folder),
            What::Typed { .. } => {}
            What::Clock { speed, frozen } => (self.speed, self.frozen) = (*speed, *frozen),
            What::Process(process) => self.process(who, process),
            What::Output { line } => {
                self.output.insert(who.clone(), line.clone());
                return;
            }
            What::Link(link) => self.links.apply(*at, link),
            // The dropped events may have included deliveries of this reporter's messages.
            What::Lost { .. } => self.links.lose(who),
            What::Raft(happening) => self.raft.apply(who, *at, happening),
            What::Union(happening) => self.union.apply(who, *at, happening),
            What::Volume(happening) => {
                self.volume.apply(who, *at, happening);
                if matches!(happening, VolumeEvent::Step { .. }) {
                    return;
                }
            }
            What::Container(happening) => {
                // A rebooted container keeps its process but has new mounts.
                let starts =
                    matches!(happening, ContainerEvent::State { state, .. } if state == "RUNNING");
                self.processes
                    .get_mut(who)
                    .filter(|_| starts)
                    .into_iter()
                    .for_each(|one| one.since = event.seq);
                self.container.apply(who, happening);
            }
            What::Disk(contents) => {
                self.found(contents);
                return self.note_storage(what);
            }
        }
        self.note_storage(what);
        let event = Event { at: self.noticed(event), ..event.clone() };
        in_time(&mut self.recent, event, RECENT, |event| event.at);
    }

    /// Extends the storage timeline after an event that may have changed storage.
    fn note_storage(&mut self, what: &What) {
        let (of, behind) = match (self.volume.latest(), what) {
            (
                Some(volume),
                What::Process(_) | What::Volume(_) | What::Disk(DiskContents::Brick { .. }),
            ) => {
                let (replicated, name) = (volume.is_replicated(), volume.name.clone());
                let all = if replicated { volume.replica } else { volume.bricks.len() };
                let up =
                    |set: &[Brick]| set.iter().filter(|brick| self.is_up(&brick.name())).count();
                let up = volume.bricks.chunks(all.max(1)).map(up).min().unwrap_or(0);
                let is_started = volume.status == Status::Started;
                let of = if is_started {
                    Storage::Volume { name, up, all, replicated }
                } else {
                    Storage::Nothing
                };
                (of, self.volume.copies(volume).iter().filter(|file| file.is_behind()).count())
            }
            (None, What::Union(_) | What::Volume(_)) => {
                let mount = self.union.mounts.values().max_by_key(|mount| mount.at);
                let branches = |mount: &union::Mount| {
                    mount
                        .branches
                        .iter()
                        .map(|branch| (branch.path.clone(), branch.permission.clone()))
                        .collect()
                };
                (mount.map_or(Storage::Nothing, |mount| Storage::Union(branches(mount))), 0)
            }
            _ => return,
        };
        storage_era::note(&mut self.storage, self.at, of, behind);
    }

    fn found(&mut self, contents: &DiskContents) {
        match contents {
            DiskContents::Brick { brick, files } => self.volume.found(brick, files),
            DiskContents::Union { at, names } => {
                self.union
                    .mounts
                    .get_mut(at)
                    .into_iter()
                    .for_each(|mount| mount.names.clone_from(names));
            }
            DiskContents::Mounts { volumes } => self.volume.mounts.clone_from(volumes),
            DiskContents::Containers { names } => self.container.found(names),
            DiskContents::Own { container, wrote } => {
                self.container
                    .containers
                    .get_mut(container)
                    .into_iter()
                    .for_each(|c| c.wrote = Some(wrote.clone()));
            }
        }
    }

    /// Returns true if the state already has these disk contents.
    pub fn has(&self, contents: &DiskContents) -> bool {
        match contents {
            DiskContents::Brick { brick, files } => self.volume.files.get(brick) == Some(files),
            DiskContents::Union { at, names } => {
                self.union.mounts.get(at).is_none_or(|mount| mount.names == *names)
            }
            DiskContents::Mounts { volumes } => self.volume.mounts == *volumes,
            DiskContents::Containers { names } => self.container.has(names),
            DiskContents::Own { container, wrote } => self
                .container
                .containers
                .get(container)
                .is_none_or(|c| c.wrote.as_ref() == Some(wrote)),
        }
    }

    /// Returns the timestamp that determines an event's position in time order. A peer can notice
    /// that a process has exited slightly before the keeper does, but the exit must still come
    /// first.
    fn noticed(&self, event: &Event) -> u64 {
        let now = self
            .recent
            .iter()
            .rev()
            .take_while(|other| other.at.saturating_add(NOTICED) > event.at);
        let lost = |what: &What, name: &str| match what {
            What::Volume(VolumeEvent::Connection { brick, up: false, .. }) => brick == name,
            _ => false,
        };
        let ended = |what: &What| matches!(what, What::Process(event::Process::Ended { .. }));
        now.fold(event.at, |at, other| match () {
            () if ended(&other.what) && lost(&event.what, &other.who) => at.max(other.at),
            () if ended(&event.what) && lost(&other.what, &event.who) => {
                at.min(other.at.saturating_sub(1))
            }
            () => at,
        })
    }

    /// Returns true if heartbeats and timers are too fast to follow individually.
    pub fn is_fast(&self) -> bool {
        self.speed > 0.15 && !self.frozen
    }

    /// Returns the latency from one machine to another, in microseconds of wall time.
    pub fn flight_us(&self, from: &str, to: &str) -> u64 {
        flight(self.speed, from, to) + self.links.rule(from, to).delay_ms * 1000
    }

    /// Discards all processes and volatile state. Logs, volume definitions and link rules are kept.
    fn closed(&mut self) {
        // If the world closed again while it was reopening, keep the state from the earlier
        // closing.
        self.left = self.left.take().or_else(|| Some(self.as_left()));
        for (name, process) in self.processes.iter_mut().filter(|(_, process)| process.is_alive()) {
            process.state = State::Ended("the world was closed".into());
            self.raft.ended(name, self.at);
        }
        self.links.flying.clear();
        self.union.mounts.clear();
        (self.volume.pool, self.volume.mounts) = Default::default();
        self.container.closed();
    }

    /// Returns the state to restore. A process that exited just before the world closed is assumed
    /// to have ended with the world, unless the user typed `kill`. Containers report their own
    /// stop.
    fn as_left(&self) -> Left {
        let mut processes = self.processes.clone();
        let last = self.recent.back().map_or(0, |event| event.at);
        let moment = || self.recent.iter().rev().take_while(|event| event.at + ENDING > last);
        let was_killed = moment()
            .any(|event| matches!(&event.what, What::Typed { line, .. } if line.contains("kill")));
        for event in moment().filter(|_| !was_killed) {
            let of_itself = matches!(event.what, What::Process(event::Process::Ended { .. }))
                && event.cause.is_none();
            let ended = processes
                .get_mut(&event.who)
                .filter(|process| of_itself && !process.is_alive() && process.role != "container");
            ended.into_iter().for_each(|process| process.state = State::Running);
        }
        // A mount whose process was killed still exists, but is disconnected.
        let is_there = |name: &str| {
            self.volume.mounts.iter().any(|(at, _)| name.strip_prefix("mount:") == Some(at))
        };
        processes.retain(|name, process| {
            process.role != "client" || process.is_alive() || is_there(name)
        });
        Left { processes, containers: self.container.containers.clone() }
    }

    /// Returns true if every running glusterd is connected to all of its running peers.
    pub fn is_acquainted(&self) -> bool {
        let runs = |name: &str| self.processes.get(name).is_some_and(Process::is_alive);
        let managers = self
            .processes
            .iter()
            .filter(|(_, process)| process.role == "glusterd" && process.is_alive());
        let mut pools = managers.map(|(name, _)| self.volume.pool.get(name));
        let known = |(peer, up): &(Name, bool)| *up || !runs(&format!("{peer}/glusterd"));
        pools.all(|pool| pool.is_some_and(|peers| peers.iter().all(known)))
    }

    fn process(&mut self, who: &Name, happening: &event::Process) {
        use event::Process::{Ended, Paused, Recipe, Resumed, Started};
        if let Started { role, machine, pid } = happening {
            let starts = self.processes.get(who).map_or(0, |p| p.starts) + 1;
            let (role, machine, state) = (role.clone(), machine.clone(), State::Running);
            let process =
                Process { role, machine, pid: *pid, state, starts, since: self.seq, recipe: None };
            self.processes.insert(who.clone(), process);
            self.lost.remove(who);
        } else if let Some(process) = self.processes.get_mut(who) {
            match happening {
                Paused => process.state = State::Paused,
                Ended { how } => process.state = State::Ended(how.clone()),
                Recipe(recipe) => process.recipe = Some(recipe.clone()),
                Started { .. } | Resumed => process.state = State::Running,
            }
        }
        if matches!(happening, Ended { .. }) {
            self.raft.ended(who, self.at);
            // At full speed a node reports the delivery of its own messages. This node has exited,
            // so those reports will never come.
            if self.is_fast() {
                self.links.lose(who);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{ContainerEvent, DiskContents, Event, Tally, What, World};
    use crate::volume::VolumeEvent;
    use crate::world::event::Process;

    /// A mount can report a brick's exit before the keeper does. The exit is ordered first anyway.
    #[test]
    fn an_exit_is_ordered_before_its_effects() {
        let event = |who: &str, at, what| Event {
            seq: 0,
            id: String::new(),
            who: who.into(),
            at,
            cause: None,
            what,
        };
        let (volume, brick) = ("gv0".into(), "server2:/b".into());
        let lost = event(
            "mount:/mnt",
            100,
            What::Volume(VolumeEvent::Connection { volume, brick, up: false }),
        );
        let ended = event(
            "server2:/b",
            130,
            What::Process(Process::Ended { how: "killed by SIGKILL".into() }),
        );
        for order in [[&lost, &ended], [&ended, &lost]] {
            let mut world = World::default();
            order.into_iter().for_each(|event| world.apply(event));
            assert_eq!(
                world.recent.iter().map(|e| e.who.as_str()).collect::<Vec<_>>(),
                ["server2:/b", "mount:/mnt"]
            );
        }
    }

    /// Processes that were running at closing are remembered until they are restored, even if the
    /// world closes again while reopening or its processes exit one by one. Processes that exited
    /// earlier, or were killed by a command, stay dead. Existing mounts are remembered.
    #[test]
    fn running_processes_are_remembered_until_restored() {
        let mut world = World::default();
        let mut tell = |who: &str, at, cause: Option<&str>, what| {
            let (who, cause) = (who.into(), cause.map(Into::into));
            world.apply(&Event { seq: at, id: String::new(), who, at, cause, what });
            world.clone()
        };
        let ended = || What::Process(Process::Ended { how: "ended".into() });
        for who in ["runs", "ended", "killed", "early", "mount:/a", "mount:/b"] {
            let (role, machine) =
                (if who.contains(':') { "client" } else { "brick" }.into(), String::new());
            tell(who, 1, None, What::Process(Process::Started { role, machine, pid: 7 }));
        }
        let runs = What::Container(ContainerEvent::State { state: "RUNNING".into(), pid: 7 });
        assert_eq!(
            tell("runs", 2, None, runs).processes["runs"].since,
            2,
            "a container that reboots starts"
        );
        for who in ["mount:/a", "mount:/b"] {
            tell(who, 2, None, ended());
        }
        tell(
            "keeper",
            3,
            None,
            What::Disk(DiskContents::Mounts { volumes: vec![("/b".into(), "gv0".into())] }),
        );
        tell("early", 1_000_000, None, ended());
        tell("killed", 2_000_000, Some("keeper#1"), ended());
        let mut typed = tell("ended", 2_000_000, None, ended());
        let (line, folder, output) = ("kill -9 7".into(), "/".into(), String::new());
        for what in [What::Typed { line, folder, status: 0, output, began: 0 }, What::Closed] {
            typed.apply(&Event {
                seq: 0,
                id: String::new(),
                who: "shell".into(),
                at: 2_000_001,
                cause: None,
                what,
            });
        }
        assert!(
            !typed.left.unwrap().processes["ended"].is_alive(),
            "whoever types `kill` means it"
        );
        tell("keeper", 9_000_000, None, What::Closed);
        let left = tell("keeper", 9_000_001, None, What::Closed).left.unwrap().processes;
        let ran: Vec<_> =
            left.iter().filter(|(_, process)| process.is_alive()).map(|(name, _)| name).collect();
        assert_eq!(ran, ["ended", "runs"]);
        assert!(!left.contains_key("mount:/a") && left.contains_key("mount:/b"), "{left:?}");
        assert_eq!(
            tell("keeper", 9_000_002, None, What::Returned { lost: Default::default() }).left,
            None
        );
    }

    /// A long-running histogram stays bounded in size, loses no count, and still shows its busiest
    /// period.
    #[test]
    fn a_tally_grows_coarser() {
        let mut tally = Tally::default();
        (0..4000).for_each(|second| tally.add(second * 1_000_000));
        (0..9).for_each(|_| tally.add(3000 * 1_000_000));
        assert!(tally.counts.len() <= 512);
        assert_eq!(tally.counts.iter().sum::<u32>(), 4009);
        assert_eq!(tally.most(0..1), 8);
        assert_eq!(tally.most(2_999_000_000..3_001_000_000), 17);
    }
}
