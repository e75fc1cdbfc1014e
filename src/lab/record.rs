//! Turns an author's shell session into the draft of a lab: the commands, and checks for their
//! effects.
//!
//! Checks are proposed by comparing the world before and after, and only those that pass are kept.
//! Nodes are named by their roles (`leader`, `was:follower:2`), so the draft also works when
//! another node leads. Texts are left as `…` for the author to write.

use std::collections::BTreeMap;

use super::check::{Check, Context};
use super::selector;
use crate::union::UnionEvent;
use crate::volume::VolumeEvent;
use crate::world::What;
use crate::world::world_state::State;

/// Returns `lab.yaml` and its texts for a recorded step. `context` is the state at the start of the
/// step, and `lines` has the commands that were run. Returns `None` if the commands changed nothing
/// that a check can detect.
pub fn draft(context: &Context, nodes: usize, lines: &[String]) -> Option<[String; 2]> {
    let context = context.now();
    let holds = |check: &String| {
        serde_yaml::from_str(check).is_ok_and(|check: Check| check.evaluate(&context).passed)
    };
    let mut checks = changes(&context);
    checks.retain(holds);
    if checks.is_empty() {
        return None;
    }
    let names = names(&context);
    let lines: String =
        lines.iter().map(|line| format!("      - {}\n", quoted(&selected(line, &names)))).collect();
    let checks: String = checks.iter().map(|check| format!("      - {check}\n")).collect();
    let (world, setup) = match nodes {
        0 => ("{}".into(), ""),
        _ => (format!("{{nodes: {nodes}, speed: 0.04, test_speed: 0.2}}"), "    setup: [calm]\n"),
    };
    let lab = format!(
        "schema: 1\norder: 100\nworld: {world}\nsteps:\n  - id: recorded\n    points: 100\n{setup}    do:\n{lines}    checks:\n{checks}"
    );
    let about = vec!["…"; lines.lines().count()].join(", ");
    let texts = format!(
        "title: …\nabout: …\n\nsteps:\n  recorded:\n    title: …\n    goal: …\n    do: [{about}]\n    hints: […]\n    debrief: …\n"
    );
    Some([lab, texts])
}

/// Maps each node to the selector that matched it when the step began.
fn names(context: &Context) -> BTreeMap<String, String> {
    let names = selector::names(&context.start)
        .into_iter()
        .rev()
        .filter(|(name, _)| !name.starts_with("node"));
    names.map(|(name, machine)| (machine, name)).collect()
}

/// Replaces the node names in a line with selectors.
fn selected(line: &str, names: &BTreeMap<String, String>) -> String {
    let is_word = |c: char| c.is_alphanumeric() || "-_./".contains(c);
    let mut rest = line;
    let mut out = String::new();
    while !rest.is_empty() {
        let end = rest.find(|c| !is_word(c)).unwrap_or(rest.len());
        let (word, behind) = rest.split_at(end);
        out += &names.get(word).map_or_else(|| word.to_owned(), |name| format!("{{{name}}}"));
        let next = behind.find(is_word).unwrap_or(behind.len());
        out += &behind[..next];
        rest = &behind[next..];
    }
    out
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

/// Proposes a check for each change since the step began.
fn changes(context: &Context) -> Vec<String> {
    let (start, now, names) = (&context.start, &context.world, names(context));
    let was = |machine: &String| {
        names.get(machine).map_or_else(|| machine.clone(), |name| format!("was:{name}"))
    };
    let mut checks = Vec::new();
    for (name, process) in &now.processes {
        let before = start.processes.get(name).map(|process| &process.state);
        if before == Some(&process.state) {
            continue;
        }
        let is = match process.state {
            State::Running => "up",
            State::Paused => "paused",
            State::Ended(_) => "down",
        };
        match process.role.as_str() {
            "node" => checks.push(format!("node: {{who: {}, is: {is}}}", quoted(&was(name)))),
            "brick" | "container" => {
                checks.push(format!("process: {{who: {}, is: {is}}}", quoted(name)))
            }
            _ => {}
        }
    }
    let leader = |world: &crate::world::World| world.raft.leader().map(|(name, _)| name.clone());
    match (leader(start), leader(now)) {
        (Some(old), Some(new)) if old != new => {
            checks.push("one_leader: {not: ['was:leader']}".into())
        }
        (Some(_), None) => checks.push("leaders: {are: 0}".into()),
        _ => {}
    }
    let cut = now
        .links
        .rules
        .iter()
        .filter(|(from, to, rule)| rule.cut && !start.links.rule(from, to).cut);
    checks.extend(cut.map(|(from, to, _)| {
        format!("link: {{from: {}, to: {}, is: cut}}", quoted(&was(from)), quoted(&was(to)))
    }));
    let known = start.raft.nodes.values().map(crate::world::raft::Node::last).max().unwrap_or(0);
    let entries = now.raft.leader().into_iter().flat_map(|(_, leader)| &leader.log);
    let entries = entries.filter(|entry| entry.index > known && entry.text != "no-op");
    checks.extend(entries.map(|entry| format!("committed: {{entry: {}}}", quoted(&entry.text))));
    for (at, mount) in
        now.union.mounts.iter().filter(|(at, _)| !start.union.mounts.contains_key(*at))
    {
        let branches = mount
            .branches
            .iter()
            .map(|branch| quoted(&format!("{}={}", branch.path, branch.permission)));
        let branches = branches.collect::<Vec<_>>().join(", ");
        checks.push(format!("union: {{at: {}, branches: [{branches}]}}", quoted(at)));
    }
    checks.extend(context.events.iter().filter_map(|event| match &event.what {
        What::Union(UnionEvent::Placed { at, path, .. }) => {
            Some(format!("file: {{path: {}}}", quoted(&(at.clone() + path))))
        }
        What::Volume(VolumeEvent::Placed { volume, name, .. }) => Some(format!(
            "seen: [{{volume: {{placed: {{volume: {}, name: {}}}}}}}]",
            quoted(volume),
            quoted(name)
        )),
        _ => None,
    }));
    checks
}
