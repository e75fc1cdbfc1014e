//! The life of a lab under a student's hands.
//!
//! A [`Session`] owns a thread. The screen gives it orders, which never wait ([`Session::check`], [`Session::hint`], …), and
//! draws its [`View`], an immutable picture that the session replaces whenever something changed; a callback tells the
//! screen that it did. So nothing that a lab does can make the screen stop.
//!
//! A step goes: *preparing* (its setup runs) → *acting* (the student's turn) → *checking* (one probe after the other) →
//! *acting* again, or *passed*. [`Session::cancel`] ends what runs. Who wants to be shown how sees it *showing*: the screen types
//! the step's commands, and nobody is asked anything.
//!
//! While it is the student's turn the session watches: what was typed is noted, and how a question came out, in the moment
//! in which it does.

#[cfg(test)]
mod every_message;
mod next_command;
#[cfg(test)]
mod tests;
mod view;
mod worker;

pub use view::{CommandLine, Out, Outcome, Phase, Probe, ProbeLine, QuestionLine, View};

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};

use super::course::Lab;
use super::progress::Progress;
use super::stage::Stage;
use super::vars;
use worker::{Order, Shared, Worker};

/// A lab that lives. Dropping it ends what runs, and the thread.
pub struct Session {
    orders: Option<Sender<Order>>,
    shared: Arc<Shared>,
    thread: Option<std::thread::JoinHandle<()>>,
}

impl Session {
    /// Opens a lab at the step where the student was, and begins to prepare it. `changed` is called, on the session's
    /// thread, whenever there is a new [`View`].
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
        let (orders, inbox) = channel();
        let shared = Arc::new(Shared {
            view: Mutex::new(Arc::new(view.clone())),
            cancelled,
            changed: Box::new(changed),
        });
        let worker = Worker::new(view, stage, progress, shared.clone());
        let thread =
            std::thread::Builder::new().name("lab".into()).spawn(move || worker.live(&inbox)).ok();
        Self { orders: Some(orders), shared, thread }
    }

    /// The session as it is now.
    pub fn view(&self) -> Arc<View> {
        self.shared.view.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Checks the step.
    pub fn check(&self) {
        self.order(Order::Check);
    }

    /// Opens the next hint.
    pub fn hint(&self) {
        self.order(Order::Hint);
    }

    /// Answers a question of the step.
    pub fn answer(&self, question: &str, choice: &str) {
        self.order(Order::Answer(question.into(), choice.into()));
    }

    /// Goes to the next step. Only from a step that is done, or was before it was begun anew.
    pub fn next(&self) {
        let view = self.view();
        if view.may_go_on(view.at) && view.at + 1 < view.lab.steps.len() {
            self.order(Order::Go(view.at + 1));
        }
    }

    /// Goes to the next step whatever became of this one; if it is not passed, it counts as shown.
    pub fn skip(&self) {
        self.order(Order::Skip);
    }

    /// Begins the step anew: its answers, hints and marks are forgotten, and its setup runs.
    pub fn reset_step(&self) {
        self.cancel();
        self.order(Order::ResetStep);
    }

    /// Begins the lab anew. The old record is archived under its attempt's number.
    pub fn reset_lab(&self) {
        self.cancel();
        self.order(Order::ResetLab);
    }

    /// Shows how the step is done; it then gives no points.
    pub fn show(&self) {
        self.order(Order::Show);
    }

    /// Ends what runs just now.
    pub fn cancel(&self) {
        self.shared.cancelled.store(true, Relaxed);
    }

    fn order(&self, order: Order) {
        if let Some(orders) = &self.orders {
            // The worker is gone only if it panicked; then the view stays as it is.
            let _ = orders.send(order);
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.cancel();
        self.orders = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}
