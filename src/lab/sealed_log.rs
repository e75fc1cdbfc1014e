//! The evidence log: one line for each passed step, linked by a hash chain.
//!
//! A line is `CHAIN HASH RECORD`. `RECORD` is JSON, `HASH` is its SHA-256, and `CHAIN` is the
//! SHA-256 of the previous line's `CHAIN` followed by `HASH`. Anyone who edits, removes or inserts
//! a record must therefore recompute every later line. The chain proves order and consistency, but
//! not honesty, because the student's own machine writes the log.
//!
//! Since format version 3, the first field of each record is `format`. A log can mix versions.

use std::fmt::Write as _;
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::Path;

use nix::fcntl::{Flock, FlockArg};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::files::{FileError, read_limited, stored};

/// The log's file name in the progress folder.
const NAME: &str = "book.jsonl";
/// The size limit of a log, in bytes. A full course takes a few megabytes.
pub(crate) const LIMIT: u64 = 64 << 20;

/// A record with the current format version as its first field.
#[derive(Serialize)]
pub(crate) struct Versioned<'a, T> {
    format: u64,
    #[serde(flatten)]
    record: &'a T,
}

impl<'a, T> Versioned<'a, T> {
    pub fn new(record: &'a T) -> Self {
        Self { format: stored::FORMAT, record }
    }
}

/// The fields of a record that identify its step.
#[derive(Debug, PartialEq, Deserialize)]
pub(crate) struct StepName {
    pub lab: String,
    pub step: String,
}

/// Appends a record to the log in `folder`. Fails, and leaves the log unchanged, if a newer release
/// has written to it.
pub fn append(folder: &Path, page: &impl Serialize) -> io::Result<()> {
    std::fs::create_dir_all(folder)?;
    let file = OpenOptions::new().create(true).read(true).append(true).open(folder.join(NAME))?;
    let mut file =
        Flock::lock(file, FlockArg::LockExclusive).map_err(|(_, e)| io::Error::from(e))?;
    file.write_all(seal(&text(folder)?, &Versioned::new(page))?.as_bytes())?;
    file.sync_data()
}

/// Returns the text of the log in `folder`, or an empty string if there is no log.
pub fn text(folder: &Path) -> io::Result<String> {
    load(folder).map_err(io::Error::other)
}

/// Reads the log in `folder`. Fails if it is too large or has records from a newer release.
pub(crate) fn load(folder: &Path) -> Result<String, FileError> {
    let path = folder.join(NAME);
    let text = match read_limited(&path, LIMIT) {
        // A crash can cut a line in the middle of a character. That line's hash then fails.
        Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
        Err(error) if error.is_not_found() => String::new(),
        Err(error) => return Err(error),
    };
    stored::check_version(&path, newest_format(&text))?;
    Ok(text)
}

fn records(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| line.splitn(3, ' ').nth(2))
}

/// Returns the highest format version in a log. Records without one have version 2.
pub(crate) fn newest_format(text: &str) -> u64 {
    let format =
        |json: &str| json.strip_prefix("{\"format\":")?.split([',', '}']).next()?.parse().ok();
    records(text).filter_map(format).max().unwrap_or(2)
}

/// Returns true if the log has an intact record of the step.
pub(crate) fn has_step(text: &str, step: &StepName) -> bool {
    let is_of_step = |json| serde_json::from_str::<StepName>(json).is_ok_and(|name| name == *step);
    read(text).into_iter().flatten().any(is_of_step)
}

/// Returns the chain hash of the log's last line.
pub fn last_seal(text: &str) -> &str {
    text.lines().next_back().and_then(|line| line.split(' ').next()).unwrap_or_default()
}

/// Returns the line that must be appended to the log in order to store `value`, including its
/// newline. The `book` argument is the current text of the log.
pub fn seal(book: &str, value: &impl Serialize) -> io::Result<String> {
    let json = serde_json::to_string(value)?;
    let hash = digest(&[json.as_bytes()]);
    // If a crash cut off the last line, end that line so that the new one is intact.
    let begin = if book.is_empty() || book.ends_with('\n') { "" } else { "\n" };
    Ok(format!("{begin}{} {hash} {json}\n", digest(&[last_seal(book).as_bytes(), hash.as_bytes()])))
}

/// Returns the JSON of each line: in `Ok` if the line's hashes match, and in `Err` if they do not.
/// A broken line does not invalidate the lines after it.
pub fn read(text: &str) -> Vec<Result<&str, &str>> {
    let (mut before, mut lines) = ("", Vec::new());
    for line in text.lines() {
        let mut words = line.splitn(3, ' ');
        let [seal, hash, json] = [(); 3].map(|()| words.next().unwrap_or_default());
        let holds = digest(&[before.as_bytes(), hash.as_bytes()]) == seal;
        lines.push(if holds && digest(&[json.as_bytes()]) == hash { Ok(json) } else { Err(json) });
        before = seal;
    }
    lines
}

/// Returns the SHA-256 of the concatenated parts, in hexadecimal.
pub fn digest(parts: &[&[u8]]) -> String {
    let mut hash = Sha256::new();
    parts.iter().for_each(|part| hash.update(part));
    hash.finalize().iter().fold(String::with_capacity(64), |mut hex, byte| {
        let _ = write!(hex, "{byte:02x}");
        hex
    })
}

#[cfg(test)]
mod tests {
    use super::{read, seal};

    fn book() -> Vec<String> {
        let mut text = String::new();
        for word in ["one", "two", "three"] {
            text += &seal(&text, &word).unwrap();
        }
        text.split_inclusive('\n').map(str::to_owned).collect()
    }

    const ONE: Result<&str, &str> = Ok("\"one\"");
    const THREE: Result<&str, &str> = Ok("\"three\"");

    /// An edited, removed or moved record is detected, and the other records still count.
    #[test]
    fn changed_records_are_detected() {
        let book = book();
        assert_eq!(read(&book.concat()), [ONE, Ok("\"two\""), THREE]);
        let changed =
            [&book[0], &book[1].replace("two", "2"), &book[2]].map(String::as_str).concat();
        assert_eq!(read(&changed), [ONE, Err("\"2\""), THREE]);
        assert_eq!(read(&[book[0].as_str(), &book[2]].concat()), [ONE, Err("\"three\"")]);
        assert_eq!(read(&[book[1].as_str(), &book[0]].concat())[0], Err("\"two\""));
    }
}
