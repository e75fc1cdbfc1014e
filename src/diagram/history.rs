//! The history of a world since the screen started watching it.
//!
//! Events are stored in segments that each begin with a snapshot, so rebuilding any moment replays
//! at most one segment. The oldest segments are dropped.

use std::collections::VecDeque;
use std::mem::discriminant;
use std::sync::Arc;

use crate::raft::{RaftEvent, Role};
use crate::world::event::{Link, What};
use crate::world::{Event, World};

use super::events::decides;
use super::recent_traffic::Pulse;

/// The minimum number of events in a segment, and the number of segments kept.
const SEGMENT_EVENTS: usize = 500;
const SEGMENTS: usize = 40;
/// Key moments of the same kind are grouped into one series if they occur within this many
/// microseconds of each other.
const SERIES: u64 = 3_000_000;
/// How long the caption describes a key moment, in microseconds.
const DECIDED: u64 = 1_000_000;
/// The longest expected delay between an event and the keeper's next scan of the disks, in
/// microseconds.
const DISK_DELAY: u64 = 500_000;

/// The recorded history.
#[derive(Default)]
pub struct Past {
    segments: VecDeque<(World, Vec<Arc<Event>>)>,
    /// The number of events in a segment, if larger than the default.
    segment_events: usize,
    /// The events that decided an outcome (key moments).
    turns: Vec<Arc<Event>>,
    /// The number of the last event before the current step.
    step: u64,
}

/// The state of the world at an earlier time.
pub struct Moment {
    /// The sequence number of the last event before or at this moment.
    pub seq: u64,
    /// The wall time of this moment, in microseconds since the epoch.
    pub now: u64,
    /// The world as it was.
    pub world: World,
    /// The messages and clocks at that time.
    pub pulse: Pulse,
}

/// A playback of the history. All times are wall times in microseconds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Play {
    /// When the playback started.
    pub since: u64,
    /// The first moment to play.
    pub from: u64,
    /// The last moment to play.
    pub until: u64,
    /// The speed as a power of two: 1 is double speed, and -1 is half speed.
    pub pace: i32,
    pub then: Then,
}

/// What happens when a playback ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Then {
    /// Stay at the last moment.
    Stands,
    /// Jump to the present.
    IsNow,
    /// Play faster until the present is reached.
    CatchesUp,
}

impl Play {
    /// Returns the time of the moment to display at wall time `now`.
    pub fn now(&self, now: u64) -> u64 {
        let gone = now.saturating_sub(self.since);
        self.from + if self.pace < 0 { gone >> -self.pace } else { gone << self.pace }
    }
}

/// Returns whether `event` is the sending of a message.
pub fn is_message(event: &Event) -> bool {
    matches!(event.what, What::Link(Link::Sent(_)))
}

