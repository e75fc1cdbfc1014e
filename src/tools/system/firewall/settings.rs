//! Reads and writes the settings file of a firewall front end.

use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::files::stored;
use crate::i18n::Message;

const MAX_BYTES: u64 = 1 << 20;

/// Returns the settings at `path`, or `None` if there are none yet.
pub(super) fn load<T: DeserializeOwned>(path: &str) -> Result<Option<T>, Message> {
    stored::read(Path::new(path), MAX_BYTES).map_err(|error| error.message())
}

pub(super) fn save(path: &str, settings: &impl Serialize) -> Result<(), Message> {
    let failed =
        |error| Message::new("system-cannot-write").with("path", path).with("reason", error);
    stored::write(Path::new(path), settings).map_err(failed)
}
