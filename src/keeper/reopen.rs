//! Restores a world after it was closed in any way, including `kill -9` and a power failure.
//!
//! There is no separate list of processes to start. Replaying the journal yields the [`World`] as
//! it was when it closed. If the world closed in the middle of an earlier restore, replaying yields
//! the state that the earlier restore was trying to reach. A process that had been killed stays
//! dead.
//!
//! Each process reports its command line ([`Recipe`]) when it connects, and is restarted with that
//! command line on the same server. Dependencies start first (see `STAGES`). Mounts and containers
//! start last, in their original order.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use futures::future::join_all;
use tokio::process::{Child, Command};

use super::language::refusal;
use super::servers::USER_ROLES;
use super::{Keeper, Refusal, WORLD_DIR};
use crate::i18n::Message;
use crate::sandbox::{enter, machines};
use crate::world::container::Container;
use crate::world::event::Recipe;
use crate::world::wire::AS_IT_WAS;
use crate::world::world_state::{Left, Process, State};
use crate::world::{Name, What, World};

/// The roles in the order in which they restart. Glusterd adopts the bricks that are already
/// running, and starts the self-heal daemon itself.
const STAGES: [&[&str]; 4] = [&["server", "node"], &["brick"], &["glusterd"], USER_ROLES];
/// How long one process may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a restarted container may take to report that it is running.
const CONTAINER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the glusterd processes may take to connect to each other.
const PEERS_TIMEOUT: Duration = Duration::from_secs(10);

impl Keeper {
    /// Restarts the processes that were running, and reports those that failed.
    pub(super) async fn reopen(self: &Rc<Self>) {
        self.report(None, What::Closed);
        let Left { processes, containers } =
            self.see(|world| world.left.clone()).unwrap_or_default();
        // A dead volume client leaves its mount point behind. To reproduce that state, the client
        // is started and then killed again.
        let mut ran: Vec<_> =
            processes.iter().filter(|(_, one)| one.is_alive() || one.role == "client").collect();
        ran.sort_by_key(|(_, process)| process.since);
        self.freeze_links(self.see(|world| world.frozen));
        self.learn_nodes();
        let mut lost = BTreeMap::new();
        if self.dir == Path::new(WORLD_DIR) {
            let home = machines::HOME_MACHINE;
            lost.extend(self.resume_server(home).await.err().map(|why| (home.into(), why)));
        }
        for stage in STAGES {
            let due = ran.iter().filter(|(_, process)| stage.contains(&process.role.as_str()));
            if stage.contains(&"mount") {
                for (name, process) in due {
                    lost.extend(self.restart(name, process).await);
                }
            } else {
                lost.extend(
                    join_all(due.map(|(name, process)| self.restart(name, process)))
                        .await
                        .into_iter()
                        .flatten(),
                );
            }
            self.until(PEERS_TIMEOUT, World::is_acquainted).await;
        }
        for (name, before) in &containers {
            let restored = self.restore_mounts(name, before).await;
            lost.extend(restored.err().map(|why| (format!("container:{name}"), why)));
        }
        for (name, _) in ran.iter().filter(|(_, process)| !process.is_alive()) {
            lost.extend(self.kill(name).await.err().map(|why| ((*name).clone(), why)));
        }
        self.report(None, What::Returned { lost });
    }

    /// Records the command-line arguments of all nodes, including dead ones, so that the user can
    /// start those later.
    fn learn_nodes(&self) {
        let count = self.see(|world| world.raft.nodes.len());
        let names: Vec<Name> = (1..=count).map(|i| format!("n{i}")).collect();
        for name in &names {
            if let Ok(program) = self.node_program(name, &names) {
                self.processes.borrow_mut().learn(name, program);
            }
        }
    }

