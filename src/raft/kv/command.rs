//! Commands and replies, with the names, arguments and error texts of Redis (redis.io/commands).
//!
//! These types are stored in `raft.wal` with postcard, which identifies a variant by its position.
//! Add new variants at the end, and never reorder or change existing ones.

use std::fmt;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The condition of a conditional SET.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Condition {
    /// NX: only if the key does not exist.
    IfAbsent,
    /// XX: only if the key exists.
    IfPresent,
}

/// A command that goes through the log, because it can change the state machine.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Write {
    /// SET key value.
    Set { key: Bytes, value: Bytes },
    /// DEL or UNLINK key …. Replies with the number of keys that existed.
    Del(Vec<Bytes>),
    /// INCR key. Replies with the new number.
    Incr(Bytes),
    /// APPEND key value. Replies with the new length.
    Append(Bytes, Bytes),
    /// SET with NX, XX or GET, and GETSET. If `get` is true, replies with the old value.
    SetWith { key: Bytes, value: Bytes, condition: Option<Condition>, get: bool },
    /// SETNX key value. Replies with 1 if the key was set, otherwise 0.
    SetNx(Bytes, Bytes),
    /// MSET key value ….
    MSet(Vec<(Bytes, Bytes)>),
    /// GETDEL key.
    GetDel(Bytes),
    /// DECR, INCRBY or DECRBY. Replies with the new number.
    Add(Bytes, i64),
    /// FLUSHALL or FLUSHDB.
    Flush,
    /// The commands between MULTI and EXEC. They form one log entry, so they are applied
    /// atomically.
    Transaction(Vec<Command>),
}

/// A read-only command other than GET.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Query {
    /// MGET key ….
    MGet(Vec<Bytes>),
    /// EXISTS key …. Replies with the number of keys that exist.
    Exists(Vec<Bytes>),
    /// STRLEN key.
    StrLen(Bytes),
    /// KEYS pattern.
    Keys(Bytes),
    /// TYPE key.
    Type(Bytes),
    /// DBSIZE.
    DbSize,
}

/// A command for the state machine.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    /// A command that needs a log entry.
    Write(Write),
    /// GET key, a linearizable read without a log entry.
    Get(Bytes),
    /// Any other linearizable read.
    Query(Query),
}

/// The reply to a command.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// A status such as `OK`.
    Status(String),
    Integer(i64),
    /// A string, or nil.
    Bulk(Option<Bytes>),
    /// An error that starts with its code in capitals, such as `ERR …`.
    Error(String),
    Array(Vec<Reply>),
}

/// Why the words of a request are not a valid command. The texts are sent to the client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ParseError {
    #[error("ERR wrong number of arguments for '{0}' command")]
    Arity(String),
    #[error("ERR syntax error")]
    Syntax,
    #[error("ERR value is not an integer or out of range")]
    NotAnInteger,
    #[error("ERR key expiry is not supported, because replicas do not share a clock")]
    Expiry,
}

impl Reply {
    pub fn ok() -> Self {
        Reply::Status("OK".into())
    }

    /// Returns the approximate size in bytes, which is used to limit the size of a message.
    pub fn size(&self) -> usize {
        match self {
            Reply::Status(text) | Reply::Error(text) => 8 + text.len(),
            Reply::Integer(_) | Reply::Bulk(None) => 8,
            Reply::Bulk(Some(bytes)) => 8 + bytes.len(),
            Reply::Array(replies) => 8 + replies.iter().map(Reply::size).sum::<usize>(),
        }
    }

    pub(super) fn not_an_integer() -> Self {
        Reply::Error(ParseError::NotAnInteger.to_string())
    }
}

impl Write {
    /// Returns the command that adds the amount `by` to the number stored at `key`.
    pub(crate) fn add(key: Bytes, by: i64) -> Self {
        if by == 1 { Write::Incr(key) } else { Write::Add(key, by) }
    }

    /// Returns the SET command with these options.
    pub(crate) fn set(key: Bytes, value: Bytes, condition: Option<Condition>, get: bool) -> Self {
        match (condition, get) {
            (None, false) => Write::Set { key, value },
            _ => Write::SetWith { key, value, condition, get },
        }
    }

