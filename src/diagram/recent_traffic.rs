//! What a picture of *now* cannot tell: the messages that were on their way a moment ago, and how long clocks stood still.
//!
//! The world forgets a message when it arrives, at full speed within a millisecond. For the eye it then rests at the end of
//! its way until it was there for [`SEEN`] altogether, and where it was lost a mark stays as long. A timer's bar runs between
//! two reports, so its place is worked out from wall time; while the world is frozen it stands.
//!
//! At full speed heartbeats are many a second and say nothing new: they are left out ([`World::is_fast`]).

use std::collections::{BTreeMap, VecDeque};

use super::message::{Said, matched, said, term};
use crate::i18n::Texts;
use crate::raft::{Index, Term};
use crate::world::event::{Link, Message, Process, What};
use crate::world::{Event, Name, World};

/// How long a message is to be seen at least, in microseconds.
pub const SEEN: u64 = 900_000;
/// The shortest time between two pictures, in microseconds.
pub const FRAME: u64 = 66_000;
/// A message moves in so many steps; bars run on together, so often in microseconds.
const STEPS: u64 = 16;
const BARS: u64 = 500_000;
/// How many messages are remembered.
const MOST: usize = 64;

/// The recent past of links and clocks. A fold over events, like the world.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Pulse {
    flights: VecDeque<Flight>,
    /// The term in which each node spoke last, and the last entry that it said it has.
    heard: BTreeMap<Name, (Term, Index)>,
    fast: bool,
    frozen_at: Option<u64>,
    stood: Option<(u64, u64)>,
}

/// A message seen on its way.
#[derive(Debug, Clone, PartialEq)]
pub struct Flight {
    pub message: Message,
    /// What it says.
    pub said: Said,
    /// When it was sent, wall time in microseconds.
    pub sent: u64,
    /// When it arrived or was lost, and whether it was lost.
    pub ended: Option<(u64, bool)>,
    /// Whether it waits to be delivered by hand.
    pub held: bool,
}

impl Flight {
    /// Who sent it, and to whom.
    pub fn way(&self) -> (&str, &str) {
        (&self.message.from, &self.message.to)
    }

    /// What it is called while it is held, and what it says: `n1#42` is what `lab deliver` takes.
    pub fn waits(&self, texts: &Texts) -> String {
        let said = match (&self.said, matched(&self.message)) {
            (Said::Beat, Some(index)) => Said::Has(index).words(texts),
            (Said::Beat, None) => texts.get("sign-beat"),
            (said, _) => said.words(texts),
        };
        format!("{}▸{} {said}", self.message.id, self.message.to)
    }
}

/// Where a message is to be drawn.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Spot {
    /// On its way: the share of the way behind it, 0 to 1.
    Way(f64),
    Lost,
    /// Waiting to be delivered by hand.
    Held,
}

impl Pulse {
    /// Begins anew from a whole picture.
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

    /// Folds one event in.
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
            // It did not come to telling that its last messages arrived.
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
        // At full speed what is sent again and again, for nobody answers, is no news either.
        let again = |f: &Flight| {
            (&f.message.from, &f.message.to, &f.message.note)
                == (&message.from, &message.to, &message.note)
        };
        if self.fast && !held && (said == Said::Beat || self.flights.iter().any(again)) {
            return;
        }
        if self.flights.len() == MOST {
            // What is held stands there as long as it is.
            let old = self.flights.iter().position(|flight| !flight.held).unwrap_or(0);
            self.flights.remove(old);
        }
        self.flights.push_back(Flight { message: message.clone(), said, sent, ended: None, held });
    }

    /// The messages to draw at wall time `now`, oldest first.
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

    /// The share of a timer that has passed at wall time `now`, 0 to 1. `timer` is start and length in microseconds.
    pub fn share(&self, timer: (u64, u64), now: u64) -> f64 {
        if timer.1 == 0 {
            return 1.0;
        }
        (self.elapsed(timer.0, now) as f64 / timer.1 as f64).clamp(0.0, 1.0)
    }

    /// How much of the time from `since` to `now` the clocks ran.
    fn elapsed(&self, since: u64, now: u64) -> u64 {
        let now = self.frozen_at.map_or(now, |at| now.min(at));
        let stood = self.stood.filter(|(_, to)| *to <= now);
        let stood = stood.map_or(0, |(from, to)| to.saturating_sub(from.max(since)));
        now.saturating_sub(since).saturating_sub(stood)
    }

    /// The time from one picture to the next, in microseconds. Heartbeats come all the time, and nobody follows their steps.
    pub fn pace(&self, world: &World, now: u64) -> u64 {
        let calm = self.spots(world, now).iter().all(|(flight, _)| flight.said == Said::Beat);
        if calm { 6 * FRAME } else { FRAME }
    }

    /// When the next cell of the picture changes though nothing happens, wall time in microseconds: a message or a bar goes
    /// on, or what was seen long enough goes. Nothing moves: never.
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

    /// A world 25 times slower than life: a message can be followed.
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

    /// A message travels as long as it really takes, rests until it was seen, then it is gone.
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

    /// A held message waits where it is, however long, until it is delivered.
    #[test]
    fn a_held_message_waits() {
        let mut pulse = Pulse::default();
        pulse.see(&sent(0));
        pulse.see(&event(1, What::Link(Link::Held { id: "n1#1".into() })));
        assert_eq!(only(&pulse, 1000 * SEEN), Some(Spot::Held));
        assert_eq!(pulse.next(&slow(), 1000 * SEEN), None, "nothing moves");
        pulse.see(&event(1000 * SEEN, What::Link(Link::Delivered { id: "n1#1".into() })));
        assert_eq!(only(&pulse, 1001 * SEEN), None);
    }

    /// Who is killed at full speed takes with it what it had under way: no freeze may show it as held.
    #[test]
    fn the_dead_have_nothing_under_way() {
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

    /// The screen sleeps until the next cell changes: not for ever, not needlessly, and never in a frozen world.
    #[test]
    fn the_picture_tells_when_it_changes() {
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

    /// While the world is frozen a timer stands, and afterwards it goes on from there.
    #[test]
    fn a_frozen_timer_stands() {
        let mut pulse = Pulse::default();
        pulse.see(&event(300, What::Clock { speed: 1.0, frozen: true }));
        assert_eq!(pulse.share((100, 1000), 900), 0.2);
        pulse.see(&event(900, What::Clock { speed: 1.0, frozen: false }));
        assert_eq!(pulse.share((100, 1000), 1000), 0.3);
    }
}
