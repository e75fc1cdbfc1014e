//! The private root: the host's programs, read-only, with the lab's own places around them.
//!
//! Built on a small tmpfs in the outer mount namespace. What is where:
//!
//! | path | what |
//! |---|---|
//! | `/usr` `/bin` `/lib…` `/opt` `/sys` … | the host's, read-only with everything mounted below |
//! | `/etc` `/var` `/usr/sbin` (and `/sbin`) | the host's under a layer of our own (overlayfs), kept in the world's folder |
//! | `/var/lib/lxc` `/var/lib/glusterd` `/data` `/mnt` `/srv` `/root` | the world's, kept in its folder |
//! | `/tmp` `/run` `/dev` `/dev/shm` | fresh and private |
//! | `/proc` | of the world's own pid namespace |
//! | `/sys/fs/cgroup/…` | for root: the world's own control groups (see [`cgroup`]) |
//! | the folders of `PATH` and `--see` | the host's, read-only, at their own paths |
//! | the working folder | the host's, writable, at its own path |
//!
//! Nothing else of the host is there, homes least of all: a socket obeys whoever can name it, be it bound read-only, and homes
//! are full of them (ssh-agent, tmux, docker). Those in the folders that are shown are covered. A socket or fifo in a layer of
//! overlayfs is the world's own, and dead.
//!
//! It is made in the three steps of [`super::detached_tree`]: take, leave, put.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{FileTypeExt, PermissionsExt, lchown, symlink};
use std::path::{Path, PathBuf};

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::unistd::{chdir, pivot_root};

use super::detached_tree::{READ_ONLY, TAME, Tree};
use super::{
    Error, Result, While, allowed_folders, cgroup, id_map, is_host_root, machines, own_exe, shims,
    world_folder::Place,
};

/// What a root is made of.
#[derive(Debug)]
pub struct Root<'a> {
    pub place: &'a Place,
    /// The host's folder that stays writable, at its own path.
    pub work: Option<&'a Path>,
    /// Folders of the host to be read, at their own paths.
    pub see: &'a [PathBuf],
    /// The user namespace of the world's ids, where the machine's root opens it (see [`id_map`]).
    pub owner: Option<&'a OwnedFd>,
}

/// What is shown of the host: where its programs are, and what they need.
const SHOWN: &[&str] = &[
    "bin",
    "sbin",
    "lib",
    "lib32",
    "lib64",
    "libx32",
    "usr",
    "opt",
    "nix/store",
    "gnu/store",
    "snap",
    "sys",
];
/// Host directories that get a layer of our own.
const LAYERED: &[&str] = &["etc", "var"];
/// Folders that are the world's own in a layer from the start: a host directory whose owner is not mapped could not be
/// written to later.
const OURS: &[&str] =
    &["var/lib/lxc", "var/lib/glusterd", "var/log/glusterfs", "var/cache", "var/spool"];
/// Where the layers are while the root is built; later nobody can name them.
const LAYERS: &str = ".layers";
/// Those that are kept in the world's folder.
const KEPT_LAYERS: &str = ".layers/kept";
/// Device nodes taken from the host.
const DEVICES: &[&str] = &["null", "zero", "full", "random", "urandom", "tty", "fuse"];
/// The world's own folders, below its `disk`: where they are seen, and what cannot be in them. Programs of containers need
/// their set-user-id bits.
const KEPT: &[(&str, &str, u64)] = &[
    ("keeper", "/run/terrarium/world", TAME),
    ("home", "/root", TAME),
    ("lxc", "/var/lib/lxc", libc::MOUNT_ATTR_NODEV),
    ("glusterd", "/var/lib/glusterd", TAME),
    ("data", "/data", libc::MOUNT_ATTR_NODEV),
    ("mnt", "/mnt", libc::MOUNT_ATTR_NODEV),
    ("srv", "/srv", libc::MOUNT_ATTR_NODEV),
];
/// Not shown of what else is: settings of the real tools that ours stand in for, so that a world is the same on a machine that has
/// these; and mail and homes, which lie in /var.
const HIDDEN: &[&str] =
    &["/etc/lxc", "/etc/glusterfs", "/var/home", "/var/roothome", "/var/mail", "/var/spool/mail"];
