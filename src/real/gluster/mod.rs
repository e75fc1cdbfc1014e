//! The adapter for real GlusterFS and LXC.
//!
//! * `survey` reads one server, and `xml` parses the answers of `gluster --xml`.
//! * `changes` and `containers` compare a survey with the previous one and derive events.
//! * `commands` executes `lab kill`, `lab start` and so on, and `reset` prepares a step.

mod changes;
mod commands;
mod containers;
mod reset;
mod survey;
mod xml;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::Value;

use self::changes::{HOME, Tracker};
use self::survey::Survey;
use super::adapter::Adapter;
use super::hosts::{Machines, in_parallel};
use crate::i18n::Message;
use crate::keeper::Events;
use crate::world::{Command, Name};

/// The time limit of one survey.
const SURVEY_LIMIT: Duration = Duration::from_secs(45);
/// How often glusterd is queried even though nothing suggests a change.
const REQUERY: Duration = Duration::from_secs(15);

#[derive(Default)]
pub(super) struct Gluster {
    /// Locked for the whole of a survey, so that an older result cannot replace a newer one.
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    tracker: Tracker,
    /// When every glusterd was last queried.
    queried: Option<Instant>,
    /// When the firewall rules of the current partition expire.
    partition_ends: Option<Instant>,
}

impl State {
    fn flush(&mut self, events: &Events) {
        self.tracker.events.drain(..).for_each(|(who, what)| events.report(&who, what));
    }

    /// Returns true if a glusterd's last answer about its peers is likely to be out of date.
    fn is_pool_changing(&self) -> bool {
        let world = &self.tracker.world;
        let mut pools = world.volume.pool.iter().filter(|(who, _)| world.is_up(who));
        let differs = |(peer, up): &(Name, bool)| *up != world.is_up(&format!("{peer}/glusterd"));
        pools.any(|(_, peers)| peers.iter().any(differs))
    }
}

impl Adapter for Gluster {
    fn observe(&self, machines: &Machines, events: &Events) -> Vec<Name> {
        let mut state = self.state.lock();
        let is_due = state.queried.is_none_or(|at| at.elapsed() > REQUERY);
        let must_query = is_due || state.is_pool_changing();
        if must_query {
            state.queried = Some(Instant::now());
        }
        let answers = &state.tracker.answers;
        let servers = machines.servers();
        let outputs = in_parallel(&servers, |server| {
            let known = answers.get(server).filter(|_| !must_query).map_or("", |it| &it.checksum);
            machines.run(server, &survey::script(known), SURVEY_LIMIT)
        });
        let (mut surveys, mut unreachable) = (BTreeMap::new(), Vec::new());
        for (server, output) in servers.into_iter().zip(outputs) {
            match output {
                Ok(output) if output.status == 0 => {
                    surveys.insert(server.clone(), Survey::parse(&server, &output.stdout));
                }
                _ => unreachable.push(server),
            }
        }
        let tracker = &mut state.tracker;
        for (server, survey) in surveys.iter().filter(|(server, _)| *server != HOME) {
            // After `lab kill SERVER`, the server counts as down until glusterd runs again.
            let has_glusterd = survey.processes.iter().any(|process| process.role == "glusterd");
            if has_glusterd && !tracker.world.is_up(server) {
                tracker.report_start(server, "server", server, 1);
            }
        }
        tracker.update(&surveys);
        if state.partition_ends.is_some_and(|end| end <= Instant::now()) {
            state.report_cuts(&Default::default());
        }
        state.flush(events);
        unreachable
    }

    fn execute(
        &self,
        machines: &Machines,
        command: &Command,
        events: &Events,
    ) -> Option<Result<Value, Message>> {
        commands::Executor { gluster: self, machines, events }.execute(command)
    }
}
