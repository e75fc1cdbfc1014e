//! Events: the records from which the screen, the checks and the report learn what happened.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::disks::DiskContents;
use super::{Command, Name};
use crate::container::ContainerEvent;
use crate::volume::VolumeEvent::{Healed, SplitBrain};

/// The identity of an event: `who#n`, where `n` counts that reporter's events from 1. The id is
/// unique within a world.
pub type EventId = String;

/// One thing that happened, as its reporter saw it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// The position in the journal, starting at 1. It is 0 until the keeper has assigned it.
    #[serde(default)]
    pub seq: u64,
    pub id: EventId,
    /// The machine or process that the event happened to (`n1`, `keeper`, `server2/glusterd`).
    pub who: Name,
    /// Wall time in microseconds since the Unix epoch, by the reporter's clock.
    pub at: u64,
    /// The event or message that caused it, if one did.
    #[serde(default)]
    pub cause: Option<EventId>,
    pub what: What,
}

impl Event {
    /// Returns the time at which the event started. A shell command is reported when it finishes,
    /// so its start time is earlier than `at`.
    pub fn began(&self) -> u64 {
        if let What::Typed { began: began @ 1.., .. } = self.what { began } else { self.at }
    }
}

/// Everything that can happen in a world.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum What {
    /// The world was created. All its randomness derives from the seed.
    Opened { name: String, seed: u64 },
    /// The world was closed, cleanly or not, and is now reopening. Nothing is running, and messages
    /// in flight are lost.
    Closed,
    /// The processes that were running when the world closed have been restarted. The `lost` field
    /// gives the reason for each process that could not be restarted.
    Returned { lost: std::collections::BTreeMap<Name, String> },
    /// A command was requested.
    Command {
        /// The command in its text form, as `lab` would take it.
        text: String,
        /// The requester: `screen`, `lab`, `check` or `run`.
        by: String,
        #[serde(default)]
        refused: Option<String>,
    },
    /// A command line that was typed in the lab's shell has finished.
    Typed {
        line: String,
        /// The shell's working directory afterwards. It has the prefix `NAME:` if the line was
        /// typed in the container or on the server NAME.
        folder: String,
        status: i32,
        /// The first 4 kB of its output, without colours. Empty for a full-screen program.
        output: String,
        /// The start time, in microseconds since the epoch.
        #[serde(default)]
        began: u64,
    },
    /// The world's clocks were frozen, thawed or set to a new speed.
    Clock {
        /// 1 is the timing of the Raft paper; 0.1 is ten times slower.
        speed: f64,
        frozen: bool,
    },
    /// Something happened to a process.
    Process(Process),
    /// A line that a process wrote to its standard error.
    Output { line: String },
    /// Something happened on a link between two machines.
    Link(Link),
    /// A reporter dropped events because its queue was full.
    Lost { count: u64 },
    /// An event of a Raft node.
    Raft(crate::raft::RaftEvent),
    /// An event of a union mount.
    Union(crate::union::UnionEvent),
    /// An event of a volume.
    Volume(crate::volume::VolumeEvent),
    /// An event of a container.
    Container(ContainerEvent),
    /// The keeper found that the contents of a disk have changed.
    Disk(DiskContents),
    /// A safety rule of Raft was switched, or a safety property was violated.
    Safety(super::safety::SafetyEvent),
    /// The world runs on real machines. This is reported when the world opens, and again whenever a
    /// server stops or resumes answering.
    Real(RealMachines),
}

/// The state of the real machines on which a world runs.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RealMachines {
    /// True if the machines are reached with SSH, and false if they run on the user's computer.
    pub remote: bool,
    /// The servers that do not answer. Their state is unknown.
    pub unreachable: Vec<Name>,
}

impl What {
    /// Returns true if the event must survive a crash: process states, link rules, clock settings
    /// and typed commands.
    pub fn is_lasting(&self) -> bool {
        match self {
            Self::Opened { .. } | Self::Closed | Self::Returned { .. } | Self::Typed { .. } => true,
            Self::Clock { .. } | Self::Process(_) | Self::Safety(_) => true,
            Self::Command { .. } => self.renews(),
            Self::Link(link) => matches!(link, Link::Rule { .. }),
            Self::Container(happened) => matches!(happened, ContainerEvent::Room(_)),
            _ => false,
        }
    }

    /// Returns true if the event is a direct action of the user.
    pub fn is_act(&self) -> bool {
        matches!(self, Self::Typed { .. })
            || matches!(self, Self::Command { by, .. } if by == "screen")
    }

