//! Reads a version 1 store, which consisted of `key=value` files in GlusterFS's layout.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::ValueEnum;
use uuid::Uuid;

use super::LIMIT;
use crate::files::{FileError, Problem, text};
use crate::i18n::Message;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::glusterd::hosts::server_name;
use crate::volume::glusterd::protocol::Peer;
use crate::volume::glusterd::state::State;
use crate::volume::glusterd::task::Task;
use crate::volume::handshake::{Defrag, DefragMode, DefragState};

/// The lines of one `key=value` file.
struct Fields {
    path: PathBuf,
    pairs: Vec<(String, String)>,
}

impl Fields {
    fn read(path: PathBuf) -> Result<Self, FileError> {
        let text = text::read(&path, LIMIT)?.text;
        let pairs = text.lines().map(|line| line.split_once('=').unwrap_or((line, "")));
        let pairs = pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).collect();
        Ok(Self { path, pairs })
    }

    /// Returns `None` if the file does not exist.
    fn read_optional(path: PathBuf) -> Result<Option<Self>, FileError> {
        path.exists().then(|| Self::read(path)).transpose()
    }

    fn get<T: FromStr>(&self, key: &str) -> Result<T, FileError> {
        let value = self.pairs.iter().find(|(own, _)| own == key);
        value.and_then(|(_, value)| value.parse().ok()).ok_or_else(|| self.invalid(key))
    }

    fn invalid(&self, key: &str) -> FileError {
        let why = Message::new("gluster-store-bad-field").with("key", key);
        FileError::new(&self.path, Problem::Damaged(why.to_string()))
    }
}

pub(super) fn identity(dir: &Path) -> Result<Uuid, FileError> {
    Fields::read(dir.join("glusterd.info"))?.get("UUID")
}

/// Reads the whole store. Any file that cannot be read is an error, so nothing is dropped.
pub(super) fn read(dir: &Path) -> Result<State, FileError> {
    let mut state = State { uuid: identity(dir)?, ..State::default() };
    for path in entries(&dir.join("peers"))? {
        state.peers.push(peer(&Fields::read(path)?)?);
    }
    state.peers.sort_by(|a, b| a.hostname.cmp(&b.hostname));
    if let Some(options) = Fields::read_optional(dir.join("options"))? {
        state.pool_options.values = options.pairs;
    }
    if let Some(deleted) = Fields::read_optional(dir.join("deleted"))? {
        for (id, _) in &deleted.pairs {
            state.deleted.insert(id.parse().map_err(|_| deleted.invalid(id))?);
        }
    }
    for folder in entries(&dir.join("vols"))? {
        // `info` was written last, so a folder without it is a creation that never finished.
        let Some(info) = Fields::read_optional(folder.join("info"))? else { continue };
        let volume = volume(&folder, &info)?;
        if let Some(fields) = Fields::read_optional(folder.join("node_state.info"))? {
            state.tasks.insert(volume.name.clone(), task(&volume.name, &fields)?);
        }
        state.volumes.insert(volume.name.clone(), volume);
    }
    Ok(state)
}

/// Moves the store into the subfolder `version1`, and returns that folder. `glusterd.info` moves
/// last, so an interrupted call is completed at the next start.
pub(super) fn set_aside(dir: &Path) -> io::Result<PathBuf> {
    let folder = dir.join("version1");
    fs::create_dir_all(&folder)?;
    for name in ["peers", "vols", "options", "deleted", "glusterd.info"] {
        if dir.join(name).exists() {
            fs::rename(dir.join(name), folder.join(name))?;
        }
    }
    Ok(folder)
}

/// Lists a folder, without the temporary files of interrupted writes.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, FileError> {
    let list = || fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect();
    let listed: io::Result<Vec<PathBuf>> = if folder.exists() { list() } else { Ok(vec![]) };
    let mut paths = listed.map_err(|error| FileError::new(folder, Problem::Io(error)))?;
    paths.retain(|path| path.extension().is_none_or(|extension| extension != "tmp"));
    Ok(paths)
}

fn peer(fields: &Fields) -> Result<Peer, FileError> {
    let hostname = server_name(&fields.get::<String>("hostname1")?);
    let names = fields.pairs.iter().filter(|(key, _)| key.starts_with("hostname"));
    let mut names: Vec<String> = names.map(|(_, name)| name.clone()).collect();
    if names == [hostname.as_str()] {
        names.clear();
    }
    Ok(Peer { uuid: fields.get("uuid")?, hostname, names })
}

fn volume(folder: &Path, info: &Fields) -> Result<Volume, FileError> {
    let statuses = [Status::Created, Status::Started, Status::Stopped];
    let status =
        statuses.get(info.get::<usize>("status")?).ok_or_else(|| info.invalid("status"))?;
    let mut bricks = vec![];
    for index in 0..info.get::<usize>("count")? {
        let file: String = info.get(&format!("brick-{index}"))?;
        bricks.push(brick(&Fields::read(folder.join("bricks").join(file))?)?);
    }
    Ok(Volume {
        name: folder.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        id: info.get("volume-id")?,
        status: *status,
        replica: info.get::<usize>("replica_count")?.max(1),
        arbiter: info.get("arbiter_count")?,
        bricks,
        options: info.pairs.iter().filter(|(key, _)| key.contains('.')).cloned().collect(),
        version: info.get("version")?,
        commit_hash: info.get("commit-hash")?,
    })
}

fn brick(fields: &Fields) -> Result<Brick, FileError> {
    let id: String = fields.get("brick-id")?;
    let slot = id.rsplit_once("-client-").and_then(|(_, slot)| slot.parse().ok());
    Ok(Brick {
        host: fields.get("hostname")?,
        path: fields.get("path")?,
        peer: fields.get("uuid")?,
        port: 0,
        slot: Some(slot.ok_or_else(|| fields.invalid("brick-id"))?),
        decommissioned: fields.get::<u8>("decommissioned")? == 1,
    })
}

fn task(volume: &str, fields: &Fields) -> Result<Task, FileError> {
    use DefragState::{Completed, Failed, InProgress, NotStarted, Stopped};
    let states = [NotStarted, InProgress, Stopped, Completed, Failed];
    let state =
        states.get(fields.get::<usize>("status")?).ok_or_else(|| fields.invalid("status"))?;
    let mode = DefragMode::from_str(&fields.get::<String>("mode")?, false);
    Ok(Task {
        id: fields.get("rebalance-id")?,
        mode: mode.map_err(|_| fields.invalid("mode"))?,
        progress: Defrag {
            volume: volume.into(),
            files: fields.get("rebalanced-files")?,
            size: fields.get("size")?,
            scanned: fields.get("scanned")?,
            failures: fields.get("failures")?,
            skipped: fields.get("skipped")?,
            state: *state,
            seconds: fields.get("run-time")?,
        },
    })
}
