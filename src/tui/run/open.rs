//! Opening, leaving and resetting a lab.

use std::ffi::OsString;
use std::io;
use std::sync::Arc;

use crate::lab::keeper_stage::Live;
use crate::lab::{self, Progress, Session, progress};
use crate::tui::action::{Action, Wish};
use crate::tui::demo::Hall;
use crate::tui::host::{Entrance, Host, Request};
use crate::tui::screen_state::Place;
use crate::world::World;
use crate::world::client::Client;

use super::{Due, Gone, Loop, Mail, UnboundedSender, watch};

/// A lab that is open.
pub(super) struct Lab {
    /// The line to its world.
    pub client: Client,
    /// Its life under the person's hands.
    pub session: Session,
    /// The words that lead into it.
    pub inside: Vec<OsString>,
}

impl Lab {
    /// The person wishes this. Never waits.
    pub fn wish(&self, wish: &Wish) {
        match wish {
            Wish::Check => self.session.check(),
            Wish::Cancel => self.session.cancel(),
            Wish::Hint => self.session.hint(),
            Wish::Next => self.session.next(),
            Wish::Skip => self.session.skip(),
            Wish::Undo => self.session.reset_step(),
            Wish::Reset => self.session.reset_lab(),
            Wish::Solve => self.session.show(),
            Wish::Answer(question, choice) => self.session.answer(question, choice),
        }
    }
}

impl Loop {
    /// Opens a lab, on a thread of its own. `anew`: without its progress and its world, once what holds them is gone.
    pub(super) fn open(&mut self, lab: &str, anew: Option<Option<Lab>>) {
        self.opening += 1;
        let Some(lab) = self.course.lab(lab).cloned() else { return };
        let (host, mail, opening) = (Arc::clone(&self.host), self.mail.clone(), self.opening);
        let step = self.demo.as_mut().and_then(|demo| demo.step.take());
        std::thread::spawn(move || {
            let outcome = caught(|| {
                if let Some(closing) = anew {
                    drop(closing);
                    let mut progress = Progress::open(&progress::folder(), &lab.id);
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

    pub(super) fn opened(&mut self, outcome: Result<Lab, String>) -> io::Result<()> {
        self.due = Due::Now;
        match outcome {
            Ok(lab) => {
                self.lab = Some(lab);
                self.act(Action::Opened)?;
                self.lesson()
            }
            Err(why) => self.lost(why),
        }
    }

    /// The lab's world is gone, or never came. A demo has no list to go back to.
    pub(super) fn lost(&mut self, why: String) -> io::Result<()> {
        self.close();
        match self.demo {
            Some(_) => Err(io::Error::other(why)),
            None => self.act(Action::Closed(why)),
        }
    }

    /// Leaves the lab, unless something runs in the shell and the person was not asked yet.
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

    /// Lets go of everything that belongs to the lab. A lesson may have to wait for its last check: elsewhere.
    pub(super) fn close(&mut self) {
        self.opening += 1;
        self.pty = None;
        self.world = World::default();
        let lab = self.lab.take();
        std::thread::spawn(move || drop(lab));
    }

    /// Begins a lab anew, for a hall.
    pub(super) fn show(&mut self, lab: String) {
        self.ui.card = self.course.labs.iter().position(|one| one.id == lab).unwrap_or(0);
        (self.ui.hall, self.ui.place) = (Some(Hall::default()), Place::Lab(lab));
        self.reset();
    }

    /// Forgets the lab's progress and its world, and opens both anew.
    pub(super) fn reset(&mut self) {
        let Place::Lab(lab) = self.ui.place.clone() else { return };
        self.ui.place = Place::Opening(lab.clone());
        let closing = self.lab.take();
        self.close();
        self.ui.shell.reset();
        self.open(&lab, Some(closing));
    }
}

/// Does what may fail, a broken promise inside included: then the screen is told, and does not wait for ever.
pub(super) fn caught<T>(work: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
    let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
    outcome.unwrap_or_else(|panic| {
        let said = panic
            .downcast_ref::<String>()
            .map(String::as_str)
            .or(panic.downcast_ref::<&str>().copied());
        Err(format!("a fault of the program: {}", said.unwrap_or("no words")))
    })
}

/// Opens the world, and the lab in it.
fn begin(
    host: &Host,
    lab: &Arc<lab::Lab>,
    opening: u64,
    mail: &UnboundedSender<Mail>,
) -> Result<Lab, String> {
    let Entrance { socket, inside, lines } = host.ask(&Request::Open(lab.id.clone()))?;
    let reach =
        |e: io::Error| format!("the lab's world does not answer at {}: {e}", socket.display());
    let client = Client::connect(&socket).map_err(reach)?;
    watch(&client, opening, mail.clone()).map_err(reach)?;
    let stage = Live::connect(&socket, "check").map_err(reach)?.through(lines);
    let (told, progress) = (mail.clone(), Progress::open(&progress::folder(), &lab.id));
    let changed = move || drop(told.send(Mail::Lesson(opening)));
    Ok(Lab {
        client,
        session: Session::open(Arc::clone(lab), Arc::new(stage), progress, changed),
        inside,
    })
}

#[cfg(test)]
mod tests {
    use super::caught;

    /// A broken promise becomes an outcome like any other.
    #[test]
    fn a_panic_is_an_outcome() {
        let broken = || -> Result<(), String> { panic!("no {}", "lab") };
        assert_eq!(caught(broken), Err("a fault of the program: no lab".into()));
        assert_eq!(caught(|| Ok(1)), Ok(1));
    }
}