    /// Returns true if this resets the Raft nodes, which invalidates their known terms and
    /// messages.
    pub fn renews(&self) -> bool {
        matches!(self, Self::Command { text, refused: None, .. } if *text == Command::Renew.to_string())
    }

    /// Returns true for routine traffic: heartbeats, their replies and timer resets.
    pub fn is_pulse(&self) -> bool {
        match self {
            Self::Link(Link::Sent(message)) => message.kind.starts_with("AppendEntries"),
            Self::Link(Link::Delivered { .. }) => true,
            Self::Raft(happened) => matches!(happened, crate::raft::RaftEvent::Timer { .. }),
            _ => false,
        }
    }

    /// Returns true if the contents of a disk may have changed with this event.
    pub fn touches_disks(&self) -> bool {
        matches!(
            self,
            Self::Typed { .. }
                | Self::Process(_)
                | Self::Union(_)
                | Self::Volume(_)
                | Self::Container(_)
        )
    }
}

/// What can happen to a process of the world.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Process {
    Started {
        /// The kind of process: `node`, `mount`, `brick`, `glusterd`, `glustershd`, `client` or
        /// `container`.
        role: String,
        /// The machine that it runs on (`n1`, `server1`); empty for the world itself.
        machine: Name,
        pid: i32,
    },
    /// It was stopped with SIGSTOP.
    Paused,
    /// It was continued with SIGCONT.
    Resumed,
    Ended {
        /// For example `killed by SIGKILL` or `exited with 1`.
        how: String,
    },
    /// How to restart the process in its current state when the world reopens.
    Recipe(Recipe),
}

/// The command line that starts a process, and where to run it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Recipe {
    /// The machine, by its hostname.
    pub machine: Name,
    pub folder: String,
    /// The command and its arguments. The command either becomes the process or returns once the
    /// process is ready.
    pub words: Vec<String>,
}

/// What can happen on a link. A link is directed: `from` → `to`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    /// A message entered the link.
    Sent(Message),
    /// The message reached the other end.
    Delivered { id: EventId },
    /// The message was dropped.
    Dropped {
        id: EventId,
        /// `cut`, `loss`, `asked`, `receiver down`.
        why: String,
    },
    /// The message is held until it is delivered manually.
    Held { id: EventId },
    /// The rule of a link changed.
    Rule { from: Name, to: Name, rule: LinkRule },
}

/// A message in flight between two machines, as the link switch sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub id: EventId,
    pub from: Name,
    pub to: Name,
    /// The message's name in its protocol: `AppendEntries`, `RequestVote`.
    pub kind: String,
    /// A short summary of its main arguments: `term 3, prevLogIndex 7`.
    pub note: String,
}

/// The faults of a directed link. The default delivers every message immediately.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkRule {
    /// Drops every message silently, without resetting the connection.
    pub cut: bool,
    /// Holds messages until they are delivered manually.
    pub held: bool,
    /// The delay of each message, in milliseconds of wall time.
    pub delay_ms: u64,
    /// Percentage of messages that are lost, 0–100.
    pub loss: u8,
    /// Percentage of messages that arrive twice, 0–100.
    pub dup: u8,
}

impl LinkRule {
    /// Returns true if the link has no fault.
    pub fn is_clear(&self) -> bool {
        *self == Self::default()
    }
}

/// Filters out the events that were caused by reopening a world, because the user did not cause
/// them. Heal and split-brain events are kept, because they are new information even if they happen
/// while the world reopens.
pub fn lived<E: AsRef<Event>>(events: &[E]) -> impl Iterator<Item = &E> {
    let (mut is_away, mut is_back) = (false, false);
    events.iter().filter(move |event| {
        let what = &event.as_ref().what;
        match what {
            What::Closed => (is_away, is_back) = (true, true),
            What::Returned { .. } => is_away = false,
            // Until the user's next command, the lab may freeze time to restore the previous
            // leader.
            What::Command { by, .. } if by != "check" => is_back = false,
            _ => {}
        }
        match what {
            What::Volume(Healed { .. } | SplitBrain { .. }) => true,
            What::Clock { .. } => !(is_away || is_back),
            _ => !is_away,
        }
    })
}

/// Inserts an item in time order and keeps at most `most` items. Processes report over separate
/// connections, so an effect can arrive before its cause. Sorting by time fixes this, because all
/// processes use the same clock.
pub(super) fn in_time<T>(queue: &mut VecDeque<T>, item: T, most: usize, at: impl Fn(&T) -> u64) {
    if queue.len() == most {
        queue.pop_front();
    }
    let place =
        queue.iter().rposition(|other| at(other) <= at(&item)).map_or(0, |before| before + 1);
    queue.insert(place, item);
}
