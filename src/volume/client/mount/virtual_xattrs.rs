//! Virtual extended attributes, which exist only on the mount. They describe where a file is, and
//! resolve split-brain.

use bytes::Bytes;

use crate::volume::client::dht::Files;
use crate::volume::client::heal;
use crate::volume::client::session::Session;
use crate::volume::definition::Brick;
use crate::volume::gfid::Gfid;
use crate::volume::heal::Choice;
use crate::volume::options::Settings;
use crate::volume::replicate::Blames;
use crate::volume::rpc::Fop;
use crate::volume::xattr::{self, Kind};

/// Returns the value of a virtual attribute, or `None` if `key` is not one.
pub fn get(files: &Files, gfid: Gfid, key: &[u8]) -> Option<Result<Bytes, i32>> {
    let key = std::str::from_utf8(key).ok()?;
    if let Some(name) = key.strip_prefix("dht.file.hashed-subvol.") {
        let graph = files.graph();
        return Some(files.hashed(&graph, gfid, name.as_bytes()).map(|at| graph.name(at).into()));
    }
    if let Some(name) = key.strip_prefix("glusterfs.get_real_filename:") {
        return Some(real_name(files, gfid, name.as_bytes()));
    }
    match key {
        "glusterfs.gfidtopath" => Some(all_paths(files, gfid)),
        "glusterfs.ancestry.path" => Some(path(files, gfid)),
        "trusted.glusterfs.node-uuid" => Some(peers(files, gfid).map(|all| all[0].clone().into())),
        "trusted.glusterfs.list-node-uuids" => {
            Some(peers(files, gfid).map(|all| all.join(" ").into()))
        }
        "replica.split-brain-status" => Some(split_brain_status(files, gfid)),
        "glusterfs.gfid.string" => Some(Ok(gfid.to_string().into())),
        "trusted.glusterfs.pathinfo" | "glusterfs.pathinfo" => Some(pathinfo(files, gfid)),
        _ => None,
    }
}

/// Returns a file's locations on the bricks that are up, such as `(<DISTRIBUTE:gv0-dht>
/// (<REPLICATE:gv0-replicate-0> <POSIX(/b):server1:/b/f> …))`. The DHT part is omitted if there is
/// only one replica set.
fn pathinfo(files: &Files, gfid: Gfid) -> Result<Bytes, i32> {
    let graph = files.graph();
    let volume = &graph.volume;
    let is_dir = files.stat(gfid)?.iatt.is_dir();
    let set = files.set_of(gfid)?;
    let path = set.tell(gfid, &Fop::Path { gfid })?.bytes()?;
    let path = String::from_utf8_lossy(&path);
    let replica = volume.replica.max(1);
    let by_uuid = Settings::of(volume).node_uuid_pathinfo;
    let host = |brick: &Brick| if by_uuid { brick.peer.to_string() } else { brick.host.clone() };
    let one = |i: usize| {
        let up = graph.sets[i].wire.up();
        let bricks = volume.bricks.iter().skip(i * replica).take(replica).enumerate();
        let bricks = bricks.filter(|(kid, _)| up.has(*kid)).map(|(_, brick)| brick);
        let copies: Vec<String> =
            bricks.map(|b| format!("<POSIX({0}):{1}:{0}{path}>", b.path, host(b))).collect();
        let copies = copies.join(" ");
        if volume.is_replicated() {
            format!("(<REPLICATE:{}> {copies})", graph.name(i))
        } else {
            copies
        }
    };
    let whole: Vec<usize> = (0..graph.sets.len())
        .filter(|i| is_dir || std::sync::Arc::ptr_eq(&graph.sets[*i], &set))
        .collect();
    let places: Vec<String> = whole.into_iter().map(one).collect();
    if graph.sets.len() == 1 {
        return Ok(places.concat().into());
    }
    let mut text = format!("(<DISTRIBUTE:{}-dht> {})", volume.name, places.join(" "));
    if is_dir {
        let layout = files.layout(&graph, gfid)?;
        let range = |(i, r): (usize, &Option<crate::volume::layout::Range>)| {
            let r = r.unwrap_or_default();
            format!("({} {} {})", graph.name(i), r.start, r.stop)
        };
        let ranges: Vec<String> = layout.0.iter().enumerate().map(range).collect();
        text = format!("({text} ({}-dht-layout {}))", volume.name, ranges.join(" "));
    }
    Ok(text.into())
}

