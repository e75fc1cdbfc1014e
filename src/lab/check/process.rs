//! Checks the state of a process in the world.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};
use crate::world::world_state::State;

/// `process: {who: 'server2:/data/brick1/gv0', is: down}`: the process is up, down or paused. Names
/// are those of `lab status --json`. A process that never ran is neither up nor down.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Process {
    /// Its name.
    pub who: String,
    pub is: Is,
}

/// The state of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Is {
    /// It is running.
    Up,
    /// It has exited.
    Down,
    /// It is stopped by SIGSTOP.
    Paused,
}

impl Evaluate for Process {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let who = context.fill(&self.who);
        let result = match context.world.processes.get(&who) {
            None => CheckResult::new("process", false, "nobody"),
            Some(process) => {
                let (is, how) = match &process.state {
                    State::Running => (Is::Up, ""),
                    State::Paused => (Is::Paused, ""),
                    State::Ended(how) => (Is::Down, how.as_str()),
                };
                let result = CheckResult::new("process", is == self.is, &word(is));
                result.with("pid", process.pid).with("how", how)
            }
        };
        let mut result = result.with("who", who.trim_start_matches("container:"));
        result.hoped.key = format!("process.hoped_{}", word(self.is));
        result
    }
}
