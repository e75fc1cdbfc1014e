//! Derives a [`Dialect`] from the messages of a fault-free run.
//!
//! Every inference is checked against the whole recording. Whatever cannot be confirmed is left
//! out, so that the tests that would need it are skipped and no node is accused on a guess.

use std::collections::BTreeMap;

use serde_json::Value;

use super::classify::{Samples, classify};
use super::dialect::{Dialect, Kind, NoEntries, Shape, Source, Template, signature};
use super::fields::{Field, Mapping, Path, leaves, normalise};
use super::packet::{Packet, Sent, node_index};

/// The messages of a short run in the documented format.
const STANDARD: &str = include_str!("../../assets/own-node/standard-run.jsonl");
/// Only this many messages of a run are studied, which bounds the time for a very talkative node.
const MAX_STUDIED: usize = 20_000;

/// Returns the dialect that `docs/own-node.md` documents.
pub(super) fn standard() -> Dialect {
    let packets = STANDARD.lines().filter_map(|line| serde_json::from_str::<Packet>(line).ok());
    let run: Vec<_> =
        packets.map(|packet| Sent { id: 0, by: packet.src.clone(), packet }).collect();
    let dialect = learn(&run, &Mapping::new()).expect("the standard run is understood");
    Dialect { is_declared: true, commit_offset: Some(0), ..dialect }
}

/// Learns from a run that starts with empty logs, commits several writes and then stays idle for a
/// few heartbeats. On failure, returns the name of the part that was not understood.
pub(super) fn learn(run: &[Sent], mapping: &Mapping) -> Result<Dialect, &'static str> {
    let is_between_nodes = |sent: &&Sent| {
        let Packet { src, dest, .. } = &sent.packet;
        sent.by == *src && src != dest && node_index(dest).is_some()
    };
    let run = run.iter().filter(is_between_nodes).take(MAX_STUDIED);
    let run: Vec<&Packet> = run.map(|sent| &sent.packet).collect();
    let (shapes, samples) = classify(&run, mapping);
    let of_kind = |kind| -> Vec<(&Shape, &Packet)> {
        let shaped =
            run.iter().filter_map(|packet| Some((shapes.get(&signature(packet))?, *packet)));
        shaped.filter(|(shape, _)| shape.kind == kind).collect()
    };
    let (votes, appends) = (of_kind(Kind::RequestVote), of_kind(Kind::AppendEntries));
    let mut dialect = Dialect { shapes: shapes.clone(), ..Dialect::default() };
    let (vote_shape, vote) = *votes.first().ok_or("RequestVote")?;
    let filled = appends.iter().filter(|(shape, packet)| !shape.entries(&packet.body).is_empty());
    let position = |(shape, packet): &&(&Shape, &Packet)| {
        [Field::PrevLogIndex, Field::PrevLogTerm]
            .map(|field| shape.get(&packet.body, field).as_i64())
    };
    let (shape, first) = *filled.min_by_key(position).ok_or("AppendEntries")?;
    let mut first = first.clone();
    learn_log(&mut dialect, shape, &mut first, &appends).ok_or("entries")?;
    learn_heartbeats(&mut dialect, &appends);
    dialect.vote = Some(request_template(&dialect, vote.clone(), &votes));
    dialect.append = Some(request_template(&dialect, first, &appends));
    // If two candidates looked alike, a correct node would seem to vote twice.
    let candidate = |name| {
        let request = dialect.request_vote(name, 0, 1, (0, 0))?;
        Some(vote_shape.get(&request.body, Field::CandidateId).clone())
    };
    if vote_shape.paths.contains_key(&Field::CandidateId) && candidate("n2") == candidate("n3") {
        return Err("candidateId");
    }
    for (request, samples) in &samples {
        let template = reply_template(&dialect, samples);
        dialect.replies.extend(template.map(|template| (request.clone(), template)));
    }
    if !samples.contains_key(&signature(vote)) {
        return Err("voteGranted");
    }
    shapes.values().find(|shape| shape.kind == Kind::AppendEntriesReply).ok_or("success")?;
    Ok(dialect)
}

/// Reconstructs the leaders' log from their messages. Each entry comes with the term of the message
/// that first carried it. Returns `None` if the dialect's numbering leaves a gap, and otherwise
/// also returns whether each index always had the same entry.
fn reconstruct<'a>(
    dialect: &Dialect,
    appends: &[(&Shape, &'a Packet)],
) -> Option<(Vec<(&'a Value, i64)>, bool)> {
    let mut log: BTreeMap<i64, (&Value, i64)> = BTreeMap::new();
    let mut is_consistent = true;
    for (shape, packet) in appends {
        let term = shape.number(&packet.body, Field::Term);
        let indexes = dialect.prev_index(shape, &packet.body) + 1..;
        for (index, entry) in indexes.zip(shape.entries(&packet.body)) {
            let known = log.entry(index).or_insert((entry, term));
            if known.0 != entry {
                is_consistent &= known.1 != term;
                *known = (entry, term);
            }
        }
    }
    let has_no_gap = log.len() >= 3 && log.keys().copied().eq(1..=log.len() as i64);
    has_no_gap.then(|| (log.into_values().collect(), is_consistent))
}

/// Returns the JSON pointers to the numbers in a log entry, at most three levels deep.
fn pointers(value: &Value, prefix: &str) -> Vec<String> {
    let below = |name: String, inner| pointers(inner, &format!("{prefix}/{name}"));
    match value {
        Value::Number(_) => vec![prefix.into()],
        _ if prefix.matches('/').count() >= 3 => Vec::new(),
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, inner)| below(name.clone(), inner)).collect()
        }
        Value::Array(items) => {
            (0..8).zip(items).flat_map(|(at, inner)| below(at.to_string(), inner)).collect()
        }
        _ => Vec::new(),
    }
}

