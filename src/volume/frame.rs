//! How messages between clients and bricks become bytes: an envelope of the machine wire, in whose body a message has its length
//! before it and its payload behind it.

use std::io::{self, Write};

use bytes::Bytes;
use serde::{Serialize, de::DeserializeOwned};

use crate::world::wire::{Envelope, write_frame};

/// Makes frames from one machine to another.
#[derive(Debug, Clone)]
pub struct Sender {
    from: String,
    to: String,
}

impl Sender {
    pub fn new(from: &str, to: &str) -> Self {
        Self { from: from.into(), to: to.into() }
    }

    /// Writes one message. `id` and `note` are for those who watch the link; they may be empty.
    pub fn send<T: Serialize>(
        &self,
        stream: &mut impl Write,
        kind: &str,
        (id, note): (String, String),
        message: &T,
        payload: &[u8],
    ) -> io::Result<()> {
        let message = postcard::to_stdvec(message).map_err(io::Error::other)?;
        let length = u32::try_from(message.len()).map_err(io::Error::other)?.to_be_bytes();
        let body = [&length[..], &message, payload].concat().into();
        let (from, to, kind) = (self.from.clone(), self.to.clone(), kind.to_owned());
        write_frame(stream, &Envelope { id, from, to, kind, note, body, ..Envelope::default() })
    }
}

/// Takes a body apart into message and payload.
///
/// # Errors
/// `InvalidData` if the message is not a `T`.
pub fn open<T: DeserializeOwned>(body: &Bytes) -> io::Result<(T, Bytes)> {
    let wrong = |e: String| io::Error::new(io::ErrorKind::InvalidData, e);
    let length = body.first_chunk().map(|head| u32::from_be_bytes(*head) as usize);
    let length =
        length.filter(|l| l + 4 <= body.len()).ok_or_else(|| wrong("a short frame".into()))?;
    let message = postcard::from_bytes(&body[4..4 + length]).map_err(|e| wrong(e.to_string()))?;
    Ok((message, body.slice(4 + length..)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rubbish is an error, never a panic.
    #[test]
    fn a_length_may_be_wrong() {
        assert!(open::<()>(&Bytes::from_static(b"\0\0\0\x09abc")).is_err());
    }
}
