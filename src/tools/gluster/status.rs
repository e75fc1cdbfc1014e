//! `volume status`: which processes of a volume run, and on which ports.

use std::fmt::Write as _;

use super::session::{Failure, Outcome, Session};
use crate::volume::definition::Volume;
use crate::volume::glusterd::protocol::{About, BrickReport, Report};
use crate::volume::glusterd::task::{Task, state_label};
use crate::volume::handshake::DefragState;

const LINE: &str = "------------------------------------------------------------------------------";

/// `volume status [V]`.
pub fn status(session: &Session, words: &[&str]) -> Outcome {
    let names: Vec<String> = match words {
        [] | ["all"] => {
            session.volumes(None).map_err(Failure::Text)?.into_iter().map(|v| v.name).collect()
        }
        [name] => return show(session, name),
        [
            _,
            word @ ("detail" | "clients" | "mem" | "inode" | "fd" | "callpool" | "tasks"
            | "client-list"),
        ] => {
            return Err(Failure::Text(format!(
                "gluster has `volume status <VOLNAME> {word}`, terrarium does not"
            )));
        }
        _ => return Err(Failure::Usage),
    };
    if names.is_empty() {
        eprintln!("No volumes present");
    }
    for name in &names {
        if let Err(Failure::Text(said)) = show(session, name) {
            println!(" ");
            eprintln!("{said}");
        }
    }
    Ok(())
}

fn show(session: &Session, name: &str) -> Outcome {
    let (volume, reports) = session.query(name, About::Status).map_err(Failure::Text)?;
    crate::tools::output::say(&(table(&volume, &reports) + &tasks(&volume, &reports)));
    Ok(())
}

/// The reports of all bricks, in the order of the volume; those of servers that did not answer are missing.
pub fn by_brick(reports: &[Report]) -> Vec<&BrickReport> {
    let mut all: Vec<&BrickReport> = reports.iter().flat_map(|r| &r.bricks).collect();
    all.sort_by_key(|b| b.index);
    all
}

/// The table of processes.
fn table(volume: &Volume, reports: &[Report]) -> String {
    let mut out = format!("Status of volume: {}\n", volume.name);
    let _ = writeln!(
        out,
        "{:<44}{:<10}{:<11}{:<8}Pid\n{LINE}",
        "Gluster process", "TCP Port", "RDMA Port", "Online"
    );
    for brick in by_brick(reports) {
        let Some(name) = volume.bricks.get(brick.index).map(|b| b.name()) else { continue };
        let port = brick.pid.map_or("N/A".into(), |_| brick.port.to_string());
        let rdma = if brick.pid.is_some() { "0" } else { "N/A" };
        row(&mut out, &format!("Brick {name}"), &port, rdma, brick.pid);
    }
    for report in reports {
        if volume.is_replicated() {
            row(
                &mut out,
                &format!("Self-heal Daemon on {}", report.host),
                "N/A",
                "N/A",
                report.healer,
            );
        }
    }
    out
}

fn row(out: &mut String, name: &str, port: &str, rdma: &str, pid: Option<i32>) {
    let online = if pid.is_some() { "Y" } else { "N" };
    let pid = pid.map_or("N/A".into(), |pid| pid.to_string());
    let _ = writeln!(out, "{name:<43} {port:<10}{rdma:<11}{online:<8}{pid:<5}");
}

/// The volume's task as all servers know it: running if it runs anywhere, else the worst outcome.
fn task(reports: &[Report]) -> Option<&Task> {
    let rank = |task: &&Task| match task.progress.state {
        DefragState::InProgress => 4,
        DefragState::Failed => 3,
        DefragState::Stopped => 2,
        DefragState::Completed => 1,
        DefragState::NotStarted => 0,
    };
    reports.iter().filter_map(|r| r.task.as_ref()).max_by_key(rank)
}

fn tasks(volume: &Volume, reports: &[Report]) -> String {
    let mut out = format!(" \nTask Status of Volume {}\n{LINE}\n", volume.name);
    match task(reports) {
        None => out.push_str("There are no active volume tasks\n"),
        Some(task) => {
            let _ = writeln!(
                out,
                "{:<20} : {:<20}\n{:<20} : {:<20}",
                "Task", "Rebalance", "ID", task.id
            );
            let _ = writeln!(
                out,
                "{:<20} : {:<20}",
                "Status",
                state_label(task.mode, task.progress.state)
            );
        }
    }
    out + " \n"
}
