//! Reading and writing files on behalf of the user.
//!
//! * [`text`] decodes a text file that a person saved, whatever its encoding.
//! * [`stored`] reads and writes the program's own versioned files (see `docs/formats.md`).
//! * [`typed`] normalises identifiers and answers that were typed with an input method.
//!
//! Every reader takes a size limit and checks it before it reads.

pub(crate) mod stored;
pub(crate) mod text;
pub(crate) mod typed;

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use crate::i18n::{Message, size};

/// Why a file could not be used. `Display` names the file and says what to do.
#[derive(Debug)]
pub(crate) struct FileError {
    pub path: PathBuf,
    pub problem: Problem,
}

#[derive(Debug)]
pub(crate) enum Problem {
    Io(io::Error),
    TooLarge {
        limit: u64,
    },
    /// The file contains NUL bytes and is not UTF-16.
    NotText,
    /// The file was written in a format version that this release does not know.
    Newer {
        found: u64,
        supported: u64,
    },
    /// The file does not parse. The text is the parser's message, with the line if there is one.
    Damaged(String),
}

impl FileError {
    pub fn new(path: &Path, problem: Problem) -> Self {
        Self { path: path.into(), problem }
    }

    pub fn is_not_found(&self) -> bool {
        matches!(&self.problem, Problem::Io(error) if error.kind() == io::ErrorKind::NotFound)
    }

    pub fn message(&self) -> Message {
        let message = match &self.problem {
            Problem::Io(error) => Message::new("file-io").with("why", error),
            Problem::TooLarge { limit } => {
                Message::new("file-too-large").with("limit", size(*limit))
            }
            Problem::NotText => Message::new("file-not-text"),
            Problem::Newer { found, supported } => {
                Message::new("file-newer").with("found", found).with("supported", supported)
            }
            Problem::Damaged(why) => Message::new("file-damaged").with("why", why),
        };
        message.with("path", self.path.display())
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

impl std::error::Error for FileError {}

/// Reads a file of at most `limit` bytes. A larger regular file is refused without being read; a
/// pipe or device is read only up to the limit.
pub(crate) fn read_limited(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    let io_error = |error| FileError::new(path, Problem::Io(error));
    let too_large = || FileError::new(path, Problem::TooLarge { limit });
    let file = File::open(path).map_err(io_error)?;
    let length = file.metadata().map_err(io_error)?.len();
    if length > limit {
        return Err(too_large());
    }
    let mut bytes = Vec::with_capacity(length as usize);
    file.take(limit + 1).read_to_end(&mut bytes).map_err(io_error)?;
    if bytes.len() as u64 > limit { Err(too_large()) } else { Ok(bytes) }
}

/// Replaces a file so that a crash leaves either the old contents or the new ones. Only the owner
/// can read the new file.
pub(crate) fn write_atomically(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut temporary = path.as_os_str().to_owned();
    temporary.push(format!(".{}.tmp", std::process::id()));
    let write = || {
        let mut options = File::options();
        let mut file =
            options.write(true).create(true).truncate(true).mode(0o600).open(&temporary)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        fs::rename(&temporary, path)
    };
    write().inspect_err(|_| drop(fs::remove_file(&temporary)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oversized_input_is_refused_even_if_it_never_ends() {
        let sparse = tempfile::NamedTempFile::new().unwrap();
        sparse.as_file().set_len(1 << 40).unwrap();
        for path in [sparse.path(), Path::new("/dev/zero")] {
            let error = read_limited(path, 1024).unwrap_err();
            assert!(matches!(error.problem, Problem::TooLarge { limit: 1024 }), "{error}");
        }
    }
}
