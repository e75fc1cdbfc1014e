//! Operations on a single object: attributes, content and extended attributes.
//!
//! Reads and writes use the files that [`super::open`] keeps open.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::branch::{At, Branch, Change, Errno, Kind, Result, Space, Stat};
use super::inode::{BranchDir, Last, Node, State};
use super::options::Udba;
use super::{Caller, Union};

/// The location of a non-directory's top copy.
pub struct Located<B: Branch> {
    /// The directory in the union; `None` for a pseudo-link.
    pub parent: Option<Arc<Node<B>>>,
    pub dir: B::Dir,
    pub name: OsString,
    pub stat: Stat,
}

/// Returns true if the writing process is not a member of the given group.
pub type Outsider<'a> = &'a dyn Fn(u32) -> bool;

impl<B: Branch> Union<B> {
    /// Finds the top copy under any of its names.
    ///
    /// # Errors
    /// `ESTALE` if none of the names refers to the top copy, which happens when the branch was
    /// changed directly.
    pub(super) fn locate(&self, node: &Node<B>) -> Result<Located<B>> {
        let (top, key, anchor, names) = {
            let state = node.state.read();
            (state.top.clone(), state.key, state.anchor.clone(), state.names.clone())
        };
        let named = names.into_iter().filter_map(|(parent, name)| {
            let dir = parent.place_on(&top)?.dir;
            Some((Some(parent), dir, name))
        });
        let anchored = anchor.into_iter().map(|(dir, name)| (None, dir, name));
        for (parent, dir, name) in named.chain(anchored) {
            match top.branch.stat(At::Name(&dir, &name)) {
                Ok(stat) if stat.key == key => return Ok(Located { parent, dir, name, stat }),
                Ok(_) | Err(Errno::ENOENT | Errno::ESTALE) => {}
                Err(e) => return Err(e),
            }
        }
        Err(Errno::ESTALE)
    }

    /// Returns the attributes of an object.
    ///
    /// # Errors
    /// `ESTALE` if the object has disappeared from its branch, or an error from a branch.
    pub fn attributes(&self, node: &Node<B>) -> Result<Stat> {
        if node.kind == Kind::Dir {
            return dir_attributes(node);
        }
        if let State { top, last: Some(Last::Seen(_, stat)), .. } = &*node.state.read()
            && top.never_changes()
        {
            return Ok(*stat);
        }
        let mut stat = match self.locate(node) {
            Ok(located) => located.stat,
            Err(Errno::ESTALE) => self.nameless(node)?,
            Err(e) => return Err(e),
        };
        self.adjust_links(&mut stat);
        Ok(stat)
    }

    /// Returns the attributes of an object that is still referenced but has no name.
    fn nameless(&self, node: &Node<B>) -> Result<Stat> {
        let state = node.state.read();
        match (&state.file, state.last) {
            (Some(opened), _) => {
                let mut stat = state.top.branch.stat(At::File(&*opened.file))?;
                if state.names.is_empty() && !state.top.writable() {
                    stat.nlink = stat.nlink.saturating_sub(1);
                }
                Ok(stat)
            }
            (None, Some(Last::Ghost(stat))) => Ok(stat),
            (None, _) => Err(Errno::ESTALE),
        }
    }

