//! Creating, copying and removing root file systems.
//!
//! Files are copied (as reflinks where the file system supports them) and never linked to the host.
//! `ldd` lists the libraries that a program needs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use nix::fcntl::OFlag;
use nix::sys::stat::Mode;

use super::super::image::{EXTRA, Host, Item, Recipe, TOOLS};
use super::super::wording::explain;
use super::host_programs::{find, libraries};
use super::store::{self, ContainerDir, own_program};
use super::{Doing, Error, helper_mounts, network};
use crate::sandbox::shims;
use crate::sys::{Of, get_xattr, list_xattrs, set_xattr};

/// A device number and an inode number.
type Inode = (u64, u64);

/// Finds the host's programs that an image can use.
pub fn host() -> Host {
    let busybox = find("busybox").and_then(static_busybox);
    let names = if busybox.is_some() { EXTRA } else { TOOLS };
    let hosts = fs::read_to_string("/etc/hosts").unwrap_or_default();
    let machines = hosts
        .lines()
        .filter(|l| l.starts_with("10.77."))
        .fold(String::new(), |all, l| all + l + "\n");
    let own = own_program().map(|p| p.display().to_string());
    let helpers = shims::MOUNT_HELPERS.iter().map(ToString::to_string).collect();
    Host { busybox, tools: names.split(' ').filter_map(find).collect(), own, helpers, machines }
}

fn static_busybox(path: String) -> Option<(String, Vec<String>)> {
    if !libraries(&[&path]).ok()?.is_empty() {
        return None;
    }
    let listed =
        Command::new(&path).arg("--list-full").output().ok().filter(|o| o.status.success())?;
    let applets = String::from_utf8(listed.stdout).ok()?.lines().map(String::from).collect();
    Some((path, applets))
}

/// Creates the recipe's items below `root`. Returns their total size in bytes.
pub fn make(recipe: &Recipe, root: &Path) -> Result<u64, Error> {
    fs::create_dir_all(root).doing(|| root.display().to_string())?;
    for item in &recipe.items {
        make_item(root, item).doing(|| inside(root, item.path()).display().to_string())?;
    }
    Ok(size(root))
}

fn make_item(root: &Path, item: &Item) -> io::Result<()> {
    match item {
        Item::Dir(path, mode) => make_dir(&inside(root, path), *mode),
        Item::Text(path, mode, text) => {
            let path = inside(root, path);
            fs::write(&path, text)?;
            fs::set_permissions(&path, fs::Permissions::from_mode(*mode))
        }
        Item::Link(path, target) => match symlink(target, inside(root, path)) {
            Err(e) if e.kind() == io::ErrorKind::AlreadyExists => Ok(()),
            done => done,
        },
        Item::Copy(from, to) => copy_file(Path::new(from), &inside(root, to)),
        Item::Program(path) => {
            import(root, path)?;
            import_libraries(root, path)
        }
        Item::Needs(path) => import_libraries(root, path),
    }
}

fn inside(root: &Path, path: &str) -> PathBuf {
    root.join(path.trim_start_matches('/'))
}

fn make_dir(path: &Path, mode: u32) -> io::Result<()> {
    match fs::DirBuilder::new().mode(mode).create(path) {
        Err(e) if e.kind() == io::ErrorKind::AlreadyExists => Ok(()),
        Err(e) => Err(e),
        Ok(()) => fs::set_permissions(path, fs::Permissions::from_mode(mode)),
    }
}

/// Copies a host file to the same path in the image.
fn import(root: &Path, path: &str) -> io::Result<()> {
    let target = inside(root, path);
    target.parent().map_or(Ok(()), fs::create_dir_all)?;
    copy_file(Path::new(path), &target)
}

fn import_libraries(root: &Path, program: &str) -> io::Result<()> {
    libraries(&[program])?.iter().try_for_each(|library| import(root, library))
}

/// Copies a file's contents and permissions, unless the target exists.
fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    if to.exists() {
        return Ok(());
    }
    copy_bytes(from, to)?;
    set_mode(to, fs::metadata(from)?.mode())
}

fn copy_bytes(from: &Path, to: &Path) -> io::Result<()> {
    io::copy(&mut fs::File::open(from)?, &mut fs::File::create(to)?).map(drop)
}

/// Sets permission bits. The setuid and setgid bits are dropped if the world refuses them (see
/// `sandbox::seccomp`).
fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    let set = |mode| fs::set_permissions(path, fs::Permissions::from_mode(mode));
    set(mode & 0o7777)
        .or_else(|refused| if mode & 0o6000 == 0 { Err(refused) } else { set(mode & 0o1777) })
}

/// Copies a tree with its permissions, modification times, hard links and `user.*` attributes.
/// Owners are preserved if their ids exist in the world.
pub fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    copy_entry(from, to, &mut BTreeMap::new())
}

