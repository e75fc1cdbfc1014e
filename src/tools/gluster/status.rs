//! `volume status`: a volume's processes, their ports and disks, and its current task.

mod internals;

use std::fmt::Write as _;

use internals::Topic;

use super::rebalance::human_size;
use super::session::{Failure, Outcome, Session, warn};
use super::xml::{Node, leaf, node};
use crate::volume::definition::{Brick, Volume};
use crate::volume::glusterd::protocol::{About, BrickReport, Disk, Report};
use crate::volume::glusterd::task::{Task, state_label};
use crate::volume::handshake::DefragState;
use crate::volume::rpc::admin;

const LINE: &str = "------------------------------------------------------------------------------";

#[derive(Clone, Copy, PartialEq)]
enum Form {
    Processes,
    SelfHealDaemons,
    Detail,
    Internals(Topic),
    Tasks,
}

/// One brick, as its glusterd and the brick process itself describe it.
struct Row<'a> {
    brick: &'a Brick,
    report: &'a BrickReport,
    status: Option<&'a admin::Status>,
}

/// The status of one volume.
struct View<'a> {
    volume: &'a Volume,
    form: Form,
    /// False if only one brick was asked for.
    is_whole: bool,
    reports: &'a [Report],
    rows: Vec<Row<'a>>,
}

pub fn status(session: &Session, words: &[&str]) -> Outcome {
    let (name, rest) = words.split_first().unwrap_or((&"all", &[]));
    let (form, brick) = parse(rest)?;
    let names: Vec<String> = match (*name, brick) {
        ("all", Some(_)) => return Err(Failure::Usage),
        ("all", None) => {
            session.volumes(None).map_err(Failure::Text)?.into_iter().map(|v| v.name).collect()
        }
        (name, _) => vec![name.into()],
    };
    if names.is_empty() {
        warn("No volumes present");
    }
    let (mut text, mut elements) = (String::new(), vec![]);
    for one in &names {
        match describe(session, one, form, brick) {
            Ok((own_text, element)) => {
                text += &own_text;
                elements.push(element);
            }
            Err(Failure::Text(why)) if *name == "all" => {
                text += " \n";
                warn(&why);
            }
            Err(failure) => return Err(failure),
        }
    }
    session.print(&text, || vec![node("volStatus", vec![node("volumes", elements)])])
}

/// Parses the words after the volume name. Returns the output form and, if one is named, the brick
/// to show.
fn parse<'a>(words: &[&'a str]) -> Result<(Form, Option<&'a str>), Failure> {
    let form = |word: &str| match word {
        "detail" => Some(Form::Detail),
        "tasks" => Some(Form::Tasks),
        "shd" => Some(Form::SelfHealDaemons),
        word => Topic::parse(word).map(Form::Internals),
    };
    match *words {
        [] => Ok((Form::Processes, None)),
        ["shd", _] => Err(Failure::misused(
            "Detail/FD/Clients/Tasks status not available for Self-heal Daemons",
        )),
        [daemon @ ("nfs" | "quotad" | "bitd" | "scrub"), ..] => {
            let feature = format!("volume status <VOLNAME> {daemon}");
            Err(Failure::unsupported(&feature, "gluster-instead-status"))
        }
        [word] => Ok(form(word).map_or((Form::Processes, Some(word)), |form| (form, None))),
        [brick, word] if !["tasks", "shd"].contains(&word) => {
            Ok((form(word).ok_or(Failure::Usage)?, Some(brick)))
        }
        _ => Err(Failure::Usage),
    }
}

