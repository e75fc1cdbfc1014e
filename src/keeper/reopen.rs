//! Going on with a world that was closed: by `q`, with its terminal, by `kill -9`, by a dead battery.
//!
//! Nowhere is a list of what should run. It is what ran when the journal ends, or when the world was closed before it was
//! wholly back, for the [`World`](crate::world::World) is its fold; what somebody had killed was dead by then, and stays
//! dead. Each process said when it introduced itself by
//! which words it is begun ([`Recipe`]), and is begun by them again, on its machine. What others build upon comes first
//! ([`TURNS`]); within the last turn, mounts and containers, the order is that in which they were begun.

use std::collections::BTreeMap;
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use futures::future::join_all;
use tokio::process::{Child, Command};

use super::{Keeper, Refusal};
use crate::sandbox::{enter, machines};
use crate::world::container::Container;
use crate::world::event::Recipe;
use crate::world::wire::AS_IT_WAS;
use crate::world::world_state::{Left, Process, State};
use crate::world::{Name, What, World};

/// Roles in the order in which they come back. A manager finds its bricks running; it looks after healers itself.
const TURNS: [&[&str]; 4] = [&["server", "node"], &["brick"], &["glusterd"], LAST];
/// What the person makes of all that.
pub(super) const LAST: &[&str] = &["mount", "client", "container"];
/// How long one of them may take.
const PATIENCE: Duration = Duration::from_secs(60);
/// How long a container that was started may take to say so.
const ANSWERED: Duration = Duration::from_secs(5);
/// How long managers may take to find each other.
const ACQUAINTED: Duration = Duration::from_secs(10);

impl Keeper {
    /// Brings back what ran, and says what did not come.
    pub(super) async fn reopen(self: &Rc<Self>) {
        self.report(None, What::Closed);
        let Left { processes, containers } =
            self.see(|world| world.left.clone()).unwrap_or_default();
        // Of the dead only mounts were still there: they come back to be killed again.
        let mut ran: Vec<_> =
            processes.iter().filter(|(_, one)| one.is_alive() || one.role == "client").collect();
        ran.sort_by_key(|(_, process)| process.since);
        self.freeze_links(self.see(|world| world.frozen));
        self.learn_nodes();
        let mut lost = BTreeMap::new();
        for turn in TURNS {
            let due = ran.iter().filter(|(_, process)| turn.contains(&process.role.as_str()));
            if turn.contains(&"mount") {
                for (name, process) in due {
                    lost.extend(self.begin_again(name, process).await);
                }
            } else {
                lost.extend(
                    join_all(due.map(|(name, process)| self.begin_again(name, process)))
                        .await
                        .into_iter()
                        .flatten(),
                );
            }
            self.until(ACQUAINTED, World::is_acquainted).await;
        }
        for (name, before) in &containers {
            let furnished = self.furnish(name, before).await;
            lost.extend(furnished.err().map(|why| (format!("container:{name}"), why)));
        }
        for (name, _) in ran.iter().filter(|(_, process)| !process.is_alive()) {
            lost.extend(self.kill(name).await.err().map(|why| ((*name).clone(), why)));
        }
        self.report(None, What::Returned { lost });
    }

    /// Nodes that were dead can be started as before.
    fn learn_nodes(&self) {
        let count = self.see(|world| world.raft.nodes.len());
        let names: Vec<Name> = (1..=count).map(|i| format!("n{i}")).collect();
        for name in &names {
            if let Ok(program) = self.node_program(name, &names) {
                self.processes.borrow_mut().learn(name, program);
            }
        }
    }

