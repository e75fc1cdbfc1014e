//! The client port, which speaks the Redis protocol.
//!
//! A connection is a client session (§8). Requests may be pipelined. Consecutive writes, or
//! consecutive reads, are submitted as one batch, and the next batch starts when the previous one
//! has been answered. A client's commands therefore take effect in order, and pipelined writes
//! still share an fsync.

use std::collections::HashMap;

use bytes::BytesMut;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};

use super::connection::{Action, Connection};
use super::input::Input;
pub use super::input::Outcome;
use super::resp;
use crate::raft::kv::{Command, FORGOTTEN, Reply};
use crate::raft::message::{ClientId, ClientRequest, RequestId};
use crate::sandbox::machines;

/// The maximum number of requests in a batch.
const BATCH_REQUESTS: usize = 512;
/// The approximate size limit of a batch. A single request may exceed it.
const BATCH_BYTES: usize = 2 << 20;

/// The batches that are waiting for results. Each client has at most one.
#[derive(Default)]
pub struct Batches(HashMap<ClientId, Batch>);

struct Batch {
    first: u64,
    outcomes: Vec<Option<Outcome>>,
    missing: usize,
    answer: oneshot::Sender<Vec<Outcome>>,
}

impl Batches {
    /// Registers a client's batch.
    pub fn begin(&mut self, requests: &[ClientRequest], answer: oneshot::Sender<Vec<Outcome>>) {
        let Some(first) = requests.first().map(|asked| asked.id) else { return };
        let outcomes = vec![None; requests.len()];
        self.0.insert(
            first.client,
            Batch { first: first.serial, missing: outcomes.len(), outcomes, answer },
        );
    }

    /// Drops the batch of a client that has disconnected.
    pub fn forget(&mut self, client: ClientId) {
        self.0.remove(&client);
    }

    /// Records one request's result, and sends the results to the client once all have arrived.
    pub fn settle(&mut self, id: RequestId, outcome: Outcome) {
        let Some(batch) = self.0.get_mut(&id.client) else { return };
        let place =
            id.serial.checked_sub(batch.first).and_then(|i| batch.outcomes.get_mut(i as usize));
        if place.is_some_and(|place| place.replace(outcome).is_none()) {
            batch.missing -= 1;
        }
        if batch.missing == 0
            && let Some(batch) = self.0.remove(&id.client)
        {
            let _ = batch.answer.send(batch.outcomes.into_iter().flatten().collect());
        }
    }
}

/// Accepts client connections and gives them consecutive session ids, starting after `session`.
pub async fn accept(listener: TcpListener, session: u64, inbox: mpsc::Sender<Input>) {
    for session in session + 1.. {
        let stream = loop {
            match listener.accept().await {
                Ok((stream, from)) if machines::admits(from, stream.local_addr()) => break stream,
                Ok(_) => {}
                Err(_) => tokio::time::sleep(std::time::Duration::from_millis(20)).await,
            }
        };
        let _ = stream.set_nodelay(true);
        let session = Session::new(ClientId(session), inbox.clone());
        tokio::spawn(session.serve(stream));
    }
}

/// How long a client that has closed its sending side can still receive replies.
const GRACE: std::time::Duration = std::time::Duration::from_millis(250);

/// Completes shortly after the client closes the connection. The caller then drops the client's
/// pending requests, so that they are not resent to the next leader. If unread data from the client
/// is waiting in the socket, this never completes, and the close is detected when that data is
/// read.
async fn gone(stream: &TcpStream) {
    if let Ok(1..) = stream.peek(&mut [0]).await {
        std::future::pending::<()>().await;
    }
    tokio::time::sleep(GRACE).await;
}

struct Session {
    client: ClientId,
    serial: u64,
    inbox: mpsc::Sender<Input>,
    connection: Connection,
    /// The commands that have not been submitted yet, and their total size.
    batch: Vec<Command>,
    batch_bytes: usize,
    output: BytesMut,
}

/// The connection must be closed after the pending output has been sent.
struct Close;

impl Session {
    fn new(client: ClientId, inbox: mpsc::Sender<Input>) -> Self {
        let (connection, output) = (Connection::new(client), BytesMut::new());
        Self { client, serial: 0, inbox, connection, batch: Vec::new(), batch_bytes: 0, output }
    }

