//! Adding and removing branches and changing their permissions, at mount and at remount.
//!
//! A mount applies the settings first and the branches second. A remount applies options from left
//! to right, and if one fails, the earlier ones stay in effect, as in AUFS. After each change, all
//! directories that the kernel references are merged again from the top down.
//!
//! The errno values are those of AUFS: `EINVAL` for an unsuitable directory, `EDOM` for an index
//! out of range, `ENOSPC` for too many branches, and `EBUSY` for a branch in use.

use std::ffi::OsStr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering::Relaxed};

use super::branch::{At, Branch, Errno, Kind, Result};
use super::inode::{BranchDir, Member, Node, ROOT, State};
use super::lookup::find;
use super::options::{Access, BranchSpec, Opt, Permission};
use super::policy::{CopyUp, Create};
use super::{BranchInfo, Settings, Union, UnionEvent, reserved_names};
use crate::i18n::Message;

/// The most branches a union can have.
pub const MAX_BRANCHES: usize = 127;

/// A directory that has been opened for use as a branch.
pub struct Candidate<B> {
    pub branch: B,
    pub path: String,
}

/// Why a mount or remount was refused: an errno and a message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{why}")]
pub struct Refused {
    /// The error that mount(2) would give.
    pub errno: Errno,
    /// The translated message.
    pub why: String,
}

impl Refused {
    pub fn new(errno: Errno, why: impl Into<String>) -> Self {
        Self { errno, why: why.into() }
    }

    /// Creates a refusal with a message in the user's language.
    pub(crate) fn because(errno: Errno, message: Message) -> Self {
        Self::new(errno, message.to_string())
    }

    /// Creates a refusal whose message has the argument `path`.
    pub(crate) fn about(errno: Errno, id: &str, path: impl std::fmt::Display) -> Self {
        Self::because(errno, Message::new(id).with("path", path))
    }

    /// Creates a refusal with the errno of an I/O error.
    pub fn of(error: &std::io::Error, why: impl Into<String>) -> Self {
        Self::new(Errno::from_raw(error.raw_os_error().unwrap_or(libc::EIO)), why)
    }
}

/// The result of a change to the branches.
type Outcome<T = ()> = std::result::Result<T, Refused>;

/// Opens a path as a branch, or refuses it.
pub type Opener<'a, B> = dyn Fn(&str) -> Outcome<Candidate<B>> + 'a;

impl<B: Branch> Union<B> {
    /// Applies the options of a mount.
    pub fn mount(&self, options: &[Opt], open: &Opener<'_, B>) -> Outcome {
        let (branches, flags): (Vec<&Opt>, Vec<&Opt>) =
            options.iter().partition(|o| is_about_branches(o));
        flags.into_iter().for_each(|opt| self.set(opt));
        for opt in branches {
            self.apply(opt, open, true)?;
        }
        if self.members().is_empty() {
            return Err(Refused::because(Errno::EINVAL, Message::new("union-no-branch")));
        }
        Ok(())
    }

    /// Applies one option. At mount time (`fresh` is true), it is an error to add a directory that
    /// is already a branch, or to remove one that is not. At remount, both requests are ignored.
    pub fn apply(&self, opt: &Opt, open: &Opener<'_, B>, fresh: bool) -> Outcome {
        // Cached data may be invalid for the new branches.
        self.changed_directly();
        match opt {
            Opt::Branches(list) => {
                let mut at = if fresh { self.members().len() } else { 0 };
                for spec in list {
                    at += usize::from(self.add(at, spec, open, fresh)?);
                }
                Ok(())
            }
            Opt::Add(index, spec) => {
                let count = self.members().len();
                let index = usize::try_from(*index).ok().filter(|i| *i <= count);
                let index = index.ok_or_else(|| {
                    Refused::because(
                        Errno::EDOM,
                        Message::new("union-bad-index").with("last", count),
                    )
                })?;
                self.add(index, spec, open, fresh).map(drop)
            }
            Opt::Append(spec) => self.add(self.members().len(), spec, open, fresh).map(drop),
            Opt::Prepend(spec) => self.add(0, spec, open, fresh).map(drop),
            Opt::Del(path) => self.delete(path, open, fresh),
            Opt::Mod(path, permission) => self.modify(path, *permission, open, fresh),
            other => {
                if *other == Opt::Plink(false) {
                    self.flush_plinks();
                }
                self.set(other);
                Ok(())
            }
        }
    }