    /// Runs `f` on an object's top copy. The copy is addressed by name if it still has one, and
    /// otherwise through its open file.
    fn with_top<T>(&self, node: &Node<B>, f: impl Fn(&B, At<'_, B>) -> Result<T>) -> Result<T> {
        if node.kind == Kind::Dir {
            let place = node.places().first().cloned().ok_or(Errno::ESTALE)?;
            return f(&place.member.branch, At::Dir(&place.dir));
        }
        let top = node.state.read().top.clone();
        match self.locate(node) {
            Ok(at) => f(&top.branch, At::Name(&at.dir, &at.name)),
            Err(e) => match node.state.read().file.clone() {
                Some(opened) => f(&top.branch, At::File(&*opened.file)),
                None => Err(e),
            },
        }
    }

    /// Changes attributes, copying up first. If the `strip` argument is given, truncation also
    /// clears the set-id bits ([`Union::strip_ids`]).
    pub fn set_attributes(
        &self,
        node: &Arc<Node<B>>,
        change: &Change,
        strip: Option<Outsider<'_>>,
    ) -> Result<Stat> {
        self.make_writable(node, change.size)?;
        let mut change = *change;
        if change.size.is_some() {
            let opened = self.opened(node, true)?;
            let top = node.state.read().top.clone();
            let cut = Change { size: change.size.take(), ..Change::default() };
            top.branch.change(At::File(&*opened), &cut)?;
            if let Some(outsider) = strip {
                self.strip_ids(node, outsider)?;
            }
        }
        if change != Change::default() {
            self.with_top(node, |branch, at| branch.change(at, &change))?;
        }
        self.attributes(node)
    }

    /// Clears set-id bits as a write by an ordinary user does. Set-user-id is always cleared.
    /// Set-group-id is cleared if the file is group-executable or the writer is not in its group.
    /// Returns true if a bit was cleared.
    pub fn strip_ids(&self, node: &Arc<Node<B>>, outsider: Outsider<'_>) -> Result<bool> {
        let stat = self.attributes(node)?;
        let group = stat.mode & 0o2000 != 0 && (stat.mode & 0o010 != 0 || outsider(stat.gid));
        let drop = 0o4000 | if group { 0o2000 } else { 0 };
        if stat.kind != Kind::File || stat.mode & drop == 0 {
            return Ok(false);
        }
        let change = Change { mode: Some(stat.mode & !drop), ..Change::default() };
        self.with_top(node, |branch, at| branch.change(at, &change)).map(|()| true)
    }

    pub fn read(&self, node: &Arc<Node<B>>, buffer: &mut [u8], offset: u64) -> Result<usize> {
        B::read(&*self.opened(node, false)?, buffer, offset)
    }

    /// Writes content; copies up first.
    pub fn write(&self, node: &Arc<Node<B>>, data: &[u8], offset: u64) -> Result<usize> {
        B::write(&*self.opened(node, true)?, data, offset)
    }

    pub fn readlink(&self, node: &Node<B>) -> Result<OsString> {
        let at = self.locate(node)?;
        let top = node.state.read().top.clone();
        top.branch.readlink(&at.dir, &at.name)
    }

    pub fn xattr(&self, node: &Node<B>, name: &OsStr) -> Result<Vec<u8>> {
        // The kernel asks for `security.capability` before the first write to every new file. Using
        // the open file avoids the `stat` call that would check the file's name.
        if let State { top, file: Some(opened), .. } = &*node.state.read() {
            return top.branch.xattr(At::File(&*opened.file), name);
        }
        self.with_top(node, |branch, at| branch.xattr(at, name))
    }

    pub fn xattrs(&self, node: &Node<B>) -> Result<Vec<OsString>> {
        self.with_top(node, |branch, at| branch.xattrs(at))
    }

    /// Sets an extended attribute; copies up first.
    pub fn set_xattr(
        &self,
        node: &Arc<Node<B>>,
        name: &OsStr,
        value: &[u8],
        flags: i32,
    ) -> Result<()> {
        self.make_writable(node, None)?;
        node.default_acl.store(0, Relaxed);
        self.with_top(node, |branch, at| branch.set_xattr(at, name, value, flags))
    }

    /// Removes an extended attribute, copying up first. Removing an ACL that does not exist
    /// succeeds, as on other file systems.
    pub fn remove_xattr(&self, node: &Arc<Node<B>>, name: &OsStr) -> Result<()> {
        match self.xattr(node, name) {
            Err(Errno::ENODATA) if name.as_encoded_bytes().starts_with(b"system.posix_acl_") => {
                return Ok(());
            }
            value => value?,
        };
        self.make_writable(node, None)?;
        node.default_acl.store(0, Relaxed);
        self.with_top(node, |branch, at| branch.remove_xattr(at, name))
    }

    /// Returns the disk usage of the topmost branch. With the `sum` option, returns the total for
    /// all distinct file systems.
    pub fn space(&self) -> Result<Space> {
        let members = self.members();
        if !self.settings().sum {
            return members.first().ok_or(Errno::EIO)?.branch.space();
        }
        let mut by_device = BTreeMap::new();
        for branch in members.iter().map(|member| &member.branch) {
            by_device.insert(branch.stat(At::Dir(&branch.root()))?.key.dev, branch.space()?);
        }
        Ok(total(&by_device.into_values().collect::<Vec<_>>()))
    }

    /// Gives a new object the caller's owner and group if it does not have them yet.
    pub(super) fn own(
        &self,
        branch: &B,
        dir: &B::Dir,
        name: &OsStr,
        caller: &Caller,
        stat: Stat,
        mode: u32,
    ) -> Result<Stat> {
        let inherits = || branch.stat(At::Dir(dir)).is_ok_and(|d| d.mode & 0o2000 != 0);
        let uid = (stat.uid != caller.uid).then_some(caller.uid);
        let gid = (stat.gid != caller.gid && !inherits()).then_some(caller.gid);
        if uid.is_none() && gid.is_none() {
            return Ok(stat);
        }
        branch.change(At::Name(dir, name), &Change { uid, gid, ..Change::default() })?;
        if mode & 0o6000 != 0 && stat.kind != Kind::Symlink {
            branch.change(
                At::Name(dir, name),
                &Change { mode: Some(stat.mode), ..Change::default() },
            )?;
        }
        branch.stat(At::Name(dir, name))
    }

    /// Returns the mode for a new object. The umask applies unless the directory has a default ACL.
    pub(super) fn masked(&self, parent: &Node<B>, at: &BranchDir<B>, mode: u32, umask: u32) -> u32 {
        if umask & mode == 0 || self.has_default_acl(parent, at) { mode } else { mode & !umask }
    }

    fn has_default_acl(&self, parent: &Node<B>, at: &BranchDir<B>) -> bool {
        let known = parent.default_acl.load(Relaxed);
        if known > 0 {
            return known == 2;
        }
        let has = at
            .member
            .branch
            .xattr(At::Dir(&at.dir), OsStr::new("system.posix_acl_default"))
            .is_ok();
        if self.settings().udba != Udba::Reval {
            parent.default_acl.store(1 + u8::from(has), Relaxed);
        }
        has
    }
}

/// Adds up the disk usage of several file systems, in units of the smallest block size.
fn total(spaces: &[Space]) -> Space {
    let bsize = spaces.iter().map(|space| space.bsize.max(1)).min().unwrap_or(4096);
    let sum = |field: &dyn Fn(&Space) -> u64| spaces.iter().map(field).fold(0, u64::saturating_add);
    let blocks = |field: fn(&Space) -> u64| sum(&|s| field(s).saturating_mul(s.bsize / bsize));
    Space {
        bsize,
        blocks: blocks(|space| space.blocks),
        bfree: blocks(|space| space.bfree),
        bavail: blocks(|space| space.bavail),
        files: sum(&|space| space.files),
        ffree: sum(&|space| space.ffree),
        read_only: spaces.iter().all(|space| space.read_only),
    }
}

/// Returns the attributes of a directory's top copy, with the link counts of all copies added up.
fn dir_attributes<B: Branch>(node: &Node<B>) -> Result<Stat> {
    let state = node.state.read();
    let removed = state.names.is_empty() && node.ino != super::ROOT;
    let places = state.places.clone();
    drop(state);
    let (first, rest) = places.split_first().ok_or(Errno::ESTALE)?;
    let mut stat = first.member.branch.stat(At::Dir(&first.dir))?;
    if removed {
        return Ok(Stat { nlink: 0, ..stat });
    }
    for place in rest {
        let more = place.member.branch.stat(At::Dir(&place.dir)).map_or(0, |s| s.nlink);
        stat.nlink = more_links(stat.nlink, more);
    }
    Ok(stat)
}

/// Returns the sum of a merged directory's link count and the link count of one more lower copy.
/// The links from `.` and from the directory's own name are counted only once.
pub(super) fn more_links(links: u32, more: u32) -> u32 {
    links.saturating_add(more.saturating_sub(2))
}
