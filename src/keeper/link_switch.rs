//! The link switch, which delays, holds, duplicates and drops messages between machines.
//!
//! A machine that is routed through the switch connects to it instead of to its peer, and names the
//! peer in its first frame. Each later frame is one message. The switch reads the envelope but
//! never the body. A connection has one *lane* per direction: a queue of messages with their due
//! times, and a task that writes them out.
//!
//! `Keeper::admit` applies the link's [`LinkRule`] when a message arrives. In a frozen world every
//! message is held. In slow motion every message is delayed (see [`flight`]), so that it is visible
//! on the screen.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_util::codec::{FramedRead, FramedWrite, LengthDelimitedCodec};

use super::event_log::command;
use super::language::{refusal, refusal_about};
use super::{Keeper, Refusal};
use crate::sandbox::machines;
use crate::world::command::{Links, Which};
use crate::world::event::{Link, LinkRule, Message};
use crate::world::wire::{Dial, Envelope, codec, decode};
use crate::world::world_state::flight;
use crate::world::{EventId, Name, What};

/// The number of messages that can wait on one lane. Further messages are dropped, as on a real
/// link.
const LANE: usize = 4096;
/// The timeout for connecting to a machine.
const DIAL: Duration = Duration::from_secs(2);
/// How long `deliver` waits for a message that has been sent but has not reached the switch yet.
const ARRIVAL_WAIT: Duration = Duration::from_secs(1);

/// The switch's state. The link rules are stored in the `World`.
pub struct Switch {
    listener: RefCell<Option<TcpListener>>,
    held: RefCell<VecDeque<Held>>,
    frozen: Cell<bool>,
    /// Notifies the connections of the current Raft cluster when that cluster is replaced.
    cluster: RefCell<watch::Sender<bool>>,
    /// For each link, the last message that arrived during a freeze, and the run of its sender.
    last_admitted: RefCell<BTreeMap<(Name, Name), (EventId, Run)>>,
    rng: RefCell<StdRng>,
}

/// Identifies one run of a process: the number of times that the process has started. Message ids
/// are unique only within a run.
type Run = u32;

/// The process that opened a connection.
#[derive(Clone)]
struct Origin {
    run: Run,
    /// Becomes true when the sender's Raft cluster is replaced. Never does for other senders.
    retired: watch::Receiver<bool>,
}

impl Origin {
    fn is_retired(&self) -> bool {
        *self.retired.borrow()
    }

    /// Sleeps until `due`, or until the sender's cluster is replaced.
    async fn sleep_until(&mut self, due: Instant) {
        tokio::select! {
            () = tokio::time::sleep_until(due) => {}
            Ok(()) = self.retired.changed() => {}
        }
    }
}

/// A message that waits until it is delivered manually or the world thaws.
#[derive(Clone)]
struct Held {
    packet: Packet,
    lane: mpsc::Sender<Packet>,
    /// True if only the freeze holds the message, so that a thaw releases it.
    by_freeze: bool,
}

/// What to do with a held message.
#[derive(Clone, Copy)]
pub(super) enum HeldAction {
    Deliver,
    Drop,
    /// Delivers a copy and keeps the message held.
    Duplicate,
}

/// A message with its due time.
#[derive(Clone)]
struct Packet {
    message: Message,
    origin: Origin,
    frame: Bytes,
    due: Instant,
    /// True if the message was delivered manually. Such a message gets through even if the world is
    /// frozen or the link is cut.
    at_once: bool,
    /// The command that released the message, if it was held.
    command: Option<EventId>,
}

impl Switch {
    /// Binds the switch's socket. `seed` determines which messages are dropped or duplicated.
    pub async fn listen(seed: u64) -> io::Result<Self> {
        let listener = TcpListener::bind((machines::switch(), machines::SWITCH_PORT)).await?;
        let (listener, rng) =
            (RefCell::new(Some(listener)), RefCell::new(StdRng::seed_from_u64(seed)));
        let (held, last_admitted) = Default::default();
        Ok(Self {
            listener,
            held,
            frozen: Cell::new(false),
            cluster: RefCell::default(),
            last_admitted,
            rng,
        })
    }

