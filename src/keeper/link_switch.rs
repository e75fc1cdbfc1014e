//! The link switch: what happens to messages between machines.
//!
//! A machine that is routed here dials the switch instead of its peer and says in its first frame whom it wants. Every
//! frame after that is one message; the switch reads its envelope and never its body. A connection has two lanes, one for
//! each direction; a *lane* is a queue of messages with the moment at which each is due, and a task that writes them out.
//!
//! What a link's [`LinkRule`] asks for is decided when a message comes in (`Switch::admit`): lost, held, or on its
//! way, after a delay. In a frozen world everything is held. In slow motion a message takes a while even on a clear link
//! ([`flight`]), so that it can be seen.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::codec::{FramedRead, FramedWrite, LengthDelimitedCodec};

use super::event_log::command;
use super::{Keeper, Refusal};
use crate::sandbox::machines;
use crate::world::command::{Links, Which};
use crate::world::event::{Link, LinkRule, Message};
use crate::world::wire::{Dial, Envelope, codec, decode};
use crate::world::world_state::flight;
use crate::world::{EventId, Name, What};

/// How many messages may wait on one lane; more are lost, as on a real link.
const LANE: usize = 4096;
/// How long a machine may take to accept a connection.
const DIAL: Duration = Duration::from_secs(2);
/// How long a message that is asked for by hand may still be on its way into the switch.
const MOMENT: Duration = Duration::from_secs(1);

/// The switch's state; the rules themselves are in the world's picture.
pub struct Switch {
    listener: RefCell<Option<TcpListener>>,
    held: RefCell<VecDeque<Held>>,
    frozen: Cell<bool>,
    chance: RefCell<StdRng>,
}

/// A message that waits until it is delivered by hand, or until the world thaws.
struct Held {
    letter: Letter,
    lane: mpsc::Sender<Letter>,
    /// Held by the freeze alone: the thaw lets it go.
    by_freeze: bool,
}

/// A message and when it is due.
#[derive(Clone)]
struct Letter {
    message: Message,
    frame: Bytes,
    due: Instant,
    /// Delivered by hand: goes even in a frozen world and over a cut.
    at_once: bool,
    /// The command that let it go, if it was held.
    command: Option<EventId>,
}

impl Switch {
    /// A switch with its listening socket; `seed` decides what gets lost.
    pub async fn listen(seed: u64) -> io::Result<Self> {
        let listener = TcpListener::bind((machines::switch(), machines::SWITCH_PORT)).await?;
        let (listener, chance) =
            (RefCell::new(Some(listener)), RefCell::new(StdRng::seed_from_u64(seed)));
        Ok(Self { listener, held: RefCell::default(), frozen: Cell::new(false), chance })
    }

