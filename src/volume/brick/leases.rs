//! Leases, which let a mount cache and take locks without waiting.
//!
//! A brick grants its lease to a mount that is the only user of the volume, as long as no file on
//! the brick has pending counters that blame another replica. The mount renews the lease with every
//! ping. The brick recalls the lease before it admits a second user or gives any other client a
//! lock. The brick then waits until the holder returns the lease, disconnects or lets the lease
//! expire. A cache under a lease is therefore never stale, even if the mount is cut off from the
//! brick and misses the recall.

use std::time::{Duration, Instant};

use nix::errno::Errno;

use super::locks::Session;
use super::{Brick, State, Work};
use crate::volume::rpc::{LEASE, Reply, ToClient};

/// The extra wait after a lease expires, so that the holder's kernel cache expires too.
const KERNEL_CACHE: Duration = Duration::from_secs(1);

/// A session's lease, with the time of its last renewal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lease {
    None,
    Held(Instant),
    Recalled(Instant),
}

impl State {
    /// Grants or renews a session's lease if the conditions allow it.
    pub(super) fn grant_lease(&mut self, session: Session, has_blame: bool) -> Reply {
        let own = self.client_id(session);
        let is_alone = self.sessions.values().all(|other| !other.uses_files() || other.id() == own);
        let is_quiet = self.blocked.is_empty() && !self.locks.is_used_by_others(session);
        let mut may_cache = false;
        if let Some(client) = self.sessions.get_mut(&session)
            && client.is_mount()
            && !matches!(client.lease, Lease::Recalled(_))
            && is_alone
            && is_quiet
            && !has_blame
        {
            client.lease = Lease::Held(Instant::now());
            may_cache = true;
        }
        Reply::Welcome { may_cache }
    }

    /// Succeeds if the session's lease has not ended. A recalled lease lasts until it is returned.
    pub(super) fn check_lease(&self, session: Session) -> nix::Result<Reply> {
        let holds = self.sessions.get(&session).is_some_and(|client| client.lease != Lease::None);
        if holds { Ok(Reply::Done) } else { Err(Errno::EAGAIN) }
    }

    /// Recalls the leases of all clients other than the one that owns the session `requester`.
    /// Returns true if any recalled lease has not ended yet.
    pub(super) fn recall_leases(&mut self, requester: Option<Session>) -> bool {
        let own = requester.and_then(|session| self.client_id(session));
        let mut outstanding = false;
        for client in self.sessions.values_mut().filter(|client| client.id() != own) {
            if let Lease::Held(renewed) = client.lease {
                client.lease = Lease::Recalled(renewed);
                client.outbox.send(&ToClient::MayCache(false), &[]);
            }
            outstanding |= client.lease != Lease::None;
        }
        outstanding
    }

    /// Ends a recalled lease and returns the requests that were waiting for it.
    pub(super) fn return_lease(&mut self, session: Session) -> Vec<Work> {
        if let Some(client) = self.sessions.get_mut(&session)
            && matches!(client.lease, Lease::Recalled(_))
        {
            client.lease = Lease::None;
        }
        std::mem::take(&mut self.blocked)
    }
}

impl Brick {
    /// Ends the recalled leases that have expired by `now`. Returns true if any recalled leases
    /// remain, in which case the caller must call this method again later.
    pub(super) fn expire_leases(&self, now: Instant) -> bool {
        let mut state = self.state.lock();
        let mut outstanding = false;
        for client in state.sessions.values_mut() {
            match client.lease {
                Lease::Recalled(renewed) if now >= renewed + LEASE + KERNEL_CACHE => {
                    client.lease = Lease::None;
                }
                Lease::Recalled(_) => outstanding = true,
                Lease::None | Lease::Held(_) => {}
            }
        }
        let ready = if outstanding { vec![] } else { std::mem::take(&mut state.blocked) };
        drop(state);
        self.run_all(ready);
        outstanding
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;
    use parking_lot::Mutex;

    use super::*;
    use crate::volume::brick::Outbox;
    use crate::volume::brick::posix::Store;
    use crate::volume::gfid::Gfid;
    use crate::volume::rpc::{Domain, Fop, Hello, Lock, Request, Xattrop};
    use crate::volume::xattr::{Kind, Pending};

    #[derive(Default)]
    struct Inbox(Mutex<Vec<ToClient>>);

    impl Outbox for Inbox {
        fn send(&self, message: &ToClient, _: &[u8]) {
            self.0.lock().push(message.clone());
        }
    }

    struct Peer<'a>(&'a Brick, Session, Arc<Inbox>);

