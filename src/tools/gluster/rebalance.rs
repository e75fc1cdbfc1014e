//! `volume rebalance`, and the progress table that it shares with `remove-brick … status`.

use std::fmt::Write as _;

use uuid::Uuid;

use super::session::{Failure, Outcome, Session};
use super::xml::{Node, leaf, node};
use crate::volume::glusterd::change::{Change, DefragMode};
use crate::volume::glusterd::protocol::{About, Report};
use crate::volume::glusterd::task::{Task, state_label};
use crate::volume::handshake::DefragState;

const ESTIMATE: &str =
    "The estimated time for rebalance to complete will be unavailable for the first 10 minutes.";
const STOPPED: &str = "rebalance process may be in the middle of a file migration.\nThe process \
    will be fully stopped once the migration of the file is complete.\nPlease check rebalance \
    process for completion before doing any further brick related tasks on the volume.";

pub fn rebalance(session: &Session, words: &[&str]) -> Outcome {
    match words {
        [name, "fix-layout", "start"] => start(session, name, DefragMode::FixLayout),
        [name, "start"] => start(session, name, DefragMode::Rebalance),
        [name, "status"] => status(session, name),
        [name, "start", "force"] => start(session, name, DefragMode::Force),
        [name, "stop"] => stop(session, name),
        _ => Err(Failure::Usage),
    }
}

fn start(session: &Session, name: &str, mode: DefragMode) -> Outcome {
    let change = Change::Rebalance { mode, task: Uuid::nil() };
    let prefix = format!("volume rebalance: {name}");
    let id =
        session.change(name, change, false).map_err(|reason| Failure::failed(&prefix, &reason))?;
    let id = id.unwrap_or_default();
    let text = format!(
        "{prefix}: success: Rebalance on {name} has been started successfully. Use rebalance \
         status command to check status of the rebalance process.\nID: {id}"
    );
    session.say(&text, || node("volRebalance", vec![leaf("task-id", id), leaf("op", 1)]))
}

fn stop(session: &Session, name: &str) -> Outcome {
    let prefix = format!("volume rebalance: {name}");
    // This fails unless the volume's task is a rebalance.
    tasks(session, name, false, &prefix)?;
    let stopped = session.change(name, Change::StopRebalance, false);
    stopped.map_err(|reason| Failure::failed(&prefix, &reason))?;
    let (reports, _) = tasks(session, name, false, &prefix)?;
    let text = format!("{}{STOPPED}\n{prefix}: success", table(&reports));
    session.say(&text, || element("volRebalance", &reports))
}

fn status(session: &Session, name: &str) -> Outcome {
    let prefix = format!("volume rebalance: {name}");
    let (reports, running) = tasks(session, name, false, &prefix)?;
    let estimate = if running { format!("{ESTIMATE}\n") } else { String::new() };
    let text = format!("{}{estimate}{prefix}: success", table(&reports));
    session.say(&text, || element("volRebalance", &reports))
}

/// Runs `volume remove-brick … status`.
pub fn removal_status(session: &Session, name: &str) -> Outcome {
    let (reports, running) = tasks(session, name, true, "volume remove-brick status")?;
    let estimate = if running { format!("{ESTIMATE}\n") } else { String::new() };
    session.print(&(table(&reports) + &estimate), || vec![element("volRemoveBrick", &reports)])
}

/// Returns the progress table of the volume's remove-brick task, if it has one.
pub fn removal_table(session: &Session, name: &str) -> Option<String> {
    tasks(session, name, true, "").ok().map(|(reports, _)| table(&reports))
}

fn element(name: &str, reports: &[Report]) -> Node {
    let tasks = || reports.iter().filter_map(|report| Some((report, report.task.as_ref()?)));
    let server = |(report, task): (&Report, &Task)| {
        let progress = &task.progress;
        let fields = vec![
            leaf("nodeName", &report.host),
            leaf("id", report.peer),
            leaf("files", progress.files),
            leaf("size", progress.size),
            leaf("lookups", progress.scanned),
            leaf("failures", progress.failures),
            leaf("skipped", progress.skipped),
            leaf("status", progress.state as u8),
            leaf("statusStr", state_label(task.mode, progress.state)),
            leaf("runtime", format!("{}.00", progress.seconds)),
        ];
        node("node", fields)
    };
    let id = tasks().next().map(|(_, task)| task.id).unwrap_or_default();
    let head = vec![leaf("task-id", id), leaf("op", 3), leaf("nodeCount", reports.len())];
    node(name, head).and(tasks().map(server).collect())
}

/// Returns the reports of the servers that take part in the volume's task, and whether any is still
/// working. `removal` selects remove-brick instead of rebalance.
fn tasks(
    session: &Session,
    name: &str,
    removal: bool,
    prefix: &str,
) -> Result<(Vec<Report>, bool), Failure> {
    let (volume, mut reports) =
        session.query(name, About::Task).map_err(|reason| Failure::failed(prefix, &reason))?;
    if !removal && volume.set_count() < 2 {
        let why = format!(
            "Volume {name} is not a distribute volume or contains only 1 brick.\n\
             Not performing rebalance"
        );
        return Err(Failure::failed(prefix, &why));
    }
    reports.retain(|r| r.task.as_ref().is_some_and(|task| task.is_removal() == removal));
    if reports.is_empty() {
        let kind = if removal { "remove-brick" } else { "Rebalance" };
        return Err(Failure::failed(prefix, &format!("{kind} not started for volume {name}.")));
    }
    let has_part = |task: &Task| task.progress.state != DefragState::NotStarted;
    reports.retain(|r| !r.bricks.is_empty() && r.task.as_ref().is_some_and(has_part));
    let running = reports.iter().any(|r| r.task.as_ref().is_some_and(Task::is_running));
    Ok((reports, running))
}

