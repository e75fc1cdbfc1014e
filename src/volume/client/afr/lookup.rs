//! Looking: which inode has a name, and which of its copies may be believed.

use bytes::Bytes;

use super::Set;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Fop, Inode, Reply, Room};
use crate::volume::xattr::Kind;

impl Set {
    /// Which inode has a name, with the figures of a copy that nobody accuses.
    ///
    /// # Errors
    /// ENOENT; ENOTCONN without enough copies to say; EIO if copies have different files under the name, or when nobody can say
    /// which attributes are right.
    pub fn lookup(&self, parent: Gfid, name: &Bytes) -> Result<Inode, i32> {
        let up = self.ready()?;
        let copies = self.ask_name(up, parent, name);
        let absent: Kids = copies
            .iter()
            .enumerate()
            .filter(|(_, c)| matches!(c, Err(libc::ENOENT)))
            .map(|(i, _)| i)
            .collect();
        let present: Vec<Option<&Inode>> = copies.iter().map(|c| c.as_ref().ok()).collect();
        let has: Kids =
            present.iter().enumerate().filter(|(_, c)| c.is_some()).map(|(i, _)| i).collect();
        if has.is_empty() {
            return Err(self.nowhere(&copies, absent));
        }
        let mut all = present.iter().flatten();
        let first = all.next().map(|i| (i.gfid, i.iatt.kind()));
        let agree = all.all(|i| Some((i.gfid, i.iatt.kind())) == first);
        if !absent.is_empty() || !agree {
            return self.disputed(parent, name, up, &copies, absent, agree);
        }
        self.weigh(&present)
    }

    pub fn stat(&self, gfid: Gfid) -> Result<Inode, i32> {
        let up = self.ready()?;
        // One is enough while any may be believed.
        let one = self.preferred(gfid, up).filter(|_| self.wire.may_cache()).map(Kids::one);
        let mut copies = self.ask_inode(one.unwrap_or(up), &Fop::Stat { gfid });
        if one.is_some() && copies.iter().all(Result::is_err) {
            copies = self.ask_inode(up, &Fop::Stat { gfid });
        }
        let present: Vec<Option<&Inode>> = copies.iter().map(|c| c.as_ref().ok()).collect();
        if present.iter().flatten().next().is_none() {
            let absent = copies
                .iter()
                .enumerate()
                .filter(|(_, c)| matches!(c, Err(libc::ENOENT)))
                .map(|(i, _)| i);
            return Err(self.nowhere(&copies, absent.collect()));
        }
        self.weigh(&present)
    }

    /// What these bricks have under a name. What somebody put on a brick by hand has no identity: it gets that of the other
    /// copies, else a new one.
    pub fn ask_name(&self, kids: Kids, parent: Gfid, name: &Bytes) -> Vec<Result<Inode, i32>> {
        let ask = |fresh| self.ask_inode(kids, &Fop::Lookup { parent, name: name.clone(), fresh });
        let found = ask(Gfid::default());
        if !found.iter().any(|f| matches!(f, Err(libc::ENODATA))) {
            return found;
        }
        let known = found.iter().flatten().next().map(|f| f.gfid);
        ask(known.unwrap_or_else(Gfid::random))
    }

    /// Asks these bricks; one place a brick of the set.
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

    /// Which inode has a name as far as all copies that are there agree on it, although they may dispute its attributes.
    pub fn identity(&self, parent: Gfid, name: &Bytes) -> Option<Inode> {
        let copies = self.ask_name(self.ready().ok()?, parent, name);
        let mut there = copies.iter().filter_map(|copy| copy.as_ref().ok());
        let first = there.next()?;
        let same = |copy: &Inode| (copy.gfid, copy.iatt.kind()) == (first.gfid, first.iatt.kind());
        there.all(same).then(|| first.clone())
    }

    /// An inode as any copy has it that is there.
    pub fn any_copy(&self, gfid: Gfid) -> Option<Inode> {
        self.ask_inode(self.ready().ok()?, &Fop::Stat { gfid }).into_iter().find_map(Result::ok)
    }

    /// No copy has it: ENOENT if enough say so.
    fn nowhere(&self, copies: &[Result<Inode, i32>], absent: Kids) -> i32 {
        if self.shape.suffices(absent) {
            return libc::ENOENT;
        }
        let other = copies
            .iter()
            .filter_map(|c| c.as_ref().err())
            .find(|e| !matches!(**e, libc::ENOENT | libc::ENOTCONN));
        other.copied().unwrap_or(libc::ENOTCONN)
    }

