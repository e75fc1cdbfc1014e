//! Sorts the messages of a fault-free run into Raft's requests and replies.
//!
//! A request is recognised by its fields. A reply is recognised by the requests that it follows,
//! because authors name replies and their fields very differently.

use std::collections::{BTreeMap, VecDeque};

use serde_json::Value;

use super::dialect::{Kind, Shape, signature};
use super::fields::{Field, Mapping, Path, leaves, normalise, recognise};
use super::packet::Packet;

/// Requests, each with its positive reply.
pub(super) type Samples<'a> = Vec<(&'a Packet, &'a Packet)>;

/// All messages with one signature, and their positions in the run.
struct Group<'a> {
    name: String,
    packets: Vec<(usize, &'a Packet)>,
    paths: BTreeMap<Field, Path>,
}

impl<'a> Group<'a> {
    fn values(&self, path: &Path) -> impl Iterator<Item = &'a Value> {
        self.packets.iter().map(move |(_, packet)| path.get(&packet.body))
    }

    fn has(&self, field: Field) -> bool {
        self.paths.contains_key(&field)
    }

    /// Returns the only field that has a value of this sort in some message.
    fn only(&self, fits: impl Fn(&Path, &Value) -> bool) -> Option<Path> {
        let all = self.packets.iter().flat_map(|(_, packet)| leaves(&packet.body));
        let mut found = all.filter(|(path, value)| fits(path, value)).map(|(path, _)| path);
        let first = found.next()?;
        found.all(|other| other == first).then_some(first)
    }

    fn locate_fields(&mut self, mapping: &Mapping) {
        let all = self.packets.iter().flat_map(|(_, packet)| leaves(&packet.body));
        let all: BTreeMap<Path, &Value> = all.filter(|(_, value)| !value.is_null()).collect();
        let mut found: Vec<_> = all
            .into_iter()
            .filter_map(|(path, value)| {
                let (field, fit) = recognise(&path, mapping)?;
                let has_right_type = match field {
                    Field::Entries => value.is_array() || value.is_object(),
                    Field::VoteGranted | Field::Success | Field::CandidateId | Field::LeaderId => {
                        true
                    }
                    _ => value.is_i64(),
                };
                has_right_type.then_some((fit, path.0.len(), field, path))
            })
            .collect();
        found.sort();
        self.paths = found.into_iter().rev().map(|(_, _, field, path)| (field, path)).collect();
        let is_log = |_: &Path, value: &Value| value[0].is_object() || value[0].is_array();
        if let Some(path) = self.only(is_log).filter(|_| !self.has(Field::Entries)) {
            self.paths.insert(Field::Entries, path);
        }
    }

    /// Returns the field that is named like a verdict and is true in some message.
    fn named_verdict(&self) -> Option<Path> {
        let named = [Field::VoteGranted, Field::Success].into_iter();
        let mut named = named.filter_map(|field| self.paths.get(&field));
        named.find(|path| self.values(path).any(|value| *value == true)).cloned()
    }

    /// Returns the verdict of a reply and its positive value. Without faults, most replies are
    /// positive.
    fn verdict(&self) -> Option<(Path, Value)> {
        if let Some(path) = self.named_verdict() {
            return Some((path, true.into()));
        }
        let is_status = |path: &Path, value: &Value| {
            let is_named = self.paths.iter().any(|(field, named)| {
                named == path && matches!(field, Field::VoteGranted | Field::Success)
            });
            let name = normalise(path.name());
            !value.is_null() && (is_named || ["status", "result", "outcome"].contains(&&*name))
        };
        let is_flag = |path: &Path, value: &Value| {
            value.is_boolean() && !normalise(path.name()).contains("prevote")
        };
        let path = self.only(is_flag).or_else(|| self.only(is_status))?;
        let count = |value: &&Value| self.values(&path).filter(|other| other == value).count();
        let usual = self.values(&path).take(50).max_by_key(|value| (count(value), **value == true));
        let usual = usual?.clone();
        // A flag such as `reject` is positive when false. Any other flag must be true.
        let is_inverted = normalise(path.name()).starts_with("reject");
        Some((path, if usual.is_boolean() { (!is_inverted).into() } else { usual }))
    }

    /// Uses the fields `from` wherever the fields `to` are missing. Some authors use one pair of
    /// names for the end of the log in both requests.
    fn rename(&mut self, from: [Field; 2], to: [Field; 2]) {
        for (from, to) in from.into_iter().zip(to) {
            if let Some(path) = self.paths.get(&from).filter(|_| !self.has(to)).cloned() {
                self.paths.insert(to, path);
            }
        }
    }

    fn classify_request(&mut self, is_first: bool) -> Option<Kind> {
        const LAST: [Field; 2] = [Field::LastLogIndex, Field::LastLogTerm];
        const PREV: [Field; 2] = [Field::PrevLogIndex, Field::PrevLogTerm];
        if !self.has(Field::Term) || self.named_verdict().is_some() {
            return None;
        }
        let is_filled = |value: &Value| value.is_object() || !value[0].is_null();
        if self.paths.get(&Field::Entries).is_some_and(|path| self.values(path).any(is_filled)) {
            self.rename(LAST, PREV);
            return PREV.iter().all(|field| self.has(*field)).then_some(Kind::AppendEntries);
        }
        self.rename(PREV, LAST);
        let describes_log = LAST.iter().all(|field| self.has(*field));
        (describes_log || is_first).then_some(Kind::RequestVote)
    }
}

