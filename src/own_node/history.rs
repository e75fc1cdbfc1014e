//! Checks that the clients' history is linearizable (Herlihy and Wing, 1990).
//!
//! The checker replays calls and returns in order. For each key it keeps every state that a single
//! copy could be in, together with the pending operations that have already taken effect. When no
//! state is left, the operation that just returned is the one to report.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::finding::{Checked, Finding, Severity};

/// The search gives up without a verdict if it exceeds this many states.
const MAX_STATES: usize = 200_000;
/// The Maelstrom error codes that guarantee that the operation did not and will not happen.
const DEFINITE_ERRORS: [u64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

/// An operation on one key. Every written value is unique.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    Read,
    Write(u64),
    Cas { from: u64, to: u64 },
}

#[derive(Debug, Clone, PartialEq)]
enum Outcome {
    /// The operation took effect. For a read, this holds the value, or null if the key did not
    /// exist.
    Done(Value),
    Failed,
    Unknown,
}

#[derive(Debug)]
struct Call {
    id: u64,
    key: u64,
    node: String,
    operation: Operation,
    outcome: Outcome,
}

#[derive(Debug, Default)]
pub(super) struct History {
    calls: Vec<Call>,
    /// Indexes into `calls`, each with true for the call and false for its return.
    events: Vec<(usize, bool)>,
}

impl Operation {
    pub fn body(self, id: u64, key: u64) -> Value {
        match self {
            Self::Read => json!({ "type": "read", "msg_id": id, "key": key }),
            Self::Write(value) => {
                json!({ "type": "write", "msg_id": id, "key": key, "value": value })
            }
            Self::Cas { from, to } => {
                json!({ "type": "cas", "msg_id": id, "key": key, "from": from, "to": to })
            }
        }
    }

    fn written(self) -> Option<u64> {
        match self {
            Self::Read => None,
            Self::Write(value) | Self::Cas { to: value, .. } => Some(value),
        }
    }
}

/// Undoes the conversions of a node that stores a number as text or as a float.
pub(super) fn as_written(value: &Value) -> Value {
    let number = value.as_f64().or_else(|| value.as_str()?.parse().ok());
    let whole = number.filter(|number| number.fract() == 0.0 && *number >= 0.0);
    whole.map_or_else(|| value.clone(), |number| (number as u64).into())
}

impl Call {
    /// Returns the key's value after this call, or `None` if it cannot take effect on `value`.
    fn apply(&self, value: Option<u64>) -> Option<Option<u64>> {
        match (self.operation, &self.outcome) {
            (Operation::Read, Outcome::Done(seen)) => (*seen == json!(value)).then_some(value),
            (Operation::Read, _) => None,
            (Operation::Write(new), _) => Some(Some(new)),
            (Operation::Cas { from, to }, _) => (value == Some(from)).then_some(Some(to)),
        }
    }
}

impl History {
    pub fn call(&mut self, id: u64, key: u64, node: &str, operation: Operation) {
        self.events.push((self.calls.len(), true));
        self.calls.push(Call { id, key, node: node.into(), operation, outcome: Outcome::Unknown });
    }

    /// Records the first definite reply to request `id`.
    pub fn reply(&mut self, id: u64, body: &Value) {
        let Some(at) = self.calls.iter().rposition(|call| call.id == id) else { return };
        let call = &mut self.calls[at];
        let code = body["code"].as_u64().filter(|_| body["type"] == "error");
        let outcome = match (call.operation, body["type"].as_str(), code) {
            _ if call.outcome != Outcome::Unknown => return,
            (Operation::Read, Some("read_ok"), _) => Outcome::Done(as_written(&body["value"])),
            (Operation::Write(_), Some("write_ok"), _)
            | (Operation::Cas { .. }, Some("cas_ok"), _)
            | (Operation::Read, _, Some(20)) => Outcome::Done(Value::Null),
            (_, _, Some(code)) if DEFINITE_ERRORS.contains(&code) => Outcome::Failed,
            _ => return,
        };
        call.outcome = outcome;
        self.events.push((at, false));
    }

    pub fn is_answered(&self, id: u64) -> bool {
        self.calls
            .iter()
            .rev()
            .find(|call| call.id == id)
            .is_some_and(|call| call.outcome != Outcome::Unknown)
    }

    /// Returns how many writes with an id above `after` have succeeded.
    pub fn writes_after(&self, after: u64) -> usize {
        let recent = self.calls.iter().rev().take_while(|call| call.id > after);
        recent
            .filter(|call| {
                call.operation.written().is_some() && matches!(call.outcome, Outcome::Done(_))
            })
            .count()
    }

