//! # The adapter for etcd
//!
//! Shows a real etcd cluster in the Raft diagram. The adapter asks each member for its Raft status
//! and reads the new entries of its write-ahead log ([`survey`]), and then reports what has changed
//! ([`member`]). It does not see messages or timers, and it misses a state that begins and ends
//! between two surveys, such as a short candidacy.

mod member;
mod survey;
mod wal;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::{Value, json};

use self::member::{Cluster, Member};
use self::survey::{MemberId, Status};
use super::adapter::Adapter;
use super::hosts::{Machines, PARTITION_LASTS, RunError, in_parallel, quote};
use crate::i18n::Message;
use crate::keeper::Events;
use crate::raft::Role;
use crate::world::command::Links;
use crate::world::event::{Link, LinkRule};
use crate::world::{Command, Name, What};

/// The members, which have the names of their servers.
const MEMBERS: [&str; 3] = ["server1", "server2", "server3"];
/// This limit is generous, so that a busy server is not mistaken for an unreachable one.
const SURVEY_LIMIT: Duration = Duration::from_secs(20);
const COMMAND_LIMIT: Duration = Duration::from_secs(30);

const START: &str = "systemctl start etcd";
const KILL: &str = "pkill -KILL -x etcd; while pgrep -x etcd; do sleep 0.02; done";

#[derive(Default)]
pub(crate) struct Etcd {
    observed: Mutex<Observed>,
    partition: Mutex<Partition>,
}

#[derive(Default)]
struct Observed {
    members: BTreeMap<&'static str, Member>,
    names: BTreeMap<MemberId, Name>,
}

#[derive(Default)]
struct Partition {
    /// The pairs of members that cannot reach each other, in both orders.
    cut: BTreeSet<(Name, Name)>,
    /// When the firewall rules expire.
    until: Option<Instant>,
}

impl Adapter for Etcd {
    fn observe(&self, machines: &Machines, events: &Events) -> Vec<Name> {
        if let Some(mut partition) = self.partition.try_lock()
            && partition.until.take_if(|until| *until <= Instant::now()).is_some()
        {
            partition.replace(BTreeSet::new(), events);
        }

        let mut observed = self.observed.lock();
        let Observed { members, names } = &mut *observed;
        let positions =
            MEMBERS.map(|name| (name, members.entry(name).or_default().position.clone()));
        let results = in_parallel(&positions, |(name, position)| {
            let output = machines.run(name, &survey::script(position), SURVEY_LIMIT)?;
            Ok::<_, RunError>(survey::parse(&output.stdout, position))
        });
        let (mut surveys, mut statuses, mut unreachable) = (Vec::new(), Vec::new(), Vec::new());
        for (name, result) in MEMBERS.into_iter().zip(results) {
            let Ok(survey) = result else {
                unreachable.push(name.into());
                continue;
            };
            if let Some(status) = &survey.status {
                names.insert(status.id, name.into());
                statuses.push(status.clone());
            }
            surveys.push((name, survey));
        }
        // Report the leader first, because followers get their entries from it.
        let is_leader = |status: &Status| status.role == Role::Leader;
        surveys.sort_by_key(|(_, survey)| !survey.status.as_ref().is_some_and(is_leader));
        let cluster = Cluster { names, statuses: &statuses };
        for (name, survey) in surveys {
            for what in members.entry(name).or_default().update(name, survey, &cluster) {
                events.report(name, what);
            }
        }
        unreachable
    }

    fn execute(
        &self,
        machines: &Machines,
        command: &Command,
        events: &Events,
    ) -> Option<Result<Value, Message>> {
        let all = MEMBERS.map(Name::from);
        let done = match command {
            Command::Nodes(3) => run_all(machines, &all, START),
            Command::Nodes(_) => Err(Message::new("etcd-three-members")),
            Command::Renew => self.renew(machines, &all, events),
            Command::Start(names) => run_all(machines, names, START),
            Command::Kill(names) => {
                self.check_running(names).and_then(|()| self.kill(machines, names))
            }
            Command::Pause(names) => self.signal(machines, names, "STOP"),
            Command::Resume(names) => self.signal(machines, names, "CONT"),
            Command::Cut(links) => self.set_links(machines, links, true, events),
            Command::Heal(links) => self.set_links(machines, links, false, events),
            Command::Client(name, words) => return Some(self.request(machines, name, words)),
            Command::Log(name) => return Some(self.log(name)),
            _ => return None,
        };
        Some(done.map(|()| Value::Null))
    }
}

impl Etcd {
    fn check_running(&self, names: &[Name]) -> Result<(), Message> {
        check_members(names)?;
        let observed = self.observed.lock();
        let has_exited = |name: &&Name| {
            observed.members.get(name.as_str()).is_some_and(|member| member.pid.is_none())
        };
        let exited = names.iter().find(has_exited);
        exited.map_or(Ok(()), |name| Err(Message::new("etcd-not-running").with("name", name)))
    }

