//! `volume add-brick`, `remove-brick`, `replace-brick` and `reset-brick`.

use uuid::Uuid;

use super::rebalance;
use super::session::{Failure, Outcome, Session};
use super::volume::{NewBricks, parse_brick, parse_new_brick};
use super::xml::{leaf, node};
use crate::volume::glusterd::change::{Change, Removal};

const START_QUESTION: &str = "It is recommended that remove-brick be run with \
    cluster.force-migration option disabled to prevent possible data corruption. Doing so will \
    ensure that files that receive writes during migration will not be migrated and will need to \
    be manually copied after the remove-brick commit operation. Please check the value of the \
    option and update accordingly. \nDo you want to continue with your current \
    cluster.force-migration settings?";
const FORCE_QUESTION: &str = "Remove-brick force will not migrate files from the removed bricks, \
    so they will no longer be available on the volume.\nDo you want to continue?";
const COMMITTED: &str = "Check the removed bricks to ensure all files are migrated.\nIf files with \
    data are found on the brick path, copy them via a gluster mount point before re-purposing the \
    removed brick. ";
const STOPPED: &str = "'remove-brick' process may be in the middle of a file migration.\nThe \
    process will be fully stopped once the migration of the file is complete.\nPlease check \
    remove-brick process for completion before doing any further brick related tasks on the \
    volume.";

pub fn add(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().ok_or(Failure::Usage)?;
    let NewBricks { replica, arbiter, bricks, force } = NewBricks::parse(session, rest)?;
    let change = match replica {
        Some(replica) => Change::AddReplicas { bricks, replica, arbiter },
        None => Change::AddBrick(bricks),
    };
    session.change(name, change, force).map_err(|why| Failure::failed("volume add-brick", &why))?;
    session
        .say("volume add-brick: success", || node("volAddBrick", vec![leaf("output", "success")]))
}

pub fn remove(session: &Session, words: &[&str]) -> Outcome {
    let [name, middle @ .., last] = words else { return Err(Failure::Usage) };
    let (replica, middle) = match middle {
        ["replica", count, rest @ ..] => (Some(count.parse().map_err(|_| Failure::Usage)?), rest),
        rest => (None, rest),
    };
    let (step, label, question) = match *last {
        _ if middle.is_empty() => return Err(Failure::Usage),
        "start" => (Removal::Start, "start", Some(START_QUESTION)),
        "commit" => (Removal::Commit, "commit", None),
        "stop" => (Removal::Stop, "stop", None),
        "force" => (Removal::Force, "commit force", Some(FORCE_QUESTION)),
        "status" => return rebalance::removal_status(session, name),
        _ => return Err(Failure::Usage),
    };
    let bricks = middle.iter().map(|word| parse_brick(word)).collect::<Result<_, _>>()?;
    if question.is_some_and(|question| !session.confirm(question)) {
        return Ok(());
    }
    let prefix = format!("volume remove-brick {label}");
    let change = Change::RemoveBrick { bricks, replica, step, task: Uuid::nil() };
    let id = session.change(name, change, false).map_err(|why| Failure::failed(&prefix, &why))?;
    let id = id.map(|id| id.to_string()).unwrap_or_default();
    let text = match step {
        Removal::Start => format!("{prefix}: success\nID: {id}"),
        Removal::Commit => format!("{prefix}: success\n{COMMITTED}"),
        Removal::Stop => rebalance::removal_table(session, name).unwrap_or_default() + STOPPED,
        Removal::Force => format!("{prefix}: success"),
    };
    session.say(&text, || node("volRemoveBrick", vec![leaf("task-id", id)]))
}

pub fn replace(session: &Session, words: &[&str]) -> Outcome {
    let [name, old, new, "commit", "force"] = words else { return Err(Failure::Usage) };
    let change = Change::ReplaceBrick { old: parse_brick(old)?, new: parse_new_brick(new)? };
    let prefix = "volume replace-brick";
    session.change(name, change, true).map_err(|why| Failure::failed(prefix, &why))?;
    let text = "replace-brick commit force operation successful";
    let xml = || node("volReplaceBrick", vec![leaf("output", text)]);
    session.say(&format!("{prefix}: success: {text}"), xml)
}

pub fn reset(session: &Session, words: &[&str]) -> Outcome {
    let (name, old, new, step) = match words {
        [name, old, "start"] => (name, old, None, "start"),
        [name, old, new, "commit"] => (name, old, Some(parse_new_brick(new)?), "commit"),
        [name, old, new, "commit", "force"] => {
            (name, old, Some(parse_new_brick(new)?), "commit force")
        }
        _ => return Err(Failure::Usage),
    };
    let (change, prefix) =
        (Change::ResetBrick { old: parse_brick(old)?, new }, "volume reset-brick");
    let force = step == "commit force";
    session.change(name, change, force).map_err(|why| Failure::failed(prefix, &why))?;
    let text = format!("reset-brick {step} operation successful");
    let xml = || node("volResetBrick", vec![leaf("output", &text)]);
    session.say(&format!("{prefix}: success: {text}"), xml)
}
