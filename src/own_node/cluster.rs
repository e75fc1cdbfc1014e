//! Runs copies of the student's program and records their messages.
//!
//! The cluster delivers nothing by itself: callers take messages from `outbox` and decide what to
//! do with them. A node in deterministic mode ends its response to each input with a `done`
//! message, gets its time from ticks, and resets itself on `init`. A run therefore depends only on
//! its inputs and needs no new process.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::finding::Checked;
use super::packet::{HARNESS, Packet, Record, Sent, node_index, node_name};
use super::process::{Process, pump};

/// How long a node may take to answer `init` or, in deterministic mode, to finish a step.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// The limits on the output of one deterministic step and of one run.
const MAX_MESSAGES_PER_STEP: usize = 10_000;
const MAX_RECORDS: usize = 500_000;
const MAX_RECORDED_BYTES: usize = 128 << 20;

pub(super) struct Cluster {
    command: Vec<OsString>,
    /// The parent of the nodes' `data_dir`s.
    folder: PathBuf,
    offers_determinism: bool,
    /// Whether new processes get Maelstrom's exact `init` and node names.
    pub is_strict: bool,
    processes: Vec<Process>,
    /// How many nodes are running, and the cluster size that was announced to them.
    running: usize,
    size: usize,
    seed: u64,
    /// What each node last saved in deterministic mode.
    disks: Vec<Value>,
    started: Instant,
    next_id: u64,
    recorded_bytes: usize,
    /// Milliseconds since the start of the run.
    pub now: u64,
    /// The body of the last `init_ok`.
    pub greeting: Value,
    pub outbox: VecDeque<Sent>,
    pub records: Vec<Record>,
    /// The number of inputs given to nodes over all runs.
    pub steps: u64,
}

impl Cluster {
    pub fn new(command: &[OsString], folder: PathBuf, offers_determinism: bool) -> Self {
        Self {
            offers_determinism,
            is_strict: false,
            command: command.to_vec(),
            folder,
            processes: Vec::new(),
            running: 0,
            size: 0,
            seed: 0,
            disks: Vec::new(),
            started: Instant::now(),
            next_id: 0,
            recorded_bytes: 0,
            now: 0,
            greeting: Value::Null,
            outbox: VecDeque::new(),
            records: Vec::new(),
            steps: 0,
        }
    }

    pub fn is_deterministic(&self) -> bool {
        self.greeting["deterministic"] == true
    }

    /// Starts a new run with empty disks. The cluster has `size` nodes, of which only the first
    /// `running` are started.
    pub fn reset(&mut self, running: usize, size: usize, seed: u64) -> Checked {
        if !self.is_deterministic() {
            self.processes.clear();
        }
        let _ = fs::remove_dir_all(&self.folder);
        (self.running, self.size, self.seed) = (running, size, seed);
        (self.now, self.next_id, self.recorded_bytes) = (0, 0, 0);
        self.disks = vec![Value::Null; running];
        self.outbox.clear();
        self.records.clear();
        self.processes.iter_mut().for_each(|process| drop(process.take_stderr()));
        while self.processes.len() < running {
            self.processes.push(self.start(self.processes.len())?);
        }
        (0..running).try_for_each(|node| self.send_init(node))?;
        (0..running).try_for_each(|node| self.await_init(node))?;
        self.started = Instant::now();
        Ok(())
    }

    fn start(&self, node: usize) -> Checked<Process> {
        Process::start(&node_name(node), &self.command, self.is_strict)
    }

    /// Crashes a node and starts it again with its disk.
    pub fn restart(&mut self, node: usize) -> Checked {
        self.records.push(Record::Restart(node_name(node)));
        if !self.is_deterministic() {
            // The old process must be gone before the new one opens its files.
            drop(self.processes.remove(node));
            self.processes.insert(node, self.start(node)?);
        }
        self.send_init(node)?;
        self.await_init(node)
    }

    /// Returns true if the node has stored anything.
    pub fn has_disk(&self, node: usize) -> bool {
        let files = fs::read_dir(self.folder.join(node_name(node)));
        !self.disks[node].is_null() || files.is_ok_and(|mut files| files.next().is_some())
    }

