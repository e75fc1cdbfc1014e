//! Records what clients wrote and read, and checks that no read was stale.

use std::collections::BTreeMap;

use parking_lot::Mutex;

/// A write or read of one register, with its start and end on the logical clock. A write that was
/// not acknowledged never ends, because it may take effect at any later time.
#[derive(Debug, Clone, Copy)]
struct Operation {
    started: u64,
    ended: u64,
    value: u64,
}

#[derive(Debug, Default)]
struct Register {
    writes: Vec<Operation>,
    reads: Vec<Operation>,
}

/// The operations on named registers, each of which starts with the value 0.
#[derive(Default)]
pub struct History(Mutex<BTreeMap<String, Register>>);

impl History {
    /// Records a write. `ended` is `None` if it was not acknowledged.
    pub fn wrote(&self, name: &str, value: u64, started: u64, ended: Option<u64>) {
        let write = Operation { started, ended: ended.unwrap_or(u64::MAX), value };
        self.0.lock().entry(name.into()).or_default().writes.push(write);
    }

    pub fn read(&self, name: &str, value: u64, started: u64, ended: u64) {
        self.0.lock().entry(name.into()).or_default().reads.push(Operation {
            started,
            ended,
            value,
        });
    }

    /// Describes a read whose value was never written, or had been overwritten by an acknowledged
    /// write before the read started.
    pub fn stale_read(&self) -> Option<String> {
        let initial = Operation { started: 0, ended: 0, value: 0 };
        self.0.lock().iter().find_map(|(name, Register { writes, reads })| {
            let explains = |write: &Operation, read: &Operation| {
                let is_between =
                    |other: &Operation| other.started > write.ended && other.ended < read.started;
                write.value == read.value
                    && write.started < read.ended
                    && !writes.iter().any(is_between)
            };
            let is_stale = |read: &&Operation| {
                !writes.iter().chain([&initial]).any(|write| explains(write, read))
            };
            reads
                .iter()
                .find(is_stale)
                .map(|read| format!("{name}: read {read:?} after {writes:?}"))
        })
    }
}

#[test]
fn the_checker_detects_a_stale_read() {
    let history = History::default();
    history.wrote("f", 1, 1, Some(2));
    history.wrote("f", 2, 3, None);
    history.read("f", 1, 4, 5);
    history.read("f", 2, 6, 7);
    assert_eq!(history.stale_read(), None);
    history.read("f", 0, 8, 9);
    assert!(history.stale_read().is_some());
}
