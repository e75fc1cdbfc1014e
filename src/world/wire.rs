//! What goes over the program's own sockets.
//!
//! Two wires, both of length-delimited frames (4 bytes, big-endian) that hold [postcard](https://postcard.jamesmunns.com):
//!
//! * **keeper wire**: one Unix socket ([`socket_path`]). A role says [`ToKeeper::Hello`] and then reports events and
//!   answers what it is asked; a client (screen, `lab`, `run`) asks for commands or watches the world.
//! * **machine wire**: between machines, over TCP. Every frame is an [`Envelope`]: who, to whom, and a name that
//!   the link switch can show; the body belongs to the protocol and is opaque to the switch.

use std::io::{self, Read, Write};
use std::net::SocketAddr;
use std::path::PathBuf;

use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value;

use super::event::Recipe;
use super::{Command, Event, EventId, Name, World};

/// A frame larger than this (16 MiB) is refused.
pub const MAX_FRAME: usize = 16 << 20;

/// In the environment of what a world that was closed begins again: what does not run was dead before, and stays so.
pub const AS_IT_WAS: &str = "TERRARIUM_AS_IT_WAS";

/// The keeper's socket as it is seen inside the world.
pub const SOCKET: &str = "/run/terrarium/keeper.sock";

/// The keeper's socket: `$TERRARIUM_KEEPER`, else [`SOCKET`].
pub fn socket_path() -> PathBuf {
    std::env::var_os("TERRARIUM_KEEPER").map_or_else(|| SOCKET.into(), PathBuf::from)
}

/// What a role or a client says to the keeper.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum ToKeeper {
    /// A role introduces itself. First frame of a role's connection; its process id is read from the socket.
    Hello {
        /// Its name in the world: `n1`, `server1:/data/brick1/gv0`, `mount:/mnt/gv0`.
        name: Name,
        role: String,
        machine: Name,
        /// Where it takes machine-wire connections, if it does.
        listen: Option<SocketAddr>,
        recipe: Recipe,
    },
    /// Something happened. What a client reports gets its id from the keeper.
    Event(Box<Event>),
    Answer {
        id: u64,
        #[serde(with = "as_text")]
        result: Result<Value, String>,
    },
    /// A client wants a command carried out; one [`FromKeeper::Reply`] follows.
    Do {
        /// Chosen by the client; comes back in the reply.
        id: u64,
        command: Command,
        /// Who asks: `screen`, `lab`, `check`, `run`.
        by: String,
    },
    /// A client wants the world: one [`FromKeeper::Snapshot`], then every event.
    Watch {
        /// Begin with the world as it was after this event, if the journal still has it; else as it is now.
        since: Option<u64>,
    },
}

/// What the keeper says.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum FromKeeper {
    /// A question to a role. It must answer, in any order.
    Ask { id: u64, ask: Ask },
    /// The outcome of a command.
    Reply {
        /// The id of the `Do`.
        id: u64,
        /// What it gave, or why it failed, in one line that says what to try.
        #[serde(with = "as_text")]
        result: Result<Value, String>,
    },
    /// The world as it is, to a watcher.
    Snapshot(Box<World>),
    /// The next event, to a watcher.
    Event(std::sync::Arc<Event>),
}

/// A question or instruction to a role.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Ask {
    /// Run the clock at this speed (1 = the paper's time). Answer: null.
    Speed(f64),
    /// Stop (`true`) or go on with (`false`) the clock. Answer: null.
    Freeze(bool),
    /// While frozen: let one tick of the clock pass, for this command. Answer: null.
    Tick(Option<EventId>),
    /// While frozen: let the clock tick until its timer runs out, for this command. Answer: null.
    Timer(Option<EventId>),
    /// Reach `to` (`*`: everybody) by this address from now on, without losing what is under way; `None`: directly.
    /// Answer: null, once nothing more goes the old way.
    Route { to: Name, via: Option<SocketAddr> },
    /// Report each message and each step (`true`), or state changes alone (`false`). Answer: null.
    Detail(bool),
    /// Anything that a role of one kind understands, in words: `["log"]`, `["union"]`, `["heal"]`.
    Words(Vec<String>),
}

/// One message between two machines.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Envelope {
    /// `sender#n`; unique.
    pub id: EventId,
    pub from: Name,
    pub to: Name,
    /// The event that caused the message, if known.
    pub cause: Option<EventId>,
    /// The message's name in its protocol: `AppendEntries`.
    pub kind: String,
    /// Its telling arguments, short; may be empty at full speed.
    pub note: String,
    /// The message itself, in its protocol's own encoding.
    pub body: Bytes,
}

/// The first frame on a machine-wire connection that goes through the switch: whom to connect to. A connection
/// that goes directly begins with it too, so that a machine always knows who called.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Dial {
    pub from: Name,
    pub to: Name,
}

/// Encodes a value as the payload of one frame.
pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_stdvec(value).expect("our own types always encode")
}

/// Decodes the payload of one frame.
pub fn decode<T: DeserializeOwned>(payload: &[u8]) -> io::Result<T> {
    let wrong = |e| format!("{e}; is the other side another version of Terrarium?");
    postcard::from_bytes(payload).map_err(|e| io::Error::new(io::ErrorKind::InvalidData, wrong(e)))
}

/// JSON describes itself, which the wire's encoding does not: it travels as text.
mod as_text {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};
    use serde_json::Value;

    pub fn serialize<S: Serializer>(
        result: &Result<Value, String>,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        result.as_ref().map(Value::to_string).serialize(to)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        from: D,
    ) -> Result<Result<Value, String>, D::Error> {
        Ok(match Result::<String, String>::deserialize(from)? {
            Ok(text) => Ok(serde_json::from_str(&text).map_err(D::Error::custom)?),
            Err(reason) => Err(reason),
        })
    }
}

/// Writes one frame to a blocking stream.
pub fn write_frame<T: Serialize>(stream: &mut impl Write, value: &T) -> io::Result<()> {
    let payload = encode(value);
    let mut frame = Vec::with_capacity(4 + payload.len());
    frame.extend_from_slice(&u32::try_from(payload.len()).map_err(io::Error::other)?.to_be_bytes());
    frame.extend_from_slice(&payload);
    stream.write_all(&frame)
}

/// Reads one frame from a blocking stream.
///
/// # Errors
/// As the stream's; `UnexpectedEof` at its end; `InvalidData` if the frame is too large or not a `T`.
pub fn read_frame<T: DeserializeOwned>(stream: &mut impl Read) -> io::Result<T> {
    let mut head = [0; 4];
    stream.read_exact(&mut head)?;
    let length = u32::from_be_bytes(head) as usize;
    if length > MAX_FRAME {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            format!("a frame of {length} bytes"),
        ));
    }
    let mut payload = vec![0; length];
    stream.read_exact(&mut payload)?;
    decode(&payload)
}

/// The codec of both wires for tokio streams.
pub fn codec() -> tokio_util::codec::LengthDelimitedCodec {
    tokio_util::codec::LengthDelimitedCodec::builder().max_frame_length(MAX_FRAME).new_codec()
}
