//! Starts, stops and monitors the keeper's own processes (Raft nodes and server holders), and
//! records their output.
//!
//! The keeper knows other processes, such as bricks, mounts and containers, only through their
//! connections.

use std::collections::{BTreeMap, HashMap};
use std::os::unix::process::ExitStatusExt;
use std::process::{ExitStatus, Stdio};
use std::rc::Rc;
use std::time::Duration;

use nix::sched::{CloneFlags, setns};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use tokio::process::Command;

use super::event_log::command;
use super::language::{refusal, refusal_about};
use super::{Keeper, Refusal};
use crate::i18n::Message;
use crate::sandbox::machines;
use crate::world::command::near;
use crate::world::event::Process;
use crate::world::{EventId, Name, What};

/// How long a process may take to connect, or to exit after SIGKILL.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The processes that the keeper can start, and those that are running.
#[derive(Default)]
pub struct Processes {
    /// The arguments with which Terrarium's executable is started for each process. The first
    /// argument is the role: `node` or `server`.
    programs: BTreeMap<Name, Vec<String>>,
    running: HashMap<Name, i32>,
    /// The processes that were just killed, each with the command that killed it.
    killed: HashMap<Name, EventId>,
}

impl Processes {
    /// Returns true if the keeper starts this process itself.
    pub fn is_ours(&self, name: &str) -> bool {
        self.programs.contains_key(name)
    }

    /// Records the arguments with which a process is started.
    pub fn learn(&mut self, name: &str, args: Vec<String>) {
        self.programs.insert(name.into(), args);
    }

    /// Returns the sorted names of the processes with this role.
    pub fn of_role(&self, role: &str) -> Vec<Name> {
        self.programs
            .iter()
            .filter(|(_, args)| args[0] == role)
            .map(|(name, _)| name.clone())
            .collect()
    }

    pub fn runs(&self, name: &str) -> bool {
        self.running.contains_key(name)
    }
}

impl Keeper {
    /// Starts a process whose arguments are known. Does nothing if it is already running.
    pub(super) fn start(self: &Rc<Self>, name: &str) -> Result<(), Refusal> {
        let args = self.processes.borrow().programs.get(name).cloned();
        let args = args.ok_or_else(|| self.not_ours(name))?;
        if self.processes.borrow().runs(name) {
            return Ok(());
        }
        let exe = std::env::current_exe().map_err(|e| e.to_string())?;
        let mut command = Command::new(exe);
        command
            .arg0("terrarium")
            .args(&args)
            .args(self.clock_of(&args[0]))
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command.process_group(0);
        let network = if args[0] == "server" { self.connect_server(name)? } else { None };
        // SAFETY: makes only system calls between fork and exec. The parent-death signal is needed
        // on a host without a sandbox, where no PID namespace ends the process.
        unsafe {
            command.pre_exec(move || {
                if let Some(namespace) = &network {
                    setns(namespace, CloneFlags::CLONE_NEWNET)?;
                }
                Ok(nix::sys::prctl::set_pdeathsig(Signal::SIGKILL)?)
            })
        };
        let mut child = command.spawn().map_err(|e| format!("starting {name}: {e}"))?;
        let pid = child.id().map_or(0, u32::cast_signed);
        self.processes.borrow_mut().running.insert(name.into(), pid);
        let (role, machine) = (args[0].clone(), name.into());
        self.report_of(name, None, What::Process(Process::Started { role, machine, pid }));
        let outputs =
            [
                child.stdout.take().map(|out| {
                    tokio::task::spawn_local(Rc::clone(self).read_output(name.into(), out))
                }),
                child.stderr.take().map(|out| {
                    tokio::task::spawn_local(Rc::clone(self).read_output(name.into(), out))
                }),
            ];
        let (keeper, name) = (Rc::clone(self), Name::from(name));
        tokio::task::spawn_local(async move {
            let status = child.wait().await;
            for output in outputs.into_iter().flatten() {
                let _ = tokio::time::timeout(Duration::from_millis(100), output).await;
            }
            keeper.ended(&name, status);
        });
        Ok(())
    }

    /// Returns the arguments that give a node the world's clock settings at start-up. If the node
    /// learned the speed only after connecting, it would already have held an election at full
    /// speed.
    fn clock_of(&self, role: &str) -> Vec<String> {
        let (speed, frozen) = self.see(|world| (world.speed, world.frozen));
        let clock = ["--speed".into(), speed.to_string()]
            .into_iter()
            .chain(frozen.then(|| "--frozen".into()));
        if role == "node" { clock.collect() } else { Vec::new() }
    }

    fn ended(self: &Rc<Self>, name: &str, status: std::io::Result<ExitStatus>) {
        self.processes.borrow_mut().running.remove(name);
        let by_command = self.processes.borrow().killed.contains_key(name);
        self.power_off(name, by_command);
        self.report_end(name, status.map_or_else(|e| e.to_string(), describe_exit));
    }

