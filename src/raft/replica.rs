//! A node together with its state machine and its clients (§8).
//!
//! A client may connect to any node. The replica keeps each pending request of its own clients and
//! passes it to the leader: directly to its own [`Node`], or to another node in a
//! [`Message::Forward`]. The client gets its reply when this replica applies the entry or receives
//! the leader's [`Message::ForwardReply`], whichever happens first. If the leader changes or does
//! not reply, the request is sent again with the same id. The state machine's session table ensures
//! that the request is applied only once.
//!
//! Every request gets a reply. After the timeout set with [`Replica::set_client_timeout`], the
//! client gets an error. For a write that may already be in a log, the error says that the write
//! may still be applied.
//!
//! The replica handles the `apply` and `readable` effects itself and puts the results into `answer`
//! and `send`, so its driver deals only with the disk, the network and the clients. This keeps the
//! order of [`super::effects`]: the results are part of the same `Effects` value, and the driver
//! sends them only after it has written `persist` to disk.

use std::collections::{BTreeMap, HashMap};

use super::effects::{Effects, ReadId, Unanswered};
use super::event::{Index, NodeName, RaftEvent, Role, Term};
use super::kv::{Command, Machine, Reply};
use super::log::Snapshot;
use super::message::{ClientRequest, Entry, Message, Outgoing, Payload, Request, RequestId};
use super::node::{ELECTION_TIMEOUT, Node, NotLeader};
use super::rules::Rules;

/// Ticks after which an unanswered request is sent again: the longest election timeout.
const RETRY: u64 = *ELECTION_TIMEOUT.end();
/// The default client timeout in ticks: ten times the longest election timeout.
const CLIENT_TIMEOUT: u64 = 10 * RETRY;
/// A snapshot is taken whenever the applied index is a multiple of this number.
const SNAPSHOT_EVERY: Index = 16_384;
/// A snapshot replaces the log only after this many further entries have been applied, so that a
/// follower that is slightly behind can still catch up from the log.
const SNAPSHOT_LAG: Index = 8_192;

/// The approximate size limit of a `Forward` or `ForwardReply` message, in bytes.
const MESSAGE_BYTES: usize = 8 << 20;

/// A pending request from one of this node's clients.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Waiting {
    request: ClientRequest,
    /// The tick at which the request arrived, and the tick at which it was last sent.
    since: u64,
    sent: u64,
    /// The leader that the request was last sent to, and that leader's term.
    to: Option<(NodeName, Term)>,
}

/// A node with its state machine and its clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replica {
    node: Node,
    machine: Machine,
    now: u64,
    client_timeout: u64,
    waiting: BTreeMap<RequestId, Waiting>,
    /// On the leader: the node that each unapplied request came from.
    forwarded: HashMap<RequestId, NodeName>,
    /// On the leader: the reads that are waiting for confirmation of its leadership.
    reads: HashMap<ReadId, (NodeName, RequestId, Command)>,
    next_read: ReadId,
    /// `taken` is the snapshot that will replace the log later. `due` is the snapshot that replaces
    /// the log in this step.
    taken: Option<Snapshot>,
    due: Option<Snapshot>,
    snapshots: (Index, Index),
    watched: bool,
}

impl Replica {
    /// Creates a replica and restores its state machine from the node's snapshot.
    pub fn new(node: Node) -> Result<Self, BadSnapshot> {
        let machine = node.snapshot().map_or(Ok(Machine::default()), restore)?;
        Ok(Self {
            node,
            machine,
            now: 0,
            client_timeout: CLIENT_TIMEOUT,
            waiting: BTreeMap::new(),
            forwarded: HashMap::new(),
            reads: HashMap::new(),
            next_read: 0,
            taken: None,
            due: None,
            snapshots: (SNAPSHOT_EVERY, SNAPSHOT_LAG),
            watched: true,
        })
    }

    pub fn node(&self) -> &Node {
        &self.node
    }

    pub fn machine(&self) -> &Machine {
        &self.machine
    }

    /// Sets the number of ticks after which a pending request fails.
    pub fn set_client_timeout(&mut self, ticks: u64) {
        self.client_timeout = ticks;
    }

