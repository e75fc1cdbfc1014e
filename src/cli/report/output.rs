//! Writes the report's files without destroying anything that the student wrote.

use std::path::{Path, PathBuf};

use super::failure::Failure;
use super::syllabus::io_error;
use crate::files::{read_limited, write_atomically};
use crate::i18n::Message;
use crate::lab::sealed_log::digest;
use crate::report::hand_in::{FILE_LIMIT, GENERATOR};
use crate::report::printable;

/// How many hashes of written files are remembered.
const REMEMBERED: usize = 200;

/// Returns true if `path` does not exist, is an empty file, or has contents for which the predicate
/// `is_ours` returns true.
fn is_replaceable(path: &Path, is_ours: impl Fn(&[u8]) -> bool) -> bool {
    match path.symlink_metadata() {
        Err(_) => true,
        // Never write through a symbolic link. A program in a world could have created the link to
        // point outside the folder that the world may write to.
        Ok(old) if !old.is_file() => false,
        Ok(_) => read_limited(path, FILE_LIMIT).is_ok_and(|old| old.is_empty() || is_ours(&old)),
    }
}

/// Writes an HTML or Markdown report and prints its path. An existing file is replaced only if it
/// is an earlier report.
pub(super) fn write_report(path: &Path, text: &str) -> Result<(), Failure> {
    if !is_replaceable(path, |old| String::from_utf8_lossy(old).contains(GENERATOR)) {
        return Err(Message::new("report-not-ours").with("file", path.display()).into());
    }
    write_atomically(path, text.as_bytes()).map_err(|error| io_error(path, error))?;
    println!("{}", shown(path));
    Ok(())
}

/// Writes the PDF of `terrarium report --pdf` and prints its path. An existing file is replaced
/// only if it is a PDF.
pub(super) fn write_pdf(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    if !is_replaceable(path, |old| old.starts_with(b"%PDF")) {
        return Err(Message::new("report-not-ours").with("file", path.display()).into());
    }
    write_atomically(path, bytes).map_err(|error| io_error(path, error))?;
    println!("{}", shown(path));
    Ok(())
}

/// Writes a Word or PDF copy of the report at `page`, and returns the path of the copy.
///
/// The student may have edited an earlier copy. A file is therefore replaced only if its hash is in
/// the list `written`; otherwise the new copy gets a name such as `homework (2).docx`.
pub(super) fn write_copy(
    page: &Path,
    extension: &str,
    bytes: &[u8],
    written: &mut Vec<String>,
) -> Result<PathBuf, Failure> {
    let first = sibling(page, extension);
    let stem = first.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let numbered = (2..1000).map(|n| first.with_file_name(format!("{stem} ({n}).{extension}")));
    let mut names = std::iter::once(first.clone()).chain(numbered);
    let is_unchanged = |old: &[u8]| old == bytes || written.contains(&digest(&[old]));
    let path = names.find(|path| is_replaceable(path, is_unchanged));
    let path = path.ok_or_else(|| Message::new("report-not-ours").with("file", first.display()))?;
    write_atomically(&path, bytes).map_err(|error| io_error(&path, error))?;
    if path != first {
        super::failure::warn(&Message::new("report-copy-kept").with("file", first.display()));
    }
    written.push(digest(&[bytes]));
    written.drain(..written.len().saturating_sub(REMEMBERED));
    Ok(path)
}

/// Returns the path of the file with this extension next to `page`. The result always differs from
/// `page`.
pub(super) fn sibling(page: &Path, extension: &str) -> PathBuf {
    let path = page.with_extension(extension);
    if path == page { page.with_extension(format!("{extension}.{extension}")) } else { path }
}

/// Formats a path for the terminal.
pub(super) fn shown(path: &Path) -> String {
    printable(&std::path::absolute(path).unwrap_or_else(|_| path.into()).to_string_lossy())
}
