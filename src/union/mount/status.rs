//! Answers the keeper's queries about a union: its branches, and which branch serves a name.

use std::path::Path;

use serde_json::{Value, json};

use super::check::check;
use super::disk_branch::RealUnion;
use crate::i18n::Message;
use crate::union::change_branches::option_words;
use crate::world::reporter::Answer;
use crate::world::wire::Ask;

/// Answers a query from the keeper.
pub fn answer(union: &RealUnion, ask: &Ask) -> Answer {
    let Ask::Words(words) = ask else { return Ok(Value::Null) };
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words[..] {
        ["union"] => Ok(listing(union)),
        ["server", path] => Ok(server(union, path).into()),
        ["check", path] => match check(Path::new(path)) {
            Ok(found) => Ok(json!({ "schema": 1, "branch": path, "found": found })),
            Err(why) => Err(format!("{path}: {why}")),
        },
        _ => Err(Message::new("union-unknown-query").with("query", words.join(" ")).to_string()),
    }
}

/// Returns the branch that serves a path, or `None` if the path does not exist.
fn server(union: &RealUnion, path: &str) -> Option<String> {
    let node = union.walk(path).ok()?;
    let branch = node.state.read().top.path.clone();
    union.forget(node.ino, 1);
    Some(branch)
}

/// Waits briefly so that the last event is sent before the process exits.
pub fn settle() {
    std::thread::sleep(std::time::Duration::from_millis(20));
}

/// Returns the branches with their permissions, topmost first, and the non-default options.
pub fn listing(union: &RealUnion) -> Value {
    let infos = union.branch_infos();
    let branches = infos.iter().map(|branch| format!("{}={}", branch.path, branch.permission));
    json!({
        "at": union.at,
        "branches": branches.collect::<Vec<_>>(),
        "options": option_words(&union.settings()),
        "schema": 1,
        "details": infos,
    })
}
