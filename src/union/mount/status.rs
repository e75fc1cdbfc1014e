//! What a union says of itself: the listing that AUFS shows in `/sys/fs/aufs`, and which branch serves a name.

use serde_json::{Value, json};

use super::disk_branch::RealUnion;
use crate::union::change_branches::option_words;
use crate::world::reporter::Answer;
use crate::world::wire::Ask;

/// Answers a question of the keeper.
pub fn answer(union: &RealUnion, ask: &Ask) -> Answer {
    let Ask::Words(words) = ask else { return Ok(Value::Null) };
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words[..] {
        ["union"] => Ok(listing(union)),
        ["server", path] => Ok(server(union, path).into()),
        _ => Err(format!("a union answers `union` and `server PATH`, not `{}`", words.join(" "))),
    }
}

/// The branch that serves a name; `None` if the union does not show it.
fn server(union: &RealUnion, path: &str) -> Option<String> {
    let node = union.walk(path).ok()?;
    let branch = node.state.read().top.path.clone();
    union.forget(node.ino, 1);
    Some(branch)
}

/// Gives the last report a moment to leave before the process ends.
pub fn settle() {
    std::thread::sleep(std::time::Duration::from_millis(20));
}

/// Its branches with their permissions, topmost first, and the options that are not the defaults.
pub fn listing(union: &RealUnion) -> Value {
    let branches = union
        .branch_infos()
        .into_iter()
        .map(|branch| format!("{}={}", branch.path, branch.permission));
    json!({"at": union.at, "branches": branches.collect::<Vec<_>>(), "options": option_words(&union.settings())})
}
