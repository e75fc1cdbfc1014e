//! The messages on the program's own sockets.
//!
//! Both protocols use length-delimited frames (4 bytes, big-endian) that contain
//! [postcard](https://postcard.jamesmunns.com) values:
//!
//! * The **keeper protocol** runs over one Unix socket ([`socket_path`]). A role (a node, brick,
//!   mount or other process of the world) sends [`ToKeeper::Hello`], then reports events and
//!   answers questions. A client (the screen, `lab`, `run`) sends commands or watches the world.
//! * The **machine protocol** runs between machines over TCP. Every frame is an [`Envelope`] with a
//!   sender, a recipient and a name that the link switch can display. The switch does not interpret
//!   the body.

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

/// Set in the environment of processes that are restarted when a saved world reopens. It means that
/// processes which were dead when the world closed must stay dead.
pub const AS_IT_WAS: &str = "TERRARIUM_AS_IT_WAS";

/// The path of the keeper's socket inside the world.
pub const SOCKET: &str = "/run/terrarium/keeper.sock";

/// Returns the path of the keeper's socket: `$TERRARIUM_KEEPER`, or else [`SOCKET`].
pub fn socket_path() -> PathBuf {
    std::env::var_os("TERRARIUM_KEEPER").map_or_else(|| SOCKET.into(), PathBuf::from)
}

/// A message from a role or a client to the keeper.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum ToKeeper {
    /// The first frame of a role's connection. The keeper reads the role's PID from the socket.
    Hello {
        /// Its name in the world: `n1`, `server1:/data/brick1/gv0`, `mount:/mnt/gv0`.
        name: Name,
        role: String,
        machine: Name,
        /// The address at which it accepts connections from other machines, if any.
        listen: Option<SocketAddr>,
        recipe: Recipe,
    },
    /// Reports an event. The keeper assigns the id of an event that a client reports.
    Event(Box<Event>),
    Answer {
        id: u64,
        #[serde(with = "as_text")]
        result: Result<Value, String>,
    },
    /// Requests a command. One [`FromKeeper::Reply`] follows.
    Do {
        /// Chosen by the client and repeated in the reply.
        id: u64,
        command: Command,
        /// The requester: `screen`, `lab`, `check` or `run`.
        by: String,
    },
    /// Subscribes to the world: one [`FromKeeper::Snapshot`] follows, then every event.
    Watch {
        /// Start from the state after this event if the journal still has the event. Otherwise
        /// start from the current state.
        since: Option<u64>,
    },
    /// Selects the language of the errors for this client's later commands. The default is English.
    Language(crate::i18n::Lang),
}

/// A message from the keeper.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum FromKeeper {
    /// A question to a role. The role must answer every question, in any order.
    Ask { id: u64, ask: Ask },
    /// The outcome of a command.
    Reply {
        /// The id of the `Do`.
        id: u64,
        /// The result, or a one-line error that says what to try.
        #[serde(with = "as_text")]
        result: Result<Value, String>,
    },
    /// The current state, sent to a watcher.
    Snapshot(Box<World>),
    /// The next event, sent to a watcher.
    Event(std::sync::Arc<Event>),
}

/// A question or instruction to a role.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Ask {
    /// Runs the clock at this speed (1 is the timing of the Raft paper). The answer is null.
    Speed(f64),
    /// Stops (`true`) or restarts (`false`) the clock. The answer is null.
    Freeze(bool),
    /// Advances a frozen clock by one tick. The value is the id of the command to record as the
    /// cause. The answer is null.
    Tick(Option<EventId>),
    /// Advances a frozen clock until the timer expires. The value is the id of the command to
    /// record as the cause. The answer is null.
    Timer(Option<EventId>),
    /// Routes the messages for the peer `to` (`*` for all peers) through the address `via`, or
    /// directly if `via` is `None`. No message in flight is lost. The answer is null, and is sent
    /// once the old route is drained.
    Route { to: Name, via: Option<SocketAddr> },
    /// Reports every message and step (`true`), or only state changes (`false`). The answer is
    /// null.
    Detail(bool),
    /// A request that only one kind of role understands, such as `["log"]`, `["union"]` or
    /// `["heal"]`.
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
    /// A short summary of its main arguments. May be empty at full speed.
    pub note: String,
    /// The message itself, in its protocol's own encoding.
    pub body: Bytes,
}

/// The first frame on a connection between machines. It gives the switch the destination to connect
/// to. Direct connections also start with this frame, so a machine always knows its caller.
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

/// Sends JSON values as text, because postcard cannot encode self-describing values.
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

/// Returns the stream's errors, `UnexpectedEof` at the end of the stream, and `InvalidData` if the
/// frame is too large or is not a `T`.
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

/// Returns the codec that both protocols use on tokio streams.
pub fn codec() -> tokio_util::codec::LengthDelimitedCodec {
    tokio_util::codec::LengthDelimitedCodec::builder().max_frame_length(MAX_FRAME).new_codec()
}
