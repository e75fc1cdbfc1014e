//! The `redis-cli` command inside a world: a client for the Raft nodes.
//!
//! It replaces the real program, so that the labs work without Redis installed and print the same
//! output on every machine. It uses one connection and sends one request at a time.
//!
//! Not supported: subscriptions, cluster mode, scans, statistics and line editing.

use std::ffi::OsString;
use std::io::{BufRead, IsTerminal, Read, Write, stdin, stdout};
use std::net::TcpStream;
use std::process::ExitCode;
use std::time::Duration;

use bytes::BytesMut;
use clap::Parser;
use redis_protocol::resp2::decode::decode_bytes_mut;
use redis_protocol::resp2::encode::extend_encode;
use redis_protocol::resp2::types::BytesFrame as Reply;

use crate::raft::effects::Unanswered;
use crate::raft::server::resp::split_words;
use crate::tools::lab::waiting;
use crate::tools::output::{say, told};

#[derive(Parser, Debug)]
#[command(
    name = "redis-cli",
    about = "Send a command to a Raft node: redis-cli -h n1 SET x 5",
    disable_help_flag = true
)]
struct Cli {
    /// Name or address of the node
    #[arg(short = 'h', value_name = "HOST", default_value = "127.0.0.1")]
    host: String,
    /// Client port of the node
    #[arg(short, value_name = "PORT", default_value_t = 6379)]
    port: u16,
    /// Accepted and ignored, because every node serves all keys
    #[arg(short, hide = true)]
    cluster: bool,
    /// Print replies without type annotations, even on a terminal
    #[arg(long)]
    raw: bool,
    /// Print replies with type annotations, even into a pipe
    #[arg(long, conflicts_with = "raw")]
    no_raw: bool,
    /// Send the command N times; -1 repeats it forever
    #[arg(short, value_name = "N", default_value_t = 1, allow_negative_numbers = true)]
    repeat: i64,
    /// Seconds to wait between repetitions
    #[arg(short, value_name = "SECONDS", value_parser = seconds)]
    interval: Option<Duration>,
    /// Exit with status 1 if the reply is an error
    #[arg(short)]
    errors: bool,
    /// Show this help
    #[arg(long, action = clap::ArgAction::Help)]
    help: Option<bool>,
    /// Command to send [default: read one command per line from standard input]
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    words: Vec<String>,
}

fn seconds(text: &str) -> Result<Duration, String> {
    let seconds = text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    seconds.ok_or_else(|| told("redis-cli-seconds", &[]))
}

pub fn main(args: &[OsString]) -> ExitCode {
    let cli: Cli = super::parse("redis-cli", args);
    let done = if cli.words.is_empty() { read_commands(&cli) } else { repeat(&cli) };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

/// Sends the command from the command line, as many times as `-r` says.
fn repeat(cli: &Cli) -> Result<(), String> {
    let mut node = Node::connect(cli)?;
    for round in 0..u64::try_from(cli.repeat).unwrap_or(u64::MAX) {
        if let Some(interval) = cli.interval.filter(|_| round > 0) {
            std::thread::sleep(interval);
        }
        node.answer(cli, &cli.words)?;
    }
    Ok(())
}

/// Sends one request per input line, until the end of input or `quit`.
fn read_commands(cli: &Cli) -> Result<(), String> {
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
    // Ctrl-D does not print a newline.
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

    /// Sends a request and prints the reply. On a terminal, the reply is annotated with its type.
    fn answer(&mut self, cli: &Cli, words: &[String]) -> Result<(), String> {
        if matches!(words, [name, version, ..] if name.eq_ignore_ascii_case("hello") && version == "3")
        {
            return Err(told("redis-cli-resp3", &[]));
        }
        let reply = waiting::patiently(&cli.host, || self.ask(words)).map_err(|e| {
            let why = waiting::why(&cli.host).unwrap_or_else(|| e.to_string());
            told("redis-cli-closed", &[("node", &self.name), ("why", &why)])
        })?;
        let reply = match reply {
            Reply::Error(text) => {
                let text = Unanswered::translate(&text).map_or(text.to_string(), |m| m.to_string());
                if cli.errors {
                    return Err(text);
                }
                Reply::Error(text.into())
            }
            other => other,
        };
        let annotate = cli.no_raw || stdout().is_terminal() && !cli.raw;
        let text = if annotate { with_kind(&reply) } else { raw(&reply) };
        say(&(text + "\n"));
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

/// Formats a reply as its bare value, with one line per element of an array.
fn raw(reply: &Reply) -> String {
    match reply {
        Reply::SimpleString(text) | Reply::BulkString(text) => {
            String::from_utf8_lossy(text).into_owned()
        }
        Reply::Error(text) => text.to_string(),
        Reply::Integer(number) => number.to_string(),
        Reply::Null => String::new(),
        Reply::Array(items) => items.iter().map(raw).collect::<Vec<_>>().join("\n"),
    }
}

/// Formats a reply for a terminal: strings are quoted, and other types are named.
fn with_kind(reply: &Reply) -> String {
    let text = raw(reply);
    match reply {
        Reply::BulkString(_) => format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")),
        Reply::Error(_) => format!("(error) {text}"),
        Reply::Integer(_) => format!("(integer) {text}"),
        Reply::Null => "(nil)".into(),
        Reply::SimpleString(_) => text,
        Reply::Array(items) if items.is_empty() => "(empty array)".into(),
        Reply::Array(items) => {
            let width = items.len().to_string().len();
            let indent = format!("\n{}", " ".repeat(width + 2));
            let line = |(item, number): (&Reply, usize)| {
                format!("{number:width$}) {}", with_kind(item).replace('\n', &indent))
            };
            items.iter().zip(1..).map(line).collect::<Vec<_>>().join("\n")
        }
    }
}

/// Splits a line into words, keeping spaces inside quotes. Returns `None` if a quote is not closed.
fn words(line: &str) -> Option<Vec<String>> {
    let words = split_words(line.chars(), char::is_whitespace)?;
    Some(words.into_iter().map(String::from_iter).collect())
}

#[cfg(test)]
mod tests {
    use super::{Reply, raw, with_kind, words};

    /// A reply has its type on a terminal, and is the bare value in a pipe.
    #[test]
    fn replies_are_formatted_as_in_redis_cli() {
        let text = Reply::BulkString("tea".into());
        assert_eq!((with_kind(&text), raw(&text)), ("\"tea\"".into(), "tea".into()));
        assert_eq!(
            (with_kind(&Reply::Null), with_kind(&Reply::Integer(7))),
            ("(nil)".into(), "(integer) 7".into())
        );
        assert_eq!(with_kind(&Reply::Error("ERR no".into())), "(error) ERR no");
        let nested = Reply::Array(vec![Reply::Null, Reply::Array(vec![text.clone(), text])]);
        assert_eq!(with_kind(&nested), "1) (nil)\n2) 1) \"tea\"\n   2) \"tea\"");
        assert_eq!(raw(&nested), "\ntea\ntea");
    }

    /// Quotes preserve spaces, and an unclosed quote is an error.
    #[test]
    fn a_line_is_split_into_words() {
        assert_eq!(words("SET x 'a b' \"\"").unwrap(), ["SET", "x", "a b", ""]);
        assert_eq!(words("SET x 'a b"), None);
    }
}