/// Returns the shape of each Raft message by its signature, and the positive replies by the
/// signature of their requests.
pub(super) fn classify<'a>(
    run: &[&'a Packet],
    mapping: &Mapping,
) -> (BTreeMap<String, Shape>, BTreeMap<String, Samples<'a>>) {
    let mut groups: Vec<Group<'a>> = Vec::new();
    for (at, packet) in run.iter().enumerate().filter(|(_, packet)| !is_for_clients(packet)) {
        let name = signature(packet);
        match groups.iter_mut().find(|group| group.name == name) {
            Some(group) => group.packets.push((at, packet)),
            None => {
                groups.push(Group { name, packets: vec![(at, packet)], paths: BTreeMap::new() })
            }
        }
    }
    groups.iter_mut().for_each(|group| group.locate_fields(mapping));
    let first = groups.iter().position(|group| group.has(Field::Term));
    let mut kinds: Vec<Option<Kind>> = (0..)
        .zip(&mut groups)
        .map(|(at, group)| group.classify_request(Some(at) == first))
        .collect();
    separate_pre_votes(&groups, &mut kinds);
    let shape =
        |group: &Group<'_>, kind, verdict| Shape { kind, paths: group.paths.clone(), verdict };
    let mut shapes = BTreeMap::new();
    let mut samples: BTreeMap<String, Samples<'a>> = BTreeMap::new();
    for (group, kind) in groups.iter().zip(&kinds) {
        shapes.extend(kind.map(|kind| (group.name.clone(), shape(group, kind, None))));
    }
    // One type of reply may serve several types of request, so later rounds combine them.
    let (append, vote, pre_vote) = (Kind::AppendEntries, Kind::RequestVote, Kind::PreVote);
    for (asked, kind) in [
        (&[append][..], Kind::AppendEntriesReply),
        (&[vote], Kind::RequestVoteReply),
        (&[pre_vote], Kind::PreVoteReply),
        (&[vote, pre_vote], Kind::RequestVoteReply),
        (&[append, vote, pre_vote], Kind::AppendEntriesReply),
    ] {
        let is_asked = |kind: &Option<Kind>| kind.is_some_and(|kind| asked.contains(&kind));
        let requests = groups.iter().zip(&kinds).filter(|(_, kind)| is_asked(kind));
        let requests: Vec<&Group<'a>> = requests.map(|(group, _)| group).collect();
        if requests.iter().any(|group| samples.contains_key(&group.name)) {
            continue;
        }
        let candidates = groups.iter().zip(&kinds).filter(|(_, kind)| kind.is_none());
        let candidates = candidates.filter_map(|(group, _)| Some((group, pair(&requests, group)?)));
        let best = candidates.max_by_key(|(group, pairs)| {
            let is_new = !shapes.contains_key(&group.name);
            (group.verdict().is_some(), is_new, group.has(Field::Term), pairs.len())
        });
        let Some((group, pairs)) = best else { continue };
        let reply = shape(group, kind, group.verdict());
        for pair in pairs.into_iter().filter(|(_, packet)| reply.is_positive(&packet.body)) {
            samples.entry(signature(pair.0)).or_default().push(pair);
        }
        shapes.entry(group.name.clone()).or_insert(reply);
    }
    // Replies that also answer a separate type of heartbeat cannot always be paired, but they can
    // still be read.
    if !shapes.values().any(|shape| shape.kind == Kind::AppendEntriesReply) {
        let is_reply = |group: &&Group<'_>| {
            group.named_verdict().is_some() && !shapes.contains_key(&group.name)
        };
        if let Some(group) = groups.iter().rfind(is_reply) {
            let reply = shape(group, Kind::AppendEntriesReply, group.verdict());
            shapes.insert(group.name.clone(), reply);
        }
    }
    (shapes, samples)
}

