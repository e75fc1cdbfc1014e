//! What a container shall be: its configuration, understood.
//!
//! [`Spec::read`] goes once over the entries, in order. A key that is not carried out here is no error, but it is named in
//! [`Spec::notes`], and `lxc-start` says them. A value that cannot be understood is an error.

use std::collections::BTreeMap;

use super::config::{Entry, Malformed};

/// A container as its configuration wants it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Spec {
    pub name: String,
    /// The directory that is its root, whatever is mounted there.
    pub rootfs: String,
    /// Mount options of the root: `ro`, …
    pub rootfs_options: String,
    /// The host name; the container's own name if nothing is said.
    pub hostname: String,
    /// Lines of `lxc.mount.entry`, in order.
    pub mounts: Vec<String>,
    pub net: BTreeMap<u32, Net>,
    /// The program of pid 1 and its arguments.
    pub init: Vec<String>,
    /// What the configuration asks for and is not done, in words.
    pub notes: Vec<String>,
}

/// Reads `lxc.rootfs.path`: a path or `dir:PATH`.
fn directory(value: &str) -> Result<String, String> {
    match value.split_once(':') {
        None => Ok(trimmed(value)),
        Some(("dir", path)) => Ok(trimmed(path)),
        Some((backend, _)) => Err(format!(
            "there is no backend `{backend}`: mount what it shall be, and name the directory"
        )),
    }
}

