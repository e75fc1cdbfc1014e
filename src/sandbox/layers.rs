//! Writable overlayfs layers over the host's `/etc`, `/var` and `/usr/sbin`. Each server has its
//! own layers.
//!
//! The outer stage mounts the layers of all servers when the world opens. A server cannot mount its
//! own layers later, because it would need direct access to the host's directories, where the
//! host's sockets would still accept connections.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

use nix::mount::{MntFlags, MsFlags, umount2};

use super::detached_tree::{TAME, Tree};
use super::mounts::{make_dir, make_dirs, mount_at, restricted, tmpfs};
use super::world_folder::Place;
use super::{Result, While, is_host_root, machines};

/// Host directories that get a layer, besides those returned by [`sbin_directories`].
pub(super) const LAYERED: &[&str] = &["etc", "var"];
/// Where the layers of all servers except server1 are mounted, in one folder per server.
pub(crate) const OTHER_SERVERS: &str = "/run/terrarium/layers";
/// Directories that are created in each new layer. The host's directories of the same name would
/// not be writable, because their owner is not mapped.
const WRITABLE: &[&str] =
    &["var/lib/lxc", "var/lib/glusterd", "var/log/glusterfs", "var/cache", "var/spool"];
/// Like `WRITABLE`, but each directory is created only if the host has it.
const WRITABLE_IF_PRESENT: &[&str] = &[
    "etc/default",
    "etc/apt/sources.list.d",
    "etc/apt/trusted.gpg.d",
    "etc/yum.repos.d",
    "etc/systemd/system",
];
/// A tmpfs that holds the layers while they are built. Afterwards, the tmpfs cannot be reached by
/// any path.
const SCRATCH: &str = ".layers";
/// The temporary mount point, used while the layers are built, of the layers saved in the world's
/// folder.
const SAVED: &str = ".layers/kept";
/// Files in the host's `/var` that exceed this size are not copied.
const MAX_COPY_BYTES: u64 = 1 << 16;

/// One server's overlay of one host directory.
pub(super) struct Layer {
    pub tree: Tree,
    pub server: String,
    pub dir: PathBuf,
    /// Whether the layer has just been created, so that it contains no changes.
    pub is_new: bool,
}

/// Mounts all layers, using the current directory as scratch space. Parents precede their children.
pub(super) fn build(place: &Place) -> Result<Vec<Layer>> {
    make_dir(Path::new(SCRATCH), 0o700)?;
    tmpfs(Path::new(SCRATCH), "mode=700,size=25%")?;
    // A temporary world keeps its layers in memory.
    if !place.is_passing() {
        Tree::take(&place.disk().join("layers"), TAME)?.put(Path::new(SAVED))?;
    }
    let mut layers = Vec::new();
    directories().try_for_each(|dir| add_layers(&dir, &mut layers))?;
    umount2(SCRATCH, MntFlags::MNT_DETACH).when(|| "hiding the layers")?;
    Ok(layers)
}

/// Returns the absolute paths of the directories that have a layer.
pub(super) fn directories() -> impl Iterator<Item = PathBuf> {
    LAYERED.iter().map(|name| Path::new("/").join(name)).chain(sbin_directories())
}

/// Returns where a server's version of the absolute path `dir` is mounted on server1.
pub(super) fn location(server: &str, dir: &Path) -> PathBuf {
    if server == machines::HOME_MACHINE {
        return dir.into();
    }
    Path::new(OTHER_SERVERS).join(server).join(dir.strip_prefix("/").unwrap_or(dir))
}

/// Returns the directories in which mount(8) looks for helpers: the targets of `/usr/sbin` and
/// `/sbin`. They may be the same directory, or `/usr/bin`.
pub(super) fn sbin_directories() -> BTreeSet<PathBuf> {
    ["/usr/sbin", "/sbin"].iter().filter_map(|sbin| fs::canonicalize(sbin).ok()).collect()
}

