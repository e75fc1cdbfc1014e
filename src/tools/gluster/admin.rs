//! `volume statedump`, `volume log`, `volume sync`, `volume clear-locks` and `system::`.

use super::session::{Failure, Outcome, Session, say};
use super::xml::leaf;
use crate::volume::glusterd::hosts::server_name;
use crate::volume::glusterd::protocol::{About, CliPeers};
use crate::volume::glusterd::volfile;
use crate::volume::rpc::admin::{Query, Report};

/// The sections to which GlusterFS can limit a statedump. Terrarium always dumps everything.
const SECTIONS: [&str; 8] = ["all", "mem", "iobuf", "callpool", "priv", "fd", "inode", "history"];
const SYNC_QUESTION: &str = "Sync volume may make data inaccessible while the sync is in \
    progress. Do you want to continue?";
const SYSTEM_HELP: &str = "\
system:: getspec <VOLNAME> - fetch the volume file for the volume <VOLNAME>
system:: getwd - query glusterd work directory
system:: help - display help for system commands
system:: uuid get - get uuid of glusterd";

pub fn statedump(session: &Session, words: &[&str]) -> Outcome {
    let (name, sections) = words.split_first().ok_or(Failure::Usage)?;
    if let [process @ ("client" | "nfs" | "quotad"), ..] = sections {
        let feature = format!("volume statedump <VOLNAME> {process}");
        return Err(Failure::unsupported(&feature, "gluster-instead-statedump"));
    }
    if sections.iter().any(|section| !SECTIONS.contains(section)) {
        return Err(Failure::misused("Error parsing options"));
    }
    let failed = |why: String| Failure::failed("volume statedump", &why);
    let volume = session.volume(name).map_err(failed)?;
    let replies = session.query_bricks(&volume, &Query::Statedump)?;
    let text = |(_, reply)| if let Ok(Report::Text(text)) = reply { Some(text) } else { None };
    let texts = replies.into_iter().map(text).collect();
    session.query(name, About::Statedump { texts }).map_err(failed)?;
    session.say("volume statedump: success", || leaf("volStatedump", ""))
}

pub fn log(session: &Session, words: &[&str]) -> Outcome {
    let (name, brick) = match words {
        [name, "rotate"] => (name, None),
        [name, "rotate", brick] => (name, Some((*brick).to_owned())),
        _ => return Err(Failure::Usage),
    };
    let rotated = session.query(name, About::RotateLog { brick });
    rotated.map_err(|why| Failure::failed("volume log-rotate", &why))?;
    session.say("volume log-rotate: success", || leaf("volLogRotate", ""))
}

/// Runs `volume sync`. Peers exchange their volume definitions whenever they connect, so this only
/// checks that the peers are connected.
pub fn sync(session: &Session, words: &[&str]) -> Outcome {
    let (host, volume) = match words {
        [host] | [host, "all"] => (host, None),
        [host, volume] => (host, Some(*volume)),
        _ => return Err(Failure::Usage),
    };
    if !session.confirm(SYNC_QUESTION) {
        return Ok(());
    }
    let failed = |why: String| Failure::failed("volume sync", &why);
    if session.place.is_here(host) {
        return Err(failed("sync from localhost not allowed".into()));
    }
    let (_, peers) = session.ask(&CliPeers {}).map_err(failed)?;
    match peers.iter().find(|(peer, _)| peer.is_named(&server_name(host))) {
        None => Err(failed(format!("{host}, is not a friend"))),
        Some((_, false)) => Err(failed(format!("{host}, is not connected at the moment"))),
        Some((_, true)) => {
            session.volumes(volume).map_err(failed)?;
            session.say("volume sync: success", || leaf("volSync", ""))
        }
    }
}

pub fn clear_locks(session: &Session, words: &[&str]) -> Outcome {
    let [name, path, "kind", kind, class, range @ ..] = words else { return Err(Failure::Usage) };
    let path = (*path).to_owned();
    let query = match (*kind, *class, range) {
        ("granted" | "all", "posix", []) => Query::ClearLocks { path },
        ("granted" | "all", "posix", [range]) => {
            let (start, length) = parse_range(range).ok_or_else(|| {
                Failure::misused(crate::tools::output::told(
                    "gluster-bad-range",
                    &[("range", range)],
                ))
            })?;
            Query::ClearRange { path, start, length }
        }
        ("blocked" | "granted" | "all", "inode" | "entry" | "posix", _) => {
            let feature = format!("clear-locks … {}", words[2..].join(" "));
            return Err(Failure::unsupported(&feature, "gluster-instead-clear-locks"));
        }
        _ => return Err(Failure::misused("Error parsing options")),
    };
    let failed = |why: String| Failure::Text(format!("Volume clear-locks unsuccessful\n{why}"));
    let volume = session.volume(name).map_err(failed)?;
    let (mut lines, mut error) = (String::new(), "");
    for (brick, reply) in session.query_bricks(&volume, &query)? {
        match reply {
            Ok(Report::Cleared(count)) if count > 0 => {
                lines +=
                    &format!("\n{}/: posix blocked locks=0 granted locks={count}", brick.name());
            }
            Ok(_) => lines += "\nNo locks cleared.",
            Err(why) => error = why,
        }
    }
    if lines.is_empty() {
        return Err(failed(format!("clear-locks getxattr command failed. Reason: {error}")));
    }
    session.say(&format!("Volume clear-locks successful{lines}"), || leaf("volClearLocks", ""))
}

/// Parses the range `0,START-LENGTH`. The 0 says that START counts from the start of the file.
fn parse_range(text: &str) -> Option<(u64, u64)> {
    let (start, length) = text.strip_prefix("0,")?.split_once('-')?;
    Some((start.parse().ok()?, length.parse().ok()?))
}

pub fn system(session: &Session, words: &[&str]) -> Outcome {
    match words {
        ["getwd"] => say(&session.place.state.display().to_string()),
        ["uuid", "get"] => {
            let (own, _) = session.ask(&CliPeers {}).map_err(Failure::Text)?;
            session.say(&format!("UUID: {own}"), || leaf("uuid", own))
        }
        ["getspec", name] => {
            let volume = session.volume(name).map_err(Failure::Text)?;
            crate::tools::output::say(&volfile::text(&volfile::mount(&volume, true)));
            Ok(())
        }
        ["help"] => say(SYSTEM_HELP),
        [] | ["getspec", ..] => Err(Failure::Usage),
        _ => {
            let feature = format!("system:: {}", words.join(" "));
            Err(Failure::unsupported(&feature, "gluster-instead-system"))
        }
    }
}
