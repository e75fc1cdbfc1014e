//! `redis-cli` inside a world: a client of the Raft nodes, by the name and with the answers that people know.
//!
//! It stands in for the real one, so that the labs' commands work on a machine without Redis and say the same on every
//! machine. One connection, one request at a time: what it waits for is the node's answer and nothing else.
//!
//! Left out: what a store of a few keys has no use for (subscriptions, clusters, scans, statistics), line editing.

use std::ffi::OsString;
use std::io::{BufRead, IsTerminal, Read, Write, stdin, stdout};
use std::net::TcpStream;
use std::process::ExitCode;

use bytes::BytesMut;
use clap::Parser;
use redis_protocol::resp2::decode::decode_bytes_mut;
use redis_protocol::resp2::encode::extend_encode;
use redis_protocol::resp2::types::BytesFrame as Reply;

use crate::tools::lab::waiting;
use crate::tools::output::{say, texts, told};

#[derive(Parser, Debug)]
#[command(
    name = "redis-cli",
    about = "Ask a Raft node: redis-cli -h n1 SET x 5",
    disable_help_flag = true
)]
struct Cli {
    /// The node
    #[arg(short = 'h', value_name = "HOST", default_value = "127.0.0.1")]
    host: String,
    /// Its client port
    #[arg(short, value_name = "PORT", default_value_t = 6379)]
    port: u16,
    /// Taken for the sake of habit: any node answers for the cluster
    #[arg(short, hide = true)]
    cluster: bool,
    /// Answers as they are, also on a terminal
    #[arg(long)]
    raw: bool,
    /// Show this help
    #[arg(long, action = clap::ArgAction::Help)]
    help: Option<bool>,
    /// What to ask; nothing: one request a line
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    words: Vec<String>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let cli: Cli = super::parse("redis-cli", args);
    let done = if cli.words.is_empty() {
        converse(&cli)
    } else {
        Node::connect(&cli).and_then(|mut node| node.answer(&cli, &cli.words))
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

/// One request a line, until the end of input or `quit`.
fn converse(cli: &Cli) -> Result<(), String> {
    let mut node = Node::connect(cli)?;
    let prompt = || {
        if stdin().is_terminal() {
            print!("{}:{}> ", cli.host, cli.port);
            let _ = stdout().flush();
        }
    };
    prompt();
    for line in stdin().lock().lines().map_while(Result::ok) {
        match words(&line) {
            Some(words) if matches!(words.first().map(String::as_str), Some("quit" | "exit")) => {
                return Ok(());
            }
            Some(words) if words.is_empty() => {}
            Some(words) => node.answer(cli, &words)?,
            None => println!("{}", told("redis-cli-quote", &[])),
        }
        prompt();
    }
    // Ctrl-D ends no line.
    if stdin().is_terminal() {
        println!();
    }
    Ok(())
}

struct Node {
    name: String,
    stream: TcpStream,
    buffer: BytesMut,
}

impl Node {
    fn connect(cli: &Cli) -> Result<Self, String> {
        let name = format!("{}:{}", cli.host, cli.port);
        let stream = TcpStream::connect((cli.host.as_str(), cli.port)).map_err(|_| {
            let why = waiting::why(&cli.host).unwrap_or_else(|| told("redis-cli-nodes", &[]));
            told("redis-cli-connect", &[("node", &name), ("why", &why)])
        })?;
        let _ = stream.set_nodelay(true);
        Ok(Self { name, stream, buffer: BytesMut::new() })
    }

    /// Asks, and prints the answer: on a terminal with its kind.
    fn answer(&mut self, cli: &Cli, words: &[String]) -> Result<(), String> {
        let reply = waiting::patiently(&cli.host, || self.ask(words)).map_err(|e| {
            let why = waiting::why(&cli.host).unwrap_or_else(|| e.to_string());
            told("redis-cli-closed", &[("node", &self.name), ("why", &why)])
        })?;
        let reply = match reply {
            Reply::Error(text) => Reply::Error(texts().of_english(&text).into()),
            other => other,
        };
        say(&(if stdout().is_terminal() && !cli.raw { with_kind(&reply) } else { raw(&reply) }
            + "\n"));
        Ok(())
    }

    fn ask(&mut self, words: &[String]) -> std::io::Result<Reply> {
        let words =
            words.iter().map(|word| Reply::BulkString(word.clone().into_bytes().into())).collect();
        let mut request = BytesMut::new();
        extend_encode(&mut request, &Reply::Array(words), false).map_err(std::io::Error::other)?;
        self.stream.write_all(&request)?;
        loop {
            if let Some((reply, ..)) =
                decode_bytes_mut(&mut self.buffer).map_err(std::io::Error::other)?
            {
                return Ok(reply);
            }
            let mut some = [0; 4096];
            match self.stream.read(&mut some)? {
                0 => return Err(std::io::ErrorKind::UnexpectedEof.into()),
                n => self.buffer.extend_from_slice(&some[..n]),
            }
        }
    }
}

/// An answer as it is. (No node answers with a list.)
fn raw(reply: &Reply) -> String {
    match reply {
        Reply::SimpleString(text) | Reply::BulkString(text) => {
            String::from_utf8_lossy(text).into_owned()
        }
        Reply::Error(text) => text.to_string(),
        Reply::Integer(number) => number.to_string(),
        Reply::Null | Reply::Array(_) => String::new(),
    }
}

/// An answer as a person reads it: texts in quotes, other kinds by their names.
fn with_kind(reply: &Reply) -> String {
    let text = raw(reply);
    match reply {
        Reply::BulkString(_) => format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")),
        Reply::Error(_) => format!("(error) {text}"),
        Reply::Integer(_) => format!("(integer) {text}"),
        Reply::Null => "(nil)".into(),
        Reply::SimpleString(_) | Reply::Array(_) => text,
    }
}

/// The words of a line; blanks within quotes belong to a word. `None`: a quote is not closed.
fn words(line: &str) -> Option<Vec<String>> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    for c in line.chars() {
        match quote {
            Some(q) if q == c => quote = None,
            None if c == '"' || c == '\'' => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            None if c.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

#[cfg(test)]
mod tests {
    use super::{Reply, raw, with_kind, words};

    /// On a terminal an answer says what it is; into a pipe it is the bare value.
    #[test]
    fn answers_are_told_as_redis_cli_tells_them() {
        let text = Reply::BulkString("tea".into());
        assert_eq!((with_kind(&text), raw(&text)), ("\"tea\"".into(), "tea".into()));
        assert_eq!(
            (with_kind(&Reply::Null), with_kind(&Reply::Integer(7))),
            ("(nil)".into(), "(integer) 7".into())
        );
        assert_eq!(with_kind(&Reply::Error("ERR no".into())), "(error) ERR no");
    }

    /// Quotes keep blanks; one that is not closed is told and not guessed.
    #[test]
    fn a_line_is_cut_into_words() {
        assert_eq!(words("SET x 'a b' \"\"").unwrap(), ["SET", "x", "a b", ""]);
        assert_eq!(words("SET x 'a b"), None);
    }
}