    /// Creates a switch without a socket, for a world whose traffic never passes through the keeper.
    pub fn unconnected() -> Self {
        let rng = RefCell::new(StdRng::seed_from_u64(0));
        Self {
            listener: RefCell::default(),
            held: RefCell::default(),
            frozen: Cell::new(false),
            cluster: RefCell::default(),
            last_admitted: RefCell::default(),
            rng,
        }
    }

    fn happens(&self, percent: u8) -> bool {
        percent > 0 && self.rng.borrow_mut().random_range(0..100) < percent
    }
}

pub async fn accept(keeper: Rc<Keeper>) {
    let Some(listener) = keeper.switch.listener.take() else { return };
    while let Ok((stream, from)) = listener.accept().await {
        if !machines::admits(from, stream.local_addr()) {
            continue;
        }
        let _ = stream.set_nodelay(true);
        tokio::task::spawn_local(Rc::clone(&keeper).relay(stream));
    }
}

impl Keeper {
    /// Relays one machine's connection to another.
    async fn relay(self: Rc<Self>, stream: TcpStream) {
        let (from, to) = stream.into_split();
        let mut from = FramedRead::new(from, codec());
        let Some(Ok(first)) = from.next().await else { return };
        let Ok(dial) = decode::<Dial>(&first) else { return };
        let (forward, packets) = mpsc::channel(LANE);
        let (back, replies) = mpsc::channel(LANE);
        let call = Call { dial, first: first.freeze(), lane: forward.downgrade() };
        let out = FramedWrite::new(to, codec());
        tokio::task::spawn_local(Rc::clone(&self).write_back(back.downgrade(), replies, out));
        tokio::task::spawn_local(Rc::clone(&self).write_forward(call, packets, back));
        self.admit_all(&mut from, &forward).await;
    }

    /// Admits every message of one direction until the connection ends.
    async fn admit_all(
        self: &Rc<Self>,
        from: &mut FramedRead<OwnedReadHalf, LengthDelimitedCodec>,
        lane: &mpsc::Sender<Packet>,
    ) {
        let mut origin = None;
        while let Some(Ok(frame)) = from.next().await {
            let Ok(envelope) = decode::<Envelope>(&frame) else { return };
            let Envelope { id, from, to, kind, note, cause, .. } = envelope;
            let origin = origin.get_or_insert_with(|| self.origin(&from)).clone();
            if origin.is_retired() {
                return;
            }
            self.admit(Message { id, from, to, kind, note }, origin, cause, frame.freeze(), lane);
        }
    }

    fn origin(&self, name: &str) -> Origin {
        let is_node = self.see(|world| world.raft.nodes.contains_key(name));
        let cluster = is_node.then(|| self.switch.cluster.borrow().subscribe());
        Origin {
            run: self.run_of(name),
            retired: cluster.unwrap_or_else(|| watch::channel(false).1),
        }
    }

    /// Drops every message of the current Raft cluster. The next cluster uses the same names and
    /// terms, so it would take these messages for its own.
    pub(super) fn retire_cluster(&self) {
        self.switch.cluster.take().send_replace(true);
    }

    /// Applies the link's rule to a new message.
    fn admit(
        self: &Rc<Self>,
        message: Message,
        origin: Origin,
        cause: Option<String>,
        frame: Bytes,
        lane: &mpsc::Sender<Packet>,
    ) {
        let (rule, speed) = (self.rule_of(&message), self.see(|world| world.speed));
        self.report_of(&message.from, cause, What::Link(Link::Sent(message.clone())));
        if self.switch.frozen.get() {
            let link = (message.from.clone(), message.to.clone());
            let last = (message.id.clone(), origin.run);
            self.switch.last_admitted.borrow_mut().insert(link, last);
        }
        if rule.cut || self.switch.happens(rule.loss) {
            let why = if rule.cut { "cut" } else { "loss" };
            return self.report_dropped(&message, why);
        }
        let flight = Duration::from_micros(flight(speed, &message.from, &message.to));
        let due = Instant::now() + flight + Duration::from_millis(rule.delay_ms);
        let packet = Packet { message, origin, frame, due, at_once: false, command: None };
        if self.switch.happens(rule.dup) {
            self.post(packet.clone(), lane);
        }
        if rule.held || self.switch.frozen.get() {
            self.hold(packet, lane, !rule.held);
        } else {
            self.post(packet, lane);
        }
    }