    async fn serve(mut self, mut stream: TcpStream) {
        let mut input = BytesMut::with_capacity(4096);
        while let Ok(1..) = stream.read_buf(&mut input).await {
            let result = tokio::select! {
                result = self.answer_all(&mut input) => result,
                () = gone(&stream) => break,
            };
            if stream.write_all(&self.output).await.is_err() || result.is_err() {
                break;
            }
            self.output.clear();
            input.reserve(4096);
        }
        let _ = self.inbox.send(Input::Gone(self.client)).await;
    }

    /// Answers every complete request in `input`.
    async fn answer_all(&mut self, input: &mut BytesMut) -> Result<(), Close> {
        loop {
            // HELLO changes the protocol version, but requests before it are answered in the old
            // version.
            let protocol = self.connection.protocol();
            let action = match resp::next_request(input) {
                Ok(Some(words)) if words.is_empty() => continue,
                Ok(Some(words)) => self.connection.handle(&words),
                Ok(None) => return self.flush(protocol).await,
                Err(error) => Action::Close(Reply::Error(error.to_string())),
            };
            if !matches!(&action, Action::Submit(command) if self.fits_batch(command)) {
                self.flush(protocol).await?;
            }
            self.perform(action).await?;
        }
    }

    async fn perform(&mut self, action: Action) -> Result<(), Close> {
        let protocol = self.connection.protocol();
        match action {
            Action::Submit(command) => {
                self.batch_bytes += command.size();
                self.batch.push(command);
            }
            Action::Reply(reply) => self.put(protocol, &reply)?,
            Action::Map(pairs) => protocol.encode_map(&mut self.output, &pairs),
            Action::Exec(command, slots) => {
                for reply in self.submit(vec![command]).await? {
                    self.put(protocol, &slots.fill(reply))?;
                }
            }
            Action::Info => {
                let (answer, wait) = oneshot::channel();
                self.inbox.send(Input::Info(answer)).await.map_err(|_| Close)?;
                let text = wait.await.map_err(|_| Close)?;
                self.put(protocol, &Reply::Bulk(Some(text.into())))?;
            }
            Action::Close(reply) => {
                self.put(protocol, &reply)?;
                return Err(Close);
            }
        }
        Ok(())
    }

    /// Returns true if the command can join the batch. A batch has either only writes or only
    /// reads.
    fn fits_batch(&self, command: &Command) -> bool {
        let is_write = |command: &Command| matches!(command, Command::Write(_));
        self.batch.last().is_none_or(|last| is_write(last) == is_write(command))
            && self.batch.len() < BATCH_REQUESTS
            && self.batch_bytes + command.size() <= BATCH_BYTES
    }

    /// Submits the batch and writes its replies to the output.
    async fn flush(&mut self, protocol: resp::Protocol) -> Result<(), Close> {
        if self.batch.is_empty() {
            return Ok(());
        }
        let batch = std::mem::take(&mut self.batch);
        self.batch_bytes = 0;
        let mut result = Ok(());
        for reply in self.submit(batch).await? {
            result = self.put(protocol, &reply).and(result);
        }
        result
    }

    /// Passes commands to the replica and waits for all their replies.
    async fn submit(&mut self, commands: Vec<Command>) -> Result<Vec<Reply>, Close> {
        let (client, settled) = (self.client, self.serial + 1);
        let request = |(command, serial)| ClientRequest {
            id: RequestId { client, serial },
            settled,
            command,
        };
        self.serial += commands.len() as u64;
        let requests = commands.into_iter().zip(settled..).map(request).collect();
        let (answer, wait) = oneshot::channel();
        self.inbox.send(Input::Requests(requests, answer)).await.map_err(|_| Close)?;
        let reply = |outcome: Outcome| outcome.unwrap_or_else(|why| Reply::Error(why.to_string()));
        Ok(wait.await.map_err(|_| Close)?.into_iter().map(reply).collect())
    }

    /// Writes a reply to the output. An evicted session cannot be used again, so its connection is
    /// closed.
    fn put(&mut self, protocol: resp::Protocol, reply: &Reply) -> Result<(), Close> {
        protocol.encode(&mut self.output, reply);
        if matches!(reply, Reply::Error(text) if text == FORGOTTEN) { Err(Close) } else { Ok(()) }
    }
}
