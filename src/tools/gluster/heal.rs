//! `volume heal`: begins healing, switches it on and off, tells what waits for it, and resolves split-brain as a person chooses.
//!
//! For `info` and `split-brain` a client of its own asks the bricks, as the real tool's `glfsheal` does: the answer needs the bricks and
//! this server's manager alone.

use super::session::{Failure, Outcome, Session, say};
use super::status::by_brick;
use crate::volume::client::heal_info::{BrickInfo, Resolution, Waiting, heal_info, resolve};
use crate::volume::client::volfile_server::Source;
use crate::volume::definition::{Status, Volume};
use crate::volume::glusterd::change::Change;
use crate::volume::glusterd::protocol::About;

/// What follows `volume heal`.
pub const PATTERN: &str = "<VOLNAME> [enable | disable | full | statistics heal-count | info [summary | split-brain] | split-brain {bigger-file <FILE> | latest-mtime <FILE> | source-brick <HOSTNAME:BRICKNAME> [<FILE>]}]";

/// `volume heal`.
pub fn heal(session: &Session, words: &[&str]) -> Outcome {
    match words {
        [name] => launch(session, name, false),
        [name, "full"] => launch(session, name, true),
        [name, "enable"] => switch(session, name, "Enable"),
        [name, "disable"] => switch(session, name, "Disable"),
        [name, "statistics", "heal-count"] => count(session, name),
        [name, "info"] => info(session, name, entries),
        [name, "info", "summary"] => info(session, name, summary),
        [name, "info", "split-brain"] => info(session, name, in_split_brain),
        [name, "split-brain", "bigger-file", file] => {
            settle(session, name, &Resolution::Bigger, file)
        }
        [name, "split-brain", "latest-mtime", file] => {
            settle(session, name, &Resolution::Newest, file)
        }
        [name, "split-brain", "source-brick", brick] => settle_all(session, name, brick),
        [name, "split-brain", "source-brick", brick, file] => {
            settle(session, name, &Resolution::Brick((*brick).into()), file)
        }
        _ => Err(Failure::Usage),
    }
}

fn launch(session: &Session, name: &str, full: bool) -> Outcome {
    let kind = if full { "full" } else { "index" };
    let what =
        format!("Launching heal operation to perform {kind} self heal on volume {name} has been");
    let failed = |reason: String| Failure::Text(format!("{what} unsuccessful:\n{reason}"));
    let (volume, reports) = session.query(name, About::Heal { full }).map_err(failed)?;
    let runs =
        |index: usize| by_brick(&reports).iter().any(|b| b.index == index && b.pid.is_some());
    match volume.bricks.iter().enumerate().find(|(index, _)| !runs(*index)) {
        None => say(&format!("{what} successful \nUse heal info commands to check status.")),
        Some((_, down)) if full => {
            Err(failed(format!("Commit failed on {}. Please check log file for details.", down.host)))
        }
        Some(_) => Err(failed(
            "Glusterd Syncop Mgmt brick op 'Heal' failed. Please check glustershd log file for details.".into(),
        )),
    }
}

fn switch(session: &Session, name: &str, verb: &str) -> Outcome {
    let what = format!("{verb} heal on volume {name} has been");
    let change = Change::Set("cluster.self-heal-daemon".into(), verb.to_lowercase());
    match session.change(name, change, false) {
        Ok(_) => say(&format!("{what} successful ")),
        Err(reason) => Err(Failure::Text(format!("{what} unsuccessful:\n{reason}"))),
    }
}

/// Counts what waits on each brick.
fn count(session: &Session, name: &str) -> Outcome {
    let what = format!("Gathering count of entries to be healed on volume {name} has been");
    let failed = |reason: String| Failure::Text(format!("{what} unsuccessful:\n{reason}"));
    let (volume, reports) = session.query(name, About::HealCount).map_err(failed)?;
    let mut text = format!("{what} successful ");
    for report in by_brick(&reports) {
        let Some(brick) = volume.bricks.get(report.index).map(|b| b.name()) else { continue };
        text += &match report.waiting {
            Some(n) => format!("\n\nBrick {brick}\nNumber of entries: {n}"),
            None => format!(
                "\n\nBrick {brick}\nStatus: Brick is not connected\nNo gathered input for this brick"
            ),
        };
    }
    say(&text)
}

/// The volume, if it is one that is healed and runs.
fn healed_volume(session: &Session, name: &str) -> Result<Volume, Failure> {
    let volume = session.volumes(Some(name)).map_err(|why| refuse(&why, 254))?.swap_remove(0);
    if !volume.is_replicated() {
        let why = format!(
            "This command is supported for only volumes of replicate/disperse type. Volume {name} is not of type replicate/disperse"
        );
        return Err(refuse(&why, 234));
    }
    if volume.status == Status::Started { Ok(volume) } else { Err(no_volfile(name)) }
}

