//! Renaming. A rename happens on one branch and becomes visible in one step.
//!
//! The preparatory steps are not visible through the union. The source is copied up if its branch
//! is read-only. A whiteout is created for the old name if a lower entry would otherwise appear. A
//! directory that would merge with a lower one under its new name is made opaque. A single rename
//! on the branch then makes the change visible. Finally, any replaced directory and any whiteout of
//! the new name are removed.
//!
//! A directory can be renamed only if all of its contents move with it. If it has visible entries
//! on lower branches, or would have to be copied up with its contents, the result is `EXDEV` and
//! mv(1) falls back to copying.

use std::ffi::OsStr;
use std::sync::Arc;

use super::attributes::show_change;
use super::branch::{Branch, Errno, Kind, Replace, Result};
use super::copy_up::AHEAD;
use super::create::alive;
use super::inode::{BranchDir, Member, Node};
use super::lookup::{Found, find, record_location, whited_out};
use super::remove::{keep_dir, lower_entry_exists, rename_to_temporary};
use super::target_branch::clear;
use super::{Changes, Union, UnionEvent, reserved_names};

/// One side of a rename: a name in a directory.
pub struct Side<'a, B: Branch> {
    pub parent: &'a Arc<Node<B>>,
    pub name: &'a OsStr,
}

impl<B: Branch> Union<B> {
    pub fn rename(&self, from: &Side<'_, B>, to: &Side<'_, B>, replace: Replace) -> Result<()> {
        reserved_names::check(to.name)?;
        self.copy_ahead(from)?;
        let mut changes = self.changing();
        alive(to.parent)?;
        let source = self.found(from.parent, from.name)?;
        let target = find(&to.parent.places(), 0, to.name)?;
        if replace != Replace::No && target.as_ref().is_some_and(|t| t.stat.key == source.stat.key)
        {
            return Ok(());
        }
        self.check_rename(&source, target.as_ref(), to, replace)?;
        let replaced = target.as_ref().map(|t| t.top.clone());
        let member = self.rename_branch(&mut changes, from, to, self.shown(&source), replaced)?;
        self.movable(&source, &member)?;
        self.rename_on(&mut changes, from, to, &source, target, &member)
    }

    /// Copies a large file up before the change lock is taken, so that the copy does not block
    /// other operations.
    fn copy_ahead(&self, from: &Side<'_, B>) -> Result<()> {
        let Some(found) = find(&from.parent.places(), 0, from.name)? else { return Ok(()) };
        if found.stat.kind != Kind::File || found.stat.size <= AHEAD || found.top.writable() {
            return Ok(());
        }
        let (node, _) = self.adopt(from.parent, from.name, found)?;
        let copied = self.make_writable(&node, None);
        self.forget(node.ino, 1);
        copied
    }

    fn check_rename(
        &self,
        source: &Found<B>,
        target: Option<&Found<B>>,
        to: &Side<'_, B>,
        replace: Replace,
    ) -> Result<()> {
        let source_node = self.known(&source.stat);
        if source_node.is_some_and(|node| node.kind == Kind::Dir && to.parent.is_within(&node)) {
            return Err(Errno::EINVAL);
        }
        let Some(target) = target else { return Ok(()) };
        match (replace, source.stat.kind == Kind::Dir, target.stat.kind == Kind::Dir) {
            (Replace::No, ..) => Err(Errno::EEXIST),
            (Replace::Yes, true, false) => Err(Errno::ENOTDIR),
            (Replace::Yes, false, true) => Err(Errno::EISDIR),
            (Replace::Yes, true, true) if !self.is_empty_dir(&target.places.clone().into())? => {
                Err(Errno::ENOTEMPTY)
            }
            (Replace::Yes, ..) => Ok(()),
        }
    }

    /// Chooses the branch for the rename: the source's branch or the target's branch, whichever is
    /// higher. If that branch is read-only, or the new name would be hidden there, a higher
    /// writable branch is used.
    fn rename_branch(
        &self,
        changes: &mut Changes,
        from: &Side<'_, B>,
        to: &Side<'_, B>,
        source: Arc<Member<B>>,
        target: Option<Arc<Member<B>>>,
    ) -> Result<Arc<Member<B>>> {
        let highest = target.filter(|target| target.index() < source.index());
        let mut member = highest.unwrap_or(source);
        if let Some(floor) = self.floor_for(to)?
            && floor.index() < member.index()
        {
            member = floor;
        }
        if member.writable() { Ok(member) } else { self.place_up(changes, from.parent, &member) }
    }

