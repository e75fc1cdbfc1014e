//! Prints the results of `terrarium raft test`, and saves a failure as a moment file.

use std::process::ExitCode;

use serde_json::{Value, json};

use crate::diagram::width::plain;
use crate::i18n::Message;
use crate::own_node::finding::{Finding, Severity};
use crate::own_node::suite::{Failure, StageResult};
use crate::tools::lab::is_inside;
use crate::tools::output::say;
use crate::world::moment;

/// The moment file for a failure. Each new failure overwrites it.
const MOMENT_FILE: &str = "raft-failure.moment";

pub(super) struct Results {
    seed: u64,
    as_json: bool,
    stages: Vec<Value>,
    has_failed: bool,
    has_gaps: bool,
}

/// Returns the name that an enum has in JSON and in message ids.
fn name(value: impl serde::Serialize) -> String {
    json!(value).as_str().unwrap_or_default().into()
}

fn finding_json(finding: &Finding) -> Value {
    json!({ "severity": finding.severity, "rule": finding.rule, "text": finding.message.to_string() })
}

fn finding_text(finding: &Finding) -> String {
    let label = Message::new(&format!("own-severity-{}", name(finding.severity)));
    format!("{label}{}", finding.message)
}

impl Results {
    pub fn new(seed: u64, as_json: bool) -> Self {
        Self { seed, as_json, stages: Vec::new(), has_failed: false, has_gaps: false }
    }

    pub fn add(&mut self, result: StageResult) {
        let status = match (&result.failure, result.was_tested) {
            (Some(_), _) => "failed",
            (None, true) => "passed",
            (None, false) => "skipped",
        };
        let recorded = match (&result.failure, &result.example) {
            (Some(failure), _) => format!("failed: {}", failure.finding.rule),
            (None, Some(label)) => format!("example {label}"),
            (None, None) if result.notes.iter().any(|note| note.rule == "no-disk") => {
                "no disk".into()
            }
            (None, None) => status.into(),
        };
        super::lab::record(result.stage, &recorded);
        self.has_failed |= result.failure.is_some();
        self.has_gaps |= result.notes.iter().any(|note| note.severity == Severity::NotTested);
        let moment = result.failure.as_ref().and_then(save_moment);
        let facts: Vec<String> = result.facts.iter().map(ToString::to_string).collect();
        if !self.as_json {
            let mut lines = vec![format!(
                "{:<12} {}",
                name(result.stage),
                Message::new(&format!("own-{status}"))
            )];
            let details = facts.iter().cloned().chain(result.notes.iter().map(finding_text));
            lines.extend(details.map(|line| format!("  {line}")));
            lines.extend(
                result.failure.iter().flat_map(|failure| self.failure_lines(failure, moment)),
            );
            say(&plain(&(lines.join("\n") + "\n")));
        }
        let failure = result.failure.map(|failure| {
            let mut json = finding_json(&failure.finding);
            json["messages"] = failure.messages.into();
            json["message_count"] = failure.message_count.into();
            json["repeats"] = failure.repeats.into();
            json["stderr"] = failure.stderr.into();
            json["moment"] = moment.into();
            json
        });
        self.stages.push(json!({
            "stage": result.stage, "status": status, "steps": result.steps, "facts": facts,
            "notes": Vec::from_iter(result.notes.iter().map(finding_json)), "failure": failure,
        }));
    }

    fn failure_lines(&self, failure: &Failure, moment: Option<&str>) -> Vec<String> {
        let mut lines = vec![String::new(), finding_text(&failure.finding)];
        let is_cut = failure.messages.len() < failure.message_count;
        let heading = Message::new(if is_cut { "own-last-messages" } else { "own-messages" });
        let heading =
            heading.with("shown", failure.messages.len()).with("all", failure.message_count);
        for (heading, list) in
            [(heading, &failure.messages), (Message::new("own-stderr"), &failure.stderr)]
        {
            if !list.is_empty() {
                lines.extend([String::new(), heading.to_string()]);
                lines.extend(list.iter().map(|line| format!("  {line}")));
            }
        }
        lines.push(String::new());
        lines.extend(
            failure
                .repeats
                .then(|| Message::new("own-repeats").with("seed", self.seed).to_string()),
        );
        let advice = if is_inside() { "own-moment-inside" } else { "own-moment" };
        lines.extend(moment.map(|file| Message::new(advice).with("file", file).to_string()));
        // A lab's shell is so small that the messages push the diagnosis off the screen.
        if is_inside() && !failure.messages.is_empty() {
            lines.extend([String::new(), finding_text(&failure.finding)]);
        }
        lines
    }

    pub fn finish(self) -> ExitCode {
        if self.as_json {
            let result = json!({ "schema": 1, "passed": !self.has_failed, "seed": self.seed, "stages": self.stages });
            say(&format!("{result:#}\n"));
        } else if !self.has_failed {
            let id = match (self.has_gaps, self.stages.len() <= 2) {
                (true, _) => "own-no-violation",
                (false, true) => "own-stage-passed",
                (false, false) => "own-all-passed",
            };
            say(&format!("\n{}\n", Message::new(id).with("seed", self.seed)));
        }
        ExitCode::from(u8::from(self.has_failed))
    }
}

fn save_moment(failure: &Failure) -> Option<&'static str> {
    if failure.messages.is_empty() {
        return None;
    }
    let mut bytes = Vec::new();
    let saved = moment::write_events(&failure.events, &mut bytes);
    let saved = saved.and_then(|()| crate::files::write_atomically(MOMENT_FILE.as_ref(), &bytes));
    saved.inspect_err(|error| eprintln!("{MOMENT_FILE}: {error}")).ok().map(|()| MOMENT_FILE)
}
