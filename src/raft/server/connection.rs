//! The state of one client connection, and the commands that the node answers by itself.
//!
//! These are the handshake commands of Redis clients (HELLO, CLIENT, SELECT, CONFIG GET) and
//! transactions. MULTI queues commands here, and EXEC submits them as one [`Write::Transaction`].
//! This module does no I/O: it turns each request into an [`Action`].

use bytes::Bytes;

use super::resp::{MAX_COMMAND, Protocol};
use crate::raft::kv::command::{NAMES, ParseError};
use crate::raft::kv::{Command, Reply, Write};
use crate::raft::message::ClientId;

/// What the session must do for a request.
pub(super) enum Action {
    /// Pass the command to the replica.
    Submit(Command),
    /// Pass a transaction to the replica, and merge its reply with the replies already in the
    /// slots.
    Exec(Command, Slots),
    Reply(Reply),
    Map(Vec<(&'static str, Reply)>),
    /// Ask the driver for the text of INFO.
    Info,
    /// Reply and close the connection.
    Close(Reply),
}

/// One slot per queued command. A slot holds the command's reply if that is already known, as it is
/// for PING. Otherwise the slot is `None`.
#[derive(Default)]
pub(super) struct Slots(Vec<Option<Reply>>);

impl Slots {
    /// Returns the reply to EXEC, with the state machine's replies in the empty slots.
    pub fn fill(&self, reply: Reply) -> Reply {
        let Reply::Array(replies) = reply else { return reply };
        let mut replies = replies.into_iter();
        Reply::Array(
            self.0.iter().filter_map(|slot| slot.clone().or_else(|| replies.next())).collect(),
        )
    }
}

#[derive(Default)]
struct Transaction {
    commands: Vec<Command>,
    slots: Slots,
    bytes: usize,
    /// A command could not be queued, so EXEC will discard the transaction.
    aborted: bool,
}

pub(super) struct Connection {
    client: ClientId,
    protocol: Protocol,
    name: Option<Bytes>,
    transaction: Option<Transaction>,
}

impl Connection {
    pub fn new(client: ClientId) -> Self {
        Self { client, protocol: Protocol::Resp2, name: None, transaction: None }
    }

    pub fn protocol(&self) -> Protocol {
        self.protocol
    }

    /// Handles a request, which has at least one word.
    pub fn handle(&mut self, words: &[Bytes]) -> Action {
        let name = lower(&words[0]);
        match (&name[..], words.len()) {
            ("quit", _) => Action::Close(Reply::ok()),
            // A web page can make a browser send an HTTP request to this port. The request's body
            // must not run as inline commands.
            ("post" | "host:", _) => Action::Close(error("ERR this port speaks RESP, not HTTP")),
            ("multi", 1) if self.transaction.is_some() => {
                Action::Reply(error("ERR MULTI calls can not be nested"))
            }
            ("multi", 1) => {
                self.transaction = Some(Transaction::default());
                Action::Reply(Reply::ok())
            }
            ("exec", 1) => self.exec(),
            ("discard", 1) => Action::Reply(match self.transaction.take() {
                Some(_) => Reply::ok(),
                None => error("ERR DISCARD without MULTI"),
            }),
            _ => match &mut self.transaction {
                Some(transaction) => Action::Reply(transaction.queue(&name, words)),
                None => self.run(&name, words),
            },
        }
    }

    fn exec(&mut self) -> Action {
        match self.transaction.take() {
            None => Action::Reply(error("ERR EXEC without MULTI")),
            Some(Transaction { aborted: true, .. }) => {
                Action::Reply(error("EXECABORT Transaction discarded because of previous errors."))
            }
            Some(Transaction { commands, slots, .. }) if commands.is_empty() => {
                Action::Reply(slots.fill(Reply::Array(Vec::new())))
            }
            Some(Transaction { commands, slots, .. }) => {
                Action::Exec(Command::Write(Write::Transaction(commands)), slots)
            }
        }
    }

    /// Handles a request outside a transaction.
    fn run(&mut self, name: &str, words: &[Bytes]) -> Action {
        if words.iter().map(Bytes::len).sum::<usize>() > MAX_COMMAND {
            return Action::Reply(error(format!(
                "ERR a command is limited to {MAX_COMMAND} bytes"
            )));
        }
        match Command::from_words(words) {
            Some(Ok(command)) => return Action::Submit(command),
            Some(Err(why)) => return Action::Reply(error(why)),
            None => {}
        }
        let subcommand = words.get(1).map(lower).unwrap_or_default();
        Action::Reply(match (name, &subcommand[..], &words[1..]) {
            ("info", ..) => return Action::Info,
            ("hello", _, args) => return self.hello(args).unwrap_or_else(Action::Reply),
            // A node has no Redis settings, so no pattern matches.
            ("config", "get", [_, _, ..]) | ("command", "docs", _) => {
                return Action::Map(Vec::new());
            }
            ("command", ..) => Reply::Array(Vec::new()),
            ("client", "setname", [_, name]) => {
                self.set_name(name);
                Reply::ok()
            }
            ("client", "getname", [_]) => Reply::Bulk(self.name.clone()),
            ("client", "id", [_]) => self.id(),
            ("client", "setinfo" | "no-evict" | "no-touch", [_, _, ..]) => Reply::ok(),
            ("client" | "config", _, [_, ..]) => error(format!(
                "ERR unknown subcommand or wrong number of arguments for '{name}|{subcommand}'"
            )),
            _ => stateless(name, words).unwrap_or_else(|error| error),
        })
    }

    /// `HELLO [2|3 [SETNAME name]]`.
    fn hello(&mut self, args: &[Bytes]) -> Result<Action, Reply> {
        let protocol = match args.first().map(|version| &version[..]) {
            None => self.protocol,
            Some(b"2") => Protocol::Resp2,
            Some(b"3") => Protocol::Resp3,
            Some(_) => return Err(error("NOPROTO unsupported protocol version")),
        };
        match args {
            [] | [_] => {}
            [_, option, name] if lower(option) == "setname" => self.set_name(name),
            [_, option, ..] if lower(option) == "auth" => return Err(error(NO_PASSWORD)),
            _ => return Err(error(ParseError::Syntax)),
        }
        self.protocol = protocol;
        let text = |text: &'static str| Reply::Bulk(Some(text.into()));
        Ok(Action::Map(vec![
            ("server", text("terrarium")),
            ("version", text(env!("CARGO_PKG_VERSION"))),
            ("proto", Reply::Integer(protocol as i64)),
            ("id", self.id()),
            // Every node accepts every command, so to a client it is a standalone primary.
            ("mode", text("standalone")),
            ("role", text("master")),
            ("modules", Reply::Array(Vec::new())),
        ]))
    }

    fn set_name(&mut self, name: &Bytes) {
        self.name = (!name.is_empty()).then(|| Bytes::copy_from_slice(name));
    }

    /// Returns the connection's number on this node, as shown in request ids such as `c7:42`.
    fn id(&self) -> Reply {
        Reply::Integer((self.client.0 as u32).into())
    }
}

impl Transaction {
    /// Queues a command and returns `QUEUED`, or aborts the transaction and returns the error.
    fn queue(&mut self, name: &str, words: &[Bytes]) -> Reply {
        let result = self.try_queue(name, words);
        self.aborted |= result.is_err();
        result.err().unwrap_or_else(|| Reply::Status("QUEUED".into()))
    }

    fn try_queue(&mut self, name: &str, words: &[Bytes]) -> Result<(), Reply> {
        self.bytes += words.iter().map(|word| word.len() + 8).sum::<usize>();
        if self.bytes > MAX_COMMAND {
            return Err(error(format!("ERR a transaction is limited to {MAX_COMMAND} bytes")));
        }
        let slot = match Command::from_words(words) {
            Some(Ok(command)) => {
                self.commands.push(command);
                None
            }
            // Redis detects these two errors only when it runs the command, and still runs the
            // other commands of the transaction.
            Some(Err(why @ (ParseError::Syntax | ParseError::NotAnInteger))) => Some(error(why)),
            Some(Err(why)) => return Err(error(why)),
            None if matches!(name, "info" | "hello" | "client" | "config" | "command") => {
                return Err(error("ERR Command not allowed inside a transaction"));
            }
            None => Some(stateless(name, words)?),
        };
        self.slots.0.push(slot);
        Ok(())
    }
}

const NO_PASSWORD: &str = "ERR AUTH is not supported; connect without a password";

/// Answers the commands that depend on neither the connection nor the state machine.
fn stateless(name: &str, words: &[Bytes]) -> Result<Reply, Reply> {
    match (name, &words[1..]) {
        ("ping", []) => Ok(Reply::Status("PONG".into())),
        ("ping" | "echo", [text]) => Ok(Reply::Bulk(Some(text.clone()))),
        ("select", [index]) if &index[..] == b"0" => Ok(Reply::ok()),
        ("select", [_]) => Err(error("ERR DB index is out of range")),
        ("unwatch", []) => Ok(Reply::ok()),
        ("watch", _) => Err(error("ERR WATCH is not supported; use SET with NX or XX, or INCRBY")),
        ("auth", _) => Err(error(NO_PASSWORD)),
        (
            "ping" | "echo" | "select" | "unwatch" | "client" | "config" | "multi" | "exec"
            | "discard",
            _,
        ) => Err(error(ParseError::Arity(name.into()))),
        _ => Err(error(format!(
            "ERR unknown command '{}'; the data commands are: {}",
            shortened(&words[0]),
            NAMES.join(" ")
        ))),
    }
}

/// Returns the start of a word, which is enough to recognise a name or to quote it in an error.
fn shortened(word: &Bytes) -> String {
    String::from_utf8_lossy(&word[..word.len().min(100)]).into_owned()
}

fn lower(word: &Bytes) -> String {
    shortened(word).to_lowercase()
}

fn error(text: impl ToString) -> Reply {
    Reply::Error(text.to_string())
}