/// Adds a layer over the host's `dir` for each server. The layers are saved in the world's folder,
/// or kept in memory if that folder's file system does not support overlayfs.
///
/// The kernel does not let an ordinary user overlay a directory that has mounts below it. In that
/// case the files in `dir` are copied, and its subdirectories get their own layers. Within `/var`,
/// this fallback applies only to the ancestors of [`WRITABLE`]; any other directory with mounts
/// below it stays empty.
fn add_layers(dir: &Path, layers: &mut Vec<Layer>) -> Result<()> {
    let relative = dir.strip_prefix("/").unwrap_or(dir);
    let name = relative.to_string_lossy().replace('/', "-");
    let (lower, mut subdirectories) = (Path::new(SCRATCH).join("lower").join(&name), Vec::new());
    make_dirs(&lower)?;
    if let Err(error) = mount_at(dir.to_str(), &lower, None, MsFlags::MS_BIND, None) {
        let is_needed = WRITABLE.iter().any(|path| Path::new(path).starts_with(relative));
        if dir.starts_with("/var") && !is_needed {
            return Err(error);
        }
        copy(dir, &lower, &mut subdirectories);
    }
    for server in machines::servers() {
        let is_home = server == machines::HOME_MACHINE;
        let folder = if is_home { name.clone() } else { format!("{server}-{name}") };
        let mount_in = |store| overlay(&lower, relative, &Path::new(store).join(&folder));
        let (tree, is_new) = mount_in(SAVED).or_else(|_| mount_in(SCRATCH))?;
        layers.push(Layer { tree, server, dir: dir.into(), is_new });
    }
    subdirectories.retain(|dir| fs::read_dir(dir).is_ok_and(|mut all| all.next().is_some()));
    subdirectories.iter().for_each(|dir| drop(add_layers(dir, layers)));
    Ok(())
}

/// Copies the files and links of the host's `dir`, except large files in `/var`. Copies `/etc`
/// recursively. Elsewhere, creates empty subdirectories and adds them to `subdirectories`.
fn copy(dir: &Path, to: &Path, subdirectories: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        let _ = match entry.metadata() {
            Ok(it) if it.is_dir() && dir.starts_with("/etc") => {
                fs::create_dir(&to).map(|()| copy(&from, &to, subdirectories))
            }
            Ok(it) if it.is_dir() => fs::create_dir(to).map(|()| subdirectories.push(from)),
            Ok(it) if it.is_symlink() => fs::read_link(from).and_then(|target| symlink(target, to)),
            Ok(it) if it.is_file() && (it.len() <= MAX_COPY_BYTES || !dir.starts_with("/var")) => {
                fs::copy(from, to).map(drop)
            }
            _ => Ok(()),
        };
    }
}

/// Mounts an overlay of `lower` whose changes go to `store`. `relative` is the overlay's final
/// location. Returns the overlay and whether it is new.
///
/// Processes in the world can put anything into the directory `upper`, including symbolic links.
/// This function therefore uses paths inside `upper` only if the overlay has just been created.
fn overlay(lower: &Path, relative: &Path, store: &Path) -> Result<(Tree, bool)> {
    let [upper, work] = ["upper", "work"].map(|name| store.join(name));
    make_dirs(&work)?;
    let is_new = !upper.is_dir();
    if is_new {
        make_dirs(&upper)?;
        let present = WRITABLE_IF_PRESENT.iter().filter(|path| Path::new("/").join(path).is_dir());
        for path in WRITABLE.iter().chain(present) {
            if let Ok(inside) = Path::new(path).strip_prefix(relative) {
                make_dirs(&upper.join(inside))?;
            }
        }
        fs::metadata(lower)
            .and_then(|found| fs::set_permissions(&upper, found.permissions()))
            .when(|| format!("setting the mode of {}", upper.display()))?;
    }
    let paths = format!(
        "lowerdir={},upperdir={},workdir={}",
        lower.display(),
        upper.display(),
        work.display()
    );
    let options = if is_host_root() { paths } else { paths + ",userxattr" };
    mount_at(Some("overlay"), &upper, Some("overlay"), restricted(), Some(&options))?;
    // The kernel creates this directory with mode 0, so not even its owner could remove it.
    let _ = fs::set_permissions(work.join("work"), fs::Permissions::from_mode(0o700));
    Ok((Tree::take(&upper, 0)?, is_new))
}
