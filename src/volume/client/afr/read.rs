//! Reading: from one copy that nobody accuses; from the next if that one is lost.

use bytes::Bytes;

use super::Set;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::{Blames, Kids};
use crate::volume::rpc::{Entry, Fop, Reply};
use crate::volume::xattr::Kind;

impl Set {
    /// Bytes of a file; fewer than asked only at its end.
    ///
    /// # Errors
    /// EIO in split-brain, ENOTCONN if no good copy is up, else what the brick says.
    pub fn read(&self, gfid: Gfid, offset: u64, size: u32) -> Result<Bytes, i32> {
        self.ask_one(gfid, self.readable(gfid, Kind::Data)?, &Fop::Read { gfid, offset, size })
            .map(|(_, data)| data)
    }

    /// The target of a symbolic link, a value: whatever one good copy can tell.
    pub fn tell(&self, gfid: Gfid, fop: &Fop) -> Result<Reply, i32> {
        self.ask_one(gfid, self.readable(gfid, Kind::Metadata)?, fop).map(|(reply, _)| reply)
    }

    /// All entries of a directory: of one copy whose names nobody disputes; if all are disputed, of all copies together.
    pub fn readdir(&self, gfid: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let up = self.ready()?;
        let sources = if self.wire.may_cache() {
            up
        } else {
            let copies = self.ask_inode(up, &Fop::Stat { gfid });
            let blames = Blames::new(&self.shape, copies.iter().map(|c| c.as_ref().ok()));
            if blames.present().is_empty() {
                return Err(libc::ENOENT);
            }
            blames.sources(Kind::Entry)
        };
        if sources.is_empty() {
            return self.readdir_all(gfid, up, plus);
        }
        let mut left = sources;
        while let Some(kid) = self.preferred(gfid, left) {
            match self.entries(kid, gfid, plus) {
                Err(libc::ENOTCONN) => left = left - Kids::one(kid),
                other => return other,
            }
        }
        Err(libc::ENOTCONN)
    }

    /// The union of all copies' names.
    pub fn readdir_all(&self, gfid: Gfid, up: Kids, plus: bool) -> Result<Vec<Entry>, i32> {
        let mut all: Vec<Entry> = Vec::new();
        let mut seen = std::collections::HashSet::new();
        for kid in up.iter() {
            let more = self.entries(kid, gfid, plus)?;
            all.extend(more.into_iter().filter(|e| seen.insert(e.name.clone())));
        }
        Ok(all)
    }

    /// All entries of a directory on one brick.
    pub fn entries(&self, kid: usize, gfid: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let mut all: Vec<Entry> = Vec::new();
        loop {
            let after = all.last().map_or(0, |e| e.cookie);
            let answers = self.wire.ask(Kids::one(kid), &[Fop::Readdir { gfid, after, plus }]);
            match answers[0].1.last()? {
                Reply::Entries(more) if more.is_empty() => return Ok(all),
                Reply::Entries(more) => all.extend(more.iter().cloned()),
                _ => return Err(libc::EIO),
            }
        }
    }

    fn ask_one(&self, gfid: Gfid, mut kids: Kids, fop: &Fop) -> Result<(Reply, Bytes), i32> {
        while let Some(kid) = self.preferred(gfid, kids & self.wire.up()) {
            let answer = self.wire.ask(Kids::one(kid), std::slice::from_ref(fop)).swap_remove(0).1;
            match answer.last() {
                Ok(reply) => return Ok((reply.clone(), answer.data)),
                Err(libc::ENOTCONN) => kids = kids - Kids::one(kid),
                Err(errno) => return Err(errno),
            }
        }
        Err(libc::ENOTCONN)
    }
}
