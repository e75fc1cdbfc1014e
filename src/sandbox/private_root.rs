//! Builds server1's root file system from the host's programs and the world's own folders.
//!
//! | path | contents |
//! |---|---|
//! | `/`, with `/home`, `/opt` and new folders | stored in the world's folder |
//! | `/usr` `/bin` `/lib…` `/sys`, the entries of `/opt` | the host's, recursively read-only |
//! | `/etc` `/var` `/usr/sbin` `/sbin` | the host's, under a writable overlayfs layer |
//! | `/data` `/mnt` `/srv` `/root` | stored, each a mount |
//! | `/var/lib/lxc` `/var/lib/glusterd` `/var/log/glusterfs` | stored, each a mount |
//! | `/tmp` `/run` `/dev` `/dev/shm` | new and private |
//! | `/proc` | for the world's own PID namespace |
//! | `/sys/fs/cgroup/…` | for root, the world's own cgroups (see [`cgroup`]) |
//! | the folders on `PATH` and those of `--see` | the host's, read-only, at the same paths |
//! | the working folder | the host's, writable, at the same path |
//!
//! Nothing else of the host is visible, in particular no home directory. A Unix socket accepts
//! connections even through a read-only mount, and homes are full of sockets (ssh-agent, tmux,
//! docker). Sockets in the visible folders are covered with `/dev/null`. A socket or named pipe
//! seen through overlayfs is not connected to the host's socket or pipe of that name.
//!
//! The root is built in the three steps described in [`super::detached_tree`]: take, leave, put.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{FileTypeExt, lchown, symlink};
use std::path::{Path, PathBuf};

use nix::mount::MsFlags;
use nix::unistd::chdir;

use super::detached_tree::{READ_ONLY, TAME, Tree};
use super::layers::{self, Layer};
use super::mounts::{self, make_dir, make_dirs, make_mount_point, mount_at, restricted, tmpfs};
use super::world_folder::Place;
use super::{
    Error, Result, While, allowed_folders, cgroup, id_map, machines, own_exe, shims, system_files,
};
use crate::i18n::Message;

/// The inputs for building a root file system.
#[derive(Debug)]
pub struct Root<'a> {
    pub place: &'a Place,
    /// The host folder that the world can write to. It has the same path inside the world.
    pub work: Option<&'a Path>,
    /// Host folders that the world can read. They have the same paths inside the world.
    pub see: &'a [PathBuf],
    /// If the host's root opens the world, a user namespace with the world's IDs (see [`id_map`]).
    pub owner: Option<&'a OwnedFd>,
}

/// The host directories that hold programs and their data.
const PROGRAMS: &[&str] = &[
    "/bin",
    "/sbin",
    "/lib",
    "/lib32",
    "/lib64",
    "/libx32",
    "/usr",
    "/nix/store",
    "/gnu/store",
    "/snap",
    "/sys",
];
/// Device nodes taken from the host.
const DEVICES: &[&str] = &["null", "zero", "full", "random", "urandom", "tty", "fuse"];
/// The folder below the world's `disk` that is server1's `/`.
const ROOT_FOLDER: &str = "rootfs";
/// The other folders below `disk`, with their mount points and attributes. Some allow set-user-ID
/// bits, because programs in containers need them.
const STORED: &[(&str, &str, u64)] = &[
    ("keeper", "/run/terrarium/world", TAME),
    ("home", "/root", TAME),
    ("lxc", "/var/lib/lxc", libc::MOUNT_ATTR_NODEV),
    // These two mounts also hide the state and the logs of any GlusterFS that is installed on the
    // host.
    ("glusterd", "/var/lib/glusterd", TAME),
    ("log", "/var/log/glusterfs", TAME),
    ("data", "/data", libc::MOUNT_ATTR_NODEV),
    ("mnt", "/mnt", libc::MOUNT_ATTR_NODEV),
    ("srv", "/srv", libc::MOUNT_ATTR_NODEV),
];
/// Directories in the layers that are covered with an empty tmpfs. Some hold the mail and home
/// directories below `/var`, and the others hold the settings of the host's LXC and GlusterFS.
/// Hiding those settings means that installing either program on the host does not affect a world.
const HIDDEN: &[&str] =
    &["/etc/lxc", "/etc/glusterfs", "/var/home", "/var/roothome", "/var/mail", "/var/spool/mail"];
/// Paths that all servers share, besides those that come from the host.
const SHARED: &[&str] = &["/dev", "/proc", "/run/terrarium", "/tmp"];

