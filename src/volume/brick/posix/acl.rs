//! Inheritance of POSIX ACLs.
//!
//! A brick creates each file under `.glusterfs` and links it into place afterwards, so the kernel
//! cannot apply the parent directory's default ACL. An ACL is stored as the version number 2 and
//! 8-byte entries (tag, permissions, id), all little-endian.

use bytes::Bytes;

use super::paths::DiskPath;
use crate::sys::{self, Of};
use crate::volume::rpc::{Node, UNMASKED_MODE};
use std::os::fd::AsFd;

const DEFAULT: &str = "system.posix_acl_default";
const ACCESS: &str = "system.posix_acl_access";

const USER_OBJ: u16 = 0x01;
const GROUP_OBJ: u16 = 0x04;
const MASK: u16 = 0x10;
const OTHER: u16 = 0x20;

/// Returns `node` with the mode and ACLs that it inherits when it is created at `place`.
pub(super) fn with_inherited(node: &Node, place: &DiskPath) -> Node {
    let mut node = node.clone();
    let Some(index) = node.xattrs.iter().position(|(key, _)| key == UNMASKED_MODE) else {
        return node;
    };
    let unmasked = node.xattrs.remove(index).1[..].try_into().map_or(node.mode, u32::from_be_bytes);
    let Ok(default) = sys::get_xattr(Of::File(place.dir.as_fd()), DEFAULT) else { return node };
    let Some((mode, access)) = inherit(&default, unmasked) else { return node };
    node.mode = mode;
    node.xattrs.extend(access.map(|acl| (Bytes::from(ACCESS), acl.into())));
    if mode & libc::S_IFMT == libc::S_IFDIR {
        node.xattrs.push((Bytes::from(DEFAULT), default.into()));
    }
    node
}

/// Returns the mode and access ACL of a file created with `mode` under the ACL `default`. The
/// access ACL is `None` if the mode alone expresses the permissions. The whole result is `None` if
/// `default` is malformed.
fn inherit(default: &[u8], mode: u32) -> Option<(u32, Option<Vec<u8>>)> {
    let (version, entries) = default.split_first_chunk::<4>()?;
    if u32::from_le_bytes(*version) != 2 || entries.len() % 8 != 0 {
        return None;
    }
    let tag = |entry: &[u8]| u16::from_le_bytes([entry[0], entry[1]]);
    let has_mask = entries.chunks(8).any(|entry| tag(entry) == MASK);
    let mut acl = default.to_vec();
    let mut inherited = mode & !0o777;
    for entry in acl[4..].chunks_mut(8) {
        let shift = match tag(entry) {
            USER_OBJ => 6,
            MASK => 3,
            GROUP_OBJ if !has_mask => 3,
            OTHER => 0,
            _ => continue,
        };
        entry[2] &= (mode >> shift & 7) as u8;
        inherited |= u32::from(entry[2]) << shift;
    }
    Some((inherited, (entries.len() > 3 * 8).then_some(acl)))
}