    /// Returns the branch that serves a lookup result, following a pseudo-link.
    fn shown(&self, found: &Found<B>) -> Arc<Member<B>> {
        self.through_plink(again(found)).0.top
    }

    /// Returns the branch below which a name is hidden.
    fn floor_for(&self, side: &Side<'_, B>) -> Result<Option<Arc<Member<B>>>> {
        for place in side.parent.places().iter() {
            if whited_out(place, side.name)? {
                return Ok(Some(place.member.clone()));
            }
        }
        Ok(super::lookup::floor_of(side.parent))
    }

    /// Returns `EXDEV` for a directory if a rename would leave some of its contents behind.
    fn movable(&self, found: &Found<B>, member: &Member<B>) -> Result<()> {
        if found.stat.kind != Kind::Dir {
            return Ok(());
        }
        let here = found.top.id == member.id;
        let rest = if here { &found.places[1..] } else { &found.places[..] };
        let empty = self.is_empty_dir(&rest.to_vec().into())?;
        let whole = empty || (here && self.only_hidden_below(found)?);
        if whole { Ok(()) } else { Err(Errno::EXDEV) }
    }

    /// Returns true if every entry in the lower copies of a directory is whited out.
    fn only_hidden_below(&self, found: &Found<B>) -> Result<bool> {
        let merged = super::merged_listing::merge(&found.places.clone().into())?;
        Ok(merged.names().all(|(place, _)| place == 0) && {
            let below = super::merged_listing::merge(&found.places[1..].to_vec().into())?;
            below.names().all(|(_, name)| whited_out(&found.places[0], name) == Ok(true))
        })
    }

    /// Ensures that the source exists on `member` under its current name.
    fn bring(
        &self,
        changes: &mut Changes,
        side: &Side<'_, B>,
        found: &Found<B>,
        member: &Arc<Member<B>>,
    ) -> Result<BranchDir<B>> {
        let at = self.reach_dir(changes, side.parent, member)?;
        if found.top.id == member.id {
            return Ok(at);
        }
        let (node, _) = self.adopt(side.parent, side.name, again(found))?;
        let brought = self.bring_node(changes, side, found, member, &node, &at);
        self.forget(node.ino, 1);
        brought.map(|()| at)
    }

    fn bring_node(
        &self,
        changes: &mut Changes,
        side: &Side<'_, B>,
        found: &Found<B>,
        member: &Arc<Member<B>>,
        node: &Arc<Node<B>>,
        at: &BranchDir<B>,
    ) -> Result<()> {
        self.copy_up(changes, node, member, None)?;
        let copied = self.locate(node);
        if let (Ok(copy), true) = (copied, node.kind != Kind::Dir)
            && node.state.read().top.id == member.id
            && member.branch.stat(super::At::Name(&at.dir, side.name)) == Err(Errno::ENOENT)
        {
            member.branch.link(&copy.dir, &copy.name, &at.dir, side.name)?;
            self.settle_plink(found.stat.key);
        }
        Ok(())
    }

