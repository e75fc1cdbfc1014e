//! Where a world is stored: `$XDG_STATE_HOME/terrarium/worlds/NAME/`, or a local folder if that
//! file system cannot hold a world (see `world_storage`).
//!
//! ```text
//! format          the format version
//! lock            held (flock) by the outermost process while the world runs
//! keeper.sock     the keeper's socket
//! work            the path of the host folder that the world can write to
//! root/           the mount point of the private root; always empty from outside
//! host/           replaces disk/ if the world runs directly on the host
//! disk/           persistent data: rootfs/ keeper/ lxc/ data/ mnt/ srv/ home/ glusterd/,
//!                 and layers/ with each server's changes to /etc and /var
//! ```
//!
//! **The world sees only the folders in `disk`, each at its own mount point.** The world therefore
//! cannot replace anything that a later start relies on: the lock, the socket or those folders
//! themselves. The contents of the folders belong to the world, and the program accesses these
//! contents only from inside the world.
//!
//! If a temporary world leaves its folder behind (`kill -9`, power failure), its lock is free, and
//! the next start removes the folder.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use nix::fcntl::{Flock, FlockArg};
use nix::sys::socket::{AddressFamily, SockFlag, SockType, UnixAddr, bind, socket};

use super::{Error, Result, While, world_storage};
use crate::files::stored;
use crate::i18n::Message;
use crate::world::state_folder;

/// Takes an exclusive lock, or fails without waiting.
const TAKE: FlockArg = FlockArg::LockExclusiveNonblock;

/// The name prefix of temporary worlds, which `run` creates for one command and then removes.
pub const PASSING: &str = "run-";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Place {
    pub name: String,
    pub dir: PathBuf,
}

/// Returns the folder that holds all of the user's state.
pub fn state_dir() -> Result<PathBuf> {
    state_folder::folder().ok_or_else(|| Error::new("HOME", Message::new("world-no-home")))
}

/// Returns every stored world, sorted by name.
pub fn all() -> Result<Vec<Place>> {
    Ok(stored_in(&state_dir()?))
}

/// Returns the worlds of `terrarium demo`, which are stored separately with their own progress.
pub fn of_lectures() -> Result<Vec<Place>> {
    Ok(stored_in(&state_dir()?.join("demo/terrarium")))
}

fn stored_in(state: &Path) -> Vec<Place> {
    let entries =
        world_storage::stores(state).into_iter().flat_map(fs::read_dir).flatten().flatten();
    let place = |entry: fs::DirEntry| {
        Some(Place { name: entry.file_name().into_string().ok()?, dir: entry.path() })
    };
    let mut places: Vec<Place> =
        entries.filter_map(place).filter(|place| !place.name.starts_with('.')).collect();
    places.sort_by(|a, b| a.name.cmp(&b.name));
    places
}

impl Place {
    pub fn of(name: &str) -> Result<Self> {
        let fits = |c: char| c.is_alphanumeric() || "-_.".contains(c);
        if name.is_empty() || name.starts_with('.') || name.len() > 64 || !name.chars().all(fits) {
            return Err(Error::new(format!("{name:?}"), Message::new("world-bad-name")));
        }
        let state = state_dir()?;
        let existing =
            world_storage::stores(&state).into_iter().find(|store| store.join(name).is_dir());
        let store = existing.unwrap_or_else(|| world_storage::store_for_new_worlds(&state).0);
        Ok(Self { name: name.into(), dir: store.join(name) })
    }

    /// Returns true for a temporary world.
    pub fn is_passing(&self) -> bool {
        self.name.starts_with(PASSING)
    }

    pub fn socket(&self) -> PathBuf {
        self.dir.join("keeper.sock")
    }

    /// Returns the parent of the folders that the world sees.
    pub fn disk(&self) -> PathBuf {
        self.dir.join("disk")
    }

