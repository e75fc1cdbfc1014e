//! A lab's world on real machines: a keeper, an adapter, and the machines themselves.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixListener;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::Value;

use super::adapter::Adapter;
use super::etcd::Etcd;
use super::gluster::Gluster;
use super::hosts::{Engine, HostsError, Machines, Needs};
use super::{entrance, relay};
use crate::i18n::Message;
use crate::keeper::{Backend, Events, KeeperThread};
use crate::lab::Lab;
use crate::lab::course::Picture;
use crate::world::event::RealMachines;
use crate::world::{Command, What, state_folder};

/// The minimum pause between two regular observations. The pause is longer after a slow one.
const PAUSE: Duration = Duration::from_millis(700);
const LONGEST_PAUSE: Duration = Duration::from_secs(3);

/// The commands that are added to server1, by name.
const COMMANDS: [(&str, &str); 3] = [
    ("lab", include_str!("../../assets/real/lab")),
    ("gluster", include_str!("../../assets/real/gluster")),
    ("lxc-attach", include_str!("../../assets/real/lxc-attach")),
];
/// Prepares server1's `/run`, which is empty after every start of the machine.
const PREPARE: &str = "mkdir -p /run/terrarium-lab && cd /run/terrarium-lab &&
    { [ -e first-mounts ] || cp /proc/mounts first-mounts; }";

/// Returns the machines and programs that a lab needs.
pub(crate) fn needs(lab: &Lab) -> Needs {
    let engines = match lab.picture {
        Some(Picture::Container) => vec![Engine::Gluster, Engine::Lxc],
        Some(Picture::Volume) => vec![Engine::Gluster],
        _ => vec![Engine::Etcd],
    };
    let mut lines = lab.steps.iter().flat_map(|step| &step.lines);
    let servers = if lines.any(|it| it.line.contains("server4")) { 4 } else { 3 };
    Needs { servers, engines }
}

/// An open world on real machines. Dropping it removes the machines.
pub(crate) struct RealWorld {
    driver: Arc<Driver>,
    _keeper: KeeperThread,
    folder: PathBuf,
}

/// Connects an adapter to the keeper.
struct Driver {
    machines: Arc<Machines>,
    adapter: Box<dyn Adapter>,
    events: Events,
    /// The last reported state of the machines. It is locked during an observation.
    reported: Mutex<RealMachines>,
    /// When the last observation started.
    observed: Mutex<Option<Instant>>,
}

impl RealWorld {
    /// Opens a lab's world on machines that have just been started.
    pub fn open(lab: &Lab, machines: Machines, seed: u64) -> Result<Self, Message> {
        let failed = |error: io::Error| Message::new("real-cannot-open").with("why", error);
        for (name, script) in COMMANDS {
            let path = format!("/usr/local/bin/{name}");
            machines.put("server1", &path, script.as_bytes(), 0o755).map_err(|it| it.message())?;
        }
        machines.run("server1", PREPARE, Duration::from_secs(20)).map_err(|it| it.message())?;
        let adapter: Box<dyn Adapter> = match needs(lab).engines.contains(&Engine::Etcd) {
            true => Box::new(Etcd::default()),
            false => Box::new(Gluster::default()),
        };
        let (events, queue) = Events::channel();
        let state = RealMachines { remote: !machines.is_local(), unreachable: Vec::new() };
        events.report("keeper", What::Opened { name: format!("real-{}", lab.id), seed });
        events.report("keeper", What::Real(state.clone()));
        let (machines, reported) = (Arc::new(machines), Mutex::new(state));
        let driver = Arc::new(Driver {
            machines,
            adapter,
            events: events.clone(),
            reported,
            observed: Mutex::default(),
        });
        driver.observe();
        let (folder, socket) = new_folder().map_err(failed)?;
        let keeper =
            KeeperThread::start(folder.clone(), socket.into(), driver.clone(), (events, queue));
        let world = Self { driver, _keeper: keeper.map_err(failed)?, folder };
        relay::start(Arc::downgrade(&world.driver.machines), world.socket());
        let driver = Arc::downgrade(&world.driver);
        std::thread::spawn(move || keep_observing(&driver));
        Ok(world)
    }

