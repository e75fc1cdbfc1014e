//! Translates between a node's own messages and the RPCs of Figure 2.
//!
//! Indexes here follow the paper: the first entry has index 1, and 0 means "no entry". To send a
//! message, the dialect copies one that the node itself sent earlier and changes its fields.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::fields::{Field, Path, leaves, normalise};
use super::packet::{Packet, Sent, node_index};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Kind {
    PreVote,
    PreVoteReply,
    RequestVote,
    RequestVoteReply,
    AppendEntries,
    AppendEntriesReply,
}

/// The meaning of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Rpc {
    PreVote,
    Vote { term: i64 },
    VoteReply { term: Option<i64>, granted: bool },
    Append(Append),
    AppendReply { term: Option<i64>, success: bool },
    Other,
}

impl Rpc {
    pub fn is_request(&self) -> bool {
        matches!(self, Self::PreVote | Self::Vote { .. } | Self::Append(_))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Append {
    pub term: i64,
    pub prev_index: i64,
    pub prev_term: i64,
    /// The term of each entry.
    pub entries: Vec<i64>,
    /// `None` if the dialect does not know how the node numbers its commit index.
    pub commit: Option<i64>,
}

/// What is known about all messages with one [`signature`].
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Shape {
    pub kind: Kind,
    pub paths: BTreeMap<Field, Path>,
    /// The field that says whether a reply is positive, and the value that it then has. Without
    /// such a field, the node must refuse with another type of message, or with silence.
    pub verdict: Option<(Path, Value)>,
}

/// How a field derives from a request. For a field of a request, that is the request itself.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) enum Source {
    /// A copy of a field of the request.
    Echo(Path),
    /// The request's term plus an offset.
    Term(i64),
    /// The index of the entry before the request's entries, plus an offset.
    PrevIndex(i64),
    /// The index of the request's last entry plus an offset.
    LastIndex(i64),
    EntryCount,
    /// A number that grows from each message to the next, starting above this value.
    Counter(i64),
}

/// The form of an empty list of entries.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) enum NoEntries {
    Omitted,
    Written(Value),
}

/// A recorded message, with the fields that must be recomputed in a copy.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Template {
    pub packet: Packet,
    pub sources: Vec<(Path, Source)>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Dialect {
    /// True if the node declared the documented format, so that nothing here is inferred.
    pub is_declared: bool,
    /// True if the node works only with Maelstrom's exact `init` and node names.
    pub is_strict: bool,
    pub shapes: BTreeMap<String, Shape>,
    /// A RequestVote and an AppendEntries of nodes whose logs were empty.
    pub vote: Option<Template>,
    pub append: Option<Template>,
    /// The positive reply to each request, by the request's signature.
    pub replies: BTreeMap<String, Template>,
    /// The node's own prevLogIndex and prevLogTerm for an empty log.
    pub empty_log: (Value, Value),
    /// What the node adds to the paper's indexes in prevLogIndex and leaderCommit.
    pub index_offset: i64,
    pub commit_offset: Option<i64>,
    /// How the node writes an empty list of entries. `None` if its heartbeats are not AppendEntries
    /// that describe the end of its log.
    pub no_entries: Option<NoEntries>,
    /// Recorded log entries, to be reused with other terms.
    pub entries: Vec<Value>,
    /// The JSON pointer to the term in a log entry. `entry_index` holds the pointer to the entry's
    /// index, and the offset of that index.
    pub entry_term: String,
    pub entry_index: Option<(String, i64)>,
}

/// Returns what distinguishes one type of message from the others: its tags, such as `type`, the
/// names of its wrapper objects, and a flag that marks it as a pre-vote.
pub(super) fn signature(packet: &Packet) -> String {
    const TAGS: [&str; 8] =
        ["type", "kind", "msgtype", "messagetype", "rpc", "rpctype", "method", "tag"];
    let mut parts = vec![packet.kind().to_owned()];
    for (path, value) in leaves(&packet.body) {
        let name = normalise(path.name());
        let wrappers = path.0[..path.0.len() - 1].iter().cloned();
        let is_position = |name: &String| {
            let name = normalise(name);
            (name.starts_with("prev") || name.starts_with("last")) && !name.contains("vote")
        };
        let tag = match value {
            Value::String(tag) if TAGS.contains(&&*name) => Some(tag.clone()),
            Value::Number(tag) if TAGS.contains(&&*name) => Some(tag.to_string()),
            Value::Bool(true) if name.contains("prevote") => Some(name),
            _ => None,
        };
        for part in wrappers.filter(|name| !is_position(name)).chain(tag) {
            if !parts.contains(&part) {
                parts.push(part);
            }
        }
    }
    parts.retain(|part| !part.is_empty());
    parts.join("/")
}

