//! # The brick, which serves one directory
//!
//! A brick runs each client's requests in order on plain files ([`posix`]). It never talks to other
//! bricks. On top of the file system, the brick provides what clients need to coordinate: locks
//! ([`locks`]), leases, and pending counters with their indices.
//!
//! [`Brick`] has no sockets: it takes requests and sends messages to each session's [`Outbox`].
//! [`server`] runs it over TCP.
//!
//! Not implemented: quotas, trash, the changelog and bit-rot signatures. The brick does not check
//! permissions, because the mount's kernel does.

mod admin;
mod config;
mod file_locks;
mod leases;
pub mod locks;
pub mod posix;
pub mod process;
pub mod server;
mod sessions;
mod statistics;

use parking_lot::Mutex;
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use nix::errno::Errno;

use self::config::Config;
use self::file_locks::FileLocks;
use self::leases::Lease;
use self::locks::{Locks, Session};
use self::posix::Store;
use self::statistics::{Sample, Statistics};
use super::gfid::Gfid;
use super::rpc::admin::ClientStatus;
use super::rpc::{Domain, Fop, Hello, Iatt, Inode, Lock, Reply, Request, ToClient};

/// The destination of the messages for one client. Its methods may be called from any thread, and
/// must not call back into the brick.
pub trait Outbox: Send + Sync {
    /// Sends a message with its payload. A failure ends the session.
    fn send(&self, message: &ToClient, payload: &[u8]);

    /// Returns the connection's address and traffic for `volume status clients`.
    fn status(&self) -> ClientStatus {
        ClientStatus::default()
    }
}

/// A directory and the clients that are connected to it.
pub struct Brick {
    pub store: Store,
    state: Mutex<State>,
    statistics: Mutex<Statistics>,
}

#[derive(Default)]
struct State {
    locks: Locks<Work>,
    file_locks: FileLocks,
    sessions: HashMap<Session, Client>,
    next: Session,
    /// Unlinked files, with the clients that may have them open.
    kept: HashMap<Gfid, HashSet<Gfid>>,
    /// Requests that are waiting for a recalled lease to end.
    blocked: Vec<Work>,
    config: Option<Config>,
}

struct Client {
    outbox: Arc<dyn Outbox>,
    hello: Option<Hello>,
    lease: Lease,
    /// The client's host name and address, as it reported them.
    names: Vec<String>,
    /// The version of the client's volume definition, if it reported one.
    version: Option<u64>,
    /// True if the `auth.*` options refuse this client.
    refused: bool,
    /// The number of descriptors that the client has open for each file.
    open: HashMap<Gfid, u64>,
}

/// A request that is running or waiting.
struct Work {
    session: Session,
    id: u64,
    todo: VecDeque<Fop>,
    done: Vec<Result<Reply, i32>>,
    /// The data to write.
    payload: Bytes,
}

impl Brick {
    pub fn new(store: Store) -> Self {
        Self { store, state: Mutex::default(), statistics: Mutex::default() }
    }

    /// Runs a request. Its answer, and any other messages that it causes, go to the outboxes.
    pub fn handle(&self, session: Session, request: Request, payload: Bytes) {
        let todo = VecDeque::from(request.fops);
        let done = Vec::with_capacity(todo.len());
        self.run_all(vec![Work { session, id: request.id, todo, done, payload }]);
    }

    /// Runs these requests, and then the waiting requests that they unblock.
    fn run_all(&self, mut ready: Vec<Work>) {
        while !ready.is_empty() {
            for work in std::mem::take(&mut ready) {
                self.run(work, &mut ready);
            }
        }
    }

    /// Runs one request until it ends or must wait. Requests that it unblocks are added to `ready`.
    fn run(&self, mut work: Work, ready: &mut Vec<Work>) {
        let (session, mut read) = (work.session, None);
        while let Some(fop) = work.todo.pop_front() {
            let failed = work.done.last().is_some_and(Result::is_err);
            let sample = Sample::start(&fop, work.payload.len());
            let result = match fop {
                Fop::Unlock { lock } => {
                    ready.extend(self.state.lock().locks.unlock(session, &lock));
                    Ok(Reply::Done)
                }
                _ if failed => continue,
                Fop::Lock { lock, wait } => match self.lock(work, lock, wait) {
                    Some((same, result)) => {
                        work = same;
                        result
                    }
                    None => return,
                },
                Fop::Hello(hello) => match self.welcome(work, hello) {
                    Some((same, result)) => {
                        work = same;
                        result
                    }
                    None => return,
                },
                Fop::ReturnLease => {
                    ready.extend(self.state.lock().return_lease(session));
                    Ok(Reply::Done)
                }
                fop => self.fop(session, fop, &work.payload, &mut read),
            };
            if !failed {
                self.statistics.lock().record(&sample, result.as_ref().ok(), Instant::now());
                work.done.push(result.map_err(|errno| errno as i32));
            }
        }
        if work.id > 0 {
            let answer = ToClient::Answer { id: work.id, results: work.done };
            self.answer(session, &answer, read.as_deref().unwrap_or_default());
        }
    }

