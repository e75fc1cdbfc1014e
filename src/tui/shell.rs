//! The terminal emulator of the shell pane. It turns the shell's output into cells and keys into
//! bytes. The driver owns the PTY itself.
//!
//! The shell is bash with a custom start file (see [`words`]). Its prompt emits escape sequences
//! (OSC 133 marks) that show where input begins and report the result of each command.

mod full_width;
mod marks;

use std::ffi::OsString;
use std::num::NonZeroU16;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::i18n::Texts;
use crate::world::What;

pub(crate) use full_width::FullWidth;
use marks::{Marks, Piece};

/// The shell's start file.
const START: &str = include_str!("../../assets/lab.bashrc");
/// Starts bash and passes the start file through a file descriptor, because any file inside a world
/// would be visible to the user. If bash is missing, falls back to another shell, whose prompt has
/// no marks.
const LAUNCH: &str = "export TERRARIUM_LANGUAGE=$2; cd \"${1:-.}\" 2>/dev/null; if command -v bash >/dev/null; then exec bash --rcfile /proc/self/fd/9 -i 9<<END\n$0\nEND\nfi; exec \"${SHELL:-/bin/sh}\"";

/// A shell command that selects a UTF-8 locale if the user's locale is missing or unset, so that
/// Chinese can be read and typed.
pub const UTF_8: &str = "[ \"$(locale charmap 2>/dev/null)\" = UTF-8 ] || export LC_ALL=C.UTF-8; ";

/// Returns the command that starts the lab's shell in `folder` (if not empty), with messages in
/// `language`. The caller appends this command to the prefix that enters the world.
pub fn words(folder: &str, language: &str) -> [OsString; 6] {
    ["sh", "-c", &(UTF_8.to_owned() + LAUNCH), START, folder, language].map(OsString::from)
}

/// The maximum expected delay before a key is echoed, in microseconds.
const ECHO: u64 = 300_000;
/// The number of lines of scrollback.
const SCROLLBACK: usize = 2000;

/// The shell's terminal.
#[derive(Default)]
pub struct Shell {
    parser: Option<vt100::Parser<Answers>>,
    marks: Marks,
    /// The end of the prompt: its line (counted from the start of the scrollback) and column.
    prompt: Option<(usize, u16)>,
    /// The line of the last command, counted from the start of the scrollback.
    command: usize,
    /// Whether input has been sent since the shell last wrote anything.
    unheard: bool,
    /// Whether the user has typed into the current line. Output from background programs does not
    /// count.
    touched: bool,
    /// The wall time of the last key in the current line, in microseconds, or 0 once the line is
    /// entered.
    typed: u64,
    ended: bool,
}

/// Collects the terminal's replies to queries for its status, type and cursor position.
#[derive(Default)]
struct Answers(Vec<u8>);

impl vt100::Callbacks for Answers {
    fn unhandled_csi(
        &mut self,
        screen: &mut vt100::Screen,
        first: Option<u8>,
        _: Option<u8>,
        params: &[&[u16]],
        c: char,
    ) {
        match (first, c, params) {
            (None, 'n', [[6]]) => {
                let (row, column) = screen.cursor_position();
                self.0.extend(format!("\x1b[{};{}R", row + 1, column + 1).bytes());
            }
            (None, 'n', [[5]]) => self.0.extend(b"\x1b[0n"),
            (None, 'c', [[0]] | []) => self.0.extend(b"\x1b[?6c"),
            _ => {}
        }
    }
}

impl Shell {
    /// Returns the cells, or `None` before the shell has started.
    pub fn screen(&self) -> Option<&vt100::Screen> {
        self.parser.as_ref().map(vt100::Parser::screen)
    }

    /// Returns whether the shell has exited.
    pub fn ended(&self) -> bool {
        self.ended
    }

    /// Returns the columns and rows, or zeros before the shell has started.
    pub fn size(&self) -> (u16, u16) {
        self.screen().map_or((0, 0), |s| (s.size().1.get(), s.size().0.get()))
    }

    /// Creates or resizes the terminal. Returns true if the size changed.
    pub fn fit(&mut self, columns: u16, rows: u16) -> bool {
        let (Some(c), Some(r)) = (NonZeroU16::new(columns), NonZeroU16::new(rows)) else {
            return false;
        };
        if self.size() == (columns, rows) {
            return false;
        }
        match &mut self.parser {
            Some(parser) => parser.set_size(r, c),
            None => {
                self.parser =
                    Some(vt100::Parser::new_with_callbacks(r, c, SCROLLBACK, Answers::default()))
            }
        }
        true
    }

    /// Processes output from the shell. Returns the terminal's replies and the commands that have
    /// finished.
    pub fn wrote(&mut self, bytes: &[u8], now: u64) -> (Vec<u8>, Vec<What>) {
        self.process(bytes, now, &Texts::default())
    }

