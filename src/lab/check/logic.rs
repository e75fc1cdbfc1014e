//! Combines checks.

use serde::Deserialize;

use super::{Check, CheckResult, Context, Evaluate, Needs};

/// `all: [A, B]`: every check passes. Reports the first one that fails.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(transparent)]
pub struct All(pub Vec<Check>);

/// `any: [A, B]`: at least one check passes. Reports the first check that passes. If none passes,
/// reports the first check.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(transparent)]
pub struct Any(pub Vec<Check>);

/// `not: A`: check A fails. Reports what A observed. Use the `as` key to describe what is expected.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(transparent)]
pub struct Not(pub Box<Check>);

impl Evaluate for All {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let mut last = CheckResult::new("all", true, "nothing");
        for check in &self.0 {
            last = check.evaluate(context);
            if !last.passed {
                break;
            }
        }
        last
    }

    fn needs(&self, needs: &mut Needs) {
        self.0.iter().for_each(|check| check.needs(needs));
    }
}

impl Evaluate for Any {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let mut first = None;
        for check in &self.0 {
            let result = check.evaluate(context);
            if result.passed {
                return result;
            }
            first.get_or_insert(result);
        }
        first.unwrap_or_else(|| CheckResult::new("all", false, "nothing"))
    }

    fn needs(&self, needs: &mut Needs) {
        self.0.iter().for_each(|check| check.needs(needs));
    }
}

impl Evaluate for Not {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let result = self.0.evaluate(context);
        CheckResult { passed: !result.passed, hoped: super::Message::new("not.hoped"), ..result }
    }

    fn needs(&self, needs: &mut Needs) {
        self.0.needs(needs);
    }
}