    /// Creates the keeper's folder for a world that runs directly on the host. The folder must
    /// never have been visible to a sandboxed world, because the keeper would start, on the host,
    /// any processes that such a world had recorded there.
    pub fn on_host(&self) -> Result<PathBuf> {
        let own = self.dir.join("host");
        fs::create_dir_all(own.join("log")).when(|| format!("creating {}", own.display()))?;
        Ok(own)
    }

    /// Returns the host folder that the running world can write to.
    pub fn work(&self) -> Option<PathBuf> {
        fs::read(self.dir.join("work"))
            .ok()
            .filter(|path| !path.is_empty())
            .map(|path| OsString::from_vec(path).into())
    }

    /// Records the host folder that the world can write to.
    pub fn remember_work(&self, work: Option<&Path>) -> Result<()> {
        let path = work.map_or(&b""[..], |work| work.as_os_str().as_bytes());
        fs::write(self.dir.join("work"), path)
            .when(|| format!("recording the working folder of world {}", self.name))
    }

    /// Creates the keeper's socket without listening on it. The keeper calls listen(2), so that
    /// clients get its PID from the peer credentials.
    pub fn make_socket(&self) -> Result<OwnedFd> {
        let making = || format!("creating {}", self.socket().display());
        let _ = fs::remove_file(self.socket());
        let socket = socket(AddressFamily::Unix, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)
            .when(making)?;
        // Use a path through the descriptor, because it is always short enough for a socket
        // address.
        let dir = File::open(&self.dir).when(making)?;
        let name = format!("/proc/self/fd/{}/keeper.sock", dir.as_raw_fd());
        UnixAddr::new(name.as_str())
            .and_then(|address| bind(socket.as_raw_fd(), &address))
            .when(making)?;
        Ok(socket)
    }

    /// Creates the folder and takes its lock, which is held until the returned value is dropped.
    pub fn claim(&self) -> Result<Flock<File>> {
        let lock = self.lock()?;
        stored::mark_folder(&self.dir).when(|| self.name.clone())?;
        // Other users must not reach a world's files, because a container's root can leave setuid
        // programs.
        let (state, own) = (state_dir()?, fs::Permissions::from_mode(0o700));
        fs::set_permissions(&state, own).when(|| format!("making {} private", state.display()))?;
        fs::create_dir_all(self.dir.join("root"))
            .when(|| format!("creating {}/root", self.dir.display()))?;
        // A temporary world keeps its changes to /etc and /var in memory.
        let layers = ["layers"].into_iter().filter(|_| !self.is_passing());
        for name in layers.chain(["keeper", "lxc", "glusterd", "log", "data", "mnt", "srv", "home"])
        {
            let path = self.disk().join(name);
            fs::create_dir_all(&path).when(|| format!("creating {}", path.display()))?;
        }
        Ok(lock)
    }

    /// Takes the lock, creating the folder if necessary. Other processes assume that a world is
    /// dead if its lock is free, so a new lock file is locked before it gets its final name. If
    /// another process removes the folder in between, the steps are repeated.
    fn lock(&self) -> Result<Flock<File>> {
        let path = self.dir.join("lock");
        loop {
            fs::create_dir_all(&self.dir).when(|| format!("creating {}", self.dir.display()))?;
            match self.new_lock(&path) {
                Ok(lock) => return Ok(lock),
                Err(e) if e.kind() == io::ErrorKind::NotFound => continue,
                Err(e) if e.kind() == io::ErrorKind::AlreadyExists => {}
                Err(e) => return Err(e).when(|| format!("creating {}", path.display())),
            }
            let file = match open_lock(&path) {
                Err(e) if e.kind() == io::ErrorKind::NotFound => continue,
                other => other.when(|| path.display().to_string())?,
            };
            let lock = Flock::lock(file, TAKE).map_err(|_| {
                Error::new(&self.name, Message::new("world-running").with("name", &self.name))
            })?;
            if is_at(&lock, &path) {
                return Ok(lock);
            }
        }
    }

