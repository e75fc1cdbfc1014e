//! glusterd's connections: the calling side and the serving side.
//!
//! A [`Caller`] is one outgoing connection. Any number of requests can be in flight on it, and
//! replies are matched to requests by id. [`serve`] is the other end. It handles each request in
//! its own task, so a slow request (a transaction that waits for a brick) does not delay the
//! others. A [`Pusher`] sends messages that were not requested.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use tokio::net::TcpStream;
use tokio::sync::{mpsc, oneshot};
use tokio_util::codec::{FramedRead, FramedWrite};
use tokio_util::sync::CancellationToken;

use crate::volume::handshake::Request;
use crate::world::wire::{Dial, Envelope, codec, decode, encode};

/// The time limit for establishing a connection.
const CONNECT: Duration = Duration::from_secs(5);

/// The reason why a request failed.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    #[error("Transport endpoint is not connected")]
    Disconnected,
    #[error("Request timed out")]
    TimedOut,
    #[error("{0}")]
    Refused(String),
}

type Waiting = Arc<Mutex<HashMap<String, oneshot::Sender<Bytes>>>>;

/// An outgoing connection to a glusterd or a brick.
pub struct Caller {
    from: String,
    to: String,
    next: AtomicU64,
    frames: mpsc::UnboundedSender<Envelope>,
    waiting: Waiting,
    closed: CancellationToken,
}

impl Caller {
    /// Connects from the machine named by `from` to a process at `address` on the machine named by
    /// `to`. The `process` argument is the target's name in the world (`server2/glusterd`), which
    /// the link switch uses for routing.
    pub async fn dial(
        from: &str,
        (to, process): (&str, &str),
        address: SocketAddr,
    ) -> io::Result<Self> {
        let stream = tokio::time::timeout(CONNECT, TcpStream::connect(address)).await??;
        stream.set_nodelay(true)?;
        let (reading, writing) = stream.into_split();
        let mut out = FramedWrite::new(writing, codec());
        out.send(Bytes::from(encode(&Dial { from: from.into(), to: process.into() }))).await?;
        let (frames, queue) = mpsc::unbounded_channel();
        let (waiting, closed) = (Waiting::default(), CancellationToken::new());
        tokio::spawn(write_all(out, queue, closed.clone()));
        tokio::spawn(read_replies(
            FramedRead::new(reading, codec()),
            waiting.clone(),
            closed.clone(),
        ));
        Ok(Self {
            from: from.into(),
            to: to.into(),
            next: AtomicU64::new(1),
            frames,
            waiting,
            closed,
        })
    }

    /// Sends a request and waits at most `limit` for the reply.
    pub async fn call<R: Request>(
        &self,
        request: &R,
        limit: Duration,
    ) -> Result<R::Reply, CallError> {
        let (answer, reply) = oneshot::channel();
        let envelope = self.envelope(R::KIND, encode(request));
        let id = envelope.id.clone();
        self.waiting.lock().insert(id.clone(), answer);
        if self.closed.is_cancelled() || self.frames.send(envelope).is_err() {
            self.waiting.lock().clear();
        }
        let reply = tokio::time::timeout(limit, reply).await;
        self.waiting.lock().remove(&id);
        let body = reply.map_err(|_| CallError::TimedOut)?.map_err(|_| CallError::Disconnected)?;
        let result: Result<R::Reply, String> =
            decode(&body).map_err(|e| CallError::Refused(e.to_string()))?;
        result.map_err(CallError::Refused)
    }

    /// Closes the connection once no request is in flight, or after five seconds.
    pub async fn retire(&self) {
        let idle = async {
            while !self.waiting.lock().is_empty() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let _ = tokio::time::timeout(CONNECT, idle).await;
        self.closed.cancel();
    }

    pub async fn closed(&self) {
        self.closed.cancelled().await;
    }

    pub fn is_closed(&self) -> bool {
        self.closed.is_cancelled()
    }

    fn envelope(&self, kind: &str, body: Vec<u8>) -> Envelope {
        let n = self.next.fetch_add(1, Relaxed);
        let (from, to) = (self.from.clone(), self.to.clone());
        let id = format!("{from}/glusterd>{to}#{n}");
        Envelope { id, from, to, kind: kind.into(), body: body.into(), ..Envelope::default() }
    }
}

impl Drop for Caller {
    fn drop(&mut self) {
        self.closed.cancel();
    }
}

/// Writes queued messages until the connection closes or its owner is dropped.
async fn write_all<W: tokio::io::AsyncWrite + Unpin>(
    mut out: FramedWrite<W, tokio_util::codec::LengthDelimitedCodec>,
    mut queue: mpsc::UnboundedReceiver<Envelope>,
    closed: CancellationToken,
) {
    loop {
        let next = tokio::select! { next = queue.recv() => next, () = closed.cancelled() => None };
        let Some(envelope) = next else { break };
        if out.send(Bytes::from(encode(&envelope))).await.is_err() {
            break;
        }
    }
    closed.cancel();
}

/// Delivers each reply to the request that waits for it. When the connection closes, all waiting
/// requests fail.
async fn read_replies<R: tokio::io::AsyncRead + Unpin>(
    mut frames: FramedRead<R, tokio_util::codec::LengthDelimitedCodec>,
    waiting: Waiting,
    closed: CancellationToken,
) {
    loop {
        let next = tokio::select! { next = frames.next() => next, () = closed.cancelled() => None };
        let Some(Ok(frame)) = next else { break };
        let Ok(Envelope { cause: Some(id), body, .. }) = decode(&frame) else { continue };
        if let Some(answer) = waiting.lock().remove(&id) {
            let _ = answer.send(body);
        }
    }
    closed.cancel();
    waiting.lock().clear();
}

/// Sends unrequested messages on an incoming connection.
#[derive(Clone)]
pub struct Pusher {
    own: String,
    to: String,
    frames: mpsc::UnboundedSender<Envelope>,
}

impl Pusher {
    pub fn is_open(&self) -> bool {
        !self.frames.is_closed()
    }

