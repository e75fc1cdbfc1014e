//! Removing names. A name is deleted from a writable branch, and hidden on a read-only one.
//!
//! A whiteout is created only if a lower entry would otherwise become visible, and the whiteout is
//! created before the name is deleted. If the process is killed, the name is either intact or gone,
//! and the lower entry never appears in its place.

use std::ffi::OsStr;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::attributes::show_change;
use super::branch::{At, Branch, Errno, Key, Kind, Replace, Result, Stat};
use super::create::alive;
use super::inode::{BranchDir, Last, Node};
use super::lookup::{Found, find, whited_out};
use super::target_branch::clear;
use super::{Changes, Union, UnionEvent, reserved_names};

impl<B: Branch> Union<B> {
    /// Removes a name that is not a directory.
    pub fn unlink(&self, parent: &Arc<Node<B>>, name: &OsStr) -> Result<()> {
        let mut changes = self.changing();
        let found = self.found(parent, name)?;
        if found.stat.kind == Kind::Dir {
            return Err(Errno::EISDIR);
        }
        let node = self.known(&found.stat);
        self.hold_last(node.as_ref(), &found, parent, name);
        let removed = self.delete_or_hide(&mut changes, parent, name, &found, |at| {
            at.member.branch.unlink(&at.dir, name)
        })?;
        self.settle_plink(found.stat.key);
        self.drop_name(
            node.as_ref(),
            parent,
            name,
            removed && found.stat.nlink <= 1,
            found.stat.key,
        );
        self.emit_removed(parent, name, removed.then(|| found.top.index()));
        Ok(())
    }

    /// Removes a directory that has no visible entries.
    pub fn rmdir(&self, parent: &Arc<Node<B>>, name: &OsStr) -> Result<()> {
        let mut changes = self.changing();
        let found = self.found(parent, name)?;
        if found.stat.kind != Kind::Dir {
            return Err(Errno::ENOTDIR);
        }
        if !self.is_empty_dir(&found.places.clone().into())? {
            return Err(Errno::ENOTEMPTY);
        }
        let node = self.known(&found.stat);
        keep_dir(node.as_deref());
        let mut numbers = changes.temporary;
        let removed = self.delete_or_hide(&mut changes, parent, name, &found, |at| {
            numbers = numbers.wrapping_add(1);
            remove_dir(at, name, numbers)
        })?;
        changes.temporary = numbers;
        self.drop_name(node.as_ref(), parent, name, removed, found.stat.key);
        self.emit_removed(parent, name, removed.then(|| found.top.index()));
        Ok(())
    }

    /// Looks up a name that is about to be changed, bypassing all caches.
    pub(super) fn found(&self, parent: &Arc<Node<B>>, name: &OsStr) -> Result<Found<B>> {
        reserved_names::check(name)?;
        alive(parent)?;
        if self.shape.read().settings.read_only {
            return Err(Errno::EROFS);
        }
        find(&parent.places(), 0, name)?.ok_or(Errno::ENOENT)
    }

    /// Returns the existing node for a lookup result, if there is one.
    pub(super) fn known(&self, stat: &Stat) -> Option<Arc<Node<B>>> {
        self.table.lock().by_key(stat.key).filter(|n| n.kind == stat.kind)
    }

    /// Deletes or hides a name. Returns true if it was deleted from its branch.
    fn delete_or_hide(
        &self,
        changes: &mut Changes,
        parent: &Arc<Node<B>>,
        name: &OsStr,
        found: &Found<B>,
        remove: impl FnOnce(&BranchDir<B>) -> Result<()>,
    ) -> Result<bool> {
        let path = || parent.path_of(name);
        if !found.top.writable() {
            let target = self.place_up(changes, parent, &found.top)?;
            let at = self.ensure_dir(changes, parent, &target)?;
            self.make_whiteout(&at, name, path)?;
            show_change(parent, &at);
            return Ok(false);
        }
        let places = parent.places();
        let at = &places[found.depth];
        let below = lower_entry_exists(&places, found.depth, name)?;
        if below {
            self.make_whiteout(at, name, path)?;
        }
        match remove(at) {
            Ok(()) => {
                show_change(parent, at);
                Ok(true)
            }
            Err(e) => {
                if below {
                    let _ = self.remove_whiteout(at, name, path);
                }
                Err(e)
            }
        }
    }

