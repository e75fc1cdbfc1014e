//! The meaning of a container's config.
//!
//! [`Spec::read`] applies the entries in order. An unsupported key is not an error: it is listed in
//! [`Spec::notes`], which `lxc-start` prints. An invalid value is an error.

use std::collections::BTreeMap;

use super::capability;
use super::config::{Entry, Malformed};
use super::layers::{Layers, parse_rootfs};
use super::values::{self, boolean, command, count, number, signal};
use super::wording::explain;
use crate::i18n::Message;

/// The capabilities that every container loses, because they act on the host. The names are those
/// of `lxc.cap.drop`, and the numbers are those of capabilities(7).
pub const DROPPED: &[(&str, i32)] = &[
    ("sys_module", 16),
    ("sys_rawio", 17),
    ("sys_time", 25),
    ("mac_override", 32),
    ("mac_admin", 33),
];

/// The kinds of `lxc.hook.*` that are run.
const HOOKS: &[&str] = &["pre-start", "start-host", "start", "post-stop"];

/// Keys that are accepted without a note, because ignoring them changes nothing that a user sees.
const HARMLESS: &str = "\
    rootfs.mount rootfs.managed rootfs.backend arch tty.dir console.path kmsg monitor.unshare \
    log.file log.level log.syslog hook.version mount.auto autodev.tmpfs.size signal.reboot";

/// Prefixes of the keys that LXC has and this program does not implement.
const UNSUPPORTED: &str = "\
    apparmor. selinux. seccomp. hook keyring. namespace. sysctl. proc. no_new_privs monitor. \
    console. autodev signal. rootfs. sched. time. cgroup. idmap prlimit. init. net. network.";

/// A container as its config describes it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Spec {
    pub name: String,
    /// The path of the root directory, regardless of what is mounted there. For a layered root,
    /// this is the writable layer until the runtime replaces it with the mount point.
    pub rootfs: String,
    /// The layers of an `overlay:` or `aufs:` root.
    pub layers: Option<Layers>,
    /// The mount options of the root, such as `ro`.
    pub rootfs_options: String,
    /// The host name, which defaults to the container's name.
    pub hostname: String,
    /// The lines of `lxc.mount.entry`, in order.
    pub mounts: Vec<String>,
    /// The files named by `lxc.mount.fstab`.
    pub fstabs: Vec<String>,
    pub net: BTreeMap<u32, Net>,
    /// The program of PID 1 and its arguments.
    pub init: Vec<String>,
    /// The default command of `lxc-execute`.
    pub execute: Vec<String>,
    /// The working directory of PID 1, or empty for `/`.
    pub init_cwd: String,
    /// The user and group id of PID 1.
    pub init_ids: (u32, u32),
    /// The variables of `lxc.environment`. A variable without a value is inherited from
    /// `lxc-start`.
    pub environment: Vec<(String, Option<String>)>,
    /// The number of terminals `/dev/tty1`, `/dev/tty2` and so on.
    pub ttys: usize,
    /// The maximum number of pseudo-terminals.
    pub ptys: Option<usize>,
    /// The file that records the console's output.
    pub console_log: Option<String>,
    /// The signal that asks init to shut down. The default is SIGPWR.
    pub halt_signal: Option<i32>,
    /// The capabilities of `lxc.cap.drop`, one bit for each.
    pub cap_drop: u64,
    /// The capabilities of `lxc.cap.keep`, if it is set.
    pub cap_keep: Option<u64>,
    /// The cgroup limits of either version: a control file such as `memory.max`, and its value.
    pub cgroup: Vec<(String, String)>,
    /// The resource limits. Each has a name such as `nofile`, a soft limit and a hard limit. `None`
    /// means unlimited.
    pub prlimits: Vec<(String, Option<u64>, Option<u64>)>,
    /// The hooks: kind and command line.
    pub hooks: Vec<(String, String)>,
    pub autostart: Autostart,
    /// Whether the container is destroyed when it stops.
    pub ephemeral: bool,
    /// One message for each entry that is ignored.
    pub notes: Vec<String>,
}

