//! Reads the entries of etcd's write-ahead log. No API of etcd returns the Raft log, but the
//! diagram needs the term and the command of each entry.
//!
//! A segment is a sequence of frames: an 8-byte length, a Protocol Buffers record, and padding.

use crate::raft::EntryView;

/// The type of a record that holds a log entry.
const ENTRY_RECORD: u64 = 2;
/// The most characters of a key or value that are shown.
const SHOWN: usize = 40;

/// Returns the entries in `bytes` and the number of bytes that were used. An entry replaces all
/// earlier entries that have the same or a higher index.
pub(super) fn entries(bytes: &[u8]) -> (Vec<EntryView>, usize) {
    let (mut entries, mut rest) = (Vec::new(), bytes);
    while let Some((record, after)) = frame(rest) {
        if number(record, 1) == Some(ENTRY_RECORD) {
            entries.extend(nested(record, 3).and_then(entry));
        }
        rest = after;
    }
    (entries, bytes.len() - rest.len())
}

/// Returns the record of the first frame and the bytes after the frame.
fn frame(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (header, rest) = bytes.split_first_chunk::<8>()?;
    let length = usize::try_from(u64::from_le_bytes(*header) << 8 >> 8).ok().filter(|n| *n > 0)?;
    let (record, rest) = rest.split_at_checked(length)?;
    Some((record, rest.get(usize::from(header[7] & 7)..)?))
}

fn entry(bytes: &[u8]) -> Option<EntryView> {
    let (term, index) = (number(bytes, 2)?, number(bytes, 3)?);
    let is_membership_change = number(bytes, 1).unwrap_or(0) != 0;
    let text = match nested(bytes, 4).unwrap_or_default() {
        _ if is_membership_change => "config".into(),
        [] => "no-op".into(),
        request => command(request),
    };
    Some(EntryView { index, term, text })
}

/// Describes an `InternalRaftRequest` in the words that Terrarium's own Raft uses.
fn command(request: &[u8]) -> String {
    let text = |message: &[u8], field| -> String {
        let text = String::from_utf8_lossy(nested(message, field).unwrap_or_default());
        text.chars().take(SHOWN).map(|c| if c.is_control() { '?' } else { c }).collect()
    };
    // Only a client's request has a header. Members also record their names and versions.
    if nested(request, 100).is_none() {
        "config".into()
    } else if let Some(put) = nested(request, 4) {
        format!("SET {} {}", text(put, 1), text(put, 2))
    } else if let Some(delete) = nested(request, 5) {
        format!("DEL {}", text(delete, 1))
    } else if nested(request, 6).is_some() {
        "TXN".into()
    } else {
        "other".into()
    }
}

/// The value of a Protocol Buffers field.
enum Field<'a> {
    Number(u64),
    Bytes(&'a [u8]),
}

fn number(message: &[u8], wanted: u64) -> Option<u64> {
    if let Field::Number(number) = field(message, wanted)? { Some(number) } else { None }
}

fn nested(message: &[u8], wanted: u64) -> Option<&[u8]> {
    if let Field::Bytes(bytes) = field(message, wanted)? { Some(bytes) } else { None }
}

/// Finds a field by its number. The messages that are read here have no fixed-width fields.
fn field(mut message: &[u8], wanted: u64) -> Option<Field<'_>> {
    loop {
        let (tag, value) = (varint(&mut message)?, varint(&mut message)?);
        let field = match tag & 7 {
            0 => Field::Number(value),
            2 => Field::Bytes(message.split_off(..usize::try_from(value).ok()?)?),
            _ => return None,
        };
        if tag >> 3 == wanted {
            return Some(field);
        }
    }
}

fn varint(bytes: &mut &[u8]) -> Option<u64> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let byte = *bytes.split_off_first()?;
        value |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(value);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What etcd 3.4.23 wrote for `etcdctl put a 1`: an entry, and then its own state.
    const PUT: &[u8] = b"\x28\0\0\0\0\0\0\0\x08\x02\x10\xa0\xa8\xab\xeb\x06\x1a\x1e\x08\0\x10\x02\
        \x18\x09\x22\x16\x22\x06\x0a\x01a\x12\x011\xa2\x06\x0b\x08\x84\xb4\x91\x81\xfd\xd5\xa8\xf7\
        \xef\x01\x18\0\0\0\0\0\0\0\x08\x03\x10\x8c\xc4\xdb\xc3\x0a\x1a\x0e\x08\x02\x10\x87\xb0\xce\
        \xf3\xfb\xdd\x86\x97\x50\x18\x09";

    #[test]
    fn only_complete_frames_are_used() {
        let put = vec![EntryView { index: 9, term: 2, text: "SET a 1".into() }];
        assert_eq!(entries(&[PUT, &[0; 64]].concat()), (put.clone(), PUT.len()));
        for length in 0..PUT.len() {
            let expected = if length < 48 { (vec![], 0) } else { (put.clone(), 48) };
            assert_eq!(entries(&PUT[..length]), expected);
        }
    }
}
