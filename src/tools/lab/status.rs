//! The human-readable output of `lab status` and `lab log`.

use std::collections::{BTreeMap, BTreeSet};
use std::io::IsTerminal;

use serde_json::Value;

use crate::diagram::describe::{ended, rule};
use crate::diagram::safety;
use crate::diagram::width::clip;
use crate::tools::output::{texts, told};
use crate::tools::table::table;
use crate::world::safety::Summary;

/// The maximum number of held messages that are listed.
const MESSAGES: usize = 5;
/// The width to which each held message is clipped.
const WIDE: usize = 79;

/// Formats the result of `lab status`. If the output is a terminal, the result is fitted to it.
pub fn plain(status: &Value) -> String {
    let size = std::io::stdout().is_terminal().then(crossterm::terminal::size);
    fitted(status, size.and_then(Result::ok).map(|(_, rows)| rows.into()))
}

/// Formats the status as tables if they fit in `height` rows together with the next prompt. If they
/// do not fit, the headers would scroll away, so each row labels its own values and the summary
/// line comes last.
fn fitted(status: &Value, height: Option<usize>) -> String {
    let [world, seed, speed] = ["world", "seed", "speed"].map(|field| word(&status[field]));
    let mut summary =
        told("status-world", &[("world", &world), ("seed", &seed), ("speed", &speed)]);
    if status["frozen"] == true {
        summary += &told("status-frozen", &[]);
    }
    let tables = format!("{summary}\n{}", details(status, rows));
    if height.is_none_or(|height| height == 0 || tables.lines().count() < height) {
        return tables;
    }
    format!("{}{summary}\n", details(status, labelled_rows))
}

fn details(status: &Value, format: fn(&[&str], Vec<Vec<String>>) -> String) -> String {
    let others =
        list(status, "processes").filter(|p| p["role"] != "node" && p["role"] != "container");
    let mut text = format(&["PROCESS", "ROLE", "PID", "STATE"], others.map(process).collect());
    let header = ["CONTAINER", "STATE", "PID", "ROOT", "LAYERS AND MOUNTS"];
    text += &format(&header, list(status, "containers").map(container).collect());
    let waiting: Vec<&Value> = list(status, "waiting").collect();
    for one in waiting.iter().take(MESSAGES) {
        text += &(clip(&format!("{:<9} {}", word(&one["id"]), message(one)), WIDE) + "\n");
    }
    if waiting.len() > MESSAGES {
        text += &(told("status-waiting", &[("n", &(waiting.len() - MESSAGES).to_string())]) + "\n");
    }
    // The nodes come last, because a short terminal shows only the end.
    let header = ["NODE", "ROLE", "TERM", "COMMIT", "LAST", "VOTED", "APPLIED", "PID"];
    text += &links(status);
    text += &format(&header, list(status, "nodes").map(node).collect());
    text + &warnings(status)
}

/// Returns a line for each rule that is off and for each violated property.
pub(super) fn warnings(status: &Value) -> String {
    let summary: Summary = serde_json::from_value(status["safety"].clone()).unwrap_or_default();
    let rules = safety::rules_off(texts(), &summary).into_iter();
    let rules = rules.map(|rule| told("banner-rules", &[("rules", &rule)]));
    let violations = summary.violations.iter().map(|found| safety::violation(texts(), found));
    rules.chain(violations).map(|line| line + "\n").collect()
}

/// Formats the result of `lab log`.
pub fn log(log: &Value) -> String {
    let entry = |entry: &Value| ["index", "term", "text"].map(|field| word(&entry[field])).to_vec();
    table(&["INDEX", "TERM", "COMMAND"], &list(log, "entries").map(entry).collect::<Vec<_>>())
}

/// Describes a message between machines.
pub fn message(message: &Value) -> String {
    let fields = ["kind", "from", "to", "note"].map(|field| (field, word(&message[field])));
    told("message", &fields.each_ref().map(|(field, text)| (*field, text.as_str())))
}