    /// Takes a snapshot whenever the applied index is a multiple of `every`, and compacts the log
    /// `lag` entries later. `lag` must be less than `every`. Nodes with different settings compact
    /// at different indexes.
    pub fn set_snapshots(&mut self, every: Index, lag: Index) {
        assert!((1..every).contains(&lag), "a snapshot replaces the log before the next is taken");
        self.snapshots = (every, lag);
    }

    /// Chooses between detailed events (true) and state changes only (false).
    pub fn watch(&mut self, watched: bool) {
        self.watched = watched;
        self.node.watch(watched);
    }

    /// Sets the safety rules that the node follows from now on.
    pub fn set_rules(&mut self, rules: Rules) {
        self.node.set_rules(rules);
    }

    /// Returns the number of pending client requests.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Handles a message from the node `from`.
    pub fn step(&mut self, from: &str, message: Message) -> Effects {
        let (leader, mut effects) = (self.current_leader(), Effects::default());
        match message {
            Message::Rpc(rpc) => effects = self.node.step(from, rpc),
            Message::Forward(requests) => self.handle_as_leader(from, requests, &mut effects),
            Message::ForwardReply(replies) => {
                replies
                    .into_iter()
                    .for_each(|(id, reply)| self.answer(id, Ok(reply), &mut effects));
            }
        }
        self.finish(leader, effects)
    }

    /// Advances time by one tick.
    pub fn tick(&mut self) -> Effects {
        let leader = self.current_leader();
        self.now += 1;
        let mut effects = self.node.tick();
        self.expire_requests(&mut effects);
        self.retry(&mut effects);
        self.finish(leader, effects)
    }

    /// Accepts requests from this node's clients. Each gets one reply in [`Effects::answer`].
    pub fn ask(&mut self, requests: Vec<ClientRequest>) -> Effects {
        let (leader, mut effects) = (self.current_leader(), Effects::default());
        let ids = requests.iter().map(|request| request.id).collect();
        for request in requests {
            self.emit_asked(&request, &mut effects);
            self.waiting
                .insert(request.id, Waiting { request, since: self.now, sent: self.now, to: None });
        }
        self.dispatch(ids, &mut effects);
        self.finish(leader, effects)
    }

    /// Drops the pending requests of a client that has disconnected.
    pub fn forget(&mut self, client: super::message::ClientId) {
        let serial = |serial| RequestId { client, serial };
        let gone: Vec<RequestId> =
            self.waiting.range(serial(0)..=serial(u64::MAX)).map(|(id, _)| *id).collect();
        gone.iter().for_each(|id| drop(self.waiting.remove(id)));
    }

    fn current_leader(&self) -> Option<(NodeName, Term)> {
        Some((self.node.leader()?.clone(), self.node.term()))
    }

    /// Updates the state machine, and resends all pending requests if the leader has changed.
    fn finish(&mut self, before: Option<(NodeName, Term)>, mut effects: Effects) -> Effects {
        self.carry_out(&mut effects);
        if self.current_leader() != before {
            if self.node.role() != Role::Leader {
                self.forwarded.clear();
                self.reads.clear();
            }
            let ids = self.waiting.keys().copied().collect();
            self.dispatch(ids, &mut effects);
        }
        effects
    }

    /// Passes local clients' requests to the leader. If no leader is known, they stay pending.
    fn dispatch(&mut self, ids: Vec<RequestId>, effects: &mut Effects) {
        let Some((leader, term)) = self.current_leader().filter(|_| !ids.is_empty()) else {
            return;
        };
        let mut requests = Vec::with_capacity(ids.len());
        for id in ids {
            if let Some(waiting) = self.waiting.get_mut(&id) {
                (waiting.to, waiting.sent) = (Some((leader.clone(), term)), self.now);
                requests.push(waiting.request.clone());
            }
        }
        if leader == *self.node.name() {
            self.handle_as_leader(&leader, requests, effects);
        } else {
            let message =
                |requests| Outgoing { to: leader.clone(), message: Message::Forward(requests) };
            // Keep a client's requests in one message, so that a lost message cannot let a later
            // request overtake an earlier one.
            let same_client = |a: &ClientRequest, b: &ClientRequest| a.id.client == b.id.client;
            let size = |request: &ClientRequest| 48 + request.command.size();
            effects.send.extend(chunks(requests, size, same_client).into_iter().map(message));
        }
    }

