//! What a running container is really made of, read from the kernel and not from the configuration.

use std::collections::BTreeMap;
use std::fs;

use super::super::image::OWN_PATH;
use super::super::mount;
use super::super::mount::Source;
use super::super::spec::Spec;
use super::super::{Mounted, Room};
use super::spawn::{Launch, Running};

pub fn room(launch: &Launch, running: &Running) -> Room {
    let spec = &launch.spec;
    let text = fs::read_to_string(format!("/proc/{}/mountinfo", running.pid)).unwrap_or_default();
    let points = points(&text);
    let mut mounts = mounted(spec, &points);
    mounts.iter_mut().for_each(|mounted| mounted.dead = is_dead(running.pid.as_raw(), mounted));
    Room {
        rootfs: spec.rootfs.clone(),
        fstype: points.get("/").map(|p| p.fstype.to_string()).unwrap_or_default(),
        mounts,
    }
}

/// Whether this is a volume that the container mounted itself, and nobody in it serves it any more.
fn is_dead(container: i32, mounted: &Mounted) -> bool {
    let space = |pid: i32| fs::read_link(format!("/proc/{pid}/ns/pid")).ok();
    let words = |pid: i32| fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let serves = |pid: &i32| {
        let words = words(*pid);
        words.starts_with(b"glusterfs\0")
            && words.split(|byte| *byte == 0).any(|word| word == mounted.target.as_bytes())
            && space(*pid) == space(container)
    };
    mounted.fstype == "fuse.glusterfs"
        && mounted.source.contains(":/")
        && !everybody().iter().any(serves)
}

/// What is mounted besides the furniture. A mount of the configuration is told by what it says it is bound from.
fn mounted(spec: &Spec, points: &BTreeMap<&str, Point>) -> Vec<Mounted> {
    let configured = spec.mounts.iter().filter_map(|line| mount::parse(line, &spec.rootfs).ok());
    let sources: BTreeMap<String, String> = configured
        .map(|mount| match mount.source {
            Source::Outside { path, .. } | Source::Inside(path) => (mount.target, path),
            Source::Fs { name, .. } => (mount.target, name),
        })
        .collect();
    let told =
        points.iter().filter(|(target, _)| sources.contains_key(**target) || !is_furniture(target));
    let mounted = told.map(|(target, point)| Mounted {
        target: (*target).into(),
        source: sources.get(*target).cloned().unwrap_or_else(|| point.source.into()),
        fstype: point.fstype.into(),
        dead: false,
    });
    mounted.take(SHOWN_MOUNTS).collect()
}

const SHOWN_MOUNTS: usize = 16;

/// Whether what is mounted there belongs to every room.
fn is_furniture(target: &str) -> bool {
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

/// Mount point → the topmost mount there.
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

/// Process ids of everything that we see, sorted.
pub fn everybody() -> Vec<i32> {
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    let mut pids: Vec<i32> = all.filter_map(|e| e.file_name().to_str()?.parse().ok()).collect();
    pids.sort_unstable();
    pids
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The topmost mount at a place is what counts: a volume bound over a folder is the volume.
    #[test]
    fn the_topmost_mount_counts() {
        let info = "1 0 0:1 / / rw - fuse.aufs none rw\n2 1 0:2 / /mnt rw shared:1 - ext4 /dev/vda rw\n\
                    3 2 0:3 / /mnt rw - fuse.glusterfs server1:/gv0 rw\n";
        let types: Vec<_> =
            points(info).into_iter().map(|(at, point)| (at, point.fstype)).collect();
        assert_eq!(types, [("/", "fuse.aufs"), ("/mnt", "fuse.glusterfs")]);
    }

    /// What the container mounted itself is told, its furniture is not; a bind of the configuration is told by its path.
    #[test]
    fn furniture_is_not_told() {
        let info = "1 0 0:1 / / rw - ext4 /dev/vda rw\n2 1 0:2 / /proc rw - proc proc rw\n3 1 0:3 / /dev/pts rw - devpts d rw\n\
                    4 1 0:4 / /srv rw - fuse.glusterfs server1:/gv0 rw\n5 1 0:1 /mnt/x /data rw - ext4 /dev/vda rw\n";
        let spec = Spec { mounts: vec!["/mnt/x data none bind 0 0".into()], ..Spec::default() };
        let told: Vec<_> =
            mounted(&spec, &points(info)).into_iter().map(|m| (m.target, m.source)).collect();
        let pair = |a: &str, b: &str| (a.to_string(), b.to_string());
        assert_eq!(told, [pair("/data", "/mnt/x"), pair("/srv", "server1:/gv0")]);
    }
}
