//! `volume info` and `volume list`.

use super::session::{Failure, Outcome, Session, warn};
use super::xml::{Node, leaf, node};
use crate::volume::definition::Volume;

pub fn info(session: &Session, words: &[&str]) -> Outcome {
    let name = match words {
        [] | ["all"] => None,
        [name] => Some(*name),
        _ => return Err(Failure::Usage),
    };
    let volumes = session.volumes(name).map_err(Failure::Text)?;
    if volumes.is_empty() && !session.xml {
        warn("No volumes present");
    }
    session.print(&volumes.iter().map(text).collect::<String>(), || {
        let all = volumes.iter().map(element).chain([leaf("count", volumes.len())]);
        vec![node("volInfo", vec![node("volumes", all.collect())])]
    })
}

pub fn list(session: &Session, _: &[&str]) -> Outcome {
    let volumes = session.volumes(None).map_err(|e| Failure::failed("volume list", &e))?;
    if volumes.is_empty() && !session.xml {
        warn("No volumes present in cluster");
    }
    session.print(&volumes.iter().map(|v| format!("{}\n", v.name)).collect::<String>(), || {
        let names = volumes.iter().map(|v| leaf("volume", &v.name));
        vec![node("volList", vec![leaf("count", volumes.len())]).and(names.collect())]
    })
}

/// Returns `4`, `2 x 3 = 6` or `1 x (2 + 1) = 3`.
fn brick_count(volume: &Volume) -> String {
    let (all, sets, replica) = (volume.bricks.len(), volume.set_count(), volume.replica);
    match volume.arbiter {
        _ if !volume.is_replicated() => all.to_string(),
        0 => format!("{sets} x {replica} = {all}"),
        arbiter => format!("{sets} x ({} + {arbiter}) = {all}", replica - arbiter),
    }
}

/// Formats one volume for `volume info`.
fn text(volume: &Volume) -> String {
    let bricks = volume.bricks.iter().enumerate().map(|(index, brick)| {
        let role = if volume.is_arbiter(index) { " (arbiter)" } else { "" };
        format!("Brick{}: {}{role}\n", index + 1, brick.name())
    });
    let options = volume.options.iter().map(|(k, v)| format!("{k}: {v}\n"));
    format!(
        " \nVolume Name: {}\nType: {}\nVolume ID: {}\nStatus: {}\nSnapshot Count: 0\n\
         Number of Bricks: {}\nTransport-type: tcp\nBricks:\n{}Options Reconfigured:\n{}",
        volume.name,
        volume.kind(),
        volume.id,
        volume.status.label(),
        brick_count(volume),
        bricks.collect::<String>(),
        options.collect::<String>(),
    )
}

fn element(volume: &Volume) -> Node {
    let bricks = volume.bricks.iter().enumerate().map(|(i, b)| {
        let inside = vec![
            leaf("name", b.name()),
            leaf("hostUuid", b.peer),
            leaf("isArbiter", u8::from(volume.is_arbiter(i))),
        ];
        leaf("brick", b.name()).with("uuid", b.peer).and(inside)
    });
    let options =
        volume.options.iter().map(|(k, v)| node("option", vec![leaf("name", k), leaf("value", v)]));
    let status = volume.status;
    let type_number = match (volume.is_replicated(), volume.set_count()) {
        (false, _) => 0,
        (true, 1) => 2,
        (true, _) => 7,
    };
    node(
        "volume",
        vec![
            leaf("name", &volume.name),
            leaf("id", volume.id),
            leaf("status", status as u8),
            leaf("statusStr", status.label()),
            leaf("snapshotCount", 0),
            leaf("brickCount", volume.bricks.len()),
            leaf("distCount", volume.set_count()),
            leaf("replicaCount", volume.replica),
            leaf("arbiterCount", volume.arbiter),
            leaf("disperseCount", 0),
            leaf("redundancyCount", 0),
            leaf("type", type_number),
            leaf("typeStr", volume.kind()),
            leaf("transport", 0),
            node("bricks", bricks.collect()),
            leaf("optCount", volume.options.len()),
            node("options", options.collect()),
        ],
    )
}