/// All the mounts and links that are taken from the host before this process leaves the host's file
/// system.
#[derive(Default)]
struct Parts {
    /// Read-only program directories, with their mount points.
    programs: Vec<(Tree, PathBuf)>,
    /// Program directories that are symbolic links, as target and path: `usr/bin`, `/bin`.
    links: Vec<(PathBuf, PathBuf)>,
    layers: Vec<Layer>,
    /// All other mounts, parents first.
    others: Vec<(Tree, PathBuf)>,
    /// The working folder, the `--see` folders and the folders on `PATH`.
    folders: Vec<PathBuf>,
}

impl Root<'_> {
    /// Builds the root file system and switches to it, which makes the host's file system
    /// unreachable. Returns the socket on which the keeper will listen.
    ///
    /// The process must have its own mount namespace and be PID 1 of a PID namespace.
    pub fn enter(&self) -> Result<OwnedFd> {
        self.owner.map_or(Ok(()), |_| id_map::make_for_nobody())?;
        let socket = self.place.make_socket()?;
        mounts::make_private()?;
        let mut parts = Parts::default();
        take_programs(&mut parts)?;
        self.take_others(&mut parts)?;

        let scratch = self.place.dir.join("root");
        tmpfs(&scratch, "mode=755")?;
        chdir(&scratch).when(|| format!("entering {}", scratch.display()))?;
        parts.layers = layers::build(self.place)?;
        // The kernel allows mounting a new /proc only while the host's /proc is still visible.
        make_dir(Path::new("proc"), 0o555)?;
        mount_proc(Path::new("proc"))?;
        let proc = Tree::take(Path::new("proc"), 0)?;

        self.take_root()?.make_root(Path::new("new"))?;
        assemble(&parts)?;
        // Mount /proc last, so that a malicious symbolic link cannot redirect the steps above
        // through /proc/self/fd.
        proc.put_over(Path::new("/proc"))?;
        Ok(socket)
    }

    /// Returns the file system that becomes `/`.
    ///
    /// Like the other servers' roots, it is on disk even in a temporary world. A tmpfs would be
    /// smaller than the disk, and because a volume weights its bricks by size, a brick on the tmpfs
    /// would get almost no files.
    fn take_root(&self) -> Result<Tree> {
        make_dirs(&self.place.disk().join(ROOT_FOLDER))?;
        self.take_stored(ROOT_FOLDER, TAME)
    }

    /// Takes a folder below the world's `disk` and makes the world's root its owner.
    fn take_stored(&self, name: &str, attributes: u64) -> Result<Tree> {
        let path = self.place.disk().join(name);
        if let Some(id) = self.owner.map(|_| id_map::NOBODYS) {
            lchown(&path, Some(id), Some(id))
                .when(|| format!("changing the owner of {}", path.display()))?;
        }
        Tree::take(&path, attributes)
    }

    /// Takes the world's stored folders, the devices and the user's folders.
    fn take_others(&self, parts: &mut Parts) -> Result<()> {
        let trees = &mut parts.others;
        for (name, at, attributes) in STORED {
            if self.place.disk().join(name).is_dir() {
                trees.push((self.take_stored(name, *attributes)?, at.into()));
            }
        }
        let mut take = |from: &Path, to: PathBuf, attributes| {
            Tree::take(from, attributes).map(|tree| trees.push((tree, to)))
        };
        take(&self.place.socket(), crate::world::wire::SOCKET.into(), TAME)?;
        take(&own_exe()?, Path::new(shims::BIN).join("terrarium"), READ_ONLY | TAME)?;
        for device in DEVICES.iter().map(|name| Path::new("/dev").join(name)) {
            if fs::metadata(&device).is_ok_and(|found| found.file_type().is_char_device()) {
                take(&device, device.clone(), 0)?;
            }
        }
        for (group, at) in cgroup::delegated(&self.place.name) {
            take(&group, at, TAME)?;
        }
        parts.folders = self.see.iter().cloned().chain(extra_path_folders()).collect();
        for folder in &parts.folders {
            take(folder, folder.clone(), READ_ONLY | TAME)?;
        }
        if let Some(work) = self.work {
            trees.extend(self.take_work(work, &parts.folders)?);
            parts.folders.push(work.into());
        }
        for socket in sockets(&parts.folders) {
            trees.push((Tree::take(Path::new("/dev/null"), READ_ONLY | TAME)?, socket));
        }
        // Nested folders are mounted after their parents. A virtual environment inside the working
        // folder therefore stays read-only, which matters because the user also runs its programs
        // on the host.
        trees.sort_by(|(_, one), (_, other)| one.cmp(other));
        Ok(())
    }

    /// Takes the working folder. If a `read_only` folder is inside the working folder, each
    /// directory on the path between the two becomes a separate mount, because a mount point cannot
    /// be renamed. Otherwise the world could rename such a directory and put a writable folder at
    /// the read-only folder's path.
    fn take_work(&self, work: &Path, read_only: &[PathBuf]) -> Result<Vec<(Tree, PathBuf)>> {
        let ancestors = read_only.iter().flat_map(|folder| folder.ancestors().skip(1));
        let folders: BTreeSet<&Path> =
            ancestors.filter(|folder| folder.starts_with(work)).chain([work]).collect();
        let take = |folder: &Path| {
            // Use a path relative to the current directory, because the working folder's absolute
            // path may by now refer to a different directory.
            let relative = Path::new(".").join(folder.strip_prefix(work).unwrap_or(folder));
            let tree = Tree::take(&relative, TAME)?;
            self.owner.map_or(Ok(()), |owner| tree.map_ids(owner)).map_err(|reason| {
                let advice = Message::new("sandbox-no-id-mapping").with("reason", reason);
                Error::new(folder.display().to_string(), advice)
            })?;
            Ok((tree, folder.into()))
        };
        folders.into_iter().map(take).collect()
    }
}

