//! Makes the kernel look up cached names again, without detaching mounts inside the union.
//!
//! A kernel without `FUSE_HAS_EXPIRE_ONLY` can only evict a name, and eviction detaches every mount
//! on or below it, such as a container's `/proc`. On such a kernel the daemon revalidates each name
//! itself and evicts only those that now refer to something else. A newer kernel would evict those
//! names too, at their next use.

use std::collections::HashMap;
use std::ffi::OsString;
use std::sync::Arc;

use super::disk_branch::{RealBranch, RealUnion};
use crate::fuse::Kernel;
use crate::union::Node;

/// A name in a directory of the union.
pub(super) type Named = (Arc<Node<RealBranch>>, OsString);

/// Expires names that may have changed.
pub(super) fn names(union: &RealUnion, kernel: &Kernel, names: &[Named]) {
    if kernel.can_expire() {
        return names.iter().for_each(|(parent, name)| kernel.expire(parent.ino, name));
    }
    // The nodes that the kernel may have cached under each name.
    let mut cached: HashMap<(u64, OsString), Vec<u64>> = HashMap::new();
    for node in union.nodes() {
        for (parent, name) in &node.state.read().names {
            cached.entry((parent.ino, name.clone())).or_default().push(node.ino);
        }
    }
    for (parent, name) in names {
        let current = union.lookup(parent, name).ok().map(|(node, _)| node.ino);
        current.into_iter().for_each(|ino| union.forget(ino, 1));
        match (current, cached.get(&(parent.ino, name.clone()))) {
            (Some(ino), Some(nodes)) if nodes[..] == [ino] => kernel.forget_attributes(ino),
            _ => kernel.throw_out(parent.ino, name),
        }
    }
}

/// Expires all known names of these nodes.
pub(super) fn nodes(union: &RealUnion, kernel: &Kernel, nodes: &[Arc<Node<RealBranch>>]) {
    let all: Vec<Named> = nodes.iter().flat_map(|node| node.state.read().names.clone()).collect();
    names(union, kernel, &all);
}
