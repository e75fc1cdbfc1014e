//! Checks the result of a shell line.

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate};

/// `shell: {run: test -e /tmp/x, status: 0, contains: text}`: the line exits with this status and
/// its output contains this text. Use this check when no other kind fits, and add an `as` key that
/// describes what is expected.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Shell {
    /// The line, for `sh -c`.
    pub run: String,
    /// The expected exit status. The default is 0.
    #[serde(default)]
    pub status: i32,
    /// What its output must contain.
    #[serde(default)]
    pub contains: Option<String>,
}

impl Evaluate for Shell {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let result = match context.shell(&self.run) {
            Ok(shelled) => {
                let contains = self
                    .contains
                    .as_ref()
                    .is_none_or(|text| shelled.output.contains(&context.fill(text)));
                let result =
                    CheckResult::new("shell", shelled.status == self.status && contains, "ended");
                let shown: String = shelled.output.trim_end().chars().take(300).collect();
                result.with("status", shelled.status).with("output", shown)
            }
            Err(why) => {
                CheckResult::new("shell", false, "unrun").with("output", &why).with("why", why)
            }
        };
        let wanted = self.contains.as_ref().map_or(String::new(), |text| context.fill(text));
        result
            .with("line", context.fill(&self.run))
            .with("wanted_status", self.status)
            .with("wanted", wanted)
    }
}
