//! Checks the world's clock.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};

/// `clock: frozen` or `clock: running`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Clock {
    /// Timers and messages are stopped.
    Frozen,
    /// Timers and messages run.
    Running,
}

impl Evaluate for Clock {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let passed = context.world.frozen == (*self == Self::Frozen);
        let result = CheckResult::new(
            "clock",
            passed,
            if context.world.frozen { "frozen" } else { "running" },
        );
        result.with("wanted", word(self)).with("speed", context.world.speed)
    }
}
