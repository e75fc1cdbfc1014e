//! `volume create`, `start`, `stop` and `delete`, and the parsing of bricks.

use super::session::{Failure, Outcome, Session};
use super::xml::{leaf, node};
use crate::tools::output::told;
use crate::volume::definition::{Brick, Volume};
use crate::volume::glusterd::change::Change;

const REPLICA_2_QUESTION: &str = "Replica 2 volumes are prone to split-brain. Use Arbiter or \
    Replica 3 to avoid this. See: http://docs.gluster.org/en/latest/Administrator-Guide/\
    Split-brain-and-ways-to-deal-with-it/.\nDo you still want to continue?\n";
const STOP_QUESTION: &str =
    "Stopping volume will make its data inaccessible. Do you want to continue?";
const DELETE_QUESTION: &str =
    "Deleting volume will erase all information about the volume. Do you want to continue?";
const ARBITER_COUNTS: &str = "For arbiter configuration, replica count must be 2 and arbiter \
    count must be 1. The 3rd brick of the replica will be the arbiter";
const LOOPBACK: &str = "Please provide a valid hostname/ip other than localhost, 127.0.0.1 or \
    loopback address (0.0.0.0 to 0.255.255.255).";

/// The maximum lengths of a volume name and a brick name, in bytes. Both names become parts of file
/// names.
const MAX_VOLUME_NAME: usize = 64;
const MAX_BRICK_NAME: usize = 180;
/// The highest replica count. A replica set's bricks must fit in the client's child mask.
const MAX_REPLICA: usize = 32;

/// The arguments `[replica N [arbiter 1]] [transport tcp] BRICK… [force]`.
pub struct NewBricks {
    /// The number of bricks in a replica set, including any arbiter.
    pub replica: Option<usize>,
    pub arbiter: usize,
    pub bricks: Vec<Brick>,
    pub force: bool,
}

impl NewBricks {
    /// Parses the arguments. Asks for confirmation of `replica 2`, unless they end with `force`.
    pub fn parse(session: &Session, words: &[&str]) -> Result<Self, Failure> {
        let (mut words, force) = match words {
            [words @ .., "force"] => (words, true),
            words => (words, session.ignore_warnings),
        };
        let mut new = Self { replica: None, arbiter: 0, bricks: vec![], force };
        while let [keyword, value, rest @ ..] = words {
            match (*keyword, *value) {
                ("replica", count) => new.replica = Some(parse_replica(count)?),
                ("arbiter", "1") if matches!(new.replica, Some(2 | 3)) => new.arbiter = 1,
                ("arbiter", _) => return Err(Failure::misused(ARBITER_COUNTS)),
                ("transport", "tcp") => {}
                ("transport", kind) => {
                    let feature = format!("transport {kind}");
                    return Err(Failure::unsupported(&feature, "gluster-instead-transport"));
                }
                ("thin-arbiter" | "disperse" | "disperse-data" | "redundancy" | "stripe", _) => {
                    return Err(Failure::unsupported(keyword, "gluster-instead-replica"));
                }
                _ => break,
            }
            words = rest;
        }
        // `replica 2 arbiter 1` and `replica 3 arbiter 1` mean the same.
        if new.arbiter > 0 {
            new.replica = Some(3);
        }
        for word in words {
            let brick = parse_new_brick(word)?;
            if new.bricks.iter().any(|other| other.is(&brick)) {
                return Err(Failure::misused(format!("Found duplicate exports {}", brick.name())));
            }
            new.bricks.push(brick);
        }
        let needs_confirmation = new.replica == Some(2) && !force;
        if new.bricks.is_empty() || needs_confirmation && !session.confirm(REPLICA_2_QUESTION) {
            return Err(Failure::Usage);
        }
        Ok(new)
    }
}

fn parse_replica(count: &str) -> Result<usize, Failure> {
    match count.parse() {
        Ok(count @ 2..=MAX_REPLICA) => Ok(count),
        Ok(0 | 1) | Err(_) => Err(Failure::misused("replica count should be greater than 1")),
        Ok(_) => {
            let limit = MAX_REPLICA.to_string();
            Err(Failure::Text(told("gluster-too-many-replicas", &[("limit", &limit)])))
        }
    }
}

