//! A correct node for `terrarium raft example`: Terrarium's own Raft core behind the documented
//! protocol. It lets students see a passing run, and lets `terrarium lab test` prove the lab
//! without containing a solution in a starter's language.

use std::collections::BTreeMap;
use std::io::{BufRead, Write as _};
use std::path::PathBuf;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::packet::{HARNESS, Packet};
use crate::raft::effects::{Effects, HardState};
use crate::raft::kv::Write;
use crate::raft::log::Log;
use crate::raft::message::{
    AppendOutcome, ClientId, Entry, Message, Payload, Request, RequestId, Rpc,
};
use crate::raft::node::{Config, Node, TICK_US};

const TICK_MS: u64 = TICK_US / 1000;

struct Example {
    node: Node,
    store: BTreeMap<String, Value>,
    /// Where the state is stored on the wall clock. `None` in deterministic mode.
    file: Option<PathBuf>,
    /// The time of the last tick, in milliseconds.
    now: u64,
    output: Vec<Packet>,
}

/// Serves standard input until it is closed. `label` is returned in `init_ok`.
pub(crate) fn run(label: &str) -> std::io::Result<()> {
    let (lines, input) = channel();
    std::thread::spawn(move || {
        std::io::stdin().lock().lines().map_while(Result::ok).try_for_each(|line| lines.send(line))
    });
    let (mut example, mut started) = (None::<Example>, Instant::now());
    loop {
        let packet = match input.recv_timeout(Duration::from_millis(TICK_MS)) {
            Ok(line) => Some(serde_json::from_str::<Packet>(&line)?),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => return Ok(()),
        };
        if let Some(init) = packet.as_ref().filter(|packet| packet.kind() == "init") {
            (example, started) = (Some(Example::start(init, label)), Instant::now());
        }
        let Some(example) = &mut example else { continue };
        if let Some(packet) = &packet {
            example.handle(packet)?;
        }
        if example.file.is_some() {
            example.advance(started.elapsed().as_millis() as u64)?;
        } else if packet.is_some() {
            example.send(HARNESS, json!({ "type": "done" }));
        }
        let lines: String =
            example.output.drain(..).map(|packet| json!(packet).to_string() + "\n").collect();
        std::io::stdout().write_all(lines.as_bytes())?;
    }
}

impl Example {
    fn start(init: &Packet, label: &str) -> Self {
        let (body, simulation) = (&init.body, &init.body["deterministic"]);
        let folder = PathBuf::from(body["data_dir"].as_str().unwrap_or("."));
        let file = simulation.is_null().then(|| folder.join(format!("{}.json", init.dest)));
        let stored = file.as_ref().and_then(|file| std::fs::read(file).ok());
        let disk = stored.and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let (hard_state, entries): (HardState, Vec<(u64, String)>) =
            serde_json::from_value(disk.unwrap_or_else(|| simulation["disk"].clone()))
                .unwrap_or_default();
        let entry = |(index, (term, text))| Entry { index, term, payload: payload(text) };
        let entries = (1..).zip(entries).map(entry).collect();
        let mut peers: Vec<String> =
            serde_json::from_value(body["node_ids"].clone()).unwrap_or_default();
        peers.retain(|peer| *peer != init.dest);
        let seed = simulation["seed"].as_u64().unwrap_or_else(rand::random);
        let config = Config { name: init.dest.clone(), peers, seed };
        let reply = json!({
            "type": "init_ok", "in_reply_to": body["msg_id"], "dialect": "standard",
            "deterministic": file.is_none(), "example": label,
        });
        Self {
            node: Node::new(config, hard_state, None, Log::new((0, 0), entries)),
            store: BTreeMap::new(),
            file,
            now: simulation["now"].as_u64().unwrap_or(0),
            output: vec![Packet::new(&init.dest, &init.src, reply)],
        }
    }

    fn send(&mut self, dest: &str, body: Value) {
        self.output.push(Packet::new(self.node.name(), dest, body));
    }

    fn advance(&mut self, now: u64) -> std::io::Result<()> {
        while self.now + TICK_MS <= now {
            self.now += TICK_MS;
            let effects = self.node.tick();
            self.perform(effects)?;
        }
        Ok(())
    }

    fn handle(&mut self, packet: &Packet) -> std::io::Result<()> {
        let body = &packet.body;
        let effects = match (packet.kind(), decode(packet)) {
            (_, Some(rpc)) => self.node.step(&packet.src, rpc),
            ("tick", _) => return self.advance(body["now"].as_u64().unwrap_or(0)),
            ("read" | "write" | "cas", _) => {
                let mut operation = body.clone();
                operation["client"] = packet.src.clone().into();
                let Ok((_, effects)) = self.node.propose(vec![payload(operation.to_string())])
                else {
                    let error =
                        json!({ "type": "error", "code": 11, "in_reply_to": body["msg_id"] });
                    self.send(&packet.src, error);
                    return Ok(());
                };
                effects
            }
            _ => return Ok(()),
        };
        self.perform(effects)
    }

