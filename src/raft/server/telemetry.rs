//! What a node tells of itself: events for the keeper, lines on stderr.
//!
//! Watching must not change what is watched. In *detail* each message and each small thing is an event, and each step is
//! carried out by itself. So it is only while somebody watches and can follow: when more than [`FOLLOWED`] things come in
//! within a [`MOMENT`], changes of state are all that is told, until it is calm again.
//!
//! At full speed nobody could follow heartbeats, and a quiet cluster is to cost next to nothing: what a node says to another
//! is told when the words are new, and timers, which each heartbeat sets back, are not.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use super::clock::Clock;
use super::log_line;
use crate::raft::event::{NodeName, RaftEvent};
use crate::raft::message::Message;
use crate::world::wire::Envelope;
use crate::world::{EventId, Reporter, What};

const MOMENT: Duration = Duration::from_millis(100);
const FOLLOWED: usize = 50;

pub struct Telemetry {
    name: NodeName,
    reporter: Reporter,
    /// What it has to tell the others of itself: the cause of what it sends unasked.
    news: Option<EventId>,
    /// Whether each small thing is told now, and whether somebody wants that.
    detail: bool,
    wanted: bool,
    /// When the present moment began, what came in since, and whether the last one was too full.
    moment: (Instant, usize, bool),
    /// The last words of each kind to each other node.
    said: BTreeMap<(NodeName, &'static str), String>,
}

impl Telemetry {
    /// The telemetry of node `name`, to the keeper that the reporter knows.
    pub fn new(name: &str, reporter: Reporter) -> Self {
        let (name, news, detail, wanted) = (name.into(), None, false, false);
        Self {
            name,
            reporter,
            news,
            detail,
            wanted,
            moment: (Instant::now(), 0, false),
            said: BTreeMap::new(),
        }
    }

    /// Whether each small thing is told.
    pub fn detail(&self) -> bool {
        self.detail
    }

    /// Somebody watches, or nobody does any more.
    pub fn want_detail(&mut self, wanted: bool) {
        self.wanted = wanted;
    }

    /// Begins or ends to tell each small thing. Says whether that is new.
    pub fn set_detail(&mut self, detail: bool) -> bool {
        std::mem::replace(&mut self.detail, detail) != detail
    }

    /// So many things came in: can whoever watches follow?
    pub fn follows(&mut self, inputs: usize) -> bool {
        let (began, count, _) = self.moment;
        let age = began.elapsed();
        if age >= MOMENT {
            self.moment = (Instant::now(), 0, count > FOLLOWED && age < 2 * MOMENT);
        }
        self.moment.1 += inputs;
        self.wanted && self.moment.1 <= FOLLOWED && !self.moment.2
    }

    /// An envelope around a message, and whether those who watch are told.
    pub fn envelope(
        &mut self,
        clock: &Clock,
        to: NodeName,
        message: &Message,
        cause: Option<&EventId>,
    ) -> (Envelope, bool) {
        let note = if self.detail { message.to_string() } else { String::new() };
        let last = self.said.insert((to.clone(), message.kind()), note.clone());
        let told = self.detail && (last.as_ref() != Some(&note) || !clock.is_full());
        let envelope = Envelope {
            id: self.reporter.next_id(),
            from: self.name.clone(),
            to,
            cause: cause.or(self.news.as_ref()).cloned(),
            kind: message.kind().into(),
            note,
            body: postcard::to_stdvec(message).expect("our own types always encode").into(),
        };
        (envelope, told)
    }

    /// Tells what happened in one step. What has no cause yet (a timer rang, a client asked) is the cause of what follows, and so
    /// are the votes of whom they make leader. Gives the latest event, which may cause a message.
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
            let is_news = matches!(event, RaftEvent::State { .. } | RaftEvent::Committed { .. });
            let is_vote = matches!(event, RaftEvent::Votes { .. });
            latest = Some(self.reporter.report(cause.clone(), What::Raft(event)));
            self.news = if is_news { latest.clone() } else { self.news.take() };
            cause = if is_vote { latest.clone() } else { cause.or_else(|| latest.clone()) };
        }
        latest
    }

    /// Tells those who watch alone.
    pub fn report(&self, events: Vec<RaftEvent>) {
        for event in events {
            self.reporter.report(None, What::Raft(event));
        }
    }
}
