//! Handles the events of the watcher ([`super::watch`]), so that changes made directly in a branch
//! become visible in the union.

use std::collections::HashSet;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::disk_branch::{RealBranch, RealUnion};
use super::expire::{self, Named};
use super::shared::Shared;
use super::watch::{NAMES, REST, Watcher};
use crate::fuse::Kernel;
use crate::union::branch::{At, Branch, Errno, Kind};
use crate::union::{Node, UnionEvent, reserved_names};

impl Watcher {
    /// Handles events on a new thread until the process exits.
    pub fn run(&self, shared: &Arc<Shared>, kernel: &Arc<Kernel>) {
        let (watcher, shared, kernel) = (self.clone(), shared.clone(), kernel.clone());
        let serve = move || {
            raise_priority();
            let mut buffer = vec![0u8; 64 << 10];
            while let Ok(got) = watcher.read(&mut buffer) {
                if !watcher.handle_all(&buffer[..got], &shared, &kernel) || got > LARGE_BATCH {
                    std::thread::sleep(REST);
                }
            }
        };
        let _ = std::thread::Builder::new().name("watch".into()).spawn(serve);
    }

    fn read(&self, buffer: &mut [u8]) -> Result<usize, Errno> {
        loop {
            match nix::unistd::read(&self.0.group, buffer) {
                Err(Errno::EINTR) => {}
                read => return read,
            }
        }
    }

    /// Handles a batch of events. Returns true if another process caused any of them.
    fn handle_all(&self, mut events: &[u8], shared: &Shared, kernel: &Kernel) -> bool {
        let own = i32::try_from(std::process::id()).unwrap_or(0);
        let mut foreign = false;
        let mut latest: Option<(Vec<u8>, u64)> = None;
        let mut dirs = Vec::new();
        while events.len() >= METADATA {
            let length = u32_at(events, 0) as usize;
            if length < METADATA || length > events.len() {
                break;
            }
            let (event, rest) = events.split_at(length);
            events = rest;
            let mask = u64::from_ne_bytes(event[8..16].try_into().unwrap_or_default());
            if mask & libc::FAN_Q_OVERFLOW != 0 {
                forget_everything(shared, kernel);
                return true;
            }
            let pid = u32_at(event, 20) as i32;
            if pid == own || self.0.off.load(Relaxed) {
                continue;
            }
            foreign = true;
            shared.union.changed_directly();
            self.0.last_direct_change.store(self.millis() + 1, Relaxed);
            let same = latest
                .as_ref()
                .is_some_and(|(info, seen)| info == &event[METADATA..] && *seen == mask);
            if !same {
                self.handle_one(&event[METADATA..], mask, shared, kernel, &mut dirs);
                latest = Some((event[METADATA..].to_vec(), mask));
            }
        }
        if !dirs.is_empty() {
            regroup(&dirs, shared, kernel);
        }
        foreign
    }

    /// Handles one event. `info` is a record of type, length, file system id, file handle and name.
    fn handle_one(
        &self,
        info: &[u8],
        mask: u64,
        shared: &Shared,
        kernel: &Kernel,
        dirs: &mut Vec<Named>,
    ) {
        const HEADER: usize = 4 + 8 + 8;
        if info.len() < HEADER {
            return;
        }
        let bytes = u32_at(info, 12) as usize;
        let Some(handle) = info.get(4..HEADER + bytes) else { return };
        let name = info[HEADER + bytes..].split(|b| *b == 0).next().unwrap_or_default();
        let node = self.0.dirs.lock().get(handle).cloned();
        match node.map(|n| n.upgrade()) {
            Some(Some(node)) => {
                let name = OsStr::from_bytes(name);
                changed(&node, name, mask, shared, kernel);
                dirs.extend(regrouped(&node, name, mask));
            }
            Some(None) => drop(self.0.dirs.lock().remove(handle)),
            None => {}
        }
    }
}

/// After a batch larger than this many bytes, the thread pauses so that more events accumulate.
const LARGE_BATCH: usize = 4096;

/// Raises this thread's scheduling priority, because its work is short and the kernel serves stale
/// data for as long as that work is delayed. Root gets a real-time class, and other users get a
/// short time slice.
fn raise_priority() {
    let parameter = libc::sched_param { sched_priority: 1 };
    // SAFETY: the parameter outlives the call; 0 is the calling thread.
    if unsafe { libc::sched_setscheduler(0, libc::SCHED_RR, &raw const parameter) } == 0 {
        return;
    }
    // struct sched_attr of linux/sched/types.h: size, policy, flags, nice, priority, runtime,
    // deadline, period.
    let slice_nanos: u64 = 100_000;
    let mut attributes = [0u32; 12];
    attributes[0] = 48;
    (attributes[6], attributes[7]) =
        ((slice_nanos & 0xffff_ffff) as u32, (slice_nanos >> 32) as u32);
    // SAFETY: the buffer has the 48 bytes that its first word declares.
    unsafe { libc::syscall(libc::SYS_sched_setattr, 0, attributes.as_ptr(), 0) };
}