/// Infers where the log's indexes start and the layout of an entry. `first` is the AppendEntries
/// with the lowest prevLogIndex, and is adjusted to describe an empty log.
fn learn_log(
    dialect: &mut Dialect,
    shape: &Shape,
    first: &mut Packet,
    appends: &[(&Shape, &Packet)],
) -> Option<()> {
    let prev = |packet: &Packet| {
        let get = |field| shape.get(&packet.body, field).clone();
        (get(Field::PrevLogIndex), get(Field::PrevLogTerm))
    };
    dialect.empty_log = prev(first);
    // An empty log may be written as null, or with the same index as the first entry.
    let start = shape.number(&first.body, Field::PrevLogIndex);
    let mut with_offset = |offset| {
        dialect.index_offset = offset;
        reconstruct(dialect, appends).map(|(log, is_consistent)| (offset, log, is_consistent))
    };
    let mut logs: Vec<_> = [start, start - 1].into_iter().filter_map(&mut with_offset).collect();
    logs.sort_by_key(|(_, _, is_consistent)| !is_consistent);
    let (offset, mut log, _) = logs.into_iter().next()?;
    dialect.index_offset = offset;
    let value = |entry: &Value, pointer: &str| entry.pointer(pointer).and_then(Value::as_i64);
    let mut candidates = pointers(log.last()?.0, "");
    candidates.sort_by_key(|pointer| pointer.matches('/').count());
    let is_named = |pointer: &&String| pointer.to_lowercase().contains("term");
    let is_term = |pointer: &&String| {
        // The first entry may be a placeholder. Without a name, all others must confirm the term.
        let confirming = if is_named(pointer) { 2 } else { log.len() - 1 };
        log.iter().rev().take(confirming).all(|(entry, term)| value(entry, pointer) == Some(*term))
    };
    let terms: Vec<&String> = candidates.iter().filter(is_term).collect();
    let unnamed = terms.first().copied().filter(|_| terms.len() == 1);
    dialect.entry_term = terms.iter().copied().find(is_named).or(unnamed)?.clone();
    // Some nodes send their placeholder of term 0 as though it were an entry.
    if log[0].1 > 0 && value(log[0].0, &dialect.entry_term).is_none_or(|term| term < 1) {
        let placeholder = value(log.remove(0).0, &dialect.entry_term).unwrap_or(0);
        dialect.index_offset += 1;
        shape.set(&mut first.body, Field::PrevLogIndex, dialect.index_offset)?;
        shape.set(&mut first.body, Field::PrevLogTerm, placeholder)?;
        dialect.empty_log = prev(first);
    }
    dialect.entry_index = candidates.iter().find_map(|pointer| {
        let offset = value(log[0].0, pointer).filter(|first| (-9..9).contains(first))? - 1;
        let fits =
            (1..).zip(&log).all(|(at, (entry, _))| value(entry, pointer) == Some(at + offset));
        fits.then(|| (pointer.clone(), offset))
    });
    dialect.entries = log.into_iter().map(|(entry, _)| entry.clone()).collect();
    Some(())
}

/// Infers the form of a heartbeat and where the commit index starts counting. The run ends with an
/// idle leader that has committed its whole log.
fn learn_heartbeats(dialect: &mut Dialect, appends: &[(&Shape, &Packet)]) {
    let length = dialect.entries.len() as i64;
    let heartbeat = appends.iter().rev().find(|(shape, packet)| {
        shape.entries(&packet.body).is_empty() && dialect.prev_index(shape, &packet.body) > 0
    });
    dialect.no_entries = heartbeat.map(|(shape, packet)| {
        let written = shape.paths.get(&Field::Entries).and_then(|path| path.find(&packet.body));
        written.cloned().map_or(NoEntries::Omitted, NoEntries::Written)
    });
    // The last AppendEntries with entries was sent before those entries were committed, so only a
    // heartbeat shows the final commit index.
    let last = appends.last().filter(|(shape, packet)| shape.entries(&packet.body).is_empty());
    let commit =
        last.and_then(|(shape, packet)| shape.get(&packet.body, Field::LeaderCommit).as_i64());
    let offset = commit.map(|commit| commit.saturating_sub(length));
    dialect.commit_offset = offset.filter(|offset| offset.abs_diff(dialect.index_offset) <= 1);
}