/// Returns one volume's status as text and as XML.
fn describe(
    session: &Session,
    name: &str,
    form: Form,
    only: Option<&str>,
) -> Result<(String, Node), Failure> {
    let about = if form == Form::Detail { About::Detail } else { About::Status };
    let (volume, reports) = session.query(name, about).map_err(Failure::Text)?;
    if let Some(brick) = only.filter(|only| volume.bricks.iter().all(|b| b.name() != *only)) {
        return Err(Failure::Text(format!("No brick {brick} in volume {name}")));
    }
    let replies = match form {
        Form::Detail | Form::Internals(_) => {
            session.query_bricks(&volume, &admin::Query::Status)?
        }
        _ => vec![],
    };
    let mut rows = vec![];
    for report in by_brick(&reports) {
        let Some(brick) = volume.bricks.get(report.index) else { continue };
        let status = match replies.get(report.index) {
            Some((_, Ok(admin::Report::Status(status)))) => Some(status),
            _ => None,
        };
        let is_shown = !matches!(form, Form::SelfHealDaemons | Form::Tasks);
        if is_shown && only.is_none_or(|only| only == brick.name()) {
            rows.push(Row { brick, report, status });
        }
    }
    let view = View { volume: &volume, form, is_whole: only.is_none(), reports: &reports, rows };
    Ok((view.text(), view.element()))
}

/// Returns the reports of all bricks in volume order, except those of disconnected servers.
pub fn by_brick(reports: &[Report]) -> Vec<&BrickReport> {
    let mut all: Vec<&BrickReport> = reports.iter().flat_map(|r| &r.bricks).collect();
    all.sort_by_key(|b| b.index);
    all
}

impl Row<'_> {
    /// Returns the TCP port and the RDMA port.
    fn ports(&self) -> (String, &'static str) {
        self.report.pid.map_or(("N/A".into(), "N/A"), |_| (self.report.port.to_string(), "0"))
    }

    /// Returns the brick's disk details. The sizes come from the brick process if possible, because
    /// its disk may be simulated.
    fn disk(&self) -> Option<Disk> {
        let mut disk = self.report.disk.clone()?;
        if let Some(admin::Status { space, .. }) = self.status {
            (disk.total, disk.free) = (space.blocks * space.block, space.available * space.block);
        }
        Some(disk)
    }
}

