//! glusterd's persistent store in `/var/lib/glusterd`.
//!
//! `glusterd.json` holds the whole state and is replaced atomically, so a crash leaves either the
//! old state or the new one. The files in GlusterFS's own layout (`glusterd.info`, `peers/`,
//! `vols/`) are generated from it for users to read.
//!
//! | version | how it is recognised |
//! |---|---|
//! | 1 | only GlusterFS's layout, without `glusterd.json` |
//! | 2 | `glusterd.json` without a `format` field |
//! | 3 | `glusterd.json` with `"format": 3` |

mod export;
mod version1;

use std::fs;
use std::io;
use std::path::Path;

use serde::Deserialize;
use uuid::Uuid;

pub(super) use export::export;

use super::server_paths::MIGRATION_MARKER;
use super::state::State;
use crate::files::{self, stored};
use crate::i18n::Message;

const FILE: &str = "glusterd.json";
/// The size limit of each file in the store.
const LIMIT: u64 = 16 << 20;

/// Loads the store, and migrates it if it has an older version. A new server gets a UUID.
///
/// A newer or damaged store is an error and is left as it is.
pub fn open(dir: &Path) -> io::Result<State> {
    fs::create_dir_all(dir).map_err(|e| with_path(dir, &e))?;
    let current: Option<State> = stored::read(&dir.join(FILE), LIMIT).map_err(io::Error::other)?;
    let is_unused = |state: &State| state.peers.is_empty() && state.volumes.is_empty();
    let state = match (current, has_version1(dir)) {
        (Some(state), false) => return Ok(state),
        // Version 2 ignored a version 1 store and created an empty store beside it. If the user has
        // built a new pool since then, keep using that pool and set the old files aside.
        (Some(state), true) if !is_unused(&state) => {
            let folder = version1::set_aside(dir).map_err(|e| with_path(dir, &e))?;
            eprintln!("{}", Message::new("gluster-store-set-aside").with("path", folder.display()));
            state
        }
        // Saving is the commit point of the migration. No old file is changed until the new state
        // is saved.
        (_, true) => {
            let state = version1::read(dir).map_err(io::Error::other)?;
            replace(&dir.join(MIGRATION_MARKER), "")?;
            state
        }
        (None, false) => State { uuid: Uuid::new_v4(), ..State::default() },
    };
    save(dir, &state).map(|()| state)
}

/// Returns true if the folder holds a version 1 store that has not been migrated.
fn has_version1(dir: &Path) -> bool {
    #[derive(Deserialize)]
    struct Header {
        format: Option<u64>,
        uuid: Uuid,
    }
    if !dir.join("glusterd.info").exists() {
        return false;
    }
    let bytes = files::read_limited(&dir.join(FILE), LIMIT).unwrap_or_default();
    serde_json::from_slice::<Header>(&bytes).ok().is_none_or(|header| {
        header.format.is_none() && version1::identity(dir).ok() != Some(header.uuid)
    })
}

pub fn save(dir: &Path, state: &State) -> io::Result<()> {
    let file = dir.join(FILE);
    stored::write(&file, state).map_err(|e| with_path(&file, &e))
}

/// Replaces a file atomically.
pub fn replace(path: &Path, text: &str) -> io::Result<()> {
    files::write_atomically(path, text.as_bytes()).map_err(|e| with_path(path, &e))
}

fn with_path(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;
    use crate::volume::definition::{Status, Volume};
    use crate::volume::glusterd::protocol::Peer;

    /// Writes a version 1 store by exporting a state, because exported files have the version 1
    /// layout.
    fn old_store(dir: &Path) -> State {
        let mut gv0 = Volume { status: Status::Started, arbiter: 1, ..volume(3, 3) };
        gv0.set_option("cluster.quorum-type", "fixed");
        for (slot, brick) in [4, 1, 2].into_iter().zip(&mut gv0.bricks) {
            brick.slot = Some(slot);
        }
        let peer = Peer { uuid: Uuid::from_u128(1), hostname: "server2".into(), names: vec![] };
        let mut state = State { uuid: Uuid::from_u128(9), peers: vec![peer], ..State::default() };
        state.volumes.insert("gv0".into(), gv0);
        export(dir, "server1", &state).unwrap();
        state
    }

    #[test]
    fn a_damaged_or_newer_store_is_an_error_and_stays_untouched() {
        let dir = tempfile::tempdir().unwrap();
        for text in ["{}", r#"{"format":4}"#] {
            fs::write(dir.path().join(FILE), text).unwrap();
            assert!(open(dir.path()).unwrap_err().to_string().contains(FILE));
            assert_eq!(fs::read_to_string(dir.path().join(FILE)).unwrap(), text);
        }
    }

    #[test]
    fn version_1_is_migrated_even_after_version_2_began_an_empty_store() {
        let dir = tempfile::tempdir().unwrap();
        let old = old_store(dir.path());
        fs::write(dir.path().join(FILE), serde_json::to_vec(&State::default()).unwrap()).unwrap();
        let state = open(dir.path()).unwrap();
        assert_eq!((state.uuid, state.peers, state.volumes), (old.uuid, old.peers, old.volumes));
        assert!(!has_version1(dir.path()));
    }

    #[test]
    fn version_1_is_set_aside_if_version_2_has_a_pool_of_its_own() {
        let dir = tempfile::tempdir().unwrap();
        old_store(dir.path());
        let newer = State { peers: vec![Peer::default()], ..State::default() };
        fs::write(dir.path().join(FILE), serde_json::to_vec(&newer).unwrap()).unwrap();
        assert_eq!(open(dir.path()).unwrap().peers, newer.peers);
        assert!(dir.path().join("version1/vols/gv0/info").exists());
    }

    #[test]
    fn a_damaged_version_1_volume_stops_the_migration() {
        let dir = tempfile::tempdir().unwrap();
        old_store(dir.path());
        fs::write(dir.path().join("vols/gv0/info"), "type=2\n").unwrap();
        assert!(open(dir.path()).unwrap_err().to_string().contains("vols/gv0/info"));
        assert!(!dir.path().join(FILE).exists());
    }
}