    /// Sets an option that is not about branches.
    fn set(&self, opt: &Opt) {
        let mut shape = self.shape.write();
        let s = &mut shape.settings;
        match opt {
            Opt::Create(policy) => s.create = *policy,
            Opt::Udba(udba) => s.udba = *udba,
            Opt::ReadOnly(on) => s.read_only = *on,
            Opt::CopyUp(policy) => s.copy_up = *policy,
            Opt::Sum(on) => s.sum = *on,
            Opt::AlwaysOpaque(on) => s.always_opaque = *on,
            Opt::Plink(on) => s.no_plink = !on,
            Opt::ShowWhiteouts(on) => s.show_whiteouts = *on,
            _ => {}
        }
    }

    /// Adds a branch. Returns false if it was already a branch.
    fn add(
        &self,
        index: usize,
        spec: &BranchSpec,
        open: &Opener<'_, B>,
        fresh: bool,
    ) -> Outcome<bool> {
        let candidate = open(&spec.path)?;
        let _change = self.changing();
        let members = self.members();
        if let Some(clash) = self.clash(&candidate, &members) {
            let same = clash.path == candidate.path;
            if same && !fresh {
                return Ok(false);
            }
            return Err(match same {
                true => Refused::about(Errno::EINVAL, "union-duplicate-branch", &clash.path),
                false => overlap(&candidate.path, &clash.path),
            });
        }
        if members.len() >= MAX_BRANCHES {
            let why = Message::new("union-too-many-branches").with("limit", MAX_BRANCHES);
            return Err(Refused::because(Errno::ENOSPC, why));
        }
        let read_only = self.settings().read_only;
        let default =
            || Permission::plain(if index == 0 && !read_only { Access::Rw } else { Access::Ro });
        let permission = spec.permission.unwrap_or_else(default);
        let space = candidate.branch.space().unwrap_or_default();
        if permission.access == Access::Rw && space.read_only {
            return Err(Refused::about(Errno::EINVAL, "union-read-only-fs", &candidate.path));
        }
        mask_nested(&candidate, permission, &members)?;
        let mut shape = self.shape.write();
        let member = Arc::new(Member {
            id: shape.next_id,
            path: candidate.path,
            branch: candidate.branch,
            index: AtomicUsize::new(index),
            permission: AtomicU32::new(permission.pack()),
            fs_read_only: space.read_only,
        });
        make_base(&member)?;
        shape.next_id += 1;
        shape.members.insert(index, member);
        renumber(&shape.members);
        drop(shape);
        self.merge_again();
        Ok(true)
    }