/// Takes the host's program directories. The entries of `/opt` are taken one by one, so that each
/// server can add entries of its own.
fn take_programs(parts: &mut Parts) -> Result<()> {
    let optional = fs::read_dir("/opt").into_iter().flatten().flatten();
    let optional = optional.map(|entry| Path::new("/opt").join(entry.file_name()));
    for path in PROGRAMS.iter().map(PathBuf::from).chain(optional) {
        if let Ok(target) = fs::read_link(&path) {
            parts.links.push((target, path));
        } else if path.is_dir() || path.is_file() {
            parts.programs.push((Tree::take(&path, READ_ONLY | TAME)?, path));
        }
    }
    Ok(())
}

/// Returns the folders on `PATH` that the world would not otherwise see, such as `~/bin`. Leaves
/// out any folder that contains the home directory.
fn extra_path_folders() -> BTreeSet<PathBuf> {
    let is_visible = |folder: &Path| {
        let mut tops = PROGRAMS.iter().chain(layers::LAYERED).chain(&["/opt"]);
        tops.any(|top| folder.starts_with(Path::new("/").join(top)))
    };
    let home = std::env::var_os("HOME").map(PathBuf::from).unwrap_or_default();
    // An empty entry in PATH means the current directory. Such an entry must not make the current
    // directory visible in the world.
    let here = std::env::current_dir().unwrap_or_default();
    let skip = |folder: &PathBuf| is_visible(folder) || home.starts_with(folder) || *folder == here;
    let folders = allowed_folders::on_path().into_iter().filter(|folder| !skip(folder));
    folders.filter_map(|folder| allowed_folders::to_read(&folder).ok()).collect()
}

/// Returns the bound sockets in `folders`. If a socket was bound by a relative name, that name is
/// looked up in each of the folders.
fn sockets(folders: &[PathBuf]) -> BTreeSet<PathBuf> {
    let table = fs::read("/proc/self/net/unix").unwrap_or_default();
    let table = String::from_utf8_lossy(&table);
    // The name is the eighth column and may contain spaces.
    let name =
        |line| (0..7).try_fold(line, |rest: &str, _| Some(rest.trim_start().split_once(' ')?.1));
    let names = table
        .lines()
        .filter_map(name)
        .filter(|name| !name.starts_with('@') && !name.contains(".."));
    let paths =
        names.flat_map(|name| folders.iter().map(move |folder| (folder, folder.join(name))));
    let is_socket =
        |path: &Path| fs::symlink_metadata(path).is_ok_and(|found| found.file_type().is_socket());
    let found = paths
        .filter(|(folder, path)| path.starts_with(folder) && is_socket(path))
        .map(|(_, path)| path);
    found.collect()
}

