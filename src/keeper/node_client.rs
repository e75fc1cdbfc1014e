//! A minimal RESP2 client for Raft nodes: sends one request and returns the reply as JSON.

use std::net::SocketAddr;
use std::time::Duration;

use futures::{SinkExt, StreamExt};
use redis_protocol::codec::Resp2;
use redis_protocol::resp2::types::BytesFrame;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_util::codec::Framed;

use super::language::{refusal, refusal_about};
use crate::i18n::Message;

/// The request timeout. It is longer than the time that a node waits for a leader.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Sends one request to a node's client port and returns the reply.
pub async fn request(address: SocketAddr, words: &[String]) -> Result<Value, String> {
    match tokio::time::timeout(TIMEOUT, exchange(address, words)).await {
        Ok(reply) => reply,
        Err(_) => Err(refusal(
            Message::new("error-no-answer").with("name", address).with("n", TIMEOUT.as_secs()),
        )),
    }
}

/// Like [`request`], but without a timeout.
pub async fn exchange(address: SocketAddr, words: &[String]) -> Result<Value, String> {
    let stream = TcpStream::connect(address).await.map_err(|e| format!("{address}: {e}"))?;
    let mut frames = Framed::new(stream, Resp2::default());
    let words =
        words.iter().map(|word| BytesFrame::BulkString(word.clone().into_bytes().into())).collect();
    frames.send(BytesFrame::Array(words)).await.map_err(|e| format!("{address}: {e}"))?;
    match frames.next().await {
        Some(Ok(reply)) => to_json(reply),
        Some(Err(e)) => Err(format!("{address}: {e}")),
        None => Err(refusal_about("error-exited", &address.to_string())),
    }
}

fn to_json(frame: BytesFrame) -> Result<Value, String> {
    Ok(match frame {
        BytesFrame::SimpleString(text) | BytesFrame::BulkString(text) => {
            json!(String::from_utf8_lossy(&text))
        }
        BytesFrame::Integer(number) => json!(number),
        BytesFrame::Null => Value::Null,
        BytesFrame::Array(items) => {
            Value::Array(items.into_iter().map(to_json).collect::<Result<_, _>>()?)
        }
        BytesFrame::Error(reason) => return Err(reason.to_string()),
    })
}