    fn signal(&self, machines: &Machines, names: &[Name], signal: &str) -> Result<(), Message> {
        self.check_running(names)?;
        run_all(machines, names, &format!("pkill -{signal} -x etcd"))
    }

    fn kill(&self, machines: &Machines, names: &[Name]) -> Result<(), Message> {
        // The lock keeps a survey from finding the exit before its cause has been recorded.
        let mut observed = self.observed.lock();
        run_all(machines, names, KILL)?;
        for (name, member) in &mut observed.members {
            member.was_killed |= member.pid.is_some() && names.iter().any(|killed| killed == name);
        }
        Ok(())
    }

    fn renew(&self, machines: &Machines, all: &[Name], events: &Events) -> Result<(), Message> {
        self.kill(machines, all)?;
        run_all(machines, all, "rm -rf /var/lib/etcd/lab")?;
        self.set_links(machines, &Links::All, false, events)?;
        // Otherwise a member that restarts quickly would be shown next to the old cluster.
        self.observe(machines, events);
        run_all(machines, all, START)
    }

    fn set_links(
        &self,
        machines: &Machines,
        links: &Links,
        is_cut: bool,
        events: &Events,
    ) -> Result<(), Message> {
        check_members(links.named())?;
        if is_cut && matches!(links, Links::Arrow(..)) {
            return Err(Message::new("etcd-one-way"));
        }
        let mut partition = self.partition.lock();
        let mut cut = partition.cut.clone();
        for (from, to) in MEMBERS.iter().flat_map(|from| MEMBERS.map(|to| (*from, to))) {
            if from != to && (links.contains(from, to) || links.contains(to, from)) {
                let pair = (from.into(), to.into());
                let _ = if is_cut { cut.insert(pair) } else { cut.remove(&pair) };
            }
        }
        let changed = match cut.is_empty() {
            true => machines.heal(),
            false => machines.block(&cut, PARTITION_LASTS),
        };
        changed.map_err(|error| error.message())?;
        partition.until = Some(Instant::now() + PARTITION_LASTS);
        partition.replace(cut, events);
        Ok(())
    }

    /// Sends one of the requests that Terrarium's own Raft nodes also understand.
    fn request(
        &self,
        machines: &Machines,
        name: &Name,
        words: &[String],
    ) -> Result<Value, Message> {
        self.check_running(std::slice::from_ref(name))?;
        let verb = words.first().map(|verb| verb.to_uppercase()).unwrap_or_default();
        let request = match (&*verb, words.len()) {
            ("GET", 2) => "get --print-value-only",
            ("SET", 3) => "put",
            ("DEL", 2) => "del",
            _ => return Err(Message::new("etcd-bad-request")),
        };
        let arguments: Vec<String> = words[1..].iter().map(|word| quote(word)).collect();
        let reply = run(machines, name, &format!("etcdctl {request} -- {}", arguments.join(" ")))?;
        Ok(if reply.is_empty() { "(nil)" } else { reply.trim_end_matches('\n') }.into())
    }

    fn log(&self, name: &Name) -> Result<Value, Message> {
        check_members([name])?;
        let observed = self.observed.lock();
        let entries = observed.members.get(name.as_str()).map(|member| &member.log[..]);
        Ok(json!({ "entries": entries.unwrap_or_default() }))
    }
}

impl Partition {
    /// Replaces the set of cut links, and reports each link that changes.
    fn replace(&mut self, cut: BTreeSet<(Name, Name)>, events: &Events) {
        for pair in self.cut.symmetric_difference(&cut) {
            let rule = LinkRule { cut: cut.contains(pair), ..LinkRule::default() };
            let (from, to) = pair.clone();
            events.report("keeper", What::Link(Link::Rule { from, to, rule }));
        }
        self.cut = cut;
    }
}

fn check_members<'a>(names: impl IntoIterator<Item = &'a Name>) -> Result<(), Message> {
    let unknown = names.into_iter().find(|name| !MEMBERS.contains(&name.as_str()));
    unknown.map_or(Ok(()), |name| Err(Message::new("etcd-no-such-member").with("name", name)))
}

/// Runs a script that must succeed, and returns its output.
fn run(machines: &Machines, name: &str, script: &str) -> Result<String, Message> {
    let output = machines.run(name, script, COMMAND_LIMIT).map_err(|error| error.message())?;
    if output.status == 0 {
        return Ok(output.stdout);
    }
    let why = output.stderr.lines().last().unwrap_or_default();
    Err(Message::new("etcd-failed").with("name", name).with("why", why))
}

fn run_all(machines: &Machines, names: &[Name], script: &str) -> Result<(), Message> {
    check_members(names)?;
    let names: Vec<&Name> = BTreeSet::from_iter(names).into_iter().collect();
    in_parallel(&names, |name| run(machines, name, script).map(drop)).into_iter().collect()
}
