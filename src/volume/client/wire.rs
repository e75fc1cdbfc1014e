//! The transport that AFR uses to send fops to the bricks of one replica set.
//!
//! Mounts use TCP ([`super::connection`]). The simulator runs the bricks in the same process and
//! controls the order of delivery.

use bytes::Bytes;

use crate::volume::replicate::Kids;
use crate::volume::rpc::{Fop, Reply};
use crate::volume::xattr::Time;

#[derive(Debug, Clone, PartialEq)]
pub struct Call {
    /// The brick's index in the replica set.
    pub kid: usize,
    /// The number of the connection to use, or 0 for any. The call fails with ENOTCONN if the
    /// client has reconnected since.
    pub epoch: u64,
    pub fops: Vec<Fop>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    /// One result per fop, up to and including the first failure. `[Err(ENOTCONN)]` means that the
    /// connection failed and the outcome is unknown.
    pub results: Vec<Result<Reply, i32>>,
    pub data: Bytes,
}

impl Answer {
    /// Returns the answer for a brick that could not be reached.
    pub fn lost() -> Self {
        Self { results: vec![Err(libc::ENOTCONN)], data: Bytes::new() }
    }

    /// Returns the first error, if any.
    pub fn outcome(&self) -> Result<(), i32> {
        self.results.iter().find_map(|r| r.as_ref().err()).map_or(Ok(()), |e| Err(*e))
    }

    pub fn last(&self) -> Result<&Reply, i32> {
        self.results.last().ok_or(libc::EIO)?.as_ref().map_err(|e| *e)
    }
}

pub trait Wire: Send + Sync {
    /// Returns each brick's connection number, counted from 1, or 0 if the brick is down.
    fn epochs(&self) -> Vec<u64>;

    /// Sends the calls and returns their answers in the same order. `payload` is the data for
    /// writes.
    fn exchange(&self, calls: Vec<Call>, payload: &Bytes) -> Vec<Answer>;

    /// Sends the calls without waiting. Each brick runs its requests in the order they were sent.
    fn post(&self, calls: Vec<Call>);

    /// Returns true if this client holds the lease of every brick. Then no replica is blamed and no
    /// other client can change anything, so caches are valid and any replica may be read.
    fn may_cache(&self) -> bool;

    /// Returns a number that identifies the current lease on all bricks, or `None` without one. It
    /// changes whenever the lease was interrupted.
    fn lease(&self) -> Option<u64> {
        None
    }

    /// Like [`Wire::exchange`], but sends nothing and returns `None` unless `lease` is still held.
    /// The calls reach each brick before the lease is returned to it.
    fn exchange_leased(
        &self,
        lease: u64,
        calls: Vec<Call>,
        payload: &Bytes,
    ) -> Option<Vec<Answer>> {
        (self.lease() == Some(lease)).then(|| self.exchange(calls, payload))
    }

    /// Like [`Wire::post`], but may hold the calls back for a few milliseconds so that they travel
    /// with the next request.
    fn post_later(&self, calls: Vec<Call>) {
        self.post(calls);
    }

    fn now(&self) -> Time;

    fn up(&self) -> Kids {
        self.epochs().iter().enumerate().filter(|(_, e)| **e > 0).map(|(i, _)| i).collect()
    }

    /// Sends the same fops to each of these bricks.
    fn ask(&self, kids: Kids, fops: &[Fop]) -> Vec<(usize, Answer)> {
        let calls = kids.iter().map(|kid| Call { kid, epoch: 0, fops: fops.to_vec() }).collect();
        kids.iter().zip(self.exchange(calls, &Bytes::new())).collect()
    }
}
