//! The tools that the one binary stands in for, inside the world: where their names are put.

/// The folder that comes first on PATH inside.
pub const BIN: &str = "/run/terrarium/bin";

const COMMANDS: &str = "\
    lab redis-cli sudo su apt apt-get systemctl service getfattr setfattr gluster glusterd glusterfs glusterfsd \
    add-apt-repository lsmod modprobe ssh nano vi vim lxc-attach lxc-autostart lxc-checkconfig lxc-clone lxc-console lxc-copy \
    lxc-create lxc-destroy lxc-execute lxc-freeze lxc-info lxc-ls lxc-monitor lxc-snapshot lxc-start lxc-stop lxc-top \
    lxc-unfreeze lxc-wait lxc-cgroup lxc-config";

/// The names in [`BIN`], each a link to the program beside them.
pub fn commands() -> impl Iterator<Item = &'static str> {
    COMMANDS.split(' ')
}

/// Names in /sbin: helpers that mount(8) and umount(8) look for. `mount -t aufs` calls `mount.aufs`; a mount of ours shows
/// as `fuse.aufs`, so a remount calls `mount.fuse.aufs`.
pub const MOUNT_HELPERS: &[&str] = &[
    "mount.aufs",
    "umount.aufs",
    "mount.fuse.aufs",
    "umount.fuse.aufs",
    "mount.glusterfs",
    "umount.glusterfs",
    "mount.fuse.glusterfs",
    "umount.fuse.glusterfs",
];
