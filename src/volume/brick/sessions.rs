//! Who is connected, what clients keep open, and what they are told unasked.
//!
//! A mount that has the volume for itself may believe what it remembers. As soon as there is another one, or a copy here blames another
//! copy, everybody asks at each look ([`ToClient::MayCache`]): so all mounts see the same.
//!
//! What a client holds to agree with others on a change ends with its connection at once: they wait for it. Removed files that its
//! processes have open are kept until it has not come back for a while: its connection may only have taken another way.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;

use nix::errno::Errno;

use super::locks::Session;
use super::{Brick, Client, Outbox, State};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Hello, Reply, ToClient};

impl Brick {
    /// A client connects.
    pub fn connect(&self, outbox: Arc<dyn Outbox>) -> Session {
        let mut state = self.state.lock();
        state.next += 1;
        let session = state.next;
        state.sessions.insert(session, Client { outbox, hello: None, may_cache: false });
        session
    }

    /// It says who it is.
    pub(super) fn welcome(&self, session: Session, hello: Hello) -> nix::Result<Reply> {
        let ours = std::path::Path::new(&hello.brick);
        let is_ours = hello.brick.is_empty()
            || ours == self.store.path()
            || std::fs::canonicalize(ours).is_ok_and(|p| p == self.store.path());
        if !is_ours {
            return Err(Errno::ENOENT);
        }
        let mut state = self.state.lock();
        if let Some(client) = state.sessions.get_mut(&session) {
            client.hello = Some(hello);
        }
        state.tell_who_may_cache(self.store.blaming() > 0, Some(session));
        Ok(Reply::Welcome {
            may_cache: state.sessions.get(&session).is_some_and(|client| client.may_cache),
        })
    }

    /// A client is gone: what others wait for is free. Gives who it was.
    pub fn disconnect(&self, session: Session) -> Option<Gfid> {
        let mut state = self.state.lock();
        let gone = state.sessions.remove(&session).and_then(|client| client.hello);
        state.tell_who_may_cache(self.store.blaming() > 0, None);
        let granted = state.locks.end(session);
        drop(state);
        self.work(granted);
        gone.map(|hello| hello.client)
    }

    /// A client that went has not come back, or has: if not, it has nothing open any more.
    pub fn forget(&self, client: Gfid) {
        let mut state = self.state.lock();
        if state.sessions.values().any(|other| other.id() == Some(client)) {
            return;
        }
        let is_free = |_: &Gfid, who: &mut HashSet<Gfid>| {
            who.remove(&client);
            who.is_empty()
        };
        let free: Vec<Gfid> = state.kept.extract_if(is_free).map(|(gfid, _)| gfid).collect();
        drop(state);
        for gfid in free {
            let _ = self.store.close(gfid);
        }
    }

    /// Tells clients when the first inode begins to blame another copy, and when the last one stops.
    pub(super) fn blame_changed(&self) {
        // Read under the lock, or of two changes the first would be told last.
        let mut state = self.state.lock();
        let now = self.store.blaming() > 0;
        if self.blaming.swap(now, SeqCst) != now {
            state.tell_who_may_cache(now, None);
        }
    }

    /// Whether another mount may have a file open.
    pub(super) fn has_others(&self, session: Session) -> bool {
        self.state.lock().others(session).next().is_some()
    }

    /// A file lost its last name. The other mounts hear of it: they may have the file open, and keep it until they say that they do not.
    pub(super) fn removed(&self, session: Session, gone: Option<Gfid>, (keep, kept): (bool, bool)) {
        let Some(gfid) = gone else { return };
        self.blame_changed();
        let mut state = self.state.lock();
        let own = state.sessions.get(&session).filter(|_| keep).and_then(Client::id);
        let who: HashSet<Gfid> = state.others(session).filter_map(Client::id).chain(own).collect();
        state.others(session).for_each(|client| client.outbox.send(&ToClient::Gone { gfid }, &[]));
        if !who.is_empty() {
            state.kept.insert(gfid, who);
        } else if kept {
            // The other one has left meanwhile.
            drop(state);
            let _ = self.store.close(gfid);
        }
    }

