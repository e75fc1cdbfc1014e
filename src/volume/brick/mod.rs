//! # The brick: one server of one directory
//!
//! A brick carries out what clients ask, in the order in which each asks it, on plain files ([`posix`]). It knows nothing of
//! other bricks, of replication or of the volume's shape. What it adds to the file system is what clients need to agree among
//! themselves: locks ([`locks`]), counters of what others missed with an index of who has any, and who else is there ([`sessions`]).
//!
//! [`Brick`] is all of that without sockets: requests in, messages out through an [`Outbox`] a session. [`server`] puts it on TCP.
//!
//! Left out: quota, trash, changelog, bit-rot signatures, access-control lists of its own (the kernel of the mount checks).

pub mod locks;
pub mod posix;
pub mod process;
pub mod server;
mod sessions;

use parking_lot::Mutex;
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use bytes::Bytes;

use self::locks::{Locks, Session};
use self::posix::Store;
use super::gfid::Gfid;
use super::rpc::{Fop, Hello, Iatt, Inode, Lock, Reply, Request, ToClient};

/// Where messages to one client go. Called from any thread; must not call back into the brick.
pub trait Outbox: Send + Sync {
    /// Sends a message with its payload. Failure shows as the end of the session.
    fn send(&self, message: &ToClient, payload: &[u8]);
}

/// A served directory and everybody who is connected to it.
pub struct Brick {
    pub store: Store,
    state: Mutex<State>,
    blaming: AtomicBool,
}

#[derive(Default)]
struct State {
    locks: Locks<Work>,
    sessions: HashMap<Session, Client>,
    next: Session,
    /// Unlinked files, and the clients that may have them open.
    kept: HashMap<Gfid, HashSet<Gfid>>,
}

struct Client {
    outbox: Arc<dyn Outbox>,
    hello: Option<Hello>,
    /// What it was told last.
    may_cache: bool,
}

/// A request that is being carried out, or that waits for a lock.
struct Work {
    session: Session,
    id: u64,
    todo: VecDeque<Fop>,
    done: Vec<Result<Reply, i32>>,
    /// What was sent along; then what was read.
    payload: Bytes,
}

impl Brick {
    pub fn new(store: Store) -> Self {
        let blaming = AtomicBool::new(store.blaming() > 0);
        Self { store, state: Mutex::default(), blaming }
    }

    /// Carries out a request; its answer, and whatever else it causes, goes to the outboxes.
    pub fn handle(&self, session: Session, request: Request, payload: Bytes) {
        let todo = VecDeque::from(request.fops);
        let done = Vec::with_capacity(todo.len());
        self.work(vec![Work { session, id: request.id, todo, done, payload }]);
    }

    /// Carries out requests and those that they let go on.
    fn work(&self, mut waiting: Vec<Work>) {
        while !waiting.is_empty() {
            let next = std::mem::take(&mut waiting);
            for work in next {
                waiting.extend(self.one(work));
            }
        }
    }

    /// Carries out one request as far as it goes; gives those whose locks became free.
    fn one(&self, mut work: Work) -> Vec<Work> {
        let mut freed = Vec::new();
        let mut read = None;
        while let Some(fop) = work.todo.pop_front() {
            if let Fop::Lock { lock, wait } = &fop {
                match self.lock(work, lock, *wait) {
                    Some(back) => work = back,
                    None => return freed,
                }
            } else if let Fop::Unlock { lock } = &fop {
                freed.extend(self.state.lock().locks.unlock(work.session, lock));
                work.done.push(Ok(Reply::Done));
            } else {
                let done = self.fop(work.session, fop, &work.payload, &mut read);
                work.done.push(done.map_err(|e| e as i32));
            }
            if work.done.last().is_some_and(Result::is_err) {
                break;
            }
        }
        if work.id > 0 {
            let outbox =
                self.state.lock().sessions.get(&work.session).map(|client| client.outbox.clone());
            let answer = ToClient::Answer { id: work.id, results: work.done };
            outbox
                .into_iter()
                .for_each(|outbox| outbox.send(&answer, read.as_deref().unwrap_or_default()));
        }
        freed
    }

    /// Takes a lock; gives the work back unless it has to wait.
    fn lock(&self, mut work: Work, lock: &Lock, wait: bool) -> Option<Work> {
        let mut state = self.state.lock();
        let session = work.session;
        let granted = state.locks.lock(session, lock, None);
        work.done.push(if granted || wait { Ok(Reply::Done) } else { Err(libc::EAGAIN) });
        if granted || !wait {
            return Some(work);
        }
        state.locks.lock(session, lock, Some(work));
        None
    }

    fn fop(
        &self,
        session: Session,
        fop: Fop,
        payload: &Bytes,
        read: &mut Option<Vec<u8>>,
    ) -> nix::Result<Reply> {
        let store = &self.store;
        let inode = |inode: Inode| Reply::Inode(Box::new(inode));
        let changed = |iatt: nix::Result<Iatt>| iatt.map(Reply::Changed);
        match fop {
            Fop::Hello(hello) => self.welcome(session, hello),
            Fop::Ping | Fop::Lock { .. } | Fop::Unlock { .. } => Ok(Reply::Done),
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
                self.blame_changed();
                added
            }
            Fop::Index { dirty } => store.index(dirty).map(|all| {
                all.iter().for_each(|gfid| store.drop_stale(*gfid));
                self.blame_changed();
                Reply::Gfids(all)
            }),
            Fop::Checksum { gfid, offset, block, count } => {
                store.checksums(gfid, offset, block, count).map(Reply::Checksums)
            }
            Fop::Path { gfid } => store.path_of(gfid).map(|path| Reply::Bytes(path.into())),
        }
    }

    /// The system calls that a fop means, in words, for those who watch; `None`: it does not reach the disk.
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