    fn hold(self: &Rc<Self>, packet: Packet, lane: &mpsc::Sender<Packet>, by_freeze: bool) {
        let (who, id) = (packet.message.from.clone(), packet.message.id.clone());
        let held = Held { packet, lane: lane.clone(), by_freeze };
        self.switch.held.borrow_mut().push_back(held);
        if !by_freeze {
            self.report_of(&who, None, What::Link(Link::Held { id }));
        }
    }

    fn post(self: &Rc<Self>, packet: Packet, lane: &mpsc::Sender<Packet>) {
        if let Err(full) = lane.try_send(packet) {
            self.report_dropped(&full.into_inner().message, "receiver down");
        }
    }

    fn report_dropped(self: &Rc<Self>, message: &Message, why: &str) {
        let dropped = Link::Dropped { id: message.id.clone(), why: why.into() };
        self.report_of(&message.to, Some(message.id.clone()), What::Link(dropped));
    }

    /// Waits until a message is due. Returns `None` if it was held or its link was cut in the
    /// meantime.
    async fn when_due(
        self: &Rc<Self>,
        mut packet: Packet,
        lane: &mpsc::WeakSender<Packet>,
    ) -> Option<Packet> {
        // Skip the timer for a message that is already due, because sleeping takes at least a
        // millisecond.
        if packet.due > Instant::now() && !packet.origin.is_retired() {
            packet.origin.sleep_until(packet.due).await;
        }
        if packet.origin.is_retired() {
            self.report_dropped(&packet.message, "receiver down");
            return None;
        }
        if packet.at_once {
            return Some(packet);
        }
        if self.switch.frozen.get() {
            match lane.upgrade() {
                Some(lane) => self.hold(packet, &lane, true),
                None => self.report_dropped(&packet.message, "receiver down"),
            }
            return None;
        }
        let cut = self.rule_of(&packet.message).cut;
        if cut {
            self.report_dropped(&packet.message, "cut");
        }
        (!cut).then_some(packet)
    }

    /// Writes out the messages on the lane to the destination. Connects to that machine when
    /// there is a message to deliver.
    async fn write_forward(
        self: Rc<Self>,
        call: Call,
        mut packets: mpsc::Receiver<Packet>,
        back: mpsc::Sender<Packet>,
    ) {
        let mut line = None;
        while let Some(packet) = packets.recv().await {
            let Some(packet) = self.when_due(packet, &call.lane).await else { continue };
            line = match line.take().filter(Line::is_open) {
                None => self.dial(&call, &back).await,
                open => open,
            };
            match &mut line {
                Some(line) => self.deliver_by(&packet, &mut line.out).await,
                None => self.report_dropped(&packet.message, "receiver down"),
            }
        }
    }

    /// Writes out the messages on the lane back to the caller.
    async fn write_back(
        self: Rc<Self>,
        lane: mpsc::WeakSender<Packet>,
        mut packets: mpsc::Receiver<Packet>,
        mut out: Out,
    ) {
        while let Some(packet) = packets.recv().await {
            if let Some(packet) = self.when_due(packet, &lane).await {
                self.deliver_by(&packet, &mut out).await;
            }
        }
    }

    async fn deliver_by(self: &Rc<Self>, packet: &Packet, out: &mut Out) {
        if out.send(packet.frame.clone()).await.is_err() {
            return self.report_dropped(&packet.message, "receiver down");
        }
        let id = packet.message.id.clone();
        let cause = packet.command.clone().unwrap_or_else(|| id.clone());
        self.report_of(&packet.message.to, Some(cause), What::Link(Link::Delivered { id }));
    }

