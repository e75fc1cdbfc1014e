//! Recent messages and clock pauses, which the current state of the world does not contain.
//!
//! The world's state drops a message when it arrives, which at full speed takes under a
//! millisecond. So that the user can see the message, it is drawn at the end of its path until it
//! has been visible for the duration [`SEEN`]. A lost message leaves a mark for the same time.
//! Between a node's reports, its timer bar advances with wall time, except while the world is
//! frozen.
//!
//! At full speed, heartbeats are too frequent to be informative and are omitted
//! ([`World::is_fast`]).

use std::collections::{BTreeMap, VecDeque};

use super::message::{Said, matched, said, term};
use crate::i18n::Texts;
use crate::raft::{Index, Term};
use crate::world::event::{Link, Message, Process, What};
use crate::world::{Event, Name, World};

/// The minimum time for which a message is shown, in microseconds.
pub const SEEN: u64 = 900_000;
/// The minimum time between two frames, in microseconds.
pub const FRAME: u64 = 66_000;
/// `STEPS` is the number of steps in which a message moves along its path. `BARS` is the interval
/// at which all timer bars advance together, in microseconds.
const STEPS: u64 = 16;
const BARS: u64 = 500_000;
/// The maximum number of messages kept.
const MOST: usize = 64;

/// The recent history of messages and clocks, built by applying events.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Pulse {
    flights: VecDeque<Flight>,
    /// For each node, the term of the node's last message and the last index that the node
    /// acknowledged.
    heard: BTreeMap<Name, (Term, Index)>,
    fast: bool,
    frozen_at: Option<u64>,
    stood: Option<(u64, u64)>,
}

/// A message that is or recently was in flight.
#[derive(Debug, Clone, PartialEq)]
pub struct Flight {
    pub message: Message,
    /// The meaning of the message.
    pub said: Said,
    /// The wall time at which it was sent, in microseconds.
    pub sent: u64,
    /// The time at which it arrived or was lost, and true if it was lost.
    pub ended: Option<(u64, bool)>,
    /// Whether it is held for `lab deliver`.
    pub held: bool,
}

impl Flight {
    /// Returns the sender and the recipient.
    pub fn way(&self) -> (&str, &str) {
        (&self.message.from, &self.message.to)
    }

    /// Returns the label of a held message. The label starts with the id that `lab deliver` takes
    /// (`n1#42`).
    pub fn waits(&self, texts: &Texts) -> String {
        let said = match (&self.said, matched(&self.message)) {
            (Said::Beat, Some(index)) => Said::Has(index).words(texts),
            (Said::Beat, None) => texts.get("sign-beat"),
            (said, _) => said.words(texts),
        };
        format!("{}▸{} {said}", self.message.id, self.message.to)
    }
}

/// The position at which a message is drawn.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Spot {
    /// In flight, at this fraction of its path (0 to 1).
    Way(f64),
    Lost,
    /// Held for `lab deliver`.
    Held,
}

impl Pulse {
    /// Restarts from a snapshot of the world.
    pub fn begin(&mut self, world: &World) {
        let froze = |event: &Event| {
            matches!(event.what, What::Clock { frozen: true, .. }).then_some(event.at)
        };
        let since = || world.recent.iter().rev().find_map(froze).unwrap_or(world.at);
        *self =
            Self { frozen_at: world.frozen.then(since), fast: world.is_fast(), ..Self::default() };
        self.heard =
            world.raft.nodes.iter().map(|(name, n)| (name.clone(), (n.term, n.last()))).collect();
        for flying in &world.links.flying {
            self.send(&flying.message, flying.since, flying.held || world.frozen);
        }
    }

    /// Applies one event.
    pub fn see(&mut self, event: &Event) {
        match &event.what {
            What::Link(link) => self.link(event.at, link),
            What::Clock { speed, frozen } => {
                self.fast = World { speed: *speed, frozen: *frozen, ..World::default() }.is_fast();
                if *frozen {
                    self.frozen_at = self.frozen_at.or(Some(event.at));
                } else if let Some(from) = self.frozen_at.take() {
                    self.stood = Some((from, event.at));
                }
            }
            What::Opened { .. } => *self = Self::default(),
            // At full speed, the sender of a message reports its delivery. This sender has exited,
            // so the deliveries of its messages will never be reported.
            What::Process(Process::Ended { .. }) if self.fast => {
                self.flights.retain(|f| f.held || f.ended.is_some() || f.message.from != event.who);
            }
            what if what.renews() => {
                (self.flights, self.heard) = Default::default();
            }
            _ => {}
        }
    }

