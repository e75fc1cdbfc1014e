//! What `lab status` and `lab log` say to a person.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::tools::output::told;
use crate::tools::table::table;
use crate::tui::panes::events::{ended, rule};
use crate::tui::width::clip;

/// So many waiting messages are listed.
const MESSAGES: usize = 5;
/// Each on one line of a terminal.
const WIDE: usize = 79;

/// The answer of `lab status`.
pub fn plain(status: &Value) -> String {
    let [world, seed, speed] = ["world", "seed", "speed"].map(|field| word(&status[field]));
    let mut text = told("status-world", &[("world", &world), ("seed", &seed), ("speed", &speed)]);
    if status["frozen"] == true {
        text += &told("status-frozen", &[]);
    }
    text += "\n";
    let all = list(status, "processes").filter(|p| p["role"] != "node" && p["role"] != "container");
    text += &rows(&["PROCESS", "ROLE", "PID", "STATE"], all.map(process));
    text += &rows(
        &["CONTAINER", "STATE", "PID", "ROOT", "LAYERS AND MOUNTS"],
        list(status, "containers").map(container),
    );
    let waiting: Vec<&Value> = list(status, "waiting").collect();
    for one in waiting.iter().take(MESSAGES) {
        text += &(clip(&format!("{:<9} {}", word(&one["id"]), message(one)), WIDE) + "\n");
    }
    if waiting.len() > MESSAGES {
        text += &(told("status-waiting", &[("n", &(waiting.len() - MESSAGES).to_string())]) + "\n");
    }
    // The nodes come last: a small shell shows the end.
    let header = ["NODE", "ROLE", "TERM", "COMMIT", "LAST", "VOTED", "APPLIED", "PID"];
    text + &links(status) + &rows(&header, list(status, "nodes").map(node))
}

/// The answer of `lab log`.
pub fn log(log: &Value) -> String {
    let entry = |entry: &Value| ["index", "term", "text"].map(|field| word(&entry[field])).to_vec();
    table(&["INDEX", "TERM", "COMMAND"], &list(log, "entries").map(entry).collect::<Vec<_>>())
}

/// A message in words.
pub fn message(message: &Value) -> String {
    let fields = ["kind", "from", "to", "note"].map(|field| (field, word(&message[field])));
    told("message", &fields.each_ref().map(|(field, text)| (*field, text.as_str())))
}

/// A plain value.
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

/// A table, if there is anything in it.
fn rows(header: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let rows: Vec<Vec<String>> = rows.collect();
    if rows.is_empty() { String::new() } else { table(header, &rows) }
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

/// A process that has no table of its own: a brick, a manager, a mount.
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

/// The links that have a rule. Those of one rule are told together: `link n1,n2 <> n3,n4,n5: cut`.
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
            // Of a group in which each has links to all others, each is told to have one to the group.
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

    use super::links;

    /// Links of one rule take one line, whichever way they go.
    #[test]
    fn equal_links_are_told_together() {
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
