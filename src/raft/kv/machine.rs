//! The key-value map and the session table.
//!
//! "The solution is for clients to assign unique serial numbers to every command. Then, the state
//! machine tracks the latest serial number processed for each client, along with the associated
//! response. If it receives a command whose serial number has already been executed, it responds
//! immediately without re-executing the request" (§8). A client may have several requests in
//! flight, so a session keeps every reply that the client may not have received yet (thesis, §6.3).
//!
//! Clients do not announce the end of a session, so the table keeps only the [`SESSIONS`] most
//! recently used ones. Eviction depends only on the log, so all replicas evict the same sessions. A
//! request from an evicted session could be a duplicate, so it is refused (thesis, §6.3). Each node
//! numbers its sessions in increasing order, so the state machine can distinguish an evicted
//! session from a new one.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::command::{Command, Condition, Query, Reply, Write, integer};
use super::glob::glob;
use crate::raft::event::Index;
use crate::raft::message::{ClientId, Entry, Payload, Request, RequestId};

/// The maximum number of sessions in the table.
pub const SESSIONS: usize = 16_384;

/// The error for a request from an evicted session. The node then closes the connection.
pub const FORGOTTEN: &str =
    "ERR this session expired because too many newer connections have written; reconnect";

/// The size limit of an array reply. The limit is needed because a short command such as `MGET k k
/// k …` can request the same large value many times.
const MAX_ARRAY: usize = 64 << 20;

/// The replicated state machine.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Machine {
    applied: Index,
    map: BTreeMap<Bytes, Bytes>,
    sessions: BTreeMap<ClientId, Session>,
    /// The sessions, ordered by the log index of their latest request. The first session is evicted
    /// next.
    used: BTreeMap<Index, ClientId>,
    /// The highest evicted session id of each node. Version 1 snapshots lack this field.
    #[serde(default)]
    forgotten: BTreeMap<u8, ClientId>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Session {
    used: Index,
    settled: u64,
    replies: BTreeMap<u64, Reply>,
}

impl Machine {
    /// lastApplied: the index of the entry that was applied last.
    pub fn applied(&self) -> Index {
        self.applied
    }

    /// Applies the next entry and returns the reply to its request. A duplicate request gets the
    /// original reply. Returns `None` for a no-op, and for a duplicate whose reply the client has
    /// already received.
    ///
    /// # Panics
    /// If an entry is skipped or repeated, which would be a bug in the node.
    pub fn apply(&mut self, entry: &Entry) -> Option<(RequestId, Reply)> {
        assert_eq!(entry.index, self.applied + 1, "entries are applied in order, each once");
        self.applied = entry.index;
        let Payload::Request(request) = &entry.payload else { return None };
        Some((request.id, self.once(request)?))
    }

    /// Returns the stored reply to an applied request. A reply is stored until the client is known
    /// to have received it.
    pub fn reply_of(&self, id: RequestId) -> Option<&Reply> {
        self.sessions.get(&id.client)?.replies.get(&id.serial)
    }

    fn once(&mut self, request: &Request) -> Option<Reply> {
        let RequestId { client, serial } = request.id;
        let is_old = self.forgotten.get(&client.node()).is_some_and(|last| client <= *last);
        if is_old && !self.sessions.contains_key(&client) {
            return Some(Reply::Error(FORGOTTEN.into()));
        }
        let session = self.sessions.entry(client).or_default();
        self.used.remove(&session.used);
        session.used = self.applied;
        self.used.insert(self.applied, client);
        if request.settled > session.settled {
            session.settled = request.settled;
            session.replies = session.replies.split_off(&request.settled);
        }
        if serial < session.settled || session.replies.contains_key(&serial) {
            return session.replies.get(&serial).cloned();
        }
        let reply = self.write(&request.command);
        if let Some(session) = self.sessions.get_mut(&client) {
            session.replies.insert(serial, reply.clone());
        }
        self.forget_oldest();
        Some(reply)
    }

    fn forget_oldest(&mut self) {
        while self.sessions.len() > SESSIONS
            && let Some((_, client)) = self.used.pop_first()
        {
            self.sessions.remove(&client);
            let last = self.forgotten.entry(client.node()).or_insert(client);
            *last = client.max(*last);
        }
    }