    pub fn push(&self, kind: &str, body: &impl serde::Serialize) {
        self.send(kind, None, encode(body));
    }

    fn send(&self, kind: &str, cause: Option<String>, body: Vec<u8>) {
        static NEXT: AtomicU64 = AtomicU64::new(1);
        let n = NEXT.fetch_add(1, Relaxed);
        let (from, to, kind) = (self.own.clone(), self.to.clone(), kind.to_owned());
        let id = format!("{from}/glusterd<{to}#{n}");
        let envelope =
            Envelope { id, from, to, cause, kind, body: body.into(), ..Envelope::default() };
        // Sending fails only if the other side has disconnected.
        let _ = self.frames.send(envelope);
    }
}

/// An incoming request and its sender.
pub struct Incoming {
    pub from: String,
    pub kind: String,
    /// The encoded request.
    pub body: Bytes,
    /// Lets glusterd push messages to the sender later.
    pub pusher: Pusher,
}

impl Incoming {
    pub fn read<R: Request>(&self) -> Result<R, String> {
        decode(&self.body).map_err(|e| format!("cannot decode {}: {e}", R::KIND))
    }
}

/// Serves one connection until it closes. `handle` returns the encoded `Result<Reply, String>` for
/// each request.
pub async fn serve<F, A>(stream: TcpStream, own: String, handle: F)
where
    F: Fn(Incoming) -> A,
    A: Future<Output = Vec<u8>> + Send + 'static,
{
    let _ = stream.set_nodelay(true);
    let (reading, writing) = stream.into_split();
    let mut frames = FramedRead::new(reading, codec());
    let Some(Ok(first)) = frames.next().await else { return };
    let Ok(Dial { from, .. }) = decode(&first) else { return };
    let (sender, queue) = mpsc::unbounded_channel();
    let closed = CancellationToken::new();
    tokio::spawn(write_all(FramedWrite::new(writing, codec()), queue, closed.clone()));
    let pusher = Pusher { own, to: from.clone(), frames: sender };
    while let Some(Ok(frame)) =
        tokio::select! { next = frames.next() => next, () = closed.cancelled() => None }
    {
        let Ok(envelope) = decode::<Envelope>(&frame) else { break };
        let Envelope { id, kind, body, .. } = envelope;
        let (pusher, name) = (pusher.clone(), kind.clone());
        let incoming = Incoming { from: from.clone(), kind, body, pusher: pusher.clone() };
        let answer = handle(incoming);
        tokio::spawn(async move { pusher.send(&name, Some(id), answer.await) });
    }
    closed.cancel();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::handshake::PortByBrick;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn replies_are_matched_to_requests_in_any_order() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            let (stream, _) = listener.accept().await.unwrap();
            let slow = Arc::new(tokio::sync::Notify::new());
            serve(stream, "server1".into(), move |incoming| {
                let slow = slow.clone();
                async move {
                    let path = incoming.read::<PortByBrick>().map(|r| r.path).unwrap_or_default();
                    let result: Result<u16, String> = match path.as_str() {
                        "/slow" => {
                            slow.notified().await;
                            Ok(1)
                        }
                        _ => {
                            slow.notify_one();
                            Err(format!("no brick {path} at {}", incoming.from))
                        }
                    };
                    encode(&result)
                }
            })
            .await;
        });
        let caller =
            Caller::dial("server2", ("server1", "server1/glusterd"), address).await.unwrap();
        let (slow, fast) =
            (PortByBrick { path: "/slow".into() }, PortByBrick { path: "/fast".into() });
        let limit = Duration::from_secs(5);
        let (first, second) = tokio::join!(caller.call(&slow, limit), caller.call(&fast, limit));
        assert_eq!(first.unwrap(), 1);
        assert_eq!(second.unwrap_err().to_string(), "no brick /fast at server2");
    }

    #[tokio::test]
    async fn a_closed_connection_fails_its_pending_requests() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move { drop(listener.accept().await) });
        let caller =
            Caller::dial("server2", ("server1", "server1/glusterd"), address).await.unwrap();
        let asked = caller.call(&PortByBrick { path: "/b".into() }, Duration::from_secs(60)).await;
        assert!(matches!(asked, Err(CallError::Disconnected)), "{asked:?}");
    }
}
