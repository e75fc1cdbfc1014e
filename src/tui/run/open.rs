//! Opening, leaving and resetting a lab.

use std::ffi::OsString;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use crate::i18n::Message;
use crate::lab::keeper_stage::Live;
use crate::lab::{self, Progress, Session, Stage, progress};
use crate::tui::action::{Action, Wish};
use crate::tui::demo::Hall;
use crate::tui::host::{Entrance, Host, Request};
use crate::tui::playground;
use crate::tui::screen_state::Place;
use crate::world::World;
use crate::world::client::Client;

use super::{Due, EventLoop, Gone, Mail, UnboundedSender, watch};

const PLAYGROUND_SETUP: &str = include_str!("../../../assets/playground.sh");
/// How long the playground's setup script may run.
const SETUP_LIMIT: Duration = Duration::from_secs(120);

/// An open lab, or the playground.
pub(super) struct Lab {
    /// The connection to its world.
    pub client: Client,
    /// The lab's session. The playground has none.
    pub session: Option<Session>,
    /// An error that did not prevent the world from opening.
    pub warning: Option<String>,
    /// The command prefix that runs a command inside its world.
    pub inside: Vec<OsString>,
}

impl Lab {
    /// Passes a request to the session without blocking.
    pub fn wish(&self, wish: &Wish) {
        let Some(session) = &self.session else { return };
        match wish {
            Wish::Check => session.check(),
            Wish::Cancel => session.cancel(),
            Wish::Hint => session.hint(),
            Wish::Next => session.next(),
            Wish::Skip => session.skip(),
            Wish::Undo => session.reset_step(),
            Wish::Reset => session.reset_lab(),
            Wish::Solve => session.show(),
            Wish::Answer(question, choice) => session.answer(question, choice),
        }
    }
}

impl EventLoop {
    /// Opens a lab on another thread. If `reset` is `Some`, first drops the open lab that `reset`
    /// holds (if any), then resets the progress and deletes the world.
    pub(super) fn open(&mut self, lab: &str, reset: Option<Option<Lab>>) {
        self.opening += 1;
        let (host, mail, opening) = (Arc::clone(&self.host), self.mail.clone(), self.opening);
        if lab == playground::ID {
            std::thread::spawn(move || {
                let outcome = caught(|| {
                    if let Some(closing) = reset {
                        drop(closing);
                        host.ask(&Request::Reset(playground::ID.into()))?;
                    }
                    begin_playground(&host, opening, &mail)
                });
                mail.send(Mail::Opened(opening, outcome))
            });
            return;
        }
        let Some(lab) = self.course.lab(lab).cloned() else { return };
        let step = self.demo.as_mut().and_then(|demo| demo.step.take());
        std::thread::spawn(move || {
            let outcome = caught(|| {
                if let Some(closing) = reset {
                    drop(closing);
                    let mut progress = load_progress(&lab.id)?;
                    progress.reset();
                    progress.record.at = step;
                    progress.save();
                    host.ask(&Request::Reset(lab.id.clone()))?;
                }
                begin(&host, &lab, opening, &mail)
            });
            mail.send(Mail::Opened(opening, outcome))
        });
    }

    /// Opens the playground without going through the list.
    pub(super) fn start_in_playground(&mut self, reset: bool) {
        self.ui.place = Place::Opening(playground::ID.into());
        self.open(playground::ID, reset.then_some(None));
    }

    pub(super) fn opened(&mut self, outcome: Result<Lab, String>) -> io::Result<()> {
        self.due = Due::Now;
        match outcome {
            Ok(mut lab) => {
                lab.client.set_language(self.ui.texts.lang());
                let warning = lab.warning.take();
                self.lab = Some(lab);
                self.act(Action::Opened)?;
                if let Some(warning) = warning {
                    self.act(Action::Replied(Err(warning)))?;
                }
                self.lesson()
            }
            Err(why) => self.lost(why),
        }
    }

    /// Handles a world that has stopped or failed to open. A demo exits, because it has no list to
    /// return to.
    pub(super) fn lost(&mut self, why: String) -> io::Result<()> {
        self.close();
        match self.demo {
            Some(_) => Err(io::Error::other(why)),
            None => self.act(Action::Closed(why)),
        }
    }

    /// Leaves the lab. If a program is running in the shell, asks for confirmation first, unless
    /// `sure` is set.
    pub(super) fn leave(&mut self, sure: bool) -> io::Result<()> {
        if let Some(what) = self.pty.as_ref().and_then(super::Pty::busy).filter(|_| !sure) {
            return self.act(Action::Busy(what));
        }
        if self.demo.is_some() {
            self.gone = Some(Gone::Left);
            return Ok(());
        }
        self.close();
        self.act(Action::Closed(String::new()))?;
        self.list()
    }

