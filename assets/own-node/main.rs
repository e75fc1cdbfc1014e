//! A starter for a Raft node. Test it with: cargo build && terrarium raft test -- target/debug/node
//!
//! Write Raft in `impl Raft`. These are the messages and their fields:
//!
//!   request_vote        term, candidate_id, last_log_index, last_log_term
//!   request_vote_res    term, vote_granted
//!   append_entries      term, leader_id, prev_log_index, prev_log_term, entries, leader_commit
//!   append_entries_res  term, success, match_index (prev_log_index plus the number of entries)
//!   write               key, value     -> write_ok
//!   read                key            -> read_ok with value, or error 20 (no such key)
//!   cas                 key, from, to  -> cas_ok, error 20, or error 22 (the value is not `from`)
//!
//! An entry is {"term": 1, "op": the client's request with "client" added}. The first entry has
//! index 1. A node that is not the leader answers clients with error 11. See docs/own-node.md.
//!
//! To keep runs repeatable, use `node.now` and `node.random`, and `BTreeMap` instead of `HashMap`.
//! Print debugging output with `eprintln!`.
#![allow(dead_code, unused_variables)]

use std::sync::mpsc::{channel, RecvTimeoutError};
use std::time::{Duration, Instant};

use serde_json::{json, Value};

struct Raft {
    term: u64,
}

impl Raft {
    /// Starts or restarts the node. `saved` is what you last passed to `node.save`, or null.
    fn new(node: &mut Node, saved: Value) -> Self {
        Self { term: 0 }
    }

    /// Runs every few milliseconds. Compare `node.now` with your deadlines here.
    fn on_tick(&mut self, node: &mut Node) {}

    /// Handles a message from a peer or a client. Start with `request_vote`.
    fn on_message(&mut self, node: &mut Node, src: &str, body: &Value) {
        if matches!(body["type"].as_str(), Some("read" | "write" | "cas")) {
            node.reply(src, body, json!({"type": "error", "code": 11, "text": "not the leader"}));
        }
    }
}

// The rest of this file is the message loop. You do not need to change it.

/// The node's identity, network, clock, randomness and disk.
struct Node {
    id: String,
    peers: Vec<String>,
    /// Milliseconds.
    now: u64,
    started: Instant,
    seed: u64,
    is_simulated: bool,
    file: Option<String>,
    next_id: u64,
}

impl Node {
    /// Returns the node that an `init` message describes, and its saved state.
    fn start(init: &Value) -> (Self, Value) {
        let simulation = &init["deterministic"];
        let id = init["node_id"].as_str().expect("node_id").to_owned();
        let names = init["node_ids"].as_array().expect("node_ids").iter().filter_map(Value::as_str);
        let node = Self {
            peers: names.filter(|name| *name != id).map(Into::into).collect(),
            id,
            now: simulation["now"].as_u64().unwrap_or(0),
            started: Instant::now(),
            seed: simulation["seed"].as_u64().unwrap_or(std::process::id().into()),
            is_simulated: simulation.is_object(),
            file: init["data_dir"].as_str().map(|dir| format!("{dir}/state.json")),
            next_id: 0,
        };
        let stored = node.file.as_ref().and_then(|file| std::fs::read(file).ok());
        let stored = stored.map(|bytes| serde_json::from_slice(&bytes).expect("saved state"));
        (node, stored.unwrap_or_else(|| simulation["disk"].clone()))
    }

    /// Returns a random number in `low..high`.
    fn random(&mut self, low: u64, high: u64) -> u64 {
        self.seed = self.seed.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        low + (self.seed >> 33) % (high - low)
    }

    /// Sends a message and returns its `msg_id`.
    fn send(&mut self, dest: &str, mut body: Value) -> u64 {
        self.next_id += 1;
        body["msg_id"] = self.next_id.into();
        println!("{}", json!({"src": self.id, "dest": dest, "body": body}));
        self.next_id
    }

    fn reply(&mut self, dest: &str, request: &Value, mut body: Value) {
        body["in_reply_to"] = request["msg_id"].clone();
        self.send(dest, body);
    }

    /// Stores a value, which survives a restart.
    fn save(&mut self, state: Value) {
        if self.is_simulated {
            self.send("harness", json!({"type": "save", "data": state}));
        } else if let Some(file) = &self.file {
            std::fs::write(format!("{file}.new"), state.to_string()).expect("writing the state");
            std::fs::rename(format!("{file}.new"), file).expect("replacing the state");
        }
    }
}

fn main() {
    let (sender, lines) = channel();
    std::thread::spawn(move || std::io::stdin().lines().try_for_each(|line| sender.send(line)));
    let mut running: Option<(Node, Raft)> = None;
    loop {
        let message: Value = match lines.recv_timeout(Duration::from_millis(10)) {
            Ok(line) => serde_json::from_str(&line.expect("input")).expect("a JSON message"),
            Err(RecvTimeoutError::Timeout) => Value::Null,
            Err(RecvTimeoutError::Disconnected) => return,
        };
        let (src, body) = (message["src"].as_str().unwrap_or_default(), &message["body"]);
        if body["type"] == "init" {
            let (mut node, saved) = Node::start(body);
            let deterministic = node.is_simulated;
            let reply = json!({"type": "init_ok", "dialect": "standard", "deterministic": deterministic});
            node.reply(src, body, reply);
            let raft = Raft::new(&mut node, saved);
            running = Some((node, raft));
        }
        let Some((node, raft)) = &mut running else { continue };
        if !node.is_simulated {
            node.now = node.started.elapsed().as_millis() as u64;
            raft.on_tick(node);
        }
        match body["type"].as_str() {
            None => continue,
            Some("init") => {}
            Some("tick") => {
                node.now = body["now"].as_u64().expect("now");
                raft.on_tick(node);
            }
            Some(_) => raft.on_message(node, src, body),
        }
        if node.is_simulated {
            node.send("harness", json!({"type": "done"}));
        }
    }
}