/// Files of the host longer than this are not copied.
const LONGEST: u64 = 1 << 16;

impl Root<'_> {
    /// Builds the root and makes it this process's own: afterwards the host's tree is out of reach. The process must
    /// be in a mount namespace of its own and be pid 1 of a pid namespace.
    ///
    /// Gives the socket on which the keeper is to listen.
    pub fn enter(&self) -> Result<OwnedFd> {
        self.owner.map_or(Ok(()), |_| id_map::make_for_nobody())?;
        let socket = self.place.make_socket()?;
        mount_at(None, Path::new("/"), None, MsFlags::MS_REC | MsFlags::MS_PRIVATE, None)?;
        let taken = self.take()?;
        let root = self.place.dir.join("root");
        tmpfs(&root, "mode=755,size=25%")?;
        chdir(&root).when(|| "entering the private root")?;
        let (layers, fresh) = self.host_directories()?;
        make_dir(Path::new("proc"), 0o555)?;
        mount_proc(Path::new("proc"))?;
        pivot_root(".", ".").when(|| "making the private root the root")?;
        umount2(".", MntFlags::MNT_DETACH).when(|| "leaving the host's root")?;
        chdir("/").when(|| "entering the private root")?;
        furnish(&taken, &layers, fresh)?;
        Ok(socket)
    }

    /// What is shown of the host, into the root that we stand in. Gives what has a layer, and whether the world has changed nothing yet.
    fn host_directories(&self) -> Result<(Vec<(Tree, PathBuf)>, bool)> {
        for name in SHOWN {
            let (from, to) = (Path::new("/").join(name), Path::new(name));
            if from.is_symlink() {
                let target = fs::read_link(&from).when(|| format!("reading {}", from.display()))?;
                symlink(target, to).when(|| format!("linking /{name}"))?;
            } else if from.is_dir() {
                make_dirs(to)?;
                Tree::take(&from, READ_ONLY | TAME)?.put(to)?;
            }
        }
        make_dir(Path::new(LAYERS), 0o700)?;
        tmpfs(Path::new(LAYERS), "mode=700,size=25%")?;
        // What a world for one command changes of them is gone with it, and lies in memory.
        if !self.place.is_passing() {
            Tree::take(&self.place.disk().join("layers"), TAME)?.put(Path::new(KEPT_LAYERS))?;
        }
        let mut layers = Vec::new();
        let layered = LAYERED.iter().map(|name| Path::new("/").join(name)).chain(sbins());
        let fresh = layered.map(|dir| layer(&dir, &mut layers)).collect::<Result<Vec<bool>>>()?;
        umount2(LAYERS, MntFlags::MNT_DETACH).when(|| "hiding the layers")?;
        Ok((layers, fresh.contains(&true)))
    }

    /// What is taken from the host before its tree is left.
    fn take(&self) -> Result<Vec<(Tree, PathBuf)>> {
        let mut trees = Vec::new();
        let mut take = |from: &Path, to: PathBuf, attributes| {
            trees.push((Tree::take(from, attributes)?, to));
            Ok(())
        };
        let owner = self.owner.map(|_| id_map::NOBODYS);
        let kept = KEPT
            .iter()
            .map(|(kept, seen, attributes)| (self.place.disk().join(kept), seen, attributes));
        for (kept, seen, attributes) in kept.filter(|(kept, ..)| kept.is_dir()) {
            if owner.is_some() {
                lchown(&kept, owner, owner)
                    .when(|| format!("giving {} to the world", kept.display()))?;
            }
            take(&kept, (*seen).into(), *attributes)?;
        }
        take(&self.place.socket(), crate::world::wire::SOCKET.into(), TAME)?;
        take(&own_exe()?, Path::new(shims::BIN).join("terrarium"), READ_ONLY | TAME)?;
        let devices = DEVICES.iter().map(|name| Path::new("/dev").join(name));
        for device in
            devices.filter(|path| fs::metadata(path).is_ok_and(|m| m.file_type().is_char_device()))
        {
            take(&device, device.clone(), 0)?;
        }
        for (group, seen) in cgroup::delegated(&self.place.name) {
            take(&group, seen, TAME)?;
        }
        let mut shown: Vec<PathBuf> = self.see.iter().cloned().chain(tools()).collect();
        for folder in &shown {
            take(folder, folder.clone(), READ_ONLY | TAME)?;
        }
        if let Some(work) = self.work {
            // What lies above a folder of its own mount could be moved, and another put in its place; a mount cannot.
            let above = |folder: &PathBuf| {
                folder.ancestors().skip(1).map(Path::to_path_buf).collect::<Vec<_>>()
            };
            let within = shown
                .iter()
                .flat_map(above)
                .filter(|folder| folder.starts_with(work) && folder != work);
            for folder in within.chain([work.into()]).collect::<BTreeSet<_>>() {
                // We stand in it; its name may lead elsewhere by now.
                let tree = Tree::take(
                    &Path::new(".").join(folder.strip_prefix(work).unwrap_or(&folder)),
                    TAME,
                )?;
                self.owner.map_or(Ok(()), |owner| tree.map_ids(owner)).map_err(|reason| {
                    let mend = "its file system cannot map ids; start in a folder on another one";
                    Error::new(
                        format!("the folder {}", folder.display()),
                        format!("{mend} ({reason})"),
                    )
                })?;
                trees.push((tree, folder));
            }
        }
        shown.extend(self.work.map(Path::to_path_buf));
        for socket in sockets(&shown) {
            trees.push((Tree::take(Path::new("/dev/null"), READ_ONLY | TAME)?, socket));
        }
        // What lies in another folder is laid over it: a virtual environment in the working folder can be read alone, for its programs
        // run outside too.
        trees.sort_by(|(_, one), (_, other)| one.cmp(other));
        Ok(trees)
    }
}

