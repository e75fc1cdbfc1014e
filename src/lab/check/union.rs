//! Checks the branches of a union mount, by querying the mount itself rather than its events.

use serde::Deserialize;
use serde_json::Value;

use super::{CheckResult, Context, Evaluate};
use crate::world::Command;

/// `union: {at: /mnt, branches: [/a=rw, /b=ro], options: [create=rr]}`: a union is mounted there
/// and all the given conditions hold. A branch without `=PERMISSION` may have any permission.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Union {
    /// Where it is mounted.
    pub at: String,
    /// The complete list of the union's branches, topmost first.
    #[serde(default)]
    pub branches: Option<Vec<String>>,
    /// Branches that the union must have.
    #[serde(default)]
    pub has: Vec<String>,
    /// Branches that the union must not have.
    #[serde(default)]
    pub lacks: Vec<String>,
    /// Mount options that the union must have.
    #[serde(default)]
    pub options: Vec<String>,
}

impl Evaluate for Union {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let at = context.fill(&self.at);
        let (result, wanted) = match ask(context, &at, &["union"]) {
            Err(why) => (
                CheckResult::new("union", false, "none").with("why", why),
                self.wanted(context, None),
            ),
            Ok(listing) => {
                let (live, options) =
                    (live(&listing), listing["options"].as_str().unwrap_or_default().to_owned());
                let passed = self.fits(context, &live) && self.has_options(context, &options);
                // A passing check lists all the branches.
                let wanted = self.wanted(context, passed.then_some(&live));
                let result =
                    CheckResult::new("union", passed, "saw").with("live", live.join(" : "));
                (result.with("live_options", options), wanted)
            }
        };
        result.with("at", at).with("wanted", wanted)
    }
}

impl Union {
    fn fits(&self, context: &Context, live: &[String]) -> bool {
        let some = |wanted: &String| live.iter().any(|branch| is(branch, &context.fill(wanted)));
        let exactly = self.branches.as_ref().is_none_or(|wanted| {
            wanted.len() == live.len()
                && live.iter().zip(wanted).all(|(branch, wanted)| is(branch, &context.fill(wanted)))
        });
        exactly && self.has.iter().all(some) && !self.lacks.iter().any(some)
    }

    fn has_options(&self, context: &Context, live: &str) -> bool {
        // Compare an option's suffix, such as the `:30` of `mfs:30`, only if the check specifies a
        // suffix.
        let is = |option: &str, wanted: &str| {
            option == wanted || option.split(':').next() == Some(wanted)
        };
        self.options
            .iter()
            .all(|wanted| live.split(',').any(|option| is(option, &context.fill(wanted))))
    }

    /// Describes the expected branches and mount options. If the `live` argument is given,
    /// describes the branches in that argument instead of the expected ones.
    fn wanted(&self, context: &Context, live: Option<&Vec<String>>) -> String {
        let join = |list: &[String]| {
            list.iter().map(|word| context.fill(word)).collect::<Vec<_>>().join(" : ")
        };
        let lacks: Vec<_> = self.lacks.iter().map(|branch| format!("≠ {branch}")).collect();
        let branches = [self.branches.as_deref().unwrap_or_default(), &self.has, &lacks];
        let parts =
            live.map_or(branches, |live| [live, &[], &[]]).into_iter().chain([&*self.options]);
        parts.filter(|part| !part.is_empty()).map(join).collect::<Vec<_>>().join(", ")
    }
}

/// Returns true if a live branch (`/a=rw`) matches `/a=rw` or `/a`.
fn is(live: &str, wanted: &str) -> bool {
    live == wanted || live.rsplit_once('=').is_some_and(|(path, _)| path == wanted)
}

/// Returns the branches as `PATH=PERMISSION`, topmost first.
fn live(listing: &Value) -> Vec<String> {
    let branches = listing["branches"].as_array().into_iter().flatten();
    branches.filter_map(|branch| branch.as_str().map(str::to_owned)).collect()
}

/// `served: {at: /mnt, path: /a/b, by: /branch}`: in the union mounted at `/mnt`, this branch
/// provides the file. With `hidden: true`, no branch may provide it.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Served {
    /// Where the union is mounted.
    pub at: String,
    /// The file's path, relative to the union's root.
    pub path: String,
    /// The branch that must provide the file.
    #[serde(default)]
    pub by: Option<String>,
    /// Whether the file must be invisible in the union.
    #[serde(default)]
    pub hidden: bool,
}

impl Evaluate for Served {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let (at, path) = (context.fill(&self.at), context.fill(&self.path));
        let by = self.by.as_ref().map(|by| context.fill(by));
        let mut result = match server(context, &at, &path) {
            Err(why) => CheckResult::new("served", false, "unknown").with("why", why),
            Ok(None) => CheckResult::new("served", self.hidden, "hidden"),
            Ok(Some(branch)) => {
                let passed = !self.hidden && by.as_ref().is_none_or(|by| *by == branch);
                CheckResult::new("served", passed, "saw").with("branch", branch)
            }
        };
        result.hoped.key = if self.hidden { "served.hoped_hidden" } else { "served.hoped" }.into();
        result.with("at", at).with("path", path).with("by", by.unwrap_or_default())
    }
}

/// Returns the branch that provides `path` in the union mounted at `at`, or `None` if the file does
/// not exist.
pub(super) fn server(context: &Context, at: &str, path: &str) -> Result<Option<String>, String> {
    Ok(ask(context, at, &["server", path])?.as_str().map(str::to_owned))
}

fn ask(context: &Context, at: &str, words: &[&str]) -> Result<Value, String> {
    context.ask(Command::Ask(
        format!("mount:{at}"),
        words.iter().map(|word| (*word).to_owned()).collect(),
    ))
}
