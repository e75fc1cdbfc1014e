//! The past: every event since the watch began, in pieces that each begin with the whole picture, so that any moment can be
//! looked at again without folding more than a piece. The oldest pieces are forgotten.

use std::collections::VecDeque;
use std::mem::discriminant;
use std::sync::Arc;

use crate::raft::{RaftEvent, Role};
use crate::world::event::{Link, What};
use crate::world::{Event, World};

use super::events::decides;
use super::recent_traffic::Pulse;

/// Events of a piece at least, and how many pieces are kept.
const PIECE: usize = 500;
const PIECES: usize = 40;
/// What is decided so soon after another of its kind belongs to it, in microseconds.
const SERIES: u64 = 3_000_000;
/// How long a decision is told, in microseconds.
const DECIDED: u64 = 1_000_000;
/// So much later the disks are read, in microseconds.
const READ: u64 = 500_000;

/// What is remembered.
#[derive(Default)]
pub struct Past {
    pieces: VecDeque<(World, Vec<Arc<Event>>)>,
    /// Events of a piece, if more than usual.
    piece: usize,
    /// What decided something.
    turns: Vec<Arc<Event>>,
    /// The last event before the present step.
    step: u64,
}

/// One moment that is looked at.
pub struct Moment {
    /// Its last event.
    pub seq: u64,
    /// Its wall time, microseconds since the epoch.
    pub now: u64,
    /// The world as it was.
    pub world: World,
    /// The links and clocks as they were.
    pub pulse: Pulse,
}

/// How the past is played: wall times in microseconds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Play {
    /// When one began to.
    pub since: u64,
    /// From which moment on.
    pub from: u64,
    /// Up to which.
    pub until: u64,
    /// How often it was made twice as fast; below 0, half as fast.
    pub pace: i32,
    pub then: Then,
}

/// What comes behind what was played.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Then {
    /// It stands there.
    Stands,
    /// It is now again.
    IsNow,
    /// It runs until it has caught up.
    CatchesUp,
}

impl Play {
    /// The moment that is due at wall time `now`.
    pub fn now(&self, now: u64) -> u64 {
        let gone = now.saturating_sub(self.since);
        self.from + if self.pace < 0 { gone >> -self.pace } else { gone << self.pace }
    }
}

/// Whether a message was sent.
pub fn is_message(event: &Event) -> bool {
    matches!(event.what, What::Link(Link::Sent(_)))
}

/// Whether the same kind of thing happened soon after.
fn goes_on(one: &Event, other: &Event) -> bool {
    let same = match (&one.what, &other.what) {
        // Each node removes entries of its own.
        (What::Raft(RaftEvent::Truncated { .. }), _) => false,
        (
            What::Raft(RaftEvent::State { role: one, .. }),
            What::Raft(RaftEvent::State { role, .. }),
        ) => one == role,
        (What::Raft(one), What::Raft(other)) => discriminant(one) == discriminant(other),
        (one, other) => discriminant(one) == discriminant(other),
    };
    same && one.at + SERIES > other.at
}

impl Past {
    /// A past of so many events, none of which is forgotten.
    pub fn of(events: usize) -> Self {
        Self { piece: events / PIECES + 1, ..Self::default() }
    }

    /// The watch began, with this picture.
    pub fn begin(&mut self, world: &World) {
        (self.pieces, self.turns) = ([(world.clone(), Vec::new())].into(), Vec::new());
        self.step = world.seq;
    }

    /// A step begins; if it does so `anew`, what came of it before is no part of what led to now.
    pub fn step_begins(&mut self, world: &World, anew: bool) {
        if anew {
            self.turns.retain(|event| event.seq <= self.step);
            self.pieces
                .iter_mut()
                .for_each(|(_, events)| events.retain(|event| event.seq <= self.step));
            self.pieces.retain(|(begin, _)| begin.seq <= self.step);
        } else {
            self.step = world.seq;
        }
        self.pieces.push_back((world.clone(), Vec::new()));
    }

    /// Whether the nodes began anew for the present step.
    pub fn is_renewed(&self) -> bool {
        self.events()
            .rev()
            .take_while(|event| event.seq > self.step)
            .any(|event| event.what.renews())
    }

