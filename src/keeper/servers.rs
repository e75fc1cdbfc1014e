//! Boots and shuts down the storage servers.

use std::collections::{BTreeSet, HashMap};
use std::fs::File;
use std::os::fd::OwnedFd;
use std::path::Path;
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use super::language::refusal;
use super::{Keeper, Refusal};
use crate::i18n::Message;
use crate::sandbox::network::{self, Network};
use crate::sandbox::server_processes::{self, Namespace};
use crate::sandbox::{self, machines, server};
use crate::world::event::Recipe;
use crate::world::world_state::Process;
use crate::world::{Name, World};

/// The kinds of process that the user starts on a server, as opposed to the server's own services.
pub(super) const USER_ROLES: &[&str] = &["mount", "client", "container"];
/// How long a step of the boot may take, such as mounting a volume from fstab.
const BOOT_STEP_TIMEOUT: Duration = Duration::from_secs(30);

/// The keeper's handles on the servers.
#[derive(Default)]
pub(super) struct Servers {
    /// `None` if the kernel lacks veth or bridge support. All servers then share one network.
    network: Option<Network>,
    /// The UTS namespace of each running server. The open file keeps the namespace's ID from being
    /// reused.
    running: HashMap<Name, (Namespace, File)>,
}

impl Servers {
    /// Sets up the network of a sandboxed world.
    pub async fn with_network() -> sandbox::Result<Self> {
        network::bring_up().await?;
        let network = Network::create().inspect_err(|error| eprintln!("no eth0: {error}")).ok();
        Ok(Self { network, ..Self::default() })
    }
}

pub(super) fn is_server(name: &str) -> bool {
    machines::is_server(name)
}

impl Keeper {
    /// Expands names into processes. A server's name stands for every process on that server, so
    /// that killing a server simulates a power failure. On the server that runs the user's shell,
    /// the mounts and containers are left out.
    ///
    /// Processes that have already exited are left out too, unless that would leave the result
    /// empty.
    pub(super) fn all_of(&self, names: &[Name]) -> Vec<Name> {
        let stays = |p: &Process| {
            p.machine == machines::HOME_MACHINE && USER_ROLES.contains(&p.role.as_str())
        };
        let mut all = Vec::new();
        for name in names {
            let on_it =
                |p: &Process| is_server(name) && p.machine == *name && p.is_alive() && !stays(p);
            let on_it: Vec<Name> = self.see(|world| {
                world
                    .processes
                    .iter()
                    .filter(|(_, p)| on_it(p))
                    .map(|(name, _)| name.clone())
                    .collect()
            });
            all.extend(if on_it.is_empty() { vec![name.clone()] } else { on_it });
        }
        let mut seen = BTreeSet::new();
        all.retain(|name| seen.insert(name.clone()));
        let lives = |name: &Name| self.signal(name, None).is_ok();
        if all.iter().any(lives) {
            all.retain(lives);
        }
        all
    }

    /// Creates a storage server's namespaces if necessary. Returns the PID of the process that
    /// holds the namespaces.
    pub(super) async fn server(self: &Rc<Self>, name: &str) -> Result<Value, Refusal> {
        if name == machines::HOME_MACHINE {
            return Ok(json!(std::process::id()));
        }
        if !is_server(name) {
            return Err(refusal(
                Message::new("error-no-server").with("name", name).with("last", machines::SERVERS),
            ));
        }
        self.processes.borrow_mut().learn(name, vec!["server".into(), name.into()]);
        self.start_all(&[name.into()]).await?;
        let pid = self.role_pid(name)?;
        let file = File::open(format!("/proc/{pid}/ns/uts")).ok();
        if let Some(namespace) = server_processes::namespace_of(pid).zip(file) {
            self.servers.borrow_mut().running.insert(name.into(), namespace);
        }
        Ok(json!(pid))
    }

    /// Creates the network namespace for a server that is about to start.
    pub(super) fn connect_server(&self, name: &str) -> Result<Option<OwnedFd>, Refusal> {
        let mut servers = self.servers.borrow_mut();
        let Some(network) = &mut servers.network else { return Ok(None) };
        let namespace = network.connect(name).and_then(|fd| fd.try_clone_to_owned());
        let failed = Message::new("server-no-network").with("name", name);
        namespace.map(Some).map_err(|error| refusal(failed.with("reason", error)))
    }