    fn send_init(&mut self, node: usize) -> Checked {
        let name = node_name(node);
        let data_dir = self.folder.join(&name);
        let _ = fs::create_dir_all(&data_dir);
        let names: Vec<String> = (0..self.size).map(node_name).collect();
        // The seed stays below 2³², so that every JSON library reads it exactly.
        let seed = xxhash_rust::xxh64::xxh64(name.as_bytes(), self.seed) >> 32;
        let mut body = json!({
            "type": "init", "msg_id": 1, "node_id": name, "node_ids": names,
            "data_dir": data_dir.to_string_lossy(),
        });
        if self.offers_determinism {
            body["deterministic"] =
                json!({ "seed": seed, "now": self.now, "disk": self.disks[node] });
        }
        self.processes[node].send(0, &Packet::new("c0", &name, body))
    }

    fn await_init(&mut self, node: usize) -> Checked {
        self.greeting = self.collect_until(node, "init_ok", "no-init")?;
        self.finish_step(node)
    }

    fn finish_step(&mut self, node: usize) -> Checked {
        self.steps += 1;
        if self.is_deterministic() {
            self.collect_until(node, "done", "no-done")?;
        }
        Ok(())
    }

    /// Collects a node's output up to the message of type `last`, and returns that message's body.
    fn collect_until(&mut self, node: usize, last: &str, timeout_rule: &str) -> Checked<Value> {
        let (deadline, mut count) = (Instant::now() + RESPONSE_TIMEOUT, 0);
        loop {
            while let Some(packet) = self.processes[node].output.pop_front() {
                if packet.kind() == last && node_index(&packet.dest).is_none() {
                    return Ok(packet.body);
                }
                count += 1;
                if count > MAX_MESSAGES_PER_STEP {
                    return Err(self.processes[node].problem("flood"));
                }
                self.collect(node, packet)?;
            }
            let Some(left) = deadline.checked_duration_since(Instant::now()) else {
                return Err(self.processes[node].problem(timeout_rule));
            };
            pump(&mut self.processes[node..=node], left)?;
        }
    }

    fn collect(&mut self, node: usize, mut packet: Packet) -> Checked {
        if packet.dest == HARNESS {
            if packet.kind() == "save" {
                self.disks[node] = packet.body["data"].take();
            }
            return Ok(());
        }
        self.recorded_bytes += approximate_size(&packet.body);
        if self.records.len() > MAX_RECORDS || self.recorded_bytes > MAX_RECORDED_BYTES {
            return Err(self.processes[node].problem("flood"));
        }
        let sent = self.label(node_name(node), packet);
        self.records.push(Record::Output(sent.clone()));
        self.outbox.push_back(sent);
        Ok(())
    }

    fn label(&mut self, by: String, packet: Packet) -> Sent {
        self.next_id += 1;
        Sent { id: self.next_id, by, packet }
    }

    /// Delivers a message from a client or a scripted peer.
    pub fn inject(&mut self, packet: Packet) -> Checked {
        let sent = self.label(packet.src.clone(), packet);
        self.deliver(&sent)
    }

    /// Gives a message to its recipient, unless the recipient is not a running node.
    pub fn deliver(&mut self, sent: &Sent) -> Checked {
        let Some(node) = node_index(&sent.packet.dest).filter(|node| *node < self.running) else {
            return Ok(());
        };
        self.records.push(Record::Input(sent.clone()));
        self.processes[node].send(sent.id, &sent.packet)?;
        self.finish_step(node)
    }

    /// Lets `ms` milliseconds pass. On the wall clock, returns early if a node writes something.
    pub fn advance(&mut self, ms: u64) -> Checked {
        if self.is_deterministic() {
            self.now += ms;
            for node in 0..self.running {
                let tick = json!({ "type": "tick", "now": self.now });
                self.processes[node].send(0, &Packet::new(HARNESS, &node_name(node), tick))?;
            }
            return (0..self.running).try_for_each(|node| self.finish_step(node));
        }
        pump(&mut self.processes, Duration::from_millis(ms))?;
        self.now = self.started.elapsed().as_millis() as u64;
        for node in 0..self.running {
            while let Some(packet) = self.processes[node].output.pop_front() {
                self.collect(node, packet)?;
            }
        }
        Ok(())
    }

    /// Returns and clears the end of each running node's standard error.
    pub fn take_stderr(&mut self) -> Vec<String> {
        self.processes.iter_mut().take(self.running).map(Process::take_stderr).collect()
    }

    /// Ends the processes, so that the next run starts new ones.
    pub fn stop(&mut self) {
        self.processes.clear();
    }
}

/// Estimates the memory that a JSON value uses.
fn approximate_size(value: &Value) -> usize {
    size_of::<Value>()
        + match value {
            Value::String(text) => text.len(),
            Value::Array(items) => items.iter().map(approximate_size).sum(),
            Value::Object(fields) => fields.values().map(approximate_size).sum(),
            _ => 0,
        }
}
