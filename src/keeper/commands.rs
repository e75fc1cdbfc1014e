//! What each [`Command`] does to the world.

mod safety_rules;
mod schedule;

use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use serde_json::{Value, json};

use super::event_log::{self, COMMAND};
use super::language::{refusal, refusal_about};
use super::link_switch::HeldAction;
use super::servers::is_server;
use super::stopped::unless_stopped;
use super::{Keeper, Refusal, node_client};
use crate::i18n::Message;
use crate::sandbox::machines;
use crate::world::command::{Command, Links, Step};
use crate::world::event::LinkRule;
use crate::world::wire::Ask;
use crate::world::world_state::State;
use crate::world::{Name, What};

/// The ports on which a node accepts peers and clients.
const PEER_PORT: u16 = 7400;
const CLIENT_PORT: u16 = 6379;

impl Keeper {
    /// Records a command in the journal and executes it. Read-only commands are not recorded.
    pub(super) async fn carry_out(
        self: &Rc<Self>,
        command: Command,
        by: &str,
    ) -> Result<Value, Refusal> {
        let text = match &command {
            // The screen shows this text, so it must not reveal the rule or the node.
            Command::Rule(switch) if switch.secret => "rule --secret".into(),
            command => command.to_string(),
        };
        let is_read_only = matches!(
            command,
            Command::Status | Command::Log(_) | Command::Ask(..) | Command::Server(_)
        );
        if is_read_only {
            return self.execute(command).await;
        }
        let by = by.to_string();
        let cause =
            self.report(None, What::Command { text: text.clone(), by: by.clone(), refused: None });
        let result = COMMAND.scope(cause.clone(), self.execute(command)).await;
        if let Err(refused) = &result {
            self.report(Some(cause), What::Command { text, by, refused: Some(refused.clone()) });
        }
        result
    }

    async fn execute(self: &Rc<Self>, command: Command) -> Result<Value, Refusal> {
        self.check(&command)?;
        match command {
            Command::Nodes(count) => self.start_nodes(count).await,
            Command::Renew => self.renew().await,
            Command::Start(names) => {
                let (servers, others): (Vec<Name>, _) =
                    names.into_iter().partition(|name| is_server(name));
                self.start_all(&others).await?;
                for name in &servers {
                    self.boot(name).await?;
                }
                Ok(Value::Null)
            }
            Command::Kill(names) => {
                let all = self.all_of(&names);
                for name in &all {
                    self.kill(name).await?;
                }
                Ok(if all == names { Value::Null } else { json!(all) })
            }
            Command::Pause(names) => self
                .all_of(&names)
                .iter()
                .try_for_each(|name| self.pause(name, true))
                .map(|()| Value::Null),
            Command::Resume(names) => self
                .all_of(&names)
                .iter()
                .try_for_each(|name| self.pause(name, false))
                .map(|()| Value::Null),
            Command::Cut(links) => self.rule(&links, |rule| rule.cut = true).await,
            Command::Heal(links) => self.rule(&links, |rule| *rule = Default::default()).await,
            Command::Hold(links) => self.rule(&links, |rule| rule.held = true).await,
            Command::Delay(links, ms) => self.rule(&links, |rule| rule.delay_ms = ms).await,
            Command::Loss(links, percent) => self.rule(&links, |rule| rule.loss = percent).await,
            Command::Double(links, percent) => self.rule(&links, |rule| rule.dup = percent).await,
            Command::Deliver(which) => {
                Ok(json!(self.with_held(&which, HeldAction::Deliver).await?))
            }
            Command::Drop(which) => Ok(json!(self.with_held(&which, HeldAction::Drop).await?)),
            Command::Dup(which) => Ok(json!(self.with_held(&which, HeldAction::Duplicate).await?)),
            Command::Speed(speed) => self.set_clock(speed, self.see(|world| world.frozen)).await,
            Command::Freeze => self.set_clock(self.see(|world| world.speed), true).await,
            Command::Thaw => self.set_clock(self.see(|world| world.speed), false).await,
            Command::Step(who, step) => self.step(&who, step).await,
            Command::Client(node, words) => self.client(&node, &words).await,
            Command::Send(node, words) => {
                self.send_request(&node, client_address(&node)?, words).await
            }
            Command::Exchange(node, peers, rounds) => self.exchange(&node, &peers, rounds).await,
            Command::Rule(switch) => self.switch_rules(switch).await,
            Command::Status => {
                self.read_disks().await;
                Ok(self.status().await)
            }
            Command::Log(node) => self.log(&node).await,
            Command::Server(name)
                if self.see(|world| world.processes.get(&name).is_some_and(|p| !p.is_alive())) =>
            {
                Err(self.no_such(&name))
            }
            Command::Server(name) => self.server(&name).await,
            Command::Ask(who, words) => self.ask(&who, Ask::Words(words)).await,
        }
    }

