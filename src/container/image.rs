//! The contents of a small root file system, as a list of items to create.
//!
//! A container needs a shell and its tools, a few files in `/etc`, mount points for `/proc`, `/sys`
//! and `/dev`, and a program for PID 1. The tools come from a static BusyBox if the host has one,
//! and otherwise from the host's own programs and their libraries. The text files are in
//! `assets/rootfs`: every image gets those in `files/`, and each distribution has its own
//! directory, whose files are added to the common ones or replace them.
//!
//! Nothing is downloaded, so an image only resembles its distribution. [`Recipe::says`] explains
//! that to the user.

use include_dir::{Dir, include_dir};

use super::distribution::Distribution;
use super::wording::explain;

static TEXTS: Dir = include_dir!("$CARGO_MANIFEST_DIR/assets/rootfs");

/// One item to create. Paths are absolute paths inside the image.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Item {
    /// A directory with its permission bits.
    Dir(String, u32),
    Text(String, u32, String),
    /// A symbolic link: (path, target).
    Link(String, String),
    /// A host program and its libraries, copied to the same paths.
    Program(String),
    /// A host file: (path on the host, path in the image).
    Copy(String, String),
    /// Only the libraries of a host program. The program itself is bind-mounted when the container
    /// starts.
    Needs(String),
}

impl Item {
    /// Returns the item's path in the image.
    pub(crate) fn path(&self) -> &str {
        match self {
            Self::Dir(path, _)
            | Self::Text(path, _, _)
            | Self::Link(path, _)
            | Self::Program(path)
            | Self::Copy(_, path)
            | Self::Needs(path) => path,
        }
    }
}

/// What the host offers for building an image.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Host {
    /// A static busybox and its applets as paths (`bin/ls`).
    pub busybox: Option<(String, Vec<String>)>,
    /// The full paths of the [`TOOLS`] that the host has.
    pub tools: Vec<String>,
    /// The path of this program.
    pub own: Option<String>,
    /// The names of the mount helpers that this program implements.
    pub helpers: Vec<String>,
    /// Lines of `/etc/hosts` that name the world's machines.
    pub machines: String,
}

/// A root file system to create.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recipe {
    /// The items in order: a directory precedes its contents.
    pub items: Vec<Item>,
    /// A description of the image for the user.
    pub says: String,
}

/// The host programs that are copied into an image if the host has no static BusyBox. [`EXTRA`] is
/// copied even if the host has BusyBox.
pub const TOOLS: &str = "\
    bash sh dash cat chgrp chmod chown clear cmp cp cut date dd df diff dirname basename du echo \
    env expr false find free getent grep groups gzip head hostname id install ip kill less ln ls \
    md5sum mkdir mkfifo mknod mktemp more mount mountpoint mv nproc od ping pkill pgrep printenv \
    printf ps pwd readlink realpath rm rmdir sed seq setsid sha256sum sleep sort stat stty sync \
    tail tar tee test timeout top touch tr true truncate tty umount uname uniq unshare vi wc \
    which whoami xargs yes awk [";

/// The host program that an image gets in addition to BusyBox, unless it is a `busybox` or `alpine`
/// image.
pub const EXTRA: &str = "bash";

/// The built-in templates.
pub const TEMPLATES: &[&str] = &[
    "debian",
    "ubuntu",
    "busybox",
    "alpine",
    "fedora",
    "centos",
    "rockylinux",
    "almalinux",
    "archlinux",
];

/// Empty directories of every image.
const DIRS: &str = "\
    /dev /dev/pts /dev/shm /etc /home /mnt /opt /proc /root /run /srv /sys /tmp /usr /usr/bin \
    /usr/lib /usr/lib64 /usr/local /usr/local/bin /usr/sbin /usr/share /var /var/lib /var/log \
    /var/tmp";

/// The traditional program directories are links into `/usr`, as on current distributions.
const LINKS: &[(&str, &str)] = &[
    ("/bin", "usr/bin"),
    ("/sbin", "usr/sbin"),
    ("/lib", "usr/lib"),
    ("/lib64", "usr/lib64"),
    ("/var/run", "/run"),
    ("/etc/mtab", "/proc/self/mounts"),
];