/// The folders of `PATH` that are not among the host's programs, such as `~/bin`. One that holds the home is none.
fn tools() -> BTreeSet<PathBuf> {
    let shown = |folder: &Path| {
        SHOWN.iter().chain(LAYERED).any(|top| folder.starts_with(Path::new("/").join(top)))
    };
    let home = std::env::var_os("HOME").map(PathBuf::from).unwrap_or_default();
    let here = std::env::current_dir().unwrap_or_default(); // an empty entry does not open it
    let hidden = |folder: &PathBuf| shown(folder) || home.starts_with(folder) || *folder == here;
    let folders = allowed_folders::on_path().into_iter().filter(|folder| !hidden(folder));
    folders.filter_map(|folder| allowed_folders::to_read(&folder).ok()).collect()
}

/// The sockets in these folders on which somebody listens. Whoever bound one by a relative name stood in the folder.
fn sockets(folders: &[PathBuf]) -> BTreeSet<PathBuf> {
    let table = fs::read("/proc/self/net/unix").unwrap_or_default();
    let table = String::from_utf8_lossy(&table);
    // The name is the eighth column, and may hold blanks.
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

/// Where mount(8) looks for its helpers: the folders behind `/usr/sbin` and `/sbin`, which may be one, or `/usr/bin`.
fn sbins() -> BTreeSet<PathBuf> {
    ["/usr/sbin", "/sbin"].iter().filter_map(|sbin| fs::canonicalize(sbin).ok()).collect()
}

/// Makes a writable layer over the host's `dir` (absolute): one that is kept, or where the file system of the world's folder cannot be
/// one, a fresh one. Gives whether it is fresh.
///
/// An ordinary user cannot leave out what is mounted below, and the kernel lays nothing over it. Then what is in `dir` is copied, and
/// its folders have layers of their own. Of those the same holds only where some of ours lie; others are left out.
fn layer(dir: &Path, layers: &mut Vec<(Tree, PathBuf)>) -> Result<bool> {
    let to = dir.strip_prefix("/").unwrap_or(dir);
    let name = to.to_string_lossy().replace('/', "-");
    let (lower, mut folders) = (Path::new(LAYERS).join("lower").join(&name), Vec::new());
    make_dirs(&lower)?;
    if let Err(held) = mount_at(dir.to_str(), &lower, None, MsFlags::MS_BIND, None) {
        if dir.starts_with("/var") && !OURS.iter().any(|ours| Path::new(ours).starts_with(to)) {
            return Err(held);
        }
        copy(dir, &lower, &mut folders);
    }
    let lay = |store| overlay(&lower, to, &Path::new(store).join(&name));
    let (tree, fresh) = lay(KEPT_LAYERS).or_else(|_| lay(LAYERS))?;
    layers.push((tree, dir.into()));
    folders.retain(|dir| fs::read_dir(dir).is_ok_and(|mut all| all.next().is_some()));
    folders.iter().for_each(|dir| drop(layer(dir, layers)));
    Ok(fresh)
}

/// Copies the host's `dir`: its files, but for long ones in /var, and in /etc all that is below. Gives its other `folders`, which are
/// left empty.
fn copy(dir: &Path, to: &Path, folders: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        let _ = match entry.metadata() {
            Ok(it) if it.is_dir() && dir.starts_with("/etc") => {
                fs::create_dir(&to).map(|()| copy(&from, &to, folders))
            }
            Ok(it) if it.is_dir() => fs::create_dir(to).map(|()| folders.push(from)),
            Ok(it) if it.is_symlink() => fs::read_link(from).and_then(|target| symlink(target, to)),
            Ok(it) if it.is_file() && (it.len() <= LONGEST || !dir.starts_with("/var")) => {
                fs::copy(from, to).map(drop)
            }
            _ => Ok(()),
        };
    }
}

