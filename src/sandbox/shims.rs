//! The shims: commands that this program implements or wraps inside a world.

use std::path::{Path, PathBuf};

/// The folder that comes first on `PATH` inside a world.
pub const BIN: &str = "/run/terrarium/bin";

const COMMANDS: &[&str] = &[
    "lab redis-cli gluster glusterd glusterfs glusterfsd getfattr setfattr",
    "sudo su systemctl service lsmod modprobe nano vi vim",
    "apt apt-get apt-cache add-apt-repository dpkg yum dnf pacman apk brctl debootstrap",
    "newuidmap newgidmap",
    "ssh scp ssh-copy-id hostnamectl shutdown poweroff halt reboot",
    "ps pgrep pkill killall pidof pstree",
    "mount umount df lsblk blkid fdisk parted mkfs mkfs.xfs mkfs.ext4 pvcreate vgcreate lvcreate",
    "iptables iptables-save firewall-cmd ufw getenforce sestatus setenforce setsebool",
    "lxc-attach lxc-autostart lxc-cgroup lxc-checkconfig lxc-checkpoint lxc-clone lxc-config",
    "lxc-console lxc-copy lxc-create lxc-destroy lxc-device lxc-execute lxc-freeze lxc-info lxc-ls",
    "lxc-monitor lxc-snapshot lxc-start lxc-start-ephemeral lxc-stop lxc-top lxc-unfreeze",
    "lxc-unshare lxc-update-config lxc-usernsexec lxc-wait",
];

/// Returns the command names in [`BIN`]. Each is a link to this program's binary, which is also in
/// that folder.
pub fn commands() -> impl Iterator<Item = &'static str> {
    COMMANDS.iter().flat_map(|line| line.split(' '))
}

/// The helpers in `/sbin` that mount(8) and umount(8) call.
///
/// `mount -t aufs` calls `mount.aufs`. The kernel lists the result as `fuse.aufs`, so a remount
/// calls `mount.fuse.aufs`.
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

/// Returns the program called `name` that `PATH` would find without the shims.
pub(crate) fn real(name: impl AsRef<Path>) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let standard = ["/usr/sbin", "/usr/bin", "/sbin", "/bin"].map(PathBuf::from);
    // A link to this program may be outside BIN, for example in a container.
    let own = std::env::current_exe().ok();
    let is_real = |path: &PathBuf| path.is_file() && path.canonicalize().ok() != own;
    let folders = std::env::split_paths(&path).chain(standard);
    folders.filter(|folder| folder != Path::new(BIN)).map(|dir| dir.join(&name)).find(is_real)
}
