//! Derives a [`Dialect`] from the messages of a fault-free run.
//!
//! Every inference is checked against the whole recording. An inference that cannot be confirmed is
//! left out of the dialect, and the tests that need it are skipped. The tester therefore never
//! reports a violation that is based on a guess.

use std::collections::BTreeMap;

use serde_json::Value;

use super::dialect::{Dialect, Kind, Origin, ReplyTemplate, Source, Template, signature};
use super::fields::{Field, Leaf, Mapping, Path, leaves, recognise};
use super::packet::{Packet, Sent, node_index};

/// The messages of a short run in the documented format.
const STANDARD: &str = include_str!("../../assets/own-node/standard-run.jsonl");

/// Returns the dialect that `docs/own-node.md` documents.
pub(super) fn standard() -> Dialect {
    let packets = STANDARD.lines().filter_map(|line| serde_json::from_str::<Packet>(line).ok());
    let run: Vec<_> =
        packets.map(|packet| Sent { id: 0, by: packet.src.clone(), packet }).collect();
    let dialect = learn(&run, &Mapping::new()).expect("the standard run is understood");
    Dialect { is_declared: true, ..dialect }
}

/// Learns from a run that starts with empty logs, commits several writes and then stays idle for a
/// few heartbeats. On failure, returns the name of the part that was not understood.
pub(super) fn learn(run: &[Sent], mapping: &Mapping) -> Result<Dialect, &'static str> {
    let is_between_nodes =
        |sent: &&Sent| sent.by == sent.packet.src && node_index(&sent.packet.dest).is_some();
    let run: Vec<&Packet> = run.iter().filter(is_between_nodes).map(|sent| &sent.packet).collect();
    let mut dialect = Dialect::default();
    for leaf in run.iter().flat_map(|packet| leaves(&packet.body)) {
        dialect.names.extend(recognise(leaf.name, mapping).map(|field| (leaf.name.into(), field)));
    }
    let mut by_signature: BTreeMap<String, Vec<&Packet>> = BTreeMap::new();
    run.iter().for_each(|packet| by_signature.entry(signature(packet)).or_default().push(packet));
    let paths = |packet: &Packet| field_paths(&dialect.names, &by_signature[&signature(packet)]);
    let kinds = by_signature.iter().filter_map(|(name, packets)| {
        Some((name.clone(), classify(name, &field_paths(&dialect.names, packets))?))
    });
    let mut dialect = Dialect { kinds: kinds.collect(), ..dialect.clone() };
    let pairs = pair_replies(&mut dialect, &run);
    let template = |packet: &Packet| Template { packet: packet.clone(), paths: paths(packet) };
    let of_kind = |kind| {
        let is_kind = |packet: &&Packet| dialect.kinds.get(&signature(packet)) == Some(&kind);
        run.iter().copied().filter(is_kind).collect::<Vec<_>>()
    };
    let (votes, appends) = (of_kind(Kind::RequestVote), of_kind(Kind::AppendEntries));
    let first_vote = votes.first().ok_or("RequestVote")?;
    dialect.vote = Some(template(first_vote));
    dialect.vote_origin = origin(&dialect, first_vote, Field::LastLogIndex, Field::LastLogTerm);
    let with_entries = appends.iter().filter(|packet| !dialect.entries_of(&packet.body).is_empty());
    let prev =
        |packet: &&&Packet| dialect.field(&packet.body, Field::PrevLogIndex).as_i64().unwrap_or(0);
    let first_append = with_entries.min_by_key(prev).ok_or("AppendEntries")?;
    dialect.append = Some(template(first_append));
    dialect.append_origin = origin(&dialect, first_append, Field::PrevLogIndex, Field::PrevLogTerm);
    learn_entries(&mut dialect, &appends).ok_or("entries")?;
    for (request, samples) in &pairs {
        let Some((_, last)) = samples.last() else { continue };
        if let Some(sources) = reply_sources(&dialect, samples) {
            let reply = ReplyTemplate { template: template(last), sources };
            dialect.replies.insert(request.clone(), reply);
        }
    }
    for (kind, name) in
        [(Kind::RequestVoteReply, "voteGranted"), (Kind::AppendEntriesReply, "success")]
    {
        dialect.kinds.values().find(|known| **known == kind).ok_or(name)?;
    }
    Ok(dialect)
}

/// Returns where each field occurs in any of these messages.
fn field_paths(names: &BTreeMap<String, Field>, packets: &[&Packet]) -> BTreeMap<Field, Path> {
    let mut paths = BTreeMap::new();
    for leaf in packets.iter().flat_map(|packet| leaves(&packet.body)) {
        if let Some(field) = names.get(leaf.name) {
            paths.entry(*field).or_insert_with(|| leaf.path());
        }
    }
    paths
}