    /// An event was folded into the world. Whether it decided something, and is not one of a series; while a stage is `set` that is
    /// only who leads on it.
    pub fn see(&mut self, world: &World, event: Arc<Event>, set: bool) -> bool {
        let Some((_, events)) = self.pieces.back_mut() else { return false };
        let mut turns = decides(world, &event)
            && (!set
                || matches!(event.what, What::Raft(RaftEvent::State { role: Role::Leader, .. })));
        if turns {
            turns = self.turns.last().is_none_or(|last| !goes_on(last, &event));
            self.turns.push(Arc::clone(&event));
        }
        events.push(event);
        if events.len() >= self.piece.max(PIECE) {
            self.pieces.push_back((world.clone(), Vec::new()));
            self.pieces.drain(..self.pieces.len().saturating_sub(PIECES));
        }
        turns
    }

    /// All that is remembered, the oldest first.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.pieces.iter().flat_map(|(_, events)| events).map(|event| &**event)
    }

    /// The moment of the next event after `from` that is `wanted`, or the one before; from now on backwards if there is none.
    pub fn step(
        &self,
        from: Option<u64>,
        wanted: fn(&Event) -> bool,
        forward: bool,
    ) -> Option<Moment> {
        let from = from.unwrap_or(u64::MAX);
        let mut events =
            self.pieces.iter().flat_map(|(_, events)| events).filter(|event| wanted(event));
        let found = match forward {
            true => events.find(|event| event.seq > from),
            false => events.rfind(|event| event.seq < from),
        };
        self.at(found?.seq)
    }

    /// The next event after `from` that decided something, or the one before; from now on backwards if there is none.
    pub fn turn(&self, from: Option<u64>, forward: bool) -> Option<&Event> {
        let from = from.unwrap_or(u64::MAX);
        // Of a long series the last one stands for all.
        let is_last =
            |i: &usize| self.turns.get(i + 1).is_none_or(|next| !goes_on(&self.turns[*i], next));
        let mut turns = (0..self.turns.len()).filter(is_last).map(|i| &*self.turns[i]);
        if forward {
            turns.find(|event| event.seq > from)
        } else {
            turns.rfind(|event| event.seq < from)
        }
    }

    /// What was decided at a moment or just before it: the picture tells it, and who asks why hears of it.
    pub fn decided(&self, moment: &Moment) -> Option<&Event> {
        let last = self.turns.iter().rfind(|event| event.seq <= moment.seq)?;
        (moment.now < last.at.saturating_add(DECIDED)).then_some(last)
    }

    /// The moment at wall time `now`.
    pub fn when(&self, now: u64) -> Option<Moment> {
        let last = self
            .pieces
            .iter()
            .rev()
            .flat_map(|(_, events)| events.iter().rev())
            .find(|event| event.at <= now)?;
        Some(Moment { now, ..self.at(last.seq)? })
    }

    /// The first moment that is remembered.
    pub fn first(&self) -> Option<Moment> {
        self.at(self.pieces.front()?.0.seq)
    }

    /// The last one.
    pub fn last(&self) -> Option<Moment> {
        self.at(u64::MAX)
    }

    /// The moment of the event with this number.
    pub fn at(&self, seq: u64) -> Option<Moment> {
        let (begin, events) =
            self.pieces.iter().rfind(|(begin, _)| begin.seq < seq).or(self.pieces.front())?;
        let (mut world, mut pulse, mut now) = (begin.clone(), Pulse::default(), begin.at);
        pulse.begin(begin);
        for event in events.iter().take_while(|event| event.seq <= seq) {
            world.apply(event);
            pulse.see(event);
            // A message is seen in the middle of its way.
            let half = if let What::Link(Link::Sent(m)) = &event.what {
                world.flight_us(&m.from, &m.to) / 2
            } else {
                0
            };
            now = event.at.saturating_add(half);
        }
        let seq = world.seq;
        // What came of it on the disks was read a little later.
        let is_read =
            |event: &&Arc<Event>| matches!(event.what, What::Disk(_)) && event.at < now + READ;
        events
            .iter()
            .skip_while(|event| event.seq <= seq)
            .filter(is_read)
            .for_each(|event| world.apply(event));
        Some(Moment { seq, now, world, pulse })
    }
}