    /// Returns the keeper's socket.
    pub fn socket(&self) -> PathBuf {
        self.folder.join("socket")
    }

    /// Returns the command prefix that runs a command on server1, with or without a terminal.
    pub fn prefix(&self, terminal: bool) -> Vec<OsString> {
        entrance::prefix(&self.driver.machines, terminal)
    }

    /// Removes the machines. Returns an error for each host that could not be cleaned up.
    pub fn close(self) -> Vec<HostsError> {
        self.driver.machines.close()
    }
}

impl Drop for RealWorld {
    fn drop(&mut self) {
        // Other threads may still hold the machines, so do not wait for them to be dropped.
        self.driver.machines.close();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Creates a private folder for the keeper's journal and socket. Also removes the folders of
/// processes that crashed.
fn new_folder() -> io::Result<(PathBuf, UnixListener)> {
    let parent = state_folder::folder().ok_or(io::ErrorKind::NotFound)?.join("real-worlds");
    for entry in fs::read_dir(&parent).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if !fs::exists(format!("/proc/{}", name.split('-').next().unwrap_or_default()))? {
            let _ = fs::remove_dir_all(entry.path());
        }
    }
    let folder = parent.join(format!("{}-{:08x}", std::process::id(), rand::random::<u32>()));
    fs::create_dir_all(&folder)?;
    // The folder's own path may be too long for a socket address.
    let open = File::open(&folder)?;
    let socket = UnixListener::bind(format!("/proc/self/fd/{}/socket", open.as_raw_fd()))?;
    Ok((folder, socket))
}

/// Observes the machines until the world is closed.
fn keep_observing(driver: &Weak<Driver>) {
    let mut pause = PAUSE;
    while let Some(driver) = driver.upgrade() {
        // Commands also observe the machines, so there may be no need to do it now.
        if driver.observed.lock().is_none_or(|started| started.elapsed() >= pause) {
            let started = Instant::now();
            driver.observe();
            pause = (started.elapsed() * 4).clamp(PAUSE, LONGEST_PAUSE);
        }
        let unreachable = driver.reported.lock().unreachable.clone();
        // A host that has rebooted answers again, but its machine must be restarted.
        for server in unreachable {
            if driver.machines.revive(&server).is_ok() && server == "server1" {
                let _ = driver.machines.run(&server, PREPARE, Duration::from_secs(20));
            }
        }
        drop(driver);
        std::thread::sleep(pause);
    }
}

impl Driver {
    fn observe(&self) {
        let asked = Instant::now();
        let mut reported = self.reported.lock();
        // An observation that started while this call was waiting is recent enough.
        if self.observed.lock().is_some_and(|started| started >= asked) {
            return;
        }
        *self.observed.lock() = Some(Instant::now());
        let unreachable = self.adapter.observe(&self.machines, &self.events);
        if reported.unreachable != unreachable {
            reported.unreachable = unreachable;
            self.events.report("keeper", What::Real(reported.clone()));
        }
    }
}

impl Backend for Driver {
    fn execute(&self, command: &Command) -> Result<Value, Message> {
        // Real machines always run at full speed.
        if matches!(command, Command::Thaw | Command::Speed(1.0)) {
            return Ok(Value::Null);
        }
        self.observe();
        if *command == Command::Status {
            return Ok(Value::Null);
        }
        let result = self.adapter.execute(&self.machines, command, &self.events);
        // A reset has already waited for its effects.
        if !matches!(command, Command::Ask(..)) {
            self.observe();
        }
        result.unwrap_or_else(|| Err(Message::new("real-unsupported").with("command", command)))
    }
}
