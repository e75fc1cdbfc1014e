//! The inputs and effects of the session's state machine.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::lab::check::CheckResult;
use crate::lab::check::question::{Truths, When};
use crate::lab::progress::Record;
use crate::lab::text::Message;
use crate::lab::typing::Attempt;
use crate::world::{Event, World};

/// A request from the screen.
#[derive(Debug)]
pub(super) enum Order {
    Check,
    Hint,
    Answer(String, String),
    Go(usize),
    Skip,
    ResetStep,
    ResetLab,
    Show,
}

/// An input to the state machine. All variants except the first four are replies to an [`Effect`].
#[derive(Debug)]
pub(super) enum Input {
    /// The session has started.
    Open,
    Order(Order),
    /// New events from the world, oldest first.
    Events(Vec<Arc<Event>>),
    /// The machine's deadline has passed.
    Timer,
    /// The reply to a write of the progress file: a notice for the student if there is a problem
    /// with that file.
    Notice(Option<String>),
    /// The record and the student's seed after a change.
    Stored(Record, u64),
    /// The world after the setup, and the error if the setup failed.
    Prepared(Arc<World>, Result<(), String>),
    Observed(Box<Observation>),
    Resolved(Truths),
    /// Whether the reported mistake still applies.
    Rechecked(bool),
    Diagnosed(Option<Message>),
    /// The result of one check and the Unix time in seconds, or `None` if the student cancelled.
    Probed(Option<(CheckResult, u64)>),
    /// Whether the next step is ready.
    LookedAhead(bool),
    /// The demonstration's commands have had time to take effect.
    DemoFinished,
    /// The state of the world when the step began, and all events since then. `None` if the journal
    /// is not from the world in which the step began.
    Recalled(Option<(Arc<World>, Vec<Arc<Event>>)>),
    Inspected(Interruption),
    /// Whether the nodes have their roles back.
    RolesRestored(bool),
    Replayed(Result<(), Failure>),
}

/// Work for the driver. Effects are executed in order. If the reply to an effect causes further
/// effects, those run before the next effect in the list.
#[derive(Debug, PartialEq)]
pub(super) enum Effect {
    /// Writes the record to the progress file.
    Save,
    /// Sends the view to the screen.
    Publish,
    /// Applies a change to the stored record. The rules for each change are implemented by
    /// `Progress`, not by the state machine.
    Store(Change),
    /// Brings the world to the start of the step. If `force` is true, the `ready` checks are
    /// ignored.
    Prepare {
        force: bool,
    },
    Observe(Query),
    /// Resolves the questions whose answers can be known now.
    Resolve(When),
    /// Tests whether the reported mistake still applies.
    Recheck,
    /// Looks for a mistake. Unless `all` is true, considers only mistakes that are reported without
    /// waiting for a check.
    Diagnose {
        all: bool,
    },
    /// Evaluates the check with this index. A snapshot of the world is taken for check 0, and the
    /// step's other checks use the same snapshot.
    Probe(usize),
    /// Stores the evidence of a passed step. The `repeat` field is true if the step was passed
    /// before.
    Seal {
        repeat: bool,
    },
    /// Evaluates the next step's `ready` checks. Checks that query the running world are evaluated
    /// only if `thorough` is true.
    LookAhead {
        thorough: bool,
    },
    /// Runs the actions of an older lab's solution, if any, and waits for the step's checks.
    FinishDemo,
    /// Reads the journal from the event with this number and wall time.
    Recall(u64, u64),
    /// Finds out what was lost while the student was away.
    Inspect,
    /// Gets the previous leader elected again after the world was reopened.
    RestoreRoles,
    /// Runs this many of the step's commands.
    Replay(usize),
}

/// A change to the stored record.
#[derive(Debug, PartialEq)]
pub(super) enum Change {
    ResetStep,
    ResetLab,
    /// `acted` is true if the student has already typed a command in this step.
    Answer {
        question: String,
        choice: String,
        acted: bool,
    },
}

/// The things to evaluate in one observation.
#[derive(Debug, PartialEq)]
pub(super) struct Query {
    /// The numbers of the events in which to look for commands.
    pub commands: std::ops::Range<u64>,
    /// Whether to evaluate postconditions that run shell lines or send requests.
    pub thorough: bool,
    /// Whether to test that the step's work is done.
    pub holds: bool,
    /// The checks whose displayed results need to be refreshed.
    pub checks: BTreeSet<usize>,
}

/// The answer to a [`Query`].
#[derive(Debug)]
pub(super) struct Observation {
    pub world: Arc<World>,
    /// The fault that would make queries to the world hang, if there is one. In that case, the
    /// fields `holds`, `postconditions` and `checks` are empty.
    pub blocked: Option<Message>,
    /// For each listed command, whether its `after` condition holds.
    pub due: Vec<bool>,
    pub attempts: Vec<Attempt>,
    pub holds: Option<bool>,
    pub postconditions: Vec<Option<bool>>,
    pub checks: Vec<(usize, CheckResult)>,
}

/// What happened to the step while the student was away.
#[derive(Debug)]
pub(super) struct Interruption {
    /// Whether a background client was still waiting for its reply.
    pub client_lost: bool,
    /// The current world, if it was closed and reopened during the step.
    pub reopened: Option<Arc<World>>,
}

/// The reason why replaying commands did not succeed.
#[derive(Debug)]
pub(super) enum Failure {
    Cancelled,
    Failed,
}