/// Lays what is in `store` over `lower`, for the place `to`. The world can write what is in `upper`, so nothing is made there by name
/// but once: when it is fresh, which this gives too.
fn overlay(lower: &Path, to: &Path, store: &Path) -> Result<(Tree, bool)> {
    let [upper, work] = ["upper", "work"].map(|name| store.join(name));
    make_dirs(&work)?;
    let fresh = !upper.is_dir();
    if fresh {
        make_dirs(&upper)?;
        for ours in OURS.iter().filter_map(|path| Path::new(path).strip_prefix(to).ok()) {
            make_dirs(&upper.join(ours))?;
        }
        let done =
            fs::metadata(lower).and_then(|found| fs::set_permissions(&upper, found.permissions()));
        done.when(|| format!("setting the mode of {}", upper.display()))?;
    }
    let paths = format!(
        "lowerdir={},upperdir={},workdir={}",
        lower.display(),
        upper.display(),
        work.display()
    );
    let options = if is_host_root() { paths } else { paths + ",userxattr" };
    mount_at(Some("overlay"), &upper, Some("overlay"), tame(), Some(&options))?;
    // The kernel makes it so that not even its owner could remove it.
    let _ = fs::set_permissions(work.join("work"), fs::Permissions::from_mode(0o700));
    Ok((Tree::take(&upper, 0)?, fresh))
}

