//! `volume bitrot`: the scrub that finds corrupt copies. The output is that of GlusterFS 10.3, but
//! the scrub compares the copies of each file instead of checking signatures.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::session::{Failure, Outcome, Session, warn};
use super::xml::node;
use crate::tools::output::told;
use crate::volume::client::heal_info::heal_info;
use crate::volume::definition::Volume;
use crate::volume::glusterd::change::Change;
use crate::volume::glusterd::log::format_time;
use crate::volume::glusterd::protocol::{About, Report, Scrub};
use crate::volume::options;

const THROTTLES: [&str; 3] = ["lazy", "normal", "aggressive"];
const FREQUENCIES: [&str; 5] = ["hourly", "daily", "weekly", "biweekly", "monthly"];

pub fn bitrot(session: &Session, words: &[&str]) -> Outcome {
    match words {
        [name, "enable"] => {
            let text = format!("success bitrot enabled for volume {name}");
            change(session, name, &[("features.bitrot", "on"), ("features.scrub", "Active")], &text)
        }
        [name, "disable"] => {
            change(session, name, &[], &format!("success bitrot disabled for volume {name}"))
        }
        [name, "scrub-throttle", word] if THROTTLES.contains(word) => {
            let text = format!("scrub-throttle is set to {word} successfully for volume {name}");
            warn(&told("gluster-option-no-effect", &[("keys", "features.scrub-throttle")]));
            change(session, name, &[("features.scrub-throttle", word)], &text)
        }
        [name, "scrub-frequency", word] if FREQUENCIES.contains(word) => {
            let text = format!("scrub-frequency is set to {word} successfully for volume {name}");
            change(session, name, &[("features.scrub-freq", word)], &text)
        }
        [name, "scrub", "pause"] => change(
            session,
            name,
            &[("features.scrub", "pause")],
            &format!("scrubber paused for volume {name}"),
        ),
        [name, "scrub", "resume"] => change(
            session,
            name,
            &[("features.scrub", "Active")],
            &format!("scrubber resumed for volume {name}"),
        ),
        [name, "scrub", "ondemand"] => {
            session.query(name, About::Scrub { start: true }).map_err(refused)?;
            session
                .say(&format!("volume bitrot: scrubber started ondemand for volume {name}"), || {
                    node("volBitrot", vec![])
                })
        }
        [name, "scrub", "status"] => status(session, name),
        [_, word @ ("signing-time" | "signer-threads"), _] => {
            Err(Failure::unsupported(word, "gluster-instead-signing"))
        }
        [_, "scrub-throttle", _] => wrong("Invalid scrub-throttle option for bitrot"),
        [_, "scrub-frequency", _] => wrong("Invalid frequency option for bitrot"),
        [_, "scrub", _] => wrong("Invalid scrub option for bitrot"),
        _ => Err(Failure::Usage),
    }
}

fn wrong(line: &str) -> Outcome {
    Err(Failure::misused(line))
}

fn refused(reason: String) -> Failure {
    Failure::Text(format!("Bitrot command failed : {reason}"))
}

fn change(session: &Session, name: &str, set: &[(&str, &str)], text: &str) -> Outcome {
    let options = set.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
    session.change(name, Change::Bitrot(options), false).map_err(refused)?;
    session.say(&format!("volume bitrot: {text}"), || node("volBitrot", vec![]))
}

fn status(session: &Session, name: &str) -> Outcome {
    let (volume, mut reports) =
        session.query(name, About::Scrub { start: false }).map_err(refused)?;
    if session.xml {
        return Err(Failure::unsupported("scrub status --xml", "gluster-instead-no-xml"));
    }
    drop_healed_copies(session, &volume, &mut reports);
    crate::tools::output::say(&status_text(&volume, &reports));
    Ok(())
}

