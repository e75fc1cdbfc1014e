//! The main loop. It passes inputs to the replica and carries out the effects in order.
//!
//! All effects are queued by `gather` and executed by `carry_out`, so the effects of a later step
//! never overtake those of an earlier one. Normally all steps of one turn are batched and share an
//! fsync. In detail mode, each step is carried out separately so that observers can follow it.
//!
//! The driver does its I/O through [`Io`]. The simulator runs this same loop with a simulated disk
//! and network.

use std::collections::BTreeMap;
use std::future::Future;

use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::clients::Batches;
use super::clock::Clock;
pub use super::input::Input;
use super::telemetry::Telemetry;
use super::{Error, disk, status};
use crate::raft::effects::{Effects, Persist};
use crate::raft::event::{NodeName, RaftEvent, Role};
use crate::raft::message::Outgoing;
use crate::raft::node::ELECTION_TIMEOUT;
use crate::raft::replica::Replica;
use crate::raft::rules::Rules;
use crate::world::EventId;
use crate::world::reporter::Question;
use crate::world::wire::{Ask, Envelope};

/// The capacity of the input queue.
pub const INBOX: usize = 1024;
/// The client timeout in wall-clock seconds. At slow speeds it is extended to twice the longest
/// election timeout.
const CLIENT_TIMEOUT: f64 = 3.0;

/// The disk and network that the driver uses.
pub trait Io {
    /// Writes the changes and returns when they are durable.
    fn save(&mut self, persist: Persist) -> impl Future<Output = Result<(), disk::Error>>;
    /// Sends a message without blocking; it may be lost. If `report` is true, observers see it.
    fn send(&mut self, envelope: Envelope, report: bool);
    /// Reads the safety rules that the node must follow.
    fn rules(&self) -> std::io::Result<Rules> {
        Ok(Rules::default())
    }
}

/// The last message from and to each peer since the clock was frozen. The keeper uses it to find
/// out when a delivered message has had all its effects.
#[derive(Default, serde::Serialize)]
struct Traffic {
    received: BTreeMap<NodeName, EventId>,
    sent: BTreeMap<NodeName, EventId>,
}

pub struct Driver<I> {
    replica: Replica,
    io: I,
    telemetry: Telemetry,
    clock: Clock,
    batches: Batches,
    /// Effects that have not been carried out yet.
    gathered: Effects,
    traffic: Traffic,
}

impl<I: Io> Driver<I> {
    pub fn new(replica: Replica, io: I, telemetry: Telemetry, clock: Clock) -> Self {
        let (batches, gathered) = (Batches::default(), Effects::default());
        let traffic = Traffic::default();
        let mut driver = Self { replica, io, telemetry, clock, batches, gathered, traffic };
        driver.replica.watch(false);
        driver.set_client_timeout();
        driver
    }

    pub fn replica(&self) -> &Replica {
        &self.replica
    }

    /// Runs until SIGTERM or SIGINT, then returns the `Io`.
    pub async fn run(mut self, mut inbox: mpsc::Receiver<Input>) -> Result<I, Error> {
        let mut stop = [signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?];
        self.report_events(
            None,
            vec![status::booted(self.replica.node()), self.replica.node().describe("boot")],
        );
        let mut inputs = Vec::new();
        loop {
            let wake = self.next_wake();
            tokio::select! {
                biased;
                () = stopped(&mut stop) => return Ok(self.io),
                count = inbox.recv_many(&mut inputs, INBOX) => if count == 0 { return Ok(self.io) },
                () = wait_until(wake) => {}
            }
            let began = Instant::now();
            // In a frozen world the user causes every input, and must see all of its effects.
            let load = if self.clock.is_frozen() { 0 } else { inputs.len() };
            let detail = self.telemetry.follows(load);
            self.set_detail(detail);
            let ticks = self.clock.due();
            self.turn(ticks, inputs.drain(..)).await?;
            if self.replica.node().role() != Role::Leader {
                self.clock.pardon(began.elapsed());
            }
        }
    }

    /// Runs one turn: first the ticks that are due, then the inputs.
    pub async fn turn(
        &mut self,
        ticks: u64,
        inputs: impl Iterator<Item = Input>,
    ) -> Result<(), Error> {
        for _ in 0..ticks {
            let effects = self.replica.tick();
            self.gather(None, effects).await?;
        }
        let mut asked = Vec::new();
        for input in inputs {
            match input {
                Input::Message(envelope, message) => {
                    if self.clock.is_frozen() {
                        self.traffic.received.insert(envelope.from.clone(), envelope.id.clone());
                    }
                    let effects = self.replica.step(&envelope.from, message);
                    self.gather(Some(envelope.id), effects).await?;
                }
                Input::Requests(requests, answer) => {
                    self.batches.begin(&requests, answer);
                    asked.extend(requests);
                }
                Input::Gone(client) => {
                    self.replica.forget(client);
                    self.batches.forget(client);
                }
                Input::Info(answer) => drop(answer.send(status::info(&self.replica))),
                Input::Question(question) => self.answer_question(question).await?,
            }
        }
        if !asked.is_empty() {
            let effects = self.replica.ask(asked);
            self.gather(None, effects).await?;
        }
        self.carry_out(None).await
    }

    /// Queues the effects of a step. In detail mode they are carried out immediately.
    async fn gather(&mut self, cause: Option<EventId>, effects: Effects) -> Result<(), Error> {
        self.gathered.merge(effects);
        if self.telemetry.detail() { self.carry_out(cause).await } else { Ok(()) }
    }