    /// Appends the writes and starts the reads that came from the node `from`, which may be this
    /// node. If this node is not the leader, it drops the requests. The sender resends them when it
    /// learns of the new leader.
    fn handle_as_leader(
        &mut self,
        from: &str,
        requests: Vec<ClientRequest>,
        effects: &mut Effects,
    ) {
        if self.node.role() != Role::Leader {
            return;
        }
        let (mut writes, mut reads) = (Vec::new(), Vec::new());
        for ClientRequest { id, settled, command } in requests {
            match command {
                Command::Write(command) => {
                    writes.extend(self.admit(from, Request { id, settled, command }, effects))
                }
                read => {
                    self.next_read += 1;
                    self.reads.insert(self.next_read, (from.into(), id, read));
                    reads.push(self.next_read);
                }
            }
        }
        if !writes.is_empty() {
            let proposed = self.node.propose(writes).map(|(_, effects)| effects);
            self.add(proposed, effects);
        }
        if !reads.is_empty() {
            let read = self.node.read(reads);
            self.add(read, effects);
        }
    }

    /// Returns the payload to append for a write. Returns `None` if the write is already in this
    /// leader's log or was already applied. If it was already applied, also sends the stored reply.
    fn admit(&mut self, from: &str, request: Request, effects: &mut Effects) -> Option<Payload> {
        if let Some(reply) = self.machine.reply_of(request.id).cloned() {
            self.deliver(from, vec![(request.id, reply)], effects);
            return None;
        }
        let known = self.forwarded.insert(request.id, from.into()).is_some();
        (!known).then_some(Payload::Request(request))
    }

    fn add(&mut self, more: Result<Effects, NotLeader>, effects: &mut Effects) {
        let mut more = more.expect("only a leader accepts requests");
        self.carry_out(&mut more);
        effects.merge(more);
    }

    /// Applies committed entries, runs confirmed reads, and replies to local and remote clients.
    fn carry_out(&mut self, effects: &mut Effects) {
        if let Some(snapshot) = &effects.persist.snapshot
            && snapshot.index > self.machine.applied()
        {
            self.machine = restore(snapshot).expect("the leader sends a valid snapshot");
        }
        let mut remote: BTreeMap<NodeName, Vec<(RequestId, Reply)>> = BTreeMap::new();
        for entry in std::mem::take(&mut effects.apply) {
            let Some((id, reply)) = self.apply(&entry) else { continue };
            if let Some(origin) =
                self.forwarded.remove(&id).filter(|origin| origin != self.node.name())
            {
                remote.entry(origin).or_default().push((id, reply));
            } else {
                self.answer(id, Ok(reply), effects);
            }
        }
        for read in std::mem::take(&mut effects.readable) {
            let Some((origin, id, command)) = self.reads.remove(&read) else { continue };
            let reply = self.machine.read(&command);
            if self.watched {
                let (request, index) = (id.unique(), self.machine.applied());
                effects.events.push(RaftEvent::Read { request, index });
            }
            if origin == *self.node.name() {
                self.answer(id, Ok(reply), effects);
            } else {
                remote.entry(origin).or_default().push((id, reply));
            }
        }
        remote.into_iter().for_each(|(origin, replies)| self.deliver(&origin, replies, effects));
        self.compact(effects);
    }

    fn apply(&mut self, entry: &Entry) -> Option<(RequestId, Reply)> {
        let reply = self.machine.apply(entry);
        let (every, lag) = self.snapshots;
        if self.taken.as_ref().is_some_and(|snapshot| snapshot.index + lag == entry.index) {
            self.due = self.taken.take();
        }
        if entry.index.is_multiple_of(every) {
            let data =
                postcard::to_stdvec(&self.machine).expect("a state machine always encodes").into();
            self.taken = Some(Snapshot { index: entry.index, term: entry.term, data });
        }
        reply
    }

    fn compact(&mut self, effects: &mut Effects) {
        if let Some(snapshot) = self.due.take() {
            effects.merge(self.node.compact(snapshot));
        }
    }

