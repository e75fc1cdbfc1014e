//! Guides a student through a lab.
//!
//! A [`Session`] runs on its own thread, so nothing that a lab does can block the screen. The
//! screen sends requests to the session ([`Session::check`], [`Session::hint`], …) and draws the
//! session's [`View`], an immutable snapshot that is replaced after each change.
//!
//! A step goes through the phases *preparing*, *acting* and *checking*, and then returns to
//! *acting* or is *passed*. In the *showing* phase, the screen demonstrates the solution by typing
//! the commands, and no questions are asked.
//!
//! Like the Raft core, the logic is a pure state machine (`machine`) that turns inputs into effects
//! (`protocol`). The `driver` executes the effects. The golden scripts in `scripts/` have examples
//! of inputs and their effects.

mod driver;
#[cfg(test)]
mod every_message;
#[cfg(test)]
mod golden;
mod machine;
mod next_command;
mod protocol;
#[cfg(test)]
mod tests;
mod view;

pub use view::{CommandLine, Out, Outcome, Phase, Probe, ProbeLine, QuestionLine, View};

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};

use super::course::Lab;
use super::progress::Progress;
use super::stage::Stage;
use super::vars;
use driver::{Driver, Shared, Wake};
use protocol::Order;

/// A running lab. Dropping it cancels the current operation and ends its thread.
pub struct Session {
    wake: Sender<Wake>,
    shared: Arc<Shared>,
    thread: Option<std::thread::JoinHandle<()>>,
}

impl Session {
    /// Opens a lab at the student's current step. `changed` is called on the session's thread
    /// whenever there is a new [`View`].
    pub fn open(
        lab: Arc<Lab>,
        stage: Arc<dyn Stage>,
        progress: Progress,
        changed: impl Fn() + Send + Sync + 'static,
    ) -> Self {
        let vars = vars::pick(&lab.vars, &lab.id, progress.seed);
        let resumed = progress
            .record
            .at
            .as_ref()
            .and_then(|at| lab.steps.iter().position(|step| step.id == *at));
        let view = View {
            phase: Phase::Preparing,
            notice: progress.notice.clone(),
            ..View::new(lab, resumed.unwrap_or(0), progress.record.clone(), vars)
        };
        let cancelled = Arc::new(AtomicBool::new(false));
        let (wake, inbox) = channel();
        let shared = Arc::new(Shared {
            view: Mutex::new(Arc::new(view.clone())),
            cancelled,
            changed: Box::new(changed),
        });
        let (driver, sender) = (Driver::new(view, stage, progress, shared.clone()), wake.clone());
        let thread = std::thread::Builder::new()
            .name("lab".into())
            .spawn(move || driver.run(&sender, &inbox))
            .ok();
        Self { wake, shared, thread }
    }

    /// Returns the current view.
    pub fn view(&self) -> Arc<View> {
        self.shared.view.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Checks the step.
    pub fn check(&self) {
        self.order(Order::Check);
    }

    /// Opens the next useful hint, if there is one.
    pub fn hint(&self) {
        self.order(Order::Hint);
    }

    /// Answers a question of the step.
    pub fn answer(&self, question: &str, choice: &str) {
        self.order(Order::Answer(question.into(), choice.into()));
    }

    /// Goes to the next step, if this one is done or was passed before a restart.
    pub fn next(&self) {
        let view = self.view();
        if view.may_go_on(view.at) && view.at + 1 < view.lab.steps.len() {
            self.order(Order::Go(view.at + 1));
        }
    }

    /// Goes to the next step unconditionally. An unfinished step is recorded as if its solution had
    /// been shown, so it earns no points.
    pub fn skip(&self) {
        self.order(Order::Skip);
    }

    /// Restarts the step: clears its answers and runs its setup. Opened hints and points are kept.
    pub fn reset_step(&self) {
        self.cancel();
        self.order(Order::ResetStep);
    }

    /// Restarts the lab. The old record is archived under its attempt number.
    pub fn reset_lab(&self) {
        self.cancel();
        self.order(Order::ResetLab);
    }

    /// Demonstrates the step. A demonstration earns no points.
    pub fn show(&self) {
        self.order(Order::Show);
    }

    /// Cancels the current setup or check.
    pub fn cancel(&self) {
        self.shared.cancelled.store(true, Relaxed);
    }

    fn order(&self, order: Order) {
        // The thread is gone only if it panicked. The view then stays as it is.
        let _ = self.wake.send(Wake::Order(order));
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.cancel();
        let _ = self.wake.send(Wake::Quit);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}
