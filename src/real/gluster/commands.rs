//! Executes a world's commands on real GlusterFS and LXC.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::changes::Tracker;
use super::{Gluster, State};
use crate::i18n::Message;
use crate::keeper::Events;
use crate::lab::stage::RESETTER;
use crate::real::adapter::Adapter;
use crate::real::hosts::{Machines, PARTITION_LASTS, in_parallel};
use crate::world::command::Links;
use crate::world::event::{Link, LinkRule};
use crate::world::world_state::Process;
use crate::world::{Command, Name, What, World};

/// The time limit of a script that changes a server.
const SCRIPT_LIMIT: Duration = Duration::from_secs(90);
/// How long to wait for a command's effect to appear in a survey.
const EFFECT_LIMIT: Duration = Duration::from_secs(30);

pub(super) struct Executor<'a> {
    pub gluster: &'a Gluster,
    pub machines: &'a Machines,
    pub events: &'a Events,
}

impl Executor<'_> {
    pub fn execute(&self, command: &Command) -> Option<Result<Value, Message>> {
        let done = match command {
            Command::Kill(names) => return Some(self.kill(names)),
            Command::Pause(names) => self.signal(names, "STOP").map(drop),
            Command::Resume(names) => self.signal(names, "CONT").map(drop),
            Command::Start(names) => self.start(names),
            Command::Cut(links @ (Links::All | Links::Between(..))) => self.set_links(links, true),
            Command::Heal(links @ (Links::All | Links::Between(..))) => {
                self.set_links(links, false)
            }
            Command::Ask(who, words) if who == RESETTER => {
                self.reset(&serde_json::from_str(words.first()?).ok()?)
            }
            _ => return None,
        };
        Some(done.map(|()| Value::Null))
    }

    pub fn world(&self) -> World {
        self.gluster.state.lock().tracker.world.clone()
    }

    /// Runs a script on each of the servers, in parallel. The script must exit with 0.
    pub fn run(&self, servers: &[Name], script: &str) -> Result<(), Message> {
        let results =
            in_parallel(servers, |server| self.machines.run(server, script, SCRIPT_LIMIT));
        servers.iter().zip(results).try_for_each(|(server, result)| match result {
            Ok(output) if output.status == 0 => Ok(()),
            Ok(output) => Err(Message::new("real-script-failed")
                .with("server", server)
                .with("why", (output.stdout + &output.stderr).trim())),
            Err(error) => Err(error.message()),
        })
    }

    /// Surveys the servers until `is_reached` returns true. Returns false on a timeout, or if a
    /// server does not answer.
    pub fn wait(&self, is_reached: impl Fn(&Tracker) -> bool) -> bool {
        let deadline = Instant::now() + EFFECT_LIMIT;
        loop {
            let unreachable = self.gluster.observe(self.machines, self.events);
            if is_reached(&self.gluster.state.lock().tracker) {
                return true;
            }
            if !unreachable.is_empty() || Instant::now() > deadline {
                return false;
            }
            std::thread::sleep(Duration::from_millis(300));
        }
    }

    fn unknown(&self, name: &str, world: &World) -> Message {
        let mut all = self.machines.servers();
        all.extend(world.processes.keys().filter(|it| it.contains([':', '/'])).cloned());
        Message::new("error-unknown").with("name", name).with("all", all.join(" "))
    }

    /// Sends a signal to the named processes, and returns their names. A server's name stands for
    /// its GlusterFS daemons. The machine itself keeps running.
    fn signal(&self, names: &[Name], signal: &str) -> Result<Vec<Name>, Message> {
        let (world, servers) = (self.world(), self.machines.servers());
        let is_named = |name: &Name, process: &Process, named: &Name| {
            let is_daemon = ["glusterd", "brick", "glustershd"].contains(&&*process.role);
            name == named || is_daemon && process.machine == *named
        };
        let is_known = |name: &&Name| servers.contains(name) || world.processes.contains_key(*name);
        if let Some(name) = names.iter().find(|name| !is_known(name)) {
            return Err(self.unknown(name, &world));
        }
        let mut targets: Vec<_> = world.processes.iter().filter(|(_, it)| it.is_alive()).collect();
        targets.retain(|(name, process)| names.iter().any(|it| is_named(name, process, it)));
        if targets.is_empty() {
            return Err(Message::new("error-not-running").with("name", names.join(" ")));
        }
        let signalled: Vec<Name> = targets.iter().map(|(name, _)| (*name).clone()).collect();
        if signal == "KILL" {
            self.gluster.state.lock().tracker.killed.extend(signalled.clone());
        }
        for server in &servers {
            let here =
                targets.iter().filter(|(_, it)| it.machine == *server && it.role != "server");
            let pids: Vec<String> = here.map(|(_, process)| process.pid.to_string()).collect();
            if !pids.is_empty() {
                let script = format!("kill -{signal} {}", pids.join(" "));
                self.run(std::slice::from_ref(server), &script)?;
            }
        }
        Ok(signalled)
    }

    fn kill(&self, names: &[Name]) -> Result<Value, Message> {
        let killed = self.signal(names, "KILL")?;
        let (servers, processes): (Vec<&Name>, Vec<&Name>) =
            killed.iter().partition(|name| self.machines.servers().contains(name));
        if !self.wait(|tracker| processes.iter().all(|name| !tracker.killed.contains(*name))) {
            let error = Message::new("error-survived-kill").with("name", names.join(" "));
            return Err(error.with("n", EFFECT_LIMIT.as_secs()));
        }
        let mut state = self.gluster.state.lock();
        servers.into_iter().for_each(|server| state.tracker.report_end(server));
        state.flush(self.events);
        Ok(if killed == names { Value::Null } else { json!(killed) })
    }

    /// Starts glusterd on the servers. If one of a server's bricks is dead, restarts its glusterd,
    /// because glusterd starts the missing bricks when it starts.
    pub fn start(&self, names: &[Name]) -> Result<(), Message> {
        let world = self.world();
        if let Some(name) = names.iter().find(|name| !self.machines.servers().contains(name)) {
            let Some(process) = world.processes.get(name) else {
                return Err(self.unknown(name, &world));
            };
            let id = match &*process.role {
                "brick" => "error-start-brick",
                "client" => "error-start-mount",
                "container" => "error-start-container",
                _ => "real-start-server",
            };
            return Err(Message::new(id).with("name", name).with("server", &process.machine));
        }
        let is_complete = |tracker: &Tracker, server: &Name| {
            tracker.world.is_up(&format!("{server}/glusterd")) && tracker.has_bricks(server)
        };
        let mut stopped = names.to_vec();
        stopped.retain(|server| !is_complete(&self.gluster.state.lock().tracker, server));
        self.run(&stopped, "pkill -CONT gluster; systemctl restart glusterd")?;
        // GlusterFS may decline to start a brick, for example while no peer is up. That is not an
        // error of this command, and the diagram shows it.
        self.wait(|tracker| {
            let is_serving = |it: &Name| is_complete(tracker, it) && tracker.is_serving(it);
            stopped.is_empty() || stopped.iter().all(is_serving) && tracker.world.is_acquainted()
        });
        Ok(())
    }

    /// Cuts or heals the links between servers, in both directions.
    fn set_links(&self, links: &Links, is_cut: bool) -> Result<(), Message> {
        let (servers, world) = (self.machines.servers(), self.world());
        if let Some(name) = links.named().into_iter().find(|name| !servers.contains(name)) {
            let error = Message::new("error-no-server").with("name", name);
            return Err(error.with("last", servers.len()));
        }
        let all = servers.iter().flat_map(|a| servers.iter().map(move |b| (a.clone(), b.clone())));
        let will_be_cut = |(a, b): &(Name, Name)| {
            a != b && if links.contains(a, b) { is_cut } else { world.links.rule(a, b).cut }
        };
        let blocked: BTreeSet<_> = all.filter(will_be_cut).collect();
        let changed = match blocked.is_empty() {
            true => self.machines.heal(),
            false => self.machines.block(&blocked, PARTITION_LASTS),
        };
        changed.map_err(|error| error.message())?;
        self.gluster.state.lock().report_cuts(&blocked);
        Ok(())
    }
}

impl State {
    /// Reports that exactly these directed links are now cut.
    pub(super) fn report_cuts(&mut self, blocked: &BTreeSet<(Name, Name)>) {
        self.partition_ends = (!blocked.is_empty()).then(|| Instant::now() + PARTITION_LASTS);
        let rules = self.tracker.world.links.rules.iter();
        let before: BTreeSet<_> = rules.map(|(from, to, _)| (from.clone(), to.clone())).collect();
        for link in before.symmetric_difference(blocked) {
            let rule = LinkRule { cut: blocked.contains(link), ..LinkRule::default() };
            let (from, to) = link.clone();
            self.tracker.report("keeper", What::Link(Link::Rule { from, to, rule }));
        }
    }
}