    /// Returns the approximate size of the command's keys and values in bytes.
    pub fn size(&self) -> usize {
        match self {
            Write::Set { key, value }
            | Write::SetWith { key, value, .. }
            | Write::SetNx(key, value)
            | Write::Append(key, value) => key.len() + value.len(),
            Write::MSet(pairs) => {
                pairs.iter().map(|(key, value)| key.len() + value.len() + 16).sum()
            }
            Write::Del(keys) => size_of_keys(keys),
            Write::Incr(key) | Write::GetDel(key) | Write::Add(key, _) => key.len() + 8,
            Write::Flush => 0,
            Write::Transaction(commands) => {
                commands.iter().map(|command| command.size() + 16).sum()
            }
        }
    }
}

impl Command {
    /// Parses a command from its words. The first word is the name, in any letter case. Returns
    /// `None` if the state machine has no such command, and Redis's error text for bad arguments.
    pub fn parse(words: &[Bytes]) -> Option<Result<Self, String>> {
        Some(Self::from_words(words)?.map_err(|error| error.to_string()))
    }

    /// Like [`Command::parse`], with a typed error.
    pub(crate) fn from_words(words: &[Bytes]) -> Option<Result<Self, ParseError>> {
        let (name, args) = words.split_first()?;
        let name = String::from_utf8_lossy(name).to_lowercase();
        NAMES.contains(&&name[..]).then(|| Self::from_arguments(&name, args))
    }

    fn from_arguments(name: &str, args: &[Bytes]) -> Result<Self, ParseError> {
        let write = |write| Ok(Command::Write(write));
        let query = |query| Ok(Command::Query(query));
        let all = || args.iter().map(copy).collect();
        match (name, args) {
            ("set", [key, value, options @ ..]) => write(set(key, value, options)?),
            ("getset", [key, value]) => write(Write::set(copy(key), copy(value), None, true)),
            ("setnx", [key, value]) => write(Write::SetNx(copy(key), copy(value))),
            ("mset", [_, ..]) if args.len().is_multiple_of(2) => write(Write::MSet(
                args.chunks(2).map(|pair| (copy(&pair[0]), copy(&pair[1]))).collect(),
            )),
            ("del" | "unlink", [_, ..]) => write(Write::Del(all())),
            ("getdel", [key]) => write(Write::GetDel(copy(key))),
            ("incr", [key]) => write(Write::add(copy(key), 1)),
            ("decr", [key]) => write(Write::add(copy(key), -1)),
            ("incrby" | "decrby", [key, by]) => {
                let sign = if name == "incrby" { 1 } else { -1 };
                let by = integer(by).and_then(|by| by.checked_mul(sign));
                write(Write::add(copy(key), by.ok_or(ParseError::NotAnInteger)?))
            }
            ("append", [key, value]) => write(Write::Append(copy(key), copy(value))),
            ("flushall" | "flushdb", []) => write(Write::Flush),
            ("flushall" | "flushdb", [mode]) => match &mode.to_ascii_lowercase()[..] {
                b"sync" | b"async" => write(Write::Flush),
                _ => Err(ParseError::Syntax),
            },
            ("get", [key]) => Ok(Command::Get(copy(key))),
            ("mget", [_, ..]) => query(Query::MGet(all())),
            ("exists", [_, ..]) => query(Query::Exists(all())),
            ("strlen", [key]) => query(Query::StrLen(copy(key))),
            ("keys", [pattern]) => query(Query::Keys(copy(pattern))),
            ("type", [key]) => query(Query::Type(copy(key))),
            ("dbsize", []) => query(Query::DbSize),
            _ => Err(ParseError::Arity(name.into())),
        }
    }

    /// Returns the approximate size of the command's keys and values in bytes.
    pub fn size(&self) -> usize {
        match self {
            Command::Write(write) => write.size(),
            Command::Get(key)
            | Command::Query(Query::StrLen(key) | Query::Keys(key) | Query::Type(key)) => key.len(),
            Command::Query(Query::MGet(keys) | Query::Exists(keys)) => size_of_keys(keys),
            Command::Query(Query::DbSize) => 0,
        }
    }
}

/// The names of all commands of the state machine, in lower case.
pub const NAMES: &[&str] = &[
    "append", "dbsize", "decr", "decrby", "del", "exists", "flushall", "flushdb", "get", "getdel",
    "getset", "incr", "incrby", "keys", "mget", "mset", "set", "setnx", "strlen", "type", "unlink",
];