    /// Copies disagree whether, or which, file has the name: the directory's own blame decides, else healing the name does.
    fn disputed(
        &self,
        parent: Gfid,
        name: &Bytes,
        up: Kids,
        copies: &[Result<Inode, i32>],
        absent: Kids,
        agree: bool,
    ) -> Result<Inode, i32> {
        let dirs = self.ask_inode(up, &Fop::Stat { gfid: parent });
        let blames = Blames::new(&self.shape, dirs.iter().map(|c| c.as_ref().ok()));
        let sources = blames.sources(Kind::Entry);
        let split = sources.is_empty() || blames.accused(Kind::Entry).is_empty();
        if !split && (sources - absent).is_empty() && self.shape.suffices(absent | (up - sources)) {
            if up == self.shape.all() {
                // What is left of it is taken out of sight; if that fails, the heal of the directory does it.
                let _ = crate::volume::client::heal::name(self, parent, name);
            }
            return Err(libc::ENOENT);
        }
        let trusted = |i: usize| split || sources.has(i);
        let mut identities: Vec<Gfid> = copies
            .iter()
            .enumerate()
            .filter(|(i, _)| trusted(*i))
            .filter_map(|(_, c)| c.as_ref().ok().map(|c| c.gfid))
            .collect();
        identities.dedup();
        if !agree && identities.len() != 1 {
            return Err(libc::EIO);
        }
        if up == self.shape.all() && crate::volume::client::heal::name(self, parent, name).is_ok() {
            let copies = self.ask_name(up, parent, name);
            let present: Vec<Option<&Inode>> = copies.iter().map(|c| c.as_ref().ok()).collect();
            if present.iter().flatten().next().is_none() {
                return Err(libc::ENOENT);
            }
            return self.weigh(&present);
        }
        let same = |c: &Inode| identities.first().is_none_or(|g| *g == c.gfid);
        let present: Vec<Option<&Inode>> =
            copies.iter().map(|c| c.as_ref().ok().filter(|c| same(c))).collect();
        let has: Kids =
            present.iter().enumerate().filter(|(_, c)| c.is_some()).map(|(i, _)| i).collect();
        if self.shape.suffices(has) {
            return self.weigh(&present);
        }
        Err(if self.shape.suffices(absent) { libc::ENOENT } else { libc::ENOTCONN })
    }

    /// Makes one inode of what the copies say.
    fn weigh(&self, copies: &[Option<&Inode>]) -> Result<Inode, i32> {
        let blames = Blames::new(&self.shape, copies.iter().copied());
        let attributes = blames.readable(Kind::Metadata)?;
        let by = |kids: Kids| kids.iter().find_map(|i| copies[i]);
        let from = by(attributes).ok_or(libc::EIO)?;
        let mut inode = from.clone();
        let contents = blames
            .readable(Kind::Data)
            .ok()
            .and_then(by)
            .or_else(|| copies.iter().flatten().copied().max_by_key(|c| c.iatt.size));
        if let Some(contents) = contents.filter(|c| c.iatt.is_file()) {
            let (to, of) = (&mut inode.iatt, &contents.iatt);
            (to.size, to.blocks, to.mtime) = (of.size, of.blocks, of.mtime);
        }
        Ok(inode)
    }

    /// Which copies may be read: asks them, unless any may be believed.
    pub(super) fn readable(&self, gfid: Gfid, kind: Kind) -> Result<Kids, i32> {
        let up = self.ready()?;
        if self.wire.may_cache() {
            return Ok(up);
        }
        let copies = self.ask_inode(up, &Fop::Stat { gfid });
        let blames = Blames::new(&self.shape, copies.iter().map(|c| c.as_ref().ok()));
        if blames.present().is_empty() {
            let errors = copies.iter().filter_map(|c| c.as_ref().err());
            return Err(errors.copied().find(|e| *e != libc::ENOTCONN).unwrap_or(libc::ENOTCONN));
        }
        blames.readable(kind)
    }

    /// The copy to read among those that may be: the near one, else by the gfid.
    pub(super) fn preferred(&self, gfid: Gfid, among: Kids) -> Option<usize> {
        if let Some(near) = self.near.filter(|n| among.has(*n)) {
            return Some(near);
        }
        let first = usize::from(gfid.0[15]) % self.shape.count();
        (0..self.shape.count()).map(|i| (first + i) % self.shape.count()).find(|i| among.has(*i))
    }

    /// Room: of the fullest copy.
    pub fn room(&self) -> Result<Room, i32> {
        let up = self.ready()?;
        let rooms = self.wire.ask(up, &[Fop::Statfs]);
        let rooms = rooms.iter().filter_map(|(_, a)| {
            if let Ok(Reply::Room(room)) = a.last() { Some(*room) } else { None }
        });
        rooms.min_by_key(|r| r.available * r.block).ok_or(libc::ENOTCONN)
    }
}