/// The settings that `lxc-autostart` uses.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Autostart {
    pub enabled: bool,
    /// Containers with a higher number start first.
    pub order: i32,
    /// The seconds to wait before the next container starts.
    pub delay: u32,
    pub groups: Vec<String>,
}

/// A network interface.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Net {
    /// `empty`, `none` or `veth`.
    pub kind: String,
    /// The bridge to connect to.
    pub link: Option<String>,
    /// The name inside the container. The default is `eth0`, `eth1` and so on.
    pub name: Option<String>,
    /// The name of the host end of the veth pair.
    pub pair: Option<String>,
    /// The MAC address, in which `x` stands for any digit.
    pub hwaddr: Option<String>,
    pub mtu: Option<u32>,
    /// Addresses such as `10.0.3.5/24`.
    pub ipv4: Vec<String>,
    /// Addresses such as `fd00::5/64`.
    pub ipv6: Vec<String>,
    /// The IPv4 default gateway. `auto` means the bridge's address.
    pub gateway: Option<String>,
}

impl Spec {
    /// Interprets the entries of a config.
    pub fn read(name: &str, entries: &[Entry]) -> Result<Self, Malformed> {
        let mut spec = Self { name: name.into(), hostname: name.into(), ..Self::default() };
        spec.init = vec!["/sbin/init".into()];
        let mut unnumbered = 0;
        for entry in entries {
            let key = entry.key.strip_prefix("lxc.").unwrap_or("");
            let applied = if key.starts_with("net.") || key.starts_with("network.") {
                apply_network(&mut spec.net, &mut unnumbered, key, &entry.value)
            } else {
                spec.apply(key, &entry.value)
            };
            let Entry { at, written, .. } = entry;
            let malformed = |why| Malformed { at: at.clone(), why: format!("{written}: {why}") };
            if !applied.map_err(malformed)? {
                let is_known = UNSUPPORTED.split(' ').any(|prefix| key.starts_with(prefix));
                let id = if is_known { "container-key-ignored" } else { "container-key-unknown" };
                spec.notes.push(format!("{at}: {}", explain(id, written)));
            }
        }
        Ok(spec)
    }

    /// Returns true if LXC has this key, whether or not Terrarium supports it.
    pub(crate) fn is_key(key: &str) -> bool {
        let Some(key) = key.strip_prefix("lxc.") else { return false };
        UNSUPPORTED.split(' ').any(|prefix| key.starts_with(prefix))
            || !matches!(Self::default().apply(key, ""), Ok(false))
    }

    /// Returns true if the container uses the network namespace of its server.
    pub fn shares_network(&self) -> bool {
        self.net.values().any(|n| n.kind == "none")
    }

    /// Returns the capabilities that the config removes, one bit for each.
    pub(crate) fn dropped_capabilities(&self) -> u64 {
        self.cap_drop | self.cap_keep.map_or(0, |kept| !kept)
    }

    /// Applies an entry whose key is given without the `lxc.` prefix. Returns false if the entry is
    /// ignored.
    fn apply(&mut self, key: &str, value: &str) -> Result<bool, Message> {
        match key {
            "rootfs.path" => (self.rootfs, self.layers) = parse_rootfs(value)?,
            "rootfs.options" => self.rootfs_options = value.into(),
            "uts.name" => self.hostname = value.into(),
            "mount.entry" => append(&mut self.mounts, value),
            "mount.fstab" => append(&mut self.fstabs, value),
            "net" | "network" if value.is_empty() => self.net.clear(),
            "autodev" if value == "1" => {}
            "tty.max" => self.ttys = count(value, 63)?,
            "pty.max" => self.ptys = Some(count(value, 1 << 20)?).filter(|most| *most > 0),
            "console.logfile" => self.console_log = non_empty(value),
            "cap.drop" if value.is_empty() => self.cap_drop = 0,
            "cap.drop" => self.cap_drop |= capabilities(value)?,
            "cap.keep" if value.is_empty() => self.cap_keep = None,
            "cap.keep" if value == "none" => self.cap_keep = Some(0),
            "cap.keep" => *self.cap_keep.get_or_insert(0) |= capabilities(value)?,
            "init.cmd" if value.is_empty() => self.init = vec!["/sbin/init".into()],
            "init.cmd" => self.init = command(value)?,
            "execute.cmd" => self.execute = command(value)?,
            "init.cwd" => self.init_cwd = command(value)?.join(" "),
            "init.uid" => self.init_ids.0 = number(value)?,
            "init.gid" => self.init_ids.1 = number(value)?,
            "environment" if value.is_empty() => self.environment.clear(),
            "environment" => self.environment.push(values::variable(value)?),
            "signal.halt" => self.halt_signal = Some(signal(value)?),
            "signal.stop" => return Ok(signal(value)? == signal("KILL")?),
            "start.auto" => self.autostart.enabled = boolean(value)?,
            "start.order" => self.autostart.order = number(value)?,
            "start.delay" => self.autostart.delay = number(value)?,
            "group" if value.is_empty() => self.autostart.groups.clear(),
            "group" => {
                let groups = value.split([' ', '\t', ',']).filter_map(non_empty);
                self.autostart.groups.extend(groups);
            }
            "ephemeral" => self.ephemeral = boolean(value)?,
            key if HARMLESS.split(' ').any(|harmless| harmless == key) => {}
            key => return self.apply_family(key, value),
        }
        Ok(true)
    }

