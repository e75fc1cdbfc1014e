//! Reads from one good replica, and from the next if that one fails.

use bytes::Bytes;

use super::Set;
use crate::volume::gfid::Gfid;
use crate::volume::replicate::Kids;
use crate::volume::rpc::{Entry, Fop, Reply};
use crate::volume::xattr::Kind;

impl Set {
    /// Reads from a file. The result is short only at the end of the file.
    ///
    /// # Errors
    /// EIO in a split-brain, ENOTCONN if no good replica is up, ESTALE if the file is being
    /// migrated, or the brick's error.
    pub fn read(&self, gfid: Gfid, offset: u64, size: u32) -> Result<Bytes, i32> {
        if let Some(data) = self.cached_data(gfid, offset, size) {
            return Ok(data);
        }
        self.ask_one(gfid, self.readable(gfid, Kind::Data)?, &Fop::Read { gfid, offset, size })
            .map(|(_, data)| data)
    }

    /// Runs a read-only metadata fop, such as `Readlink` or `Getxattr`, on one good replica.
    pub fn tell(&self, gfid: Gfid, fop: &Fop) -> Result<Reply, i32> {
        self.ask_one(gfid, self.readable(gfid, Kind::Metadata)?, fop).map(|(reply, _)| reply)
    }

    /// Lists a directory from one good replica. If every replica is blamed, merges the entries of
    /// all replicas.
    pub fn readdir(&self, gfid: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let fill = self.start_fill();
        let entries = self.list(gfid, plus)?;
        if plus {
            fill.listing(gfid, &entries, false);
        }
        Ok(entries)
    }

    pub(super) fn list(&self, gfid: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let up = self.ready()?;
        let mut sources = up;
        if !self.wire.may_cache() {
            let (blames, _) = self.survey(gfid, up)?;
            sources = blames.sources(Kind::Entry);
            if sources.is_empty() {
                return self.readdir_all(gfid, blames.present(), plus);
            }
        }
        while let Some(kid) = self.preferred(gfid, sources) {
            match self.entries(kid, gfid, plus) {
                Err(libc::ENOTCONN) => sources = sources - Kids::one(kid),
                other => return other,
            }
        }
        Err(libc::ENOTCONN)
    }

    /// Returns the union of the replicas' entries.
    pub fn readdir_all(&self, gfid: Gfid, up: Kids, plus: bool) -> Result<Vec<Entry>, i32> {
        let mut all: Vec<Entry> = Vec::new();
        let mut seen = std::collections::HashSet::new();
        for kid in up.iter() {
            let more = self.entries(kid, gfid, plus)?;
            all.extend(more.into_iter().filter(|e| seen.insert(e.name.clone())));
        }
        Ok(all)
    }

    /// Lists a directory on one brick.
    pub fn entries(&self, kid: usize, gfid: Gfid, plus: bool) -> Result<Vec<Entry>, i32> {
        let mut all: Vec<Entry> = Vec::new();
        loop {
            let after = all.last().map_or(0, |e| e.cookie);
            let mut answers = self.wire.ask(Kids::one(kid), &[Fop::Readdir { gfid, after, plus }]);
            match answers[0].1.results.pop().ok_or(libc::EIO)?? {
                Reply::Entries(more) if more.is_empty() => return Ok(all),
                Reply::Entries(more) => all.extend(more),
                _ => return Err(libc::EIO),
            }
        }
    }

    /// Runs a fop on one of these bricks. If the connection to that brick is lost, tries the next
    /// brick.
    pub(crate) fn ask_one(
        &self,
        gfid: Gfid,
        mut kids: Kids,
        fop: &Fop,
    ) -> Result<(Reply, Bytes), i32> {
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
