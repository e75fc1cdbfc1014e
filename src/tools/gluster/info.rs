//! `volume info`, `volume list`.

use super::session::{Failure, Outcome, Session};
use crate::volume::definition::Volume;

/// `volume info [V]`.
pub fn info(session: &Session, words: &[&str]) -> Outcome {
    let name = match words {
        [] | ["all"] => None,
        [name] => Some(*name),
        _ => return Err(Failure::Usage),
    };
    let volumes = session.volumes(name).map_err(Failure::Text)?;
    if volumes.is_empty() {
        eprintln!("No volumes present");
    }
    volumes.iter().for_each(|v| crate::tools::output::say(&text(v)));
    Ok(())
}

/// `volume list`.
pub fn list(session: &Session, _: &[&str]) -> Outcome {
    let volumes = session.volumes(None).map_err(|e| Failure::failed("volume list", &e))?;
    if volumes.is_empty() {
        eprintln!("No volumes present in cluster");
    }
    volumes.iter().for_each(|v| println!("{}", v.name));
    Ok(())
}

/// `4`, `2 x 3 = 6`.
fn brick_count(volume: &Volume) -> String {
    let (all, sets, replica) = (volume.bricks.len(), volume.set_count(), volume.replica);
    if volume.is_replicated() { format!("{sets} x {replica} = {all}") } else { all.to_string() }
}

/// One volume of `volume info`.
fn text(volume: &Volume) -> String {
    let bricks =
        (1..).zip(&volume.bricks).map(|(n, brick)| format!("Brick{n}: {}\n", brick.name()));
    let options = volume.options.iter().map(|(k, v)| format!("{k}: {v}\n"));
    format!(
        " \nVolume Name: {}\nType: {}\nVolume ID: {}\nStatus: {}\nSnapshot Count: 0\nNumber of Bricks: {}\nTransport-type: tcp\n\
         Bricks:\n{}Options Reconfigured:\n{}",
        volume.name,
        volume.kind(),
        volume.id,
        volume.status.label(),
        brick_count(volume),
        bricks.collect::<String>(),
        options.collect::<String>(),
    )
}