/// Makes the world's own places, and puts into them what was taken. The host's tree is left: no link leads there.
fn furnish(taken: &[(Tree, PathBuf)], layers: &[(Tree, PathBuf)], fresh: bool) -> Result<()> {
    // A world that is opened again may have something else in the place of a part.
    layers.iter().for_each(|(layer, to)| layer.put(to).unwrap_or_default());
    let (open, closed) = ("mode=1777", "mode=755");
    for (name, mode) in
        [("tmp", open), ("var/tmp", open), ("run", closed), ("dev", closed), ("dev/shm", open)]
    {
        let path = Path::new("/").join(name);
        make_dir(&path, 0o755)?;
        tmpfs(&path, mode)?;
    }
    for name in ["/run/lock", "/run/gluster", "/dev/pts"] {
        make_dir(Path::new(name), 0o755)?;
    }
    for hidden in HIDDEN.iter().map(Path::new).filter(|dir| dir.is_dir()) {
        tmpfs(hidden, "mode=755")?;
    }
    taken.iter().try_for_each(|(tree, to)| tree.put(to))?;
    // A world that is opened again may have put anything in their places.
    let [journal, log] =
        ["journal", "log"].map(|name| Path::new("/run/terrarium/world").join(name));
    let is_file = |entry: io::Result<fs::DirEntry>| {
        entry.and_then(|it| it.file_type()).is_ok_and(|it| it.is_file())
    };
    let is_journal = fs::read_dir(&journal).is_ok_and(|mut all| all.all(is_file));
    for other in [Some(&log), (!is_journal).then_some(&journal)].into_iter().flatten() {
        let _ = fs::remove_file(other).or_else(|_| id_map::remove_tree(other));
    }
    make_dirs(&log)?;
    let _ = fs::create_dir_all("/data/brick1"); // or something else of the person's is there
    terminals()?;
    if fresh {
        put("/etc/hosts", &machines::hosts_file())?;
        put("/root/.bashrc", include_str!("../../assets/world.bashrc"))?;
        // The machine's /etc/profile sets PATH anew.
        put("/root/.profile", &format!("PATH={}:$PATH\n", shims::BIN))?;
        put("/etc/hostname", &format!("{}\n", machines::HOME_MACHINE))?;
        put("/etc/fstab", "# <file system> <mount point> <type> <options> <dump> <pass>\n")?;
    }
    let own = Path::new(shims::BIN);
    let link = |path: PathBuf| {
        let link = || symlink(own.join("terrarium"), &path);
        link()
            .or_else(|_| fs::remove_file(&path).and_then(|()| link()))
            .when(|| format!("linking {}", path.display()))
    };
    shims::commands().try_for_each(|name| link(own.join(name)))?;
    let helpers = sbins()
        .into_iter()
        .flat_map(|sbin| shims::MOUNT_HELPERS.iter().map(move |name| sbin.join(name)));
    helpers.into_iter().try_for_each(link)
}

/// Pseudo-terminals of the world's own, and the names in /dev that are links.
fn terminals() -> Result<()> {
    for (name, target) in [
        ("fd", "/proc/self/fd"),
        ("stdin", "/proc/self/fd/0"),
        ("stdout", "/proc/self/fd/1"),
        ("stderr", "/proc/self/fd/2"),
        ("ptmx", "pts/ptmx"),
    ] {
        symlink(target, Path::new("/dev").join(name)).when(|| format!("linking /dev/{name}"))?;
    }
    let options = Some("newinstance,ptmxmode=0666,mode=620");
    mount_at(
        Some("devpts"),
        Path::new("/dev/pts"),
        Some("devpts"),
        MsFlags::MS_NOSUID | MsFlags::MS_NOEXEC,
        options,
    )
}

fn tame() -> MsFlags {
    MsFlags::MS_NOSUID | MsFlags::MS_NODEV
}

/// Mounts /proc of the pid namespace that this process is pid 1 of.
pub fn mount_proc(at: &Path) -> Result<()> {
    mount_at(Some("proc"), at, Some("proc"), tame() | MsFlags::MS_NOEXEC, None)
}

fn put(path: &str, text: &str) -> Result<()> {
    let _ = fs::remove_file(path);
    fs::write(path, text).when(|| format!("writing {path}"))
}

fn make_dir(path: &Path, mode: u32) -> Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    fs::create_dir(path).when(|| format!("making {}", path.display()))?;
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
        .when(|| format!("setting the mode of {}", path.display()))
}

fn make_dirs(path: &Path) -> Result<()> {
    fs::create_dir_all(path).when(|| format!("making {}", path.display()))
}

fn tmpfs(at: &Path, options: &str) -> Result<()> {
    mount_at(Some("tmpfs"), at, Some("tmpfs"), tame(), Some(options))
}

fn mount_at(
    source: Option<&str>,
    target: &Path,
    kind: Option<&str>,
    flags: MsFlags,
    options: Option<&str>,
) -> Result<()> {
    mount(source, target, kind, flags, options).map_err(|reason| {
        Error::new(format!("mounting {} on {}", kind.unwrap_or("a bind"), target.display()), reason)
    })
}