    /// Rejects a command before it has any effect if the command names an unknown process, or a
    /// process that cannot be killed, paused or started.
    fn check(&self, command: &Command) -> Result<(), Refusal> {
        let is_known =
            |name: &Name| is_server(name) || self.see(|world| world.processes.contains_key(name));
        if let Some(name) = command.named().into_iter().find(|name| !is_known(name)) {
            return Err(self.no_such(name));
        }
        match command {
            Command::Kill(names) | Command::Pause(names) | Command::Resume(names) => {
                self.all_of(names).iter().try_for_each(|name| self.signal(name, None))
            }
            Command::Start(names) => {
                let is_ours =
                    |name: &&Name| is_server(name) || self.processes.borrow().is_ours(name);
                let is_paused = |name: &&Name| {
                    self.see(|world| {
                        world
                            .processes
                            .get(*name)
                            .is_some_and(|process| process.state == State::Paused)
                    })
                };
                names
                    .iter()
                    .find(|name| !is_ours(name))
                    .map_or(Ok(()), |name| Err(self.not_ours(name)))?;
                names
                    .iter()
                    .find(is_paused)
                    .map_or(Ok(()), |name| Err(super::stopped::is_paused(name)))
            }
            _ => Ok(()),
        }
    }

    /// Starts the nodes n1…nN and waits until they connect. Their stored data is kept.
    async fn start_nodes(self: &Rc<Self>, count: usize) -> Result<Value, Refusal> {
        let names: Vec<Name> = (1..=count).map(|i| format!("n{i}")).collect();
        let present = self.processes.borrow().of_role("node");
        if !present.is_empty() && present != names {
            return Err(refusal(
                Message::new("error-node-count").with("n", present.len()).with("count", count),
            ));
        }
        for name in &names {
            let program = self.node_program(name, &names)?;
            self.processes.borrow_mut().learn(name, program);
        }
        self.start_all(&names).await
    }

    /// Restarts all nodes with empty logs, after clearing the link rules and thawing the world.
    /// Removing a node's data also switches its safety rules on.
    async fn renew(self: &Rc<Self>) -> Result<Value, Refusal> {
        let names = self.processes.borrow().of_role("node");
        for name in names.iter().filter(|name| self.signal(name, None).is_ok()) {
            self.kill(name).await?;
        }
        self.retire_cluster();
        self.set_clock(self.see(|world| world.speed), false).await?;
        self.rule(&Links::All, |rule| *rule = Default::default()).await?;
        for name in &names {
            match std::fs::remove_dir_all(self.node_data(name)) {
                Err(why) if why.kind() != std::io::ErrorKind::NotFound => {
                    return Err(format!("{name}: {why}"));
                }
                _ => {}
            }
            let program = self.node_program(name, &names)?;
            self.processes.borrow_mut().learn(name, program);
        }
        self.start_all(&names).await
    }

    pub(super) fn node_program(&self, name: &str, all: &[Name]) -> Result<Vec<String>, Refusal> {
        // Vary the seed with each restart, so that a different node can win the election.
        let seed = self.see(|w| {
            w.seed.wrapping_add(9 * w.processes.get(name).map_or(0, |node| u64::from(node.starts)))
        });
        let address = |name: &str| {
            machines::address(name).ok_or_else(|| refusal_about("error-not-a-node", name))
        };
        let number = all.iter().position(|other| other == name).unwrap_or(0) as u64;
        let mut args: Vec<String> = ["node", "--name", name].map(Into::into).into();
        args.extend(["--bind".into(), address(name)?.to_string()]);
        for peer in all.iter().filter(|peer| *peer != name) {
            args.extend(["--peer".into(), format!("{peer}={}:{PEER_PORT}", address(peer)?)]);
        }
        args.extend(["--data".into(), self.node_data(name)]);
        args.extend(["--seed".into(), seed.wrapping_add(number).to_string()]);
        if self.see(|world| world.name == crate::world::OWN_NODE_WORLD) {
            args.push("--own".into());
        }
        Ok(args)
    }

