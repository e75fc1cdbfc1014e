//! Where worlds live on disk: `$XDG_STATE_HOME/terrarium/worlds/NAME/`.
//!
//! ```text
//! lock            held (flock) by the outermost process while the world runs
//! keeper.sock     the keeper's socket
//! work            the path of the machine's folder that the world writes to
//! root/           mount point of the private root; always empty from outside
//! host/           instead of all below: the keeper's, where the world runs on the host itself
//! disk/           what outlives the world, a folder for each place inside: keeper/ lxc/ data/ mnt/ srv/ home/ glusterd/;
//!                 and layers/, what it changed of the host's /etc and /var
//! ```
//!
//! **Inside, each folder of `disk` is seen at a place of its own, and nothing else.** So whoever is inside cannot write any name
//! that a later start goes by: not the lock, not the socket, not the folders themselves. What lies *in* the folders is the world's,
//! and the program reads and writes there from inside only.
//!
//! A world that is gone but left its folder (`kill -9`, power cut) is recognised by its free lock; a start heals it.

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

use super::{Error, Result, While};
use crate::world::state_folder;

/// How a lock is taken: at once or not at all.
const TAKE: FlockArg = FlockArg::LockExclusiveNonblock;

/// Worlds made by `run` for one command; their folders go when it ends. The prefix of their names.
pub const PASSING: &str = "run-";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Place {
    pub name: String,
    pub dir: PathBuf,
}

/// The folder of everything that the program keeps.
pub fn state_dir() -> Result<PathBuf> {
    state_folder::folder().ok_or_else(|| {
        Error::new("finding the state directory", "set HOME or XDG_STATE_HOME to a full path")
    })
}

/// Every world that has a folder, by name.
pub fn all() -> Result<Vec<Place>> {
    let worlds = state_dir()?.join("worlds");
    let names = fs::read_dir(worlds)
        .into_iter()
        .flatten()
        .filter_map(|e| e.ok()?.file_name().into_string().ok());
    let mut places = names
        .filter(|name| !name.starts_with('.'))
        .map(|name| Place::of(&name))
        .collect::<Result<Vec<_>>>()?;
    places.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(places)
}

/// The worlds of lectures: they are kept apart, with a progress of their own.
pub fn of_lectures() -> Result<Vec<Place>> {
    let worlds = state_dir()?.join("demo/terrarium/worlds");
    let worlds = fs::read_dir(worlds).into_iter().flatten().flatten();
    Ok(worlds
        .map(|entry| Place { dir: entry.path(), name: entry.file_name().to_string_lossy().into() })
        .collect())
}

impl Place {
    pub fn of(name: &str) -> Result<Self> {
        let fits = |c: char| c.is_alphanumeric() || "-_.".contains(c);
        if name.is_empty() || name.starts_with('.') || name.len() > 64 || !name.chars().all(fits) {
            return Err(Error::new(
                format!("world name {name:?}"),
                "use letters, digits, - and _, at most 64",
            ));
        }
        Ok(Self { name: name.into(), dir: state_dir()?.join("worlds").join(name) })
    }

    /// Whether it was made for one command and goes with it.
    pub fn is_passing(&self) -> bool {
        self.name.starts_with(PASSING)
    }

    pub fn socket(&self) -> PathBuf {
        self.dir.join("keeper.sock")
    }

    /// The folders that are seen inside.
    pub fn disk(&self) -> PathBuf {
        self.dir.join("disk")
    }

    /// Makes the keeper's folder for a world on the host itself. It is none that was ever seen inside: what a keeper finds in its
    /// folder it begins again.
    pub fn on_host(&self) -> Result<PathBuf> {
        let own = self.dir.join("host");
        fs::create_dir_all(own.join("log")).when(|| format!("making {}", own.display()))?;
        Ok(own)
    }

    /// The machine's folder that the world, as it runs, writes to.
    pub fn work(&self) -> Option<PathBuf> {
        fs::read(self.dir.join("work"))
            .ok()
            .filter(|path| !path.is_empty())
            .map(|path| OsString::from_vec(path).into())
    }

    /// Writes down which folder that is.
    pub fn remember_work(&self, work: Option<&Path>) -> Result<()> {
        let path = work.map_or(&b""[..], |work| work.as_os_str().as_bytes());
        fs::write(self.dir.join("work"), path)
            .when(|| format!("writing down the folder of world {}", self.name))
    }