    fn rename_on(
        &self,
        changes: &mut Changes,
        from: &Side<'_, B>,
        to: &Side<'_, B>,
        source: &Found<B>,
        target: Option<Found<B>>,
        member: &Arc<Member<B>>,
    ) -> Result<()> {
        let (old_path, new_path) =
            (|| from.parent.path_of(from.name), || to.parent.path_of(to.name));
        let at = self.bring(changes, from, source, member)?;
        let into = self.reach_dir(changes, to.parent, member)?;
        let node = self.now(from)?;
        let replaced = target.as_ref().and_then(|t| self.known(&t.stat));
        if let Some(target) = &target {
            self.hold_last(replaced.as_ref(), target, to.parent, to.name);
        }
        let hide = lower_shows(from, member)?;
        let dir = source.stat.kind == Kind::Dir;
        let whiteout = whited_out(&into, to.name)?;
        if dir && (whiteout || self.settings().always_opaque || lower_shows(to, member)?) {
            self.make_opaque(&at, from.name, new_path)?;
        }
        if hide {
            self.make_whiteout(&at, from.name, old_path)?;
        }
        keep_dir(node.as_deref());
        let aside = match &target {
            Some(t) if dir && t.top.id == member.id => {
                Some(rename_to_temporary(&into, to.name, changes.temporary)?)
            }
            _ => None,
        };
        if let Err(e) = member.branch.rename(&at.dir, from.name, &into.dir, to.name, Replace::Yes) {
            if let Some(aside) = &aside {
                let _ = member.branch.rename(&into.dir, aside, &into.dir, to.name, Replace::No);
            }
            if hide {
                let _ = self.remove_whiteout(&at, from.name, old_path);
            }
            let _ = node.inspect(|node| {
                node.places()
                    .iter()
                    .for_each(|place| record_location(place, from.parent, from.name))
            });
            return Err(e);
        }
        if let Some(aside) = aside {
            clear(&into, &aside);
        }
        if whiteout {
            // A failure is harmless, because a name takes precedence over a whiteout beside it.
            let _ = self.remove_whiteout(&into, to.name, new_path);
        }
        if let Some(target) = target {
            let here = target.top.id == member.id;
            let shadowed = !here && self.clear_shadowed(to, &target);
            let gone =
                (here || shadowed) && (target.stat.nlink <= 1 || target.stat.kind == Kind::Dir);
            self.settle_plink(target.stat.key);
            self.drop_name(replaced.as_ref(), to.parent, to.name, gone, target.stat.key);
        }
        show_change(from.parent, &at);
        show_change(to.parent, &into);
        self.renamed(node.as_ref(), from, to, member);
        self.emit(|| UnionEvent::Renamed {
            at: self.at.clone(),
            from: old_path(),
            to: new_path(),
            branch: member.index(),
        });
        Ok(())
    }

    /// Deletes the file that a rename replaced, if that file is on a lower writable branch, where
    /// the rename only hides it. Deleting it frees its space and corrects its link count. Returns
    /// true if the file was deleted.
    fn clear_shadowed(&self, to: &Side<'_, B>, target: &Found<B>) -> bool {
        let removable = target.stat.kind != Kind::Dir && target.top.writable();
        let at = to.parent.place_on(&target.top).filter(|_| removable);
        at.is_some_and(|at| target.top.branch.unlink(&at.dir, to.name).is_ok())
    }

    /// Returns the existing node that a name currently refers to.
    fn now(&self, side: &Side<'_, B>) -> Result<Option<Arc<Node<B>>>> {
        let found = find(&side.parent.places(), 0, side.name)?.ok_or(Errno::ENOENT)?;
        let (found, _) = self.through_plink(found);
        Ok(self.known(&found.stat))
    }

    /// Updates a node after a rename. For a directory, only the copy on `member` has moved.
    fn renamed(
        &self,
        node: Option<&Arc<Node<B>>>,
        from: &Side<'_, B>,
        to: &Side<'_, B>,
        member: &Arc<Member<B>>,
    ) {
        let Some(node) = node else { return };
        let mut lost = Vec::new();
        {
            let floor = super::lookup::floor_of(to.parent);
            let mut state = node.state.write();
            state.names.retain(|(p, n)| p.ino != from.parent.ino || n != from.name);
            if !state.names.iter().any(|(p, n)| p.ino == to.parent.ino && n == to.name) {
                state.names.push((to.parent.clone(), to.name.to_owned()));
            }
            if node.kind == Kind::Dir {
                lost.extend(
                    state.places.iter().filter(|p| p.member.id != member.id).map(|p| p.key),
                );
                state.places =
                    state.places.iter().filter(|p| p.member.id == member.id).cloned().collect();
                state.floor = floor.or_else(|| Some(member.clone()));
                state.places.iter().for_each(|place| record_location(place, to.parent, to.name));
            }
        }
        let mut table = self.table.lock();
        lost.iter().for_each(|key| table.untie(node, *key));
    }
}

/// Returns true if a lower entry would become visible once the name is removed from `member` and
/// the branches above it.
fn lower_shows<B: Branch>(side: &Side<'_, B>, member: &Member<B>) -> Result<bool> {
    let places = side.parent.places();
    match places.iter().position(|p| p.member.id == member.id) {
        Some(depth) => lower_entry_exists(&places, depth, side.name),
        None => Ok(false),
    }
}

fn again<B: Branch>(found: &Found<B>) -> Found<B> {
    Found {
        top: found.top.clone(),
        depth: found.depth,
        stat: found.stat,
        places: found.places.clone(),
        floor: found.floor.clone(),
    }
}