    /// Connects to the destination and starts reading its replies.
    async fn dial(self: &Rc<Self>, call: &Call, back: &mpsc::Sender<Packet>) -> Option<Line> {
        let address = self.listens_at(&call.dial.to)?;
        let stream = tokio::time::timeout(DIAL, TcpStream::connect(address)).await.ok()?.ok()?;
        let _ = stream.set_nodelay(true);
        let (from, to) = stream.into_split();
        let mut out = FramedWrite::new(to, codec());
        out.send(call.first.clone()).await.ok()?;
        let (keeper, back, open) = (Rc::clone(self), back.clone(), Rc::new(Cell::new(true)));
        let watched = Rc::clone(&open);
        tokio::task::spawn_local(async move {
            keeper.admit_all(&mut FramedRead::new(from, codec()), &back).await;
            watched.set(false);
        });
        Some(Line { out, open })
    }

    /// Changes the rule of each link, and delivers the messages on links that are no longer held.
    pub(super) fn set_rules(self: &Rc<Self>, links: &Links, change: impl Fn(&mut LinkRule)) {
        for (from, to) in self.links_in(links) {
            let old = self.see(|world| world.links.rule(&from, &to));
            let mut rule = old.clone();
            change(&mut rule);
            if rule != old {
                self.report(None, What::Link(Link::Rule { from, to, rule }));
            }
        }
        self.release(|keeper, held| !held.by_freeze && !keeper.rule_of(&held.packet.message).held);
    }

    /// Expands a set of links into pairs of machines. The candidates are the links between all
    /// known or named machines, and any link that has a rule.
    fn links_in(&self, links: &Links) -> BTreeSet<(Name, Name)> {
        self.see(|world| {
            let machines =
                world.processes.iter().filter(|(_, p)| p.role != "server").map(|(name, _)| name);
            let names: Vec<&Name> = machines.chain(links.named()).collect();
            let between = names.iter().flat_map(|from| names.iter().map(move |to| (*from, *to)));
            let ruled = world.links.rules.iter().map(|(from, to, _)| (from, to));
            let chosen =
                between.chain(ruled).filter(|(from, to)| from != to && links.contains(from, to));
            chosen.map(|(from, to)| (from.clone(), to.clone())).collect()
        })
    }

    /// Returns the rule for a message. If the two processes (a mount and a brick, say) have no rule
    /// of their own, the rule between their machines applies.
    fn rule_of(&self, message: &Message) -> LinkRule {
        let Message { from, to, .. } = message;
        self.see(|world| {
            let machine = |name: &Name| {
                world.processes.get(name).map_or_else(|| name.clone(), |p| p.machine.clone())
            };
            let own = world.links.rule(from, to);
            if own.is_clear() { world.links.rule(&machine(from), &machine(to)) } else { own }
        })
    }

    /// Releases, in order, the held messages for which the predicate `goes` returns true.
    fn release(self: &Rc<Self>, goes: impl Fn(&Self, &Held) -> bool) {
        let held = self.switch.held.take();
        let (go, stay): (VecDeque<_>, VecDeque<_>) =
            held.into_iter().partition(|held| goes(self, held));
        *self.switch.held.borrow_mut() = stay;
        go.into_iter()
            .for_each(|held| self.post(Packet { command: command(), ..held.packet }, &held.lane));
    }

    /// Freezes or thaws all links.
    pub(super) fn freeze_links(self: &Rc<Self>, frozen: bool) {
        self.switch.frozen.set(frozen);
        if !frozen {
            self.release(|_, held| held.by_freeze);
        }
    }

    /// Returns the messages that can be delivered manually, oldest first.
    pub(super) fn waiting(&self) -> Vec<Message> {
        let held = self.switch.held.borrow();
        held.iter()
            .map(|held| held.packet.message.clone())
            .filter(|message| self.may_arrive(message))
            .collect()
    }

