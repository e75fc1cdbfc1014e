//! The inputs of the screen ([`Action`]) and its outputs ([`Effect`]).

use std::sync::Arc;

use crossterm::event::KeyEvent;

use crate::lab::{Lab, View};
use crate::world::{Command, Event, What};

/// An operation that the user can trigger with a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[allow(missing_docs)]
pub enum Verb {
    Take,
    Answer,
    Node,
    Help,
    Lend,
    PageUp,
    PageDown,
    ShellUp,
    ShellDown,
    Check,
    Hint,
    Next,
    Undo,
    Reset,
    Solve,
    Freeze,
    Zoom,
    Turn,
    Kill,
    Start,
    Cut,
    Heal,
    Why,
    Time,
    Decisive,
    Share,
    Language,
    Theme,
    Redraw,
    Suspend,
    Back,
    Open,
    Tell,
    Report,
    Up,
    Down,
    Hall,
    Violation,
}

impl Verb {
    /// Returns whether the verb applies to Raft nodes.
    pub fn is_for_nodes(self) -> bool {
        matches!(
            self,
            Self::Node | Self::Kill | Self::Start | Self::Cut | Self::Heal | Self::Violation
        )
    }

    /// Returns the verb's name in kebab case (`shell-up`). The message id of the verb's description
    /// is `verb-` followed by this name.
    pub fn name(self) -> String {
        let mut name = String::new();
        for c in format!("{self:?}").chars() {
            if c.is_uppercase() && !name.is_empty() {
                name.push('-');
            }
            name.extend(c.to_lowercase());
        }
        name
    }
}

/// One lab in the list.
#[derive(Debug, Clone)]
pub struct Card {
    pub lab: Arc<Lab>,
    /// The number of passed steps.
    pub done: usize,
}

/// An input to the screen.
#[derive(Debug, Clone)]
pub enum Action {
    /// A key was pressed.
    Key(KeyEvent),
    /// Text was pasted.
    Paste(String),
    /// The terminal was resized to these columns and rows.
    Resize(u16, u16),
    /// The current wall time, in microseconds since the epoch.
    Time(u64),
    /// The list of labs was loaded or changed.
    Cards(Vec<Card>),
    /// Some or all labs could not be loaded, for this reason.
    NoCards(String),
    /// The state of the open lab changed.
    Lesson(Arc<View>),
    /// The lab's world is open.
    Opened,
    /// The lab's world failed to open or has stopped. The string gives the reason, and is empty if
    /// the user left the lab.
    Closed(String),
    /// The world was replaced by a full snapshot.
    Snapshot,
    /// An event was applied to the world.
    Event(Arc<Event>),
    /// The result or the error of an earlier request, as text to display.
    Replied(Result<String, String>),
    /// Bytes from the shell's terminal.
    Shell(Vec<u8>),
    ShellEnded,
    /// The named program is still running in the shell, so the user must confirm before leaving.
    Busy(String),
}

/// An operation that the driver must perform, in order, after an [`Action`].
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// Send this command to the world.
    Send(Command),
    /// Report this shell event to the world.
    Report(What),
    /// Open the lab with this id, including its world.
    Open(String),
    /// Leave the lab. Unless `sure` is set, send [`Action::Busy`] instead if a program is still
    /// running.
    Leave {
        /// Whether the user has confirmed.
        sure: bool,
    },
    /// End the program.
    Quit,
    /// Send this request to the session of the open lab.
    Lesson(Wish),
    /// Open an editor for the user's explanation of this lab.
    Tell(String),
    /// Run Terrarium's own executable in the background with the given arguments, in the original
    /// working directory. The first field is the id of the message that reports which file was
    /// written.
    Aside(&'static str, Vec<String>),
    /// Save the language and the theme.
    Keep,
    /// Write these bytes to the shell.
    Type(Vec<u8>),
    /// Resize the shell's terminal to these columns and rows, starting the shell if necessary.
    Shell(u16, u16),
    /// Restore the terminal and stop until the parent shell runs `fg`.
    Suspend,
    /// Redraw the whole screen.
    Redraw,
}

/// A request from the user to the lab session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Wish {
    /// Check the step.
    Check,
    /// Cancel the running check.
    Cancel,
    /// Show the next hint.
    Hint,
    /// Go to the next step.
    Next,
    /// Go to the next step without passing this one.
    Skip,
    /// Restart the step.
    Undo,
    /// Reset the lab.
    Reset,
    /// Show the solution. The step is then marked as not scored.
    Solve,
    /// Answer a question: its id, and the id of the choice.
    Answer(String, String),
}
