//! The names and encodings of the extended attributes that hold a volume's metadata on the bricks.
//!
//! Each file carries its identity (`gfid`), the changes that other replicas missed (`afr.…`) and
//! its timestamps as set by the client (`glusterfs.mdata`). A directory also carries its hash range
//! (`glusterfs.dht`). All encodings are big-endian.
//!
//! GlusterFS stores these under `trusted.`, which requires root. Terrarium stores them under
//! `user.`, and its `getfattr` shows them under the GlusterFS names.

use serde::{Deserialize, Serialize};

use super::gfid::Gfid;

/// The file's identity, 16 raw bytes.
pub const GFID: &str = "user.gfid";
/// The volume's id, 16 raw bytes, on the brick's root.
pub const VOLUME_ID: &str = "user.glusterfs.volume-id";
/// The timestamps as set by the client ([`Mdata`]).
pub const MDATA: &str = "user.glusterfs.mdata";
/// A directory's hash range on this brick ([`super::layout::Range`]).
pub const DHT: &str = "user.glusterfs.dht";
/// On a link-to file: the name of the subvolume that has the data, with a trailing NUL.
pub const LINKTO: &str = "user.glusterfs.dht.linkto";
/// Marks both ends of a file's migration between subvolumes while it is in progress.
pub const MIGRATION: &str = "user.glusterfs.dht.migration";
/// Marks the copy of a directory on the subvolume that the directory's name hashes to.
pub const MDS: &str = "user.glusterfs.dht.mds";
/// Counts changes that are in progress or whose outcome is unknown ([`Pending`]).
pub const DIRTY: &str = "user.afr.dirty";
/// The prefix of the pending counters. The client name of the blamed brick follows.
pub const AFR: &str = "user.afr.";
/// The prefix of the attributes that record a file's hard links, one attribute per link. The prefix
/// is followed by 16 hex digits.
pub const GFID2PATH: &str = "user.gfid2path.";

/// Returns true for the volume's own attributes, which users of a mount cannot list or change.
pub fn is_internal(key: &[u8]) -> bool {
    let known =
        |rest: &[u8]| [&b"gfid"[..], b"afr.", b"glusterfs."].iter().any(|p| rest.starts_with(p));
    [&b"trusted."[..], b"user."].iter().any(|space| key.strip_prefix(*space).is_some_and(known))
}

/// Returns the key and value that record one hard link of a file. The value is `<parent>/<name>`,
/// and the key is `user.gfid2path.` followed by the xxHash of the value.
pub fn gfid2path(parent: Gfid, name: &[u8]) -> (String, Vec<u8>) {
    let mut value = format!("{parent}/").into_bytes();
    value.extend_from_slice(name);
    (format!("{GFID2PATH}{:016x}", xxhash_rust::xxh64::xxh64(&value, 0)), value)
}

/// Returns the parent and name in a `gfid2path` attribute, or `None` for any other attribute.
pub(crate) fn parse_gfid2path<'a>(key: &[u8], value: &'a [u8]) -> Option<(Gfid, &'a [u8])> {
    key.strip_prefix(GFID2PATH.as_bytes())?;
    let parent = Gfid::parse(std::str::from_utf8(value.get(..36)?).ok()?)?;
    Some((parent, value.get(37..)?))
}

/// The AFR changelog: three big-endian u32 counters for data, metadata and entry operations.
///
/// In `user.afr.<V>-client-<N>`, they count the operations that brick N missed: this replica
/// **blames** brick N. In `user.afr.dirty`, they count operations that started here and have not
/// finished.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Hash, Serialize, Deserialize)]
pub struct Pending {
    /// Writes and truncations.
    pub data: u32,
    /// Changes of mode, owner, timestamps and extended attributes.
    pub metadata: u32,
    pub entry: u32,
}

/// The kind of change that a counter counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// Writes and truncations.
    Data,
    /// Changes of mode, owner, timestamps and extended attributes.
    Metadata,
    Entry,
}

impl Pending {
    /// Returns counters with `n` for `kind` and 0 for the other kinds.
    pub fn of(kind: Kind, n: u32) -> Self {
        let mut pending = Self::default();
        *pending.at(kind) = n;
        pending
    }

    fn at(&mut self, kind: Kind) -> &mut u32 {
        match kind {
            Kind::Data => &mut self.data,
            Kind::Metadata => &mut self.metadata,
            Kind::Entry => &mut self.entry,
        }
    }

    pub fn get(mut self, kind: Kind) -> u32 {
        *self.at(kind)
    }

    pub fn is_zero(self) -> bool {
        self == Self::default()
    }

    /// Returns true if adding these counters increases any counter.
    pub fn is_more(self) -> bool {
        [self.data, self.metadata, self.entry].iter().any(|n| n.cast_signed() > 0)
    }

