//! Attributes that exist on the mount only and tell about the volume.

use bytes::Bytes;

use crate::volume::client::dht::Files;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Fop;

/// The value of a virtual attribute; `None`: it is none.
pub fn get(files: &Files, gfid: Gfid, key: &[u8]) -> Option<Result<Bytes, i32>> {
    let key = std::str::from_utf8(key).ok()?;
    if let Some(name) = key.strip_prefix("dht.file.hashed-subvol.") {
        let graph = files.graph();
        return Some(files.hashed(&graph, gfid, name.as_bytes()).map(|at| graph.name(at).into()));
    }
    match key {
        "glusterfs.gfid.string" => Some(Ok(gfid.to_string().into())),
        "trusted.glusterfs.pathinfo" | "glusterfs.pathinfo" => Some(pathinfo(files, gfid)),
        _ => None,
    }
}

/// `(<DISTRIBUTE:gv0-dht> (<REPLICATE:gv0-replicate-0> <POSIX(/data/b):server1:/data/b/f> …))`; bricks that are away are left out, and
/// so is the hash where there is nothing to distribute over.
fn pathinfo(files: &Files, gfid: Gfid) -> Result<Bytes, i32> {
    let graph = files.graph();
    let volume = &graph.volume;
    let is_dir = files.stat(gfid)?.iatt.is_dir();
    let set = files.set_of(gfid)?;
    let path = set.tell(gfid, &Fop::Path { gfid })?.bytes()?;
    let path = String::from_utf8_lossy(&path);
    let replica = volume.replica.max(1);
    let one = |i: usize| {
        let up = graph.sets[i].wire.up();
        let bricks = volume.bricks.iter().skip(i * replica).take(replica).enumerate();
        let bricks = bricks.filter(|(kid, _)| up.has(*kid)).map(|(_, brick)| brick);
        let copies: Vec<String> =
            bricks.map(|b| format!("<POSIX({}):{}{path}>", b.path, b.name())).collect();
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
