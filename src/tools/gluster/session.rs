//! What all commands of `gluster` need: the manager, the prompt, and the ways to fail.

use std::io::{self, Write};
use std::time::Duration;

use crate::volume::client::volfile_server::Manager;
use crate::volume::definition::Volume;
use crate::volume::glusterd::change::{Change, Op};
use crate::volume::glusterd::protocol::{About, CliChange, CliQuery, CliVolumes, Query, Report};
use crate::volume::glusterd::{ServerPaths, ensure_manager};
use crate::volume::handshake::Request;

/// How long the command line waits for its manager.
const PATIENCE: Duration = Duration::from_secs(600);
/// What is said when the manager of this server does not run, or does not answer.
const NO_MANAGER: &str = "Connection failed. Please check if gluster daemon is operational.";
const TIMED_OUT: &str = "Error : Request timed out";

/// One run of the command line.
pub struct Session {
    /// `--mode=script`: every prompt is answered with yes.
    pub script: bool,
    pub place: ServerPaths,
}

/// Why a command did not do what it should.
pub enum Failure {
    /// Wrong arguments.
    Usage,
    /// Everything is said already; the exit code.
    Said(u8),
    /// A line on standard error.
    Text(String),
}

pub type Outcome = Result<(), Failure>;

impl Failure {
    /// `PREFIX: failed: REASON`.
    pub fn failed(prefix: &str, reason: &str) -> Self {
        let whole = [NO_MANAGER, TIMED_OUT].contains(&reason);
        Self::Text(if whole { reason.into() } else { format!("{prefix}: failed: {reason}") })
    }
}

impl Session {
    /// Asks the manager of this server.
    pub fn ask<R: Request>(&self, request: &R) -> Result<R::Reply, String> {
        let asked = self.manager().and_then(|mut manager| manager.ask(request, PATIENCE));
        asked.map_err(|e| match e.kind() {
            io::ErrorKind::Other => e.to_string(),
            io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => TIMED_OUT.into(),
            _ => NO_MANAGER.into(),
        })
    }

    /// The line to it. At its first use it is started.
    fn manager(&self) -> io::Result<Manager> {
        let name = &self.place.name;
        if Manager::dial(name, name).is_err() && !self.place.was_started() {
            ensure_manager(name).inspect_err(|e| eprintln!("gluster: {e}"))?;
        }
        Manager::dial(name, name)
    }

    /// Asks for a change of a volume; gives the task that was begun.
    pub fn change(
        &self,
        volume: &str,
        change: Change,
        force: bool,
    ) -> Result<Option<uuid::Uuid>, String> {
        self.ask(&CliChange { op: Op { volume: volume.into(), change, force } })
    }

    /// Asks all servers about a volume.
    pub fn query(&self, volume: &str, about: About) -> Result<(Volume, Vec<Report>), String> {
        self.ask(&CliQuery { query: Query { volume: volume.into(), about } })
    }

    /// One volume, or all of them, sorted by name.
    pub fn volumes(&self, name: Option<&str>) -> Result<Vec<Volume>, String> {
        self.ask(&CliVolumes { name: name.map(str::to_owned) })
    }

    /// Asks a question on the terminal (or whatever standard input is).
    pub fn confirm(&self, question: &str) -> bool {
        if self.script {
            return true;
        }
        print!("{question} (y/n) ");
        let _ = io::stdout().flush();
        let mut line = String::new();
        if io::stdin().read_line(&mut line).unwrap_or(0) == 0 {
            println!("gluster cli read error");
        }
        match line.trim().to_ascii_lowercase().as_str() {
            "y" | "yes" => true,
            "n" | "no" => false,
            _ => {
                println!("Invalid input, please enter y/n");
                false
            }
        }
    }
}

/// Prints a result.
pub fn say(text: &str) -> Outcome {
    println!("{text}");
    Ok(())
}