    fn run_of(&self, name: &str) -> Run {
        self.see(|world| world.processes.get(name).map_or(0, |process| process.starts))
    }

    /// Returns true if `id` is the last message from `from` to `to` that arrived during a freeze.
    pub(super) fn was_last_admitted(&self, from: &str, to: &str, id: &str) -> bool {
        let last = self.switch.last_admitted.borrow().get(&(from.into(), to.into())).cloned();
        last == Some((id.into(), self.run_of(from)))
    }

    /// Returns true if the sender of a held message has restarted since it sent the message.
    pub(super) fn is_from_earlier_run(&self, message: &Message) -> bool {
        let held = self.switch.held.borrow();
        let held = held.iter().find(|held| held.packet.message.id == message.id);
        held.is_some_and(|held| held.packet.origin.run != self.run_of(&message.from))
    }

    fn may_arrive(&self, message: &Message) -> bool {
        self.see(|world| world.may_arrive(message))
    }

    /// Takes the oldest matching held message, waiting up to [`ARRIVAL_WAIT`] for one to arrive.
    async fn held(self: &Rc<Self>, fits: impl Fn(&Message) -> bool) -> Option<Held> {
        let mut held = None;
        self.until(ARRIVAL_WAIT, |_| {
            held = self.take_held(&fits);
            held.is_some()
        })
        .await;
        held
    }

    /// Takes the oldest matching held message, if there is one.
    fn take_held(&self, fits: impl Fn(&Message) -> bool) -> Option<Held> {
        let mut held = self.switch.held.borrow_mut();
        let position = held.iter().position(|held| fits(&held.packet.message))?;
        held.remove(position)
    }

    /// Delivers, drops or duplicates one held message.
    pub(super) async fn with_held(
        self: &Rc<Self>,
        which: &Which,
        action: HeldAction,
    ) -> Result<Message, Refusal> {
        let fits = |message: &Message| match which {
            Which::Id(id) => message.id == *id,
            Which::Oldest(links) => {
                links.contains(&message.from, &message.to) && self.may_arrive(message)
            }
        };
        let none = match self.switch.frozen.get() {
            true => "error-none-in-flight",
            false => "error-none-held",
        };
        let held = self.held(fits).await.ok_or_else(|| refusal(crate::i18n::Message::new(none)))?;
        let message = held.packet.message.clone();
        match action {
            HeldAction::Deliver => self.deliver_held(held).await,
            HeldAction::Drop => self.report_dropped(&message, "asked"),
            HeldAction::Duplicate => {
                self.switch.held.borrow_mut().push_front(held.clone());
                self.deliver_held(held).await;
            }
        }
        Ok(message)
    }

    /// Delivers the oldest message that is waiting for `to` in a frozen world.
    pub(super) async fn step_message(self: &Rc<Self>, to: &str) -> Result<Message, Refusal> {
        let held = self
            .held(|message| message.to == to)
            .await
            .ok_or_else(|| refusal_about("error-none-waiting", to))?;
        let message = held.packet.message.clone();
        self.deliver_held(held).await;
        Ok(message)
    }

    /// Delivers one message regardless of rules and freeze. Returns when it has arrived or is lost.
    async fn deliver_held(self: &Rc<Self>, held: Held) {
        let Held { mut packet, lane, .. } = held;
        (packet.due, packet.at_once, packet.command) = (Instant::now(), true, command());
        let id = packet.message.id.clone();
        self.post(packet, &lane);
        self.until(DIAL, |world| !world.links.flying.iter().any(|flying| flying.message.id == id))
            .await;
    }
}

type Out = FramedWrite<OwnedWriteHalf, LengthDelimitedCodec>;

/// An incoming connection: its destination, its first frame and its outgoing lane.
struct Call {
    dial: Dial,
    first: Bytes,
    lane: mpsc::WeakSender<Packet>,
}

/// A connection to the destination.
struct Line {
    out: Out,
    open: Rc<Cell<bool>>,
}

impl Line {
    fn is_open(&self) -> bool {
        self.open.get()
    }
}
