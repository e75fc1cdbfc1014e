//! Choosing the branch to write to, and creating the directories that it lacks.
//!
//! Every function that takes `&mut Changes` runs under the change lock. An object that takes
//! several steps to create is built under a temporary name (`.wh..wh.NAME.XXXX`) and then renamed
//! into place, so a killed process leaves behind at most an invisible temporary file.

use std::ffi::{OsStr, OsString};
use std::sync::Arc;

use super::attributes::{copy_attributes, keep_times};
use super::branch::{At, Branch, Errno, Kind, Replace, Result};
use super::inode::{BranchDir, Member, Node};
use super::lookup::whited_out;
use super::policy::{Candidate, CopyUp, Create, Question};
use super::{Changes, Union, UnionEvent, reserved_names};

/// A branch chosen for a new name.
pub(super) struct Chosen<B: Branch> {
    pub member: Arc<Member<B>>,
    /// Whether the branch has a whiteout for the name, which must be removed.
    pub whiteout: bool,
    /// The branch below which the name is hidden, if any.
    pub floor: Option<Arc<Member<B>>>,
}

impl<B: Branch> Union<B> {
    /// Chooses the branch for a new name.
    pub(super) fn place_new(
        &self,
        changes: &mut Changes,
        parent: &Node<B>,
        name: &OsStr,
        dir: bool,
        policy: Create,
    ) -> Result<Chosen<B>> {
        let shape = self.shape.read();
        if shape.settings.read_only {
            return Err(Errno::EROFS);
        }
        let (places, above) = {
            let state = parent.state.read();
            (state.places.clone(), state.floor.clone())
        };
        let mut floor = above;
        let mut hiding = None;
        for place in places.iter() {
            if whited_out(place, name)? {
                (floor, hiding) = (Some(place.member.clone()), Some(place.member.id));
                break;
            }
        }
        let branches = self.candidates(changes, &shape.members, parent, policy.asks_space());
        let question = Question {
            branches: &branches,
            limit: floor.as_ref().map(|m| m.index()),
            turn: changes.turn,
        };
        let member = shape.members[policy.choose(&question).ok_or(Errno::EROFS)?].clone();
        changes.turn += usize::from(!dir);
        let whiteout = hiding == Some(member.id);
        self.emit(|| UnionEvent::Placed {
            at: self.at.clone(),
            path: parent.path_of(name),
            branch: member.index(),
            policy: super::change_branches::create_words(policy),
        });
        Ok(Chosen { member, whiteout, floor })
    }

    /// Chooses the branch for a copy-up. The object is in the directory `parent`, and is currently
    /// on the branch `source`.
    pub(super) fn place_up(
        &self,
        changes: &mut Changes,
        parent: &Arc<Node<B>>,
        source: &Member<B>,
    ) -> Result<Arc<Member<B>>> {
        self.place_up_with(changes, parent, source, self.settings().copy_up)
    }

    /// Like [`Union::place_up`], with an explicit policy.
    pub(super) fn place_up_with(
        &self,
        changes: &mut Changes,
        parent: &Arc<Node<B>>,
        source: &Member<B>,
        policy: CopyUp,
    ) -> Result<Arc<Member<B>>> {
        if self.settings().read_only {
            return Err(Errno::EROFS);
        }
        let members = self.members();
        let branches = self.candidates(changes, &members, parent, None);
        let target = &members[policy.choose(&branches, source.index()).ok_or(Errno::EROFS)?];
        // If the target branch lacks the parent directory, a hidden non-directory with the same
        // name can prevent its creation. In that case, fall back to the `tdp` policy.
        if policy != CopyUp::TopDownParent
            && let Err(Errno::EEXIST | Errno::ENOTDIR) = self.ensure_dir(changes, parent, target)
        {
            return self.place_up_with(changes, parent, source, CopyUp::TopDownParent);
        }
        Ok(target.clone())
    }

    fn candidates(
        &self,
        changes: &mut Changes,
        members: &[Arc<Member<B>>],
        parent: &Node<B>,
        space: Option<u64>,
    ) -> Vec<Candidate> {
        let places = parent.places();
        let has = |m: &Member<B>| places.iter().any(|p| p.member.id == m.id);
        let mut free = |m: &Member<B>| space.map_or(0, |secs| self.free_bytes(changes, m, secs));
        members
            .iter()
            .map(|m| Candidate { writable: m.writable(), has_parent: has(m), free: free(m) })
            .collect()
    }

    fn free_bytes(&self, changes: &mut Changes, member: &Member<B>, secs: u64) -> u64 {
        let now = self.host.now();
        if let Some((free, until)) = changes.free.get(&member.id)
            && now < *until
        {
            return *free;
        }
        let free = member.branch.space().map_or(0, |space| space.free_bytes());
        changes.free.insert(member.id, (free, now + secs));
        free
    }