    fn answer(&self, session: Session, answer: &ToClient, payload: &[u8]) {
        let state = self.state.lock();
        let definition = state.newer_definition(session);
        let Some(client) = state.sessions.get(&session) else { return };
        let outbox = client.outbox.clone();
        drop(state);
        if let Some((version, json)) = definition {
            outbox.send(&ToClient::Definition(json), &[]);
            // Record the client's new version only after the definition has been sent. Otherwise
            // another thread could send its answer before the definition.
            if let Some(client) = self.state.lock().sessions.get_mut(&session) {
                client.version = client.version.max(Some(version));
            }
        }
        outbox.send(answer, payload);
    }

    /// Takes a lock. Returns `None` if the request was queued to wait.
    fn lock(&self, mut work: Work, lock: Lock, wait: bool) -> Option<(Work, nix::Result<Reply>)> {
        let mut state = self.state.lock();
        let session = work.session;
        if state.sessions.get(&session).is_none_or(|client| client.refused) {
            return Some((work, Err(Errno::ENOTCONN)));
        }
        if lock.domain != Domain::Heal && state.recall_leases(Some(session)) {
            work.todo.push_front(Fop::Lock { lock, wait });
            state.blocked.push(work);
            return None;
        }
        if state.locks.lock(session, &lock, None) {
            return Some((work, Ok(Reply::Done)));
        }
        if !wait {
            return Some((work, Err(Errno::EAGAIN)));
        }
        work.done.push(Ok(Reply::Done));
        state.locks.lock(session, &lock, Some(work));
        None
    }

