//! The mounts that need a FUSE process: an `aufs:` root, and `aufs` or `glusterfs` mount entries.
//!
//! They are mounted in the world with mount(8) before the container starts, bound into it, and
//! unmounted when it stops. The root is mounted at the container's `rootfs`, and mount entry N is
//! mounted at `mounts/N` in the container's directory.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::super::layers::Backend;
use super::super::mount::{self, Create, Flags, Mount, Source};
use super::super::spec::Spec;
use super::super::wording::explain;
use super::store::ContainerDir;
use super::{Doing, Error};

/// Mounts the file systems and rewrites `spec` to use their mount points.
pub(super) fn mount(place: &ContainerDir, spec: &mut Spec) -> Result<(), Error> {
    // Release old mounts first. Mounts can be left over after a monitor was killed or the world was
    // reopened, and they may no longer match the config.
    release(place, Some(spec));
    if let Some(layers) = &spec.layers {
        if let Some(missing) = layers.lower.iter().find(|path| !Path::new(path).is_dir()) {
            return Err(explain("container-layer-missing", missing).into());
        }
        spec.rootfs = place.rootfs();
        fs::create_dir_all(&layers.upper).at(&layers.upper)?;
        fs::create_dir_all(&spec.rootfs).at(&spec.rootfs)?;
        if layers.backend == Backend::Aufs {
            mount_at(Path::new(&spec.rootfs), "aufs", "none", &layers.aufs_option())?;
        }
    }
    for (number, line) in spec.mounts.iter_mut().enumerate() {
        // Skip a malformed line here, because the mount plan reports it later.
        let Ok(entry) = mount::parse(line, &spec.rootfs) else { continue };
        let Source::Fs { fstype, name } = &entry.source else { continue };
        let fstype = fstype.trim_start_matches("fuse.");
        if ["aufs", "glusterfs"].contains(&fstype) {
            let point = place.dir().join(format!("mounts/{number}"));
            *line = match mount_at(&point, fstype, name, &entry.data) {
                Ok(()) => bind_entry(&point, &entry),
                Err(_) if entry.optional => String::new(),
                Err(error) => return Err(error),
            };
        }
    }
    spec.mounts.retain(|line| !line.is_empty());
    Ok(())
}

/// Returns a mount entry that bind-mounts `point` at the target of `entry`.
fn bind_entry(point: &Path, entry: &Mount) -> String {
    let is_set = |name: &&str| Flags::named(name).is_some_and(|(f, _)| entry.flags.0 & f.0 != 0);
    let mut options = vec!["bind"];
    options.extend(["ro", "nosuid", "nodev", "noexec"].into_iter().filter(is_set));
    options.extend((entry.create == Some(Create::Dir)).then_some("create=dir"));
    options.extend(entry.optional.then_some("optional"));
    let (source, target) = (point.display().to_string(), &entry.target[1..]);
    format!("{} {} none {} 0 0", mount::escaped(&source), mount::escaped(target), options.join(","))
}

fn mount_at(point: &Path, fstype: &str, source: &str, options: &str) -> Result<(), Error> {
    fs::create_dir_all(point).at(point)?;
    if below(point).iter().any(|mounted| mounted == point) {
        return Ok(()); // left from the last run, and too busy to be unmounted
    }
    let options = if options.is_empty() { "defaults" } else { options };
    run("mount", &["-t", fstype, "-o", options, source, &point.to_string_lossy()])
}

/// Unmounts the file systems that [`mount()`] mounted, except those that the user is still using.
pub(super) fn release(place: &ContainerDir, spec: Option<&Spec>) {
    let layers = spec.and_then(|spec| spec.layers.as_ref());
    let has_union = layers.is_some_and(|layers| layers.backend == Backend::Aufs);
    let entries = place.dir().join("mounts");
    if !has_union && !entries.exists() {
        return;
    }
    for point in below(&place.dir()) {
        let is_root = has_union && point == Path::new(&place.rootfs());
        if is_root || point.parent() == Some(&entries) {
            let _ = run("umount", &[&point.to_string_lossy()]);
        }
    }
}

/// Returns the mount points at or below a directory.
pub(super) fn below(dir: &Path) -> Vec<PathBuf> {
    let mounts = fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let points = mounts.lines().filter_map(|line| line.split(' ').nth(1)).map(mount::unescaped);
    points.map(PathBuf::from).filter(|point| point.starts_with(dir)).collect()
}

fn run(program: &str, args: &[&str]) -> Result<(), Error> {
    let output = Command::new(program).args(args).stdin(Stdio::null()).output().at(program)?;
    if output.status.success() {
        return Ok(());
    }
    let complaint = String::from_utf8_lossy(&output.stderr);
    Err(Error::said(format!("{program} {}: {}", args.join(" "), complaint.trim())))
}
