//! A mount of a container, and how it is written: a line of fstab, as `lxc.mount.entry` has it.
//!
//! `source target type options dump pass`; the target is relative to the container's root (or begins with the path of
//! the root itself). Options are the kernel's flags, `bind`/`rbind`, propagation words, LXC's own `create=dir`,
//! `create=file`, `optional`; what is left goes to the filesystem.
//!
//! Source: fstab(5), mount(8), lxc.container.conf(5) "MOUNT POINTS".

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mount {
    pub source: Source,
    /// Where, from the container's root, beginning with `/`.
    pub target: String,
    pub flags: Flags,
    /// The filesystem's own options.
    pub data: String,
    /// What is made at the target if nothing is there.
    pub create: Option<Create>,
    /// Whether the container starts without it.
    pub optional: bool,
}

impl Mount {
    /// A mount without flags or options that must succeed and finds its place made.
    pub fn new(source: Source, target: &str) -> Self {
        let (flags, data) = (Flags::default(), String::new());
        Self { source, target: target.into(), flags, data, create: None, optional: false }
    }

    pub(super) fn fs(fstype: &str, target: &str, flags: Flags, data: &str) -> Self {
        let source = Source::Fs { fstype: fstype.into(), name: fstype.into() };
        Self { flags, data: data.into(), ..Self::new(source, target) }
    }

    pub(super) fn create(self, what: Create) -> Self {
        Self { create: Some(what), ..self }
    }

    pub(super) fn optional(self) -> Self {
        Self { optional: true, ..self }
    }

    /// Whether it must be picked up before the root is changed.
    pub fn from_outside(&self) -> bool {
        match &self.source {
            Source::Outside { .. } => true,
            Source::Inside(_) => false,
            Source::Fs { fstype, .. } => !["tmpfs", "devpts", "mqueue"].contains(&fstype.as_str()),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// A path of the world, bound.
    Outside {
        path: String,
        /// With what is mounted below it.
        recursive: bool,
    },
    /// A path of the container, bound.
    Inside(String),
    /// A filesystem of the kernel.
    Fs {
        fstype: String,
        /// What stands in the first column of `/proc/mounts`.
        name: String,
    },
}

/// What is made where a mount goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Create {
    Dir,
    File,
}

/// Mount flags, with the kernel's numbers (`include/uapi/linux/mount.h`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Flags(pub u64);

impl Flags {
    pub const RDONLY: Self = Self(1);
    pub const NOSUID: Self = Self(2);
    pub const NODEV: Self = Self(4);
    pub const NOEXEC: Self = Self(8);

    #[must_use]
    pub const fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// The flag with a name of mount(8), and whether the name sets it (`noexec`) or clears it (`exec`).
    pub fn named(name: &str) -> Option<(Self, bool)> {
        Some(match name {
            "ro" => (Self::RDONLY, true),
            "rw" => (Self::RDONLY, false),
            "nosuid" => (Self::NOSUID, true),
            "suid" => (Self::NOSUID, false),
            "nodev" => (Self::NODEV, true),
            "dev" => (Self::NODEV, false),
            "noexec" => (Self::NOEXEC, true),
            "exec" => (Self::NOEXEC, false),
            "sync" => (Self(16), true),
            "async" => (Self(16), false),
            "noatime" => (Self(1024), true),
            "nodiratime" => (Self(2048), true),
            "relatime" => (Self(1 << 21), true),
            "strictatime" => (Self(1 << 24), true),
            "defaults" | "atime" | "auto" | "noauto" | "nofail" | "user" | "nouser" | "_netdev" => {
                (Self(0), true)
            }
            "private" | "rprivate" | "slave" | "rslave" | "shared" | "rshared" => (Self(0), true),
            _ => return None,
        })
    }
}

/// Reads a line. `rootfs` is the path of the container's root, which a target may begin with.
pub fn parse(line: &str, rootfs: &str) -> Result<Mount, String> {
    let fields: Vec<String> = line.split_whitespace().map(unescaped).collect();
    let [source, target, fstype, rest @ ..] = fields.as_slice() else {
        return Err(format!("`{line}` is not `SOURCE TARGET TYPE OPTIONS 0 0`"));
    };
    let inside = target.strip_prefix(rootfs).unwrap_or(target);
    if inside == target && target.starts_with('/') {
        let inside = target.trim_start_matches('/');
        return Err(format!(
            "LXC ignores the target {target}, for it begins with a slash; write `{inside}`"
        ));
    }
    let inside = inside.trim_matches('/');
    if inside.split('/').any(|part| part == "..") {
        return Err(format!("the target {target} leaves the container"));
    }
    let mut mount = Mount::new(
        Source::Fs { fstype: fstype.clone(), name: source.clone() },
        &format!("/{inside}"),
    );
    let (mut bind, mut recursive, mut data) = (fstype == "bind", false, Vec::new());
    for option in rest.first().map_or("", String::as_str).split(',').filter(|o| !o.is_empty()) {
        match option {
            "bind" => bind = true,
            "rbind" => (bind, recursive) = (true, true),
            "create=dir" => mount.create = Some(Create::Dir),
            "create=file" => mount.create = Some(Create::File),
            "optional" => mount.optional = true,
            flag => match Flags::named(flag) {
                Some((set, true)) => mount.flags = mount.flags.with(set),
                Some((clear, false)) => mount.flags = mount.flags.without(clear),
                None => data.push(flag),
            },
        }
    }
    mount.data = data.join(",");
    if bind {
        mount.source = Source::Outside { path: source.clone(), recursive };
    }
    Ok(mount)
}

/// fstab's `\040` and friends.
fn unescaped(field: &str) -> String {
    field.replace("\\040", " ").replace("\\011", "\t").replace("\\134", "\\")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Flags are the kernel's, the rest is the filesystem's; a target may be spelled from outside.
    #[test]
    fn flags_and_data() {
        let line =
            "tmpfs /var/lib/lxc/c/rootfs/tmp tmpfs nosuid,nodev,optional,size=1m,mode=1777 0 0";
        let mount = parse(line, "/var/lib/lxc/c/rootfs").unwrap();
        assert_eq!((&*mount.target, &*mount.data), ("/tmp", "size=1m,mode=1777"));
        assert_eq!((mount.flags, mount.optional), (Flags::NOSUID.with(Flags::NODEV), true));
    }

    /// Nonsense and a way out of the container are refused with words.
    #[test]
    fn bad_lines_say_why() {
        assert!(parse("/mnt", "/r").unwrap_err().contains("SOURCE TARGET TYPE"));
        assert!(
            parse("/etc ../../etc none bind 0 0", "/r")
                .unwrap_err()
                .contains("leaves the container")
        );
        assert!(parse("/mnt /mnt none bind 0 0", "/r").unwrap_err().contains("write `mnt`"));
    }
}