    fn write(&mut self, command: &Write) -> Reply {
        match command {
            Write::Set { key, value } => {
                self.map.insert(key.clone(), value.clone());
                Reply::ok()
            }
            Write::SetWith { key, value, condition, get } => {
                let (old, was_set) = self.set_if(key, value, *condition);
                match (get, was_set) {
                    (true, _) => Reply::Bulk(old),
                    (false, true) => Reply::ok(),
                    (false, false) => Reply::Bulk(None),
                }
            }
            Write::SetNx(key, value) => {
                Reply::Integer(self.set_if(key, value, Some(Condition::IfAbsent)).1.into())
            }
            Write::MSet(pairs) => {
                self.map.extend(pairs.iter().cloned());
                Reply::ok()
            }
            Write::Del(keys) => count(keys, |key| self.map.remove(key).is_some()),
            Write::GetDel(key) => Reply::Bulk(self.map.remove(key)),
            Write::Incr(key) => self.add(key, 1),
            Write::Add(key, by) => self.add(key, *by),
            Write::Flush => {
                self.map.clear();
                Reply::ok()
            }
            Write::Transaction(commands) => self.transaction(commands),
            Write::Append(key, value) => {
                let joined = [self.map.get(key).map_or(&[][..], |old| old), value].concat();
                let length = joined.len() as i64;
                self.map.insert(key.clone(), joined.into());
                Reply::Integer(length)
            }
        }
    }

    /// Runs every command. As in Redis, a command that fails does not roll back the others.
    fn transaction(&mut self, commands: &[Command]) -> Reply {
        let mut size = 0;
        let run = |command: &Command| {
            let reply = match command {
                Command::Write(write) => self.write(write),
                read => self.read(read),
            };
            if !matches!(reply, Reply::Bulk(_) | Reply::Array(_)) {
                return reply;
            }
            size += reply.size();
            if size > MAX_ARRAY { too_large() } else { reply }
        };
        Reply::Array(commands.iter().map(run).collect())
    }

    /// Sets a key if the condition holds. Returns the old value and whether the key was set.
    fn set_if(
        &mut self,
        key: &Bytes,
        value: &Bytes,
        condition: Option<Condition>,
    ) -> (Option<Bytes>, bool) {
        let old = self.map.get(key).cloned();
        let holds = match condition {
            None => true,
            Some(Condition::IfAbsent) => old.is_none(),
            Some(Condition::IfPresent) => old.is_some(),
        };
        if holds {
            self.map.insert(key.clone(), value.clone());
        }
        (old, holds)
    }

    fn add(&mut self, key: &Bytes, by: i64) -> Reply {
        let old = self.map.get(key).map_or(Some(0), |text| integer(text));
        let Some(old) = old else { return Reply::not_an_integer() };
        let Some(new) = old.checked_add(by) else {
            return Reply::Error("ERR increment or decrement would overflow".into());
        };
        self.map.insert(key.clone(), new.to_string().into());
        Reply::Integer(new)
    }

    /// Returns the value of a key, as GET does.
    pub fn get(&self, key: &Bytes) -> Reply {
        Reply::Bulk(self.map.get(key).cloned())
    }

    /// Runs a read-only command.
    pub(crate) fn read(&self, command: &Command) -> Reply {
        match command {
            Command::Get(key) => self.get(key),
            Command::Query(query) => self.query(query),
            Command::Write(_) => unreachable!("a write goes through the log"),
        }
    }

    fn query(&self, query: &Query) -> Reply {
        let reply = match query {
            Query::MGet(keys) => Reply::Array(keys.iter().map(|key| self.get(key)).collect()),
            Query::Exists(keys) => count(keys, |key| self.map.contains_key(key)),
            Query::StrLen(key) => Reply::Integer(self.map.get(key).map_or(0, Bytes::len) as i64),
            Query::Keys(pattern) => {
                let matching = self.map.keys().filter(|key| glob(pattern, key));
                Reply::Array(matching.map(|key| Reply::Bulk(Some(key.clone()))).collect())
            }
            Query::Type(key) if self.map.contains_key(key) => Reply::Status("string".into()),
            Query::Type(_) => Reply::Status("none".into()),
            Query::DbSize => Reply::Integer(self.map.len() as i64),
        };
        if reply.size() > MAX_ARRAY { too_large() } else { reply }
    }
}

