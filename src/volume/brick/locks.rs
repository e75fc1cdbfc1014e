//! The brick's table of internal locks. This module is pure.
//!
//! Clients lock before they change replicas, so that all replicas see the changes in the same
//! order. A lock is exclusive and belongs to a session. A lock on one directory entry conflicts
//! with locks on that entry and on the whole directory, but not with locks on other entries.
//! Waiters are served in order of arrival.

use std::collections::{BTreeMap, VecDeque};

use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Domain, Lock};

/// A connection that holds locks.
pub type Session = u64;

/// The locks on one inode in one domain.
#[derive(Debug, Default)]
struct Queue<W> {
    held: Vec<(Lock, Session)>,
    waiting: VecDeque<(Lock, Session, W)>,
}

/// All locks of a brick. `W` is a value that is returned to the caller when a waiting lock is
/// granted.
#[derive(Debug)]
pub struct Locks<W> {
    queues: BTreeMap<(Domain, Gfid), Queue<W>>,
}

impl<W> Default for Locks<W> {
    fn default() -> Self {
        Self { queues: BTreeMap::new() }
    }
}

impl<W> Locks<W> {
    /// Requests a lock and returns true if the session now holds it, or already did. Otherwise, if
    /// `wait` is `Some`, the request is queued. The call that later grants the lock returns the
    /// value in `wait`.
    pub fn lock(&mut self, session: Session, lock: &Lock, wait: Option<W>) -> bool {
        let queue = self
            .queues
            .entry((lock.domain, lock.gfid))
            .or_insert_with(|| Queue { held: vec![], waiting: VecDeque::new() });
        if queue.held.iter().any(|(l, s)| *s == session && (l == lock || l.name.is_none())) {
            return true;
        }
        let held = queue.held.iter().any(|(l, s)| *s != session && l.meets(lock));
        let ahead = queue.waiting.iter().any(|(l, s, _)| *s != session && l.meets(lock));
        let granted = !held && !ahead;
        if granted {
            queue.held.push((lock.clone(), session));
        } else if let Some(wait) = wait {
            queue.waiting.push_back((lock.clone(), session, wait));
        }
        granted
    }

    /// Releases a lock. Returns the waiters that are granted their locks as a result.
    #[must_use]
    pub fn unlock(&mut self, session: Session, lock: &Lock) -> Vec<W> {
        let key = (lock.domain, lock.gfid);
        let Some(queue) = self.queues.get_mut(&key) else { return vec![] };
        queue.held.retain(|(l, s)| !(*s == session && l == lock));
        self.grant(key)
    }

    /// Releases a session's locks and cancels its waits. Returns the waiters that are granted their
    /// locks as a result.
    #[must_use]
    pub fn end(&mut self, session: Session) -> Vec<W> {
        let keys: Vec<_> = self.queues.keys().copied().collect();
        let mut granted = Vec::new();
        for key in keys {
            let Some(queue) = self.queues.get_mut(&key) else { continue };
            let (held, waiting) = (queue.held.len(), queue.waiting.len());
            queue.held.retain(|(_, s)| *s != session);
            queue.waiting.retain(|(_, s, _)| *s != session);
            if (held, waiting) != (queue.held.len(), queue.waiting.len()) {
                granted.extend(self.grant(key));
            }
        }
        granted
    }

    /// Returns true if any session other than `session` holds or waits for a lock.
    pub(super) fn is_used_by_others(&self, session: Session) -> bool {
        self.queues.values().any(|queue| {
            queue.held.iter().any(|(_, holder)| *holder != session)
                || queue.waiting.iter().any(|(_, waiter, _)| *waiter != session)
        })
    }

    /// Returns every lock with a flag that is true if the lock is held, and false if a session is
    /// waiting for it.
    pub(super) fn all(&self) -> impl Iterator<Item = (&Lock, bool)> {
        self.queues.values().flat_map(|queue| {
            let held = queue.held.iter().map(|(lock, _)| (lock, true));
            held.chain(queue.waiting.iter().map(|(lock, ..)| (lock, false)))
        })
    }

    /// Grants every waiting lock that no longer conflicts, in order of arrival.
    fn grant(&mut self, key: (Domain, Gfid)) -> Vec<W> {
        let Some(queue) = self.queues.get_mut(&key) else { return vec![] };
        let mut granted = Vec::new();
        let mut still: VecDeque<(Lock, Session, W)> = VecDeque::new();
        for (lock, session, wait) in std::mem::take(&mut queue.waiting) {
            let held = queue.held.iter().any(|(l, s)| *s != session && l.meets(&lock));
            let ahead = still.iter().any(|(l, s, _)| *s != session && l.meets(&lock));
            if held || ahead {
                still.push_back((lock, session, wait));
            } else {
                queue.held.push((lock, session));
                granted.push(wait);
            }
        }
        queue.waiting = still;
        if queue.held.is_empty() && queue.waiting.is_empty() {
            self.queues.remove(&key);
        }
        granted
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;

    fn inode() -> Lock {
        Lock { domain: Domain::Inode, gfid: Gfid::ROOT, name: None }
    }

    fn entry(name: Option<&'static str>) -> Lock {
        Lock {
            domain: Domain::Entry,
            gfid: Gfid::ROOT,
            name: name.map(|n| Bytes::from_static(n.as_bytes())),
        }
    }

    #[test]
    fn waiters_are_granted_in_order() {
        let mut locks = Locks::default();
        assert!(locks.lock(1, &inode(), None));
        assert!(!locks.lock(2, &inode(), Some('b')));
        assert!(!locks.lock(3, &inode(), None), "a busy lock is refused without waiting");
        assert!(!locks.lock(3, &inode(), Some('c')));
        assert_eq!(locks.unlock(1, &inode()), ['b']);
        assert_eq!(locks.unlock(2, &inode()), ['c']);
        assert!(locks.end(3).is_empty());
        assert!(locks.queues.is_empty());
    }

    #[test]
    fn a_directory_lock_conflicts_with_every_entry_lock() {
        let mut locks = Locks::<()>::default();
        assert!(locks.lock(1, &entry(Some("a")), None));
        assert!(locks.lock(2, &entry(Some("b")), None));
        assert!(!locks.lock(2, &entry(Some("a")), None));
        assert!(!locks.lock(3, &entry(None), Some(())));
        assert!(!locks.lock(4, &entry(Some("c")), None), "a waiting directory lock goes first");
        assert!(locks.unlock(1, &entry(Some("a"))).is_empty());
        assert_eq!(locks.unlock(2, &entry(Some("b"))).len(), 1);
    }
}
