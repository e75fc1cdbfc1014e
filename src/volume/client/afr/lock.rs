//! Locks, which make all replicas see conflicting changes in the same order.
//!
//! A change locks its inode or directory entry on every brick that is up, and unlocks afterwards. A
//! brick grants a lock to the whole client, so this module also makes the threads of one client
//! exclude each other.

use std::time::Duration;

use parking_lot::{Condvar, Mutex};

use super::Set;
use crate::volume::client::trace;
use crate::volume::client::wire::{Answer, Call};
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Blob, Domain, Fop, Inode, Lock, Reply};

/// The locks that this client's threads hold on one replica set.
#[derive(Debug, Default)]
pub struct Locks {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    taken: Vec<Lock>,
    /// While true, no new locks are granted.
    paused: bool,
}

/// Locks that are held until this value is dropped.
pub struct Held<'a> {
    pub(super) set: &'a Set,
    pub(super) locks: Vec<Lock>,
    /// The bricks that granted the locks, each with the number of the connection that holds them.
    pub(super) on: Vec<(usize, u64)>,
    /// For each lock, the replicas of its inode at the time of locking.
    pub copies: Vec<Vec<Option<Inode>>>,
    /// The post-op, and the bricks that receive it together with the unlock.
    pub last_word: (Kids, Vec<Fop>),
    /// True if the locks were taken under a lease, so no other client can be waiting for them.
    pub(super) is_leased: bool,
}

impl Held<'_> {
    /// Returns the bricks that granted the locks.
    pub fn kids(&self) -> Kids {
        self.on.iter().map(|(kid, _)| *kid).collect()
    }

    /// Returns the locked inodes, or the directories of the locked entries.
    pub fn gfids(&self) -> impl Iterator<Item = Gfid> {
        self.locks.iter().map(|lock| lock.gfid)
    }

    /// Sends the same fops to these bricks, over the connections that hold the locks. Returns one
    /// item per brick of the replica set.
    pub fn ask(&self, kids: Kids, fops: &[Fop], payload: &bytes::Bytes) -> Vec<Option<Answer>> {
        let calls = self.calls(kids, fops);
        let asked: Vec<usize> = calls.iter().map(|call| call.kid).collect();
        let mut answers = vec![None; self.set.shape.count()];
        for (kid, answer) in asked.into_iter().zip(self.set.wire.exchange(calls, payload)) {
            answers[kid] = Some(answer);
        }
        answers
    }

    pub(super) fn calls(&self, kids: Kids, fops: &[Fop]) -> Vec<Call> {
        let on = self.on.iter().filter(|(kid, _)| kids.has(*kid));
        on.map(|(kid, epoch)| Call { kid: *kid, epoch: *epoch, fops: fops.to_vec() }).collect()
    }

    fn unlocks(&self) -> impl Iterator<Item = Fop> {
        self.locks.iter().map(|lock| Fop::Unlock { lock: lock.clone() })
    }
}

impl Drop for Held<'_> {
    fn drop(&mut self) {
        let (kids, post_op) = &self.last_word;
        let call = |(kid, epoch): &(usize, u64)| {
            let post_op = post_op.iter().filter(|_| kids.has(*kid)).cloned();
            Call { kid: *kid, epoch: *epoch, fops: post_op.chain(self.unlocks()).collect() }
        };
        // Do not wait for the answer to the unlock. A brick runs requests in order, so this
        // client's next lock request runs after the unlock.
        let calls = self.on.iter().map(call).collect();
        if self.is_leased {
            self.set.wire.post_later(calls)
        } else {
            self.set.wire.post(calls)
        }
        self.set.locks.state.lock().taken.retain(|lock| !self.locks.contains(lock));
        self.set.locks.changed.notify_all();
    }
}

