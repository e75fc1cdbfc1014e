//! The helpers that mount(8) and umount(8) call for `aufs` and `glusterfs`.

pub mod aufs;
pub mod glusterfs;
pub mod umount;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("mount.glusterfs", glusterfs::main),
    ("mount.fuse.glusterfs", glusterfs::main),
    ("umount.glusterfs", umount::main),
    ("umount.fuse.glusterfs", umount::main),
    ("mount.aufs", aufs::main),
    ("mount.fuse.aufs", aufs::main),
    ("umount.aufs", umount::main),
    ("umount.fuse.aufs", umount::main),
];