    fn node_data(&self, name: &str) -> String {
        self.dir.join("nodes").join(name).display().to_string()
    }

    pub(super) async fn start_all(self: &Rc<Self>, names: &[Name]) -> Result<Value, Refusal> {
        for name in names {
            self.start(name)?;
        }
        for name in names {
            self.connected(name).await?;
            self.await_route(name).await;
        }
        Ok(Value::Null)
    }

    async fn rule(
        self: &Rc<Self>,
        links: &Links,
        change: impl Fn(&mut LinkRule),
    ) -> Result<Value, Refusal> {
        self.set_rules(links, change);
        self.retune().await;
        Ok(Value::Null)
    }

    async fn set_clock(self: &Rc<Self>, speed: f64, frozen: bool) -> Result<Value, Refusal> {
        if self.see(|world| (world.speed, world.frozen) != (speed, frozen)) {
            self.report(None, What::Clock { speed, frozen });
        }
        if frozen {
            self.freeze_links(true);
        }
        self.retune().await;
        if !frozen {
            self.freeze_links(false);
        }
        Ok(Value::Null)
    }

    async fn step(self: &Rc<Self>, who: &str, step: Step) -> Result<Value, Refusal> {
        if !self.see(|world| world.frozen) {
            return Err(refusal(Message::new("error-not-frozen")));
        }
        match step {
            Step::Tick => self.ask(who, Ask::Tick(event_log::command())).await,
            Step::Timer => self.ask(who, Ask::Timer(event_log::command())).await,
            Step::Message => Ok(json!(self.step_message(who).await?)),
        }
    }

    async fn client(&self, node: &str, words: &[String]) -> Result<Value, Refusal> {
        let reply = node_client::request(client_address(node)?, words);
        unless_stopped(node, self.role_pid(node)?, reply).await
    }

    /// Returns a node's log, from the node if it is running and otherwise from its disk.
    async fn log(&self, node: &str) -> Result<Value, Refusal> {
        if self.role_pid(node).is_ok() {
            return self.ask(node, Ask::Words(vec!["log".into()])).await;
        }
        let exe = std::env::current_exe().map_err(|e| e.to_string())?;
        let data = self.node_data(node);
        let args = ["node", "--name", node, "--show-log", "--data", &data];
        let out = tokio::process::Command::new(exe)
            .args(args)
            .output()
            .await
            .map_err(|e| e.to_string())?;
        if !out.status.success() {
            return Err(String::from_utf8_lossy(&out.stderr).trim().to_string());
        }
        serde_json::from_slice(&out.stdout).map_err(|e| format!("{node}'s log: {e}"))
    }

    /// Returns the state of the world. Nodes are queried directly, because they report few events
    /// at full speed.
    async fn status(&self) -> Value {
        let mut status = self.see(crate::world::world_state::World::status);
        status["waiting"] = json!(self.waiting());
        let nodes =
            status["nodes"].as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut);
        let asked = nodes.map(|node| async {
            let (name, words) =
                (node["name"].as_str().unwrap_or_default().to_owned(), vec!["status".into()]);
            let answer =
                tokio::time::timeout(Duration::from_secs(1), self.ask(&name, Ask::Words(words)))
                    .await;
            if let Ok(Ok(Value::Object(fresh))) = answer {
                node.extend(fresh);
            }
        });
        futures::future::join_all(asked).await;
        status
    }
}

fn client_address(node: &str) -> Result<SocketAddr, Refusal> {
    let address = machines::address(node).ok_or_else(|| refusal_about("error-not-a-node", node))?;
    Ok((address, CLIENT_PORT).into())
}
