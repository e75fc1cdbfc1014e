//! Checks: conditions on the world that explain their result.
//!
//! A check examines the world's state, the step's events, a client port, a log or a file. Its
//! [`CheckResult`] says whether it passed, what it expected, what it observed and where the student
//! can look. These messages are keys into `labs/checks.*.yaml` or the step's `says`.
//!
//! Each kind of check is a type that deserializes from YAML and implements [`Evaluate`]. The table
//! at the end of this file lists them. In a lab, a check is a map with its kind as the key:
//!
//! ```yaml
//! - node: {who: was:leader, is: down}
//! - seen: [{raft: {state: {role: candidate}}}]
//!   as: candidacy            # the step's message that describes what is expected
//! ```

pub use event::Seen;

mod client;
mod clock;
mod container;
mod entry;
mod event;
pub(super) mod fact;
mod file;
mod leader;
mod link;
mod logic;
mod logs;
mod mount;
mod node;
mod process;
pub mod question;
mod shell;
#[cfg(test)]
mod tests;
mod union;
mod volume;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use serde::{Deserialize, Deserializer, Serialize, de};
use serde_json::Value;

use self::question::{Question, Truths};
use super::pattern::Words;
use super::selector::{Scene, word};
use super::stage::{Shelled, Stage};
use super::text::{Message, fill, tr};
use super::vars::Vars;
use crate::world::{Command, Event, World};

/// The result of a check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckResult {
    /// Whether the check passed.
    pub passed: bool,
    /// What was observed.
    pub saw: Message,
    /// What was expected.
    pub hoped: Message,
    pub look: Message,
}

impl CheckResult {
    /// Creates a result with the messages `{kind}.{saw}`, `{kind}.hoped` and `{kind}.look`.
    pub fn new(kind: &str, passed: bool, saw: &str) -> Self {
        let text = |word: &str| Message::new(format!("{kind}.{word}"));
        Self { passed, saw: text(saw), hoped: text("hoped"), look: text("look") }
    }

    /// Returns the message that describes what was observed, or `None` if the check failed.
    pub fn shown(self) -> Option<Message> {
        self.passed.then_some(self.saw)
    }

    /// Adds an argument to all three messages.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        for message in [&mut self.saw, &mut self.hoped, &mut self.look] {
            message.args.insert(name.into(), value.to_string());
        }
        self
    }
}

/// The inputs of a check.
#[derive(Clone)]
pub struct Context {
    /// The running world.
    pub stage: Arc<dyn Stage>,
    /// The current state of the world.
    pub world: Arc<World>,
    /// The world when the step began.
    pub start: Arc<World>,
    /// The events of this step, oldest first.
    pub events: Vec<Arc<Event>>,
    /// The student's own values.
    pub vars: Vars,
    /// The step's questions.
    pub questions: Arc<Vec<Question>>,
    /// The student's answers so far, by question.
    pub answers: BTreeMap<String, String>,
    /// The questions resolved so far.
    pub truths: Truths,
    /// Set when the student cancels the operation.
    pub cancelled: Arc<AtomicBool>,
}

/// How long a check waits for a client's answer or a shell line.
pub const PATIENCE: Duration = Duration::from_secs(15);

impl Context {
    /// Creates the context of a step that starts now and has no questions.
    pub fn begin(stage: Arc<dyn Stage>) -> Self {
        let world = stage.world();
        Self {
            stage,
            start: world.clone(),
            world,
            events: Vec::new(),
            vars: Vars::default(),
            questions: Arc::default(),
            answers: BTreeMap::new(),
            truths: Truths::new(),
            cancelled: Arc::default(),
        }
    }

    /// Returns a copy with the current state and events.
    #[must_use]
    pub fn now(&self) -> Self {
        Self {
            world: self.stage.world(),
            events: self.stage.events_since(self.start.seq),
            ..self.clone()
        }
    }