/// Formats the progress table.
fn table(reports: &[Report]) -> String {
    let mut all: Vec<(&str, &Task)> =
        reports.iter().filter_map(|r| Some((r.host.as_str(), r.task.as_ref()?))).collect();
    all.sort_by_key(|(host, _)| *host == "localhost");
    match all.first() {
        Some((_, task)) if task.mode == DefragMode::FixLayout => layout_table(&all),
        _ => files_table(&all),
    }
}

fn files_table(all: &[(&str, &Task)]) -> String {
    let head = |c: [&str; 8]| {
        let [node, files, size, scanned, failures, skipped, status, time] = c;
        format!(
            "{node:>40} {files:>16} {size:>13} {scanned:>13} {failures:>13} \
             {skipped:>13} {status:>20} {time:>18}\n"
        )
    };
    let names = [
        "Node",
        "Rebalanced-files",
        "size",
        "scanned",
        "failures",
        "skipped",
        "status",
        "run time in h:m:s",
    ];
    let rule = "-----------";
    let mut out = head(names)
        + &head(["---------", rule, rule, rule, rule, rule, "------------", "--------------"]);
    for (host, task) in all {
        let p = &task.progress;
        let (size, status, (h, m, s)) =
            (human_size(p.size), state_label(task.mode, p.state), clock(p.seconds));
        let _ = writeln!(
            out,
            "{host:>40} {:>16} {size:>13} {:>13} {:>13} {:>13} {status:>20} \
             {h:>8}:{m:02}:{s:02}",
            p.files, p.scanned, p.failures, p.skipped
        );
    }
    out
}

fn layout_table(all: &[(&str, &Task)]) -> String {
    let mut out = format!("{:>35} {:>41} {:>27}\n", "Node", "status", "run time in h:m:s");
    let _ = writeln!(out, "{:>35} {:>41} {:>27}", "---------", "-----------", "------------");
    for (host, task) in all {
        let (status, (h, m, s)) =
            (state_label(task.mode, task.progress.state), clock(task.progress.seconds));
        let _ = writeln!(out, "{host:>35} {status:>50} {h:>8}:{m:02}:{s:02}");
    }
    out
}

/// Formats a size: `10Bytes`, `100.0MB`, `2.0GB`.
pub fn human_size(bytes: u64) -> String {
    let units = [("PB", 50), ("TB", 40), ("GB", 30), ("MB", 20), ("KB", 10)];
    let unit = units.iter().find(|(_, bits)| bytes >= 1 << bits);
    unit.map_or_else(
        || format!("{bytes}Bytes"),
        |(name, bits)| format!("{:.1}{name}", bytes as f64 / (1u64 << bits) as f64),
    )
}

fn clock(seconds: u64) -> (u64, u64, u64) {
    (seconds / 3600, seconds / 60 % 60, seconds % 60)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::handshake::Defrag;

    fn report(host: &str, mode: DefragMode, progress: Defrag) -> Report {
        let task = Task { id: Uuid::nil(), mode, progress };
        Report { host: host.into(), task: Some(task), ..Report::default() }
    }

    /// The expected text was captured from GlusterFS 10.3.
    #[test]
    fn rebalance_status_is_the_captured_table() {
        let done = Defrag {
            files: 5,
            size: 10,
            scanned: 48,
            state: DefragState::Completed,
            ..Defrag::default()
        };
        let runs = Defrag {
            files: 16,
            size: 56,
            scanned: 58,
            seconds: 1,
            state: DefragState::InProgress,
            ..Defrag::default()
        };
        let expected = concat!(
            "                                    Node Rebalanced-files          size",
            "       scanned      failures       skipped               status  run time in h:m:s\n",
            "                               ---------      -----------   -----------",
            "   -----------   -----------   -----------         ------------     --------------\n",
            "                                   node2                5       10Bytes",
            "            48             0             0            completed        0:00:00\n",
            "                               localhost               16       56Bytes",
            "            58             0             0          in progress        0:00:01\n",
        );
        let mode = DefragMode::Rebalance;
        assert_eq!(
            table(&[report("node2", mode, done), report("localhost", mode, runs)]),
            expected
        );
    }

    #[test]
    fn fix_layout_has_its_own_table() {
        let done = Defrag { state: DefragState::Completed, seconds: 3661, ..Defrag::default() };
        let text = table(&[report("localhost", DefragMode::FixLayout, done)]);
        let last = text.lines().last().unwrap();
        assert_eq!(
            last,
            format!("{:>35} {:>50} {:>8}:01:01", "localhost", "fix-layout completed", 1)
        );
    }

    #[test]
    fn sizes_are_written_as_gluster_writes_them() {
        assert_eq!([10, 100 << 20, 2 << 30].map(human_size), ["10Bytes", "100.0MB", "2.0GB"]);
    }
}