    fn happens(&self, percent: u8) -> bool {
        percent > 0 && self.chance.borrow_mut().random_range(0..100) < percent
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
    /// One machine's connection to another.
    async fn relay(self: Rc<Self>, stream: TcpStream) {
        let (from, to) = stream.into_split();
        let mut from = FramedRead::new(from, codec());
        let Some(Ok(first)) = from.next().await else { return };
        let Ok(dial) = decode::<Dial>(&first) else { return };
        let (forth, letters) = mpsc::channel(LANE);
        let (back, replies) = mpsc::channel(LANE);
        let call = Call { dial, first: first.freeze(), lane: forth.downgrade() };
        let out = FramedWrite::new(to, codec());
        tokio::task::spawn_local(Rc::clone(&self).write_back(back.downgrade(), replies, out));
        tokio::task::spawn_local(Rc::clone(&self).write_forth(call, letters, back));
        self.admit_all(&mut from, &forth).await;
    }

    /// Admits every message of one direction until the connection ends.
    async fn admit_all(
        self: &Rc<Self>,
        from: &mut FramedRead<OwnedReadHalf, LengthDelimitedCodec>,
        lane: &mpsc::Sender<Letter>,
    ) {
        while let Some(Ok(frame)) = from.next().await {
            let Ok(envelope) = decode::<Envelope>(&frame) else { return };
            let Envelope { id, from, to, kind, note, cause, .. } = envelope;
            self.admit(Message { id, from, to, kind, note }, cause, frame.freeze(), lane);
        }
    }

    /// Decides what becomes of a message that enters a link.
    fn admit(
        self: &Rc<Self>,
        message: Message,
        cause: Option<String>,
        frame: Bytes,
        lane: &mpsc::Sender<Letter>,
    ) {
        let (rule, speed) = (self.rule_of(&message), self.see(|world| world.speed));
        self.report_of(&message.from, cause, What::Link(Link::Sent(message.clone())));
        if rule.cut || self.switch.happens(rule.loss) {
            let why = if rule.cut { "cut" } else { "loss" };
            return self.report_dropped(&message, why);
        }
        let flight = Duration::from_micros(flight(speed, &message.from, &message.to));
        let due = Instant::now() + flight + Duration::from_millis(rule.delay_ms);
        let letter = Letter { message, frame, due, at_once: false, command: None };
        if self.switch.happens(rule.dup) {
            self.post(letter.clone(), lane);
        }
        if rule.held || self.switch.frozen.get() {
            self.hold(letter, lane, !rule.held);
        } else {
            self.post(letter, lane);
        }
    }

    fn hold(self: &Rc<Self>, letter: Letter, lane: &mpsc::Sender<Letter>, by_freeze: bool) {
        let (who, id) = (letter.message.from.clone(), letter.message.id.clone());
        self.switch.held.borrow_mut().push_back(Held { letter, lane: lane.clone(), by_freeze });
        if !by_freeze {
            self.report_of(&who, None, What::Link(Link::Held { id }));
        }
    }

    fn post(self: &Rc<Self>, letter: Letter, lane: &mpsc::Sender<Letter>) {
        if let Err(full) = lane.try_send(letter) {
            self.report_dropped(&full.into_inner().message, "receiver down");
        }
    }

    fn report_dropped(self: &Rc<Self>, message: &Message, why: &str) {
        let dropped = Link::Dropped { id: message.id.clone(), why: why.into() };
        self.report_of(&message.to, Some(message.id.clone()), What::Link(dropped));
    }

    /// Waits until a letter may go. One that became held or cut in the meantime does not.
    async fn ripe(
        self: &Rc<Self>,
        letter: Letter,
        lane: &mpsc::WeakSender<Letter>,
    ) -> Option<Letter> {
        // A timer takes a millisecond and more, even for what is due.
        if letter.due > Instant::now() {
            tokio::time::sleep_until(letter.due).await;
        }
        if letter.at_once {
            return Some(letter);
        }
        if self.switch.frozen.get() {
            match lane.upgrade() {
                Some(lane) => self.hold(letter, &lane, true),
                None => self.report_dropped(&letter.message, "receiver down"),
            }
            return None;
        }
        let cut = self.rule_of(&letter.message).cut;
        if cut {
            self.report_dropped(&letter.message, "cut");
        }
        (!cut).then_some(letter)
    }

    /// The lane towards the machine that was dialled; connects to it when there is something to deliver.
    async fn write_forth(
        self: Rc<Self>,
        call: Call,
        mut letters: mpsc::Receiver<Letter>,
        back: mpsc::Sender<Letter>,
    ) {
        let mut line = None;
        while let Some(letter) = letters.recv().await {
            let Some(letter) = self.ripe(letter, &call.lane).await else { continue };
            line = match line.take().filter(Line::is_open) {
                None => self.dial(&call, &back).await,
                open => open,
            };
            match &mut line {
                Some(line) => self.deliver_by(&letter, &mut line.out).await,
                None => self.report_dropped(&letter.message, "receiver down"),
            }
        }
    }

    /// The lane back to the machine that dialled.
    async fn write_back(
        self: Rc<Self>,
        lane: mpsc::WeakSender<Letter>,
        mut letters: mpsc::Receiver<Letter>,
        mut out: Out,
    ) {
        while let Some(letter) = letters.recv().await {
            if let Some(letter) = self.ripe(letter, &lane).await {
                self.deliver_by(&letter, &mut out).await;
            }
        }
    }

    async fn deliver_by(self: &Rc<Self>, letter: &Letter, out: &mut Out) {
        if out.send(letter.frame.clone()).await.is_err() {
            return self.report_dropped(&letter.message, "receiver down");
        }
        let id = letter.message.id.clone();
        let cause = letter.command.clone().unwrap_or_else(|| id.clone());
        self.report_of(&letter.message.to, Some(cause), What::Link(Link::Delivered { id }));
    }

    /// Connects to the machine that was dialled and reads what it sends back.
    async fn dial(self: &Rc<Self>, call: &Call, back: &mpsc::Sender<Letter>) -> Option<Line> {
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

    /// Changes the rule of each of the links; what is held on a link that is no longer held is delivered.
    pub(super) fn set_rules(self: &Rc<Self>, links: &Links, change: impl Fn(&mut LinkRule)) {
        for (from, to) in self.links_in(links) {
            let old = self.see(|world| world.links.rule(&from, &to));
            let mut rule = old.clone();
            change(&mut rule);
            if rule != old {
                self.report(None, What::Link(Link::Rule { from, to, rule }));
            }
        }
        self.release(|keeper, held| !held.by_freeze && !keeper.rule_of(&held.letter.message).held);
    }

    /// The links of a set: those between machines that run or ran or are named, and any other that has a rule.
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

    /// The rule of the link between the two; for processes that have none of their own (`mount:/mnt/gv0`, a brick), that
    /// between their machines.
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

    /// Lets go, in order, of the held messages that `goes` picks.
    fn release(self: &Rc<Self>, goes: impl Fn(&Self, &Held) -> bool) {
        let held = self.switch.held.take();
        let (go, stay): (VecDeque<_>, VecDeque<_>) =
            held.into_iter().partition(|held| goes(self, held));
        *self.switch.held.borrow_mut() = stay;
        go.into_iter()
            .for_each(|held| self.post(Letter { command: command(), ..held.letter }, &held.lane));
    }

    /// Stops or starts time on the links.
    pub(super) fn freeze_links(self: &Rc<Self>, frozen: bool) {
        self.switch.frozen.set(frozen);
        if !frozen {
            self.release(|_, held| held.by_freeze);
        }
    }

    /// The messages that can be delivered by hand, oldest first.
    pub(super) fn waiting(&self) -> Vec<Message> {
        let held = self.switch.held.borrow();
        held.iter()
            .map(|held| held.letter.message.clone())
            .filter(|message| self.may_arrive(message))
            .collect()
    }

    fn may_arrive(&self, message: &Message) -> bool {
        self.see(|world| world.may_arrive(message))
    }

    /// Takes the oldest held message that fits, or the first that comes within a [`MOMENT`].
    async fn held(self: &Rc<Self>, fits: impl Fn(&Message) -> bool) -> Option<Held> {
        let mut held = None;
        self.until(MOMENT, |_| {
            held = self.take_held(&fits);
            held.is_some()
        })
        .await;
        held
    }

    /// Takes one held message: the oldest that fits. `None` if there is none.
    fn take_held(&self, fits: impl Fn(&Message) -> bool) -> Option<Held> {
        let mut held = self.switch.held.borrow_mut();
        let position = held.iter().position(|held| fits(&held.letter.message))?;
        held.remove(position)
    }

    /// Delivers one held message, or loses it. What is just being sent may take a moment to come.
    pub(super) async fn with_held(
        self: &Rc<Self>,
        which: &Which,
        arrives: bool,
    ) -> Result<Message, Refusal> {
        let fits = |message: &Message| match which {
            Which::Id(id) => message.id == *id,
            Which::Oldest(links) => {
                links.contains(&message.from, &message.to) && self.may_arrive(message)
            }
        };
        let none = match self.switch.frozen.get() {
            true => "no message is on its way there; do first what sends one, such as a write",
            false => "no message is held there; `lab hold all` holds what comes",
        };
        let held = self.held(fits).await.ok_or(none)?;
        let told = held.letter.message.clone();
        match arrives {
            true => self.deliver_held(held).await,
            false => self.report_dropped(&told, "asked"),
        }
        Ok(told)
    }

    /// In a frozen world: delivers the oldest message that waits for `to`.
    pub(super) async fn step_message(self: &Rc<Self>, to: &str) -> Result<Message, Refusal> {
        let held = self
            .held(|message| message.to == to)
            .await
            .ok_or(format!("no message waits for {to}"))?;
        let told = held.letter.message.clone();
        self.deliver_held(held).await;
        Ok(told)
    }

    /// Delivers one message past rules and freeze, and returns when it has arrived or is lost.
    async fn deliver_held(self: &Rc<Self>, held: Held) {
        let Held { mut letter, lane, .. } = held;
        (letter.due, letter.at_once, letter.command) = (Instant::now(), true, command());
        let id = letter.message.id.clone();
        self.post(letter, &lane);
        self.until(DIAL, |world| !world.links.flying.iter().any(|flying| flying.message.id == id))
            .await;
    }
}

type Out = FramedWrite<OwnedWriteHalf, LengthDelimitedCodec>;

/// A machine's call: whom it dialled, its first frame, and the lane of its messages.
struct Call {
    dial: Dial,
    first: Bytes,
    lane: mpsc::WeakSender<Letter>,
}

/// A connection to the machine that was dialled.
struct Line {
    out: Out,
    open: Rc<Cell<bool>>,
}

impl Line {
    fn is_open(&self) -> bool {
        self.open.get()
    }
}
