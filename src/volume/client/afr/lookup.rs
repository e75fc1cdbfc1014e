//! Looks up names and inodes, and decides which replicas to trust.

use bytes::Bytes;

use super::Set;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{DiskUsage, Fop, Inode, Reply};
use crate::volume::xattr::Kind;

/// Each brick's answer about one inode or name.
type Copies = [Result<Inode, i32>];

impl Set {
    /// Looks up a name, and returns the attributes of a good replica.
    ///
    /// # Errors
    /// ENOENT, ENOTCONN without quorum, or EIO in a gfid or metadata split-brain.
    pub fn lookup(&self, parent: Gfid, name: &Bytes) -> Result<Inode, i32> {
        if let Some(cached) = self.cached_entry(parent, name) {
            return cached;
        }
        let fill = self.start_fill();
        let found = self.lookup_on_bricks(parent, name)?;
        fill.inode(parent, &found);
        Ok(found)
    }

    fn lookup_on_bricks(&self, parent: Gfid, name: &Bytes) -> Result<Inode, i32> {
        let up = self.ready()?;
        let copies = self.ask_name(up, parent, name);
        let mut identities = copies.iter().flatten().map(|copy| (copy.gfid, copy.iatt.kind()));
        let Some(first) = identities.next() else { return Err(self.nowhere(&copies)) };
        let agree = identities.all(|other| other == first);
        if agree && absent(&copies).is_empty() {
            return self.combine(&present(&copies), Kids::NONE);
        }
        self.resolve_disagreement(parent, name, up, &copies, agree)
    }

    /// Returns an inode's attributes from a good replica.
    pub fn stat(&self, gfid: Gfid) -> Result<Inode, i32> {
        if let Some(cached) = self.cached_inode(gfid) {
            return Ok(cached);
        }
        let (up, fill, stat) = (self.ready()?, self.start_fill(), Fop::Stat { gfid });
        // Under a lease every replica is good, so it is enough to ask one replica.
        if let Some(kid) = self.preferred(gfid, up).filter(|_| self.wire.may_cache())
            && let Ok(found) = self.ask_inode(Kids::one(kid), &stat).swap_remove(kid)
            && found.is_usable()
        {
            fill.inode(gfid, &found);
            return Ok(found);
        }
        let mut copies = self.ask_inode(up, &stat);
        if self.shape.suffices(absent(&copies)) && copies.iter().any(Result::is_ok) {
            self.look_up_path(gfid);
            copies = self.ask_inode(up, &stat);
        }
        if copies.iter().all(Result::is_err) {
            return Err(self.nowhere(&copies));
        }
        self.combine(&present(&copies), absent(&copies))
    }

    /// Looks up each component of an inode's path. It is called when most replicas lack the inode.
    /// If the inode was deleted, the lookups remove the remaining replicas. Otherwise they create
    /// the inode on the new bricks.
    fn look_up_path(&self, gfid: Gfid) {
        let Some(path) = self.path_of(gfid) else { return };
        let mut names = path.split(|byte| *byte == b'/').filter(|name| !name.is_empty());
        let _ = names.try_fold(Gfid::ROOT, |dir, name| {
            self.lookup_on_bricks(dir, &Bytes::copy_from_slice(name)).map(|found| found.gfid)
        });
    }

    /// Returns a path of an inode from any brick that knows one.
    pub(crate) fn path_of(&self, gfid: Gfid) -> Option<Bytes> {
        let answers = self.wire.ask(self.wire.up(), &[Fop::Path { gfid }]);
        answers.iter().find_map(|(_, answer)| answer.last().ok()?.clone().bytes().ok())
    }

    /// Looks up a name on each of these bricks. A file that was created directly on a brick gets
    /// the gfid of the other replicas, or a new one.
    pub fn ask_name(&self, kids: Kids, parent: Gfid, name: &Bytes) -> Vec<Result<Inode, i32>> {
        let ask = |fresh| self.ask_inode(kids, &Fop::Lookup { parent, name: name.clone(), fresh });
        let found = ask(Gfid::default());
        if !found.iter().any(|f| matches!(f, Err(libc::ENODATA))) {
            return found;
        }
        let known = found.iter().flatten().next().map(|f| f.gfid);
        ask(known.unwrap_or_else(Gfid::random))
    }

    /// Sends these bricks a fop that returns an inode. The result has one item per brick of the
    /// replica set.
    pub fn ask_inode(&self, kids: Kids, fop: &Fop) -> Vec<Result<Inode, i32>> {
        let mut copies = vec![Err(libc::ENOTCONN); self.shape.count()];
        for (kid, answer) in self.wire.ask(kids, std::slice::from_ref(fop)) {
            copies[kid] = match answer.last() {
                Ok(Reply::Inode(inode)) => Ok((**inode).clone()),
                Ok(_) => Err(libc::EIO),
                Err(errno) => Err(errno),
            };
        }
        copies
    }

