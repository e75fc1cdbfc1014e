//! Tracks the connected clients and the files that they have open.
//!
//! A client's internal locks are released as soon as its connection ends, because other clients are
//! waiting for them. The client's application locks (fcntl and flock) and its unlinked open files
//! are kept for a grace period, because the client may only be reconnecting by another route.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use nix::errno::Errno;

use super::leases::Lease;
use super::locks::Session;
use super::{Brick, Client, Outbox, State, Work};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Access, Fop, Hello, Reply, ToClient};

impl Brick {
    /// Starts a session for a new connection.
    pub fn connect(&self, outbox: Arc<dyn Outbox>) -> Session {
        let mut state = self.state.lock();
        state.next += 1;
        let session = state.next;
        let client = Client {
            outbox,
            hello: None,
            lease: Lease::None,
            names: vec![],
            version: None,
            refused: false,
            open: HashMap::new(),
        };
        state.sessions.insert(session, client);
        session
    }

    /// Handles [`Fop::Client`].
    pub(super) fn introduce(
        &self,
        session: Session,
        names: Vec<String>,
        version: u64,
    ) -> nix::Result<Reply> {
        let mut state = self.state.lock();
        let client = state.sessions.get_mut(&session).ok_or(Errno::ENOTCONN)?;
        (client.names, client.version) = (names, Some(version));
        Ok(Reply::Done)
    }

    /// Handles [`Fop::Hello`]. Returns `None` if the request was queued to wait for a lease.
    pub(super) fn welcome(
        &self,
        mut work: Work,
        hello: Hello,
    ) -> Option<(Work, nix::Result<Reply>)> {
        let expected = std::path::Path::new(&hello.brick);
        let is_this_brick = hello.brick.is_empty()
            || expected == self.store.path()
            || std::fs::canonicalize(expected).is_ok_and(|path| path == self.store.path());
        if !is_this_brick {
            return Some((work, Err(Errno::ENOENT)));
        }
        let session = work.session;
        let mut guard = self.state.lock();
        let state = &mut *guard;
        let client = state.sessions.get_mut(&session)?;
        client.hello = Some(hello.clone());
        client.refused = state.config.as_ref().is_some_and(|config| !config.admits(client));
        if client.refused {
            client.hello = None;
            return Some((work, Err(Errno::EACCES)));
        }
        if client.uses_files() && state.recall_leases(Some(session)) {
            work.todo.push_front(Fop::Hello(hello));
            state.blocked.push(work);
            return None;
        }
        Some((work, Ok(state.grant_lease(session, self.store.blaming() > 0))))
    }

    /// Ends a session, releasing its lease and internal locks. Returns the client's id.
    pub fn disconnect(&self, session: Session) -> Option<Gfid> {
        let mut state = self.state.lock();
        let id = state.sessions.remove(&session).and_then(|client| client.id());
        let mut ready = state.locks.end(session);
        ready.extend(state.blocked.drain(..).filter(|work| work.session != session));
        drop(state);
        self.run_all(ready);
        id
    }

    /// Releases a client's file locks and unlinked open files, unless it has reconnected.
    pub fn forget(&self, client: Gfid) {
        let mut state = self.state.lock();
        if state.sessions.values().any(|other| other.id() == Some(client)) {
            return;
        }
        state.file_locks.release_client(client);
        let is_unused = |_: &Gfid, users: &mut HashSet<Gfid>| {
            users.remove(&client);
            users.is_empty()
        };
        let unused: Vec<Gfid> = state.kept.extract_if(is_unused).map(|(gfid, _)| gfid).collect();
        drop(state);
        for gfid in unused {
            let _ = self.store.close(gfid);
        }
    }

    /// Returns true if another mount is connected, which may have any file open.
    pub(super) fn has_others(&self, session: Session) -> bool {
        self.state.lock().other_mounts(session).next().is_some()
    }

    /// Notifies the other mounts that a file has lost its last name. The brick keeps the file until
    /// each of those mounts has closed it. The `keep` argument is true if the calling client has
    /// the file open. The `kept` argument is true if the store has preserved the file's data
    /// instead of deleting it.
    pub(super) fn removed(&self, session: Session, gone: Option<Gfid>, (keep, kept): (bool, bool)) {
        let Some(gfid) = gone.filter(|_| kept) else { return };
        let mut state = self.state.lock();
        let own = state.client_id(session).filter(|_| keep);
        let users: HashSet<Gfid> =
            state.other_mounts(session).filter_map(Client::id).chain(own).collect();
        state
            .other_mounts(session)
            .for_each(|client| client.outbox.send(&ToClient::Gone { gfid }, &[]));
        if users.is_empty() {
            // The other mount has disconnected in the meantime.
            drop(state);
            let _ = self.store.close(gfid);
        } else {
            state.kept.insert(gfid, users);
        }
    }

    /// Records that a client does not have an unlinked file open, and deletes the file if no other
    /// client does.
    pub(super) fn close(&self, session: Session, gfid: Gfid) -> nix::Result<Reply> {
        let mut state = self.state.lock();
        let client = state.client_id(session).unwrap_or_default();
        let is_still_used = |users: &mut HashSet<Gfid>| {
            users.remove(&client);
            !users.is_empty()
        };
        if state.kept.get_mut(&gfid).is_some_and(is_still_used) {
            return Ok(Reply::Done);
        }
        state.kept.remove(&gfid);
        drop(state);
        self.store.close(gfid).map(|()| Reply::Done)
    }

    /// Counts an open or close for `volume status fd` and `volume top`.
    pub(super) fn track(&self, session: Session, gfid: Gfid, access: Access) -> Reply {
        let mut state = self.state.lock();
        if let Some(client) = state.sessions.get_mut(&session) {
            let before = client.open.remove(&gfid).unwrap_or(0);
            let after = match access {
                Access::Open => before + 1,
                Access::Close => before.saturating_sub(1),
                Access::OpenDir => before,
            };
            client.open.extend((after > 0).then_some((gfid, after)));
            let mut statistics = self.statistics.lock();
            statistics.open_files_changed(state.open_count());
        }
        Reply::Done
    }
}

impl Client {
    pub(super) fn id(&self) -> Option<Gfid> {
        self.hello.as_ref().map(|hello| hello.client)
    }

    pub(super) fn process(&self) -> &str {
        self.hello.as_ref().map_or("", |hello| &hello.process)
    }

    pub(super) fn is_mount(&self) -> bool {
        self.process() == "fuse"
    }

    /// Returns true if the client changes or moves files. This is false for a healer, which only
    /// makes the replicas equal.
    pub(super) fn uses_files(&self) -> bool {
        matches!(self.process(), "fuse" | "rebalance")
    }
}

impl State {
    pub(super) fn client_id(&self, session: Session) -> Option<Gfid> {
        self.sessions.get(&session).and_then(Client::id)
    }

    /// Returns the number of files that are open, counted once per client.
    pub(super) fn open_count(&self) -> u64 {
        self.sessions.values().map(|client| client.open.len() as u64).sum()
    }

    fn other_mounts(&self, session: Session) -> impl Iterator<Item = &Client> {
        let own = self.client_id(session);
        self.sessions.values().filter(move |client| client.is_mount() && client.id() != own)
    }
}
