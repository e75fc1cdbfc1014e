//! `lxc-console`: connects to a terminal of a container. See lxc-console(1).

use std::ffi::OsString;
use std::io::Write;
use std::process::ExitCode;

use clap::Parser;

use super::common::{UnusedRcfile, Which, connect, finish, parse};
use crate::container::protocol::Request;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::terminal::Relay;
use crate::container::runtime::{Doing, Error};
use crate::container::wording::explain;

#[derive(Parser, Debug)]
#[command(name = "lxc-console", about = "Log in on a terminal of a container")]
struct Args {
    /// Number of the tty, or 0 for the console [default: the first free tty]
    #[arg(short, long, value_name = "NUMBER")]
    tty: Option<usize>,
    /// Leave with Ctrl and this letter, followed by q
    #[arg(short, long, value_name = "LETTER", default_value = "a")]
    escape: String,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

/// `lxc-console`.
pub(super) fn console(args: &[OsString]) -> ExitCode {
    let args: Args = parse("lxc-console", args);
    let place = args.which.place();
    finish(&place, relay(&place, &args))
}

fn relay(place: &ContainerDir, args: &Args) -> Result<(), Error> {
    let letter = match args.escape.trim_start_matches('^').as_bytes() {
        [letter] if letter.is_ascii_alphabetic() => letter.to_ascii_lowercase(),
        _ => return Err(explain("container-escape-key", &args.escape).into()),
    };
    let mut client = connect(place)?;
    client.tell(&Request::Terminal(args.tty))?;
    let terminal = client.receive_terminal()?;
    let key = format!("Ctrl+{}", char::from(letter));
    eprintln!("\nConnected to tty {}", terminal.number);
    eprintln!("Type <{key} q> to exit the console, <{key} {key}> to enter {key} itself");
    let mut stdout = std::io::stdout();
    let _ = stdout.write_all(&terminal.backlog).and_then(|()| stdout.flush());
    let relay = Relay { escape: Some(letter - b'a' + 1), ..Relay::default() };
    let result = relay.run(&terminal.master, client.stopped()).doing(|| "tty");
    eprintln!();
    result
}