    /// Returns the inode that a name refers to if all replicas agree on its gfid and type, even if
    /// its metadata is in split-brain.
    pub fn identity(&self, parent: Gfid, name: &Bytes) -> Option<Inode> {
        let copies = self.ask_name(self.ready().ok()?, parent, name);
        let mut there = copies.iter().filter_map(|copy| copy.as_ref().ok());
        let first = there.next()?;
        let same = |copy: &Inode| (copy.gfid, copy.iatt.kind()) == (first.gfid, first.iatt.kind());
        there.all(same).then(|| first.clone())
    }

    /// Returns an inode from any replica that has it.
    pub fn any_copy(&self, gfid: Gfid) -> Option<Inode> {
        self.ask_inode(self.ready().ok()?, &Fop::Stat { gfid }).into_iter().find_map(Result::ok)
    }

    /// Returns the error to report when no replica returned an inode. The error is ENOENT if a
    /// quorum of bricks reported the inode as missing.
    fn nowhere(&self, copies: &Copies) -> i32 {
        if self.shape.suffices(absent(copies)) {
            return libc::ENOENT;
        }
        let mut errors = copies.iter().filter_map(|copy| copy.as_ref().err().copied());
        errors
            .find(|errno| !matches!(*errno, libc::ENOENT | libc::ENOTCONN))
            .unwrap_or(libc::ENOTCONN)
    }

    /// Handles replicas that disagree on whether a name exists or on its gfid. The parent's pending
    /// counters determine which replicas are right, and the name is healed if all bricks are up.
    fn resolve_disagreement(
        &self,
        parent: Gfid,
        name: &Bytes,
        up: Kids,
        copies: &Copies,
        agree: bool,
    ) -> Result<Inode, i32> {
        let heal = || {
            up == self.shape.all() && crate::volume::client::heal::name(self, parent, name).is_ok()
        };
        let lacking = absent(copies);
        let dirs = self.ask_inode(up, &Fop::Stat { gfid: parent });
        let blames = Blames::new(&self.shape, present(&dirs));
        let sources = blames.sources(Kind::Entry);
        let has_verdict = !sources.is_empty() && !blames.accused(Kind::Entry).is_empty();
        let answered = blames.present() | absent(&dirs);
        if has_verdict && (sources - lacking).is_empty() && self.shape.suffices(answered) {
            // Remove the stale entry. If that fails, the directory's heal removes it later.
            heal();
            return Err(libc::ENOENT);
        }
        let trusted = if has_verdict { sources } else { self.shape.all() };
        let mut gfids: Vec<Gfid> =
            trusted.iter().filter_map(|kid| Some(copies[kid].as_ref().ok()?.gfid)).collect();
        gfids.dedup();
        let is_split = !agree && gfids.len() != 1;
        // The heal waits for the lock on the name. If the replicas disagree only because a rename
        // is in progress, the heal therefore waits for that rename to finish.
        if heal() {
            let healed = self.ask_name(up, parent, name);
            if healed.iter().all(Result::is_err) {
                return Err(self.nowhere(&healed));
            }
            return self.combine(&present(&healed), absent(&healed));
        }
        if is_split {
            return Err(libc::EIO);
        }
        let is_trusted = |copy: &&Inode| gfids.first().is_none_or(|gfid| *gfid == copy.gfid);
        let matching: Vec<_> =
            copies.iter().map(|copy| copy.as_ref().ok().filter(is_trusted)).collect();
        match self.combine(&matching, Kids::NONE) {
            Err(libc::ENOTCONN) if !has_verdict && self.shape.suffices(lacking) => {
                Err(libc::ENOENT)
            }
            other => other,
        }
    }

    /// Returns the blame matrix of an inode's replicas, provided that they form a quorum. The
    /// `answered` argument includes the bricks that reported the inode as missing.
    pub(super) fn judge(&self, copies: &[Option<&Inode>], answered: Kids) -> Result<Blames, i32> {
        let blames = Blames::new(&self.shape, copies.iter().copied());
        let absent = answered - blames.present();
        if blames.has_quorum(&self.shape, absent) {
            return Ok(blames);
        }
        Err(if self.shape.suffices(absent) { libc::ENOENT } else { libc::ENOTCONN })
    }

    /// Fails with ESTALE if any good replica is a link-to file or is being migrated.
    pub(super) fn check_usable(
        &self,
        blames: &Blames,
        copies: &[Option<&Inode>],
    ) -> Result<(), i32> {
        let mut good = blames.sources(Kind::Metadata).iter().filter_map(|kid| copies[kid]);
        if good.all(Inode::is_usable) { Ok(()) } else { Err(libc::ESTALE) }
    }

    /// Returns the replicas that may be read. If the file is in split-brain, returns the replica
    /// that the user has chosen.
    fn readable_or_chosen(&self, blames: &Blames, gfid: Gfid, kind: Kind) -> Result<Kids, i32> {
        match (blames.readable(kind), self.choices.lock().get(&gfid)) {
            (Err(libc::EIO), Some(kid)) if blames.present().has(*kid) => Ok(Kids::one(*kid)),
            (readable, _) => readable,
        }
    }

