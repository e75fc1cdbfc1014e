//! The client port: Redis's protocol (RESP2), so that `redis-cli` is the client.
//!
//! A connection is a client session (§8). Requests may be pipelined: what has arrived is cut into batches of writes, of
//! reads, and of what the node answers on its own; a batch is asked together, and the next one begins when it is answered. So a
//! client's commands take effect in its order, and pipelining still pays.

use std::collections::HashMap;

use bytes::{Bytes, BytesMut};
use redis_protocol::resp2::encode::extend_encode;
use redis_protocol::resp2::types::BytesFrame;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};

use super::input::Input;
pub use super::input::Outcome;
use crate::raft::kv::command::NAMES;
use crate::raft::kv::{Command, FORGOTTEN, Reply};
use crate::raft::message::{ClientId, ClientRequest, RequestId};
use crate::sandbox::machines;

/// A command may be so long; less than a frame between nodes.
const MAX_COMMAND: usize = 8 << 20;
/// So many requests of a pipeline, of about so many bytes, are asked together at most.
const BATCH: (usize, usize) = (512, 2 << 20);

/// The batches that wait for their outcomes: one for each client at most.
#[derive(Default)]
pub struct Batches(HashMap<ClientId, Batch>);

struct Batch {
    first: u64,
    outcomes: Vec<Option<Outcome>>,
    missing: usize,
    answer: oneshot::Sender<Vec<Outcome>>,
}

impl Batches {
    /// A client's batch is under way.
    pub fn begin(&mut self, requests: &[ClientRequest], answer: oneshot::Sender<Vec<Outcome>>) {
        let Some(first) = requests.first().map(|asked| asked.id) else { return };
        let outcomes = vec![None; requests.len()];
        self.0.insert(
            first.client,
            Batch { first: first.serial, missing: outcomes.len(), outcomes, answer },
        );
    }

    /// Nobody waits for this client's batch.
    pub fn forget(&mut self, client: ClientId) {
        self.0.remove(&client);
    }

    /// One request has its outcome. When all of the batch have theirs, the client gets them.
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

/// Takes clients' connections; their sessions are numbered from `session` on.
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
        let session = Session { client: ClientId(session), serial: 0, inbox: inbox.clone() };
        tokio::spawn(session.serve(stream));
    }
}

/// A client that closed its side may still read what is answered soon.
const GRACE: std::time::Duration = std::time::Duration::from_millis(250);

/// Returns a moment after the client closed the connection: nobody waits for its answers then, and what it asked for is
/// not to be sent again to the next leader. If it has sent more meanwhile, that is seen later.
async fn gone(stream: &TcpStream) {
    if let Ok(1..) = stream.peek(&mut [0]).await {
        std::future::pending::<()>().await;
    }
    tokio::time::sleep(GRACE).await;
}

/// One word of what a client sent.
enum Step {
    Ask(Command),
    /// Answered here.
    Answer(BytesFrame),
    /// INFO, which the driver answers.
    Info,
    Quit,
}

struct Session {
    client: ClientId,
    serial: u64,
    inbox: mpsc::Sender<Input>,
}

impl Session {
    async fn serve(mut self, mut stream: TcpStream) {
        let (mut input, mut output) = (BytesMut::with_capacity(4096), BytesMut::new());
        while let Ok(1..) = stream.read_buf(&mut input).await {
            let going_on = tokio::select! {
                going_on = self.answer_all(&mut input, &mut output) => going_on,
                () = gone(&stream) => break,
            };
            if stream.write_all(&output).await.is_err() || !going_on {
                break;
            }
            output.clear();
            input.reserve(4096);
        }
        let _ = self.inbox.send(Input::Gone(self.client)).await;
    }

    /// Answers what has arrived whole. Says whether the connection goes on.
    async fn answer_all(&mut self, input: &mut BytesMut, output: &mut BytesMut) -> bool {
        let (mut batch, mut bytes) = (Vec::new(), 0);
        loop {
            let step = match next(input) {
                Ok(Some(words)) if words.is_empty() => continue,
                Ok(Some(words)) => understand(&words),
                Ok(None) => return self.ask(&mut batch, output).await,
                Err(error) => {
                    self.ask(&mut batch, output).await;
                    put(output, &error_frame(&error));
                    return false;
                }
            };
            match step {
                Step::Ask(command) => {
                    if !belongs(&batch, bytes, &command) && !self.ask(&mut batch, output).await {
                        return false;
                    }
                    bytes = command.size() + if batch.is_empty() { 0 } else { bytes };
                    batch.push(command);
                }
                other => {
                    if !self.ask(&mut batch, output).await || !self.other(other, output).await {
                        return false;
                    }
                }
            }
        }
    }

    async fn other(&self, step: Step, output: &mut BytesMut) -> bool {
        match step {
            Step::Answer(frame) => put(output, &frame),
            Step::Info => {
                let (answer, wait) = oneshot::channel();
                if self.inbox.send(Input::Info(answer)).await.is_err() {
                    return false;
                }
                let Ok(text) = wait.await else { return false };
                put(output, &BytesFrame::BulkString(text.into()));
            }
            Step::Quit => {
                put(output, &status("OK"));
                return false;
            }
            Step::Ask(_) => unreachable!("asked in batches"),
        }
        true
    }

