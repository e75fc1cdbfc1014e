//! The map, and the table of sessions beside it.
//!
//! "The solution is for clients to assign unique serial numbers to every command. Then, the state machine tracks the
//! latest serial number processed for each client, along with the associated response. If it receives a command whose
//! serial number has already been executed, it responds immediately without re-executing the request" (§8). A client here
//! may have several requests under way, so a session keeps the replies of all that are not yet settled, i.e. of which the
//! client may not have the answer (thesis, §6.3).
//!
//! Sessions end without a word, so the table keeps the [`SESSIONS`] that were used last. Which are forgotten follows from
//! the log alone, so all replicas forget the same. What comes of a forgotten session afterwards may be a copy of what was
//! applied long ago, so it is refused (thesis, §6.3). It is told from a new session by its number: a node numbers its
//! sessions upwards.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::command::{Reply, Write, integer};
use crate::raft::event::Index;
use crate::raft::message::{ClientId, Entry, Payload, Request, RequestId};

/// How many sessions are remembered.
pub const SESSIONS: usize = 16_384;

/// What a request of a forgotten session is told. Its connection ends with that.
pub const FORGOTTEN: &str =
    "ERR this connection was idle while very many others wrote, and is forgotten; connect again";

/// The replicated state machine.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Machine {
    applied: Index,
    map: BTreeMap<Bytes, Bytes>,
    sessions: BTreeMap<ClientId, Session>,
    /// When each session was used last: which to forget first.
    used: BTreeMap<Index, ClientId>,
    /// The latest session of each node that was forgotten.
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

    /// Applies the next entry. Gives the request's reply: of the first time, if it comes again; nothing for a no-op, or
    /// if the answer has long been taken.
    ///
    /// # Panics
    /// If an entry is left out or comes twice: then the node broke its promise.
    pub fn apply(&mut self, entry: &Entry) -> Option<(RequestId, Reply)> {
        assert_eq!(entry.index, self.applied + 1, "entries are applied in order, each once");
        self.applied = entry.index;
        let Payload::Request(request) = &entry.payload else { return None };
        Some((request.id, self.once(request)?))
    }

    /// The reply of a request that was applied, as long as its client may not have it.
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
            Write::Del(keys) => {
                let there = keys.iter().filter(|key| self.map.remove(*key).is_some()).count();
                Reply::Integer(there as i64)
            }
            Write::Incr(key) => self.increment(key),
            Write::Append(key, value) => {
                let joined = [self.map.get(key).map_or(&[][..], |old| old), value].concat();
                let length = joined.len() as i64;
                self.map.insert(key.clone(), joined.into());
                Reply::Integer(length)
            }
        }
    }

    fn increment(&mut self, key: &Bytes) -> Reply {
        let old = self.map.get(key).map_or(Some(0), |text| integer(text));
        let Some(old) = old else { return Reply::not_an_integer() };
        let Some(new) = old.checked_add(1) else {
            return Reply::Error("ERR increment or decrement would overflow".into());
        };
        self.map.insert(key.clone(), new.to_string().into());
        Reply::Integer(new)
    }

    /// Looks, and changes nothing.
    pub fn get(&self, key: &Bytes) -> Reply {
        Reply::Bulk(self.map.get(key).cloned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(index: Index, client: u64, serial: u64, settled: u64, command: Write) -> Entry {
        let id = RequestId { client: ClientId(client), serial };
        Entry { index, term: 1, payload: Payload::Request(Request { id, settled, command }) }
    }

    /// Only so many sessions are remembered, and the least used go first. A late copy of what one of those asked is not
    /// applied again; new sessions, and those of other nodes, are served.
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

    /// INCR keeps Redis's rules for what a number is.
    #[test]
    fn numbers() {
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
        assert!(
            matches!(run(Write::Incr("n".into())), Some(Reply::Error(text)) if text.contains("overflow"))
        );
    }
}
