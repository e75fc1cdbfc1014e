//! The state of one server, parsed from the output of `assets/real/survey`.

use std::collections::BTreeMap;
use std::path::Path;

use super::xml;
use crate::volume::definition::Volume;
use crate::volume::handshake::{Defrag, DefragState};
use crate::volume::layout::Range;
use crate::volume::xattr::Pending;
use crate::world::Name;
use crate::world::disks::{FILES, File, Files};

const SCRIPT: &str = include_str!("../../../assets/real/survey");

/// What was found on a server.
#[derive(Default)]
pub struct Survey {
    /// The GlusterFS processes, oldest first.
    pub processes: Vec<Running>,
    /// The established TCP connections: the process, its address, and the address of its peer.
    pub sockets: Vec<(i32, String, String)>,
    /// The lines of glusterd's files, each as `PATH:KEY=VALUE`.
    store: String,
    /// glusterd's answers, if it was queried and answered.
    pub answers: Option<Answers>,
    /// The files on this server's bricks, by the path of the brick.
    pub bricks: BTreeMap<String, Files>,
    /// The mount table. This and the following fields are filled only for server1.
    pub mounts: String,
    /// The log of `assets/real/lxc-attach`.
    pub attached: String,
    pub containers: BTreeMap<Name, Container>,
}

/// The answers to `gluster --xml`.
#[derive(Clone)]
pub struct Answers {
    /// The checksum of glusterd's files at the time of the query.
    pub checksum: String,
    pub volumes: Vec<Volume>,
    pub peers: Vec<(Name, bool)>,
}

/// A process that has a name in the world.
#[derive(Clone, PartialEq, Eq)]
pub struct Running {
    pub name: Name,
    pub role: &'static str,
    pub pid: i32,
    pub is_paused: bool,
    /// Its PID namespace, as `pid:[4026532201]`.
    pub namespace: String,
    pub words: Vec<String>,
}

/// The unparsed state of a container.
#[derive(Default)]
pub struct Container {
    /// The output of `lxc-info`.
    pub info: String,
    pub config: String,
    pub mounts: String,
    pub namespaces: String,
    pub processes: String,
}

/// Returns the script that surveys a server. It queries glusterd unless the checksum of glusterd's
/// files equals `known`.
pub fn script(known: &str) -> String {
    format!("known={} limit={FILES}\n{SCRIPT}", crate::lab::text::shell_quote(known))
}

impl Survey {
    pub fn parse(server: &str, output: &str) -> Self {
        let (mut survey, mut fields) = (Self::default(), output.split('\0'));
        let (mut checksum, mut volumes) = ("", None);
        let (mut brick, mut container) = ("", "");
        while let (Some(tag), Some(value)) = (fields.next(), fields.next()) {
            let files = survey.bricks.get_mut(brick);
            match (tag, files, survey.containers.get_mut(container)) {
                ("processes", ..) => {
                    survey.processes = value.lines().filter_map(|it| process(server, it)).collect();
                }
                ("sockets", ..) => survey.sockets = value.lines().filter_map(socket).collect(),
                ("store", ..) => survey.store = value.into(),
                ("checksum", ..) => checksum = value,
                ("volumes", ..) => volumes = xml::volumes(value),
                ("peers", ..) => {
                    let answers =
                        |(volumes, peers)| Answers { checksum: checksum.into(), volumes, peers };
                    survey.answers = volumes.take().zip(xml::peers(value)).map(answers);
                }
                ("brick", ..) => {
                    brick = value;
                    survey.bricks.insert(brick.into(), Files { whole: true, ..Files::default() });
                }
                ("file", Some(files), _) => files.list.extend(file(value, &mut fields)),
                ("attributes", Some(files), _) => add_attributes(files, value),
                ("mounts", ..) => survey.mounts = value.into(),
                ("attached", ..) => survey.attached = value.into(),
                ("container", ..) => {
                    container = value;
                    let info = fields.next().unwrap_or_default().into();
                    survey
                        .containers
                        .insert(value.into(), Container { info, ..Default::default() });
                }
                ("config", _, Some(it)) => it.config = value.into(),
                ("container-mounts", _, Some(it)) => it.mounts = value.into(),
                ("namespaces", _, Some(it)) => it.namespaces = value.into(),
                ("container-processes", _, Some(it)) => it.processes = value.into(),
                _ => {}
            }
        }
        survey
    }

    /// Returns a value from a file in glusterd's folder for `volume`.
    fn setting(&self, volume: &str, file: &str, key: &str) -> Option<&str> {
        let prefix = format!("/var/lib/glusterd/vols/{volume}/{file}:{key}=");
        self.store.lines().find_map(|line| line.strip_prefix(&prefix))
    }

    /// Adds the parts of a definition that `volume info` does not show.
    pub fn complete(&self, volume: &mut Volume) {
        let version = self.setting(&volume.name, "info", "version");
        volume.version = version.and_then(|it| it.parse().ok()).unwrap_or(0);
        for brick in &mut volume.bricks {
            let file = format!("bricks/{}:{}", brick.host, brick.path.replace('/', "-"));
            let id = self.setting(&volume.name, &file, "brick-id");
            brick.slot = id.and_then(|id| id.rsplit('-').next()?.parse().ok());
            brick.decommissioned = self.setting(&volume.name, &file, "decommissioned") == Some("1");
        }
    }

