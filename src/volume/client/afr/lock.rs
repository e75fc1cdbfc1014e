//! Locks: of two clients that change the same, one waits until the other is done, so that all copies see the changes in one order.
//!
//! What is changed is locked on every brick that is up, and given back after each change. A brick gives a lock to a client as a
//! whole; within the client, changes that meet wait for each other here.

use std::time::Duration;

use parking_lot::{Condvar, Mutex};

use super::Set;
use crate::volume::client::trace;
use crate::volume::client::wire::{Answer, Call};
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Blob, Domain, Fop, Inode, Lock, Reply};

/// What this client locks on one replica set.
#[derive(Debug, Default)]
pub struct Locks {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    taken: Vec<Lock>,
    /// Nobody new gets any.
    paused: bool,
}

/// Locks that are held; they are given back when this is dropped.
pub struct Held<'a> {
    set: &'a Set,
    locks: Vec<Lock>,
    /// The bricks that gave them, each with the number of the connection on which they hold.
    on: Vec<(usize, u64)>,
    /// What each copy of a locked inode says of itself; empty while any copy may be believed.
    pub copies: Vec<Vec<Option<Inode>>>,
    /// What these bricks are told with the unlocking.
    pub last_word: (Kids, Vec<Fop>),
}

impl Held<'_> {
    /// The bricks that gave the locks.
    pub fn kids(&self) -> Kids {
        self.on.iter().map(|(kid, _)| *kid).collect()
    }

    /// What is locked, or has locked names.
    pub fn gfids(&self) -> impl Iterator<Item = Gfid> {
        self.locks.iter().map(|lock| lock.gfid)
    }

    /// The same for each of these bricks, as long as the locks hold there. One place a brick of the set.
    pub fn ask(&self, kids: Kids, fops: &[Fop], payload: &bytes::Bytes) -> Vec<Option<Answer>> {
        let on: Vec<_> = self.on.iter().filter(|(kid, _)| kids.has(*kid)).collect();
        let calls = on
            .iter()
            .map(|(kid, epoch)| Call { kid: *kid, epoch: *epoch, fops: fops.to_vec() })
            .collect();
        let mut answers = vec![None; self.set.shape.count()];
        for ((kid, _), answer) in on.iter().zip(self.set.wire.exchange(calls, payload)) {
            answers[*kid] = Some(answer);
        }
        answers
    }
}

impl Drop for Held<'_> {
    fn drop(&mut self) {
        let (kids, words) = &self.last_word;
        let unlock = || self.locks.iter().map(|lock| Fop::Unlock { lock: lock.clone() });
        let call = |(kid, epoch): &(usize, u64)| {
            let words = words.iter().filter(|_| kids.has(*kid)).cloned();
            Call { kid: *kid, epoch: *epoch, fops: words.chain(unlock()).collect() }
        };
        // Each brick carries out what it is sent in the order of sending: who locks next need not wait for this.
        self.set.wire.post(self.on.iter().map(call).collect());
        self.set.locks.state.lock().taken.retain(|lock| !self.locks.contains(lock));
        self.set.locks.changed.notify_all();
    }
}

impl Set {
    /// Locks on every brick that is up: all at once, and if somebody is in the way, one after the other in the order of the
    /// bricks, so that two clients never wait for each other. Several locks are given in their order.
    ///
    /// # Errors
    /// ENOTCONN without enough bricks.
    pub fn lock(&self, locks: Vec<Lock>) -> Result<Held<'_>, i32> {
        let mut state = self.locks.state.lock();
        let meets = |state: &State| {
            state.taken.iter().any(|taken| locks.iter().any(|lock| lock.meets(taken)))
        };
        self.locks.changed.wait_while(&mut state, |state| state.paused || meets(state));
        state.taken.extend(locks.iter().cloned());
        drop(state);
        let mut held =
            Held { set: self, locks, on: vec![], copies: vec![], last_word: <_>::default() };
        self.take(&mut held);
        if self.shape.suffices(held.kids()) { Ok(held) } else { Err(libc::ENOTCONN) }
    }

    fn take(&self, held: &mut Held) {
        if self.shape.count() > 1 {
            let note =
                if held.locks[0].domain == Domain::Entry { "way-entrylk" } else { "way-inodelk" };
            trace::step("afr", note, Vec::new);
        }
        let epochs = self.wire.epochs();
        let up: Vec<usize> = (0..epochs.len()).filter(|kid| epochs[*kid] > 0).collect();
        // As long as any copy may be believed, they have nothing to say.
        let doubted = self.shape.count() > 1 && !self.wire.may_cache();
        let ask = |kid: usize, wait: bool| {
            let locks = held.locks.iter().map(|lock| Fop::Lock { lock: lock.clone(), wait });
            let stats = held.gfids().filter(|_| doubted).map(|gfid| Fop::Stat { gfid });
            Call { kid, epoch: epochs[kid], fops: locks.chain(stats).collect() }
        };
        let all = |wait| up.iter().map(|kid| ask(*kid, wait)).collect::<Vec<_>>();
        let mut answers = self.wire.exchange(all(false), &<_>::default());
        if answers.iter().any(|answer| answer.results.contains(&Err(libc::EAGAIN))) {
            let unlock = |lock: &Lock| Fop::Unlock { lock: lock.clone() };
            let back = |kid: &usize| Call {
                kid: *kid,
                epoch: epochs[*kid],
                fops: held.locks.iter().map(unlock).collect(),
            };
            self.wire.post(up.iter().map(back).collect());
            answers = all(true)
                .into_iter()
                .flat_map(|call| self.wire.exchange(vec![call], &<_>::default()))
                .collect();
        }
        let count = held.locks.len();
        let mut copies = vec![vec![None; epochs.len()]; if doubted { count } else { 0 }];
        for (kid, answer) in up.into_iter().zip(answers) {
            if answer.results.iter().take(count).filter(|result| result.is_ok()).count() < count {
                continue;
            }
            held.on.push((kid, epochs[kid]));
            for (copies, told) in copies.iter_mut().zip(&answer.results[count..]) {
                if let Ok(Reply::Inode(inode)) = told {
                    copies[kid] = Some((**inode).clone());
                }
            }
        }
        held.copies = copies;
    }

    /// Lets no change begin until [`Set::resume`], and waits until those that are under way have ended (or for so long).
    pub fn pause(&self, patience: Duration) {
        let mut state = self.locks.state.lock();
        state.paused = true;
        self.locks.changed.wait_while_for(&mut state, |state| !state.taken.is_empty(), patience);
    }

    /// Lets changes begin again.
    pub fn resume(&self) {
        self.locks.state.lock().paused = false;
        self.locks.changed.notify_all();
    }
}

/// The lock on an inode's contents and attributes.
pub fn inode(gfid: Gfid) -> Lock {
    Lock { domain: Domain::Inode, gfid, name: None }
}

/// The lock on all names of a directory.
pub fn names(gfid: Gfid) -> Lock {
    Lock { domain: Domain::Entry, gfid, name: None }
}

/// The lock on one of them.
pub fn name(gfid: Gfid, name: &Blob) -> Lock {
    Lock { name: Some(name.clone()), ..names(gfid) }
}
