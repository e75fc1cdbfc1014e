//! Name lookup: which branch serves a name, and which directories are merged.
//!
//! The parent's branch directories are searched from the top down, and the first entry found
//! determines the type:
//!
//! * A non-directory ends the search.
//! * A directory is merged with lower directories of the same name. A lower entry of another type
//!   is skipped and the search continues, whereas overlayfs would stop there.
//! * A whiteout or an opaque marker excludes all lower branches from the search, if its own branch
//!   honours whiteouts.
//!
//! If a branch has both a name and its whiteout, the name is visible and hides lower branches, as
//! in an OCI layer. AUFS reports an I/O error instead.

use std::ffi::{OsStr, OsString};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::branch::{At, Branch, Errno, Key, Kind, Result, Stat};
use super::file::more_links;
use super::inode::{BranchDir, BranchDirs, Last, Member, Node, ROOT, State};
use super::merged_listing::{Item, Listing};
use super::{Union, reserved_names};

/// The result of a lookup.
pub struct Found<B: Branch> {
    pub top: Arc<Member<B>>,
    /// The index of the top copy in the parent's list of places (branch directories).
    pub depth: usize,
    /// Attributes of the top copy; for a directory the link counts of all copies are added up.
    pub stat: Stat,
    /// A directory's copies, topmost first.
    pub places: Vec<BranchDir<B>>,
    /// The branch where a whiteout or an opaque marker ended the search.
    pub floor: Option<Arc<Member<B>>>,
}

/// The location of a pseudo-link's top copy.
pub(super) type Anchor<B> = Option<(<B as Branch>::Dir, OsString)>;

/// Returns true if a branch directory has a whiteout for `name` and its branch honours whiteouts.
pub(super) fn whited_out<B: Branch>(place: &BranchDir<B>, name: &OsStr) -> Result<bool> {
    if !place.member.honours_whiteouts() {
        return Ok(false);
    }
    exists_as_file(place, &reserved_names::whiteout(name))
}

fn exists_as_file<B: Branch>(place: &BranchDir<B>, name: &OsStr) -> Result<bool> {
    match place.member.branch.stat(At::Name(&place.dir, name)) {
        Ok(stat) if stat.kind == Kind::File => Ok(true),
        Ok(_) => Err(Errno::EIO),
        Err(Errno::ENOENT | Errno::ENOTDIR | Errno::ESTALE | Errno::ENAMETOOLONG) => Ok(false),
        Err(e) => Err(e),
    }
}

/// Whether a directory is marked opaque.
pub(super) fn is_opaque<B: Branch>(place: &BranchDir<B>) -> Result<bool> {
    if !place.member.honours_whiteouts() {
        return Ok(false);
    }
    exists_as_file(place, OsStr::new(reserved_names::OPAQUE))
}

/// Looks up `name` in a directory's places, starting at index `from`.
pub(super) fn find<B: Branch>(
    places: &[BranchDir<B>],
    from: usize,
    name: &OsStr,
) -> Result<Option<Found<B>>> {
    let mut found: Option<Found<B>> = None;
    for (depth, place) in places.iter().enumerate().skip(from) {
        let last = depth + 1 == places.len();
        let mut opaque = false;
        match place.member.branch.stat(At::Name(&place.dir, name)) {
            Ok(stat) if stat.kind == Kind::Dir => {
                let Some(copy) = hold(place, name, stat)? else { continue };
                opaque = !last && is_opaque(&copy)?;
                match &mut found {
                    Some(found) => {
                        found.stat.nlink = more_links(found.stat.nlink, stat.nlink);
                        found.places.push(copy);
                    }
                    None => {
                        let top = place.member.clone();
                        found = Some(Found { top, depth, stat, places: vec![copy], floor: None });
                    }
                }
            }
            Ok(stat) if found.is_none() => {
                let top = place.member.clone();
                return Ok(Some(Found { top, depth, stat, places: Vec::new(), floor: None }));
            }
            Ok(_) | Err(Errno::ENOENT | Errno::ESTALE) => {}
            Err(e) => return Err(e),
        }
        if opaque || (!last && whited_out(place, name)?) {
            if let Some(found) = &mut found {
                found.floor = Some(place.member.clone());
            }
            break;
        }
    }
    Ok(found)
}

/// Returns a handle for a directory that was just seen, or `None` if it has disappeared.
fn hold<B: Branch>(place: &BranchDir<B>, name: &OsStr, stat: Stat) -> Result<Option<BranchDir<B>>> {
    match place.member.branch.known_dir(&place.dir, name, stat.key) {
        Ok(dir) => Ok(Some(BranchDir { member: place.member.clone(), dir, key: stat.key })),
        Err(Errno::ENOENT | Errno::ENOTDIR | Errno::ESTALE) => Ok(None),
        Err(e) => Err(e),
    }
}