    /// Returns the current state of the world and its state at the start of the step, in which
    /// selectors are looked up.
    pub fn scene(&self) -> Scene<'_> {
        Scene { now: &self.world, start: &self.start }
    }

    /// Fills placeholders with the student's values and the nodes that selectors match now.
    pub fn fill(&self, text: &str) -> String {
        fill(text, &|name| self.vars.get(name).cloned().or_else(|| self.selected(name)))
    }

    /// Fills placeholders like [`Self::fill`], but with the roles at the start of the step.
    pub fn at_start(&self, text: &str) -> String {
        let then = Scene { now: &self.start, start: &self.start };
        fill(text, &|name| {
            self.vars
                .get(name)
                .cloned()
                .or_else(|| then.find(name).ok().filter(|found| found != name))
        })
    }

    /// Resolves a placeholder as a selector. Returns `None` if the placeholder is not a selector.
    fn selected(&self, word: &str) -> Option<String> {
        self.scene().find(word).ok().filter(|found| found != word)
    }

    /// Fills a word's placeholders and resolves it as a selector. Returns `None` if no node
    /// matches.
    pub fn word(&self, word: &str) -> Option<String> {
        self.scene().find(&self.fill(word)).ok()
    }

    /// Returns the node that `word` selects, for use in a message. If no node matches, returns the
    /// word itself.
    pub fn name(&self, word: &str) -> String {
        self.word(word).unwrap_or_else(|| word.into())
    }

    /// Parses a lab's command line and resolves its placeholders and selectors.
    pub fn command(&self, line: &str) -> Result<Command, String> {
        let command = self.fill(line).parse::<Command>().map_err(|e| e.to_string())?;
        self.scene().resolve(command).map_err(|e| e.to_string())
    }

    /// Runs a command, waiting at most [`PATIENCE`].
    pub fn ask(&self, command: Command) -> Result<Value, String> {
        self.ask_within(PATIENCE, command)
    }

    /// Runs a command, waiting at most `limit`.
    pub fn ask_within(&self, limit: Duration, command: Command) -> Result<Value, String> {
        let stage = self.stage.clone();
        self.cancellable(limit, move || stage.run(command))
    }

    /// Runs a shell line in the world, waiting at most [`PATIENCE`].
    pub fn shell(&self, line: &str) -> Result<Shelled, String> {
        self.shell_within(PATIENCE, line)
    }

    /// Runs a shell line in the world, waiting at most `limit`.
    pub(super) fn shell_within(&self, limit: Duration, line: &str) -> Result<Shelled, String> {
        let (stage, line) = (self.stage.clone(), self.fill(line));
        self.cancellable(limit, move || stage.shell(&line, limit))
    }

    /// Returns true if the student has cancelled the operation.
    pub fn is_cancelled(&self) -> bool {
        self.cancelled.load(Relaxed)
    }

    /// Runs blocking work on its own thread, so that it can be cancelled. A late result is
    /// discarded.
    fn cancellable<T: Send + 'static>(
        &self,
        limit: Duration,
        work: impl FnOnce() -> Result<T, String> + Send + 'static,
    ) -> Result<T, String> {
        let (done, answer) = std::sync::mpsc::channel();
        let thread = std::thread::Builder::new().name("check".into());
        thread.spawn(move || done.send(work())).map_err(|e| format!("starting a thread: {e}"))?;
        let deadline = Instant::now() + limit;
        loop {
            match answer.recv_timeout(Duration::from_millis(50)) {
                Ok(result) => return result,
                Err(std::sync::mpsc::RecvTimeoutError::Disconnected) => {
                    return Err(tr!("lab-no-reply"));
                }
                Err(_) if self.is_cancelled() => return Err("cancelled".into()),
                Err(_) if Instant::now() >= deadline => {
                    return Err(tr!("lab-reply-timeout", seconds = limit.as_secs()));
                }
                Err(_) => {}
            }
        }
    }
}

impl Words for Context {
    fn fill(&self, text: &str) -> String {
        self.fill(text)
    }

    fn machine(&self, word: &str) -> Option<String> {
        self.word(word)
    }
}

/// The behaviour of a kind of check.
pub trait Evaluate {
    /// Evaluates the check.
    fn evaluate(&self, context: &Context) -> CheckResult;

    /// Adds the questions and texts that the check refers to, for the linter.
    fn needs(&self, _needs: &mut Needs) {}
}

/// The questions and texts that a step must define because its checks and actions refer to them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Needs {
    /// Ids of questions.
    pub questions: Vec<String>,
    /// Keys of the step's own texts.
    pub says: Vec<String>,
}

/// A check of any kind, with an optional message from the step.
#[derive(Debug, Clone, PartialEq)]
pub struct Check {
    /// The condition.
    pub kind: Kind,
    /// The key of a message in the step's `says` map. That message replaces the default description
    /// of what is expected. If the step also defines `KEY-saw`, it replaces the description of a
    /// failure. If the step defines `KEY-look`, it replaces the advice on where to look.
    pub named: Option<String>,
}

impl Check {
    /// Evaluates the check.
    pub fn evaluate(&self, context: &Context) -> CheckResult {
        let mut result = self.kind.evaluate(context);
        if let Some(key) = &self.named {
            result.hoped.key.clone_from(key);
            result.saw.key =
                if result.passed { key.clone() } else { format!("{key}-saw|{}", result.saw.key) };
            result.look.key = format!("{key}-look|{}", result.look.key);
        }
        result
    }

