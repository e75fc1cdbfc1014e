//! A randomized fault test with real nodes in a world, using every fault that `lab` can inject.
//! Nodes are killed and paused. Links are cut in one direction, delayed, held and made lossy.
//! Observers connect and disconnect. Meanwhile clients read and write, and their history must be
//! linearizable.
//!
//! `STORMS=500 cargo test --test raft_cluster storm` injects 500 faults.

use std::io::Read;
use std::os::unix::net::UnixStream;
use std::process::Command;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant};

use redis_protocol::resp2::types::BytesFrame;
use terrarium::raft::random::Chance;
use terrarium::world::wire::{SOCKET, ToKeeper, write_frame};

use super::cluster::{Client, wait_for};
use super::linearizable::{Call, Got, Op, check};

const NODES: u64 = 5;
const CLIENTS: u64 = 6;
const STORMS: usize = 12;
/// The number of keys in use at a time, and the number of calls made on each key.
const KEYS: u64 = 4;
const CALLS: usize = 200;

/// The clients' history for each key.
struct Histories {
    began: Instant,
    keys: Mutex<Vec<Vec<Call>>>,
    answered: AtomicUsize,
}

impl Histories {
    fn now(&self) -> u64 {
        self.began.elapsed().as_nanos() as u64
    }

    /// Records the start of a call. Returns the key and the call's position in its history.
    fn call(&self, chance: &mut Chance) -> (usize, usize, Op) {
        let called = self.now();
        let mut keys = self.keys.lock().expect("no panic");
        let mut key = keys.len() - chance.between(1, KEYS) as usize;
        if keys[key].len() == CALLS {
            keys.push(Vec::new());
            key = keys.len() - 1;
        }
        let place = keys[key].len();
        let letter = char::from_u32(0x4E00 + place as u32).expect("a letter");
        let op = if chance.between(0, 1) == 0 { Op::Get } else { Op::Append(letter) };
        keys[key].push(Call { op: op.clone(), called, returned: None });
        (key, place, op)
    }

    fn returned(&self, (key, place): (usize, usize), got: Got) {
        self.keys.lock().expect("no panic")[key][place].returned = Some((self.now(), got));
        self.answered.fetch_add(1, SeqCst);
    }
}

fn connect(node: u64) -> Option<Client> {
    Client::connect(format!("10.77.0.{}:6379", node % NODES + 1).parse().expect("an address")).ok()
}

fn ask(line: &mut Client, key: usize, op: &Op) -> Option<Got> {
    let key = format!("k{key}");
    let reply = match op {
        Op::Get => line.call(&["GET", &key]),
        Op::Append(letter) => line.call(&["APPEND", &key, &letter.to_string()]),
    };
    match reply.ok()? {
        BytesFrame::Null => Some(Got::Value(String::new())),
        BytesFrame::BulkString(text) => {
            Some(Got::Value(String::from_utf8_lossy(&text).into_owned()))
        }
        BytesFrame::Integer(bytes) => Some(Got::Length(bytes as usize / 3)),
        _ => None,
    }
}

/// Runs one client. If it gets no answer, it connects to the next node.
fn client(number: u64, histories: &Histories, over: &AtomicBool) {
    let (mut chance, mut node, mut line) = (Chance::new(number), number, None);
    while !over.load(SeqCst) {
        let Some(open) = &mut line else {
            node += 1;
            line = connect(node);
            std::thread::sleep(Duration::from_millis(5));
            continue;
        };
        let (key, place, op) = histories.call(&mut chance);
        match ask(open, key, &op) {
            Some(got) => histories.returned((key, place), got),
            None => line = None,
        }
    }
}

fn lab(words: &str) {
    let output = Command::new("lab").args(words.split(' ')).output().expect("lab runs");
    assert!(output.status.success(), "lab {words}: {}", String::from_utf8_lossy(&output.stderr));
}

/// Subscribes to the world's events, as the screen does, until the stream is dropped.
fn watch() -> UnixStream {
    let mut stream = UnixStream::connect(SOCKET).expect("the keeper listens");
    write_frame(&mut stream, &ToKeeper::Watch { since: None }).expect("the keeper reads");
    let mut events = stream.try_clone().expect("a second handle");
    std::thread::spawn(move || while matches!(events.read(&mut [0; 65536]), Ok(1..)) {});
    stream
}

/// Injects a fault, and removes it after some more calls have been answered or after a second.
fn misfortune(chance: &mut Chance, histories: &Histories) {
    let mut nodes: Vec<String> = (1..=NODES).map(|i| format!("n{i}")).collect();
    let mut one = || nodes.swap_remove(chance.between(0, nodes.len() as u64 - 1) as usize);
    let (a, b) = (one(), one());
    let watcher = (chance.between(0, 2) == 0).then(watch);
    let (done, undone) = match chance.between(0, 8) {
        0 => (vec![format!("kill {a} {b}")], format!("start {a} {b}")),
        1 => (vec![format!("kill {a}")], format!("start {a}")),
        2 => (vec![format!("pause {a} {b}")], format!("resume {a} {b}")),
        3 => (
            nodes.iter().map(|other| format!("cut --from {a} --to {other}")).collect(),
            "heal".into(),
        ),
        4 => (
            nodes.iter().map(|other| format!("cut --from {other} --to {a}")).collect(),
            "heal".into(),
        ),
        5 => (vec![format!("cut {a},{b} {}", nodes.join(","))], "heal".into()),
        6 => (vec![format!("hold --from {a} --to {b}")], "heal".into()),
        7 => (vec!["drop all 20%".into(), "dup all 20%".into()], "heal".into()),
        _ => (vec![format!("delay --from {a} --to {b} 1")], "heal".into()),
    };
    done.iter().for_each(|words| lab(words));
    let (began, enough) = (Instant::now(), histories.answered.load(SeqCst) + 100);
    while began.elapsed() < Duration::from_secs(1) && histories.answered.load(SeqCst) < enough {
        std::thread::sleep(Duration::from_millis(5));
    }
    lab(&undone);
    if let Some(watcher) = watcher {
        let _ = watcher.shutdown(std::net::Shutdown::Both);
    }
}

/// To be run inside a world of [`NODES`] nodes.
pub fn storm() {
    let storms =
        std::env::var("STORMS").ok().and_then(|count| count.parse().ok()).unwrap_or(STORMS);
    let keys = Mutex::new(vec![Vec::new(); KEYS as usize]);
    let histories = Histories { began: Instant::now(), keys, answered: AtomicUsize::new(0) };
    let (over, mut chance) = (AtomicBool::new(false), Chance::new(storms as u64));
    std::thread::scope(|scope| {
        let (histories, over) = (&histories, &over);
        (0..CLIENTS).for_each(|number| drop(scope.spawn(move || client(number, histories, over))));
        let faults = || (0..storms).for_each(|_| misfortune(&mut chance, histories));
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(faults));
        over.store(true, SeqCst);
        outcome.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
    });
    lab("heal");
    lab("kill n1 n2 n3 n4 n5");
    lab("start n1 n2 n3 n4 n5");
    let keys = histories.keys.into_inner().expect("no panic");
    for (key, history) in keys.iter().enumerate() {
        let last =
            wait_for("a last read", || match ask(&mut connect(key as u64)?, key, &Op::Get) {
                Some(Got::Value(last)) => Some(last),
                _ => None,
            });
        check(history, &last).unwrap_or_else(|why| panic!("k{key} is not linearizable: {why}"));
    }
    println!(
        "{storms} storms, {} calls answered, {} keys",
        histories.answered.into_inner(),
        keys.len()
    );
}