    /// Asks a batch and waits for all of its answers. Says whether the connection goes on.
    async fn ask(&mut self, batch: &mut Vec<Command>, output: &mut BytesMut) -> bool {
        if batch.is_empty() {
            return true;
        }
        let (client, settled) = (self.client, self.serial + 1);
        let name = |(command, serial)| ClientRequest {
            id: RequestId { client, serial },
            settled,
            command,
        };
        let asked: Vec<ClientRequest> = batch.drain(..).zip(settled..).map(name).collect();
        self.serial += asked.len() as u64;
        let (answer, wait) = oneshot::channel();
        if self.inbox.send(Input::Requests(asked, answer)).await.is_err() {
            return false;
        }
        let Ok(outcomes) = wait.await else { return false };
        let frame = |outcome: &Outcome| {
            outcome.as_ref().map_or_else(|why| error_frame(&why.to_string()), reply_frame)
        };
        outcomes.iter().for_each(|outcome| put(output, &frame(outcome)));
        !outcomes
            .iter()
            .any(|outcome| matches!(outcome, Ok(Reply::Error(text)) if text == FORGOTTEN))
    }
}

/// Whether a command may be asked together with the batch: all write, or all read.
fn belongs(batch: &[Command], bytes: usize, command: &Command) -> bool {
    batch.last().is_none_or(|last| {
        matches!(last, Command::Write(_)) == matches!(command, Command::Write(_))
    }) && batch.len() < BATCH.0
        && bytes + command.size() <= BATCH.1
}

/// The words of the next whole command.
fn next(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, String> {
    match next_array(input)? {
        None if input.len() > MAX_COMMAND => {
            Err(format!("ERR Protocol error: a command of more than {MAX_COMMAND} bytes"))
        }
        words => Ok(words),
    }
}

/// An array of bulk strings. Nothing in it nests, so nobody can send one that is too deep for us.
fn next_array(input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, String> {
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

/// The number in a line such as `$3`, which begins at `at`; moves `at` to the next line.
fn header(input: &[u8], kind: u8, at: &mut usize) -> Result<Option<usize>, String> {
    let rest = &input[*at..];
    if rest.first().is_some_and(|first| *first != kind) {
        return Err("ERR Protocol error: expected an array of bulk strings".into());
    }
    let Some(end) =
        rest.iter().take(16).position(|byte| *byte == b'\r').filter(|end| end + 1 < rest.len())
    else {
        return if rest.len() < 16 {
            Ok(None)
        } else {
            Err("ERR Protocol error: invalid length".into())
        };
    };
    let number =
        std::str::from_utf8(&rest[1..end]).ok().and_then(|digits| digits.parse::<u32>().ok());
    *at += end + 2;
    number
        .map(|number| Some(number as usize))
        .ok_or_else(|| "ERR Protocol error: invalid length".into())
}

/// What a command is for.
fn understand(words: &[Bytes]) -> Step {
    if words.iter().map(Bytes::len).sum::<usize>() > MAX_COMMAND {
        return Step::Answer(error_frame(&format!(
            "ERR a command may have {MAX_COMMAND} bytes at most"
        )));
    }
    match Command::parse(words) {
        Some(Ok(command)) => Step::Ask(command),
        Some(Err(error)) => Step::Answer(error_frame(&error)),
        None => match &words[0].to_ascii_lowercase()[..] {
            b"quit" => Step::Quit,
            b"info" => Step::Info,
            b"ping" => Step::Answer(status("PONG")),
            _ => Step::Answer(unknown(words)),
        },
    }
}

fn unknown(words: &[Bytes]) -> BytesFrame {
    let name = String::from_utf8_lossy(&words[0]).into_owned();
    let name: String = name.chars().take(100).collect();
    let text = format!("ERR unknown command '{name}'; a node here has: {}", NAMES.join(" "));
    error_frame(&text.replace(['\r', '\n'], " "))
}

fn reply_frame(reply: &Reply) -> BytesFrame {
    match reply {
        Reply::Status(text) => BytesFrame::SimpleString(text.clone().into()),
        Reply::Integer(number) => BytesFrame::Integer(*number),
        Reply::Bulk(Some(bytes)) => BytesFrame::BulkString(bytes.clone()),
        Reply::Bulk(None) => BytesFrame::Null,
        Reply::Error(text) => error_frame(text),
    }
}

fn status(text: &'static str) -> BytesFrame {
    BytesFrame::SimpleString(Bytes::from_static(text.as_bytes()))
}

fn error_frame(text: &str) -> BytesFrame {
    BytesFrame::Error(text.to_owned().into())
}

fn put(output: &mut BytesMut, frame: &BytesFrame) {
    if extend_encode(output, frame, false).is_err() {
        output.extend_from_slice(b"-ERR the reply cannot be encoded\r\n");
    }
}
