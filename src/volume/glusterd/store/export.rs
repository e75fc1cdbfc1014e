//! Writes the state as files in GlusterFS's layout, which guides and scripts look at.
//!
//! These files are regenerated after every change, so editing them has no effect. Fields of
//! features that Terrarium lacks have the values of a volume that does not use them.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs;
use std::io;
use std::path::Path;

use uuid::Uuid;
use xxhash_rust::xxh64::xxh64;

use crate::volume::definition::{Brick, Volume};
use crate::volume::glusterd::hosts::ALIASES;
use crate::volume::glusterd::protocol::Peer;
use crate::volume::glusterd::state::State;
use crate::volume::glusterd::task::Task;
use crate::volume::glusterd::volfile;

/// File contents by path, relative to the store.
type Files = BTreeMap<String, String>;

/// Writes the files that have changed, and removes those of former peers, volumes and bricks.
/// `server` is this server's name.
pub(in crate::volume::glusterd) fn export(
    dir: &Path,
    server: &str,
    state: &State,
) -> io::Result<()> {
    let mut files = Files::from([
        ("glusterd.info".into(), format!("UUID={}\noperating-version=100000\n", state.uuid)),
        ("options".into(), lines(state.pool_options.values.iter().map(|(k, v)| (k, v)))),
        (ALIASES.into(), aliases(server, state)),
    ]);
    files.extend(state.peers.iter().map(|peer| (format!("peers/{}", peer.uuid), peer_file(peer))));
    for (name, volume) in &state.volumes {
        let own = volume_files(volume, state.tasks.get(name));
        files.extend(own.into_iter().map(|(file, text)| (format!("vols/{name}/{file}"), text)));
    }
    for (name, text) in &files {
        let path = dir.join(name);
        if fs::read_to_string(&path).ok().as_ref() != Some(text) {
            path.parent().map_or(Ok(()), fs::create_dir_all)?;
            // Other processes read `aliases`, so they must never see it half written.
            let temporary = dir.join("export.tmp");
            fs::write(&temporary, text)?;
            fs::rename(&temporary, &path)?;
        }
    }
    let is_stale = |path: &str| !files.contains_key(path);
    remove_stale(dir, "peers", is_stale)?;
    remove_stale(dir, "vols", |path| is_stale(&format!("{path}/info")))?;
    for name in state.volumes.keys() {
        remove_stale(dir, &format!("vols/{name}/bricks"), is_stale)?;
        let is_generated = |path: &str| path.ends_with(".vol") || path.ends_with(".info");
        remove_stale(dir, &format!("vols/{name}"), |path| is_generated(path) && is_stale(path))?;
    }
    Ok(())
}

fn remove_stale(dir: &Path, folder: &str, is_stale: impl Fn(&str) -> bool) -> io::Result<()> {
    fs::create_dir_all(dir.join(folder))?;
    for entry in fs::read_dir(dir.join(folder))? {
        let entry = entry?;
        if is_stale(&format!("{folder}/{}", entry.file_name().to_string_lossy())) {
            match entry.file_type()?.is_dir() {
                true => fs::remove_dir_all(entry.path())?,
                false => fs::remove_file(entry.path())?,
            }
        }
    }
    Ok(())
}

fn lines(pairs: impl IntoIterator<Item = (impl Display, impl Display)>) -> String {
    pairs.into_iter().map(|(key, value)| format!("{key}={value}\n")).collect()
}

/// Maps every name that was used for a peer or a brick to its server.
fn aliases(server: &str, state: &State) -> String {
    let mut servers: BTreeMap<&str, &str> = BTreeMap::new();
    for peer in &state.peers {
        servers.extend(peer.names.iter().map(|name| (&**name, &*peer.hostname)));
    }
    for brick in state.volumes.values().flat_map(|volume| &volume.bricks) {
        match state.peers.iter().find(|peer| peer.uuid == brick.peer) {
            Some(peer) => servers.insert(&brick.host, &peer.hostname),
            None if brick.peer == state.uuid => servers.insert(&brick.host, server),
            None => None,
        };
    }
    servers.retain(|alias, server| alias != server);
    servers.iter().map(|(alias, server)| format!("{alias} {server}\n")).collect()
}

fn peer_file(peer: &Peer) -> String {
    let names = (1..).zip(peer.shown_names()).map(|(n, name)| (format!("hostname{n}"), name));
    format!("uuid={}\nstate=3\n{}", peer.uuid, lines(names))
}

fn volume_files(volume: &Volume, task: Option<&Task>) -> Files {
    let mut files: Files = volfile::all(volume).into_iter().collect();
    for (index, brick) in volume.bricks.iter().enumerate() {
        files.insert(format!("bricks/{}", brick_file_name(brick)), brick_file(volume, index));
    }
    let info = info_file(volume);
    files.insert("cksum".into(), format!("info={}\n", xxh64(info.as_bytes(), 0) as u32));
    files.insert("info".into(), info);
    files.extend(task.map(|task| ("node_state.info".into(), task_file(task))));
    files
}

/// Returns `server1:-data-brick1-gv0`.
fn brick_file_name(brick: &Brick) -> String {
    brick.name().replace('/', "-")
}

fn info_file(volume: &Volume) -> String {
    let (kind, sub_count) = if volume.is_replicated() { (2, volume.replica) } else { (0, 0) };
    let (username, password) = volfile::credentials(volume.id);
    let head = format!(
        "type={kind}\ncount={}\nstatus={}\nsub_count={sub_count}\nreplica_count={}\n\
         arbiter_count={}\ndisperse_count=0\nredundancy_count=0\nversion={}\ntransport-type=0\n\
         volume-id={}\nusername={username}\npassword={password}\nop-version=100000\n\
         client-op-version=100000\nquota-version=0\nparent_volname=N/A\nrestored_from_snap={}\n\
         snap-max-hard-limit=256\ncommit-hash={}\n",
        volume.bricks.len(),
        volume.status as u8,
        volume.replica,
        volume.arbiter,
        volume.version,
        volume.id,
        Uuid::nil(),
        volume.commit_hash,
    );
    let bricks = volume.bricks.iter().enumerate();
    let bricks = bricks.map(|(index, brick)| (format!("brick-{index}"), brick_file_name(brick)));
    head + &lines(volume.options.iter().map(|(key, value)| (key, value))) + &lines(bricks)
}

fn brick_file(volume: &Volume, index: usize) -> String {
    let Brick { host, path, peer, port, decommissioned, .. } = &volume.bricks[index];
    format!(
        "uuid={peer}\nhostname={host}\npath={path}\nreal_path={path}\nlisten-port={port}\n\
         rdma.listen-port=0\ndecommissioned={}\nbrick-id={}\nmount_dir={path}\nsnap-status=0\n",
        u8::from(*decommissioned),
        volume.client_name(index),
    )
}

fn task_file(task: &Task) -> String {
    let progress = &task.progress;
    format!(
        "rebalance_status={}\nstatus={}\nrebalance_op={}\nrebalance-id={}\nrebalanced-files={}\n\
         size={}\nscanned={}\nfailures={}\nskipped={}\nrun-time={}\nmode={}\n",
        u8::from(task.is_running()),
        progress.state as u8,
        if task.is_removal() { 5 } else { 19 },
        task.id,
        progress.files,
        progress.size,
        progress.scanned,
        progress.failures,
        progress.skipped,
        progress.seconds,
        task.mode.word(),
    )
}