fn count(keys: &[Bytes], mut holds: impl FnMut(&Bytes) -> bool) -> Reply {
    Reply::Integer(keys.iter().filter(|key| holds(key)).count() as i64)
}

fn too_large() -> Reply {
    Reply::Error(format!("ERR the reply exceeds {MAX_ARRAY} bytes; read fewer keys at a time"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(index: Index, client: u64, serial: u64, settled: u64, command: Write) -> Entry {
        let id = RequestId { client: ClientId(client), serial };
        Entry { index, term: 1, payload: Payload::Request(Request { id, settled, command }) }
    }

    /// A duplicate request gets the original reply until the client has received it (§8).
    #[test]
    fn a_request_is_applied_once() {
        let mut machine = Machine::default();
        let mut apply = |index, serial, settled| {
            let entry = entry(index, 7, serial, settled, Write::Incr("n".into()));
            machine.apply(&entry).map(|(_, reply)| reply)
        };
        assert_eq!(apply(1, 1, 1), Some(Reply::Integer(1)));
        assert_eq!(apply(2, 1, 1), Some(Reply::Integer(1)), "a duplicate");
        assert_eq!(apply(3, 2, 1), Some(Reply::Integer(2)));
        assert_eq!(apply(4, 1, 1), Some(Reply::Integer(1)), "the client may still be waiting");
        assert_eq!(apply(5, 3, 3), Some(Reply::Integer(3)), "1 and 2 are settled");
        assert_eq!(apply(6, 2, 1), None, "a settled request is not applied again");
        assert_eq!(machine.get(&"n".into()), Reply::Bulk(Some("3".into())));
    }

    #[test]
    fn array_replies_are_bounded() {
        let mut machine = Machine::default();
        machine.write(&Write::Set { key: "k".into(), value: vec![0; 1 << 20].into() });
        assert_eq!(machine.query(&Query::MGet(vec!["k".into(); 100])), too_large());
        let mut commands = vec![Command::Get("k".into()); 100];
        commands.push(Command::Write(Write::Incr("n".into())));
        let Reply::Array(replies) = machine.transaction(&commands) else { panic!("an array") };
        assert_eq!(replies[99..], [too_large(), Reply::Integer(1)]);
    }

    /// The least recently used sessions are evicted. A late duplicate from an evicted session is
    /// refused, while new sessions and sessions of other nodes are served.
    #[test]
    fn old_sessions_are_forgotten_and_refused() {
        let mut machine = Machine::default();
        let append = || Write::Append("x".into(), "y".into());
        let clients = SESSIONS as u64 + 10;
        for client in 1..=clients {
            machine.apply(&entry(client, client, 1, 1, append()));
        }
        assert_eq!(machine.sessions.len(), SESSIONS);
        let known =
            |client| machine.reply_of(RequestId { client: ClientId(client), serial: 1 }).is_some();
        assert!(!known(10) && known(11) && known(clients));
        let mut apply = |index, client| {
            machine.apply(&entry(clients + index, client, 1, 1, append())).map(|(_, r)| r)
        };
        assert_eq!(apply(1, 10), Some(Reply::Error(FORGOTTEN.into())));
        let length = |more| Some(Reply::Integer(clients as i64 + more));
        assert_eq!(apply(2, clients + 1), length(1), "a new one");
        assert_eq!(apply(3, 1 << 56 | 10), length(2), "another node's");
    }

    /// INCR accepts the same number syntax as Redis.
    #[test]
    fn incr_accepts_only_canonical_integers() {
        let mut machine = Machine::default();
        let mut index = 0;
        let mut run = |command| {
            index += 1;
            machine.apply(&entry(index, index, 1, 1, command)).map(|(_, reply)| reply)
        };
        let set = |value: &'static str| Write::Set { key: "n".into(), value: value.into() };
        for text in ["01", "+1", " 1", "1.0", "x", ""] {
            run(set(text));
            assert_eq!(run(Write::Incr("n".into())), Some(Reply::not_an_integer()), "{text:?}");
        }
        run(set("9223372036854775807"));
        let reply = run(Write::Incr("n".into()));
        assert!(matches!(reply, Some(Reply::Error(text)) if text.contains("overflow")));
    }
}
