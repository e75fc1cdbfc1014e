//! Copy-up: an object on a read-only branch is copied to a writable branch before it is changed.
//!
//! The copy is made under a temporary name: first the content, then the owner, extended attributes,
//! mode and times. The finished copy is then renamed into place, so a partial copy is never
//! visible. The object keeps its inode number, open files switch to the copy at their next read or
//! write, and the parent directory's times do not change.
//!
//! **A copy blocks only the operations that need it.** The change lock is held only to prepare the
//! copy (parent directories, a temporary name) and to finish it. If the object changed in between,
//! the copy is discarded and started again. Only one thread copies an object at a time.
//!
//! An open file that has lost its last name is copied to a temporary name in `.wh..wh.orph`, and
//! that name is removed immediately. A file with several names becomes a pseudo-link (see `plink`).

use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::attributes::{copy_attributes, keep_times};
use super::branch::{At, Branch, Errno, Key, Kind, Replace, Result, Stat};
use super::file::Located;
use super::inode::{BranchDir, Member, Node, Opened};
use super::options::CopyOnOpen;
use super::plink::Plink;
use super::policy::CopyUp;
use super::target_branch::clear;
use super::{Changes, Union, reserved_names};

/// A copy-up in progress.
struct Copying<B: Branch> {
    top: Arc<Member<B>>,
    from: Located<B>,
    /// The final name of the copy. This is the source's name or, for a pseudo-link, one of the
    /// source's names.
    name: (Arc<Node<B>>, OsString),
    /// The branch directory that receives the copy.
    at: BranchDir<B>,
    /// The name of the copy until it is complete.
    temporary: OsString,
    /// The new, still empty file, if the source is a regular file.
    file: Option<B::File>,
}

/// A file larger than this is copied up before rename or link takes the change lock.
pub(super) const AHEAD: u64 = 1 << 20;

impl<B: Branch> Union<B> {
    /// Copies an object up unless its branch is writable. If the file is about to be truncated,
    /// `size` is its new length, and only that many bytes are copied.
    ///
    /// # Errors
    /// `EROFS` if there is no writable branch at or above the object, or any error from copying.
    pub fn make_writable(&self, node: &Arc<Node<B>>, size: Option<u64>) -> Result<()> {
        if self.shape.read().settings.read_only {
            return Err(Errno::EROFS);
        }
        if node.state.read().top.writable() {
            return Ok(());
        }
        self.copy_until(node, size, self.settings().copy_up, Member::writable)
    }

    /// Copies an object up when it is opened, if its branch has `+coo_reg`, `+coo_all` or `+moo`.
    /// The copy goes to the nearest writable branch above the object. Does nothing if there is no
    /// such branch.
    pub(crate) fn copy_on_open(&self, node: &Arc<Node<B>>) -> Result<()> {
        let top = node.state.read().top.clone();
        let mode = top.permission().copy_on_open;
        let applies =
            matches!((mode, node.kind), (Some(_), Kind::File) | (Some(CopyOnOpen::All), Kind::Dir));
        if !applies || node.name().is_none() {
            return Ok(());
        }
        let moves = mode == Some(CopyOnOpen::Move) && top.writable();
        let source = if moves { self.locate(node).ok() } else { None };
        match self.copy_until(node, None, CopyUp::BottomUp, |now| now.id != top.id) {
            Err(Errno::EROFS) => return Ok(()),
            copied => copied?,
        }
        let Some(Located { dir, name, stat, .. }) = source else { return Ok(()) };
        let _changes = self.changing();
        // A concurrent open may have removed the source already.
        if top.branch.stat(At::Name(&dir, &name)).is_ok_and(|now| now.key == stat.key) {
            top.branch.unlink(&dir, &name)?;
            if stat.nlink == 1 {
                // The branch may reuse the source's key (device and inode number) for a new file.
                // That file will need a different union inode number, because the copy keeps the
                // number that is computed from this key.
                self.table.lock().exception(stat.key);
            }
        }
        Ok(())
    }

    /// Copies an object up repeatedly, until the `done` closure returns true for the branch that
    /// serves the object. Only one thread copies an object at a time.
    fn copy_until(
        &self,
        node: &Arc<Node<B>>,
        size: Option<u64>,
        policy: CopyUp,
        done: impl Fn(&Member<B>) -> bool,
    ) -> Result<()> {
        let _alone = node.copying.lock();
        while !done(&node.state.read().top) {
            if node.name().is_none() && node.ino != super::ROOT {
                return self.copy_orphan(node, size);
            }
            if node.kind == Kind::Dir {
                let mut changes = self.changing();
                let top = node.state.read().top.clone();
                let parent = node.name().map_or_else(|| node.clone(), |(parent, _)| parent);
                let target = self.place_up_with(&mut changes, &parent, &top, policy)?;
                return self.ensure_dir(&mut changes, node, &target).map(drop);
            }
            let Some(copying) = self.begin(node, policy)? else { continue };
            let made = copying.carry_out(size);
            self.finish(node, &copying, made)?;
        }
        Ok(())
    }