    impl<'a> Peer<'a> {
        fn connect(brick: &'a Brick, process: &str) -> Self {
            let inbox = Arc::new(Inbox::default());
            let peer = Self(brick, brick.connect(inbox.clone()), inbox);
            let (client, process) = (Gfid::random(), process.into());
            peer.send(Fop::Hello(Hello { client, process, brick: String::new() }));
            peer
        }

        fn send(&self, fop: Fop) -> &Self {
            self.0.handle(self.1, Request { id: 1, fops: vec![fop] }, Bytes::new());
            self
        }

        fn received(&self) -> Vec<ToClient> {
            std::mem::take(&mut *self.2.0.lock())
        }
    }

    fn answer(result: Result<Reply, i32>) -> ToClient {
        ToClient::Answer { id: 1, results: vec![result] }
    }

    fn welcome(may_cache: bool) -> [ToClient; 1] {
        [answer(Ok(Reply::Welcome { may_cache }))]
    }

    fn brick(dir: &tempfile::TempDir) -> Brick {
        Brick::new(Store::open(dir.path(), Gfid([7; 16])).unwrap())
    }

    #[test]
    fn a_second_mount_waits_until_the_lease_is_returned() {
        let dir = tempfile::tempdir().unwrap();
        let brick = brick(&dir);
        let first = Peer::connect(&brick, "fuse");
        assert_eq!(first.received(), welcome(true));
        let second = Peer::connect(&brick, "fuse");
        assert_eq!(
            (first.received(), second.received()),
            (vec![ToClient::MayCache(false)], vec![])
        );
        first.send(Fop::ReturnLease).received();
        assert_eq!(second.received(), welcome(false));
        assert_eq!(first.send(Fop::Ping).received(), welcome(false));
        brick.disconnect(second.1);
        assert_eq!(first.send(Fop::Ping).received(), welcome(true));
    }

    #[test]
    fn a_silent_holder_delays_a_lock_until_its_lease_expires() {
        let dir = tempfile::tempdir().unwrap();
        let brick = brick(&dir);
        let before = Instant::now();
        let (mount, healer) = (Peer::connect(&brick, "fuse"), Peer::connect(&brick, "glustershd"));
        healer.received();
        let lock = Lock { domain: Domain::Inode, gfid: Gfid::ROOT, name: None };
        healer.send(Fop::Lock { lock, wait: false });
        assert!(brick.expire_leases(before + LEASE));
        assert_eq!(healer.received(), []);
        assert!(!brick.expire_leases(Instant::now() + LEASE + KERNEL_CACHE));
        assert_eq!(healer.received(), [answer(Ok(Reply::Done))]);
        mount.received();
        assert_eq!(mount.send(Fop::CheckLease).received(), [answer(Err(libc::EAGAIN))]);
        assert_eq!(mount.send(Fop::Ping).received(), welcome(false), "the healer has a lock");
    }

    #[test]
    fn there_is_no_lease_while_a_replica_is_blamed() {
        let dir = tempfile::tempdir().unwrap();
        let brick = brick(&dir);
        let mount = Peer::connect(&brick, "fuse");
        let blame = |pending| {
            let add = vec![("user.afr.gv0-client-2".into(), pending)];
            mount.send(Fop::Xattrop(Xattrop { gfid: Gfid::ROOT, add })).received()
        };
        assert!(blame(Pending::of(Kind::Entry, 1)).contains(&ToClient::MayCache(false)));
        mount.send(Fop::ReturnLease).received();
        assert_eq!(mount.send(Fop::Ping).received(), welcome(false));
        blame(Pending::of(Kind::Entry, 1).negated());
        assert_eq!(mount.send(Fop::Ping).received(), welcome(true));
    }
}
