//! The [`Stage`] of a running world, connected to its keeper (the supervisor process).

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{self, Read};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::Path;
use std::process::{Command as Process, Stdio};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use serde_json::Value;

use super::stage::{Shelled, Stage};
use super::text::tr;
use crate::world::client::{Client, Update};
use crate::world::{Command, Event, UNSEEN, What, World};

/// The number of events kept for checks. With the clocks slowed down for a student, a step produces
/// a few dozen events per second.
const KEEP: usize = 50_000;

/// How long to wait for the keeper's first snapshot.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(10);

/// A stage connected to a keeper. Shell lines run as children of this process.
pub struct Live {
    client: Client,
    seen: Arc<Seen>,
    by: String,
    inside: Vec<OsString>,
}

#[derive(Default)]
struct Seen {
    inside: Mutex<Inside>,
    news: Condvar,
}

#[derive(Default)]
struct Inside {
    /// Copied on write, so an event causes a copy only while a reader holds the old state.
    world: Arc<World>,
    events: VecDeque<Arc<Event>>,
    there: bool,
    gone: bool,
}

impl Live {
    /// Connects to the keeper at `socket`. The `by` argument (`check` or `lab`) is recorded as the
    /// source of each command.
    ///
    /// # Errors
    /// Returns the connection error, or `TimedOut` if the keeper sends no snapshot.
    pub fn connect(socket: &Path, by: &str) -> io::Result<Self> {
        let client = Client::connect(socket)?;
        let seen = Arc::new(Seen::default());
        let watching = seen.clone();
        client.watch(move |update| watching.take(update))?;
        let live = Self { client, seen, by: by.into(), inside: Vec::new() };
        let there =
            live.seen.wait(Instant::now() + SNAPSHOT_TIMEOUT, |inside| inside.there || inside.gone);
        match there && !live.seen.inside().gone {
            true => Ok(live),
            false => Err(io::Error::new(io::ErrorKind::TimedOut, tr!("lab-keeper-silent"))),
        }
    }

    /// Sets the command prefix that enters the world, for a process that runs outside it.
    #[must_use]
    pub fn through(self, inside: Vec<OsString>) -> Self {
        Self { inside, ..self }
    }
}

impl Seen {
    fn inside(&self) -> MutexGuard<'_, Inside> {
        self.inside.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn take(&self, update: Update) {
        let mut inside = self.inside();
        match update {
            Update::Snapshot(world) => {
                // The events after the snapshot will be sent again.
                inside.events.retain(|event| event.seq <= world.seq);
                (inside.world, inside.there) = (world.into(), true);
            }
            Update::Event(event) => inside.event(event),
            Update::Gone => inside.gone = true,
        }
        self.news.notify_all();
    }

    /// Waits until the condition holds, the keeper exits or `deadline` passes. Returns true if the
    /// condition holds.
    fn wait(&self, deadline: Instant, so: impl Fn(&Inside) -> bool) -> bool {
        let left = deadline.saturating_duration_since(Instant::now());
        let wait =
            self.news.wait_timeout_while(self.inside(), left, |inside| !so(inside) && !inside.gone);
        so(&wait.unwrap_or_else(PoisonError::into_inner).0)
    }
}

impl Inside {
    fn event(&mut self, event: Arc<Event>) {
        Arc::make_mut(&mut self.world).apply(&event);
        if matches!(event.what, What::Output { .. }) {
            return;
        }
        if self.events.len() == KEEP {
            self.events.pop_front();
        }
        self.events.push_back(event);
    }
}

impl Stage for Live {
    fn run(&self, command: Command) -> Result<Value, String> {
        self.client.run(&self.by, command)
    }

    fn world(&self) -> Arc<World> {
        self.seen.inside().world.clone()
    }

    fn events_since(&self, seq: u64) -> Vec<Arc<Event>> {
        let inside = self.seen.inside();
        let from = inside.events.partition_point(|event| event.seq <= seq);
        inside.events.range(from..).cloned().collect()
    }