    /// Returns the number of bytes that must be copied up before the object can be changed.
    pub fn to_copy(&self, node: &Arc<Node<B>>) -> u64 {
        if node.kind != Kind::File || node.state.read().top.writable() {
            return 0;
        }
        self.attributes(node).map_or(0, |stat| stat.size)
    }

    /// Prepares a copy-up. Returns `None` if the object has just lost its name.
    fn begin(&self, node: &Arc<Node<B>>, policy: CopyUp) -> Result<Option<Copying<B>>> {
        let mut changes = self.changing();
        let Some((parent, _)) = node.name() else { return Ok(None) };
        let top = node.state.read().top.clone();
        let target = self.place_up_with(&mut changes, &parent, &top, policy)?;
        self.prepare(&mut changes, node, top, &target).map(Some)
    }

    fn prepare(
        &self,
        changes: &mut Changes,
        node: &Arc<Node<B>>,
        top: Arc<Member<B>>,
        target: &Arc<Member<B>>,
    ) -> Result<Copying<B>> {
        if node.pinned.load(Relaxed) {
            return Err(Errno::EXDEV);
        }
        let from = self.locate(node)?;
        let own = from.parent.clone().map(|parent| (parent, from.name.clone()));
        let name = own.or_else(|| node.name()).ok_or(Errno::ESTALE)?;
        let at = self.ensure_dir(changes, &name.0, target)?;
        let temporary = self.free_temporary(changes, &at, &name.1)?;
        let kept = at.member.branch.stat(At::Dir(&at.dir))?;
        let file = blank(&top, &from, &at, &temporary)?;
        keep_times(&at, &kept);
        Ok(Copying { top, from, name, at, temporary, file })
    }

    /// Renames a complete copy into place, or removes it if the source has changed meanwhile.
    fn finish(&self, node: &Arc<Node<B>>, copying: &Copying<B>, made: Result<()>) -> Result<()> {
        let mut changes = self.changing();
        let unchanged = {
            let state = node.state.read();
            let (parent, name) = &copying.name;
            let named = |(p, n): &(Arc<Node<B>>, OsString)| n == name && p.ino == parent.ino;
            state.top.id == copying.top.id
                && state.key == copying.from.stat.key
                && state.names.iter().any(named)
        };
        if !unchanged {
            clear(&copying.at, &copying.temporary);
            return Ok(());
        }
        let done = made.and_then(|()| self.take_place(&mut changes, node, copying));
        done.inspect_err(|_| clear(&copying.at, &copying.temporary))
    }

    /// Copies an object up while holding the change lock. Large files should be copied beforehand.
    pub(super) fn copy_up(
        &self,
        changes: &mut Changes,
        node: &Arc<Node<B>>,
        target: &Arc<Member<B>>,
        size: Option<u64>,
    ) -> Result<()> {
        if node.kind == Kind::Dir {
            return self.ensure_dir(changes, node, target).map(drop);
        }
        let top = node.state.read().top.clone();
        if top.id == target.id {
            return Ok(());
        }
        if top.index() < target.index() {
            // The object is a pseudo-link whose copy is on a higher branch. Never copy downwards.
            return Err(Errno::EXDEV);
        }
        let copying = self.prepare(changes, node, top, target)?;
        let done = copying.carry_out(size).and_then(|()| self.take_place(changes, node, &copying));
        done.inspect_err(|_| clear(&copying.at, &copying.temporary))
    }

    /// Installs the new copy as the object's top copy.
    fn take_place(
        &self,
        _changes: &mut Changes,
        node: &Arc<Node<B>>,
        copying: &Copying<B>,
    ) -> Result<()> {
        let Copying { top, from, name: (_, name), at, temporary, .. } = copying;
        let target = &at.member;
        let kept = target.branch.stat(At::Dir(&at.dir))?;
        let plink = if from.stat.nlink > 1 && !self.settings().no_plink {
            self.link_plink(node, &from.stat, at, temporary)
        } else {
            None
        };
        target.branch.rename(&at.dir, temporary, &at.dir, name, Replace::No)?;
        keep_times(at, &kept);
        let new = target.branch.stat(At::Name(&at.dir, name))?;
        let split = plink.is_none() && from.stat.nlink > 1;
        self.moved_up(node, target, &from.stat, &new, plink);
        if split {
            self.split_names(node, &copying.name);
        }
        self.emit_copied(node, top, target, if node.kind == Kind::File { new.size } else { 0 });
        Ok(())
    }

    /// Handles a hard-linked file that was copied up without a pseudo-link: its node keeps only the
    /// name that was copied. The other names still refer to the old file, and must be looked up
    /// again.
    fn split_names(&self, node: &Node<B>, (parent, name): &(Arc<Node<B>>, OsString)) {
        let is_other = |(p, n): &mut (Arc<Node<B>>, OsString)| p.ino != parent.ino || n != name;
        let others: Vec<_> = node.state.write().names.extract_if(.., is_other).collect();
        others.iter().for_each(|(parent, name)| self.host.name_changed(parent.ino, name));
    }

