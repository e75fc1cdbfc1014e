//! The `passthrough` option: the kernel reads and writes branch files without the daemon.
//!
//! This uses `FUSE_PASSTHROUGH` (Linux 6.9) and requires root privileges on the host. Reads and
//! writes are as fast as on the branch, but every open becomes a request, so passthrough is not the
//! default.
//!
//! **Which files.** Passthrough applies only to files that will not be copied up while they are
//! open: those on a writable branch, and all files of a union without a writable branch. Set-id
//! files and files on a branch with copy-on-open are excluded.
//!
//! **The kernel's rules.** All opens of an inode must share one backing file, and an inode cannot
//! have passthrough opens and cached opens at the same time. Opens are therefore counted, and a new
//! open uses the same mode as the existing opens.
//!
//! **While a file is open,** its branch cannot be removed or change its permission, and a rename or
//! link to another branch fails with `EXDEV`. The watcher ignores writes to the file. These writes
//! appear to come from another process, but they went through the union and so are not direct
//! changes.

use std::collections::HashMap;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use fuser::{BackingId, FileHandle, InitFlags, KernelConfig};
use nix::sys::memfd::{MFdFlags, memfd_create};
use nix::sys::statfs::{FUSE_SUPER_MAGIC, OVERLAYFS_SUPER_MAGIC, statfs};
use parking_lot::Mutex;

use super::disk_branch::{RealBranch, RealUnion};
use super::watch::Watcher;
use crate::i18n::Message;
use crate::union::branch::{At, Branch, Errno, Kind};
use crate::union::change_branches::Refused;
use crate::union::{Member, Node};

/// The handle of a file that is open with passthrough.
pub(super) const PASSED: FileHandle = FileHandle(2);
/// The handle of a file that uses the page cache.
pub(super) const CACHED: FileHandle = FileHandle(0);

/// The opens of one inode.
#[derive(Default)]
struct Opens {
    count: u32,
    /// The backing file that the opens share, or `None` if they use the page cache.
    backing: Option<Backing>,
}

struct Backing {
    id: Arc<BackingId>,
    file: Arc<OwnedFd>,
    /// Whether the watcher is ignoring writes to the file.
    ignored: bool,
}

#[derive(Default)]
pub(super) struct Passthrough {
    granted: AtomicBool,
    opens: Mutex<HashMap<u64, Opens>>,
}

impl Passthrough {
    /// Requests passthrough in the FUSE handshake. If a branch is on a stacked file system
    /// (overlayfs or FUSE), also requests a stack depth of two.
    pub fn request(&self, config: &mut KernelConfig, union: &RealUnion) {
        let is_stacked = |member: &Arc<Member<RealBranch>>| {
            let kind = statfs(&member.path[..]).map(|fs| fs.filesystem_type());
            kind.is_ok_and(|kind| [OVERLAYFS_SUPER_MAGIC, FUSE_SUPER_MAGIC].contains(&kind))
        };
        let depth = 1 + u32::from(union.members().iter().any(is_stacked));
        let granted = config.add_capabilities(InitFlags::FUSE_PASSTHROUGH).is_ok();
        self.granted.store(granted && config.set_max_stack_depth(depth).is_ok(), Relaxed);
    }

    /// Checks after the handshake that this process can register backing files.
    pub fn check(&self, device: impl AsFd) -> Result<(), Refused> {
        let refuse = |errno, id| Err(Refused::because(errno, Message::new(id)));
        if !self.granted.load(Relaxed) {
            return refuse(Errno::EOPNOTSUPP, "union-passthrough-kernel");
        }
        let probe = memfd_create(c"probe", MFdFlags::MFD_CLOEXEC).map_err(io::Error::from);
        match probe.and_then(|probe| BackingId::create_raw(device, probe)) {
            Ok(_) => Ok(()),
            Err(e) if e.raw_os_error() == Some(libc::EPERM) => {
                refuse(Errno::EPERM, "union-passthrough-root")
            }
            Err(e) => Err(Refused::of(&e, format!("passthrough: {e}"))),
        }
    }

    /// Counts an open. Returns the backing file, or `None` if the open must use the page cache.
    pub fn open(
        &self,
        union: &RealUnion,
        watcher: Option<&Watcher>,
        node: &Arc<Node<RealBranch>>,
        write: bool,
        register: impl FnOnce(&OwnedFd) -> io::Result<BackingId>,
    ) -> Option<Arc<BackingId>> {
        let mut all = self.opens.lock();
        let opens = all.entry(node.ino).or_default();
        if opens.count == 0 {
            opens.backing = backing(union, node, register);
            node.pinned.store(opens.backing.is_some(), Relaxed);
        }
        opens.count += 1;
        let backing = opens.backing.as_mut()?;
        if write && !backing.ignored {
            backing.ignored = watcher.is_some_and(|w| w.ignore_writes(&backing.file, true));
        }
        Some(backing.id.clone())
    }

    /// Counts a close. Returns true if the kernel's cache of the file may now be stale.
    pub fn close(&self, union: &RealUnion, watcher: Option<&Watcher>, ino: u64) -> bool {
        let mut all = self.opens.lock();
        let Some(opens) = all.get_mut(&ino) else { return false };
        opens.count -= 1;
        if opens.count > 0 {
            return false;
        }
        if let Ok(node) = union.node(ino) {
            node.pinned.store(false, Relaxed);
        }
        let backing = all.remove(&ino).and_then(|opens| opens.backing);
        let Some(backing) = backing.filter(|backing| backing.ignored) else { return false };
        if let Some(watcher) = watcher {
            watcher.ignore_writes(&backing.file, false);
        }
        true
    }

    /// Returns true if a file is open with passthrough on a branch for which `select` returns true.
    pub fn is_open_on(
        &self,
        union: &RealUnion,
        select: impl Fn(&Member<RealBranch>) -> bool,
    ) -> bool {
        let all = self.opens.lock();
        let passed = all.iter().filter(|(_, opens)| opens.backing.is_some());
        passed
            .filter_map(|(ino, _)| union.node(*ino).ok())
            .any(|node| select(&node.state.read().top))
    }
}

/// Registers a node's branch file with the kernel. Returns `None` if the node is not eligible.
fn backing(
    union: &RealUnion,
    node: &Arc<Node<RealBranch>>,
    register: impl FnOnce(&OwnedFd) -> io::Result<BackingId>,
) -> Option<Backing> {
    let top = node.state.read().top.clone();
    let stays = top.writable() || !union.members().iter().any(|member| member.writable());
    if node.kind != Kind::File || top.permission().copy_on_open.is_some() || !stays {
        return None;
    }
    let file = union.opened(node, false).ok()?;
    // A write must clear set-id bits, and the kernel leaves that to the daemon.
    if top.branch.stat(At::File(&*file)).ok()?.mode & 0o6000 != 0 {
        return None;
    }
    Some(Backing { id: Arc::new(register(&file).ok()?), file, ignored: false })
}
