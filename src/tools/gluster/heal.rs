//! `volume heal`: starts self-heal, lists pending entries, and resolves split-brain.
//!
//! For `info` and `split-brain` the command is itself a client of the bricks, like `glfsheal` in
//! GlusterFS. It needs only the bricks and the local glusterd, not the self-heal daemon. `info why`
//! is an addition: it also shows which bricks are out of date for each entry.

use std::collections::BTreeMap;

use super::session::{Failure, Outcome, Session, say, warn};
use super::status::by_brick;
use super::xml::{self, leaf, node};
use crate::tools::output::told;
use crate::volume::client::heal_info::{BrickInfo, Resolution, Waiting, heal_info, resolve};
use crate::volume::definition::{Status, Volume};
use crate::volume::glusterd::change::Change;
use crate::volume::glusterd::protocol::About;
use crate::volume::options;
use crate::volume::xattr::Kind;

/// The arguments of `volume heal`.
pub const PATTERN: &str = "<VOLNAME> [enable | disable | full | statistics heal-count [replica \
    <HOSTNAME:BRICKNAME>] | info [summary | split-brain | why] | split-brain {bigger-file <FILE> | \
    latest-mtime <FILE> | source-brick <HOSTNAME:BRICKNAME> [<FILE>]} | granular-entry-heal \
    {enable | disable}]";

/// The forms of `volume heal V info`.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    Entries,
    Summary,
    SplitBrain,
    Why,
}