    /// Carries out the queued effects in the order of [`crate::raft::effects`]. The events that
    /// explain why a leader replicates (a client request, a won election) are reported first,
    /// because they are the cause of the messages.
    async fn carry_out(&mut self, cause: Option<EventId>) -> Result<(), Error> {
        let Effects { replicate, persist, send, apply, readable, answer, mut events } =
            std::mem::take(&mut self.gathered);
        debug_assert!(
            apply.is_empty() && readable.is_empty(),
            "a replica applies and reads by itself"
        );
        let is_cause = |event: &&RaftEvent| match event {
            RaftEvent::Asked { .. } => true,
            event => !replicate.is_empty() && !matches!(event, RaftEvent::Appended { .. }),
        };
        let later = events.split_off(events.iter().take_while(is_cause).count());
        let cause = self.report_events(cause, events);
        self.post(replicate, cause.as_ref());
        if !persist.is_empty() {
            self.io.save(persist).await?;
        }
        let latest = self.report_events(cause, later);
        self.post(send, latest.as_ref());
        answer.into_iter().for_each(|(id, outcome)| self.batches.settle(id, outcome));
        Ok(())
    }

    fn report_events(&mut self, cause: Option<EventId>, events: Vec<RaftEvent>) -> Option<EventId> {
        self.telemetry.tell(&self.clock, cause, events)
    }

    fn post(&mut self, messages: Vec<Outgoing>, cause: Option<&EventId>) {
        for Outgoing { to, message } in messages {
            let (envelope, report) = self.telemetry.envelope(&self.clock, to, &message, cause);
            if self.clock.is_frozen() {
                self.traffic.sent.insert(envelope.to.clone(), envelope.id.clone());
            }
            self.io.send(envelope, report);
        }
    }

    /// Returns when to wake up: at the node's next timer, or at the next tick if clients are
    /// waiting.
    fn next_wake(&mut self) -> Option<Instant> {
        let ticks = if self.replica.waiting() > 0 { 1 } else { self.replica.node().ticks_left() };
        self.clock.after(ticks)
    }

    /// Answers a request from the keeper, after carrying out all earlier effects.
    async fn answer_question(&mut self, question: Question) -> Result<(), Error> {
        self.carry_out(None).await?;
        let mut result = Ok(serde_json::Value::Null);
        match &question.ask {
            Ask::Speed(speed) if *speed > 0.0 && speed.is_finite() => {
                self.clock.set_speed(*speed);
                self.set_client_timeout();
                self.report_timer();
            }
            Ask::Speed(speed) => result = Err(format!("a clock cannot run at speed {speed}")),
            Ask::Freeze(frozen) => {
                if !frozen {
                    self.traffic = Traffic::default();
                }
                self.clock.freeze(*frozen);
                self.report_timer();
            }
            ask @ (Ask::Tick(command) | Ask::Timer(command)) if self.clock.is_frozen() => {
                let ticks =
                    if matches!(ask, Ask::Tick(_)) { 1 } else { self.replica.node().ticks_left() };
                for _ in 0..ticks {
                    let effects = self.replica.tick();
                    self.gather(command.clone(), effects).await?;
                }
                self.carry_out(command.clone()).await?;
            }
            Ask::Tick(_) | Ask::Timer(_) => {
                result = Err("the clock is running; freeze it first".into())
            }
            Ask::Detail(wanted) => {
                self.telemetry.want_detail(*wanted);
                self.set_detail(*wanted);
            }
            Ask::Route { .. } => unreachable!("the peer connections handle routing"),
            Ask::Words(words) if *words == ["traffic"] => {
                result = Ok(serde_json::json!(self.traffic))
            }
            Ask::Words(words) if *words == ["reload-rules"] => match self.io.rules() {
                Ok(rules) => self.replica.set_rules(rules),
                Err(why) => result = Err(why.to_string()),
            },
            Ask::Words(words) => result = status::answer(&self.replica, words),
        }
        question.answer(result);
        Ok(())
    }

    fn set_client_timeout(&mut self) {
        let wall = (CLIENT_TIMEOUT / self.clock.tick().as_secs_f64()) as u64;
        self.replica.set_client_timeout(wall.max(2 * ELECTION_TIMEOUT.end()));
    }

    /// Turns detail mode on or off. When it is turned on, the current state is reported first.
    /// When it is turned off, observers are notified that their copy of the log may become stale.
    fn set_detail(&mut self, detail: bool) {
        if self.telemetry.set_detail(detail) {
            self.replica.watch(detail);
            if detail {
                self.telemetry.report(status::standing(self.replica.node()));
                self.report_timer();
            } else {
                self.telemetry.report(vec![self.replica.node().describe("unwatched")]);
            }
        }
    }

    /// Reports the time left on the election timer to observers.
    fn report_timer(&mut self) {
        let node = self.replica.node();
        if self.telemetry.detail() && node.role() != Role::Leader {
            let timeout_us = self.clock.wall_us(node.ticks_left() * crate::raft::node::TICK_US);
            self.telemetry.report(vec![RaftEvent::Timer { timeout_us }]);
        }
    }
}

async fn stopped([terminate, interrupt]: &mut [Signal; 2]) {
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
}

async fn wait_until(wake: Option<Instant>) {
    match wake {
        Some(wake) => sleep_until(wake).await,
        None => std::future::pending().await,
    }
}