    /// Returns this server's progress in the volume's rebalance or remove-brick task, if any.
    pub fn task(&self, volume: &str) -> Option<Defrag> {
        let value = |key| self.setting(volume, "node_state.info", key);
        let number = |key| value(key).and_then(|it| it.split('.').next()?.parse().ok());
        let state = match number("status")? {
            0 => return None,
            1 | 5 => DefragState::InProgress,
            2 | 6 => DefragState::Stopped,
            3 | 7 => DefragState::Completed,
            _ => DefragState::Failed,
        };
        let [files, size, scanned, failures, skipped, seconds]: [u64; 6] =
            ["rebalanced-files", "size", "scanned", "failures", "skipped", "run-time"]
                .map(|key| number(key).unwrap_or(0));
        let volume = volume.into();
        Some(Defrag { volume, files, size, scanned, failures, skipped, state, seconds })
    }
}

/// Parses a line of `ps`. Returns `None` for a process without a name in the world.
fn process(server: &str, line: &str) -> Option<Running> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [pid, state, namespace, program, ..] = words[..] else { return None };
    // A daemon leads its session. This excludes the parent that starts it and the helpers it forks.
    if !state.contains('s') || state.starts_with('Z') {
        return None;
    }
    let option = |name: &str| words.iter().skip_while(|word| **word != name).nth(1).copied();
    let (name, role) = match (program.rsplit('/').next()?, option("--process-name")) {
        ("glusterd", _) => (format!("{server}/glusterd"), "glusterd"),
        ("glusterfsd", _) => (format!("{server}:{}", option("--brick-name")?), "brick"),
        (_, Some("glustershd")) => (format!("{server}/glustershd"), "glustershd"),
        (_, Some("fuse")) => (format!("mount:{}", words.last()?), "client"),
        _ => return None,
    };
    Some(Running {
        name,
        role,
        pid: pid.parse().ok()?,
        is_paused: state.starts_with('T'),
        namespace: format!("pid:[{namespace}]"),
        words: words[3..].iter().map(|word| (*word).into()).collect(),
    })
}

/// Parses a line of `ss`.
fn socket(line: &str) -> Option<(i32, String, String)> {
    let mut words = line.split_whitespace().skip(2);
    let (local, peer) = (words.next()?, words.next()?);
    let pid = line.split_once("pid=")?.1.split(',').next()?.parse().ok()?;
    Some((pid, local.into(), peer.into()))
}

/// Converts `.` or `./a/b` to a path from the brick's root.
fn from_root(path: &str) -> String {
    format!("/{}", if path == "." { "" } else { path.strip_prefix("./").unwrap_or(path) })
}

fn file<'a>(kind: &str, fields: &mut impl Iterator<Item = &'a str>) -> Option<File> {
    let (size, time, path, text) = (fields.next()?, fields.next()?, fields.next()?, fields.next()?);
    let folder = kind == "d";
    let (size, written) = if folder { (0, 0) } else { (size.parse().ok()?, time.parse().ok()?) };
    Some(File {
        path: from_root(path),
        size,
        written,
        folder,
        text: text.into(),
        ..File::default()
    })
}

/// Applies the output of `getfattr -d -e hex`, and puts the listing in its final order.
fn add_attributes(files: &mut Files, dump: &str) {
    for block in dump.split("\n\n") {
        let mut lines = block.lines();
        let Some(path) = lines.next().and_then(|it| it.strip_prefix("# file: ")) else { continue };
        let path = path.replace(r"\012", "\n").replace(r"\015", "\r").replace(r"\134", "\\");
        let path = from_root(&path);
        let Some(file) = files.list.iter_mut().find(|file| file.path == path) else { continue };
        for (key, hex) in lines.filter_map(|line| line.strip_prefix("trusted.")?.split_once("=0x"))
        {
            let byte = |at: usize| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok();
            let value: Vec<u8> = (0..hex.len()).step_by(2).filter_map(byte).collect();
            match (key, key.strip_prefix("afr.")) {
                ("gfid", _) => file.known = true,
                ("glusterfs.dht.linkto", _) => file.link = true,
                ("glusterfs.dht", _) if path == "/" => {
                    let range = Range::decode(&value).filter(|range| !range.is_empty());
                    files.range = range.map(|range| (range.start, range.stop));
                }
                (_, Some(client)) if client != "dirty" && !Pending::decode(&value).is_zero() => {
                    file.blame.push((client.into(), Pending::decode(&value)));
                }
                _ => {}
            }
        }
    }
    // The diagram shows the contents of a file only if its copies differ.
    files.list.iter_mut().filter(|file| file.blame.is_empty()).for_each(|file| file.text.clear());
    files.list.sort_by(|a, b| Path::new(&a.path).cmp(Path::new(&b.path)));
    files.whole = files.list.len() <= FILES;
    files.list.truncate(FILES);
}
