//! A node's reporting: events for the keeper, and lines on stderr.
//!
//! Observing a node must not change its behaviour. In *detail mode*, every message and every small
//! change is an event, and each step is carried out separately. This mode is on only while someone
//! is watching and the load is low. If more than 50 inputs arrive within 100 ms, only state changes
//! are reported until the load drops.
//!
//! At full speed, heartbeats are too frequent to follow, and an idle cluster should cost almost
//! nothing. A message is then reported only if it differs from the previous one of its kind, and
//! timer resets are not reported.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use super::clock::Clock;
use super::log_line;
use crate::raft::event::{NodeName, RaftEvent};
use crate::raft::message::Message;
use crate::world::wire::Envelope;
use crate::world::{EventId, Reporter, What};

const WINDOW: Duration = Duration::from_millis(100);
const MAX_INPUTS: usize = 50;

pub struct Telemetry {
    name: NodeName,
    reporter: Reporter,
    /// The latest state change or commit. It is recorded as the cause of messages that have no
    /// other cause.
    last_change: Option<EventId>,
    /// Whether detail mode is on, and whether an observer has requested it.
    detail: bool,
    wanted: bool,
    /// The start of the current time window, the number of inputs in it, and whether the previous
    /// window had too many inputs.
    window: (Instant, usize, bool),
    /// The description of the last message of each kind sent to each peer.
    last_sent: BTreeMap<(NodeName, &'static str), String>,
}

impl Telemetry {
    /// Creates the telemetry for the node `name`.
    pub fn new(name: &str, reporter: Reporter) -> Self {
        let (name, last_change, detail, wanted) = (name.into(), None, false, false);
        Self {
            name,
            reporter,
            last_change,
            detail,
            wanted,
            window: (Instant::now(), 0, false),
            last_sent: BTreeMap::new(),
        }
    }

    /// Returns true in detail mode.
    pub fn detail(&self) -> bool {
        self.detail
    }

    /// Records whether an observer wants detail mode.
    pub fn want_detail(&mut self, wanted: bool) {
        self.wanted = wanted;
    }

    /// Turns detail mode on or off. Returns true if the mode changed.
    pub fn set_detail(&mut self, detail: bool) -> bool {
        std::mem::replace(&mut self.detail, detail) != detail
    }

    /// Counts new inputs. Returns true if detail mode is wanted and the load is low enough for it.
    pub fn follows(&mut self, inputs: usize) -> bool {
        let (began, count, _) = self.window;
        let age = began.elapsed();
        if age >= WINDOW {
            self.window = (Instant::now(), 0, count > MAX_INPUTS && age < 2 * WINDOW);
        }
        self.window.1 += inputs;
        self.wanted && self.window.1 <= MAX_INPUTS && !self.window.2
    }

    /// Wraps a message in an envelope. Also returns whether to report it to observers.
    pub fn envelope(
        &mut self,
        clock: &Clock,
        to: NodeName,
        message: &Message,
        cause: Option<&EventId>,
    ) -> (Envelope, bool) {
        let note = if self.detail { message.to_string() } else { String::new() };
        let last = self.last_sent.insert((to.clone(), message.kind()), note.clone());
        let report = self.detail && (last.as_ref() != Some(&note) || !clock.is_full());
        let envelope = Envelope {
            id: self.reporter.next_id(),
            from: self.name.clone(),
            to,
            cause: cause.or(self.last_change.as_ref()).cloned(),
            kind: message.kind().into(),
            note,
            body: postcard::to_stdvec(message).expect("our own types always encode").into(),
        };
        (envelope, report)
    }

    /// Reports the events of one step, each with its cause. If the step has no cause, because a
    /// timer fired or a client sent a request, its first event is recorded as the cause of the
    /// others. An event that counts a vote is recorded as the cause of the events after it.
    ///
    /// Returns the last event, which is the cause of any message sent next.
    pub fn tell(
        &mut self,
        clock: &Clock,
        mut cause: Option<EventId>,
        events: Vec<RaftEvent>,
    ) -> Option<EventId> {
        let mut latest = cause.clone();
        for mut event in events {
            if let Some(line) = log_line::line(&event) {
                eprintln!("{}: {line}", self.name);
            }
            if let RaftEvent::Timer { timeout_us } = &mut event {
                *timeout_us = clock.wall_us(*timeout_us);
                self.report(if clock.is_full() { vec![] } else { vec![event] });
                continue;
            }
            let is_change = matches!(event, RaftEvent::State { .. } | RaftEvent::Committed { .. });
            let is_vote = matches!(event, RaftEvent::Votes { .. });
            latest = Some(self.reporter.report(cause.clone(), What::Raft(event)));
            self.last_change = if is_change { latest.clone() } else { self.last_change.take() };
            cause = if is_vote { latest.clone() } else { cause.or_else(|| latest.clone()) };
        }
        latest
    }

    /// Sends events to the keeper without writing them to stderr.
    pub fn report(&self, events: Vec<RaftEvent>) {
        for event in events {
            self.reporter.report(None, What::Raft(event));
        }
    }
}