    /// Begins a process as it was begun before; gives its name and the reason if it does not come.
    async fn begin_again(
        self: &Rc<Self>,
        name: &str,
        process: &Process,
    ) -> Option<(Name, Refusal)> {
        let begun = match process.role.as_str() {
            "node" => self.start_all(&[name.into()]).await.map(drop),
            "server" => self.server(name).await.map(drop),
            _ => match &process.recipe {
                Some(recipe) => self.follow(name, recipe).await,
                None => Err("it did not say how it was begun".into()),
            },
        };
        let as_it_was = begun.and_then(|()| {
            if process.state == State::Paused { self.pause(name, true) } else { Ok(()) }
        });
        as_it_was.err().map(|why| (name.into(), why))
    }

    /// Begins by its recipe a process that is not the keeper's own.
    async fn follow(self: &Rc<Self>, name: &str, recipe: &Recipe) -> Result<(), Refusal> {
        let log = self.dir.join(format!("log/{}.log", name.replace('/', "-")));
        let file = std::fs::File::create(&log).map_err(|e| format!("{}: {e}", log.display()))?;
        let mut child = self
            .command(recipe)
            .await?
            .env(AS_IT_WAS, "1")
            .stderr(file)
            .spawn()
            .map_err(|e| format!("{:?}: {e}", recipe.words))?;
        match tokio::time::timeout(PATIENCE, self.answers(name, &mut child)).await {
            Ok(true) => Ok(()),
            Ok(false) => {
                let said = std::fs::read_to_string(&log).unwrap_or_default();
                Err(said.lines().next_back().unwrap_or("it ended without a word").into())
            }
            Err(_) => Err(format!("it did not answer within {} s", PATIENCE.as_secs())),
        }
    }

    /// A server is turned on: its manager starts with it, if it ever had one, and that starts its bricks. Where one is missing it begins anew.
    pub(super) async fn boot(self: &Rc<Self>, name: &str) -> Result<(), Refusal> {
        self.server(name).await?;
        let (manager, ended) =
            (format!("{name}/glusterd"), |one: &Process| one.machine == name && !one.is_alive());
        let lacks = |world: &World| {
            world.processes.iter().any(|(at, one)| ended(one) && world.volume.of(at).is_some())
        };
        if self.see(lacks) && self.signal(&manager, None).is_ok() {
            self.kill(&manager).await?;
        }
        let manager = self.see(|world| world.processes.get(&manager).cloned());
        if let Some(recipe) =
            manager.filter(|manager| !manager.is_alive()).and_then(|manager| manager.recipe)
        {
            let out = self
                .command(&recipe)
                .await?
                .output()
                .await
                .map_err(|e| format!("{:?}: {e}", recipe.words))?;
            if !out.status.success() {
                return Err(String::from_utf8_lossy(&out.stderr).trim().into());
            }
        }
        Ok(())
    }

    /// A container that runs again gets what was mounted inside it.
    async fn furnish(self: &Rc<Self>, name: &str, before: &Container) -> Result<(), Refusal> {
        let is_up = |now: &Container| now.state == "RUNNING" && now.room.is_some();
        let runs = |world: &World| world.container.containers.get(name).is_some_and(is_up);
        if before.state == "STOPPED" || !self.until(ANSWERED, runs).await {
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
            self.follow(&format!("container:{name}"), &recipe).await?;
        }
        Ok(())
    }

    async fn command(self: &Rc<Self>, recipe: &Recipe) -> Result<Command, Refusal> {
        let mut words = recipe.words.clone();
        if recipe.machine != machines::HOME_MACHINE {
            let holder = self.server(&recipe.machine).await?;
            words.splice(0..0, ["terrarium".into(), "act-as".into(), holder.to_string()]);
        }
        let (program, args) = words.split_first().ok_or("it was begun without words")?;
        let mut command = Command::new(program);
        command.args(args).current_dir(&recipe.folder).process_group(0).env("PATH", enter::path());
        command.stdin(Stdio::null()).stdout(Stdio::null());
        Ok(command)
    }

    /// Waits until a command has returned, or is itself the process that has introduced itself. Whether all went well.
    async fn answers(&self, name: &str, child: &mut Child) -> bool {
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