    /// Applies a key whose last part is an arbitrary name, such as `prlimit.nofile`.
    fn apply_family(&mut self, key: &str, value: &str) -> Result<bool, Message> {
        match key.split_once('.').unwrap_or((key, "")) {
            // A container has a fixed set of devices, so device rules have nothing to restrict.
            ("cgroup" | "cgroup2", file) if file.starts_with("devices.") => {}
            ("cgroup", file) if file.starts_with("dir") || file == "relative" => return Ok(false),
            ("cgroup" | "cgroup2", file) => self.cgroup.push((file.into(), value.into())),
            ("hook", kind) if HOOKS.contains(&kind) && value.is_empty() => {
                self.hooks.retain(|(other, _)| other != kind);
            }
            ("hook", kind) if HOOKS.contains(&kind) => self.hooks.push((kind.into(), value.into())),
            ("prlimit", "core") => return Ok(false),
            ("prlimit", name) => {
                let (soft, hard) = values::limit(value)?;
                self.prlimits.push((name.into(), soft, hard));
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}

/// Applies a network entry. Old configs do not number their interfaces. In such a config, each
/// `lxc.network.type` starts a new interface, and the `unnumbered` argument counts these
/// interfaces.
fn apply_network(
    interfaces: &mut BTreeMap<u32, Net>,
    unnumbered: &mut u32,
    key: &str,
    value: &str,
) -> Result<bool, Message> {
    let (index, key) = if let Some(key) = key.strip_prefix("network.") {
        *unnumbered += u32::from(key == "type");
        (unnumbered.saturating_sub(1), key)
    } else {
        let numbered = key.strip_prefix("net.").and_then(|rest| rest.split_once('.'));
        let (index, key) = numbered.ok_or_else(|| Message::new("container-net-unnumbered"))?;
        (number(index)?, key)
    };
    let net = interfaces.entry(index).or_default();
    // An address may be followed by its broadcast address. Ignore it, because the broadcast address
    // is always computed.
    let address = value.split_whitespace().next().unwrap_or_default();
    match key {
        "type" if ["empty", "none", "veth"].contains(&value) => net.kind = value.into(),
        "type" => return Err(explain("container-net-type", value)),
        "link" => net.link = non_empty(value),
        "name" => net.name = non_empty(value),
        "veth.pair" => net.pair = non_empty(value),
        "flags" => {} // an interface is always brought up
        "hwaddr" => {
            net.hwaddr = non_empty(value);
            net.hwaddr.as_ref().map(|text| values::hardware_address(text, 0)).transpose()?;
        }
        "mtu" => net.mtu = non_empty(value).map(|mtu| number(&mtu)).transpose()?,
        "ipv4" | "ipv4.address" => append(&mut net.ipv4, address),
        "ipv6" | "ipv6.address" => append(&mut net.ipv6, address),
        "ipv4.gateway" => net.gateway = non_empty(value),
        _ => return Ok(false),
    }
    Ok(true)
}

/// Appends a value to a list. An empty value clears the list.
fn append(list: &mut Vec<String>, value: &str) {
    if value.is_empty() { list.clear() } else { list.push(value.into()) }
}

fn non_empty(value: &str) -> Option<String> {
    (!value.is_empty()).then(|| value.into())
}

fn capabilities(names: &str) -> Result<u64, Message> {
    names.split_whitespace().try_fold(0, |bits, name| {
        Ok(bits | capability::bit(name).ok_or_else(|| explain("container-capability", name))?)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::container::config;

    fn spec(text: &str) -> Result<Spec, Malformed> {
        Spec::read("c1", &config::read("config", text, &mut |_| Err("none".into()))?)
    }

    /// The homework's config uses the key names from before LXC 2.1.
    #[test]
    fn the_homeworks_config_is_understood() {
        let spec = spec(
            "lxc.rootfs = /var/lib/lxc/aufstest2/rootfs/\nlxc.utsname = aufstest2\n\
             lxc.tty = 4\nlxc.pts = 1024\nlxc.network.type = empty\n\
             lxc.cap.drop = sys_module mac_admin\nlxc.haltsignal = SIGRTMIN+3\n",
        )
        .unwrap();
        assert_eq!(spec.rootfs, "/var/lib/lxc/aufstest2/rootfs");
        assert_eq!((&*spec.hostname, spec.ttys, spec.halt_signal), ("aufstest2", 4, Some(37)));
        assert_eq!((&*spec.net[&0].kind, spec.cap_drop), ("empty", 1 << 16 | 1 << 33));
        assert_eq!(spec.notes, Vec::<String>::new());
    }

    #[test]
    fn an_empty_value_clears_the_list() {
        let text = "lxc.mount.entry = a\nlxc.mount.entry =\nlxc.mount.entry = b\n";
        assert_eq!(spec(text).unwrap().mounts, ["b"]);
    }

    #[test]
    fn ignored_keys_are_listed_with_their_lines() {
        let notes = spec("lxc.apparmor.profile = generated\nlxc.colour = red\n").unwrap().notes;
        let unsupported = explain("container-key-ignored", "lxc.apparmor.profile");
        let unknown = explain("container-key-unknown", "lxc.colour");
        assert_eq!(notes, [format!("config:1: {unsupported}"), format!("config:2: {unknown}")]);
    }

    #[test]
    fn an_invalid_value_is_reported_with_file_line_and_key() {
        for (line, hint) in [
            ("lxc.rootfs.path = aufs:/a", "aufs:LOWER:UPPER"),
            ("lxc.rootfs.path = zfs:/a", "`zfs`"),
            ("lxc.cap.drop = fly", "`fly`"),
            ("lxc.net.0.type = macvlan", "veth"),
            ("lxc.net.0.hwaddr = 7", "00:16:3e"),
            ("lxc.signal.halt = SIGNOPE", "`SIGNOPE`"),
            ("lxc.init.cmd = 'a", "`'a`"),
            ("lxc.tty.max = 100", "63"),
        ] {
            let error = spec(line).unwrap_err().to_string();
            assert!(error.starts_with("config:1: lxc.") && error.contains(hint), "{line}: {error}");
        }
    }

    #[test]
    fn limits_environment_and_commands_are_parsed() {
        let spec = spec(
            "lxc.cgroup2.memory.max = 64M\nlxc.prlimit.nofile = 10:unlimited\n\
             lxc.environment = A=b c\nlxc.init.cmd = /bin/sh -c 'sleep 1'\nlxc.cap.keep = chown\n",
        )
        .unwrap();
        assert_eq!(spec.cgroup, [("memory.max".into(), "64M".into())]);
        assert_eq!(spec.prlimits, [("nofile".into(), Some(10), None)]);
        assert_eq!(spec.environment, [("A".into(), Some("b c".into()))]);
        assert_eq!(spec.init, ["/bin/sh", "-c", "sleep 1"]);
        assert_eq!(spec.dropped_capabilities(), !1);
    }
}