    /// Records that a process has exited, and which command caused that.
    pub(super) fn report_end(self: &Rc<Self>, name: &str, how: String) {
        let command = self.processes.borrow_mut().killed.remove(name);
        self.report_of(name, command, What::Process(Process::Ended { how }));
    }

    async fn read_output(self: Rc<Self>, name: Name, out: impl AsyncRead + Unpin) {
        let mut lines = BufReader::new(out).split(b'\n');
        while let Ok(Some(line)) = lines.next_segment().await {
            let line = String::from_utf8_lossy(&line).trim_end_matches('\r').to_string();
            self.report_of(&name, None, What::Output { line });
        }
    }

    /// Waits until the process `name` has connected to the keeper.
    pub(super) async fn connected(&self, name: &str) -> Result<(), Refusal> {
        let deadline = tokio::time::Instant::now() + TIMEOUT;
        while self.role_pid(name).is_err() {
            let alive =
                !self.processes.borrow().is_ours(name) || self.processes.borrow().runs(name);
            if !alive || tokio::time::Instant::now() > deadline {
                return Err(self.start_failure(name));
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        Ok(())
    }

    fn start_failure(&self, name: &str) -> Refusal {
        let last = self.see(|world| world.output.get(name).cloned());
        match last {
            Some(why) => {
                refusal(Message::new("error-start-failed").with("name", name).with("why", why))
            }
            None => refusal_about("error-start-silent", name),
        }
    }

    /// Kills a process with SIGKILL and waits until it has exited.
    pub(super) async fn kill(self: &Rc<Self>, name: &str) -> Result<(), Refusal> {
        self.signal(name, Some(Signal::SIGKILL))?;
        self.processes.borrow_mut().killed.extend(command().map(|command| (name.into(), command)));
        let gone = self
            .until(TIMEOUT, |world| world.processes.get(name).is_none_or(|p| !p.is_alive()))
            .await;
        if gone {
            Ok(())
        } else {
            Err(refusal(
                Message::new("error-survived-kill").with("name", name).with("n", TIMEOUT.as_secs()),
            ))
        }
    }

    /// Pauses a process with SIGSTOP, or resumes it with SIGCONT.
    pub(super) fn pause(self: &Rc<Self>, name: &str, stops: bool) -> Result<(), Refusal> {
        let (signal, now) = if stops {
            (Signal::SIGSTOP, Process::Paused)
        } else {
            (Signal::SIGCONT, Process::Resumed)
        };
        self.signal(name, Some(signal))?;
        self.report_of(name, None, What::Process(now));
        Ok(())
    }

    /// Sends a signal. With `None`, only checks that a signal could be sent.
    pub(super) fn signal(&self, name: &str, signal: Option<Signal>) -> Result<(), Refusal> {
        let ours = self.processes.borrow().running.get(name).copied();
        let pid = ours.map_or_else(|| self.role_pid(name), Ok)?;
        kill(Pid::from_raw(pid), signal)
            .map_err(|e| refusal(Message::new("error-signal").with("name", name).with("why", e)))
    }

    /// Returns the error for a process that is unknown or not running.
    pub(super) fn no_such(&self, name: &str) -> Refusal {
        let names: Vec<Name> = self.see(|world| world.processes.keys().cloned().collect());
        let servers = machines::servers();
        let all: Vec<Name> = names.iter().cloned().chain(servers).collect();
        match near(name, all.iter().map(String::as_str)) {
            Some(same) if same == name => refusal_about("error-not-running", name),
            Some(near) => {
                refusal(Message::new("error-unknown-near").with("name", name).with("near", near))
            }
            None if names.is_empty() => refusal_about("error-no-nodes", name),
            None => refusal(
                Message::new("error-unknown").with("name", name).with("all", names.join(" ")),
            ),
        }
    }

    pub(super) fn not_ours(&self, name: &str) -> Refusal {
        let role = self.see(|world| world.processes.get(name).map(|process| process.role.clone()));
        match role.as_deref() {
            Some("brick") => {
                let server = name.split(':').next().unwrap_or(name);
                refusal(Message::new("error-start-brick").with("name", name).with("server", server))
            }
            Some("mount" | "client") => refusal_about("error-start-mount", name),
            Some("container") => refusal_about("error-start-container", name),
            _ => self.no_such(name),
        }
    }
}

fn describe_exit(status: ExitStatus) -> String {
    match (status.code(), status.signal().and_then(|number| Signal::try_from(number).ok())) {
        (Some(code), _) => format!("exited with {code}"),
        (None, Some(signal)) => format!("killed by {signal}"),
        (None, None) => "ended".into(),
    }
}