/// Parses `HOST:/PATH`, and removes `.` and repeated or trailing slashes from the path.
pub fn parse_brick(word: &str) -> Result<Brick, Failure> {
    let parts = word.split_once(":/").filter(|(host, _)| !host.is_empty());
    let (host, path) = parts.ok_or_else(|| {
        Failure::misused(format!("Wrong brick type: {word}, use <HOSTNAME>:<export-dir-abs-path>"))
    })?;
    let parts: Vec<&str> = path.split('/').filter(|part| !["", "."].contains(part)).collect();
    Ok(Brick { host: host.into(), path: format!("/{}", parts.join("/")), ..Brick::default() })
}

/// Parses a brick that is to join a volume.
pub fn parse_new_brick(word: &str) -> Result<Brick, Failure> {
    let brick = parse_brick(word)?;
    if ["localhost", "127.0.0.1", "::1"].contains(&&*brick.host) {
        return Err(Failure::misused(LOOPBACK));
    }
    let has_parent = brick.path.split('/').any(|part| part == "..");
    if has_parent || word.contains(char::is_control) || brick.name().len() > MAX_BRICK_NAME {
        let arguments = [("brick", word), ("limit", &MAX_BRICK_NAME.to_string())];
        return Err(Failure::Text(told("gluster-bad-brick-name", &arguments)));
    }
    Ok(brick)
}

fn check_name(name: &str) -> Result<(), String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let forbidden = name.chars().find(|c| !is_allowed(*c));
    let complaint =
        forbidden.map(|c| format!("Volume name should not contain \"{c}\" character.\n"));
    Err(match name {
        "all" => "\"all\" cannot be the name of a volume.".into(),
        _ if name.is_empty() || complaint.is_some() => {
            complaint.unwrap_or_default()
                + "Volume names can onlycontain alphanumeric, '-' and '_' characters."
        }
        _ if name.len() > MAX_VOLUME_NAME => {
            format!("Volume name exceeds {MAX_VOLUME_NAME} characters.")
        }
        _ => return Ok(()),
    })
}

pub fn create(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().ok_or(Failure::Usage)?;
    check_name(name).map_err(Failure::misused)?;
    let NewBricks { replica, arbiter, bricks, force } = NewBricks::parse(session, rest)?;
    let volume = Volume {
        name: (*name).into(),
        replica: replica.unwrap_or(1),
        arbiter,
        bricks,
        version: 1,
        commit_hash: 1,
        ..Volume::default()
    };
    run(session, name, Change::Create(Box::new(volume)), force)
}

pub fn start(session: &Session, words: &[&str]) -> Outcome {
    let (name, force) = name_and_force(words)?;
    run(session, name, Change::Start, force)
}

pub fn stop(session: &Session, words: &[&str]) -> Outcome {
    let (name, force) = name_and_force(words)?;
    if session.confirm(STOP_QUESTION) { run(session, name, Change::Stop, force) } else { Ok(()) }
}

pub fn delete(session: &Session, words: &[&str]) -> Outcome {
    let [name] = words else { return Err(Failure::Usage) };
    if session.confirm(DELETE_QUESTION) {
        run(session, name, Change::Delete, false)
    } else {
        Ok(())
    }
}

pub fn name_and_force<'a>(words: &[&'a str]) -> Result<(&'a str, bool), Failure> {
    match words {
        [name] => Ok((name, false)),
        [name, "force"] => Ok((name, true)),
        _ => Err(Failure::Usage),
    }
}

/// Makes a change and prints the outcome: `volume start: gv0: success`.
fn run(session: &Session, name: &str, change: Change, force: bool) -> Outcome {
    let (verb, element, advice) = match change {
        Change::Create(_) => ("create", "volCreate", ": please start the volume to access data"),
        Change::Start => ("start", "volStart", ""),
        Change::Stop => ("stop", "volStop", ""),
        _ => ("delete", "volDelete", ""),
    };
    // XML output shows the volume's id, which exists only after `create` and before `delete`.
    let id = || session.xml.then(|| session.volume(name).ok()).flatten().map(|volume| volume.id);
    let (id_before, prefix) = (id(), format!("volume {verb}: {name}"));
    session.change(name, change, force).map_err(|why| Failure::failed(&prefix, &why))?;
    session.say(&format!("{prefix}: success{advice}"), || {
        let fields =
            vec![leaf("name", name), leaf("id", id_before.or_else(id).unwrap_or_default())];
        node(element, vec![node("volume", fields)])
    })
}