    fn recall(&self, seq: u64) -> Option<Arc<World>> {
        let (now, seen) = (self.seen.inside().world.seq, self.seen.clone());
        let (tell, then) = std::sync::mpsc::channel();
        let mut tell = Some(tell);
        let watched = self.client.watch_since(Some(seq), move |update| {
            seen.take(update);
            // The first update is the snapshot at `seq`.
            tell.take().into_iter().for_each(|tell| drop(tell.send(seen.inside().world.clone())));
        });
        watched.ok()?;
        let then = then.recv().ok();
        self.seen.wait(Instant::now() + SNAPSHOT_TIMEOUT, |inside| inside.world.seq >= now);
        then.filter(|world| world.seq == seq)
    }

    fn changed(&self, seq: u64, deadline: Instant) -> bool {
        self.seen.wait(deadline, |inside| inside.world.seq > seq)
    }

    fn shell(&self, line: &str, limit: Duration) -> Result<Shelled, String> {
        shell(&self.inside, line, limit)
    }

    fn tell(&self, what: What) {
        self.client.report("check", what);
    }
}

/// Runs `sh -c LINE` with the command prefix given in `inside`, without recording the line as a
/// student's command. Kills the shell's process group when the time limit expires.
fn shell(inside: &[OsString], line: &str, limit: Duration) -> Result<Shelled, String> {
    let failed = |e: io::Error| tr!("lab-cannot-run", line = line, why = e);
    let (mut output, theirs) = io::pipe().map_err(failed)?;
    let unseen = format!("{UNSEEN}=1");
    let mut words =
        inside.iter().cloned().chain(["env", &unseen, "sh", "-c", line].map(OsString::from));
    let mut process = Process::new(words.next().unwrap_or_default());
    process.args(words).stdin(Stdio::null()).process_group(0);
    process.stdout(theirs.try_clone().map_err(failed)?).stderr(theirs);
    let mut child = process.spawn().map_err(failed)?;
    // Close our copies of the pipe's write end, or the read would never finish.
    drop(process);
    let group = nix::unistd::Pid::from_raw(i32::try_from(child.id()).unwrap_or(0));
    let (read, done) = std::sync::mpsc::channel();
    let reader = std::thread::Builder::new().name("output".into());
    let reading = reader.spawn(move || {
        let mut bytes = Vec::new();
        let _ = output.read_to_end(&mut bytes);
        read.send(String::from_utf8_lossy(&bytes).into_owned())
    });
    reading.map_err(failed)?;
    let Ok(output) = done.recv_timeout(limit) else {
        let _ = nix::sys::signal::killpg(group, nix::sys::signal::Signal::SIGKILL);
        let _ = child.wait();
        return Err(tr!("lab-command-timeout", line = line, seconds = limit.as_secs()));
    };
    let status = child.wait().map_err(failed)?;
    Ok(Shelled {
        output,
        status: status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or(0)),
    })
}

#[cfg(test)]
mod tests {
    use super::shell;
    use std::time::Duration;

    /// Both output streams are returned in order. A signal gives the status 128 + its number.
    #[test]
    fn a_shell_line_gives_output_and_status() {
        let ran = shell(&[], "echo out; echo err >&2; exit 3", Duration::from_secs(10)).unwrap();
        assert_eq!((ran.output.as_str(), ran.status), ("out\nerr\n", 3));
        assert_eq!(shell(&[], "kill -9 $$", Duration::from_secs(10)).unwrap().status, 137);
    }

    /// The timeout also kills background processes that the line started.
    #[test]
    fn a_line_is_killed_at_its_time_limit() {
        let said = shell(&[], "sleep 1000 & sleep 1000", Duration::from_millis(100)).unwrap_err();
        assert!(said.contains("sleep 1000"), "{said}");
    }
}
