//! `terrarium`, `terrarium screen`: the screen.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::tui::host::Host;
use crate::tui::{Demo, Gone, run};

/// Open the screen: the labs, and the world under glass.
#[derive(Parser)]
#[command(name = "terrarium screen")]
struct Args {
    /// Where this machine refuses namespaces: run Raft labs on the machine itself, on addresses of their own.
    #[arg(long)]
    loopback: bool,
    /// Begin this lab anew, for a hall.
    #[arg(long, value_name = "LAB", hide = true)]
    demo: Option<String>,
    /// From this step on.
    #[arg(long, value_name = "STEP", hide = true)]
    step: Option<String>,
    /// Record that into this file.
    #[arg(long, value_name = "FILE", hide = true)]
    record: Option<PathBuf>,
    /// The descriptor of the supervisor's socket.
    #[arg(long, value_name = "FD", hide = true)]
    host: Option<i32>,
}

pub fn main(words: &[OsString]) -> ExitCode {
    let args: Args = super::parse("terrarium screen", words);
    match args.host {
        Some(fd) => {
            // However the supervisor ends, the terminal is given back.
            let _ = nix::sys::prctl::set_pdeathsig(nix::sys::signal::Signal::SIGHUP);
            show(
                Host::inherited(fd),
                args.demo.map(|lab| Demo { lab, step: args.step, record: args.record }),
            )
        }
        None => super::supervisor::main(words, args.loopback),
    }
}

/// Shows the screen over a host until the person leaves.
fn show(host: Host, demo: Option<Demo>) -> ExitCode {
    let verb = if demo.is_some() { "demo" } else { "screen" };
    match run(host, demo) {
        Ok(Gone::Left) => ExitCode::SUCCESS,
        Ok(Gone::Signal(number)) => ExitCode::from(128 + u8::try_from(number).unwrap_or(0)),
        Err(error) => super::fail(verb, &error, 5),
    }
}
