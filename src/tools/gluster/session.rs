//! What all `gluster` commands share: the flags, the connection to glusterd, prompts and output.

use std::io::{self, BufRead, Read, Write};
use std::time::Duration;

use super::xml::{self, Node};
use crate::files::typed;
use crate::tools::output;
use crate::volume::client::admin;
use crate::volume::client::volfile_server::{Manager, Source};
use crate::volume::definition::{Brick, Volume};
use crate::volume::glusterd::change::{Change, Op};
use crate::volume::glusterd::protocol::{About, CliChange, CliQuery, CliVolumes, Query, Report};
use crate::volume::glusterd::{ServerPaths, ensure_manager, store};
use crate::volume::handshake::Request;
use crate::volume::rpc::admin as brick;

/// How long a command waits for glusterd.
const TIMEOUT: Duration = Duration::from_secs(600);
/// The size limit of a line typed at a prompt. Any excess is read as the next line.
const LINE_LIMIT: u64 = 1 << 20;
const NOT_RUNNING: &str = "Connection failed. Please check if gluster daemon is operational.";
const TIMED_OUT: &str = "Error : Request timed out";

/// One invocation of `gluster`.
pub struct Session {
    /// `--mode=script`: every prompt is answered with yes.
    pub script: bool,
    pub xml: bool,
    /// `--wignore`: `volume create` and `add-brick` act as if they ended with `force`.
    pub ignore_warnings: bool,
    pub place: ServerPaths,
}

/// The reason why a command failed.
pub enum Failure {
    /// The arguments are wrong.
    Usage,
    /// The error has been printed already. The value is the exit code.
    Printed(u8),
    /// A line for standard error.
    Text(String),
    /// `PREFIX: failed: REASON` for standard error. XML output has only the reason.
    Failed { prefix: String, reason: String },
}

pub type Outcome = Result<(), Failure>;

/// One brick's reply to an administrative query. The error is a strerror(3) text.
pub type BrickReply<'a> = (&'a Brick, Result<brick::Report, &'static str>);

impl Failure {
    pub fn failed(prefix: &str, reason: &str) -> Self {
        if [NOT_RUNNING, TIMED_OUT].contains(&reason) {
            return Self::Text(reason.into());
        }
        Self::Failed { prefix: prefix.into(), reason: reason.into() }
    }

    /// Prints why the arguments are wrong. The command's usage is printed afterwards.
    pub fn misused(why: impl AsRef<str>) -> Self {
        warn(why.as_ref());
        Self::Usage
    }

    /// Returns the error for a GlusterFS feature that Terrarium lacks. `alternative` is the id of
    /// a message that says what to use instead.
    pub fn unsupported(feature: &str, alternative: &str) -> Self {
        let instead = output::told(alternative, &[]);
        let arguments = [("feature", feature), ("instead", &instead)];
        Self::Text(output::told("gluster-unsupported", &arguments))
    }
}

impl Session {
    pub fn new() -> Self {
        Self { script: false, xml: false, ignore_warnings: false, place: ServerPaths::here() }
    }

    /// Sends a request to the local glusterd.
    pub fn ask<R: Request>(&self, request: &R) -> Result<R::Reply, String> {
        let reply = self.connect().and_then(|mut manager| manager.ask(request, TIMEOUT));
        reply.map_err(|e| match e.kind() {
            io::ErrorKind::Other => e.to_string(),
            io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => TIMED_OUT.into(),
            _ => NOT_RUNNING.into(),
        })
    }

    /// Connects to the local glusterd, and starts it if it has never run.
    fn connect(&self) -> io::Result<Manager> {
        let name = &self.place.name;
        Manager::dial(name, name).or_else(|error| {
            if self.place.was_started() {
                // If glusterd cannot start because its store is newer or damaged, say so.
                store::open(&self.place.state).map_err(io::Error::other)?;
                return Err(error);
            }
            ensure_manager(name)?;
            Manager::dial(name, name)
        })
    }

    /// Changes a volume. Returns the id of the task that the change started, if any.
    pub fn change(
        &self,
        volume: &str,
        change: Change,
        force: bool,
    ) -> Result<Option<uuid::Uuid>, String> {
        self.ask(&CliChange { op: Op { volume: volume.into(), change, force } })
    }

    /// Queries the glusterd of every server about a volume.
    pub fn query(&self, volume: &str, about: About) -> Result<(Volume, Vec<Report>), String> {
        self.ask(&CliQuery { query: Query { volume: volume.into(), about } })
    }

    /// Queries every brick of a started volume directly.
    pub fn query_bricks<'a>(
        &self,
        volume: &'a Volume,
        query: &brick::Query,
    ) -> Result<Vec<BrickReply<'a>>, Failure> {
        if volume.status != crate::volume::definition::Status::Started {
            return Err(Failure::Text(format!("Volume {} is not started", volume.name)));
        }
        let replies = admin::query(volume, &self.source(), &self.place.name, query);
        let replies = replies.map_err(|e| Failure::Text(format!("{}: {e}", volume.name)))?;
        let describe = |errno| nix::errno::Errno::from_raw(errno).desc();
        let replies = replies.into_iter().map(|reply| reply.map_err(describe));
        Ok(volume.bricks.iter().zip(replies).collect())
    }

    /// Returns the source from which a client in this process gets volumes and brick ports.
    pub fn source(&self) -> Source {
        Source::Managers(vec![self.place.name.clone()])
    }

    /// Returns the named volume, or all volumes sorted by name.
    pub fn volumes(&self, name: Option<&str>) -> Result<Vec<Volume>, String> {
        self.ask(&CliVolumes { name: name.map(str::to_owned) })
    }

    pub fn volume(&self, name: &str) -> Result<Volume, String> {
        self.volumes(Some(name))?.pop().ok_or_else(|| format!("Volume {name} does not exist"))
    }

    /// Asks a yes-or-no question on standard input, which need not be a terminal.
    pub fn confirm(&self, question: &str) -> bool {
        if self.script {
            return true;
        }
        print!("{question} (y/n) ");
        let _ = io::stdout().flush();
        let line = read_line().unwrap_or_else(|| {
            println!("gluster cli read error");
            String::new()
        });
        match typed::identifier(&line).as_str() {
            "y" | "yes" => true,
            "n" | "no" => false,
            _ => {
                println!("Invalid input, please enter y/n");
                false
            }
        }
    }

    /// Prints a result: `text` exactly as it is or, with `--xml`, the elements that `xml` returns.
    pub fn print(&self, text: &str, xml: impl FnOnce() -> Vec<Node>) -> Outcome {
        output::say(&if self.xml { xml::success(xml()) } else { text.to_owned() });
        Ok(())
    }

    /// Prints a line or, with `--xml`, one element.
    pub fn say(&self, line: &str, xml: impl FnOnce() -> Node) -> Outcome {
        self.print(&format!("{line}\n"), || vec![xml()])
    }
}

/// Prints a line of a result that has no XML form.
pub fn say(line: &str) -> Outcome {
    output::say(&format!("{line}\n"));
    Ok(())
}

/// Prints a line to standard error. Control characters in names are made harmless.
pub fn warn(line: &str) {
    eprintln!("{}", line.replace(|c: char| c.is_control() && c != '\n', "\u{fffd}"));
}

/// Reads a line from standard input. Returns `None` at the end of the input.
pub fn read_line() -> Option<String> {
    let mut bytes = vec![];
    let length = io::stdin().lock().take(LINE_LIMIT).read_until(b'\n', &mut bytes).ok()?;
    (length > 0).then(|| String::from_utf8_lossy(&bytes).into_owned())
}
