//! Reads and writes extended attributes: the users' own, and the virtual ones.

use std::ffi::OsStr;

use bytes::Bytes;
use fuser::INodeNo;

use super::fs::Fs;
use super::inodes::name as blob;
use super::virtual_xattrs;
use crate::volume::rpc::Fop;
use crate::volume::xattr;

impl Fs {
    pub(super) fn set_xattr(
        &self,
        ino: INodeNo,
        name: &OsStr,
        value: &[u8],
        flags: i32,
    ) -> Result<(), i32> {
        let known = self.known(ino)?;
        let (gfid, key) = (known.gfid, blob(name));
        if let Some(outcome) = virtual_xattrs::set(&self.0.session, gfid, &key, value) {
            self.0.kernel.forget_attributes(ino.0);
            return outcome;
        }
        if xattr::is_internal(&key) {
            return Err(libc::EPERM);
        }
        let fop = Fop::Setxattr { gfid, key, value: Bytes::copy_from_slice(value), flags };
        self.0.session.files.metadata(gfid, known.is_dir, &fop)?;
        // Setting an ACL also changes the mode.
        self.0.kernel.forget_attributes(ino.0);
        Ok(())
    }

    pub(super) fn get_xattr(&self, ino: INodeNo, name: &OsStr) -> Result<Bytes, i32> {
        if self.0.virtual_files.contains(ino) {
            return Err(libc::ENODATA);
        }
        let (gfid, key) = (self.gfid(ino)?, blob(name));
        if let Some(value) = virtual_xattrs::get(&self.0.session.files, gfid, &key) {
            return value;
        }
        // The kernel asks for `security.capability` on every write. Answer locally, because asking
        // the bricks would add a round trip to each write.
        if &key[..] == b"security.capability" || xattr::is_internal(&key) {
            return Err(libc::ENODATA);
        }
        self.0.session.files.tell(gfid, &Fop::Getxattr { gfid, key })?.bytes()
    }

    pub(super) fn list_xattrs(&self, ino: INodeNo) -> Result<Bytes, i32> {
        if self.0.virtual_files.contains(ino) {
            return Ok(Bytes::new());
        }
        let gfid = self.gfid(ino)?;
        let all =
            self.0.session.files.tell(gfid, &Fop::Xattrs { gfid, internal: false })?.xattrs()?;
        Ok(all.iter().flat_map(|(k, _)| k.iter().copied().chain([0])).collect())
    }

    pub(super) fn remove_xattr(&self, ino: INodeNo, name: &OsStr) -> Result<(), i32> {
        let (known, key) = (self.known(ino)?, blob(name));
        if xattr::is_internal(&key) {
            return Err(libc::EPERM);
        }
        let gfid = known.gfid;
        self.0.session.files.metadata(gfid, known.is_dir, &Fop::Removexattr { gfid, key }).map(drop)
    }
}
