//! The TCP implementation of [`Wire`].

use std::sync::Arc;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use bytes::Bytes;

use super::{Connection, Gather};
use crate::volume::client::wire::{Answer, Call, Wire};
use crate::volume::xattr::Time;

/// The connections to the bricks of one replica set, in order.
pub struct Net(pub Vec<Arc<Connection>>);

impl Net {
    fn send(&self, calls: Vec<Call>, payload: &Bytes) -> Arc<Gather> {
        let gather = Gather::new(calls.len());
        for (place, call) in calls.into_iter().enumerate() {
            let connection = &self.0[call.kid];
            connection.tell(&call.fops);
            connection.send(call.epoch, call.fops, payload, (&gather, place));
        }
        gather
    }
}

impl Wire for Net {
    fn epochs(&self) -> Vec<u64> {
        self.0.iter().map(|connection| connection.epoch()).collect()
    }

    fn exchange(&self, calls: Vec<Call>, payload: &Bytes) -> Vec<Answer> {
        self.send(calls, payload).wait()
    }

    fn exchange_leased(
        &self,
        lease: u64,
        calls: Vec<Call>,
        payload: &Bytes,
    ) -> Option<Vec<Answer>> {
        let guards = self.0.iter().map(|connection| connection.lease_users.try_read());
        let guards: Vec<_> = guards.collect::<Option<_>>()?;
        let gather = (self.lease() == Some(lease)).then(|| self.send(calls, payload))?;
        drop(guards);
        Some(gather.wait())
    }

    fn post(&self, calls: Vec<Call>) {
        calls.into_iter().for_each(|call| self.0[call.kid].post(call.epoch, call.fops));
    }

    fn post_later(&self, calls: Vec<Call>) {
        calls.into_iter().for_each(|call| self.0[call.kid].post_later(call.epoch, call.fops));
    }

    fn may_cache(&self) -> bool {
        self.lease().is_some()
    }

    fn lease(&self) -> Option<u64> {
        let now = Instant::now();
        self.0.iter().map(|connection| connection.lease.lock().held(now)).sum()
    }

    fn now(&self) -> Time {
        now()
    }
}

/// Returns the current time.
pub fn now() -> Time {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Time { sec: i64::try_from(since.as_secs()).unwrap_or_default(), nsec: since.subsec_nanos() }
}