impl View<'_> {
    fn text(&self) -> String {
        match self.form {
            Form::Processes if self.is_whole => self.table() + " \n" + &self.tasks(),
            Form::Processes | Form::SelfHealDaemons => self.table() + " \n",
            Form::Detail => self.detail(),
            Form::Tasks => self.tasks(),
            Form::Internals(topic) => {
                let bricks: Vec<_> =
                    self.rows.iter().map(|row| (row.brick.name(), row.status)).collect();
                topic.text(&self.volume.name, &bricks)
            }
        }
    }

    /// Returns the servers whose self-heal daemons are listed.
    fn self_heal_daemons(&self) -> &[Report] {
        let is_listed =
            self.is_whole && matches!(self.form, Form::Processes | Form::SelfHealDaemons);
        let is_enabled = crate::volume::options::is_on(self.volume, "cluster.self-heal-daemon");
        if is_listed && is_enabled && self.volume.is_replicated() { self.reports } else { &[] }
    }

    fn table(&self) -> String {
        let mut out = format!("Status of volume: {}\n", self.volume.name);
        let _ = writeln!(out, "{:<44}TCP Port  RDMA Port  Online  Pid\n{LINE}", "Gluster process");
        let mut line = |name: String, (tcp, rdma): (String, &str), pid: Option<i32>| {
            let (online, pid) = online_and_pid(pid);
            let _ = writeln!(out, "{name:<43} {tcp:<10}{rdma:<11}{online:<8}{pid:<5}");
        };
        for row in &self.rows {
            line(format!("Brick {}", row.brick.name()), row.ports(), row.report.pid);
        }
        for server in self.self_heal_daemons() {
            let name = format!("Self-heal Daemon on {}", server.host);
            line(name, ("N/A".into(), "N/A"), server.healer);
        }
        out
    }

    /// Returns the task as reported by a server that is still running it. If no server is, returns
    /// the report with the worst outcome.
    fn task(&self) -> Option<&Task> {
        let rank = |task: &&Task| match task.progress.state {
            DefragState::InProgress => 4,
            DefragState::Failed => 3,
            DefragState::Stopped => 2,
            DefragState::Completed => 1,
            DefragState::NotStarted => 0,
        };
        self.reports.iter().filter_map(|r| r.task.as_ref()).max_by_key(rank)
    }

    fn tasks(&self) -> String {
        let mut out = format!("Task Status of Volume {}\n{LINE}\n", self.volume.name);
        let Some(task) = self.task() else { return out + "There are no active volume tasks\n \n" };
        out += &(field("Task", task_label(task)) + &field("ID", task.id));
        if self.volume.is_shrinking() {
            let _ = writeln!(out, "{:<20}", "Removed bricks:");
        }
        for brick in self.volume.bricks.iter().filter(|brick| brick.decommissioned) {
            let _ = writeln!(out, "{:<20}", brick.name());
        }
        out + &field("Status", state_label(task.mode, task.progress.state)) + " \n"
    }

    fn detail(&self) -> String {
        let mut out = format!("Status of volume: {}\n", self.volume.name);
        for row in &self.rows {
            let ((tcp, rdma), (online, pid)) = (row.ports(), online_and_pid(row.report.pid));
            let _ = writeln!(out, "{LINE}");
            out.extend([
                field("Brick", format!("Brick {}", row.brick.name())),
                field("TCP Port", tcp),
                field("RDMA Port", rdma),
                field("Online", online),
                field("Pid", pid),
            ]);
            let Some(disk) = row.disk() else { continue };
            out.extend([
                field("File System", disk.kind),
                field("Device", disk.device),
                field("Mount Options", disk.options),
                field("Inode Size", "N/A"),
                field("Disk Space Free", human_size(disk.free)),
                field("Total Disk Space", human_size(disk.total)),
                field("Inode Count", disk.inodes),
                field("Free Inodes", disk.free_inodes),
            ]);
        }
        out + " \n"
    }

    fn element(&self) -> Node {
        let mut nodes = vec![];
        for row in &self.rows {
            let Brick { host, path, peer, .. } = row.brick;
            let mut more = row.disk().map(disk_elements).unwrap_or_default();
            if let (Form::Internals(topic), Some(status)) = (self.form, row.status) {
                more.push(topic.element(status));
            }
            nodes.push(process(host, path, *peer, row.report.pid, &row.ports().0).and(more));
        }
        for server in self.self_heal_daemons() {
            nodes.push(process(
                "Self-heal Daemon",
                &server.host,
                server.peer,
                server.healer,
                "N/A",
            ));
        }
        let mut fields = vec![leaf("volName", &self.volume.name)];
        fields.extend((self.form != Form::Tasks).then(|| leaf("nodeCount", nodes.len())));
        fields.extend(nodes);
        if self.is_whole && matches!(self.form, Form::Processes | Form::Tasks) {
            fields.push(node("tasks", self.task().map(task_element).into_iter().collect()));
        }
        node("volume", fields)
    }
}

fn field(key: &str, value: impl ToString) -> String {
    format!("{key:<20} : {:<20}\n", value.to_string())
}

fn online_and_pid(pid: Option<i32>) -> (&'static str, String) {
    pid.map_or(("N", "N/A".into()), |pid| ("Y", pid.to_string()))
}

fn task_label(task: &Task) -> &'static str {
    if task.is_removal() { "Remove brick" } else { "Rebalance" }
}

fn task_element(task: &Task) -> Node {
    let fields = vec![
        leaf("type", task_label(task)),
        leaf("id", task.id),
        leaf("status", task.progress.state as u8),
        leaf("statusStr", state_label(task.mode, task.progress.state)),
    ];
    node("task", fields)
}

fn disk_elements(disk: Disk) -> Vec<Node> {
    vec![
        leaf("sizeTotal", disk.total),
        leaf("sizeFree", disk.free),
        leaf("device", disk.device),
        leaf("blockSize", disk.block),
        leaf("mntOptions", disk.options),
        leaf("fsName", disk.kind),
        leaf("inodesTotal", disk.inodes),
        leaf("inodesFree", disk.free_inodes),
    ]
}

fn process(host: &str, path: &str, peer: uuid::Uuid, pid: Option<i32>, port: &str) -> Node {
    let fields = vec![
        leaf("hostname", host),
        leaf("path", path),
        leaf("peerid", peer),
        leaf("status", u8::from(pid.is_some())),
        leaf("port", port),
        node("ports", vec![leaf("tcp", port), leaf("rdma", "N/A")]),
        leaf("pid", pid.unwrap_or(-1)),
    ];
    node("node", fields)
}
