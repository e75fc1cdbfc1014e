//! The gfid: a 16-byte file identity that is the same on every replica.
//!
//! The client chooses the gfid when it creates a file, and every brick stores it as `trusted.gfid`.
//! Each brick can also reach the file by gfid through its **handle**, `.glusterfs/xx/yy/<gfid>`,
//! where `xx` and `yy` are the first two bytes in hex.

use std::fmt;

use parking_lot::Mutex;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A file's identity, displayed as a UUID.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub struct Gfid(pub [u8; 16]);

impl Gfid {
    /// The root of every volume: `00000000-0000-0000-0000-000000000001`.
    pub const ROOT: Self = Self([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);

    pub fn random() -> Self {
        Self(*uuid::Uuid::new_v4().as_bytes())
    }

    /// Returns a random gfid that shares its first two bytes with the last few hundred gfids.
    ///
    /// The handles of those files are then stored in the same directory. With fully random gfids, a
    /// brick would have to create one of 65,536 handle directories for almost every new file.
    pub(crate) fn clustered() -> Self {
        static CLUSTER: Mutex<([u8; 2], u16)> = Mutex::new(([0; 2], 0));
        let mut gfid = Self::random();
        let (prefix, remaining) = &mut *CLUSTER.lock();
        if *remaining == 0 {
            (*prefix, *remaining) = ([gfid.0[0], gfid.0[1]], 256);
        }
        *remaining -= 1;
        gfid.0[..2].copy_from_slice(prefix);
        gfid
    }

    /// Parses the UUID form. Returns `None` for any other text.
    pub fn parse(text: &str) -> Option<Self> {
        uuid::Uuid::try_parse(text).ok().map(|u| Self(*u.as_bytes()))
    }

    /// Converts the raw 16 bytes of `trusted.gfid`.
    pub fn from_slice(raw: &[u8]) -> Option<Self> {
        raw.try_into().ok().map(Self)
    }

    /// Returns the inode number that a mount shows: the last eight bytes, or 1 for the root.
    pub fn ino(self) -> u64 {
        let [.., a, b, c, d, e, f, g, h] = self.0;
        match u64::from_be_bytes([a, b, c, d, e, f, g, h]) {
            0 | 1 if self != Self::ROOT => u64::from_be_bytes([a, b, c, d, e, f, g, h]) | 1 << 63,
            ino => ino,
        }
    }

    /// Returns the handle's path relative to the brick's root: `.glusterfs/xx/yy/<gfid>`.
    pub fn handle(self) -> String {
        format!(".glusterfs/{:02x}/{:02x}/{self}", self.0[0], self.0[1])
    }

    /// Returns the symlink target of a directory's handle: `../../pp/qq/<parent>/<name>`.
    pub fn target(parent: Self, name: &[u8]) -> Vec<u8> {
        let mut target =
            format!("../../{:02x}/{:02x}/{parent}/", parent.0[0], parent.0[1]).into_bytes();
        target.extend_from_slice(name);
        target
    }

    /// Returns the parent and name in a directory's handle. This is the inverse of
    /// [`Gfid::target`].
    pub fn from_target(target: &[u8]) -> Option<(Self, &[u8])> {
        let rest = target.strip_prefix(b"../../")?.get(6..)?;
        let parent = Self::parse(std::str::from_utf8(rest.get(..36)?).ok()?)?;
        Some((parent, rest.get(37..)?))
    }
}

impl fmt::Display for Gfid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        uuid::Uuid::from_bytes(self.0).fmt(f)
    }
}

impl fmt::Debug for Gfid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for Gfid {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        if s.is_human_readable() { s.collect_str(self) } else { s.serialize_bytes(&self.0) }
    }
}

impl<'de> Deserialize<'de> for Gfid {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        let wrong = || serde::de::Error::custom("expected a gfid: 16 bytes or a UUID string");
        if d.is_human_readable() {
            return Self::parse(&String::deserialize(d)?).ok_or_else(wrong);
        }
        Self::from_slice(&bytes::Bytes::deserialize(d)?).ok_or_else(wrong)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn handles_match_glusterfs() {
        let gfid = Gfid::parse("a1b2c3d4-0000-4000-8000-00000000beef").unwrap();
        assert_eq!(gfid.handle(), ".glusterfs/a1/b2/a1b2c3d4-0000-4000-8000-00000000beef");
        let target = Gfid::target(Gfid::ROOT, b"d1");
        assert_eq!(target, b"../../00/00/00000000-0000-0000-0000-000000000001/d1");
        assert_eq!(Gfid::from_target(&target), Some((Gfid::ROOT, b"d1".as_slice())));
        assert_eq!(Gfid::from_target(b"../../.."), None, "the root has no parent");
        assert_eq!((Gfid::ROOT.ino(), gfid.ino()), (1, 0x8000_0000_0000_beef));
    }
}
