//! The keeper's socket: roles report and are asked, clients ask for commands and watch.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::os::fd::OwnedFd;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use nix::sys::socket::Backlog;
use tokio::net::{UnixListener, UnixStream, unix::OwnedReadHalf};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio_util::codec::{FramedRead, FramedWrite, LengthDelimitedCodec};

use super::role_settings::Tuning;
use super::stopped::unless_stopped;
use super::{Keeper, Refusal};
use crate::world::event::Process;
use crate::world::reporter::Answer;
use crate::world::wire::{Ask, FromKeeper, ToKeeper, codec, decode, encode};
use crate::world::{Command, Name, What};

/// How long a role may take to answer.
const PATIENCE: Duration = Duration::from_secs(10);

#[derive(Default)]
pub struct Roles {
    pub(super) by_name: HashMap<Name, Role>,
    next: u64,
}

pub struct Role {
    pub(super) kind: String,
    pub(super) machine: Name,
    pid: i32,
    listen: Option<SocketAddr>,
    out: mpsc::Sender<FromKeeper>,
    waiting: HashMap<u64, oneshot::Sender<Answer>>,
    /// How it was last told to be.
    pub(super) tuning: Option<Tuning>,
}

impl Keeper {
    pub(super) fn listen(self: &Rc<Self>, socket: OwnedFd) -> io::Result<()> {
        nix::sys::socket::listen(&socket, Backlog::MAXCONN)?;
        let listener = std::os::unix::net::UnixListener::from(socket);
        listener.set_nonblocking(true)?;
        let listener = UnixListener::from_std(listener)?;
        let keeper = Rc::clone(self);
        tokio::task::spawn_local(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::task::spawn_local(Rc::clone(&keeper).converse(stream));
            }
        });
        Ok(())
    }

    async fn converse(self: Rc<Self>, stream: UnixStream) {
        let pid = stream.peer_cred().ok().and_then(|cred| cred.pid()).unwrap_or(0);
        let (from, to) = stream.into_split();
        let mut from = FramedRead::new(from, codec());
        let (out, mut to_write) = mpsc::channel::<FromKeeper>(1024);
        tokio::task::spawn_local(async move {
            let mut to = FramedWrite::new(to, codec());
            while let Some(message) = to_write.recv().await {
                if to.send(Bytes::from(encode(&message))).await.is_err() {
                    break;
                }
            }
        });
        match next(&mut from).await {
            Some(ToKeeper::Hello { name, role, machine, listen, recipe }) => {
                let (waiting, tuning) = (HashMap::new(), None);
                self.greet(&name, Role { kind: role, machine, pid, listen, out, waiting, tuning });
                self.report_of(&name, None, What::Process(Process::Recipe(recipe)));
                self.hear_role(&name, pid, &mut from).await;
                self.lose(&name, pid);
            }
            Some(mut message) => {
                let (mut tasks, mut watch) = (Vec::new(), None::<JoinHandle<()>>);
                loop {
                    tasks.retain(|task: &JoinHandle<()>| !task.is_finished());
                    if let ToKeeper::Watch { since } = message {
                        let (past, watched) = (self.recall(since), self.watch());
                        self.retune_soon();
                        // It takes the place of the one before.
                        watch.take().inspect(JoinHandle::abort);
                        watch = Some(tokio::task::spawn_local(show(past, watched, out.clone())));
                    } else {
                        tasks.extend(self.serve_client(message, &out));
                    }
                    let Some(next) = next(&mut from).await else { break };
                    message = next;
                }
                // Who hangs up watches no more and waits for no node's answer, and the node is to know that.
                for task in tasks.into_iter().chain(watch) {
                    task.abort();
                    let _ = task.await;
                }
                self.forget_watchers();
                self.retune_soon();
            }
            None => {}
        }
    }

    fn greet(self: &Rc<Self>, name: &str, role: Role) {
        let (kind, machine, pid) = (role.kind.clone(), role.machine.clone(), role.pid);
        self.roles.borrow_mut().by_name.insert(name.into(), role);
        if !self.processes.borrow().is_ours(name) {
            self.report_of(
                name,
                None,
                What::Process(Process::Started { role: kind, machine, pid }),
            );
        }
        self.retune_soon();
    }

    async fn hear_role(self: &Rc<Self>, name: &str, pid: i32, from: &mut Frames) {
        while let Some(message) = next(from).await {
            match message {
                // Another one has its name by now: a union that was mounted anew while somebody stood in the old one.
                _ if !self.is_role(name, pid) => {}
                ToKeeper::Event(event) => self.take(*event),
                ToKeeper::Answer { id, result } => {
                    let waiting = self
                        .roles
                        .borrow_mut()
                        .by_name
                        .get_mut(name)
                        .and_then(|role| role.waiting.remove(&id));
                    waiting.into_iter().for_each(|told| drop(told.send(result.clone())));
                }
                _ => {}
            }
        }
    }

    fn is_role(&self, name: &str, pid: i32) -> bool {
        self.roles.borrow().by_name.get(name).is_some_and(|role| role.pid == pid)
    }

    /// A role's connection ended.
    fn lose(self: &Rc<Self>, name: &str, pid: i32) {
        let is_same = self.is_role(name, pid);
        if is_same {
            self.roles.borrow_mut().by_name.remove(name);
        }
        if is_same && !self.processes.borrow().is_ours(name) {
            self.report_end(name, "ended".into());
        }
    }

    /// Serves a client; gives the task of a request to a node, which may take long.
    fn serve_client(
        self: &Rc<Self>,
        message: ToKeeper,
        out: &mpsc::Sender<FromKeeper>,
    ) -> Option<JoinHandle<()>> {
        match message {
            ToKeeper::Do { id, command, by } => {
                let (keeper, out) = (Rc::clone(self), out.clone());
                let may_end = matches!(command, Command::Client(..));
                let task = tokio::task::spawn_local(async move {
                    let result = keeper.carry_out(command, &by).await;
                    let _ = out.send(FromKeeper::Reply { id, result }).await;
                });
                return may_end.then_some(task);
            }
            ToKeeper::Event(event) => drop(self.report_of(&event.who, event.cause, event.what)),
            ToKeeper::Watch { .. } | ToKeeper::Hello { .. } | ToKeeper::Answer { .. } => {}
        }
        None
    }

    /// Asks a role and waits for its answer; but not for one that is stopped, which hears of it when it goes on.
    pub(super) async fn ask(&self, who: &str, ask: Ask) -> Answer {
        let (pid, answer) = {
            let mut roles = self.roles.borrow_mut();
            roles.next += 1;
            let id = roles.next;
            let role = roles.by_name.get_mut(who).ok_or_else(|| self.no_such(who))?;
            let (told, answer) = oneshot::channel();
            role.waiting.insert(id, told);
            role.out.try_send(FromKeeper::Ask { id, ask }).map_err(|_| gone(who))?;
            (role.pid, answer)
        };
        let answer = async { answer.await.map_err(|_| gone(who))? };
        let late = || Err(format!("{who} did not answer within {} s", PATIENCE.as_secs()));
        tokio::time::timeout(PATIENCE, unless_stopped(who, pid, answer))
            .await
            .unwrap_or_else(|_| late())
    }

    /// Where a role takes machine-wire connections.
    pub(super) fn listens_at(&self, name: &str) -> Option<SocketAddr> {
        self.roles.borrow().by_name.get(name)?.listen
    }

    /// The process id of a connected role.
    pub(super) fn role_pid(&self, name: &str) -> Result<i32, Refusal> {
        self.roles.borrow().by_name.get(name).map(|role| role.pid).ok_or_else(|| self.no_such(name))
    }
}

/// Shows a watcher what was, if it wants that, and then what happens, until it is gone.
async fn show(
    past: impl Future<Output = Vec<FromKeeper>>,
    mut watched: mpsc::Receiver<FromKeeper>,
    out: mpsc::Sender<FromKeeper>,
) {
    let past = past.await;
    if !past.is_empty() {
        watched.recv().await; // the world as it is now: what was leads up to it
    }
    let now = futures::stream::poll_fn(move |context| watched.poll_recv(context));
    let mut messages = std::pin::pin!(futures::stream::iter(past).chain(now));
    while let Some(message) = messages.next().await {
        if out.send(message).await.is_err() {
            return;
        }
    }
}

type Frames = FramedRead<OwnedReadHalf, LengthDelimitedCodec>;

/// The next message; none at the end of the connection or when it is not one of ours.
async fn next(from: &mut Frames) -> Option<ToKeeper> {
    decode(&from.next().await?.ok()?).ok()
}

fn gone(who: &str) -> Refusal {
    format!("{who} ended before it answered")
}