    /// Returns a directory's copy on a branch, creating it and its parents if necessary.
    pub(super) fn ensure_dir(
        &self,
        changes: &mut Changes,
        node: &Arc<Node<B>>,
        member: &Arc<Member<B>>,
    ) -> Result<BranchDir<B>> {
        if let Some(place) = node.place_on(member) {
            return Ok(place);
        }
        let (parent, name) = node.name().ok_or(Errno::ENOENT)?;
        let at = self.ensure_dir(changes, &parent, member)?;
        let top = node.places().first().cloned().ok_or(Errno::ENOENT)?;
        let up = member.index() < top.member.index();
        let stat = top.member.branch.stat(At::Dir(&top.dir))?;
        let whiteout = whited_out(&at, &name)?;
        let kept = member.branch.stat(At::Dir(&at.dir))?;
        self.under_temporary(changes, &at, &name, |temporary| {
            member.branch.mkdir(&at.dir, temporary, 0o700)?;
            let made = At::Name(&at.dir, temporary);
            if whiteout {
                let dir = member.branch.dir(&at.dir, temporary)?;
                member.branch.mknod(
                    &dir,
                    OsStr::new(reserved_names::OPAQUE),
                    Kind::File,
                    0o444,
                    0,
                )?;
            }
            copy_attributes(&top.member, At::Dir(&top.dir), member, made, &stat, up)?;
            member.branch.rename(&at.dir, temporary, &at.dir, &name, Replace::No)
        })?;
        if whiteout {
            self.remove_whiteout(&at, &name, || node.path())?;
        }
        keep_times(&at, &kept);
        let dir = member.branch.dir(&at.dir, &name)?;
        let key = member.branch.stat(At::Dir(&dir))?.key;
        let place = BranchDir { member: member.clone(), dir, key };
        self.add_place(node, place.clone());
        if up {
            self.emit_copied(node, &top.member, member, 0);
        }
        Ok(place)
    }

    /// Like [`Union::ensure_dir`], for rename and link. Returns `EXDEV` if a hidden non-directory
    /// on that branch has the name of a directory that must be created.
    pub(super) fn reach_dir(
        &self,
        changes: &mut Changes,
        node: &Arc<Node<B>>,
        member: &Arc<Member<B>>,
    ) -> Result<BranchDir<B>> {
        match self.ensure_dir(changes, node, member) {
            Err(Errno::EEXIST | Errno::ENOTDIR) => Err(Errno::EXDEV),
            place => place,
        }
    }

    /// Adds a branch directory to a merged directory.
    pub(super) fn add_place(&self, node: &Arc<Node<B>>, place: BranchDir<B>) {
        let key = place.key;
        {
            let mut state = node.state.write();
            let mut places = state.places.to_vec();
            let at = places.partition_point(|p| p.member.index() < place.member.index());
            places.insert(at, place);
            state.top = places[0].member.clone();
            state.key = places[0].key;
            state.places = places.into();
        }
        self.table.lock().tie(node, key);
        self.host.regrouped(node.ino);
    }

    pub(super) fn emit_copied(&self, node: &Node<B>, from: &Member<B>, to: &Member<B>, bytes: u64) {
        self.emit(|| UnionEvent::CopiedUp {
            at: self.at.clone(),
            path: node.path(),
            from: from.index(),
            to: to.index(),
            bytes,
        });
    }

    /// Runs `make` with an unused temporary name, and removes that name if `make` fails.
    pub(super) fn under_temporary<T>(
        &self,
        changes: &mut Changes,
        at: &BranchDir<B>,
        name: &OsStr,
        make: impl FnOnce(&OsStr) -> Result<T>,
    ) -> Result<T> {
        let temporary = self.free_temporary(changes, at, name)?;
        make(&temporary).inspect_err(|_| clear(at, &temporary))
    }

    /// Returns a temporary name that is not in use in a directory.
    pub(super) fn free_temporary(
        &self,
        changes: &mut Changes,
        at: &BranchDir<B>,
        name: &OsStr,
    ) -> Result<OsString> {
        for _ in 0..u16::MAX {
            changes.temporary = changes.temporary.wrapping_add(1);
            let temporary = reserved_names::temporary(name, changes.temporary);
            match at.member.branch.stat(At::Name(&at.dir, &temporary)) {
                Err(Errno::ENOENT) => return Ok(temporary),
                Err(e) => return Err(e),
                Ok(_) => {}
            }
        }
        Err(Errno::EBUSY)
    }
}

/// Removes a temporary name recursively.
pub(super) fn clear<B: Branch>(at: &BranchDir<B>, name: &OsStr) {
    let branch = &at.member.branch;
    if branch.unlink(&at.dir, name).is_ok() {
        return;
    }
    if let Ok(dir) = branch.dir(&at.dir, name) {
        let inside = BranchDir { member: at.member.clone(), dir, key: at.key };
        for name in branch.names(&inside.dir).unwrap_or_default() {
            clear(&inside, &name);
        }
        let _ = branch.rmdir(&at.dir, name);
    }
}