impl Template {
    /// Returns a copy of the message that goes from `src` to `dest`. Fields in the body that name
    /// or number the sender or the recipient are changed too.
    fn addressed(&self, src: &str, dest: &str, msg_id: u64) -> Packet {
        const SENDER: [&str; 10] = [
            "candidate",
            "leader",
            "follower",
            "voter",
            "from",
            "sender",
            "source",
            "src",
            "node",
            "server",
        ];
        let (old, mut body) = (&self.packet, self.packet.body.clone());
        for (path, value) in leaves(&old.body) {
            let name = normalise(path.name());
            let role = name.trim_end_matches("id");
            let renumbered = |old: &str, new: &str| {
                let shift = node_index(new)? as i64 - node_index(old)? as i64;
                let number = value.as_i64().or_else(|| value.as_str()?.parse().ok());
                let number = number.filter(|number| (0..10).contains(number))? + shift;
                Some(if value.is_string() { number.to_string().into() } else { number.into() })
            };
            let new = match () {
                () if *value == old.src => Some(src.into()),
                () if *value == old.dest => Some(dest.into()),
                () if name == "msgid" && value.is_number() => Some(msg_id.into()),
                () if SENDER.contains(&role) => renumbered(&old.src, src),
                () if ["to", "dest", "recipient"].contains(&role) => renumbered(&old.dest, dest),
                () => None,
            };
            if let Some(new) = new {
                path.set(&mut body, new);
            }
        }
        Packet::new(src, dest, body)
    }
}

impl Shape {
    pub fn get<'a>(&self, body: &'a Value, field: Field) -> &'a Value {
        self.paths.get(&field).map_or(&Value::Null, |path| path.get(body))
    }

    /// Returns a number, or 0 if it is absent. Clamping keeps later arithmetic on a broken node's
    /// numbers from overflowing.
    pub fn number(&self, body: &Value, field: Field) -> i64 {
        self.get(body, field).as_i64().unwrap_or(0).clamp(-1 << 40, 1 << 40)
    }

    /// Sets a field. Returns `None` if the message has no such field.
    pub fn set(&self, body: &mut Value, field: Field, value: impl Into<Value>) -> Option<()> {
        self.paths.get(&field).map(|path| path.set(body, value.into()))
    }

    pub fn entries<'a>(&self, body: &'a Value) -> &'a [Value] {
        match self.get(body, Field::Entries) {
            Value::Array(entries) => entries,
            single @ Value::Object(_) => std::slice::from_ref(single),
            _ => &[],
        }
    }

    pub fn is_positive(&self, body: &Value) -> bool {
        let is_refusal = |(path, value): &(Path, &Value)| {
            **value == true && normalise(path.name()).starts_with("reject")
        };
        match &self.verdict {
            Some((path, positive)) => path.get(body) == positive,
            None => !leaves(body).iter().any(is_refusal),
        }
    }
}

impl Dialect {
    pub fn shape(&self, packet: &Packet) -> Option<&Shape> {
        match self.is_declared {
            true => self.shapes.get(packet.kind()),
            false => self.shapes.get(&signature(packet)),
        }
    }

    /// Returns the shape of a Raft message that its sender wrote in its own name.
    fn own_shape(&self, sent: &Sent) -> Option<&Shape> {
        let is_own = sent.by == sent.packet.src && !sent.packet.is_for_client();
        let shape = is_own.then(|| self.shape(&sent.packet))??;
        // Some followers pass their leader's AppendEntries on to the other followers.
        let leader = shape.get(&sent.packet.body, Field::LeaderId).as_str();
        let is_relayed = leader.is_some_and(|name| node_index(name).is_some() && name != sent.by);
        (shape.kind != Kind::AppendEntries || !is_relayed).then_some(shape)
    }

    pub fn kind(&self, sent: &Sent) -> Option<Kind> {
        self.own_shape(sent).map(|shape| shape.kind)
    }

    /// Returns true if some positive replies have no verdict, so that refusals have other types.
    pub fn has_typed_refusals(&self) -> bool {
        let replies = [Kind::RequestVoteReply, Kind::AppendEntriesReply];
        self.shapes.values().any(|shape| replies.contains(&shape.kind) && shape.verdict.is_none())
    }