/// These refusals go to standard output, as the real tool's do.
fn refuse(why: &str, code: u8) -> Failure {
    println!("{why}\nVolume heal failed.");
    Failure::Said(code)
}

fn no_volfile(name: &str) -> Failure {
    refuse(&format!("{name}: Not able to fetch volfile from glusterd"), 251)
}

fn source(session: &Session) -> Source {
    Source::Managers(vec![session.place.name.clone()])
}

/// What waits, brick by brick.
fn waiting(session: &Session, volume: &Volume) -> Result<Vec<BrickInfo>, Failure> {
    let name = &volume.name;
    let bricks = heal_info(volume, &source(session), &session.place.name);
    let bricks = bricks.map_err(|e| refuse(&format!("{name}: {e}"), 1))?;
    if bricks.iter().all(|b| b.entries.is_none()) { Err(no_volfile(name)) } else { Ok(bricks) }
}

/// `volume heal V info …`: `form` gives the lines of the entries, and the figures with their labels.
fn info(session: &Session, name: &str, form: fn(&[Waiting]) -> (Vec<String>, Figures)) -> Outcome {
    let mut text = String::new();
    for brick in waiting(session, &healed_volume(session, name)?)? {
        let (mut lines, figures) = form(brick.entries.as_deref().unwrap_or_default());
        lines.sort();
        let is_up = brick.entries.is_some();
        let status = if is_up { "Connected" } else { "Transport endpoint is not connected" };
        text += &format!("Brick {}\n{}Status: {status}\n", brick.name, lines.concat());
        for (label, count) in figures {
            text += &format!("{label}: {}\n", if is_up { count.to_string() } else { "-".into() });
        }
        text.push('\n');
    }
    crate::tools::output::say(&text);
    Ok(())
}

type Figures = Vec<(&'static str, usize)>;

fn entries(all: &[Waiting]) -> (Vec<String>, Figures) {
    let line = |entry: &Waiting| match entry.name() {
        name if entry.split_brain => format!("{name} - Is in split-brain\n"),
        name if entry.healing => format!("{name} - Possibly undergoing heal\n"),
        name => format!("{name} \n"),
    };
    (all.iter().map(line).collect(), vec![("Number of entries", all.len())])
}

fn in_split_brain(all: &[Waiting]) -> (Vec<String>, Figures) {
    let lines: Vec<String> =
        all.iter().filter(|e| e.split_brain).map(|e| e.name() + "\n").collect();
    let count = lines.len();
    (lines, vec![("Number of entries in split-brain", count)])
}

fn summary(all: &[Waiting]) -> (Vec<String>, Figures) {
    let count = |which: fn(&&Waiting) -> bool| all.iter().filter(which).count();
    let figures = vec![
        ("Total Number of entries", all.len()),
        ("Number of entries in heal pending", count(|e| !e.split_brain && !e.healing)),
        ("Number of entries in split-brain", count(|e| e.split_brain)),
        ("Number of entries possibly healing", count(|e| e.healing)),
    ];
    (vec![], figures)
}

/// `volume heal V split-brain … FILE`.
fn settle(session: &Session, name: &str, how: &Resolution, file: &str) -> Outcome {
    if !file.starts_with('/') {
        return Err(Failure::Text(
            "<FILE> must be absolute path w.r.t. the volume, starting with '/'".into(),
        ));
    }
    let volume = healed_volume(session, name)?;
    match resolve(&volume, &source(session), &session.place.name, file, how) {
        Ok(said) => say(&said),
        Err(why) => Err(refuse(&why, if why.starts_with("Lookup failed") { 22 } else { 1 })),
    }
}

/// `volume heal V split-brain source-brick BRICK`: every file that is in split-brain, as this brick has it.
fn settle_all(session: &Session, name: &str, brick: &str) -> Outcome {
    let volume = healed_volume(session, name)?;
    let bricks = waiting(session, &volume)?;
    let Some(chosen) = bricks.into_iter().find(|b| b.name == brick) else {
        return Err(refuse(&format!("\"{brick}\"- No such brick available in the volume."), 1));
    };
    let entries =
        chosen.entries.ok_or_else(|| refuse("Status: Transport endpoint is not connected", 1))?;
    let mut healed = 0;
    for entry in entries.iter().filter(|e| e.split_brain) {
        let how = Resolution::Brick(brick.into());
        match resolve(&volume, &source(session), &session.place.name, &entry.name(), &how) {
            Ok(_) => {
                healed += 1;
                println!("Healed gfid:{}.", entry.gfid);
            }
            Err(why) => println!("{why}"),
        }
    }
    say(&format!("Status: Connected\nNumber of healed entries: {healed}"))
}
