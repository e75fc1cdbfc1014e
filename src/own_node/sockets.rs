//! The two ports of a watched node: messages from its peers, and Redis clients.

use std::net::SocketAddr;
use std::sync::mpsc::Sender;
use std::time::Duration;

use futures::{SinkExt, StreamExt};
use redis_protocol::codec::Resp2;
use redis_protocol::resp2::types::BytesFrame;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio_util::codec::{Framed, FramedRead};

use super::packet::Packet;
use crate::world::reporter::Question;
use crate::world::wire::{self, Envelope};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) enum Input {
    Message(Box<Envelope>, Packet),
    /// A client's request, and where the body of the reply goes.
    Request(Value, oneshot::Sender<Value>),
    Question(Question),
}

/// Starts accepting connections on both ports.
pub(super) async fn listen(
    peers: SocketAddr,
    clients: SocketAddr,
    inbox: &Sender<Input>,
) -> std::io::Result<()> {
    let (peers, clients) = (TcpListener::bind(peers).await?, TcpListener::bind(clients).await?);
    let inbox = inbox.clone();
    tokio::spawn(async move {
        loop {
            tokio::select! {
                Ok((stream, _)) = peers.accept() => drop(tokio::spawn(serve_peer(stream, inbox.clone()))),
                Ok((stream, _)) = clients.accept() => drop(tokio::spawn(serve_client(stream, inbox.clone()))),
                else => return,
            }
        }
    });
    Ok(())
}

async fn serve_peer(stream: TcpStream, inbox: Sender<Input>) -> Option<()> {
    // Skip the first frame. It only names the caller, and every envelope repeats that name.
    let mut frames = FramedRead::new(stream, wire::codec()).skip(1);
    loop {
        let envelope: Envelope = wire::decode(&frames.next().await?.ok()?).ok()?;
        let packet = serde_json::from_slice(&envelope.body).ok()?;
        inbox.send(Input::Message(Box::new(envelope), packet)).ok()?;
    }
}

async fn serve_client(stream: TcpStream, inbox: Sender<Input>) -> Option<()> {
    let mut frames = Framed::new(stream, Resp2::default());
    while let BytesFrame::Array(words) = frames.next().await?.ok()? {
        let reply = match request(&words) {
            None => BytesFrame::Error("ERR this node supports SET, GET and CAS KEY FROM TO".into()),
            Some(body) => {
                let (sender, reply) = oneshot::channel();
                inbox.send(Input::Request(body, sender)).ok()?;
                match tokio::time::timeout(REQUEST_TIMEOUT, reply).await {
                    Ok(Ok(body)) => redis_reply(&body),
                    _ => BytesFrame::Error("ERR the node did not reply within 30 s".into()),
                }
            }
        };
        frames.send(reply).await.ok()?;
    }
    None
}

/// Converts a Redis command to a request of the `lin-kv` workload.
fn request(words: &[BytesFrame]) -> Option<Value> {
    let word = |frame: &BytesFrame| match frame {
        BytesFrame::BulkString(bytes) => Some(String::from_utf8_lossy(bytes).into_owned()),
        _ => None,
    };
    let words: Vec<String> = words.iter().map(word).collect::<Option<_>>()?;
    // Many nodes accept only integer values, so a word that parses as an integer is sent as a JSON
    // number.
    let value = |word: &String| word.parse::<i64>().map_or_else(|_| json!(word), Value::from);
    match (words.first()?.to_uppercase().as_str(), &words[1..]) {
        ("GET", [key]) => Some(json!({ "type": "read", "key": value(key) })),
        ("SET", [key, new]) => {
            Some(json!({ "type": "write", "key": value(key), "value": value(new) }))
        }
        ("CAS", [key, from, to]) => {
            Some(json!({ "type": "cas", "key": value(key), "from": value(from), "to": value(to) }))
        }
        _ => None,
    }
}

fn redis_reply(body: &Value) -> BytesFrame {
    match (body["type"].as_str(), &body["value"]) {
        (Some("write_ok" | "cas_ok"), _) => BytesFrame::SimpleString("OK".into()),
        (Some("read_ok"), Value::String(text)) => BytesFrame::BulkString(text.clone().into()),
        (Some("read_ok"), value) => BytesFrame::BulkString(value.to_string().into()),
        _ if body["code"] == 20 => BytesFrame::Null,
        _ => BytesFrame::Error(format!("ERR code {}, text {}", body["code"], body["text"]).into()),
    }
}
