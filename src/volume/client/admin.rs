//! Sends an administrative query to every brick of a volume.

use std::io;

use super::heal_info::connect;
use super::volfile_server::Source;
use super::wire::Answer;
use crate::volume::definition::Volume;
use crate::volume::rpc::admin::{Query, Report};
use crate::volume::rpc::{Fop, Reply};

/// Returns each brick's report or errno, in the volume's order. A brick that is offline gives
/// ENOTCONN. `machine` is the machine that this process runs on.
pub fn query(
    volume: &Volume,
    source: &Source,
    machine: &str,
    query: &Query,
) -> io::Result<Vec<Result<Report, i32>>> {
    let session = connect(volume, source, machine)?;
    let report = |(_, answer): (usize, Answer)| match answer.last()? {
        Reply::Report(report) => Ok((**report).clone()),
        _ => Err(libc::EIO),
    };
    let graph = session.files.graph();
    let answers = graph
        .sets
        .iter()
        .flat_map(|set| set.wire.ask(set.shape.all(), &[Fop::Admin(query.clone())]));
    let reports = answers.map(report).collect();
    session.end();
    Ok(reports)
}