/// Updates the reports by removing the corrupt copies that self-heal has repaired since the scrub.
/// If a brick is down, repairs cannot be confirmed, so all copies stay in the reports.
fn drop_healed_copies(session: &Session, volume: &Volume, reports: &mut [Report]) {
    if reports.iter().all(|report| report.scrub.corrupt.is_empty()) {
        return;
    }
    let Ok(bricks) = heal_info(volume, &session.source(), &session.place.name) else { return };
    let lists: Option<Vec<_>> = bricks.into_iter().map(|brick| brick.entries).collect();
    let Some(lists) = lists else { return };
    let pending: BTreeSet<String> =
        lists.iter().flatten().map(|entry| entry.gfid.to_string()).collect();
    for report in reports {
        report.scrub.corrupt.retain(|(gfid, ..)| pending.contains(gfid));
    }
}

/// Formats the results of all servers.
fn status_text(volume: &Volume, reports: &[Report]) -> String {
    let busy = reports.iter().any(|r| r.scrub.running);
    let state = match volume.option("features.scrub") {
        Some("pause") => "Paused",
        _ if busy => "Active (In Progress)",
        _ => "Active (Idle)",
    };
    let mut out = format!("\nVolume name : {}\n\nState of scrub: {state}\n\n", volume.name);
    let _ = writeln!(out, "Scrub impact: {}\n", options::value(volume, "features.scrub-throttle"));
    let _ = writeln!(out, "Scrub frequency: {}\n", options::value(volume, "features.scrub-freq"));
    out.push_str("Bitrot error log location: /var/log/glusterfs/glusterd.log\n\n");
    out.push_str("Scrubber error log location: /var/log/glusterfs/glusterd.log\n\n");
    for report in reports.iter().filter(|r| !r.bricks.is_empty()) {
        out.push_str(&server_text(report));
    }
    out + "=========================================================\n\n"
}

fn server_text(report: &Report) -> String {
    let Scrub { files, skipped, finished, seconds, corrupt, .. } = &report.scrub;
    let last = match finished {
        0 => "Scrubber pending to complete.".to_owned(),
        at => format_time(*at, 0).replace(".000000", ""),
    };
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3600 % 24, seconds / 60 % 60);
    let mut out = format!(
        "\n=========================================================\n\nNode: {}\n\n\
         Number of Scrubbed files: {files}\n\n\
         Number of Skipped files: {skipped}\n\nLast completed scrub time: {last}\n\n\
         Duration of last scrub (D:M:H:M:S): {days}:{hours}:{minutes}:{}\n\n\
         Error count: {}\n\n",
        report.host,
        seconds % 60,
        corrupt.len()
    );
    if !corrupt.is_empty() {
        out.push_str("Corrupted object's [GFID]:\n\n");
        for (gfid, brick, path) in corrupt {
            let _ = writeln!(out, "{gfid} ==> BRICK: {brick}\n path: {path}\n");
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_corrupt_copy_is_listed_with_its_gfid_brick_and_path() {
        let corrupt =
            vec![("1607253e-9bb2-4f1d-8ce6-399e5e8af015".into(), "/srv/b/1".into(), "/f".into())];
        let scrub = Scrub {
            files: 2,
            skipped: 1,
            finished: 1_795_465_018,
            seconds: 1,
            corrupt,
            ..Default::default()
        };
        let report = Report { host: "localhost".into(), scrub, ..Report::default() };
        let expected = "\n=========================================================\n\n\
            Node: localhost\n\nNumber of Scrubbed files: 2\n\nNumber of Skipped files: 1\n\n\
            Last completed scrub time: 2026-11-23 20:16:58 +0000\n\n\
            Duration of last scrub (D:M:H:M:S): 0:0:0:1\n\n\
            Error count: 1\n\nCorrupted object's [GFID]:\n\n\
            1607253e-9bb2-4f1d-8ce6-399e5e8af015 ==> BRICK: /srv/b/1\n path: /f\n\n";
        assert_eq!(server_text(&report), expected);
    }
}
