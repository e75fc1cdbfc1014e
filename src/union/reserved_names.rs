//! The reserved names of AUFS's on-disk format: whiteouts and bookkeeping files.
//!
//! A file `.wh.NAME` hides `NAME` on lower branches. A file `.wh..wh..opq` inside a directory hides
//! the contents of that directory on lower branches. OCI image layers use the same format. All
//! reserved names start with [`PREFIX`]. They cannot be created or removed through the union, and
//! are visible only with the `shwh` option.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::{OsStrExt, OsStringExt};

use super::branch::{Errno, Result};

/// The prefix of every reserved name.
pub const PREFIX: &[u8] = b".wh.";
/// The prefix of bookkeeping names, which are not whiteouts.
pub const META: &[u8] = b".wh..wh.";
/// The marker inside an opaque directory. Lower directories with the same name are not merged.
pub const OPAQUE: &str = ".wh..wh..opq";
/// The file at the top of a writable branch to which whiteouts are hard-linked.
pub const BASE: &str = ".wh..wh.aufs";
/// The directory at the top of a writable branch that holds pseudo-links.
pub const PLINK: &str = ".wh..wh.plnk";
/// The directory at the top of a writable branch that holds copies of open, unlinked files.
pub const ORPHAN: &str = ".wh..wh.orph";
/// The longest name that can be used through the union. It leaves room for a temporary name's two
/// prefixes, dot and four digits: 255 − 4·2 − 1 − 4.
pub const NAME_MAX: usize = 242;

pub fn is_reserved(name: &OsStr) -> bool {
    name.as_bytes().starts_with(PREFIX)
}

/// Refuses a name that cannot be used through the union.
///
/// # Errors
/// `EPERM` for `.wh.*`, `ENAMETOOLONG` above 242 bytes.
pub fn check(name: &OsStr) -> Result<()> {
    if name.len() > NAME_MAX {
        return Err(Errno::ENAMETOOLONG);
    }
    if is_reserved(name) { Err(Errno::EPERM) } else { Ok(()) }
}

/// Returns the name of the whiteout for `name`, which is `.wh.NAME`.
pub fn whiteout(name: &OsStr) -> OsString {
    let mut bytes = Vec::with_capacity(PREFIX.len() + name.len());
    bytes.extend_from_slice(PREFIX);
    bytes.extend_from_slice(name.as_bytes());
    OsString::from_vec(bytes)
}

/// Returns the name that a whiteout hides. Returns `None` for ordinary names, bookkeeping names,
/// `.wh.`, `.wh..` and `.wh...`.
pub fn hidden_by(name: &OsStr) -> Option<&OsStr> {
    let bytes = name.as_bytes();
    let hidden = bytes.strip_prefix(PREFIX)?;
    let nothing = bytes.starts_with(META) || hidden.is_empty() || hidden == b"." || hidden == b"..";
    (!nothing).then(|| OsStr::from_bytes(hidden))
}

/// Returns a temporary name, `.wh..wh.NAME.XXXX` with four hex digits, of at most 255 bytes.
pub fn temporary(name: &OsStr, number: u16) -> OsString {
    let mut bytes = META.to_vec();
    bytes.extend_from_slice(&name.as_bytes()[..name.len().min(NAME_MAX)]);
    bytes.extend_from_slice(format!(".{number:04x}").as_bytes());
    OsString::from_vec(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hides(name: &str) -> Option<&str> {
        hidden_by(OsStr::new(name)).map(|n| n.to_str().unwrap())
    }

    #[test]
    fn a_whiteout_hides_one_name_and_bookkeeping_hides_none() {
        assert_eq!(hides(".wh.a"), Some("a"));
        assert_eq!(hides(".wh..a"), Some(".a"), "a hidden file can be whited out");
        for none in ["a", ".wh.", ".wh..", ".wh...", OPAQUE, BASE, PLINK, ORPHAN, ".wh..wh.a.00ff"]
        {
            assert_eq!(hides(none), None, "{none} hides nothing");
        }
    }

    #[test]
    fn the_longest_name_still_fits_while_it_is_copied() {
        let longest = "x".repeat(NAME_MAX);
        assert_eq!(temporary(OsStr::new(&longest), 0xffff).len(), 255);
    }
}
