//! Commands and replies, with Redis's names, arguments and error texts (redis.io/commands): as many as it takes to see what
//! replication does to them.

use std::fmt;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// A command that changes the state machine.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Write {
    /// SET key value.
    Set { key: Bytes, value: Bytes },
    /// DEL key …: how many there were.
    Del(Vec<Bytes>),
    /// INCR key: the new number.
    Incr(Bytes),
    /// APPEND key value: the new length.
    Append(Bytes, Bytes),
}

/// What the state machine can be asked.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Command {
    /// Goes through the log.
    Write(Write),
    /// GET key: only looks.
    Get(Bytes),
}

/// What comes back.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// A status: `OK`.
    Status(String),
    Integer(i64),
    /// A string, or nothing.
    Bulk(Option<Bytes>),
    /// An error, with its code in capitals first: `ERR …`.
    Error(String),
}

impl Reply {
    pub fn ok() -> Self {
        Reply::Status("OK".into())
    }

    /// Its approximate size in bytes, for bounding a message.
    pub fn size(&self) -> usize {
        match self {
            Reply::Status(text) | Reply::Error(text) => 8 + text.len(),
            Reply::Integer(_) | Reply::Bulk(None) => 8,
            Reply::Bulk(Some(bytes)) => 8 + bytes.len(),
        }
    }

    pub(super) fn not_an_integer() -> Self {
        Reply::Error("ERR value is not an integer or out of range".into())
    }
}

impl Command {
    /// Parses a command from its words; the first is the name, in any case. `None` if the state machine has no such
    /// command.
    pub fn parse(words: &[Bytes]) -> Option<Result<Self, String>> {
        let (name, args) = words.split_first()?;
        let name = String::from_utf8_lossy(name).to_lowercase();
        let command = match (&name[..], args) {
            ("set", [key, value]) => {
                Command::Write(Write::Set { key: own(key), value: own(value) })
            }
            ("del", keys @ [_, ..]) => Command::Write(Write::Del(keys.iter().map(own).collect())),
            ("incr", [key]) => Command::Write(Write::Incr(own(key))),
            ("append", [key, value]) => Command::Write(Write::Append(own(key), own(value))),
            ("get", [key]) => Command::Get(own(key)),
            (known, _) if NAMES.contains(&known) => {
                return Some(Err(format!("ERR wrong number of arguments for '{known}' command")));
            }
            _ => return None,
        };
        Some(Ok(command))
    }
}

/// Every command of the state machine, in lower case.
pub const NAMES: &[&str] = &["append", "del", "get", "incr", "set"];

/// A copy of its own: what is parsed shares the memory of a whole network buffer, which a log must not keep.
fn own(word: &Bytes) -> Bytes {
    Bytes::copy_from_slice(word)
}

/// A decimal number as Redis reads it: no spaces, no plus, no leading zeros.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let text = std::str::from_utf8(text).ok()?;
    let number: i64 = text.parse().ok()?;
    (number.to_string() == text).then_some(number)
}

impl Write {
    /// The bytes of its keys and values.
    pub fn size(&self) -> usize {
        match self {
            Write::Set { key, value } | Write::Append(key, value) => key.len() + value.len(),
            Write::Del(keys) => keys.iter().map(|key| key.len() + 8).sum(),
            Write::Incr(key) => key.len() + 8,
        }
    }
}

impl Command {
    /// The bytes of its keys and values.
    pub fn size(&self) -> usize {
        match self {
            Command::Write(write) => write.size(),
            Command::Get(key) => key.len(),
        }
    }
}

/// As a person would type it; long or unprintable words are shortened.
impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Write::Set { key, value } => write!(f, "SET {} {}", word(key), word(value)),
            Write::Del(keys) => {
                f.write_str("DEL")?;
                keys.iter().take(SHOWN).try_for_each(|key| write!(f, " {}", word(key)))?;
                f.write_str(if keys.len() > SHOWN { " …" } else { "" })
            }
            Write::Incr(key) => write!(f, "INCR {}", word(key)),
            Write::Append(key, value) => write!(f, "APPEND {} {}", word(key), word(value)),
        }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Write(write) => write.fmt(f),
            Command::Get(key) => write!(f, "GET {}", word(key)),
        }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Status(text) | Reply::Error(text) => f.write_str(text),
            Reply::Integer(number) => number.fmt(f),
            Reply::Bulk(None) => f.write_str("(nil)"),
            Reply::Bulk(Some(bytes)) => f.write_str(&word(bytes)),
        }
    }
}

/// So many words of a list are shown, and so many characters of a word.
const SHOWN: usize = 4;
const LETTERS: usize = 24;

fn word(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(&bytes[..bytes.len().min(4 * LETTERS)]);
    let mut shown: String = text.chars().take(LETTERS).flat_map(escape).collect();
    if text.chars().nth(LETTERS).is_some() {
        shown.push('…');
    }
    if shown.is_empty() || shown.contains(' ') { format!("\"{shown}\"") } else { shown }
}

fn escape(c: char) -> Vec<char> {
    if c.is_control() { c.escape_default().collect() } else { vec![c] }
}
