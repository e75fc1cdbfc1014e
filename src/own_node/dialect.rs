//! Translates between the messages of a student's node and the RPCs of Figure 2. The node's message
//! format is called its *dialect*.
//!
//! Indexes here follow the paper: the first entry has index 1, and 0 means "no entry". To build a
//! message for the node, the tester copies a message that the node itself sent earlier and changes
//! its fields.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::fields::{Field, Path, leaves};
use super::packet::{Packet, Sent};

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

/// A recorded message, with the locations of its fields.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Template {
    pub packet: Packet,
    pub paths: BTreeMap<Field, Path>,
}

/// How a field of a reply derives from the request.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) enum Source {
    /// A copy of a field of the request.
    Echo(Path),
    /// The request's term plus an offset.
    Term(i64),
    /// The index of the request's last entry plus an offset.
    LastIndex(i64),
    EntryCount,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ReplyTemplate {
    pub template: Template,
    pub sources: Vec<(Path, Source)>,
}

/// The values that the node puts in its messages when its log is empty.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Origin {
    pub index: i64,
    pub term: Value,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Dialect {
    /// True if the node declared the documented format, so that nothing here is inferred.
    pub is_declared: bool,
    pub names: BTreeMap<String, Field>,
    /// The kind of each message, by its [`signature`].
    pub kinds: BTreeMap<String, Kind>,
    pub vote: Option<Template>,
    pub append: Option<Template>,
    /// The positive reply to each request, by the request's signature.
    pub replies: BTreeMap<String, ReplyTemplate>,
    pub vote_origin: Origin,
    pub append_origin: Origin,
    pub commit_origin: Option<i64>,
    /// Recorded log entries, to be reused with other terms.
    pub entries: Vec<Value>,
    /// `entry_term` is the JSON pointer to the term in a log entry. `entry_index` is the pointer to
    /// the entry's index, together with the offset between the node's numbering and the paper's.
    pub entry_term: String,
    pub entry_index: Option<(String, i64)>,
}

/// Returns the `type` of a message or, if it has none, the names of its wrapper objects.
pub(super) fn signature(packet: &Packet) -> String {
    if !packet.kind().is_empty() {
        return packet.kind().into();
    }
    let fields = packet.body.as_object().into_iter().flatten();
    fields.filter(|(_, value)| value.is_object()).map(|(name, _)| name.as_str()).collect()
}

impl Template {
    /// Returns a copy of the message that goes from `src` to `dest`. Fields in the body that name
    /// the sender or the recipient are changed too.
    fn addressed(&self, src: &str, dest: &str, msg_id: u64) -> Packet {
        let mut body = self.packet.body.clone();
        for leaf in leaves(&self.packet.body) {
            if *leaf.value == self.packet.src {
                leaf.path().set(&mut body, src.into());
            } else if *leaf.value == self.packet.dest {
                leaf.path().set(&mut body, dest.into());
            } else if leaf.name == "msg_id" && leaf.value.is_number() {
                leaf.path().set(&mut body, msg_id.into());
            }
        }
        Packet::new(src, dest, body)
    }

    fn set(&self, packet: &mut Packet, field: Field, value: impl Into<Value>) {
        if let Some(path) = self.paths.get(&field) {
            path.set(&mut packet.body, value.into());
        }
    }
}

