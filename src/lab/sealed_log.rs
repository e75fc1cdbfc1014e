//! The book of what was passed: one line a step, each sealed over the one before.
//!
//! A line is `SEAL HASH PAGE`: the page in JSON, its SHA-256, and the SHA-256 of the seal before followed by that hash. So
//! who changes a page, takes one out or puts one in must write every seal after it anew. This shows order and consistency;
//! that the work was done honestly it cannot show, for the student's own machine writes the book.

use std::fmt::Write as _;
use std::fs::OpenOptions;
use std::io::{self, Read, Seek, Write};
use std::path::Path;

use nix::fcntl::{Flock, FlockArg};
use serde::Serialize;
use sha2::{Digest, Sha256};

/// The name of the book in the folder of the progress.
const NAME: &str = "book.jsonl";

/// Appends a page to the book in `folder`.
pub fn append(folder: &Path, page: &impl Serialize) -> io::Result<()> {
    std::fs::create_dir_all(folder)?;
    let file = OpenOptions::new().create(true).read(true).append(true).open(folder.join(NAME))?;
    let mut file =
        Flock::lock(file, FlockArg::LockExclusive).map_err(|(_, e)| io::Error::from(e))?;
    let mut text = String::new();
    file.rewind()?;
    file.read_to_string(&mut text)?;
    file.write_all(seal(&text, page)?.as_bytes())?;
    file.sync_data()
}

/// The text of the book in `folder`; empty if there is none.
pub fn text(folder: &Path) -> io::Result<String> {
    match std::fs::read_to_string(folder.join(NAME)) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(String::new()),
        read => read,
    }
}

/// The seal of the last line of a book.
pub fn last_seal(text: &str) -> &str {
    text.lines().next_back().and_then(|line| line.split(' ').next()).unwrap_or_default()
}

/// One more line for a book, with its newline.
pub fn seal(book: &str, value: &impl Serialize) -> io::Result<String> {
    let json = serde_json::to_string(value)?;
    let hash = digest(&[json.as_bytes()]);
    // A line that a crash cut off is ended, so that the next one is whole.
    let begin = if book.is_empty() || book.ends_with('\n') { "" } else { "\n" };
    Ok(format!("{begin}{} {hash} {json}\n", digest(&[last_seal(book).as_bytes(), hash.as_bytes()])))
}

/// The JSON of each line of a book; an error where text, hash and seals do not fit. A broken line breaks none but itself.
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

/// The SHA-256 of the parts, one after another, in hex.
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

    /// A page that is changed, taken out or put elsewhere is found, and the others still count.
    #[test]
    fn what_was_changed_is_broken() {
        let book = book();
        assert_eq!(read(&book.concat()), [ONE, Ok("\"two\""), THREE]);
        let changed =
            [&book[0], &book[1].replace("two", "2"), &book[2]].map(String::as_str).concat();
        assert_eq!(read(&changed), [ONE, Err("\"2\""), THREE]);
        assert_eq!(read(&[book[0].as_str(), &book[2]].concat()), [ONE, Err("\"three\"")]);
        assert_eq!(read(&[book[1].as_str(), &book[0]].concat())[0], Err("\"two\""));
    }
}