    fn link(&mut self, at: u64, link: &Link) {
        let mut end = |id: &str, lost| {
            if let Some(flight) = self.flights.iter_mut().rev().find(|f| f.message.id == id) {
                (flight.ended, flight.held) = (Some((at, lost)), false);
            }
        };
        match link {
            Link::Sent(message) => self.send(message, at, false),
            Link::Delivered { id } => end(id, false),
            Link::Dropped { id, .. } => end(id, true),
            Link::Held { id } => {
                self.flights.iter_mut().filter(|f| f.message.id == *id).for_each(|f| f.held = true)
            }
            Link::Rule { .. } => {}
        }
    }

    fn send(&mut self, message: &Message, sent: u64, held: bool) {
        let asks = |f: &&Flight| {
            (&f.message.from, &f.message.to) == (&message.to, &message.from)
                && message.kind.strip_suffix("Reply") == Some(&f.message.kind)
        };
        let asked = self.flights.iter().rev().find(asks).map(|f| term(&f.message));
        let asked = asked.or_else(|| self.heard.get(&message.to).map(|h| h.0)).unwrap_or(0);
        let from = self.heard.entry(message.from.clone()).or_default();
        let said = said(message, asked, from.1);
        *from = (term(message), matched(message).unwrap_or(from.1));
        // At full speed, omit retransmissions as well as heartbeats.
        let again = |f: &Flight| {
            (&f.message.from, &f.message.to, &f.message.note)
                == (&message.from, &message.to, &message.note)
        };
        if self.fast && !held && (said == Said::Beat || self.flights.iter().any(again)) {
            return;
        }
        if self.flights.len() == MOST {
            // Evict a held message only if every message is held.
            let old = self.flights.iter().position(|flight| !flight.held).unwrap_or(0);
            self.flights.remove(old);
        }
        self.flights.push_back(Flight { message: message.clone(), said, sent, ended: None, held });
    }

    /// Returns the messages to draw at wall time `now`, the oldest first.
    pub fn spots(&self, world: &World, now: u64) -> Vec<(&Flight, Spot)> {
        self.flights
            .iter()
            .filter_map(|flight| Some((flight, self.spot(flight, world, now)?)))
            .collect()
    }

    fn spot(&self, flight: &Flight, world: &World, now: u64) -> Option<Spot> {
        let seen = |from: u64| now < from + SEEN;
        match flight.ended {
            None if flight.held || self.frozen_at.is_some() => Some(Spot::Held),
            Some((at, true)) => seen(at).then_some(Spot::Lost),
            Some((_, false)) if flight.said == Said::Beat => None,
            Some((at, false)) => {
                (seen(flight.sent) || now < at + SEEN / 3).then_some(Spot::Way(1.0))
            }
            None => {
                let whole = world.flight_us(&flight.message.from, &flight.message.to).max(1);
                Some(Spot::Way((self.elapsed(flight.sent, now) as f64 / whole as f64).min(1.0)))
            }
        }
    }

    /// Returns the elapsed fraction of a timer at wall time `now`, from 0 to 1. The `timer`
    /// argument holds the timer's start and length in microseconds.
    pub fn share(&self, timer: (u64, u64), now: u64) -> f64 {
        if timer.1 == 0 {
            return 1.0;
        }
        (self.elapsed(timer.0, now) as f64 / timer.1 as f64).clamp(0.0, 1.0)
    }

    /// Returns the time between `since` and `now` during which the clocks were running.
    fn elapsed(&self, since: u64, now: u64) -> u64 {
        let now = self.frozen_at.map_or(now, |at| now.min(at));
        let stood = self.stood.filter(|(_, to)| *to <= now);
        let stood = stood.map_or(0, |(from, to)| to.saturating_sub(from.max(since)));
        now.saturating_sub(since).saturating_sub(stood)
    }

    /// Returns the time between frames, in microseconds. The time is longer if only heartbeats are
    /// in flight, because they need no smooth animation.
    pub fn pace(&self, world: &World, now: u64) -> u64 {
        let calm = self.spots(world, now).iter().all(|(flight, _)| flight.said == Said::Beat);
        if calm { 6 * FRAME } else { FRAME }
    }

    /// Returns the wall time at which the diagram next changes without an event, because a message
    /// or bar moves or a label expires. Returns `None` if nothing is moving.
    pub fn next(&self, world: &World, now: u64) -> Option<u64> {
        let step = |from: u64, whole: u64| {
            let step = (whole / STEPS).max(1);
            now + step - self.elapsed(from, now) % step
        };
        let flight = |f: &Flight| match (self.spot(f, world, now)?, f.ended) {
            (Spot::Way(share), None) if share < 1.0 => {
                Some(step(f.sent, world.flight_us(&f.message.from, &f.message.to)))
            }
            (_, Some((at, true))) => Some(at + SEEN),
            (_, Some((at, false))) => Some((f.sent + SEEN).max(at + SEEN / 3)),
            _ => None,
        };
        let runs = !self.fast && self.frozen_at.is_none();
        let mut timers =
            world.raft.nodes.values().filter(|n| runs && n.alive).filter_map(|n| n.timer);
        let bars = timers.any(|t| self.share(t, now) < 1.0).then_some((now / BARS + 1) * BARS);
        self.flights
            .iter()
            .filter_map(flight)
            .chain(bars)
            .min()
            .map(|at| at.max(now + self.pace(world, now)))
    }
}

