//! A branch's permission and its attributes, as in `ro+wh`.

use std::ffi::OsStr;
use std::fmt;

use crate::i18n::Message;

/// The access mode of a branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Writable. Its whiteouts are honoured.
    Rw,
    /// Read-only. Its whiteouts are ignored unless it has `+wh`.
    Ro,
    /// Natively read-only: it never changes, so it is not watched.
    Rr,
}

/// Which objects of a branch are copied up when they are opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyOnOpen {
    /// `+coo_reg`: regular files.
    Files,
    /// `+coo_all`: regular files and directories.
    All,
    /// `+moo`: regular files, which are then removed from this branch.
    Move,
}

/// The `+icex…` attributes in bit order, each with its namespace of extended attributes.
const ICEX: [(&str, &str); 5] = [
    ("icexsec", "security."),
    ("icexsys", "system."),
    ("icextr", "trusted."),
    ("icexusr", "user."),
    ("icexoth", ""),
];
const ICEX_ALL: u8 = (1 << ICEX.len()) - 1;

/// A branch permission with its attributes, as in `ro+wh`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Permission {
    pub access: Access,
    /// `+wh`: the whiteouts of this read-only branch are honoured.
    pub wh: bool,
    /// `+nolwh`: each whiteout is a separate file instead of a hard link.
    pub nolwh: bool,
    pub copy_on_open: Option<CopyOnOpen>,
    /// `+icex…`: one bit for each namespace of extended attributes. If a bit is set, a copy-up to
    /// this branch ignores errors in that namespace.
    pub icex: u8,
}

impl Permission {
    /// Returns a permission without attributes.
    pub const fn plain(access: Access) -> Self {
        Self { access, wh: false, nolwh: false, copy_on_open: None, icex: 0 }
    }

    /// Returns true if whiteouts and opaque markers on the branch hide lower entries.
    pub fn honours_whiteouts(self) -> bool {
        self.access == Access::Rw || self.wh
    }

    /// Returns true if a copy-up to this branch ignores a failure to set this extended attribute.
    pub(super) fn ignores_xattr_error(self, name: &OsStr) -> bool {
        let name = name.as_encoded_bytes();
        let bit = ICEX.iter().position(|(_, namespace)| name.starts_with(namespace.as_bytes()));
        bit.is_some_and(|bit| self.icex & 1 << bit != 0)
    }

    /// Packs the permission into one word, so that a mounted branch's permission can be read
    /// without a lock.
    pub fn pack(self) -> u32 {
        let flags = u32::from(self.wh) << 2 | u32::from(self.nolwh) << 3;
        let copy_on_open = self.copy_on_open.map_or(0, |kind| kind as u32 + 1);
        self.access as u32 | flags | copy_on_open << 4 | u32::from(self.icex) << 8
    }

    /// The inverse of [`Permission::pack`].
    pub fn unpack(word: u32) -> Self {
        use CopyOnOpen::{All, Files, Move};
        Self {
            access: [Access::Rw, Access::Ro, Access::Rr][(word & 3).min(2) as usize],
            wh: word & 4 != 0,
            nolwh: word & 8 != 0,
            copy_on_open: [None, Some(Files), Some(All), Some(Move)][(word >> 4 & 3) as usize],
            icex: (word >> 8) as u8 & ICEX_ALL,
        }
    }

    /// Parses `PERM[+ATTR]…`. An unknown permission becomes `ro`, and an unknown or inapplicable
    /// attribute is dropped. Both add a warning.
    pub(super) fn parse(text: &str, warnings: &mut Vec<String>) -> Self {
        let mut warn = |id, word| warnings.push(Message::new(id).with("word", word).to_string());
        let mut words = text.split('+');
        let mut permission = Self::plain(match words.next().unwrap_or("") {
            "rw" => Access::Rw,
            "ro" | "" => Access::Ro,
            "rr" => Access::Rr,
            other => {
                warn("union-unknown-permission", other);
                Access::Ro
            }
        });
        let writable = permission.access == Access::Rw;
        for word in words {
            match word {
                "wh" if !writable => permission.wh = true,
                "nolwh" if writable => permission.nolwh = true,
                "moo" if writable => permission.copy_on_open = Some(CopyOnOpen::Move),
                "wh" | "nolwh" | "moo" => warn("union-attribute-inapplicable", word),
                "coo_reg" => permission.copy_on_open = Some(CopyOnOpen::Files),
                "coo_all" => permission.copy_on_open = Some(CopyOnOpen::All),
                "icex" => permission.icex = ICEX_ALL,
                _ => match ICEX.iter().position(|(name, _)| *name == word) {
                    Some(bit) => permission.icex |= 1 << bit,
                    None => warn("union-attribute-unsupported", word),
                },
            }
        }
        permission
    }
}

/// Shows the attributes in the order that AUFS uses.
impl fmt::Display for Permission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let copies = |kind| self.copy_on_open == Some(kind);
        let first = [(copies(CopyOnOpen::Files), "coo_reg"), (copies(CopyOnOpen::All), "coo_all")];
        let icex =
            ICEX.iter().enumerate().map(|(bit, (name, _))| (self.icex & 1 << bit != 0, *name));
        let last = [(self.wh, "wh"), (copies(CopyOnOpen::Move), "moo"), (self.nolwh, "nolwh")];
        f.write_str(&format!("{:?}", self.access).to_lowercase())?;
        let mut attributes = first.into_iter().chain(icex).chain(last).filter(|(set, _)| *set);
        attributes.try_for_each(|(_, name)| write!(f, "+{name}"))
    }
}