    /// Restarts a process. If the restart fails, returns the process's name and the reason.
    async fn restart(self: &Rc<Self>, name: &str, process: &Process) -> Option<(Name, Refusal)> {
        let started = match process.role.as_str() {
            "node" => self.start_all(&[name.into()]).await.map(drop),
            "server" => self.resume_server(name).await,
            _ => match &process.recipe {
                Some(recipe) => self.start_from_recipe(name, recipe).await,
                None => Err(refusal(Message::new("reopen-no-command"))),
            },
        };
        let as_it_was = started.and_then(|()| {
            if process.state == State::Paused { self.pause(name, true) } else { Ok(()) }
        });
        as_it_was.err().map(|why| (name.into(), why))
    }

    /// Starts a process from its recorded command line. This is used for processes that the keeper
    /// does not normally start itself.
    async fn start_from_recipe(
        self: &Rc<Self>,
        name: &str,
        recipe: &Recipe,
    ) -> Result<(), Refusal> {
        let log = self.dir.join(format!("log/{}.log", name.replace('/', "-")));
        let file = std::fs::File::create(&log).map_err(|e| format!("{}: {e}", log.display()))?;
        let mut child = self
            .command(recipe)
            .await?
            .env(AS_IT_WAS, "1")
            .stderr(file)
            .spawn()
            .map_err(|e| format!("{:?}: {e}", recipe.words))?;
        match tokio::time::timeout(START_TIMEOUT, self.has_started(name, &mut child)).await {
            Ok(true) => Ok(()),
            Ok(false) => {
                let output = std::fs::read_to_string(&log).unwrap_or_default();
                let silent = || refusal(Message::new("reopen-silent-exit"));
                Err(output.lines().next_back().map_or_else(silent, String::from))
            }
            Err(_) => Err(refusal(
                Message::new("reopen-timeout").with("seconds", START_TIMEOUT.as_secs()),
            )),
        }
    }

    /// Restores the mounts inside a restarted container.
    async fn restore_mounts(
        self: &Rc<Self>,
        name: &str,
        before: &Container,
    ) -> Result<(), Refusal> {
        let is_up = |now: &Container| now.state == "RUNNING" && now.room.is_some();
        let runs = |world: &World| world.container.containers.get(name).is_some_and(is_up);
        if before.state == "STOPPED" || !self.until(CONTAINER_TIMEOUT, runs).await {
            return Ok(());
        }
        let mounts = |container: &Container| container.room.clone().unwrap_or_default().mounts;
        let there =
            self.see(|world| world.container.containers.get(name).map(mounts)).unwrap_or_default();
        let missing = mounts(before)
            .into_iter()
            .filter(|mount| there.iter().all(|other| other.target != mount.target));
        let mounting = missing.map(|mount| {
            let kind = mount.fstype.trim_start_matches("fuse.");
            ["lxc-attach", "-n", name, "--", "mount", "-t", kind, &mount.source, &mount.target]
                .map(str::to_owned)
                .to_vec()
        });
        for words in mounting {
            let recipe =
                Recipe { machine: machines::HOME_MACHINE.into(), folder: "/".into(), words };
            self.start_from_recipe(&format!("container:{name}"), &recipe).await?;
        }
        Ok(())
    }

    /// Returns a command that runs `recipe` on its server.
    pub(super) async fn command(self: &Rc<Self>, recipe: &Recipe) -> Result<Command, Refusal> {
        if recipe.words.is_empty() {
            return Err(refusal(Message::new("reopen-no-command")));
        }
        let holder = self.server(&recipe.machine).await?.to_string();
        let mut command = Command::new("terrarium");
        command.args(["act-as", &holder, "--dir", &recipe.folder]).args(&recipe.words);
        command.process_group(0).env("PATH", enter::path());
        command.stdin(Stdio::null()).stdout(Stdio::null());
        Ok(command)
    }

    /// Waits until the command exits or connects to the keeper as the process `name`. Returns true
    /// on success.
    async fn has_started(&self, name: &str, child: &mut Child) -> bool {
        let pid = child.id().map(u32::cast_signed);
        let itself = async {
            while self.role_pid(name).ok() != pid {
                self.changed.notified().await;
            }
        };
        tokio::select! {
            ended = child.wait() => ended.is_ok_and(|status| status.success()),
            () = itself => true,
        }
    }
}