/// Returns the source that best explains a field, if it explains nine samples in ten. The others
/// may be due to a node whose threads handled two messages in another order.
fn explain(
    dialect: &Dialect,
    path: &Path,
    samples: &[(&Packet, &Packet)],
    echoes: Vec<Source>,
) -> Option<Source> {
    let offsets = (-2..=3).map(|offset| offset + dialect.index_offset);
    let indexes = offsets.clone().map(Source::LastIndex).chain(offsets.map(Source::PrevIndex));
    let score = |source: &Source| {
        let fits = |(request, message): &&(&Packet, &Packet)| {
            let (expected, found) = (dialect.derive(source, request, 0), path.get(&message.body));
            expected == *found || (expected == 0 && found.is_null())
        };
        samples.iter().filter(fits).count()
    };
    let sources = indexes.chain([Source::EntryCount, Source::Term(0)]).chain(echoes);
    // Among equally good sources, `min_by_key` keeps the first.
    let (score, source) = sources
        .map(|source| (score(&source), source))
        .min_by_key(|(score, _)| std::cmp::Reverse(*score))?;
    (10 * score >= 9 * samples.len()).then_some(source)
}

/// Returns up to 100 samples for [`explain`], preferring those whose requests carry entries.
fn informative<'a>(dialect: &Dialect, samples: &Samples<'a>) -> Samples<'a> {
    let (filled, empty): (Samples<'a>, Samples<'a>) =
        samples.iter().partition(|(request, _)| !dialect.entries_of(request).is_empty());
    let has_heartbeats = dialect.no_entries.is_some() || filled.is_empty();
    let empty = empty.into_iter().rev().take(if has_heartbeats { 10 } else { 0 });
    empty.chain(filled.into_iter().take(90)).collect()
}

/// Works out the fields that a request has in addition to those of Figure 2.
fn request_template(dialect: &Dialect, packet: Packet, all: &[(&Shape, &Packet)]) -> Template {
    let samples = informative(dialect, &all.iter().map(|(_, own)| (*own, *own)).collect());
    let is_known = |path: &Path| all[0].0.paths.values().any(|known| known == path);
    let mut sources = Vec::new();
    for (path, value) in leaves(&packet.body) {
        let values = || all.iter().filter_map(|(_, other)| path.get(&other.body).as_i64());
        let is_extra = value.is_i64() && !is_known(&path) && normalise(path.name()) != "msgid";
        if is_extra && values().any(|other| *value != other) {
            let highest = values().max().filter(|highest| *highest >= 10);
            let source = explain(dialect, &path, &samples, Vec::new());
            sources.extend(source.or(highest.map(Source::Counter)).map(|source| (path, source)));
        }
    }
    Template { packet, sources }
}

/// Works out how each field of a reply follows from its request. Returns `None` if an index varies
/// in an unexplained way, because a scripted peer could then acknowledge the wrong entries.
fn reply_template(dialect: &Dialect, all: &Samples<'_>) -> Option<Template> {
    let samples = informative(dialect, all);
    let (request, reply) = *samples.last()?;
    let (asked, shape) = (dialect.shape(request)?, dialect.shape(reply)?);
    let fields = leaves(&request.body);
    let mut sources = Vec::new();
    for (path, value) in leaves(&reply.body) {
        let name = normalise(path.name());
        let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
        let echo = |(path, _): &(Path, &Value)| Source::Echo(path.clone());
        let named = |wanted: &str| {
            fields.iter().find(|(path, _)| normalise(path.name()) == wanted).map(echo)
        };
        let explains = |source: &Source| {
            samples.iter().all(|(request, reply)| {
                dialect.derive(source, request, 0) == *path.get(&reply.body)
            })
        };
        let source = if name == "inreplyto" {
            named("msgid")
        } else if shape.paths.get(&Field::Term) == Some(&path) {
            // A pre-vote may name the next term and be answered with the current one.
            let offset =
                shape.number(&reply.body, Field::Term) - asked.number(&request.body, Field::Term);
            Some(Source::Term(if asked.kind == Kind::PreVote { offset } else { 0 }))
        } else if name == "msgid" || name == "type" || *value == reply.src || *value == reply.dest {
            None
        } else if let Some(same) = named(&name).filter(explains) {
            Some(same)
        } else if samples.iter().all(|(_, reply)| path.get(&reply.body) == value) {
            // With one election there is only one term, so a copy of the term looks constant.
            Some(Source::Term(0)).filter(|term| has(&["term"]) && explains(term))
        } else {
            let found = explain(dialect, &path, &samples, fields.iter().map(echo).collect());
            let is_no_index = !value.is_i64()
                || name.ends_with("id")
                || has(&["time", "stamp", "sent", "seq", "from", "sender"]);
            if is_no_index { found } else { Some(found?) }
        };
        sources.extend(source.map(|source| (path, source)));
    }
    Some(Template { packet: reply.clone(), sources })
}