fn set(key: &Bytes, value: &Bytes, options: &[Bytes]) -> Result<Write, ParseError> {
    let (mut condition, mut get) = (None, false);
    for option in options {
        match &option.to_ascii_uppercase()[..] {
            b"NX" if condition.is_none() => condition = Some(Condition::IfAbsent),
            b"XX" if condition.is_none() => condition = Some(Condition::IfPresent),
            b"GET" => get = true,
            b"EX" | b"PX" | b"EXAT" | b"PXAT" | b"KEEPTTL" => return Err(ParseError::Expiry),
            _ => return Err(ParseError::Syntax),
        }
    }
    Ok(Write::set(copy(key), copy(value), condition, get))
}

/// Copies a word. A parsed word holds a reference to the whole network buffer, and the log must not
/// keep that buffer alive.
fn copy(word: &Bytes) -> Bytes {
    Bytes::copy_from_slice(word)
}

fn size_of_keys(keys: &[Bytes]) -> usize {
    keys.iter().map(|key| key.len() + 8).sum()
}

/// Parses a decimal number as Redis does: without spaces, a plus sign or leading zeros.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let text = std::str::from_utf8(text).ok()?;
    let number: i64 = text.parse().ok()?;
    (number.to_string() == text).then_some(number)
}

/// Shows the command as a user would type it, with long words shortened and control characters
/// escaped.
impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Write::Set { key, value } => write!(f, "SET {} {}", word(key), word(value)),
            Write::SetWith { key, value, condition, get } => {
                let condition = match condition {
                    Some(Condition::IfAbsent) => " NX",
                    Some(Condition::IfPresent) => " XX",
                    None => "",
                };
                let get = if *get { " GET" } else { "" };
                write!(f, "SET {} {}{condition}{get}", word(key), word(value))
            }
            Write::SetNx(key, value) => write!(f, "SETNX {} {}", word(key), word(value)),
            Write::MSet(pairs) => {
                let pair = |(key, value): &(Bytes, Bytes)| format!("{} {}", word(key), word(value));
                write!(f, "MSET {}", list(pairs, " ", pair))
            }
            Write::Del(keys) => write!(f, "DEL {}", key_list(keys)),
            Write::GetDel(key) => write!(f, "GETDEL {}", word(key)),
            Write::Incr(key) => write!(f, "INCR {}", word(key)),
            Write::Add(key, -1) => write!(f, "DECR {}", word(key)),
            Write::Add(key, by) => write!(f, "INCRBY {} {by}", word(key)),
            Write::Append(key, value) => write!(f, "APPEND {} {}", word(key), word(value)),
            Write::Flush => f.write_str("FLUSHALL"),
            Write::Transaction(commands) => {
                write!(f, "MULTI; {}; EXEC", list(commands, "; ", Command::to_string))
            }
        }
    }
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Query::MGet(keys) => write!(f, "MGET {}", key_list(keys)),
            Query::Exists(keys) => write!(f, "EXISTS {}", key_list(keys)),
            Query::StrLen(key) => write!(f, "STRLEN {}", word(key)),
            Query::Keys(pattern) => write!(f, "KEYS {}", word(pattern)),
            Query::Type(key) => write!(f, "TYPE {}", word(key)),
            Query::DbSize => f.write_str("DBSIZE"),
        }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Write(write) => write.fmt(f),
            Command::Get(key) => write!(f, "GET {}", word(key)),
            Command::Query(query) => query.fmt(f),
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
            Reply::Array(replies) => write!(f, "[{}]", list(replies, ", ", Reply::to_string)),
        }
    }
}

/// The maximum number of list items that are displayed.
const SHOWN: usize = 4;
/// The maximum number of characters of a word that are displayed.
const LETTERS: usize = 24;

fn list<T>(items: &[T], separator: &str, show: impl Fn(&T) -> String) -> String {
    let mut shown: Vec<String> = items.iter().take(SHOWN).map(show).collect();
    shown.extend((items.len() > SHOWN).then(|| "…".into()));
    shown.join(separator)
}

fn key_list(keys: &[Bytes]) -> String {
    list(keys, " ", |key| word(key))
}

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
