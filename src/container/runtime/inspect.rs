//! The actual state of a running container, read from `/proc` rather than from its config.

use std::collections::BTreeMap;
use std::fs;

use super::super::image::OWN_PATH;
use super::super::layers::Backend;
use super::super::mount;
use super::super::mount::Source;
use super::super::spec::Spec;
use super::super::{Details, FileSystems, Mounted};
use super::spawn::{Launch, Running};

/// The namespaces that a container can have, by their names in `/proc/PID/ns`.
const NAMESPACES: &[&str] = &["user", "mnt", "pid", "uts", "ipc", "net", "cgroup"];
/// The maximum number of processes that are reported.
const SHOWN_PROCESSES: usize = 32;
/// The maximum number of characters that are reported for each command line.
const SHOWN_COMMAND: usize = 200;

/// Returns the container's root file system and mounts.
pub fn room(launch: &Launch, running: &Running) -> FileSystems {
    let spec = &launch.spec;
    let text = fs::read_to_string(format!("/proc/{}/mountinfo", running.pid)).unwrap_or_default();
    let points = points(&text);
    let mut mounts = mounted(spec, &points);
    mounts.iter_mut().for_each(|mounted| mounted.dead = is_dead(running.pid.as_raw(), mounted));
    FileSystems {
        rootfs: spec.rootfs.clone(),
        fstype: points.get("/").map(|p| p.fstype.to_string()).unwrap_or_default(),
        mounts,
    }
}

/// Returns the container's layers, addresses, namespaces and processes.
pub(super) fn details(spec: &Spec, init: i32) -> Details {
    let overlay = spec.layers.iter().filter(|layers| layers.backend == Backend::Overlay);
    let layers = overlay.flat_map(|layers| layers.all()).enumerate();
    let layers = layers.map(|(i, path)| format!("{path}={}", if i == 0 { "rw" } else { "ro" }));
    let own_namespace = |kind: &&str| {
        let theirs =
            namespace(init, kind).filter(|id| Some(id) != namespace("self", kind).as_ref());
        Some((kind.to_string(), theirs?))
    };
    Details {
        layers: layers.collect(),
        addresses: addresses(spec),
        namespaces: NAMESPACES.iter().filter_map(own_namespace).collect(),
        processes: members(init).into_iter().filter_map(process).take(SHOWN_PROCESSES).collect(),
    }
}

pub(super) fn addresses(spec: &Spec) -> Vec<String> {
    let interfaces = spec.net.values().filter(|net| net.kind == "veth");
    interfaces.flat_map(|net| net.ipv4.iter().chain(&net.ipv6).cloned()).collect()
}

fn namespace(process: impl std::fmt::Display, kind: &str) -> Option<String> {
    Some(fs::read_link(format!("/proc/{process}/ns/{kind}")).ok()?.display().to_string())
}

/// Returns the sorted ids, as the world sees them, of the processes in the pid namespace of `init`.
pub(crate) fn members(init: i32) -> Vec<i32> {
    let Some(own) = namespace(init, "pid") else { return Vec::new() };
    everybody().into_iter().filter(|pid| namespace(pid, "pid").as_ref() == Some(&own)).collect()
}

/// Returns a process's PID inside its container, together with its command line. Returns `None` for
/// a process that runs a lab's check, because reporting that process would cause the lab to run its
/// checks again.
fn process(pid: i32) -> Option<(i32, String)> {
    let read = |file: &str| fs::read(format!("/proc/{pid}/{file}")).ok();
    let unseen = crate::world::UNSEEN.as_bytes();
    let has_marker = |all: Vec<u8>| all.split(|b| *b == 0).any(|entry| entry.starts_with(unseen));
    if read("environ").is_some_and(has_marker) {
        return None;
    }
    let status = String::from_utf8_lossy(&read("status")?).into_owned();
    let field = |name| status.lines().find_map(|line| line.strip_prefix(name)).map(str::trim);
    let inner_pid = field("NSpid:")?.split_whitespace().last()?.parse().ok()?;
    let command = String::from_utf8_lossy(&read("cmdline")?).replace('\0', " ");
    match command.trim_end() {
        "" => Some((inner_pid, format!("[{}]", field("Name:")?))),
        command => Some((inner_pid, command.chars().take(SHOWN_COMMAND).collect())),
    }
}

/// The resources that a container's processes use.
#[derive(Debug, Default)]
pub(crate) struct Usage {
    /// The CPU time of the processes and of their children that have ended.
    pub cpu: std::time::Duration,
    /// The proportional set size in bytes. Each shared page is divided among the processes that use
    /// it.
    pub memory: u64,
    pub processes: usize,
}