/// Classifies a request by its fields. The request's name matters in only two cases: when one
/// structure serves several kinds of request, and for a pre-vote, which has the same fields as a
/// RequestVote.
fn classify(name: &str, fields: &BTreeMap<Field, Path>) -> Option<Kind> {
    let (has, name) = (|field| fields.contains_key(&field), name.to_lowercase());
    let is_append = has(Field::PrevLogIndex) && has(Field::PrevLogTerm);
    let is_vote = has(Field::CandidateId) || (has(Field::LastLogIndex) && has(Field::LastLogTerm));
    let has_verdict = has(Field::VoteGranted) || has(Field::Success);
    let is_reply = ["res", "repl", "_ok", "ack"].iter().any(|word| name.contains(word));
    if !has(Field::Term) || (has_verdict && (is_reply || !(is_append && is_vote))) {
        None
    } else if is_append && !(is_vote && name.contains("vote")) {
        Some(Kind::AppendEntries)
    } else if is_vote {
        Some(if name.contains("pre") { Kind::PreVote } else { Kind::RequestVote })
    } else {
        None
    }
}

type Samples<'a> = Vec<(&'a Packet, &'a Packet)>;

/// Classifies each reply by the request that it answers. Returns the positive replies with their
/// requests, grouped by the request's signature.
fn pair_replies<'a>(dialect: &mut Dialect, run: &[&'a Packet]) -> BTreeMap<String, Samples<'a>> {
    let mut pairs: BTreeMap<String, Samples<'a>> = BTreeMap::new();
    let mut unanswered: Vec<(&Packet, Kind)> = Vec::new();
    let mut ambiguous = Vec::new();
    for packet in run {
        let (name, body) = (signature(packet), &packet.body);
        let expects = match dialect.kinds.get(&name) {
            Some(Kind::PreVote) => Some(Kind::PreVoteReply),
            Some(Kind::RequestVote) => Some(Kind::RequestVoteReply),
            Some(Kind::AppendEntries) => Some(Kind::AppendEntriesReply),
            _ => None,
        };
        if let Some(kind) = expects {
            unanswered.push((packet, kind));
            continue;
        }
        let has = |field| dialect.field(body, field).is_boolean();
        let (has_vote, has_success) = (has(Field::VoteGranted), has(Field::Success));
        let answers = |(request, kind): &(&Packet, Kind)| {
            let is_match = match &body["in_reply_to"] {
                Value::Number(id) => request.body["msg_id"].as_number() == Some(id),
                _ => has_success || *kind != Kind::AppendEntriesReply,
            };
            is_match && request.src == packet.dest && request.dest == packet.src
        };
        let Some(at) = unanswered.iter().position(answers).filter(|_| has_vote || has_success)
        else {
            continue;
        };
        let (request, kind) = unanswered.remove(at);
        if dialect.kinds.insert(name.clone(), kind).is_some_and(|earlier| earlier != kind) {
            ambiguous.push(name);
        }
        if dialect.is_positive(body) {
            pairs.entry(signature(request)).or_default().push((request, packet));
        }
    }
    dialect.kinds.retain(|name, _| !ambiguous.contains(name));
    pairs
}

fn origin(dialect: &Dialect, packet: &Packet, index: Field, term: Field) -> Origin {
    let is_present =
        leaves(&packet.body).iter().any(|leaf| dialect.names.get(leaf.name) == Some(&term));
    let term = if is_present { dialect.field(&packet.body, term).clone() } else { 0.into() };
    Origin { index: dialect.field(&packet.body, index).as_i64().unwrap_or(0).clamp(-9, 9), term }
}