/// Copies one entry of a tree. The `copied` map holds the first copy of each hard-linked inode.
fn copy_entry(from: &Path, to: &Path, copied: &mut BTreeMap<Inode, PathBuf>) -> io::Result<()> {
    let meta = fs::symlink_metadata(from)?;
    let kind = meta.file_type();
    if kind.is_symlink() {
        symlink(fs::read_link(from)?, to)?;
    } else if kind.is_dir() {
        fs::create_dir_all(to)?;
        for entry in fs::read_dir(from)? {
            let entry = entry?;
            copy_entry(&entry.path(), &to.join(entry.file_name()), copied)?;
        }
    } else if kind.is_file() {
        if meta.nlink() > 1 {
            let first = copied.entry((meta.dev(), meta.ino())).or_insert_with(|| to.into());
            if first != to {
                return fs::hard_link(first, to);
            }
        }
        copy_bytes(from, to)?;
    } else {
        let mode = Mode::from_bits_truncate(meta.mode());
        let kind = nix::sys::stat::SFlag::from_bits_truncate(meta.mode() & libc::S_IFMT);
        // A user namespace can create FIFOs, sockets and overlayfs whiteouts, but no devices.
        let _ = nix::sys::stat::mknod(to, kind, mode, meta.rdev());
        return Ok(());
    }
    let _ = std::os::unix::fs::lchown(to, Some(meta.uid()), Some(meta.gid()));
    if !kind.is_symlink() {
        let (original, copy) = (fs::File::open(from)?, fs::File::open(to)?);
        copy_attributes(&original, &copy);
        copy.set_modified(meta.modified()?)?;
        set_mode(to, meta.mode())?;
    }
    Ok(())
}

/// Copies the extended attributes that the target accepts. They matter because overlayfs uses an
/// extended attribute to mark opaque directories.
fn copy_attributes(from: &fs::File, to: &fs::File) {
    let (from, to) = (Of::File(from.as_fd()), Of::File(to.as_fd()));
    for key in list_xattrs(from).unwrap_or_default() {
        if let Ok(value) = get_xattr(from, &key[..]) {
            let _ = set_xattr(to, &key[..], &value, 0);
        }
    }
}

/// Changes the host name in `/etc/hostname` and `/etc/hosts` of a copied root file system.
///
/// `layers` are the root's directories, with the writable one first. Symbolic links are not
/// followed, so an image cannot redirect the write to a file of the world.
pub(crate) fn rename_host(layers: &[&str], old: &str, new: &str) {
    let open = |root: &str, path: &str, flags: OFlag| {
        let flags = flags | OFlag::O_CLOEXEC | OFlag::O_NONBLOCK | OFlag::O_NOFOLLOW;
        let etc = Path::new(root).join("etc").symlink_metadata();
        etc.ok().filter(fs::Metadata::is_dir)?;
        let mode = Mode::from_bits_truncate(0o644);
        nix::fcntl::open(&Path::new(root).join(path), flags, mode).ok().map(fs::File::from)
    };
    let read = |root: &&str, path| {
        io::read_to_string(open(root, path, OFlag::O_RDONLY)?.take(1 << 20)).ok()
    };
    let renamed =
        |word: &str| if word.trim_end() == old { word.replace(old, new) } else { word.into() };
    for path in ["etc/hostname", "etc/hosts"] {
        let Some(text) = layers.iter().find_map(|root| read(root, path)) else { continue };
        let changed: String = text.split_inclusive(char::is_whitespace).map(renamed).collect();
        if changed != text && text.len() < 1 << 20 {
            let _ = make_dir(&Path::new(layers[0]).join("etc"), 0o755);
            let file = open(layers[0], path, OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_TRUNC);
            let _ = file.map(|mut file| file.write_all(changed.as_bytes()));
        }
    }
}

/// Returns the total size of the files below a directory. Hard links count once.
pub fn size(root: &Path) -> u64 {
    fn walk(path: &Path, seen: &mut BTreeSet<Inode>) -> u64 {
        let Ok(meta) = fs::symlink_metadata(path) else { return 0 };
        if meta.is_dir() {
            return fs::read_dir(path)
                .into_iter()
                .flatten()
                .flatten()
                .map(|e| walk(&e.path(), seen))
                .sum();
        }
        if meta.nlink() > 1 && !seen.insert((meta.dev(), meta.ino())) { 0 } else { meta.len() }
    }
    walk(root, &mut BTreeSet::new())
}

/// Removes a container's directory, including its root file system.
///
/// Fails if the user has mounted something below it, or if another container uses it as a layer.
pub fn destroy(place: &ContainerDir) -> Result<(), Error> {
    ensure_movable(place)?;
    fs::remove_dir_all(place.dir()).doing(|| place.dir().display().to_string())?;
    network::release(place);
    Ok(())
}

/// Checks that the container's directory can be moved or removed, that is, that nothing depends on
/// its path.
pub(crate) fn ensure_movable(place: &ContainerDir) -> Result<(), Error> {
    ensure_no_clones(place)?;
    helper_mounts::release(place, place.spec().ok().as_ref());
    match helper_mounts::below(&place.dir()).first() {
        Some(point) => Err(explain("container-still-mounted", point.display()).into()),
        None => Ok(()),
    }
}

/// Checks that no other container has one of this container's directories as a lower layer.
pub(crate) fn ensure_no_clones(place: &ContainerDir) -> Result<(), Error> {
    let is_clone = |other: &ContainerDir| {
        let lower = other.spec().ok().and_then(|spec| spec.layers).map(|layers| layers.lower);
        other != place
            && lower.iter().flatten().any(|path| Path::new(path).starts_with(place.dir()))
    };
    let lxcpaths = BTreeSet::from([place.lxcpath.as_path(), Path::new(store::LXC_PATH)]);
    let all = lxcpaths.into_iter().flat_map(|lxcpath| store::all(lxcpath).unwrap_or_default());
    let clones: Vec<String> = all.filter(is_clone).map(|clone| clone.name).collect();
    if clones.is_empty() {
        Ok(())
    } else {
        Err(explain("container-has-clones", clones.join(", ")).into())
    }
}
