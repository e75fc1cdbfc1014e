//! Turns a step's events into the rows of its sequence diagram.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use super::{CLIENT, Lane, NodeState, Row, Tone, Weight};
use crate::diagram::width::clip;
use crate::i18n::{Message, Texts};
use crate::lab::evidence::Evidence;
use crate::raft::{EntryView, Index, RaftEvent, Role, Term};
use crate::world::event::{self, Link, Process, lived};
use crate::world::raft::Node;
use crate::world::safety::SafetyEvent;
use crate::world::{Event, What, World};

/// The longest command or reply that is quoted, in columns.
const QUOTE_LIMIT: usize = 24;
/// The time within which one command changes all its links, in microseconds.
const BURST: u64 = 200_000;

/// Returns the nodes' lanes and all rows.
pub(super) fn read(evidence: &Evidence, texts: &Texts) -> (Vec<Lane>, Vec<Row>) {
    let world = (*evidence.start).clone();
    let lane = |(name, node): (&String, &Node)| {
        let start = NodeState { role: world.is_up(name).then_some(node.role), term: node.term };
        Lane { name: name.clone(), title: name.clone(), start: Some(start) }
    };
    let mut lanes: Vec<_> = world.raft.nodes.iter().map(lane).collect();
    let mut reader =
        Reader { world, texts, rows: Vec::new(), open: HashMap::new(), sent: HashMap::new() };
    if !reader.world.links.rules.is_empty() {
        reader.network();
    }
    // Each process reports separately, so the journal can hold an effect before its cause.
    let mut events: Vec<_> = lived(&evidence.events).collect();
    events.sort_by_key(|event| event.at);
    let mut links_known_until = 0;
    let is_rule = |event: &Event| matches!(event.what, What::Link(Link::Rule { .. }));
    for (index, event) in events.iter().enumerate() {
        // One command changes many links. The command's row appears at the first change and shows
        // all the changes.
        if is_rule(event) && event.at >= links_known_until {
            let is_same_command = |next: &&&Arc<Event>| next.cause == event.cause;
            let burst = events[index..].iter().take_while(|next| next.at - event.at < BURST);
            for next in burst.filter(|next| is_rule(next)).filter(is_same_command) {
                reader.world.apply(next);
                links_known_until = next.at.saturating_add(1);
            }
            reader.network();
        } else if !is_rule(event) {
            reader.before(event);
            reader.world.apply(event);
        }
    }
    for name in reader.world.raft.nodes.keys() {
        if lanes.iter().all(|lane| lane.name != *name) {
            let start = Some(NodeState { role: None, term: 0 });
            lanes.push(Lane { name: name.clone(), title: name.clone(), start });
        }
    }
    let finish = |(mut row, message): (Row, Message)| {
        row.actors.sort();
        let message =
            message.with("who", row.actors.join(", ")).count("n", row.actors.len() as u64);
        Row { text: message.render(texts), ..row }
    };
    (lanes, reader.rows.into_iter().map(finish).collect())
}

struct Reader<'a> {
    /// The world before the event that is being read.
    world: World,
    texts: &'a Texts,
    /// The rows with their sentences, which still lack the names of the actors.
    rows: Vec<(Row, Message)>,
    /// The indexes of the rows that are still open, by sentence. The same event on another node is
    /// merged into an open row.
    open: HashMap<String, usize>,
    /// The messages that were sent, if the evidence has them, by id.
    sent: HashMap<String, event::Message>,
}

fn row(weight: Weight, tone: Tone) -> Row {
    Row { weight, tone, ..Row::default() }
}

impl Row {
    fn arrow(mut self, from: &str, to: &str) -> Self {
        self.arrows.push((from.into(), to.into()));
        self
    }

    fn reply(self, from: &str, to: &str) -> Self {
        Self { is_reply: true, ..self.arrow(from, to) }
    }

    /// Adds the message that caused the event, if another node sent it.
    fn caused_by(self, sender: Option<&str>, who: &str) -> Self {
        match sender {
            Some(sender) => self.arrow(sender, who),
            None => self,
        }
    }

    fn badge(self, badge: impl Into<String>) -> Self {
        Self { badge: badge.into(), ..self }
    }

    fn state(mut self, who: &str, role: Option<Role>, term: Term) -> Self {
        self.states.push((who.into(), NodeState { role, term }));
        self
    }
}

