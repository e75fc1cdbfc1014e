//! Transactions: a change of all copies. They are locked, what begins is noted on them, they are changed all at once, and whoever
//! missed it is accused on those that have it, before anybody hears that it is done.

use bytes::Bytes;

use super::Set;
use super::lock::{self, Held};
use crate::volume::client::trace;
use crate::volume::client::wire::Answer;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{self, Blames, Kids, Verdict};
use crate::volume::rpc::{Fop, Iatt, Inode, Lock, Node, Reply};
use crate::volume::xattr::Kind;

impl Set {
    /// Writes, truncates.
    ///
    /// # Errors
    /// ENOTCONN without enough copies, EIO in split-brain, else what the bricks say.
    pub fn change_data(&self, gfid: Gfid, fop: &Fop, payload: &Bytes) -> Result<Iatt, i32> {
        let held = self.lock(vec![lock::inode(gfid)])?;
        self.carry_out(held, Kind::Data, fop, payload)?.iatt().ok_or(libc::EIO)
    }

    /// Writes at the end of a file, wherever that is now: of two who append, neither writes over the other. Gives where,
    /// and how the file looks now.
    pub fn append(&self, gfid: Gfid, data: &Bytes) -> Result<(u64, Iatt), i32> {
        let held = self.lock(vec![lock::inode(gfid)])?;
        let copies = self.ask_inode(self.good(&held, Kind::Data)?, &Fop::Stat { gfid });
        let offset = copies.iter().flatten().next().ok_or(libc::ENOTCONN)?.iatt.size;
        let fop = Fop::Write { gfid, offset, time: Some(self.wire.now()) };
        let reply = self.carry_out(held, Kind::Data, &fop, data)?;
        Ok((offset, reply.iatt().ok_or(libc::EIO)?))
    }

    /// What was written to the file is on the disks of enough copies, and whoever missed some of it is accused on them.
    ///
    /// # Errors
    /// ENOTCONN if it is on too few.
    pub fn sync(&self, gfid: Gfid, data: bool) -> Result<(), i32> {
        self.change(vec![lock::inode(gfid)], Kind::Data, &Fop::Fsync { gfid, data }).map(drop)
    }

    /// Changes mode, owner, times, attributes.
    pub fn change_metadata(&self, gfid: Gfid, fop: &Fop) -> Result<Reply, i32> {
        self.change(vec![lock::inode(gfid)], Kind::Metadata, fop)
    }

    /// Makes or removes the name `name` of a directory.
    pub fn change_names(&self, parent: Gfid, name: &Bytes, fop: &Fop) -> Result<Reply, i32> {
        self.change(vec![lock::name(parent, name)], Kind::Entry, fop)
    }

    /// Makes something new under a name of a directory.
    pub fn make(&self, parent: Gfid, name: &Bytes, node: Node) -> Result<Inode, i32> {
        let fop = Fop::Make { parent, name: name.clone(), node: Box::new(node) };
        self.change_names(parent, name, &fop)?.inode()
    }

    /// Removes a name of something that is no directory. `keep`: somebody here has it open.
    pub fn unlink(&self, parent: Gfid, name: &Bytes, keep: bool) -> Result<(), i32> {
        let fop = Fop::Unlink { parent, name: name.clone(), keep, time: self.wire.now() };
        self.change_names(parent, name, &fop).map(drop)
    }

    /// Moves a name. Both directories are locked, in the order of their gfids.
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
        self.change(locks, Kind::Entry, fop)
    }

    fn change(&self, locks: Vec<Lock>, kind: Kind, fop: &Fop) -> Result<Reply, i32> {
        self.carry_out(self.lock(locks)?, kind, fop, &Bytes::new())
    }

    /// The locked copies that nobody accuses. A change that reaches none of them is not done: else copies would come to accuse
    /// each other.
    fn good(&self, held: &Held, kind: Kind) -> Result<Kids, i32> {
        let mut good = held.kids();
        for copies in &held.copies {
            let blames = Blames::new(&self.shape, copies.iter().map(Option::as_ref));
            good = good
                & match kind {
                    // If there is none, the change itself will tell.
                    _ if blames.present().is_empty() => good,
                    // Names that all copies dispute are merged: any copy is as good as another.
                    Kind::Entry if blames.sources(kind).is_empty() => blames.present(),
                    Kind::Entry => blames.sources(kind),
                    Kind::Data | Kind::Metadata => blames.readable(kind)?,
                };
        }
        Ok(good)
    }

    /// Changes every copy that is locked; gives the reply of one that has it.
    fn carry_out(
        &self,
        mut held: Held,
        kind: Kind,
        fop: &Fop,
        payload: &Bytes,
    ) -> Result<Reply, i32> {
        let (good, kids) = (self.good(&held, kind)?, held.kids());
        // A write may reach some copies alone when its client dies. Of names and attributes that is noted when a copy is away.
        let noted =
            kids != self.shape.all() || (fop.kind() == Some(Kind::Data) && self.shape.count() > 1);
        let begun = |gfid| Fop::Xattrop(replicate::before(gfid, kind));
        let mut fops: Vec<Fop> = held.gfids().filter(|_| noted).map(begun).collect();
        let notes = fops.len();
        fops.push(fop.clone());
        self.tell_begin(kids, noted, fop);
        let answers = held.ask(kids, &fops, payload);
        let verdict = replicate::verdict(&self.shape, &outcomes(&answers, good), good);
        self.tell_end(verdict);
        // Where nothing could be noted there is nothing to take back.
        let noted = |kid: &usize| {
            answers[*kid].as_ref().is_some_and(|a| notes > 0 && a.results.len() > notes)
        };
        let ended: Vec<Fop> =
            held.gfids().map(|gfid| Fop::Xattrop(replicate::after(gfid, kind))).collect();
        match verdict {
            Verdict::Done { on } => {
                let on = self.accuse(&held, (kind, fop), on, good)?;
                held.last_word = (on.iter().filter(noted).collect(), ended);
                if notes > 0 && self.shape.count() > 1 {
                    trace::step("afr", "way-post-op", Vec::new);
                }
                let reply = on
                    .iter()
                    .next()
                    .and_then(|kid| answers[kid].as_ref()?.results.get(notes)?.clone().ok());
                reply.ok_or(libc::EIO)
            }
            Verdict::Refused(errno) => {
                held.last_word = (kids.iter().filter(noted).collect(), ended);
                Err(errno)
            }
            Verdict::Doubtful { on } => {
                // Nobody can say who is right: that something was begun stays noted.
                if notes == 0 {
                    held.ask(on, &held.gfids().map(begun).collect::<Vec<_>>(), &Bytes::new());
                }
                Err(libc::ENOTCONN)
            }
        }
    }

    /// Whoever missed a change is accused on those that have it. Gives those that have it and said so.
    ///
    /// # Errors
    /// ENOTCONN if they are too few.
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

    /// For those who watch: what is sent to whom, and whether that is noted first.
    fn tell_begin(&self, kids: Kids, noted: bool, fop: &Fop) {
        if self.shape.count() > 1 {
            trace::step("afr", if noted { "way-pre-op" } else { "way-copies" }, || {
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

    /// For those who watch: where it happened, and who missed it.
    fn tell_end(&self, verdict: Verdict) {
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

/// How a change went on each brick. A copy that missed an earlier one may have moved another file of that name: there it did not
/// happen, and both names are to be healed.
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
