//! Invalidates the kernel's caches from a separate thread. A page that is being filled stays locked
//! until we reply, so the threads that serve requests must not wait for an invalidation.
//!
//! **New files with `direct_create`** are written with `FOPEN_DIRECT_IO`. This saves one copy of
//! the data, and avoids the `security.capability` request before the first write. Other readers and
//! mappings still use the page cache. If the kernel may have cached pages of such a file
//! ([`Node::paged`]), a write is answered only after the changed pages have been invalidated.
//!
//! **Opens.** The reply to the first `open` informs the kernel that it need not send opens to the
//! daemon. Until then, the kernel sends a request for every close. The mounting process therefore
//! opens a fake file ([`learn`]), which [`super::fs`] serves for this purpose.
//!
//! **Listings.** A read invalidates the cached access time, so the next `stat` of that object sends
//! a request to the daemon. When this has happened to many entries of a directory, the daemon
//! invalidates the directory's cached listing. The next reader then gets a few hundred entries with
//! their attributes per request. The daemon also invalidates the listing when the kernel looks up
//! many listed names one by one.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::sync::mpsc::{Receiver, Sender, channel};

use fuser::{FileHandle, FopenFlags, LockOwner, ReplyWrite};

use super::disk_branch::RealBranch;
use crate::fuse::Kernel;
use crate::union::Node;

/// The handle of a file that bypasses the page cache. Cached files have handle 0.
pub const DIRECT: FileHandle = FileHandle(1);

/// The fake file that [`learn`] opens. Its name is reserved, so it cannot clash with a real one.
pub const PROBE: &str = ".wh..wh.open";
/// The fake file's inode number, which no node has.
pub const PROBE_INO: u64 = u64::MAX - 1;

/// Opens the fake file, so that the kernel learns that opens need no request. An error is harmless:
/// it only means that opens do need a request.
pub fn learn(target: &Path) {
    let _ = std::fs::File::open(target.join(PROBE));
}

/// A directory's cached listing is invalidated after this many requests for its individual entries.
const SINGLY: u32 = 16;

enum Job {
    Refresh(u64),
    Expire(u64, OsString),
    Pages { ino: u64, offset: u64, length: u32, reply: ReplyWrite },
}

/// The queue to the invalidating thread, which exits when the last clone is dropped.
#[derive(Clone)]
pub struct Corrections {
    jobs: Sender<Job>,
}

impl Corrections {
    /// Starts the thread.
    pub fn start(kernel: Arc<Kernel>) -> Self {
        let (jobs, todo) = channel();
        let _ =
            std::thread::Builder::new().name("cached".into()).spawn(move || serve(&todo, &kernel));
        Self { jobs }
    }

    /// Records that the kernel has requested, or will request, a single entry of this directory
    /// instead of reading the listing.
    pub fn singly(&self, dir: &Node<RealBranch>) {
        let listed = || dir.listing.lock().is_some();
        if dir.singly.fetch_add(1, Relaxed) + 1 == SINGLY && listed() {
            let _ = self.jobs.send(Job::Refresh(dir.ino));
        }
    }

    /// Calls [`Corrections::singly`] for an object's parent directory.
    pub fn singly_around(&self, node: &Node<RealBranch>) {
        if let Some((dir, _)) = node.state.read().names.first() {
            self.singly(dir);
        }
    }

    /// Invalidates an object's attributes and content.
    pub(super) fn refresh(&self, ino: u64) {
        let _ = self.jobs.send(Job::Refresh(ino));
    }

    /// Expires a name.
    pub(super) fn expire(&self, parent: u64, name: &OsStr) {
        let _ = self.jobs.send(Job::Expire(parent, name.to_owned()));
    }

    /// Replies to a write, after invalidating cached pages if the write bypassed them.
    pub fn written(
        &self,
        node: &Node<RealBranch>,
        handle: FileHandle,
        offset: u64,
        size: usize,
        reply: ReplyWrite,
    ) {
        let length = size as u32;
        if handle != DIRECT || !node.paged.load(SeqCst) {
            return reply.written(length);
        }
        let _ = self.jobs.send(Job::Pages { ino: node.ino, offset, length, reply });
    }
}

/// Records that the kernel will cache pages of the file, unless the request is direct I/O. Call
/// this function before reading or writing. A read is direct I/O only if its request includes a
/// lock owner.
pub fn note_pages(
    node: &Node<RealBranch>,
    handle: FileHandle,
    direct_read: Option<LockOwner>,
    write: bool,
) {
    let direct = handle == DIRECT && (write || direct_read.is_some());
    if !direct && !node.paged.load(Relaxed) {
        node.paged.store(true, SeqCst);
    }
}

/// Records that a directory is being read from the start.
pub fn listed(dir: &Node<RealBranch>) {
    dir.singly.store(0, Relaxed);
}

/// Returns the handle and open flags for a newly created file.
pub fn made(direct: bool) -> (FileHandle, FopenFlags) {
    let flags = FopenFlags::FOPEN_KEEP_CACHE | FopenFlags::FOPEN_NOFLUSH;
    if direct { (DIRECT, flags | FopenFlags::FOPEN_DIRECT_IO) } else { (FileHandle(0), flags) }
}

fn serve(todo: &Receiver<Job>, kernel: &Kernel) {
    for job in todo {
        match job {
            Job::Refresh(ino) => kernel.refresh(ino),
            Job::Expire(parent, name) => kernel.expire(parent, &name),
            Job::Pages { ino, offset, length, reply } => {
                kernel.drop_pages(ino, offset, u64::from(length));
                reply.written(length);
            }
        }
    }
}