fn trimmed(path: &str) -> String {
    if path.len() > 1 { path.trim_end_matches('/').into() } else { path.into() }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Net {
    /// `empty`, `none` or `veth`.
    pub kind: String,
    pub link: Option<String>,
    /// Its name inside; `eth0`, `eth1`, … by default.
    pub name: Option<String>,
    /// Addresses as `10.0.3.5/24`.
    pub ipv4: Vec<String>,
    /// The default route; `auto` is the bridge's address.
    pub gateway: Option<String>,
}

impl Spec {
    pub fn read(name: &str, entries: &[Entry]) -> Result<Self, Malformed> {
        let mut spec = Self { name: name.into(), hostname: name.into(), ..Self::default() };
        spec.init = vec!["/sbin/init".into()];
        let mut old = 0;
        for entry in entries {
            let done =
                match entry.key.strip_prefix("lxc.net.").or(entry.key.strip_prefix("lxc.network."))
                {
                    Some(_) => take_network(&mut spec.net, &mut old, entry),
                    None => spec.take(entry),
                };
            if !done.map_err(|why| Malformed {
                at: entry.at.clone(),
                why: format!("{}: {why}", entry.written),
            })? {
                spec.notes
                    .push(format!("{}: {}: not known here, left out", entry.at, entry.written));
            }
        }
        Ok(spec)
    }

    pub fn shares_network(&self) -> bool {
        self.net.values().any(|n| n.kind == "none")
    }

    /// Takes an entry in; whether its key is known.
    fn take(&mut self, entry: &Entry) -> Result<bool, String> {
        let value = entry.value.as_str();
        let is_dropped = |word| DROPPED.iter().any(|(name, _)| *name == word);
        match entry.key.strip_prefix("lxc.").unwrap_or("") {
            "rootfs.path" => self.rootfs = directory(value)?,
            "rootfs.options" => self.rootfs_options = value.into(),
            "rootfs.mount" | "rootfs.managed" | "arch" | "tty" | "tty.max" | "tty.dir"
            | "console.path" | "kmsg" => {}
            // There are as many as anybody needs, and the images' own init ends by SIGPWR.
            "pts" | "pty.max" | "haltsignal" | "signal.halt" => {}
            "monitor.unshare" | "log.file" | "log.level" | "log.syslog" | "hook.version" => {}
            "uts.name" => self.hostname = value.into(),
            "mount.entry" => list(&mut self.mounts, value),
            "mount.auto" | "autodev.tmpfs.size" => {}
            "autodev" if value == "1" => {}
            "cap.drop" if value.split_whitespace().all(is_dropped) => {}
            // A container has the device nodes of the list, whatever is said about them.
            key => {
                return Ok(
                    key.starts_with("cgroup.devices.") || key.starts_with("cgroup2.devices.")
                );
            }
        }
        Ok(true)
    }
}

/// Takes an interface's entry in. Old configurations do not number them: each `lxc.network.type` begins the next; `old` counts them.
fn take_network(
    all: &mut BTreeMap<u32, Net>,
    old: &mut u32,
    entry: &Entry,
) -> Result<bool, String> {
    let (number, key) = if let Some(key) = entry.key.strip_prefix("lxc.network.") {
        *old += u32::from(key == "type");
        (old.saturating_sub(1), key)
    } else {
        let rest = entry.key.strip_prefix("lxc.net.").unwrap_or_default();
        let (number, key) =
            rest.split_once('.').ok_or("interfaces are numbered: lxc.net.0.type")?;
        (number.parse().map_err(|_| format!("`{number}` is not a number"))?, key)
    };
    let net = all.entry(number).or_default();
    let value = entry.value.as_str();
    let some = Some(value.to_string()).filter(|v| !v.is_empty());
    match key {
        "type" if ["empty", "none", "veth"].contains(&value) => net.kind = value.into(),
        "type" => return Err(format!("no network of type `{value}`; there are: veth empty none")),
        "link" => net.link = some,
        "name" => net.name = some,
        "flags" | "hwaddr" => {} // it is up, and the kernel gives it an address
        "ipv4" | "ipv4.address" => {
            list(&mut net.ipv4, value.split_whitespace().next().unwrap_or_default())
        }
        "ipv4.gateway" => net.gateway = some,
        _ => return Ok(false),
    }
    Ok(true)
}

/// An empty value empties a list.
fn list(all: &mut Vec<String>, value: &str) {
    if value.is_empty() { all.clear() } else { all.push(value.into()) }
}

/// What is taken from every container: what touches the machine beneath it. Names as in `lxc.cap.drop`, numbers as in capabilities(7).
pub const DROPPED: &[(&str, i32)] = &[
    ("sys_module", 16),
    ("sys_rawio", 17),
    ("sys_time", 25),
    ("mac_override", 32),
    ("mac_admin", 33),
];

#[cfg(test)]
mod tests {
    use super::*;

    fn spec(text: &str) -> Result<Spec, Malformed> {
        Spec::read(
            "c1",
            &crate::container::config::read("config", text, &mut |_| Err("none".into()))?,
        )
    }

    /// The configuration in the homework's picture, old keys and all.
    #[test]
    fn the_homeworks_picture_is_understood() {
        let spec = spec(
            "lxc.rootfs = /var/lib/lxc/aufstest2/rootfs/\nlxc.utsname = aufstest2\nlxc.tty = 4\nlxc.pts = 1024\n\
             lxc.network.type = empty\nlxc.cap.drop = sys_module mac_admin\nlxc.haltsignal = SIGRTMIN+3\n",
        )
        .unwrap();
        assert_eq!(spec.rootfs, "/var/lib/lxc/aufstest2/rootfs");
        assert_eq!(spec.hostname, "aufstest2");
        assert_eq!(spec.net[&0].kind, "empty");
        assert_eq!(spec.notes, Vec::<String>::new());
    }

    /// An empty value empties the list so far.
    #[test]
    fn an_empty_value_empties_the_list() {
        let text = "lxc.mount.entry = a\nlxc.mount.entry =\nlxc.mount.entry = b\n";
        assert_eq!(spec(text).unwrap().mounts, ["b"]);
    }

    /// A value that makes no sense stops the start, with file, line and key.
    #[test]
    fn a_wrong_value_is_an_error() {
        for (line, says) in [
            ("lxc.rootfs.path = overlay:/a:/b", "no backend `overlay`"),
            ("lxc.net.0.type = macvlan", "veth empty none"),
        ] {
            let said = spec(line).unwrap_err().to_string();
            assert!(
                said.starts_with("config:1: lxc.") && said.contains(says),
                "{line:?} said {said:?}"
            );
        }
    }
}
