//! `lxc-attach`: a command in a running container. Source: lxc-attach(1).

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use super::{fail, parse, say};
use crate::container::runtime::attach;
use crate::container::runtime::client::Client;
use crate::container::runtime::store::ContainerDir;

#[derive(Parser, Debug)]
#[command(name = "lxc-attach", about = "Run a command in a running container, or a shell")]
struct Args {
    /// The container; `-n` may be left out
    #[arg(short, long)]
    name: Option<String>,
    /// The command and its arguments; root's shell if there is none
    #[arg(trailing_var_arg = true, required_unless_present = "name")]
    command: Vec<String>,
}

impl Args {
    /// The container and the command.
    fn split(self) -> (ContainerDir, Vec<String>) {
        let mut words = self.command.into_iter().peekable();
        let name = self.name.or_else(|| words.next()).unwrap_or_default();
        words.next_if_eq("--");
        (ContainerDir::new(&name), words.collect())
    }
}

/// `lxc-attach`.
pub fn attach(args: &[OsString]) -> ExitCode {
    let (place, command) = parse::<Args>("lxc-attach", args).split();
    let status = Client::connect(&place).map(|client| {
        client.and_then(|mut client| client.status().ok().map(|status| (client, status)))
    });
    match status {
        Err(e) => fail(&place, format!("cannot ask its monitor: {e}")),
        Ok(None) => {
            let start = format!("it is not running: lxc-start -n {} starts it", place.name);
            say(&place, format!("Connection refused - Failed to get init pid ({start})"));
            fail(&place, "Connection refused - Failed to get attach context")
        }
        Ok(Some((mut client, status))) => attach::run(&command, &mut client, &status)
            .map_or_else(|e| fail(&place, e), |code| u8::try_from(code & 0xff).unwrap_or(1).into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A name can be given in every way that LXC takes, and what follows is the command, options and all.
    #[test]
    fn every_spelling_of_a_name() {
        for line in [
            "-n c1 -- ls -l",
            "--name=c1 -- ls -l",
            "--name c1 ls -l",
            "-nc1 ls -l",
            "c1 -- ls -l",
            "c1 ls -l",
        ] {
            let words = std::iter::once("lxc-attach").chain(line.split(' '));
            let (place, command) = Args::try_parse_from(words).unwrap().split();
            assert_eq!((&*place.name, command.join(" ").as_str()), ("c1", "ls -l"), "{line}");
        }
        assert!(Args::try_parse_from(["lxc-attach"]).is_err());
    }
}