    /// Restores, once a second, the routes that were lost when a server's `eth0` went down.
    pub(super) async fn maintain_routes(self: Rc<Self>) {
        loop {
            tokio::time::sleep(Duration::from_secs(1)).await;
            self.servers.borrow().network.iter().for_each(Network::add_container_routes);
        }
    }

    /// Kills the remaining processes of a server after its holder (the process that holds its
    /// namespaces) has exited. Does nothing if `name` is not a server.
    ///
    /// If a command killed the holder, this function skips the processes that are connected to the
    /// keeper. The command kills each of those processes itself, so that it is recorded as the
    /// cause of their exit.
    pub(super) fn power_off(&self, name: &str, by_command: bool) {
        let mut servers = self.servers.borrow_mut();
        let Some((namespace, _file)) = servers.running.remove(name) else { return };
        servers.network.iter().for_each(|network| network.power_off(name));
        let roles: Vec<Name> = self.roles.borrow().by_name.keys().cloned().collect();
        let spared = roles.iter().filter(|_| by_command).filter_map(|it| self.role_pid(it).ok());
        let mut handled: BTreeSet<i32> = spared.collect();
        // Repeat, because a process may fork between the scan and the signal.
        loop {
            let mut pids = server_processes::members(&namespace);
            pids.retain(|pid| handled.insert(*pid));
            if pids.is_empty() {
                return;
            }
            pids.into_iter().for_each(|pid| _ = kill(Pid::from_raw(pid), Signal::SIGKILL));
        }
    }

    /// Turns a server on. This mounts the entries in the server's fstab, and starts glusterd if the
    /// server has run glusterd before.
    ///
    /// If the server is already on but one of its bricks is dead, glusterd is restarted, because
    /// restarting glusterd starts the missing bricks.
    pub(super) async fn boot(self: &Rc<Self>, name: &str) -> Result<(), Refusal> {
        let was_off = name != machines::HOME_MACHINE && !self.processes.borrow().runs(name);
        let holder = self.server(name).await?;
        if was_off {
            self.boot_step(name, "local").await;
        }
        let marker = format!("/proc/{holder}/root{}/glusterd", server::DISABLED_UNITS);
        if !(was_off && Path::new(&marker).exists()) {
            self.restart_glusterd(name).await?;
        }
        if was_off {
            self.boot_step(name, "network").await;
        }
        Ok(())
    }

    /// Starts a server of a saved world, with its spare disk mounted as before.
    pub(super) async fn resume_server(self: &Rc<Self>, name: &str) -> Result<(), Refusal> {
        self.server(name).await?;
        self.boot_step(name, "resume").await;
        Ok(())
    }

    /// Runs `server-boot STEP` on a server. As on a real machine, the boot continues if the step
    /// fails. The step's errors go to the keeper's log.
    async fn boot_step(self: &Rc<Self>, name: &str, step: &str) {
        let words = ["terrarium", "server-boot", step].map(String::from).into();
        let recipe = Recipe { machine: name.into(), folder: "/".into(), words };
        if let Ok(mut command) = self.command(&recipe).await {
            let _ = tokio::time::timeout(BOOT_STEP_TIMEOUT, command.status()).await;
        }
    }

    async fn restart_glusterd(self: &Rc<Self>, server: &str) -> Result<(), Refusal> {
        let name = format!("{server}/glusterd");
        let is_dead = |process: &Process| process.machine == server && !process.is_alive();
        let has_dead_brick = |world: &World| {
            world.processes.iter().any(|(at, it)| is_dead(it) && world.volume.of(at).is_some())
        };
        if self.see(has_dead_brick) && self.signal(&name, None).is_ok() {
            self.kill(&name).await?;
        }
        let glusterd = self.see(|world| world.processes.get(&name).cloned());
        let Some(recipe) = glusterd.filter(|it| !it.is_alive()).and_then(|it| it.recipe) else {
            return Ok(());
        };
        let output = self.command(&recipe).await?.stderr(Stdio::piped()).output().await;
        let output = output.map_err(|e| format!("{:?}: {e}", recipe.words))?;
        match output.status.success() {
            true => Ok(()),
            false => Err(String::from_utf8_lossy(&output.stderr).trim().into()),
        }
    }
}