    /// Releases everything that belongs to the lab. The session is dropped on another thread,
    /// because dropping it may block until a running check ends.
    pub(super) fn close(&mut self) {
        self.opening += 1;
        self.pty = None;
        self.world = no_world();
        let lab = self.lab.take();
        std::thread::spawn(move || drop(lab));
    }

    /// Restarts a lab in presentation mode.
    pub(super) fn show(&mut self, lab: String) {
        self.ui.card = self.course.labs.iter().position(|one| one.id == lab).unwrap_or(0);
        (self.ui.hall, self.ui.place) = (Some(Hall::default()), Place::Lab(lab));
        self.reset();
    }

    /// Resets the lab's progress and world, and reopens it.
    pub(super) fn reset(&mut self) {
        let Place::Lab(lab) = self.ui.place.clone() else { return };
        self.ui.place = Place::Opening(lab.clone());
        let closing = self.lab.take();
        self.close();
        self.ui.shell.reset();
        self.open(&lab, Some(closing));
    }
}

/// Returns the state that the screen shows while no lab is open. With `--real` or `--hosts`, this
/// state already says that the machines are real.
pub(super) fn no_world() -> World {
    World { real: lab::real_machines::is_selected().then(Default::default), ..World::default() }
}

/// Runs `work` and converts a panic into an error, so that the screen does not wait forever for a
/// result.
pub(super) fn caught<T>(work: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
    outcome.unwrap_or_else(|panic| {
        let said = panic
            .downcast_ref::<String>()
            .map(String::as_str)
            .or(panic.downcast_ref::<&str>().copied());
        Err(Message::new("screen-panic").with("why", said.unwrap_or("?")).to_string())
    })
}

/// Opens a lab's world and starts its session.
fn begin(
    host: &Host,
    lab: &Arc<lab::Lab>,
    opening: u64,
    mail: &UnboundedSender<Mail>,
) -> Result<Lab, String> {
    let progress = load_progress(&lab.id)?;
    let (mut opened, stage) = connect(host, &lab.id, opening, mail)?;
    let mail = mail.clone();
    let changed = move || drop(mail.send(Mail::Lesson(opening)));
    opened.session = Some(Session::open(Arc::clone(lab), Arc::new(stage), progress, changed));
    Ok(opened)
}

/// Reads the progress of a lab. Fails if it would be impossible to save progress later, so that the
/// user loses no work.
fn load_progress(lab: &str) -> Result<Progress, String> {
    Progress::load(&progress::folder(), lab).map_err(|error| error.to_string())
}

/// Opens the playground's world, and sets it up on the first visit. If the setup fails, the world
/// still opens, so that the user can inspect or reset it.
fn begin_playground(
    host: &Host,
    opening: u64,
    mail: &UnboundedSender<Mail>,
) -> Result<Lab, String> {
    let (mut opened, stage) = connect(host, playground::ID, opening, mail)?;
    let failure = match stage.shell(PLAYGROUND_SETUP, SETUP_LIMIT) {
        Ok(ran) if ran.status == 0 => None,
        Ok(ran) => Some(ran.output),
        Err(why) => Some(why),
    };
    opened.warning = failure.map(|output| {
        let last_line = output.trim_end().lines().next_back().unwrap_or_default();
        Message::new("playground-setup-failed").with("why", last_line).to_string()
    });
    Ok(opened)
}

/// Opens the world of the lab `id` and starts watching it. The result has no session yet.
fn connect(
    host: &Host,
    id: &str,
    opening: u64,
    mail: &UnboundedSender<Mail>,
) -> Result<(Lab, Live), String> {
    let Entrance { socket, inside, lines } = host.ask(&Request::Open(id.into()))?;
    let unreachable = |error: io::Error| {
        Message::new("screen-world-unreachable")
            .with("socket", socket.display())
            .with("why", error)
            .to_string()
    };
    let client = Client::connect(&socket).map_err(unreachable)?;
    watch(&client, opening, mail.clone()).map_err(unreachable)?;
    let stage = Live::connect(&socket, "check").map_err(unreachable)?.through(lines);
    Ok((Lab { client, session: None, warning: None, inside }, stage))
}

#[cfg(test)]
mod tests {
    use super::caught;

    #[test]
    fn a_panic_becomes_an_error() {
        let broken = || -> Result<(), String> { panic!("no {}", "lab") };
        assert!(caught(broken).unwrap_err().ends_with("no lab"));
        assert_eq!(caught(|| Ok(1)), Ok(1));
    }
}
