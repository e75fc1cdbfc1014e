//! The state of presentation mode, and the animated typing of commands.
//!
//! The layout of this mode is in [`super::layout`], its text in [`super::panes::guide`], and its
//! keys in [`super::update()`].

/// The delay between letters, and the pause before Enter, in microseconds.
const LETTER_DELAY: u64 = 35_000;
const PAUSE_BEFORE_ENTER: u64 = 700_000;

/// A key press within this many microseconds of the previous one counts as auto-repeat.
pub const HELD: u64 = 200_000;
/// How long the lab session may take to evaluate a command, in microseconds.
pub const NOTES: u64 = 500_000;
/// Ctrl-E and Ctrl-U, which clear the shell's input line.
pub const CLEAR: &str = "\x05\x15";

/// The state of presentation mode.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Hall {
    /// The index of the current question. Once all questions have been asked, the index is past the
    /// end of the list.
    pub asks: usize,
    /// The id of the question whose answer is displayed until the presenter continues.
    pub told: Option<String>,
    /// Whether the presenter has reached the end of the lab.
    pub over: bool,
    /// The wall time of the last PgDn, in microseconds.
    pub pressed: u64,
    /// Whether the reason for a failed check is displayed. The next command clears it.
    pub missed: bool,
    /// Whether the step has already been restarted once. If the step fails again, it is skipped.
    pub again: bool,
    /// Whether the screen is blanked, to direct attention to the speaker.
    pub dark: bool,
    /// The wall time at which the last command was entered or finished, in microseconds.
    pub ended: u64,
}

/// A command that is being typed into the shell letter by letter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Typing {
    rest: String,
    /// The wall time at which the next letter is due, in microseconds.
    pub next: u64,
}

impl Typing {
    /// Starts typing `line` at wall time `from`.
    pub fn new(line: String, from: u64) -> Self {
        Self { rest: line, next: from }
    }

    /// Returns the next letter if it is due. Enter follows the last letter.
    pub fn letter(&mut self, now: u64) -> Option<char> {
        if now < self.next {
            return None;
        }
        let letter = if self.rest.is_empty() { '\r' } else { self.rest.remove(0) };
        self.next = now + if self.rest.is_empty() { PAUSE_BEFORE_ENTER } else { LETTER_DELAY };
        Some(letter)
    }

    /// Returns the remaining text followed by Enter, so that the command can be completed at once.
    pub fn rest(self) -> String {
        self.rest + "\r"
    }
}