    fn new_lock(&self, path: &Path) -> io::Result<Flock<File>> {
        let own = self.dir.join(format!("lock.{}", std::process::id()));
        let lock = Flock::lock(File::create(&own)?, TAKE).map_err(|(_, e)| e)?;
        let linked = fs::hard_link(&own, path);
        // On NFS, removing an open file leaves a hidden entry, so move the file out of the folder
        // first.
        let moved = self.dir.with_file_name(format!(".{}.new.{}", self.name, std::process::id()));
        fs::rename(&own, &moved).and_then(|()| fs::remove_file(&moved))?;
        linked.map(|()| lock)
    }

    /// Returns true if a process holds the world's lock.
    pub fn is_running(&self) -> bool {
        let Ok(file) = File::open(self.dir.join("lock")) else { return false };
        Flock::lock(file, FlockArg::LockSharedNonblock).is_err()
    }

    pub fn last_opened(&self) -> Option<SystemTime> {
        fs::metadata(self.socket())
            .or_else(|_| fs::metadata(&self.dir))
            .and_then(|found| found.modified())
            .ok()
    }

    /// Removes a world that is not running.
    pub fn remove_kept(&self) -> Result<()> {
        if !self.dir.is_dir() {
            return Err(Error::new(&self.name, Message::new("world-unknown")));
        }
        let _lock = self.lock()?;
        self.remove()
    }

    /// Removes the world's folder. The lock file is removed last, because a folder without a lock
    /// file counts as abandoned. Files that belong to subordinate IDs are removed by a process that
    /// runs as their owner.
    pub fn remove(&self) -> Result<()> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().filter_map(io::Result::ok);
        for entry in entries.filter(|entry| entry.file_name() != "lock") {
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => super::id_map::remove_as_owner(&entry.path())?,
                _ => drop(fs::remove_file(entry.path())),
            }
        }
        // NFS keeps a hidden entry for a removed file that is still open, so the folder would not
        // be empty. Move the lock out of the folder before removing it.
        let moved = self.dir.with_file_name(format!(".{}.lock.{}", self.name, std::process::id()));
        if fs::rename(self.dir.join("lock"), &moved).is_ok() {
            let _ = fs::remove_file(moved);
        }
        match fs::remove_dir(&self.dir) {
            // The guard has already removed the folder, or another process has just claimed the
            // name.
            Err(e)
                if matches!(
                    e.kind(),
                    io::ErrorKind::NotFound | io::ErrorKind::DirectoryNotEmpty
                ) =>
            {
                Ok(())
            }
            result => result.when(|| format!("removing {}", self.dir.display())),
        }
    }

    /// Removes the folder if the world is dead, that is, if its lock is free.
    fn heal(&self) {
        match open_lock(&self.dir.join("lock")) {
            Ok(file) => {
                if let Ok(_lock) = Flock::lock(file, TAKE) {
                    let _ = self.remove();
                }
            }
            // The folder is being created or removed. `remove_dir` succeeds only if it is empty.
            Err(_) => drop(fs::remove_dir(&self.dir)),
        }
    }
}

/// Opens a lock file for writing, which NFS requires for an exclusive lock.
fn open_lock(path: &Path) -> io::Result<File> {
    File::options().read(true).write(true).open(path)
}

/// Returns true if `path` still names the locked file.
fn is_at(lock: &Flock<File>, path: &Path) -> bool {
    let identity = |found: io::Result<fs::Metadata>| found.ok().map(|m| (m.dev(), m.ino()));
    identity(lock.metadata()).is_some_and(|own| identity(fs::metadata(path)) == Some(own))
}

/// Removes the folders and cgroups that `run` left behind when it was killed.
pub fn heal() {
    super::cgroup::heal();
    all().unwrap_or_default().iter().filter(|place| place.is_passing()).for_each(Place::heal);
}