    /// Makes the keeper's socket, for the keeper to listen on: until it does, nobody can connect, and whoever does is told the
    /// keeper's process id.
    pub fn make_socket(&self) -> Result<OwnedFd> {
        let making = || format!("making {}", self.socket().display());
        let _ = fs::remove_file(self.socket());
        let socket = socket(AddressFamily::Unix, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)
            .when(making)?;
        let dir = File::open(&self.dir).when(making)?; // a name by way of it is never too long for an address
        let name = format!("/proc/self/fd/{}/keeper.sock", dir.as_raw_fd());
        UnixAddr::new(name.as_str())
            .and_then(|address| bind(socket.as_raw_fd(), &address))
            .when(making)?;
        Ok(socket)
    }

    /// Makes the folder and takes its lock, which lasts as long as the returned value.
    pub fn claim(&self) -> Result<Flock<File>> {
        let lock = self.lock()?;
        // Nobody else may come near what lies in a world: root of a container can leave set-user-id programs there.
        let (state, own) = (state_dir()?, fs::Permissions::from_mode(0o700));
        fs::set_permissions(&state, own)
            .when(|| format!("closing {} to others", state.display()))?;
        fs::create_dir_all(self.dir.join("root"))
            .when(|| format!("making {}/root", self.dir.display()))?;
        // What a world for one command changes of /etc and /var lies in memory.
        let layers = ["layers", "glusterd"].into_iter().filter(|_| !self.is_passing());
        for name in layers.chain(["keeper", "lxc", "data", "mnt", "srv", "home"]) {
            let path = self.disk().join(name);
            fs::create_dir_all(&path).when(|| format!("making {}", path.display()))?;
        }
        Ok(lock)
    }

    /// Takes the lock of a folder that may not be there yet, while others look for what dead worlds have left: a lock that is
    /// free is a dead world's, so a new one appears under its name already taken. Whoever removes a folder may still be
    /// faster than one of these steps; then they are done again.
    fn lock(&self) -> Result<Flock<File>> {
        let path = self.dir.join("lock");
        loop {
            fs::create_dir_all(&self.dir).when(|| format!("making {}", self.dir.display()))?;
            match self.new_lock(&path) {
                Ok(lock) => return Ok(lock),
                Err(e) if e.kind() == io::ErrorKind::NotFound => continue,
                Err(e) if e.kind() == io::ErrorKind::AlreadyExists => {}
                Err(e) => return Err(e).when(|| format!("making {}", path.display())),
            }
            let Ok(file) = File::open(&path) else { continue };
            let lock = Flock::lock(file, TAKE).map_err(|_| {
                let try_this = format!(
                    "it runs; `terrarium enter --world {0}` joins it, `terrarium worlds stop {0}` ends it",
                    self.name
                );
                Error::new(format!("world {}", self.name), try_this)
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
        fs::remove_file(&own)?;
        linked.map(|()| lock)
    }

    /// Whether the world runs: somebody holds its lock.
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

    /// Removes a world that does not run.
    pub fn remove_kept(&self) -> Result<()> {
        if !self.dir.is_dir() {
            return Err(Error::new(
                format!("world {}", self.name),
                "there is none; `terrarium worlds` lists them",
            ));
        }
        let _lock = self.lock()?;
        self.remove()
    }

    /// Removes the world's folder, the lock last: a folder without one is nobody's. Files of mapped ids are removed as their owner.
    pub fn remove(&self) -> Result<()> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().filter_map(io::Result::ok);
        for entry in entries.filter(|entry| entry.file_name() != "lock") {
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => super::id_map::remove_as_owner(&entry.path())?,
                _ => drop(fs::remove_file(entry.path())),
            }
        }
        super::id_map::remove_as_owner(&self.dir)
    }

    /// Removes the folder of a world that is dead: its lock can be had.
    fn heal(&self) {
        match File::open(self.dir.join("lock")) {
            Ok(file) => {
                if let Ok(_lock) = Flock::lock(file, TAKE) {
                    let _ = self.remove();
                }
            }
            Err(_) => drop(fs::remove_dir(&self.dir)), // just being made, or all but removed: only if it is empty
        }
    }
}

/// Whether a locked file is still the one of this path.
fn is_at(lock: &Flock<File>, path: &Path) -> bool {
    let identity = |found: io::Result<fs::Metadata>| found.ok().map(|m| (m.dev(), m.ino()));
    identity(lock.metadata()).is_some_and(|own| identity(fs::metadata(path)) == Some(own))
}

/// Removes the folders and groups of worlds that `run` left behind when it was killed.
pub fn heal() {
    super::cgroup::heal();
    all().unwrap_or_default().iter().filter(|place| place.is_passing()).for_each(Place::heal);
}