impl Dialect {
    /// Returns a field's value. Absent fields are null, because some encoders omit zero and false.
    pub fn field<'a>(&self, body: &'a Value, field: Field) -> &'a Value {
        let is_field = |name: &str| self.names.get(name) == Some(&field);
        leaves(body).iter().find(|leaf| is_field(leaf.name)).map_or(&Value::Null, |leaf| leaf.value)
    }

    pub fn kind(&self, sent: &Sent) -> Option<Kind> {
        let is_own = sent.by == sent.packet.src && !sent.packet.is_for_client();
        self.kinds.get(&signature(&sent.packet)).copied().filter(|_| is_own)
    }

    pub fn entries_of<'a>(&self, body: &'a Value) -> &'a [Value] {
        self.field(body, Field::Entries).as_array().map_or(&[], Vec::as_slice)
    }

    pub fn is_positive(&self, body: &Value) -> bool {
        [Field::VoteGranted, Field::Success].iter().any(|field| *self.field(body, *field) == true)
    }

    pub fn parse(&self, sent: &Sent) -> Rpc {
        let body = &sent.packet.body;
        let number = |field| self.field(body, field).as_i64();
        // Clamping keeps later arithmetic on a broken node's numbers from overflowing.
        let bounded = |field| number(field).unwrap_or(0).clamp(-1 << 40, 1 << 40);
        let term = number(Field::Term);
        match self.kind(sent) {
            Some(Kind::PreVote) => Rpc::PreVote,
            Some(Kind::RequestVote) => Rpc::Vote { term: bounded(Field::Term) },
            Some(Kind::RequestVoteReply) => {
                Rpc::VoteReply { term, granted: self.is_positive(body) }
            }
            Some(Kind::AppendEntriesReply) => {
                Rpc::AppendReply { term, success: self.is_positive(body) }
            }
            Some(Kind::AppendEntries) => {
                let term_of = |entry: &Value| entry.pointer(&self.entry_term)?.as_i64();
                let terms = self.entries_of(body).iter().map(|entry| term_of(entry).unwrap_or(0));
                Rpc::Append(Append {
                    term: bounded(Field::Term),
                    prev_index: bounded(Field::PrevLogIndex) - self.append_origin.index,
                    prev_term: bounded(Field::PrevLogTerm),
                    entries: terms.collect(),
                    commit: self.commit_origin.map(|origin| bounded(Field::LeaderCommit) - origin),
                })
            }
            Some(Kind::PreVoteReply) | None => Rpc::Other,
        }
    }

    /// Builds a RequestVote to n1 for a log that ends with `last` (index, term).
    pub fn request_vote(&self, src: &str, id: u64, term: i64, last: (i64, i64)) -> Option<Packet> {
        let template = self.vote.as_ref()?;
        let mut packet = template.addressed(src, "n1", id);
        template.set(&mut packet, Field::Term, term);
        if last.0 > 0 {
            template
                .paths
                .get(&Field::LastLogIndex)
                .and(template.paths.get(&Field::LastLogTerm))?;
            template.set(&mut packet, Field::LastLogIndex, last.0 + self.vote_origin.index);
            template.set(&mut packet, Field::LastLogTerm, last.1);
        }
        Some(packet)
    }

    /// Builds an AppendEntries to n1.
    pub fn append_entries(&self, src: &str, id: u64, append: &Append) -> Option<Packet> {
        let (template, origin) = (self.append.as_ref()?, &self.append_origin);
        let entry = |(index, term): (i64, &i64)| {
            let mut entry = self.entries[index as usize % self.entries.len()].clone();
            *entry.pointer_mut(&self.entry_term)? = json!(term);
            if let Some((pointer, offset)) = &self.entry_index {
                *entry.pointer_mut(pointer)? = json!(index + offset);
            }
            Some(entry)
        };
        let entries: Option<Vec<_>> =
            (append.prev_index + 1..).zip(&append.entries).map(entry).collect();
        let prev_term =
            if append.prev_index == 0 { origin.term.clone() } else { append.prev_term.into() };
        let mut packet = template.addressed(src, "n1", id);
        template.set(&mut packet, Field::Term, append.term);
        template.set(&mut packet, Field::PrevLogIndex, append.prev_index + origin.index);
        template.set(&mut packet, Field::PrevLogTerm, prev_term);
        template.set(&mut packet, Field::Entries, entries?);
        // The template is the first AppendEntries that the cluster sent, when nothing was committed
        // yet. Its commit index is therefore the value that this node uses for "nothing is
        // committed".
        if let Some(commit) = append.commit {
            template.set(&mut packet, Field::LeaderCommit, commit + self.commit_origin?);
        }
        Some(packet)
    }

    /// Builds the reply to a request. If `refusal_term` is given, the reply is a refusal that
    /// carries that term. Otherwise the reply is positive.
    pub fn reply(&self, request: &Packet, id: u64, refusal_term: Option<i64>) -> Option<Packet> {
        let ReplyTemplate { template, sources } = self.replies.get(&signature(request))?;
        let mut packet = template.addressed(&request.dest, &request.src, id);
        for (path, source) in sources {
            path.set(&mut packet.body, self.derive(source, &request.body));
        }
        if let Some(term) = refusal_term {
            template.paths.get(&Field::Term)?;
            template.set(&mut packet, Field::Term, term);
            template.set(&mut packet, Field::VoteGranted, false);
            template.set(&mut packet, Field::Success, false);
        }
        Some(packet)
    }

    pub fn derive(&self, source: &Source, request: &Value) -> Value {
        let number = |field| self.field(request, field).as_i64().unwrap_or(0);
        let count = self.entries_of(request).len() as i64;
        match source {
            Source::Echo(path) => path.get(request).clone(),
            Source::Term(offset) => number(Field::Term).saturating_add(*offset).into(),
            Source::LastIndex(offset) => {
                number(Field::PrevLogIndex).saturating_add(count + offset).into()
            }
            Source::EntryCount => count.into(),
        }
    }
}