pub fn heal(session: &Session, words: &[&str]) -> Outcome {
    match words {
        [name] => launch(session, name, false),
        [name, "full"] => launch(session, name, true),
        [name, word @ ("enable" | "disable")] => {
            switch(session, name, "heal", ("cluster.self-heal-daemon", word))
        }
        [name, "granular-entry-heal", word @ ("enable" | "disable")] => {
            let key = "cluster.granular-entry-heal";
            let value = if *word == "enable" { "on" } else { "off" };
            switch(session, name, "granular entry heal", (key, value))?;
            warn(&told("gluster-option-no-effect", &[("keys", key)]));
            Ok(())
        }
        [name, "statistics", "heal-count"] => count(session, name, None),
        [name, "statistics", "heal-count", "replica", brick] => count(session, name, Some(brick)),
        [_, "statistics"] => Err(Failure::unsupported(
            "volume heal <VOLNAME> statistics",
            "gluster-instead-statistics",
        )),
        [name, "info"] => info(session, name, Form::Entries),
        [name, "info", "summary"] => info(session, name, Form::Summary),
        [name, "info", "split-brain"] => info(session, name, Form::SplitBrain),
        [name, "info", "why"] => info(session, name, Form::Why),
        [name, "split-brain", "bigger-file", file] => {
            resolve_split_brain(session, name, &Resolution::Bigger, file)
        }
        [name, "split-brain", "latest-mtime", file] => {
            resolve_split_brain(session, name, &Resolution::Newest, file)
        }
        [name, "split-brain", "source-brick", brick] => resolve_all(session, name, brick),
        [name, "split-brain", "source-brick", brick, file] => {
            resolve_split_brain(session, name, &Resolution::Brick((*brick).into()), file)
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
        Some((_, down)) if full => Err(failed(format!(
            "Commit failed on {}. Please check log file for details.",
            down.host
        ))),
        Some(_) => Err(failed(
            "Glusterd Syncop Mgmt brick op 'Heal' failed. Please check \
             glustershd log file for details."
                .into(),
        )),
    }
}

fn switch(session: &Session, name: &str, feature: &str, (key, value): (&str, &str)) -> Outcome {
    let verb = if options::boolean(value) == Some(true) { "Enable" } else { "Disable" };
    let what = format!("{verb} {feature} on volume {name} has been");
    match session.change(name, Change::Set(key.into(), value.into()), false) {
        Ok(_) => session.say(&format!("{what} successful "), || node("volHeal", vec![])),
        Err(reason) => Err(Failure::Text(format!("{what} unsuccessful:\n{reason}"))),
    }
}

/// Counts the pending entries on every brick, or on those in the replica set of `member`.
fn count(session: &Session, name: &str, member: Option<&str>) -> Outcome {
    let scope = if member.is_some() { "per replica " } else { "" };
    let what = format!("Gathering count of entries to be healed {scope}on volume {name} has been");
    let failed = |reason: String| Failure::Text(format!("{what} unsuccessful:\n{reason}"));
    let (volume, reports) = session.query(name, About::HealCount).map_err(failed)?;
    let set_of = |member: &str| {
        let set = volume.sets().position(|set| set.iter().any(|brick| brick.name() == member));
        set.ok_or_else(|| failed(format!("No brick {member} in volume {name}")))
    };
    let only = member.map(set_of).transpose()?;
    let (mut text, mut elements) = (format!("{what} successful "), vec![]);
    for report in by_brick(&reports) {
        let Some(brick) = volume.bricks.get(report.index).map(|b| b.name()) else { continue };
        if only.is_some_and(|set| set != report.index / volume.replica) {
            continue;
        }
        text += &format!("\n\nBrick {brick}\n");
        text += &match report.waiting {
            Some(n) => format!("Number of entries: {n}"),
            None => "Status: Brick is not connected\nNo gathered input for this brick".into(),
        };
        let count = report.waiting.map_or("-".into(), |n| n.to_string());
        elements.push(node("brick", vec![leaf("name", brick), leaf("numberOfEntries", count)]));
    }
    session.say(&text, || node("healInfo", vec![node("bricks", elements)]))
}

/// Returns the volume if it is replicated and started.
fn healed_volume(session: &Session, name: &str) -> Result<Volume, Failure> {
    let volume = session.volume(name).map_err(|why| refuse(session, &why, 254))?;
    if !volume.is_replicated() {
        let why = format!(
            "This command is supported for only volumes of replicate/disperse type. Volume \
             {name} is not of type replicate/disperse"
        );
        return Err(refuse(session, &why, 234));
    }
    if volume.status == Status::Started { Ok(volume) } else { Err(no_volfile(session, name)) }
}

/// Prints an error to standard output, as GlusterFS does for these commands.
fn refuse(session: &Session, why: &str, code: u8) -> Failure {
    crate::tools::output::say(&match session.xml {
        true => xml::refused_first(node("healInfo", vec![node("bricks", vec![])]), why),
        false => format!("{why}\nVolume heal failed.\n"),
    });
    Failure::Printed(code)
}

fn no_volfile(session: &Session, name: &str) -> Failure {
    refuse(session, &format!("{name}: Not able to fetch volfile from glusterd"), 251)
}

/// Returns the pending entries of each brick.
fn waiting(session: &Session, volume: &Volume) -> Result<Vec<BrickInfo>, Failure> {
    let name = &volume.name;
    let bricks = heal_info(volume, &session.source(), &session.place.name);
    let bricks = bricks.map_err(|e| refuse(session, &format!("{name}: {e}"), 1))?;
    if bricks.iter().all(|b| b.entries.is_none()) {
        Err(no_volfile(session, name))
    } else {
        Ok(bricks)
    }
}

/// Runs `volume heal V info …`. `form` selects the entries and the totals to show.
fn info(session: &Session, name: &str, form: Form) -> Outcome {
    let volume = healed_volume(session, name)?;
    let (mut text, mut elements) = (String::new(), vec![]);
    for (definition, brick) in volume.bricks.iter().zip(waiting(session, &volume)?) {
        let is_up = brick.entries.is_some();
        let mut entries = brick.entries.unwrap_or_default();
        entries.retain(|entry| form != Form::SplitBrain || entry.split_brain);
        entries.sort_by_key(Waiting::name);
        text += &format!("Brick {}\n", brick.name);
        let mut fields = vec![leaf("name", &brick.name)];
        for entry in entries.iter().filter(|_| form != Form::Summary) {
            text += &entry_text(entry, form);
            fields.push(leaf("file", entry.name()).with("gfid", entry.gfid));
        }
        let status = if is_up { "Connected" } else { "Transport endpoint is not connected" };
        text += &format!("Status: {status}\n");
        fields.push(leaf("status", status));
        for (label, tag, count) in totals(&entries, form) {
            let count = if is_up { count.to_string() } else { "-".into() };
            text += &format!("{label}: {count}\n");
            fields.push(leaf(tag, count));
        }
        text.push('\n');
        elements.push(node("brick", fields).with("hostUuid", definition.peer));
    }
    if session.xml {
        text = xml::result_first(node("healInfo", vec![node("bricks", elements)]));
    }
    crate::tools::output::say(&text);
    Ok(())
}

fn entry_text(entry: &Waiting, form: Form) -> String {
    let remark = match form {
        Form::SplitBrain => "",
        _ if entry.split_brain => " - Is in split-brain",
        _ if entry.healing => " - Possibly undergoing heal",
        _ => " ",
    };
    let reasons = if form == Form::Why { reasons(entry) } else { String::new() };
    format!("{}{remark}\n{reasons}", entry.name())
}

/// Returns one line for each out-of-date brick: `server3:/data/gv0 missed: data, metadata`.
fn reasons(entry: &Waiting) -> String {
    let mut missed: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (brick, kind) in &entry.accused {
        missed.entry(brick).or_default().push(match kind {
            Kind::Data => "data",
            Kind::Metadata => "metadata",
            Kind::Entry => "entries",
        });
    }
    if missed.is_empty() {
        return format!("    {}\n", told("gluster-heal-dirty", &[]));
    }
    let line = |(brick, kinds): (&str, Vec<&str>)| {
        let text = told("gluster-heal-missed", &[("brick", brick), ("kinds", &kinds.join(", "))]);
        format!("    {text}\n")
    };
    missed.into_iter().map(line).collect()
}

/// Returns the totals below a brick's entries, each with its label and its XML tag.
fn totals(all: &[Waiting], form: Form) -> Vec<(&'static str, &'static str, usize)> {
    let count = |which: fn(&&Waiting) -> bool| all.iter().filter(which).count();
    let pending = count(|e| !e.split_brain && !e.healing);
    let (split, healing) = (count(|e| e.split_brain), count(|e| e.healing));
    match form {
        Form::Entries | Form::Why => vec![("Number of entries", "numberOfEntries", all.len())],
        Form::SplitBrain => vec![("Number of entries in split-brain", "numberOfEntries", split)],
        Form::Summary => vec![
            ("Total Number of entries", "totalNumberOfEntries", all.len()),
            ("Number of entries in heal pending", "numberOfEntriesInHealPending", pending),
            ("Number of entries in split-brain", "numberOfEntriesInSplitBrain", split),
            ("Number of entries possibly healing", "numberOfEntriesPossiblyHealing", healing),
        ],
    }
}

/// Resolves the split-brain of one file.
fn resolve_split_brain(session: &Session, name: &str, how: &Resolution, file: &str) -> Outcome {
    if !file.starts_with('/') && !file.starts_with("gfid:") {
        let why = "<FILE> must be absolute path w.r.t. the volume, starting with '/'";
        return Err(refuse(session, why, 1));
    }
    let volume = healed_volume(session, name)?;
    match resolve(&volume, &session.source(), &session.place.name, file, how) {
        Ok(text) => say(&text),
        Err(why) => {
            Err(refuse(session, &why, if why.starts_with("Lookup failed") { 22 } else { 1 }))
        }
    }
}

/// Resolves every file that is in split-brain in favour of one brick.
fn resolve_all(session: &Session, name: &str, brick: &str) -> Outcome {
    let volume = healed_volume(session, name)?;
    let bricks = waiting(session, &volume)?;
    let Some(chosen) = bricks.into_iter().find(|b| b.name == brick) else {
        return Err(refuse(
            session,
            &format!("\"{brick}\"- No such brick available in the volume."),
            1,
        ));
    };
    let entries = chosen
        .entries
        .ok_or_else(|| refuse(session, "Status: Transport endpoint is not connected", 1))?;
    let mut healed = 0;
    for entry in entries.iter().filter(|e| e.split_brain) {
        let how = Resolution::Brick(brick.into());
        match resolve(&volume, &session.source(), &session.place.name, &entry.name(), &how) {
            Ok(_) => {
                healed += 1;
                println!("Healed gfid:{}.", entry.gfid);
            }
            Err(why) => say(&why)?,
        }
    }
    say(&format!("Status: Connected\nNumber of healed entries: {healed}\n"))
}