    /// Updates a node after its top copy has changed.
    fn moved_up(
        &self,
        node: &Arc<Node<B>>,
        target: &Arc<Member<B>>,
        old: &Stat,
        new: &Stat,
        plink: Option<Plink<B>>,
    ) {
        {
            let mut state = node.state.write();
            (state.top, state.key, state.file) = (target.clone(), new.key, None);
            state.anchor = plink.as_ref().map(|p| (p.dir.clone(), p.name.clone()));
        }
        let mut table = self.table.lock();
        table.tie(node, new.key);
        table.untie(node, old.key);
        if plink.is_none() && old.nlink > 1 {
            // Without a pseudo-link, the other names now refer to a separate file.
            table.exception(old.key);
        }
        drop(table);
        if let Some(plink) = plink {
            self.plinks.write().insert(old.key, plink);
        }
    }

    /// Links a copy into the pseudo-link directory. Returns `None` on failure, in which case the
    /// other names keep the old file.
    fn link_plink(
        &self,
        node: &Node<B>,
        old: &Stat,
        at: &BranchDir<B>,
        temporary: &OsStr,
    ) -> Option<Plink<B>> {
        let branch = &at.member.branch;
        let dir = branch.dir(&branch.root(), OsStr::new(reserved_names::PLINK)).ok()?;
        let name = OsString::from(format!("{}.{}", node.ino, old.key.ino));
        let _ = branch.unlink(&dir, &name);
        branch.link(&at.dir, temporary, &dir, &name).ok()?;
        let copy = branch.stat(At::Name(&dir, &name)).ok()?.key;
        Some(Plink { member: at.member.clone(), dir, name, copy, others: old.nlink - 1 })
    }

    /// Copies an open, unlinked file to an unlinked file on a writable branch.
    fn copy_orphan(&self, node: &Arc<Node<B>>, size: Option<u64>) -> Result<()> {
        let (opened, top) = {
            let state = node.state.read();
            (state.file.clone().ok_or(Errno::EROFS)?, state.top.clone())
        };
        let (copy, target) = self.nameless_file(node, &top)?;
        let stat = top.branch.stat(At::File(&*opened.file))?;
        B::copy(&opened.file, &copy, size.map_or(stat.size, |s| s.min(stat.size)))?;
        copy_attributes(&top, At::File(&*opened.file), &target, At::File(&copy), &stat, true)?;
        let key: Key = target.branch.stat(At::File(&copy))?.key;
        let mut state = node.state.write();
        (state.top, state.key) = (target, key);
        state.file = Some(Opened { file: Arc::new(copy), writable: true });
        Ok(())
    }

    /// Creates an unlinked file on the branch that a copy-up in the root directory would use.
    fn nameless_file(&self, node: &Node<B>, top: &Member<B>) -> Result<(B::File, Arc<Member<B>>)> {
        let mut changes = self.changing();
        let target = self.place_up(&mut changes, &self.root(), top)?;
        let branch = &target.branch;
        let dir = branch.dir(&branch.root(), OsStr::new(reserved_names::ORPHAN))?;
        let key = branch.stat(At::Dir(&dir))?.key;
        let at = BranchDir { member: target.clone(), dir, key };
        let name = OsString::from(node.ino.to_string());
        let file = self.under_temporary(&mut changes, &at, &name, |temporary| {
            let file = branch.create(&at.dir, temporary, 0o600)?;
            branch.unlink(&at.dir, temporary).map(|()| file)
        })?;
        Ok((file, target))
    }
}

impl<B: Branch> Copying<B> {
    /// Fills the copy: content first, then owner, attributes, mode and times.
    fn carry_out(&self, size: Option<u64>) -> Result<()> {
        let Self { top, from, at, temporary, file, .. } = self;
        if let Some(copy) = file {
            let source = top.branch.open(&from.dir, &from.name, false)?;
            B::copy(&source, copy, size.map_or(from.stat.size, |s| s.min(from.stat.size)))?;
        }
        copy_attributes(
            top,
            At::Name(&from.dir, &from.name),
            &at.member,
            At::Name(&at.dir, temporary),
            &from.stat,
            true,
        )
    }
}

/// Creates an object of the source's type under a temporary name. A regular file is created empty.
fn blank<B: Branch>(
    top: &Member<B>,
    from: &Located<B>,
    at: &BranchDir<B>,
    temporary: &OsStr,
) -> Result<Option<B::File>> {
    let branch = &at.member.branch;
    match from.stat.kind {
        Kind::File => return branch.create(&at.dir, temporary, 0o600).map(Some),
        Kind::Symlink => {
            branch.symlink(&at.dir, temporary, &top.branch.readlink(&from.dir, &from.name)?)?
        }
        Kind::Dir => return Err(Errno::EISDIR),
        kind => branch.mknod(&at.dir, temporary, kind, 0o600, from.stat.rdev)?,
    }
    Ok(None)
}
