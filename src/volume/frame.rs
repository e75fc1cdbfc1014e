//! Encodes the messages between clients and bricks.
//!
//! Each message is an [`Envelope`] whose body is the message's length, the message and a raw
//! payload. The body is the envelope's last field, so a payload is sent and received in place.

use std::io::{self, IoSlice, Read, Write};

use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::world::wire::{Envelope, MAX_FRAME, encode};

/// Builds the frames that one process sends to another.
#[derive(Debug, Clone)]
pub struct Sender {
    from: String,
    to: String,
}

impl Sender {
    pub fn new(from: &str, to: &str) -> Self {
        Self { from: from.into(), to: to.into() }
    }

    /// Writes one message. The id and note are shown in the network view and may be empty.
    pub fn send<T: Serialize>(
        &self,
        stream: &mut impl Write,
        kind: &str,
        label: (String, String),
        message: &T,
        payload: &[u8],
    ) -> io::Result<()> {
        write_parts(stream, &self.header(kind, label, message, payload.len())?, payload)
    }

    /// Returns the part of a frame that precedes a payload of `payload` bytes.
    pub(crate) fn header<T: Serialize>(
        &self,
        kind: &str,
        (id, note): (String, String),
        message: &T,
        payload: usize,
    ) -> io::Result<Vec<u8>> {
        let prefix = |length: usize| u32::try_from(length).map_err(io::Error::other);
        let message = postcard::to_stdvec(message).map_err(io::Error::other)?;
        let (from, to, kind) = (self.from.clone(), self.to.clone(), kind.to_owned());
        let mut envelope = encode(&Envelope { id, from, to, kind, note, ..Envelope::default() });
        // The last byte is the length of the empty body. Replace it with the real length.
        let body = 4 + message.len() + payload;
        envelope.pop();
        envelope.extend(encode(&body));
        let frame_length = prefix(envelope.len() + body)?.to_be_bytes();
        Ok([&frame_length[..], &envelope, &prefix(message.len())?.to_be_bytes(), &message].concat())
    }
}

/// Writes `header` and then `payload`, with one system call if possible.
pub(crate) fn write_parts(
    stream: &mut impl Write,
    header: &[u8],
    payload: &[u8],
) -> io::Result<()> {
    let mut parts = &mut [IoSlice::new(header), IoSlice::new(payload)][..];
    while !parts.is_empty() {
        match stream.write_vectored(parts) {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(written) => IoSlice::advance_slices(&mut parts, written),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// The fields of an [`Envelope`], borrowed from the frame.
#[derive(Deserialize)]
struct Borrowed<'a> {
    id: &'a str,
    _from: &'a str,
    _to: &'a str,
    _cause: Option<&'a str>,
    _kind: &'a str,
    _note: &'a str,
    body: &'a [u8],
}

/// Reads one frame and returns its envelope's id and body.
pub(crate) fn receive(stream: &mut impl Read) -> io::Result<(String, Bytes)> {
    let mut prefix = [0; 4];
    stream.read_exact(&mut prefix)?;
    let length = u32::from_be_bytes(prefix) as usize;
    if length > MAX_FRAME {
        return Err(invalid(format!("a frame of {length} bytes is too large")));
    }
    let mut frame = Vec::with_capacity(length);
    if stream.take(length as u64).read_to_end(&mut frame)? < length {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    let frame = Bytes::from(frame);
    let envelope: Borrowed = postcard::from_bytes(&frame).map_err(invalid)?;
    Ok((envelope.id.into(), frame.slice_ref(envelope.body)))
}

/// Splits an envelope's body into the message and the payload.
///
/// # Errors
/// `InvalidData` if the message is not a `T`.
pub fn open<T: DeserializeOwned>(body: &Bytes) -> io::Result<(T, Bytes)> {
    let length = body.first_chunk().map(|head| u32::from_be_bytes(*head) as usize);
    let length =
        length.filter(|l| l + 4 <= body.len()).ok_or_else(|| invalid("truncated frame"))?;
    let message = postcard::from_bytes(&body[4..4 + length]).map_err(invalid)?;
    Ok((message, body.slice(4 + length..)))
}

fn invalid(why: impl ToString) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::wire::read_frame;

    #[test]
    fn a_wrong_length_is_an_error() {
        assert!(open::<()>(&Bytes::from_static(b"\0\0\0\x09abc")).is_err());
    }

    /// The switch decodes these frames as ordinary envelopes, so both encodings must agree.
    #[test]
    fn a_frame_is_an_ordinary_envelope() {
        let (mut frame, payload) = (Vec::new(), [7; 300]);
        let label = ("id".into(), "note".into());
        Sender::new("a", "b").send(&mut frame, "WRITE", label, &5_u8, &payload).unwrap();
        let envelope: Envelope = read_frame(&mut &frame[..]).unwrap();
        assert_eq!((&*envelope.to, &*envelope.kind, &*envelope.note), ("b", "WRITE", "note"));
        assert_eq!(receive(&mut &frame[..]).unwrap(), ("id".into(), envelope.body.clone()));
        assert_eq!(open::<u8>(&envelope.body).unwrap(), (5, payload.to_vec().into()));
    }
}