    /// A client does not have a removed file open (any more).
    pub(super) fn close(&self, session: Session, gfid: Gfid) -> nix::Result<Reply> {
        let mut state = self.state.lock();
        let client = state.sessions.get(&session).and_then(Client::id).unwrap_or_default();
        let left = |who: &mut HashSet<Gfid>| {
            who.remove(&client);
            !who.is_empty()
        };
        if state.kept.get_mut(&gfid).is_some_and(left) {
            return Ok(Reply::Done);
        }
        state.kept.remove(&gfid);
        drop(state);
        self.store.close(gfid).map(|()| Reply::Done)
    }
}

impl Client {
    fn id(&self) -> Option<Gfid> {
        self.hello.as_ref().map(|hello| hello.client)
    }

    /// Whether it changes files of its own accord, or has them open. (Healers make copies equal.)
    fn uses_files(&self) -> bool {
        self.hello
            .as_ref()
            .is_some_and(|hello| matches!(hello.process.as_str(), "fuse" | "rebalance"))
    }
}

impl State {
    fn others(&self, session: Session) -> impl Iterator<Item = &Client> {
        let own = self.sessions.get(&session).and_then(Client::id);
        let is_mount =
            |client: &&Client| client.hello.as_ref().is_some_and(|hello| hello.process == "fuse");
        self.sessions.values().filter(is_mount).filter(move |client| client.id() != own)
    }

    /// Tells everybody for whom it changed, but for one who hears it otherwise.
    fn tell_who_may_cache(&mut self, blaming: bool, but: Option<Session>) {
        let users: HashSet<Gfid> =
            self.sessions.values().filter(|c| c.uses_files()).filter_map(Client::id).collect();
        // Who has not said who it is hears it with its welcome.
        for (session, client) in
            self.sessions.iter_mut().filter(|(_, client)| client.hello.is_some())
        {
            let now = !blaming && users.iter().all(|user| Some(*user) == client.id());
            if std::mem::replace(&mut client.may_cache, now) != now && Some(*session) != but {
                client.outbox.send(&ToClient::MayCache(now), &[]);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use parking_lot::Mutex;

    use super::*;
    use crate::volume::brick::posix::Store;
    use crate::volume::rpc::{Fop, Request, Xattrop};
    use crate::volume::xattr::{Kind, Pending};

    #[derive(Default)]
    struct Heap(Mutex<Vec<ToClient>>);

    impl Outbox for Heap {
        fn send(&self, message: &ToClient, _: &[u8]) {
            self.0.lock().push(message.clone());
        }
    }

    impl Heap {
        /// What a client was told unasked.
        fn told(&self) -> Vec<ToClient> {
            let all = std::mem::take(&mut *self.0.lock());
            all.into_iter().filter(|message| !matches!(message, ToClient::Answer { .. })).collect()
        }
    }

    fn mount(brick: &Brick, id: u8) -> (Session, Arc<Heap>) {
        let heap = Arc::new(Heap::default());
        let session = brick.connect(heap.clone());
        let hello = Hello { client: Gfid([id; 16]), process: "fuse".into(), brick: String::new() };
        say(brick, session, Fop::Hello(hello));
        (session, heap)
    }

    fn say(brick: &Brick, session: Session, fop: Fop) {
        brick.handle(session, Request { id: 1, fops: vec![fop] }, Bytes::new());
    }

    /// A mount may believe what it remembers as long as it is alone and no copy blames another.
    #[test]
    fn who_is_alone_may_cache() {
        let dir = tempfile::tempdir().unwrap();
        let brick = Brick::new(Store::open(dir.path(), Gfid([7; 16])).unwrap());
        let (one, heap) = mount(&brick, 1);
        let (two, _) = mount(&brick, 2);
        assert_eq!(heap.told(), [ToClient::MayCache(false)]);
        brick.disconnect(two);
        assert_eq!(heap.told(), [ToClient::MayCache(true)]);
        let blame = |pending| {
            let add = vec![("user.afr.gv0-client-2".into(), pending)];
            say(&brick, one, Fop::Xattrop(Xattrop { gfid: Gfid::ROOT, add }));
        };
        let missed = Pending::of(Kind::Entry, 1);
        blame(missed);
        assert_eq!(heap.told(), [ToClient::MayCache(false)]);
        blame(missed.negated());
        assert_eq!(heap.told(), [ToClient::MayCache(true)]);
    }
}
