//! Tests the order in which the driver's loop writes and sends.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::mpsc::sync_channel;

use futures::FutureExt;
use terrarium::raft::effects::{HardState, Persist};
use terrarium::raft::log::Log;
use terrarium::raft::message::{Entry, Message, Payload, Rpc};
use terrarium::raft::node::{Config, Node};
use terrarium::raft::replica::Replica;
use terrarium::raft::server::clock::Clock;
use terrarium::raft::server::disk::Error;
use terrarium::raft::server::driver::{Driver, Input, Io};
use terrarium::raft::server::telemetry::Telemetry;
use terrarium::world::Reporter;
use terrarium::world::reporter::Question;
use terrarium::world::wire::{Ask, Envelope};

/// Records the driver's I/O.
#[derive(Clone, Default)]
struct Recorder(Rc<RefCell<Vec<String>>>);

impl Io for Recorder {
    async fn save(&mut self, persist: Persist) -> Result<(), Error> {
        let state = persist.hard_state.unwrap_or_default();
        self.0.borrow_mut().push(format!(
            "saves {} {}",
            state.current_term,
            state.voted_for.unwrap_or_default()
        ));
        Ok(())
    }

    fn send(&mut self, envelope: Envelope, report: bool) {
        self.0.borrow_mut().push(format!(
            "answers {}{}",
            envelope.to,
            if report { ", reported" } else { "" }
        ));
    }
}

/// Returns a message from another node to n1.
fn message_from(name: &str, rpc: Rpc) -> Input {
    let message = Message::Rpc(rpc);
    let (id, from, to) = (format!("{name}#1"), name.into(), "n1".into());
    let (kind, note, body) = (message.kind().into(), String::new(), Default::default());
    Input::Message(Envelope { id, from, to, cause: None, kind, note, body }, message)
}

/// A candidate asks n1 for its vote.
fn candidate(name: &str, term: u64) -> Input {
    message_from(name, Rpc::RequestVote { term, last_log_index: 0, last_log_term: 0 })
}

/// Returns the request that turns on detail mode.
fn watch() -> Input {
    Input::Question(Question::new(Ask::Detail(true), 0, sync_channel(1).0))
}

/// Runs one turn of n1 at full speed and returns its I/O.
fn turn(inputs: Vec<Input>) -> Vec<String> {
    let config = Config { name: "n1".into(), peers: vec!["n2".into(), "n3".into()], seed: 0 };
    let node = Node::new(config, HardState::default(), None, Log::default());
    let (replica, recorder) = (Replica::new(node).expect("no snapshot"), Recorder::default());
    let telemetry = Telemetry::new("n1", Reporter::silent("n1"));
    let mut driver = Driver::new(replica, recorder.clone(), telemetry, Clock::new(1.0, false));
    driver
        .turn(0, inputs.into_iter())
        .now_or_never()
        .expect("nothing waits")
        .expect("the disk works");
    recorder.0.take()
}

/// "Updated on stable storage before responding to RPCs" (Figure 2). If a node votes several times
/// in one turn of its loop, it writes to disk only once, storing the last vote.
#[test]
fn votes_are_saved_before_they_are_given() {
    assert_eq!(
        turn(vec![candidate("n2", 5), candidate("n3", 6)]),
        ["saves 6 n3", "answers n2", "answers n3"]
    );
}

/// Turning on detail mode in the middle of a turn does not reorder the effects.
#[test]
fn a_watcher_does_not_change_the_order() {
    let done = turn(vec![candidate("n2", 5), watch(), candidate("n3", 6)]);
    assert_eq!(done, ["saves 5 n2", "answers n2", "saves 6 n3", "answers n3, reported"]);
}

/// There are twenty heartbeats a second. A heartbeat is reported only if it is the first one or
/// differs from the previous one.
#[test]
fn an_unchanged_heartbeat_is_reported_once() {
    let beat = |round, leader_commit, entries| {
        let (term, prev_log_index, prev_log_term) = (1, 0, 0);
        message_from(
            "n2",
            Rpc::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                round,
            },
        )
    };
    let entry = Entry { index: 1, term: 1, payload: Payload::Noop };
    let done = turn(vec![watch(), beat(1, 0, vec![]), beat(2, 0, vec![]), beat(3, 0, vec![entry])]);
    let answers: Vec<_> = done.iter().filter(|did| did.starts_with("answers")).collect();
    assert_eq!(answers, ["answers n2, reported", "answers n2", "answers n2, reported"]);
}