impl<B: Branch> Union<B> {
    /// Returns the node with this inode number.
    ///
    /// # Errors
    /// `ESTALE` if the node is not referenced.
    pub fn node(&self, ino: u64) -> Result<Arc<Node<B>>> {
        self.table.lock().get(ino).ok_or(Errno::ESTALE)
    }

    /// Looks up a name. Returns its node, with one more reference, and its attributes.
    ///
    /// # Errors
    /// `ENOENT`, `EPERM` for a reserved name, `ENAMETOOLONG`, or an error from a branch.
    pub fn lookup(&self, parent: &Arc<Node<B>>, name: &OsStr) -> Result<(Arc<Node<B>>, Stat)> {
        if !(reserved_names::is_reserved(name) && self.settings().show_whiteouts) {
            reserved_names::check(name)?;
        }
        let found = find(&parent.places(), 0, name)?.ok_or(Errno::ENOENT)?;
        self.adopt(parent, name, found)
    }

    /// Looks up an entry of a listing. If nothing has changed since the listing was built, a
    /// non-directory needs only one `stat`, on the branch that the listing names. Otherwise this is
    /// a normal lookup. The `watched` argument is true if direct changes are reported to
    /// [`Union::changed_directly`]. In that case, cached attributes can replace even that `stat`.
    pub fn lookup_listed(
        &self,
        parent: &Arc<Node<B>>,
        listing: &Listing<B>,
        item: &Item,
        watched: bool,
    ) -> Result<(Arc<Node<B>>, Stat)> {
        let places = parent.places();
        let generation = self.generation.load(Relaxed);
        let known = listing.generation == generation && Arc::ptr_eq(&places, &listing.places);
        let name = listing.name(item);
        let place = places.get(item.place()).filter(|_| known && item.kind() != Some(Kind::Dir));
        let Some(place) = place else { return self.lookup(parent, name) };
        if watched && let Some(seen) = self.seen(parent, name, item, place, generation) {
            return Ok(seen);
        }
        let stat = place.member.branch.stat(At::Name(&place.dir, name))?;
        if stat.kind == Kind::Dir {
            return self.lookup(parent, name);
        }
        let found = Found {
            top: place.member.clone(),
            depth: item.place(),
            stat,
            places: vec![],
            floor: None,
        };
        let (node, shown) = self.adopt(parent, name, found)?;
        if watched && !place.member.writable() && shown.key == stat.key {
            node.state.write().last = Some(Last::Seen(generation, stat));
        }
        Ok((node, shown))
    }

    /// Returns the node of a listed file, with one more reference, if its cached attributes are
    /// valid.
    fn seen(
        &self,
        parent: &Node<B>,
        name: &OsStr,
        item: &Item,
        place: &BranchDir<B>,
        generation: u64,
    ) -> Option<(Arc<Node<B>>, Stat)> {
        let table = self.table.lock();
        let node = table.get(item.ino)?;
        let state = node.state.read();
        let Some(Last::Seen(at, stat)) = state.last else { return None };
        let here = || state.names.iter().any(|(p, n)| p.ino == parent.ino && n == name);
        let same = at == generation && state.key == stat.key && state.top.id == place.member.id;
        if !same || place.member.writable() || !here() {
            return None;
        }
        drop(state);
        node.lookups.fetch_add(1, Relaxed);
        Some((node, stat))
    }

    /// Invalidates cached names and attributes, because a branch may have been changed directly.
    pub fn changed_directly(&self) {
        self.generation.fetch_add(1, Relaxed);
    }

    /// Returns the node for a lookup result, with one more reference. If one of the result's copies
    /// already has a node, that node is reused. Otherwise a new node is created.
    pub(super) fn adopt(
        &self,
        parent: &Arc<Node<B>>,
        name: &OsStr,
        found: Found<B>,
    ) -> Result<(Arc<Node<B>>, Stat)> {
        let (mut found, anchor) = self.through_plink(found);
        if anchor.is_none() {
            self.adjust_links(&mut found.stat);
        }
        let splits = self.splits_on_copy_up(&found.top, &found.stat);
        let mut table = self.table.lock();
        let keys: Vec<_> = found.places.iter().map(|p| p.key).chain([found.stat.key]).collect();
        let known =
            keys.iter().find_map(|key| table.by_key(*key)).filter(|n| n.kind == found.stat.kind);
        if let Some(node) = known {
            node.lookups.fetch_add(1, Relaxed);
            let stale = refresh(&node, parent, name, &found);
            if splits {
                // A copy-up copies only the first name, so move the name that was just looked up to
                // the front.
                node.state.write().names.sort_by_key(|(p, n)| p.ino != parent.ino || n != name);
            }
            stale.iter().filter(|key| !keys.contains(key)).for_each(|key| table.untie(&node, *key));
            keys.iter().for_each(|key| table.tie(&node, *key));
            drop(table);
            if node.kind == Kind::Dir && stale.iter().ne(&keys) {
                self.host.regrouped(node.ino);
            }
            return Ok((node, found.stat));
        }
        let number = table.number(found.stat.key);
        let ino =
            if table.get(number).is_some() { table.exception(found.stat.key) } else { number };
        let node = Arc::new(new_node(ino, parent, name, &found, anchor));
        node.lookups.fetch_add(1, Relaxed);
        table.insert(&node, keys);
        drop(table);
        Ok((node, found.stat))
    }

