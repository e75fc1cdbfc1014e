//! The catalogue of packages that `apt`, `dnf`, `pacman` and `apk` know.
//!
//! A world has no package repository. A package is therefore defined by its commands, and it is
//! considered installed if and only if those commands exist. A name that is not listed here is
//! looked up on the host.

/// Where the commands of a package come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// This program implements the commands, both on servers and in containers.
    BuiltIn,
    /// This program implements the commands, but they work only on a server.
    ServerOnly,
    /// The commands are programs from the host.
    Host,
    /// The package has no commands. It configures repositories or the kernel, which a world does
    /// not need.
    Unneeded,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Package {
    /// The package's names in the various distributions. A final `*` matches any suffix.
    names: &'static str,
    commands: &'static str,
    pub origin: Origin,
}

impl Package {
    pub fn names(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.names.split(' ')
    }

    pub fn commands(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.commands.split_whitespace()
    }
}

const fn package(origin: Origin, names: &'static str, commands: &'static str) -> Package {
    Package { names, commands, origin }
}

use Origin::{BuiltIn, Host, ServerOnly, Unneeded};

pub(crate) const CATALOGUE: &[Package] = &[
    package(
        BuiltIn,
        "glusterfs-server glusterfs",
        "gluster glusterd glusterfsd glusterfs mount.glusterfs",
    ),
    package(BuiltIn, "glusterfs-client glusterfs-fuse", "glusterfs mount.glusterfs"),
    package(BuiltIn, "glusterfs-common glusterfs-libs glusterfs-api", "glusterfsd"),
    package(BuiltIn, "glusterfs-cli", "gluster"),
    package(BuiltIn, "aufs-tools aufs-util aufs-dkms aufs-dev", "mount.aufs"),
    package(BuiltIn, "attr", "getfattr setfattr"),
    package(BuiltIn, "bridge-utils", "brctl"),
    package(BuiltIn, "sudo", "sudo"),
    package(BuiltIn, "software-properties-common python-software-properties", "add-apt-repository"),
    package(
        ServerOnly,
        "lxc lxc1 lxc-utils lxc-templates lxc-dev lxc-extra lxc-libs lxc-download liblxc1",
        "lxc-create lxc-start lxc-attach lxc-stop",
    ),
    package(ServerOnly, "debootstrap", "debootstrap"),
    package(ServerOnly, "uidmap", "newuidmap newgidmap"),
    package(ServerOnly, "redis-tools", "redis-cli"),
    package(ServerOnly, "xfsprogs", "mkfs.xfs"),
    package(ServerOnly, "e2fsprogs", "mkfs.ext4"),
    package(ServerOnly, "iptables", "iptables"),
    package(ServerOnly, "firewalld", "firewall-cmd"),
    package(ServerOnly, "openssh-client openssh-clients openssh ssh", "ssh scp"),
    package(Host, "coreutils", "ls cat cp"),
    package(Host, "util-linux", "mount umount"),
    package(Host, "procps procps-ng", "ps top"),
    package(Host, "psmisc", "killall"),
    package(Host, "iproute2 iproute", "ip"),
    package(Host, "net-tools", "ifconfig"),
    package(Host, "iputils-ping iputils inetutils-ping", "ping"),
    package(Host, "inotify-tools", "inotifywait"),
    package(Host, "acl", "getfacl setfacl"),
    package(Host, "vim-tiny vim-minimal", "vi"),
    package(Host, "vim-enhanced", "vim"),
    package(Host, "python3-minimal", "python3"),
    package(Host, "netcat netcat-openbsd nmap-ncat", "nc"),
    package(Host, "xz-utils", "xz"),
    package(Host, "diffutils", "diff cmp"),
    package(Host, "findutils", "find xargs"),
    package(Host, "busybox-static", "busybox"),
    package(
        Unneeded,
        "epel-release centos-release-gluster* apt-transport-https ca-certificates \
         debian-archive-keyring linux-image-extra-* linux-modules-extra-* linux-headers-* \
         cgroup-lite cgroupfs-mount libpam-cgfs",
        "",
    ),
];

/// Looks up a package in the catalogue.
pub(crate) fn find(name: &str) -> Option<&'static Package> {
    let matches = |pattern: &str| match pattern.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == pattern,
    };
    CATALOGUE.iter().find(|package| package.names().any(matches))
}

/// Removes a version, release or architecture from a request such as `lxc=1:5.0.2`.
pub(crate) fn bare_name(request: &str) -> &str {
    request.split(['=', '/', ':']).next().unwrap_or(request)
}

/// Returns true if `name` has the form of a package name, and so is safe as a file name.
pub(crate) fn is_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "+-._".contains(c);
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.len() <= 128
        && name.chars().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packages_are_found_by_the_names_of_every_distribution() {
        assert_eq!(find("glusterfs-fuse"), find("glusterfs-client"));
        assert_eq!(find(bare_name("lxc=1:5.0.2")).unwrap().origin, ServerOnly);
        assert_eq!(find("centos-release-gluster9").unwrap().origin, Unneeded);
        assert_eq!(find("no-such-package"), None);
    }

    #[test]
    fn a_package_name_is_never_a_path() {
        assert!(is_name("g++") && is_name("python3.11"));
        assert!(!is_name("") && !is_name("..") && !is_name("a/b") && !is_name("-y"));
    }
}