    /// Sends replies to the node `origin`, which the clients are connected to.
    fn deliver(&mut self, origin: &str, replies: Vec<(RequestId, Reply)>, effects: &mut Effects) {
        if origin == self.node.name() {
            replies.into_iter().for_each(|(id, reply)| self.answer(id, Ok(reply), effects));
        } else {
            let name = self.node.name();
            let fitting = |(id, reply): (RequestId, Reply)| match reply.size() {
                size if size <= MESSAGE_BYTES => (id, reply),
                _ => (
                    id,
                    Reply::Error(format!(
                        "ERR the reply is too large to forward; connect to {name} directly"
                    )),
                ),
            };
            let replies = replies.into_iter().map(fitting).collect();
            for chunk in chunks(replies, |(_, reply)| reply.size(), |_, _| false) {
                effects
                    .send
                    .push(Outgoing { to: origin.into(), message: Message::ForwardReply(chunk) });
            }
        }
    }

    fn answer(&mut self, id: RequestId, outcome: Result<Reply, Unanswered>, effects: &mut Effects) {
        if self.waiting.remove(&id).is_none() {
            return;
        }
        if self.watched {
            let text = outcome.as_ref().map_or_else(ToString::to_string, ToString::to_string);
            effects.events.push(RaftEvent::Answered { request: id.unique(), text });
        }
        effects.answer.push((id, outcome));
    }

    /// Fails the requests that have reached the client timeout.
    fn expire_requests(&mut self, effects: &mut Effects) {
        let late = |(id, w): (&RequestId, &Waiting)| {
            (self.now - w.since >= self.client_timeout).then_some(*id)
        };
        let late: Vec<RequestId> = self.waiting.iter().filter_map(late).collect();
        for id in late {
            let waiting = &self.waiting[&id];
            let why = match (&waiting.to, &waiting.request.command) {
                (None, _) => Unanswered::NoLeader,
                (Some((to, _)), Command::Write(_)) => Unanswered::Unconfirmed(to.clone()),
                (Some((to, _)), _) => Unanswered::Silent(to.clone()),
            };
            self.answer(id, Err(why), effects);
        }
    }

    /// Resends forwarded requests that are still unanswered, because a message may have been lost.
    fn retry(&mut self, effects: &mut Effects) {
        if self.node.role() == Role::Leader {
            return;
        }
        let silent = |(id, w): (&RequestId, &Waiting)| (self.now - w.sent >= RETRY).then_some(*id);
        let ids = self.waiting.iter().filter_map(silent).collect();
        self.dispatch(ids, effects);
    }

    fn emit_asked(&self, request: &ClientRequest, effects: &mut Effects) {
        if self.watched {
            let forwarded_to =
                self.node.leader().filter(|leader| *leader != self.node.name()).cloned();
            let (request, text) = (request.id.unique(), request.command.to_string());
            effects.events.push(RaftEvent::Asked { request, text, forwarded_to });
        }
    }
}

/// Splits items into messages of bounded size. Adjacent items for which `together` returns true
/// stay in the same message.
fn chunks<T>(
    items: Vec<T>,
    size: impl Fn(&T) -> usize,
    together: impl Fn(&T, &T) -> bool,
) -> Vec<Vec<T>> {
    let (mut chunks, mut bytes): (Vec<Vec<T>>, usize) = (Vec::new(), 0);
    for item in items {
        bytes += size(&item);
        match chunks.last_mut() {
            Some(last)
                if bytes <= MESSAGE_BYTES
                    || last.last().is_some_and(|before| together(before, &item)) =>
            {
                last.push(item);
            }
            _ => {
                bytes = size(&item);
                chunks.push(vec![item]);
            }
        }
    }
    chunks
}

/// A snapshot that cannot be read.
#[derive(Debug, thiserror::Error)]
pub struct BadSnapshot {
    index: Index,
    reason: postcard::Error,
}

impl std::fmt::Display for BadSnapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let message = crate::i18n::Message::new("raft-bad-snapshot");
        message.with("index", self.index).with("why", &self.reason).fmt(f)
    }
}

fn restore(snapshot: &Snapshot) -> Result<Machine, BadSnapshot> {
    postcard::from_bytes(&snapshot.data)
        .map_err(|reason| BadSnapshot { index: snapshot.index, reason })
}