impl Recipe {
    /// Returns the recipe for a container called `name`, or `None` if there is no such template.
    pub fn of(template: &str, name: &str, host: &Host) -> Option<Self> {
        let distribution = Distribution::named(template)?;
        let mode = |path: &str| match path {
            "/proc" | "/sys" => 0o555,
            "/root" => 0o700,
            "/tmp" | "/var/tmp" => 0o1777,
            _ => 0o755,
        };
        let mut items: Vec<Item> =
            DIRS.split(' ').map(|path| Item::Dir(path.into(), mode(path))).collect();
        items.extend(
            LINKS.iter().map(|(path, target)| Item::Link((*path).into(), (*target).into())),
        );
        for folder in ["files", template] {
            items.extend(texts(folder, name));
        }
        // If two links have the same path, the first one is kept. The links to this program
        // therefore take precedence over BusyBox applets.
        items.extend(helpers(distribution, host));
        items.extend(tools(distribution, host));
        if let Some(Item::Text(_, _, hosts)) =
            items.iter_mut().find(|i| matches!(i, Item::Text(p, ..) if p == "/etc/hosts"))
        {
            hosts.push_str(&host.machines);
        }
        let tools = if host.busybox.is_some() { "busybox" } else { "host" };
        let description = explain("container-image-made", template).with("tools", tools);
        let says = format!("{description}\n");
        Some(Self { items, says })
    }
}

fn tools(distribution: &Distribution, host: &Host) -> Vec<Item> {
    let wanted = |path: &&String| path.rsplit('/').next() == Some(EXTRA);
    match &host.busybox {
        None => host.tools.iter().cloned().map(Item::Program).collect(),
        Some((path, applets)) => {
            let extra = host
                .tools
                .iter()
                .filter(wanted)
                .filter(|_| distribution.has_bash)
                .cloned()
                .map(Item::Program);
            let own = Item::Copy(path.clone(), "/usr/bin/busybox".into());
            let names = applets
                .iter()
                .map(|a| format!("/usr/{}", a.trim_start_matches("usr/")))
                .filter(|a| a != "/usr/linuxrc");
            let kept = |applet: &String| {
                !["/usr/sbin/init", "/usr/bin/busybox"].contains(&applet.as_str())
            };
            let links = names.filter(kept).map(|applet| Item::Link(applet, "/bin/busybox".into()));
            std::iter::once(own).chain(extra).chain(links).collect()
        }
    }
}

/// The path at which this program is bind-mounted in a running container.
pub const OWN_PATH: &str = "/usr/libexec/terrarium";

/// Links the mount helpers, `sudo`, `su` and the distribution's package manager to this program.
fn helpers(distribution: &Distribution, host: &Host) -> Vec<Item> {
    let mounting = host.helpers.iter().map(|name| format!("/usr/sbin/{name}"));
    let commands = ["su", "sudo"].iter().chain(distribution.package_tools);
    let commands = commands.map(|name| format!("/usr/bin/{name}"));
    let links = mounting.chain(commands).map(|path| Item::Link(path, OWN_PATH.into()));
    host.own.iter().map(|own| Item::Needs(own.clone())).chain(links).collect()
}

/// Returns the text files in a directory of `assets/rootfs`, each after its parent directory.
fn texts(folder: &str, name: &str) -> Vec<Item> {
    let Some(dir) = TEXTS.get_dir(folder) else { return Vec::new() };
    let mut items = Vec::new();
    collect(dir, folder, name, &mut items);
    items
}