    /// Returns an existing branch that is the candidate's directory, or an ancestor or descendant
    /// of that directory. The branch `/` contains every other branch, but that overlap is allowed
    /// and is handled by [`mask_nested`].
    fn clash<'m>(
        &self,
        candidate: &Candidate<B>,
        members: &'m [Arc<Member<B>>],
    ) -> Option<&'m Arc<Member<B>>> {
        let root = candidate.branch.root();
        let key = candidate.branch.stat(At::Dir(&root)).ok().map(|s| s.key);
        let nested = |a: &str, b: &str| {
            a == b || a != "/" && b.strip_prefix(a).is_some_and(|rest| rest.starts_with('/'))
        };
        members.iter().find(|m| {
            nested(&m.path, &candidate.path)
                || nested(&candidate.path, &m.path)
                || m.branch.stat(At::Dir(&m.branch.root())).ok().map(|s| s.key) == key
        })
    }

    /// Finds a branch by its recorded path, or else by the directory that `path` resolves to.
    pub fn member_at(&self, path: &str, open: &Opener<'_, B>) -> Outcome<Arc<Member<B>>> {
        let members = self.members();
        let plain = path.trim_end_matches('/');
        if let Some(member) = members.iter().find(|m| m.path == plain) {
            return Ok(member.clone());
        }
        let candidate = open(path)?;
        let found = members.iter().find(|m| m.path == candidate.path).cloned();
        found.ok_or_else(|| Refused::about(Errno::ENOENT, "union-not-a-branch", path))
    }

    fn delete(&self, path: &str, open: &Opener<'_, B>, fresh: bool) -> Outcome {
        let member = match self.member_at(path, open) {
            Err(e) if e.errno == Errno::ENOENT && !fresh => return Ok(()),
            member => member?,
        };
        let _change = self.changing();
        if self.members().len() == 1 {
            return Err(Refused::about(Errno::EBUSY, "union-last-branch", &member.path));
        }
        if let Some(user) = self.users(&member).first() {
            let why = Message::new("union-branch-busy").with("path", &member.path);
            return Err(Refused::because(Errno::EBUSY, why.with("user", shown(user))));
        }
        let mut shape = self.shape.write();
        shape.members.retain(|m| m.id != member.id);
        renumber(&shape.members);
        drop(shape);
        self.plinks.write().retain(|_, p| p.member.id != member.id);
        self.merge_again();
        Ok(())
    }

    /// Returns the referenced objects that exist only on this branch and so prevent its removal.
    pub fn users(&self, member: &Member<B>) -> Vec<Arc<Node<B>>> {
        let only_there = |node: &Arc<Node<B>>| {
            let state = node.state.read();
            match node.kind {
                Kind::Dir => {
                    node.ino != ROOT && state.places.iter().all(|p| p.member.id == member.id)
                }
                _ => state.top.id == member.id,
            }
        };
        self.nodes().into_iter().filter(only_there).collect()
    }

    fn modify(
        &self,
        path: &str,
        permission: Permission,
        open: &Opener<'_, B>,
        fresh: bool,
    ) -> Outcome {
        let member = match self.member_at(path, open) {
            Err(e) if e.errno == Errno::ENOENT && !fresh => return Ok(()),
            member => member?,
        };
        let _change = self.changing();
        let before = member.permission();
        if permission.access == Access::Rw && member.fs_read_only {
            return Err(Refused::about(Errno::EINVAL, "union-read-only-fs", &member.path));
        }
        if permission.access == Access::Rw && member.path == "/" && self.members().len() > 1 {
            return Err(writable_root());
        }
        member.permission.store(permission.pack(), Relaxed);
        if before.access != Access::Rw
            && let Err(e) = make_base(&member)
        {
            member.permission.store(before.pack(), Relaxed);
            return Err(e);
        }
        if before.access == Access::Rw && permission.access != Access::Rw {
            self.close_writers(&member);
            remove_base(&member);
        }
        self.merge_again();
        Ok(())
    }

    /// Closes the files on a branch that is no longer writable, so that the next write copies up.
    fn close_writers(&self, member: &Member<B>) {
        for node in self.nodes() {
            let mut state = node.state.write();
            if state.top.id == member.id && !state.names.is_empty() {
                state.file = None;
            }
        }
    }

    /// Merges every referenced directory again, parents before children.
    fn merge_again(&self) {
        let members = self.members();
        let root_places: Vec<BranchDir<B>> = members
            .iter()
            .filter_map(|m| {
                let dir = m.branch.root();
                let key = m.branch.stat(At::Dir(&dir)).ok()?.key;
                Some(BranchDir { member: m.clone(), dir, key })
            })
            .collect();
        let Some(first) = root_places.first().cloned() else { return };
        let keys: Vec<_> = root_places.iter().map(|p| p.key).collect();
        let mut table = self.table.lock();
        let root = table.get(ROOT).unwrap_or_else(|| Arc::new(root_node(&first)));
        table.insert(&root, []);
        keys.iter().for_each(|key| table.tie(&root, *key));
        drop(table);
        {
            let mut state = root.state.write();
            (state.top, state.key, state.places) = (first.member, first.key, root_places.into());
        }
        let mut dirs: Vec<_> =
            self.nodes().into_iter().filter(|n| n.kind == Kind::Dir && n.ino != ROOT).collect();
        dirs.sort_by_cached_key(|n| depth(n));
        dirs.iter().for_each(|dir| self.merge_dir(dir, &members));
    }

    fn merge_dir(&self, node: &Arc<Node<B>>, members: &[Arc<Member<B>>]) {
        node.listing.lock().take();
        let Some((parent, name)) = node.name() else { return };
        match find(&parent.places(), 0, &name) {
            Ok(Some(found)) if found.stat.kind == Kind::Dir => {
                if let Ok((same, _)) = self.adopt(&parent, &name, found) {
                    self.forget(same.ino, 1);
                }
            }
            _ => {
                let mut state = node.state.write();
                let lives = |p: &&BranchDir<B>| members.iter().any(|m| m.id == p.member.id);
                state.places = state.places.iter().filter(lives).cloned().collect();
            }
        }
    }

    /// Returns the branches in the form that listings show.
    pub fn branch_infos(&self) -> Vec<BranchInfo> {
        let info = |m: &Arc<Member<B>>| {
            let free = m.branch.space().unwrap_or_default().free_bytes();
            BranchInfo { path: m.path.clone(), permission: m.permission().to_string(), free }
        };
        self.members().iter().map(info).collect()
    }

    /// Reports the branches and options as they are now.
    pub fn tell_branches(&self, because: &str) {
        self.emit(|| UnionEvent::Branches {
            at: self.at.clone(),
            branches: self.branch_infos(),
            options: option_words(&self.settings()),
            because: because.to_owned(),
        });
    }
}

/// Allows `/` to be a read-only branch even though it contains the other branches. To do so, it
/// makes the other branches' directories appear empty in `/`. Otherwise their files would appear in
/// the union under two paths.
fn mask_nested<B: Branch>(
    new: &Candidate<B>,
    permission: Permission,
    members: &[Arc<Member<B>>],
) -> Outcome {
    for member in members {
        let (root, access, inner) = match (&new.path[..], &member.path[..]) {
            ("/", inner) => (&new.branch, permission.access, inner),
            (inner, "/") => (&member.branch, member.permission().access, inner),
            _ => continue,
        };
        if access == Access::Rw {
            return Err(writable_root());
        }
        root.mask(inner).map_err(|_| overlap(inner, "/"))?;
    }
    Ok(())
}