    fn fop(
        &self,
        session: Session,
        fop: Fop,
        payload: &Bytes,
        read: &mut Option<Vec<u8>>,
    ) -> nix::Result<Reply> {
        self.state.lock().permit(session, &fop)?;
        let store = &self.store;
        let inode = |inode: Inode| Reply::Inode(Box::new(inode));
        let changed = |iatt: nix::Result<Iatt>| iatt.map(Reply::Changed);
        match fop {
            // `run` handles these itself, because they block or unblock requests.
            Fop::Hello(_) | Fop::Lock { .. } | Fop::Unlock { .. } | Fop::ReturnLease => {
                Err(Errno::EINVAL)
            }
            Fop::Client { names, version } => self.introduce(session, names, version),
            Fop::Ping => Ok(self.state.lock().grant_lease(session, store.blaming() > 0)),
            Fop::CheckLease => self.state.lock().check_lease(session),
            Fop::Fallocate { gfid, offset, length, mode, time } => {
                changed(store.fallocate(gfid, (offset, length), mode, time))
            }
            Fop::ReadFiles { gfids, limit } => {
                Ok(Reply::Files(gfids.iter().map(|gfid| store.read_small(*gfid, limit)).collect()))
            }
            Fop::SetFileLocks { gfid, owner, locks } => {
                let mut state = self.state.lock();
                let owner = (state.client_id(session).unwrap_or_default(), owner);
                state.file_locks.set(gfid, owner, locks).map(|()| Reply::Done)
            }
            Fop::TestFileLock { gfid, owner, lock } => {
                let state = self.state.lock();
                let owner = (state.client_id(session).unwrap_or_default(), owner);
                Ok(Reply::Conflict(state.file_locks.conflict(gfid, owner, &lock)))
            }
            Fop::Track { gfid, access } => Ok(self.track(session, gfid, access)),
            Fop::Mark { gfid, marker, promote } => {
                store.mark(gfid, marker.as_deref(), promote).map(|()| Reply::Done)
            }
            Fop::Discard { parent, name, gfid } => {
                store.discard(parent, &name, gfid).map(|()| Reply::Done)
            }
            Fop::Inventory { prefix } => store.inventory(prefix).map(Reply::Gfids),
            Fop::Admin(query) => {
                self.report(session, query).map(|report| Reply::Report(report.into()))
            }
            Fop::Lookup { parent, name, fresh } => store.lookup(parent, &name, fresh).map(inode),
            Fop::Stat { gfid } => store.stat(gfid).map(inode),
            Fop::Readdir { gfid, after, plus } => {
                store.readdir(gfid, after, plus).map(Reply::Entries)
            }
            Fop::Readlink { gfid } => store.readlink(gfid).map(Reply::Bytes),
            Fop::Read { gfid, offset, size } => {
                let data = store.read(gfid, offset, size)?;
                let length = u32::try_from(data.len()).unwrap_or(size);
                *read = Some(data);
                Ok(Reply::Data(length))
            }
            Fop::Write { gfid, offset, time } => changed(store.write(gfid, offset, payload, time)),
            Fop::Truncate { gfid, size, time } => changed(store.truncate(gfid, size, time)),
            Fop::Setattr { gfid, change } => changed(store.setattr(gfid, &change)),
            Fop::Setxattr { gfid, key, value, flags } => {
                changed(store.setxattr(gfid, &key, &value, flags))
            }
            Fop::Removexattr { gfid, key } => changed(store.removexattr(gfid, &key)),
            Fop::Make { parent, name, node } => store.make(parent, &name, &node).map(inode),
            Fop::Link { gfid, parent, name, time } => {
                store.link(gfid, parent, &name, time).map(inode)
            }
            Fop::Unlink { parent, name, keep, time } => {
                let kept = keep || self.has_others(session);
                let (gone, iatt) = store.unlink(parent, &name, kept, time)?;
                self.removed(session, gone, (keep, kept));
                Ok(Reply::Changed(iatt))
            }
            Fop::Rmdir { parent, name, time } => changed(store.rmdir(parent, &name, time)),
            Fop::Rename { parent, name, to, newname, keep, time } => {
                let kept = keep || self.has_others(session);
                let (moved, over) = store.rename((parent, &name), (to, &newname), kept, time)?;
                self.removed(session, over, (keep, kept));
                Ok(inode(moved))
            }
            Fop::Park { parent, name } => store.park(parent, &name).map(|()| Reply::Done),
            Fop::Getxattr { gfid, key } => store.getxattr(gfid, &key).map(Reply::Bytes),
            Fop::Xattrs { gfid, internal } => store.xattrs(gfid, internal).map(Reply::Xattrs),
            Fop::Fsync { gfid, data } => store.fsync(gfid, data).map(|()| Reply::Done),
            Fop::Statfs => store.statfs().map(Reply::Room),
            Fop::Close { gfid } => self.close(session, gfid),
            Fop::Xattrop(op) => {
                let added = store.xattrop(&op).map(|()| Reply::Done);
                if store.blaming() > 0 {
                    self.state.lock().recall_leases(None);
                }
                added
            }
            Fop::Index { dirty } => store.index(dirty).map(|all| {
                all.iter().for_each(|gfid| store.drop_stale(*gfid));
                Reply::Gfids(all)
            }),
            Fop::Checksum { gfid, offset, block, count } => {
                store.checksums(gfid, offset, block, count).map(Reply::Checksums)
            }
            Fop::Path { gfid } => store.path_of(gfid).map(|path| Reply::Bytes(path.into())),
        }
    }

    /// Describes the system calls of a fop for request traces, or returns `None` if it changes
    /// nothing on disk.
    pub fn in_calls(&self, fop: &Fop, payload: usize) -> Option<String> {
        let root = self.store.path().display();
        let file = |gfid: &Gfid| match self.store.path_of(*gfid) {
            Ok(path) => format!("{root}{}", String::from_utf8_lossy(&path)),
            Err(_) => format!("{root}/.glusterfs/…/{gfid}"),
        };
        let inside = |parent: &Gfid, name: &Bytes| {
            format!("{}/{}", file(parent).trim_end_matches('/'), String::from_utf8_lossy(name))
        };
        Some(match fop {
            Fop::Xattrop(op) => {
                let keys: Vec<String> =
                    op.add.iter().map(|(key, _)| key.replacen("user.", "trusted.", 1)).collect();
                format!("setxattr({}, {})", file(&op.gfid), keys.join(" "))
            }
            Fop::Write { gfid, offset, .. } => {
                format!("pwrite({}, {payload} bytes, at {offset})", file(gfid))
            }
            Fop::Truncate { gfid, size, .. } => format!("ftruncate({}, {size})", file(gfid)),
            Fop::Make { parent, name, node } => {
                let (path, gfid) = (inside(parent, name), node.gfid);
                match node.mode & libc::S_IFMT {
                    libc::S_IFDIR => format!("mkdir({path}); symlink(.glusterfs/…/{gfid})"),
                    _ => format!("creat({path}); link(.glusterfs/…/{gfid})"),
                }
            }
            Fop::Unlink { parent, name, .. } => {
                format!("unlink({}); unlink(.glusterfs/…)", inside(parent, name))
            }
            Fop::Fsync { gfid, .. } => format!("fsync({})", file(gfid)),
            _ => return None,
        })
    }
}