    pub fn entries_of<'a>(&self, packet: &'a Packet) -> &'a [Value] {
        self.shape(packet).map_or(&[], |shape| shape.entries(&packet.body))
    }

    /// Returns the prevLogIndex of an AppendEntries in the paper's numbering.
    pub fn prev_index(&self, shape: &Shape, body: &Value) -> i64 {
        let prev = (shape.get(body, Field::PrevLogIndex), shape.get(body, Field::PrevLogTerm));
        let is_empty = prev == (&self.empty_log.0, &self.empty_log.1);
        if is_empty { 0 } else { shape.number(body, Field::PrevLogIndex) - self.index_offset }
    }

    pub fn parse(&self, sent: &Sent) -> Rpc {
        let Some(shape) = self.own_shape(sent) else { return Rpc::Other };
        let body = &sent.packet.body;
        let (number, term) =
            (|field| shape.number(body, field), shape.get(body, Field::Term).as_i64());
        match shape.kind {
            Kind::PreVote => Rpc::PreVote,
            Kind::RequestVote => Rpc::Vote { term: number(Field::Term) },
            Kind::RequestVoteReply => Rpc::VoteReply { term, granted: shape.is_positive(body) },
            Kind::AppendEntriesReply => Rpc::AppendReply { term, success: shape.is_positive(body) },
            Kind::AppendEntries => {
                let term_of = |entry: &Value| entry.pointer(&self.entry_term)?.as_i64();
                let terms = shape.entries(body).iter().map(|entry| term_of(entry).unwrap_or(0));
                Rpc::Append(Append {
                    term: number(Field::Term),
                    prev_index: self.prev_index(shape, body),
                    prev_term: number(Field::PrevLogTerm),
                    entries: terms.collect(),
                    commit: self.commit_offset.map(|offset| number(Field::LeaderCommit) - offset),
                })
            }
            Kind::PreVoteReply => Rpc::Other,
        }
    }

    /// Builds a RequestVote to n1 for a log that ends with `last` (index, term).
    pub fn request_vote(&self, src: &str, id: u64, term: i64, last: (i64, i64)) -> Option<Packet> {
        let template = self.vote.as_ref()?;
        let (shape, mut packet) =
            (self.shape(&template.packet)?, template.addressed(src, "n1", id));
        let body = &mut packet.body;
        shape.set(body, Field::Term, term)?;
        if last.0 > 0 {
            let offset = shape.get(body, Field::LastLogIndex).as_i64().unwrap_or(self.index_offset);
            shape.set(body, Field::LastLogIndex, last.0.saturating_add(offset))?;
            shape.set(body, Field::LastLogTerm, last.1)?;
        }
        Some(self.completed(template, packet.clone(), &packet, id))
    }

    /// Builds an AppendEntries to n1.
    pub fn append_entries(&self, src: &str, id: u64, append: &Append) -> Option<Packet> {
        let template = self.append.as_ref()?;
        let (shape, mut packet) =
            (self.shape(&template.packet)?, template.addressed(src, "n1", id));
        let entry = |(index, term): (i64, &i64)| {
            let mut entry = self.entries[index as usize % self.entries.len()].clone();
            *entry.pointer_mut(&self.entry_term)? = json!(term);
            if let Some((pointer, offset)) = &self.entry_index {
                *entry.pointer_mut(pointer)? = json!(index + offset);
            }
            Some(entry)
        };
        let entries: Vec<Value> =
            (append.prev_index + 1..).zip(&append.entries).map(entry).collect::<Option<_>>()?;
        let body = &mut packet.body;
        let path = shape.paths.get(&Field::Entries)?;
        match entries.first() {
            Some(first) if path.get(body).is_object() => path.set(body, first.clone()),
            Some(_) => path.set(body, entries.into()),
            None => match self.no_entries.as_ref()? {
                NoEntries::Omitted => drop(path.remove(body)),
                NoEntries::Written(empty) => path.set(body, empty.clone()),
            },
        }
        shape.set(body, Field::Term, append.term)?;
        // The template already has the values for "empty log" and "nothing is committed".
        if append.prev_index > 0 {
            shape.set(body, Field::PrevLogIndex, append.prev_index + self.index_offset)?;
            shape.set(body, Field::PrevLogTerm, append.prev_term)?;
        }
        if let Some(commit) = append.commit {
            shape.set(body, Field::LeaderCommit, commit + self.commit_offset?)?;
        }
        Some(self.completed(template, packet.clone(), &packet, id))
    }

    /// Builds the reply to a request. If `refusal_term` is given, the reply is a refusal that
    /// carries that term. Otherwise the reply is positive.
    pub fn reply(&self, request: &Packet, id: u64, refusal_term: Option<i64>) -> Option<Packet> {
        let name = if self.is_declared { request.kind().into() } else { signature(request) };
        let template = self.replies.get(&name)?;
        let packet = template.addressed(&request.dest, &request.src, id);
        let mut packet = self.completed(template, packet, request, id);
        if let Some(term) = refusal_term {
            let shape = self.shape(&template.packet)?;
            let (verdict, positive) = shape.verdict.as_ref()?;
            shape.set(&mut packet.body, Field::Term, term)?;
            verdict.set(&mut packet.body, (!positive.as_bool()?).into());
        }
        Some(packet)
    }

    fn completed(
        &self,
        template: &Template,
        mut copy: Packet,
        request: &Packet,
        id: u64,
    ) -> Packet {
        for (path, source) in &template.sources {
            path.set(&mut copy.body, self.derive(source, request, id));
        }
        copy
    }

    /// Computes a field for the message with the number `id`.
    pub fn derive(&self, source: &Source, request: &Packet, id: u64) -> Value {
        let (Some(shape), body) = (self.shape(request), &request.body) else { return Value::Null };
        let count = shape.entries(body).len() as i64;
        match source {
            Source::Echo(path) => path.get(body).clone(),
            Source::Term(offset) => (shape.number(body, Field::Term) + offset).into(),
            Source::PrevIndex(offset) => (self.prev_index(shape, body) + offset).into(),
            Source::LastIndex(offset) => (self.prev_index(shape, body) + count + offset).into(),
            Source::EntryCount => count.into(),
            Source::Counter(start) => start.saturating_add_unsigned(id).into(),
        }
    }
}
