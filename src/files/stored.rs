//! The program's own JSON files, each of which carries a format version.
//!
//! Reading a file fails if its format is newer than this release supports, or if the file does not
//! parse. Callers must show the error and leave the file as it is.

use std::io;
use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::{FileError, Problem, text, write_atomically};

/// The format version that this release writes. Files of versions 1 and 2 have no `format` field.
pub(crate) const FORMAT: u64 = 3;

/// Returns an error if the file at `path` declares a format version newer than [`FORMAT`].
pub(crate) fn check_version(path: &Path, found: u64) -> Result<(), FileError> {
    if found > FORMAT {
        return Err(FileError::new(path, Problem::Newer { found, supported: FORMAT }));
    }
    Ok(())
}

/// The file that holds the format version of a folder.
const MARKER: &str = "format";

/// Returns the format version of a folder, or `None` if it has no marker. Fails if the version is
/// newer than this release or is unreadable.
pub(crate) fn check_folder(dir: &Path) -> Result<Option<u64>, FileError> {
    let path = dir.join(MARKER);
    let text = match text::read(&path, 64) {
        Err(error) if error.is_not_found() => return Ok(None),
        other => other?.text,
    };
    // The marker is not synced, so a power failure can leave it empty.
    if text.is_empty() {
        return Ok(None);
    }
    let damaged = |error| FileError::new(&path, Problem::Damaged(format!("{error}")));
    let version = text.trim().parse::<u64>().map_err(damaged)?;
    check_version(&path, version).map(|()| Some(version))
}

/// Marks a folder with the current format version, unless [`check_folder`] fails.
pub(crate) fn mark_folder(dir: &Path) -> Result<(), FileError> {
    if check_folder(dir)? == Some(FORMAT) {
        return Ok(());
    }
    let path = dir.join(MARKER);
    std::fs::write(&path, format!("{FORMAT}\n"))
        .map_err(|error| FileError::new(&path, Problem::Io(error)))
}

/// Reads a JSON object of at most `limit` bytes. Returns `None` if the file does not exist.
pub(crate) fn read<T: DeserializeOwned>(path: &Path, limit: u64) -> Result<Option<T>, FileError> {
    let text = match text::read(path, limit) {
        Err(error) if error.is_not_found() => return Ok(None),
        other => other?.text,
    };
    let damaged = |why: String| FileError::new(path, Problem::Damaged(why));
    let mut object: Map<String, Value> =
        serde_json::from_str(&text).map_err(|error| damaged(error.to_string()))?;
    if let Some(format) = object.shift_remove("format") {
        check_version(path, format.as_u64().ok_or_else(|| damaged(format!("format: {format}")))?)?;
    }
    serde_json::from_value(object.into()).map(Some).map_err(|error| damaged(error.to_string()))
}

/// Writes `value`, which must serialise as an object, with the current format version.
pub(crate) fn write<T: Serialize>(path: &Path, value: &T) -> io::Result<()> {
    #[derive(Serialize)]
    struct Versioned<'a, T> {
        format: u64,
        #[serde(flatten)]
        value: &'a T,
    }
    write_atomically(path, &serde_json::to_vec(&Versioned { format: FORMAT, value })?)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn older_files_open_and_newer_or_damaged_files_are_errors() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.json");
        let load = || read::<BTreeMap<String, u8>>(&path, 100);
        let value = BTreeMap::from([("a".to_string(), 1)]);
        assert_eq!(load().unwrap(), None);
        write(&path, &value).unwrap();
        assert_eq!(std::fs::read_to_string(&path).unwrap(), r#"{"format":3,"a":1}"#);
        assert_eq!(load().unwrap().as_ref(), Some(&value));
        std::fs::write(&path, r#"{"a":1}"#).unwrap();
        assert_eq!(load().unwrap(), Some(value));
        std::fs::write(&path, r#"{"format":4,"a":[]}"#).unwrap();
        assert!(matches!(load().unwrap_err().problem, Problem::Newer { found: 4, .. }));
        std::fs::write(&path, "{\"a\":1,\n}").unwrap();
        assert!(load().unwrap_err().to_string().contains("line 2"));
    }
}
