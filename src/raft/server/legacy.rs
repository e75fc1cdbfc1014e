//! Reads format version 1 of a node's storage: `raft.redb`, a redb database of MessagePack values.
//!
//! The table `meta` has the keys `name`, `life`, `hard_state` and `snapshot`. The table `log` maps
//! each index to its entry. MessagePack identifies enum variants by name, so only the write
//! commands, whose names and fields have changed, need their own types here.

use bytes::Bytes;
use redb::backends::InMemoryBackend;
use redb::{ReadableDatabase, ReadableTable, StorageBackend, TableDefinition, TableError};
use serde::Deserialize;

use crate::raft::effects::Persist;
use crate::raft::event::{Index, NodeName, Term};
use crate::raft::kv::{self, Condition, Machine};
use crate::raft::log::Snapshot;
use crate::raft::message::{self, RequestId};

const LOG: TableDefinition<Index, &[u8]> = TableDefinition::new("log");
const META: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");

/// The contents of a version 1 file, converted to the current types.
#[derive(Default)]
pub(super) struct Contents {
    pub name: NodeName,
    pub life: u64,
    /// The change that turns empty storage into the stored state.
    pub state: Persist,
}

/// Decodes a version 1 file. Returns `None` if it is damaged.
pub(super) fn decode(file: &[u8]) -> Option<Contents> {
    // redb panics on some kinds of damage.
    std::panic::catch_unwind(|| decode_tables(file).ok()).ok()?
}

fn decode_tables(file: &[u8]) -> Result<Contents, Box<dyn std::error::Error>> {
    // redb repairs the file of a killed node when it opens it. Working on a copy in memory leaves
    // the original untouched.
    let copy = InMemoryBackend::new();
    copy.set_len(file.len() as u64)?;
    copy.write(0, file)?;
    let database = redb::Builder::new().set_cache_size(4 << 20).create_with_backend(copy)?;
    let transaction = database.begin_read()?;
    let mut contents = Contents::default();
    let meta = match transaction.open_table(META) {
        // The node was killed during its first start, before it had stored anything.
        Err(TableError::TableDoesNotExist(_)) if transaction.list_tables()?.count() == 0 => {
            return Ok(contents);
        }
        meta => meta?,
    };
    for row in meta.iter()? {
        let (key, value) = row?;
        let value = value.value();
        match key.value() {
            "name" => contents.name = rmp_serde::from_slice(value)?,
            "life" => contents.life = rmp_serde::from_slice(value)?,
            "hard_state" => contents.state.hard_state = Some(rmp_serde::from_slice(value)?),
            "snapshot" => {
                let mut snapshot: Snapshot = rmp_serde::from_slice(value)?;
                let machine: Machine = rmp_serde::from_slice(&snapshot.data)?;
                snapshot.data = postcard::to_stdvec(&machine)?.into();
                contents.state.snapshot = Some(snapshot);
            }
            other => return Err(format!("unknown key {other}").into()),
        }
    }
    let mut entries = Vec::new();
    for row in transaction.open_table(LOG)?.iter()? {
        entries.push(rmp_serde::from_slice::<Entry>(row?.1.value())?.into());
    }
    contents.state.log = Some((1, entries));
    Ok(contents)
}

#[derive(Deserialize)]
struct Entry(Index, Term, Payload);

#[derive(Deserialize)]
enum Payload {
    Noop,
    Request((RequestId, u64, Write)),
}

#[derive(Deserialize)]
enum Write {
    Set { key: Bytes, value: Bytes, condition: Option<Condition>, get: bool },
    SetNx(Bytes, Bytes),
    MSet(Vec<(Bytes, Bytes)>),
    Del(Vec<Bytes>),
    GetDel(Bytes),
    Add(Bytes, i64),
    Append(Bytes, Bytes),
    Flush,
}

impl From<Entry> for message::Entry {
    fn from(Entry(index, term, payload): Entry) -> Self {
        let payload = match payload {
            Payload::Noop => message::Payload::Noop,
            Payload::Request((id, settled, write)) => {
                message::Payload::Request(message::Request { id, settled, command: write.into() })
            }
        };
        Self { index, term, payload }
    }
}

impl From<Write> for kv::Write {
    fn from(write: Write) -> Self {
        match write {
            Write::Set { key, value, condition, get } => Self::set(key, value, condition, get),
            Write::SetNx(key, value) => Self::SetNx(key, value),
            Write::MSet(pairs) => Self::MSet(pairs),
            Write::Del(keys) => Self::Del(keys),
            Write::GetDel(key) => Self::GetDel(key),
            Write::Add(key, by) => Self::add(key, by),
            Write::Append(key, value) => Self::Append(key, value),
            Write::Flush => Self::Flush,
        }
    }
}