fn collect(dir: &Dir, folder: &str, name: &str, items: &mut Vec<Item>) {
    let path = |p: &std::path::Path| format!("/{}", p.strip_prefix(folder).unwrap_or(p).display());
    for file in dir.files() {
        let path = path(file.path());
        let mode = match path.as_str() {
            "/etc/shadow" => 0o640,
            p if p.contains("/bin/") || p.contains("/sbin/") || p.contains("/libexec/") => 0o755,
            _ => 0o644,
        };
        let text = file.contents_utf8().unwrap_or_default().replace("{name}", name);
        items.push(Item::Text(path, mode, text));
    }
    for below in dir.dirs() {
        items.push(Item::Dir(path(below.path()), 0o755));
        collect(below, folder, name, items);
    }
}

/// The stock `/etc/lxc/default.conf`, which connects every new container to `lxcbr0`.
pub(crate) const DEFAULT_CONFIG: &str = "\
    lxc.net.0.type = veth\n\
    lxc.net.0.link = lxcbr0\n\
    lxc.net.0.flags = up\n\
    lxc.net.0.hwaddr = 00:16:3e:xx:xx:xx\n";

/// Returns the `config` that `lxc-create` writes. `rootfs` is the value of `lxc.rootfs.path`, and
/// `base` is the text of `-f FILE` or `/etc/lxc/default.conf`.
pub fn config(template: &str, name: &str, rootfs: &str, base: &str) -> String {
    let base = if base.is_empty() { "lxc.net.0.type = empty\n" } else { base };
    let newline = if base.ends_with('\n') { "" } else { "\n" };
    format!(
        "# Template used to create this container: {template}\n\
         # For additional config options, please look at lxc.container.conf(5)\n\n\
         {base}{newline}\
         lxc.rootfs.path = {rootfs}\n\n\
         # Common configuration\n\
         lxc.include = /usr/share/lxc/config/common.conf\n\n\
         # Container specific configuration\n\
         lxc.uts.name = {name}\n\
         lxc.arch = {arch}\n",
        arch = std::env::consts::ARCH,
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn host() -> Host {
        let applets = ["bin/sh", "bin/ls", "usr/bin/wc", "sbin/init", "linuxrc", "bin/busybox"]
            .map(String::from)
            .to_vec();
        Host {
            busybox: Some(("/bin/busybox".into(), applets)),
            tools: vec!["/usr/bin/bash".into(), "/usr/bin/ls".into()],
            ..Host::default()
        }
    }

    /// Each template has the files that a login needs, and no item precedes its directory.
    #[test]
    fn every_template_is_complete() {
        for template in TEMPLATES {
            let recipe = Recipe::of(template, "c1", &host()).unwrap();
            let paths: Vec<&str> = recipe.items.iter().map(Item::path).collect();
            for needed in [
                "/etc/passwd",
                "/etc/group",
                "/etc/os-release",
                "/etc/hostname",
                "/etc/hosts",
                "/etc/profile",
            ] {
                assert!(paths.contains(&needed), "{template} lacks {needed}");
            }
            let mut made = BTreeSet::from(["".to_string()]);
            for item in &recipe.items {
                let parent = item.path().rsplit_once('/').unwrap().0.to_string();
                assert!(made.contains(&parent), "{template}: {} before its folder", item.path());
                made.insert(item.path().into());
            }
            assert!(
                recipe.items.contains(&Item::Text("/etc/hostname".into(), 0o644, "c1\n".into())),
                "{template}"
            );
            assert_eq!(
                paths.iter().filter(|p| **p == "/usr/sbin/init").count(),
                1,
                "BusyBox must not replace the init script"
            );
        }
        assert_eq!(Recipe::of("gentoo", "c1", &host()), None);
    }

    /// Without BusyBox the image gets the host's tools. With BusyBox it gets only bash, if its
    /// distribution has bash.
    #[test]
    fn tools_come_from_the_host() {
        let without = Host { busybox: None, ..host() };
        let programs = |template: &str, host: &Host| {
            let items = Recipe::of(template, "c", host).unwrap().items;
            items.into_iter().filter(|i| matches!(i, Item::Program(_))).count()
        };
        assert_eq!(
            (
                programs("debian", &without),
                programs("debian", &host()),
                programs("busybox", &host())
            ),
            (2, 1, 0)
        );
    }
}
