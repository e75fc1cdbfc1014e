//! The client's side of one brick's lease. This module is pure.
//!
//! Grants arrive as answers to pings, and recalls arrive as notifications, so a recall can overtake
//! an earlier grant. A grant is therefore valid only if no recall has been in progress since its
//! ping was sent.

use std::time::Instant;

use crate::volume::rpc::LEASE;

#[derive(Debug, Default)]
pub(super) struct Lease {
    until: Option<Instant>,
    /// Increases whenever a grant starts a new lease instead of renewing the current one.
    generation: u64,
    /// Increases whenever the lease is recalled or abandoned.
    interruptions: u64,
    /// The number of recalls that have not been answered yet.
    unreturned: u64,
}

/// Remembers the state at the time that a lease was requested.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ticket {
    sent: Instant,
    interruptions: Option<u64>,
}

impl Lease {
    /// Returns the lease's generation if it is held at `now`.
    pub fn held(&self, now: Instant) -> Option<u64> {
        self.until.filter(|until| now < *until).map(|_| self.generation)
    }

    /// Records that a ping or handshake is about to be sent.
    pub fn request(&self, now: Instant) -> Ticket {
        Ticket { sent: now, interruptions: (self.unreturned == 0).then_some(self.interruptions) }
    }

    /// Records the brick's answer to a request.
    pub fn answered(&mut self, ticket: Ticket, granted: bool, now: Instant) {
        if !granted || ticket.interruptions != Some(self.interruptions) {
            self.until = None;
            return;
        }
        self.generation += u64::from(self.held(now).is_none());
        self.until = Some(ticket.sent + LEASE);
    }

    /// Stops using the lease, and ignores the answers to all earlier requests.
    pub fn abandon(&mut self) {
        self.until = None;
        self.interruptions += 1;
    }

    pub fn recalled(&mut self) {
        self.abandon();
        self.unreturned += 1;
    }

    /// Records that a recall was answered.
    pub fn returned(&mut self) {
        self.unreturned = self.unreturned.saturating_sub(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_runs_from_the_request_and_a_gap_starts_a_new_generation() {
        let (mut lease, start) = (Lease::default(), Instant::now());
        lease.answered(lease.request(start), true, start + LEASE / 2);
        assert_eq!((lease.held(start + LEASE / 2), lease.held(start + LEASE)), (Some(1), None));
        lease.answered(lease.request(start + LEASE / 2), true, start + LEASE / 2);
        assert_eq!(lease.held(start + LEASE), Some(1));
        lease.answered(lease.request(start + LEASE * 2), true, start + LEASE * 2);
        assert_eq!(lease.held(start + LEASE * 2), Some(2));
    }

    #[test]
    fn a_grant_that_crossed_a_recall_is_ignored() {
        let (mut lease, now) = (Lease::default(), Instant::now());
        let before = lease.request(now);
        lease.recalled();
        let during = lease.request(now);
        lease.returned();
        for ticket in [before, during] {
            lease.answered(ticket, true, now);
            assert_eq!(lease.held(now), None);
        }
        lease.answered(lease.request(now), true, now);
        assert!(lease.held(now).is_some());
    }
}
