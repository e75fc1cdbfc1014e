//! Transactions, which change all replicas.
//!
//! A transaction locks the replicas, marks them dirty (pre-op) and applies the change in parallel.
//! Before the transaction reports success, it updates the pending counters so that the replicas
//! that succeeded blame those that did not. The transaction then clears the dirty mark (post-op)
//! and unlocks.
//!
//! Under a lease no other client can hold a lock, so the lock, the pre-op and the change share one
//! round trip (`cluster.eager-lock`).

use bytes::Bytes;

use super::Set;
use super::lock::{self, Held};
use crate::volume::client::trace;
use crate::volume::client::wire::Answer;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{self, Blames, Kids, Verdict};
use crate::volume::rpc::{Fop, Iatt, Inode, Lock, Node, Reply};
use crate::volume::xattr::Kind;

/// A successful change: one replica's reply, and the replicas that applied it.
type Applied = (Reply, Kids);

impl Set {
    /// Writes, truncates or allocates.
    ///
    /// # Errors
    /// ENOTCONN without quorum, EIO in a split-brain, ESTALE if the file is being migrated, or the
    /// bricks' error.
    pub fn change_data(&self, gfid: Gfid, fop: &Fop, payload: &Bytes) -> Result<Iatt, i32> {
        self.change(vec![lock::inode(gfid)], Kind::Data, fop, payload)?.iatt().ok_or(libc::EIO)
    }

    /// Appends to a file under its lock, so that concurrent appends do not overwrite each other.
    /// Returns the offset of the data and the new attributes.
    pub fn append(&self, gfid: Gfid, data: &Bytes) -> Result<(u64, Iatt), i32> {
        let mut held = self.lock_file(gfid)?;
        let good = self.good(&held, Kind::Data)?;
        let copy = good.iter().find_map(|kid| held.copies[0][kid].as_ref());
        let offset = copy.ok_or(libc::ENOTCONN)?.iatt.size;
        let fop = Fop::Write { gfid, offset, time: Some(self.wire.now()) };
        let (reply, _) = self.apply(&mut held, Kind::Data, &fop, data)?;
        Ok((offset, reply.iatt().ok_or(libc::EIO)?))
    }

    /// Flushes a file to disk on a quorum of replicas. Any replica that is not flushed is blamed.
    ///
    /// # Errors
    /// ENOTCONN without quorum.
    pub fn sync(&self, gfid: Gfid, data: bool) -> Result<(), i32> {
        let fop = Fop::Fsync { gfid, data };
        self.apply(&mut self.lock_file(gfid)?, Kind::Data, &fop, &Bytes::new()).map(drop)
    }

    /// Changes the mode, owner, timestamps or extended attributes.
    pub fn change_metadata(&self, gfid: Gfid, fop: &Fop) -> Result<Reply, i32> {
        self.change(vec![lock::inode(gfid)], Kind::Metadata, fop, &Bytes::new())
    }

    /// Creates or removes the entry `name` of a directory.
    pub fn change_names(&self, parent: Gfid, name: &Bytes, fop: &Fop) -> Result<Reply, i32> {
        self.change(vec![lock::name(parent, name)], Kind::Entry, fop, &Bytes::new())
    }

    /// Creates a file, directory, symlink or special file.
    pub fn make(&self, parent: Gfid, name: &Bytes, node: Node) -> Result<Inode, i32> {
        let fop = Fop::Make { parent, name: name.clone(), node: Box::new(node) };
        self.change_names(parent, name, &fop)?.inode()
    }

    /// Removes a name that is not a directory. The `keep` argument is true if this client has the
    /// file open.
    pub fn unlink(&self, parent: Gfid, name: &Bytes, keep: bool) -> Result<(), i32> {
        let fop = Fop::Unlink { parent, name: name.clone(), keep, time: self.wire.now() };
        self.change_names(parent, name, &fop).map(drop)
    }