/// Size of `struct fanotify_event_metadata`.
const METADATA: usize = 24;

fn u32_at(bytes: &[u8], at: usize) -> u32 {
    bytes.get(at..at + 4).map_or(0, |b| u32::from_ne_bytes(b.try_into().unwrap_or_default()))
}

/// Returns the directory that may have to be merged again after an event. A directory must be
/// merged again if the event created or removed the directory itself, its whiteout or its opaque
/// marker.
fn regrouped(node: &Arc<Node<RealBranch>>, name: &OsStr, mask: u64) -> Option<Named> {
    if mask & NAMES == 0 {
        return None;
    }
    if name == reserved_names::OPAQUE {
        return node.name();
    }
    let hidden = reserved_names::hidden_by(name).map(OsStr::to_owned);
    let dir = || (mask & libc::FAN_ONDIR != 0).then(|| name.to_owned());
    hidden.or_else(dir).map(|name| (node.clone(), name))
}

/// Merges these directories and their descendants again, and expires all names in them, because
/// directories or markers have changed in a branch.
fn regroup(dirs: &[Named], shared: &Shared, kernel: &Kernel) {
    let union = &shared.union;
    let nodes = union.nodes();
    let dirs: HashSet<(u64, &OsStr)> =
        dirs.iter().map(|(dir, name)| (dir.ino, name.as_os_str())).collect();
    let changed = |node: &Node<RealBranch>| {
        node.kind == Kind::Dir
            && node
                .name()
                .is_some_and(|(parent, name)| dirs.contains(&(parent.ino, name.as_os_str())))
    };
    let tops: HashSet<u64> = nodes.iter().filter(|n| changed(n)).map(|n| n.ino).collect();
    if tops.is_empty() {
        return;
    }
    let up = |node: &Arc<Node<RealBranch>>| node.name().map(|(parent, _)| parent);
    let inside = |node: &Arc<Node<RealBranch>>| {
        std::iter::successors(Some(node.clone()), up).any(|node| tops.contains(&node.ino))
    };
    let mut within: Vec<_> = nodes.iter().filter(|node| inside(node)).cloned().collect();
    within.sort_by_cached_key(|n| n.path().len());
    // Parents first, because a directory's merge depends on its parent's.
    for node in within.iter().filter(|n| n.kind == Kind::Dir) {
        if let Some((parent, name)) = node.name()
            && let Ok((found, _)) = union.lookup(&parent, &name)
        {
            union.forget(found.ino, 1);
        }
    }
    expire::nodes(union, kernel, &within);
    for dir in within.iter().filter(|node| node.kind == Kind::Dir) {
        dir.listing.lock().take();
        kernel.refresh(dir.ino);
    }
    let within: HashSet<u64> = within.iter().map(|node| node.ino).collect();
    shared.expire_absent(kernel, |parent| within.contains(&parent));
}

/// Handles a direct change to `name` in one of the branch directories of `node`.
fn changed(
    node: &Arc<Node<RealBranch>>,
    name: &OsStr,
    mask: u64,
    shared: &Shared,
    kernel: &Kernel,
) {
    if name == "." || name.is_empty() {
        return kernel.refresh(node.ino);
    }
    let hidden = reserved_names::hidden_by(name);
    let name = hidden.unwrap_or(name);
    if reserved_names::is_reserved(name) {
        return;
    }
    let mut is_known = false;
    for place in node.places().iter() {
        if let Ok(stat) = place.member.branch.stat(At::Name(&place.dir, name))
            && let Some(child) = shared.union.node_of(stat.key)
        {
            child.default_acl.store(0, Relaxed);
            kernel.refresh(child.ino);
            is_known = true;
        }
    }
    if kernel.can_expire() || !is_known {
        kernel.expire(node.ino, name);
    } else if mask & NAMES != 0 {
        // Expire the name instead of evicting it: it may still refer to the same node, and eviction
        // would detach anything that is mounted on it.
        expire::names(&shared.union, kernel, &[(node.clone(), name.to_owned())]);
    }
    if mask & NAMES != 0 {
        node.listing.lock().take();
        kernel.refresh(node.ino);
    }
    shared.union.emit_direct_change(node, name);
}

/// Invalidates all of the kernel's caches, because events were lost.
fn forget_everything(shared: &Shared, kernel: &Kernel) {
    shared.union.changed_directly();
    shared.expire_all(kernel);
    shared.union.nodes().iter().for_each(|node| kernel.refresh(node.ino));
}

impl RealUnion {
    /// Reports a direct change.
    fn emit_direct_change(&self, node: &Node<RealBranch>, name: &OsStr) {
        self.emit(|| UnionEvent::ChangedDirectly { at: self.at.clone(), path: node.path_of(name) });
    }
}
