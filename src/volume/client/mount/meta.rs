//! The contents of `.meta`, a hidden directory in which a mount describes itself.
//!
//! It shows the stack of translators that GlusterFS would load for the volume, each with its type,
//! options, subvolumes and `private` state, and some facts about the process. The tree is built
//! afresh for every request. GlusterFS's `profile`, `latency` and `meminfo` files are not
//! implemented, and nothing is writable.

use std::fmt::Display;

use super::MountOptions;
use crate::volume::client::afr::Set;
use crate::volume::client::dht::Graph;
use crate::volume::client::session::Session;
use crate::volume::glusterd::volfile::{self, Translator};
use crate::volume::options;
use crate::volume::xattr::Kind;

const LOG_LEVELS: [&str; 10] = [
    "NONE",
    "EMERGENCY",
    "ALERT",
    "CRITICAL",
    "ERROR",
    "WARNING",
    "NOTICE",
    "INFO",
    "DEBUG",
    "TRACE",
];

/// A directory, a file with its contents, or a symlink with its target.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Node {
    Dir(Vec<(String, Node)>),
    File(String),
    Link(String),
}

impl Node {
    /// Returns the node at a path that contains no symlinks.
    pub fn at(self, path: &str) -> Option<Self> {
        path.split('/').filter(|name| !name.is_empty()).try_fold(self, |node, name| match node {
            Self::Dir(entries) => {
                entries.into_iter().find(|(own, _)| own == name).map(|(_, node)| node)
            }
            _ => None,
        })
    }
}

/// Builds the tree of the mount at `point`.
pub fn tree(session: &Session, mount: &MountOptions, point: &str) -> Node {
    let graph = session.files.graph();
    let stack = volfile::mount(&graph.volume, true);
    let name = format!("{}-{}", std::process::id(), graph.volume.version);
    let top = stack.last().map_or("", |top| top.name.as_str());
    let head = [("top", link(top)), ("volfile", Node::File(volfile::text(&stack)))];
    let translators = stack.iter().map(|own| (own.name.as_str(), translator(&graph, own)));
    let command = std::env::args_os()
        .map(|word| word.to_string_lossy().into_owned())
        .collect::<Vec<_>>()
        .join(" ");
    let log = std::fs::read_link("/proc/self/fd/2").unwrap_or_else(|_| "/dev/null".into());
    let level = options::value(&graph.volume, "diagnostics.client-log-level");
    let level = LOG_LEVELS.iter().position(|known| *known == level).unwrap_or(7);
    let fuse = [
        pair("mount_point", point),
        pair("entry_timeout", format!("{:.6}", mount.entry_timeout.as_secs_f64())),
        pair("attribute_timeout", format!("{:.6}", mount.attribute_timeout.as_secs_f64())),
        pair("lease_held", u8::from(session.files.may_cache())),
    ];
    let root = dir([
        ("type", line("mount/fuse")),
        ("name", line("fuse")),
        ("subvolumes", dir([("0", link("../../graphs/active/top"))])),
        ("options", dir([("mountpoint", line(point))])),
        ("private", Node::File(format!("[xlator.mount.fuse.priv]\n{}", fuse.concat()))),
    ]);
    dir([
        (
            "graphs",
            dir([
                ("active", link(&name)),
                (name.as_str(), dir(head.into_iter().chain(translators))),
            ]),
        ),
        ("frames", line("{ \n\t\"Stack\": [\n\t],\n\t\"Call_Count\": 0\n}")),
        ("logging", dir([("logfile", link(log.display())), ("loglevel", line(level))])),
        ("process_uuid", line(session.client_id())),
        ("version", line("{ \n  \"Package Version\": \"10.3\"\n}")),
        ("cmdline", line(format!("{{ \n  \"Cmdlinestr\": {}\n}}", serde_json::json!(command)))),
        ("root", root),
    ])
}

fn translator(graph: &Graph, own: &Translator) -> Node {
    let options = own.options.iter().map(|(key, value)| (key.as_str(), line(value)));
    let below = own
        .below
        .iter()
        .enumerate()
        .map(|(n, name)| (n.to_string(), link(format!("../../{name}"))));
    dir([
        ("type", line(own.kind)),
        ("name", line(&own.name)),
        ("subvolumes", Node::Dir(below.collect())),
        ("options", dir(options)),
        ("private", Node::File(private(graph, own).unwrap_or_default())),
    ])
}

/// Returns a translator's state in the format of a statedump, if it has any.
fn private(graph: &Graph, own: &Translator) -> Option<String> {
    let (name, volume) = (&own.name, &graph.volume);
    match own.kind {
        "protocol/client" => graph.sets.iter().find_map(|set| {
            let kid = set.shape.slots.iter().position(|slot| slot == name)?;
            let connected = pair("connected", u8::from(set.wire.up().has(kid)));
            Some(format!("[xlator.protocol.client.{name}.priv]\n{connected}"))
        }),
        "cluster/replicate" => {
            let set = (0..graph.sets.len()).find(|set| graph.name(*set) == *name)?;
            Some(format!("[cluster/replicate.{name}]\n{}", replicate(&graph.sets[set])))
        }
        "cluster/distribute" => {
            let kind = if volume.is_replicated() { "cluster/replicate" } else { "protocol/client" };
            let mut text = format!("[xlator.cluster.dht.{name}.priv]\n");
            text += &pair("subvol_cnt", graph.sets.len());
            for (i, set) in graph.sets.iter().enumerate() {
                text += &pair(format!("subvolumes[{i}]"), format!("{kind}.{}", graph.name(i)));
                text += &pair(format!("subvolume_status[{i}]"), u8::from(set.ready().is_ok()));
            }
            text += &pair("min_free_disk", options::value(volume, "cluster.min-free-disk"));
            Some(text + &pair("min_free_inodes", options::value(volume, "cluster.min-free-inodes")))
        }
        _ => None,
    }
}

fn replicate(set: &Set) -> String {
    let mut text = pair("child_count", set.shape.count());
    for (i, slot) in set.shape.slots.iter().enumerate() {
        text += &pair(format!("child_up[{i}]"), u8::from(set.wire.up().has(i)));
        text += &pair(format!("pending_key[{i}]"), format!("trusted.afr.{slot}"));
    }
    for (key, kind) in [("data", Kind::Data), ("metadata", Kind::Metadata), ("entry", Kind::Entry)]
    {
        text += &pair(format!("{key}_self_heal"), u8::from(set.tuning.mount_heals.contains(&kind)));
    }
    text += &pair("read_child", set.near.map_or(-1, |near| near as i64));
    text += &match set.shape.quorum_count {
        Some(count) => pair("quorum-type", "fixed") + &pair("quorum-count", count),
        None => pair("quorum-type", if set.shape.quorum { "auto" } else { "none" }),
    };
    text + &pair("up", u8::from(set.ready().is_ok()))
}

fn pair(key: impl Display, value: impl Display) -> String {
    format!("{key} = {value}\n")
}

fn dir<'a>(entries: impl IntoIterator<Item = (&'a str, Node)>) -> Node {
    Node::Dir(entries.into_iter().map(|(name, node)| (name.into(), node)).collect())
}

fn line(value: impl Display) -> Node {
    Node::File(format!("{value}\n"))
}

fn link(target: impl Display) -> Node {
    Node::Link(target.to_string())
}
