//! The `gluster` command, with the output, prompts and exit codes of GlusterFS 10.3.
//!
//! Results and prompts go to standard output; failures and usage go to standard error.
//! `--mode=script` answers every prompt with yes. `--xml` prints the result as XML, and a failed
//! command then exits with 0, as in GlusterFS. Without arguments, commands are read from a prompt.

mod admin;
mod bitrot;
mod bricks;
mod commands;
pub mod glusterd;
pub mod glusterfs;
pub mod glusterfsd;
mod heal;
mod info;
mod options;
mod peer;
mod profile;
mod rebalance;
mod session;
mod status;
mod top;
mod volume;
mod xml;

use std::ffi::OsString;
use std::io::{IsTerminal, Write};
use std::process::ExitCode;

use session::Session;

use crate::tools::output::told;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("gluster", main),
    ("glusterd", glusterd::main),
    ("glusterfs", glusterfs::main),
    ("glusterfsd", glusterfsd::main),
];

/// Flags that GlusterFS accepts and that change nothing here.
const IGNORED_FLAGS: [&str; 4] = ["--nolog", "--log-level", "--log-file", "--timeout"];

pub fn main(args: &[OsString]) -> ExitCode {
    // SAFETY: this restores the default action and installs no handler. With the default action,
    // the command exits silently when its output pipe is closed (`| head`).
    unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
    let mut session = Session::new();
    let mut words = vec![];
    for word in args.iter().map(|arg| arg.to_string_lossy().into_owned()) {
        let flag = word.split('=').next().unwrap_or_default();
        match word.as_str() {
            "--mode=script" => session.script = true,
            "--mode=interactive" => session.script = false,
            "--xml" => session.xml = true,
            "--wignore" | "--wignore-partition" => session.ignore_warnings = true,
            "--help" => return ExitCode::from(commands::run(&session, vec!["help".into()])),
            "--version" | "-V" => return print("glusterfs 10.3"),
            "--print-logdir" => return print("/var/log/glusterfs"),
            "--print-statedumpdir" => return print("/var/run/gluster"),
            _ if IGNORED_FLAGS.contains(&flag) => {}
            _ if flag == "--remote-host" => return fail(&told("gluster-no-remote-host", &[])),
            _ if word.starts_with("--") => {
                return fail(&told("gluster-unknown-flag", &[("flag", &word)]));
            }
            _ => words.push(word),
        }
    }
    ExitCode::from(if words.is_empty() { prompt(session) } else { commands::run(&session, words) })
}

fn print(line: &str) -> ExitCode {
    println!("{line}");
    ExitCode::SUCCESS
}

fn fail(line: &str) -> ExitCode {
    session::warn(line);
    ExitCode::FAILURE
}

/// Runs commands from standard input until `quit` or the end of input. Returns the last exit code.
fn prompt(mut session: Session) -> u8 {
    let is_terminal = std::io::stdin().is_terminal();
    // Piped input is a script: its next line is a command, not the answer to a question.
    session.script |= !is_terminal;
    println!("Welcome to gluster prompt, type 'help' to see the available commands.");
    let mut code = 0;
    loop {
        if is_terminal {
            print!("gluster> ");
            let _ = std::io::stdout().flush();
        }
        let Some(line) = session::read_line() else { return code };
        let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        match words.first().map(String::as_str) {
            None => {}
            Some("quit" | "exit") => return code,
            Some(_) => code = commands::run(&session, words),
        }
    }
}