/// Returns true for a client's request that a follower forwards, and for the reply to it.
fn is_for_clients(packet: &Packet) -> bool {
    ["read", "write", "cas", "error"].contains(&packet.kind().trim_end_matches("_ok"))
}

/// A pre-vote has the same fields as a RequestVote, but is sent first. A later message with those
/// fields is something else, such as a heartbeat.
fn separate_pre_votes(groups: &[Group<'_>], kinds: &mut [Option<Kind>]) {
    let mut has_pre_vote = false;
    let mut has_vote = false;
    for (group, kind) in groups.iter().zip(kinds) {
        if *kind != Some(Kind::RequestVote) {
            continue;
        }
        let name = group.name.to_lowercase();
        let is_early = ["pre", "trial", "probe", "poll"].iter().any(|word| name.contains(word));
        if has_vote {
            *kind = None;
        } else if is_early && !has_pre_vote {
            (*kind, has_pre_vote) = (Some(Kind::PreVote), true);
        } else {
            has_vote = true;
        }
    }
}

/// Pairs each of the `replies` with its request. Returns `None` if they are not replies to these
/// requests, because one of them has no request before it or most requests have no reply.
fn pair<'a>(requests: &[&Group<'a>], replies: &Group<'a>) -> Option<Samples<'a>> {
    let mut requests: Vec<_> = requests.iter().flat_map(|group| &group.packets).collect();
    requests.sort_by_key(|(at, _)| *at);
    let are_numbered = requests.iter().all(|(_, request)| request.body["msg_id"].is_u64());
    let (total, mut unanswered) = (requests.len(), VecDeque::from(requests));
    let (mut pairs, mut has_ids) = (Vec::new(), false);
    for (replied_at, reply) in &replies.packets {
        let id = reply.body["in_reply_to"].as_u64().filter(|id| *id > 0);
        let mut earlier = unanswered.iter().take_while(|(at, _)| at < replied_at);
        let found = earlier.position(|(_, request)| {
            let asked = request.body["msg_id"].as_u64();
            (&request.src, &request.dest) == (&reply.dest, &reply.src)
                && id.zip(asked).is_none_or(|(id, asked)| id == asked)
        });
        // The same type of reply may also answer other requests, which its id then shows.
        if found.is_none() && id.is_some() && are_numbered {
            continue;
        }
        let (_, request) = unanswered.remove(found?)?;
        has_ids |= id.is_some() && request.body["msg_id"].is_u64();
        pairs.push((*request, *reply));
    }
    // A node may leave the requests that it refuses unanswered, as in a split vote.
    (has_ids || (!pairs.is_empty() && 4 * pairs.len() >= total)).then_some(pairs)
}
