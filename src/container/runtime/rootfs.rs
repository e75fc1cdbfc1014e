//! Root filesystems made, copied and removed.
//!
//! Bytes come by copy (a reflink where the filesystem can), never by a link into the host. `ldd` tells what a program needs.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use super::super::image::{EXTRA, Host, Item, Recipe, TOOLS};
use super::store::{ContainerDir, own_program};
use super::{Doing, Error};
use crate::sandbox::shims;

/// Where programs are looked for.
const PROGRAM_DIRS: &[&str] = &["/usr/bin", "/bin", "/usr/sbin", "/sbin", "/usr/local/bin"];

/// Finds out what this machine has for an image.
pub fn host() -> Host {
    let find = |name: &str| {
        PROGRAM_DIRS.iter().map(|d| format!("{d}/{name}")).find(|p| Path::new(p).is_file())
    };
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
    if !libraries(&path).ok()?.is_empty() {
        return None;
    }
    let listed =
        Command::new(&path).arg("--list-full").output().ok().filter(|o| o.status.success())?;
    let applets = String::from_utf8(listed.stdout).ok()?.lines().map(String::from).collect();
    Some((path, applets))
}

/// Makes what the recipe says below `root`; gives the number of bytes.
pub fn make(recipe: &Recipe, root: &Path) -> Result<u64, Error> {
    fs::create_dir_all(root).doing(|| format!("make {}", root.display()))?;
    for item in &recipe.items {
        make_item(root, item).doing(|| format!("make {item:?} in {}", root.display()))?;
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
            carry(root, path)?;
            carry_libraries(root, path)
        }
        Item::Needs(path) => carry_libraries(root, path),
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

/// Copies a file of the host, under its own path.
fn carry(root: &Path, path: &str) -> io::Result<()> {
    let target = inside(root, path);
    target.parent().map_or(Ok(()), fs::create_dir_all)?;
    copy_file(Path::new(path), &target)
}

fn carry_libraries(root: &Path, program: &str) -> io::Result<()> {
    libraries(program)?.iter().try_for_each(|library| carry(root, library))
}

/// The libraries and the loader that a program needs; a static program and a script need none.
fn libraries(program: &str) -> io::Result<Vec<String>> {
    let said = Command::new("ldd").arg(program).output()?;
    let words = String::from_utf8_lossy(&said.stdout);
    Ok(words.split_whitespace().filter(|word| word.starts_with('/')).map(String::from).collect())
}

/// Copies a file's bytes and permission bits, if it is not there yet.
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

/// Sets permission bits; those that change ids only where the world allows them (see `sandbox::seccomp`).
fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    let set = |mode| fs::set_permissions(path, fs::Permissions::from_mode(mode));
    set(mode & 0o7777)
        .or_else(|refused| if mode & 0o6000 == 0 { Err(refused) } else { set(mode & 0o1777) })
}

/// Copies a whole tree: files, links, directories, permissions, owners where we may.
pub fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    let meta = fs::symlink_metadata(from)?;
    let kind = meta.file_type();
    if kind.is_symlink() {
        symlink(fs::read_link(from)?, to)?;
    } else if kind.is_dir() {
        fs::create_dir_all(to)?;
        for entry in fs::read_dir(from)? {
            let entry = entry?;
            copy_tree(&entry.path(), &to.join(entry.file_name()))?;
        }
    } else if kind.is_file() {
        copy_bytes(from, to)?;
    } else {
        let mode = nix::sys::stat::Mode::from_bits_truncate(meta.mode());
        let kind = nix::sys::stat::SFlag::from_bits_truncate(meta.mode());
        let _ = nix::sys::stat::mknod(to, kind, mode, meta.rdev()); // an ordinary user may make fifos and sockets alone
        return Ok(());
    }
    let _ = std::os::unix::fs::lchown(to, Some(meta.uid()), Some(meta.gid()));
    if !kind.is_symlink() {
        set_mode(to, meta.mode())?;
    }
    Ok(())
}

/// How many bytes the files below a directory have; a file with several names counts once.
pub fn size(root: &Path) -> u64 {
    fn walk(path: &Path, seen: &mut BTreeSet<(u64, u64)>) -> u64 {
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

/// Removes a container: its root filesystem and its directory. What is mounted below it stays mounted and is an error.
pub fn destroy(place: &ContainerDir) -> Result<(), Error> {
    let dir = place.dir();
    let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
    let below =
        mounts.lines().filter_map(|l| l.split(' ').nth(4)).find(|p| Path::new(p).starts_with(&dir));
    if let Some(point) = below {
        return Err(Error::said(format!("{point} is mounted: unmount it first (umount {point})")));
    }
    fs::remove_dir_all(&dir).doing(|| format!("remove {}", dir.display()))
}