    /// Returns the most recent value that a client successfully wrote to `key`.
    pub fn last_written(&self, key: u64) -> Option<u64> {
        let done = self
            .calls
            .iter()
            .rev()
            .filter(|call| call.key == key && matches!(call.outcome, Outcome::Done(_)));
        done.filter_map(|call| call.operation.written()).next()
    }

    pub fn check(&self) -> Checked {
        let keys: BTreeSet<u64> = self.calls.iter().map(|call| call.key).collect();
        keys.into_iter().try_for_each(|key| self.check_key(key))
    }

    /// Returns the values that the history depends on. An unanswered write of a value outside this
    /// set can be treated as lost, which keeps the search small.
    fn observed_values(&self) -> BTreeSet<u64> {
        let mut observed = BTreeSet::new();
        for call in &self.calls {
            match (call.operation, &call.outcome) {
                (Operation::Read, Outcome::Done(value)) => observed.extend(value.as_u64()),
                (Operation::Cas { from, .. }, Outcome::Done(_) | Outcome::Unknown) => {
                    observed.extend([from])
                }
                _ => {}
            }
        }
        observed
    }

    fn check_key(&self, key: u64) -> Checked {
        let observed = self.observed_values();
        let matters = |call: &Call| match call.outcome {
            Outcome::Done(_) => true,
            Outcome::Failed => false,
            Outcome::Unknown => {
                call.operation.written().is_some_and(|value| observed.contains(&value))
            }
        };
        let mut pending: Vec<usize> = Vec::new();
        let mut states = BTreeSet::from([(None, BTreeSet::new())]);
        for &(at, is_call) in &self.events {
            if self.calls[at].key != key || !matters(&self.calls[at]) {
                continue;
            }
            if is_call {
                pending.push(at);
                continue;
            }
            let before: BTreeSet<Option<u64>> = states.iter().map(|state| state.0).collect();
            let (mut seen, mut frontier) =
                (states.clone(), Vec::from_iter(std::mem::take(&mut states)));
            while let Some((value, mut applied)) = frontier.pop() {
                if applied.remove(&at) {
                    states.insert((value, applied));
                    continue;
                }
                for next in pending.iter().filter(|next| !applied.contains(*next)) {
                    let Some(value) = self.calls[*next].apply(value) else { continue };
                    let state =
                        (value, applied.iter().copied().chain([*next]).collect::<BTreeSet<_>>());
                    if seen.insert(state.clone()) {
                        frontier.push(state);
                    }
                }
                if seen.len() > MAX_STATES {
                    return Err(Finding::new(Severity::NotTested, "history-too-large"));
                }
            }
            pending.retain(|other| *other != at);
            if states.is_empty() {
                return Err(self.calls[at].violation(&before));
            }
        }
        Ok(())
    }
}

impl Call {
    fn violation(&self, possible: &BTreeSet<Option<u64>>) -> Finding {
        let possible: Vec<String> = possible.iter().map(|value| json!(value).to_string()).collect();
        let (rule, value) = match (self.operation, &self.outcome) {
            (Operation::Cas { from, .. }, _) => ("linearizable-cas", json!(from)),
            (_, Outcome::Done(value)) => ("linearizable-read", value.clone()),
            _ => ("linearizable-read", Value::Null),
        };
        let finding =
            Finding::new(Severity::Safety, rule).with("node", &self.node).with("key", self.key);
        finding.with("value", value).with("possible", possible.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs operations one after another. A null reply leaves the operation unanswered.
    fn verdict(steps: &[(Operation, Value)]) -> Result<(), String> {
        let mut history = History::default();
        for (id, (operation, reply)) in (1..).zip(steps) {
            history.call(id, 0, "n1", *operation);
            history.reply(id, reply);
        }
        history.check().map_err(|finding| finding.rule)
    }

    #[test]
    fn stale_reads_and_failed_writes_that_appear_are_found() {
        let read = |value: u64| (Operation::Read, json!({ "type": "read_ok", "value": value }));
        let write = |value| (Operation::Write(value), json!({ "type": "write_ok" }));
        let lost = |value| (Operation::Write(value), Value::Null);
        let refused = (Operation::Write(2), json!({ "type": "error", "code": 11 }));
        let cas = (Operation::Cas { from: 1, to: 3 }, json!({ "type": "cas_ok" }));
        let stale = Err("linearizable-read".to_string());
        assert_eq!(verdict(&[write(1), lost(2), read(1), read(2)]), Ok(()));
        assert_eq!(verdict(&[lost(1), cas.clone(), read(3)]), Ok(()));
        assert_eq!(verdict(&[write(1), write(2), read(1)]), stale);
        assert_eq!(verdict(&[write(1), lost(2), read(2), read(1)]), stale);
        assert_eq!(verdict(&[write(1), refused, read(2)]), stale);
        assert_eq!(verdict(&[write(1), write(2), cas]), Err("linearizable-cas".into()));
    }
}