    /// Adds the counters pairwise, wrapping on overflow as the bricks do.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            data: self.data.wrapping_add(other.data),
            metadata: self.metadata.wrapping_add(other.metadata),
            entry: self.entry.wrapping_add(other.entry),
        }
    }

    /// Returns the counters that cancel these when added.
    #[must_use]
    pub fn negated(self) -> Self {
        Self {
            data: self.data.wrapping_neg(),
            metadata: self.metadata.wrapping_neg(),
            entry: self.entry.wrapping_neg(),
        }
    }

    /// Returns the 12-byte on-disk form.
    pub fn encode(self) -> [u8; 12] {
        let mut raw = [0; 12];
        for (place, n) in raw.chunks_exact_mut(4).zip([self.data, self.metadata, self.entry]) {
            place.copy_from_slice(&n.to_be_bytes());
        }
        raw
    }

    /// Parses the on-disk form. A value that is not 12 bytes long counts as zero.
    pub fn decode(raw: &[u8]) -> Self {
        let word = |i: usize| {
            raw.get(i..i + 4).map_or(0, |w| u32::from_be_bytes([w[0], w[1], w[2], w[3]]))
        };
        if raw.len() == 12 {
            Self { data: word(0), metadata: word(4), entry: word(8) }
        } else {
            Self::default()
        }
    }
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Hash, Serialize, Deserialize,
)]
pub struct Time {
    /// Seconds; may be negative.
    pub sec: i64,
    /// Nanoseconds, below 1,000,000,000.
    pub nsec: u32,
}

/// The value of `user.glusterfs.mdata`: the byte 0x01, u64 flags, and then ctime, mtime and atime.
/// Each time is u64 seconds followed by u64 nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Mdata {
    /// Last change of the inode.
    pub ctime: Time,
    /// Last change of the contents.
    pub mtime: Time,
    /// Last access. Reads do not update it.
    pub atime: Time,
}

impl Mdata {
    /// Returns a record with all three timestamps set to `time`.
    pub fn at(time: Time) -> Self {
        Self { ctime: time, mtime: time, atime: time }
    }

    /// Returns the 57-byte on-disk form.
    pub fn encode(&self) -> [u8; 57] {
        let mut raw = [0; 57];
        raw[0] = 1;
        for (place, t) in raw[9..].chunks_exact_mut(16).zip([self.ctime, self.mtime, self.atime]) {
            place[..8].copy_from_slice(&t.sec.to_be_bytes());
            place[8..].copy_from_slice(&u64::from(t.nsec).to_be_bytes());
        }
        raw
    }

    /// Parses the on-disk form. Returns `None` for another length or version.
    pub fn decode(raw: &[u8]) -> Option<Self> {
        if raw.len() != 57 || raw[0] != 1 {
            return None;
        }
        let word = |i: usize| raw[i..i + 8].try_into().map(i64::from_be_bytes).unwrap_or_default();
        let time =
            |i: usize| Time { sec: word(i), nsec: u32::try_from(word(i + 8)).unwrap_or_default() };
        Some(Self { ctime: time(9), mtime: time(25), atime: time(41) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The bytes were captured on a GlusterFS brick after two batches of writes with one brick
    /// down.
    #[test]
    fn counters_are_three_big_endian_words() {
        let raw = [0, 0, 0, 2, 0, 0, 0, 2, 0, 0, 0, 0];
        let pending = Pending { data: 2, metadata: 2, entry: 0 };
        assert_eq!((Pending::decode(&raw), pending.encode()), (pending, raw));
        assert!(pending.plus(pending.negated()).is_zero());
        assert!(Pending::decode(b"short").is_zero());
    }

    /// The record round-trips and has the same length as in GlusterFS.
    #[test]
    fn mdata_is_57_bytes() {
        let mdata =
            Mdata { mtime: Time { sec: 1_700_000_000, nsec: 999_999_999 }, ..Mdata::default() };
        let raw = mdata.encode();
        assert_eq!((raw.len(), raw[0]), (57, 1));
        assert_eq!(Mdata::decode(&raw), Some(mdata));
        assert_eq!(Mdata::decode(&raw[1..]), None);
    }

    /// Internal keys are hidden under both prefixes, and users' keys stay visible.
    #[test]
    fn internal_keys_are_hidden() {
        for key in ["trusted.gfid", "user.gfid", "user.afr.dirty", "user.glusterfs.dht"] {
            assert!(is_internal(key.as_bytes()), "{key}");
        }
        for key in ["user.comment", "security.selinux", "user.after", "trusted.anything"] {
            assert!(!is_internal(key.as_bytes()), "{key}");
        }
    }
}
