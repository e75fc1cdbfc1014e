//! A mount in a container, and the fstab syntax that `lxc.mount.entry` uses for it.
//!
//! A line is `source target type options dump pass`. The target is relative to the container's
//! root, or starts with the path of that root. The options are kernel flags, `bind` or `rbind`,
//! propagation modes, and LXC's `create=dir`, `create=file` and `optional`. Any other option is
//! passed to the file system.
//!
//! See fstab(5), mount(8) and "MOUNT POINTS" in lxc.container.conf(5).

use super::wording::explain;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mount {
    pub source: Source,
    /// The absolute path inside the container.
    pub target: String,
    pub flags: Flags,
    /// The options for the file system.
    pub data: String,
    /// What to create if the target does not exist.
    pub create: Option<Create>,
    /// Whether the container starts even if this mount fails.
    pub optional: bool,
}

impl Mount {
    /// Returns a required mount without flags or options, whose target must already exist.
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

    /// Returns true if the mount must be prepared before `pivot_root`, while the world is still
    /// visible.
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
    /// A bind mount of a path in the world.
    Outside {
        path: String,
        /// Whether to include the mounts below the path.
        recursive: bool,
    },
    /// A bind mount of a path in the container.
    Inside(String),
    /// A new instance of a file system.
    Fs {
        fstype: String,
        /// The first column of `/proc/mounts`.
        name: String,
    },
}

/// The kind of mount point to create.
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

    /// Looks up a mount(8) option. Returns its flag and whether the option sets it (`noexec`) or
    /// clears it (`exec`).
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

/// Parses an fstab line. `rootfs` is the path of the container's root. The line's target may start
/// with that path.
pub fn parse(line: &str, rootfs: &str) -> Result<Mount, String> {
    let fields: Vec<String> = line.split_whitespace().map(unescaped).collect();
    let [source, target, fstype, rest @ ..] = fields.as_slice() else {
        return Err(explain("container-mount-syntax", line).to_string());
    };
    let inside = target.strip_prefix(rootfs).unwrap_or(target);
    if inside == target && target.starts_with('/') {
        let inside = target.trim_start_matches('/');
        return Err(explain("container-mount-absolute", target).with("inside", inside).to_string());
    }
    let inside = inside.trim_matches('/');
    if inside.split('/').any(|part| part == "..") {
        return Err(explain("container-mount-outside", target).to_string());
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

/// Encodes a field of an fstab line.
pub(crate) fn escaped(field: &str) -> String {
    field.replace('\\', "\\134").replace(' ', "\\040").replace('\t', "\\011")
}

/// Decodes the octal escapes of fstab, such as `\040` for a space.
pub(crate) fn unescaped(field: &str) -> String {
    field.replace("\\040", " ").replace("\\011", "\t").replace("\\134", "\\")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kernel flags are separated from file system options, and the target may start with the
    /// root's path.
    #[test]
    fn flags_and_data() {
        let line =
            "tmpfs /var/lib/lxc/c/rootfs/tmp tmpfs nosuid,nodev,optional,size=1m,mode=1777 0 0";
        let mount = parse(line, "/var/lib/lxc/c/rootfs").unwrap();
        assert_eq!((&*mount.target, &*mount.data), ("/tmp", "size=1m,mode=1777"));
        assert_eq!((mount.flags, mount.optional), (Flags::NOSUID.with(Flags::NODEV), true));
    }

    /// Malformed lines and targets outside the container are refused with an explanation.
    #[test]
    fn bad_lines_say_why() {
        assert!(parse("/mnt", "/r").unwrap_err().contains("SOURCE TARGET TYPE"));
        assert!(parse("/etc ../../etc none bind 0 0", "/r").unwrap_err().contains("../../etc"));
        assert!(parse("/mnt /mnt none bind 0 0", "/r").unwrap_err().contains("`mnt`"));
    }
}