    /// Like [`Shell::wrote`], with any hint about a full-width character in the language of `texts`.
    pub(super) fn process(
        &mut self,
        bytes: &[u8],
        now: u64,
        texts: &Texts,
    ) -> (Vec<u8>, Vec<What>) {
        let Some(parser) = &mut self.parser else { return Default::default() };
        self.unheard = false;
        let (mut typed, lines) = (Vec::new(), self.marks.lines);
        let pieces = self.marks.cut(bytes, now);
        if self.marks.lines != lines {
            self.touched = self.typed != 0;
        }
        for piece in pieces {
            match piece {
                Piece::Text(text) => parser.process(&text),
                Piece::Typed(command) => {
                    // The next prompt has not been written yet, so the hint appears above it.
                    if let What::Typed { line, status: 1.., .. } = &command
                        && let Some(found) = FullWidth::find(line)
                    {
                        let start = if parser.screen().cursor_position().1 > 0 { "\n" } else { "" };
                        let hint = format!("{start}{}\n", found.underlined(texts));
                        parser.process(hint.replace('\n', "\r\n").as_bytes());
                    }
                    typed.push(command);
                }
                Piece::Prompt => {
                    let (row, column) = parser.screen().cursor_position();
                    self.prompt =
                        Some((parser.screen().scrollback_len() + usize::from(row), column));
                }
                Piece::Runs => {
                    self.command = self.prompt.take().map_or(self.command, |prompt| prompt.0)
                }
            }
        }
        (std::mem::take(&mut parser.callbacks_mut().0), typed)
    }

    /// Returns whether a full-screen program (vim, less, top) is running. Such a program gets every
    /// key.
    pub fn is_whole_screen(&self) -> bool {
        self.screen().is_some_and(vt100::Screen::alternate_screen)
    }

    /// Returns the input between the prompt and the cursor. Returns `None` while a command runs, if
    /// the prompt has no marks, or if there is text after the cursor.
    pub fn prompt(&self) -> Option<String> {
        let (screen, (line, column)) = (self.screen()?, self.prompt?);
        if self.ended || self.is_whole_screen() {
            return None;
        }
        if !self.touched {
            return Some(String::new());
        }
        let row = u16::try_from(line.checked_sub(screen.scrollback_len())?).ok()?;
        let (now, width) = (screen.cursor_position(), screen.size().1.get());
        let behind = screen.contents_between(now.0, now.1, now.0, width);
        (now >= (row, column) && behind.trim().is_empty())
            .then(|| screen.contents_between(row, column, now.0, now.1))
    }

    /// Returns whether a command is running.
    pub fn runs(&self) -> bool {
        self.prompt.is_none() && self.screen().is_some_and(|screen| !screen.contents().is_empty())
    }

    /// Returns whether the running command is a nested shell (on a server or in a container) that
    /// is waiting at its prompt.
    pub fn is_another(&self) -> bool {
        let at_prompt = |screen: &vt100::Screen| {
            let (row, column) = screen.cursor_position();
            ["# ", "$ "]
                .iter()
                .any(|end| screen.contents_between(row, 0, row, column).ends_with(end))
        };
        self.runs() && !self.is_whole_screen() && self.screen().is_some_and(at_prompt)
    }

    /// Returns whether the shell appears to be at an empty prompt.
    pub fn is_at_prompt(&self) -> bool {
        !self.unheard && self.prompt().is_some_and(|typed| typed.is_empty())
    }

    /// Returns whether the next key would be the first character of a command line. This is also
    /// true before the first prompt appears.
    ///
    /// Returns false for a short time after each key. That key may not have been echoed yet, so the
    /// prompt can look empty although the user is in the middle of a word.
    pub fn begins(&self, now: u64) -> bool {
        let starts =
            !self.touched && self.screen().is_some_and(|screen| screen.contents().is_empty());
        (starts || self.is_at_prompt()) && now >= self.typed + ECHO
    }

    /// Records that the shell has exited.
    pub fn end(&mut self) {
        self.ended = true;
    }

    /// Clears the terminal. The next call of [`Shell::fit`] starts a new shell.
    pub fn reset(&mut self) {
        *self = Self::default();
    }

    /// Scrolls up by this number of lines, or down if it is negative.
    pub fn scroll(&mut self, lines: isize) {
        if let Some(parser) = &mut self.parser {
            let at = parser.screen().scrollback().saturating_add_signed(lines).min(SCROLLBACK);
            parser.screen_mut().set_scrollback(at);
        }
    }

    /// Returns how many lines of the last command and its output have scrolled out of view.
    pub fn gone(&self) -> usize {
        self.screen().map_or(0, vt100::Screen::scrollback_len).saturating_sub(self.command)
    }

    /// Returns the bytes to send for a key, and scrolls to the bottom.
    pub fn typed(&mut self, key: KeyEvent, now: u64) -> Vec<u8> {
        self.scroll(isize::MIN);
        (self.unheard, self.touched) = (true, true);
        let ends = key.code == KeyCode::Enter
            || (key.modifiers.contains(KeyModifiers::CONTROL) && key.code == KeyCode::Char('c'));
        self.typed = if ends { 0 } else { now };
        encode(key, self.screen().is_some_and(vt100::Screen::application_cursor))
    }