/// Mounts all parts in the new root. The host's file system is gone, so no link can lead to it.
fn assemble(parts: &Parts) -> Result<()> {
    system_files::create_directories(machines::HOME_MACHINE)?;
    parts.programs.iter().try_for_each(|(tree, at)| tree.put_over(at))?;
    for (target, path) in &parts.links {
        path.parent().map_or(Ok(()), make_mount_point)?;
        system_files::link(target, path)?;
    }
    mount_layers(&parts.layers)?;
    for (dir, mode) in [("/tmp", "mode=1777"), ("/dev", "mode=755"), ("/dev/shm", "mode=1777")] {
        make_mount_point(Path::new(dir))?;
        tmpfs(Path::new(dir), mode)?;
    }
    for (tree, at) in &parts.others {
        // Never rename anything inside one of the user's folders.
        let is_nested = parts.folders.iter().any(|folder| at != folder && at.starts_with(folder));
        if is_nested { tree.put(at) } else { tree.put_over(at) }?;
    }
    reset_keeper_folder()?;
    // Ignore errors, because the user may have put something else at this path.
    let _ = fs::create_dir_all("/data/brick1");
    populate_dev()?;
    let is_new_etc = |layer: &Layer| {
        layer.is_new && layer.server == machines::HOME_MACHINE && layer.dir == Path::new("/etc")
    };
    if parts.layers.iter().any(is_new_etc) {
        system_files::write_configuration(machines::HOME_MACHINE)?;
    }
    let bin = Path::new(shims::BIN);
    let program = bin.join("terrarium");
    shims::commands().try_for_each(|name| system_files::link(&program, &bin.join(name)))?;
    system_files::link_mount_helpers()?;
    system_files::write_shared_paths(&shared_paths(parts))
}

/// Mounts the layers of all servers and covers the host directories that they must not show.
fn mount_layers(all: &[Layer]) -> Result<()> {
    for Layer { tree, server, dir, .. } in all {
        let at = layers::location(server, dir);
        if dir.parent() == Some(Path::new("/")) {
            tree.put_over(&at)?;
        } else {
            // Ignore errors: in a saved world, the user may have replaced this subdirectory of a
            // layer.
            let _ = tree.put(&at);
        }
    }
    for server in machines::servers() {
        let temporary = layers::location(&server, Path::new("/var/tmp"));
        make_mount_point(&temporary)?;
        tmpfs(&temporary, "mode=1777")?;
        let hidden = HIDDEN.iter().map(|dir| layers::location(&server, Path::new(dir)));
        let hidden: BTreeSet<PathBuf> = hidden.filter_map(|dir| dir.canonicalize().ok()).collect();
        hidden.iter().filter(|dir| dir.is_dir()).try_for_each(|dir| tmpfs(dir, "mode=755"))?;
    }
    Ok(())
}

/// Returns the paths that the other servers share with server1, omitting any that are inside
/// another.
fn shared_paths(parts: &Parts) -> Vec<PathBuf> {
    let programs = parts.programs.iter().map(|(_, at)| at);
    let from_host = programs.chain(parts.links.iter().map(|(_, at)| at)).chain(&parts.folders);
    let mut paths: Vec<_> = from_host.cloned().chain(SHARED.iter().map(PathBuf::from)).collect();
    paths.sort();
    paths.dedup_by(|inner, outer| inner.starts_with(outer));
    paths
}

/// Empties the keeper's log folder, and removes the journal unless it is a folder of plain files.
/// A saved world may contain anything at these paths.
fn reset_keeper_folder() -> Result<()> {
    let [journal, log] =
        ["journal", "log"].map(|name| Path::new("/run/terrarium/world").join(name));
    let is_file = |entry: io::Result<fs::DirEntry>| {
        entry.and_then(|it| it.file_type()).is_ok_and(|it| it.is_file())
    };
    let is_journal = fs::read_dir(&journal).is_ok_and(|mut all| all.all(is_file));
    for path in [Some(&log), (!is_journal).then_some(&journal)].into_iter().flatten() {
        let _ = fs::remove_file(path).or_else(|_| id_map::remove_tree(path));
    }
    make_dirs(&log)
}

/// Creates the standard links in `/dev`, the names of the spare disk, and private pseudo-terminals.
fn populate_dev() -> Result<()> {
    for (name, target) in [
        ("fd", "/proc/self/fd"),
        ("stdin", "/proc/self/fd/0"),
        ("stdout", "/proc/self/fd/1"),
        ("stderr", "/proc/self/fd/2"),
        ("ptmx", "pts/ptmx"),
    ] {
        symlink(target, Path::new("/dev").join(name)).when(|| format!("linking /dev/{name}"))?;
    }
    ["/dev/sdb", "/dev/sdb1"].iter().try_for_each(|disk| system_files::write(disk, ""))?;
    make_dir(Path::new("/dev/pts"), 0o755)?;
    let options = Some("newinstance,ptmxmode=0666,mode=620");
    let flags = MsFlags::MS_NOSUID | MsFlags::MS_NOEXEC;
    mount_at(Some("devpts"), Path::new("/dev/pts"), Some("devpts"), flags, options)
}

/// Mounts a `/proc` for the PID namespace of this process.
pub fn mount_proc(at: &Path) -> Result<()> {
    mount_at(Some("proc"), at, Some("proc"), restricted() | MsFlags::MS_NOEXEC, None)
}
