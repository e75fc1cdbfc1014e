//! `volume create`, `start`, `stop`, `delete`, `set`, `add-brick`.

use uuid::Uuid;

use super::session::{Failure, Outcome, Session, say};
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::glusterd::change::Change;
use crate::volume::options::OPTIONS;

const REPLICA_2: &str = "Replica 2 volumes are prone to split-brain. Use Arbiter or Replica 3 to avoid this. See: http://docs.gluster.org/en/latest/Administrator-Guide/Split-brain-and-ways-to-deal-with-it/.\nDo you still want to continue?\n";
const STOP_QUESTION: &str =
    "Stopping volume will make its data inaccessible. Do you want to continue?";
const DELETE_QUESTION: &str =
    "Deleting volume will erase all information about the volume. Do you want to continue?";

/// `[replica N] [transport tcp] BRICK… [force]` → copies of each file, bricks, whether it is forced.
fn new_bricks(mut words: &[&str]) -> Result<(Option<usize>, Vec<Brick>, bool), Failure> {
    let wrong = |why: String| {
        eprintln!("{why}");
        Failure::Usage
    };
    let mut replica = None;
    loop {
        words = match words {
            ["replica", n, rest @ ..] => {
                replica = n.parse().ok().filter(|n| *n > 1);
                if replica.is_none() {
                    return Err(wrong("replica count should be greater than 1".into()));
                }
                rest
            }
            ["transport", "tcp", rest @ ..] => rest,
            [
                word @ ("arbiter" | "thin-arbiter" | "disperse" | "disperse-data" | "redundancy"
                | "transport"),
                ..,
            ] => {
                let said = format!(
                    "terrarium has no `{word}` here, but `replica <COUNT>` and `transport tcp`"
                );
                return Err(Failure::Text(said));
            }
            _ => break,
        };
    }
    let (words, force) = match words {
        [words @ .., "force"] => (words, true),
        words => (words, false),
    };
    let mut bricks: Vec<Brick> = vec![];
    for word in words {
        let new = brick(word).map_err(wrong)?;
        if bricks.iter().any(|b| b.name() == new.name()) {
            return Err(wrong(format!("Found duplicate exports {}", new.name())));
        }
        bricks.push(new);
    }
    if bricks.is_empty() { Err(Failure::Usage) } else { Ok((replica, bricks, force)) }
}

/// `HOST:/PATH`; doubled and trailing slashes go.
fn brick(word: &str) -> Result<Brick, String> {
    let parts = word.rsplit_once(":/").filter(|(host, _)| !host.is_empty());
    let (host, path) = parts
        .ok_or_else(|| format!("Wrong brick type: {word}, use <HOSTNAME>:<export-dir-abs-path>"))?;
    if ["localhost", "127.0.0.1", "::1"].contains(&host) {
        return Err("Please provide a valid hostname/ip other than localhost, 127.0.0.1 or loopback address (0.0.0.0 to 0.255.255.255).".into());
    }
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
    Ok(Brick {
        host: host.into(),
        path: format!("/{}", parts.join("/")),
        peer: Uuid::nil(),
        ..Brick::default()
    })
}

fn check_name(name: &str) -> Result<(), &'static str> {
    let fine = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    match name {
        "all" => Err("\"all\" cannot be the name of a volume."),
        name if name.chars().all(fine) => Ok(()),
        _ => Err("Volume names can onlycontain alphanumeric, '-' and '_' characters."),
    }
}

/// `volume create`.
pub fn create(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().ok_or(Failure::Usage)?;
    if let Err(why) = check_name(name) {
        eprintln!("{why}");
        return Err(Failure::Usage);
    }
    let (replica, bricks, force) = new_bricks(rest)?;
    if replica == Some(2) && !session.confirm(REPLICA_2) {
        return Err(Failure::Usage);
    }
    let volume = Volume {
        name: (*name).into(),
        id: Uuid::nil(),
        status: Status::Created,
        replica: replica.unwrap_or(1),
        arbiter: 0,
        bricks,
        options: vec![],
        version: 1,
        commit_hash: 1,
    };
    let more = ": please start the volume to access data";
    carry_out(session, "create", name, (Change::Create(Box::new(volume)), force), more)
}

/// Changes a volume and says how that went: `volume start: gv0: success`.
fn carry_out(
    session: &Session,
    verb: &str,
    name: &str,
    (change, force): (Change, bool),
    more: &str,
) -> Outcome {
    let command = format!("volume {verb}: {name}");
    match session.change(name, change, force) {
        Ok(_) => say(&format!("{command}: success{more}")),
        Err(reason) => Err(Failure::failed(&command, &reason)),
    }
}

/// `volume start V [force]`.
pub fn start(session: &Session, words: &[&str]) -> Outcome {
    let (name, force) = name_and_force(words)?;
    carry_out(session, "start", name, (Change::Start, force), "")
}

/// `volume stop V [force]`.
pub fn stop(session: &Session, words: &[&str]) -> Outcome {
    let (name, force) = name_and_force(words)?;
    if !session.confirm(STOP_QUESTION) {
        return Ok(());
    }
    carry_out(session, "stop", name, (Change::Stop, force), "")
}

pub fn name_and_force<'a>(words: &[&'a str]) -> Result<(&'a str, bool), Failure> {
    match words {
        [name] => Ok((name, false)),
        [name, "force"] => Ok((name, true)),
        _ => Err(Failure::Usage),
    }
}

/// `volume delete V`.
pub fn delete(session: &Session, words: &[&str]) -> Outcome {
    let [name] = words else { return Err(Failure::Usage) };
    if !session.confirm(DELETE_QUESTION) {
        return Ok(());
    }
    carry_out(session, "delete", name, (Change::Delete, false), "")
}

/// `volume add-brick`.
pub fn add_brick(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().ok_or(Failure::Usage)?;
    let (replica, bricks, force) = new_bricks(rest)?;
    if replica.is_some() {
        return Err(Failure::Text(
            "gluster can change the number of copies, terrarium cannot".into(),
        ));
    }
    match session.change(name, Change::AddBrick(bricks), force) {
        Ok(_) => say("volume add-brick: success"),
        Err(reason) => Err(Failure::failed("volume add-brick", &reason)),
    }
}

/// `volume set`.
pub fn set(session: &Session, words: &[&str]) -> Outcome {
    match words {
        ["help"] => {
            OPTIONS.iter().for_each(|option| {
                println!("Option: {}\nDefault Value: {}\n", option.key, option.default)
            });
            Ok(())
        }
        [name, key, value] => {
            match session.change(name, Change::Set((*key).into(), (*value).into()), false) {
                Ok(_) => say("volume set: success"),
                Err(reason) => Err(Failure::failed("volume set", &reason)),
            }
        }
        _ => Err(Failure::Usage),
    }
}
