//! Runs a brick as a process: listens, registers with the keeper and reloads the volume's
//! definition file when that file changes.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, umask};
use parking_lot::Mutex;

use super::Brick;
use super::posix::Store;
use super::server::Server;
use crate::volume::client::volfile_server::read_file;
use crate::volume::gfid::Gfid;
use crate::volume::hosts::{resolve, server_name};
use crate::world::Reporter;
use crate::world::reporter::Introduction;
use crate::world::wire::socket_path;

/// The limit on open descriptors.
const MAX_FILES: u64 = 65536;

/// The shortest time between two checks of the definition file.
const RECHECK: Duration = Duration::from_millis(20);

/// Serves the directory `path` of the server `machine` until the directory disappears.
/// `definition` is the file with the volume's definition, which is reloaded when it changes.
pub fn run((machine, path, port): (&str, &Path, u16), definition: &Path) -> io::Result<()> {
    let volume = read_file(definition)?;
    umask(Mode::empty());
    let _ = setrlimit(Resource::RLIMIT_NOFILE, MAX_FILES, MAX_FILES);
    let store = Store::open(path, Gfid(*volume.id.as_bytes()))?;
    let name = format!("{machine}:{}", path.display());
    let address = SocketAddr::new(resolve(machine)?, port);
    let listener = TcpListener::bind(address).map_err(|e| {
        io::Error::new(e.kind(), format!("{name}: cannot listen on {address}: {e}"))
    })?;
    let brick = Arc::new(Brick::new(store));
    let file =
        DefinitionFile { path: definition.into(), brick: name.clone(), checked: Mutex::default() };
    file.reload(&brick);
    let server = Server::new(brick.clone())?;
    server.before_each_request(Box::new(move |brick| file.reload(brick)));
    let (role, machine) = ("brick".into(), server_name(machine));
    let introduction =
        Introduction { name: name.clone(), role, machine, listen: Some(address), also: vec![] };
    let reporter =
        Reporter::connect(&socket_path(), introduction, |q| q.answer(Ok(serde_json::Value::Null)));
    server.report_to(reporter.unwrap_or_else(|_| Reporter::silent(&name)), &volume.name);
    check_health(brick)?;
    server.listen(&listener)
}

/// The file's inode number, length and modification time, which change when it is rewritten.
type Fingerprint = Option<(u64, u64, i64, i64)>;

struct DefinitionFile {
    path: PathBuf,
    /// This brick's name in the definition.
    brick: String,
    checked: Mutex<Option<(Instant, Fingerprint)>>,
}

impl DefinitionFile {
    /// Applies the definition if the file has changed.
    fn reload(&self, brick: &Brick) {
        let mut checked = self.checked.lock();
        if checked.is_some_and(|(time, _)| time.elapsed() < RECHECK) {
            return;
        }
        let metadata = self.path.metadata().ok();
        let fingerprint = metadata.map(|m| (m.ino(), m.len(), m.mtime(), m.mtime_nsec()));
        if checked.replace((Instant::now(), fingerprint)).is_some_and(|(_, old)| old == fingerprint)
        {
            return;
        }
        let applied = read_file(&self.path).and_then(|volume| {
            let index = volume.bricks.iter().position(|other| other.name() == self.brick);
            let servers = volume.bricks.iter().filter_map(|other| resolve(&other.host).ok());
            let servers = servers.map(|address| address.to_string()).collect();
            Ok(brick.configure(volume, index, servers)?)
        });
        if let Err(error) = applied {
            eprintln!("cannot apply the volume definition: {error}");
        }
    }
}

/// Exits the process when the brick's directory disappears (`storage.health-check-interval`).
fn check_health(brick: Arc<Brick>) -> io::Result<()> {
    let check = move || {
        loop {
            let interval = brick.interval(|settings| settings.health_check_interval);
            if interval.is_some() && !brick.store.is_there() {
                eprintln!("health-check failed, going down: the brick's directory is gone");
                std::process::exit(1);
            }
            // Wake up at least every 30 s, because the option may change.
            let longest = Duration::from_secs(30);
            std::thread::sleep(interval.map_or(longest, |interval| interval.min(longest)));
        }
    };
    std::thread::Builder::new().name("health".into()).spawn(check).map(drop)
}
