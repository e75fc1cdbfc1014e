//! The cache of open branch files.
//!
//! The kernel does not report opens and closes, so a file is opened at its first read or write and
//! stays open for later ones. The file is opened read-only until the first write, because a file
//! that is open for writing cannot be executed from its branch. For the same reason, a written file
//! is closed once it is idle ([`Union::rest`]).
//!
//! At most [`OPEN_FILES`] files stay open, and the least recently opened is closed first. A file
//! that has lost its last name stays open until the kernel forgets it, because it cannot be
//! reopened.

use std::ffi::OsStr;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::Union;
use super::branch::{Branch, Key, Result};
use super::inode::{Node, Opened};
use super::lookup::Found;

/// The maximum number of open branch files that still have a name.
pub const OPEN_FILES: usize = 256;

impl<B: Branch> Union<B> {
    /// Returns the open branch file. If `write` is true, the file is copied up if necessary and
    /// opened for writing.
    pub fn opened(&self, node: &Arc<Node<B>>, write: bool) -> Result<Arc<B::File>> {
        if write {
            self.make_writable(node, None)?;
            node.wrote.store(true, Relaxed);
        }
        let (top, key, held) = {
            let state = node.state.read();
            match &state.file {
                Some(opened) if opened.writable || !write => return Ok(opened.file.clone()),
                held => (state.top.clone(), state.key, held.clone()),
            }
        };
        let file = match (self.locate(node), held) {
            (Ok(at), _) => top.branch.open(&at.dir, &at.name, write)?,
            (Err(_), Some(held)) => B::reopen(&held.file)?,
            (Err(e), None) => return Err(e),
        };
        let opened = Opened { file: Arc::new(file), writable: write };
        self.keep(node, key, &opened);
        Ok(opened.file)
    }

    /// Opens a file for reading unless it is open already. The file is opened at the location that
    /// the caller has just looked up, unless it is a pseudo-link whose copy is elsewhere.
    pub(super) fn hold_open(
        &self,
        node: &Arc<Node<B>>,
        found: &Found<B>,
        dir: &B::Dir,
        name: &OsStr,
    ) -> Result<()> {
        let (open, here) = {
            let state = node.state.read();
            (state.file.is_some(), state.key == found.stat.key && state.top.id == found.top.id)
        };
        if open {
            return Ok(());
        }
        if !here {
            return self.opened(node, false).map(drop);
        }
        let file = Arc::new(found.top.branch.open(dir, name, false)?);
        self.keep(node, found.stat.key, &Opened { file, writable: false });
        Ok(())
    }

    fn keep(&self, node: &Arc<Node<B>>, key: Key, opened: &Opened<B>) {
        let mut state = node.state.write();
        if state.key == key {
            state.file = Some(opened.clone());
        }
        drop(state);
        self.remember_open(node, opened.writable);
    }

    /// Keeps a newly created file open.
    pub(super) fn keep_open(&self, node: &Arc<Node<B>>, file: B::File) {
        node.wrote.store(true, Relaxed);
        node.state.write().file = Some(Opened { file: Arc::new(file), writable: true });
        self.remember_open(node, true);
    }

    fn remember_open(&self, node: &Arc<Node<B>>, write: bool) {
        let mut recent = self.recent.lock();
        recent.push_back(Arc::downgrade(node));
        let oldest = if recent.len() > OPEN_FILES { recent.pop_front() } else { None };
        drop(recent);
        if write {
            self.host.writing();
        }
        if let Some(node) = oldest.and_then(|n| n.upgrade()) {
            close(&node, |_| true);
        }
    }

    /// Closes the writable files that have not been written since the last call. Returns true if
    /// any are still being written.
    pub fn rest(&self) -> bool {
        let nodes: Vec<_> = self.recent.lock().iter().filter_map(|node| node.upgrade()).collect();
        let mut left = false;
        for node in nodes {
            let wrote = node.wrote.swap(false, Relaxed);
            if !wrote {
                close(&node, |opened| opened.writable);
            }
            left |= wrote;
        }
        left
    }
}

/// Closes a node's file if the node still has a name and the `which` predicate returns true for the
/// file.
fn close<B: Branch>(node: &Node<B>, which: impl Fn(&Opened<B>) -> bool) {
    let closed = {
        let mut state = node.state.write();
        let named = !state.names.is_empty();
        if named && state.file.as_ref().is_some_and(which) { state.file.take() } else { None }
    };
    drop(closed);
}
