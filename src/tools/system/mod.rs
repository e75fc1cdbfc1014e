//! The system commands that installation guides use, adapted to a world.

pub mod apt;
mod disk;
mod firewall;
pub mod getfattr;
pub(super) mod pattern;
mod power;
mod process_tools;
pub mod quickstart;
pub mod redis_cli;
mod ssh;
pub mod sudo;
pub mod systemctl;
mod wrapper;

use super::args::{own_name, parse};
use super::output::say;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("redis-cli", redis_cli::main),
    ("getfattr", getfattr::get),
    ("setfattr", getfattr::set),
    ("add-apt-repository", quickstart::repository),
    ("hostnamectl", quickstart::hostnamectl),
    ("lsmod", quickstart::lsmod),
    ("modprobe", quickstart::modprobe),
    ("nano", quickstart::editor),
    ("vi", quickstart::editor),
    ("vim", quickstart::editor),
    ("apt", apt::main),
    ("apt-get", apt::main),
    ("apt-cache", apt::main),
    ("dpkg", apt::main),
    ("yum", apt::main),
    ("dnf", apt::main),
    ("pacman", apt::main),
    ("apk", apt::main),
    ("service", systemctl::service),
    ("systemctl", systemctl::systemctl),
    ("su", sudo::su),
    ("sudo", sudo::sudo),
    ("ssh", ssh::ssh),
    ("scp", ssh::scp),
    ("ssh-copy-id", ssh::copy_id),
    ("shutdown", power::shutdown),
    ("poweroff", power::poweroff),
    ("halt", power::poweroff),
    ("reboot", power::reboot),
    ("server-boot", power::boot),
    ("ps", process_tools::main),
    ("pgrep", process_tools::main),
    ("pkill", process_tools::main),
    ("killall", process_tools::main),
    ("pidof", process_tools::main),
    ("pstree", process_tools::main),
    ("mount", disk::mount::mount),
    ("umount", disk::mount::umount),
    ("df", disk::df::main),
    ("lsblk", disk::device::lsblk),
    ("blkid", disk::device::blkid),
    ("fdisk", disk::device::partition),
    ("parted", disk::device::partition),
    ("mkfs", disk::device::mkfs),
    ("mkfs.xfs", disk::device::mkfs),
    ("mkfs.ext4", disk::device::mkfs),
    ("pvcreate", disk::device::lvm),
    ("vgcreate", disk::device::lvm),
    ("lvcreate", disk::device::lvm),
    ("getenforce", quickstart::selinux),
    ("sestatus", quickstart::selinux),
    ("setenforce", quickstart::selinux),
    ("setsebool", quickstart::selinux),
    ("iptables", firewall::iptables::main),
    ("iptables-save", firewall::iptables::save),
    ("firewall-cmd", firewall::firewalld::main),
    ("ufw", firewall::ufw::main),
];
