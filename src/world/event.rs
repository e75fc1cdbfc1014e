//! What happened: the one unit of information in the program.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::disks::DiskContents;
use super::{Command, Name};
use crate::container::ContainerEvent;
use crate::volume::VolumeEvent::{Healed, SplitBrain};

/// The identity of an event: `who#n`, where `n` counts that reporter's events from 1. Unique within a world.
pub type EventId = String;

/// One thing that happened, as its reporter saw it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// Position in the journal, from 1; given by the keeper. 0 before the keeper has seen it.
    #[serde(default)]
    pub seq: u64,
    pub id: EventId,
    /// The machine or process that it happened to (`n1`, `keeper`, `server2/glusterd`).
    pub who: Name,
    /// Wall time in microseconds since the Unix epoch, by the reporter's clock.
    pub at: u64,
    /// The event or message that caused it, if one did.
    #[serde(default)]
    pub cause: Option<EventId>,
    pub what: What,
}

impl Event {
    /// When it happened; a line of the shell is known when it has ended, and counts from when it began.
    pub fn began(&self) -> u64 {
        if let What::Typed { began: began @ 1.., .. } = self.what { began } else { self.at }
    }
}

/// Everything that can happen in a world.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum What {
    /// The world is new; from the seed comes everything that is random in it.
    Opened { name: String, seed: u64 },
    /// The world was closed, in whatever way; it goes on now. Nothing runs, and messages on their way are lost.
    Closed,
    /// What ran when the world was closed runs again, but for these: process → why not.
    Returned { lost: std::collections::BTreeMap<Name, String> },
    /// Somebody asked for a command.
    Command {
        /// The command in its text form, as `lab` would take it.
        text: String,
        /// Who asked: `screen`, `lab`, `check`, `run`.
        by: String,
        #[serde(default)]
        refused: Option<String>,
    },
    /// A line was typed in the lab's shell, and has ended.
    Typed {
        line: String,
        /// The folder in which the shell stood afterwards; behind `web:`, if it was typed in another, in the container or on the server web.
        folder: String,
        status: i32,
        /// The first 4 kB of what came of it, without colours; nothing of a program that took the whole screen.
        output: String,
        /// When it began, wall time in microseconds.
        #[serde(default)]
        began: u64,
    },
    /// The speed of the world's clocks, or its freeze, was set.
    Clock {
        /// 1 is the paper's time; 0.1 is ten times slower.
        speed: f64,
        frozen: bool,
    },
    /// Something happened to a process.
    Process(Process),
    /// A line that a process wrote to its standard error.
    Output { line: String },
    /// Something happened on a link between two machines.
    Link(Link),
    /// Events that a reporter had to leave out because it must never wait.
    Lost { count: u64 },
    /// In the Raft part.
    Raft(crate::raft::RaftEvent),
    /// In a union mount.
    Union(crate::union::UnionEvent),
    /// In a replicated volume.
    Volume(crate::volume::VolumeEvent),
    /// In a container.
    Container(ContainerEvent),
    /// Something lies on a disk otherwise than before, as the keeper read it.
    Disk(DiskContents),
}

impl What {
    /// Whether a world that is closed without a warning must know of it: what runs and how, the rules of links and clocks, and
    /// what a person did, with all that came of it.
    pub fn is_lasting(&self) -> bool {
        match self {
            Self::Opened { .. } | Self::Closed | Self::Returned { .. } | Self::Typed { .. } => true,
            Self::Clock { .. } | Self::Process(_) => true,
            Self::Link(link) => matches!(link, Link::Rule { .. }),
            Self::Container(happened) => matches!(happened, ContainerEvent::Room(_)),
            _ => false,
        }
    }

    /// Whether a person did it.
    pub fn is_act(&self) -> bool {
        matches!(self, Self::Typed { .. })
            || matches!(self, Self::Command { by, .. } if by == "screen")
    }

    /// Whether the nodes began anew with it: what was known of their terms and messages no longer counts.
    pub fn renews(&self) -> bool {
        matches!(self, Self::Command { text, refused: None, .. } if *text == Command::Renew.to_string())
    }

    /// Whether it only says that the nodes live: heartbeats, what is answered to them, timers that begin anew.
    pub fn is_pulse(&self) -> bool {
        match self {
            Self::Link(Link::Sent(message)) => message.kind.starts_with("AppendEntries"),
            Self::Link(Link::Delivered { .. }) => true,
            Self::Raft(happened) => matches!(happened, crate::raft::RaftEvent::Timer { .. }),
            _ => false,
        }
    }

    /// Whether something may lie on a disk otherwise after it.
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
        /// What it is: `node`, `mount`, `brick`, `glusterd`, `glustershd`, `client`, `container`.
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
        /// In words: `killed by SIGKILL`, `exited with 1`.
        how: String,
    },
    /// How it is begun anew as it is now, should the world be closed.
    Recipe(Recipe),
}

/// By which words a process is begun, and where.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Recipe {
    /// The machine, by its hostname.
    pub machine: Name,
    pub folder: String,
    /// The command and its arguments. It returns when the process answers, or is the process itself.
    pub words: Vec<String>,
}

/// What can happen on a link. A link is directed: `from` → `to`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    /// A message entered the link.
    Sent(Message),
    /// It reached the other end.
    Delivered { id: EventId },
    /// It was lost on the way.
    Dropped {
        id: EventId,
        /// `cut`, `loss`, `asked`, `receiver down`.
        why: String,
    },
    /// It waits on a held link until it is delivered by hand.
    Held { id: EventId },
    /// The rule of a link changed.
    Rule { from: Name, to: Name, rule: LinkRule },
}

/// A message on its way between two machines, as far as the link knows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub id: EventId,
    pub from: Name,
    pub to: Name,
    /// The message's name in its protocol: `AppendEntries`, `RequestVote`.
    pub kind: String,
    /// Its telling arguments, short: `term 3, prevLogIndex 7`.
    pub note: String,
}

/// How a directed link treats what is sent over it. The default lets everything through at once.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkRule {
    /// Nothing passes; silence, not a reset.
    pub cut: bool,
    /// Messages wait until they are delivered by hand.
    pub held: bool,
    /// Each message takes this long, in milliseconds of the wall clock.
    pub delay_ms: u64,
    /// Percentage of messages that are lost, 0–100.
    pub loss: u8,
    /// Percentage of messages that arrive twice, 0–100.
    pub dup: u8,
}

impl LinkRule {
    /// Whether the link does anything but pass messages on.
    pub fn is_clear(&self) -> bool {
        *self == Self::default()
    }
}

/// What happened, without what a world that was left did by itself to be as it was: that is nobody's doing. Copies that are
/// healed meanwhile were not before.
pub fn lived<E: AsRef<Event>>(events: &[E]) -> impl Iterator<Item = &E> {
    let (mut is_away, mut is_back) = (false, false);
    events.iter().filter(move |event| {
        let what = &event.as_ref().what;
        match what {
            What::Closed => (is_away, is_back) = (true, true),
            What::Returned { .. } => is_away = false,
            // Before that the lab has who led lead again, for which time stands still.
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

/// Puts an item behind all that happened before it. Each process reports by its own line, so that an effect may be heard of
/// before its cause; but all tell the time by one clock.
pub(super) fn in_time<T>(queue: &mut VecDeque<T>, item: T, most: usize, at: impl Fn(&T) -> u64) {
    if queue.len() == most {
        queue.pop_front();
    }
    let place =
        queue.iter().rposition(|other| at(other) <= at(&item)).map_or(0, |before| before + 1);
    queue.insert(place, item);
}