impl Reader<'_> {
    /// Adds a row about the node `who`. If an open row has the same sentence, adds the node to that
    /// row instead.
    fn add(&mut self, who: &str, message: Message, mut new: Row) {
        new.actors.push(who.into());
        let index = *self.open.entry(format!("{message:?}")).or_insert(self.rows.len());
        match self.rows.get_mut(index) {
            Some((old, _)) if old.actors.iter().any(|actor| actor == who) => {}
            Some((old, _)) => {
                old.arrows.extend(new.arrows);
                old.actors.extend(new.actors);
                old.states.extend(new.states);
            }
            None => self.rows.push((new, message)),
        }
    }

    /// Stops later events from joining the rows whose sentence has this id.
    fn close(&mut self, id: &str) {
        self.open.retain(|_, index| self.rows[*index].1.id() != id);
    }

    /// Reads an event that has not been applied to the world yet.
    fn before(&mut self, event: &Event) {
        let (who, node) = (&*event.who, self.world.raft.nodes.get(&event.who).cloned());
        match (&event.what, node) {
            (What::Raft(raft), node) => {
                let sender = event.cause.as_deref().and_then(|id| id.split('#').next());
                let sender =
                    sender.filter(|name| *name != who && self.world.raft.nodes.contains_key(*name));
                self.raft(who, &node.unwrap_or_default(), sender, raft);
            }
            (What::Process(process), Some(node)) => {
                let (id, role) = match process {
                    Process::Ended { .. } => ("killed", None),
                    Process::Paused => ("paused", None),
                    Process::Resumed => ("resumed", Some(node.role)),
                    _ => return,
                };
                self.fault(who, id, role, node.term);
            }
            (What::Safety(safety), _) => {
                let nodes = match safety {
                    SafetyEvent::Switched(switch) if switch.secret => return,
                    SafetyEvent::Switched(switch) => &switch.nodes,
                    SafetyEvent::Violated(violation) => &violation.nodes,
                };
                let sentence = crate::diagram::describe::describe(self.texts, event).1;
                let message = Message::new("report-verbatim").with("text", sentence);
                self.open.clear();
                for node in nodes {
                    self.add(node, message.clone(), row(Weight::Deciding, Tone::Fault));
                }
            }
            (What::Link(Link::Sent(message)), _) => {
                self.sent.insert(message.id.clone(), message.clone());
            }
            (What::Link(Link::Dropped { id, why }), _) if why == "asked" => {
                let Some(lost) = self.sent.remove(id) else { return };
                let message = Message::new("sequence-dropped")
                    .with("kind", lost.kind)
                    .with("from", &lost.from);
                let row = row(Weight::Deciding, Tone::Fault).arrow(&lost.from, &lost.to);
                self.open.clear();
                self.add(&lost.to, message, Row { is_lost: true, ..row });
            }
            _ => {}
        }
    }

    /// Adds a row for a process that stops or starts.
    fn fault(&mut self, who: &str, id: &str, role: Option<Role>, term: Term) {
        let message = Message::new(&format!("sequence-{id}"));
        let last = self.rows.len().wrapping_sub(1);
        self.open.retain(|_, index| *index == last);
        let tone = if role.is_some() { Tone::Neutral } else { Tone::Fault };
        let badge = self.texts.get(&format!("sequence-badge-{id}"));
        self.add(who, message, row(Weight::Deciding, tone).badge(badge).state(who, role, term));
    }

    fn raft(&mut self, who: &str, node: &Node, sender: Option<&str>, event: &RaftEvent) {
        match event {
            // If the node was never seen to stop, it was only restarted because the world was
            // reopened.
            RaftEvent::Booted { .. } if node.alive => {}
            RaftEvent::Booted { term, .. } => {
                self.fault(who, "started", Some(Role::Follower), *term)
            }
            RaftEvent::State { term, role, .. } => self.role(who, node, sender, *role, *term),
            RaftEvent::Vote { term, candidate, granted, why } => {
                let about =
                    |id: &str| Message::new(id).with("term", term).with("candidate", candidate);
                let request = row(Weight::Detail, Tone::Neutral).arrow(candidate, who);
                self.add(who, about("sequence-request-vote"), request);
                let is_lost = self.world.links.rule(who, candidate).cut;
                let (id, reply) = match &**why {
                    _ if is_lost => ("sequence-vote-lost", row(Weight::Detail, Tone::Fault)),
                    _ if *granted => ("sequence-vote", row(Weight::Normal, Tone::Success)),
                    "log_not_up_to_date" => {
                        ("sequence-refuse-log", row(Weight::Deciding, Tone::Fault))
                    }
                    "already_voted" => ("sequence-refuse-voted", row(Weight::Normal, Tone::Fault)),
                    _ => ("sequence-refuse-term", row(Weight::Detail, Tone::Fault)),
                };
                self.add(who, about(id), Row { is_lost, ..reply.reply(who, candidate) });
            }
            RaftEvent::Asked { text, forwarded_to, request } => {
                let about = |id: &str| {
                    Message::new(id).with("text", clip(text, QUOTE_LIMIT)).with("request", request)
                };
                if sender.is_none() {
                    // Request ids repeat, so a new request must not join an earlier row.
                    self.close("sequence-asked");
                    self.close("sequence-answered");
                    self.add(
                        who,
                        about("sequence-asked"),
                        row(Weight::Normal, Tone::Neutral).arrow(CLIENT, who),
                    );
                }
                if let Some(leader) = forwarded_to {
                    let forward = row(Weight::Detail, Tone::Neutral).arrow(who, leader);
                    self.add(who, about("sequence-forwarded").with("leader", leader), forward);
                }
            }
            RaftEvent::Answered { text, request } => {
                let message =
                    Message::new("sequence-answered").with("text", clip(text, QUOTE_LIMIT));
                self.add(
                    who,
                    message.with("request", request),
                    row(Weight::Normal, Tone::Neutral).reply(who, CLIENT),
                );
            }
            event => self.log(who, node, sender, event),
        }
    }

    fn role(&mut self, who: &str, node: &Node, sender: Option<&str>, role: Role, term: Term) {
        let about = |id: &str| Message::new(id).with("term", term);
        let texts = self.texts;
        let badge = |id: &str| {
            texts.with(&format!("sequence-badge-{id}"), &[("term", term.to_string().into())])
        };
        let (message, row) = match (node.role, role) {
            (old, new) if old == new && node.term == term => return,
            (_, Role::Candidate) => (
                about("sequence-candidate"),
                row(Weight::Normal, Tone::Candidate).badge(badge("candidate")),
            ),
            (_, Role::Leader) => {
                let message =
                    about("sequence-elected").count("votes", node.votes.len().max(1) as u64);
                (message, row(Weight::Deciding, Tone::Success).badge(badge("leader")))
            }
            (Role::Leader, Role::Follower) => {
                let id = if term > node.term { "sequence-steps-down" } else { "sequence-resigns" };
                (
                    about(id),
                    row(Weight::Deciding, Tone::Fault)
                        .badge(badge("follower"))
                        .caused_by(sender, who),
                )
            }
            (Role::Candidate, Role::Follower) => {
                // Losing an election to a leader of the same term deserves a row. Stepping down for
                // a higher term is routine.
                let weight = if term == node.term { Weight::Normal } else { Weight::Background };
                let row = row(weight, Tone::Neutral).badge(badge("follower"));
                (about("sequence-gives-up"), row.caused_by(sender, who))
            }
            (Role::Follower, Role::Follower) => return,
        };
        self.add(who, message, row.state(who, Some(role), term));
    }

    /// Reads the events of log replication.
    fn log(&mut self, who: &str, node: &Node, sender: Option<&str>, event: &RaftEvent) {
        let between = |first: Index, last: Index| -> Vec<_> {
            node.log.iter().filter(|entry| (first..=last).contains(&entry.index)).cloned().collect()
        };
        let about =
            |id: &str, entries: &[EntryView]| Message::new(id).nested("entries", describe(entries));
        // A no-op matters only if it is what commits a command from an earlier term.
        let is_command = |entry: &EntryView| entry.text != "no-op";
        let has_pending = between(node.settled + 1, Index::MAX).iter().any(is_command);
        let weigh = |entries: &[EntryView], weight| match entries.iter().any(is_command) {
            true => weight,
            false if has_pending => Weight::Detail,
            false => Weight::Background,
        };
        match (event, sender) {
            (RaftEvent::Appended { entries }, _) if node.role == Role::Leader => {
                let row = row(weigh(entries, Weight::Detail), Tone::Neutral)
                    .badge(format!("+{}", indexes(entries)));
                self.add(who, about("sequence-appended", entries), row);
            }
            (RaftEvent::Appended { entries }, Some(leader)) => {
                let row = row(weigh(entries, Weight::Normal), Tone::Neutral).arrow(leader, who);
                self.add(
                    who,
                    about("sequence-append-entries", entries).with("leader", leader),
                    row,
                );
            }
            (RaftEvent::Progress { peer, matched, .. }, Some(_)) => {
                let known = node.progress.get(peer).map_or(0, |(_, matched)| *matched);
                if *matched > known {
                    // An acknowledgement after the commit did not contribute to it.
                    let is_late = *matched <= node.commit;
                    let counted = between(node.commit + 1, *matched);
                    let weight =
                        if is_late { Weight::Background } else { weigh(&counted, Weight::Detail) };
                    let message = Message::new("sequence-stored")
                        .with("index", matched)
                        .with("late", is_late);
                    self.add(
                        peer,
                        message.with("leader", who),
                        row(weight, Tone::Neutral).reply(peer, who),
                    );
                }
            }
            (RaftEvent::Committed { index }, _) if node.role == Role::Leader => {
                let entries = between(node.commit.max(node.settled) + 1, *index);
                if !entries.is_empty() {
                    let row = row(weigh(&entries, Weight::Deciding), Tone::Success);
                    self.add(
                        who,
                        about("sequence-committed", &entries),
                        row.badge(format!("✓ {}", indexes(&entries))),
                    );
                }
            }
            (RaftEvent::Truncated { from }, _) => {
                let entries = between(*from, Index::MAX);
                let row =
                    row(Weight::Deciding, Tone::Fault).badge(format!("× {}", indexes(&entries)));
                self.add(who, about("sequence-truncated", &entries), row.caused_by(sender, who));
            }
            (RaftEvent::Refused { leader, prev_index, .. }, _) => {
                // The leader's retry must appear below the rejection.
                self.close("sequence-append-entries");
                let message = Message::new("sequence-mismatch")
                    .with("index", prev_index)
                    .with("leader", leader);
                self.add(who, message, row(Weight::Normal, Tone::Fault).reply(who, leader));
            }
            (RaftEvent::Snapshot { index, .. }, _) => {
                let row = row(Weight::Normal, Tone::Neutral)
                    .badge(format!("≤ {index}"))
                    .caused_by(sender, who);
                self.add(who, Message::new("sequence-snapshot").with("index", index), row);
            }
            _ => {}
        }
    }

    /// Adds a row for the current state of the links.
    fn network(&mut self) {
        let links = &self.world.links;
        let nodes: Vec<_> = self.world.raft.nodes.keys().collect();
        let is_blocked = |from: &str, to: &str| {
            let rule = links.rule(from, to);
            rule.cut || rule.held
        };
        let mut groups: Vec<Vec<String>> = Vec::new();
        for node in nodes {
            let is_linked = |group: &Vec<String>| {
                group.iter().any(|it| !is_blocked(it, node) || !is_blocked(node, it))
            };
            let (linked, others): (Vec<_>, Vec<_>) = groups.into_iter().partition(is_linked);
            let mut merged: Vec<_> = linked.into_iter().flatten().chain([node.clone()]).collect();
            merged.sort();
            groups = others.into_iter().chain([merged]).collect();
        }
        groups.sort();
        let sides = groups.iter().map(|group| group.join(", ")).collect::<Vec<_>>().join(" | ");
        let cut: BTreeSet<_> = links
            .rules
            .iter()
            .filter(|(.., rule)| rule.cut)
            .map(|(from, to, _)| format!("{from}→{to}"))
            .collect();
        let is_held = links.rules.iter().any(|(.., rule)| rule.held);
        let message = match groups.len() {
            _ if links.rules.is_empty() => Message::new("sequence-healed"),
            2.. if !is_held => Message::new("sequence-partition").with("sides", sides),
            2 => Message::new("sequence-held-between").with("sides", sides),
            _ if !cut.is_empty() => {
                Message::new("sequence-cut").with("links", Vec::from_iter(cut).join(", "))
            }
            _ if is_held => Message::new("sequence-held"),
            _ => Message::new("sequence-unreliable"),
        };
        // Held messages are still delivered by hand, so they do not separate the lanes.
        if is_held && groups.len() > 2 {
            groups = vec![groups.concat()];
        }
        let tone = if links.rules.is_empty() { Tone::Success } else { Tone::Fault };
        self.open.clear();
        self.rows.push((Row { groups: Some(groups), ..row(Weight::Deciding, tone) }, message));
    }
}

/// Formats the range of the entries' indexes: `2` or `2–4`.
fn indexes(entries: &[EntryView]) -> String {
    match entries {
        [] => String::new(),
        [only] => only.index.to_string(),
        [first, .., last] => format!("{}–{}", first.index, last.index),
    }
}

/// Describes entries by their indexes, their terms and the last client command among them.
fn describe(entries: &[EntryView]) -> Message {
    let terms: BTreeSet<_> = entries.iter().map(|entry| entry.term).collect();
    let terms: Vec<_> = terms.iter().map(Term::to_string).collect();
    let command = entries.iter().rfind(|entry| entry.text != "no-op").or(entries.last());
    Message::new("sequence-entries")
        .count("n", entries.len() as u64)
        .with("indexes", indexes(entries))
        .with("terms", terms.join("/"))
        .with("text", clip(command.map_or("", |entry| &entry.text), QUOTE_LIMIT))
}