    /// Returns true if the check reads only the world's state and events, so that repeating it has
    /// no side effects.
    pub fn only_watches(&self) -> bool {
        match &self.kind {
            Kind::All(logic::All(checks)) | Kind::Any(logic::Any(checks)) => {
                checks.iter().all(Self::only_watches)
            }
            Kind::Not(logic::Not(check)) => check.only_watches(),
            Kind::Client(_) | Kind::Shell(_) | Kind::File(_) | Kind::Union(_) | Kind::Served(_) => {
                false
            }
            Kind::LogsEqual(_) | Kind::OnDisk(_) | Kind::Mount(_) => false,
            Kind::Container(container) => container.config.is_empty(),
            _ => true,
        }
    }

    /// Adds the questions and texts that the check refers to.
    pub fn needs(&self, needs: &mut Needs) {
        needs.says.extend(self.named.clone());
        self.kind.needs(needs);
    }
}

impl<'de> Deserialize<'de> for Check {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let (check, extra) = from.deserialize_map(CheckVisitor { extra: None })?;
        debug_assert!(extra.is_none());
        Ok(check)
    }
}

/// Reads a check that may have one additional key, such as `within` in a `wait`.
pub(super) struct CheckVisitor {
    /// The name of the additional key.
    pub extra: Option<&'static str>,
}

impl<'de> de::Visitor<'de> for CheckVisitor {
    type Value = (Check, Option<String>);

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a check: a map with one of {}", Kind::NAMES.join(", "))
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let (mut kind, mut named, mut extra) = (None, None, None);
        while let Some(key) = map.next_key::<String>()? {
            if key == "as" {
                named = Some(map.next_value()?);
            } else if Some(key.as_str()) == self.extra {
                extra = Some(map.next_value()?);
            } else if kind.is_some() {
                return Err(de::Error::custom(tr!("lab-check-extra-key", key = key)));
            } else {
                kind = Some(Kind::read(&key, &mut map)?);
            }
        }
        let kind = kind.ok_or_else(|| {
            de::Error::custom(tr!("lab-check-missing", names = Kind::NAMES.join(", ")))
        })?;
        Ok((Check { kind, named }, extra))
    }
}

/// Generates [`Kind`] from the table of check kinds.
macro_rules! kinds {
    ($($name:literal $variant:ident($type:ty)),* $(,)?) => {
        /// The kinds of checks.
        #[derive(Debug, Clone, PartialEq)]
        pub enum Kind {
            $(#[doc = concat!("`", $name, "`")] $variant($type),)*
        }

        impl Kind {
            /// The names of all the kinds in YAML.
            pub const NAMES: &'static [&'static str] = &[$($name),*];

            /// Returns the name of this kind in YAML.
            pub fn name(&self) -> &'static str {
                match self { $(Self::$variant(_) => $name,)* }
            }

            fn read<'de, A: de::MapAccess<'de>>(name: &str, map: &mut A) -> Result<Self, A::Error> {
                match name {
                    $($name => Ok(Self::$variant(map.next_value()?)),)*
                    _ => Err(de::Error::unknown_variant(name, Self::NAMES)),
                }
            }
        }

        impl Evaluate for Kind {
            fn evaluate(&self, context: &Context) -> CheckResult {
                match self { $(Self::$variant(check) => check.evaluate(context),)* }
            }

            fn needs(&self, needs: &mut Needs) {
                match self { $(Self::$variant(check) => check.needs(needs),)* }
            }
        }
    };
}

kinds! {
    "one_leader" OneLeader(leader::OneLeader),
    "no_leader" NoLeader(leader::NoLeader),
    "leaders" Leaders(leader::Leaders),
    "node" Node(node::Node),
    "link" Link(link::Link),
    "clock" Clock(clock::Clock),
    "committed" Committed(entry::Committed),
    "not_committed" NotCommitted(entry::NotCommitted),
    "applied" Applied(entry::Applied),
    "on_disk" OnDisk(logs::OnDisk),
    "logs_equal" LogsEqual(logs::LogsEqual),
    "seen" Seen(event::Seen),
    "client" Client(client::Client),
    "predicted" Predicted(question::Predicted),
    "file" File(file::File),
    "shell" Shell(shell::Shell),
    "process" Process(process::Process),
    "union" Union(union::Union),
    "served" Served(union::Served),
    "mount" Mount(mount::Mount),
    "pool" Pool(volume::Pool),
    "volume" Volume(volume::Volume),
    "container" Container(container::Container),
    "all" All(logic::All),
    "any" Any(logic::Any),
    "not" Not(logic::Not),
}