fn overlap(path: &str, other: &str) -> Refused {
    let message = Message::new("union-overlap").with("path", path).with("other", other);
    Refused::because(Errno::EINVAL, message)
}

fn writable_root() -> Refused {
    Refused::because(Errno::EINVAL, Message::new("union-writable-root"))
}

fn is_about_branches(opt: &Opt) -> bool {
    matches!(
        opt,
        Opt::Branches(_)
            | Opt::Add(..)
            | Opt::Append(_)
            | Opt::Prepend(_)
            | Opt::Del(_)
            | Opt::Mod(..)
    )
}

fn renumber<B: Branch>(members: &[Arc<Member<B>>]) {
    members.iter().enumerate().for_each(|(index, m)| m.index.store(index, Relaxed));
}

fn depth<B: Branch>(node: &Arc<Node<B>>) -> usize {
    std::iter::successors(node.name(), |(parent, _)| parent.name()).count()
}

fn shown<B: Branch>(node: &Node<B>) -> String {
    let path = node.path();
    if path.is_empty() { Message::new("union-deleted-file").to_string() } else { path }
}

fn root_node<B: Branch>(first: &BranchDir<B>) -> Node<B> {
    let state = State {
        names: Vec::new(),
        top: first.member.clone(),
        key: first.key,
        places: Arc::from([]),
        floor: None,
        file: None,
        anchor: None,
        last: None,
    };
    let root = Node::new(ROOT, Kind::Dir, state);
    root.lookups.store(1, Relaxed);
    root
}

/// Creates the bookkeeping files of a writable branch.
fn make_base<B: Branch>(member: &Member<B>) -> Outcome {
    if !member.writable() {
        return Ok(());
    }
    let (branch, root) = (&member.branch, member.branch.root());
    let exists = |done: Result<()>| match done {
        Err(Errno::EEXIST) => Ok(()),
        done => done,
    };
    let made = exists(branch.mknod(&root, OsStr::new(reserved_names::BASE), Kind::File, 0o444, 0))
        .and_then(|()| exists(branch.mkdir(&root, OsStr::new(reserved_names::PLINK), 0o700)))
        .and_then(|()| exists(branch.mkdir(&root, OsStr::new(reserved_names::ORPHAN), 0o700)));
    let why = Message::new("union-not-writable").with("path", &member.path);
    made.map_err(|e| Refused::because(Errno::EINVAL, why.with("why", e.desc())))
}

fn remove_base<B: Branch>(member: &Member<B>) {
    let (branch, root) = (&member.branch, member.branch.root());
    let _ = branch.unlink(&root, OsStr::new(reserved_names::BASE));
    let _ = branch.rmdir(&root, OsStr::new(reserved_names::PLINK));
    let _ = branch.rmdir(&root, OsStr::new(reserved_names::ORPHAN));
}

/// Formats a create policy as the value of `create=`.
pub fn create_words(policy: Create) -> String {
    match policy {
        Create::TopDownParent => "tdp".to_owned(),
        Create::RoundRobin => "rr".to_owned(),
        Create::MostFree { secs } => format!("mfs:{secs}"),
        Create::TopDownMostFree { low, secs } => format!("tdmfs:{low}:{secs}"),
        Create::MostFreeRoundRobin { low, secs } => format!("mfsrr:{low}:{secs}"),
        Create::ParentMostFree { secs } => format!("pmfs:{secs}"),
        Create::ParentMostFreeRoundRobin { low, secs } => format!("pmfsrr:{low}:{secs}"),
    }
}

/// Formats `udba` and the options that differ from their defaults, as AUFS does in `/proc/mounts`.
pub fn option_words(s: &Settings) -> String {
    let mut words = vec![format!("udba={:?}", s.udba).to_lowercase()];
    if s.create != Create::default() {
        words.push(format!("create={}", create_words(s.create)));
    }
    let flags = [
        (s.copy_up == CopyUp::BottomUpParent, "cpup=bup"),
        (s.copy_up == CopyUp::BottomUp, "cpup=bu"),
        (s.show_whiteouts, "shwh"),
        (s.no_plink, "noplink"),
        (s.always_opaque, "diropq=a"),
        (s.sum, "sum"),
        (s.read_only, "ro"),
    ];
    words.extend(flags.into_iter().filter(|(on, _)| *on).map(|(_, word)| word.to_owned()));
    words.join(",")
}
