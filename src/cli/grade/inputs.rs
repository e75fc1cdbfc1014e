//! Finds and reads submissions in files, folders and zip archives.
//!
//! Archives are read in memory, one entry at a time. Nothing is written to disk, so the names in an
//! archive are only labels and are never used as paths.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{BufReader, Cursor, Read, Seek};
use std::path::{Path, PathBuf};

use zip::ZipArchive;

use crate::files::{Problem, read_limited, text};
use crate::i18n::{Message, size};
use crate::report::copied_work::is_companion;
use crate::report::hand_in::{FILE_LIMIT, is_litter};
use crate::report::overview;

/// The size limit, in bytes, of an archive from a learning platform such as Moodle. It applies to
/// both the packed and the unpacked size.
const ARCHIVE_LIMIT: u64 = 4 << 30;
/// The maximum number of entries in an archive, including the entries of nested archives.
const ENTRY_LIMIT: usize = 20_000;

/// One file that may be a submission.
pub(super) struct Input {
    /// The file's path. For an archive entry, this is the archive's path followed by the entry's
    /// path.
    pub name: String,
    pub contents: Result<Vec<u8>, Message>,
}

/// Lists the given files and all files below the given folders, omitting the paths in `except`.
pub(super) fn list(paths: &[PathBuf], except: &[&Path]) -> BTreeSet<PathBuf> {
    let except: Vec<_> = except.iter().filter_map(|path| path.canonicalize().ok()).collect();
    let is_wanted = |path: &PathBuf| !path.canonicalize().is_ok_and(|path| except.contains(&path));
    paths.iter().cloned().flat_map(files_in).filter(is_wanted).collect()
}

fn files_in(path: PathBuf) -> Vec<PathBuf> {
    let Ok(folder) = std::fs::read_dir(&path) else { return vec![path] };
    let is_real = |entry: &std::fs::DirEntry| {
        entry.file_type().is_ok_and(|kind| kind.is_file() || kind.is_dir())
            && !is_litter(&entry.file_name().to_string_lossy())
    };
    folder.flatten().filter(is_real).flat_map(|entry| files_in(entry.path())).collect()
}

/// Reads a file and passes it to the callback `found`. For a zip archive, passes each entry
/// instead.
pub(super) fn read(path: &Path, found: &mut dyn FnMut(Input)) {
    let name = path.display().to_string();
    let file = Some(path).filter(|path| path.is_file()).and_then(|path| File::open(path).ok());
    if let Some(mut file) = file.filter(|_| may_be_archive(&name)) {
        let mut magic = [0; 4];
        if file.read_exact(&mut magic).is_ok() && magic == *b"PK\x03\x04" {
            if file.metadata().is_ok_and(|metadata| metadata.len() > ARCHIVE_LIMIT) {
                return found(Input { name, contents: Err(too_large(ARCHIVE_LIMIT)) });
            }
            let mut reader =
                Unpacker { bytes_left: ARCHIVE_LIMIT, entries_left: ENTRY_LIMIT, found };
            if reader.unpack(&name, BufReader::new(file), true) {
                return;
            }
        }
    }
    let contents = read_limited(path, FILE_LIMIT).map_err(|error| match error.problem {
        Problem::TooLarge { limit } => too_large(limit),
        _ => error.message(),
    });
    emit(name, contents, found);
}

/// Returns false for Word files, which are zip archives too but contain no submissions.
fn may_be_archive(name: &str) -> bool {
    !is_companion(name)
}

fn too_large(limit: u64) -> Message {
    Message::new("unreadable-file-size").with("limit", size(limit))
}

fn emit(name: String, contents: Result<Vec<u8>, Message>, found: &mut dyn FnMut(Input)) {
    let start = contents.as_deref().map_or(&[][..], |bytes| &bytes[..bytes.len().min(512)]);
    if String::from_utf8_lossy(start).contains(overview::MARK) {
        return;
    }
    let is_copy =
        is_companion(&name) && [&b"PK"[..], b"%PDF"].iter().any(|magic| start.starts_with(magic));
    found(Input {
        name,
        contents: if is_copy { Err(Message::new("unreadable-copy")) } else { contents },
    });
}

struct Unpacker<'a> {
    bytes_left: u64,
    entries_left: usize,
    found: &'a mut dyn FnMut(Input),
}

impl Unpacker<'_> {
    /// Passes each entry of an archive to the callback. Archives inside the archive are opened if
    /// `is_outer` is true, because students often zip their files. Returns false if the archive
    /// cannot be opened or has no files.
    fn unpack(&mut self, name: &str, reader: impl Read + Seek, is_outer: bool) -> bool {
        let Ok(mut archive) = ZipArchive::new(reader) else { return false };
        let mut has_files = false;
        for index in 0..archive.len() {
            if self.entries_left == 0 || self.bytes_left == 0 {
                let why = Message::new("unreadable-archive-size").with("entries", ENTRY_LIMIT);
                let contents = Err(why.with("limit", size(ARCHIVE_LIMIT)));
                (self.found)(Input { name: name.into(), contents });
                return true;
            }
            self.entries_left -= 1;
            let path = match archive.by_index_raw(index) {
                Ok(entry) if entry.is_file() => entry_path(entry.name_raw()),
                Ok(_) => continue,
                Err(_) => format!("#{}", index + 1),
            };
            if path.split('/').filter(|part| !["", ".", ".."].contains(part)).any(is_litter) {
                continue;
            }
            has_files = true;
            let (name, contents) = (format!("{name}/{path}"), self.read_entry(&mut archive, index));
            let inner = contents.as_deref().ok().filter(|bytes| bytes.starts_with(b"PK\x03\x04"));
            let inner = inner.filter(|_| is_outer && may_be_archive(&name));
            if !inner.is_some_and(|bytes| self.unpack(&name, Cursor::new(bytes), false)) {
                emit(name, contents, self.found);
            }
        }
        has_files
    }

    fn read_entry(
        &mut self,
        archive: &mut ZipArchive<impl Read + Seek>,
        index: usize,
    ) -> Result<Vec<u8>, Message> {
        let failed =
            |why: &dyn std::fmt::Display| Message::new("unreadable-entry").with("why", why);
        let entry = archive.by_index(index).map_err(|why| failed(&why))?;
        if entry.size() > FILE_LIMIT {
            return Err(too_large(FILE_LIMIT));
        }
        // The size that the archive declares for the entry may be wrong.
        let mut bytes = Vec::new();
        let read = entry.take(FILE_LIMIT + 1).read_to_end(&mut bytes);
        self.bytes_left = self.bytes_left.saturating_sub(bytes.len() as u64);
        match read.map_err(|why| failed(&why))? as u64 {
            0..=FILE_LIMIT => Ok(bytes),
            _ => Err(too_large(FILE_LIMIT)),
        }
    }
}

/// Decodes an entry's name. Chinese versions of Windows write names in GBK, with backslashes.
fn entry_path(raw: &[u8]) -> String {
    let name =
        text::decode(raw).map_or_else(|| String::from_utf8_lossy(raw).into(), |name| name.text);
    name.replace('\\', "/")
}