    /// Returns the bytes that insert `line` at the prompt.
    pub fn takes(&mut self, line: &str) -> Vec<u8> {
        self.scroll(isize::MIN);
        (self.unheard, self.touched) = (true, true);
        line.into()
    }

    /// Returns the bytes to send for pasted text.
    pub fn pasted(&mut self, text: &str) -> Vec<u8> {
        (self.unheard, self.touched) = (true, true);
        if self.screen().is_some_and(vt100::Screen::bracketed_paste) {
            let clean = text.replace("\x1b[201~", "");
            return [b"\x1b[200~", clean.as_bytes(), b"\x1b[201~"].concat();
        }
        text.replace("\r\n", "\r").replace('\n', "\r").into_bytes()
    }
}

/// Encodes a key as xterm does.
fn encode(key: KeyEvent, application: bool) -> Vec<u8> {
    let control = key.modifiers.contains(KeyModifiers::CONTROL);
    let bytes = match key.code {
        KeyCode::Char(c) if control => vec![control_byte(c)],
        KeyCode::Char(c) => c.to_string().into_bytes(),
        KeyCode::Enter => b"\r".to_vec(),
        KeyCode::Tab => b"\t".to_vec(),
        KeyCode::BackTab => b"\x1b[Z".to_vec(),
        KeyCode::Backspace => vec![0x7f],
        KeyCode::Esc => vec![0x1b],
        KeyCode::F(n) => function(n),
        code => return special(code, key.modifiers, application),
    };
    if key.modifiers.contains(KeyModifiers::ALT) { [vec![0x1b], bytes].concat() } else { bytes }
}

fn control_byte(c: char) -> u8 {
    match c {
        '4'..='7' => c as u8 - b'4' + 0x1c,
        ' ' | '2' | '@' => 0,
        '?' | '8' => 0x7f,
        c if c.is_ascii() => (c.to_ascii_uppercase() as u8) & 0x1f,
        _ => 0,
    }
}

fn function(n: u8) -> Vec<u8> {
    match n {
        1..=4 => vec![0x1b, b'O', b'P' + n - 1],
        5 => b"\x1b[15~".to_vec(),
        6..=10 => format!("\x1b[{}~", n + 11).into_bytes(),
        11 | 12 => format!("\x1b[{}~", n + 12).into_bytes(),
        _ => Vec::new(),
    }
}

/// Encodes cursor and editing keys, with xterm's modifier codes.
fn special(code: KeyCode, modifiers: KeyModifiers, application: bool) -> Vec<u8> {
    let held = |m, n: u8| if modifiers.contains(m) { n } else { 0 };
    let modifier = 1
        + held(KeyModifiers::SHIFT, 1)
        + held(KeyModifiers::ALT, 2)
        + held(KeyModifiers::CONTROL, 4);
    let letter = match code {
        KeyCode::Up => 'A',
        KeyCode::Down => 'B',
        KeyCode::Right => 'C',
        KeyCode::Left => 'D',
        KeyCode::Home => 'H',
        KeyCode::End => 'F',
        _ => {
            let number = match code {
                KeyCode::Insert => 2,
                KeyCode::Delete => 3,
                KeyCode::PageUp => 5,
                KeyCode::PageDown => 6,
                _ => return Vec::new(),
            };
            return format!("\x1b[{number}~").into_bytes();
        }
    };
    match (modifier, application) {
        (1, true) => format!("\x1bO{letter}").into_bytes(),
        (1, false) => format!("\x1b[{letter}").into_bytes(),
        _ => format!("\x1b[1;{modifier}{letter}").into_bytes(),
    }
}

#[cfg(test)]
mod tests {
    use super::{KeyCode, KeyEvent, KeyModifiers, Shell, encode};

    fn bytes(code: KeyCode, modifiers: KeyModifiers) -> Vec<u8> {
        encode(KeyEvent::new(code, modifiers), false)
    }

    #[test]
    fn keys_are_encoded_like_xterm() {
        assert_eq!(bytes(KeyCode::Char('c'), KeyModifiers::CONTROL), [3]);
        assert_eq!(bytes(KeyCode::Char('中'), KeyModifiers::NONE), "中".as_bytes());
        assert_eq!(bytes(KeyCode::Char('b'), KeyModifiers::ALT), [0x1b, b'b']);
        assert_eq!(bytes(KeyCode::Left, KeyModifiers::CONTROL), b"\x1b[1;5D");
        assert_eq!(bytes(KeyCode::F(5), KeyModifiers::NONE), b"\x1b[15~");
    }

    #[test]
    fn a_cursor_position_query_is_answered() {
        let mut shell = Shell::default();
        assert!(shell.fit(20, 5));
        assert_eq!(shell.wrote("中文\x1b[6n".as_bytes(), 0).0, b"\x1b[1;5R");
        assert!(!shell.fit(20, 5));
    }
}