    /// Keeps an object usable after it loses its last name, by opening it or saving its attributes.
    pub(super) fn hold_last(
        &self,
        node: Option<&Arc<Node<B>>>,
        found: &Found<B>,
        parent: &Node<B>,
        name: &OsStr,
    ) {
        let Some(node) = node.filter(|n| n.lookups.load(Relaxed) > 0) else { return };
        if node.state.read().names.len() > 1 {
            return;
        }
        match node.kind {
            Kind::File => {
                let place = parent.place_on(&found.top);
                let _ = place.is_some_and(|at| self.hold_open(node, found, &at.dir, name).is_ok());
            }
            Kind::Dir => keep_dir(Some(node)),
            _ => {}
        }
        node.state.write().last = Some(Last::Ghost(Stat { nlink: 0, ..found.stat }));
    }

    /// Removes a name from a node. The `gone` argument is true if the object was deleted from its
    /// branch.
    pub(super) fn drop_name(
        &self,
        node: Option<&Arc<Node<B>>>,
        parent: &Node<B>,
        name: &OsStr,
        gone: bool,
        key: Key,
    ) {
        let Some(node) = node else {
            if gone {
                self.table.lock().unnumber(key);
            }
            return;
        };
        let last = {
            let mut state = node.state.write();
            state.names.retain(|(p, n)| p.ino != parent.ino || n != name);
            state.names.is_empty()
        };
        let mut table = self.table.lock();
        if node.kind == Kind::Dir {
            node.places().iter().for_each(|place| table.untie(node, place.key));
        }
        if gone {
            table.bury(node, key);
        } else if last && node.state.read().top.permission().access != super::options::Access::Rw {
            table.untie(node, key);
        }
    }

    fn emit_removed(&self, parent: &Node<B>, name: &OsStr, branch: Option<usize>) {
        self.emit(|| UnionEvent::Removed {
            at: self.at.clone(),
            path: parent.path_of(name),
            branch,
        });
    }
}

/// Ensures that a directory's handles stay usable after the directory is removed or renamed.
pub(super) fn keep_dir<B: Branch>(node: Option<&Node<B>>) {
    let places = node.map(Node::places);
    let writable =
        places.iter().flat_map(|places| places.iter()).filter(|place| place.member.writable());
    writable.for_each(|place| place.member.branch.keep(&place.dir));
}

/// Returns true if removing the name from `places[depth]` would reveal a lower entry.
pub(super) fn lower_entry_exists<B: Branch>(
    places: &[BranchDir<B>],
    depth: usize,
    name: &OsStr,
) -> Result<bool> {
    if depth + 1 >= places.len() || whited_out(&places[depth], name)? {
        return Ok(false);
    }
    Ok(find(places, depth + 1, name)?.is_some())
}

/// Removes a directory that contains only whiteouts. The directory is first renamed to a temporary
/// name, so that it disappears atomically.
pub(super) fn remove_dir<B: Branch>(at: &BranchDir<B>, name: &OsStr, number: u16) -> Result<()> {
    let branch = &at.member.branch;
    match branch.rmdir(&at.dir, name) {
        Err(Errno::ENOTEMPTY | Errno::EEXIST) => {}
        done => return done,
    }
    let temporary = rename_to_temporary(at, name, number)?;
    clear(at, &temporary);
    Ok(())
}

/// Renames an entry to an unused temporary name.
pub(super) fn rename_to_temporary<B: Branch>(
    at: &BranchDir<B>,
    name: &OsStr,
    number: u16,
) -> Result<std::ffi::OsString> {
    let branch = &at.member.branch;
    for step in 0..u16::MAX {
        let temporary = reserved_names::temporary(name, number.wrapping_add(step));
        if branch.stat(At::Name(&at.dir, &temporary)) == Err(Errno::ENOENT) {
            branch.rename(&at.dir, name, &at.dir, &temporary, Replace::No)?;
            return Ok(temporary);
        }
    }
    Err(Errno::EBUSY)
}
