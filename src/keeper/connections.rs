//! The keeper's socket. Roles report events and answer questions; clients send commands and watch.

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

use super::language::{LANGUAGE, refusal, refusal_about};
use super::role_settings::Tuning;
use super::stopped::unless_stopped;
use super::{Keeper, Refusal};
use crate::i18n::{Lang, Message};
use crate::world::event::Process;
use crate::world::reporter::Answer;
use crate::world::wire::{Ask, FromKeeper, ToKeeper, codec, decode, encode};
use crate::world::{Command, Name, What};

/// The timeout for a role's answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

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
    /// The settings that were last sent to the role.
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
                tokio::task::spawn_local(Rc::clone(&keeper).serve_connection(stream));
            }
        });
        Ok(())
    }

    async fn serve_connection(self: Rc<Self>, stream: UnixStream) {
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
                self.register(
                    &name,
                    Role { kind: role, machine, pid, listen, out, waiting, tuning },
                );
                self.report_of(&name, None, What::Process(Process::Recipe(recipe)));
                self.serve_role(&name, pid, &mut from).await;
                self.unregister(&name, pid);
            }
            Some(mut message) => {
                let (mut tasks, mut watch) = (Vec::new(), None::<JoinHandle<()>>);
                let mut lang = Lang::En;
                loop {
                    tasks.retain(|task: &JoinHandle<()>| !task.is_finished());
                    if let ToKeeper::Watch { since } = message {
                        let (past, watched) = (self.recall(since), self.watch());
                        self.retune_soon();
                        // A new watch replaces the previous one.
                        watch.take().inspect(JoinHandle::abort);
                        watch = Some(tokio::task::spawn_local(show(past, watched, out.clone())));
                    } else if let ToKeeper::Language(selected) = message {
                        lang = selected;
                    } else {
                        tasks.extend(self.serve_client(message, lang, &out));
                    }
                    let Some(next) = next(&mut from).await else { break };
                    message = next;
                }
                // The client has disconnected. Abort its watch and its pending node requests, so
                // that the nodes see the disconnection too.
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

    fn register(self: &Rc<Self>, name: &str, role: Role) {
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

    async fn serve_role(self: &Rc<Self>, name: &str, pid: i32, from: &mut Frames) {
        while let Some(message) = next(from).await {
            match message {
                // Another process has taken the name, for example when a union was mounted again
                // while the old mount was still in use.
                _ if !self.is_role(name, pid) => {}
                ToKeeper::Event(event) => self.take(*event),
                ToKeeper::Answer { id, result } => {
                    let waiting = self
                        .roles
                        .borrow_mut()
                        .by_name
                        .get_mut(name)
                        .and_then(|role| role.waiting.remove(&id));
                    waiting.into_iter().for_each(|sender| drop(sender.send(result.clone())));
                }
                _ => {}
            }
        }
    }

    fn is_role(&self, name: &str, pid: i32) -> bool {
        self.roles.borrow().by_name.get(name).is_some_and(|role| role.pid == pid)
    }

    /// Handles the end of a role's connection.
    fn unregister(self: &Rc<Self>, name: &str, pid: i32) {
        let is_same = self.is_role(name, pid);
        if is_same {
            self.roles.borrow_mut().by_name.remove(name);
        }
        if is_same && !self.processes.borrow().is_ours(name) {
            self.report_end(name, "ended".into());
        }
    }

    /// Handles one client message. Returns the task if it is a node request, which may take a long
    /// time and must be aborted when the client disconnects.
    fn serve_client(
        self: &Rc<Self>,
        message: ToKeeper,
        lang: Lang,
        out: &mpsc::Sender<FromKeeper>,
    ) -> Option<JoinHandle<()>> {
        match message {
            ToKeeper::Do { id, command, by } => {
                let (keeper, out) = (Rc::clone(self), out.clone());
                let may_end = matches!(command, Command::Client(..));
                let task = tokio::task::spawn_local(async move {
                    let result = LANGUAGE.scope(lang, keeper.dispatch(command, &by)).await;
                    let _ = out.send(FromKeeper::Reply { id, result }).await;
                });
                return may_end.then_some(task);
            }
            ToKeeper::Event(event) => drop(self.report_of(&event.who, event.cause, event.what)),
            ToKeeper::Language(_)
            | ToKeeper::Watch { .. }
            | ToKeeper::Hello { .. }
            | ToKeeper::Answer { .. } => {}
        }
        None
    }

    /// Sends a question to a role and waits for the answer. Fails at once if the role is paused;
    /// the role then receives the question when it resumes.
    pub(super) async fn ask(&self, who: &str, ask: Ask) -> Answer {
        let (pid, answer) = {
            let mut roles = self.roles.borrow_mut();
            roles.next += 1;
            let id = roles.next;
            let role = roles.by_name.get_mut(who).ok_or_else(|| self.no_such(who))?;
            let (sender, answer) = oneshot::channel();
            role.waiting.insert(id, sender);
            role.out.try_send(FromKeeper::Ask { id, ask }).map_err(|_| gone(who))?;
            (role.pid, answer)
        };
        let answer = async { answer.await.map_err(|_| gone(who))? };
        let late = || {
            Err(refusal(
                Message::new("error-no-answer")
                    .with("name", who)
                    .with("n", ANSWER_TIMEOUT.as_secs()),
            ))
        };
        tokio::time::timeout(ANSWER_TIMEOUT, unless_stopped(who, pid, answer))
            .await
            .unwrap_or_else(|_| late())
    }

    /// Returns the address at which a role accepts connections from other machines.
    pub(super) fn listens_at(&self, name: &str) -> Option<SocketAddr> {
        self.roles.borrow().by_name.get(name)?.listen
    }

    /// Returns the PID of a connected role.
    pub(super) fn role_pid(&self, name: &str) -> Result<i32, Refusal> {
        self.roles.borrow().by_name.get(name).map(|role| role.pid).ok_or_else(|| self.no_such(name))
    }
}

/// Sends a watcher the requested history and then live events, until it disconnects.
async fn show(
    past: impl Future<Output = Vec<FromKeeper>>,
    mut watched: mpsc::Receiver<FromKeeper>,
    out: mpsc::Sender<FromKeeper>,
) {
    let past = past.await;
    if !past.is_empty() {
        watched.recv().await; // skip the current snapshot: the history leads up to it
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

/// Returns the next message, or `None` if the connection has ended or the frame is invalid.
async fn next(from: &mut Frames) -> Option<ToKeeper> {
    decode(&from.next().await?.ok()?).ok()
}

fn gone(who: &str) -> Refusal {
    refusal_about("error-exited", who)
}