    /// Returns true if a file is hard-linked and a copy-up would break its links, leaving the other
    /// names with the old file.
    pub(crate) fn splits_on_copy_up(&self, top: &Member<B>, stat: &Stat) -> bool {
        stat.nlink > 1 && stat.kind != Kind::Dir && !top.writable() && self.settings().no_plink
    }

    /// Returns the referenced node that has a copy with this key.
    pub fn node_of(&self, key: Key) -> Option<Arc<Node<B>>> {
        self.table.lock().by_key(key)
    }

    /// Drops `count` references to a node.
    pub fn forget(&self, ino: u64, count: u64) {
        let gone = self.table.lock().forget(ino, count);
        drop(gone);
    }

    /// The union's top directory.
    ///
    /// # Panics
    /// Before the first branch was added.
    pub fn root(&self) -> Arc<Node<B>> {
        self.table.lock().get(ROOT).expect("a union has a root from its first branch on")
    }

    /// Resolves a path from the root. Returns its node, with one more reference.
    pub fn walk(&self, path: &str) -> Result<Arc<Node<B>>> {
        let mut at = self.root();
        at.lookups.fetch_add(1, Relaxed);
        for name in path.split('/').filter(|n| !n.is_empty()) {
            let next = self.lookup(&at, OsStr::new(name));
            self.forget(at.ino, 1);
            at = next?.0;
        }
        Ok(at)
    }
}

/// Updates an existing node with a lookup result. Returns the node's previous keys.
fn refresh<B: Branch>(
    node: &Node<B>,
    parent: &Arc<Node<B>>,
    name: &OsStr,
    found: &Found<B>,
) -> Vec<Key> {
    let floor = found.floor.clone().or_else(|| floor_of(parent));
    let mut state = node.state.write();
    let named = state.names.iter().any(|(p, n)| p.ino == parent.ino && n == name);
    let before = state.places.iter().map(|p| p.key).chain([state.key]).collect();
    if node.kind == Kind::Dir {
        let same = state.places.len() == found.places.len()
            && state.places.iter().zip(&found.places).all(|(a, b)| a.key == b.key);
        if same {
            state.places.iter().for_each(|place| record_location(place, parent, name));
        } else {
            state.places = found.places.clone().into();
        }
        state.floor = floor;
        if !named {
            state.names.clear();
        }
    }
    if !named {
        state.names.push((parent.clone(), name.to_owned()));
    }
    if state.key != found.stat.key {
        (state.file, state.anchor) = (None, None);
    }
    (state.top, state.key) = (found.top.clone(), found.stat.key);
    before
}

/// Updates a directory's handle with the parent and name under which the directory was just found.
pub(super) fn record_location<B: Branch>(place: &BranchDir<B>, parent: &Node<B>, name: &OsStr) {
    if let Some(at) = parent.place_on(&place.member) {
        place.member.branch.moved(&place.dir, &at.dir, name);
    }
}

/// Returns the branch below which nothing in this directory is visible.
pub(super) fn floor_of<B: Branch>(parent: &Node<B>) -> Option<Arc<Member<B>>> {
    parent.state.read().floor.clone()
}

fn new_node<B: Branch>(
    ino: u64,
    parent: &Arc<Node<B>>,
    name: &OsStr,
    found: &Found<B>,
    anchor: Anchor<B>,
) -> Node<B> {
    let places: BranchDirs<B> = found.places.clone().into();
    let state = State {
        names: vec![(parent.clone(), name.to_owned())],
        top: found.top.clone(),
        key: found.stat.key,
        places,
        floor: found.floor.clone().or_else(|| floor_of(parent)),
        file: None,
        anchor,
        last: found.top.never_changes().then_some(Last::Seen(0, found.stat)),
    };
    Node::new(ino, found.stat.kind, state)
}