impl Set {
    /// Takes the locks, in the given order, on every brick that is up.
    ///
    /// The client first tries all bricks in parallel. If there is a conflict, it waits for the
    /// locks one brick at a time, in a fixed order, so that two clients cannot deadlock.
    ///
    /// # Errors
    /// ENOTCONN without quorum, or ESTALE if a new volume definition has replaced this replica set.
    pub fn lock(&self, locks: Vec<Lock>) -> Result<Held<'_>, i32> {
        let mut held = self.reserve(locks);
        self.take(&mut held);
        match self.shape.suffices(held.kids()) {
            _ if self.is_retired() => Err(libc::ESTALE),
            true => Ok(held),
            false => Err(libc::ENOTCONN),
        }
    }

    /// Takes the locks locally, which excludes this client's other threads. No brick is contacted.
    pub(super) fn reserve(&self, locks: Vec<Lock>) -> Held<'_> {
        let mut state = self.locks.state.lock();
        let conflicts = |state: &State| {
            state.taken.iter().any(|taken| locks.iter().any(|lock| lock.meets(taken)))
        };
        self.locks.changed.wait_while(&mut state, |state| state.paused || conflicts(state));
        state.taken.extend(locks.iter().cloned());
        let last_word = <_>::default();
        Held { set: self, locks, on: vec![], copies: vec![], last_word, is_leased: false }
    }

    /// Takes the locks on the bricks, and fetches the locked inodes in the same requests.
    fn take(&self, held: &mut Held) {
        if self.shape.count() > 1 {
            let is_inode = held.locks[0].domain == Domain::Inode;
            trace::step("afr", if is_inode { "way-inodelk" } else { "way-entrylk" }, Vec::new);
        }
        let epochs = self.wire.epochs();
        let up: Vec<usize> = (0..epochs.len()).filter(|kid| epochs[*kid] > 0).collect();
        let to_all = |fops: Vec<Fop>| -> Vec<Call> {
            up.iter()
                .map(|kid| Call { kid: *kid, epoch: epochs[*kid], fops: fops.clone() })
                .collect()
        };
        let request = |wait: bool| {
            let locks = held.locks.iter().map(|lock| Fop::Lock { lock: lock.clone(), wait });
            to_all(locks.chain(held.gfids().map(|gfid| Fop::Stat { gfid })).collect())
        };
        let mut answers = self.wire.exchange(request(false), &<_>::default());
        if answers.iter().any(|answer| answer.results.contains(&Err(libc::EAGAIN))) {
            self.wire.post(to_all(held.unlocks().collect()));
            let in_turn = |call| self.wire.exchange(vec![call], &<_>::default());
            answers = request(true).into_iter().flat_map(in_turn).collect();
        }
        let count = held.locks.len();
        held.copies = vec![vec![None; epochs.len()]; count];
        for (kid, answer) in up.into_iter().zip(answers) {
            if answer.results.iter().take(count).filter(|result| result.is_ok()).count() < count {
                continue;
            }
            held.on.push((kid, epochs[kid]));
            for (copies, result) in
                held.copies.iter_mut().zip(answer.results.into_iter().skip(count))
            {
                copies[kid] = result.and_then(Reply::inode).ok();
            }
        }
    }

    /// Blocks new changes until [`Set::resume`], and waits up to `patience` for running ones.
    pub fn pause(&self, patience: Duration) {
        let mut state = self.locks.state.lock();
        state.paused = true;
        self.locks.changed.wait_while_for(&mut state, |state| !state.taken.is_empty(), patience);
    }

    /// Allows changes again.
    pub fn resume(&self) {
        self.locks.state.lock().paused = false;
        self.locks.changed.notify_all();
    }
}

/// Returns the lock on an inode's data and metadata.
pub fn inode(gfid: Gfid) -> Lock {
    Lock { domain: Domain::Inode, gfid, name: None }
}

/// Returns the lock on all entries of a directory.
pub fn names(gfid: Gfid) -> Lock {
    Lock { domain: Domain::Entry, gfid, name: None }
}

/// Returns the lock on one entry of a directory.
pub fn name(gfid: Gfid, name: &Blob) -> Lock {
    Lock { name: Some(name.clone()), ..names(gfid) }
}
