//! Whiteouts and opaque markers: files on a branch that hide entries on lower branches.

use std::ffi::OsStr;

use super::branch::{Branch, Errno, Kind, Result};
use super::inode::BranchDir;
use super::{Union, UnionEvent, reserved_names};

impl<B: Branch> Union<B> {
    /// Creates a whiteout as a hard link to the branch's base file, `.wh..wh.aufs`. Creates a
    /// separate file instead if linking fails or the branch has `+nolwh`.
    pub(super) fn make_whiteout(
        &self,
        at: &BranchDir<B>,
        name: &OsStr,
        path: impl FnOnce() -> String,
    ) -> Result<()> {
        let (whiteout, branch) = (reserved_names::whiteout(name), &at.member.branch);
        let linked = if at.member.permission().nolwh {
            Err(Errno::EMLINK)
        } else {
            branch.link(&branch.root(), OsStr::new(reserved_names::BASE), &at.dir, &whiteout)
        };
        let made = linked.or_else(|error| match error {
            Errno::EEXIST => Err(error),
            _ => branch.mknod(&at.dir, &whiteout, Kind::File, 0o444, 0),
        });
        let event = || UnionEvent::WhiteoutMade {
            at: self.at.clone(),
            path: path(),
            branch: at.member.index(),
        };
        self.emit_if_changed(made, Errno::EEXIST, event)
    }

    /// Removes the whiteout of a name, if there is one.
    pub(super) fn remove_whiteout(
        &self,
        at: &BranchDir<B>,
        name: &OsStr,
        path: impl FnOnce() -> String,
    ) -> Result<()> {
        let removed = at.member.branch.unlink(&at.dir, &reserved_names::whiteout(name));
        let event = || UnionEvent::WhiteoutRemoved {
            at: self.at.clone(),
            path: path(),
            branch: at.member.index(),
        };
        self.emit_if_changed(removed, Errno::ENOENT, event)
    }

    /// Marks the directory `name` in `at` opaque.
    pub(super) fn make_opaque(
        &self,
        at: &BranchDir<B>,
        name: &OsStr,
        path: impl FnOnce() -> String,
    ) -> Result<()> {
        let branch = &at.member.branch;
        let made = branch.mknod(
            &branch.dir(&at.dir, name)?,
            OsStr::new(reserved_names::OPAQUE),
            Kind::File,
            0o444,
            0,
        );
        let event = || UnionEvent::MadeOpaque {
            at: self.at.clone(),
            path: path(),
            branch: at.member.index(),
        };
        self.emit_if_changed(made, Errno::EEXIST, event)
    }

    /// Reports an event for a successful change. The errno in the `before` argument means that the
    /// change was already in effect. If the change failed with that errno, this function returns
    /// success without reporting an event.
    fn emit_if_changed(
        &self,
        done: Result<()>,
        before: Errno,
        event: impl FnOnce() -> UnionEvent,
    ) -> Result<()> {
        match done {
            Err(error) if error == before => Ok(()),
            done => done.map(|()| self.emit(event)),
        }
    }
}