/// Sets a virtual attribute, or returns `None` if `key` is not one. The value is a brick's AFR
/// client name, such as `gv0-client-0`.
///
/// `replica.split-brain-choice` makes this mount read that replica, until the attribute is set to
/// `none`. `replica.split-brain-heal-finalize` heals the other replicas from the named replica.
pub fn set(session: &Session, gfid: Gfid, key: &[u8], value: &[u8]) -> Option<Result<(), i32>> {
    let is_final = match key {
        b"replica.split-brain-choice" => false,
        b"replica.split-brain-heal-finalize" => true,
        _ => return None,
    };
    let choose = || {
        let set = session.files.set_of(gfid)?;
        if value == b"none" && !is_final {
            set.choose(gfid, None);
            return Ok(());
        }
        let source = set.shape.slots.iter().position(|slot| slot.as_bytes() == value);
        let source = source.filter(|kid| !set.shape.arbiters.has(*kid)).ok_or(libc::EINVAL)?;
        if !set.wire.up().has(source) {
            return Err(libc::ENOTCONN);
        }
        if is_final {
            heal::retry_while_busy(|| heal::inode(&set, gfid, Some(Choice::Source(source))))?
                .tell(session, &set, gfid);
        }
        set.choose(gfid, (!is_final).then_some(source));
        Ok(())
    };
    Some(choose())
}

fn split_brain_status(files: &Files, gfid: Gfid) -> Result<Bytes, i32> {
    let set = files.set_of(gfid)?;
    let copies = set.ask_inode(set.ready()?, &Fop::Stat { gfid });
    let blames = Blames::new(&set.shape, copies.iter().map(|copy| copy.as_ref().ok()));
    let split = [Kind::Data, Kind::Metadata].map(|kind| blames.is_split(kind));
    if split == [false; 2] {
        return Ok("The file is not under data or metadata split-brain".into());
    }
    let [data, metadata] = split.map(|is_split| if is_split { "yes" } else { "no" });
    let choices =
        (blames.present() - set.shape.arbiters).iter().map(|kid| set.shape.slots[kid].as_str());
    let choices = choices.collect::<Vec<_>>().join(",");
    Ok(format!("data-split-brain:{data}    metadata-split-brain:{metadata}    Choices:{choices}")
        .into())
}

fn path(files: &Files, gfid: Gfid) -> Result<Bytes, i32> {
    files.tell(gfid, &Fop::Path { gfid })?.bytes()
}

/// Returns the paths of all of a file's hard links, separated by colons.
fn all_paths(files: &Files, gfid: Gfid) -> Result<Bytes, i32> {
    let mut paths = Vec::new();
    for (key, value) in files.tell(gfid, &Fop::Xattrs { gfid, internal: true })?.xattrs()? {
        if let Some((parent, name)) = xattr::parse_gfid2path(&key, &value) {
            let parent = path(files, parent)?;
            paths.push([parent.strip_suffix(b"/").unwrap_or(&parent), b"/", name].concat());
        }
    }
    if paths.is_empty() { path(files, gfid) } else { Ok(paths.join(&b':').into()) }
}

/// Returns the entry of a directory that matches `name`, ignoring ASCII case.
fn real_name(files: &Files, dir: Gfid, name: &[u8]) -> Result<Bytes, i32> {
    let names = files.readdir(dir, false)?.into_iter().map(|entry| entry.name);
    let matching = names.filter(|other| other.eq_ignore_ascii_case(name));
    matching.max_by_key(|other| other == name).ok_or(libc::ENOENT)
}

/// Returns the UUIDs of the servers that hold a file's replicas.
fn peers(files: &Files, gfid: Gfid) -> Result<Vec<String>, i32> {
    let (graph, set) = (files.graph(), files.set_of(gfid)?);
    let mut sets = graph.sets.iter().zip(graph.volume.sets());
    let (_, bricks) = sets.find(|(other, _)| other.shape == set.shape).ok_or(libc::ESTALE)?;
    Ok(bricks.iter().map(|brick| brick.peer.to_string()).collect())
}
