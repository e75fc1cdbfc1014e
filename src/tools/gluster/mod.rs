//! `gluster`: the command line of the volume manager, with GlusterFS's own words, prompts and exit codes.
//!
//! Results and prompts go to standard output, failures and usage to standard error. `--mode=script` answers every prompt with yes.

mod commands;
pub mod glusterd;
pub mod glusterfs;
pub mod glusterfsd;
mod heal;
mod info;
mod peer;
mod rebalance;
mod session;
mod status;
mod volume;

use std::ffi::OsString;
use std::process::ExitCode;

use crate::volume::glusterd::ServerPaths;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("gluster", main),
    ("glusterd", glusterd::main),
    ("glusterfs", glusterfs::main),
    ("glusterfsd", glusterfsd::main),
];

pub fn main(args: &[OsString]) -> ExitCode {
    // SAFETY: no handler is replaced by one of ours. A reader that went away (`| head`) ends the command in silence.
    unsafe { libc::signal(libc::SIGPIPE, libc::SIG_DFL) };
    let words = args.iter().map(|a| a.to_string_lossy().into_owned());
    let (flags, mut words): (Vec<String>, Vec<String>) =
        words.partition(|word| word.starts_with("--"));
    match flags.iter().find(|flag| *flag != "--mode=script").map(String::as_str) {
        None if words.is_empty() => words.push("help".into()),
        None => {}
        Some("--help") => words = vec!["help".into()],
        Some(flag @ ("--version" | "--print-logdir")) => {
            println!(
                "{}",
                if flag == "--version" { "glusterfs 10.3" } else { "/var/log/glusterfs" }
            );
            return ExitCode::SUCCESS;
        }
        Some(flag) => {
            eprintln!(
                "gluster: unrecognized option {flag}: there are --mode=script, --version, --print-logdir, --help"
            );
            return ExitCode::FAILURE;
        }
    }
    let session = session::Session { script: !flags.is_empty(), place: ServerPaths::here() };
    ExitCode::from(commands::run(&session, words))
}