#[cfg(test)]
mod tests {
    use super::{FRAME, Pulse, SEEN, Spot};
    use crate::world::event::{Link, Message, Process, What};
    use crate::world::{Event, World};

    /// Returns a world at 1/25 speed, in which a message can be followed.
    fn slow() -> World {
        World { speed: 0.04, ..World::default() }
    }

    fn event(at: u64, what: What) -> Event {
        Event { seq: 0, id: "keeper#1".into(), who: "keeper".into(), at, cause: None, what }
    }

    fn sent(at: u64) -> Event {
        let (id, from, to) = ("n1#1".into(), "n1".into(), "n2".into());
        event(
            at,
            What::Link(Link::Sent(Message {
                id,
                from,
                to,
                kind: "RequestVote".into(),
                note: "term 2".into(),
            })),
        )
    }

    fn only(pulse: &Pulse, now: u64) -> Option<Spot> {
        pulse.spots(&slow(), now).first().map(|s| s.1)
    }

    /// A message moves for its real flight time, stays at the end of its path until it has been
    /// visible long enough, and then disappears.
    #[test]
    fn a_message_can_be_followed() {
        let mut pulse = Pulse::default();
        pulse.see(&sent(0));
        let flight = slow().flight_us("n1", "n2");
        assert_eq!(only(&pulse, flight / 2), Some(Spot::Way(0.5)));
        pulse.see(&event(flight, What::Link(Link::Delivered { id: "n1#1".into() })));
        assert_eq!(only(&pulse, flight), Some(Spot::Way(1.0)));
        assert_eq!(only(&pulse, SEEN), None);
    }

    #[test]
    fn a_held_message_stays_until_it_is_delivered() {
        let mut pulse = Pulse::default();
        pulse.see(&sent(0));
        pulse.see(&event(1, What::Link(Link::Held { id: "n1#1".into() })));
        assert_eq!(only(&pulse, 1000 * SEEN), Some(Spot::Held));
        assert_eq!(pulse.next(&slow(), 1000 * SEEN), None, "nothing moves");
        pulse.see(&event(1000 * SEEN, What::Link(Link::Delivered { id: "n1#1".into() })));
        assert_eq!(only(&pulse, 1001 * SEEN), None);
    }

    /// The messages of a killed node are dropped. If they were kept, a later freeze would show them
    /// as held.
    #[test]
    fn messages_of_a_killed_node_are_dropped_at_full_speed() {
        let (mut pulse, mut world) = (Pulse::default(), World::default());
        let ended = Event {
            who: "n1".into(),
            ..event(2, What::Process(Process::Ended { how: "killed".into() }))
        };
        let clock = |at, frozen| event(at, What::Clock { speed: 1.0, frozen });
        for event in [clock(0, false), sent(1), ended, clock(3, true)] {
            pulse.see(&event);
            world.apply(&event);
        }
        assert_eq!((world.links.flying.len(), only(&pulse, SEEN)), (0, None));
    }

    /// The screen sleeps exactly until the next cell changes, and indefinitely in a frozen world.
    #[test]
    fn the_next_change_is_predicted() {
        let mut pulse = Pulse::default();
        assert_eq!(pulse.next(&slow(), 0), None);
        pulse.see(&sent(0));
        assert_eq!(pulse.next(&slow(), 0), Some(FRAME));
        pulse.see(&event(250_000, What::Link(Link::Delivered { id: "n1#1".into() })));
        assert_eq!(pulse.next(&slow(), 250_000), Some(SEEN));
        pulse.see(&sent(SEEN));
        pulse.see(&event(SEEN + 1, What::Clock { speed: 0.04, frozen: true }));
        assert_eq!(pulse.next(&slow(), 2 * SEEN), None);
    }

    #[test]
    fn a_timer_pauses_while_time_is_frozen() {
        let mut pulse = Pulse::default();
        pulse.see(&event(300, What::Clock { speed: 1.0, frozen: true }));
        assert_eq!(pulse.share((100, 1000), 900), 0.2);
        pulse.see(&event(900, What::Clock { speed: 1.0, frozen: false }));
        assert_eq!(pulse.share((100, 1000), 1000), 0.3);
    }
}
