//! The Redis wire format (RESP): parsing requests and encoding replies.
//!
//! A request is an array of bulk strings or one line of text (an "inline command"). The parser
//! accepts no nesting, so a client cannot overflow the stack.

use bytes::{BufMut, Bytes, BytesMut};

use crate::raft::kv::Reply;

/// The size limit of a command or transaction. It is smaller than the size limit of a frame sent
/// between nodes.
pub(super) const MAX_COMMAND: usize = 8 << 20;
/// The size limit of an inline command, as in Redis.
const MAX_INLINE: usize = 64 << 10;

/// A malformed request. The text is sent to the client, and the connection is closed.
#[derive(Debug, PartialEq, thiserror::Error)]
pub(super) enum ProtocolError {
    #[error("ERR Protocol error: expected an array of bulk strings")]
    NotBulkStrings,
    #[error("ERR Protocol error: invalid length")]
    Length,
    #[error("ERR Protocol error: a command of more than {MAX_COMMAND} bytes")]
    TooLarge,
    #[error("ERR Protocol error: too big inline request")]
    InlineTooLarge,
    #[error("ERR Protocol error: unbalanced quotes in request")]
    Quotes,
}

/// Removes the next request from `input` and returns its words, or `None` if it is incomplete.
pub(super) fn next_request(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, ProtocolError> {
    match input.first() {
        None => Ok(None),
        Some(b'*') => match next_array(input)? {
            None if input.len() > MAX_COMMAND => Err(ProtocolError::TooLarge),
            words => Ok(words),
        },
        Some(_) => next_line(input),
    }
}

fn next_array(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, ProtocolError> {
    let mut end = 0;
    let Some(count) = header(input, b'*', &mut end)? else { return Ok(None) };
    let mut words = Vec::new();
    for _ in 0..count {
        let Some(length) = header(input, b'$', &mut end)? else { return Ok(None) };
        words.push(end..end + length);
        end += length + 2;
        if input.len() < end {
            return Ok(None);
        }
    }
    let whole = input.split_to(end).freeze();
    Ok(Some(words.into_iter().map(|word| whole.slice(word)).collect()))
}

/// Parses a line such as `$3` at offset `at`, and advances `at` to the next line.
fn header(input: &[u8], kind: u8, at: &mut usize) -> Result<Option<usize>, ProtocolError> {
    let rest = &input[*at..];
    if rest.first().is_some_and(|first| *first != kind) {
        return Err(ProtocolError::NotBulkStrings);
    }
    let end = rest.iter().take(16).position(|byte| *byte == b'\r');
    let Some(end) = end.filter(|end| end + 1 < rest.len()) else {
        return if rest.len() < 16 { Ok(None) } else { Err(ProtocolError::Length) };
    };
    let digits = std::str::from_utf8(&rest[1..end]).map_err(|_| ProtocolError::Length)?;
    *at += end + 2;
    digits.parse::<u32>().map(|number| Some(number as usize)).map_err(|_| ProtocolError::Length)
}

fn next_line(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, ProtocolError> {
    let Some(end) = input.iter().take(MAX_INLINE).position(|byte| *byte == b'\n') else {
        return if input.len() < MAX_INLINE {
            Ok(None)
        } else {
            Err(ProtocolError::InlineTooLarge)
        };
    };
    let line = input.split_to(end + 1);
    let words = split_words(line.iter().copied(), |byte| byte.is_ascii_whitespace());
    Ok(Some(words.ok_or(ProtocolError::Quotes)?.into_iter().map(Bytes::from).collect()))
}

/// Splits a line of bytes or characters into words, keeping spaces that are inside quotes. Returns
/// `None` if a quote is not closed.
pub(crate) fn split_words<T: Copy + Into<char>>(
    line: impl Iterator<Item = T>,
    is_space: impl Fn(T) -> bool,
) -> Option<Vec<Vec<T>>> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<Vec<T>>, None);
    for item in line {
        match (quote, item.into()) {
            (Some(open), c) if open == c => quote = None,
            (None, c @ ('"' | '\'')) => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None, _) if is_space(item) => words.extend(word.take()),
            _ => word.get_or_insert_default().push(item),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

/// The protocol version of a connection. For our replies, RESP2 and RESP3 differ only in how they
/// encode nil and maps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Resp2 = 2,
    Resp3 = 3,
}

impl Protocol {
    pub fn encode(self, output: &mut BytesMut, reply: &Reply) {
        match reply {
            Reply::Status(text) => line(output, b'+', text),
            // An error can quote the client's input, and a line break in that input must not end
            // the reply.
            Reply::Error(text) => line(output, b'-', &text.replace(['\r', '\n'], " ")),
            Reply::Integer(number) => line(output, b':', &number.to_string()),
            Reply::Bulk(None) if self == Protocol::Resp3 => line(output, b'_', ""),
            Reply::Bulk(None) => line(output, b'$', "-1"),
            Reply::Bulk(Some(bytes)) => bulk(output, bytes),
            Reply::Array(replies) => {
                line(output, b'*', &replies.len().to_string());
                replies.iter().for_each(|reply| self.encode(output, reply));
            }
        }
    }

    /// Encodes a map. RESP2 has no maps, and uses an array of alternating keys and values.
    pub fn encode_map(self, output: &mut BytesMut, pairs: &[(&str, Reply)]) {
        match self {
            Protocol::Resp2 => line(output, b'*', &(2 * pairs.len()).to_string()),
            Protocol::Resp3 => line(output, b'%', &pairs.len().to_string()),
        }
        for (key, value) in pairs {
            bulk(output, key.as_bytes());
            self.encode(output, value);
        }
    }
}

fn line(output: &mut BytesMut, kind: u8, text: &str) {
    output.put_u8(kind);
    output.put_slice(text.as_bytes());
    output.put_slice(b"\r\n");
}

fn bulk(output: &mut BytesMut, bytes: &[u8]) {
    line(output, b'$', &bytes.len().to_string());
    output.put_slice(bytes);
    output.put_slice(b"\r\n");
}