/// Reconstructs the last leader's log. From that log, infers the layout of an entry and where the
/// node's commit index starts counting.
fn learn_entries(dialect: &mut Dialect, appends: &[&Packet]) -> Option<()> {
    let number = |packet: &Packet, field| dialect.field(&packet.body, field).as_i64().unwrap_or(0);
    let last = appends.last()?;
    let term = number(last, Field::Term);
    let mut log: BTreeMap<i64, &Value> = BTreeMap::new();
    for packet in appends {
        let first = number(packet, Field::PrevLogIndex).clamp(-9, 1 << 20)
            - dialect.append_origin.index
            + 1;
        log.extend((first..).zip(dialect.entries_of(&packet.body)));
    }
    // A gap in the log means that the starting index was inferred wrongly.
    if log.len() < 3 || log.keys().copied().ne(1..=log.len() as i64) {
        return None;
    }
    let newest: Vec<(i64, &Value)> =
        log.iter().rev().take(2).map(|(at, entry)| (*at, *entry)).collect();
    let pointers: Vec<String> = match newest[0].1 {
        Value::Object(fields) => fields.keys().map(|name| format!("/{name}")).collect(),
        Value::Array(items) => (0..items.len()).map(|at| format!("/{at}")).collect(),
        _ => return None,
    };
    let value = |entry: &Value, pointer: &str| entry.pointer(pointer).and_then(Value::as_i64);
    let is_term =
        |pointer: &&String| newest.iter().all(|(_, entry)| value(entry, pointer) == Some(term));
    let candidates: Vec<&String> = pointers.iter().filter(is_term).collect();
    let named = candidates.iter().find(|pointer| pointer.to_lowercase().contains("term"));
    let entry_term = (*named.or(candidates.first().filter(|_| candidates.len() == 1))?).clone();
    // If the node sent a placeholder of term 0 as though it were an entry, every index would be
    // shifted.
    if log.values().any(|entry| value(entry, &entry_term).is_none_or(|own| own < 1 && term > 0)) {
        return None;
    }
    let offset = |pointer: &String| {
        let offset = value(log[&1], pointer).filter(|first| first.abs() < 9)? - 1;
        let fits = log.iter().all(|(index, entry)| value(entry, pointer) == Some(index + offset));
        fits.then(|| (pointer.clone(), offset))
    };
    let commit_origin = number(last, Field::LeaderCommit).saturating_sub(log.len() as i64);
    let has_commit = dialect.field(&last.body, Field::LeaderCommit).is_number();
    let is_plausible = has_commit && commit_origin.abs_diff(dialect.append_origin.index) <= 1;
    let (entry_index, entries) =
        (pointers.iter().find_map(offset), log.into_values().cloned().collect());
    (dialect.entry_index, dialect.entries, dialect.entry_term) = (entry_index, entries, entry_term);
    dialect.commit_origin = is_plausible.then_some(commit_origin);
    Some(())
}

/// Works out how each field of a reply is computed from its request. Returns `None` if a numeric
/// field varies in a way that the request does not explain, because a scripted peer could then
/// acknowledge the wrong entries.
fn reply_sources(dialect: &Dialect, samples: &Samples<'_>) -> Option<Vec<(Path, Source)>> {
    let (request, reply) = samples.last()?;
    let is_pre_vote = dialect.kinds.get(&signature(request)) == Some(&Kind::PreVote);
    let mut sources = Vec::new();
    for leaf in leaves(&reply.body) {
        let (path, Leaf { name, value, .. }) = (leaf.path(), leaf);
        let offset_from = |source| {
            value
                .as_i64()
                .unwrap_or(0)
                .saturating_sub(dialect.derive(&source, &request.body).as_i64().unwrap_or(0))
                .clamp(-9, 9)
        };
        let explains = |source: &Source| {
            samples.iter().all(|(request, reply)| {
                dialect.derive(source, &request.body) == *path.get(&reply.body)
            })
        };
        let is_constant = samples.iter().all(|(_, reply)| path.get(&reply.body) == value);
        let fields = leaves(&request.body);
        let echoes = || fields.iter().map(|field| Source::Echo(field.path()));
        let same_name =
            fields.iter().find(|field| field.name == name).map(|field| Source::Echo(field.path()));
        let source = if name == "in_reply_to" {
            Some(Source::Echo(Path(None, "msg_id".into())))
        } else if dialect.names.get(name) == Some(&Field::Term) {
            Some(Source::Term(if is_pre_vote { offset_from(Source::Term(0)) } else { 0 }))
        } else if name == "msg_id" || name == "type" || *value == reply.src || *value == reply.dest
        {
            None
        } else if is_constant {
            // If the run had only one election, it has only one term. A field that copies the
            // request's term then looks like a constant, so recognise that field by its name.
            let is_term = name.to_lowercase().contains("term") && explains(&Source::Term(0));
            same_name.filter(explains).or(is_term.then_some(Source::Term(0)))
        } else {
            let derived =
                [Source::LastIndex(offset_from(Source::LastIndex(0))), Source::EntryCount];
            let found = derived.into_iter().chain(echoes()).find(explains);
            if value.is_i64() { Some(found?) } else { found }
        };
        sources.extend(source.map(|source| (path, source)));
    }
    Some(sources)
}