    /// Renames an entry. Both directories are locked, in the order of their gfids.
    pub fn rename(
        &self,
        from: (Gfid, &Bytes),
        to: (Gfid, &Bytes),
        fop: &Fop,
    ) -> Result<Reply, i32> {
        let mut locks = vec![lock::name(from.0, from.1), lock::name(to.0, to.1)];
        locks.sort();
        if from.0 == to.0 {
            locks = vec![lock::names(from.0)];
        }
        self.change(locks, Kind::Entry, fop, &Bytes::new())
    }

    /// Locks an inode. Fails with ENOENT if it is not on this replica set, or with ESTALE if it is
    /// a link-to file or is being migrated.
    pub(crate) fn lock_file(&self, gfid: Gfid) -> Result<Held<'_>, i32> {
        let held = self.lock(vec![lock::inode(gfid)])?;
        let copies: Vec<_> = held.copies[0].iter().map(Option::as_ref).collect();
        let blames = self.judge(&copies, held.kids())?;
        self.check_usable(&blames, &copies)?;
        Ok(held)
    }

    fn change(
        &self,
        locks: Vec<Lock>,
        kind: Kind,
        fop: &Fop,
        payload: &Bytes,
    ) -> Result<Reply, i32> {
        if let Some(outcome) = self.change_leased(&locks, kind, fop, payload) {
            return outcome.map(|(reply, _)| reply);
        }
        let mut held =
            if kind == Kind::Entry { self.lock(locks)? } else { self.lock_file(locks[0].gfid)? };
        self.apply(&mut held, kind, fop, payload).map(|(reply, _)| reply)
    }

    /// Sends the locks and the change in one request. Returns `None`, without changing anything, if
    /// the client has no lease.
    fn change_leased(
        &self,
        locks: &[Lock],
        kind: Kind,
        fop: &Fop,
        payload: &Bytes,
    ) -> Option<Result<Applied, i32>> {
        // A traced request uses separate round trips, so that the user sees the locking step.
        if !self.tuning.eager_lock || trace::id().is_some() || self.is_retired() {
            return None;
        }
        let lease = self.wire.lease()?;
        let mut held = self.reserve(locks.to_vec());
        (held.on, held.is_leased) = (self.wire.epochs().into_iter().enumerate().collect(), true);
        let mut fops = vec![Fop::CheckLease];
        fops.extend(locks.iter().map(|lock| Fop::Lock { lock: lock.clone(), wait: false }));
        let (prefix, pre_op) = (fops.len(), self.pre_op(&held, kind, fop));
        let has_pre_op = !pre_op.is_empty();
        fops.extend(pre_op.into_iter().chain([fop.clone()]));
        let change = self.start_change();
        let answers = self.wire.exchange_leased(lease, held.calls(held.kids(), &fops), payload)?;
        let is_busy = |answer: &Answer| {
            answer.results.len() <= prefix && answer.outcome() == Err(libc::EAGAIN)
        };
        if answers.iter().all(is_busy) {
            return None;
        }
        let without_prefix = |mut answer: Answer| {
            answer.results.drain(..prefix.min(answer.results.len()));
            Some(if answer.results.is_empty() { Answer::lost() } else { answer })
        };
        let answers: Vec<_> = answers.into_iter().map(without_prefix).collect();
        let data_bricks = self.shape.all() - self.shape.arbiters;
        let good = if kind == Kind::Data { data_bricks } else { self.shape.all() };
        let outcome = self.conclude(&mut held, (kind, fop), &answers, good, has_pre_op);
        change.finish(fop, outcome.as_ref().ok().map(|(reply, _)| reply));
        Some(outcome)
    }

    /// Returns the locked replicas that are not blamed. A change must reach at least one of them,
    /// or the replicas would end up blaming each other.
    pub(crate) fn good(&self, held: &Held, kind: Kind) -> Result<Kids, i32> {
        let mut good = held.kids();
        for copies in &held.copies {
            let copies: Vec<_> = copies.iter().map(Option::as_ref).collect();
            // If no replica has the inode, the change itself reports the error.
            if copies.iter().all(Option::is_none) {
                continue;
            }
            let blames: Blames = self.judge(&copies, held.kids())?;
            good = good
                & match kind {
                    // If all replicas of a directory are blamed, self-heal will merge their
                    // entries, so the change may go to any replica.
                    Kind::Entry if blames.sources(kind).is_empty() => blames.present(),
                    Kind::Entry => blames.sources(kind),
                    Kind::Data | Kind::Metadata => blames.readable(kind)?,
                };
        }
        Ok(good)
    }

    /// Returns the pre-op. A write always needs one, because the write may reach only some replicas
    /// if the client dies. Entry and metadata changes need one only while a brick is down.
    fn pre_op(&self, held: &Held, kind: Kind, fop: &Fop) -> Vec<Fop> {
        let is_write = fop.kind() == Some(Kind::Data) && self.shape.count() > 1;
        let is_needed = is_write || held.kids() != self.shape.all();
        let gfids = held.gfids().filter(|_| is_needed);
        gfids.map(|gfid| Fop::Xattrop(replicate::before(gfid, kind))).collect()
    }

    /// Applies a change to all locked replicas. It may be called repeatedly under the same locks.
    pub(crate) fn apply(
        &self,
        held: &mut Held,
        kind: Kind,
        fop: &Fop,
        payload: &Bytes,
    ) -> Result<Applied, i32> {
        let (kids, earlier_post_op) = std::mem::take(&mut held.last_word);
        self.wire.post(held.calls(kids, &earlier_post_op));
        let good = self.good(held, kind)?;
        let mut fops = self.pre_op(held, kind, fop);
        let has_pre_op = !fops.is_empty();
        fops.push(fop.clone());
        self.trace_start(held.kids(), has_pre_op, fop);
        let change = self.start_change();
        let answers = held.ask(held.kids(), &fops, payload);
        let outcome = self.conclude(held, (kind, fop), &answers, good, has_pre_op);
        change.finish(fop, outcome.as_ref().ok().map(|(reply, _)| reply));
        outcome
    }

    /// Judges the answers to a change, blames the replicas that missed it and prepares the post-op.
    fn conclude(
        &self,
        held: &mut Held,
        (kind, fop): (Kind, &Fop),
        answers: &[Option<Answer>],
        good: Kids,
        has_pre_op: bool,
    ) -> Result<Applied, i32> {
        let verdict = replicate::verdict(&self.shape, &outcomes(answers, good), good);
        self.trace_outcome(verdict);
        // Only a brick that got past the pre-op needs the post-op.
        let pre_ops = if has_pre_op { held.locks.len() } else { 0 };
        let is_dirty = |kid: &usize| {
            has_pre_op
                && answers[*kid].as_ref().is_some_and(|answer| answer.results.len() > pre_ops)
        };
        let post_op = held.gfids().map(|gfid| Fop::Xattrop(replicate::after(gfid, kind))).collect();
        match verdict {
            Verdict::Done { on } => {
                let on = self.accuse(held, (kind, fop), on, good)?;
                held.last_word = (on.iter().filter(is_dirty).collect(), post_op);
                if has_pre_op && self.shape.count() > 1 {
                    trace::step("afr", "way-post-op", Vec::new);
                }
                // An arbiter's or a stale replica's reply may have the wrong size.
                let best = ((on & good) - self.shape.arbiters).iter().chain(on.iter()).next();
                let reply = best.and_then(|kid| answers[kid].as_ref()?.last().ok().cloned());
                Ok((reply.ok_or(libc::EIO)?, on))
            }
            Verdict::Refused(errno) => {
                held.last_word = (held.kids().iter().filter(is_dirty).collect(), post_op);
                Err(errno)
            }
            Verdict::Doubtful { on } => {
                // The outcome is unknown, so leave the replicas dirty for self-heal.
                if !has_pre_op {
                    let dirty =
                        held.gfids().map(|gfid| Fop::Xattrop(replicate::before(gfid, kind)));
                    held.ask(on, &dirty.collect::<Vec<_>>(), &Bytes::new());
                }
                // Report ENOSPC if a disk was full, even though some replicas had space.
                let is_full = |answer: &Answer| answer.outcome() == Err(libc::ENOSPC);
                Err(if answers.iter().flatten().any(is_full) {
                    libc::ENOSPC
                } else {
                    libc::ENOTCONN
                })
            }
        }
    }

    /// Makes the replicas that applied the change (the `on` argument) blame the others, and returns
    /// the replicas that recorded the blame. Fails with ENOTCONN unless those replicas form a
    /// quorum and include a good replica.
    fn accuse(
        &self,
        held: &Held,
        (kind, fop): (Kind, &Fop),
        mut on: Kids,
        good: Kids,
    ) -> Result<Kids, i32> {
        let mut accused = Kids::NONE;
        loop {
            let missed = self.shape.all() - on - accused;
            if missed.is_empty() {
                return Ok(on);
            }
            let mut marks: Vec<_> = held
                .gfids()
                .map(|gfid| replicate::accuse(&self.shape, gfid, kind, missed))
                .collect();
            if let Fop::Make { node, .. } = fop {
                marks.push(replicate::newborn(
                    &self.shape,
                    node.gfid,
                    node.mode & libc::S_IFMT,
                    missed,
                ));
            }
            let answers = held.ask(
                on,
                &marks.into_iter().map(Fop::Xattrop).collect::<Vec<_>>(),
                &Bytes::new(),
            );
            on = on
                .iter()
                .filter(|kid| answers[*kid].as_ref().is_some_and(|a| a.outcome().is_ok()))
                .collect();
            accused = accused | missed;
            if !self.shape.suffices(on) || (on & good).is_empty() {
                return Err(libc::ENOTCONN);
            }
        }
    }

    /// Adds a trace step for sending the change to the bricks.
    fn trace_start(&self, kids: Kids, has_pre_op: bool, fop: &Fop) {
        if self.shape.count() > 1 {
            trace::step("afr", if has_pre_op { "way-pre-op" } else { "way-copies" }, || {
                let (count, of) = (kids.count().to_string(), self.shape.count().to_string());
                vec![
                    ("fop", fop.name().into()),
                    ("count", count),
                    ("of", of),
                    ("on", self.slots(kids)),
                ]
            });
        }
    }

    /// Adds a trace step for the outcome of the change.
    fn trace_outcome(&self, verdict: Verdict) {
        if self.shape.count() > 1 {
            let (note, who) = match verdict {
                Verdict::Done { on } if on == self.shape.all() => ("way-done", on),
                Verdict::Done { on } => ("way-missed", self.shape.all() - on),
                Verdict::Doubtful { on } => ("way-too-few", on),
                Verdict::Refused(_) => ("way-refused", Kids::NONE),
            };
            trace::step("afr", note, || vec![("who", self.slots(who))]);
        }
    }

    fn slots(&self, kids: Kids) -> String {
        let names: Vec<&str> = kids.iter().map(|i| self.shape.slots[i].as_str()).collect();
        names.join(" ")
    }
}

/// Returns the outcome on each brick. A stale replica may have renamed a different file with the
/// same name. Such a rename counts as a failure on that replica, so that the old name and the new
/// name are both healed.
fn outcomes(answers: &[Option<Answer>], good: Kids) -> Vec<Option<Result<(), i32>>> {
    let gfid = |answer: &Option<Answer>| match answer.as_ref()?.last() {
        Ok(Reply::Inode(inode)) => Some(inode.gfid),
        _ => None,
    };
    let right = good.iter().filter_map(|kid| gfid(answers.get(kid)?)).next();
    let one = |answer: &Option<Answer>| match gfid(answer) {
        Some(other) if right.is_some_and(|right| right != other) => Some(Err(libc::ESTALE)),
        _ => answer.as_ref().map(Answer::outcome),
    };
    answers.iter().map(one).collect()
}