/// Returns whether the event `other` is of the same kind as the event `one` and follows soon after
/// it.
fn continues_series(one: &Event, other: &Event) -> bool {
    let same = match (&one.what, &other.what) {
        // Each node removes different entries, so truncations never form a series.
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
    /// Creates a history that can hold this number of events without dropping any.
    pub fn of(events: usize) -> Self {
        Self { segment_events: events / SEGMENTS + 1, ..Self::default() }
    }

    /// Restarts the history from a snapshot.
    pub fn begin(&mut self, world: &World) {
        (self.segments, self.turns) = ([(world.clone(), Vec::new())].into(), Vec::new());
        self.step = world.seq;
    }

    /// Marks the start of a step. If the step is being restarted, drops the events of the earlier
    /// attempt, because they did not lead to the present state.
    pub fn step_begins(&mut self, world: &World, restarted: bool) {
        if restarted {
            self.turns.retain(|event| event.seq <= self.step);
            self.segments
                .iter_mut()
                .for_each(|(_, events)| events.retain(|event| event.seq <= self.step));
            self.segments.retain(|(begin, _)| begin.seq <= self.step);
        } else {
            self.step = world.seq;
        }
        self.segments.push_back((world.clone(), Vec::new()));
    }

    /// Returns whether the cluster was replaced during the current step.
    pub fn is_renewed(&self) -> bool {
        self.events()
            .rev()
            .take_while(|event| event.seq > self.step)
            .any(|event| event.what.renews())
    }

    /// Records an event that has been applied to `world`. Returns true if the event is a key moment
    /// that starts a new series. While a step is being prepared, only the election of a leader
    /// counts as a key moment.
    pub fn see(&mut self, world: &World, event: Arc<Event>, preparing: bool) -> bool {
        let Some((_, events)) = self.segments.back_mut() else { return false };
        let mut turns = decides(world, &event)
            && (!preparing
                || matches!(event.what, What::Raft(RaftEvent::State { role: Role::Leader, .. })));
        if turns {
            turns = self.turns.last().is_none_or(|last| !continues_series(last, &event));
            self.turns.push(Arc::clone(&event));
        }
        events.push(event);
        if events.len() >= self.segment_events.max(SEGMENT_EVENTS) {
            self.segments.push_back((world.clone(), Vec::new()));
            self.segments.drain(..self.segments.len().saturating_sub(SEGMENTS));
        }
        turns
    }

    /// Returns all recorded events, the oldest first.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.segments.iter().flat_map(|(_, events)| events).map(|event| &**event)
    }

    /// Returns the moment of the next or previous event for which the predicate `wanted` returns
    /// true. The search starts at event number `from`, or at the present if `from` is `None`.
    pub fn step(
        &self,
        from: Option<u64>,
        wanted: fn(&Event) -> bool,
        forward: bool,
    ) -> Option<Moment> {
        let from = from.unwrap_or(u64::MAX);
        let mut events =
            self.segments.iter().flat_map(|(_, events)| events).filter(|event| wanted(event));
        let found = match forward {
            true => events.find(|event| event.seq > from),
            false => events.rfind(|event| event.seq < from),
        };
        self.at(found?.seq)
    }

    /// Returns the next or previous key moment, starting at event `from`, or at the present if
    /// `from` is `None`.
    pub fn turn(&self, from: Option<u64>, forward: bool) -> Option<&Event> {
        let from = from.unwrap_or(u64::MAX);
        // The last event of a series represents the whole series.
        let is_last = |i: &usize| {
            self.turns.get(i + 1).is_none_or(|next| !continues_series(&self.turns[*i], next))
        };
        let mut turns = (0..self.turns.len()).filter(is_last).map(|i| &*self.turns[i]);
        if forward {
            turns.find(|event| event.seq > from)
        } else {
            turns.rfind(|event| event.seq < from)
        }
    }

    /// Returns the key moment at or just before `moment`. The caption and the "why" page both
    /// describe it.
    pub fn decided(&self, moment: &Moment) -> Option<&Event> {
        let last = self.turns.iter().rfind(|event| event.seq <= moment.seq)?;
        (moment.now < last.at.saturating_add(DECIDED)).then_some(last)
    }

    /// Returns the moment at wall time `now`.
    pub fn when(&self, now: u64) -> Option<Moment> {
        let last = self
            .segments
            .iter()
            .rev()
            .flat_map(|(_, events)| events.iter().rev())
            .find(|event| event.at <= now)?;
        Some(Moment { now, ..self.at(last.seq)? })
    }

    /// Returns the earliest recorded moment.
    pub fn first(&self) -> Option<Moment> {
        self.at(self.segments.front()?.0.seq)
    }

    /// Returns the latest recorded moment.
    pub fn last(&self) -> Option<Moment> {
        self.at(u64::MAX)
    }

    /// Returns the moment of the event numbered `seq`.
    pub fn at(&self, seq: u64) -> Option<Moment> {
        let (begin, events) =
            self.segments.iter().rfind(|(begin, _)| begin.seq < seq).or(self.segments.front())?;
        let (mut world, mut pulse, mut now) = (begin.clone(), Pulse::default(), begin.at);
        pulse.begin(begin);
        for event in events.iter().take_while(|event| event.seq <= seq) {
            world.apply(event);
            pulse.see(event);
            // Show a message halfway along its path.
            let half = if let What::Link(Link::Sent(m)) = &event.what {
                world.flight_us(&m.from, &m.to) / 2
            } else {
                0
            };
            now = event.at.saturating_add(half);
        }
        let seq = world.seq;
        // The keeper scanned the disks slightly after the event. Include that scan, so that the
        // event's effect on the disks is shown.
        let is_read = |event: &&Arc<Event>| {
            matches!(event.what, What::Disk(_)) && event.at < now + DISK_DELAY
        };
        events
            .iter()
            .skip_while(|event| event.seq <= seq)
            .filter(is_read)
            .for_each(|event| world.apply(event));
        Some(Moment { seq, now, world, pulse })
    }
}