/// Formats a JSON scalar without quotes.
pub fn word(value: &Value) -> String {
    match value {
        Value::Null => "-".into(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

fn list<'a>(value: &'a Value, field: &str) -> impl Iterator<Item = &'a Value> {
    value[field].as_array().into_iter().flatten()
}

fn rows(header: &[&str], rows: Vec<Vec<String>>) -> String {
    if rows.is_empty() { String::new() } else { table(header, &rows) }
}

/// Formats rows without a header. The values whose meaning is not obvious get a label.
fn labelled_rows(header: &[&str], mut rows: Vec<Vec<String>>) -> String {
    const LABELLED: [&str; 6] = ["TERM", "COMMIT", "LAST", "VOTED", "APPLIED", "PID"];
    for row in &mut rows {
        for (cell, name) in row.iter_mut().zip(header).filter(|(_, name)| LABELLED.contains(name)) {
            *cell = format!("{} {cell}", name.to_lowercase());
        }
    }
    let table = table(&vec![""; header.len()], &rows);
    table.lines().skip(1).map(|line| format!("{}\n", line.trim_end())).collect()
}

fn node(node: &Value) -> Vec<String> {
    let role = match (&node["alive"], &node["state"]) {
        (Value::Bool(false), _) => told("role-down", &[]),
        (_, state) if *state == "paused" => told("role-paused", &[]),
        _ => word(&node["role"]),
    };
    let rest = ["term", "commit", "last_index", "voted_for", "applied", "pid"]
        .map(|field| word(&node[field]));
    [word(&node["name"]), role].into_iter().chain(rest).collect()
}

/// Returns the row for a brick, glusterd, mount or other process that is neither a node nor a
/// container.
fn process(process: &Value) -> Vec<String> {
    let state = match &process["state"] {
        Value::String(state) if state == "paused" => told("role-paused", &[]),
        Value::String(_) => told("status-runs", &[]),
        other => ended(&told, &word(&other["ended"])),
    };
    ["name", "role", "pid"].map(|field| word(&process[field])).into_iter().chain([state]).collect()
}

fn container(container: &Value) -> Vec<String> {
    let mounts =
        list(container, "mounts").map(|m| format!("{} {}", word(&m["target"]), word(&m["fstype"])));
    let parts: Vec<String> = list(container, "layers").map(word).chain(mounts).collect();
    let rest = ["name", "state", "pid", "fstype"].map(|field| word(&container[field]));
    rest.into_iter().chain([parts.join(", ")]).collect()
}

/// Lists the links that have a fault, grouped by rule: `link n1,n2 <> n3,n4,n5: cut`.
fn links(status: &Value) -> String {
    let mut rules: BTreeMap<String, BTreeMap<String, BTreeSet<String>>> = BTreeMap::new();
    for link in list(status, "links") {
        let in_words = rule(&told, &serde_json::from_value(link.clone()).unwrap_or_default());
        rules
            .entry(in_words)
            .or_default()
            .entry(word(&link["from"]))
            .or_default()
            .insert(word(&link["to"]));
    }
    let mut text = String::new();
    for (rule, ends) in &rules {
        let with = |from: &String, to: &BTreeSet<String>| {
            to.iter().chain([from]).cloned().collect::<BTreeSet<_>>()
        };
        let mut groups: BTreeMap<BTreeSet<String>, BTreeSet<String>> = BTreeMap::new();
        for (from, to) in ends {
            // If this rule applies to every link within a group of machines, print the group only
            // once.
            let group = with(from, to);
            let is_whole = group.len() > 2
                && group.iter().all(|one| ends.get(one).is_some_and(|to| with(one, to) == group));
            groups
                .entry(if is_whole { group } else { to.clone() })
                .or_default()
                .insert(from.clone());
        }
        for (to, from) in &groups {
            let back = groups.get(from) == Some(to);
            if !back || from <= to {
                let group =
                    |names: &BTreeSet<String>| names.iter().cloned().collect::<Vec<_>>().join(",");
                let arrow = if back { "<>" } else { ">" };
                text += &format!("link {} {arrow} {}: {rule}\n", group(from), group(to));
            }
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{fitted, links};

    #[test]
    fn a_short_terminal_gets_rows_that_need_no_header() {
        let node =
            |n| json!({"name": format!("n{n}"), "role": "follower", "term": 2, "pid": 40 + n});
        let status = json!({"world": "w", "nodes": Vec::from_iter((1..=5).map(node))});
        assert!(fitted(&status, Some(8)).contains("NODE ROLE"));
        assert_eq!(fitted(&status, Some(8)), fitted(&status, None));
        let short = fitted(&status, Some(7));
        let lines: Vec<&str> = short.lines().collect();
        assert_eq!(lines.len(), 6, "{short}");
        assert!(
            lines[0].starts_with("n1 follower term 2") && lines[0].ends_with("pid 41"),
            "{short}"
        );
        assert!(lines[5].starts_with("w "), "{short}");
    }

    #[test]
    fn links_with_the_same_rule_share_a_line() {
        let cut = |links: &[&str]| {
            let link = |link: &&str| json!({"from": link[..2], "to": link[2..], "cut": true});
            links_of(&json!({ "links": links.iter().map(link).collect::<Vec<_>>() }))
        };
        assert_eq!(cut(&["n1n2"]), ["n1 > n2"]);
        assert_eq!(cut(&["n1n3", "n2n3", "n3n1", "n3n2"]), ["n1,n2 <> n3"]);
        assert_eq!(
            cut(&["n1n2", "n2n1", "n1n3", "n3n1", "n2n3", "n3n2"]),
            ["n1,n2,n3 <> n1,n2,n3"]
        );
        assert_eq!(cut(&["n1n2", "n2n3"]), ["n1 > n2", "n2 > n3"]);
        assert_eq!(cut(&["n1n2", "n2n1", "n3n4", "n4n3"]), ["n1 <> n2", "n3 <> n4"]);
    }

    fn links_of(status: &serde_json::Value) -> Vec<String> {
        let text = links(status);
        text.lines()
            .map(|line| line["link ".len()..].split(':').next().unwrap_or_default().to_owned())
            .collect()
    }
}
