//! Checks the state and the configuration of a container.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};
use crate::lab::pattern::{Bound, unify};
use crate::lab::text::shell_quote;

/// `container: {name: web, is: running, config: {lxc.uts.name: web}}`: all the given conditions
/// hold. If no conditions are given, the container only has to exist.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Container {
    pub name: String,
    pub is: Option<Is>,
    /// Values in its `config` file. A value may be a pattern such as `*bind*`.
    #[serde(default)]
    pub config: BTreeMap<String, String>,
}

/// The state of a container.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Is {
    Running,
    Stopped,
    Absent,
}

impl Evaluate for Container {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let name = context.fill(&self.name);
        let state = if context.world.is_up(&format!("container:{name}")) {
            Is::Running
        } else if context.world.container.containers.contains_key(&name) {
            Is::Stopped
        } else {
            Is::Absent
        };
        let passed = match self.is {
            Some(wanted) => wanted == state,
            // A container that was configured by hand is missing from the world's state until it is
            // first started.
            None => state != Is::Absent || !self.config.is_empty(),
        };
        let result = if passed && !self.config.is_empty() {
            self.check_config(&name, context)
        } else {
            let mut result = CheckResult::new("container", passed, &word(state));
            if let Some(wanted) = self.is {
                result.hoped.key = format!("container.hoped_{}", word(wanted));
            }
            result
        };
        result.with("name", name)
    }
}

impl Container {
    /// Reports the first key that has the wrong value. If all values are right, reports the last
    /// key.
    fn check_config(&self, name: &str, context: &Context) -> CheckResult {
        let path = shell_quote(&format!("/var/lib/lxc/{name}/config"));
        let file = context.shell(&format!("cat {path}")).ok().filter(|read| read.status == 0);
        let Some(file) = file else { return CheckResult::new("container", false, "no_config") };
        let mut result = CheckResult::new("container", true, "config");
        for (key, wanted) in &self.config {
            let (wanted, values) = (context.fill(wanted), values(&file.output, key));
            let matches =
                |value: &String| unify(&wanted[..].into(), &value[..].into(), &mut Bound::new());
            result.passed = values.iter().any(matches);
            result =
                result.with("key", key).with("wanted", wanted).with("value", values.join("; "));
            if !result.passed {
                break;
            }
        }
        result.hoped.key = "container.hoped_config".into();
        result.look.key = "container.look_config".into();
        result
    }
}

/// Returns the effective values of a key: every value for `lxc.mount.entry`, and only the last
/// value for other keys. Older spellings of keys are accepted, and spaces and trailing slashes are
/// normalised.
fn values(config: &str, key: &str) -> Vec<String> {
    let is_key = |written: &str| match written {
        "lxc.rootfs" => key == "lxc.rootfs.path",
        "lxc.utsname" => key == "lxc.uts.name",
        written => key == written,
    };
    let normalise = |value: &str| {
        let words = value.trim().trim_start_matches("dir:").split_whitespace();
        words.map(|word| word.trim_end_matches('/')).collect::<Vec<_>>().join(" ")
    };
    let settings = config.lines().filter_map(|line| line.split_once('='));
    let mut values: Vec<_> =
        settings.filter(|(name, _)| is_key(name.trim())).map(|(_, v)| normalise(v)).collect();
    if key != "lxc.mount.entry" {
        values.drain(..values.len().saturating_sub(1));
    }
    values
}
