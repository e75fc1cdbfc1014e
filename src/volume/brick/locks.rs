//! Who may change what: the brick's table of locks. Pure.
//!
//! Clients lock before they change copies, so that all copies see changes in one order. A lock is exclusive and belongs to a session. In
//! the entry domain a lock on one name excludes that name and the lock on all names; other names of the directory stay free. Who
//! cannot have a lock may wait, first come first served.

use std::collections::{BTreeMap, VecDeque};

use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Domain, Lock};

/// A connection that holds locks.
pub type Session = u64;

/// Locks of one inode in one domain.
#[derive(Debug, Default)]
struct Queue<W> {
    held: Vec<(Lock, Session)>,
    waiting: VecDeque<(Lock, Session, W)>,
}

/// All locks of a brick. `W` is what the caller wants back when a waiting lock is granted.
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
    /// Asks for a lock; gives whether it is held now. `wait` is kept and given back by a later call when the lock is granted; `None`: do not wait.
    /// A session that holds the lock already has it.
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

    /// Gives a lock back. Returns those whose turn it is now.
    #[must_use]
    pub fn unlock(&mut self, session: Session, lock: &Lock) -> Vec<W> {
        let key = (lock.domain, lock.gfid);
        let Some(queue) = self.queues.get_mut(&key) else { return vec![] };
        queue.held.retain(|(l, s)| !(*s == session && l == lock));
        self.grant(key)
    }

    /// The session ended: all its locks go, and it waits no longer. Returns those whose turn it is now.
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

    /// Lets everybody in who can be, in order of arrival.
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

    /// One holder; the next one waits, and the lock passes on in order of arrival.
    #[test]
    fn locks_pass_on_in_order() {
        let mut locks = Locks::default();
        assert!(locks.lock(1, &inode(), None));
        assert!(!locks.lock(2, &inode(), Some('b')));
        assert!(!locks.lock(3, &inode(), None), "who does not wait is refused");
        assert!(!locks.lock(3, &inode(), Some('c')));
        assert_eq!(locks.unlock(1, &inode()), ['b']);
        assert_eq!(locks.unlock(2, &inode()), ['c']);
        assert!(locks.end(3).is_empty());
        assert!(locks.queues.is_empty());
    }

    /// Two names of a directory do not meet; all names at once meet every one.
    #[test]
    fn names_are_locked_one_by_one_or_all() {
        let mut locks = Locks::<()>::default();
        assert!(locks.lock(1, &entry(Some("a")), None));
        assert!(locks.lock(2, &entry(Some("b")), None));
        assert!(!locks.lock(2, &entry(Some("a")), None));
        assert!(!locks.lock(3, &entry(None), Some(())));
        assert!(!locks.lock(4, &entry(Some("c")), None), "nobody overtakes who waits for all");
        assert!(locks.unlock(1, &entry(Some("a"))).is_empty());
        assert_eq!(locks.unlock(2, &entry(Some("b"))).len(), 1);
    }
}