    fn perform(&mut self, effects: Effects) -> std::io::Result<()> {
        if !effects.persist.is_empty() {
            let entries = self.node.log().iter().map(|entry| (entry.term, text(entry)));
            let data = json!((self.node.hard_state(), Vec::from_iter(entries)));
            match &self.file {
                Some(file) => crate::files::write_atomically(file, data.to_string().as_bytes())?,
                None => self.send(HARNESS, json!({ "type": "save", "data": data })),
            }
        }
        for outgoing in effects.replicate.into_iter().chain(effects.send) {
            if let Message::Rpc(rpc) = outgoing.message
                && let Some(body) = encode(self.node.name(), rpc)
            {
                self.send(&outgoing.to, body);
            }
        }
        for entry in effects.apply {
            let operation = operation(&entry);
            let Some(client) = operation["client"].as_str() else { continue };
            let mut reply = self.apply(&operation);
            reply["in_reply_to"] = operation["msg_id"].clone();
            if self.node.progress().is_some() && entry.term == self.node.term() {
                self.send(client, reply);
            }
        }
        Ok(())
    }

    fn apply(&mut self, operation: &Value) -> Value {
        let (kind, key) = (operation["type"].as_str(), operation["key"].to_string());
        let (reply, new) = match (kind, self.store.get(&key)) {
            (Some("write"), _) => ("write_ok", "value"),
            (_, None) => return json!({ "type": "error", "code": 20 }),
            (Some("read"), Some(value)) => return json!({ "type": "read_ok", "value": value }),
            (_, Some(value)) if *value == operation["from"] => ("cas_ok", "to"),
            _ => return json!({ "type": "error", "code": 22 }),
        };
        self.store.insert(key, operation[new].clone());
        json!({ "type": reply })
    }
}

/// Stores a client's operation in a log entry. The core does not interpret the entry.
fn payload(operation: String) -> Payload {
    let command = Write::Set { key: "op".into(), value: operation.into() };
    let id = RequestId { client: ClientId(0), serial: 0 };
    Payload::Request(Request { id, settled: 0, command })
}

fn text(entry: &Entry) -> &str {
    match &entry.payload {
        Payload::Request(Request { command: Write::Set { value, .. }, .. }) => {
            str::from_utf8(value).unwrap_or("null")
        }
        _ => "null",
    }
}

fn operation(entry: &Entry) -> Value {
    serde_json::from_str(text(entry)).unwrap_or_default()
}

fn encode(name: &str, rpc: Rpc) -> Option<Value> {
    Some(match rpc {
        Rpc::RequestVote { term, last_log_index, last_log_term } => json!({
            "type": "request_vote", "term": term, "candidate_id": name,
            "last_log_index": last_log_index, "last_log_term": last_log_term,
        }),
        Rpc::RequestVoteReply { term, vote_granted } => {
            json!({ "type": "request_vote_res", "term": term, "vote_granted": vote_granted })
        }
        Rpc::AppendEntries {
            term, prev_log_index, prev_log_term, entries, leader_commit, ..
        } => {
            let entry = |entry: &Entry| json!({ "term": entry.term, "op": operation(entry) });
            json!({
                "type": "append_entries", "term": term, "leader_id": name,
                "prev_log_index": prev_log_index, "prev_log_term": prev_log_term,
                "entries": Vec::from_iter(entries.iter().map(entry)),
                "leader_commit": leader_commit,
            })
        }
        Rpc::AppendEntriesReply { term, outcome: AppendOutcome::Matched(index), .. } => json!({
            "type": "append_entries_res", "term": term, "success": true, "match_index": index,
        }),
        Rpc::AppendEntriesReply {
            term,
            outcome: AppendOutcome::Refused { prev_log_index, hint },
            round,
        } => json!({
            "type": "append_entries_res", "term": term, "success": false,
            "refused": prev_log_index, "hint": hint, "was_stale": round == 0,
        }),
        // The example never compacts its log.
        Rpc::InstallSnapshot { .. } | Rpc::InstallSnapshotReply { .. } => return None,
    })
}

fn decode(packet: &Packet) -> Option<Rpc> {
    let body = &packet.body;
    let number = |name: &str| body[name].as_u64().unwrap_or(0);
    let (term, prev_log_index) = (number("term"), number("prev_log_index"));
    // Reads go through the log, so the core stays in its first round of leadership confirmation.
    // Round 0 marks the reply to a request from an older term.
    let round = u64::from(body["was_stale"] != true);
    Some(match packet.kind() {
        "request_vote" => Rpc::RequestVote {
            term,
            last_log_index: number("last_log_index"),
            last_log_term: number("last_log_term"),
        },
        "request_vote_res" => {
            Rpc::RequestVoteReply { term, vote_granted: body["vote_granted"] == true }
        }
        "append_entries" => {
            let entry = |(index, entry): (u64, &Value)| Entry {
                index,
                term: entry["term"].as_u64().unwrap_or(0),
                payload: payload(entry["op"].to_string()),
            };
            Rpc::AppendEntries {
                term,
                prev_log_index,
                prev_log_term: number("prev_log_term"),
                entries: (prev_log_index + 1..)
                    .zip(body["entries"].as_array()?)
                    .map(entry)
                    .collect(),
                leader_commit: number("leader_commit"),
                round,
            }
        }
        "append_entries_res" => {
            let outcome = match body["success"] == true {
                true => AppendOutcome::Matched(number("match_index")),
                false => AppendOutcome::Refused {
                    prev_log_index: number("refused"),
                    hint: number("hint"),
                },
            };
            Rpc::AppendEntriesReply { term, outcome, round }
        }
        _ => return None,
    })
}
