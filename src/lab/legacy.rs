//! Converts older lab files when they are loaded.
//!
//! * In the first lab format, `solve` was a list of actions that included the right answers.
//! * Before `fix`, `restart` and `volatile` existed, the engine inferred them from the wording of
//!   messages and commands. A lab that uses none of the three is converted in the same way.

use std::sync::Arc;

use serde_yaml::Value;

use super::action::Action;
use super::course::{Lab, Step};
use super::selector::{each_machine, is_selector};
use super::text::{Lang, fill};
use crate::world::{Command, NODES};

/// Returns true if the `solve` lists of a `lab.yaml` contain actions rather than shell lines.
pub(super) fn has_action_solutions(file: &Value) -> bool {
    let steps = || file["steps"].as_sequence().into_iter().flatten();
    let items = || steps().filter_map(|step| step["solve"].as_sequence()).flatten();
    let is_action_map =
        |item: &Value| item.is_mapping() && item.get("type").or(item.get("look")).is_none();
    let later_keys = ["do", "challenge", "variants", "alternatives"];
    steps().all(|step| later_keys.iter().all(|key| step.get(key).is_none()))
        && (items().any(is_action_map) || items().all(|item| item.as_str().is_some_and(is_action)))
}

/// Returns true if a line is an action. For example, `kill leader` is an action, but `kill $pid` is
/// a shell line.
fn is_action(line: &str) -> bool {
    let is_machine = |word: &str| {
        let name = word.trim_end_matches(|c: char| c.is_ascii_digit());
        is_selector(word, NODES) || ["n", "server"].contains(&name) || word.contains(':')
    };
    let check = |word: &str| if is_machine(word) { Ok(word.to_owned()) } else { Err(()) };
    let sample = fill(line, &|_| Some("n1".into()));
    line == "calm" || sample.parse::<Command>().is_ok_and(|it| each_machine(it, &check).is_ok())
}

/// Uses the answers at the start of a step's solution as the expected answers of the step's
/// questions. Answers later in the solution depend on the run, so they are read from the run.
pub(super) fn adopt_answers(step: &mut Step) {
    for action in &step.solution {
        let Action::Answer(answers) = action else { break };
        for question in Arc::make_mut(&mut step.predict) {
            if let Some(answer) = answers.get(&question.id) {
                question.is.clone_from(answer);
            }
        }
    }
}

/// Infers `fix`, `restart` and `volatile` from the wording of messages and commands, unless the lab
/// declares any of the three, or has challenges or variants, which were introduced later.
pub(super) fn infer_typed_fields(lab: &mut Lab) {
    let declares_any = |step: &Step| {
        step.volatile
            || step.is_challenge
            || !step.variants.is_empty()
            || step.mistakes.iter().any(|one| one.restart || one.fix.is_some())
    };
    if lab.steps.iter().any(declares_any) {
        return;
    }
    for step in &mut lab.steps {
        for mistake in &mut step.mistakes {
            let text = step.says.get(&mistake.say).map_or("", |text| text.get(Lang::En));
            let command = text.strip_suffix('`').and_then(|text| text.rsplit_once('`'));
            mistake.restart = text.contains("`Esc u`");
            mistake.fix = command.filter(|_| !mistake.restart).map(|(_, line)| line.into());
            mistake.states_remedy = true;
        }
        let setup = step.setup.iter().filter_map(|action| match action {
            Action::Shell(line) => Some(line),
            _ => None,
        });
        let mut lines = setup.chain(step.lines.iter().map(|one| &one.line));
        step.volatile =
            lines.any(|line| line.contains("mount -t tmpfs") || line.contains("create=rr"));
    }
}