/// Measures a container through `/proc`, which works even if it has no cgroup.
pub(crate) fn usage(init: i32) -> Usage {
    let mut usage = Usage::default();
    for pid in members(init) {
        let read = |file| fs::read_to_string(format!("/proc/{pid}/{file}")).unwrap_or_default();
        let (stat, memory) = (read("stat"), read("smaps_rollup"));
        // Fields 14 to 17 of proc_pid_stat(5) are CPU times, in hundredths of a second.
        let times = stat.rsplit(") ").next().unwrap_or_default().split(' ').skip(11).take(4);
        let ticks: u64 = times.flat_map(str::parse::<u64>).sum();
        let pss = memory.lines().find_map(|line| line.strip_prefix("Pss:")?.strip_suffix("kB"));
        usage.cpu += std::time::Duration::from_millis(ticks * 10);
        usage.memory += pss.and_then(|kib| kib.trim().parse::<u64>().ok()).unwrap_or(0) * 1024;
        usage.processes += 1;
    }
    usage
}

/// Returns true if the container mounted this volume itself and the volume's client process has
/// ended.
fn is_dead(container: i32, mounted: &Mounted) -> bool {
    let words = |pid: i32| fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let serves = |pid: &i32| {
        let words = words(*pid);
        words.starts_with(b"glusterfs\0")
            && words.split(|byte| *byte == 0).any(|word| word == mounted.target.as_bytes())
    };
    mounted.fstype == "fuse.glusterfs"
        && mounted.source.contains(":/")
        && !members(container).iter().any(serves)
}

/// Lists the mounts that are not standard. A configured mount is shown with its configured source.
fn mounted(spec: &Spec, points: &BTreeMap<&str, Point>) -> Vec<Mounted> {
    let configured = spec.mounts.iter().filter_map(|line| mount::parse(line, &spec.rootfs).ok());
    let sources: BTreeMap<String, String> = configured
        .map(|mount| match mount.source {
            Source::Outside { path, .. } | Source::Inside(path) => (mount.target, path),
            Source::Fs { name, .. } => (mount.target, name),
        })
        .collect();
    let listed =
        points.iter().filter(|(target, _)| sources.contains_key(**target) || !is_standard(target));
    let mounted = listed.map(|(target, point)| Mounted {
        target: (*target).into(),
        source: sources.get(*target).cloned().unwrap_or_else(|| point.source.into()),
        fstype: point.fstype.into(),
        dead: false,
    });
    mounted.take(SHOWN_MOUNTS).collect()
}

const SHOWN_MOUNTS: usize = 16;

/// Returns true for the mount points that every container has.
fn is_standard(target: &str) -> bool {
    let below = |folder: &str| {
        target.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    target == "/"
        || target == OWN_PATH
        || ["/proc", "/sys", "/dev", "/run"].iter().any(|folder| below(folder))
}

#[derive(Debug, PartialEq, Eq)]
struct Point<'a> {
    fstype: &'a str,
    source: &'a str,
}

/// Maps each mount point to its topmost mount.
fn points(mountinfo: &str) -> BTreeMap<&str, Point<'_>> {
    mountinfo
        .lines()
        .filter_map(|line| {
            let (left, right) = line.split_once(" - ")?;
            let mut right = right.split(' ');
            Some((left.split(' ').nth(4)?, Point { fstype: right.next()?, source: right.next()? }))
        })
        .collect()
}

/// Returns the ids of all visible processes, sorted.
pub fn everybody() -> Vec<i32> {
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    let mut pids: Vec<i32> = all.filter_map(|e| e.file_name().to_str()?.parse().ok()).collect();
    pids.sort_unstable();
    pids
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A volume that is bound over a directory hides the directory's own mount.
    #[test]
    fn the_topmost_mount_counts() {
        let info = "1 0 0:1 / / rw - fuse.aufs none rw\n\
                    2 1 0:2 / /mnt rw shared:1 - ext4 /dev/vda rw\n\
                    3 2 0:3 / /mnt rw - fuse.glusterfs server1:/gv0 rw\n";
        let types: Vec<_> =
            points(info).into_iter().map(|(at, point)| (at, point.fstype)).collect();
        assert_eq!(types, [("/", "fuse.aufs"), ("/mnt", "fuse.glusterfs")]);
    }

    /// Standard mounts are omitted, and a configured bind mount shows its source path.
    #[test]
    fn standard_mounts_are_omitted() {
        let info = "1 0 0:1 / / rw - ext4 /dev/vda rw\n\
                    2 1 0:2 / /proc rw - proc proc rw\n\
                    3 1 0:3 / /dev/pts rw - devpts d rw\n\
                    4 1 0:4 / /srv rw - fuse.glusterfs server1:/gv0 rw\n\
                    5 1 0:1 /mnt/x /data rw - ext4 /dev/vda rw\n";
        let spec = Spec { mounts: vec!["/mnt/x data none bind 0 0".into()], ..Spec::default() };
        let listed: Vec<_> =
            mounted(&spec, &points(info)).into_iter().map(|m| (m.target, m.source)).collect();
        let pair = |a: &str, b: &str| (a.to_string(), b.to_string());
        assert_eq!(listed, [pair("/data", "/mnt/x"), pair("/srv", "server1:/gv0")]);
    }
}
