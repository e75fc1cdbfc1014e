//! `lab union`: shows the mounted unions, and checks a branch for inconsistencies.

use serde_json::Value;

use super::status::word;
use super::{Outcome, connect};
use crate::tools::output::told;
use crate::world::{Client, Command};

/// Lists one union or all of them, each with its branches from top to bottom.
pub(super) fn list(mountpoint: Option<&str>, json: bool) -> Outcome {
    let client = connect()?;
    let describe = |mount: String| ask(&client, mount, &["union"]);
    let unions = match mountpoint.map(|at| absolute(at.trim_start_matches("mount:"))) {
        Some(at) => vec![describe(format!("mount:{at}"))?],
        None => running(&client)?.into_iter().map(describe).collect::<Result<_, _>>()?,
    };
    Ok(match (json, mountpoint) {
        (false, _) => unions.iter().map(plain).collect(),
        (true, Some(_)) => format!("{:#}\n", unions[0]),
        (true, None) => format!("{:#}\n", Value::Array(unions)),
    })
}

/// Checks a branch for inconsistencies. The check is performed by any running union mount, which
/// need not be using that branch.
pub(super) fn check(branch: &str) -> Outcome {
    let client = connect()?;
    let any = running(&client)?.into_iter().next();
    let any = any.ok_or_else(|| (1, told("error-no-union", &[])))?;
    Ok(format!("{:#}\n", ask(&client, any, &["check", &absolute(branch)])?))
}

fn plain(union: &Value) -> String {
    let heading = format!("{}  {}", word(&union["at"]), word(&union["options"]));
    let branches = union["branches"].as_array().into_iter().flatten();
    let branches: String = branches.map(|branch| format!("  {}\n", word(branch))).collect();
    format!("{}\n{branches}", heading.trim_end())
}

fn absolute(path: &str) -> String {
    std::fs::canonicalize(path).map_or_else(|_| path.into(), |path| path.display().to_string())
}

fn ask(client: &Client, mount: String, words: &[&str]) -> Result<Value, (u8, String)> {
    let words = words.iter().map(|word| (*word).to_owned()).collect();
    client.run("lab", Command::Ask(mount, words)).map_err(|why| (1, why))
}

/// Returns the process names of the running union mounts.
fn running(client: &Client) -> Result<Vec<String>, (u8, String)> {
    let status = client.run("lab", Command::Status).map_err(|why| (1, why))?;
    let processes = status["processes"].as_array().into_iter().flatten();
    let unions =
        processes.filter(|process| process["role"] == "mount" && !process["pid"].is_null());
    Ok(unions.map(|process| word(&process["name"])).collect())
}