    /// Combines the replicas into one inode: metadata from a replica with good metadata, and the
    /// size from a replica with good data.
    fn combine(&self, copies: &[Option<&Inode>], absent: Kids) -> Result<Inode, i32> {
        let has: Kids = (0..copies.len()).filter(|kid| copies[*kid].is_some()).collect();
        let blames = self.judge(copies, has | absent)?;
        let of = |kids: Kids| kids.iter().filter_map(|kid| copies[kid]);
        let gfid = of(has).next().ok_or(libc::ENOENT)?.gfid;
        let good = self.readable_or_chosen(&blames, gfid, Kind::Metadata)?;
        let mut inode = of(good).next().ok_or(libc::EIO)?.clone();
        // An interrupted migration may have updated only some replicas. Report the migration if any
        // replica shows it.
        inode.linkto = of(good).find_map(|copy| copy.linkto.clone());
        inode.migration = of(good).find_map(|copy| copy.migration.clone());
        inode.blame = of(has).flat_map(|copy| copy.blame.clone()).collect();
        if inode.iatt.is_file() && inode.is_usable() {
            let contents = match self.readable_or_chosen(&blames, gfid, Kind::Data) {
                Ok(readable) => of(readable).next(),
                // A file in data split-brain can still be listed, renamed and removed.
                Err(libc::EIO) => of(has).max_by_key(|copy| copy.iatt.size),
                Err(errno) => return Err(errno),
            };
            let (to, from) = (&mut inode.iatt, contents.ok_or(libc::EIO)?.iatt);
            (to.size, to.blocks, to.mtime) = (from.size, from.blocks, from.mtime);
        }
        Ok(inode)
    }

    /// Returns the replicas that may be read. Without a lease, it asks the bricks.
    pub(super) fn readable(&self, gfid: Gfid, kind: Kind) -> Result<Kids, i32> {
        let up = self.ready()?;
        if self.wire.may_cache() {
            return Ok(up - self.shape.arbiters);
        }
        let (blames, copies) = self.survey(gfid, up)?;
        self.check_usable(&blames, &present(&copies))?;
        self.readable_or_chosen(&blames, gfid, kind)
    }

    /// Fetches an inode from these bricks, and returns the blame matrix and the answers.
    pub(super) fn survey(
        &self,
        gfid: Gfid,
        kids: Kids,
    ) -> Result<(Blames, Vec<Result<Inode, i32>>), i32> {
        let copies = self.ask_inode(kids, &Fop::Stat { gfid });
        let has: Kids = kids.iter().filter(|kid| copies[*kid].is_ok()).collect();
        if has.is_empty() {
            return Err(self.nowhere(&copies));
        }
        Ok((self.judge(&present(&copies), has | absent(&copies))?, copies))
    }

    /// Picks the replica to read. The local replica is preferred; without one, the gfid selects a
    /// replica. An arbiter is picked only if no other replica is available.
    pub(super) fn preferred(&self, gfid: Gfid, among: Kids) -> Option<usize> {
        let with_data = among - self.shape.arbiters;
        let among = if with_data.is_empty() { among } else { with_data };
        let by_gfid = || among.iter().nth(usize::from(gfid.0[15]) % among.count().max(1));
        self.near.filter(|near| among.has(*near)).or_else(by_gfid)
    }

    /// Returns the replica set's disk usage: the size of its smallest data brick, and the free
    /// space of its fullest data brick.
    pub fn disk_usage(&self) -> Result<DiskUsage, i32> {
        let answers = self.wire.ask(self.ready()? - self.shape.arbiters, &[Fop::Statfs]);
        let usages = answers.iter().filter_map(|(_, answer)| match answer.last() {
            Ok(Reply::Room(usage)) => Some(*usage),
            _ => None,
        });
        let smallest =
            usages.clone().min_by_key(|usage| usage.blocks * usage.block).ok_or(libc::ENOTCONN)?;
        let least = |of: fn(&DiskUsage) -> u64| {
            usages
                .clone()
                .map(|usage| of(&usage) * usage.block / smallest.block.max(1))
                .min()
                .unwrap_or(0)
        };
        Ok(DiskUsage {
            free: least(|usage| usage.free),
            available: least(|usage| usage.available),
            ..smallest
        })
    }

    /// The earlier name of [`Self::disk_usage`].
    pub fn room(&self) -> Result<DiskUsage, i32> {
        self.disk_usage()
    }
}

fn present(copies: &Copies) -> Vec<Option<&Inode>> {
    copies.iter().map(|copy| copy.as_ref().ok()).collect()
}

/// Returns the bricks that answered ENOENT.
fn absent(copies: &Copies) -> Kids {
    (0..copies.len()).filter(|kid| matches!(copies[*kid], Err(libc::ENOENT))).collect()
}
